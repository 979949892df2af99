// An ApplicationCopy is one process of an application. It connects a Machine with the network and
// the names of the simulated cluster, and logs what the process does. Thread safety: that of a
// Machine.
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
#include "sim/app/connection_recorder.h"
#include "sim/model/common/application.h"
#include "tools/guest/machine.h"

namespace gossamer::guest {

class ApplicationCopy final : private Environment {
 public:
  // Returns the program for the values of NODES and APP_COPY, which a start script may use.
  using Resolver =
      std::function<absl::StatusOr<Executable>(const std::string& nodes, uint32_t copy)>;

  // `world` outlives it, and its log has an entry for this copy.
  ApplicationCopy(const sim::ApplicationWorld& world, uint32_t copy);
  ~ApplicationCopy() override { Stop(); }

  void Start(const Resolver& resolve);
  // Kills the process, and leaves its log as it is.
  void Stop();
  std::vector<std::string> HostFilesRead() const { return machine_.HostFilesRead(); }

 private:
  class Tap;

  sim::Scheduler& scheduler() override { return world_.streams->scheduler(); }
  sim::ByteStreams& streams() override { return *world_.streams; }
  Now NowOf(uint32_t machine) const override;
  uint32_t IpOf(uint32_t machine) const override;
  uint32_t Resolve(uint32_t ip, uint16_t port) const override;
  std::vector<HostName> HostNames() const override;
  void OnCall(uint32_t machine, const CallRecord& call) override;
  std::unique_ptr<StreamTap> OnConnect(uint32_t machine, uint32_t ip, uint16_t port) override;
  void OnUnknownName(uint32_t machine, std::string_view name) override;
  void OnIgnoredCall(uint32_t machine, std::string_view what) override;
  void OnLog(uint32_t machine, std::string_view line) override;
  void OnExit(uint32_t machine, int wait_status) override;
  void OnFailure(uint32_t machine, const Failure& failure) override;

  Instant now() const { return world_.streams->scheduler().now(); }
  const sim::Servers& servers() const { return world_.streams->servers(); }
  bool IsOtherService(uint32_t ip, uint16_t port) const;
  void OnWrite(std::string_view command, std::optional<std::string_view> key);
  void WatchLinks();
  void Abort(absl::StatusCode code, const std::string& why);

  const sim::ApplicationWorld& world_;
  const uint32_t copy_;
  sim::app::CopyLog& log_;
  sim::app::RecorderContext recording_;
  std::string last_ignored_;
  Instant last_ignored_at_ = kNever;
  bool has_connected_ = false;
  bool stopped_ = false;
  Machine machine_;  // comes last, since its taps use the rest
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_APP_APPLICATION_COPY_H_
