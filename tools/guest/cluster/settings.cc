#include "tools/guest/cluster/settings.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/config_options.h"
#include "tools/guest/cluster/start_files.h"
#include "tools/guest/linux/probe.h"
#include "tools/guest/server/directives.h"

namespace gossamer::guest {
namespace {

using Commands = std::vector<std::vector<std::string_view>>;

class SettingsQuery {
 public:
  SettingsQuery(const Binary& binary, const real::ConfigFile& config,
                std::vector<std::string>* crashes)
      : binary_(binary), config_(config), crashes_(*crashes) {}

  Settings Run() const {
    // A run has more to say about a server that does not start.
    if (AskNewServer({}, {}).replies.empty()) return {};
    const Directives defaults = Defaults();
    Commands wrong;
    for (const auto& [name, value] : defaults) wrong.push_back({"CONFIG", "SET", name, "?"});
    const std::vector<resp::Reply> refusals = Ask(wrong);
    Settings settings;
    for (size_t i = 0; const auto& [name, current] : defaults) {
      settings[name] = real::OtherValues(current, refusals[i++].text);
      // A scenario cannot have the values that only Redis knows for a cluster option.
      std::erase_if(settings[name], [&name](const std::string& value) {
        ClusterOptions options;
        return FindOption(name) != nullptr && !ApplyOption(name, value, &options).ok();
      });
    }
    if (binary_.HasCountingIoThreads()) settings.erase("io-threads");
    RemoveRefused(defaults, &settings);
    return settings;
  }

 private:
  ProbeResult AskNewServer(Commands commands, const Directives& directives) const {
    sim::NodeInfo node;
    node.port = 6379;
    node.cport = 16379;
    commands.insert(commands.begin(), LoginCommand());
    const auto install = [&](FileSystem* disk) {
      InstallConfig(binary_, node, config_, directives, disk);
      return kConfigPath;
    };
    return ProbeNewServer(binary_.executable, install, node.port, commands);
  }

  // Returns a reply for each command, which is an error if the server has not given one.
  std::vector<resp::Reply> Ask(const Commands& commands, const Directives& directives = {}) const {
    const ProbeResult probe = AskNewServer(commands, directives);
    if (probe.replies.size() > commands.size())
      return {probe.replies.begin() + 1, probe.replies.end()};
    // A crash also takes the earlier replies of a pipeline, so its command is found by halving.
    if (commands.size() > 1) {
      const auto middle = commands.begin() + std::ssize(commands) / 2;
      std::vector<resp::Reply> replies = Ask({commands.begin(), middle});
      std::ranges::move(Ask({middle, commands.end()}), std::back_inserter(replies));
      return replies;
    }
    if (probe.failure && probe.failure->kind != Failure::Kind::kUnsupported && !commands.empty()) {
      std::string when = JoinedOf(commands[0], [](auto one) { return std::string(one); }, " ");
      for (const auto& [name, value] : directives)
        when = absl::StrCat("a start with ", name, " ", value);
      crashes_.push_back(std::move(when));
    }
    resp::Reply error;
    error.kind = resp::Reply::Kind::kError;
    return {error};
  }

  Directives Defaults() const {
    const std::vector<resp::Reply> items = Ask({{"CONFIG", "GET", "*"}})[0].items;
    Directives defaults;
    for (size_t i = 0; i + 1 < items.size(); i += 2) {
      const std::string& name = items[i].text;
      const std::string& value = items[i + 1].text;
      if (!value.empty() && real::MayBeDrawn(name) && !config_.Sets(name)) defaults[name] = value;
    }
    return defaults;
  }

  void RemoveRefused(const Directives& defaults, Settings* settings) const {
    Commands trials;
    for (const auto& [name, values] : *settings) {
      for (const std::string& value : values) {
        trials.push_back({"CONFIG", "SET", name, value});
        trials.push_back({"CONFIG", "SET", name, defaults.at(name)});
      }
    }
    const std::vector<resp::Reply> replies = Ask(trials);
    Settings accepted;
    for (size_t i = 0; i < trials.size(); i += 2) {
      const std::string name(trials[i][2]);
      const std::string value(trials[i][3]);
      const bool only_at_start = replies[i + 1].kind == resp::Reply::Kind::kError;
      if (only_at_start ? Ask({{"PING"}}, {{name, value}})[0].text == "PONG"
                        : replies[i].kind != resp::Reply::Kind::kError) {
        accepted[name].push_back(value);
      }
    }
    *settings = std::move(accepted);
  }

  const Binary& binary_;
  const real::ConfigFile& config_;
  std::vector<std::string>& crashes_;
};

}  // namespace

Settings DiscoverSettings(const BinarySet& binaries, const real::ConfigFile& config,
                          std::vector<std::string>* crashes) {
  Settings common = SettingsQuery(binaries.all().front(), config, crashes).Run();
  for (size_t i = 1; i < binaries.all().size(); ++i) {
    Settings other = SettingsQuery(binaries.all()[i], config, crashes).Run();
    std::erase_if(common, [&](const auto& one) { return other[one.first] != one.second; });
  }
  return common;
}

}  // namespace gossamer::guest
