#include "core/storage/start_loader.h"

#include <array>
#include <functional>
#include <utility>

#include "core/base/check.h"
#include "core/base/integer_text.h"
#include "core/base/quoted_words.h"
#include "core/storage/snapshot_comparer.h"
#include "core/storage/snapshot_header.h"

namespace gossamer {
namespace {

constexpr size_t kLoadBytes = size_t{256} << 10;

using Kind = StartFile::Kind;

// Returns the line with kAfterAnnotation at the start of `head`, or what a crash has left of it.
std::string_view AfterLine(std::string_view head) {
  const size_t end = head.find('\n');
  if (end == std::string_view::npos && kAfterAnnotation.starts_with(head)) return head;
  if (!head.starts_with(kAfterAnnotation)) return {};
  return end == std::string_view::npos ? head : head.substr(0, end + 1);
}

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
  if (first && file.kind == Kind::kIncrement && AfterLine(bytes).ends_with('\n')) {
    replay_from_ = AfterLine(bytes).size();
    return Take(bytes.substr(replay_from_));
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
  if (!replay_) replay_.emplace(&data_, &host_);
  return replay_->Feed(bytes);
}

absl::Status StartLoader::Truncate(const std::string& path, uint64_t bytes) {
  const auto opened = storage_.Open(path, Storage::Mode::kAppend);
  absl::Status cut = opened.ok() ? (*opened)->Truncate(bytes) : opened.status();
  return cut.ok() ? (*opened)->Sync() : cut;
}

absl::StatusOr<bool> StartLoader::EndsLog(const StartFile& file) {
  constexpr size_t kHeadBytes = 64;
  if (file.last || file.kind != Kind::kIncrement) return file.last;
  for (size_t i = at_ + 1; i < files_.size(); ++i) {
    const absl::StatusOr<std::string> head = ReadFileHead(&storage_, files_[i].path, kHeadBytes);
    if (!head.ok()) return head.status();
    std::string_view line = AfterLine(*head);
    const bool has_commands = line.size() != head->size();
    if (i == at_ + 1 && line.ends_with("\r\n")) {
      line = line.substr(kAfterAnnotation.size(), line.size() - kAfterAnnotation.size() - 2);
      if (std::cmp_greater(ParseInteger(line).value_or(0), file_bytes_)) {
        absl::Status dropped = DropLaterFiles(
            "it has " + std::to_string(file_bytes_) + " of its " + std::string(line) +
            " bytes, as after a power loss, so the later files follow a gap");
        if (!dropped.ok()) return dropped;
        return true;
      }
    }
    if (has_commands) return false;
  }
  return true;
}

absl::Status StartLoader::DropLaterFiles(const std::string& cause) {
  if (!options_.aof_load_truncated)
    return absl::DataLossError(cause + "; set aof-load-truncated yes to start without them");
  data_.Mark(RarePath::kAofTruncatedOnLoad);
  truncated_ = true;
  storage_.Warning({DataEventType::kAofTruncated, 1},
                   files_[at_].path + ": " + cause + ". Moving their commands to *.after-gap");
  // The first one shows the gap, so it is emptied last.
  for (size_t i = files_.size() - 1; i > at_; --i) {
    const std::string& path = files_[i].path;
    if (storage_.SizeOf(path) == 0) continue;
    absl::Status moved = storage_.Copy(path, path + ".after-gap");
    if (moved.ok()) moved = Truncate(path, 0);
    if (!moved.ok()) return Explained(moved, "cannot empty " + path);
  }
  return absl::OkStatus();
}

absl::Status StartLoader::End(const StartFile& file) {
  const bool whole_dump = reader_ ? reader_->done() : file.kind != Kind::kDump;
  if (!whole_dump) return absl::DataLossError("the file is truncated");
  const absl::StatusOr<bool> last = EndsLog(file);
  if (!last.ok()) return last.status();
  const uint64_t whole = replay_ ? replay_from_ + replay_->whole_bytes() : file_bytes_;
  GOSSAMER_CHECK(whole <= file_bytes_);
  if (whole < file_bytes_) {
    const std::string text =
        "Unexpected end of file reading the append only file: it ends in the middle of a command, "
        "after " +
        std::to_string(whole) + " of " + std::to_string(file_bytes_) + " bytes";
    if (!*last) return absl::DataLossError(text);
    if (!options_.aof_load_truncated) {
      return absl::DataLossError(text +
                                 "; set aof-load-truncated yes to truncate it at that point");
    }
    data_.Mark(RarePath::kAofTruncatedOnLoad);
    truncated_ = true;
    storage_.Warning({DataEventType::kAofTruncated},
                     file.path + ": " + text + ". Truncating it at that point");
    const absl::Status cut = Truncate(file.path, whole);
    if (!cut.ok()) return Explained(cut, "cannot truncate it");
  }
  TellOfFailures(file, writes_);
  TellOfFailures(file, replay_);
  NoteChecksum(file);
  if (replay_ && (replay_->commands() != 0 || replay_->stream_position())) {
    position_ = replay_->stream_position();
    ExtendLineage(replay_->lineage());
    tail_in_replay_ = true;
    if (replay_->commands() != 0) stream_database_ = replay_->database();
  }
  file_ = nullptr;
  ++at_;
  return absl::OkStatus();
}

void StartLoader::TellOfFailures(const StartFile& file, const std::optional<AofReplay>& replay) {
  if (!replay || replay->failures() == 0) return;
  skipped_writes_ = true;
  storage_.Warning({DataEventType::kAofCommandsSkipped},
                   file.path + ": " + std::to_string(replay->failures()) +
                       " writes failed and were skipped. The first was " + replay->first_failure() +
                       " (see runbook.md#writes-may-be-missing)");
}

std::string StartLoader::FindDamage(const StartFile& file) const {
  if (const std::optional<uint64_t> wrong_at = replay_->wrong_checksum_at()) {
    return "the bytes before offset " + std::to_string(replay_from_ + *wrong_at) +
           " do not match their checksum";
  }
  if (file.kind == Kind::kBase)
    return replay_->checksum().unstated ? "it ends without a checksum" : "";
  const std::optional<int64_t> first = replay_->first_offset();
  if (!first || !preceding_offset_ || first == preceding_offset_) return "";
  return "it begins at replication offset " + std::to_string(*first) +
         ", but the files before it end at " + std::to_string(*preceding_offset_);
}

void StartLoader::NoteChecksum(const StartFile& file) {
  checksum_ = replay_ && file.kind == Kind::kIncrement ? replay_->checksum() : AofChecksum();
  if (!replay_) return;
  has_unchecked_writes_ = has_unchecked_writes_ || replay_->has_unchecked_writes();
  if (replay_->log_term()) log_term_ = *replay_->log_term();
  const std::string damage = FindDamage(file);
  if (damage.empty() || std::exchange(damaged_, true)) return;
  storage_.Warning({DataEventType::kAofDamaged},
                   file.path + ": " + damage +
                       ", so the append-only file was damaged or edited"
                       " (see runbook.md#writes-may-be-missing)");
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
    if (!done.ok()) return Explained(done, "cannot load " + file.path);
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
