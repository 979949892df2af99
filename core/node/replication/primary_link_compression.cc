// The part of PrimaryLink that expands what a primary has compressed. A few bytes can stand for
// gigabytes, so each turn expands one piece, and nothing is read from the socket meanwhile.
#include <string>

#include "core/node/replication/primary_link.h"

namespace gossamer::server {

void PrimaryLink::BeginCommands() {
  if (commands_) return;
  if (announced_ != Compression::kNone) commands_.emplace(CompressedContent::kCommands);
  Hold(Expand(session_->TakeRest()));
}

std::string_view PrimaryLink::Expand(std::string_view bytes) {
  if (!commands_ || commands_->plain()) return bytes;
  const absl::StatusOr<std::string_view> piece = commands_->Expand(bytes);
  // The piece must outlive the decompressor, which goes if the link ends.
  if (piece.ok()) return expanded_.assign(*piece);
  const std::string problem =
      "cannot read the primary's commands: " + std::string(piece.status().message());
  if (!up()) {
    Disconnect(Cause::kRejected, problem, piece.status().code());
    return {};
  }
  // A checksum follows the commands that it covers, so wrong ones may have been applied.
  data_.complete = false;
  data_.primary.error = problem;
  OnRefusedData(problem);
  return {};
}

bool PrimaryLink::ExpandSome() {
  if (received_.behind() && !received_.waits_for_disk()) {
    heard_ = data_.now.mono;
    Take("");
    if (streaming()) BeginCommands();
    return true;
  }
  if (!commands_ || !commands_->behind() || held_bytes_ >= MaxHeldBytes()) return false;
  if (!channel_.admitted()) heard_ = data_.now.mono;
  Pass(Expand(""));
  return true;
}

// A connection cannot change its format. A full sync is left to finish first.
bool PrimaryLink::HasOtherCompression() const {
  const Compression wanted = config_.link_compression();
  const bool stays_plain = wanted == Compression::kNone && commands_ && commands_->plain();
  return up() && held_.empty() && wanted != announced_ && !stays_plain;
}

}  // namespace gossamer::server
