#include "tools/gossamer_reconcile/agent.h"

#include <poll.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <functional>
#include <utility>
#include <vector>

#include "core/base/quoted_words.h"
#include "core/base/words.h"
#include "core/reconcile/pod.h"
#include "tools/gossamer_reconcile/connections.h"
#include "tools/gossamer_reconcile/probe.h"
#include "tools/gossamer_reconcile/system.h"
#include "tools/gossamer_reconcile/volume_files.h"
#include "tools/os/atomic_file.h"
#include "tools/os/server_clock.h"

namespace gossamer::reconcile {
namespace {

constexpr Duration kRequestPoll = Millis(250);
// An agent that is stuck must not keep its pod ready.
constexpr Duration kVerdictLifetime = Seconds(60);

class Agent {
 public:
  Agent(Wanted wanted, const AgentOptions& options)
      : options_(options),
        connections_(std::map{std::pair(wanted.self.host, options.server_ip)}),
        pod_(std::move(wanted),
             {options.failover_timeout, options.handover_timeout, SavedPasswords()},
             std::bind_front(ReadVolume, options.data_directory)) {
    watches_ = ::inotify_add_watch(requests_, options.run_directory.c_str(), IN_CREATE) >= 0;
  }

  absl::Status Run() {
    if (absl::Status started = StartProbe(options_.probe_port, &ready_until_us_); !started.ok())
      return started;
    while (true) {
      // The script writes its other files before its request.
      const PodRequest request = ReadRequest();
      ReadFiles();
      pod_.Begin(request, server::MonotonicNow());
      if (request != PodRequest::kNone) ready_until_us_ = 0;
      const Observation observed =
          pod_.observes() ? connections_.Observe(pod_.wanted(), pod_.memory()) : Observation();
      const PodAction action = pod_.Decide(observed, server::MonotonicNow());
      CarryOut(action, observed);
      if (!ConfirmName(observed))
        AwaitRequest(action.granted == PodRequest::kNone ? request : PodRequest::kNone,
                     action.pause);
    }
  }

 private:
  std::string PathOf(const char* file) const { return options_.run_directory + "/" + file; }
  bool Has(const char* file) const { return ::access(PathOf(file).c_str(), F_OK) == 0; }
  std::string Write(const char* file, const std::string& text) const {
    return server::WriteFileAtomically(PathOf(file), text, /*fsync=*/false);
  }

  static void LogChange(const std::string& text, std::string* last) {
    if (std::exchange(*last, text) != text) Log(text);
  }

  PodRequest ReadRequest() const {
    if (Has("stopping")) return PodRequest::kStop;
    return Has("starting") ? PodRequest::kStart : PodRequest::kNone;
  }

  std::vector<std::string> SavedPasswords() const {
    std::vector<std::string> passwords;
    SplitQuotedWords(FileText(PathOf("passwords")), &passwords);
    return passwords;
  }

  // The kubelet updates the members and the Secret, so neither needs a restart.
  void ReadFiles() {
    const std::string members = FileText(options_.members_path);
    if (std::exchange(members_, members) != members) {
      if (const absl::Status read = pod_.SetMembers(members); !read.ok())
        Log(options_.members_path + ": " + std::string(read.message()));
    }
    pod_.SetServer(ServerSetup::Parse(FileText(PathOf("program")), FileText(PathOf("config"))));
    pod_.SetPasswords(secret_.Read());
    const std::vector<std::string>& passwords = pod_.known_passwords();
    if (passwords != SavedPasswords()) Log(Write("passwords", JoinedOf(passwords, QuoteWord, " ")));
    connections_.SetPasswords(passwords);
    by_name_.SetPasswords(passwords);
  }

  // Returns when the time is over or the request is another one. A machine has a limited number of
  // inotify instances, so it may have to poll.
  void AwaitRequest(PodRequest current, Duration limit) const {
    const Instant end = server::MonotonicNow() + limit;
    for (Duration left = limit; left.ms() > 0 && ReadRequest() == current;
         left = end - server::MonotonicNow()) {
      pollfd one{requests_, POLLIN, 0};
      std::array<char, 4096> events;
      const Duration wait = watches_ ? left : std::min(left, kRequestPoll);
      if (::poll(&one, 1, static_cast<int>(wait.ms())) > 0 &&
          ::read(requests_, events.data(), events.size()) < 0)
        return;
    }
  }

  void Report(const PodAction& action) {
    const std::string& why = action.why_not_ready;
    ready_until_us_ = why.empty() ? (server::MonotonicNow() + kVerdictLifetime).us : 0;
    LogChange(why.empty() ? "ready" : "not ready: " + why, &last_verdict_);
    if (!action.is_unresponsive) {
      ::unlink(PathOf("unresponsive").c_str());
    } else if (!Has("unresponsive")) {
      Log(Write("unresponsive", ""));
    }
  }

  void CarryOut(const PodAction& action, const Observation& observed) {
    Report(action);
    if (const absl::Status changed = ChangeVolume(options_.data_directory, action.changes);
        !changed.ok()) {
      LogChange(std::string(changed.message()), &last_error_);
      return Sleep(action.pause);
    }
    LogChange(action.step.text, &last_step_);
    LogChange(connections_.Run(action.step.commands, observed, action.deadline), &last_error_);
    if (action.granted == PodRequest::kStart) {
      Log(Write("directives", Joined(action.directives, "\n") + "\n"));
      ::unlink(PathOf("starting").c_str());
    } else if (action.granted == PodRequest::kStop) {
      ::unlink(PathOf("stopping").c_str());
    }
  }

  // Returns whether the host name has just been seen to lead to this server.
  bool ConfirmName(const Observation& observed) {
    if (pod_.name_is_current() || pod_.phase() != Pod::Phase::kServing) return false;
    const absl::StatusOr<Node>& self = observed.nodes.at(pod_.wanted().self);
    if (!self.ok()) return false;
    const absl::StatusOr<Node> named = by_name_.ObserveOne(pod_.wanted().self);
    if (named.ok() && named->self.id == self->self.id) pod_.ConfirmName();
    return pod_.name_is_current();
  }

  const AgentOptions& options_;
  Connections connections_;
  Connections by_name_;
  Secret secret_;
  Pod pod_;
  const int requests_ = ::inotify_init1(IN_CLOEXEC);
  bool watches_ = false;
  std::atomic<int64_t> ready_until_us_ = 0;
  std::optional<std::string> members_;
  std::string last_step_;
  std::string last_error_;
  std::string last_verdict_;
};

}  // namespace

absl::Status RunAgent(Wanted wanted, const AgentOptions& options) {
  // The directory has passwords, and the exporter shares the file system.
  ::umask(S_IRWXG | S_IRWXO);
  if (::mkdir(options.run_directory.c_str(), S_IRWXU) != 0 && errno != EEXIST)
    return absl::ErrnoToStatus(errno, "cannot create " + options.run_directory);
  return Agent(std::move(wanted), options).Run();
}

}  // namespace gossamer::reconcile
