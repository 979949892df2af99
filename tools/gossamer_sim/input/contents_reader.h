// A ContentsReader reads what an audit compares between nodes: all settings, users, functions, and
// keys outside a node's slots.
//
// A command that fails leaves its part of the report unknown. One that the user's ACL denies is not
// sent again, since each attempt is an entry in a node's ACL log. Thread safety: all methods may be
// called concurrently, for different sessions.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_CONTENTS_READER_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_CONTENTS_READER_H_

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/slots/slot_set.h"
#include "sim/inventory/describe/node_report.h"
#include "tools/gossamer_sim/input/node_session.h"

namespace gossamer::tool {

class ContentsReader {
 public:
  // REQUIRES for both: `report` has the node's INFO.
  void ReadDefinitions(NodeSession* session, sim::NodeReport* report);
  // `owned` are the slots of the node's shard.
  void CountForeignKeys(const SlotSet& owned, NodeSession* session, sim::NodeReport* report);

  // Returns the ACL rules that the user lacks, such as "+acl|list".
  std::set<std::string> MissingPermissions() const;

 private:
  using SlotCounts = std::map<uint16_t, uint64_t>;

  // Returns no replies if one is an error. All commands need the ACL rule `permission`.
  std::vector<resp::Reply> Call(const std::string& permission,
                                const std::vector<net::Command>& commands, NodeSession* session);
  // These add to `counts`, for the selected database, and return false if they fail.
  bool CountKeys(const SlotSet& slots, NodeSession* session, SlotCounts* counts);
  bool CountKeysOutside(const SlotSet& owned, uint64_t database, NodeSession* session,
                        SlotCounts* counts);
  uint64_t NumberOf(std::string_view secret);

  mutable std::mutex mutex_;
  std::set<std::string> missing_permissions_;
  std::map<std::string, uint64_t> secret_numbers_;  // by digest
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_CONTENTS_READER_H_
