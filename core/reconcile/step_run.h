// A StepRun turns a step into requests, and Progress decides when a series of steps has stalled.
//
// Thread safety: none. Errors: a failed command is recorded, and the next observation shows what is
// left to do.
#ifndef GOSSAMER_CORE_RECONCILE_STEP_RUN_H_
#define GOSSAMER_CORE_RECONCILE_STEP_RUN_H_

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/reconcile/reconcile.h"

namespace gossamer::reconcile {

struct Request {
  Address node;
  Arguments arguments;
  Duration delay = {};  // before it is sent
  Duration timeout = Seconds(5);
};

class StepRun {
 public:
  // MIGRATE logs in with `password`, unless that is empty.
  StepRun(std::vector<Command> commands, std::string password)
      : commands_(std::move(commands)), password_(std::move(password)) {}

  // Returns nothing at the end. The host must use the connection on which it observed the node,
  // since a new one could reach another process.
  std::optional<Request> Next() const;
  // `reply` is null if there was none. REQUIRES: Next() has returned a request.
  void OnReply(const resp::Reply* reply);
  // Returns the first error, or an empty string.
  const std::string& error() const { return error_; }

 private:
  void Finish(const std::string& error);

  std::vector<Command> commands_;
  std::string password_;
  size_t at_ = 0;
  int polls_ = 0;
  std::vector<std::string> keys_;  // for the next MIGRATE
  std::string last_reply_;
  std::string error_;
};

class Progress {
 public:
  explicit Progress(Duration patience) : patience_(patience) {}

  // Returns the step to carry out: this one, or the end if none has been new for too long.
  Step Admit(Step step, Instant now);
  const Memory& memory() const { return memory_; }
  // Says whether the last step was the first with its text.
  bool is_new() const { return repeats_ == 0; }
  // Returns how long to wait after the last step.
  Duration pause() const;

 private:
  Duration patience_;
  Memory memory_;
  std::map<std::string, int64_t> seen_;
  int64_t repeats_ = 0;   // of the last step
  int64_t attempts_ = 0;  // the same for the last step that was no wait
  int64_t polls_ = 0;     // steps since the last progress
  Instant advanced_at_;
};

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_CORE_RECONCILE_STEP_RUN_H_
