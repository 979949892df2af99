#include "sim/check/app/http_failures.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/clients/client_result.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::app {
namespace {

struct FailureShare {
  void Add(bool fails) {
    ++requests;
    failures += fails ? 1 : 0;
  }

  uint64_t requests = 0;
  uint64_t failures = 0;
};

// The requests for one path.
struct PathHistory {
  // Before the first fault. Failures before the first success are a part of the start.
  FailureShare usual;
  bool has_succeeded = false;
  Duration slowest;
  // Since the last disturbance. A request that hangs at the end counts as failed.
  FailureShare calm;
  std::vector<Instant> failures_sent;
  const HttpRequest* last_failure = nullptr;
  bool ends_with_failure = false;
  Instant last_known;  // when the last request was sent whose result is known
  // These concern statuses from 400 to 499: before the first fault, and in a row at the end.
  FailureShare usual_rejections;
  std::vector<const HttpRequest*> rejections;
};

bool IsRejected(const HttpRequest& request) {
  return request.result == HttpRequest::Result::kAnswered && request.status / 100 == 4;
}

void AddUsual(const HttpRequest& request, PathHistory* path) {
  if (!request.failed()) {
    if (!path->has_succeeded) path->usual = {};
    path->has_succeeded = true;
    path->slowest = std::max(path->slowest, request.ended - request.sent);
  }
  path->usual.Add(request.failed());
  path->usual_rejections.Add(IsRejected(request));
}

void AddCalm(const HttpRequest& request, Instant end, PathHistory* path) {
  const bool is_pending = request.result == HttpRequest::Result::kPending;
  if (is_pending && end - request.sent <= ClientResult::kHangsAfter + path->slowest * 2) return;
  path->ends_with_failure = is_pending || request.failed();
  path->calm.Add(path->ends_with_failure);
  path->last_known = request.sent;
  IsRejected(request) ? path->rejections.push_back(&request) : path->rejections.clear();
  if (path->ends_with_failure) path->failures_sent.push_back(request.sent);
  if (request.failed()) path->last_failure = &request;
}

void JudgePath(const std::string& name, const PathHistory& path, const Circumstances& run,
               CopyVerdict* verdict) {
  const Instant deadline = run.quiet_since + run.service.grace;
  const HttpRequest* const last = path.last_failure;
  const bool goes_on = path.ends_with_failure ||
                       RecurringSince(path.failures_sent, run.quiet_since, path.last_known);
  const bool is_late = last != nullptr && (goes_on ? last->ended : last->sent) >= deadline;
  const auto undecided = [verdict](const std::string& why) {
    verdict->Worsen(ApplicationState::kUndecided, "cannot be judged: " + why);
  };
  // That may be the right answer, as after a loss of data, or a circuit breaker that stays open.
  constexpr size_t kFewestRejections = 20;
  if (path.rejections.size() >= kFewestRejections &&
      path.usual_rejections.failures * 2 < path.usual_rejections.requests) {
    undecided(absl::StrCat("it rejects HTTP requests that it used to serve; ", name,
                           " gets the status ", path.rejections.back()->status, " since ",
                           TimeText(path.rejections.front()->sent)));
  }
  if (!goes_on && !is_late) return;
  constexpr uint64_t kClearIncrease = 10;
  if (path.usual.failures > 0 && path.calm.failures * path.usual.requests <
                                     kClearIncrease * path.usual.failures * path.calm.requests) {
    return undecided(absl::StrCat("HTTP requests fail without any fault; ", path.usual.failures,
                                  " of ", path.usual.requests, " for ", name));
  }
  const std::string grace = SecondsText(run.service.grace) + " s";
  if (!is_late) {
    return undecided("the run ends too soon; it has " + grace +
                     " to recover, and HTTP requests fail or hang");
  }
  verdict->Worsen(
      ApplicationState::kStuck,
      absl::StrCat("had not recovered after ", grace, ": HTTP requests fail; ", path.calm.failures,
                   " of ", path.calm.requests, " for ", name, " since ", TimeText(run.quiet_since),
                   ", the last at ", TimeText(last->ended), " (", HttpResultText(*last), ")"));
}

void AddFailuresToRecovery(std::span<const HttpRequest> requests, const Circumstances& run,
                           CopyVerdict* verdict) {
  std::optional<ApplicationReport::Gap> gap;
  for (const HttpRequest& request : requests) {
    if (!request.failed() || request.ended < run.first_fault) continue;
    if (gap && request.sent > gap->until + kRetryTime) {
      verdict->gaps.push_back(*gap);
      gap.reset();
    }
    if (!gap) gap = {request.sent, request.ended};
    gap->until = std::max(gap->until, request.ended);
    if (!verdict->recovery) continue;
    const Duration delay = run.ServedTime(run.QuietBefore(request.ended), request.ended);
    verdict->recovery = std::max(*verdict->recovery, delay);
    verdict->state = std::max(verdict->state, ApplicationState::kRecovered);
  }
  if (gap) verdict->gaps.push_back(*gap);
}

// A wrong path or a missing password would also explain why there are no commands.
void ExplainMissingLoad(const HttpLog& log, CopyVerdict* verdict) {
  const HttpRequest* rejected = nullptr;
  for (const HttpRequest& request : log.requests) {
    if (request.result != HttpRequest::Result::kAnswered) continue;
    if (request.status < 400 || request.failed()) return;
    rejected = &request;
  }
  if (verdict->state > ApplicationState::kUndecided) return;
  if (rejected != nullptr) {
    *verdict = {ApplicationState::kUndecided,
                absl::StrCat("cannot be judged: it rejects every HTTP request; ",
                             log.paths[rejected->path], " gets the status ", rejected->status)};
  } else if (log.requests.empty()) {
    *verdict = {ApplicationState::kUndecided,
                absl::StrCat("cannot be judged: it never listens on port ", log.port)};
  }
}

}  // namespace

void JudgeHttp(const HttpLog& log, const Circumstances& run, CopyVerdict* verdict) {
  std::vector<PathHistory> paths(log.paths.size());
  for (const HttpRequest& request : log.requests) {
    if (request.ended < run.first_fault) AddUsual(request, &paths[request.path]);
    if (request.sent >= run.quiet_since) AddCalm(request, run.service.end, &paths[request.path]);
  }
  // No service can be expected to answer while slots are down.
  for (size_t i = 0; i < paths.size() && !run.is_down; ++i)
    JudgePath(log.paths[i], paths[i], run, verdict);
  AddFailuresToRecovery(log.requests, run, verdict);
  ExplainMissingLoad(log, verdict);
}

std::string HttpResultText(const HttpRequest& request) {
  switch (request.result) {
    case HttpRequest::Result::kPending:
      return "pending";
    case HttpRequest::Result::kTimedOut:
      return "timeout";
    case HttpRequest::Result::kRefused:
      return "refused";
    case HttpRequest::Result::kClosed:
      return "closed";
    case HttpRequest::Result::kMalformed:
      return "malformed";
    case HttpRequest::Result::kAnswered:
      break;
  }
  return std::to_string(request.status);
}

}  // namespace gossamer::sim::app
