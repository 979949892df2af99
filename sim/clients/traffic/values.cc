#include "sim/clients/traffic/values.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/keyspace/path_hash.h"
#include "core/keyspace/stream.h"
#include "core/persistence/rdb_writer.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::traffic {
namespace {

// The lowest number that hashes to each MixedSpec::SlotOfTag.
constexpr std::array<const char*, MixedSpec::kMaxTags> kTags = {
    "3560",  "7182", "3068",  "12009", "48323", "778",   "89271", "7913",
    "21412", "7093", "11218", "2142",  "48232", "12989", "17389", "7802"};
constexpr char kNothing[] = "nothing";

const std::vector<std::string>& KeyNames() {
  static const std::vector<std::string> kNames = [] {
    std::vector<std::string> names;
    for (const char* tag : kTags) {
      for (const std::string_view kind : kNamesOf<KeyKind>) {
        names.push_back(absl::StrCat("{", tag, "}:", ToAbsl(kind)));
      }
    }
    return names;
  }();
  return kNames;
}

std::string ExpiryText(Expiry expiry) {
  return expiry.exists() ? absl::StrCat(" until ", expiry.unix_ms) : "";
}

std::string IdText(StreamId id) { return absl::StrCat(id.ms, "-", id.sequence); }

std::vector<std::string> StreamParts(const gossamer::Stream& stream) {
  std::vector<std::string> parts = {
      absl::StrCat("last ", IdText(stream.last_id), " of ", stream.entries_added)};
  // When a consumer was seen last is not replicated.
  for (const auto& [name, group] : stream.groups.by_name()) {
    parts.push_back(absl::StrCat("group ", name, " at ", IdText(group.position.last_id)));
    for (const auto& [id, pending] : group.pending) {
      parts.push_back(absl::StrCat(IdText(id), " pending at ", std::string(pending.owner->name),
                                   " x", pending.deliveries));
    }
  }
  stream.entries.ForEach([&parts](const StreamEntry& entry) {
    parts.push_back(IdText(entry.id));
    entry.ForEachText([&parts](std::string_view text) { parts.back().append(" ").append(text); });
  });
  return parts;
}

std::vector<std::string> PathParts(const PathHash& hash) {
  std::vector<std::string> parts;
  hash.ForEach([&parts](const StoredPath& stored) {
    stored.fields.ForEach([&](const Field& field) {
      std::string& part = parts.emplace_back(stored.path);
      part.append(" ").append(field.name.view()).append("=").append(field.value.view());
    });
  });
  std::ranges::sort(parts);
  return parts;
}

std::vector<std::string> FieldParts(const Entry& entry, Expiry now) {
  std::vector<std::string> parts;
  static_cast<const FieldTable&>(*CollectionOf(entry)).ForEach([&](const Field& field) {
    if (field.expiry.IsOverAt(now)) return;
    std::string& part = parts.emplace_back(field.name.view());
    if (entry.type() == ValueType::kSortedSet) absl::StrAppend(&part, "=", field.score);
    if (entry.type() != ValueType::kHash) return;
    part.append("=").append(field.value.view()).append(ExpiryText(field.expiry));
  });
  std::ranges::sort(parts);
  return parts;
}

std::string Describe(const Entry* entry, Expiry now) {
  if (entry == nullptr || entry->expiry().IsOverAt(now)) return kNothing;
  const std::string contents = DescribeContents(*entry, now);
  return contents == kNothing ? contents : contents + ExpiryText(entry->expiry());
}

const Entry* Find(const Keyspace& keys, uint32_t key) {
  return keys.Find({}, keys.KeyOf(KeyName(key)));
}

}  // namespace

const std::string& KeyName(uint32_t key) { return KeyNames()[key]; }

std::optional<uint32_t> KeyNumber(std::string_view text) {
  if (!text.starts_with('{')) return std::nullopt;
  const auto found = std::ranges::find(KeyNames(), text);
  if (found == KeyNames().end()) return std::nullopt;
  return static_cast<uint32_t>(found - KeyNames().begin());
}

Slot SlotOfTag(uint32_t tag) { return static_cast<Slot>(MixedSpec::SlotOfTag(tag)); }

std::string DescribeKey(const Keyspace& keys, uint32_t key, Expiry now) {
  return Describe(Find(keys, key), now);
}

std::string DescribeContents(const Entry& entry, Expiry now) {
  if (entry.type() == ValueType::kString) return "\"" + std::string(entry.value()) + "\"";
  std::vector<std::string> parts;
  if (entry.type() == ValueType::kList) {
    static_cast<const ElementList&>(*CollectionOf(entry)).VisitFrom(0, [&](std::string_view one) {
      parts.emplace_back(one);
      return true;
    });
  } else if (entry.type() == ValueType::kPathHash) {
    parts = PathParts(PathHashOf(entry));
  } else {
    parts =
        entry.type() == ValueType::kStream ? StreamParts(StreamOf(entry)) : FieldParts(entry, now);
  }
  if (parts.empty()) return kNothing;
  return std::string(TypeNameOf(entry.type())) + " [" + absl::StrJoin(parts, ", ") + "]";
}

std::string Shortened(std::string text) {
  constexpr size_t kMaxShown = 160;
  if (text.size() > kMaxShown) text.replace(kMaxShown / 2, text.size() - kMaxShown, " ... ");
  return text;
}

Values::Values() : values_(1) { values_[kAbsent].text = kNothing; }

ValueId Values::Read(const Keyspace& keys, uint32_t key) {
  const Entry* const entry = Find(keys, key);
  if (entry == nullptr) return kAbsent;
  std::string text = Describe(entry, {});
  if (const auto known = ids_.find(text); known != ids_.end()) return known->second;
  Value& value = values_.emplace_back();
  value.text = std::move(text);
  AppendDumpPayload(*entry, &value.payload);
  value.expiry = entry->expiry();
  if (entry->type() == ValueType::kHash) {
    const auto& fields = static_cast<const FieldTable&>(*CollectionOf(*entry));
    if (fields.expires()) value.first_field_expiry = fields.soonest().expiry;
  }
  return ids_[value.text] = static_cast<ValueId>(values_.size() - 1);
}

std::string Values::Shown(ValueId id) const { return Shortened(values_[id].text); }

bool Values::Matches(ValueId from, ValueId to, Expiry now) const {
  const Value& value = values_[from];
  return from == to || (to == kAbsent && value.expiry.IsOverAt(now)) ||
         value.first_field_expiry.IsOverAt(now);
}

bool Values::DifferOnlyInExpiry(ValueId a, ValueId b) const {
  const auto contents = [](const Value& value) {
    return std::string_view(value.text)
        .substr(0, value.text.size() - ExpiryText(value.expiry).size());
  };
  return values_[a].expiry.exists() && values_[b].expiry.exists() &&
         contents(values_[a]) == contents(values_[b]);
}

bool Values::IsRemainder(ValueId from, ValueId to) const {
  return to == kAbsent || values_[from].first_field_expiry.exists();
}

}  // namespace gossamer::sim::traffic
