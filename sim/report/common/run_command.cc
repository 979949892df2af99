#include "sim/report/common/run_command.h"

#include "core/base/quoted_words.h"
#include "core/base/words.h"
#include "core/cluster/settings/bugs.h"
#include "sim/measure/run_report.h"
#include "sim/model/common/application.h"
#include "sim/model/common/guest_programs.h"

namespace gossamer::sim {

std::string ApplicationOptionsText(const Application& application) {
  std::string text = " --app " + ShellWord(application.command());
  for (const std::string& one : application.variables()) text += " --app-env " + ShellWord(one);
  return text;
}

std::string RunCommand(std::string_view word, std::string_view file, std::string_view cell,
                       const RunOptions& options) {
  std::string command = "gossamer-sim " + std::string(word);
  const auto add = [&command](std::string_view name, std::string_view value) {
    command.append(" ").append(name).append(" ").append(ShellWord(value));
  };
  command += " " + ShellWord(file);
  add("--seed", std::to_string(options.seed));
  if (!cell.empty()) add("--cell", cell);
  if (options.programs) add("--binary", options.programs->Argument());
  if (options.programs && !options.programs->ConfigPath().empty())
    add("--config-file", options.programs->ConfigPath());
  if (options.application) command += ApplicationOptionsText(*options.application);
  if (options.rules) add("--rules", *options.rules);
  if (!options.bugs.empty()) {
    add("--bugs", JoinedOf(options.bugs, [](Bug bug) { return InfoOf(bug).name; }, ","));
  }
  if (options.cpu) add("--cpu", options.cpu->preset);
  if (options.transport != Transport::kTyped) add("--transport", NameOf(options.transport));
  if (options.stop_at) add("--stop-at", std::to_string(options.stop_at->us) + "us");
  if (options.max_events != 0) add("--max-events", std::to_string(options.max_events));
  return command;
}

}  // namespace gossamer::sim
