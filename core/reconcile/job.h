// A Job takes the steps of Goal::kApply or Goal::kRetire, as the only job that changes its cluster.
// README.md says how a later one takes over.
//
// A host repeats rounds: observe what wanted() needs, then carry out Next(). It keeps its
// connections between rounds. Thread safety: none. Errors: a step of kind kFail or kSuperseded.
#ifndef GOSSAMER_CORE_RECONCILE_JOB_H_
#define GOSSAMER_CORE_RECONCILE_JOB_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/reconcile/reconcile.h"
#include "core/reconcile/step_run.h"

namespace gossamer::reconcile {

class Survey;

struct JobOptions {
  Duration patience;        // for how long there may be no progress
  uint64_t started_ms = 0;  // by the wall clock
  // Two random words of letters and digits. The first one is public.
  std::string token;
  std::string secret;
  // What Observation::current_job has to be, if the host can read that.
  std::optional<std::string> name = {};
};

class Job {
 public:
  Job(Wanted wanted, JobOptions options);

  // To be called when the Secret changes. The current password comes first.
  void SetPasswords(std::vector<std::string> wanted) { wanted_.passwords = std::move(wanted); }
  const Wanted& wanted() const { return wanted_; }
  const Progress& progress() const { return progress_; }
  Step Next(const Observation& observed, Instant now);
  // Says whether the job has failed only because it may have been superseded unnoticed.
  bool has_lost_claim() const { return has_lost_claim_; }

 private:
  std::optional<Step> CheckRelease(const Observation& observed, Instant now);
  std::optional<Step> CheckLaterJobs(const Survey& survey);
  std::optional<Step> Claim(const Survey& survey);

  Wanted wanted_;
  const JobOptions options_;
  Progress progress_;
  std::optional<Instant> began_;
  std::optional<Generation> generation_;
  bool was_current_ = false;  // the release has named this job
  bool has_claimed_ = false;
  bool has_lost_claim_ = false;
};

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_CORE_RECONCILE_JOB_H_
