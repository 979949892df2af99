#include "core/persistence/snapshot.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/crc64.h"
#include "core/persistence/aof_checksum.h"
#include "core/persistence/value_encoder.h"

namespace gossamer {

Snapshot::Snapshot(Keyspace* keys, const Options& options)
    : keys_(*keys),
      checksum_(options.format.checksum),
      last_line_(options.last_line),
      freezes_(options.drain == nullptr),
      usage_(options.usage),
      writer_({options.format.compress && options.compression == Compression::kNone,
               /*checksum=*/false}) {
  if (options.as_commands) {
    commands_.emplace();
    out_ = options.first_line;
    if (options.stamp_s) commands_->Stamp(*options.stamp_s);
    for (const std::string& code : options.functions) commands_->Functions(code);
    for (const PendingImport& import : options.imports) commands_->Plain(EstablishWords(import));
    keys_.Cut(this);
    return;
  }
  if (options.compression != Compression::kNone)
    compressor_.emplace(options.compression, CompressedContent::kRdb, checksum_);
  if (options.drain != nullptr) {
    writer_.DrainInto([this, drain = options.drain](std::string bytes) {
      Output(std::move(bytes));
      drain(Take());
    });
  }
  writer_.BeginAs(
      std::max(OldestVersionFor(keys_), options.imports.empty() ? 0 : rdb::kFieldExpiryVersion));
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
  if (!done_) keys_.AbandonCut();
}

void Snapshot::Save(DatabaseId database, const Entry& entry) {
  GOSSAMER_CHECK(!done_);
  ++saved_;
  const KeyUsage usage = usage_ == nullptr ? KeyUsage() : usage_(entry);
  std::unique_ptr<FrozenValue> large = freezes_ ? keys_.Freeze(entry) : nullptr;
  std::unique_ptr<ValueEncoder> encoder;
  if (large == nullptr) {
    commands_ ? commands_->Write(database, entry) : writer_.Write(database, entry, usage);
    // While the output cannot leave, commands go on saving keys. One buffer for all of them would
    // take ever longer to grow and to pass on.
    constexpr size_t kMaxPartBytes = size_t{1} << 20;
    if (!freezes_ || written_bytes() < kMaxPartBytes) return;
  } else if (commands_) {
    commands_->Repeat(database, "");
    encoder = CommandWriter::EncoderOf(entry, std::move(large));
  } else {
    encoder = writer_.WriteLarge(database, entry, usage, std::move(large));
  }
  queue_bytes_ += written_bytes();
  queue_.push_back({TakeWritten(), std::move(encoder)});
}

bool Snapshot::Walk(size_t keys) {
  constexpr size_t kMaxStepBytes = size_t{64} << 10;
  const auto full = [this, full_bytes = written_bytes() + kMaxStepBytes] {
    return !queue_.empty() || written_bytes() >= full_bytes;
  };
  // Detached entries come first, as saving them frees their memory.
  for (; keys_.SaveDetached(); --keys) {
    if (keys <= 1 || full()) return true;
  }
  if (database_.value == keys_.databases()) return false;
  const DatabaseId current = keys_.CurrentIdOf(database_);
  entries_.clear();
  const KeyPosition next = keys_.Scan(current, position_, keys, [this](Entry* entry) {
    // Hash order is random in memory, so each entry is a cache miss. These can overlap.
    constexpr size_t kCacheLineBytes = 64;
    __builtin_prefetch(entry);
    __builtin_prefetch(reinterpret_cast<const char*>(entry) + kCacheLineBytes);
    entries_.push_back(entry);
  });
  for (Entry* entry : entries_) {
    // The next step begins at the same position, and skips the entries that are saved.
    if (full()) return true;
    keys_.ShowBarrier(current, entry);
  }
  position_ = next;
  if (position_ == KeyPosition{}) ++database_.value;
  return database_.value != keys_.databases();
}

void Snapshot::Output(std::string bytes) {
  out_.empty() ? void(out_ = std::move(bytes)) : void(out_ += bytes);
}

void Snapshot::StepQueue() {
  Part& part = queue_.front();
  GOSSAMER_CHECK(queue_bytes_ >= part.bytes.size());
  queue_bytes_ -= part.bytes.size();
  if (!part.bytes.empty()) Output(std::exchange(part.bytes, {}));
  if (part.value == nullptr || !part.value->Step(&out_)) queue_.pop_front();
}

bool Snapshot::Step(size_t keys) {
  if (done_) return false;
  if (!queue_.empty()) {
    StepQueue();
  } else if (!Walk(keys) && queue_.empty()) {
    Finish();
  }
  // Here it counts against the caller's slice of time.
  if (compressor_) Compress();
  return !done_;
}

void Snapshot::Finish() {
  GOSSAMER_CHECK(database_.value == keys_.databases());
  GOSSAMER_CHECK(queue_.empty() && queue_bytes_ == 0);
  done_ = true;
  keys_.EndCut();
  if (!commands_) writer_.End();
  Output(TakeWritten());
  if (!checksum_) return;
  if (commands_) {
    out_ += last_line_;
    out_ += SumText(Crc64(crc_, out_)) + "\r\n";
    return;
  }
  // The writer has left room for it.
  GOSSAMER_CHECK(out_.size() > sizeof(crc_));
  out_.resize(out_.size() - sizeof(crc_));
  AppendLittle(Crc64(crc_, out_), &out_);
}

void Snapshot::Compress() {
  const std::string bytes = TakeUncompressed();
  expanded_bytes_ += bytes.size();
  compressor_->Add(bytes, &compressed_);
}

std::string Snapshot::Take() {
  if (!compressor_) return TakeUncompressed();
  Compress();
  done_ ? compressor_->End(&compressed_) : compressor_->Flush(&compressed_);
  expanded_bytes_ = 0;
  return std::exchange(compressed_, {});
}

std::string Snapshot::TakeUncompressed() {
  if (queue_.empty()) Output(TakeWritten());
  if (checksum_ && !done_) crc_ = Crc64(crc_, out_);
  return std::exchange(out_, {});
}

}  // namespace gossamer
