#include "sim/sweep/sweep_line.h"

#include "absl/strings/str_format.h"
#include "core/base/hash.h"
#include "sim/measure/outcome.h"
#include "sim/report/json/json_fields.h"
#include "sim/sweep/definitions.h"
#include "sim/sweep/json_field.h"
#include "sim/sweep/run_figures.h"

namespace gossamer::tool {
namespace {

using Json = nlohmann::ordered_json;

// Returns the figure as a number, without decimals if it is whole, or null when it has no value.
Json NumberJson(const FigureInfo& info, const FigureValues& figures) {
  const auto found = figures.find(info.key);
  if (found == figures.end()) return nullptr;
  const int64_t value = found->second;
  if (info.unit == FigureUnit::kMicros) return value;
  if (value % kMillionths == 0) return value / kMillionths;
  return static_cast<double>(value) / kMillionthsPerUnit;
}

bool ReadFigures(const Json& json, SweepLine* line) {
  for (const FigureInfo& info : FigureInfos()) {
    const auto found = json.find(info.key);
    if (found == json.end()) continue;
    if (found->is_null()) {
      line->null_figures.insert(info.key);
      continue;
    }
    if (!found->is_number()) return false;
    const auto value = FigureValueOf(info.key, found->get<double>());
    if (!value) return false;
    line->figures[info.key] = *value;
  }
  return true;
}

void MarkFields(const ShardMark& mark, sim::JsonFields& out) {
  out.Add("number", mark.shard.number, "number of this shard, from 1");
  out.Add("of", mark.shard.of, "total number of shards");
  out.Add("plan", mark.plan, "hash of the set of runs in the whole sweep");
  if (out.Optional(mark.until.empty())) out.Add("runs", mark.runs, "runs in the whole sweep");
  if (!out.Optional(!mark.until.empty())) return;
  out.Add("until", mark.until, "stopping rule of each cell (--until)");
  out.Add("min_seeds", mark.min_seeds, "minimum number of seeds per cell");
}

// Returns nothing when the JSON is no mark.
std::optional<ShardMark> ReadMark(const Json& json) {
  ShardMark mark;
  const bool good = json.is_object() && ReadField(json, "number", &mark.shard.number) &&
                    ReadField(json, "of", &mark.shard.of) && ReadField(json, "plan", &mark.plan) &&
                    mark.shard.IsValid();
  if (!good) return std::nullopt;
  ReadField(json, "runs", &mark.runs);
  ReadField(json, "until", &mark.until);
  ReadField(json, "min_seeds", &mark.min_seeds);
  return mark;
}

void FigureFields(const SweepLine& line, sim::JsonFields& out) {
  for (const FigureInfo& info : FigureInfos()) {
    const bool whole = info.unit == FigureUnit::kMicros || info.unit == FigureUnit::kCount;
    // A line that is written again must not gain a null for a figure that its release lacked.
    const bool is_known = line.null_figures.empty() || line.null_figures.contains(info.key) ||
                          line.figures.contains(info.key);
    if (info.optional && !out.Optional(is_known)) continue;
    out.Add(info.key, NumberJson(info, line.figures), info.about,
            {{"type", {whole ? "integer" : "number", "null"}}});
  }
}

void LineFields(const SweepLine& line, sim::JsonFields& out) {
  Json cell = Json::object();
  for (const auto& [axis, label] : line.cell) cell[axis] = label;
  out.Add("schema_version", kSweepSchemaVersion, "format version",
          {{"const", kSweepSchemaVersion}});
  out.Add("sweep", line.sweep, "name of the scenario");
  out.Add("cell", cell, "label on each axis; empty without a matrix",
          {{"type", "object"}, {"additionalProperties", FormSchema(sim::Form::kText)}});
  out.Add("cell_index", line.cell_index, "position of the cell in the matrix, from 0");
  out.Add("seed", line.seed, "seed of all random choices");
  out.Add("hash", line.hash, "hash of the run's inputs, except the seed");
  out.Add("build", line.build, "build ID of the simulator");
  out.Add("digest", line.digest, "digest of the run");
  out.Add("verdict", line.verdict, "result of the run",
          {{"enum", {"pass", "fail", "inconclusive"}}});
  out.Add("nodes", line.nodes, "nodes in the cluster", FormSchema(sim::Form::kCount));
  out.Add("virtual_us", line.virtual_us, "simulated time");
  out.Add("wall_us", line.wall_us, "wall-clock time");
  out.Object("figures", line, "null if a figure does not apply or did not occur", FigureFields);
  if (out.Optional(!line.unserved_shards.empty())) {
    out.Add("unserved_shards", line.unserved_shards, "shards that are not served at the end",
            sim::ListOf(FormSchema(sim::Form::kCount)));
  }
  if (out.Optional(line.definitions.has_value())) {
    out.Add("definitions", Json(line.definitions.value_or(Definitions())),
            "number of the definition by which a figure was measured, if it is not 1",
            {{"type", "object"}, {"additionalProperties", FormSchema(sim::Form::kCount)}});
  }
  if (!out.Optional(line.mark.has_value())) return;
  out.Object("shard", line.mark.value_or(ShardMark()), "added by sweep --shard, removed by merge",
             MarkFields);
}

}  // namespace

std::string SweepHash(uint64_t cell_hash, const std::optional<std::string>& rules,
                      const std::optional<std::string>& cpu) {
  uint64_t hash = cell_hash;
  if (rules) hash = HashText("rules " + *rules, hash);
  if (cpu) hash = HashText("cpu " + *cpu, hash);
  return absl::StrFormat("%016x", hash);
}

SweepLine LineOf(const sim::RunReport& report, const std::string& hash) {
  SweepLine line;
  line.seed = report.seed;
  line.hash = hash;
  line.build = report.environment.build;
  line.digest = sim::DigestText(report.result.digest);
  line.verdict = sim::VerdictName(report.verdict);
  line.nodes = report.scenario.node_count();
  line.virtual_us = report.virtual_us();
  line.wall_us = report.environment.wall_us;
  line.figures = FiguresOf(report);
  line.definitions = CurrentDefinitions();
  line.unserved_shards = sim::OutcomeOf(report).unserved_shards;
  return line;
}

SweepLine LineOf(const sim::Study& study, size_t index, const std::string& hash,
                 const sim::RunReport& report) {
  SweepLine line = LineOf(report, hash);
  line.sweep = study.name;
  for (size_t a = 0; a < study.axes.size(); ++a) {
    line.cell.emplace_back(study.axes[a].name, study.cells[index].labels[a]);
  }
  line.cell_index = index;
  return line;
}

std::string WriteLine(const SweepLine& line) {
  const Json json = sim::JsonFields::Value([&](sim::JsonFields& out) { LineFields(line, out); });
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::optional<SweepLine> ReadLine(std::string_view text) {
  const Json json = Json::parse(text, nullptr, false);
  if (!json.is_object()) return std::nullopt;
  SweepLine line;
  int version = 0;
  const bool good =
      ReadField(json, "schema_version", &version) && version == kSweepSchemaVersion &&
      ReadField(json, "sweep", &line.sweep) && ReadField(json, "seed", &line.seed) &&
      ReadField(json, "hash", &line.hash) && ReadField(json, "build", &line.build) &&
      ReadField(json, "digest", &line.digest) && ReadField(json, "verdict", &line.verdict) &&
      ReadField(json, "nodes", &line.nodes) && ReadField(json, "virtual_us", &line.virtual_us) &&
      ReadField(json, "wall_us", &line.wall_us);
  // The index may be missing, as older files have none.
  ReadField(json, "cell_index", &line.cell_index);
  const auto cell = json.find("cell");
  const auto figures = json.find("figures");
  if (!good || cell == json.end() || !cell->is_object() || figures == json.end() ||
      !figures->is_object() || !ReadFigures(*figures, &line)) {
    return std::nullopt;
  }
  for (const auto& [axis, label] : cell->items()) {
    if (!label.is_string()) return std::nullopt;
    line.cell.emplace_back(axis, label.get<std::string>());
  }
  if (!ReadShards(json, &line.unserved_shards) || !ReadDefinitions(json, &line.definitions))
    return std::nullopt;
  if (const auto mark = json.find("shard"); mark != json.end()) {
    line.mark = ReadMark(*mark);
    if (!line.mark) return std::nullopt;
  }
  return line;
}

Json SweepSchema() {
  Json definitions;
  const Json schema =
      sim::JsonFields::Schema([](sim::JsonFields& out) { LineFields({}, out); }, &definitions);
  return sim::SchemaDocument("A line of gossamer-sim sweep", "The result of one run.", schema,
                             definitions);
}

}  // namespace gossamer::tool
