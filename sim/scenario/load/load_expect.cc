#include <algorithm>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/expect/default_limits.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/load/keywords.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/schema/describe.h"
#include "sim/scenario/types/added_nodes.h"
#include "sim/scenario/types/moment_names.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

constexpr size_t kMaxExpectations = 200;

// Finds which of state, event, metric, invariant and output the entry has. Returns null unless it
// is exactly one.
const KindInfo* ReadKind(const MapReader& reader, Expectation* e) {
  const KindInfo* found = nullptr;
  for (const KindInfo& kind : ExpectKinds()) {
    if (!reader.Has(kind.word)) continue;
    if (found != nullptr) {
      ErrorAt(reader.sink(), reader.KeyNode(kind.word),
              "'" + std::string(kind.word) + "' beside '" + std::string(found->word) + "'",
              "an expectation is one of state, event, metric, invariant, output");
      return nullptr;
    }
    found = &kind;
    e->kind = static_cast<ExpectKind>(&kind - ExpectKinds().data());
  }
  if (found == nullptr) {
    ErrorAt(reader.sink(), reader.node(),
            "an expectation without state, event, metric, invariant or output");
  }
  return found;
}

// Reads the name after the key that gives the kind.
bool ReadName(const MapReader& reader, const KindInfo& kind, Expectation* e) {
  if (!reader.Read(kind.word, &e->name)) return false;
  if (e->kind == ExpectKind::kOutput &&
      (e->name.empty() || e->name.find('\n') != std::string::npos)) {
    ErrorAt(reader.sink(), *reader.Value("output"), "output must be a part of one line");
    return false;
  }
  if (e->kind != ExpectKind::kMetric) return true;
  const std::string typed = std::exchange(e->name, MetricNamed(NormalWord(e->name)));
  if (MetricUnitOf(e->name)) return true;
  std::vector<std::string> names = MetricNames();
  for (const MomentName& moment : MomentNames()) {
    for (const std::string_view other : moment.others()) {
      names.push_back(std::string(other) + ".max");
    }
  }
  std::string help = NearestHelp(typed, {names.begin(), names.end()});
  for (const MetricInfo& metric : Metrics()) {
    if (metric.sampled && metric.name == e->name) {
      help = "write " + e->name + " with a statistic: " + e->name +
             ".p99, or .min .p50 .p90 .max .count";
    }
  }
  ErrorAt(reader.sink(), *reader.Value("metric"), "unknown metric " + Quoted(typed),
          std::move(help));
  return false;
}

// Reads whom the entry is about; each kind has words of its own.
void ReadAbout(const MapReader& reader, const KindInfo& kind, Expectation* e) {
  const std::vector<std::string_view> words = SplitWords(kind.modes);
  if (!reader.Read("about", &e->about) || words.empty()) return;
  if (std::find(words.begin(), words.end(), e->about) == words.end()) {
    ErrorAt(reader.sink(), *reader.Value("about"),
            "about '" + e->about + "' does not belong to " + std::string(kind.word),
            "one of: " + Joined(words));
  } else if (e->about == "survivors" && e->name == "converged") {
    ErrorAt(reader.sink(), *reader.Value("about"), "converged applies only to live nodes",
            "remove 'about'");
  } else if (e->about == "survivors" && e->name == "served") {
    ErrorAt(reader.sink(), *reader.Value("about"), "served applies to all slots",
            "write state: covered to leave lost shards out");
  }
}

void CheckExceptions(const MapReader& reader, const Expectation& e) {
  if (e.name == "all" && std::ranges::count(e.except, "all") == 0) return;
  ErrorAt(reader.sink(), reader.KeyNode("except"), "'except' takes invariants out of 'all'",
          "write {invariant: all, except: [quorum_fail]}");
}

// Reads a bound in the unit of what it bounds.
void ReadBound(const MapReader& reader, std::string_view key, MetricUnit unit,
               std::optional<int64_t>* out) {
  const TreeNode* value = reader.Has(key) ? reader.Scalar(key) : nullptr;
  if (value == nullptr) return;
  UnitError error;
  if (unit == MetricUnit::kMicroseconds) {
    const Parsed<Duration> length = ParseDuration(value->trimmed());
    if (length.ok()) *out = length.value().us;
    error = length.error();
  } else if (unit == MetricUnit::kShare) {
    const Parsed<Ppm> share = ParseShare(value->trimmed());
    if (share.ok()) *out = share.value().value;
    error = share.error();
  } else {
    const Parsed<int64_t> number = ParseInteger(value->trimmed());
    if (number.ok()) *out = number.value();
    error = number.error();
  }
  if (!*out) ErrorAt(reader.sink(), *value, std::string(key) + ": " + error.message, error.help);
}

void ReadBounds(const MapReader& reader, Expectation* e) {
  const bool metric = e->kind == ExpectKind::kMetric;
  const MetricUnit unit =
      metric ? MetricUnitOf(e->name).value_or(MetricUnit::kCount) : MetricUnit::kCount;
  ReadBound(reader, "min", unit, &e->min);
  ReadBound(reader, "max", unit, &e->max);
  if (e->min && e->max && *e->min > *e->max) {
    ErrorAt(reader.sink(), *reader.Value("max"), "max is below min");
  }
  if (e->kind == ExpectKind::kMetric && !reader.Has("min") && !reader.Has("max")) {
    ErrorAt(reader.sink(), reader.node(), "a metric needs min or max");
  }
  if (e->never && (e->min || e->max)) {
    ErrorAt(reader.sink(), reader.KeyNode(e->max ? "max" : "min"),
            "'never' cannot be combined with min or max");
  }
}

void ReadBy(const MapReader& reader, const LoadContext& context, Expectation* e) {
  const TreeNode* value = reader.Has("by") ? reader.Scalar("by") : nullptr;
  if (value == nullptr) return;
  if (NormalWord(value->text) == "end") {
    e->by = context.scenario->duration;
    return;
  }
  Duration by;
  if (!reader.Read("by", &by)) return;
  e->by = by;
  if (context.duration_known && by > context.scenario->duration) {
    ErrorAt(reader.sink(), *value,
            "by " + FormatDuration(by) + " comes after the end of the run, " +
                FormatDuration(context.scenario->duration));
  }
}

// Returns when the first incident comes at the latest.
Duration LatestBegin(const std::vector<TimelineItem>& timeline) {
  if (timeline.empty()) return {};
  return std::min_element(
             timeline.begin(), timeline.end(),
             [](const TimelineItem& a, const TimelineItem& b) { return a.latest() < b.latest(); })
      ->latest();
}

// Reads when a state has to be true.
void ReadTimes(const MapReader& reader, const LoadContext& context, Expectation* e) {
  ReadBy(reader, context, e);
  reader.Read("within", &e->within);
  reader.Read("after", &e->after);
  if (e->kind != ExpectKind::kState) return;
  if (reader.Has("by") == reader.Has("within")) {
    ErrorAt(reader.sink(), reader.Has("by") ? reader.KeyNode("within") : reader.node(),
            "a state needs either by or within", "by: end, or within: 25s with after: 60s");
    return;
  }
  if (reader.Has("after") && !reader.Has("within")) {
    ErrorAt(reader.sink(), reader.KeyNode("after"), "'after' belongs to 'within'");
  }
  if (!e->within || !context.timeline_known) return;
  const std::vector<TimelineItem>& timeline = context.scenario->timeline;
  if (!reader.Has("after") && timeline.empty()) {
    ErrorAt(reader.sink(), reader.KeyNode("within"),
            "'within' has no starting point because the timeline is empty",
            "add after: 0s, or use by");
    return;
  }
  const Duration from = e->after ? *e->after : LatestBegin(timeline);
  if (context.duration_known && from + *e->within > context.scenario->duration) {
    ErrorAt(reader.sink(), *reader.Value("within"),
            "the run ends at " + FormatDuration(context.scenario->duration) + ", before " +
                FormatDuration(from + *e->within),
            "set duration");
  }
}

bool LoadEntry(const TreeNode& node, LoadContext* context, Expectation* e) {
  const MapReader reader(node, Section::kExpectation, context->sink);
  if (!reader.ok()) return false;
  e->place = node.place;
  const KindInfo* kind = ReadKind(reader, e);
  if (kind == nullptr) return false;
  reader.RefuseForeignKeys(*kind, {kind->word});
  const bool named = ReadName(reader, *kind, e);
  ReadAbout(reader, *kind, e);
  reader.Read("never", &e->never);
  if (reader.Read("except", &e->except) && named) CheckExceptions(reader, *e);
  if (named) ReadBounds(reader, e);
  ReadTimes(reader, *context, e);
  e->text = Describe(*e);
  return named;
}

void AddDefaultsOfVersion1(Scenario* scenario) {
  const auto add = [&](ExpectKind kind, std::string name) -> Expectation& {
    Expectation e;
    e.kind = kind;
    e.name = std::move(name);
    scenario->expect.push_back(std::move(e));
    return scenario->expect.back();
  };
  add(ExpectKind::kState, "covered").by = scenario->duration;
  add(ExpectKind::kState, "converged").by = scenario->duration;
  Expectation& fail = add(ExpectKind::kEvent, "fail-set");
  fail.about = "live";
  fail.never = true;
  add(ExpectKind::kInvariant, "all");
  add(ExpectKind::kState, "served").by = scenario->duration;
  if (scenario->data) add(ExpectKind::kMetric, "aborted-syncs").max = 0;
  if (MayEmptyShards(*scenario)) add(ExpectKind::kMetric, "emptied-shards").max = 0;
  if (scenario->workload && scenario->workload->clients > 0)
    add(ExpectKind::kMetric, "client-unrecovered").max = 0;
  const bool keeps_disks = std::ranges::all_of(scenario->timeline, &TimelineItem::with_disk);
  if ((scenario->workload || !keeps_disks) && !MayEmptyShards(*scenario))
    add(ExpectKind::kMetric, "emptied-shards").max = 0;
  for (Expectation& e : scenario->expect) e.text = Describe(e);
}

void ReadList(const MapReader& root, LoadContext* context) {
  if (context->scenario->group && !HasDefaultLimits(*context->scenario) && !root.Has("expect")) {
    ErrorAt(context->sink, root.KeyNode(root.Has("sentinel") ? "sentinel" : "standalone"),
            "the default expectations of version 1 need a cluster", "write version: 2");
  }
  if (!root.Has("expect")) {
    if (!HasDefaultLimits(*context->scenario)) AddDefaultsOfVersion1(context->scenario);
    return;
  }
  const TreeNode* list = root.Value("expect");
  const std::vector<const TreeNode*> nodes = root.List("expect");
  if (list == nullptr || list->kind != TreeNode::Kind::kList) return;
  if (list->items.empty()) {
    ErrorAt(context->sink, *list, "an empty expect list checks nothing",
            "remove expect to use the defaults");
    return;
  }
  if (nodes.size() > kMaxExpectations) {
    ErrorAt(context->sink, *nodes[kMaxExpectations],
            "more than " + std::to_string(kMaxExpectations) + " expectations");
    return;
  }
  for (const TreeNode* node : nodes) {
    Expectation e;
    if (LoadEntry(*node, context, &e)) context->scenario->expect.push_back(std::move(e));
  }
}

}  // namespace

void LoadExpect(const MapReader& root, LoadContext* context) {
  ReadList(root, context);
  SetDefaultLimits(context->scenario);
  if (context->scenario->app) ExpectApplicationToRecover(context->scenario);
}

}  // namespace gossamer::sim
