#include "core/node/sync/sync_link.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/quoted_words.h"
#include "core/commands/state/slot_migrations.h"

namespace gossamer::server {

using sync_replication::Failure;

SyncLink::SyncLink(const ServerConfig& config, const Instant* now, const Environment& env)
    : config_(config), now_(*now), log_(env.log), link_(env.dialer.NewLink(this)) {}

void SyncLink::Maintain(const sync_replication::NodeView& node) {
  if (link_->open()) {
    if (node.port != port_ || node.host != host_) return OnLost("");
    const Duration timeout = std::max(config_.cluster.node_timeout, Seconds(1));
    // After a partition a new connection is up sooner than TCP retransmits on the old one.
    if (!ready() && now_ - waiting_since_ > (established() ? timeout : Seconds(1)))
      OnLost("timeout");
    return;
  }
  if (now_ < next_attempt_) return;
  node_ = node.id;
  host_ = node.host;
  port_ = node.port;
  waiting_since_ = now_;
  // A node whose address has gone to another one has none. The caller may have others to try.
  if (node.host.empty() || !link_->Open(node.host, node.port).ok()) OnLost("");
}

void SyncLink::OnConnected() {
  const std::string& user = config_.primary_user;
  authenticating_ = !config_.primary_auth.empty();
  if (!authenticating_) return;
  Write(user.empty() ? WireCommand({"AUTH", config_.primary_auth})
                     : WireCommand({"AUTH", user, config_.primary_auth}));
}

void SyncLink::Send(const sync_replication::Request& request) {
  GOSSAMER_CHECK(ready());
  asking_ = true;
  waiting_since_ = now_;
  Write(WireCommand({"REPLCONF", "SYNC", node_, RequestText(request)}));
}

std::optional<sync_replication::Answer> SyncLink::TakeAnswer() {
  std::optional<sync_replication::Answer> answer = std::move(answer_);
  answer_.reset();
  return answer;
}

void SyncLink::Write(std::string_view bytes) {
  out_ += bytes;
  if (out_.empty()) return;
  const absl::StatusOr<size_t> written = link_->Write(out_);
  if (!written.ok()) return OnLost(std::string(written.status().message()));
  out_.erase(0, *written);
}

void SyncLink::OnBytes(std::string_view bytes) {
  // Several times the longest record.
  constexpr size_t kMaxLineBytes = size_t{4} << 20;
  while (link_->open() && !bytes.empty()) {
    const size_t end = bytes.find('\n');
    in_ += bytes.substr(0, end);
    if (in_.size() > kMaxLineBytes) return Refuse("its reply is longer than 4 MiB");
    if (end == std::string_view::npos) return;
    bytes.remove_prefix(end + 1);
    if (in_.ends_with('\r')) in_.pop_back();
    OnLine(std::exchange(in_, {}));
  }
}

void SyncLink::OnLine(std::string_view line) {
  constexpr size_t kShownBytes = 200;
  if (line.starts_with("-LOADING") || line.starts_with("-BUSY")) {
    const bool loading = line.starts_with("-LOADING");
    OnLost(loading ? "it is loading its data" : "it is busy with a script");
    failure_ = loading ? Failure::kLoading : Failure::kBusy;
    return;
  }
  if (!line.starts_with('+')) {
    const bool denied =
        authenticating_ || line.starts_with("-NOAUTH") || line.starts_with("-NOPERM");
    Refuse("it replied " + QuoteWord(line.substr(0, kShownBytes)) +
           (denied ? " (check primaryuser and primaryauth on this node)" : ""));
    // A server without this mode rejects REPLCONF SYNC for its odd number of arguments.
    if (line.starts_with("-ERR syntax error")) failure_ = Failure::kUnsupported;
    return;
  }
  if (std::exchange(authenticating_, false)) return;
  if (!std::exchange(asking_, false)) return Refuse("it sent a reply without a request");
  absl::StatusOr<sync_replication::Answer> answer = sync_replication::ParseAnswer(line.substr(1));
  if (!answer.ok())
    return Refuse("its reply is invalid: " + std::string(answer.status().message()));
  answer_ = *std::move(answer);
  pause_ = {};
  problem_.clear();
  logged_problem_.clear();
}

void SyncLink::Refuse(const std::string& why) {
  const std::string problem = "node " + AddressText(host_, port_) + " takes no part, as " + why;
  if (std::exchange(logged_problem_, problem) != problem)
    log_.Warning({DataEventType::kSyncPeerRefused, EventVariant(authenticating_, asking_)},
                 "Sync replication: " + problem + " (see runbook.md#a-committee-lacks-seats)");
  OnLost("");
  problem_ = problem;
}

void SyncLink::OnLost(const std::string& why) {
  if (!why.empty()) problem_ = "node " + AddressText(host_, port_) + " does not answer: " + why;
  link_->Close();
  out_.clear();
  in_.clear();
  asking_ = authenticating_ = false;
  failure_ = Failure::kOther;
  next_attempt_ = now_ + pause_;
  pause_ = std::clamp(pause_ * 2, Millis(100), Millis(500));
}

}  // namespace gossamer::server
