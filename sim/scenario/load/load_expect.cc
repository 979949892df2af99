#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/expect/default_limits.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/load/fields.h"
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
              absl::StrCat("'", ToAbsl(kind.word), "' beside '", ToAbsl(found->word), "'"),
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
bool ReadName(MapReader& reader, const KindInfo& kind, Expectation* e) {
  if (!reader.ReadKeys({kind.word}, e)) return false;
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

// Checks whom the entry is about; each kind has words of its own.
void CheckAbout(const MapReader& reader, const KindInfo& kind, const Expectation& e) {
  const std::vector<std::string_view> words = SplitWords(kind.modes);
  if (!reader.Took("about") || words.empty()) return;
  if (std::find(words.begin(), words.end(), e.about) == words.end()) {
    ErrorAt(reader.sink(), *reader.Value("about"),
            absl::StrCat("about '", e.about, "' does not belong to ", ToAbsl(kind.word)),
            "one of: " + Joined(words));
  } else if (e.about == "survivors" && e.name == "converged") {
    ErrorAt(reader.sink(), *reader.Value("about"), "converged applies only to live nodes",
            "remove 'about'");
  } else if (e.about == "survivors" && e.name == "served") {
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
void ReadBound(const MapReader& reader, const char* key, const Expectation& e,
               std::optional<int64_t>* out) {
  const std::optional<MetricUnit> unit =
      e.kind == ExpectKind::kMetric ? MetricUnitOf(e.name) : MetricUnit::kCount;
  const TreeNode* value = unit ? reader.Scalar(key) : nullptr;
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
  if (!*out) ErrorAt(reader.sink(), *value, absl::StrCat(key, ": ", error.message), error.help);
}

void ReadMin(const MapReader& reader, Expectation* e) { ReadBound(reader, "min", *e, &e->min); }
void ReadMax(const MapReader& reader, Expectation* e) { ReadBound(reader, "max", *e, &e->max); }

std::string BoundText(const Expectation& e, std::optional<int64_t> bound) {
  if (!bound) return "";
  return e.kind == ExpectKind::kMetric ? FormatMetric(e.name, *bound) : absl::StrCat(*bound);
}
std::string MinText(const Expectation& e) { return BoundText(e, e.min); }
std::string MaxText(const Expectation& e) { return BoundText(e, e.max); }

void CheckBounds(const MapReader& reader, const Expectation& e) {
  if (e.min && e.max && *e.min > *e.max) {
    ErrorAt(reader.sink(), *reader.Value("max"), "max is below min");
  }
  if (e.kind == ExpectKind::kMetric && !reader.Has("min") && !reader.Has("max")) {
    ErrorAt(reader.sink(), reader.node(), "a metric needs min or max");
  }
  if (e.never && (e.min || e.max)) {
    ErrorAt(reader.sink(), reader.KeyNode(e.max ? "max" : "min"),
            "'never' cannot be combined with min or max");
  }
}

void ReadDeadline(const MapReader& reader, Expectation* e) {
  const LoadContext& context = *reader.context();
  const TreeNode* value = reader.Scalar("by");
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
            absl::StrCat("by ", FormatDuration(by), " comes after the end of the run, ",
                         FormatDuration(context.scenario->duration)));
  }
}

std::vector<std::string_view> NameWords(const std::vector<NameInfo>& infos) {
  std::vector<std::string_view> words;
  for (const NameInfo& info : infos) words.push_back(info.name);
  return words;
}
std::vector<std::string_view> StateWords() { return NameWords(StateNames()); }
std::vector<std::string_view> InvariantWords() { return NameWords(InvariantNames()); }
std::vector<std::string_view> AboutWords() { return {"any", "live", "victims", "survivors"}; }

constexpr KeyInfo kExpectationKeys[] = {
    Key("state", Member<&Expectation::name>(), "a state of the cluster", {.words = StateWords}),
    Key("event", Member<&Expectation::name>(), "an event of some node", {.words = NodeEventWords}),
    Key("metric", Member<&Expectation::name>(), "a measured quantity, such as fail.p99",
        {.type = ValueType::kMetric}),
    Key("invariant", Member<&Expectation::name>(), "an invariant that must hold throughout, or all",
        {.words = InvariantWords}),
    Key("output", Member<&Expectation::name>(),
        "a text in a line that the program of --app prints or writes to a file"),
    Key("within", Member<&Expectation::within>(),
        "the state must hold within this time after `after`", {.max = 30 * kDayUs}),
    Key("after", Member<&Expectation::after>(),
        "virtual time from which `within` counts; by default the first incident",
        {.max = 30 * kDayUs}),
    Key("by", Member<&Expectation::by>().ReadBy<ReadDeadline>(),
        "the state holds at that virtual time; or `end`",
        {.type = ValueType::kMoment, .max = 30 * kDayUs}),
    Key("about", Member<&Expectation::about>(),
        "for an event, count only those about live nodes or victims; for a state, survivors "
        "ignores lost shards",
        {.words = AboutWords}),
    Key("never", Member<&Expectation::never>(), "the event or output never occurs"),
    Key("min", ByHand<ReadMin, MinText>(),
        "minimum value, in the metric's unit; for an event or output, the minimum count",
        {.type = ValueType::kBound}),
    Key("max", ByHand<ReadMax, MaxText>(), "maximum value", {.type = ValueType::kBound}),
    Key("except", Member<&Expectation::except>(), "invariants that `invariant: all` leaves out",
        {.words = InvariantWords}),
};

// Returns when the first incident comes at the latest.
Duration LatestBegin(const std::vector<TimelineItem>& timeline) {
  if (timeline.empty()) return {};
  return std::min_element(
             timeline.begin(), timeline.end(),
             [](const TimelineItem& a, const TimelineItem& b) { return a.latest() < b.latest(); })
      ->latest();
}

// Checks when a state has to be true.
void CheckStateTimes(const MapReader& reader, const LoadContext& context, const Expectation& e) {
  if (e.kind != ExpectKind::kState) return;
  if (reader.Has("by") == reader.Has("within")) {
    ErrorAt(reader.sink(), reader.Has("by") ? reader.KeyNode("within") : reader.node(),
            "a state needs either by or within", "by: end, or within: 25s with after: 60s");
    return;
  }
  if (reader.Has("after") && !reader.Has("within")) {
    ErrorAt(reader.sink(), reader.KeyNode("after"), "'after' belongs to 'within'");
  }
  if (!e.within || !context.timeline_known) return;
  const std::vector<TimelineItem>& timeline = context.scenario->timeline;
  if (!reader.Has("after") && timeline.empty()) {
    ErrorAt(reader.sink(), reader.KeyNode("within"),
            "'within' has no starting point because the timeline is empty",
            "add after: 0s, or use by");
    return;
  }
  const Duration from = e.after ? *e.after : LatestBegin(timeline);
  if (context.duration_known && from + *e.within > context.scenario->duration) {
    ErrorAt(reader.sink(), *reader.Value("within"),
            absl::StrCat("the run ends at ", FormatDuration(context.scenario->duration),
                         ", before ", FormatDuration(from + *e.within)),
            "set duration");
  }
}

bool LoadEntry(const TreeNode& node, LoadContext* context, Expectation* e) {
  MapReader reader(node, Section::kExpectation, context);
  if (!reader.ok()) return false;
  e->place = node.place;
  const KindInfo* kind = ReadKind(reader, e);
  if (kind == nullptr) return false;
  reader.RefuseForeignKeys(*kind, {kind->word});
  const bool named = ReadName(reader, *kind, e);
  reader.ReadAll(e);
  CheckAbout(reader, *kind, *e);
  if (named && reader.Took("except")) CheckExceptions(reader, *e);
  if (named) CheckBounds(reader, *e);
  CheckStateTimes(reader, *context, *e);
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
  if (context->scenario->group && !context->scenario->has_default_limits && !root.Has("expect")) {
    ErrorAt(context->sink, root.KeyNode(root.Has("sentinel") ? "sentinel" : "standalone"),
            "the default expectations of version 1 need a cluster", "write version: 2");
  }
  if (!root.Has("expect")) {
    if (!context->scenario->has_default_limits) AddDefaultsOfVersion1(context->scenario);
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
            absl::StrCat("more than ", kMaxExpectations, " expectations"));
    return;
  }
  for (const TreeNode* node : nodes) {
    Expectation e;
    if (LoadEntry(*node, context, &e)) context->scenario->expect.push_back(std::move(e));
  }
}

}  // namespace

constexpr SectionInfo kExpectationSection = {
    "expectation", "one condition for a pass", kExpectationKeys,
    "state event metric invariant output about never except min max"};

void LoadExpect(const MapReader& root, Scenario* scenario) {
  ReadList(root, root.context());
  SetDefaultLimits(scenario);
  if (scenario->app) ExpectApplicationToRecover(scenario);
}

std::string ExpectText(const Scenario& scenario) {
  std::string out;
  for (const Expectation& e : scenario.expect) {
    if (e.is_default_limit) continue;
    MapWriter map(Section::kExpectation, e);
    for (const KindInfo& kind : ExpectKinds()) map.Drop(kind.word);
    map.Keep(ExpectKinds()[static_cast<size_t>(e.kind)].word);
    if (e.by == scenario.duration) map.Set("by", "end");
    absl::StrAppend(&out, "\n  - ", map.Braces());
  }
  return out;
}

}  // namespace gossamer::sim
