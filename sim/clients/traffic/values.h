// The keys of the mixed clients, and every value that one of them has had on any node.
//
// Keys are numbers: each hash tag has kKeysPerTag of them, in the order of KeyKind. Equal values
// have the same number, whichever node holds them. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_TRAFFIC_VALUES_H_
#define GOSSAMER_SIM_CLIENTS_TRAFFIC_VALUES_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/enum_names.h"
#include "core/keyspace/keyspace.h"

namespace gossamer::sim::traffic {

enum class KeyKind : uint8_t { kText, kCounter, kQueue, kDone, kHash, kSet, kSorted, kStream };
inline constexpr uint32_t kKeysPerTag = kCount<KeyKind>;

// Returns "{3560}:queue". REQUIRES: the key's tag is below MixedSpec::kMaxTags.
const std::string& KeyName(uint32_t key);
// The inverse of KeyName. Returns nothing for other texts.
std::optional<uint32_t> KeyNumber(std::string_view text);
inline uint32_t TagOf(uint32_t key) { return key / kKeysPerTag; }
Slot SlotOfTag(uint32_t tag);

// Returns all that replication has to preserve of a key, in a canonical form. What has expired by
// `now` is left out; an Expiry that does not exist leaves nothing out.
std::string DescribeKey(const Keyspace& keys, uint32_t key, Expiry now);
// The same for any key that exists, but without the key's own expiry time.
std::string DescribeContents(const Entry& entry, Expiry now);

using ValueId = uint32_t;
inline constexpr ValueId kAbsent = 0;
// The values of all keys on one node.
using DataSet = std::vector<ValueId>;

struct Value {
  std::string text;     // as DescribeKey returns it
  std::string payload;  // as DUMP returns it
  Expiry expiry;
  Expiry first_field_expiry;
};

class Values {
 public:
  Values();

  ValueId Read(const Keyspace& keys, uint32_t key);
  const Value& operator[](ValueId id) const { return values_[id]; }
  // Returns the text, shortened for a message.
  std::string Shown(ValueId id) const;
  // Says whether `to` is `from`, or may be what expiry has left of it by `now`.
  bool Matches(ValueId from, ValueId to, Expiry now) const;
  // Says whether both expire, and are the same otherwise.
  bool DifferOnlyInExpiry(ValueId a, ValueId b) const;
  // Says whether `to` may be what a removal of the key or of expired fields has left of `from`.
  bool IsRemainder(ValueId from, ValueId to) const;

 private:
  std::deque<Value> values_;
  std::map<std::string_view, ValueId> ids_;  // by text
};

// Returns the text, cut to a length that suits a message.
std::string Shortened(std::string text);

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CLIENTS_TRAFFIC_VALUES_H_
