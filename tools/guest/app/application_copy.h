// An ApplicationCopy runs one copy of an application. It connects a Machine with the simulated
// cluster, starts, restarts and ends the process as a supervisor would, and logs what it does.
// Thread safety: that of a Machine.
#ifndef GOSSAMER_TOOLS_GUEST_APP_APPLICATION_COPY_H_
#define GOSSAMER_TOOLS_GUEST_APP_APPLICATION_COPY_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "sim/model/common/application.h"
#include "tools/guest/app/cluster_names.h"
#include "tools/guest/app/http_load.h"
#include "tools/guest/app/output_recorder.h"
#include "tools/guest/app/unmet_needs.h"
#include "tools/guest/app/wire_tap.h"
#include "tools/guest/linux/machine.h"

namespace gossamer::guest {

class ApplicationCopy final : private Environment {
 public:
  // Returns the program for the values of NODES and APP_COPY, which a start script may use.
  using Resolver =
      std::function<absl::StatusOr<Executable>(const std::vector<std::string>& variables)>;

  // `world` and `names` outlive it, and the world's log has an entry for this copy.
  ApplicationCopy(const sim::ApplicationWorld& world, sim::app::ApplicationLog* log,
                  const ClusterNames& names, Resolver resolve, uint32_t copy);
  ~ApplicationCopy() override;

  void Start();
  // See sim::RunningApplication for these three.
  void EndMeasurement();
  void BeginShutdown();
  void Stop();

  // Says whether a process has got SIGTERM, and has not ended yet.
  bool is_shutting_down() const { return phase_ == Phase::kShutdown; }
  std::vector<std::string> HostFilesRead() const { return machine_.HostFilesRead(); }

 private:
  enum class Phase : uint8_t { kMeasured, kShutdown, kOver };

  sim::Scheduler& scheduler() override { return world_.streams->scheduler(); }
  sim::ByteStreams& streams() override { return *world_.streams; }
  Now NowOf(uint32_t machine) const override;
  uint32_t IpOf(uint32_t machine) const override;
  uint32_t Resolve(uint32_t ip, uint16_t port) const override;
  std::vector<HostName> HostNames() const override { return names_.All(); }
  Route RouteTo(uint32_t ip, uint16_t port) const override;
  void OnCall(uint32_t machine, const CallRecord& call) override;
  std::unique_ptr<StreamTap> OnConnect(uint32_t machine, uint32_t ip, uint16_t port) override;
  void OnUnknownName(uint32_t machine, std::string_view name) override;
  void OnIgnoredCall(uint32_t machine, std::string_view what) override;
  void OnFileWrite(uint32_t machine, const std::string& path, std::string_view bytes) override;
  void OnLog(uint32_t machine, std::string_view line) override;
  void OnExit(uint32_t machine, int wait_status) override;
  void OnFailure(uint32_t machine, const Failure& failure) override;

  Instant now() const { return world_.streams->scheduler().now(); }
  const sim::Servers& servers() const { return world_.streams->servers(); }
  const sim::AppSpec& spec() const { return *world_.scenario->app; }
  void StartProcess();
  void Kill();
  void KeepFiles();
  bool IsOtherService(uint32_t ip, uint16_t port) const;
  // `what` goes into the report. See UnmetNeeds::OnService for `explanation`.
  void OnOtherService(const std::string& what, const std::string& explanation);
  void OnWrite(std::string_view command, std::optional<std::string_view> key);
  void WatchLinks();
  // `failure` is empty for exit code 0.
  void OnEnded(const std::string& failure, bool can_restart);
  void EndShutdown(sim::app::Shutdown::Result result, const std::string& how);
  // Returns a clause on the service or the call that may have caused a failure now.
  std::optional<std::string> Excuse() const;
  // Ends the run, because a difference from the real world may be the cause of `what`.
  void AbortExcused(const std::string& what, const std::string& excuse);
  void Abort(absl::StatusCode code, const std::string& why);

  const sim::ApplicationWorld& world_;
  const ClusterNames& names_;
  const Resolver resolve_;
  const uint32_t copy_;
  sim::app::ApplicationLog& shared_log_;  // of all copies
  sim::app::CopyLog& log_;
  std::optional<sim::app::CopyLog> measured_log_;  // from SIGTERM until Stop
  WireTap::Context wire_;
  OutputRecorder output_;
  UnmetNeeds needs_;
  std::optional<HttpLoad> http_;
  std::optional<Executable> executable_;
  Phase phase_ = Phase::kMeasured;
  Instant sigterm_at_;
  bool takes_output_ = true;
  Machine machine_;  // comes last, since its taps use the rest
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_APP_APPLICATION_COPY_H_
