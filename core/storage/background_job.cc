#include "core/storage/background_job.h"

#include <utility>

#include "core/base/check.h"

namespace gossamer {

void BackgroundJob::Start(Storage::Job job, Storage::Done done) {
  GOSSAMER_CHECK(!busy());
  outcome_ = std::make_shared<absl::Status>();
  done_ = std::move(done);
  wait_ = storage_.StartJob([job = std::move(job), outcome = outcome_] { return *outcome = job(); },
                            [this, outcome = outcome_](const absl::Status& /*same*/) {
                              if (outcome == outcome_) End();
                            });
}

void BackgroundJob::End() {
  GOSSAMER_CHECK(busy());
  const absl::Status outcome = *std::exchange(outcome_, nullptr);
  wait_ = nullptr;
  std::exchange(done_, nullptr)(outcome);
}

void BackgroundJob::Finish() {
  while (busy()) {
    wait_();
    End();
  }
}

}  // namespace gossamer
