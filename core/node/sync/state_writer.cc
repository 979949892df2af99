#include "core/node/sync/state_writer.h"

#include <utility>

#include "core/base/check.h"

namespace gossamer::server {

StateWriter::StateWriter(const Environment& env, std::function<void(bool)> on_end)
    : env_(env), on_end_(std::move(on_end)) {}

bool StateWriter::Write(const std::string& path, const std::string& text) {
  // An older text must not replace this one.
  if (writer_ != nullptr) std::exchange(writer_, nullptr)->FinishAndWait();
  queued_.reset();
  path_ = path;
  const absl::Status written = env_.disk.WriteAtomically(path, text);
  End(++requested_, std::string(written.message()));
  return written.ok();
}

void StateWriter::WriteInBackground(const std::string& path, const std::string& text) {
  path_ = path;
  queued_ = text;
  ++requested_;
  if (writer_ == nullptr) BeginQueued();
}

void StateWriter::BeginQueued() {
  if (!queued_) return;
  GOSSAMER_CHECK(writer_ == nullptr);
  const auto on_done = [this, number = requested_](const std::string& error) {
    End(number, error);
    writer_ = nullptr;
    BeginQueued();
  };
  writer_ = env_.disk.BeginFile({.path = path_, .incremental_sync = false, .on_done = on_done});
  writer_->Add(*std::exchange(queued_, std::nullopt));
  writer_->Finish();
}

void StateWriter::End(uint64_t number, const std::string& error) {
  // An older text must not land after a newer one.
  GOSSAMER_CHECK(number > ended_ && number <= requested_);
  ended_ = number;
  if (std::exchange(last_error_, error) != error && !error.empty()) {
    env_.log.Warning(
        {DataEventType::kSyncStateSaveFailed},
        "Cannot save " + path_ + ": " + error + " (see runbook.md#data-cannot-be-saved)");
  }
  on_end_(error.empty());
}

}  // namespace gossamer::server
