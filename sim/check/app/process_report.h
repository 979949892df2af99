// A ProcessReport is the part of an ApplicationReport that does not come from the traffic to the
// cluster: output, files, restarts, HTTP responses and the shutdown. Texts may contain any bytes.
// Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_APP_PROCESS_REPORT_H_
#define GOSSAMER_SIM_CHECK_APP_PROCESS_REPORT_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/time.h"

namespace gossamer::sim {

struct OutputLine {
  Instant at;
  std::string text;
  // How often the same line followed, and when it last did.
  uint64_t repeats = 0;
  Instant last_at = {};
};

struct ProcessReport {
  bool has_output = false;     // some copy has printed a line, or written one to a file
  bool is_supervised = false;  // the scenario has a restart policy
  bool gets_requests = false;  // it has app.http
  // HTTP requests by how they ended: "200", "503", "timeout".
  std::map<std::string, uint64_t> http_results;
  std::string last_restart;  // its cause: "exits with code 1 at 10.020 s"

  // These describe the worst copy.
  std::string shutdown;  // "exits with code 0 after 0.200 s"; empty if it got no SIGTERM
  std::vector<OutputLine> shutdown_output;
  std::vector<std::string> written_files;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_APP_PROCESS_REPORT_H_
