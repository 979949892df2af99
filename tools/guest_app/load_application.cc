#include "tools/guest_app/load_application.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/guest/calls/call.h"
#include "tools/guest/host/command.h"
#include "tools/guest/host/core_binding.h"
#include "tools/guest/host/host_files.h"
#include "tools/guest_app/application_copy.h"

namespace gossamer::guest {
namespace {

class Copies final : public sim::RunningApplication {
 public:
  // `executable` outlives it.
  Copies(sim::ApplicationWorld world, const Executable* executable)
      : world_(std::move(world)), executable_(*executable) {
    world_.log->copies.resize(static_cast<size_t>(world_.scenario->app->copies));
    for (uint32_t i = 0; i < world_.log->copies.size(); ++i) copies_.emplace_back(world_, i);
    for (const sim::Expectation& expected : world_.scenario->expect) {
      if (expected.kind == sim::ExpectKind::kOutput) world_.log->matches[expected.name] = {};
    }
    StartWhenFormed();
  }

  void Stop() override {
    stopped_ = true;
    std::set<std::string> paths;
    for (ApplicationCopy& copy : copies_) {
      copy.Stop();
      for (std::string& path : copy.HostFilesRead()) paths.insert(std::move(path));
    }
    const uint64_t hash = HashHostFiles(std::vector(paths.begin(), paths.end()));
    world_.log->files = {paths.size(), absl::StrCat(absl::Hex(hash, absl::kZeroPad16))};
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
    for (ApplicationCopy& copy : copies_) copy.Start(executable_);
  }

  const sim::ApplicationWorld world_;
  const Executable& executable_;
  CoreBinding core_;
  std::deque<ApplicationCopy> copies_;
  bool stopped_ = false;
};

class GuestApplication final : public sim::Application {
 public:
  GuestApplication(std::string command, std::vector<std::string> variables, Executable executable)
      : command_(std::move(command)),
        variables_(std::move(variables)),
        executable_(std::move(executable)) {}

  const std::string& command() const override { return command_; }
  const std::vector<std::string>& variables() const override { return variables_; }
  std::string_view NameOfCall(uint32_t number) const override {
    const SystemCall* const call = FindSystemCall(number);
    return call != nullptr ? call->name : "one that is not simulated";
  }
  std::unique_ptr<sim::RunningApplication> Start(sim::ApplicationWorld world) const override {
    return std::make_unique<Copies>(std::move(world), &executable_);
  }

 private:
  const std::string command_;
  const std::vector<std::string> variables_;
  const Executable executable_;
};

}  // namespace

absl::StatusOr<std::shared_ptr<const sim::Application>> LoadApplication(
    const std::string& command, const std::vector<std::string>& variables) {
  absl::StatusOr<Executable> executable = ResolveCommand(command, variables);
  if (!executable.ok()) return executable.status();
  return std::make_shared<const GuestApplication>(command, variables, *std::move(executable));
}

}  // namespace gossamer::guest
