#include "tools/os/net/loopback_client.h"

#include <utility>

#include "absl/status/status.h"

namespace gossamer::net {
namespace {

absl::Status StatusOf(const Error& error) {
  if (error.kind == Error::Kind::kTimedOut) return absl::DeadlineExceededError(error.text);
  if (error.kind == Error::Kind::kNotResp) return absl::InvalidArgumentError(error.text);
  if (error.kind == Error::Kind::kOutOfDescriptors) return absl::ResourceExhaustedError(error.text);
  return absl::UnavailableError(error.text);
}

}  // namespace

absl::StatusOr<resp::Reply> LoopbackClient::Ask(const Command& command, Duration timeout) {
  if (connection_ == nullptr) {
    auto opened = Connection::Open({"127.0.0.1", port_}, /*tls=*/nullptr, timeout);
    if (!opened) return StatusOf(opened.error());
    connection_ = *std::move(opened);
  }
  auto replies = connection_->Call({command}, timeout);
  if (replies) return std::move(replies->front());
  connection_ = nullptr;
  return StatusOf(replies.error());
}

}  // namespace gossamer::net
