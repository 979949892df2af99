// A CommandHost does what commands need of the program around them: the cluster member, the
// configuration, other connections, files.
//
// The server implements all of it, a simulated node only a part. Functions reply through
// call.reply. Thread safety: that of the program; commands call it while they run.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_COMMAND_HOST_H_
#define GOSSAMER_CORE_COMMANDS_STATE_COMMAND_HOST_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/cluster/command/command.h"
#include "core/keyspace/keyspace.h"
#include "core/scripting/script_host.h"
#include "core/slots/slot_set.h"

namespace gossamer {

struct Call;
struct Command;
struct Request;
struct RunningScript;
struct Session;

// A node as the cluster member knows it.
struct KnownNode {
  Endpoint address;  // `port` is the one that replicas use
  uint64_t config_epoch = 0;
  SlotSet claimed = {};               // in its last heartbeat
  int64_t heard_ms = 0;               // when a message last came from it, by the monotonic clock
  std::optional<uint32_t> link = {};  // identifies its current connection to this node
  bool foreign = false;               // it is known not to run Gossamer
  bool no_failover = false;           // its last heartbeat had the flag nofailover
};

// Why this node's data are not the last copy, or no longer wanted.
enum class DiscardReason : uint8_t {
  kNone,
  kRecord,       // the confirmed record of a synchronous shard
  kMigration,    // the other end of a migration has the keys
  kSameHistory,  // the new data continue these, or the primary that this node has left has them
  kOperator,
};

class CommandHost {
 public:
  virtual ~CommandHost() = default;

  // Runs a CLUSTER subcommand. `keys`: how many keys are in the slots that it names.
  virtual CommandReply RunCluster(const ClusterCommand& command,
                                  const std::vector<SlotKeys>& keys) = 0;
  virtual std::optional<KnownNode> FindNode(std::string_view /*id*/) { return std::nullopt; }
  // All connections of clients, by id.
  virtual std::vector<Session*> sessions() = 0;
  // The connections that this node has opened: to send slots, and to its primary.
  virtual std::vector<Session*> exports() { return {}; }
  // Ends another connection soon, without a reply.
  virtual void End(Session* session) = 0;

  // Ends the connection to the primary soon, which is then reopened. Returns whether there was
  // one.
  virtual bool EndPrimaryLink() { return false; }

  // Shows a line to all sessions that monitor, and notes in DataState::monitored if there are any.
  virtual void ShowMonitors(std::string_view line) = 0;

  // Sends a client out-of-band data, such as a Pub/Sub message.
  virtual void Push(Session* session, std::string_view bytes) = 0;
  // The same for `head` followed by a large `body`, which many clients can share.
  virtual void PushShared(Session* session, std::string_view head,
                          const std::shared_ptr<const std::string>& body) {
    Push(session, std::string(head) + *body);
  }
  // Sends a message to the subscribers of other nodes, or of this shard's.
  virtual void PublishToNodes(bool sharded, std::string_view channel, std::string_view message) = 0;

  // Frees keys that are no longer used, at a time of the host's choice.
  virtual void Discard(std::unique_ptr<Keyspace> /*keys*/) {}
  // Returns all unused memory to the operating system.
  virtual void PurgeMemory(Keyspace* /*keys*/) {}

  // All keys are about to be removed or replaced, so a snapshot under way has to end.
  virtual void BeforeFlush() = 0;
  // FLUSHALL has run, so the last snapshot has keys that must not come back.
  virtual void AfterFlushAll() {}

  virtual void RunConfig(Call& call) = 0;
  virtual void RunInfo(Call& call) = 0;
  virtual void RunDebug(Call& call) = 0;
  virtual void RunShutdown(Call& call) = 0;
  // BGSAVE, SAVE, REPLICAOF, PSYNC, SYNC, REPLCONF: files and other servers.
  virtual void RunSave(Call& call) = 0;
  virtual void RunReplication(Call& call) = 0;
  // ACL LOAD, SAVE and GENPASS: a file, and unpredictable numbers.
  virtual void RunAcl(Call& call) = 0;
  // MIGRATE: keys go to another server.
  virtual void RunMigrate(Call& call) = 0;
  // Is called now and then while a script of `call` runs, so that others can be served when it is
  // slow. `steps`: how many instructions it has run. Returns false when it has to end because the
  // program does. Without a clock a script ends after so many steps.
  virtual bool WhileScriptRuns(Call& /*call*/, uint64_t steps, RunningScript* /*running*/) {
    constexpr uint64_t kMaxSteps = 1'000'000'000;
    return steps < kMaxSteps;
  }
  // A clock with an arbitrary origin that advances while a script runs.
  virtual Duration ScriptClock() { return {}; }
  virtual void WriteLog(ScriptLogLevel /*level*/, std::string_view /*text*/) {}

  // Has run() run a command of a transaction, a script or the primary; it returns the command, or
  // null if it was refused. A host that measures commands does so here, too.
  virtual void RunQueued(const Request& /*request*/, Session* /*session*/,
                         const std::string& /*reply*/, absl::FunctionRef<const Command*()> run) {
    run();
  }

  // Returns the memory of all clients but replicas, if it is not the sum over their sessions
  // because they share replies.
  virtual std::optional<uint64_t> ClientBytes() { return std::nullopt; }

  // Deletes the keys of slots that are not this shard's. Without a reason, it saves them first and
  // deletes them later. A host without files returns false; see DiscardSlots.
  virtual bool DropSlots(const SlotSet& /*slots*/, DiscardReason /*reason*/) { return false; }
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_COMMAND_HOST_H_
