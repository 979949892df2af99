// The Specification says what commands do when they run alone: it is the command engine on a
// keyspace of its own, without a cluster, replicas, files or other clients. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_SPECIFICATION_H_
#define GOSSAMER_SIM_CHECK_NODES_SPECIFICATION_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/nodes/serverless_host.h"
#include "sim/clients/traffic/history.h"
#include "sim/clients/traffic/values.h"

namespace gossamer::sim::traffic {

// Returns the keys of the mixed clients that the commands name.
std::vector<uint32_t> KeysOf(const std::vector<Arguments>& commands);
// Sorts a reply whose order is not specified.
resp::Reply Normalized(const Arguments& command, resp::Reply reply);

class Specification {
 public:
  explicit Specification(uint32_t databases = 1);

  // To be called before Put.
  void SetTime(const Now& now) { data_.now = now; }
  // Gives a key the value that the next commands find.
  void Put(uint32_t key, const Value& value);
  // Runs the commands as a transaction, so that none blocks. Returns the array of their replies.
  resp::Reply Run(std::span<const Arguments> commands);
  // These return the bytes of the reply. REQUIRES: the command does not block.
  std::string RunOne(std::span<const std::string_view> arguments);
  std::string RunOne(std::initializer_list<std::string_view> arguments) {
    return RunOne(std::span(arguments.begin(), arguments.size()));
  }
  const Keyspace& keys() const { return data_.keys; }
  uint64_t changes() const { return data_.stats.changes; }
  // The observer outlives it.
  void Observe(Keyspace::Observer* observer) { data_.keys.Observe(observer, true); }

 private:
  ServerlessHost host_;
  DataState data_;
  Session session_;
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_SPECIFICATION_H_
