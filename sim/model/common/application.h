// An Application is the user's own client program, which runs against the nodes of a run.
// tools/guest/app implements this. Thread safety: an Application is constant, so runs share it; the
// rest has none.
#ifndef GOSSAMER_SIM_MODEL_COMMON_APPLICATION_H_
#define GOSSAMER_SIM_MODEL_COMMON_APPLICATION_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "sim/engine/trace.h"
#include "sim/model/common/node_info.h"
#include "sim/node/byte_streams.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

namespace app {
struct ApplicationLog;
}  // namespace app

// What a run gives its application. The pointers outlive the RunningApplication.
struct ApplicationWorld {
  const Scenario* scenario = nullptr;  // has `app`
  uint64_t seed = 0;
  const std::vector<NodeInfo>* nodes = nullptr;
  std::vector<uint32_t> beside;  // the nodes that `app.beside` selects
  ByteStreams* streams = nullptr;
  Trace* trace = nullptr;  // takes its system calls; their machine is kNoServer plus the copy
  std::function<std::string(uint32_t node)> hostname_of;  // that it announces, or an empty one
  std::function<void(uint32_t copy, std::string_view line)> on_output;
  // Ends the run without a result; see RunResult::error.
  std::function<void(const absl::Status&)> abort;
  // See Observer::OnApplicationFile.
  std::function<void(uint32_t copy, const std::string& name, std::string_view bytes)> on_file;
  std::function<uint32_t()> named_primary;  // see ClientSide
};

class RunningApplication {
 public:
  virtual ~RunningApplication() = default;
  // These three are called once each, in this order; the second is optional.
  // Ends the measured part of the run. The log will show the traffic as of this moment.
  virtual void EndMeasurement() = 0;
  // Sends SIGTERM. The processes go on beside the final read, for AppSpec::stop_timeout at most.
  virtual void BeginShutdown() = 0;
  // Kills the processes that are left, and completes the log.
  virtual void Stop() = 0;

  // Returns the log, which the world passes on unread as RunResult::application.
  virtual std::shared_ptr<const app::ApplicationLog> log() const = 0;
  // Says whether a process that got SIGTERM still runs.
  virtual bool IsShuttingDown() const = 0;
};

class Application {
 public:
  virtual ~Application() = default;

  // These return the arguments of --app and of --app-env.
  virtual const std::string& command() const = 0;
  virtual const std::vector<std::string>& variables() const = 0;
  virtual std::string_view NameOfCall(uint32_t number) const = 0;
  // The scheduler of the streams must run no task after the result is destroyed.
  virtual std::unique_ptr<RunningApplication> Start(ApplicationWorld world) const = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_COMMON_APPLICATION_H_
