#include "sim/scenario/generate/scenario_text.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/load/keys.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/load/study.h"
#include "tests/source_dir.h"

namespace gossamer::sim {
namespace {

namespace fs = std::filesystem;

Scenario Reloaded(const Scenario& scenario) {
  const std::string text = ScenarioText(scenario);
  std::vector<Diagnostic> diagnostics;
  std::optional<Scenario> loaded = LoadScenario(text, scenario.file, &diagnostics);
  EXPECT_TRUE(loaded.has_value()) << Render(diagnostics) << text;
  if (!loaded) return {};
  loaded->cell = scenario.cell;
  return *std::move(loaded);
}

// Compares layouts by their content, wherever they have come from. The limits of an application
// follow the default limits when the loader adds them, but precede them when the file has them.
bool SaysTheSame(Scenario a, Scenario b) {
  std::ranges::stable_partition(a.expect, &Expectation::is_default_limit);
  std::ranges::stable_partition(b.expect, &Expectation::is_default_limit);
  if (a.layout != nullptr && b.layout != nullptr && *a.layout == *b.layout) a.layout = b.layout;
  a.nodes_conf_file = b.nodes_conf_file;
  return a == b;
}

TEST(ScenarioTextTest, EveryCellOfTheLibraryIsReadBackAsItself) {
  const fs::path root = fs::path(GOSSAMER_SOURCE_DIR) / "scenarios";
  const TextReader read = [](const std::string& path) -> std::optional<std::string> {
    std::ifstream in(path, std::ios::binary);
    return std::string(std::istreambuf_iterator<char>(in), {});
  };
  size_t cells = 0;
  for (const auto& entry : fs::recursive_directory_iterator(root)) {
    if (entry.path().extension() != ".yaml") continue;
    std::vector<Diagnostic> diagnostics;
    const std::optional<Study> study =
        LoadStudy(*read(entry.path()), entry.path().string(), &diagnostics, read);
    ASSERT_TRUE(study.has_value()) << Render(diagnostics);
    for (const StudyCell& cell : study->cells) {
      EXPECT_TRUE(SaysTheSame(Reloaded(cell.scenario), cell.scenario))
          << entry.path() << "\n"
          << ScenarioText(cell.scenario);
      ++cells;
    }
  }
  EXPECT_GT(cells, 100u);
}

using Entries = std::map<std::string, std::string>;

// A Place is a valid scenario with a map of one section, in which the test tries each key. Add one
// for a key that needs other keys beside it.
struct Place {
  Section section;
  std::string scenario;  // '@' stands for the map
  Entries entries;
  std::vector<std::string_view> keys = SchemaSection(section).KeyNames();
};

constexpr char kLayout[] =
    "0123456789abcdef0123456789abcdef01234567 10.0.0.1:6379@16379 master - 0 0 1 connected 0-16383";

std::string MapOf(const Entries& entries) {
  const auto entry = [](const auto& one) { return absl::StrCat(one.first, ": ", one.second); };
  return absl::StrCat("{", JoinedOf(entries, entry), "}");
}

std::string With(const char* keys) { return absl::StrCat("{version: 2, name: x, ", keys, "}"); }

std::vector<Place> PlacesOfItems() {
  using enum Section;
  const std::string item = With("timeline: [@]");
  const std::string item_with_keys = With("workload: {}, timeline: [@]");
  return {
      {kTimelineItem,
       item,
       {{"at", "[40s, 50s]"},
        {"when", "promoted"},
        {"fault", "kill"},
        {"target", "{node: 0}"},
        {"for", "1s"}}},
      {kTimelineItem,
       item,
       {{"at", "40s"},
        {"every", "1s"},
        {"times", "5"},
        {"fault", "loss"},
        {"probability", "1%"},
        {"burst", "1s"},
        {"between", "[{node: 0}, {node: 1}]"}}},
      {kTimelineItem,
       item,
       {{"at", "40s"}, {"fault", "clock-skew"}, {"target", "{node: 0}"}, {"drift", "1ms"}}},
      {kTimelineItem,
       item_with_keys,
       {{"at", "40s"}, {"action", "restart"}, {"target", "{node: 0}"}, {"restore", "data"}}},
      {kTimelineItem, item, {{"at", "40s"}, {"action", "reset"}, {"target", "{node: 0}"}}},
  };
}

std::vector<Place> FixedPlaces() {
  using enum Section;
  const std::string expectation = With("app: {}, expect: [@]");
  std::vector<Place> places = {
      {kScenario, "@", {{"version", "1"}, {"name", "x"}}},
      {kScenario, "@", {{"version", "2"}, {"name", "x"}}},
      {kRules, With("rules: @"), {{"base", "valkey-8.1"}}},
      {kCpu, With("cpu: @"), {{"preset", "redis-7"}, {"cores_per_machine", "4"}}},
      {kCluster, With("cluster: @"), {{"shards", "4"}}},
      {kStart, With("cluster: {start: @}"), {{"nodes_conf", "own.conf"}}},
      {kStart, With("cluster: {start: @}"), {{"cluster_nodes", kLayout}}},
      {kNodeOverride,
       With("cluster: {nodes: [@]}"),
       {{"target", "{node: 4}"}, {"rules", "redis-7.0"}}},
      {kNetwork, With("app: {}, network: @"), {{"loss", "1%"}}},
      {kBetweenZones, With("network: {between_zones: @}"), {{"latency", "1ms"}}},
      {kDisk, With("disk: @"), {{"fsync", "2ms"}}},
      {kReplication, With("replication: @"), {{"lag", "2ms"}}},
      {kData, With("data: @"), {{"size_per_shard", "1GB"}}},
      {kWorkload, With("workload: @"), {{"clients", "4"}}},
      {kWorkload, With("workload: @"), {{"clients", "0"}}},
      {kWorkload, With("workload: @"), {{"library", "lettuce"}}},
      {kMixed, With("workload: {mixed: @}"), {{"clients", "4"}}},
      {kTarget,
       With("cluster: {zones: [a, b], hosts: [a, b]}, timeline: [{at: [40s, 50s], when: promoted, "
            "fault: kill, target: @}]"),
       {{"role", "replica"}}},
      {kTarget, With("timeline: [{at: 40s, fault: kill, target: @}]"), {{"count", "2"}}},
      {kTarget,
       With("sentinel: {}, timeline: [{at: 40s, fault: partition, target: @}]"),
       {{"node", "0"}}},
      {kExpectation, expectation, {{"state", "covered"}, {"by", "50s"}}},
      {kExpectation, expectation, {{"state", "covered"}, {"within", "1s"}, {"after", "1s"}}},
      {kExpectation, expectation, {{"event", "promoted"}}},
      {kExpectation, expectation, {{"metric", "fail.p50"}, {"max", "9s"}}},
      {kExpectation, expectation, {{"invariant", "all"}}},
      {kExpectation, expectation, {{"output", "x"}}},
      {kApp, With("app: @"), {{"restart", "always"}}},
      {kHttp, With("app: {http: @}"), {{"port", "80"}}},
      {kSentinel, With("sentinel: @"), {{"replicas", "3"}}},
      {kSentinelConfig, With("sentinel: {config: @}"), {{"parallel-syncs", "4"}}},
      {kStandalone, With("standalone: @"), {{"replicas", "3"}}},
      {kEndpoint, With("standalone: {endpoint: @}"), {{"dns_ttl", "1s"}}},
  };
  for (const Place& place : PlacesOfItems()) places.push_back(place);
  return places;
}

// Returns values of the row's type. The loader may refuse some of them.
std::vector<std::string> ValuesToTry(const KeyInfo& row) {
  using enum ValueType;
  static const std::map<ValueType, std::vector<std::string>> kOfType = {
      {kText,
       {"PING", R"("a: b, 'c' #d")", "other.conf",
        absl::StrReplaceAll(kLayout, {{":6379", ":7000"}})}},
      {kMetric, {"fail.p99"}},
      {kSeed, {"7"}},
      {kBoolean, {"true", "false"}},
      {kDuration, {"7s", "7ms", "0s"}},
      {kOffset, {"-7ms"}},
      {kMoment, {"7s", "end"}},
      {kMoments, {"47s", "[41s, 47s]"}},
      {kShare, {"7%", "100%"}},
      {kRate, {"7MB/s", "7Mbit"}},
      {kFactor, {"1.5", "0.07"}},
      {kLatency, {"7ms", "[1ms, 7ms]", "{p50: 1ms, p99.9: 7ms}"}},
      {kNumbers, {"1", "[0-1, 3]"}},
      {kNodes, {"1", "[0-1, 3]"}},
      {kNames, {"a", "[a, b]"}},
      {kBound, {"7", "7s"}},
      {kConfig, {"{cluster-node-timeout: 7s, cluster-require-full-coverage: false}", "{}"}},
      {kZones, {"a", "[a, b]"}},
      {kDirectives, {"{maxmemory: 7mb}", "{}"}},
      {kHosts, {"4", "[a, b]"}},
      {kSize, {"7MB", "0B"}},
      {kTexts, {"/a", "['A: b', 'C: d']"}},
  };
  std::vector<std::string> values;
  if (kOfType.contains(row.type)) values = kOfType.at(row.type);
  if (row.type == kInteger)
    values = {absl::StrCat(row.min), absl::StrCat(row.min + 1), absl::StrCat(row.max)};
  if (row.words != nullptr) {
    for (const std::string_view word : row.words()) values.emplace_back(word);
  }
  if (row.child == Section::kNone) return values;
  for (const Place& place : FixedPlaces()) {
    if (place.section != row.child) continue;
    const std::string map = MapOf(place.entries);
    values.push_back(row.type == kSections ? absl::StrCat("[", map, ", ", map, "]") : map);
  }
  return values;
}

// Returns an item of each kind, with the keys that it needs.
std::vector<Place> PlacesOfKinds(const char* key, std::span<const KindInfo> kinds) {
  std::vector<Place> places;
  for (const KindInfo& kind : kinds) {
    Entries entries = {{"at", "40s"}, {key, std::string(kind.word)}};
    for (const std::string_view needed : KeysOf(kind)) {
      const bool is_required = std::ranges::contains(SplitWords(kind.required), needed);
      if (needed == "target" || (needed == "to" && is_required)) {
        entries[std::string(needed)] = "{node: 2}";
      } else if (needed == "damage") {
        entries["damage"] = "truncate";
      } else if (is_required || needed == "for" || needed == "offset" || needed == "until") {
        entries[std::string(needed)] =
            needed == "until" ? "running"
                              : ValuesToTry(*SchemaSection(Section::kTimelineItem).Find(needed))[0];
      }
    }
    places.push_back({Section::kTimelineItem, "{version: 2, name: x, workload: {}, timeline: [@]}",
                      entries, KeysOf(kind)});
  }
  return places;
}

std::optional<Scenario> LoadedAt(const Place& place, const Entries& entries,
                                 std::vector<Diagnostic>* diagnostics) {
  const TextReader read = [](const std::string& path) -> std::optional<std::string> {
    return absl::StrReplaceAll(kLayout,
                               {{":6379", path.ends_with("own.conf") ? ":7001" : ":7002"}});
  };
  return LoadScenario(absl::StrReplaceAll(place.scenario, {{"@", MapOf(entries)}}), "x.yaml",
                      diagnostics, read);
}

// Checks that each value that the loader takes is read back, and notes the keys that had an effect.
void TryKeys(const Place& place, std::set<const KeyInfo*>* effective) {
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> usual = LoadedAt(place, place.entries, &diagnostics);
  ASSERT_TRUE(usual.has_value()) << Render(diagnostics);
  for (const std::string_view key : place.keys) {
    const KeyInfo* row = SchemaSection(place.section).Find(key);
    for (const std::string& value : ValuesToTry(*row)) {
      Entries entries = place.entries;
      entries[std::string(key)] = value;
      const std::optional<Scenario> loaded = LoadedAt(place, entries, &diagnostics);
      if (!loaded) continue;
      SCOPED_TRACE(absl::StrCat(place.scenario, " with ", MapOf(entries)));
      EXPECT_TRUE(SaysTheSame(Reloaded(*loaded), *loaded)) << ScenarioText(*loaded);
      if (!SaysTheSame(*loaded, *usual)) effective->insert(row);
    }
  }
}

TEST(ScenarioTextTest, EveryKeyChangesAScenarioAndIsReadBack) {
  std::set<const KeyInfo*> effective;
  for (const Place& place : FixedPlaces()) TryKeys(place, &effective);
  for (const Place& place : PlacesOfKinds("fault", FaultKinds())) TryKeys(place, &effective);
  for (const Place& place : PlacesOfKinds("action", ActionKinds())) TryKeys(place, &effective);
  // Three keys belong to a study, and `all: true` is what a target means anyway.
  const std::set<std::string_view> without_effect = {"seeds", "matrix", "exclude", "all"};
  for (size_t i = 0; i < kSectionCount; ++i) {
    const SectionInfo& section = SchemaSection(static_cast<Section>(i));
    for (const KeyInfo& row : section.keys) {
      EXPECT_NE(effective.contains(&row), without_effect.contains(row.key))
          << section.name << ": " << row.key;
    }
  }
}

TEST(ScenarioTextTest, ACustomLayoutRoundTrips) {
  const std::string text = R"(
version: 1
name: "own: cluster # 1"
cluster:
  start:
    cluster_nodes: |
      0123456789abcdef0123456789abcdef01234567 10.0.0.1:6379@16379 master - 0 0 1 connected 0-16383
      1123456789abcdef0123456789abcdef01234567 10.0.0.2:6379@16379 slave 0123456789abcdef0123456789abcdef01234567 0 0 1 connected
  zones: {a: 10.0.0.1, b: 10.0.0.2}
timeline:
  - {at: 60s, fault: kill, target: {zone: b}}
)";
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadScenario(text, "own.yaml", &diagnostics);
  ASSERT_TRUE(scenario.has_value()) << Render(diagnostics);
  const Scenario again = Reloaded(*scenario);
  EXPECT_EQ(again.name, "own: cluster # 1");
  EXPECT_TRUE(*again.layout == *scenario->layout) << ScenarioText(*scenario);
  EXPECT_EQ(again.zones, scenario->zones);
  EXPECT_TRUE(again.timeline == scenario->timeline);
}

TEST(ScenarioTextTest, ControlCharactersAreReadBack) {
  std::vector<Diagnostic> diagnostics;
  std::optional<Scenario> scenario =
      LoadScenario("version: 1\nname: plain\n", "plain.yaml", &diagnostics);
  ASSERT_TRUE(scenario.has_value()) << Render(diagnostics);
  scenario->about = "two\nlines,\ta \"quote\", a \\ and \xc3\xa9";
  EXPECT_EQ(Reloaded(*scenario).about, scenario->about);
}

}  // namespace
}  // namespace gossamer::sim
