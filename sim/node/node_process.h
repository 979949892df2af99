// A NodeProcess is one life of a simulated server's data plane: the DataNode and the Member that
// ship in gossamer-server, in an Environment of virtual time, byte streams and simulated files.
//
// It is the counterpart of the server's DataHost, and decides nothing. The bus thread belongs to
// the model of hosts, which calls the functions under that heading. What the two threads send each
// other arrives after a short random delay, and either can be stalled alone. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_NODE_PROCESS_H_
#define GOSSAMER_SIM_NODE_NODE_PROCESS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/rng.h"
#include "core/node/data_node.h"
#include "core/node/member/member.h"
#include "sim/node/bus_access.h"
#include "sim/node/byte_streams.h"
#include "sim/node/data_thread.h"
#include "sim/node/node_bus_port.h"
#include "sim/node/node_clients.h"
#include "sim/node/node_dialer.h"
#include "sim/node/node_disk.h"
#include "sim/node/node_observer.h"

namespace gossamer::sim {

// What all processes of a run share. It outlives them.
struct ProcessContext {
  const Servers* servers = nullptr;
  Scheduler* scheduler = nullptr;
  ByteStreams* streams = nullptr;
  BusAccess* bus = nullptr;  // may be null
  std::vector<NodeObserver*> observers;
  NodeDialer::Hurry hurry;
  Duration replica_lag;      // see NodeClients
  bool ideal_disks = false;  // see NodeDisk
  bool prefetches = false;   // the processes do not fit in the CPU cache
  mutable std::shared_ptr<const PlaceTable> latest_places;  // see server::Member
};

class NodeProcess final : private DataThread,
                          private server::CommandObserver,
                          private server::Process,
                          private server::ProcessInfo,
                          private server::Log {
 public:
  // `files` outlive the process.
  NodeProcess(uint32_t node, server::ServerConfig config, uint64_t seed, SimulatedStorage* files,
              const ProcessContext& context);
  // Kills the process, unless Stop came first.
  ~NodeProcess() override;
  NodeProcess(const NodeProcess&) = delete;
  NodeProcess& operator=(const NodeProcess&) = delete;

  // Loads the files, which takes no time, and listens. Clients are served after the member's first
  // turn. A process that cannot load its files exits.
  void Start();
  // As SIGTERM. Where the server would refuse to end, it is killed, as a service manager does.
  void RequestShutdown();
  // Ends an orderly shutdown.
  void Stop();
  void Halt() override;

  // Has the data thread obey an update that does not come from the member.
  void Post(server::ClusterUpdate update);

  // Stalls the data thread alone, or lets it go on.
  void SetStalled(bool stalled);
  // Stalls the data thread when it has run the next command of a client, before it replies.
  void StallBeforeReply() { stalls_before_reply_ = true; }
  // The bus thread alone is stalled: a data thread that calls it waits.
  void SetBusStalled(bool stalled);
  // Begins a turn as soon as the thread is free.
  void Wake() override;
  // See NodeDialer::Hurry.
  void Hurry(Instant deadline);
  // Returns the virtual time at which the node's monotonic clock shows `mono`.
  Instant ToVirtual(Instant mono) const { return clock_.ToVirtual(mono); }
  // Returns whether a request sent now would be answered soon.
  bool responsive() const;
  // Returns whether the data thread is stalled, or waits for a stalled bus thread.
  bool blocked() const { return stalled_ || waits_for_bus_; }
  BlockedInterval last_blocked() const { return last_blocked_; }
  // Returns why synchronous replication keeps the node from serving any key, or an empty string.
  std::string SyncObstacle() const;
  const server::DataNode& data() const { return data_; }
  // Returns the keys that the node's offset stands for. While it loads a full sync, or exits
  // because that has failed, they are those of its RDB file.
  const Keyspace& HeldKeys() const;
  void NoteFirstStart() { data_.NoteFirstStart(); }
  server::ServerConfig& config() { return config_; }

  // ---- For the bus thread ----

  server::Member& member() { return member_; }
  const server::DataStatus& status() const { return port_.status(); }
  // Fetches what a turn of the member reads here into the CPU cache.
  void Prefetch() const;
  // Sends the data thread what the member's turn asks of it.
  void EndMemberTurn();
  void Deliver(server::ChannelMessage message);
  // Returns until when the bus thread takes no input; kNever: until the stall ends.
  Instant SilentUntil();

 private:
  // Leaves out the member's events, which observers of the simulator get as such.
  class MemberLog final : public server::Log {
   public:
    explicit MemberLog(server::Log* log) : log_(*log) {}
    bool Shows(server::LogLevel /*level*/) const override { return false; }
    void Write(server::LogLevel level, std::string_view text) override { log_.Write(level, text); }
    void Emit(const DataEvent& event) override { log_.Emit(event); }

   private:
    server::Log& log_;
  };

  // The parts of a turn. The thread can be busy after each but the last.
  enum class Step : uint8_t { kServe, kFlush, kWrite };

  ThreadClock& thread_clock() override { return clock_; }
  void PostAt(Instant at, std::function<void()> task) override;
  void OnDiskWait(const std::string& path) override;

  void BeforeCommand(const Session& session) override;
  void AfterCommand(const Session& session, const Request& request, const Command* command,
                    std::string_view reply) override;

  const server::ProcessInfo& info() const override { return *this; }
  uint64_t Random() override { return rng_.Next64(); }
  void Free(std::unique_ptr<Keyspace> /*keys*/) override {}
  void OnLoaded(const absl::Status& status) override;
  void Exit() override { exiting_ = true; }
  bool exiting() const override { return exiting_ || halted_; }
  void Crash(CrashKind /*kind*/) override { Halt(); }
  // Scripts take no time here, so none is ever slow.
  void ServeOthers(server::ClientSocket* /*busy*/) override {}
  void RunExclusively(absl::FunctionRef<void()> run) override { run(); }
  void OnFinalSave() override { in_final_save_ = true; }
  void OnFinalSaveFailed() override { in_final_save_ = false; }
  void AfterUpdates(std::function<void()> run) override { PostAt(ThreadDelay(), std::move(run)); }
  std::optional<server::ConfigRefusal> PrepareConfig(const server::ServerConfig& next,
                                                     const std::set<std::string>& changed) override;
  void CommitConfig() override {}

  int64_t id() const override { return node_; }
  std::string OperatingSystem() const override { return "gossamer-sim"; }
  uint64_t ResidentBytes() const override { return 0; }
  std::string BootId() const override { return std::to_string(files_.power_losses()); }
  Cpu CpuTimes() const override { return {}; }
  server::TlsFacts Certificates() const override { return {}; }

  bool Shows(server::LogLevel level) const override;
  void Write(server::LogLevel level, std::string_view text) override;
  void Emit(const DataEvent& event) override;

  // Returns when the thread can go on; kNever while it is stalled, or the process is paused.
  Instant ReadyAt() const;
  void SetTimer(Instant at);
  void OnTimer(Instant at);
  // Runs the steps of a turn until it is over, or the thread is busy beyond `limit`.
  void Run(Instant limit);
  void Serve();
  void Flush();
  void Apply(const server::ClusterUpdate& update);
  Instant ThreadDelay();

  const uint32_t node_;
  const ProcessContext& context_;
  Scheduler& scheduler_;
  SimulatedStorage& files_;
  server::ServerConfig config_;
  Rng rng_;
  ThreadClock clock_{node_, context_.servers, &scheduler_, &rng_};
  NodeDisk disk_;
  NodeDialer dialer_{node_, context_.servers, context_.streams, this, context_.hurry};
  NodeBusPort port_{node_, config_, context_.servers, context_.bus, &scheduler_, this};
  MemberLog member_log_{this};
  server::Member member_{config_, &member_log_, &context_.latest_places};
  server::DataNode data_{&config_, {clock_, *this, disk_, dialer_, *this, &port_}};
  NodeClients clients_{&data_.clients(), context_.streams, this, &rng_, context_.replica_lag};

  std::vector<std::function<void()>> posted_;
  Instant last_message_;  // arrival from the bus thread
  std::optional<absl::Status> loaded_;
  mutable std::unique_ptr<Keyspace> file_keys_;  // caches HeldKeys
  mutable std::shared_ptr<const std::string> loaded_file_;
  bool in_final_save_ = false;
  Step step_ = Step::kServe;
  Instant turn_began_ = kNever;
  Instant poll_due_ = kNever;
  BlockedInterval last_blocked_;
  std::vector<Instant> timers_;  // the earliest is last
  bool opened_ = false;
  bool running_ = false;  // within Run
  bool woken_ = false;    // since the turn began
  bool yielded_ = false;  // it has yielded to a long turn of a member on the same thread
  bool stalled_ = false;
  bool stalls_before_reply_ = false;
  bool bus_stalled_ = false;
  bool waits_for_bus_ = false;
  bool exiting_ = false;
  bool halted_ = false;
  bool stopped_ = false;
  // A liveness token: timers that find it expired belong to a process that has ended.
  const std::shared_ptr<NodeProcess*> self_ = std::make_shared<NodeProcess*>(this);
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_NODE_PROCESS_H_
