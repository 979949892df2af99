// This file loads the timeline, and checks how the keys of an item (item_keys.cc) fit together.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/enum_names.h"
#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/schema/describe.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/types/triggers.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

constexpr size_t kMaxItems = 1000;

// Returns the item's row of FaultKinds or ActionKinds, or null when the item does not say what it
// is.
const KindInfo* ReadKind(MapReader& reader, TimelineItem* item) {
  const bool fault = reader.Has("fault");
  if (fault == reader.Has("action")) {
    ErrorAt(reader.sink(), fault ? reader.KeyNode("action") : reader.node(),
            fault ? "an item is a fault or an action, not both" : "an item without fault or action",
            fault ? "write two items" : "write fault: kill, or action: restart");
    return nullptr;
  }
  if (!reader.ReadKeys({fault ? "fault" : "action"}, item)) return nullptr;
  item->is_fault = fault;
  return &KindOf(*item);
}

// Reports keys that this kind does not take, and those that it needs and lacks.
void CheckKeys(const MapReader& reader, const KindInfo& kind) {
  reader.RefuseForeignKeys(
      kind, {"at", "when", "delay", "every", "times", "fault", "action", "procedure", "during"});
  const SectionInfo& section = SchemaSection(Section::kTimelineItem);
  for (const std::string_view key : SplitWords(kind.required)) {
    if (reader.Has(key)) continue;
    ErrorAt(reader.sink(), reader.node(),
            absl::StrCat("'", ToAbsl(kind.word), "' needs '", ToAbsl(key), "'"),
            absl::StrCat(ToAbsl(key), ": ", ToAbsl(section.Find(key)->about)));
  }
  if (!kind.link) return;
  if (reader.Has("target") == reader.Has("between")) {
    ErrorAt(reader.sink(), reader.Has("between") ? reader.KeyNode("between") : reader.node(),
            absl::StrCat("'", ToAbsl(kind.word), "' needs either target or between"),
            "target: {...} against all others, or between: [{...}, {...}]");
  }
}

// Says whether the target is every node, so that a fault of links leaves no node on the other side.
bool IsEveryNode(const Target& target) {
  const bool part = target.count || (target.percent && target.percent->value < 1'000'000);
  return target.role == Target::Role::kAny && target.shards.empty() && target.zones.empty() &&
         target.hosts.empty() && target.nodes.empty() && !target.killed && !part &&
         !target.triggered && !target.keep_one_per_shard &&
         target.process != Target::Process::kSentinel;
}

void CheckLinks(const MapReader& reader, bool link, const TimelineItem& item) {
  if (link && reader.Took("target") && !reader.Has("shape") && IsEveryNode(item.target)) {
    ErrorAt(reader.sink(), *reader.Value("target"),
            "all nodes are on one side, so no link is affected",
            "name some nodes against all others, sides as between: [{...}, {...}], or a shape");
  }
  if (item.direction != Direction::kBoth && item.between.size() > 2) {
    ErrorAt(reader.sink(), *reader.Value("direction"),
            absl::StrCat("direction ", ToAbsl(NameOf(item.direction)), " with more than two sides"),
            "a direction applies between the first side and one other");
  }
  for (const char* key : {"between", "direction"}) {
    if (!reader.Took("shape") || !reader.Has(key)) continue;
    ErrorAt(reader.sink(), reader.KeyNode(key), absl::StrCat("'shape' and '", key, "'"),
            "a shape partitions the target itself, in both directions");
  }
}

// Says whether `to` names one node, whatever the run looks like by then.
bool NamesOne(const Target& target) {
  const bool primary_of_one = target.role == Target::Role::kPrimary && target.shards.size() == 1;
  return (target.count && *target.count == 1) ||
         (!target.percent && !target.count && (target.nodes.size() == 1 || primary_of_one));
}

// Checks the mode against the kind, and fills in its default.
void CompleteMode(const MapReader& reader, const KindInfo& kind, TimelineItem* item) {
  const std::string word = std::exchange(item->mode, "");
  const std::vector<std::string_view> words = SplitWords(kind.modes);
  if (words.empty()) return;
  // The default of these has one representation, so that equal scenarios compare equal.
  const bool empty_default =
      words.back() == "atomic" || words.back() == "monotonic" || words.back() == "bus";
  if (!empty_default) item->mode = words.front();
  if (word.empty()) return;
  if (std::find(words.begin(), words.end(), word) == words.end()) {
    ErrorAt(reader.sink(), *reader.Value("mode"),
            absl::StrCat("mode ", Quoted(word), " does not belong to ", ToAbsl(kind.word)),
            "one of: " + Joined(words));
    return;
  }
  if (word != words.front()) item->mode = word;
}

void CheckCommand(const MapReader& reader, const TimelineItem& item) {
  if (!reader.Took("command")) return;
  std::vector<std::string> arguments;
  const auto is_workload_key = [](const std::string& one) { return one.starts_with("key:"); };
  if (!SplitQuotedWords(item.command, &arguments) || arguments.empty()) {
    ErrorAt(reader.sink(), *reader.Value("command"),
            "the command is empty, or a quote is left open",
            "write it as for valkey-cli: CONFIG SET appendonly yes");
  } else if (std::ranges::any_of(arguments, is_workload_key)) {
    ErrorAt(reader.sink(), *reader.Value("command"),
            "keys that begin with 'key:' belong to the workload's clients", "use another key name");
  }
}

// Checks how the item stops processes, and how they return.
void CheckPod(const MapReader& reader, const TimelineItem& item) {
  const PodSpec& pod = item.pod;
  if (pod.stop == PodSpec::Stop::kKill && pod.on_sigterm != PodSpec::OnSigterm::kDefault) {
    ErrorAt(reader.sink(), reader.KeyNode("shutdown_on_sigterm"),
            "shutdown_on_sigterm has no effect with stop: kill", "remove one of them");
  }
  if (!item.is_fault || reader.Has("for")) return;
  for (const char* key :
       {"with_disk", "with_data", "with_sync_conf", "address", "rules", "restore"}) {
    if (!reader.Has(key)) continue;
    ErrorAt(reader.sink(), reader.KeyNode(key), absl::StrCat("'", key, "' of a fault needs 'for'"),
            "for: 30s, after which the node starts again");
  }
}

// Reports items that need the server's data plane, which only runs with a workload.
void CheckDataNodes(const MapReader& reader, const LoadContext& context, const TimelineItem& item) {
  const bool atomic =
      item.Is(ActionKind::kMigrateSlots) && item.mode == "atomic" && !context.scenario->data;
  const bool needed = item.is_fault
                          ? FaultInfoOf(item.fault).engines.model == ModelSupport::kWithWorkload
                          : item.Is(ActionKind::kCommand) || item.Is(ActionKind::kEditConfig) ||
                                item.Is(ActionKind::kCopyDisk) || item.Is(ActionKind::kReconcile) ||
                                atomic;
  if (!needed || context.scenario->workload) return;
  ErrorAt(reader.sink(),
          *reader.Value(atomic          ? "mode"
                        : item.is_fault ? "fault"
                                        : "action"),
          absl::StrCat("'", atomic ? "mode: atomic" : std::string(WordOf(item)),
                       "' needs a workload: without one the nodes run no data plane"),
          atomic ? "add workload: {rate: 100}, or data: {size_per_shard: 1GB}"
                 : "add workload: {rate: 100}");
}

void CheckMonotonicClock(const MapReader& reader, const LoadContext& context,
                         const TimelineItem& item) {
  if (item.mode != "monotonic") return;
  if (reader.Has("offset")) {
    ErrorAt(reader.sink(), reader.KeyNode("offset"), "a monotonic clock does not jump",
            "use drift: 10ms, or drift: -1s for a clock that stands still");
  } else if (!context.scenario->workload) {
    ErrorAt(reader.sink(), *reader.Value("mode"), "'mode: monotonic' needs a workload",
            "add workload: {rate: 100}");
  }
}

// Checks which nodes an add-node adds, and lets later items refer to those of all its `times`.
void CountAddedNodes(const MapReader& reader, int64_t times, LoadContext* context,
                     const TimelineItem& item) {
  if (!item.Is(ActionKind::kAddNode)) return;
  if (reader.Has("replicas") && reader.Has("to_shard")) {
    ErrorAt(reader.sink(), reader.KeyNode("replicas"), "'replicas' beside 'to_shard'",
            "replicas belong to a new shard; to_shard adds one replica to an existing shard");
  }
  const int64_t shards = context->scenario->shards + context->added_shards;
  if (context->cluster_known && item.to_shard >= shards) {
    ErrorAt(reader.sink(), *reader.Value("to_shard"),
            absl::StrCat("shard ", *item.to_shard, " does not exist: there are ", shards,
                         " shards, from 0"));
  }
  if (!item.to_shard) context->added_shards += times;
  context->added_nodes += times * (1 + item.replicas);
  const int64_t nodes = context->scenario->node_count() + context->added_nodes;
  if (context->cluster_known && nodes > kMaxScenarioNodes) {
    ErrorAt(reader.sink(), reader.node(),
            absl::StrCat("the cluster grows to ", nodes, " nodes, at most ", kMaxScenarioNodes));
  }
}

void CheckDrift(const MapReader& reader, Duration drift, bool may_stop) {
  if (drift.us == 0) {
    ErrorAt(reader.sink(), *reader.Value("drift"), "a drift of zero has no effect");
  } else if (drift.us < (may_stop ? -1'000'000 : -999'999) || drift.us > 1'000'000) {
    ErrorAt(reader.sink(), *reader.Value("drift"), "a clock that runs backwards or twice as fast",
            "drift must be between -1s and 1s per second, such as 1ms");
  }
}

// Reports values that the kind takes and that would do nothing.
void CheckValues(const MapReader& reader, const TimelineItem& item) {
  if (reader.Took("probability") && item.probability.value == 0) {
    ErrorAt(reader.sink(), *reader.Value("probability"), "a probability of 0% has no effect");
  }
  if (reader.Took("offset") && item.offset.us == 0) {
    ErrorAt(reader.sink(), *reader.Value("offset"), "an offset of zero has no effect");
  }
  if (reader.Took("drift")) CheckDrift(reader, item.drift, item.mode == "monotonic");
  if (IsFaultOf(item, FaultCategory::kClock) && !reader.Has("offset") && !reader.Has("drift")) {
    ErrorAt(reader.sink(), reader.node(), "'clock-skew' needs 'offset' or 'drift'",
            "offset: 2s, or drift: 1ms (in each second)");
  }
  if (item.to && !NamesOne(*item.to)) {
    ErrorAt(reader.sink(), *reader.Value("to"), "'to' must name one node",
            "write {node: 3}, {shard: 1, role: primary}, or add one: true");
  }
  if (reader.Has("correlation") && !reader.Has("burst")) {
    ErrorAt(reader.sink(), reader.KeyNode("correlation"), "'correlation' needs 'burst'",
            "add burst: 500ms, the time for which losses are correlated");
  }
}

void CheckTrigger(const MapReader& reader, const LoadContext& context, const TimelineItem& item) {
  if (reader.Took("delay") && !reader.Has("when") && item.procedure.empty()) {
    ErrorAt(reader.sink(), reader.KeyNode("delay"), "'delay' needs 'when', 'procedure' or 'during'",
            "when: vote-granted; to delay messages, write latency: 400ms");
  }
  if (!reader.Took("when")) return;
  const ActivityInfo* const activity = FindActivity(item.when);
  if (item.spread.us == 0) {
    ErrorAt(reader.sink(), reader.KeyNode("when"), "'when' needs a range of times to wait in",
            "at: [20s, 60s]");
  } else if (item.Is(ActionKind::kAddNode)) {
    ErrorAt(reader.sink(), reader.KeyNode("when"), "add-node cannot wait for an event",
            "remove when, since later items may name the new nodes");
  } else if (activity != nullptr && activity->event && !context.scenario->workload) {
    ErrorAt(
        reader.sink(), *reader.Value("when"),
        absl::StrCat("'", item.when, "' needs a workload: without one the nodes run no data plane"),
        "add workload: {rate: 100}");
  }
}

void CheckProcedure(const MapReader& reader, const TimelineItem& item) {
  const std::string_view key = item.concurrent ? "during" : "procedure";
  if (!reader.Took(key)) return;
  if (item.procedure.empty()) {
    ErrorAt(reader.sink(), reader.KeyNode(key), "the procedure has no name", "procedure: upgrade");
  } else if (item.concurrent && reader.Has("procedure")) {
    ErrorAt(reader.sink(), reader.KeyNode(key), "'during' beside 'procedure'",
            "remove one of them");
  }
}

void CheckUntil(const MapReader& reader, const LoadContext& context, const TimelineItem& item) {
  if (reader.Took("timeout") && !reader.Has("until") && !item.Is(ActionKind::kReconcile)) {
    ErrorAt(reader.sink(), reader.KeyNode("timeout"), "'timeout' needs 'until'", "until: accepted");
  }
  if (!reader.Has("until")) return;
  const TreeNode& key = reader.KeyNode("until");
  if (item.target.count || item.target.percent || item.target.keep_one_per_shard) {
    ErrorAt(reader.sink(), key, "'until' cannot have a random target",
            "name nodes, shards or a role");
  } else if (item.until == Condition::kAccepted && item.Is(ActionKind::kWait)) {
    ErrorAt(reader.sink(), key, "'wait' sends nothing that could be accepted", "until: running");
  } else if (item.until >= Condition::kSyncReady && !context.scenario->workload) {
    ErrorAt(reader.sink(), key, "this condition needs a workload",
            "workload: {server: {sync-replication: yes}}");
  }
}

// Reads `every` and `times`: how often the item happens, and how far apart. Returns false, and
// reports it, if one is missing or the last time may come after the end.
bool ReadRepeat(const MapReader& reader, const LoadContext& context, Duration latest,
                Duration* every, int64_t* times) {
  *times = 1;
  if (!reader.Has("every") && !reader.Has("times")) return true;
  if (!reader.Has("every") || !reader.Has("times")) {
    const std::string_view there = reader.Has("every") ? "every" : "times";
    ErrorAt(
        reader.sink(), reader.KeyNode(there),
        absl::StrCat("'", ToAbsl(there), "' without '", there == "every" ? "times" : "every", "'"),
        "every: 30s with times: 4");
    return false;
  }
  if (!reader.Read("every", every) || !reader.Read("times", times)) return false;
  const Duration last = latest + *every * (*times - 1);
  if (!context.duration_known || last <= context.scenario->duration) return true;
  ErrorAt(reader.sink(), *reader.Value("times"),
          absl::StrCat("the last of ", *times, " times comes at ", FormatDuration(last),
                       ", after the end of the run, ", FormatDuration(context.scenario->duration)),
          "set duration");
  return false;
}

void CheckTimes(const MapReader& reader, const LoadContext& context, const TimelineItem& item) {
  if (!context.duration_known) return;
  const Duration end = context.scenario->duration;
  if (item.latest() > end) {
    const TreeNode& at = *reader.Value("at");
    ErrorAt(reader.sink(), at.kind == TreeNode::Kind::kList ? at.items.back() : at,
            absl::StrCat("at ", FormatDuration(item.latest()), " comes after the end of the run, ",
                         FormatDuration(end)),
            "set duration");
  } else if (item.length && item.latest() + *item.length > end) {
    const TreeNode& node = *reader.Value("for");
    reader.sink()->Add(Severity::kWarning, node.place, node.length,
                       "the fault lasts beyond the end of the run, " + FormatDuration(end));
  }
}

// Appends the item, once for each of its times.
bool LoadItem(const TreeNode& node, LoadContext* context, std::vector<TimelineItem>* items) {
  TimelineItem made;
  TimelineItem* item = &made;
  MapReader reader(node, Section::kTimelineItem, context);
  if (!reader.ok()) return false;
  item->place = node.place;
  item->concurrent = reader.Has("during");
  const KindInfo* kind = ReadKind(reader, item);
  context->has_trigger = reader.Has("when");
  reader.ReadKeys({"target"}, item);
  context->has_trigger = false;
  reader.ReadAll(item);
  const bool has_time = reader.Took("at");
  if (kind != nullptr) CheckKeys(reader, *kind);
  CheckLinks(reader, kind != nullptr && kind->link, *item);
  CheckPod(reader, *item);
  CheckItemFiles(reader, *item);
  CheckValues(reader, *item);
  CheckCommand(reader, *item);
  CheckProcedure(reader, *item);
  CheckUntil(reader, *context, *item);
  if (kind != nullptr) {
    CompleteMode(reader, *kind, item);
    CheckDataNodes(reader, *context, *item);
    CheckMonotonicClock(reader, *context, *item);
  }
  if (has_time) {
    CheckTrigger(reader, *context, *item);
    CheckTimes(reader, *context, *item);
  }
  Duration every;
  int64_t times = 1;
  const bool good = ReadRepeat(reader, *context, item->latest(), &every, &times);
  CountAddedNodes(reader, times, context, *item);
  if (kind == nullptr || !has_time || !good) return false;
  if (context->scenario->group) AdaptItemToGroup(reader, *context->scenario->group, item);
  item->text = Describe(*item);
  for (int64_t i = 0; i < times && items->size() <= kMaxItems; ++i) {
    items->push_back(made);
    made.at = made.at + every;
  }
  return true;
}

}  // namespace

void LoadTimeline(const MapReader& root, Scenario* scenario) {
  LoadContext* const context = root.context();
  context->timeline_known = !root.Has("timeline");
  if (context->timeline_known) return;
  const std::vector<const TreeNode*> nodes = root.List("timeline");
  if (nodes.size() > kMaxItems) {
    ErrorAt(context->sink, *nodes[kMaxItems],
            absl::StrCat("more than ", kMaxItems, " items in the timeline"));
    return;
  }
  std::vector<TimelineItem>& items = scenario->timeline;
  size_t loaded = 0;
  for (const TreeNode* node : nodes) {
    if (LoadItem(*node, context, &items)) ++loaded;
    if (items.size() <= kMaxItems) continue;
    ErrorAt(context->sink, *node,
            absl::StrCat("more than ", kMaxItems, " items in the timeline, repeats counted"));
    return;
  }
  const TreeNode* list = root.Value("timeline");
  context->timeline_known = list != nullptr && loaded == list->items.size();
  std::stable_sort(items.begin(), items.end(),
                   [](const TimelineItem& a, const TimelineItem& b) { return a.at < b.at; });
  if (context->timeline_known) WarnUnusedDamage(items, context->sink);
}

}  // namespace gossamer::sim
