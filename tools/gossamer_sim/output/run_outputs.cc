#include "tools/gossamer_sim/output/run_outputs.h"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <iostream>
#include <optional>
#include <system_error>
#include <utility>

#include "sim/export/node_log.h"
#include "sim/export/perfetto_writer.h"
#include "sim/report/json/event_writer.h"
#include "sim/scenario/load/node_list.h"
#include "sim/scenario/types/units.h"
#include "tools/gossamer_sim/run/build_info.h"

namespace gossamer::tool {
namespace {

// Returns the filter that the options ask for. Returns nothing, with a line on stderr, when
// --only-nodes names nodes that the cluster lacks.
std::optional<sim::OutputFilter> FilterOf(const TraceArguments& trace,
                                          const sim::Scenario& scenario) {
  sim::OutputFilter filter;
  for (const std::string& type : trace.only_types) filter.AddType(type);
  if (trace.window) {
    filter.OnlyWindow(Instant{} + trace.window->first, Instant{} + trace.window->second);
  }
  if (trace.only_nodes.empty()) return filter;
  const auto nodes = sim::ParseNodeList(trace.only_nodes, scenario);
  if (!nodes.ok()) {
    const sim::UnitError& error = nodes.error();
    std::fprintf(stderr, "gossamer-sim: --only-nodes: %s%s%s\n", error.message.c_str(),
                 error.help.empty() ? "" : "; ", error.help.c_str());
    return std::nullopt;
  }
  filter.OnlyNodes(nodes.value());
  return filter;
}

// Returns what a capture says about itself: its run and its filters.
std::string SectionComment(const TraceArguments& trace, const ScenarioFile& file,
                           const sim::RunOptions& options) {
  const sim::Scenario& scenario = *file.scenario;
  std::string text = "scenario " + file.path + " (" + file.hash + "), seed " +
                     std::to_string(options.seed) + ", rules " +
                     options.rules.value_or(scenario.rules) + ", digest version " +
                     std::to_string(sim::kDigestVersion) +
                     "\nvirtual time 0 is 2026-01-01 00:00:00 UTC; captured where packets arrive";
  if (!trace.only_nodes.empty()) text += "\nonly nodes " + trace.only_nodes;
  for (size_t i = 0; i < trace.only_types.size(); ++i) {
    text += (i == 0 ? "\nonly types " : ", ") + trace.only_types[i];
  }
  if (trace.window) {
    text += "\nonly from " + sim::FormatDuration(trace.window->first);
    if (trace.window->second < kNever - Instant{}) {
      text += " to " + sim::FormatDuration(trace.window->second);
    }
  }
  return text;
}

bool IsNumbered(std::string_view name, std::string_view prefix, std::string_view suffix) {
  const size_t end = name.find_first_not_of("0123456789", prefix.size());
  return name.starts_with(prefix) && end != std::string_view::npos && end > prefix.size() &&
         name.substr(end) == suffix;
}

}  // namespace

// ---- OutputStream ----

bool OutputStream::Open(const std::string& path) {
  path_ = path;
  if (path != "-") file_.open(path, std::ios::binary | std::ios::trunc);
  return Check();
}

bool OutputStream::Close() {
  stream()->flush();
  return Check();
}

std::ostream* OutputStream::stream() { return path_ == "-" ? &std::cout : &file_; }

bool OutputStream::Check() {
  if (*stream()) return true;
  std::fprintf(stderr, "gossamer-sim: cannot write %s\n", path_.c_str());
  return false;
}

// ---- LogDirectory ----

bool LogDirectory::Fail(const std::string& path, std::string_view why) {
  if (good_) {
    std::fprintf(stderr, "gossamer-sim: cannot write %s: %s\n", path.c_str(),
                 std::string(why).c_str());
  }
  good_ = false;
  return false;
}

bool LogDirectory::Open(const std::string& path) {
  namespace fs = std::filesystem;
  path_ = path;
  std::error_code error;
  fs::create_directories(path, error);
  if (error) return Fail(path, error.message());
  std::vector<fs::path> old;
  for (fs::directory_iterator it(path, error), end; !error && it != end; it.increment(error)) {
    const std::string name = it->path().filename().string();
    if (IsNumbered(name, "node-", ".log") || IsNumbered(name, "app-", ".log") ||
        IsNumbered(name, "app-", sim::NodeLog::kFilesSuffix)) {
      old.push_back(it->path());
    }
  }
  for (const fs::path& file : old) {
    if (error) break;
    file.extension() == ".log" ? fs::remove(file, error) : fs::remove_all(file, error);
  }
  return !error || Fail(path, error.message());
}

void LogDirectory::Append(std::string_view kind, uint32_t number, std::string_view text) {
  AppendTo(std::string(kind) + "-" + std::to_string(number) + ".log", text);
}

void LogDirectory::AppendTo(const std::string& name, std::string_view text) {
  if (!good_) return;
  const std::string path = path_ + "/" + name;
  std::error_code ignored;
  if (name.find('/') != std::string::npos)
    std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  std::FILE* file = std::fopen(path.c_str(), "ab");
  if (file == nullptr) {
    Fail(path, std::strerror(errno));
    return;
  }
  const bool written = std::fwrite(text.data(), 1, text.size(), file) == text.size();
  const int error = written ? 0 : errno;
  if (std::fclose(file) != 0 || !written) Fail(path, std::strerror(written ? errno : error));
}

// ---- RunOutputs ----

std::ostream* RunOutputs::NewStream(const std::string& path) {
  OutputStream& output = streams_.emplace_back();
  if (output.Open(path)) return output.stream();
  streams_.pop_back();
  return nullptr;
}

void RunOutputs::Add(std::unique_ptr<sim::Observer> observer, RunRequest* request) {
  request->extras.push_back(observer.get());
  observers_.push_back(std::move(observer));
}

ExitCode RunOutputs::Open(const TraceArguments& trace, const ScenarioFile& file,
                          RunRequest* request) {
  const std::optional<sim::OutputFilter> filter = FilterOf(trace, *file.scenario);
  if (!filter) return ExitCode::kUsage;
  if (!trace.events.empty()) {
    std::ostream* stream = NewStream(trace.events);
    if (stream == nullptr) return ExitCode::kEnvironment;
    Add(std::make_unique<sim::EventWriter>(stream, *filter), request);
  }
  if (!trace.perfetto.empty()) {
    std::ostream* stream = NewStream(trace.perfetto);
    if (stream == nullptr) return ExitCode::kEnvironment;
    Add(std::make_unique<sim::PerfettoWriter>(stream, *filter), request);
  }
  if (!trace.node_log.empty()) {
    if (!logs_.Open(trace.node_log)) return ExitCode::kEnvironment;
    auto log = std::make_unique<sim::NodeLog>(
        *filter,
        [this](sim::NodeIndex node, std::string_view text) {
          logs_.Append("node", node.value, text);
        },
        [this](uint32_t copy, std::string_view text) { logs_.Append("app", copy, text); });
    log->set_keep_file(
        [this](const std::string& name, std::string_view bytes) { logs_.AppendTo(name, bytes); });
    Add(std::move(log), request);
  }
  const bool open =
      OpenCapture(trace, file, *filter, request) && OpenRecording(trace, file, request);
  return open ? ExitCode::kPass : ExitCode::kEnvironment;
}

bool RunOutputs::OpenCapture(const TraceArguments& trace, const ScenarioFile& file,
                             const sim::OutputFilter& filter, RunRequest* request) {
  if (trace.pcap.empty()) return true;
  std::ostream* stream = NewStream(trace.pcap);
  if (stream == nullptr) return false;
  auto writer = std::make_unique<sim::PcapWriter>(
      stream, filter, SectionComment(trace, file, request->options), "gossamer-sim " + Version());
  request->options.tap = writer.get();
  Add(std::move(writer), request);
  return true;
}

bool RunOutputs::OpenRecording(const TraceArguments& trace, const ScenarioFile& file,
                               RunRequest* request) {
  if (trace.record.empty()) return true;
  std::ostream* stream = NewStream(trace.record);
  if (stream == nullptr) return false;
  sim::RecordedRun run;
  run.version = Version();
  run.build = BuildId();
  run.scenario_path = file.path;
  run.scenario_text = file.text;
  run.cell = file.scenario->cell;
  run.options = request->options;
  run.full = trace.record_full;
  recorder_ = std::make_unique<sim::Recorder>(run, stream);
  request->options.sink = recorder_.get();
  return true;
}

bool RunOutputs::Close(const std::optional<Digest>& digest) {
  // A run without a report did not end, so its recording stays without an end too.
  if (recorder_ && digest) recorder_->Finish(sim::DigestText(*digest));
  bool all = logs_.good();
  for (OutputStream& stream : streams_) all = stream.Close() && all;
  return all;
}

}  // namespace gossamer::tool
