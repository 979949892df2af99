// The AclLog records recent access denials, for ACL LOG. Denials that repeat are counted in one
// entry.
//
// SOURCE: Valkey 9.1, acl.c addACLLogEntry(). Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_ACL_ACL_LOG_H_
#define GOSSAMER_CORE_COMMANDS_ACL_ACL_LOG_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>

namespace gossamer {

// The first four stand in the order in which a command is checked.
enum class DenialReason : uint8_t { kDatabase, kCommand, kKey, kChannel, kAuth, kCertificate };

struct DenialNames {
  std::string_view in_log;
  std::string_view in_info;  // the suffix of the INFO field acl_access_denied_*
};
// By DenialReason.
inline constexpr std::array<DenialNames, 6> kDenialNames = {{{"database", "db"},
                                                             {"command", "cmd"},
                                                             {"key", "key"},
                                                             {"channel", "channel"},
                                                             {"auth", "auth"},
                                                             {"tls-cert", "tls_cert"}}};

class AclLog {
 public:
  struct Item {
    DenialReason reason = DenialReason::kCommand;
    std::string_view context;  // toplevel, multi or lua
    std::string object;
    std::string user;
    std::string client;      // the CLIENT LIST line of the most recently denied client
    int64_t updated_ms = 0;  // Unix time, like created_ms
    // Add sets these.
    int64_t created_ms = 0;
    int64_t id = 0;
    int64_t count = 1;
  };

  // Keeps `most` items at most.
  void Add(Item item, size_t most);
  void Clear() { items_.clear(); }
  // The newest is the first.
  const std::deque<Item>& items() const { return items_; }

 private:
  std::deque<Item> items_;
  int64_t next_id_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_ACL_ACL_LOG_H_
