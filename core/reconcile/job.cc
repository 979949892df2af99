#include "core/reconcile/job.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/base/check.h"
#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

// A kubelet can show a new job the previous version of a ConfigMap for about a minute.
constexpr Duration kReleaseDelay = Seconds(120);
// The token of a revision's own job begins with this.
constexpr std::string_view kRevisionMark = "rev";

}  // namespace

Job::Job(Wanted wanted, JobOptions options)
    : wanted_(std::move(wanted)), options_(std::move(options)), progress_(options_.patience) {
  GOSSAMER_CHECK(wanted_.is_job() && !options_.token.empty() && !options_.secret.empty());
}

std::optional<Step> Job::CheckRelease(const Observation& observed, Instant now) {
  if (!options_.name) return std::nullopt;
  if (!observed.current_job.ok()) {
    if (was_current_) return std::nullopt;
    return Wait("cannot read the release: " + std::string(observed.current_job.status().message()));
  }
  if (*observed.current_job == *options_.name) {
    was_current_ = true;
    return std::nullopt;
  }
  const std::string text = "the release now wants " +
                           (observed.current_job->empty() ? "another job" : *observed.current_job);
  if (was_current_ || now - *began_ > kReleaseDelay) return Step{Step::Kind::kSuperseded, text};
  return Wait(text);
}

std::optional<Step> Job::CheckLaterJobs(const Survey& survey) {
  // The clock orders jobs that cannot reach the same nodes at first. What the first round finds is
  // from an earlier job, whatever its clock has said.
  const bool is_of_revision = options_.name && wanted_.goal == Goal::kApply;
  if (!generation_) {
    generation_ = {options_.started_ms,
                   std::string(is_of_revision ? kRevisionMark : "") + options_.token};
    for (const Node* node : survey.nodes()) {
      for (const Generation& claim : node->claims)
        generation_->number = std::max(generation_->number, claim.number + 1);
    }
  }
  bool can_tell = false;
  bool is_kept = false;
  for (const Node* node : survey.nodes()) {
    if (!node->claims.empty() && *node->claims.rbegin() > *generation_) {
      // Of two revisions' jobs, one has an outdated view of the release. A new pod finds out which.
      const bool retries =
          is_of_revision && node->claims.rbegin()->token.starts_with(kRevisionMark);
      return Step{retries ? Step::Kind::kFail : Step::Kind::kSuperseded,
                  "a later job has taken over " + node->address.Text()};
    }
    can_tell = can_tell || !node->user.empty();
    is_kept = is_kept || node->claims.contains(*generation_);
  }
  // A restart erases the claims, so a later job may have come and gone.
  const bool is_confirmed = options_.name && survey.observed().current_job.ok();
  has_lost_claim_ = has_claimed_ && can_tell && !is_kept && !is_confirmed;
  has_claimed_ = has_claimed_ || is_kept;
  if (!has_lost_claim_) return std::nullopt;
  return Step{Step::Kind::kFail,
              "the servers have restarted, so a later job may have run; repeat this one if not"};
}

// Deleting a user closes its connections, so not even a step that has begun can go on.
std::optional<Step> Job::Claim(const Survey& survey) {
  const std::string own = generation_->UserName();
  Step step{Step::Kind::kSend, "this job takes over as " + own};
  for (const Node* node : survey.nodes()) {
    // An operator may have disabled ACL.
    if (node->user.empty()) continue;
    const auto add = [&](Arguments arguments, bool needs_previous) {
      step.commands.push_back({node->address, std::move(arguments), needs_previous});
    };
    if (node->user != own) {
      add({"ACL", "SETUSER", own, "on", ">" + options_.secret, "~*", "&*", "+@all"}, false);
      add({"AUTH", own, options_.secret}, true);
      add({"ACL", "SETUSER", own, "off", "resetpass"}, true);
    }
    for (const Generation& claim : node->claims) {
      GOSSAMER_CHECK(claim <= *generation_);
      // The latest claim must not vanish before its successor exists.
      if (claim != *generation_) add({"ACL", "DELUSER", claim.UserName()}, node->user != own);
    }
  }
  return step.commands.empty() ? std::nullopt : std::optional(std::move(step));
}

Step Job::Next(const Observation& observed, Instant now) {
  if (!began_) began_ = now;
  const Survey survey(wanted_, observed, progress_.memory());
  MaybeStep step = CheckRelease(observed, now);
  // Accepting a loss only repairs, as the agents do, and a job may be waiting for it.
  if (!wanted_.accepts_loss && !wanted_.only_checks) {
    if (!step) step = CheckLaterJobs(survey);
    if (!step) step = Claim(survey);
  }
  if (step) {
    step->is_preliminary = true;
  } else {
    step = NextStep(wanted_, observed, progress_.memory());
  }
  return progress_.Admit(*std::move(step), now);
}

}  // namespace gossamer::reconcile
