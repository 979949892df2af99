#include "core/commands/transfer/slot_copier.h"

#include <algorithm>

#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/persistence/value_encoder.h"
#include "core/slots/key_slot.h"

namespace gossamer {

SlotCopier::SlotCopier(DataState* data, const SlotSet& slots)
    : data_(*data), read_(data->log.end()), logged_database_{data->log.database()} {
  slots.ForEach([this](Slot slot) { left_.push_back(slot); });
  data_.log.Activate();
  data_.keys.Observe(this, true);
}

SlotCopier::~SlotCopier() { data_.keys.Observe(this, false); }

absl::Status SlotCopier::Step(size_t keys, std::string* out) {
  if (absl::Status read = ReadLog(); !read.ok()) return read;
  constexpr size_t kKeysPerScan = 4;
  constexpr size_t kMaxStepBytes = size_t{64} << 10;
  for (const size_t full = key_bytes_ + kMaxStepBytes; keys > 0 && !whole() && key_bytes_ < full;) {
    if (!large_.empty()) {
      StepLargeValue();
      keys = 0;
    } else {
      keys -= std::min(keys, Walk(std::min(keys, kKeysPerScan)));
    }
    if (walked() && large_.empty()) FinishSlot(out);
  }
  *out += ready_.Take();
  return absl::OkStatus();
}

// ---- Keys ----

bool SlotCopier::IsAhead(DatabaseId database, std::string_view key) const {
  if (database != database_) return database.value > database_.value;
  return position_ == 0 || data_.keys.KeyOf(key).hash >= position_;
}

bool SlotCopier::TakeEarly(DatabaseId database, std::string_view key) {
  constexpr size_t kTreeNodeBytes = 80;
  if (whole() || KeySlot(key) != left_.back() || !IsAhead(database, key)) return false;
  if (!early_.emplace(database.value, key).second) return false;
  early_bytes_ += kTreeNodeBytes + key.size();
  return true;
}

void SlotCopier::BeforeChange(DatabaseId database, const Entry& entry) {
  if (TakeEarly(database, entry.key())) Write(database, entry);
}

void SlotCopier::Write(DatabaseId database, const Entry& entry) {
  if (std::unique_ptr<FrozenValue> value = data_.keys.Freeze(entry)) {
    large_.emplace_back(database, CommandWriter::EncoderOf(entry, std::move(value)));
    return;
  }
  const size_t before = ready_.waiting_bytes();
  ready_.Write(database, entry);
  key_bytes_ += ready_.waiting_bytes() - before;
}

void SlotCopier::StepLargeValue() {
  auto& [database, encoder] = large_.front();
  std::string commands;
  const bool more = encoder->Step(&commands);
  ready_.Repeat(database, commands);
  key_bytes_ += commands.size();
  if (!more) large_.pop_front();
}

size_t SlotCopier::Walk(size_t keys) {
  size_t visited = 0;
  position_ =
      data_.keys.ScanSlot(database_, left_.back(), position_, keys, [&](const Entry* entry) {
        ++visited;
        // An index that has shrunk shows some entries again.
        if (!IsAhead(database_, entry->key())) return;
        if (early_.empty() || !early_.contains({database_.value, std::string(entry->key())})) {
          Write(database_, *entry);
        }
      });
  if (position_ == 0) ++database_.value;
  return visited;
}

void SlotCopier::FinishSlot(std::string* out) {
  // New writers name their database again.
  *out += std::exchange(ready_, {}).Take();
  std::string held = std::exchange(held_, {}).Take();
  // Only the smaller of the two is copied, as either can be many megabytes.
  if (held.size() > out->size()) {
    *out = std::move(held.insert(0, *out));
  } else {
    *out += held;
  }
  done_.set(left_.back());
  left_.pop_back();
  database_ = {};
  early_.clear();
  early_bytes_ = 0;
}

// ---- Changes ----

absl::Status SlotCopier::ReadLog() {
  if (read_ < data_.log.begin() || read_ > data_.log.end()) {
    return absl::DataLossError("the replication stream has a gap");
  }
  absl::Status read;
  while (read.ok() && read_ != data_.log.end()) {
    const std::string_view piece = data_.log.From(read_);
    read_ += static_cast<int64_t>(piece.size());
    read = logged_.Feed(piece,
                        [this](std::span<const std::string_view> words, std::string_view bytes) {
                          if (!words.empty()) OnLogged(words, bytes);
                          return absl::OkStatus();
                        });
  }
  return read;
}

// MULTI and EXEC are left out with all else that has no key: the target's keys are still hidden.
void SlotCopier::OnLogged(std::span<const std::string_view> words, std::string_view bytes) {
  if (words[0] == "SELECT") {
    logged_database_ = {static_cast<uint32_t>(ParseInteger(words.back()).value_or(0))};
    return;
  }
  const Command* command = data_.commands.Find(words[0]);
  // What this node says in its own words is not renamed.
  if (command == nullptr || !IsWord(words[0], command->name)) {
    if (const Command* row = data_.commands.FindRow(Lower(words[0]))) command = row;
  }
  if (command != nullptr && command->container && words.size() > 1) {
    command = data_.commands.FindSubcommand(*command, words[1]);
  }
  found_.clear();
  if (command == nullptr || !command->Fits(words.size())) return;
  if (!FindKeys(*command, words, &found_) || found_.empty()) return;
  const Slot slot = KeySlot(words[found_[0].at]);
  if (done_.test(slot) && !data_.Has(Bug::kExportSkipsWrites))
    ready_.Repeat(logged_database_, bytes);
  if (!whole() && slot == left_.back()) held_.Repeat(logged_database_, bytes);
}

}  // namespace gossamer
