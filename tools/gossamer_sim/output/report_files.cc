#include "tools/gossamer_sim/output/report_files.h"

#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <utility>

#include "sim/report/formats/csv_report.h"
#include "sim/report/formats/junit_report.h"
#include "sim/report/formats/markdown_report.h"
#include "sim/report/formats/prometheus_report.h"
#include "sim/report/html/html_report.h"
#include "sim/sweep/baseline.h"
#include "tools/gossamer_sim/output/file_spool.h"

namespace gossamer::tool {
namespace {

bool Failed(const std::string& path, int error) {
  std::fprintf(stderr, "gossamer-sim: cannot write %s: %s\n", path.c_str(), std::strerror(error));
  return false;
}

// The handler of SIGABRT renames `abort_from` to `abort_to`. `abort_from` is empty while there is
// nothing to keep.
std::array<char, 4096> abort_from;  // lint: allow(global) read by a signal handler
std::array<char, 4096> abort_to;    // lint: allow(global) read by a signal handler

}  // namespace

ReportFiles::~ReportFiles() {
  abort_from[0] = '\0';
  for (const File& file : files_) {
    if (file.stream == nullptr) continue;
    std::fclose(file.stream);
    if (!file.partial.empty()) std::remove(file.partial.c_str());
  }
}

bool ReportFiles::Open(const ReportArguments& reports, const std::string& first_path) {
  const auto new_spool = [] { return std::make_unique<FileSpool>(); };
  const std::pair<const std::string&, Format> whole[] = {{reports.markdown, sim::MarkdownReport},
                                                         {reports.html, sim::HtmlReport}};
  for (const auto& [path, make] : whole) {
    if (path.empty()) continue;
    File* const file = OpenOne(path);
    if (file == nullptr) return false;
    file->make = make;
  }
  if (!reports.junit.empty()) {
    File* const file = OpenOne(reports.junit);
    if (file == nullptr) return false;
    PrepareForAbort(first_path, file);
    file->writer = std::make_unique<sim::JunitWriter>(file->Sink(), new_spool());
  }
  return OpenWriter<sim::CsvWriter>(reports.csv) &&
         OpenWriter<sim::PrometheusWriter>(reports.prometheus, new_spool);
}

void ReportFiles::PrepareForAbort(const std::string& scenario_path, File* file) {
  const bool fits = file->partial.size() < abort_from.size();
  if (file->partial.empty() || !fits) return;
  sim::FailedRun run;
  run.file = run.scenario = scenario_path;
  run.command = "gossamer-sim run " + run.file;
  run.error = "internal error; standard error says where";
  sim::JunitWriter worst(file->Sink(), std::make_unique<sim::MemorySpool>());
  worst.Finish({&run, 1});
  std::fflush(file->stream);
  file->holds_worst = true;
  std::strcpy(abort_to.data(), file->path.c_str());
  std::strcpy(abort_from.data(), file->partial.c_str());
}

void ReportFiles::KeepAfterAbort() {
  if (abort_from[0] != '\0') std::rename(abort_from.data(), abort_to.data());
}

void ReportFiles::File::Put(std::string_view text) {
  if (error != 0) return;
  if (std::fwrite(text.data(), 1, text.size(), stream) != text.size()) error = errno;
}

sim::TextSink ReportFiles::File::Sink() {
  return [this](std::string_view text) { Put(text); };
}

ReportFiles::File* ReportFiles::OpenOne(const std::string& path) {
  // Links are not followed: a rename over one, such as /dev/stdout, would replace the link itself.
  std::error_code ignored;
  const auto status = std::filesystem::symlink_status(path, ignored);
  const bool in_place =
      std::filesystem::exists(status) && !std::filesystem::is_regular_file(status);
  File& file = files_.emplace_back();
  file.path = path;
  if (!in_place) file.partial = path + ".partial";
  file.stream = std::fopen(in_place ? path.c_str() : file.partial.c_str(), "wb");
  if (file.stream != nullptr) return &file;
  Failed(path, errno);
  return nullptr;
}

bool ReportFiles::CloseOne(File* file) {
  if (std::fclose(std::exchange(file->stream, nullptr)) != 0 && file->error == 0) {
    file->error = errno;
  }
  if (file->error == 0 && !file->partial.empty() &&
      std::rename(file->partial.c_str(), file->path.c_str()) != 0) {
    file->error = errno;
  }
  if (file->error == 0) return true;
  if (!file->partial.empty()) std::remove(file->partial.c_str());
  return Failed(file->path, file->error);
}

bool ReportFiles::WritePage(std::string_view page) {
  files_.front().Put(page);
  return CloseOne(&files_.front());
}

void ReportFiles::Add(const sim::RunReport& run) {
  for (File& file : files_) {
    if (file.writer) file.writer->Add(run);
  }
}

void ReportFiles::EndFile(const sim::SeedsReport& ended) {
  for (File& file : files_) {
    if (file.writer) file.writer->EndFile(ended);
  }
}

bool ReportFiles::Write(std::span<const sim::SeedsReport> files,
                        std::span<const sim::FailedRun> failed) {
  bool all = true;
  for (File& file : files_) {
    if (!file.writer) {
      file.Put(file.make(files));
    } else {
      // The file may hold the report that Open wrote for the case that the program aborts.
      if (file.holds_worst) {
        std::rewind(file.stream);
        if (ftruncate(fileno(file.stream), 0) != 0) file.error = errno;
      }
      if (!file.writer->Finish(failed) && file.error == 0) file.error = EIO;
    }
    all = CloseOne(&file) && all;
  }
  return all;
}

}  // namespace gossamer::tool
