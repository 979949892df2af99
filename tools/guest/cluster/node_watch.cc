#include "tools/guest/cluster/node_watch.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>

#include "core/base/hash.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/commands/dispatch/call.h"
#include "sim/model/host/hosts.h"
#include "sim/node/info_field.h"
#include "tools/guest/cluster/start_files.h"
#include "tools/guest/server/log_line.h"

namespace gossamer::guest {
namespace {

using sim::InfoField;

constexpr Duration kProbeInterval = Seconds(15);
constexpr size_t kStatusCommands = 4;

// INFO has this field only while min-replicas-to-write applies.
constexpr char kGoodReplicas[] = "min_slaves_good_slaves";

// Returns the value in a reply to CONFIG GET, or 0 if the server lacks the directive.
int64_t ConfigValue(const resp::Reply& reply) {
  return reply.items.size() == 2 ? ParseInteger(reply.items[1].text).value_or(0) : 0;
}

std::string WriteErrorOf(const std::string& info, const resp::Reply& ping, int64_t min_replicas,
                         int64_t min_sync_replicas) {
  if (InfoField(info, "role") != "master") return {};
  // After a disk error, PING fails like a write.
  if (ping.text.starts_with("MISCONF")) return ping.text;
  const std::optional<int64_t> copies = ParseInteger(InfoField(info, "sync_in_sync_copies"));
  if (InfoField(info, "sync_state") == "serving" && copies && *copies <= min_sync_replicas) {
    return "NOSYNCREPLICAS";
  }
  const std::optional<int64_t> good = ParseInteger(InfoField(info, kGoodReplicas));
  return good && *good < min_replicas ? std::string(kNoGoodReplicas) : "";
}

}  // namespace

sim::Host& NodeWatch::host() const { return world_.hosts->host(node_); }

void NodeWatch::BootMirror(const std::optional<NodesConf>& conf) {
  host().rules = *FindRules(binary_.NearestRules());
  // A lease cannot be seen from outside, only the cluster state that follows from it.
  host().rules.leases = false;
  world_.hosts->Boot(node_, conf, /*quiet=*/true);
  world_.hosts->UpdateName(node_);
  state().data_check.reset();
  state().todo = 0;
}

void NodeWatch::Emit(const Event& event) const {
  for (sim::Observer* o : *world_.run.observers) o->OnEvent(now(), {node_}, event);
}

void NodeWatch::OnLog(std::string_view line) {
  if (real::ReportsReady(line)) starting_ = false;
  // A replica without a primary repeats the same lines every second.
  const std::optional<real::LogLine> split = real::SplitLogLine(line);
  if (split && seen_lines_.insert(HashText(split->text)).second) {
    probe_due_at_ = std::min(probe_due_at_, probed_at_ + kLeastProbeInterval);
  }
}

// A paused server answers no probe.
void NodeWatch::OnCommand(const std::vector<std::string>& arguments) {
  if (arguments.size() < 2) return;
  if (IsWord(arguments[0], "config") || IsWord(arguments[0], "client")) Invalidate();
  if (!IsWord(arguments[0], "client")) return;
  if (IsWord(arguments[1], "unpause")) pause_end_ms_ = 0;
  if (!IsWord(arguments[1], "pause") || arguments.size() < 3) return;
  const int64_t length_ms = std::min(ParseInteger(arguments[2]).value_or(0), INT64_MAX / 2);
  pause_end_ms_ = std::max(pause_end_ms_, wall_ms() + length_ms);
}

bool NodeWatch::CanProbe() const {
  const std::optional<Instant> wakes = machine_.running() ? machine_.SleepsUntil() : std::nullopt;
  return wakes && *wakes > now() + kTimerSlack && !probes_hang_ && !machine_.IsLate();
}

ProbeResult NodeWatch::Ask(SlotProbe::Commands commands) const {
  commands.insert(commands.begin(), LoginCommand());
  ProbeResult result = Probe(machine_, (*world_.nodes)[node_].port, commands);
  if (!result.replies.empty()) result.replies.erase(result.replies.begin());
  return result;
}

ProbeResult NodeWatch::ProbeStatus(SlotProbe::Commands commands) {
  commands.insert(commands.end(), {{"INFO", "replication", "sync"},
                                   {"PING"},
                                   {"CONFIG", "GET", "min-replicas-to-write"},
                                   {"CONFIG", "GET", "min-sync-replicas"}});
  ProbeResult probe = Ask(commands);
  probed_at_ = now();
  probe_due_at_ = now() + kRetryInterval;
  probes_hang_ = probe.failure.has_value();
  if (probe.replies.size() < commands.size()) probe.replies.clear();
  return probe;
}

void NodeWatch::AcceptStatus(const ProbeResult& probe, bool may_change) {
  const std::span<const resp::Reply> replies = std::span(probe.replies).last(kStatusCommands);
  const std::string& info = replies[0].text;
  replication_id_ = InfoField(info, "master_replid");
  DataFacts& data = state().data;
  const bool link_up = InfoField(info, "master_link_status") == "up";
  if (std::exchange(data.link_up, link_up) != link_up) seen_lines_.clear();
  if (data.link_up) data.data_fresh = now();
  starting_ = false;
  write_error_ = WriteErrorOf(info, replies[1], ConfigValue(replies[2]), ConfigValue(replies[3]));
  may_change = may_change || !write_error_.empty() || !InfoField(info, kGoodReplicas).empty();
  probe_due_at_ = now() + (may_change ? kLeastProbeInterval : kProbeInterval);
}

std::optional<sim::Sample> NodeWatch::Sample(const ComparedData& data) const {
  if (!CanProbe()) return std::nullopt;
  const std::vector<std::string_view> status = {"INFO",  "replication", "persistence", "memory",
                                                "stats", "sync",        "keyspace"};
  SlotProbe::Commands commands = data.DigestCommands();
  commands.insert(commands.begin(), status);
  commands.push_back(status);
  ProbeResult probe = Ask(commands);
  const bool has_digests = probe.replies.size() == commands.size();
  // A synchronous primary may list its functions only after a round trip to its replicas.
  if (!has_digests && data.has_functions()) return Sample({data.keys(), /*has_functions=*/false});
  // The copy has no files, so with appendfsync always it exits when it evicts a key.
  if (!has_digests) probe = Ask({status, {"CONFIG", "SET", "appendfsync", "no"}});
  if (probe.replies.size() < 2) return std::nullopt;
  const std::string& info = probe.replies[0].text;
  const auto is = [&info](const char* name, const char* value) {
    return InfoField(info, name) == value;
  };
  const std::string offset = InfoField(info, "master_repl_offset");
  if (!is("loading", "0")) return std::nullopt;
  const auto number = [&info](const char* name) {
    return ParseInteger(InfoField(info, name)).value_or(0);
  };
  const bool near_limit =
      number("maxmemory") > 0 && number("used_memory") > number("maxmemory") / 2;
  // "keys=12,expires=0,...", or nothing for an empty database.
  const std::string database = InfoField(info, "db0");
  const std::vector<std::string_view> counts = SplitWords(database, "=,");
  const int64_t key_count = counts.size() < 2 ? 0 : ParseInteger(counts[1]).value_or(0);
  sim::Sample sample{
      .node = node_,
      .is_primary = is("role", "master"),
      .link_up = is("master_link_status", "up"),
      .rewrites_aof = is("aof_rewrite_in_progress", "1") || is("aof_rewrite_scheduled", "1"),
      .synchronous =
          is("sync_state", "serving") && is("sync_record_confirmed", "1") && is("sync_missing", ""),
      .awaits_term = is("sync_state", "waiting"),
      .eviction = {number("evicted_keys"), near_limit, key_count},
      .replication_id = InfoField(info, "master_replid"),
      .offset = ParseInteger(offset).value_or(0),
      .previous_id = InfoField(info, "master_replid2"),
      .fork_offset = number("second_repl_offset"),
      .limits = {number("rejected_connections"),
                 number("client_query_buffer_limit_disconnections") +
                     number("client_output_buffer_limit_disconnections") +
                     number("evicted_clients"),
                 number("sync_full") + number("sync_partial_ok"),
                 static_cast<uint64_t>(number("used_memory")), key_count}};
  // The copy may have expired or evicted keys in between.
  if (has_digests && offset == InfoField(probe.replies.back().text, "master_repl_offset"))
    sample.digests = data.Digests(std::span(probe.replies).subspan(1, commands.size() - 2));
  return sample;
}

}  // namespace gossamer::guest
