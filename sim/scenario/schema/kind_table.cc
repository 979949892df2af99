// This table says what each action and expectation does and takes. Faults are in fault_table.cc.

#include <span>
#include <string_view>
#include <vector>

#include "core/base/enum_names.h"
#include "core/base/strings.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {
namespace {

constexpr KindInfo kActions[] = {
    {.word = "restart",
     .about = "the process is started again; a running one is killed first",
     .required = "target",
     .optional = "with_disk with_data with_sync_conf restore copy_of address rules"},
    {.word = "failover",
     .about = "CLUSTER FAILOVER on replicas",
     .required = "target",
     .optional = "mode until timeout",
     .modes = "default force takeover"},
    {.word = "meet", .about = "CLUSTER MEET with node `to`", .required = "target to"},
    {.word = "forget",
     .about = "CLUSTER FORGET of node `to`",
     .required = "target to",
     .optional = "until timeout"},
    {.word = "reset",
     .about = "CLUSTER RESET",
     .required = "target",
     .optional = "mode",
     .modes = "soft hard"},
    {.word = "replicate",
     .about = "CLUSTER REPLICATE of node `to`",
     .required = "target to",
     .optional = "until timeout"},
    {.word = "rolling-restart",
     .about = "restarts the nodes one at a time, by default with a failover first for each primary",
     .required = "target",
     .optional = "order failover_first stop shutdown_on_sigterm down with_disk with_data "
                 "with_sync_conf address rules wait_for_sync"},
    {.word = "address-change",
     .about = "the process restarts with its disk under another address",
     .required = "target"},
    {.word = "config-set", .about = "CONFIG SET of cluster-* options", .required = "target config"},
    {.word = "migrate-slots",
     .about = "slots move from the target to node `to`",
     .required = "target to slots",
     .optional = "mode",
     .modes = "default atomic"},
    {.word = "command",
     .about = "a client sends `command`, followed by the ID of node `to` if given; an error reply "
              "is a refusal; needs a workload",
     .required = "target command",
     .optional = "to until timeout"},
    {.word = "add-node",
     .about =
         "a new primary without slots joins with its `replicas`, or a new replica of `to_shard`",
     .optional = "replicas to_shard restore copy_of"},
    {.word = "remove-node",
     .about = "the nodes' slots move to the other primaries; then they are stopped and forgotten",
     .required = "target",
     .optional = "mode reset_first",
     .modes = "default atomic"},
    {.word = "rebalance",
     .about = "slots move until all primaries, also those without slots, have equal shares",
     .optional = "mode",
     .modes = "default atomic"},
    {.word = "wait",
     .about = "the operator waits until a condition holds on the target",
     .required = "target until",
     .optional = "timeout"},
    {.word = "edit-config",
     .about =
         "directives are written to the configuration file, for the next start; needs a workload",
     .required = "target server"},
    {.word = "copy-disk",
     .about = "a snapshot of the node's disk is taken, for a later `restore` or `file-damage`; "
              "needs a workload",
     .required = "target"},
    {.word = "reconcile",
     .about = "the Helm chart's logic runs until it has nothing left to do; needs a workload",
     .required = "target",
     .optional = "mode timeout",
     .modes = "heal recreate apply retire recover pods upgrade"},
};
static_assert(std::size(kActions) == kCount<ActionKind>);

constexpr KindInfo kExpects[] = {
    {.word = "state",
     .about = "the state holds at `by`, or `within` a time after `after`",
     .optional = "by within after about",
     .modes = "any survivors"},
    {.word = "event",
     .about = "the event happens never, or between min and max times; by default at least once",
     .optional = "never min max about",
     .modes = "any live victims"},
    {.word = "metric", .about = "the quantity is within its bounds", .optional = "min max"},
    {.word = "invariant", .about = "no checker found a violation", .optional = "except"},
    {.word = "output",
     .about = "the application prints the text never, or in min to max lines; by default in at "
              "least one",
     .optional = "never min max"},
};
static_assert(std::size(kExpects) == kCount<ExpectKind>);

}  // namespace

std::span<const KindInfo> ActionKinds() { return kActions; }
std::span<const KindInfo> ExpectKinds() { return kExpects; }

std::vector<std::string_view> KeysOf(const KindInfo& kind) {
  std::vector<std::string_view> keys = SplitWords(kind.required);
  if (kind.link) keys.insert(keys.end(), {"target", "between"});
  const std::vector<std::string_view> optional = SplitWords(kind.optional);
  keys.insert(keys.end(), optional.begin(), optional.end());
  return keys;
}

}  // namespace gossamer::sim
