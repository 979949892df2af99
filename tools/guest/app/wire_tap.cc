#include "tools/guest/app/wire_tap.h"

#include <utility>

namespace gossamer::guest {

WireTap::WireTap(Context* context, std::string address)
    : context_(*context), recorder_(&context->recording, std::move(address), now()) {}

WireTap::~WireTap() {
  if (!context_.stopped) recorder_.OnClosed(now());
}

void WireTap::OnEstablished(const sim::Socket& socket) {
  context_.has_connected = true;
  recorder_.OnEstablished(socket.peer_machine());
}

void WireTap::OnWritten(std::string_view bytes) {
  // A handshake record. SOURCE: https://www.rfc-editor.org/rfc/rfc8446#section-5.1
  if (!std::exchange(has_written_, true) && bytes.starts_with("\x16\x03")) {
    context_.abort(absl::StatusCode::kUnimplemented,
                   "begins a TLS handshake, but TLS is not simulated; turn it off for this test");
  }
  recorder_.OnWritten(bytes, now());
  if (context_.recording.log->commands.size() * context_.copies >
      sim::app::ApplicationLog::kMaxCommands) {
    context_.abort(absl::StatusCode::kInvalidArgument,
                   "has sent 10 million commands, which is the limit of a run");
  }
}

void WireTap::OnRead(std::string_view bytes) { recorder_.OnRead(bytes, now()); }

void WireTap::OnEnded() { recorder_.OnEndedByPeer(now()); }

}  // namespace gossamer::guest
