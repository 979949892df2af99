// An AofReplay runs the commands of one append-only file on the data of a node that starts.
//
// A batch (aof_batch.h) runs only when all of it matches its checksum, and transactions apply
// atomically. A file that ends within one of them or within a command was truncated by an
// interrupted write; whole_bytes() is the length of its valid prefix. Comments are skipped.
// Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_TRANSFER_AOF_REPLAY_H_
#define GOSSAMER_CORE_COMMANDS_TRANSFER_AOF_REPLAY_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "core/commands/state/command_host.h"
#include "core/commands/state/data_state.h"
#include "core/commands/state/session.h"
#include "core/commands/util/command_stream.h"
#include "core/persistence/aof_batch.h"

namespace gossamer {

// A replay keeps at least so much of the end of the replication stream, which is more than the
// socket buffers by which an in-sync replica can lag.
inline constexpr size_t kAofTailBytes = size_t{8} << 20;
// Followed by a number of bytes: so many are uncommitted after the commands that come next, and a
// replay that ends there has to keep them.
inline constexpr std::string_view kUncommittedAnnotation = "#UNCOMMITTED:";
// Stands for this command of the stream, which WAIT and SHUTDOWN send and which no file contains.
inline constexpr std::string_view kGetAckAnnotation = "#GETACK";
inline constexpr std::string_view kGetAck = "*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n";

// Returns whether a replicated command is meant only for currently connected replicas, and must not
// be replayed later. REQUIRES: `words` is not empty.
bool IsForReplicasAlone(std::span<const std::string_view> words);

class AofReplay {
 public:
  // Both pointers outlive the replay. `history` is that at the end of the preceding file.
  AofReplay(DataState* data, CommandHost* host, std::optional<HistoryChecksum> history = {});

  // Takes the next bytes of the file. An error is final and names the byte where it was found. It
  // is DataLoss if the file is damaged, as opposed to unsuitable for this server.
  absl::Status Feed(std::string_view bytes);
  // Runs a command from among the keys of an RDB file, where only writes are allowed.
  absl::Status RunWrite(DatabaseId database, std::span<const std::string_view> words);
  uint64_t whole_bytes() const { return whole_bytes_; }
  uint64_t commands() const { return commands_; }
  // Where whole_bytes() is in the replication stream, if the file has an annotation that says so.
  std::optional<StoredPosition> stream_position() const;
  // The last bytes of the stream before that position, as far as the file has them without a gap:
  // kAofTailBytes, or all that were uncommitted.
  std::string_view stream_tail() const;
  // The streams that the file has followed before that of stream_position().
  const Lineage& lineage() const { return lineage_; }
  // The checksum that the file has stated last, extended by the commands since. The second one ends
  // at stream_position() or before.
  const std::optional<HistoryChecksum>& history() const { return history_; }
  const std::optional<HistoryChecksum>& whole_history() const { return whole_history_; }
  // Says whether a stated checksum has differed from that of the commands before it.
  bool contradicts_history() const { return contradicts_history_; }
  // The database that the commands have selected last.
  DatabaseId database() const { return session_.database; }
  // How many writes or transactions failed and were skipped, and the first one with its error.
  uint64_t failures() const { return failures_; }
  const std::string& first_failure() const { return first_failure_; }
  const BatchReader& batches() const { return batches_; }
  // Says whether the last line is a correct checksum (aof_checksum.h).
  bool ends_with_sum() const { return position_ != 0 && summed_bytes_ == position_; }
  // Says whether commands have run that a checksum behind them was to cover, and where they begin.
  std::optional<uint64_t> doubtful_from() const;
  // Says whether the file has a write that no checksum covers.
  bool has_unchecked_writes() const { return has_unchecked_writes_ || has_unsummed_writes_; }
  // The replication offset at which the file begins, if it states a term before any command.
  std::optional<int64_t> first_offset() const { return first_offset_; }
  // The last one that the file states.
  const std::optional<LogTerm>& log_term() const { return log_term_; }

 private:
  absl::Status Run(std::span<const std::string_view> words);
  void CountInStream(std::string_view word, std::string_view bytes);
  void ExtendHistory(std::string_view word, std::string_view bytes);
  absl::Status RunCommands(std::string_view bytes);
  absl::Status OnCommand(std::span<const std::string_view> words, std::string_view bytes);
  absl::Status NoteTerm(std::string_view text);
  // Checks a comment among the commands that are in no batch.
  absl::Status CheckSum(std::string_view word);

  DataState& data_;
  CommandHost& host_;
  Session session_;
  BatchReader batches_;
  CommandStream stream_;
  std::string reply_;
  uint64_t position_ = 0;  // file offset after the last command
  uint64_t skipped_ = 0;   // empty lines since then
  uint64_t whole_bytes_ = 0;
  std::optional<StoredPosition> stream_position_;  // after the last command
  std::optional<int64_t> whole_offset_;            // replication offset at whole_bytes_
  std::string tail_;                               // the end of the stream, up to stream_position_
  int64_t uncommitted_bytes_ = 0;                  // as last annotated
  int64_t uncommitted_at_ = 0;                     // the offset of that annotation
  uint64_t commands_ = 0;
  uint64_t failures_ = 0;
  std::string first_failure_;
  std::optional<LogTerm> log_term_;
  bool begins_with_term_ = false;
  std::optional<int64_t> first_offset_;
  Lineage lineage_;
  std::optional<HistoryChecksum> history_;
  std::optional<HistoryChecksum> whole_history_;
  bool contradicts_history_ = false;
  // These are about commands outside of batches.
  std::optional<uint64_t> sum_ = 0;  // their CRC-64; nothing if it has begun within a batch
  uint64_t summed_bytes_ = 0;        // the end of the last checksum, or where the CRC has begun
  bool expects_sum_ = false;
  bool has_unsummed_writes_ = false;   // since summed_bytes_
  bool has_unchecked_writes_ = false;  // before that
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TRANSFER_AOF_REPLAY_H_
