// Command table: the CLUSTER subcommands, and what their handlers share.
#ifndef GOSSAMER_CORE_CLUSTER_COMMAND_COMMAND_TABLE_H_
#define GOSSAMER_CORE_CLUSTER_COMMAND_COMMAND_TABLE_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/command/command.h"
#include "core/cluster/state/state.h"

namespace gossamer {

// One command that is being handled.
struct CommandCall {
  Turn& t;
  const ClusterCommand& command;
  const std::vector<SlotKeys>& keys;

  // The number of words, the subcommand included.
  size_t size() const { return command.words.size(); }
  const std::string& word(size_t index) const { return command.words[index]; }
  // True when word `index` is `text`, in upper or lower case.
  bool Is(size_t index, std::string_view text) const;
};

struct CommandEntry {
  std::string_view name;  // lower case, as in "cluster|meet"
  // The number of words, CLUSTER included. A negative one means at least so many.
  int arity = 0;
  CommandReply (*handler)(CommandCall& call) = nullptr;
  // What HELP says. A subcommand without usage has no line there.
  std::string_view usage;
  std::string_view help;
};

// Every subcommand, in the order of HELP.
std::span<const CommandEntry> CommandTable();
// The entry that `word` names, or null.
const CommandEntry* FindCommand(std::string_view word);

bool SameWord(std::string_view a, std::string_view b);
// Reads a decimal integer as the server does: without leading zeros, plus or blanks.
bool ParseInteger(std::string_view text, int64_t* value);

// The error for more words than any form of the subcommand takes.
CommandReply SyntaxErrorOf(const CommandCall& call);
CommandReply WrongArity(std::string_view name);
CommandReply UnknownNode(std::string_view word);
// The known node with that id, or kNoKey.
NodeKey FindNode(const State& s, std::string_view word);
// Finds a node like FindNode, but none in a handshake, as its id is made up and will go away.
NodeKey FindLastingNode(const State& s, std::string_view word);

// These handlers decide who is in the cluster and in which role (command_topology.cc).
CommandReply MeetCommand(CommandCall& call);
CommandReply ForgetCommand(CommandCall& call);
CommandReply ReplicateCommand(CommandCall& call);
CommandReply FailoverCommand(CommandCall& call);
CommandReply ResetCommand(CommandCall& call);
CommandReply BumpEpochCommand(CommandCall& call);
CommandReply SetConfigEpochCommand(CommandCall& call);

// These handlers decide who serves which slot (command_slots.cc).
CommandReply AddSlotsCommand(CommandCall& call);
CommandReply DelSlotsCommand(CommandCall& call);
CommandReply AddSlotsRangeCommand(CommandCall& call);
CommandReply DelSlotsRangeCommand(CommandCall& call);
CommandReply FlushSlotsCommand(CommandCall& call);
CommandReply SetSlotCommand(CommandCall& call);
CommandReply CountKeysInSlotCommand(CommandCall& call);
CommandReply GetKeysInSlotCommand(CommandCall& call);

// These handlers answer questions, or need no other module (command.cc).
CommandReply HelpCommand(CommandCall& call);
CommandReply InfoCommand(CommandCall& call);
CommandReply NodesCommand(CommandCall& call);
CommandReply SlotsCommand(CommandCall& call);
CommandReply ShardsCommand(CommandCall& call);
CommandReply LinksCommand(CommandCall& call);
CommandReply ReplicasCommand(CommandCall& call);
CommandReply MyIdCommand(CommandCall& call);
CommandReply MyShardIdCommand(CommandCall& call);
CommandReply KeySlotCommand(CommandCall& call);
CommandReply CountFailureReportsCommand(CommandCall& call);
CommandReply ExplainCommand(CommandCall& call);
CommandReply SaveConfigCommand(CommandCall& call);
// Only the data side sends these; a client's SYNCSLOTS ends there.
// - TAKE <source> <first> <last> ...: claims slots whose keys have all arrived.
// - YIELD <own ID> <first> <last> ...: names the slots that the shard's record has given away.
// - INQUIRE|OUTBID <target>: the two steps by which a source voids a claim that has not arrived.
// - GRANT <target>: a source expects a claim.
CommandReply SyncSlotsCommand(CommandCall& call);
// The part of SyncSlotsCommand that runs TAKE and YIELD.
CommandReply TakeSlotsCommand(CommandCall& call);
// Refuses commands that need keys, which the core does not have.
CommandReply NoDataPlane(CommandCall& call);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_COMMAND_COMMAND_TABLE_H_
