#include "tools/fidelity/measured.h"

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <utility>

#include "absl/status/status.h"
#include "core/base/rng.h"
#include "core/base/strings.h"
#include "core/cluster/settings/rules.h"

namespace gossamer::tool {
namespace {

// Victims stay away for so many timeouts and 1 s, which is until they are replaced, as in the
// measured clusters. Where kManyVictims primaries or more are hit, there is time for a second
// election too, because a third of such runs had one.
constexpr int64_t kTimeoutsAway = 2;
constexpr int64_t kTimeoutsAwayRetried = 7;
constexpr size_t kManyVictims = 4;
constexpr size_t kColumns = 6 + kFigures.size();
constexpr uint64_t kMaxMs = 1'000'000;

struct Line {
  MeasuredRow row;  // without runs
  int64_t util_percent = 0;
  Figures figures{};
};

bool ParseLine(std::string_view text, Line* line) {
  const std::vector<std::string_view> cells = SplitWords(text, ",");
  if (cells.size() != kColumns) return false;
  line->row.server = std::string(cells[0]);
  line->row.kind = std::string(cells[3]);
  std::vector<std::pair<size_t, int64_t*>> numbers = {{1, &line->row.nodes},
                                                      {2, &line->row.timeout_ms},
                                                      {4, &line->row.victims},
                                                      {5, &line->util_percent}};
  for (size_t i = 0; i < kFigures.size(); ++i) {
    if (cells[6 + i] != "-") numbers.emplace_back(6 + i, &line->figures[i].emplace());
  }
  for (const auto& [cell, number] : numbers) {
    uint64_t value = 0;
    if (!ParseU64(cells[cell], &value) || value > kMaxMs) return false;
    *number = static_cast<int64_t>(value);
  }
  const MeasuredRow& row = line->row;
  return RulesOfServer(row.server) && std::count(kKinds.begin(), kKinds.end(), row.kind) == 1 &&
         row.nodes >= 4 && row.nodes <= 10000 && row.timeout_ms > 0 && row.victims > 0 &&
         row.victims < row.nodes / 2;
}

MeasuredRow* RowOf(const MeasuredRow& key, std::vector<MeasuredRow>* rows) {
  const auto found = std::find_if(rows->begin(), rows->end(), [&](const MeasuredRow& row) {
    return row.server == key.server && row.kind == key.kind && row.nodes == key.nodes &&
           row.timeout_ms == key.timeout_ms && row.victims == key.victims;
  });
  return found == rows->end() ? &rows->emplace_back(key) : &*found;
}

std::string ErrorAt(const std::string& path, int number, const std::string& what) {
  return path + ":" + std::to_string(number) + ": " + what;
}

// Returns the time from the return of the last victims to the next fault. In 609 pairs of
// successive runs the next signal came after "all nodes ok" by 0.4 to 0.5 s and, evenly spread,
// another 0.2 to 0.75 T. The victims returned during the first of these times. Nobody wrote down
// when; 0.1 s before its end is an estimate. SOURCE: tests/fidelity/runs.csv.
Duration LeadOf(Duration timeout, Rng* rng) {
  return Millis(100) + Micros(rng->Between(timeout.us / 5, timeout.us * 3 / 4));
}

// Adds a fault that hits the primaries of `shards`, and the return of these victims. Returns the
// time at which they return.
Duration AddFault(const std::string& kind, std::vector<int64_t> shards, Duration timeout,
                  Duration at, sim::Scenario* scenario) {
  const int64_t timeouts = shards.size() < kManyVictims ? kTimeoutsAway : kTimeoutsAwayRetried;
  const Duration away = timeout * timeouts + Seconds(1);
  sim::TimelineItem fault;
  fault.at = at;
  fault.fault = kind == "stop" ? sim::FaultKind::kPause : sim::FaultKind::kKill;
  fault.target.role = sim::Target::Role::kPrimary;
  fault.target.shards = std::move(shards);
  fault.text = kind;
  if (kind == "stop") fault.length = away;
  scenario->timeline.push_back(std::move(fault));
  if (kind == "stop") return at + away;
  sim::TimelineItem restart;
  restart.at = at + away;
  restart.is_fault = false;
  restart.action = sim::ActionKind::kRestart;
  restart.target.killed = true;
  restart.text = "restart";
  scenario->timeline.push_back(std::move(restart));
  return at + away;
}

}  // namespace

std::optional<std::string_view> RulesOfServer(std::string_view server) {
  const std::string_view name = server == "valkey"   ? std::string_view("valkey-8.0")
                                : server == "redis7" ? std::string_view("redis-7")
                                                     : server;
  const std::optional<Rules> rules = FindRules(name);
  return rules ? std::optional(rules->name) : std::nullopt;
}

std::string Rounded(double value, int decimals) {
  char text[32];
  std::snprintf(text, sizeof(text), "%.*f", decimals, value);
  return text;
}

void SetMachine(std::string_view server, int64_t nodes, int64_t timeout_ms,
                sim::Scenario* scenario) {
  scenario->rules = std::string(*RulesOfServer(server));
  if (scenario->cpu.preset != "none") {
    scenario->cpu.cores_per_machine = 2;
    scenario->cpu.nodes_per_machine = static_cast<uint32_t>(nodes);
    scenario->cpu.shared_cache = false;  // the virtual machines show no cache
  }
  scenario->shards = nodes / 2;
  scenario->replicas_per_shard = 1;
  scenario->config["cluster-node-timeout"] = std::to_string(timeout_ms);
  scenario->config["cluster-allow-replica-migration"] = "no";
  scenario->latency.quantiles = {{500000, Micros(50)}};
  // The measured clusters had their data directories in memory, where an fsync takes little time.
  scenario->fsync = Micros(20);
}

absl::StatusOr<std::vector<MeasuredRow>> ReadMeasured(const std::string& path) {
  std::ifstream in(path);
  if (!in) return absl::InvalidArgumentError("cannot read " + path);
  std::vector<MeasuredRow> rows;
  std::string text;
  for (int number = 1; std::getline(in, text); ++number) {
    if (text.empty() || text.front() == '#') continue;
    Line line;
    if (!ParseLine(text, &line)) {
      return absl::InvalidArgumentError(ErrorAt(path, number, "not a measured run: " + text));
    }
    MeasuredRow* const row = RowOf(line.row, &rows);
    const bool saturated = line.util_percent >= kSaturatedPercent;
    (saturated ? row->saturated : row->runs).Add(line.figures, line.util_percent);
  }
  return rows;
}

MeasuredCluster ClusterOf(const MeasuredRow& row) {
  return {row.server, row.nodes, row.timeout_ms,
          row.kind == "multi" ? row.victims : (row.nodes + 9) / 10};
}

sim::Scenario SeriesOf(const MeasuredCluster& cluster, const sim::CpuSpec& cpu, uint64_t seed) {
  sim::Scenario scenario;
  scenario.name = cluster.server + "-" + std::to_string(cluster.nodes) + "-" +
                  std::to_string(cluster.timeout_ms);
  scenario.cpu = cpu;
  SetMachine(cluster.server, cluster.nodes, cluster.timeout_ms, &scenario);
  const Duration timeout = Millis(cluster.timeout_ms);
  const int64_t shards = cluster.nodes / 2;
  Rng when(seed, "injection");
  Duration at = Seconds(10) + timeout * 2 + Micros(when.Between(0, 2 * timeout.us));
  int64_t next = 0;
  for (int64_t fault = 0; fault < kTurns * static_cast<int64_t>(kKinds.size()); ++fault) {
    const std::string kind(kKinds[static_cast<size_t>(fault) % kKinds.size()]);
    std::vector<int64_t> hit(static_cast<size_t>(kind == "multi" ? cluster.multi_victims : 1));
    for (int64_t& shard : hit) shard = next++ % shards;
    at = AddFault(kind, std::move(hit), timeout, at, &scenario) + LeadOf(timeout, &when);
  }
  scenario.duration = at;
  return scenario;
}

}  // namespace gossamer::tool
