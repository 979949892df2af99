#include "core/node/migration/migrate.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/util/numbers.h"
#include "core/persistence/rdb_writer.h"
#include "core/resp/reply_writer.h"

namespace gossamer::server {
namespace {

struct Request {
  std::string host;
  std::string port;
  std::string database;
  Duration timeout;
  bool copy = false;
  bool replace = false;
  std::vector<std::string> auth;
  std::vector<std::string> keys;
};

}  // namespace

// A MigrationTarget is a connection that fails when the other side is silent for too long.
class MigrationTarget {
 public:
  // `link` may be null, after a failure to connect.
  explicit MigrationTarget(std::unique_ptr<BlockingLink> link) : link_(std::move(link)) {}

  void Use(Instant now, Duration timeout) {
    used_at_ = now;
    timeout_ = timeout;
  }
  Instant used_at() const { return used_at_; }
  bool HasEnded() const { return link_ == nullptr || link_->PeerClosed(); }
  bool Send(std::string_view bytes) { return link_ != nullptr && link_->Send(bytes, timeout_); }
  // Returns a reply of one line without its end, or nothing.
  std::optional<std::string> Line() {
    constexpr size_t kMaxLineBytes = size_t{1} << 20;
    size_t end = in_.find("\r\n", in_at_);
    while (end == std::string::npos) {
      in_.erase(0, std::exchange(in_at_, 0));
      if (in_.size() > kMaxLineBytes) return std::nullopt;
      const std::optional<std::string> bytes = link_->Receive(timeout_);
      if (!bytes) return std::nullopt;
      in_ += *bytes;
      end = in_.find("\r\n");
    }
    const size_t begin = std::exchange(in_at_, end + 2);
    return in_.substr(begin, end - begin);
  }

 private:
  const std::unique_ptr<BlockingLink> link_;
  Instant used_at_;
  Duration timeout_;
  std::string in_;
  size_t in_at_ = 0;
};

namespace {

// MIGRATE host port key|"" database timeout [COPY] [REPLACE] [AUTH password | AUTH2 user password]
// [KEYS key ...]. Returns nothing after an error reply.
std::optional<Request> ReadRequest(Call& call) {
  const auto word = [&call](size_t at) { return std::string(call.words[at]); };
  constexpr int64_t kDefaultMs = 1000;
  Request request{word(1), word(2), word(4), {}, false, false, {}, {}};
  const std::optional<int64_t> timeout = ParseInteger(call.words[5]);
  if (!timeout || !ParseInteger(call.words[4])) {
    call.reply.Error(kNotInteger);
    return std::nullopt;
  }
  request.timeout = Millis(*timeout <= 0 ? kDefaultMs : std::min<int64_t>(*timeout, INT32_MAX));
  for (size_t at = 6; at < call.words.size(); ++at) {
    const size_t left = call.words.size() - at - 1;
    const std::string_view option = call.words[at];
    if (IsWord(option, "copy")) {
      request.copy = true;
    } else if (IsWord(option, "replace")) {
      request.replace = true;
    } else if (IsWord(option, "auth") && left >= 1) {
      request.auth = {word(++at)};
    } else if (IsWord(option, "auth2") && left >= 2) {
      request.auth = {word(at + 1), word(at + 2)};
      at += 2;
    } else if (IsWord(option, "keys") && left >= 1) {
      if (!call.words[3].empty()) {
        call.reply.Error(
            "ERR When using MIGRATE KEYS option, the key argument must be set to the empty string");
        return std::nullopt;
      }
      for (++at; at < call.words.size(); ++at) request.keys.push_back(word(at));
    } else {
      call.reply.Error(kSyntaxError);
      return std::nullopt;
    }
  }
  if (request.keys.empty()) request.keys.push_back(word(3));
  return request;
}

void AppendCommand(const std::vector<std::string>& words, std::string* out) {
  ReplyWriter writer(2, out);
  writer.Array(words.size());
  for (const std::string& word : words) writer.Bulk(word);
}

std::string RestoreOf(Call& call, const Request& request, const std::string& name,
                      const Entry& entry) {
  std::string payload;
  AppendDumpPayload(entry, &payload);
  const bool expires = entry.expires() && !call.data.Has(Bug::kMigrateDropsExpiry);
  const int64_t left_ms =
      expires ? std::max<int64_t>(entry.expiry().unix_ms - call.now_ms(), 1) : 0;
  std::vector<std::string> words = {call.data.routing->in_cluster ? "RESTORE-ASKING" : "RESTORE",
                                    name, std::to_string(left_ms), payload};
  if (request.replace) words.emplace_back("REPLACE");
  std::string command;
  AppendCommand(words, &command);
  return command;
}

constexpr std::string_view kCannotWrite = "IOERR error or timeout writing to target instance";
constexpr std::string_view kCannotRead = "IOERR error or timeout reading from target instance";

// Reads a reply. Returns MIGRATE's error for it, or nothing.
std::string ReadOutcome(MigrationTarget* target) {
  const std::optional<std::string> line = target->Line();
  if (!line) return std::string(kCannotRead);
  return line->starts_with('-') ? "ERR Target instance replied with error: " + line->substr(1) : "";
}

std::unique_ptr<BlockingLink> Connect(const Request& request, Dialer* dialer) {
  const int64_t port = ParseInteger(request.port).value_or(0);
  if (port <= 0 || port > UINT16_MAX) return nullptr;
  return dialer->ConnectBlocking(request.host, static_cast<uint16_t>(port), request.timeout);
}

// Returns the commands that go before the keys.
std::vector<std::string> GreetingsOf(const Request& request) {
  std::vector<std::string> greetings;
  if (!request.auth.empty()) {
    std::vector<std::string> words = {"AUTH"};
    words.insert(words.end(), request.auth.begin(), request.auth.end());
    AppendCommand(words, &greetings.emplace_back());
  }
  if (request.database != "0")
    AppendCommand({"SELECT", request.database}, &greetings.emplace_back());
  return greetings;
}

// No key is sent before the greetings are answered, as it might land in another database.
std::string Greet(const Request& request, MigrationTarget* target) {
  for (const std::string& greeting : GreetingsOf(request)) {
    if (!target->Send(greeting)) return std::string(kCannotWrite);
    if (std::string error = ReadOutcome(target); !error.empty()) return error;
  }
  return "";
}

// Removes the keys that the target has taken. Returns the error that counts, or nothing.
std::string SettleKeys(Call& call, const Request& request,
                       const std::vector<std::string_view>& names, MigrationTarget* target) {
  std::string error;
  std::vector<std::string_view> moved = {"DEL"};
  for (size_t i = 0; i < names.size() && error != kCannotRead; ++i) {
    const std::string outcome = ReadOutcome(target);
    if (error.empty() || outcome == kCannotRead) error = outcome;
    if (!outcome.empty() || request.copy) continue;
    const Key key = call.data.keys.KeyOf(names[i]);
    Remove(call, key, call.data.keys.Find(call.session.database, key));
    moved.push_back(names[i]);
  }
  if (moved.size() > 1 && !call.data.Has(Bug::kMigrateNotReplicated)) {
    Changed(call, moved.size() - 1);
    LogAs(call, moved);
  }
  return error;
}

}  // namespace

Migrator::Migrator(Dialer* dialer) : dialer_(*dialer) {}
Migrator::~Migrator() = default;

void Migrator::Run(Call& call) {
  const std::optional<Request> request = ReadRequest(call);
  if (!request) return;
  std::set<std::string_view> seen;
  std::vector<std::string_view> names;
  std::string commands;
  for (const std::string& name : request->keys) {
    const Entry* entry = Peek(call, call.session.database, call.data.keys.KeyOf(name));
    if (entry == nullptr || !seen.insert(name).second) continue;
    names.push_back(name);
    commands += RestoreOf(call, *request, name, *entry);
  }
  if (names.empty()) return call.reply.Simple("NOKEY");
  std::string place;
  AppendCommand({request->host, request->port}, &place);
  for (const std::string& greeting : GreetingsOf(*request)) place += greeting;
  std::unique_ptr<MigrationTarget>& target = targets_[place];
  const bool open = target != nullptr && !target->HasEnded();
  if (!open) target = std::make_unique<MigrationTarget>(Connect(*request, &dialer_));
  target->Use(call.data.now.mono, request->timeout);
  std::string error = Greet(*request, target.get());
  if (error.empty() && !target->Send(commands)) error = kCannotWrite;
  if (error.empty()) error = SettleKeys(call, *request, names, target.get());
  constexpr size_t kMaxKept = 64;
  if (!error.empty() || targets_.size() > kMaxKept) targets_.erase(place);
  error.empty() ? call.reply.Simple("OK") : call.reply.Error(error);
}

void Migrator::CloseIdle(Instant now) {
  std::erase_if(targets_,
                [now](const auto& one) { return now - one.second->used_at() > Seconds(10); });
}

}  // namespace gossamer::server
