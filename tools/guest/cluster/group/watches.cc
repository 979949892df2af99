#include "tools/guest/cluster/group/watches.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/integer_text.h"
#include "sim/model/host/hosts.h"
#include "sim/node/info_field.h"
#include "tools/guest/cluster/mirror.h"
#include "tools/guest/server/log_line.h"

namespace gossamer::guest {

void MemberWatch::Boot() {
  const NodesConf view = members_.ViewOf(node_);
  BootMirror(view);
  std::vector<Event> unreported;
  Mirror(view, now().us / 1000, &state(), &unreported);
  state().health.ok = false;
  state().health.safe_to_join = true;
  listener_.OnMemberChange();
}

void ServerWatch::OnLog(std::string_view line) {
  NodeWatch::OnLog(line);
  // A Sentinel's REPLICAOF passes no console.
  for (const std::string_view text : {"MODE enabled", "REPLICAOF ", "turning into a replica",
                                      "Ready to accept", "Finished with success"}) {
    if (line.find(text) != std::string_view::npos) Invalidate();
  }
}

// The configuration is rewritten with a change of role, whatever the log level.
void ServerWatch::OnFileWrite(const std::string& path, std::string_view /*bytes*/) {
  if (path.starts_with(kConfigPath)) Invalidate();
}

std::optional<Failure> ServerWatch::Update() {
  if (host().node == nullptr) return std::nullopt;
  if (pauses_clients() && !std::exchange(members_.server(node_).refuses_writes, true))
    listener_.OnMemberChange();
  if (now() < probe_due_at_ || !CanProbe()) return std::nullopt;
  const ProbeResult probe = ProbeStatus({});
  // While it loads, a server refuses PING.
  if (probe.replies.empty() || probe.replies[1].text.starts_with("LOADING")) return probe.failure;
  AcceptStatus(probe, /*may_change=*/false);
  const std::string& info = probe.replies[0].text;
  ServerState& known = members_.server(node_);
  known.offset = ParseInteger(sim::InfoField(info, "master_repl_offset")).value_or(0);
  ServerState found = known;
  found.primary_ip = sim::InfoField(info, "master_host");
  found.is_ready = true;
  found.refuses_writes = pauses_clients() || !write_error().empty();
  if (!found.primary_ip.empty()) {
    found.has_synced = sim::InfoField(info, "master_link_down_since_seconds") != "-1";
    found.is_eligible = sim::InfoField(info, "slave_priority") != "0";
  }
  if (std::exchange(known, found) != found) listener_.OnMemberChange();
  return std::nullopt;
}

void SentinelWatch::OnLog(std::string_view line) {
  using enum SentinelEvent::Kind;
  const std::optional<real::LogLine> split = real::SplitLogLine(line);
  const std::optional<SentinelEvent> event = split ? SentinelEventIn(split->text) : std::nullopt;
  if (!event) return;
  SentinelState& own = members_.sentinel(node_);
  const SentinelEvent::Kind kind = event->kind;
  if (kind == kSuspects || kind == kTrusts || kind == kSwitched) own.suspects = kind == kSuspects;
  if (kind == kAgrees || kind == kDisagrees || kind == kSwitched) own.agrees = kind == kAgrees;
  if (kind == kTilts || kind == kUntilts) own.is_tilted = kind == kTilts;
  if (kind == kNoReplica || kind == kSwitched || kind == kTrusts)
    own.lacks_replica = kind == kNoReplica;
  if (kind == kNewEpoch) own.current_epoch = event->epoch;
  if (kind == kTries || kind == kNoReplica || kind == kGivesUp || !event->ip.empty())
    own.tries = kind == kTries;
  own.leads = own.tries && (own.leads || kind == kElected);
  has_changed_ = true;
  listener_.OnSentinelEvent(node_, *event);
  if (event->ip.empty() || event->ip == own.primary_ip) return;
  own.primary_ip = event->ip;
  own.config_epoch = std::max(own.current_epoch, own.config_epoch + 1);
  // A leader names the new primary before it has finished with the old one.
  own.suspects = own.agrees = false;
}

void SentinelWatch::OnFileWrite(const std::string& /*path*/, std::string_view /*bytes*/) {
  has_changed_ = true;
}

std::optional<Failure> SentinelWatch::Update() {
  if (host().node == nullptr || !machine_.SleepsUntil() || !std::exchange(has_changed_, false))
    return std::nullopt;
  starting_ = false;
  const InodePtr file = machine_.disk().Find(kConfigPath);
  if (file != nullptr && std::exchange(file_, std::string(file->bytes())) != file->bytes())
    ReadSentinelConfig(file_, &members_.sentinel(node_));
  listener_.OnMemberChange();
  return std::nullopt;
}

}  // namespace gossamer::guest
