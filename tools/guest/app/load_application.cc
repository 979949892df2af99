#include "tools/guest/app/load_application.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/guest/app/application_copy.h"
#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/host/command.h"
#include "tools/guest/linux/host/core_binding.h"
#include "tools/guest/linux/host/host_files.h"

namespace gossamer::guest {
namespace {

constexpr char kSampleNodes[] =
    "10.0.0.1:6379,10.0.0.2:6379,10.0.0.3:6379,10.0.0.4:6379,10.0.0.5:6379,10.0.0.6:6379";

class Copies final : public sim::RunningApplication {
 public:
  Copies(sim::ApplicationWorld world, const ApplicationCopy::Resolver& resolve)
      : world_(std::move(world)), names_(world_) {
    log_->copies.resize(static_cast<size_t>(world_.scenario->app->copies));
    for (const sim::Expectation& expected : world_.scenario->expect) {
      if (expected.kind == sim::ExpectKind::kOutput) log_->matches[expected.name] = {};
    }
    for (uint32_t i = 0; i < log_->copies.size(); ++i)
      copies_.emplace_back(world_, log_.get(), names_, resolve, i);
    StartWhenFormed();
  }

  void EndMeasurement() override {
    stopped_ = true;
    for (ApplicationCopy& copy : copies_) copy.EndMeasurement();
  }

  void BeginShutdown() override {
    for (ApplicationCopy& copy : copies_) copy.BeginShutdown();
  }

  std::shared_ptr<const sim::app::ApplicationLog> log() const override { return log_; }

  bool IsShuttingDown() const override {
    return std::ranges::any_of(copies_, &ApplicationCopy::is_shutting_down);
  }

  void Stop() override {
    std::set<std::string> paths;
    for (ApplicationCopy& copy : copies_) {
      copy.Stop();
      for (std::string& path : copy.HostFilesRead()) paths.insert(std::move(path));
    }
    const uint64_t hash = HashHostFiles(std::vector(paths.begin(), paths.end()));
    log_->files = {paths.size(), absl::StrCat(absl::Hex(hash, absl::kZeroPad16))};
  }

 private:
  // Nobody deploys an application before its cluster exists.
  void StartWhenFormed() {
    if (stopped_) return;
    const sim::Servers& servers = world_.streams->servers();
    const sim::StartKind start = world_.scenario->start;
    const auto is_ready = [&](const sim::NodeInfo& info) {
      const ClusterNode* const node = servers.node(info.index.value);
      return node == nullptr || node->state().health.ok;
    };
    if ((start == sim::StartKind::kCold || start == sim::StartKind::kMeet) &&
        !std::ranges::all_of(*world_.nodes, is_ready)) {
      sim::Scheduler& scheduler = world_.streams->scheduler();
      return scheduler.At(scheduler.now() + Millis(100), [this] { StartWhenFormed(); });
    }
    names_.Start();
    for (ApplicationCopy& copy : copies_) copy.Start();
  }

  const sim::ApplicationWorld world_;
  const std::shared_ptr<sim::app::ApplicationLog> log_ =
      std::make_shared<sim::app::ApplicationLog>();
  ClusterNames names_;
  CoreBinding core_;
  std::deque<ApplicationCopy> copies_;
  bool stopped_ = false;
};

class GuestApplication final : public sim::Application {
 public:
  GuestApplication(std::string command, std::vector<std::string> variables)
      : command_(std::move(command)), variables_(std::move(variables)) {}

  // A version manager's script takes longer than a short run, so the results are kept.
  absl::StatusOr<Executable> Resolve(const std::vector<std::string>& own) const {
    const std::scoped_lock lock(mutex_);
    const auto [entry, is_new] = resolved_.try_emplace(own);
    if (is_new) {
      // The user's own variables come later, and take precedence.
      std::vector<std::string> all = own;
      all.insert(all.end(), variables_.begin(), variables_.end());
      entry->second = ResolveCommand(command_, all);
    }
    return entry->second;
  }

  const std::string& command() const override { return command_; }
  const std::vector<std::string>& variables() const override { return variables_; }
  std::string_view NameOfCall(uint32_t number) const override {
    const SystemCall* const call = FindSystemCall(number);
    return call != nullptr ? call->name : "one that is not simulated";
  }
  std::unique_ptr<sim::RunningApplication> Start(sim::ApplicationWorld world) const override {
    return std::make_unique<Copies>(std::move(world),
                                    std::bind_front(&GuestApplication::Resolve, this));
  }

 private:
  const std::string command_;
  const std::vector<std::string> variables_;
  mutable std::mutex mutex_;
  mutable std::map<std::vector<std::string>, absl::StatusOr<Executable>> resolved_;
};

}  // namespace

absl::StatusOr<std::shared_ptr<const sim::Application>> LoadApplication(
    const std::string& command, const std::vector<std::string>& variables) {
  auto application = std::make_shared<const GuestApplication>(command, variables);
  // A wrong command is reported before the first run.
  absl::Status status = application
                            ->Resolve({absl::StrCat("NODES=", kSampleNodes), "APP_COPY=0",
                                       "SENTINELS=10.0.0.7:26379", "PRIMARY_NAME=mymaster"})
                            .status();
  if (!status.ok()) return status;
  return application;
}

}  // namespace gossamer::guest
