#include "tools/gossamer_sim/fuzz/fuzz_file.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "absl/status/status.h"
#include "core/base/utf8.h"
#include "core/base/words.h"
#include "core/cluster/settings/bugs.h"
#include "nlohmann/json.hpp"
#include "sim/measure/outcome_text.h"
#include "sim/sweep/json_field.h"

namespace gossamer::tool {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::string_view kBegin = "{\"schema_version\":1,\"campaign\":";
// Its lines do not name it.
constexpr int kFirstGenerator = 1;
constexpr size_t kPointDigits = 4;
// No campaign has more blocks, but for one without end.
constexpr uint64_t kMostBlocks = 1'000'000;
static_assert(sim::kCoveragePoints <= 1 << (4 * kPointDigits));

Json PlanJson(const FuzzPlan& plan) {
  Json bugs = Json::array();
  for (const Bug bug : plan.wishes.bugs) bugs.push_back(BugNames()[static_cast<size_t>(bug)]);
  Json json = {{"rules", plan.wishes.rules},         {"bugs", std::move(bugs)},
               {"beyond", plan.wishes.beyond},       {"fail_fast", plan.fail_fast},
               {"min_nodes", plan.wishes.min_nodes}, {"max_nodes", plan.wishes.max_nodes},
               {"block_seeds", plan.block_seeds},    {"first_seed", plan.first_seed}};
  json["data"] = plan.wishes.data_only;
  json["sync"] = plan.wishes.sync_only;
  if (plan.wishes.protocol_only) json["protocol"] = true;
  if (plan.wishes.procedures_only) json["procedures"] = true;
  if (plan.wishes.errors_only) json["errors"] = true;
  if (!plan.wishes.topology.empty()) json["topology"] = plan.wishes.topology;
  if (!plan.wishes.against.empty()) json["against"] = plan.wishes.against;
  if (!plan.programs.empty()) json.update({{"programs", plan.programs}, {"binary", plan.binary}});
  if (!plan.config_path.empty()) json["config"] = plan.config_path;
  if (!plan.diff_path.empty()) json["diff"] = plan.diff_path;
  if (!plan.base.empty()) json.update({{"base", plan.base}, {"base_binary", plan.base_binary}});
  if (!plan.application.empty())
    json.update({{"app", EscapeBytes(plan.application)}, {"app_files", plan.application_files}});
  if (!plan.application_settings.empty()) json["app_settings"] = plan.application_settings;
  if (plan.HasEnd()) json["last_seed"] = plan.last_seed;
  return json;
}

bool ReadPlan(const Json& json, FuzzPlan* plan) {
  const auto bugs = json.find("bugs");
  if (bugs == json.end() || !bugs->is_array()) return false;
  const std::vector<std::string_view> names = BugNames();
  for (const Json& bug : *bugs) {
    const auto name = bug.is_string()
                          ? std::find(names.begin(), names.end(), bug.get_ref<const std::string&>())
                          : names.end();
    if (name == names.end()) return false;
    plan->wishes.bugs.push_back(static_cast<Bug>(name - names.begin()));
  }
  ReadField(json, "data", &plan->wishes.data_only);
  ReadField(json, "sync", &plan->wishes.sync_only);
  ReadField(json, "protocol", &plan->wishes.protocol_only);
  ReadField(json, "procedures", &plan->wishes.procedures_only);
  ReadField(json, "errors", &plan->wishes.errors_only);
  ReadField(json, "topology", &plan->wishes.topology);
  ReadField(json, "against", &plan->wishes.against);
  ReadField(json, "programs", &plan->programs);
  ReadField(json, "binary", &plan->binary);
  ReadField(json, "config", &plan->config_path);
  ReadField(json, "diff", &plan->diff_path);
  ReadField(json, "base", &plan->base);
  ReadField(json, "base_binary", &plan->base_binary);
  ReadField(json, "app", &plan->application);
  ReadField(json, "app_files", &plan->application_files);
  ReadField(json, "app_settings", &plan->application_settings);
  ReadField(json, "last_seed", &plan->last_seed);
  return ReadField(json, "rules", &plan->wishes.rules) &&
         ReadField(json, "beyond", &plan->wishes.beyond) &&
         ReadField(json, "fail_fast", &plan->fail_fast) &&
         ReadField(json, "min_nodes", &plan->wishes.min_nodes) &&
         ReadField(json, "max_nodes", &plan->wishes.max_nodes) &&
         ReadField(json, "block_seeds", &plan->block_seeds) && plan->block_seeds > 0 &&
         ReadField(json, "first_seed", &plan->first_seed) && plan->first_seed <= plan->last_seed &&
         (!plan->HasEnd() || plan->blocks() <= kMostBlocks);
}

// Each point is a number of four hexadecimal digits.
std::string PointsText(const sim::CoverageSet& points) {
  constexpr char kDigits[] = "0123456789abcdef";
  std::string text;
  for (size_t point = 0; point < points.size(); ++point) {
    if (!points.test(point)) continue;
    for (const size_t shift : {12, 8, 4, 0}) text += kDigits[(point >> shift) & 15];
  }
  return text;
}

bool ReadPoints(const std::string& text, sim::CoverageSet* points) {
  if (text.size() % kPointDigits != 0) return false;
  for (const char* at = text.data(); at != text.data() + text.size(); at += kPointDigits) {
    size_t point = 0;
    const auto read = std::from_chars(at, at + kPointDigits, point, 16);
    if (read.ptr != at + kPointDigits || point >= points->size()) return false;
    points->set(point);
  }
  return true;
}

constexpr std::pair<const char*, uint64_t FuzzBlock::Coverage::*> kCoverageFields[] = {
    {"runs", &FuzzBlock::Coverage::runs},
    {"runs_inside", &FuzzBlock::Coverage::runs_inside},
    {"judged", &FuzzBlock::Coverage::judged},
    {"may_lose", &FuzzBlock::Coverage::may_lose},
    {"outside", &FuzzBlock::Coverage::outside}};

constexpr std::pair<const char*, std::map<std::string, uint64_t> FuzzBlock::*> kCountFields[] = {
    {"known_bugs", &FuzzBlock::known_bugs},
    {"inherited", &FuzzBlock::inherited},
    {"judged_on_base", &FuzzBlock::judged_on_base},
    {"new_observations", &FuzzBlock::new_observations},
    {"not_simulated", &FuzzBlock::not_simulated},
    {"needed_calls", &FuzzBlock::needed_calls},
    {"changed_lines", &FuzzBlock::changed_lines}};

Json ClassesJson(const FuzzBlock& block) {
  Json json = Json::object();
  for (size_t i = 0; i < sim::kClasses; ++i) {
    if (block.class_runs[i] > 0) json[std::string(sim::ClassName(i))] = block.class_runs[i];
  }
  return json;
}

Json RarePathsJson(const FuzzBlock& block) {
  Json json = Json::array();
  for (size_t i = 0; i < kCount<RarePath>; ++i) {
    if (block.rare_paths.test(i)) json.push_back(NameOf(static_cast<RarePath>(i)));
  }
  return json;
}

// Another build may have other paths.
void ReadRarePaths(const Json& json, FuzzBlock* block) {
  const auto names = json.find("rare_paths");
  if (names == json.end() || !names->is_array()) return;
  for (size_t i = 0; i < kCount<RarePath>; ++i) {
    const Json name = NameOf(static_cast<RarePath>(i));
    block->rare_paths.set(i, std::find(names->begin(), names->end(), name) != names->end());
  }
}

Json FindingsJson(const std::map<std::string, Finding>& findings) {
  Json json = Json::array();
  for (const auto& [kind, finding] : findings) {
    json.push_back({{"rule", finding.symptom.rule},
                    {"text", finding.symptom.text},
                    {"runs", finding.runs},
                    {"runs_before", finding.runs_before},
                    {"seed", finding.seed},
                    {"items", finding.items},
                    {"scenario", finding.scenario}});
    if (finding.damage) json.back()["damage"] = sim::WordsOf(finding.damage).key;
  }
  return json;
}

bool ReadFindings(const Json& json, std::map<std::string, Finding>* findings) {
  if (!json.is_array()) return false;
  for (const Json& one : json) {
    Finding finding;
    const bool good =
        one.is_object() && ReadField(one, "rule", &finding.symptom.rule) &&
        ReadField(one, "text", &finding.symptom.text) && ReadField(one, "runs", &finding.runs) &&
        ReadField(one, "runs_before", &finding.runs_before) &&
        ReadField(one, "seed", &finding.seed) && ReadField(one, "items", &finding.items) &&
        ReadField(one, "scenario", &finding.scenario);
    if (!good) return false;
    std::string damage;
    ReadField(one, "damage", &damage);
    for (size_t i = 0; i < kCount<sim::DamageKind>; ++i) {
      const auto kind = static_cast<sim::DamageKind>(i);
      if (damage == sim::WordsOf(kind).key) finding.damage = kind;
    }
    (*findings)[finding.symptom.Kind()] = std::move(finding);
  }
  return true;
}

void ReadCounts(const Json& json, const char* key, std::map<std::string, uint64_t>* counts) {
  const auto found = json.find(key);
  if (found == json.end() || !found->is_object()) return;
  for (const auto& item : found->items())
    ReadField(*found, item.key().c_str(), &(*counts)[item.key()]);
}

bool ReadBlock(const Json& json, FuzzBlock* block) {
  std::string points;
  const auto classes = json.find("class_runs");
  const auto findings = json.find("findings");
  if (classes == json.end() || !classes->is_object() || findings == json.end()) return false;
  for (size_t i = 0; i < sim::kClasses; ++i) {
    ReadField(*classes, std::string(sim::ClassName(i)).c_str(), &block->class_runs[i]);
  }
  ReadField(json, "both_failed", &block->both_failed);
  ReadRarePaths(json, block);
  ReadField(json, "counted_runs", &block->counted_runs);
  ReadCounts(json, "judged", &block->judged);
  for (const auto& [key, field] : kCountFields) ReadCounts(json, key, &(block->*field));
  std::map<std::string, uint64_t> coverage;
  ReadCounts(json, "fault_model", &coverage);
  for (const auto& [key, field] : kCoverageFields) block->fault_model.*field = coverage[key];
  return ReadField(json, "runs", &block->runs) &&
         ReadField(json, "virtual_us", &block->virtual_us) &&
         ReadField(json, "kept", &block->kept) && ReadField(json, "points", &points) &&
         ReadPoints(points, &block->points) && ReadFindings(*findings, &block->findings) &&
         ReadFindings(json.value("shared_findings", Json::array()), &block->shared_findings);
}

std::optional<FuzzLine> ReadFuzzLine(std::string_view text) {
  const Json json = Json::parse(text, nullptr, false);
  if (!json.is_object()) return std::nullopt;
  FuzzLine line;
  int version = 0;
  const auto plan = json.find("campaign");
  const bool good = ReadField(json, "schema_version", &version) && version == kFuzzSchemaVersion &&
                    plan != json.end() && plan->is_object() && ReadPlan(*plan, &line.plan) &&
                    ReadField(json, "build", &line.build) &&
                    ReadField(json, "block", &line.number) && ReadBlock(json, &line.block);
  line.generator = kFirstGenerator;
  ReadField(json, "generator", &line.generator);
  if (!good || line.number >= line.plan.blocks()) return std::nullopt;
  if (const auto shard = json.find("shard"); shard != json.end()) {
    line.shard = Shard{};
    if (!shard->is_object() || !ReadField(*shard, "number", &line.shard->number) ||
        !ReadField(*shard, "of", &line.shard->of) || !line.shard->IsValid()) {
      return std::nullopt;
    }
  }
  return line;
}

}  // namespace

std::string WriteFuzzLine(const FuzzLine& line) {
  Json json = {{"schema_version", kFuzzSchemaVersion},
               {"campaign", PlanJson(line.plan)},
               {"build", line.build}};
  if (line.generator != kFirstGenerator) json["generator"] = line.generator;
  if (line.shard) json["shard"] = {{"number", line.shard->number}, {"of", line.shard->of}};
  json.update({{"block", line.number},
               {"runs", line.block.runs},
               {"virtual_us", line.block.virtual_us},
               {"kept", line.block.kept},
               {"class_runs", ClassesJson(line.block)},
               {"findings", FindingsJson(line.block.findings)},
               {"points", PointsText(line.block.points)}});
  if (!line.plan.wishes.against.empty()) json["both_failed"] = line.block.both_failed;
  if (line.block.rare_paths.any()) json["rare_paths"] = RarePathsJson(line.block);
  for (const auto& [key, field] : kCountFields) {
    if (!(line.block.*field).empty()) json[key] = line.block.*field;
  }
  if (!line.block.shared_findings.empty())
    json["shared_findings"] = FindingsJson(line.block.shared_findings);
  if (line.block.counted_runs > 0) {
    json["judged"] = line.block.judged;
    json["counted_runs"] = line.block.counted_runs;
  }
  for (const auto& [key, field] : kCoverageFields) {
    if (line.block.fault_model.runs > 0) json["fault_model"][key] = line.block.fault_model.*field;
  }
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

bool IsFuzzText(std::string_view text) { return text.starts_with(kBegin); }

absl::StatusOr<FuzzFile> ReadFuzzText(std::string_view text, const std::string& path) {
  FuzzFile file;
  const size_t last = text.rfind('\n');
  file.whole_bytes = last == std::string_view::npos ? 0 : last + 1;
  file.torn = file.whole_bytes < text.size();
  if (!IsFuzzText(text) && !kBegin.starts_with(text)) {
    return absl::InvalidArgumentError(path + ":1: this is no file of a fuzz campaign");
  }
  text = text.substr(0, file.whole_bytes);
  while (!text.empty()) {
    const size_t end = text.find('\n');
    std::optional<FuzzLine> line = ReadFuzzLine(text.substr(0, end));
    if (!line) {
      return absl::InvalidArgumentError(path + ":" + std::to_string(file.lines.size() + 1) +
                                        ": this is no block of a fuzz campaign");
    }
    file.lines.push_back(*std::move(line));
    text.remove_prefix(end + 1);
  }
  return file;
}

std::string Difference(const FuzzPlan& plan, const FuzzPlan& expected) {
  const Json ours = PlanJson(plan);
  const Json theirs = PlanJson(expected);
  for (const char* key :
       {"programs",   "app",       "app_files",   "base",      "diff",      "rules",
        "bugs",       "beyond",    "data",        "sync",      "protocol",  "procedures",
        "errors",     "against",   "fail_fast",   "min_nodes", "max_nodes", "block_seeds",
        "first_seed", "last_seed", "app_settings"}) {
    Json absent = std::string_view(key) == "last_seed" ? "open" : "none";
    if (ours.value(key, theirs.value(key, absent)).is_boolean()) absent = false;
    const Json a = ours.value(key, absent);
    const Json b = theirs.value(key, absent);
    if (a != b) return std::string(key) + " " + a.dump() + ", not " + b.dump();
  }
  return "";
}

}  // namespace gossamer::tool
