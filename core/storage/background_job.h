// A BackgroundJob runs one job at a time in the background of a Storage. Its owner can have the job
// finished at once, before it changes the same files itself. Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_STORAGE_BACKGROUND_JOB_H_
#define GOSSAMER_CORE_STORAGE_BACKGROUND_JOB_H_

#include <functional>
#include <memory>

#include "core/storage/storage.h"

namespace gossamer {

class BackgroundJob {
 public:
  // The storage outlives the jobs.
  explicit BackgroundJob(Storage* storage) : storage_(*storage) {}
  BackgroundJob(const BackgroundJob&) = delete;
  BackgroundJob& operator=(const BackgroundJob&) = delete;

  bool busy() const { return outcome_ != nullptr; }
  // `done` may start the next job. REQUIRES: !busy().
  void Start(Storage::Job job, Storage::Done done);
  // Waits for the disk until no job is left, and calls their `done`.
  void Finish();

 private:
  void End();

  Storage& storage_;
  std::shared_ptr<absl::Status> outcome_;  // belongs to the job until that has run
  std::function<void()> wait_;
  Storage::Done done_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_BACKGROUND_JOB_H_
