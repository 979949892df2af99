#include "tools/guest_cluster/settings.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "tools/guest/probe.h"
#include "tools/guest_cluster/start_files.h"
#include "tools/real_server/directives.h"

namespace gossamer::guest {
namespace {

using Commands = std::vector<std::vector<std::string_view>>;

class SettingsQuery {
 public:
  SettingsQuery(const Binary& binary, const real::ConfigFile& config)
      : binary_(binary), config_(config) {}

  Settings Run() const {
    const Directives defaults = Defaults();
    Commands wrong;
    for (const auto& [name, value] : defaults) wrong.push_back({"CONFIG", "SET", name, "?"});
    const std::vector<resp::Reply> refusals = Ask(wrong);
    Settings settings;
    for (size_t i = 0; const auto& [name, current] : defaults) {
      settings[name] = real::OtherValues(current, refusals[i++].text);
    }
    // Their I/O threads count while they wait, which the kernel does not recognize as waiting.
    const real::Program& program = binary_.program;
    if (!program.ours() && program.major < (program.kind == real::ProgramKind::kValkey ? 9 : 8))
      settings.erase("io-threads");
    RemoveRefused(defaults, &settings);
    return settings;
  }

 private:
  // Returns a reply for each command, which is empty if the server has not given one.
  std::vector<resp::Reply> Ask(Commands commands, const Directives& directives = {}) const {
    sim::NodeInfo node;
    node.port = 6379;
    node.cport = 16379;
    commands.insert(commands.begin(), LoginCommand());
    std::vector<resp::Reply> replies =
        ProbeNewServer(binary_.executable, ConfigText(binary_, node, config_, directives),
                       node.port, commands)
            .replies;
    replies.resize(commands.size());
    replies.erase(replies.begin());
    return replies;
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

  // A value at which the server crashes stays, so that a run reports it.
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
};

}  // namespace

Settings DiscoverSettings(const BinarySet& binaries, const real::ConfigFile& config) {
  Settings common = SettingsQuery(binaries.all().front(), config).Run();
  for (size_t i = 1; i < binaries.all().size(); ++i) {
    Settings other = SettingsQuery(binaries.all()[i], config).Run();
    std::erase_if(common, [&](const auto& one) { return other[one.first] != one.second; });
  }
  return common;
}

}  // namespace gossamer::guest
