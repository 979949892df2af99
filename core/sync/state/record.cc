#include "core/sync/state/record.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/base/enum_names.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/sync/state/fields.h"

namespace gossamer::sync_replication {
namespace {

std::string HoldersText(const std::vector<Holder>& holders) {
  const auto text = [](const Holder& one) { return one.node + ":" + std::to_string(one.id); };
  return JoinedOf(holders, text, ",");
}

std::vector<Holder> ReadHolders(std::string_view key, Fields* fields) {
  constexpr size_t kMaxHolders = 1024;
  std::vector<Holder> holders;
  bool valid = true;
  for (const std::string_view item : SplitWords(fields->Text(key), ",")) {
    const size_t colon = item.find(':');
    Holder holder{std::string(item.substr(0, colon))};
    valid = colon != std::string_view::npos && IsName(holder.node) &&
            ParseU64(item.substr(colon + 1), &holder.id) && holder.id != 0 &&
            holders.size() < kMaxHolders && !Contains(holders, holder);
    if (!valid) break;
    holders.push_back(std::move(holder));
  }
  if (!valid || holders.empty()) fields->Fail(key, "with 1 to 1024 different items node:number");
  return holders;
}

std::string SlotsText(const SlotSet& slots) {
  const auto text = [](SlotRange range) {
    return std::to_string(range.first) + "-" + std::to_string(range.last);
  };
  return JoinedOf(slots.Ranges(), text, ",");
}

SlotSet ReadSlots(std::string_view key, Fields* fields) {
  SlotSet slots;
  for (const std::string_view item : SplitWords(fields->Text(key), ",")) {
    const size_t dash = item.find('-');
    uint64_t first = 0;
    uint64_t last = 0;
    if (dash == std::string_view::npos || !ParseU64(item.substr(0, dash), &first) ||
        !ParseU64(item.substr(dash + 1), &last) || first > last || last >= kSlots) {
      fields->Fail(key, "with slot ranges first-last");
      break;
    }
    slots.SetRange({static_cast<Slot>(first), static_cast<Slot>(last)});
  }
  return slots;
}

}  // namespace

bool Contains(const std::vector<Holder>& holders, const Holder& holder) {
  return std::ranges::find(holders, holder) != holders.end();
}

bool ContainsNode(const std::vector<Holder>& holders, const std::string& node) {
  return std::ranges::count(holders, node, &Holder::node) != 0;
}

std::string NodeList(const std::vector<Holder>& holders, std::string_view separator) {
  const auto node = [](const Holder& one) { return one.node; };
  return JoinedOf(holders, node, separator);
}

bool IsMajority(const std::vector<Holder>& seats, absl::FunctionRef<bool(const Holder&)> test) {
  return 2 * std::ranges::count_if(seats, test) > std::ssize(seats);
}

Record Disabled(Record record) {
  record.term = NextGeneration(record.term) - 1;
  record.phase = Phase::kDisabled;
  return record;
}

Record Abandoned(Record record, const std::string& primary) {
  record.primary = primary;
  // A copy may have restarted as another server. No record has an empty set.
  const auto listed = std::ranges::find(record.copies, primary, &Holder::node);
  if (listed != record.copies.end() && record.copies.size() > 1) record.copies.erase(listed);
  return Disabled(std::move(record));
}

bool IsAbandoned(const Record& record) {
  return record.phase == Phase::kDisabled && !ContainsNode(record.copies, record.primary);
}

// Two nodes have the same term only if an operator has begun a generation on each.
bool IsNewer(const Record& a, const Record& b) {
  return std::tie(a.term, a.primary, a.version) > std::tie(b.term, b.primary, b.version);
}

std::string RecordText(const Record& record) {
  std::string text = "shard=" + record.shard + " term=" + std::to_string(record.term) +
                     " version=" + std::to_string(record.version) +
                     " phase=" + std::string(NameOf(record.phase)) + " primary=" + record.primary +
                     " copies=" + HoldersText(record.copies) +
                     " seats=" + HoldersText(record.seats);
  if (!record.given.empty()) text += " given=" + SlotsText(record.given);
  if (!record.taken.empty()) text += " taken=" + SlotsText(record.taken);
  if (const std::optional<Release>& release = record.release) {
    text += " release=" + release->migration + " target=" + release->target_shard +
            " target-term=" + std::to_string(release->target_term) +
            " slots=" + SlotsText(release->slots);
  }
  for (const auto& [shard, migration] : record.accepted) {
    text.append(" accepted=").append(migration).append(" source=").append(shard);
  }
  return text;
}

absl::StatusOr<Record> ParseRecord(std::string_view text) {
  Fields fields(text);
  Record record;
  record.shard = fields.Name("shard");
  record.term = fields.Number("term", kMaxTerm);
  record.version = fields.Number("version", kMaxTerm);
  record.phase = fields.Choice<Phase>("phase");
  record.primary = fields.Name("primary");
  record.copies = ReadHolders("copies", &fields);
  record.seats = ReadHolders("seats", &fields);
  if (fields.Has("given")) record.given = ReadSlots("given", &fields);
  if (fields.Has("taken")) record.taken = ReadSlots("taken", &fields);
  if (fields.Has("release")) {
    // The elements of a braced list are evaluated in order.
    record.release = Release{fields.Name("release"), fields.Name("target"),
                             fields.Number("target-term", kMaxTerm), ReadSlots("slots", &fields)};
  }
  while (fields.Has("accepted")) {
    std::string migration = fields.Name("accepted");
    record.accepted[fields.Name("source")] = std::move(migration);
  }
  if (absl::Status read = fields.status(); !read.ok()) return read;
  return record;
}

}  // namespace gossamer::sync_replication
