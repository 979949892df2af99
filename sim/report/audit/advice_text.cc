#include "sim/report/audit/advice_text.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/report/audit/finding_text.h"
#include "sim/report/common/rounded_text.h"
#include "sim/scenario/types/units.h"
#include "sim/text/escape.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

std::string CliOf(const Audit& audit) {
  const std::string& options = audit.facts.cli_options;
  return absl::StrCat(audit.facts.scenario.rules.starts_with("redis") ? "redis-cli" : "valkey-cli",
                      options.empty() ? "" : " ", options);
}

std::string CommandOf(const Audit& audit, const Move& move) {
  std::string_view host = audit.today.singles[move.node].name;
  const std::string_view port = host.substr(host.rfind(':') + 1);
  host.remove_suffix(port.size() + 1);
  if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
  const std::string cli = absl::StrCat(CliOf(audit), " -h ", ShellWord(host), " -p ", ToAbsl(port));
  if (move.is_failover()) return cli + " cluster failover";
  const NodesConfNode& primary =
      audit.facts.scenario.layout->nodes[audit.today.nodes[move.primary].line];
  return cli + " cluster replicate " + ShellWord(primary.name.view());
}

// Returns "from zone a to zone b", or the same about hosts.
std::string RouteOf(const Placement& placement, const Move& move) {
  for (const Level level : {Level::kZone, Level::kHost}) {
    if (placement.domains(level).empty()) continue;
    const std::string& from =
        placement.domains(level)[placement.DomainOf(move.primary, level)].name;
    const std::string& to = placement.domains(level)[placement.DomainOf(move.node, level)].name;
    const std::string noun(LevelName(level));
    if (from != to) return absl::StrCat(" from ", noun, " ", from, " to ", noun, " ", to);
  }
  return "";
}

Advice StepAdvice(const Audit& audit, const Step& step) {
  const Move& move = step.front();
  Advice advice;
  advice.moves_nodes = true;
  for (const Move& one : step) advice.commands.push_back(CommandOf(audit, one));
  if (move.is_failover()) {
    advice.title =
        absl::StrCat("Move the primary of shard ", move.to_shard, RouteOf(audit.today, move));
    advice.note = "Writes to the shard pause briefly. Wait until ROLE on that node says master.";
  } else if (step.size() == 1) {
    advice.title =
        absl::StrCat("Move a replica from shard ", move.from_shard, " to shard ", move.to_shard);
    advice.note = "It needs a full sync. Wait until its INFO says master_link_status:up.";
  } else {
    advice.title =
        absl::StrCat("Swap two replicas of shards ", move.from_shard, " and ", move.to_shard);
    advice.note =
        "Send both together, then wait until INFO on both says master_link_status:up. Until their "
        "full syncs end, both shards have one copy less.";
  }
  return advice;
}

Advice SettingAdvice(const Audit& audit, const Setting& setting) {
  constexpr std::pair<const char*, const char*> kTexts[] = {
      {"Change the node timeout", "Failovers begin after about this time."},
      {"Turn on the append-only file",
       "It costs disk writes. Or delay every restart until a replica has taken over."},
      {"Keep serving the other shards while one is down",
       "Only if the application can work with a part of its keys."},
      {"Let stale replicas be elected", "A shard then prefers old data to staying down."},
      {"Let the output buffer hold the writes of a full sync",
       "Each replica can then cost its primary this much memory."}};
  const auto& [title, note] = kTexts[static_cast<size_t>(setting.kind)];
  const auto up = std::ranges::find(audit.today.nodes, true, &PlacedNode::up);
  const std::string& entry =
      audit.today.singles[static_cast<size_t>(up - audit.today.nodes.begin())].name;
  return {title,
          {absl::StrCat(CliOf(audit), " --cluster call ", ShellWord(entry), " config set ",
                        setting.directive(), " ", ShellWord(setting.text()))},
          note};
}

std::string PrimariesText(size_t count) {
  return absl::StrCat(count, count == 1 ? " primary" : " primaries");
}

std::string AdditionOf(const Audit& audit, const Shortfall& shortfall) {
  const std::string noun(LevelName(shortfall.level));
  const std::vector<Domain>& domains = audit.after.domains(shortfall.level);
  switch (shortfall.kind) {
    case Shortfall::Kind::kReplicas:
      return absl::StrCat(
          "Add a replica that can be elected to ", shortfall.shards.size() > 1 ? "each of " : "",
          ShardsText(shortfall.shards),
          shortfall.level == Level::kNode ? "" : ", outside the " + noun + " of its primary", ".");
    case Shortfall::Kind::kShards:
      return "Add " + Plural(shortfall.primaries, "shard") +
             ": a failover needs the votes of a majority of primaries, and so at least three.";
    case Shortfall::Kind::kElsewhere:
      return absl::StrCat("Add a replica outside ", noun, " ", domains[shortfall.domain].name,
                          " to ", shortfall.primaries,
                          " of the shards whose primary is there, in a ", noun,
                          " with few primaries, and fail over to it.");
    case Shortfall::Kind::kDomains:
      break;
  }
  const size_t spare = audit.after.SpareVoters();
  const size_t more = (shortfall.primaries + spare - 1) / spare;
  return absl::StrCat(
      "Add ", Plural(more, noun), " and move at least ", PrimariesText(shortfall.primaries),
      " there", domains.size() >= 3 ? ", or add a shard" : "", ". A majority survives only if no ",
      noun, " holds more than ", spare, " of the ", PrimariesText(audit.after.voters),
      ", which is impossible with ", Plural(domains.size(), noun), ". Then run the audit again.");
}

}  // namespace

std::vector<Advice> AdviceOf(const Audit& audit) {
  std::vector<Advice> advice;
  for (const Step& step : audit.steps) advice.push_back(StepAdvice(audit, step));
  for (const Setting& setting : audit.settings) {
    // The full syncs of the steps need the larger buffer.
    const bool first = setting.kind == Setting::Kind::kReplicaBuffer;
    advice.insert(first ? advice.begin() : advice.end(), SettingAdvice(audit, setting));
  }
  return advice;
}

std::vector<std::string> AdditionsOf(const Audit& audit) {
  std::vector<std::string> additions;
  for (const Shortfall& shortfall : audit.shortfalls) {
    additions.push_back(AdditionOf(audit, shortfall));
  }
  return additions;
}

std::string TimeoutText(const Audit& audit) {
  if (!audit.timeout_search) return "";
  const TimeoutSearch& search = *audit.timeout_search;
  const std::string pauses =
      absl::StrCat(search.pauses, " pauses of ", FormatDuration(search.pause));
  if (!search.lowest) return "No node timeout that was tried survived " + pauses + ".";
  std::string text =
      absl::StrCat("Use ", FormatDuration(search.advised), ". No primary failed in ", pauses,
                   " with a node timeout of ", FormatDuration(*search.lowest), " or more");
  const auto lower =
      std::ranges::find_if(search.candidates.rbegin(), search.candidates.rend(),
                           [](const TimeoutSearch::Candidate& one) { return one.failures > 0; });
  if (lower != search.candidates.rend()) {
    absl::StrAppend(&text, ", and ", lower->failures, " did with ",
                    FormatDuration(lower->node_timeout));
  }
  text += search.advised == *search.lowest ? "." : "; the rest is margin.";
  const auto primary = std::ranges::find_if(audit.findings, [](const Finding& finding) {
    return finding.event == Event::kLoss && finding.after && finding.today.outage > Duration{} &&
           finding.after->outage > Duration{};
  });
  if (primary == audit.findings.end()) return text;
  return absl::StrCat(text, " An outage that lasts ", RoundedLength(primary->today.outage),
                      " today then lasts ", RoundedLength(primary->after->outage), ".");
}

}  // namespace gossamer::sim::audit
