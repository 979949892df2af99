// An OutputRecorder searches what one copy of an application prints and writes to text files for
// the texts of the `output` expectations, and keeps its last lines.
//
// A program often sends one log to several destinations. A text therefore counts as often as it
// occurs in the destination that has it most. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_APP_OUTPUT_RECORDER_H_
#define GOSSAMER_TOOLS_GUEST_APP_OUTPUT_RECORDER_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "sim/check/app/application_log.h"

namespace gossamer::guest {

class OutputRecorder {
 public:
  using Matches = std::map<std::string, sim::OutputMatches>;

  // `matches` has an entry for each text to look for. Both pointers outlive it.
  OutputRecorder(Matches* matches, sim::app::CopyLog* log);

  // A line of standard output or error.
  void OnPrinted(std::string_view line, Instant now);
  // Any piece of a file. A file is ignored from its first zero byte on.
  void OnWritten(std::string_view file, std::string_view bytes, Instant now);
  // Later lines are those of the shutdown.
  void OnSigterm() { shuts_down_ = true; }
  // The process has ended, and with it the last line of each file.
  void EndLines(Instant now);

  // Returns the last lines before SIGTERM: those of files only if nothing was printed.
  const std::deque<sim::OutputLine>& last_lines() const {
    return printed_.empty() ? written_ : printed_;
  }

 private:
  struct Destination {
    std::string partial_line;
    std::vector<uint64_t> counts;  // in the order of the texts
    bool is_binary = false;
  };

  // `file` is empty for a printed line.
  void OnLine(std::string_view file, std::string_view line, Instant now, Destination* to);

  Matches& matches_;
  sim::app::CopyLog& log_;
  std::vector<uint64_t> counts_;  // what this copy has added to the matches
  Destination console_;
  std::map<std::string, Destination, std::less<>> files_;
  std::deque<sim::OutputLine> printed_;
  std::deque<sim::OutputLine> written_;
  bool shuts_down_ = false;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_APP_OUTPUT_RECORDER_H_
