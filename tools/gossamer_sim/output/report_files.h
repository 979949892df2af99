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
#include "tools/gossamer_sim/cli/arguments.h"

namespace gossamer::tool {

class ReportFiles {
 public:
  ReportFiles() = default;
  ~ReportFiles();  // removes what was opened and not written
  ReportFiles(const ReportFiles&) = delete;
  ReportFiles& operator=(const ReportFiles&) = delete;

  // Opens all that `arguments` asks for, before hours of computing. Returns false, with a line on
  // stderr that names the file, when one cannot be written; so does Write, which writes all it can.
  bool Open(const Arguments& arguments);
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
  };
  // Opens a new file of `path`. Returns null, with a line on stderr, when it cannot be written.
  File* OpenOne(const std::string& path);
  static bool CloseOne(File* file);
  static void PrepareForAbort(const Arguments& arguments, File* file);

  std::list<File> files_;  // writers know where theirs is
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_REPORT_FILES_H_
