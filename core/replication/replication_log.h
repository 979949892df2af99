// The ReplicationLog holds the latest commands that changed the data, as the bytes that replicas
// get.
//
// A history has an id, and a position in it is the number of bytes before. When a replica takes
// over, it begins a new history and remembers where the old ones ended, so that its former siblings
// can go on without a full sync. Bytes are kept while a reader needs them, and beyond that as the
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

namespace gossamer {

class ReplicationLog {
 public:
  // `id`: 40 hexadecimal digits.
  explicit ReplicationLog(std::string id) : id_(std::move(id)) {}

  const std::string& id() const { return id_; }
  // The former history, and the first offset that it does not have; empty and -1 without one.
  const std::string& former_id() const { return former_id_; }
  int64_t former_end() const { return former_end_; }
  int64_t end() const { return end_; }
  // The end without the plain commands that follow the last write. The data are the same at every
  // position from here to end().
  int64_t last_write_end() const { return end_ == plain_end_ ? plain_begin_ : end_; }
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
  // Appends a command that belongs to no database and changes no data: PING, REPLCONF.
  void AppendPlain(std::initializer_list<std::string_view> words);
  // What is appended between them stands between MULTI and EXEC if it is more than one command.
  // They may be nested.
  void BeginTransaction() {
    if (transactions_++ == 0) transaction_begin_ = end_;
  }
  void EndTransaction();
  // Appends MULTI and what waits for it now, so that end() is a place within the transaction.
  // REQUIRES: one is under way.
  void OpenTransaction();
  // Says whether a transaction is under way that has appended something. No reader can have it.
  bool has_unfinished_writes() const { return transaction_open_ || !first_.empty(); }
  // Takes back what the transaction under way has appended. REQUIRES: nobody has read it. Returns
  // false if there was nothing.
  bool ForgetTransaction();
  // Appends at once what the transaction under way still owes, so that end() counts all of it.
  void CloseTransaction();
  // The database of the last command, or 0 when the next one gets its SELECT.
  uint32_t database() const { return database_ == kNoDatabase ? 0 : database_; }
  // The next command gets its SELECT again, for readers that begin here.
  void ForgetDatabase() { database_ = kNoDatabase; }

  // Returns the history in which this node can follow another one from its end on: the former one
  // while nothing was appended since.
  const std::string& id_to_follow() const { return former_end_ == end_ + 1 ? former_id_ : id_; }
  // Returns the other histories that lead to the same end. A primary may know only one of them.
  std::vector<std::string> OtherIds() const;
  // Returns the earlier replication IDs whose streams are the same as this log up to `offset`.
  std::vector<std::string> IdsUpTo(int64_t offset) const;

  // Whether a reader that knows `offset` bytes of the history `id` can go on from there.
  bool CanContinue(std::string_view id, int64_t offset) const;
  // Returns some bytes that follow the position, or nothing at the end. REQUIRES: begin() <= offset
  // <= end().
  std::string_view From(int64_t offset) const;
  // Returns all of them, up to that many.
  std::string Copy(int64_t offset, size_t most_bytes) const;
  // Drops what is older than `backlog_bytes` and before `needed`, the position of the slowest
  // reader.
  void Trim(uint64_t backlog_bytes, int64_t needed);

  // Begins a history of its own, with the old one as the former.
  void Fork(std::string id);
  // Goes on in another history from this position on. What is kept is dropped unless the position
  // is the present one.
  void Adopt(std::string id, int64_t end);
  // Takes note that two histories are the same up to that offset, if this log continues either one.
  void Equate(const std::string& one, const std::string& other, int64_t offset);

  // Returns a description of a broken invariant, or an empty string.
  std::string CheckInvariants() const;

 private:
  // The log is the same as that history up to that offset.
  struct Ancestor {
    std::string id;
    int64_t end = 0;
  };

  static constexpr size_t kBlockBytes = size_t{64} << 10;
  static constexpr uint32_t kNoDatabase = UINT32_MAX;

  void AppendWords(std::span<const std::string_view> words);
  void AppendNow(uint32_t database, std::span<const std::string_view> words);
  void AppendFirst();
  // Returns up to where the log is the same as that history, or -1.
  int64_t SharedWith(std::string_view id) const;
  void Remember(const std::string& id, int64_t end);

  std::string id_;
  std::string former_id_;
  int64_t former_end_ = -1;
  std::vector<Ancestor> ancestors_;  // the latest few, the former history among them
  int64_t end_ = 0;
  // The last run of plain commands.
  int64_t plain_begin_ = -1;
  int64_t plain_end_ = -1;
  bool active_ = false;
  uint32_t database_ = kNoDatabase;
  uint32_t transactions_ = 0;      // that are under way, one within the other
  int64_t transaction_begin_ = 0;  // the end before the outermost of them
  bool transaction_open_ = false;  // MULTI was appended
  // The first command of a transaction waits for a second one, or for the end.
  std::vector<std::string> first_;
  uint32_t first_database_ = 0;
  std::deque<std::string> blocks_;  // all but the last are full
  size_t kept_ = 0;                 // bytes in them
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_REPLICATION_REPLICATION_LOG_H_
