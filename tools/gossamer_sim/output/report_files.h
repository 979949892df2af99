// ReportFiles are the files that `run` writes besides what it prints: --junit, --markdown, --csv,
// --prometheus, --html, --save-baseline; or the page of `sweep` or `compare`.
//
// Each is written beside its place and renamed, so that nobody ever reads half a report; what
// exists and is no regular file (a link, a pipe, a device) is written in place.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_REPORT_FILES_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_REPORT_FILES_H_

#include <cstdio>
#include <list>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "sim/measure/seeds_summary.h"
#include "sim/report/common/run_writer.h"

namespace gossamer::tool {

// What is said of finished runs. Texts are paths of reports besides the one on stdout; empty: none.
struct ReportArguments {
  bool json = false;
  bool digest_only = false;
  bool verbose = false;
  bool brief = false;
  bool stdout_is_taken = false;  // by --events, so that the text goes to stderr
  bool github_annotations = false;
  std::string junit;
  std::string markdown;
  std::string csv;
  std::string prometheus;
  std::string html;
};

class ReportFiles {
 public:
  ReportFiles() = default;
  ~ReportFiles();  // removes what was opened and not written
  ReportFiles(const ReportFiles&) = delete;
  ReportFiles& operator=(const ReportFiles&) = delete;

  // Opens all that `reports` asks for, before hours of computing. Returns false, with a line on
  // stderr that names the file, when one cannot be written; so does Write, which writes all it can.
  // If the program aborts, the JUnit file blames the scenario `first_path`.
  bool Open(const ReportArguments& reports, const std::string& first_path);
  // Opens one more file, which is written run by run. An empty path opens nothing.
  template <class Writer, class... Rest>
  bool OpenWriter(const std::string& path, const Rest&... rest) {
    if (path.empty()) return true;
    File* const file = OpenOne(path);
    if (file != nullptr) file->writer = std::make_unique<Writer>(file->Sink(), rest...);
    return file != nullptr;
  }
  // These do what those of RunWriter do.
  void Add(const sim::RunReport& run);
  void EndFile(const sim::SeedsReport& file);
  // `failed` has the runs without a report.
  bool Write(std::span<const sim::SeedsReport> files, std::span<const sim::FailedRun> failed);
  // These take the place of all the above for a command that writes only a page. An empty path
  // opens nothing. They return false as Open and Write do. WritePage REQUIRES has_page().
  bool OpenPage(const std::string& path) { return path.empty() || OpenOne(path) != nullptr; }
  bool has_page() const { return !files_.empty(); }
  bool WritePage(std::string_view page);
  // Serves the handler of SIGABRT: puts what Open wrote for the case that the program fails itself,
  // a JUnit file with one error, where the report would stand.
  static void KeepAfterAbort();

 private:
  using Format = std::string (*)(std::span<const sim::SeedsReport>);
  struct File {
    std::string path;
    std::string partial;                     // where it is written first; empty: in place
    std::unique_ptr<sim::RunWriter> writer;  // of what is written run by run
    Format make = nullptr;                   // else
    std::FILE* stream = nullptr;
    int error = 0;             // of the first write that failed
    bool holds_worst = false;  // what KeepAfterAbort is for

    void Put(std::string_view text);
    sim::TextSink Sink();
  };
  // Opens a new file of `path`. Returns null, with a line on stderr, when it cannot be written.
  File* OpenOne(const std::string& path);
  static bool CloseOne(File* file);
  static void PrepareForAbort(const std::string& scenario_path, File* file);

  std::list<File> files_;  // writers know where theirs is
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_REPORT_FILES_H_
