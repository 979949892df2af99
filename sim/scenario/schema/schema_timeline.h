// These are the keys of a timeline item: a part of the schema table, which alone reads them.
// Thread safety: constants.
#ifndef GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_TIMELINE_H_
#define GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_TIMELINE_H_

#include <span>
#include <string_view>
#include <vector>

#include "core/base/enum_names.h"
#include "core/cluster/state/event.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/triggers.h"

namespace gossamer::sim::timeline_schema {

using Words = std::vector<std::string_view>;
using enum ValueType;

inline constexpr int64_t kSecond = 1'000'000;
inline constexpr int64_t kDay = 86'400 * kSecond;

inline Words NamesOf(std::span<const KindInfo> kinds) {
  Words words;
  for (const KindInfo& kind : kinds) words.push_back(kind.word);
  return words;
}
inline Words FaultWords() { return NamesOf(FaultKinds()); }
inline Words ActionWords() { return NamesOf(ActionKinds()); }
inline Words DirectionWords() { return {"both", "to", "from"}; }
inline Words ShapeWords() { return {"halves", "bridge", "isolate", "ring"}; }
// These stand in the order of PodSpec's enums.
inline Words AddressWords() { return {"same", "new", "reused"}; }
inline Words StopWords() { return {"shutdown", "kill"}; }
inline Words SigtermWords() { return {"default", "failover"}; }
inline Words OrderWords() { return {"index", "replicas-first", "ordinal"}; }
inline Words RestoreWords() { return {"nothing", "data", "disk"}; }
// These stand in the order of FileDamage's enums.
inline Words DamageWords() { return {"delete", "truncate", "rollback", "flip-bit", "swap"}; }
inline Words FileWords() {
  return {"all", "data",       "aof",       "aof-base",       "aof-manifest",
          "rdb", "nodes.conf", "sync.conf", "nodes.conf.mode"};
}
inline Words ConditionWords() {
  return {"accepted", "running",    "stopped",  "cluster-ok", "primary",
          "link-up",  "sync-ready", "sync-off", "seats-moved"};
}
inline Words ModeWords() {
  return {"default",  "force", "takeover",  "soft",    "hard",  "atomic", "data",
          "bus",      "reply", "monotonic", "read",    "write", "fsync",  "heal",
          "recreate", "apply", "retire",    "recover", "pods",  "upgrade"};
}
inline Words EventWords() {
  Words words;
  for (size_t i = 0; i < kCount<EventType>; ++i) words.push_back(NameOf(static_cast<EventType>(i)));
  return words;
}
inline Words TriggerWords() {
  Words words = EventWords();
  for (const ActivityInfo& activity : kActivities) words.push_back(activity.word);
  return words;
}

inline constexpr KeyInfo kKeys[] = {
    {.key = "at",
     .type = kMoments,
     .about = "virtual time since the start, or [from, to] for a random time in that range",
     .required = true,
     .max = 30 * kDay},
    {.key = "when",
     .type = kWord,
     .about = "waits for the first such event on any node, within the range of `at`",
     .words = TriggerWords},
    {.key = "delay",
     .type = kDuration,
     .about = "time between the event of `when`, or the previous step of a procedure, and the item",
     .default_text = "0s",
     .max = 3600 * kSecond},
    {.key = "for",
     .type = kDuration,
     .about = "duration of the fault; a node that was down restarts afterwards",
     .min = 1,
     .max = 30 * kDay},
    {.key = "every",
     .type = kDuration,
     .about = "repeats the item at this interval, with new random choices each time",
     .min = 1000,
     .max = 30 * kDay},
    {.key = "times",
     .type = kInteger,
     .about = "total number of occurrences, with `every`",
     .min = 2,
     .max = 1000},
    {.key = "fault", .type = kWord, .about = "the fault to inject", .words = FaultWords},
    {.key = "action", .type = kWord, .about = "the operator action", .words = ActionWords},
    {.key = "target",
     .type = kSection,
     .about = "the affected nodes; for a link fault, their links to all other nodes",
     .child = Section::kTarget},
    {.key = "between",
     .type = kSections,
     .about = "two or more sides; only links between different sides are affected",
     .child = Section::kTarget,
     .min = 2},
    {.key = "direction",
     .type = kWord,
     .about = "to: only what the target or the first side sends; from: only what it receives",
     .default_text = "both",
     .words = DirectionWords},
    {.key = "shape",
     .type = kWord,
     .about = "a random partition inside the target: halves, bridge, isolate or ring; by default "
              "only links to other nodes are affected",
     .words = ShapeWords},
    {.key = "latency",
     .type = kLatency,
     .about = "delay added to each message; for slice, the delay between pieces"},
    {.key = "jitter",
     .type = kDuration,
     .about = "maximum random deviation from the latency",
     .default_text = "0s",
     .max = 600 * kSecond},
    {.key = "probability",
     .type = kShare,
     .about = "share of the packets, messages or calls affected"},
    {.key = "burst",
     .type = kDuration,
     .about = "time for which the packets on one path share the same outcome; by default each is "
              "independent",
     .min = 1000,
     .max = 3600 * kSecond},
    {.key = "correlation",
     .type = kShare,
     .about = "share of the packets that follow the outcome of a burst",
     .default_text = "100%"},
    {.key = "size", .type = kInteger, .about = "size of each piece", .min = 1, .max = 1'048'576},
    {.key = "rate",
     .type = kRate,
     .about = "bandwidth limit, in bytes or bits per second",
     .min = 1000},
    {.key = "factor", .type = kInteger, .about = "slowdown factor", .min = 2, .max = 1'000'000},
    {.key = "offset", .type = kOffset, .about = "jump of the wall clock, forwards or back"},
    {.key = "drift", .type = kOffset, .about = "clock drift per second"},
    {.key = "with_disk",
     .type = kBoolean,
     .about = "false: the node starts with an empty disk, as a new node",
     .default_text = "true"},
    {.key = "with_data",
     .type = kBoolean,
     .about = "false: the node has no persistence, and starts with its nodes.conf but no keys",
     .default_text = "true"},
    {.key = "with_sync_conf",
     .type = kBoolean,
     .about = "false: the node starts without its sync.conf, but with all other files",
     .default_text = "true"},
    {.key = "address",
     .type = kWord,
     .about = "the address with which the node returns; it gives up the old one when it stops",
     .default_text = "same",
     .words = AddressWords},
    {.key = "rules",
     .type = kWordOrSection,
     .about = "rule set or server version with which the node returns",
     .child = Section::kRules,
     .words = RuleNames},
    {.key = "shutdown_on_sigterm",
     .type = kWord,
     .about = "what a primary does when it is shut down, as the directive shutdown-on-sigterm",
     .default_text = "default",
     .words = SigtermWords},
    {.key = "stop",
     .type = kWord,
     .about = "how a rolling restart ends each process",
     .default_text = "shutdown",
     .words = StopWords},
    {.key = "down",
     .type = kDuration,
     .about = "how long each node of a rolling restart stays down",
     .default_text = "1s",
     .min = 1000,
     .max = kDay},
    {.key = "order",
     .type = kWord,
     .about = "the order of a rolling restart",
     .default_text = "index",
     .words = OrderWords},
    {.key = "failover_first",
     .type = kBoolean,
     .about = "a rolling restart sends CLUSTER FAILOVER to a replica before it stops a primary",
     .default_text = "true"},
    {.key = "wait_for_sync",
     .type = kBoolean,
     .about = "a rolling restart continues only when a restarted replica has finished its sync",
     .default_text = "false"},
    {.key = "mode",
     .type = kWord,
     .about = "failover: default, force, takeover; reset: soft, hard; migrate-slots, rebalance and "
              "remove-node: default, atomic; stall: data, bus; clock-skew: default, monotonic; "
              "partition: default, bus; disk-error: default, read, write, fsync",
     .words = ModeWords},
    {.key = "to",
     .type = kSection,
     .about = "the other node: the one to meet, forget or replicate, or that receives the slots",
     .child = Section::kTarget},
    {.key = "config", .type = kConfig, .about = "cluster-* options to set"},
    {.key = "slots",
     .type = kNumbers,
     .about = "slots to move: a slot, a range or a list",
     .max = 16383},
    {.key = "command", .about = "a command of the server with its arguments: CLIENT PAUSE 500"},
    {.key = "replicas",
     .type = kInteger,
     .about = "replicas that join with a new primary",
     .default_text = "0",
     .max = 100},
    {.key = "to_shard",
     .type = kInteger,
     .about = "the shard that a new node joins as a replica",
     .max = kMaxScenarioNodes - 1},
    {.key = "procedure",
     .about = "a name; the item waits until the earlier steps of that name have finished"},
    {.key = "during", .about = "like `procedure`, but the later steps do not wait for this item"},
    {.key = "until",
     .type = kWord,
     .about = "the action is repeated until this holds on every node of the target",
     .words = ConditionWords},
    {.key = "timeout",
     .type = kDuration,
     .about = "how long the operator waits for `until` or `reconcile` before giving up",
     .default_text = "60s",
     .min = 1000,
     .max = kDay},
    {.key = "server", .type = kDirectives, .about = "directives to write, as in valkey.conf"},
    {.key = "restore",
     .type = kWord,
     .about = "the files that are replaced by those of the last copy-disk before the node starts",
     .default_text = "nothing",
     .words = RestoreWords},
    {.key = "copy_of",
     .type = kInteger,
     .about = "the other node whose files `restore` or a swap takes, except for its nodes.conf",
     .max = kMaxScenarioNodes - 1},
    {.key = "reset_first",
     .type = kBoolean,
     .about =
         "as with del-node, the node is forgotten and reset while it runs, and stops 2 s later",
     .default_text = "false"},
    {.key = "file", .type = kWord, .about = "the files that are damaged", .words = FileWords},
    {.key = "damage", .type = kWord, .about = "what happens to them", .words = DamageWords},
    {.key = "torn_write",
     .type = kBoolean,
     .about =
         "the process dies in the middle of its next write to a file, or after 1 s without one",
     .default_text = "false"},
};

}  // namespace gossamer::sim::timeline_schema

#endif  // GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_TIMELINE_H_
