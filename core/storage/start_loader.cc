#include "core/storage/start_loader.h"

#include <array>
#include <functional>
#include <utility>

#include "core/base/check.h"
#include "core/base/quoted_words.h"
#include "core/storage/damaged_files.h"
#include "core/storage/snapshot_comparer.h"
#include "core/storage/snapshot_header.h"

namespace gossamer {
namespace {

constexpr size_t kLoadBytes = size_t{256} << 10;

using Kind = StartFile::Kind;

}  // namespace

StartLoader::StartLoader(const StorageOptions& options, std::vector<StartFile> files,
                         DataState* data, CommandHost* host, Storage* storage)
    : options_(options),
      files_(std::move(files)),
      data_(*data),
      host_(*host),
      storage_(*storage),
      began_(data->now),
      buffer_(kLoadBytes) {
  for (const StartFile& file : files_) total_bytes_ += storage_.SizeOf(file.path).value_or(0);
}

absl::Status StartLoader::CheckDumpVersion() {
  const std::string& path = files_.front().path;
  const auto file = storage_.Open(path, Storage::Mode::kRead);
  if (absl::IsNotFound(file.status())) return absl::OkStatus();
  std::array<char, 9> magic;
  const absl::StatusOr<size_t> got = file.ok() ? (*file)->Read(magic) : file.status();
  if (!got.ok()) return Explained(got.status(), "cannot load " + path);
  absl::StatusOr<std::string> head = std::string(magic.data(), *got);
  if (IsCompressed(*head)) head = ReadSnapshotHead(&storage_, path);
  Decompressor decompressor(CompressedContent::kRdb);
  const absl::StatusOr<std::string_view> start =
      head.ok() ? decompressor.Expand(*head) : head.status();
  DumpLoader loader(&data_, &data_.keys, false);
  return Explained(
      start.ok() ? RdbReader(&loader).Feed(start->substr(0, magic.size())) : start.status(),
      "cannot load " + path);
}

void StartLoader::TellOfEmptyKeys() {
  if (loader_->empty_keys() == 0) return;
  for (const std::string& name : loader_->empty_names()) {
    storage_.Notice({DataEventType::kEmptyKeySkipped}, "Skipping empty key: " + QuoteWord(name));
  }
  storage_.Notice({DataEventType::kEmptyKeysCounted},
                  "Empty keys skipped: " + std::to_string(loader_->empty_keys()));
}

absl::Status StartLoader::Open(const StartFile& file) {
  file_bytes_ = replay_from_ = 0;
  loader_.reset();
  reader_.reset();
  writes_.reset();
  // The next file may have no commands, and then the stream ends with this one.
  stream_tail();
  // A base of commands has a position only in a synchronous shard.
  const bool known = position_ && (!replay_ || replay_->stream_position());
  preceding_offset_ = known ? std::optional(position_->offset) : std::nullopt;
  replay_.reset();
  auto opened = storage_.Open(file.path, Storage::Mode::kRead);
  if (opened.ok()) {
    file_ = *std::move(opened);
  } else if (absl::IsNotFound(opened.status()) && file.kind == Kind::kDump) {
    ++at_;
  } else if (absl::IsNotFound(opened.status())) {
    return absl::DataLossError(opened.status().message());
  } else {
    return absl::UnavailableError(opened.status().message());
  }
  return absl::OkStatus();
}

absl::Status StartLoader::ReadSome(const StartFile& file) {
  if (reader_ && reader_->behind()) return Take({});
  const absl::StatusOr<size_t> got = file_->Read(buffer_);
  if (!got.ok()) return got.status();
  if (*got == 0) return End(file);
  const std::string_view bytes(buffer_.data(), *got);
  const bool first = file_bytes_ == 0;
  file_bytes_ += bytes.size();
  read_bytes_ += bytes.size();
  if (first && (file.kind == Kind::kDump || (file.kind == Kind::kBase && IsRdbFile(bytes)))) {
    // Commands that follow may save a key whose time is over by now.
    const bool keeps_expired = file.kind == Kind::kBase || rereads_;
    loader_.emplace(&data_, &data_.keys, keeps_expired);
    loader_->RunCommandsWith(std::bind_front(&StartLoader::RunWrite, this));
    reader_.emplace(&*loader_, file.kind == Kind::kBase);
  }
  return Take(bytes);
}

absl::Status StartLoader::RestoreFunctions() {
  return data_.scripting.libraries.Restore(loader_->functions(), !keeps_libraries_,
                                           replaces_libraries_);
}

absl::Status StartLoader::RunWrite(DatabaseId database, std::span<const std::string_view> words) {
  if (!writes_) {
    // The libraries precede all keys, and a command may change them.
    if (absl::Status restored = RestoreFunctions(); !restored.ok()) return restored;
    writes_.emplace(&data_, &host_);
  }
  return writes_->RunWrite(database, words);
}

absl::Status StartLoader::Take(std::string_view bytes) {
  std::string behind;
  if (reader_) {
    absl::Status read = reader_->Feed(bytes);
    if (loader_->lacks_expired()) {
      // The next step opens the file again. No command has run, so its keys replace themselves.
      rereads_ = true;
      read_bytes_ -= file_bytes_;
      file_ = nullptr;
      return absl::OkStatus();
    }
    if (!read.ok() || !reader_->done()) return read;
    TellOfEmptyKeys();
    position_ = loader_->stored_position();
    ExtendLineage(loader_->lineage());
    history_ = whole_history_ = loader_->history();
    log_term_ = loader_->log_term();
    stream_database_ = loader_->stream_database();
    data_.migrations.OnLoaded(loader_->imports());
    // Commands that follow may use them.
    absl::Status functions = writes_ ? absl::OkStatus() : RestoreFunctions();
    if (!functions.ok() || reader_->rest().empty()) return functions;
    behind = reader_->rest();
    replay_from_ = file_bytes_ - behind.size();
    reader_.reset();
    bytes = behind;
  }
  if (!replay_) replay_.emplace(&data_, &host_, history_);
  return replay_->Feed(bytes);
}

absl::Status StartLoader::Failure(const StartFile& file, const absl::Status& cause) {
  const std::string text = "cannot load " + file.path + ": " + std::string(cause.message());
  // In the single file of old releases, commands follow the checksum.
  const bool in_dump =
      reader_ && !reader_->done() && (file.kind == Kind::kDump || file.path.ends_with(".rdb"));
  const bool damaged = in_dump && !absl::IsUnavailable(cause)
                           ? IsDamagedDump(&storage_, file.path, cause)
                           : absl::IsDataLoss(cause);
  if (!damaged) return absl::FailedPreconditionError(text);
  const DamagedDataFiles files(options_, &storage_, data_.now.wall);
  if (file.kind != Kind::kIncrement) {
    doubtful_from_ = 0;
    return file.kind == Kind::kDump ? files.LossOfDump(text) : files.LossOfAof(text);
  }
  if (!doubtful_from_ && replay_) doubtful_from_ = replay_->doubtful_from();
  std::vector<std::string> paths;
  for (const StartFile& one : std::span(files_).subspan(at_)) paths.push_back(one.path);
  return files.LossOfTail(text, paths,
                          doubtful_from_.value_or(replay_ ? replay_->whole_bytes() : 0));
}

void StartLoader::KeepIntactPart() {
  if (at_ < files_.size() && !doubtful_from_) NoteCommands(files_[at_]);
  at_ = files_.size();
  file_ = nullptr;
  reader_.reset();
  loader_.reset();
  if (doubtful_from_) Unload();
}

void StartLoader::Unload() {
  for (uint32_t i = 0; i < data_.keys.databases(); ++i)
    data_.keys.Clear({i}, Keyspace::Freeing::kLazy);
  data_.scripting.libraries.Clear();
  data_.migrations.OnFlush(SlotSet::All());
  position_ = StoredPosition{};
  lineage_.clear();
  history_ = whole_history_ = std::nullopt;
  log_term_ = {};
}

void StartLoader::ExtendLineage(const Lineage& earlier) {
  lineage_.insert(lineage_.end(), earlier.begin(), earlier.end());
  if (position_ && !position_->id.empty()) lineage_.push_back({position_->id, position_->offset});
}

bool StartLoader::CompareSome() {
  if (std::exchange(compares_, false) && append_only() && (!position_ || position_->id.empty())) {
    const std::string path = DumpPath(options_);
    // A standalone server would compare its own files at each start.
    if (ReadSnapshotHeader(ReadSnapshotHead(&storage_, path).value_or("")).is_beside_aof)
      return false;
    file_ = storage_.Open(path, Storage::Mode::kRead).value_or(nullptr);
    comparer_ = std::make_shared<SnapshotComparer>(&data_);
  }
  if (file_ == nullptr) return false;
  const bool behind = comparer_->behind();
  const size_t got = behind ? 0 : file_->Read(buffer_).value_or(0);
  if ((got == 0 && !behind) || !comparer_->Feed({buffer_.data(), got})) file_ = nullptr;
  return true;
}

const DumpLoader* StartLoader::equal_dump() const {
  return comparer_ != nullptr && comparer_->equal() ? &comparer_->loader() : nullptr;
}

absl::StatusOr<bool> StartLoader::Step() {
  if (at_ < files_.size()) {
    const StartFile& file = files_[at_];
    const absl::Status done = file_ == nullptr ? Open(file) : ReadSome(file);
    if (!done.ok()) return Failure(file, done);
    return true;
  }
  if (read_bytes_ == 0) return false;
  if (CompareSome()) return true;
  const char* const source = files_.front().kind == Kind::kDump ? "disk" : "append only file";
  storage_.Notice({DataEventType::kDataLoaded, EventVariant(files_.front().kind)},
                  "DB loaded from " + std::string(source) + ": " +
                      std::to_string(data_.keys.size()) + " keys in " +
                      std::to_string((data_.now.mono - began_.mono).ms()) + " ms");
  return false;
}

absl::Status StartLoader::Finish() {
  absl::StatusOr<bool> more = true;
  while (more.ok() && *more) more = Step();
  return more.status();
}

absl::Status StartLoader::LoadAppended(std::string_view bytes) {
  GOSSAMER_CHECK(appendable());
  const StartFile& file = files_[--at_];
  file_bytes_ += bytes.size();
  const absl::Status taken = Take(bytes);
  return Explained(taken.ok() ? End(file) : taken, "cannot load " + file.path);
}

const std::string& StartLoader::stream_tail() const {
  if (std::exchange(tail_in_replay_, false)) stream_tail_ = replay_->stream_tail();
  return stream_tail_;
}

}  // namespace gossamer
