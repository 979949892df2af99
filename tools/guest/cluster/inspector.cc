#include "tools/guest/cluster/inspector.h"

#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tools/guest/cluster/self_description.h"
#include "tools/guest/cluster/start_files.h"
#include "tools/guest/server/source_lines.h"

namespace gossamer::guest {

void KeepFiles(const std::string& folder, const Machine& machine, sim::ProgramReport* report) {
  for (auto& [name, bytes] : ReadNodeFiles(machine.disk()))
    report->files[absl::StrCat(folder, "/", name)] = std::move(bytes);
  if (const InodePtr config = machine.disk().Find(kConfigPath))
    report->files[folder + "/server.conf"] = config->bytes();
}

void Inspector::CheckAof(Instant at, const Subject& subject) {
  std::optional<std::string> log = aof_check_.Check(at, subject.server);
  if (!log) return;
  const Machine& machine = subject.server.machine;
  const std::string folder = absl::StrCat("node-", machine.options().node, "-reloaded");
  KeepFiles(folder, machine, &report_);
  report_.files[folder + ".log"] = *std::move(log) + "\n";
}

void Inspector::CheckAnswers(Instant at, const Subject& subject, bool keeps_other_keys) {
  const auto ask = [&subject](const std::vector<std::vector<std::string>>& pipeline) {
    ComparedData::Commands commands;
    for (const std::vector<std::string>& one : pipeline)
      commands.emplace_back(one.begin(), one.end());
    return subject.watch.Ask(std::move(commands)).replies;
  };
  const uint32_t node = subject.server.machine.options().node;
  const SelfDescription answers = CheckSelfDescription(ask, keeps_other_keys);
  sim::InvariantVerdict& verdict = report_.verdicts[sim::Invariant::kConsistentInfo];
  verdict.judged += answers.compared;
  if (answers.compared == 0) verdict.Count(at, node, "node does not answer");
  for (const std::string& text : answers.contradictions)
    verdict.Report(at, node, absl::StrCat("on node ", node, ", ", text));
}

std::optional<sim::ProgramFailure> Inspector::FuzzCommands(Instant at, const Subject& subject) {
  const Machine& machine = subject.server.machine;
  const std::optional<CommandFuzzer::Crash> crash =
      command_fuzzer_.Try(machine, subject.server.port);
  if (!crash) return std::nullopt;
  return sim::ProgramFailure{
      at,
      {machine.options().node},
      /*hangs=*/false,
      crash->log.Text(crash->wait_status) + "; only a copy of it, after " + crash->commands,
      real::WithSourceLines(crash->log.backtrace(), machine.MemoryMap())};
}

std::string Inspector::Describe(const Subject& subject, size_t index) const {
  return ComparedData::ValueText(subject.watch.Ask(data_.ValueCommands(index)).replies);
}

}  // namespace gossamer::guest
