#include "sim/scenario/generate/scenario_text.h"

#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/bugs.h"
#include "core/cluster/settings/config_options.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/expect/default_limits.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/layout/host_map.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/schema/describe.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/added_nodes.h"
#include "sim/scenario/types/client_library.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

// A Map collects what stands in braces: {at: 60s, fault: kill}.
class Map {
 public:
  Map& Add(std::string_view key, std::string_view value) {
    text_ += (text_.empty() ? "" : ", ") + std::string(key) + ": " + std::string(value);
    return *this;
  }
  Map& AddIf(bool condition, std::string_view key, std::string_view value) {
    return condition ? Add(key, value) : *this;
  }
  bool empty() const { return text_.empty(); }
  std::string Braces() const { return "{" + text_ + "}"; }

 private:
  std::string text_;
};

std::string List(const std::vector<std::string>& items) {
  return items.size() == 1 ? items.front() : "[" + Joined(items) + "]";
}

// Returns "3", "0-9" or "[0, 2-5]" for rising numbers.
std::string Numbers(const std::vector<int64_t>& numbers) { return List(Ranges(numbers)); }

std::string Names(const std::vector<std::string>& names) {
  std::vector<std::string> words;
  for (const std::string& name : names) words.push_back(InFlow(name));
  return List(words);
}

// Returns the word whose position in a key's list the enum mirrors.
template <class Enum>
std::string_view WordAt(Section section, std::string_view key, Enum value) {
  return SchemaSection(section).Find(key)->words()[static_cast<size_t>(value)];
}

// `names_process`: it must not get the default of its fault.
std::string TargetText(const Target& target, bool names_process = false) {
  Map map;
  map.AddIf(target.role != Target::Role::kAny, "role",
            WordAt(Section::kTarget, "role", target.role));
  map.AddIf(names_process || target.process != Target::Process::kServer, "process",
            WordAt(Section::kTarget, "process", target.process));
  map.AddIf(!target.shards.empty(), "shard", Numbers(target.shards));
  map.AddIf(!target.zones.empty(), "zone", Names(target.zones));
  map.AddIf(!target.hosts.empty(), "host", Names(target.hosts));
  map.AddIf(!target.nodes.empty(), "node", Numbers(target.nodes));
  map.AddIf(target.triggered, "triggered", "true");
  if (target.killed) map.Add("killed", *target.killed ? "true" : "false");
  if (target.percent) map.Add("percent", FormatShare(*target.percent));
  const bool one = target.count == 1;
  if (target.count) map.Add(one ? "one" : "count", one ? "true" : std::to_string(*target.count));
  map.AddIf(target.of != Target::Of::kNodes, "of", WordAt(Section::kTarget, "of", target.of));
  map.AddIf(target.keep_one_per_shard, "keep_one_per_shard", "true");
  if (map.empty()) map.Add("all", "true");
  return map.Braces();
}

std::string LatencyText(const LatencySpec& latency) {
  const auto& points = latency.quantiles;
  if (points.size() == 1) return FormatDuration(points[0].second);
  if (points.size() == 2 && points[0].first == 0 && points[1].first == 1'000'000) {
    return "[" + FormatDuration(points[0].second) + ", " + FormatDuration(points[1].second) + "]";
  }
  Map map;
  for (const auto& [quantile, value] : points) {
    std::string share = FormatShare(Ppm{quantile});
    share.pop_back();
    map.Add("p" + share, FormatDuration(value));
  }
  return map.Braces();
}

// Returns an option's value, which the scenario keeps in Valkey's notation, in that of the
// language.
std::string OptionValue(std::string_view name, const std::string& text) {
  const OptionInfo* info = FindOption(name);
  const OptionType type = info == nullptr ? OptionType::kText : info->type;
  switch (type) {
    case OptionType::kMillis:
    case OptionType::kSeconds:
      return FormatDuration(type == OptionType::kMillis ? Millis(std::stoll(text))
                                                        : Seconds(std::stoll(text)));
    case OptionType::kYesNo:
      return text == "yes" ? "true" : text == "no" ? "false" : text;
    case OptionType::kBytes:
      return text == "0" ? text : text + "B";
    case OptionType::kInteger:
    case OptionType::kPort:
      return text;
    case OptionType::kText:
    case OptionType::kWord:
      break;
  }
  return InFlow(text);
}

std::string RulesText(const std::string& base, const std::vector<Bug>& bugs) {
  if (bugs.empty()) return base;
  std::vector<std::string> names;
  for (const Bug bug : bugs) names.emplace_back(InfoOf(bug).name);
  return Map().Add("base", base).Add("bugs", List(names)).Braces();
}

std::string CpuText(const CpuSpec& cpu) {
  const auto factor = [](uint32_t percent) {
    const std::string cents = std::to_string(percent % 100);
    return std::to_string(percent / 100) +
           (percent % 100 == 0 ? "" : (cents.size() == 1 ? ".0" : ".") + cents);
  };
  Map map;
  map.Add("preset", cpu.preset);
  map.AddIf(cpu.scale_percent != 100, "scale", factor(cpu.scale_percent));
  map.AddIf(cpu.memory_scale_percent != 100, "memory_scale", factor(cpu.memory_scale_percent));
  if (cpu.cores_per_machine > 0) {
    map.Add("cores_per_machine", std::to_string(cpu.cores_per_machine));
    map.Add("nodes_per_machine", std::to_string(cpu.nodes_per_machine));
    map.AddIf(!cpu.shared_cache, "shared_cache", "false");
  }
  map.AddIf(cpu.background.value > 0, "background", FormatShare(cpu.background));
  const std::string all = map.Braces();
  return all == "{preset: " + cpu.preset + "}" ? cpu.preset : all;
}

std::string DirectivesText(const std::map<std::string, std::string>& directives) {
  Map map;
  for (const auto& [name, value] : directives) map.Add(name, InFlow(value));
  return map.Braces();
}

void AddPod(const PodSpec& pod, Map* map) {
  const PodSpec usual;
  const auto word = [&](std::string_view key, auto field) {
    map->AddIf(pod.*field != usual.*field, key, WordAt(Section::kTimelineItem, key, pod.*field));
  };
  word("order", &PodSpec::order);
  map->AddIf(!pod.failover_first, "failover_first", "false");
  map->AddIf(pod.wait_for_sync, "wait_for_sync", "true");
  word("stop", &PodSpec::stop);
  word("shutdown_on_sigterm", &PodSpec::on_sigterm);
  map->AddIf(pod.down != usual.down, "down", FormatDuration(pod.down));
  word("address", &PodSpec::address);
  map->AddIf(!pod.with_data, "with_data", "false");
  map->AddIf(!pod.with_sync_conf, "with_sync_conf", "false");
  map->AddIf(pod.torn_write, "torn_write", "true");
  word("restore", &PodSpec::restore);
  if (pod.copy_of) map->Add("copy_of", std::to_string(*pod.copy_of));
  if (pod.rules) map->Add("rules", RulesText(*pod.rules, pod.bugs));
}

std::string ItemText(const TimelineItem& item, bool has_sentinels) {
  Map map;
  map.Add("at", item.spread.us == 0
                    ? FormatDuration(item.at)
                    : "[" + FormatDuration(item.at) + ", " + FormatDuration(item.latest()) + "]");
  map.AddIf(!item.procedure.empty(), item.concurrent ? "during" : "procedure",
            InFlow(item.procedure));
  map.AddIf(!item.when.empty(), "when", item.when);
  map.AddIf(item.delay.us > 0, "delay", FormatDuration(item.delay));
  if (item.length) map.Add("for", FormatDuration(*item.length));
  const KindInfo& kind = item.is_fault ? FaultKinds()[static_cast<size_t>(item.fault)]
                                       : ActionKinds()[static_cast<size_t>(item.action)];
  map.Add(item.is_fault ? "fault" : "action", kind.word);
  if (item.between.empty()) {
    map.AddIf(HasTarget(item), "target", TargetText(item.target, has_sentinels && item.is_fault));
  } else {
    std::vector<std::string> sides;
    for (const Target& side : item.between) sides.push_back(TargetText(side, has_sentinels));
    map.Add("between", List(sides));
  }
  map.AddIf(item.direction != Direction::kBoth, "direction",
            WordAt(Section::kTimelineItem, "direction", item.direction));
  if (item.shape != PartitionShape::kSides) {
    // The list of words leaves out kSides, which has none.
    map.Add("shape", WordAt(Section::kTimelineItem, "shape", static_cast<size_t>(item.shape) - 1));
  }
  map.AddIf(!item.latency.quantiles.empty(), "latency", LatencyText(item.latency));
  map.AddIf(item.jitter.us > 0, "jitter", FormatDuration(item.jitter));
  map.AddIf(item.probability.value > 0, "probability", FormatShare(item.probability));
  map.AddIf(item.burst.us > 0, "burst", FormatDuration(item.burst));
  map.AddIf(item.correlation.value < 1'000'000, "correlation", FormatShare(item.correlation));
  map.AddIf(item.piece_bytes > 0, "size", std::to_string(item.piece_bytes));
  map.AddIf(item.rate_bytes_per_s > 0, "rate", FormatRate(item.rate_bytes_per_s));
  map.AddIf(item.factor > 1, "factor", std::to_string(item.factor));
  map.AddIf(item.offset.us != 0, "offset", FormatDuration(item.offset));
  map.AddIf(item.drift.us != 0, "drift", FormatDuration(item.drift));
  if (item.Is(FaultKind::kFileDamage)) {
    map.Add("file", WordAt(Section::kTimelineItem, "file", item.damage.files));
    map.Add("damage", WordAt(Section::kTimelineItem, "damage", item.damage.kind));
  }
  AddPod(item.pod, &map);
  map.AddIf(!item.with_disk, "with_disk", "false");
  const std::string_view usual = kind.modes.substr(0, kind.modes.find(' '));
  map.AddIf(!item.mode.empty() && item.mode != usual, "mode", item.mode);
  if (item.to) map.Add("to", TargetText(*item.to));
  map.AddIf(!item.config.empty(), "config", ConfigText(item.config));
  map.AddIf(!item.slots.empty(), "slots", Numbers(item.slots));
  map.AddIf(!item.command.empty(), "command", InFlow(item.command));
  map.AddIf(item.replicas > 0, "replicas", std::to_string(item.replicas));
  if (item.to_shard) map.Add("to_shard", std::to_string(*item.to_shard));
  map.AddIf(!item.server.empty(), "server", DirectivesText(item.server));
  map.AddIf(item.reset_first, "reset_first", "true");
  if (item.until) map.Add("until", WordAt(Section::kTimelineItem, "until", *item.until));
  map.AddIf(item.timeout != TimelineItem().timeout, "timeout", FormatDuration(item.timeout));
  return map.Braces();
}

std::string ExpectationText(const Expectation& e, Duration end) {
  Map map;
  map.Add(ExpectKinds()[static_cast<size_t>(e.kind)].word,
          e.kind == ExpectKind::kOutput ? InFlow(e.name) : e.name);
  map.AddIf(e.about != "any", "about", e.about);
  map.AddIf(e.never, "never", "true");
  if (!e.except.empty()) map.Add("except", Names(e.except));
  const auto bound = [&](int64_t value) {
    return e.kind == ExpectKind::kMetric ? FormatMetric(e.name, value) : std::to_string(value);
  };
  if (e.min) map.Add("min", bound(*e.min));
  if (e.max) map.Add("max", bound(*e.max));
  if (e.within) map.Add("within", FormatDuration(*e.within));
  if (e.after) map.Add("after", FormatDuration(*e.after));
  if (e.by) map.Add("by", *e.by == end ? "end" : FormatDuration(*e.by));
  return map.Braces();
}

// Returns the lines of `start`, whose layout stands in the text, so that one file is enough.
std::string LayoutText(const NodesConf& layout) {
  std::string out = "  start:\n    cluster_nodes: |\n";
  const std::string conf = WriteNodesConf(layout, {});
  for (const std::string_view line : SplitWords(conf, "\n")) {
    if (!line.starts_with("vars ")) out += "      " + std::string(line) + "\n";
  }
  return out;
}

std::string HostsText(const Scenario& s) {
  if (s.layout != nullptr) return ZonesText(MembersOfHosts(s.hosts, *s.layout));
  return "[" + JoinedOf(s.hosts, [](const HostSpec& host) { return InFlow(host.name); }) + "]";
}

std::string GroupText(const Scenario& s) {
  const GroupSpec& group = *s.group;
  Map map;
  map.Add("replicas", std::to_string(s.replicas_per_shard));
  map.AddIf(!s.zones.empty(), "zones", Names(s.zones));
  Map nested;
  if (group.control != GroupSpec::Control::kSentinel) {
    nested.Add("failover_after", FormatDuration(group.failover_after));
    nested.Add("dns_ttl", FormatDuration(group.dns_ttl));
    map.AddIf(group.control == GroupSpec::Control::kEndpoint, "endpoint", nested.Braces());
    return "standalone: " + map.Braces() + "\n";
  }
  map.Add("sentinels", std::to_string(group.sentinels));
  map.AddIf(group.own_hosts, "own_hosts", "true");
  map.Add("quorum", std::to_string(group.quorum));
  map.AddIf(group.primary_name != GroupSpec().primary_name, "name", InFlow(group.primary_name));
  for (const auto& [name, value] : group.config) nested.Add(name, std::to_string(value));
  map.AddIf(!nested.empty(), "config", nested.Braces());
  return "sentinel: " + map.Braces() + "\n";
}

std::string ClusterText(const Scenario& s) {
  if (s.group) return GroupText(s);
  std::string out = "cluster:\n";
  if (s.layout != nullptr) {
    out += LayoutText(*s.layout);
  } else {
    out += "  shards: " + std::to_string(s.shards) + "\n";
    out += "  replicas_per_shard: " + std::to_string(s.replicas_per_shard) + "\n";
    if (s.start == StartKind::kCold) out += "  start: cold\n";
    if (s.start == StartKind::kMeet) out += "  start: meet\n";
  }
  if (!s.zones.empty()) {
    std::vector<std::string> zones;
    for (const std::string& zone : s.zones) zones.push_back(InFlow(zone));
    out += "  zones: [" + Joined(zones) + "]\n";
  }
  if (!s.hosts.empty()) out += "  hosts: " + HostsText(s) + "\n";
  if (!s.config.empty()) out += "  config: " + ConfigText(s.config) + "\n";
  if (s.thread_delay.us > 0) out += "  thread_delay: " + FormatDuration(s.thread_delay) + "\n";
  if (!s.overrides.empty()) out += "  nodes:\n";
  for (const NodeOverride& over : s.overrides) {
    Map map;
    map.Add("target", TargetText(over.target));
    map.AddIf(!over.config.empty(), "config", ConfigText(over.config));
    if (over.rules) map.Add("rules", RulesText(*over.rules, over.bugs));
    if (over.link_down_for == kEndless) {
      map.Add("never_synced", "true");
    } else if (over.link_down_for) {
      map.Add("link_down_for", FormatDuration(*over.link_down_for));
    }
    out += "    - " + map.Braces() + "\n";
  }
  return out;
}

std::string WorldText(const Scenario& s) {
  Map network;
  const bool usual = LatencyText(s.latency) == "300us";
  network.AddIf(!usual, "latency", LatencyText(s.latency));
  if (s.between_zones) {
    network.Add("between_zones", Map().Add("latency", LatencyText(*s.between_zones)).Braces());
  }
  network.AddIf(s.loss.value > 0, "loss", FormatShare(s.loss));
  network.AddIf(s.bandwidth_bytes_per_s > 0, "bandwidth", FormatRate(s.bandwidth_bytes_per_s));
  network.AddIf(s.refuses_vanished, "vanished_address", "refuse");
  network.AddIf(s.unreachable_vanished, "vanished_address", "unreachable");
  network.AddIf(s.dns_delay.us > 0, "dns_delay", FormatDuration(s.dns_delay));
  const ReplicationSpec standard;
  Map replication;
  replication.AddIf(s.replication.write_bytes_per_s > 0, "write_rate",
                    FormatRate(s.replication.write_bytes_per_s));
  replication.AddIf(s.replication.lag != standard.lag, "lag", FormatDuration(s.replication.lag));
  std::string out;
  if (!network.empty()) out += "network: " + network.Braces() + "\n";
  if (s.fsync != Scenario().fsync) out += "disk: {fsync: " + FormatDuration(s.fsync) + "}\n";
  if (!replication.empty()) out += "replication: " + replication.Braces() + "\n";
  return out;
}

// Adds the keys in which `policy` differs from `usual`.
void AddPolicy(const ClientPolicy& policy, const ClientPolicy& usual, Map* map) {
  const auto number = [&](std::string_view key, int64_t ClientPolicy::* field) {
    map->AddIf(policy.*field != usual.*field, key, std::to_string(policy.*field));
  };
  const auto time = [&](std::string_view key, Duration ClientPolicy::* field) {
    map->AddIf(policy.*field != usual.*field, key, FormatDuration(policy.*field));
  };
  const auto boolean = [&](std::string_view key, bool ClientPolicy::* field) {
    map->AddIf(policy.*field != usual.*field, key, policy.*field ? "true" : "false");
  };
  const auto word = [&](std::string_view key, auto field) {
    map->AddIf(policy.*field != usual.*field, key, WordAt(Section::kWorkload, key, policy.*field));
  };
  time("timeout", &ClientPolicy::timeout);
  time("give_up_after", &ClientPolicy::give_up_after);
  number("retries", &ClientPolicy::retries);
  time("retry_delay", &ClientPolicy::retry_delay);
  time("retry_delay_max", &ClientPolicy::retry_delay_max);
  time("cluster_down_delay", &ClientPolicy::cluster_down_delay);
  number("max_redirections", &ClientPolicy::max_redirections);
  number("refresh_after_moved", &ClientPolicy::refresh_after_moved);
  boolean("refresh_on_errors", &ClientPolicy::refresh_on_errors);
  time("refresh_every", &ClientPolicy::refresh_every);
  time("refresh_pause", &ClientPolicy::refresh_pause);
  boolean("refresh_pause_limits_periodic", &ClientPolicy::refresh_pause_limits_periodic);
  number("refresh_after_errors", &ClientPolicy::refresh_after_errors);
  time("refresh_timeout", &ClientPolicy::refresh_timeout);
  word("refresh_from", &ClientPolicy::refresh_from);
  word("map_source", &ClientPolicy::map_source);
  time("connect_timeout", &ClientPolicy::connect_timeout);
  word("on_cluster_down", &ClientPolicy::on_cluster_down);
  word("on_removed_node", &ClientPolicy::on_removed_node);
  word("retry_target", &ClientPolicy::retry_target);
  boolean("retry_after_refresh", &ClientPolicy::retry_after_refresh);
  boolean("shared_retry_budget", &ClientPolicy::shared_retry_budget);
  boolean("follow_unknown_addresses", &ClientPolicy::follow_unknown_addresses);
  boolean("reads_skip_disconnected", &ClientPolicy::reads_skip_disconnected);
  time("tcp_user_timeout", &ClientPolicy::tcp_user_timeout);
  number("pool_size", &ClientPolicy::pool_size);
  time("pool_timeout", &ClientPolicy::pool_timeout);
  boolean("wait_for_pool", &ClientPolicy::wait_for_pool);
  boolean("moved_promotes_replica", &ClientPolicy::moved_promotes_replica);
  boolean("queue_while_down", &ClientPolicy::queue_while_down);
  boolean("retry_unreachable", &ClientPolicy::retry_unreachable);
}

std::string MixedText(const MixedSpec& mixed) {
  Map map;
  map.Add("clients", std::to_string(mixed.clients)).Add("rate", std::to_string(mixed.rate));
  map.Add("tags", std::to_string(mixed.tags));
  if (!mixed.commands.empty()) map.Add("commands", Names(mixed.commands));
  map.AddIf(mixed.databases > 1, "databases", std::to_string(mixed.databases));
  map.AddIf(mixed.subscribers > 0, "subscribers", std::to_string(mixed.subscribers));
  map.AddIf(mixed.consumers > 0, "consumers", std::to_string(mixed.consumers));
  map.AddIf(mixed.functions, "functions", "true");
  return map.Braces();
}

std::string WorkloadText(const Scenario& scenario) {
  const WorkloadSpec& w = *scenario.workload;
  const WorkloadSpec standard;
  Map map;
  const auto number = [&map](std::string_view key, int64_t value, int64_t unsaid) {
    map.AddIf(value != unsaid, key, std::to_string(value));
  };
  const auto time = [&map](std::string_view key, Duration value, Duration unsaid) {
    map.AddIf(value != unsaid, key, FormatDuration(value));
  };
  map.AddIf(w.library != standard.library, "library", w.library);
  map.Add("clients", std::to_string(w.clients));
  if (w.clients > 0) {
    map.Add("rate", std::to_string(w.rate));
    number("keys", w.keys, standard.keys);
  }
  map.AddIf(w.reads != standard.reads, "reads", FormatShare(w.reads));
  number("value_size", w.value_bytes, standard.value_bytes);
  if (w.clients > 0) AddPolicy(w.policy, FindLibrary(w.library).policy, &map);
  map.AddIf(w.read_from != standard.read_from, "read_from",
            WordAt(Section::kWorkload, "read_from", w.read_from));
  number("wait", w.wait_replicas, standard.wait_replicas);
  time("wait_timeout", w.wait_timeout, standard.wait_timeout);
  if (w.beside) map.Add("beside", TargetText(*w.beside));
  map.AddIf(w.persistence != standard.persistence, "persistence",
            WordAt(Section::kWorkload, "persistence", w.persistence));
  number("min_replicas_to_write", w.min_replicas_to_write, standard.min_replicas_to_write);
  time("min_replicas_max_lag", w.min_replicas_max_lag, standard.min_replicas_max_lag);
  map.AddIf(!w.server.empty(), "server", DirectivesText(w.server));
  number("socket_buffer", w.socket_buffer_bytes, standard.socket_buffer_bytes);
  if (w.mixed) map.Add("mixed", MixedText(*w.mixed));
  map.AddIf(w.initial_keys != HasDefaultLimits(scenario), "initial_keys",
            w.initial_keys ? "true" : "false");
  return map.Braces();
}

std::string HttpText(const HttpSpec& http) {
  const HttpSpec usual;
  Map map;
  map.Add("port", std::to_string(http.port));
  map.AddIf(http.paths != usual.paths, "path", Names(http.paths));
  map.AddIf(http.method != usual.method, "method", http.method);
  if (!http.headers.empty()) map.Add("headers", Names(http.headers));
  map.AddIf(!http.body.empty(), "body", InFlow(http.body));
  map.AddIf(http.rate != usual.rate, "rate", std::to_string(http.rate));
  map.AddIf(http.timeout != usual.timeout, "timeout", FormatDuration(http.timeout));
  return map.Braces();
}

std::string AppText(const AppSpec& app) {
  const AppSpec usual;
  Map map;
  map.Add("copies", std::to_string(app.copies));
  if (app.beside) map.Add("beside", TargetText(*app.beside));
  if (!app.names.empty()) map.Add("names", Names(app.names));
  map.AddIf(app.grace != usual.grace, "grace", FormatDuration(app.grace));
  map.AddIf(app.stop_timeout != usual.stop_timeout, "stop_timeout",
            FormatDuration(app.stop_timeout));
  map.AddIf(app.check_exit, "check_exit", "true");
  map.AddIf(app.restart != usual.restart, "restart", WordAt(Section::kApp, "restart", app.restart));
  map.AddIf(app.restart_delay != usual.restart_delay, "restart_delay",
            FormatDuration(app.restart_delay));
  map.AddIf(app.dns_delay.us > 0, "dns_delay", FormatDuration(app.dns_delay));
  if (app.http) map.Add("http", HttpText(*app.http));
  return map.Braces();
}

}  // namespace

std::string ConfigText(const std::map<std::string, std::string>& config) {
  Map map;
  for (const auto& [name, text] : config) map.Add(name, OptionValue(name, text));
  return map.Braces();
}

std::string DataText(const DataSpec& data) {
  const DataSpec usual;
  Map map;
  const auto add = [&](std::string_view key, auto field, auto format) {
    map.AddIf(data.*field != usual.*field, key, format(data.*field));
  };
  add("size_per_shard", &DataSpec::shard_bytes, FormatSize);
  add("save_speed", &DataSpec::save_bytes_per_s, FormatRate);
  add("load_speed", &DataSpec::load_bytes_per_s, FormatRate);
  add("transfer_speed", &DataSpec::transfer_bytes_per_s, FormatRate);
  add("migrate_speed", &DataSpec::migrate_bytes_per_s, FormatRate);
  add("backlog", &DataSpec::backlog_bytes, FormatSize);
  add("output_buffer_limit", &DataSpec::hard_limit_bytes, FormatSize);
  add("output_buffer_soft_limit", &DataSpec::soft_limit_bytes, FormatSize);
  add("output_buffer_soft_time", &DataSpec::soft_limit_time, FormatDuration);
  return map.Braces();
}

std::string ScenarioText(const Scenario& s) {
  std::string out = "version: " + std::to_string(s.version) + "\nname: " + InFlow(s.name) + "\n";
  if (!s.about.empty()) out += "about: " + InFlow(s.about) + "\n";
  out += "seed: " + std::to_string(s.seed) + "\n";
  if (!s.group && (s.rules != Scenario().rules || !s.bugs.empty())) {
    out += "rules: " + RulesText(s.rules, s.bugs) + "\n";
  }
  if (const std::string cpu = CpuText(s.cpu); cpu != "none") out += "cpu: " + cpu + "\n";
  out += ClusterText(s) + WorldText(s);
  if (s.data) out += "data: " + DataText(*s.data) + "\n";
  if (s.workload) out += "workload: " + WorkloadText(s) + "\n";
  if (s.app) out += "app: " + AppText(*s.app) + "\n";
  out += "duration: " + FormatDuration(s.duration) + "\n";
  if (!s.timeline.empty()) out += "timeline:\n";
  for (const TimelineItem& item : s.timeline)
    out += "  - " + ItemText(item, s.group && s.group->sentinels > 0) + "\n";
  std::string expect;
  for (const Expectation& e : s.expect) {
    if (!e.is_default_limit) expect += "  - " + ExpectationText(e, s.duration) + "\n";
  }
  return expect.empty() ? out : out + "expect:\n" + expect;
}

void DropEmptyOverrides(Scenario* scenario) {
  std::erase_if(scenario->overrides, [](const NodeOverride& over) {
    return over.config.empty() && !over.rules && !over.link_down_for;
  });
}

}  // namespace gossamer::sim
