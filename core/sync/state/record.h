// A Record says which copies of a shard's data hold every acknowledged write, and which nodes
// decide on changes to that. SOURCE: core/sync/README.md, "State". Thread safety: values.
#ifndef GOSSAMER_CORE_SYNC_STATE_RECORD_H_
#define GOSSAMER_CORE_SYNC_STATE_RECORD_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "core/slots/slot_set.h"
#include "core/sync/state/node_ids.h"

namespace gossamer::sync_replication {

// A copy of the data or a seat in a committee. The random ID is lost with the data or with the
// node's state file; it is never 0.
struct Holder {
  std::string node;
  uint64_t id = 0;

  bool Is(std::string_view other_node, uint64_t other_id) const {
    return id == other_id && SameId(node, other_node);
  }
  friend bool operator==(const Holder& a, const Holder& b) { return a.Is(b.node, b.id); }
};
bool Contains(const std::vector<Holder>& holders, const Holder& holder);
bool ContainsNode(const std::vector<Holder>& holders, const std::string& node);
// Returns the IDs of their nodes, with the separator between them.
std::string NodeList(const std::vector<Holder>& holders, std::string_view separator = " ");
// Says whether more than half of them pass the test.
bool IsMajority(const std::vector<Holder>& seats, absl::FunctionRef<bool(const Holder&)> test);
// Says whether more than half of the seats are left when `down` of them do not answer.
inline bool HasMajority(const std::vector<Holder>& seats, size_t down) {
  return 2 * down < seats.size();
}

enum class Phase : uint8_t { kEnabling, kOn, kDisabling, kDisabled };

// Slots that a shard has stopped serving, until it learns whether the target has taken them.
struct Release {
  std::string migration;  // its name
  std::string target_shard;
  uint64_t target_term = 0;  // the term in which the target received the keys
  SlotSet slots;

  friend bool operator==(const Release&, const Release&) = default;
};

struct Record {
  std::string shard;  // the shard's ID in the cluster
  uint64_t term = 0;
  uint64_t version = 0;
  Phase phase = Phase::kOn;
  std::string primary = {};         // the node that wrote it
  std::vector<Holder> copies = {};  // the in-sync set
  std::vector<Holder> seats = {};   // the committee

  // What atomic migrations have changed. A slot is in one of the two sets at most.
  SlotSet given = {};
  SlotSet taken = {};
  std::optional<Release> release = {};
  // By source shard, its last migration to this one.
  std::map<std::string, std::string> accepted = {};

  friend bool operator==(const Record&, const Record&) = default;
};

// A generation is a range of terms. A record of a new one is made without an election, and is newer
// than any that elections of the last one can produce.
inline constexpr uint64_t kTermsPerGeneration = 1'000'000'000;
inline constexpr uint64_t kMaxTerm = uint64_t{1} << 62;
inline uint64_t NextGeneration(uint64_t term) {
  return (term / kTermsPerGeneration + 1) * kTermsPerGeneration;
}

inline bool IsInForce(const Record* record) {
  return record != nullptr && record->phase != Phase::kDisabled;
}
// Returns the record that ends the generation of this one.
Record Disabled(Record record);
// The same, for a shard whose new `primary` lacks this mode and may lack acknowledged writes.
Record Abandoned(Record record, const std::string& primary);
// True if the mode has ended under a primary outside the in-sync set.
bool IsAbandoned(const Record& record);

// Orders the records of one shard.
bool IsNewer(const Record& a, const Record& b);
// Two nodes that begin a generation at the same time have the same terms, but unrelated logs.
inline bool AreRivals(const Record& a, const Record& b) {
  return a.shard == b.shard && a.term == b.term && a.primary != b.primary;
}

// Returns one line of `key=value` fields, without a line end.
std::string RecordText(const Record& record);
// InvalidArgument names the field that is wrong.
absl::StatusOr<Record> ParseRecord(std::string_view text);

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_RECORD_H_
