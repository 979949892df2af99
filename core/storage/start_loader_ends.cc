// What a StartLoader does at the end of a file: it tells a torn write and the gap of a power loss
// from damage.

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/storage/snapshot_header.h"
#include "core/storage/start_loader.h"

namespace gossamer {
namespace {

struct IncrementHead {
  std::optional<IncrementEnd> after;
  bool has_commands = false;
};

absl::StatusOr<IncrementHead> ReadIncrementHead(Storage* storage, const std::string& path) {
  constexpr size_t kHeadBytes = 192;
  const absl::StatusOr<std::string> head = ReadFileHead(storage, path, kHeadBytes);
  if (!head.ok()) return head.status();
  std::string text;
  const absl::Status read = BatchReader().Feed(*head, [&text](std::string_view bytes) {
    text += bytes;
    return absl::OkStatus();
  });
  IncrementHead found;
  const size_t end = text.find("\r\n");
  const bool is_after = text.starts_with(kAfterAnnotation) || kAfterAnnotation.starts_with(text);
  found.has_commands = !read.ok() || head->size() == kHeadBytes || !is_after ||
                       (end != std::string::npos && end + 2 != text.size());
  if (!is_after || end == std::string::npos) return found;
  const std::vector<std::string_view> words =
      SplitWords(std::string_view(text).substr(0, end), ":");
  found.after.emplace();
  if (words.size() > 1) ParseU64(words[1], &found.after->bytes);
  if (words.size() > 2) ParseU64(words[2], &found.after->synced_bytes);
  return found;
}

}  // namespace

absl::Status StartLoader::Truncate(const std::string& path, uint64_t bytes) {
  const auto opened = storage_.Open(path, Storage::Mode::kAppend);
  absl::Status cut = opened.ok() ? (*opened)->Truncate(bytes) : opened.status();
  return cut.ok() ? (*opened)->Sync() : cut;
}

absl::StatusOr<bool> StartLoader::EndsLog(const StartFile& file) {
  if (file.last || file.kind != StartFile::Kind::kIncrement) return file.last;
  for (size_t i = at_ + 1; i < files_.size(); ++i) {
    const absl::StatusOr<IncrementHead> head = ReadIncrementHead(&storage_, files_[i].path);
    if (!head.ok()) return head.status();
    const IncrementEnd end = i == at_ + 1 ? head->after.value_or(IncrementEnd()) : IncrementEnd();
    const uint64_t whole = replay_ ? replay_->whole_bytes() : 0;
    if (whole < end.bytes) {
      const std::string cause = absl::StrCat("it has ", whole, " of its ", end.bytes, " bytes");
      if (whole < end.synced_bytes) return absl::DataLossError(cause);
      absl::Status dropped =
          DropLaterFiles(cause + ", as after a power loss, so the later files follow a gap");
      if (!dropped.ok()) return dropped;
      return true;
    }
    if (head->has_commands) return false;
  }
  return true;
}

absl::Status StartLoader::DropLaterFiles(const std::string& cause) {
  if (!options_.aof_load_truncated)
    return absl::FailedPreconditionError(cause +
                                         "; set aof-load-truncated yes to start without them");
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

absl::Status StartLoader::KeepTail(const std::string& path, uint64_t from, const std::string& to) {
  const auto source = storage_.Open(path, Storage::Mode::kRead);
  const auto copy =
      source.ok() ? storage_.Open(to, Storage::Mode::kAppendToEmpty) : source.status();
  if (!copy.ok()) return copy.status();
  while (true) {
    const absl::StatusOr<size_t> got = (*source)->Read(buffer_);
    if (!got.ok()) return got.status();
    if (*got == 0) return (*copy)->Sync();
    const size_t skipped = std::min<uint64_t>(from, *got);
    from -= skipped;
    if (skipped == *got) continue;
    absl::Status written = (*copy)->Append({buffer_.data() + skipped, *got - skipped});
    if (!written.ok()) return written;
  }
}

absl::Status StartLoader::CutTornWrite(const StartFile& file, uint64_t whole_bytes, bool ends_log) {
  const std::string text = absl::StrCat(
      "Unexpected end of file reading the append only file: it ends in the middle of a command, "
      "after ",
      whole_bytes, " of ", file_bytes_, " bytes");
  if (!ends_log || file.summed) return absl::DataLossError(text);
  if (!options_.aof_load_truncated) {
    return absl::FailedPreconditionError(
        text + "; set aof-load-truncated yes to truncate it at that point");
  }
  data_.Mark(RarePath::kAofTruncatedOnLoad);
  truncated_ = true;
  // In commands without a checksum, a wrong length looks like this too.
  const std::string tail = absl::StrCat(file.path, ".cut-at-", whole_bytes);
  const bool kept = options_.protects_files && KeepTail(file.path, whole_bytes, tail).ok();
  storage_.Warning({DataEventType::kAofTruncated},
                   file.path + ": " + text + ". Truncating it at that point" +
                       (kept ? ", and keeping the rest as " + tail : ""));
  return Explained(Truncate(file.path, whole_bytes), "cannot truncate it");
}

absl::Status StartLoader::CheckCommands(const StartFile& file) {
  if (file.kind == StartFile::Kind::kBase) {
    const bool lacks_sum =
        replay_ ? replay_->doubtful_from() || (file.summed && !replay_->ends_with_sum())
                : file.summed;
    return lacks_sum ? absl::DataLossError("it ends without a checksum") : absl::OkStatus();
  }
  if (replay_ && replay_->contradicts_history() && !may_be_edited_ &&
      !replay_->batches().unchecked()) {
    doubtful_from_ = 0;
    return absl::DataLossError("it does not continue the history of the files before it");
  }
  const std::optional<int64_t> first = replay_ ? replay_->first_offset() : std::nullopt;
  if (!first || !preceding_offset_ || first == preceding_offset_) return absl::OkStatus();
  doubtful_from_ = 0;
  return absl::DataLossError(absl::StrCat("it begins at replication offset ", *first,
                                          ", but the files before it end at ", *preceding_offset_));
}

absl::Status StartLoader::End(const StartFile& file) {
  const bool is_dump = file.kind == StartFile::Kind::kDump ||
                       (options_.protects_files && file.path.ends_with(".rdb"));
  if (loader_ ? reader_ && !reader_->done() : is_dump)
    return absl::DataLossError("the file is truncated");
  if (absl::Status sound = CheckCommands(file); !sound.ok()) return sound;
  const absl::StatusOr<bool> last = EndsLog(file);
  if (!last.ok()) return last.status();
  const uint64_t whole = replay_ ? replay_from_ + replay_->whole_bytes() : file_bytes_;
  GOSSAMER_CHECK(whole <= file_bytes_);
  if (whole < file_bytes_) {
    if (absl::Status cut = CutTornWrite(file, whole, *last); !cut.ok()) return cut;
  }
  NoteCommands(file);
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

void StartLoader::NoteCommands(const StartFile& file) {
  TellOfFailures(file, writes_);
  TellOfFailures(file, replay_);
  last_crc_ = 0;
  if (!replay_) return;
  const BatchReader& batches = replay_->batches();
  last_crc_ = replay_->whole_bytes() == batches.end() ? std::optional(batches.crc()) : std::nullopt;
  has_batches_ = has_batches_ || batches.end() != 0;
  has_unchecked_writes_ = has_unchecked_writes_ || replay_->has_unchecked_writes();
  has_foreign_writes_ = has_foreign_writes_ || replay_->contradicts_history() ||
                        (has_batches_ && replay_->has_unchecked_writes());
  may_be_edited_ =
      may_be_edited_ || (file.kind == StartFile::Kind::kIncrement && batches.unchecked());
  history_ = replay_->history();
  if (replay_->whole_history()) whole_history_ = replay_->whole_history();
  if (replay_->log_term()) log_term_ = *replay_->log_term();
  if (replay_->commands() == 0 && !replay_->stream_position()) return;
  position_ = replay_->stream_position();
  ExtendLineage(replay_->lineage());
  tail_in_replay_ = true;
  if (replay_->commands() != 0) stream_database_ = replay_->database();
}

}  // namespace gossamer
