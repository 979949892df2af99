// Passwords follows the default user's passwords and primaryauth on every node, through starts and
// commands, to tell a rotation from a lockout. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_DATA_PASSWORDS_H_
#define GOSSAMER_SIM_CHECK_DATA_PASSWORDS_H_

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace gossamer::sim::judge {

class Passwords {
 public:
  // `known` are those that the clients try.
  explicit Passwords(std::span<const std::string> known) : known_(known.begin(), known.end()) {}

  // `directives` are those of the node's configuration file.
  void OnStart(uint32_t node, std::map<std::string, std::string> directives);
  void OnStop(uint32_t node) { nodes_.erase(node); }
  // The node has run the command without an error.
  void OnCommand(uint32_t node, std::span<const std::string> arguments);

  // Says whether the node may refuse the clients, or cannot log in to another running node.
  bool IsLocked(uint32_t node) const;

 private:
  struct Node {
    std::set<std::string> accepted;  // has the empty string if no password is required
    std::string primaryauth;
    std::string primaryuser = {};
    std::string users = {};  // the value of `user`, with one user in each line
  };

  std::vector<std::string> known_;
  std::map<uint32_t, Node> nodes_;  // the running ones
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_PASSWORDS_H_
