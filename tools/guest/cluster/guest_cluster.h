// A GuestCluster runs the nodes of one simulation as guests. It connects the hosts of the World
// with the Machines, in both directions. Thread safety: that of a Machine.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_GUEST_CLUSTER_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_GUEST_CLUSTER_H_

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/utf8.h"
#include "sim/check/evidence/program_report.h"
#include "sim/clients/operators.h"
#include "sim/model/common/kinds.h"
#include "sim/model/host/guests.h"
#include "tools/guest/cluster/debugger.h"
#include "tools/guest/cluster/guest_clients.h"
#include "tools/guest/cluster/inspector.h"
#include "tools/guest/cluster/migration_bugs.h"
#include "tools/guest/cluster/node_watch.h"
#include "tools/guest/cluster/output_checks.h"
#include "tools/guest/cluster/programs.h"
#include "tools/guest/cluster/start_files.h"
#include "tools/guest/cluster/topology.h"
#include "tools/guest/linux/host/core_binding.h"
#include "tools/guest/linux/machine.h"
#include "tools/guest/server/crash_log.h"
#include "tools/guest/server/log_line.h"

namespace gossamer::guest {

class GuestCluster final : public sim::Guests, private Environment, private Topology::Console {
 public:
  // `binaries` and `options` outlive it.
  GuestCluster(const sim::GuestWorld& world, const BinarySet& binaries,
               const ProgramOptions& options);
  ~GuestCluster() override;

  void WarmUp() override;
  void Begin(std::vector<uint32_t> clients_beside) override;
  void Handle(const sim::TimedEvent& event) override;
  void UpdateMirrors() override;
  sim::ClientSide client_side() override;
  std::shared_ptr<const sim::ProgramReport> Finish(Instant end, bool keeps_files) override;

  void ReportRefusalsTo(std::vector<std::string>* refusals) override { refusals_ = refusals; }
  std::string Command(uint32_t node, std::vector<std::string> arguments) override;
  void Configure(uint32_t node, const Directives& directives) override;
  void ShutDownWithFailover(uint32_t node) override;
  sim::Operators& operators() override { return operators_; }
  SyncStatus SyncStatusOf(uint32_t node) const override;
  bool MayShowBug(uint32_t node, std::string_view bug) const override {
    return binaries_.MayShowBug(node < nodes_.size() ? nodes_[node].binary : nullptr, bug);
  }

  Instant SilentUntil(uint32_t node) override;
  sim::BlockedInterval LastBlocked(uint32_t node) override;
  std::string WriteRefusal(uint32_t node) override;
  SlotRefusals Refusals(uint32_t node, const SlotSet& own) override;
  void ResetConnections(const Between& between) override { streams_.Reset(AmongNodes(between)); }
  void Blackhole(uint32_t number, const Between& between) override {
    streams_.Blackhole(number, AmongNodes(between));
  }
  void EndBlackhole(uint32_t number) override { streams_.EndBlackhole(number); }
  bool BeginShutdown(uint32_t node) override;
  void OnExit(uint32_t node) override {
    nodes_[node].machine.Kill();
    topology_->OnProcessChange();
  }
  void OnPowerLoss(uint32_t node) override { nodes_[node].machine.LosePower(); }
  void OnRestart(uint32_t node, bool with_disk) override;
  void SetPaused(uint32_t node, bool paused) override {
    nodes_[node].machine.SetPaused(paused);
    topology_->OnProcessChange();
  }
  sim::FileSet FilesOf(uint32_t node) override {
    return ReadNodeFiles(nodes_[node].machine.disk());
  }

 private:
  struct Node {
    Node(const Machine::Options& options, Environment* environment)
        : machine(options, environment) {}

    // These belong to its latest process.
    const Binary* binary = nullptr;
    std::unique_ptr<NodeWatch> watch;
    real::CrashLog crash;
    std::optional<std::string> refusal;  // see NoteRefusal
    std::string memory_map;              // from the beginning of a crash
    Instant started_at;
    bool started_on_full_disk = false;
    bool found_corrupt_file = false;
    std::optional<sim::RespClient> console;  // the operator's connection
    std::optional<Instant> blocked_since;
    sim::BlockedInterval last_blocked;  // before that

    bool has_damaged_files = false;  // no process has loaded them yet
    bool has_exited = false;         // by itself
    bool was_killed = false;         // the last process that had loaded its files
    Machine machine;
  };

  sim::Scheduler& scheduler() override { return scheduler_; }
  sim::ByteStreams& streams() override { return streams_; }
  Now NowOf(uint32_t node) const override { return servers().NowOf(node); }
  bool disk_full(uint32_t node) const override { return servers().disk_full(node); }
  sim::ErrorRates error_rates(uint32_t node) const override { return servers().error_rates(node); }
  Instant SyncedAt(uint32_t node) const override { return servers().SyncedAt(node); }
  uint32_t IpOf(uint32_t node) const override;
  uint32_t Resolve(uint32_t ip, uint16_t port) const override;
  bool IsOnIdealDisk(const std::string& path) const override;
  void OnCall(uint32_t node, const CallRecord& call) override;
  std::unique_ptr<StreamTap> NewTap(uint32_t node, const sim::Socket& socket) override;
  void OnFileWrite(uint32_t node, const std::string& path, std::string_view bytes) override;
  bool TearsWrite(uint32_t node) const override;
  void OnLog(uint32_t node, std::string_view line) override;
  void OnExit(uint32_t node, int wait_status) override;
  void OnFailure(uint32_t node, const Failure& failure) override;
  void OnIgnoredCall(uint32_t node, std::string_view what) override {
    // A crash report tries calls that the program otherwise does not need.
    if (!nodes_[node].crash.has_crashed()) report_.not_simulated.insert(EscapeBytes(what));
  }
  void OnBlocked(uint32_t node) override;
  // Notes the refused call that would explain a failure. Only one from before a crash report does.
  void NoteRefusal(Node* n) {
    if (!n->crash.has_crashed()) n->refusal = n->machine.refusals().CauseOfFailure(now());
  }
  // What the cluster does without that node is no fault of the program, so the run ends.
  void EndForNeededCall(const std::string& call) {
    if (!report_.needed_call.empty() || finished_) return;
    report_.needed_call = EscapeBytes(call);
    ScheduleEnd(sim::RunEnd::kStopAt);
  }
  void ScheduleEnd(sim::RunEnd how) {
    world_.run.queue->Add(std::max(now(), Instant{}), sim::kWorldActor, sim::kWorldActor,
                          {.data = static_cast<uint64_t>(how), .kind = sim::kind::kEnd});
  }

  const sim::Servers& servers() const { return *world_.servers; }
  Instant now() const { return scheduler_.now(); }
  sim::Host& host(uint32_t node) const;
  const Binary& BinaryOf(uint32_t node) const;
  Topology::Launch LaunchOf(uint32_t node) {
    return {node, &BinaryOf(node), &directives_[node], &nodes_[node].machine};
  }
  void StartFirst(uint32_t node);
  // Follows which nodes have copied a replica that never synced.
  void TrackEmptied(uint32_t node);
  void TrackBlocking(uint32_t node);
  void WriteBack();
  // Returns nothing if the node cannot be probed now.
  std::optional<Inspector::Subject> SubjectOf(uint32_t node) const;
  void FuzzCommands(uint32_t node);
  void CheckAof(uint32_t node);
  void CheckAnswers();
  void CheckLog(uint32_t node, const real::LogLine& line);
  // These two follow which changed lines the node's latest process runs.
  // The interval doubles, so that the total cost is proportional to the final size of the files.
  void CheckAofRepeatedly(uint32_t node, Duration interval);
  void AttachDebugger();
  void WhileRunning(uint32_t node, Instant at, sim::Scheduler::Task task) override;
  void Send(uint32_t node, const std::vector<std::string>& arguments,
            std::vector<std::string>* refusals, const std::function<void()>& on_reply) override;
  void NoteCommand(uint32_t node, const std::vector<std::string>& arguments);
  // Observers get what has happened in the warm-up when they begin to watch.
  void Notify(std::function<void(sim::Observer*)> notify);
  // Returns the fault that explains an exit with an error, or an empty string.
  std::string WhyMayExit(uint32_t node, const std::string& text) const;
  void Report(uint32_t node, const Failure& failure, std::string_view when);
  void Report(const sim::ProgramFailure& failure);
  void EndRun(uint32_t node, const absl::Status& error);

  const sim::GuestWorld world_;
  const BinarySet& binaries_;
  const real::ConfigFile& config_;
  const std::optional<Breakpoint> breakpoint_;
  CoreBinding core_;
  Debugger debugger_;
  sim::Scheduler scheduler_;
  sim::ProgramReport report_;
  OutputChecks output_checks_{&scheduler_, &report_};
  MigrationBugs migration_bugs_;
  sim::ByteStreams streams_;
  sim::Operators operators_;
  std::vector<Directives> directives_;  // by node
  std::vector<std::string>* refusals_ = nullptr;
  std::vector<std::function<void(sim::Observer*)>> early_news_;
  bool begun_ = false;
  bool finished_ = false;
  bool clients_run_ = false;
  bool has_stray_keys_ = false;  // a command or a damaged file may have left keys without a slot
  std::unique_ptr<Topology> topology_;
  std::optional<GuestClients> clients_;
  std::optional<Inspector> inspector_;  // with clients_
  std::deque<Node> nodes_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_GUEST_CLUSTER_H_
