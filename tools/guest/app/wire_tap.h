// A WireTap records one connection of an application to the cluster.
//
// It goes on recording while the process shuts down after the end of the run, since those commands
// still change keys, until FinalRead reads them for the last time. ApplicationCopy then restores
// the CopyLog as it was at the end. Thread safety: none. Errors: TLS and too many commands abort
// the run.
#ifndef GOSSAMER_TOOLS_GUEST_APP_WIRE_TAP_H_
#define GOSSAMER_TOOLS_GUEST_APP_WIRE_TAP_H_

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "sim/check/app/connection_recorder.h"
#include "sim/node/scheduler.h"
#include "tools/guest/linux/kernel/environment.h"

namespace gossamer::guest {

class WireTap final : public StreamTap {
 public:
  // What the connections of one copy share.
  struct Context {
    sim::app::RecorderContext recording;
    const sim::Scheduler* scheduler = nullptr;
    size_t copies = 1;
    // `why` is a clause whose subject is the application.
    std::function<void(absl::StatusCode code, const std::string& why)> abort = {};
    bool has_connected = false;
    bool stopped = false;  // the simulator has killed the process, so the log is complete
  };

  // The application begins to connect. `context` outlives the tap.
  WireTap(Context* context, std::string address);
  ~WireTap() override;

  void OnEstablished(const sim::Socket& socket) override;
  void OnWritten(std::string_view bytes) override;
  void OnRead(std::string_view bytes) override;
  void OnEnded() override;
  void OnAwaited() override { recorder_.OnAwaited(); }

 private:
  Instant now() const { return context_.scheduler->now(); }

  Context& context_;
  sim::app::ConnectionRecorder recorder_;
  bool has_written_ = false;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_APP_WIRE_TAP_H_
