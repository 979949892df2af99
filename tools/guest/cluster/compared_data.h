// ComparedData are the keys and functions in which a replica is compared with its primary, and a
// server with its files. It makes the commands for a probe, and reads their replies.
// Thread safety: a value.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_COMPARED_DATA_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_COMPARED_DATA_H_

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/resp/reply_parser.h"

namespace gossamer::guest {

// The commands point into the object.
class ComparedData {
 public:
  using Commands = std::vector<std::vector<std::string_view>>;
  struct Key {
    std::string name;
    std::string database = "0";
  };

  ComparedData(std::vector<Key> keys, bool has_functions)
      : keys_(std::move(keys)), has_functions_(has_functions) {}

  const std::vector<Key>& keys() const { return keys_; }
  bool has_functions() const { return has_functions_; }
  // Returns the names of the keys, and then one for the functions if they are compared.
  std::vector<std::string> Names() const;

  // Reading an expired key deletes it, but these commands do not.
  Commands DigestCommands() const;
  // Returns a digest for each name, or none if the server has refused a command.
  std::vector<std::string> Digests(std::span<const resp::Reply> replies) const;

  // These two give the value with that index, for a message.
  Commands ValueCommands(size_t index) const;
  static std::string ValueText(std::span<const resp::Reply> replies);

 private:
  std::vector<Key> keys_;
  bool has_functions_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_COMPARED_DATA_H_
