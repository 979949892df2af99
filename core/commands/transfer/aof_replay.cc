#include "core/commands/transfer/aof_replay.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/crc64.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/dispatch.h"
#include "core/commands/util/redis_commands.h"
#include "core/persistence/aof_checksum.h"

namespace gossamer {
namespace {

// CLUSTER in a file is mostly passed over. Words that no server writes show that it is damaged.
absl::Status CheckClusterWords(const CommandTable& table, std::span<const std::string_view> words) {
  const Command* command = table.FindRow("cluster");
  if (words.size() > 1) command = table.FindSubcommand(*command, words[1]);
  if (command == nullptr) {
    return absl::InvalidArgumentError("unknown subcommand '" + std::string(words[1].substr(0, 64)) +
                                      "' of CLUSTER");
  }
  if (command->Fits(words.size())) return absl::OkStatus();
  return absl::InvalidArgumentError("wrong number of arguments for '" + std::string(command->name) +
                                    "' command");
}

absl::Status NoSuchDatabase() {
  return absl::InvalidArgumentError(
      "it selects a database that this server does not have: see the directives databases and "
      "cluster-databases");
}

}  // namespace

bool IsForReplicasAlone(std::span<const std::string_view> words) {
  if (!IsWord(words[0], "cluster")) return IsWord(words[0], "replconf");
  if (words.size() < 3) return true;
  if (!IsWord(words[1], "syncslots")) return !IsWord(words[1], "flushslot");
  // CAPA announces a withdrawn import.
  return !IsWord(words[2], "establish") && !IsWord(words[2], "finish") && !IsWord(words[2], "capa");
}

AofReplay::AofReplay(DataState* data, CommandHost* host, std::optional<HistoryChecksum> history)
    : data_(*data), host_(*host), history_(history) {
  // The commands were allowed when they ran first, and are obeyed as they are.
  session_.from_primary = true;
  session_.authenticated = true;
}

absl::Status AofReplay::Feed(std::string_view bytes) {
  absl::Status read = batches_.Feed(bytes, [this](std::string_view commands) {
    if (batches_.unchecked()) return RunCommands(commands);
    sum_.reset();
    position_ = batches_.end() - commands.size() - skipped_;
    if (absl::Status ran = RunCommands(commands); !ran.ok())
      return absl::InvalidArgumentError(ran.message());
    if (position_ + skipped_ != batches_.end() || session_.transaction.open())
      return absl::InvalidArgumentError("a batch ends within a command or a transaction");
    whole_bytes_ = batches_.end();
    return absl::OkStatus();
  });
  return read.ok()
             ? read
             : absl::Status(read.code(), absl::StrCat("byte ", position_, ": ", read.message()));
}

absl::Status AofReplay::RunCommands(std::string_view bytes) {
  absl::Status ran;
  const absl::Status read =
      stream_.Feed(bytes, [&](std::span<const std::string_view> words, std::string_view taken) {
        // Empty lines belong to the command behind them.
        skipped_ += taken.size();
        if (!words.empty()) ran = OnCommand(words, taken);
        if (ran.ok()) ExtendHistory(words.empty() ? "" : words[0], taken);
        if (sum_) sum_ = Crc64(*sum_, taken);
        return ran;
      });
  return ran.ok() && !read.ok() ? absl::DataLossError(read.message()) : ran;
}

absl::Status AofReplay::OnCommand(std::span<const std::string_view> words, std::string_view bytes) {
  absl::Status ran;
  if (words[0].starts_with(kShardAnnotation)) {
    ran = NoteTerm(words[0].substr(kShardAnnotation.size()));
  } else if (words[0].starts_with('#')) {
    if (batches_.unchecked()) ran = CheckSum(words[0]);
  } else {
    ran = Run(words);
  }
  // Servers write commands as arrays.
  if (!ran.ok() && !bytes.starts_with('*') && !absl::IsDataLoss(ran))
    return absl::DataLossError("no command: expected '*'");
  if (!ran.ok()) return ran;
  CountInStream(words[0], bytes);
  position_ += std::exchange(skipped_, 0);
  if (batches_.unchecked() && !session_.transaction.open()) whole_bytes_ = position_;
  return ran;
}

absl::Status AofReplay::NoteTerm(std::string_view text) {
  std::optional<LogTerm> term = ParseLogTerm(text);
  if (!term) return absl::DataLossError("a malformed comment " + std::string(kShardAnnotation));
  log_term_ = std::move(term);
  if (commands_ == 0 && !stream_position_) begins_with_term_ = !log_term_->shard.empty();
  if (!batches_.unchecked()) return absl::OkStatus();
  has_unchecked_writes_ |= std::exchange(has_unsummed_writes_, false);
  expects_sum_ = !log_term_->shard.empty();
  sum_ = 0;
  summed_bytes_ = position_;
  return absl::OkStatus();
}

absl::Status AofReplay::CheckSum(std::string_view word) {
  if (word.starts_with(kBatchAnnotation))
    return absl::DataLossError("a batch follows commands that have no checksum");
  if (!word.starts_with(kSumAnnotation) || !sum_) return absl::OkStatus();
  if (word != SumText(*sum_)) {
    expects_sum_ = true;
    return absl::DataLossError("the commands before it do not match their checksum");
  }
  has_unsummed_writes_ = false;
  summed_bytes_ = position_ + skipped_;
  return absl::OkStatus();
}

std::optional<uint64_t> AofReplay::doubtful_from() const {
  if (!expects_sum_ || summed_bytes_ == position_) return std::nullopt;
  return summed_bytes_;
}

void AofReplay::CountInStream(std::string_view word, std::string_view bytes) {
  if (word.starts_with(kPositionAnnotation)) {
    const StoredPosition last = stream_position_.value_or(StoredPosition{-1});
    stream_position_ = ParsePosition(word.substr(kPositionAnnotation.size()), stream_position_);
    if (stream_position_ && std::exchange(begins_with_term_, false))
      first_offset_ = stream_position_->offset;
    if (!stream_position_ || stream_position_->offset != last.offset) tail_.clear();
    if (stream_position_ && !last.id.empty() && stream_position_->id != last.id) {
      if (lineage_.size() == ReplicationLog::kLongestLineage) lineage_.erase(lineage_.begin());
      lineage_.push_back({last.id, std::min(last.offset, stream_position_->offset)});
    }
  } else if (stream_position_ && word.starts_with(kUncommittedAnnotation)) {
    uncommitted_bytes_ = ParseInteger(word.substr(kUncommittedAnnotation.size())).value_or(0);
    uncommitted_at_ = stream_position_->offset;
  } else if (stream_position_ && word == kGetAckAnnotation) {
    stream_position_->offset += std::ssize(kGetAck);
    tail_ += kGetAck;
  } else if (stream_position_ && !word.starts_with('#')) {
    const bool uncommitted = uncommitted_bytes_ > static_cast<int64_t>(kAofTailBytes) &&
                             stream_position_->offset - uncommitted_at_ < uncommitted_bytes_;
    const size_t kept_bytes = uncommitted ? static_cast<size_t>(uncommitted_bytes_) : kAofTailBytes;
    stream_position_->offset += static_cast<int64_t>(skipped_);
    if (tail_.size() / 2 > kept_bytes) tail_.erase(0, tail_.size() - kept_bytes);
    if (skipped_ != bytes.size() || bytes.size() > kept_bytes) tail_.clear();
    if (bytes.size() <= kept_bytes) tail_ += bytes;
  }
  // Outside a batch, a SELECT at the end may be the file's own, whose annotation was never written.
  const bool may_be_own = batches_.unchecked() && IsWord(word, "select");
  const bool complete = !session_.transaction.open() && !may_be_own &&
                        (!word.starts_with('#') || word.starts_with(kPositionAnnotation) ||
                         word == kGetAckAnnotation);
  if (stream_position_ && complete) whole_offset_ = stream_position_->offset;
}

void AofReplay::ExtendHistory(std::string_view word, std::string_view bytes) {
  if (word.starts_with(kHistoryAnnotation)) {
    const std::optional<HistoryChecksum> stated =
        ParseHistory(word.substr(kHistoryAnnotation.size()));
    if (history_ && stated && history_->begin == stated->begin && history_ != stated)
      contradicts_history_ = true;
    history_ = stated;
  } else if (history_ && (!word.starts_with('#') || word == kGetAckAnnotation)) {
    history_->Append(word == kGetAckAnnotation ? kGetAck : bytes);
  }
  if (history_ && history_->end == whole_offset_) whole_history_ = history_;
}

std::string_view AofReplay::stream_tail() const {
  if (!stream_position_ || !whole_offset_) return {};
  const int64_t beyond = stream_position_->offset - *whole_offset_;
  if (beyond < 0 || beyond > std::ssize(tail_)) return {};
  return std::string_view(tail_).substr(0, tail_.size() - static_cast<size_t>(beyond));
}

std::optional<StoredPosition> AofReplay::stream_position() const {
  if (!stream_position_ || !whole_offset_) return std::nullopt;
  return StoredPosition{*whole_offset_, stream_position_->id, stream_position_->former_id};
}

absl::Status AofReplay::RunWrite(DatabaseId database, std::span<const std::string_view> words) {
  // Keys come between the commands of a transaction, and each command needs those before it.
  if (IsWord(words[0], "multi") || IsWord(words[0], "exec")) return absl::OkStatus();
  if (database.value >= data_.keys.databases()) return NoSuchDatabase();
  session_.database = database;
  const Command* command = Prepare(data_, session_, words).command;
  if (command != nullptr && words.size() > 1) {
    const Command* const subcommand = data_.commands.FindSubcommand(*command, words[1]);
    if (subcommand != nullptr) command = subcommand;
  }
  if (command == nullptr || command->Has(CommandFlag::kWrite)) return Run(words);
  return absl::InvalidArgumentError("'" + std::string(command->name) +
                                    "' among the keys; expected a command that writes");
}

absl::Status AofReplay::Run(std::span<const std::string_view> words) {
  if (IsWord(words[0], "cluster")) {
    if (absl::Status sound = CheckClusterWords(data_.commands, words); !sound.ok()) return sound;
  }
  // A replica's files have what its primary told it.
  if (IsForReplicasAlone(words)) return absl::OkStatus();
  const Request request = Prepare(data_, session_, words);
  if (!IsServed(data_, request)) {
    const bool known = request.command != nullptr;
    const std::string name = "'" + std::string(words[0].substr(0, 64)) + "'";
    return absl::UnimplementedError(known ? name + " is not supported by this build"
                                          : "unknown command " + name + FirstKeyNote(words));
  }
  reply_.clear();
  const uint64_t changes = data_.stats.changes;
  gossamer::Run(request, &data_, &host_, &session_, &reply_);
  if (batches_.unchecked() && data_.stats.changes != changes) has_unsummed_writes_ = true;
  ++commands_;
  const std::string failure = std::exchange(session_.replay_failure, {});
  // The writes that follow would go to the wrong database.
  if (failure.starts_with("select:")) return NoSuchDatabase();
  if (failure.ends_with(kUnsupportedWrite)) return absl::UnimplementedError(failure);
  // The file of a writable replica can contain commands that failed when they first ran.
  if (!failure.empty() && ++failures_ == 1) first_failure_ = failure;
  return absl::OkStatus();
}

}  // namespace gossamer
