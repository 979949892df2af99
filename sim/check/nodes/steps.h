// A Step is what a mixed client can tell of one command or transaction on the keys of a tag.
// Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_CHECK_NODES_STEPS_H_
#define GOSSAMER_SIM_CHECK_NODES_STEPS_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/clients/traffic/history.h"
#include "sim/clients/traffic/values.h"

namespace gossamer::sim::traffic {

// By KeyKind.
using KeySet = std::bitset<kKeysPerTag>;

struct ClientStep {
  struct Call {
    const Arguments* command = nullptr;
    const resp::Reply* reply = nullptr;
  };

  // Says whether it has a reply. If not, it may have written at any time of its period, or never.
  bool answered() const { return !calls.empty(); }
  bool is_snapshot() const { return answered() && calls[0].command->front() == "DUMP"; }

  const Operation* operation = nullptr;  // the command, or the EXEC
  std::vector<Call> calls = {};
  KeySet keys = {};
  bool writes = false;  // it may
  Instant to;           // the end of the period that begins when it is sent
};

// Returns the steps of each tag in the order in which they were sent. It leaves out what cannot
// have had an effect and shows no value: refused commands, and reads that replicas may have served.
std::vector<std::vector<ClientStep>> StepsOf(const History& history, uint32_t tags);

bool OnlyReads(const Arguments& command);

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_STEPS_H_
