// A Connection is one client of the node: its session, the requests that wait, and the replies that
// it has not taken. Replicas are clients, too.
//
// The host owns it, reads the socket and gives the bytes to Serve. Replies collect until
// ClientTable::Flush moves them to outgoing(), which is all that the host may write to the socket.
// After each call, and after ClientSocket::Wake, the host asks TakeRunnable, has_output and
// wants_input. Thread safety: the data lock is held, except for outgoing() and reports_writes(),
// which the thread that serves the connection may use without it.
#ifndef GOSSAMER_CORE_NODE_CLIENTS_CONNECTION_H_
#define GOSSAMER_CORE_NODE_CLIENTS_CONNECTION_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/commands/dispatch/dispatch.h"
#include "core/node/clients/client_table.h"
#include "core/node/clients/shared_blocks.h"
#include "core/node/environment/links.h"
#include "core/resp/reply_buffer.h"
#include "core/resp/request_reader.h"

namespace gossamer::server {

class Connection {
 public:
  struct Input {
    std::string_view bytes;  // all that has arrived and was not consumed
    size_t received = 0;     // how many of them are new
    bool ended = false;      // the client sends nothing more
  };
  // Memory that Serve uses, which the connections of one thread can share.
  using Scratch = std::vector<std::string_view>;

  // Registers the connection in the table. REQUIRES: table->Refusal(peer) has returned nothing. It
  // has to be closed before it is destroyed, unless the node is destroyed, too.
  Connection(ClientTable* table, ClientSocket* socket, const PeerInfo& peer);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // ---- For the host ----

  // The TLS handshake is done. `names` are those in the client's certificate.
  void OnHandshake(const std::vector<std::string>& names);
  // Runs the complete requests in place, for a slice of time. Returns the bytes consumed.
  size_t Serve(const Input& input, Scratch* scratch);
  // The socket has an event although no input is wanted: the client may be gone.
  void OnUnwantedInput();
  // The host has written what it could of outgoing(). It has to report that if bytes are left, or
  // if reports_writes() says so.
  void OnWritten();
  void Close();

  // Returns true once when Serve has to be called although nothing has arrived.
  bool TakeRunnable() { return std::exchange(runnable_, false); }
  // Says that the connection has to be flushed and written before the turn ends.
  bool has_output() const {
    return !out_.empty() || !held_.empty() || session_.closing || session_.over_reply_limit;
  }
  bool wants_input() const;
  // How many bytes the unfinished request is known to lack, up to 1 MiB.
  size_t awaited_bytes() const { return session_.awaited_bytes; }
  bool closed() const { return closed_; }
  ReplyBuffer& outgoing() { return outgoing_; }
  bool reports_writes() const { return reports_writes_; }

  // ---- For the rest of the node ----

  Session& session() { return session_; }
  ClientSocket* socket() { return &socket_; }
  // Sends out-of-band data, followed by `shared`, which is not copied.
  void Append(std::string_view bytes, const std::shared_ptr<const std::string>& shared = nullptr);
  // Unblocks the client and writes its reply. A command blocked on keys runs again immediately, and
  // may block again.
  void EndWait();
  // Ends the pause that ClientTable::PausePublisher has caused.
  void ResumePublishing();
  // Closes the connection if too many replies have waited for too long, or if no command has run
  // and no byte has moved for as long as the directive `timeout` allows.
  void CheckLimits();
  // Brings the session's count of sent bytes up to date.
  void CountSent() { session_.net_out = socket_.sent_bytes(); }
  // Bytes that the client has not taken. Those in outgoing() count as of the last OnWritten,
  // because another thread may be writing them without the data lock.
  size_t waiting() const { return out_.size() + held_.size() + blocked_bytes_; }

 private:
  friend class ClientTable;

  // A request among those that were read ahead.
  struct Parsed {
    size_t first_word;
    size_t words;
    size_t end;  // offset just past the request's bytes
  };

  // Runs the requests at the front of `bytes`, and returns how many bytes they were.
  size_t RunSome(std::string_view bytes, Scratch* scratch, bool* more);
  // Replies with a protocol error, then closes the connection. `bytes` starts with the invalid
  // input.
  void RefuseBytes(std::string_view bytes);
  void RunOne(const Request& request, size_t bytes);
  void AwaitRouting();
  // Keeps a copy of a command that waits for elements.
  void Park(const Request& request);
  // Frees the copy, and the session's list of its keys.
  void Unpark();
  // Runs the parked command again. Returns whether it is done.
  bool RunParked();
  void Resume();
  void NoteRest(size_t bytes);
  void CountInput(size_t bytes);
  // Returns the memory of this client without the blocks that it may share with others.
  size_t OwnBytes() const;
  bool evictable() const { return !session_.no_evict && !session_.replica && !session_.runs; }
  // Brings the table's sum up to date.
  void UpdateMemory();
  // The same, and then evicts clients. That may close any of them, this one included.
  void CountMemory();
  bool TooMuchInput() const;
  bool MayRun() const;
  bool MayRead() const;
  bool WaitsInVain() const;

  // The rest is in connection_output.cc.

  // Moves the replies to outgoing_ if that is empty. *now is read from the clock on first use.
  void Release(std::optional<Instant>* now);
  // Closes the connection, and returns false, if the lease has ended under which out_ was made.
  bool CheckLease(std::optional<Instant>* now);
  // Release with synchronous replication, where replies pass through held_.
  void ReleaseCommitted(std::optional<Instant>* now);
  bool TooMuchOutput() const;
  // Returns the lowest limit that the configuration puts on what waits for this client.
  size_t MostReplyBytes() const {
    if (session_.replica) return SIZE_MAX;
    const uint64_t hard_bytes = Limit().hard_bytes;
    return std::min(hard_bytes == 0 ? SIZE_MAX : hard_bytes,
                    session_.no_evict ? SIZE_MAX : table_.MostClientBytes());
  }
  size_t MostPushedBytes() const;
  void EndForLongReply();
  const OutputLimit& Limit() const {
    return table_.config_.output_limits[session_.subscription_count() == 0 ? 0 : 2];
  }
  // Returns waiting() without shared blocks.
  size_t OwnWaiting() const {
    return waiting() - out_.shared_bytes() - held_.shared_bytes() - blocked_shared_bytes_;
  }
  // Counts all output. REQUIRES: no thread writes outgoing_.
  void CountOutput();
  // Has maxmemory-clients count output that the host has not tried to write yet. Returns false if
  // there is no limit or little output. It closes no connection.
  bool CountNewOutput();
  // The same while the caller goes through clients, so that none can be evicted. Returns false if
  // they are so far above the limit that this one must get no more.
  bool AdmitNewOutput();
  bool MayHoldMoreOutput() const;
  void EndForOutput(const std::string& which);

  ClientTable& table_;
  DataState& data_;
  ClientSocket& socket_;
  Session session_;
  RequestReader reader_;
  ReplyBuffer out_;
  // Replies that wait at the CommitGate. Later ones collect in out_, so that they cannot keep these
  // waiting.
  ReplyBuffer held_;
  ReplyCondition held_for_;
  Instant held_since_;
  bool at_gate_ = false;  // it is in the table's list
  ReplyBuffer outgoing_;
  bool reports_writes_ = false;
  bool counted_output_ = false;  // output was counted, so the host must report writing it
  bool closed_ = false;
  bool ended_ = false;
  bool runnable_ = false;
  size_t blocked_bytes_ = 0;         // of outgoing_, that the socket did not take
  size_t blocked_shared_bytes_ = 0;  // of those, in shared blocks
  size_t retained_bytes_ = 0;        // of outgoing_, that are sent but stay allocated with the rest
  bool paused_ = false;              // its requests wait until its replies are sent
  bool publishes_too_fast_ = false;
  bool awaits_routing_ = false;
  Instant active_at_;       // when bytes last arrived, or the client took a part of a long reply
  int64_t over_since_ = 0;  // seconds above the soft limit
  uint64_t ticket_ = 0;     // its ticket in WaitingClients; 0: not blocked
  // The command that waits for elements. It is a copy, as the input belongs to the host.
  std::vector<std::string> parked_;
  size_t counted_memory_bytes_ = 0;  // this client's share of the table's total
  size_t own_output_bytes_ = 0;      // Session::output_bytes without shared blocks
  SharedBlocks::References references_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_CLIENTS_CONNECTION_H_
