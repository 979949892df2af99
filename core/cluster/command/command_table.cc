#include "core/cluster/command/command_table.h"

#include <optional>

#include "absl/strings/match.h"
#include "core/base/strings.h"

namespace gossamer {
namespace {

constexpr CommandEntry kTable[] = {
    {"addslots", -3, AddSlotsCommand, "ADDSLOTS <slot> [<slot> ...]",
     "Assign unowned slots to this node."},
    {"addslotsrange", -4, AddSlotsRangeCommand, "ADDSLOTSRANGE <start> <end> [<start> <end> ...]",
     "Assign ranges of unowned slots to this node. Both ends of a range are included."},
    {"bumpepoch", 2, BumpEpochCommand, "BUMPEPOCH",
     "Raise this node's config epoch above all others."},
    {"count-failure-reports", 3, CountFailureReportsCommand, "COUNT-FAILURE-REPORTS <node-id>",
     "Return the number of unexpired failure reports about a node."},
    {"countkeysinslot", 3, CountKeysInSlotCommand, "COUNTKEYSINSLOT <slot>",
     "Return the number of keys that this node stores in a slot."},
    {"delslots", -3, DelSlotsCommand, "DELSLOTS <slot> [<slot> ...]",
     "Mark slots as unassigned in this node's view."},
    {"delslotsrange", -4, DelSlotsRangeCommand, "DELSLOTSRANGE <start> <end> [<start> <end> ...]",
     "Mark ranges of slots as unassigned in this node's view. Both ends of a range are included."},
    {"explain", -2, ExplainCommand, "EXPLAIN [<node-id>]",
     "Show which nodes are unreachable, which primaries report them, and what a failover is "
     "waiting for."},
    {"failover", -2, FailoverCommand, "FAILOVER [FORCE|TAKEOVER|ACCEPT-LOSS]",
     "Promote this replica. FORCE does not contact the primary; TAKEOVER also skips the election. "
     "ACCEPT-LOSS makes a node of a synchronous shard serve although it may lack writes."},
    {"flushslots", 2, FlushSlotsCommand, "FLUSHSLOTS", "Unassign all slots of this node."},
    {"forget", 3, ForgetCommand, "FORGET <node-id>",
     "Remove a node from the node table and blacklist it temporarily."},
    {"getkeysinslot", 4, GetKeysInSlotCommand, "GETKEYSINSLOT <slot> <count>",
     "Return the names of keys that this node stores in a slot."},
    {"info", 2, InfoCommand, "INFO", "Return the cluster state and its statistics."},
    {"keyslot", 3, KeySlotCommand, "KEYSLOT <key>", "Return the hash slot of a key."},
    {"links", 2, LinksCommand, "LINKS",
     "Return the cluster bus links to and from each peer, one map per link."},
    {"meet", -4, MeetCommand, "MEET <ip> <port> [<bus-port>]",
     "Start a handshake with another node to join its cluster."},
    {"myid", 2, MyIdCommand, "MYID", "Return this node's ID."},
    {"myshardid", 2, MyShardIdCommand, "MYSHARDID", "Return the ID of this node's shard."},
    {"nodes", 2, NodesCommand, "NODES",
     "Every known node, one line each: <id> <ip:port@bus-port[,hostname]> <flags> <primary> <ping> "
     "<pong> <epoch> <link> <slot> ..."},
    {"replicas", 3, ReplicasCommand, "REPLICAS <node-id>", "Return the replicas of a primary."},
    {"slaves", 3, ReplicasCommand, "", ""},
    {"replicate", -3, ReplicateCommand, "REPLICATE (<node-id>|NO ONE)",
     "Make this node a replica of a primary or, with NO ONE, an empty primary."},
    {"reset", -2, ResetCommand, "RESET [HARD|SOFT]",
     "Forget all other nodes and slots. HARD also generates a new node ID and resets the epochs to "
     "0."},
    {"saveconfig", 2, SaveConfigCommand, "SAVECONFIG",
     "Write the cluster configuration file to disk."},
    {"set-config-epoch", 3, SetConfigEpochCommand, "SET-CONFIG-EPOCH <epoch>",
     "Set the config epoch of a new node that has not joined a cluster yet."},
    {"setslot", -4, SetSlotCommand,
     "SETSLOT <slot> (IMPORTING <node-id>|MIGRATING <node-id>|STABLE|NODE <node-id>) [TIMEOUT "
     "<ms>]",
     "Mark a slot as importing, migrating or stable, or assign it to a node."},
    {"shards", 2, ShardsCommand, "SHARDS", "Return the slots and nodes of every shard."},
    {"slots", 2, SlotsCommand, "SLOTS", "Return the slot ranges and the nodes that serve them."},
    {"help", 2, HelpCommand, "HELP", "Print this help."},
    {"cancelslotmigrations", -2, NoDataPlane, "CANCELSLOTMIGRATIONS",
     "Cancel all atomic slot migrations from this node."},
    {"canremove", 3, NoDataPlane, "CANREMOVE <node-id>",
     "Return OK, or the reasons that this node knows against removing a node. Ask all nodes."},
    {"flushslot", -3, NoDataPlane, "", ""},
    {"getslotmigrations", 2, NoDataPlane, "GETSLOTMIGRATIONS",
     "Return recent atomic slot migrations from and to this node."},
    {"migrateslots", -4, NoDataPlane,
     "MIGRATESLOTS SLOTSRANGE <start> <end> [<start> <end> ...] NODE <node-id> "
     "[AUTH <username> <password>] [SLOTSRANGE ...]",
     "Migrate slots and their keys to other nodes atomically."},
    {"slot-stats", -4, NoDataPlane, "", ""},
    {"sync", 3, NoDataPlane, "SYNC (ENABLE|DISABLE)",
     "Turn synchronous replication on or off for the shard of this primary."},
    {"syncslots", -3, SyncSlotsCommand, "", ""},
};

}  // namespace

std::span<const CommandEntry> CommandTable() { return kTable; }

const CommandEntry* FindCommand(std::string_view word) {
  for (const CommandEntry& entry : kTable) {
    if (SameWord(word, entry.name)) return &entry;
  }
  return nullptr;
}

bool CommandCall::Is(size_t index, std::string_view text) const {
  return SameWord(word(index), text);
}

bool SameWord(std::string_view a, std::string_view b) {
  return absl::EqualsIgnoreCase(ToAbsl(a), ToAbsl(b));
}

bool ParseInteger(std::string_view text, int64_t* value) {
  const bool negative = !text.empty() && text[0] == '-';
  const std::string_view digits = text.substr(negative ? 1 : 0);
  if (digits.size() > 1 && digits[0] == '0') return false;
  if (negative && digits == "0") return false;
  uint64_t magnitude = 0;
  if (!ParseU64(digits, &magnitude)) return false;
  constexpr uint64_t kLimit = uint64_t{1} << 63;
  if (magnitude > (negative ? kLimit : kLimit - 1)) return false;
  *value = static_cast<int64_t>(negative ? ~magnitude + 1 : magnitude);
  return true;
}

CommandReply SyntaxErrorOf(const CommandCall& call) {
  constexpr size_t kShown = 128;
  return CommandReply::Error("unknown subcommand or wrong number of arguments for '" +
                             call.word(0).substr(0, kShown) + "'. Try CLUSTER HELP.");
}

CommandReply WrongArity(std::string_view name) {
  return CommandReply::Error("wrong number of arguments for 'cluster|" + std::string(name) +
                             "' command");
}

CommandReply UnknownNode(std::string_view word) {
  return CommandReply::Error("Unknown node " + std::string(word));
}

NodeKey FindNode(const State& s, std::string_view word) {
  const std::optional<NodeName> name = NodeName::Parse(word);
  return name.has_value() ? s.peers.Find(*name) : kNoKey;
}

NodeKey FindLastingNode(const State& s, std::string_view word) {
  const NodeKey node = FindNode(s, word);
  return node.valid() && s.peers.Has(node, flag::kHandshake) ? kNoKey : node;
}

}  // namespace gossamer
