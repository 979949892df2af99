// A CommandMix draws the pipelines of the mixed clients. Every value that it writes is unique, and
// collections stay small. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_TRAFFIC_COMMAND_MIX_H_
#define GOSSAMER_SIM_CLIENTS_TRAFFIC_COMMAND_MIX_H_

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/rng.h"
#include "sim/clients/traffic/history.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::traffic {

struct Pipeline {
  enum class Kind : uint8_t {
    kPlain,        // independent commands, which may be redirected one by one
    kSequence,     // commands that depend on their connection
    kReplicaRead,  // reads for a READONLY connection
    kScan,         // no commands: the client follows the cursor
  };

  Kind kind = Kind::kPlain;
  uint32_t tag = 0;
  std::vector<Arguments> commands;
  // Follow-up commands, sent once `commands` have been answered.
  std::vector<Arguments> then;
};

// What a mixed client does.
enum class Role : uint8_t {
  kWorker,     // sends the commands of the chosen families
  kAuditor,    // reads all keys of a tag in one transaction
  kConsumer,   // blocks for long
  kPublisher,  // sends messages to the channels of the subscribers
};

// Returns the transaction that reads the values and expiry times of so many keys.
std::vector<Arguments> SnapshotCommands(uint32_t first_key, uint32_t keys);
// Returns the name of the tag's channel, which can also be used as a shard channel.
std::string ChannelOf(uint32_t tag);

class CommandMix {
 public:
  // REQUIRES: spec.mixed is set.
  CommandMix(const WorkloadSpec& spec, uint64_t seed);

  Pipeline Draw(Role role = Role::kWorker);
  // No field of the hash with this tag gets an expiry time.
  void KeepFields(uint32_t tag) { tags_with_kept_fields_.insert(tag); }

 private:
  using Templates = std::vector<std::string_view>;

  Arguments DrawFrom(const Templates& templates, uint32_t tag);
  std::string Substitute(std::string_view argument, uint32_t tag);
  void DrawWork(Pipeline* pipeline);
  void DrawTransaction(Pipeline* pipeline);
  void DrawWait(Pipeline* pipeline);

  Rng rng_;
  const uint64_t tags_;
  const size_t value_bytes_;
  std::vector<uint32_t> weights_;  // of the shapes of pipelines
  Templates all_;
  Templates reads_;
  Templates writes_;
  Templates queueable_;  // in a transaction
  Templates blocking_;
  uint64_t values_ = 0;
  std::set<uint32_t> tags_with_kept_fields_;
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CLIENTS_TRAFFIC_COMMAND_MIX_H_
