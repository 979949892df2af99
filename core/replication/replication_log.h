// The ReplicationLog holds the latest commands that changed the data, as the bytes that replicas
// get.
//
// A stream has a replication ID, and an offset counts the bytes before a position. A promoted
// replica starts a new ID and remembers where the old ones ended, so that its former siblings can
// go on without a full sync. Bytes are kept while a reader needs them, and beyond that as the
// backlog. SOURCE: Valkey 9.1, replication.c feedReplicationBuffer() and shiftReplicationId().
// Thread safety: none.
#ifndef GOSSAMER_CORE_REPLICATION_REPLICATION_LOG_H_
#define GOSSAMER_CORE_REPLICATION_REPLICATION_LOG_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/replication/history_checksum.h"

namespace gossamer {

// No file or primary may state a larger offset: the log grows from there, and must not overflow.
inline constexpr int64_t kLargestOffset = INT64_MAX / 2;

class ReplicationLog {
 public:
  // An earlier replication ID whose stream equals this log up to offset `end`.
  struct Ancestor {
    std::string id;
    int64_t end = 0;
  };
  static constexpr size_t kLongestLineage = 24;

  // `id`: 40 hexadecimal digits.
  explicit ReplicationLog(std::string id) : id_(std::move(id)) {}

  const std::string& id() const { return id_; }
  // The previous replication ID and the first offset that it does not cover; empty and -1 if there
  // is none.
  const std::string& former_id() const { return former_id_; }
  int64_t former_end() const { return former_end_; }
  int64_t end() const { return end_; }
  // The end without the plain commands that follow the last write. The data are the same at every
  // position from here to end().
  int64_t last_write_end() const { return end_ == plain_end_ ? plain_begin_ : end_; }
  // The end without a transaction that has a MULTI but no EXEC yet.
  int64_t whole_end() const { return transaction_open_ ? transaction_begin_ : end_; }
  // The oldest position from which a reader can go on.
  int64_t begin() const { return end_ - static_cast<int64_t>(kept_); }

  // Nothing is kept before the first replica asks.
  bool active() const { return active_; }
  void Activate() { active_ = true; }
  void Deactivate();

  // Appends bytes as they are. Does nothing while the log is not active.
  void Append(std::string_view bytes);
  // Appends a command for a database, with a SELECT before it where the last one was for another.
  void Append(uint32_t database, std::span<const std::string_view> words);
  // The same for a deletion that no client has asked for: an expiration or an eviction.
  void AppendAutomatic(uint32_t database, std::span<const std::string_view> words);
  // Says whether the backlog has such a command, outside a transaction, that ends at that offset.
  bool IsAutomatic(int64_t command_end) const;
  // Appends a command that belongs to no database and changes no data: PING, REPLCONF.
  void AppendPlain(std::initializer_list<std::string_view> words);
  // Commands appended between these calls are wrapped in MULTI and EXEC if there is more than one.
  // Calls may nest.
  void BeginTransaction() {
    if (transactions_++ == 0) transaction_begin_ = end_;
  }
  void EndTransaction();
  // Appends MULTI and the deferred first command now, so that end() is a place within the
  // transaction.
  // REQUIRES: a transaction is in progress.
  void OpenTransaction();
  // Says whether a transaction is under way that has appended something. No reader can have it.
  bool has_unfinished_writes() const { return transaction_open_ || !first_.empty(); }
  // Takes back what the transaction under way has appended. REQUIRES: nobody has read it. Returns
  // false if there was nothing.
  bool ForgetTransaction();
  // Appends the current transaction's deferred output now, so that end() includes all of it.
  void CloseTransaction();
  // The database of the last command, or 0 when the next one gets its SELECT.
  uint32_t database() const { return database_ == kNoDatabase ? 0 : database_; }
  // The next command gets its SELECT again, for readers that begin here.
  void ForgetDatabase() { database_ = kNoDatabase; }

  // Returns the replication ID to use for a partial sync from end(): the previous ID if nothing was
  // appended since it changed.
  const std::string& id_to_follow() const { return former_end_ == end_ + 1 ? former_id_ : id_; }
  // Returns the other replication IDs that lead to the same end. A primary may know only one of
  // them.
  std::vector<std::string> OtherIds() const;
  // Returns the earlier replication IDs whose streams are the same as this log up to `offset`.
  std::vector<std::string> IdsUpTo(int64_t offset) const;
  // The earlier streams that this log itself continues.
  const std::vector<Ancestor>& ancestors() const { return ancestors_; }
  // The earlier streams whose writes the data include, the oldest first. Unlike the ancestors they
  // outlast restarts, full syncs and writes that were not counted, so they allow no partial sync.
  const std::vector<Ancestor>& lineage() const { return lineage_; }
  void SetLineage(const std::vector<Ancestor>& lineage);

  // Returns whether a partial sync from `offset` under the replication ID `id` is possible.
  bool CanContinue(std::string_view id, int64_t offset) const;
  // Returns some bytes that follow the position, or nothing at the end. REQUIRES: begin() <= offset
  // <= end().
  std::string_view From(int64_t offset) const;
  // Returns a copy of the bytes from `offset` on, up to `most_bytes`.
  std::string Copy(int64_t offset, size_t most_bytes) const;
  // Drops what is older than `backlog_bytes` and before `needed`, the position of the slowest
  // reader.
  void Trim(uint64_t backlog_bytes, int64_t needed);

  // Returns the checksum of the stream up to there, in a time that grows with the distance from
  // end(). REQUIRES: begin() <= offset <= end().
  HistoryChecksum HistoryAt(int64_t offset) const;
  int64_t history_begin() const { return history_.begin; }
  // Says whether the checksum can be compared with this log's, and differs from it.
  bool Contradicts(const HistoryChecksum& other) const;
  // Continues that checksum instead of the log's own, if it ends within the backlog.
  void AdoptHistory(const std::optional<HistoryChecksum>& history);

  // Starts a new replication ID; the current one becomes former_id().
  void Fork(std::string id);
  // Switches to another replication ID at offset `end`. The backlog is dropped unless that is the
  // current offset.
  void Adopt(std::string id, int64_t end);
  // Records that two replication IDs have the same stream up to that offset, if this log continues
  // either one.
  void Equate(const std::string& one, const std::string& other, int64_t offset);

  // Returns a description of a broken invariant, or an empty string.
  std::string CheckInvariants() const;

 private:
  static constexpr size_t kBlockBytes = size_t{64} << 10;
  static constexpr uint32_t kNoDatabase = UINT32_MAX;

  void AppendWords(std::span<const std::string_view> words);
  void AppendNow(uint32_t database, std::span<const std::string_view> words);
  void AppendFirst();
  HistoryChecksum Extended(HistoryChecksum history, int64_t end) const;
  // Returns the offset up to which this log equals the stream of `id`, or -1.
  int64_t SharedWith(std::string_view id) const;
  void Remember(const std::string& id, int64_t end);
  void AddToLineage(const Ancestor& ancestor);

  std::string id_;
  std::string former_id_;
  int64_t former_end_ = -1;
  std::vector<Ancestor> ancestors_;  // the latest few, including former_id_
  int64_t end_ = 0;
  // The last run of plain commands.
  int64_t plain_begin_ = -1;
  int64_t plain_end_ = -1;
  bool active_ = false;
  uint32_t database_ = kNoDatabase;
  uint32_t transactions_ = 0;      // nesting depth
  int64_t transaction_begin_ = 0;  // end() before the outermost transaction
  bool transaction_open_ = false;  // MULTI was appended
  // The first command of a transaction waits for a second one, or for the end.
  std::vector<std::string> first_;
  uint32_t first_database_ = 0;
  std::deque<std::string> blocks_;  // all but the last are full
  size_t kept_ = 0;                 // bytes in them
  HistoryChecksum history_;         // ends within them; Trim keeps it near end_
  std::vector<Ancestor> lineage_;
  std::deque<int64_t> automatic_ends_;  // ascending
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_REPLICATION_REPLICATION_LOG_H_
