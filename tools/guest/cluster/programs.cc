#include "tools/guest/cluster/programs.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "core/base/words.h"
#include "tools/guest/cluster/guest_cluster.h"
#include "tools/guest/cluster/settings.h"
#include "tools/guest/cluster/unsupported.h"
#include "tools/guest/linux/calls/call.h"

namespace gossamer::guest {
namespace {

class Programs final : public sim::GuestPrograms {
 public:
  Programs(std::string argument, BinarySet binaries, ProgramOptions options)
      : argument_(std::move(argument)),
        binaries_(std::move(binaries)),
        options_(std::move(options)) {
    if (!options_.is_base) return;
    std::erase_if(options_.config.lines, [this](const real::ConfigLine& line) {
      return std::ranges::any_of(binaries_.all(),
                                 [&](const Binary& one) { return !one.NameOf(line[0]); });
    });
  }

  std::string Argument() const override { return argument_; }
  std::string ConfigPath() const override { return options_.config.path; }
  std::string Text() const override {
    std::string text = JoinedOf(binaries_.all(), [](const Binary& one) { return one.Text(); });
    if (binaries_.sentinel()) text += ", Sentinel " + binaries_.sentinel()->Text();
    if (options_.config.path.empty()) return text;
    const auto hash = static_cast<uint16_t>(HashText(options_.config.Text()));
    return absl::StrCat(text, " with configuration ", absl::Hex(hash, absl::kZeroPad4));
  }
  bool HaveCommand(std::string_view name) const override { return binaries_.AllKnow(name); }
  Settings DiscoverSettings(std::vector<std::string>* crashes) const override {
    return guest::DiscoverSettings(binaries_, options_.config, crashes);
  }
  void ApplyConfig(bool overrides, sim::Scenario* scenario) const override {
    const real::ConfigFile& config = options_.config;
    const bool has_users = config.acl || config.Sets("user") || config.Sets("requirepass") ||
                           config.Sets("primaryuser") || config.Sets("primaryauth");
    if (overrides && has_users && scenario->workload) {
      for (const char* name : {"user", "primaryuser", "primaryauth"})
        scenario->workload->server.erase(name);
    }
    config.ApplyTo(overrides, scenario);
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
  std::vector<std::string> ChangedLines() const override {
    std::set<std::string> all;
    for (const Binary& binary : binaries_.all()) {
      for (const auto& [address, lines] : binary.changed_lines)
        all.insert(lines.begin(), lines.end());
      for (const std::string& path : binary.absent_files) all.insert(path + ":0");
    }
    return {all.begin(), all.end()};
  }
  std::unique_ptr<sim::Guests> NewGuests(const sim::GuestWorld& world) const override {
    return std::make_unique<GuestCluster>(world, binaries_, options_);
  }

 private:
  const std::string argument_;
  const BinarySet binaries_;
  ProgramOptions options_;
};

}  // namespace

absl::StatusOr<std::shared_ptr<const sim::GuestPrograms>> LoadPrograms(
    const std::string& argument, const ProgramOptions& options) {
  absl::StatusOr<BinarySet> binaries = BinarySet::Load(argument);
  if (!binaries.ok()) return binaries.status();
  if (options.diff) {
    if (const absl::Status found = binaries->FindChangedLines(*options.diff); !found.ok())
      return absl::Status(found.code(), "--diff: " + std::string(found.message()));
  }
  return std::make_shared<const Programs>(argument, *std::move(binaries), options);
}

}  // namespace gossamer::guest
