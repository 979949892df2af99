#include "tools/guest_cluster/programs.h"

#include <string_view>
#include <utility>
#include <vector>

#include "core/base/words.h"
#include "tools/guest/calls/call.h"
#include "tools/guest_cluster/guest_cluster.h"
#include "tools/guest_cluster/unsupported.h"

namespace gossamer::guest {
namespace {

class Programs final : public sim::GuestPrograms {
 public:
  Programs(std::string argument, BinarySet binaries, std::optional<Breakpoint> breakpoint)
      : argument_(std::move(argument)), binaries_(std::move(binaries)), breakpoint_(breakpoint) {}

  std::string Argument() const override { return argument_; }
  std::string Text() const override {
    return JoinedOf(binaries_.all(), [](const Binary& one) { return one.Text(); });
  }
  std::string NearestRules() const override { return binaries_.all().front().NearestRules(); }
  std::string_view NameOfCall(uint32_t number) const override {
    return FindSystemCall(number)->name;
  }
  std::vector<Unsupported> RemoveUnsupported(sim::Scenario* scenario) const override {
    return guest::RemoveUnsupported(binaries_, scenario);
  }
  std::vector<std::string> UnusedRules(const sim::Scenario& scenario) const override {
    std::vector<std::string> unused;
    for (const auto& [rules, path] : binaries_.paths_by_rules()) unused.push_back(rules);
    for (const sim::NodeOverride& entry : scenario.overrides) std::erase(unused, entry.rules);
    for (const sim::TimelineItem& item : scenario.timeline) std::erase(unused, item.pod.rules);
    return unused;
  }
  std::unique_ptr<sim::Guests> NewGuests(const sim::GuestWorld& world) const override {
    return std::make_unique<GuestCluster>(world, binaries_, breakpoint_);
  }

 private:
  const std::string argument_;
  const BinarySet binaries_;
  const std::optional<Breakpoint> breakpoint_;
};

}  // namespace

absl::StatusOr<std::shared_ptr<const sim::GuestPrograms>> LoadPrograms(
    const std::string& argument, std::optional<Breakpoint> breakpoint) {
  absl::StatusOr<BinarySet> binaries = BinarySet::Load(argument);
  if (!binaries.ok()) return binaries.status();
  return std::make_shared<const Programs>(argument, *std::move(binaries), breakpoint);
}

}  // namespace gossamer::guest
