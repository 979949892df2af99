// RunOutputs are the outputs of one run that are written while it goes on: --events, --record,
// --perfetto, --pcap, --node-log.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_RUN_OUTPUTS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_RUN_OUTPUTS_H_

#include <cstdint>
#include <fstream>
#include <list>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/hash.h"
#include "core/base/time.h"
#include "sim/export/pcap_writer.h"
#include "sim/model/common/observer.h"
#include "sim/record/recording.h"
#include "sim/report/common/output_filter.h"
#include "tools/gossamer_sim/run/exit_code.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {

// What is written while a run goes on. Texts are paths; empty: none.
struct TraceArguments {
  std::string events;  // "-" for stdout
  std::string record;
  bool record_full = false;
  // These are for other programs.
  std::string perfetto;
  std::string pcap;
  std::string node_log;  // a directory
  // What events and these show. Empty: everything.
  std::string only_nodes;  // as ParseNodeList takes it
  std::vector<std::string> only_types;
  std::optional<std::pair<Duration, Duration>> window;
};

// An OutputStream is a stream to a file, or to stdout for "-".
class OutputStream {
 public:
  // Returns false, with a line on stderr, when the file cannot be written; so does Close.
  bool Open(const std::string& path);
  bool Close();
  std::ostream* stream();

 private:
  bool Check();

  std::string path_;
  std::ofstream file_;
};

// A LogDirectory has a file node-N.log per node. Files are open only while they are written: there
// may be more of them than a process may open.
class LogDirectory {
 public:
  // Makes the directory if need be and removes an earlier run's logs. Returns false, with a line on
  // stderr, when that fails.
  bool Open(const std::string& path);
  // `kind` is "node" or "app".
  void Append(std::string_view kind, uint32_t number, std::string_view text);
  // `name` is a relative path.
  void AppendTo(const std::string& name, std::string_view text);
  // Returns false when something could not be written; the first failure was named on stderr.
  bool good() const { return good_; }

 private:
  bool Fail(const std::string& path, std::string_view why);

  std::string path_;
  bool good_ = true;
};

class RunOutputs {
 public:
  // Opens all that `trace` asks for and adds it to the request. Returns another code than
  // kPass, with lines on stderr, when that cannot be done.
  ExitCode Open(const TraceArguments& trace, const ScenarioFile& file, RunRequest* request);
  // Returns false, with a line on stderr, when something was not written. `digest` is that of the
  // run, or nothing when it has no report.
  bool Close(const std::optional<Digest>& digest);

 private:
  bool OpenRecording(const TraceArguments& trace, const ScenarioFile& file, RunRequest* request);
  bool OpenCapture(const TraceArguments& trace, const ScenarioFile& file,
                   const sim::OutputFilter& filter, RunRequest* request);
  // Returns a stream to `path`, or null with a line on stderr.
  std::ostream* NewStream(const std::string& path);
  void Add(std::unique_ptr<sim::Observer> observer, RunRequest* request);

  std::list<OutputStream> streams_;
  LogDirectory logs_;
  std::vector<std::unique_ptr<sim::Observer>> observers_;
  std::unique_ptr<sim::Recorder> recorder_;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_RUN_OUTPUTS_H_
