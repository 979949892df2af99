#include "core/persistence/snapshot.h"

namespace gossamer {

Snapshot::Snapshot(Keyspace* keys, const Options& options) : keys_(*keys), writer_(options.format) {
  if (options.as_commands) {
    commands_.emplace();
    if (options.stamp_s) commands_->Stamp(*options.stamp_s);
    for (const std::string& code : options.functions) commands_->Functions(code);
    for (const PendingImport& import : options.imports) commands_->Plain(EstablishWords(import));
    keys_.Cut(this);
    return;
  }
  writer_.DrainInto(options.drain);
  bool fields_expire = false;
  for (uint32_t i = 0; i < keys_.databases(); ++i) {
    fields_expire = fields_expire || !keys_.field_schedule({i}).empty();
  }
  writer_.Begin(fields_expire || !options.imports.empty());
  for (const auto& [name, value] : options.facts) writer_.Aux(name, value);
  for (const std::string& code : options.functions) writer_.Functions(code);
  for (const PendingImport& import : options.imports) writer_.Import(import);
  for (uint32_t i = 0; i < keys_.databases(); ++i) {
    const DatabaseId database{i};
    if (keys_.size(database) == 0) continue;
    writer_.Resize(database, keys_.size(database), keys_.expiring(database));
  }
  keys_.Cut(this);
}

Snapshot::~Snapshot() {
  keys_.EndCut();
  constexpr size_t kAtOnce = 1000;
  while (!done_) done_ = !Walk(kAtOnce);
}

void Snapshot::Save(DatabaseId database, const Entry& entry) {
  commands_ ? commands_->Write(database, entry) : writer_.Write(database, entry);
  ++saved_;
}

bool Snapshot::Walk(size_t keys) {
  constexpr size_t kMaxStepBytes = size_t{1} << 20;
  const size_t full_bytes = waiting_bytes() + kMaxStepBytes;
  // Detached entries come first, as saving them frees their memory.
  for (; keys_.SaveDetached(); --keys) {
    if (keys <= 1 || waiting_bytes() >= full_bytes) return true;
  }
  if (database_.value == keys_.databases()) return false;
  const DatabaseId current = keys_.CurrentIdOf(database_);
  entries_.clear();
  const KeyPosition next =
      keys_.Scan(current, position_, keys, [this](Entry* entry) { entries_.push_back(entry); });
  for (Entry* entry : entries_) {
    // The next step begins at the same position, and skips the entries that are saved.
    if (waiting_bytes() >= full_bytes) return true;
    keys_.ShowBarrier(current, entry);
  }
  position_ = next;
  if (position_ == KeyPosition{}) ++database_.value;
  return database_.value != keys_.databases();
}

bool Snapshot::Step(size_t keys) {
  if (done_ || Walk(keys)) return !done_;
  done_ = true;
  if (!commands_) writer_.End();
  keys_.EndCut();
  return false;
}

}  // namespace gossamer
