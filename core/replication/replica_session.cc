#include "core/replication/replica_session.h"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <utility>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/replication/replication_log.h"

namespace gossamer {
namespace {

// Of a reply line: everything the primary says here is short.
constexpr size_t kLongestLine = 4096;
constexpr size_t kIdLength = 40;
// Whose replication commands this replica answers as. A primary from 9.0 on fails over at its
// shutdown only when no replica is older, and sends only the types that this version has.
// The capability inband-repl is not announced, so no snapshot comes with commands among its keys.
constexpr char kVersion[] = "9.2.0";

std::string Request(const std::vector<std::string>& words) {
  std::string out = "*" + std::to_string(words.size()) + "\r\n";
  for (const std::string& word : words) {
    out += "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n";
  }
  return out;
}

bool ParseNumber(std::string_view text, int64_t* number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), *number);
  return error == std::errc() && end == text.data() + text.size() && *number >= 0;
}

bool IsId(std::string_view text) {
  return text.size() == kIdLength && std::all_of(text.begin(), text.end(), [](char c) {
           return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
         });
}

bool EqualsWithoutCase(std::string_view a, std::string_view lower) {
  return std::equal(a.begin(), a.end(), lower.begin(), lower.end(), [](char x, char y) {
    return (x >= 'A' && x <= 'Z' ? static_cast<char>(x + 32) : x) == y;
  });
}

// Primaries refuse the options that they do not know, each by itself.
std::vector<std::vector<std::string>> ReplconfArguments(const ReplicaSession::Options& options) {
  std::vector<std::vector<std::string>> requests = {
      {"listening-port", std::to_string(options.listening_port)},
      {"capa", "eof", "capa", "psync2", "capa", std::string(kTakesExpiringSets)},
      {"version", kVersion}};
  if (!options.announced_host.empty()) requests.push_back({"ip-address", options.announced_host});
  for (const std::string_view name : options.compressions) {
    requests.push_back({"capa", std::string(name)});
  }
  if (options.asks_for_offer) {
    requests.push_back({"rdb-only", "1", "rdb-channel", "1"});
    return requests;
  }
  if (options.dual_channel) requests.push_back({"capa", "dual-channel"});
  if (!options.capability.empty()) requests.push_back({"capa", std::string(options.capability)});
  for (const std::string& id : options.other_ids) {
    requests.push_back({"capa", std::string(kOtherIdPrefix) + id});
  }
  for (const std::string& id : options.left_ids) {
    requests.push_back({"capa", std::string(kLeftIdPrefix) + id});
  }
  if (options.history)
    requests.push_back({"capa", std::string(kHistoryPrefix) + HistoryText(*options.history)});
  if (options.has_followed) requests.push_back({"capa", std::string(kHasFollowed)});
  if (options.wants_lineage) requests.push_back({"capa", std::string(kWantsLineage)});
  if (!options.node_id.empty()) requests.push_back({"SET-CLUSTER-NODE-ID", options.node_id});
  // It comes last, as only the last reply is looked at.
  if (!options.sync_copy.empty()) {
    requests.push_back({std::string(kSyncCopyOption), options.sync_copy});
  }
  return requests;
}

}  // namespace

ReplicaSession::ReplicaSession(const Options& options)
    : options_(options), position_(options.position) {}

std::string ReplicaSession::Hello() const { return Request({"PING"}); }

bool ReplicaSession::receiving_payload() const {
  return stage_ == Stage::kPayloadHeader || stage_ == Stage::kPayloadSized ||
         stage_ == Stage::kPayloadMarked || stage_ == Stage::kPayloadReceived;
}

std::string AckOf(const ReplicationSink& sink, const std::optional<HistoryChecksum>& history) {
  std::vector<std::string> words = {"REPLCONF", "ACK", std::to_string(sink.offset())};
  if (const std::optional<int64_t> synced = sink.synced())
    words.insert(words.end(), {"FACK", std::to_string(*synced)});
  if (history) words.insert(words.end(), {std::string(kHistoryOption), HistoryText(*history)});
  return Request(words);
}

std::string ReplicaSession::Ack() const {
  // It would acknowledge a snapshot that has not arrived.
  GOSSAMER_CHECK(streaming());
  if (options_.sink != nullptr) return AckOf(*options_.sink);
  return Request({"REPLCONF", "ACK", std::to_string(position_.offset)});
}

absl::Status ReplicaSession::Feed(std::string_view bytes, std::string* out) {
  if (bytes.empty() && options_.sink != nullptr && options_.sink->behind()) {
    const absl::Status taken = options_.sink->OnDump({});
    return taken.ok() && stage_ == Stage::kPayloadReceived ? StartStream(out) : taken;
  }
  while (!bytes.empty()) {
    const bool offered = stage_ == Stage::kOfferedSync;
    const bool hands_back = !streaming() && !options_.compressions.empty();
    if (absl::Status taken = Step(&bytes, out); !taken.ok()) return taken;
    if (stage_ == Stage::kOffered || (offered && receiving_payload()) ||
        (hands_back && streaming())) {
      rest_ += std::exchange(bytes, {});
    }
  }
  return absl::OkStatus();
}

absl::Status ReplicaSession::Step(std::string_view* bytes, std::string* out) {
  switch (stage_) {
    case Stage::kPayloadSized:
      return TakeSized(bytes, out);
    case Stage::kPayloadMarked:
      return TakeMarked(bytes, out);
    case Stage::kStream:
      return TakeStream(bytes, out);
    case Stage::kPayloadReceived:
      rest_ += std::exchange(*bytes, {});
      return absl::OkStatus();
    case Stage::kOffered:
      return absl::OkStatus();
    default:
      break;
  }
  std::string line;
  if (TakeLine(bytes, &line)) return OnLine(line, out);
  if (line_.size() > kLongestLine) return absl::InvalidArgumentError("an unterminated reply line");
  return absl::OkStatus();
}

bool ReplicaSession::TakeLine(std::string_view* bytes, std::string* line) {
  const size_t end = bytes->find('\n');
  line_.append(bytes->substr(0, end));
  bytes->remove_prefix(end == std::string_view::npos ? bytes->size() : end + 1);
  if (end == std::string_view::npos) return false;
  *line = std::exchange(line_, {});
  if (!line->empty() && line->back() == '\r') line->pop_back();
  return true;
}

absl::Status ReplicaSession::OnLine(const std::string& line, std::string* out) {
  // A primary that is not ready yet shows that it lives.
  queued_ = line.empty() && stage_ == Stage::kSync;
  if (line.empty()) return absl::OkStatus();
  switch (stage_) {
    case Stage::kPing: {
      // A primary whose disk fails needs its replicas most.
      // A replica that is copied has no link to its primary, which is this node.
      const bool stale = options_.capability == kCopiesReplica && line.starts_with("-MASTERDOWN");
      const bool alive = stale || line[0] == '+' || line.starts_with("-NOAUTH") ||
                         line.starts_with("-NOPERM") || line.starts_with("-MISCONF") ||
                         line.starts_with("-ERR operation not permitted");
      if (!alive) return absl::InvalidArgumentError("the primary replied to PING with " + line);
      if (!options_.password.empty()) {
        std::vector<std::string> words = {"AUTH", options_.user, options_.password};
        if (options_.user.empty()) words.erase(words.begin() + 1);
        *out += Request(words);
        stage_ = Stage::kAuth;
        return absl::OkStatus();
      }
      break;
    }
    case Stage::kAuth:
      if (line[0] != '+') return absl::InvalidArgumentError("Unable to AUTH to PRIMARY: " + line);
      break;
    case Stage::kReplconf:
      return OnReplconfReply(line, out);
    case Stage::kSync:
      return options_.asks_for_offer ? OnOffer(line) : OnSyncReply(line);
    case Stage::kAwaitsOffer:
      return absl::InvalidArgumentError("the primary sent a reply without a request: " + line);
    case Stage::kClientId:
      if (line[0] != '+') return absl::AbortedError("the primary gave up the snapshot: " + line);
      *out += Psync();
      stage_ = Stage::kOfferedSync;
      return absl::OkStatus();
    case Stage::kOfferedSync:
      return OnOfferedSyncReply(line);
    default:
      return OnPayloadHeader(line);
  }
  std::vector<std::vector<std::string>> requests = ReplconfArguments(options_);
  for (std::vector<std::string>& words : requests) {
    words.insert(words.begin(), "REPLCONF");
    *out += Request(words);
  }
  replconfs_left_ = requests.size();
  stage_ = Stage::kReplconf;
  return absl::OkStatus();
}

absl::Status ReplicaSession::OnReplconfReply(const std::string& line, std::string* out) {
  GOSSAMER_CHECK(replconfs_left_ > 0);
  if (line.find(kLineageReply) == 1) lineage_ = line.substr(1 + kLineageReply.size());
  if (--replconfs_left_ > 0) return absl::OkStatus();
  if (options_.asks_for_offer && line[0] != '+')
    return absl::InvalidArgumentError("the primary refused a second channel: " + line);
  if (!options_.sync_copy.empty() && line[0] != '+') {
    return absl::FailedPreconditionError("the primary refused this replica's term: " + line);
  }
  *out += options_.asks_for_offer ? Request({"SYNC"}) : Psync();
  stage_ = Stage::kSync;
  return absl::OkStatus();
}

std::string ReplicaSession::Psync() const {
  const bool known = !position_.id.empty();
  std::vector<std::string> words = {"PSYNC", known ? position_.id : "?",
                                    std::to_string(known ? position_.offset + 1 : -1)};
  if (options_.hand_over && !offer_) words.emplace_back("FAILOVER");
  return Request(words);
}

// $ENDOFF:<offset> <replication ID> <database> <client ID>. The snapshot states the database too.
absl::Status ReplicaSession::OnOffer(const std::string& line) {
  constexpr std::string_view kPrefix = "$ENDOFF:";
  if (!line.starts_with(kPrefix))
    return absl::AbortedError("the primary refused a snapshot on the second channel: " + line);
  const std::vector<std::string_view> words =
      SplitWords(std::string_view(line).substr(kPrefix.size()), " ");
  int64_t offset = 0;
  int64_t client_id = 0;
  if (words.size() != 4 || !ParseNumber(words[0], &offset) || offset > kLargestOffset ||
      !IsId(words[1]) || !ParseNumber(words[3], &client_id)) {
    return absl::InvalidArgumentError(
        "expected an offset, a replication ID, a database and a client ID in " + line);
  }
  offer_ = {{std::string(words[1]), offset}, static_cast<uint64_t>(client_id)};
  stage_ = Stage::kOffered;
  return absl::OkStatus();
}

std::string ReplicaSession::Accept(const SnapshotOffer& offer) {
  GOSSAMER_CHECK(awaits_offer());
  offer_ = offer;
  position_ = offer.position;
  stage_ = Stage::kClientId;
  return Request({"REPLCONF", "set-rdb-client-id", std::to_string(offer.client_id)});
}

absl::Status ReplicaSession::OnOfferedSyncReply(const std::string& line) {
  // Under another replication ID, the primary would close the second connection anyway.
  if (line != "+CONTINUE" && line != "+CONTINUE " + position_.id)
    return absl::AbortedError("the primary does not continue its snapshot's stream: " + line);
  stage_ = Stage::kPayloadHeader;
  return options_.sink == nullptr ? absl::OkStatus() : options_.sink->OnDumpBegin(position_);
}

absl::Status ReplicaSession::OnSyncReply(const std::string& line) {
  if (options_.dual_channel && line.starts_with("+DUALCHANNELSYNC")) {
    stage_ = Stage::kAwaitsOffer;
    return absl::OkStatus();
  }
  if (line.starts_with("+FULLRESYNC ")) {
    const std::string_view rest = std::string_view{line}.substr(12);
    const size_t space = rest.find(' ');
    const std::string_view id = rest.substr(0, space);
    int64_t offset = 0;
    if (space == std::string_view::npos || !IsId(id) ||
        !ParseNumber(rest.substr(space + 1), &offset) || offset > kLargestOffset) {
      return absl::InvalidArgumentError("unexpected reply to PSYNC: " + line);
    }
    position_ = {std::string(id), offset};
    stage_ = Stage::kPayloadHeader;
    return options_.sink == nullptr ? absl::OkStatus() : options_.sink->OnDumpBegin(position_);
  }
  if (line == "+CONTINUE" || line.starts_with("+CONTINUE ")) {
    if (position_.id.empty()) {
      return absl::InvalidArgumentError(
          "the primary accepted a partial sync that was not requested");
    }
    if (line.size() > 10) {
      const std::string_view id = std::string_view{line}.substr(10, kIdLength);
      const std::string_view rest = std::string_view{line}.substr(10 + id.size());
      if (rest.starts_with(' ')) history_ = ParseHistory(rest.substr(1));
      if (!IsId(id) || (!rest.empty() && (!history_ || history_->end != position_.offset))) {
        return absl::InvalidArgumentError("unexpected reply to PSYNC: " + line);
      }
      position_.id = std::string(id);
    }
    stage_ = Stage::kStream;
    if (options_.sink != nullptr) options_.sink->OnContinue(position_.id);
    return absl::OkStatus();
  }
  return absl::FailedPreconditionError("the primary refused PSYNC: " + line);
}

absl::Status ReplicaSession::OnPayloadHeader(const std::string& line) {
  GOSSAMER_CHECK(stage_ == Stage::kPayloadHeader);
  const std::string_view text(line);
  if (text.starts_with("$EOF:") && text.size() == 5 + kMarkBytes) {
    mark_ = std::string(text.substr(5));
    tail_.clear();
    stage_ = Stage::kPayloadMarked;
    return absl::OkStatus();
  }
  int64_t length = 0;
  if (text[0] != '$' || !ParseNumber(text.substr(1), &length)) {
    return absl::InvalidArgumentError("expected an RDB payload, but the primary sent " + line);
  }
  if (length == 0 && options_.sink != nullptr) {
    return absl::InvalidArgumentError("the primary sent an empty RDB payload");
  }
  payload_left_ = payload_bytes_ = static_cast<uint64_t>(length);
  stage_ = payload_left_ == 0 ? Stage::kStream : Stage::kPayloadSized;
  return absl::OkStatus();
}

absl::Status ReplicaSession::StartStream(std::string* out) {
  GOSSAMER_CHECK(receiving_payload() && payload_left_ == 0);
  if (options_.sink != nullptr && options_.sink->behind()) {
    stage_ = Stage::kPayloadReceived;
    return absl::OkStatus();
  }
  stage_ = Stage::kStream;
  if (options_.sink != nullptr) {
    if (absl::Status ended = options_.sink->OnDumpEnd(); !ended.ok()) return ended;
  }
  *out += Ack();
  return absl::OkStatus();
}

absl::Status ReplicaSession::TakeDump(std::string_view bytes) {
  received_bytes_ += bytes.size();
  if (options_.sink == nullptr || bytes.empty()) return absl::OkStatus();
  return options_.sink->OnDump(bytes);
}

absl::Status ReplicaSession::TakeSized(std::string_view* bytes, std::string* out) {
  const uint64_t taken = std::min<uint64_t>(bytes->size(), payload_left_);
  absl::Status status = TakeDump(bytes->substr(0, taken));
  bytes->remove_prefix(taken);
  payload_left_ -= taken;
  if (!status.ok() || payload_left_ != 0) return status;
  return StartStream(out);
}

// The payload is over when its last bytes are the mark; nothing follows it before our first ACK. So
// as many bytes as the mark has are held back.
absl::Status ReplicaSession::TakeMarked(std::string_view* bytes, std::string* out) {
  GOSSAMER_CHECK(mark_.size() == kMarkBytes && tail_.size() <= kMarkBytes);
  const size_t held = tail_.size() + bytes->size();
  const size_t free = held - std::min(held, kMarkBytes);
  const size_t of_tail = std::min(free, tail_.size());
  absl::Status status = TakeDump(std::string_view(tail_).substr(0, of_tail));
  if (status.ok()) status = TakeDump(bytes->substr(0, free - of_tail));
  tail_.erase(0, of_tail);
  tail_ += bytes->substr(free - of_tail);
  bytes->remove_prefix(bytes->size());
  if (!status.ok() || tail_ != mark_) return status;
  return StartStream(out);
}

absl::Status ReplicaSession::TakeStream(std::string_view* bytes, std::string* out) {
  if (options_.sink != nullptr) {
    return options_.sink->OnCommands(std::exchange(*bytes, {}), out);
  }
  position_.offset += static_cast<int64_t>(bytes->size());
  stream_.Feed(*bytes);
  bytes->remove_prefix(bytes->size());
  while (true) {
    const RequestParser::Result result = stream_.Next(true);
    if (result == RequestParser::Result::kNeedMore) return absl::OkStatus();
    if (result == RequestParser::Result::kError) {
      return absl::InvalidArgumentError("the command stream cannot be read: " + stream_.error());
    }
    const std::vector<std::string>& words = stream_.words();
    const bool asks = words.size() >= 2 && EqualsWithoutCase(words[0], "replconf") &&
                      EqualsWithoutCase(words[1], "getack");
    if (asks) *out += Ack();
    failover_requested_ = failover_requested_ || AsksForFailover(words);
  }
}

// CLUSTER FAILOVER FORCE REPLICAID <node id>, which all replicas of the primary read.
bool ReplicaSession::AsksForFailover(const std::vector<std::string>& words) const {
  constexpr std::string_view kWords[] = {"cluster", "failover", "force", "replicaid"};
  if (words.size() != std::size(kWords) + 1 || options_.node_id.empty()) return false;
  return std::equal(std::begin(kWords), std::end(kWords), words.begin(),
                    [](std::string_view lower, const std::string& word) {
                      return EqualsWithoutCase(word, lower);
                    }) &&
         words.back() == options_.node_id;
}

}  // namespace gossamer
