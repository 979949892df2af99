#include "tools/gossamer_reconcile/job_host.h"

#include <unistd.h>

#include <array>
#include <cerrno>
#include <string>
#include <utility>
#include <vector>

#include "core/base/sha.h"
#include "core/reconcile/job.h"
#include "tools/gossamer_reconcile/connections.h"
#include "tools/gossamer_reconcile/pod_api.h"
#include "tools/gossamer_reconcile/system.h"
#include "tools/os/server_clock.h"

namespace gossamer::reconcile {
namespace {

class JobHost {
 public:
  JobHost(Wanted wanted, JobOptions options)
      : reads_api_(wanted.restarts_pods && !Variable("CONFIG_MAP").empty()),
        job_(std::move(wanted), WithName(std::move(options))) {}

  absl::Status Run() {
    using enum Step::Kind;
    std::string last_error;
    while (true) {
      const Observation observed = Observe();
      const Step step = job_.Next(observed, server::MonotonicNow());
      if (step.kind == kSuperseded) return absl::CancelledError("stopped, since " + step.text);
      if (step.kind == kFail) return absl::AbortedError(step.text);
      // Unlike a conflict or an outage, this does not pass by itself.
      if (!api_.denial().ok()) return api_.denial();
      if (job_.progress().is_new() || step.kind == kDone) Log(step.text);
      if (step.kind == kDone) return OpenGate();
      std::string error = connections_.Run(step.commands, observed);
      if (step.kind == kEvictPod || step.kind == kDeletePod)
        error = std::string(api_.End(step.pod, step.kind == kEvictPod).message());
      if (std::exchange(last_error, error) != error) Log(error);
      Sleep(step.kind == kLinger ? job_.wanted().linger : job_.progress().pause());
    }
  }

 private:
  JobOptions WithName(JobOptions options) const {
    if (reads_api_ || ::access(Variable("RELEASE").c_str(), F_OK) == 0)
      options.name = Variable("JOB");
    return options;
  }

  // The release is read last, so that a step follows it closely.
  Observation Observe() {
    job_.SetPasswords(secret_.Read());
    connections_.SetPasswords(job_.wanted().passwords);
    Observation observed = connections_.Observe(job_.wanted(), job_.progress().memory());
    if (job_.wanted().restarts_pods) api_.Observe(job_.wanted(), &observed);
    observed.current_job = reads_api_ ? api_.ReadConfigMap(Variable("CONFIG_MAP"), "job")
                                      : FileText(Variable("RELEASE") + "/job");
    return observed;
  }

  absl::Status OpenGate() {
    const std::string gate = Variable("GATE");
    return gate.empty() ? absl::OkStatus() : api_.ScaleToZero(gate);
  }

  const bool reads_api_;
  Job job_;
  Connections connections_;
  PodApi api_;
  Secret secret_;
};

}  // namespace

absl::Status RunJob(Wanted wanted, Duration patience) {
  constexpr size_t kTokenDigits = 8;
  std::array<char, 32> random;
  if (::getentropy(random.data(), random.size()) != 0)
    return absl::ErrnoToStatus(errno, "cannot get random numbers");
  const std::string digits = Sha256Text({random.data(), random.size()});
  return JobHost(std::move(wanted), {patience, static_cast<uint64_t>(SinceEpoch().ms()),
                                     digits.substr(0, kTokenDigits), digits.substr(kTokenDigits)})
      .Run();
}

}  // namespace gossamer::reconcile
