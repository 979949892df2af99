// Observers are how checkers, reports and exporters watch a simulated cluster.
//
// The world calls every observer in the order of registration, on its own thread, for everything
// that happens, in the total order of events. Observers change nothing.
#ifndef GOSSAMER_SIM_MODEL_COMMON_OBSERVER_H_
#define GOSSAMER_SIM_MODEL_COMMON_OBSERVER_H_

#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/data_event.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/bus/message.h"
#include "core/cluster/state/event.h"
#include "sim/clients/client_result.h"
#include "sim/node/servers.h"  // IWYU pragma: export (BlockedInterval)
#include "sim/scenario/types/file_damage.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class World;
struct LinkFault;
struct ProgramReport;

// A NodeIndex is a node of the scenario, by its position: shard s's first primary is node s; its
// replicas follow after all primaries.
struct NodeIndex {
  uint32_t value = 0xffffffff;
  constexpr auto operator<=>(const NodeIndex&) const = default;
};

// Progress is how far an action has come that adds or removes nodes, or moves slots over time.
struct Progress {
  uint32_t moved_slots = 0;
  std::optional<Duration> took;  // none while it runs
  bool gave_up = false;
  bool awaits_operator = false;  // it has given up because only an operator may accept a loss
};

// An Incident is a fault or an action that was carried out.
struct Incident {
  uint32_t number = 0;  // position in the scenario's timeline
  Instant at;
  const TimelineItem* item = nullptr;
  std::vector<NodeIndex> victims;        // nodes that the target selected
  std::shared_ptr<const LinkFault> cut;  // of a partition: the links that carry nothing
  std::vector<NodeIndex>
      primaries;  // those victims that were primaries with slots, in their own view
  std::vector<int64_t> lost_shards;   // shards of which no live node is left after it
  std::vector<std::string> refusals;  // what could not be done, as "node 3: ERR ..."
  std::vector<uint16_t> sides = {};   // of a fault of links: see LinkFault::side
  std::optional<Progress> progress = std::nullopt;
};

// A ProcessChange is what became of a node's process.
enum class ProcessChange : uint8_t { kStarted, kKilled, kHostLost, kPaused, kResumed };

// DurableEpochs are what a node's disk holds for certain, as far as votes and epochs go.
struct DurableEpochs {
  Epoch current_epoch;
  Epoch last_vote_epoch;
  Epoch config_epoch;
  // Of a real program: it has written the vote together with an earlier message for that link.
  bool queued_behind_message = false;
};

// LostWrites are what clients had written to a primary that had acknowledged it, and that is gone
// since another node serves in its place. They are told when the successor is promoted if the
// primary is dead by then, else when it dies, or steps down and resynchronises; several times when
// a part is lost later. In the model a primary is written to at the scenario's write_rate while it
// runs and its cluster state is ok, and a replica has what was written `lag` ago. So nothing is
// lost without a write_rate, nor by a failover for which the primary waits. Writes are also lost
// when the last node that has them discards its data; then that node is both `from` and
// `successor`.
struct LostWrites {
  NodeIndex from;       // who had acknowledged them
  NodeIndex successor;  // who serves without them
  int64_t bytes = 0;    // of the replication stream
  Duration writes;      // how long clients wrote them: bytes / write_rate
  Instant at = {};      // of the loss; set in a RunReport
};

// A SyncEnd is the end of a replica's attempt to synchronize, in a scenario with `data`.
struct SyncEnd {
  // kAborted is a full sync that exceeded the output buffer limit.
  enum class Kind : uint8_t { kPartial, kFull, kAborted };

  NodeIndex replica;
  Kind kind = Kind::kPartial;
  Duration took;
};

// A crash or a hang of a real program.
struct ProgramFailure {
  Instant at;
  NodeIndex node;
  bool hangs = false;
  std::string text;  // follows the name of the node
  std::vector<std::string> backtrace = {};
  std::string exemption = {};  // the fault after which a program may refuse to go on
};

// What the timeline does to a node, beside the faults that an Incident describes.
enum class Intervention : uint8_t {
  kKill,
  kTerminate,  // SIGTERM
  kCutPower,
  kDeleteData,
  kDeleteState,  // its nodes.conf or sync.conf, or the whole node
  kNewAddress,
  kReusedAddress,
  kRestoreData,      // its data files are replaced by a copy
  kRestoreState,     // so are its nodes.conf and sync.conf
  kRemove,           // an operator begins to remove it from the cluster; it has no slots
  kDeleteNodesConf,  // it follows a kDeleteState after which the node has no ID
};

// An operator's request to move slots with their keys.
struct MigrationRequest {
  NodeIndex from;
  NodeIndex to;
  std::span<const int64_t> slots;
  bool atomic = false;
};

class Observer {
 public:
  virtual ~Observer() = default;
  virtual void OnStart(const World&) {}
  // Tells of a core event of `node`.
  virtual void OnEvent(Instant, NodeIndex /*node*/, const Event&) {}
  // Says whether OnEvent is to hear of links that go down. A storm has hundreds of millions of
  // them. It is asked once, after OnStart.
  virtual bool WatchesLinks() const { return true; }
  // Tells that an AUTH_REQUEST or AUTH_ACK left `from` for `to`; `durable` is what from's disk held
  // at that moment.
  virtual void OnVoteSent(Instant, NodeIndex /*from*/, NodeIndex /*to*/, const Message&,
                          const DurableEpochs&) {}
  // Tells of an incident. It lives as long as the run, and may be refused more until the end.
  virtual void OnIncident(Instant, const Incident&) {}
  // Tells that an incident with a Progress has taken a further step.
  virtual void OnProgress(Instant, const Incident&) {}
  // Tells that a fault with a length was undone.
  virtual void OnIncidentEnd(Instant, const Incident&) {}
  // Tells that a node started again (`with_disk` or blank). It is not called for the first start.
  virtual void OnRestart(Instant, NodeIndex, bool /*with_disk*/) {}
  // Tells that a process came or went. It is not called for the first start. `kStarted` comes
  // before what the new process does and before OnRestart.
  virtual void OnProcess(Instant, NodeIndex, ProcessChange) {}
  // Tells that acknowledged writes are lost, within the turn in which it happened: of a promotion
  // before the core's kPromoted is told or after it, at the same instant.
  virtual void OnWritesLost(Instant, const LostWrites&) {}
  virtual void OnSyncEnd(Instant, const SyncEnd&) {}
  // With a workload the nodes write the server's log, at the level notice, if an observer says yes.
  virtual bool WatchesServerLog() const { return false; }
  virtual void OnServerLog(Instant, NodeIndex, bool /*warning*/, std::string_view /*line*/) {}
  // Tells what the clients of a workload saw, just before OnEnd. Their writes are not judged yet.
  virtual void OnClients(Instant, const ClientResult&) {}
  // Is called at each full virtual second, after the events of that instant.
  virtual void OnSecond(Instant) {}
  virtual void OnEnd(Instant) {}
  // Reports that a node begins to save nodes.conf.
  virtual void OnSave(Instant, NodeIndex) {}
  // Tells that a node has run an operator's command without an error, such as {"CLUSTER", "RESET"}.
  // The steps of a slot migration are left out.
  virtual void OnCommand(Instant, NodeIndex, std::span<const std::string> /*arguments*/) {}
  // Tells that `node` receives a message that a fault has changed and that can still be decoded.
  virtual void OnCorruptMessage(Instant, NodeIndex /*node*/, NodeIndex /*from*/, const Message&) {}
  // These two are called just before it happens.
  virtual void OnIntervention(Instant, NodeIndex, Intervention) {}
  virtual void OnMigration(Instant, const MigrationRequest&) {}
  // If it does, it goes on hearing of events after OnEnd, in the final read.
  virtual bool WatchesFinalRead() const { return false; }
  // If it does, it is left out of runs with real programs.
  virtual bool NeedsModel() const { return false; }
  // If it does, it is left out of runs with a group.
  virtual bool NeedsCluster() const { return false; }
  virtual void OnProgramFailure(const ProgramFailure&) {}
  // With real programs, this is the last call.
  virtual void OnProgramReport(const ProgramReport&) {}
  // Reports a step of a node's data plane, in a run with a workload. Of real programs, only the
  // events that triggers can wait for are reported.
  virtual void OnDataEvent(Instant, NodeIndex, const DataEvent&) {}
  // Reports a line that a copy of the application (RunOptions::application) has printed. Those of
  // its shutdown follow OnEnd.
  virtual void OnApplicationOutput(Instant, uint32_t /*copy*/, std::string_view /*line*/) {}
  // Reports that the node is about to start with damaged files.
  virtual void OnFileDamage(Instant, NodeIndex, const DamagedFiles&) {}
  // Hands over a file that a copy of the application has written, after OnEnd. `name` is a relative
  // path without "..".
  virtual void OnApplicationFile(uint32_t /*copy*/, const std::string& /*name*/,
                                 std::string_view /*bytes*/) {}
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_COMMON_OBSERVER_H_
