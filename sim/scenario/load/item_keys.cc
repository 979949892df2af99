// The keys of a timeline item, and the text of a timeline. load_timeline.cc checks the items.
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/enum_names.h"
#include "core/base/strings.h"
#include "core/cluster/state/event.h"
#include "sim/scenario/load/fields.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/types/added_nodes.h"
#include "sim/scenario/types/triggers.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

constexpr size_t kMaxSides = 16;

std::vector<std::string_view> WordsOfKinds(std::span<const KindInfo> kinds) {
  std::vector<std::string_view> words;
  for (const KindInfo& kind : kinds) words.push_back(kind.word);
  return words;
}
std::vector<std::string_view> FaultWords() { return WordsOfKinds(FaultKinds()); }
std::vector<std::string_view> ActionWords() { return WordsOfKinds(ActionKinds()); }
std::vector<std::string_view> ModeWords() {
  return {"default",  "force", "takeover",  "soft",    "hard",  "atomic", "data",
          "bus",      "reply", "monotonic", "read",    "write", "fsync",  "heal",
          "recreate", "apply", "retire",    "recover", "pods",  "upgrade"};
}
std::vector<std::string_view> TriggerWords() {
  std::vector<std::string_view> words = NodeEventWords();
  for (const ActivityInfo& activity : kActivities) words.push_back(activity.word);
  return words;
}

// Reads a moment, or the range that it is drawn from.
bool ReadAt(const MapReader& reader, TimelineItem* item) {
  TimeRange range;
  if (!reader.Read("at", &range)) return false;
  item->at = range.from;
  item->spread = range.to - range.from;
  return true;
}

std::string AtText(const TimelineItem& item) {
  if (item.spread.us == 0) return FormatDuration(item.at);
  return OneOrList({FormatDuration(item.at), FormatDuration(item.latest())});
}

void ReadSides(const MapReader& reader, TimelineItem* item) {
  const std::vector<const TreeNode*> sides = reader.List("between");
  const TreeNode* list = reader.Value("between");
  if (list == nullptr || list->kind != TreeNode::Kind::kList) return;
  if (list->items.size() < 2 || list->items.size() > kMaxSides) {
    ErrorAt(reader.sink(), *list, absl::StrCat("between has ", list->items.size(), " sides"),
            absl::StrCat("it takes 2 to ", kMaxSides, " targets"));
  }
  for (const TreeNode* side : sides)
    LoadTarget(*side, reader.context(), &item->between.emplace_back());
}

std::string TargetsText(const std::vector<Target>& targets, bool names_process) {
  std::vector<std::string> texts;
  for (const Target& target : targets) texts.push_back(TargetText(target, names_process));
  return OneOrList(texts);
}
std::string BetweenText(const TimelineItem& item) { return TargetsText(item.between, false); }

// The first shape, kSides, is the absence of the key.
std::vector<std::string_view> ShapeWords() {
  return {kNamesOf<PartitionShape>.begin() + 1, kNamesOf<PartitionShape>.end()};
}

bool ReadShape(const MapReader& reader, TimelineItem* item) {
  std::string word;
  if (!reader.Read("shape", &word)) return false;
  item->shape = *ValueNamed<PartitionShape>(word);
  return true;
}

std::string ShapeWord(const TimelineItem& item) {
  return item.shape == PartitionShape::kSides ? "" : std::string(NameOf(item.shape));
}

void ReadPodRules(const MapReader& reader, TimelineItem* item) {
  LoadOwnRules(reader, &item->pod.rules, &item->pod.bugs);
}
std::string PodRulesText(const TimelineItem& item) {
  return RulesText(item.pod.rules, item.pod.bugs);
}

constexpr KeyInfo kTimelineItemKeys[] = {
    Key("at", ByHand<ReadAt, AtText>(),
        "virtual time since the start, or [from, to] for a random time in that range",
        {.type = ValueType::kMoments, .required = true, .max = 30 * kDayUs}),
    Key("when", Member<&TimelineItem::when>(),
        "waits for the first such event on any node, within the range of `at`",
        {.words = TriggerWords}),
    Key("delay", Member<&TimelineItem::delay>(),
        "time between the event of `when`, or the previous step of a procedure, and the item",
        {.max = kHourUs}),
    Key("for", Member<&TimelineItem::length>(),
        "duration of the fault; a node that was down restarts afterwards",
        {.min = 1, .max = 30 * kDayUs}),
    Key("every", Expanded<TimelineItem>(),
        "repeats the item at this interval, with new random choices each time",
        {.type = ValueType::kDuration, .min = 1000, .max = 30 * kDayUs}),
    Key("times", Expanded<TimelineItem>(), "total number of occurrences, with `every`",
        {.type = ValueType::kInteger, .min = 2, .max = 1000}),
    Key("fault", Member<&TimelineItem::fault>(), "the fault to inject",
        {.always_written = true, .listed_default = kUnlisted, .words = FaultWords}),
    Key("action", Member<&TimelineItem::action>(), "the operator action",
        {.always_written = true, .listed_default = kUnlisted, .words = ActionWords}),
    Key("target", Member<&TimelineItem::target>(),
        "the affected nodes; for a link fault, their links to all other nodes",
        {.always_written = true, .child = Section::kTarget}),
    Key("between", ByHand<ReadSides, BetweenText>(),
        "two or more sides; only links between different sides are affected",
        {.type = ValueType::kSections, .child = Section::kTarget, .min = 2}),
    Key("direction", Member<&TimelineItem::direction>(),
        "to: only what the target or the first side sends; from: only what it receives"),
    Key("shape", ByHand<ReadShape, ShapeWord>(),
        "a random partition inside the target: halves, bridge, isolate or ring; by default only "
        "links to other nodes are affected",
        {.words = ShapeWords}),
    Key("latency", Member<&TimelineItem::latency>(),
        "delay added to each message; for slice, the delay between pieces"),
    Key("jitter", Member<&TimelineItem::jitter>(), "maximum random deviation from the latency",
        {.max = 600 * kSecondUs}),
    Key("probability", Member<&TimelineItem::probability>(),
        "share of the packets, messages or calls affected", {.listed_default = kUnlisted}),
    Key("burst", Member<&TimelineItem::burst>(),
        "time for which the packets on one path share the same outcome; by default each is "
        "independent",
        {.listed_default = kUnlisted, .min = 1000, .max = kHourUs}),
    Key("correlation", Member<&TimelineItem::correlation>(),
        "share of the packets that follow the outcome of a burst"),
    Key("size", Member<&TimelineItem::piece_bytes>(), "size of each piece",
        {.listed_default = kUnlisted, .min = 1, .max = 1'048'576}),
    Key("rate", Member<&TimelineItem::rate_bytes_per_s>(),
        "bandwidth limit, in bytes or bits per second", {.type = ValueType::kRate, .min = 1000}),
    Key("factor", Member<&TimelineItem::factor>(), "slowdown factor",
        {.listed_default = kUnlisted, .min = 2, .max = 1'000'000}),
    Key("offset", Member<&TimelineItem::offset>(), "jump of the wall clock, forwards or back",
        {.type = ValueType::kOffset, .listed_default = kUnlisted}),
    Key("drift", Member<&TimelineItem::drift>(), "clock drift per second",
        {.type = ValueType::kOffset, .listed_default = kUnlisted}),
    Key("with_disk", Member<&TimelineItem::with_disk>(),
        "false: the node starts with an empty disk, as a new node"),
    Key("with_data", Member<&TimelineItem::pod, &PodSpec::with_data>(),
        "false: the node has no persistence, and starts with its nodes.conf but no keys"),
    Key("with_sync_conf", Member<&TimelineItem::pod, &PodSpec::with_sync_conf>(),
        "false: the node starts without its sync.conf, but with all other files"),
    Key("address", Member<&TimelineItem::pod, &PodSpec::address>(),
        "the address with which the node returns; it gives up the old one when it stops"),
    Key("rules", ByHand<ReadPodRules, PodRulesText>(),
        "rule set or server version with which the node returns",
        {.child = Section::kRules, .words = RuleNames}),
    Key("shutdown_on_sigterm", Member<&TimelineItem::pod, &PodSpec::on_sigterm>(),
        "what a primary does when it is shut down, as the directive shutdown-on-sigterm"),
    Key("stop", Member<&TimelineItem::pod, &PodSpec::stop>(),
        "how a rolling restart ends each process"),
    Key("down", Member<&TimelineItem::pod, &PodSpec::down>(),
        "how long each node of a rolling restart stays down", {.min = 1000, .max = kDayUs}),
    Key("order", Member<&TimelineItem::pod, &PodSpec::order>(), "the order of a rolling restart"),
    Key("failover_first", Member<&TimelineItem::pod, &PodSpec::failover_first>(),
        "a rolling restart sends CLUSTER FAILOVER to a replica before it stops a primary"),
    Key("wait_for_sync", Member<&TimelineItem::pod, &PodSpec::wait_for_sync>(),
        "a rolling restart continues only when a restarted replica has finished its sync"),
    Key("mode", Member<&TimelineItem::mode>(),
        "failover: default, force, takeover; reset: soft, hard; migrate-slots, rebalance and "
        "remove-node: default, atomic; stall: data, bus; clock-skew: default, monotonic; "
        "partition: default, bus; disk-error: default, read, write, fsync",
        {.words = ModeWords}),
    Key("to", Member<&TimelineItem::to>(),
        "the other node: the one to meet, forget or replicate, or that receives the slots",
        {.child = Section::kTarget}),
    Key("config", Member<&TimelineItem::config>(), "cluster-* options to set",
        {.type = ValueType::kConfig}),
    Key("slots", Member<&TimelineItem::slots>(), "slots to move: a slot, a range or a list",
        {.max = 16383}),
    Key("command", Member<&TimelineItem::command>(),
        "a command of the server with its arguments: CLIENT PAUSE 500"),
    Key("replicas", Member<&TimelineItem::replicas>(), "replicas that join with a new primary",
        {.max = 100}),
    Key("to_shard", Member<&TimelineItem::to_shard>(),
        "the shard that a new node joins as a replica", {.max = kMaxScenarioNodes - 1}),
    Key("procedure", Member<&TimelineItem::procedure>(),
        "a name; the item waits until the earlier steps of that name have finished"),
    Key("during", Member<&TimelineItem::procedure>(),
        "like `procedure`, but the later steps do not wait for this item"),
    Key("until", Member<&TimelineItem::until>(),
        "the action is repeated until this holds on every node of the target"),
    Key("timeout", Member<&TimelineItem::timeout>(),
        "how long the operator waits for `until` or `reconcile` before giving up",
        {.min = 1000, .max = kDayUs}),
    Key("server", Member<&TimelineItem::server>(), "directives to write, as in valkey.conf",
        {.type = ValueType::kDirectives}),
    Key("restore", Member<&TimelineItem::pod, &PodSpec::restore>(),
        "the files that are replaced by those of the last copy-disk before the node starts"),
    Key("copy_of", Member<&TimelineItem::pod, &PodSpec::copy_of>(),
        "the other node whose files `restore` or a swap takes, except for its nodes.conf",
        {.max = kMaxScenarioNodes - 1}),
    Key("reset_first", Member<&TimelineItem::reset_first>(),
        "as with del-node, the node is forgotten and reset while it runs, and stops 2 s later"),
    Key("file", Member<&TimelineItem::damage, &FileDamage::files>(), "the files that are damaged",
        {.listed_default = kUnlisted, .words = DamagedFileWords}),
    Key("byte", Member<&TimelineItem::damage, &FileDamage::byte>(),
        "where to truncate or flip a bit, counted through the files in the order of their paths; "
        "without it, at random"),
    Key("damage", Member<&TimelineItem::damage, &FileDamage::kind>(), "what happens to them",
        {.listed_default = kUnlisted}),
    Key("torn_write", Member<&TimelineItem::pod, &PodSpec::torn_write>(),
        "the process dies in the middle of its next write to a file, or after 1 s without one"),
};

std::string ItemText(const TimelineItem& item, bool has_sentinels) {
  MapWriter map(Section::kTimelineItem, item);
  map.Drop(item.is_fault ? "action" : "fault");
  map.Drop(item.concurrent ? "procedure" : "during");
  if (has_sentinels) {
    map.Set("target", TargetText(item.target, item.is_fault));
    map.Set("between", TargetsText(item.between, true));
  }
  if (!item.between.empty() || !HasTarget(item)) map.Drop("target");
  const KindInfo& kind = KindOf(item);
  if (item.mode == kind.modes.substr(0, kind.modes.find(' '))) map.Drop("mode");
  for (const std::string_view key : SplitWords(kind.required)) map.Keep(key);
  return map.Braces();
}

}  // namespace

constexpr SectionInfo kTimelineItemSection = {
    "timeline item", "a fault or an action", kTimelineItemKeys,
    "at procedure during when delay for fault action target between direction shape latency jitter "
    "probability burst correlation size rate factor offset drift file damage byte order "
    "failover_first "
    "wait_for_sync stop shutdown_on_sigterm down address with_data with_sync_conf torn_write "
    "restore copy_of rules with_disk mode to config slots command replicas to_shard server "
    "reset_first"};

std::vector<std::string_view> NodeEventWords() {
  return {kNamesOf<EventType>.begin(), kNamesOf<EventType>.end()};
}

std::string TimelineText(const Scenario& scenario) {
  const bool has_sentinels = scenario.group && scenario.group->sentinels > 0;
  std::string out;
  for (const TimelineItem& item : scenario.timeline)
    absl::StrAppend(&out, "\n  - ", ItemText(item, has_sentinels));
  return out;
}

}  // namespace gossamer::sim
