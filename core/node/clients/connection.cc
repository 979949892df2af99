#include "core/node/clients/connection.h"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/permissions.h"
#include "core/resp/reply_writer.h"

namespace gossamer::server {
namespace {

// So many requests are read ahead, so that the memory of their keys is on its way when they run.
constexpr size_t kAhead = Keyspace::kMaxPrefetched;
constexpr size_t kKeptScratchWords = size_t{64} << 10;

// Tools take a slot by DELSLOTS, ADDSLOTS and BUMPEPOCH in one transaction, and no message of
// another node may come between them. The bus is paused meanwhile, so this is for short work
// only.
bool EndsClusterTransaction(const DataState& data, const Request& request, const Session& session) {
  constexpr size_t kMaxCommands = 16;
  const std::vector<Transaction::Words>& queued = session.transaction.queued();
  if (queued.size() < 2 || queued.size() > kMaxCommands) return false;
  const auto is_short = [&data](const Transaction::Words& words) {
    return words.size() > 1 && IsWord(data.commands.OriginalName(words[0]), "cluster") &&
           !IsWord(words[1], "flushslot") && !IsWord(words[1], "getkeysinslot");
  };
  return request.command != nullptr && request.command->name == "exec" &&
         std::all_of(queued.begin(), queued.end(), is_short);
}

}  // namespace

Connection::Connection(ClientTable* table, ClientSocket* socket, const PeerInfo& peer)
    : table_(*table), data_(table->data_), socket_(*socket) {
  session_.id = table_.NewId();
  session_.address = peer.address;
  session_.local_address = peer.local_address;
  session_.ipv6 = peer.ipv6;
  session_.local = peer.loopback;
  session_.tls = peer.tls;
  session_.priority = table_.config_.priority_subnets.Contain(peer.address);
  if (session_.priority) ++table_.priority_clients_;
  session_.buffer = &out_;
  // A client that came before there was a password stays.
  session_.authenticated = data_.users.open();
  session_.protocol = static_cast<int>(table_.config_.default_protocol);
  session_.since = session_.last_command = data_.now.mono;
  table_.connections_[session_.id] = this;
  ++table_.stats_.connections;
}

void Connection::Close() {
  if (std::exchange(closed_, true)) return;
  CountInput(0);
  table_.own_bytes_ -= std::exchange(counted_memory_bytes_, 0);
  table_.shared_.Release(0, &references_);
  table_.waiting_.Remove(std::exchange(ticket_, 0));
  if (std::exchange(at_gate_, false)) std::erase(table_.at_gate_, this);
  EndSession(&data_, &session_);
  table_.connections_.erase(session_.id);
  if (session_.priority) --table_.priority_clients_;
  table_.monitors_.erase(session_.id);
  socket_.Close();
}

void Connection::OnHandshake(const std::vector<std::string>& names) {
  if (const std::string_view error = table_.Protection(session_.local); !error.empty()) {
    ++table_.stats_.rejected;
    session_.closing = true;
    return Append(error);
  }
  // A password may have been set during the handshake, and have ended the protection.
  session_.authenticated = data_.users.open();
  LogInByCertificate(names, &data_, &session_);
}

void Connection::OnUnwantedInput() {
  if (!closed_ && WaitsInVain()) Close();
}

// ---- Input ----

// Notes how many bytes have come since the last whole request.
void Connection::CountInput(size_t bytes) {
  session_.input_bytes = bytes;
  session_.parsed_bytes = session_.awaited_bytes = 0;
}

size_t Connection::OwnBytes() const {
  return session_.memory_bytes() - session_.output_bytes + own_output_bytes_ + retained_bytes_ +
         references_.size() * SharedBlocks::kReferenceBytes;
}

void Connection::UpdateMemory() {
  const size_t bytes = session_.replica ? 0 : OwnBytes();
  table_.own_bytes_ += bytes - std::exchange(counted_memory_bytes_, bytes);
}

void Connection::CountMemory() {
  if (closed_) return;
  UpdateMemory();
  if (table_.config_.clients_memory.amount == 0) return;
  // As in Valkey, no client's tot-mem exceeds the limit, even if it repeats one shared block.
  if (!references_.empty() && evictable() && session_.memory_bytes() > table_.MostClientBytes()) {
    table_.Evict(&session_, session_.memory_bytes());
  }
  table_.EvictClients();
}

bool Connection::TooMuchInput() const {
  // The source of an import sends what its own limits have let in.
  if (session_.imports_slots) return false;
  const size_t queued_bytes = session_.transaction.memory_bytes();
  return session_.input_bytes + queued_bytes > table_.config_.query_limit_bytes;
}

bool Connection::wants_input() const {
  // An unauthenticated client gets no memory for requests that cannot run.
  return MayRead() && !ended_ && (!paused_ || IsAuthenticated(data_, session_));
}

// ---- Running ----

bool Connection::MayRead() const {
  return !closed_ && !session_.closing && session_.wait == Session::Wait::kNothing &&
         !publishes_too_fast_ && !awaits_routing_;
}

bool Connection::MayRun() const {
  if (!MayRead()) return false;
  if (waiting() < ClientTable::kPauseBytes || session_.replica) return true;
  // An unauthenticated client gets no more memory for replies that it does not read.
  if (!IsAuthenticated(data_, session_)) return false;
  return table_.memory_bytes() + out_.size() < ClientTable::kPauseAllBytes && !TooMuchOutput();
}

// An element would be lost to a client that has hung up, and a wait for replicas might keep its
// connection for ever. The kernel knows of that first.
bool Connection::WaitsInVain() const {
  const bool endless = session_.wait == Session::Wait::kReplicas && session_.wait_until == kNever;
  if (parked_.empty() && !endless) return false;
  return socket_.PeerClosed();
}

size_t Connection::Serve(const Input& input, Scratch* scratch) {
  if (closed_) return 0;
  ended_ = input.ended;
  CountSent();
  session_.net_in += input.received;
  if (session_.imports_slots) data_.stats.import_bytes += input.received;
  if (input.received > 0) active_at_ = data_.now.mono;
  table_.stats_.net_in += input.received;
  table_.stats_.reads += input.received > 0 ? 1 : 0;
  std::string_view bytes = input.bytes;
  CountInput(bytes.size());
  CountMemory();
  const CycleClock& clock = table_.clock_;
  const uint64_t end = clock.Ticks() + clock.TicksOf(ClientTable::kTurnTime);
  bool more = true;
  while (more && MayRun()) {
    bytes.remove_prefix(RunSome(bytes, scratch, &more));
    if (!more || clock.Ticks() <= end) continue;
    runnable_ = MayRun();
    break;
  }
  if (scratch->capacity() > kKeptScratchWords) *scratch = Scratch();
  if (closed_ || WaitsInVain()) {
    Close();
  } else if (TooMuchOutput()) {
    EndForOutput("hard");
  } else {
    paused_ = MayRead() && !MayRun();
    // A client that has half-closed gets its replies first.
    if (ended_ && !more) session_.closing = true;
    // A command that blocks has run without a reply.
    if (out_.empty()) session_.replies_lease_end = kNever;
    NoteRest(bytes.size());
  }
  return input.bytes.size() - bytes.size();
}

// Accounts for the input that Serve leaves with the host.
void Connection::NoteRest(size_t bytes) {
  constexpr size_t kMaxAwaitedBytes = size_t{1} << 20;
  CountInput(bytes);
  if (bytes != 0) {
    session_.parsed_bytes = std::min(reader_.parsed_bytes(), bytes);
    session_.awaited_bytes =
        std::min(std::max(reader_.wanted_bytes(), bytes) - bytes, kMaxAwaitedBytes);
  }
  if (parked_.empty()) session_.request_bytes = reader_.memory_bytes();
  if (!TooMuchInput()) return CountMemory();
  ++table_.stats_.query_limit_closed;
  table_.log_.Warning({DataEventType::kQueryBufferExceeded},
                      "Closing client that reached max query buffer length: id=" +
                          std::to_string(session_.id) + " addr=" + session_.address);
  Close();
}

size_t Connection::RunSome(std::string_view bytes, Scratch* scratch, bool* more) {
  RequestReader::Limits limits;
  limits.bulk_bytes = session_.imports_slots ? INT64_MAX : data_.options.max_bulk_bytes;
  const bool open = IsAuthenticated(data_, session_);
  Scratch& words = *scratch;
  words.clear();
  std::array<Parsed, kAhead> parsed;
  size_t count = 0;
  size_t end = 0;
  // AUTH changes how long the requests behind it may be.
  const size_t most = open ? kAhead : 1;
  RequestReader::Result result = RequestReader::Result::kRequest;
  while (count < most && result == RequestReader::Result::kRequest) {
    const size_t first = words.size();
    size_t used = 0;
    result = reader_.Next(bytes.substr(end), open, limits, &words, &used);
    end += used;
    if (result != RequestReader::Result::kRequest) break;
    parsed[count++] = {first, words.size() - first, end};
    // The next line would take the place of this one's words.
    if (reader_.was_inline()) break;
  }
  std::array<Request, kAhead> requests;
  const std::span<const std::string_view> all(words);
  for (size_t i = 0; i < count; ++i) {
    requests[i] = Prepare(data_, session_, all.subspan(parsed[i].first_word, parsed[i].words));
  }
  if (count > 1) PrefetchEntries(data_, session_, std::span(requests).first(count));
  size_t done = 0;
  for (size_t i = 0; i < count; ++i) {
    session_.parsed_bytes = session_.input_bytes - (bytes.size() - parsed[i].end);
    RunOne(requests[i], parsed[i].end - (i == 0 ? 0 : parsed[i - 1].end));
    const bool ran = !session_.runs_anew() || !parked_.empty();
    if (ran) done = parsed[i].end;
    if (MayRun()) continue;
    // The rest is read again when its time comes.
    reader_ = RequestReader();
    *more = true;
    return done;
  }
  if (result == RequestReader::Result::kError) RefuseBytes(bytes.substr(done));
  *more = result == RequestReader::Result::kRequest;
  return end;
}

void Connection::RefuseBytes(std::string_view bytes) {
  constexpr size_t kShownBytes = 128;
  ReplyWriter(session_.protocol, &out_.text()).Error("ERR Protocol error: " + reader_.error());
  session_.closing = true;
  const std::string shown =
      table_.config_.hides_user_data ? "*redacted*" : QuoteWord(bytes.substr(0, kShownBytes));
  table_.log_.Write(LogLevel::kVerbose,
                    "Client id=" + std::to_string(session_.id) + " addr=" + session_.address +
                        " closed for a protocol error: " + QuoteWord(reader_.error()) +
                        ". Query buffer: " + shown);
}

void Connection::RunOne(const Request& request, size_t bytes) {
  if (data_.now.mono >= data_.lease_end) table_.TakeRenewal();
  const bool replica = session_.replica;
  const size_t reply_at = out_.size();
  const auto run = [&] { return Run(request, &data_, table_.host_, &session_, &out_.text()); };
  session_.most_reply_bytes = MostReplyBytes();
  table_.routing_changes_ = false;
  const uint64_t ticks = table_.meter_.Run(request, bytes, &session_, out_.text(), [&] {
    if (!EndsClusterTransaction(data_, request, session_)) return run();
    const Command* command = nullptr;
    table_.env_.process.RunExclusively([&] { command = run(); });
    return command;
  });
  // Otherwise an expiry in the rest of the pipeline would count from before a slow command.
  if (ticks > table_.clock_.TicksOf(Micros(100))) AdvanceTime(table_.env_.clock.Read(), &data_.now);
  if (session_.over_reply_limit && !closed_) EndForLongReply();
  if (session_.monitor && table_.monitors_.insert(session_.id).second) data_.monitored = true;
  if (table_.pauses_publisher_) {
    table_.pauses_publisher_ = false;
    publishes_too_fast_ = true;
    table_.paused_publishers_.push_back(session_.id);
  }
  if (table_.routing_changes_) AwaitRouting();
  if (replica && out_.size() != reply_at) {
    // It would take the reply for a part of the stream.
    table_.log_.Warning({DataEventType::kReplicaSentCommand},
                        "Disconnecting a replica that sent the command '" +
                            std::string(session_.command) + "': " + session_.address);
    Close();
  }
  if (session_.wait != Session::Wait::kNothing && !closed_) {
    ticket_ = table_.waiting_.Add(this);
    if (session_.wait == Session::Wait::kElements) Park(request);
  }
  table_.waiting_.ServeReady();
  if (CountNewOutput()) table_.EvictClients();
}

// Pauses this client until the routing table shows the effect of its CLUSTER command. Otherwise the
// rest of its pipeline would be routed as before the command.
void Connection::AwaitRouting() {
  if (session_.wait != Session::Wait::kNothing) return;
  awaits_routing_ = true;
  table_.env_.process.AfterUpdates([table = &table_, id = session_.id] {
    Connection* const connection = table->Find(id);
    if (connection == nullptr) return;
    connection->awaits_routing_ = false;
    connection->Resume();
  });
}

void Connection::Park(const Request& request) {
  parked_.assign(request.words.begin(), request.words.end());
  session_.request_bytes = WaitingClients::BytesOf(session_.wait_keys);
  for (const std::string& word : parked_) session_.request_bytes += sizeof(word) + word.size();
}

void Connection::Unpark() {
  parked_ = std::vector<std::string>();
  session_.wait_keys = std::vector<std::string>();
  session_.wait_ids = std::vector<StreamId>();
  session_.wait_group.reset();
  session_.request_bytes = 0;
}

bool Connection::RunParked() {
  const std::vector<std::string_view> words(parked_.begin(), parked_.end());
  const Request request = Prepare(data_, session_, words);
  table_.meter_.Run(request, 0, &session_, out_.text(),
                    [&] { return Run(request, &data_, table_.host_, &session_, &out_.text()); });
  session_.resumed = false;
  if (session_.runs_anew()) return false;
  Unpark();
  return true;
}

void Connection::Resume() {
  runnable_ = true;
  socket_.Wake();
}

void Connection::ResumePublishing() {
  publishes_too_fast_ = false;
  Resume();
}

void Connection::EndWait() {
  if (WaitsInVain()) return Close();
  if (session_.wait == Session::Wait::kReplicas) EndWaitForReplicas(data_, &session_, &out_.text());
  session_.resumed = !parked_.empty() || session_.wait == Session::Wait::kCopies;
  session_.wait = Session::Wait::kNothing;
  session_.awaits_claim = session_.paused_read = false;
  // A client that was woken in vain keeps its place.
  if (!parked_.empty() && !RunParked()) return;
  if (!AdmitNewOutput()) return table_.Evict(&session_, session_.memory_bytes());
  table_.waiting_.Remove(std::exchange(ticket_, 0));
  Resume();
}

}  // namespace gossamer::server
