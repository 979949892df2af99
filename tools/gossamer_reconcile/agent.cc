#include "tools/gossamer_reconcile/agent.h"

#include <netinet/in.h>
#include <poll.h>
#include <sys/inotify.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <ctime>
#include <fstream>
#include <thread>
#include <utility>
#include <vector>

#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/reconcile/step_run.h"
#include "core/storage/snapshot_header.h"
#include "tools/gossamer_reconcile/connections.h"
#include "tools/gossamer_reconcile/system.h"
#include "tools/gossamer_server/os/atomic_file.h"
#include "tools/gossamer_server/os/server_clock.h"

namespace gossamer::reconcile {
namespace {

constexpr Duration kIdlePause = Seconds(3);
constexpr Duration kBusyPause = Seconds(1);
constexpr Duration kRequestPoll = Millis(250);
// An agent that is stuck must not keep its pod ready.
constexpr Duration kVerdictLifetime = Seconds(60);

// Listens on both address families where the machine has both.
absl::StatusOr<int> ListenForProbes(uint16_t port) {
  sockaddr_in6 any6{};
  any6.sin6_family = AF_INET6;
  any6.sin6_port = htons(port);
  sockaddr_in any4{};
  any4.sin_family = AF_INET;
  any4.sin_port = htons(port);
  constexpr int kType = SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK;
  const int dual = ::socket(AF_INET6, kType, 0);
  const int listener = dual >= 0 ? dual : ::socket(AF_INET, kType, 0);
  const int yes = 1;
  const int no = 0;
  ::setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
  if (dual >= 0) ::setsockopt(listener, IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof(no));
  const int bound = dual >= 0 ? ::bind(listener, reinterpret_cast<sockaddr*>(&any6), sizeof(any6))
                              : ::bind(listener, reinterpret_cast<sockaddr*>(&any4), sizeof(any4));
  if (bound != 0 || ::listen(listener, SOMAXCONN) != 0)
    return absl::ErrnoToStatus(errno, "cannot listen on port " + std::to_string(port));
  return listener;
}

// Any request gets the same answer, so none is parsed. Silent clients delay no other one.
[[noreturn]] void AnswerProbes(int listener, const std::atomic<int64_t>* ready_until_us) {
  constexpr size_t kMaxClients = 64;
  std::vector<pollfd> sockets = {{listener, POLLIN, 0}};
  while (true) {
    ::poll(sockets.data(), sockets.size(), -1);
    const bool ready = server::MonotonicNow().us < *ready_until_us;
    for (size_t i = sockets.size() - 1; i > 0; --i) {
      if (sockets[i].revents == 0 && (i > 1 || sockets.size() < kMaxClients)) continue;
      std::array<char, 4096> request;
      if (::read(sockets[i].fd, request.data(), request.size()) > 0) {
        const std::string status = ready ? "200 OK" : "503 Service Unavailable";
        server::WriteWhole(sockets[i].fd, "HTTP/1.0 " + status + "\r\nContent-Length: 0\r\n\r\n");
      }
      ::close(sockets[i].fd);
      sockets.erase(sockets.begin() + static_cast<std::ptrdiff_t>(i));
    }
    const int client = ::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
    if (client >= 0) sockets.push_back({client, POLLIN, 0});
  }
}

std::optional<SavedSnapshot> SnapshotAt(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return std::nullopt;
  std::string head(4096, '\0');
  std::ifstream file(path, std::ios::binary);
  head.resize(static_cast<size_t>(file.read(head.data(), std::ssize(head)).gcount()));
  return SavedSnapshot{ReadSnapshotHeader(head).offset, Seconds(::time(nullptr) - status.st_mtime)};
}

class Agent {
 public:
  Agent(Wanted wanted, const AgentOptions& options)
      : wanted_(std::move(wanted)),
        options_(options),
        connections_(std::map{std::pair(wanted_.self.host, options.server_ip)}) {
    watches_ = ::inotify_add_watch(requests_, options.run_directory.c_str(), IN_CREATE) >= 0;
  }

  [[noreturn]] void Run(int listener) {
    std::thread(AnswerProbes, listener, &ready_until_us_).detach();
    while (true) {
      ReadMembers();
      if (Has("stopping")) {
        PrepareStop();
      } else if (Has("starting")) {
        PrepareStart();
      } else {
        AwaitRequest(HealOnce());
      }
    }
  }

 private:
  std::string PathOf(const char* file) const { return options_.run_directory + "/" + file; }
  bool Has(const char* file) const { return ::access(PathOf(file).c_str(), F_OK) == 0; }

  static void LogChange(const std::string& text, std::string* last) {
    if (std::exchange(*last, text) != text) Log(text);
  }

  // The kubelet updates the file, so scaling restarts no pod.
  void ReadMembers() {
    const std::string text = FileText(options_.members_path);
    if (std::exchange(members_, text) == text) return;
    if (const absl::Status read = ParseMembers(text, &wanted_); !read.ok())
      Log(options_.members_path + ": " + std::string(read.message()));
  }

  // A machine has a limited number of inotify instances, so it may have to poll.
  void AwaitRequest(Duration limit) const {
    const Duration step = watches_ ? limit : kRequestPoll;
    for (Duration waited; waited < limit && !Has("stopping") && !Has("starting"); waited += step) {
      pollfd one{requests_, POLLIN, 0};
      std::array<char, 4096> events;
      if (::poll(&one, 1, static_cast<int>(step.ms())) > 0 &&
          ::read(requests_, events.data(), events.size()) > 0)
        return;
    }
  }

  void CarryOut(const Step& step, std::optional<Instant> deadline = std::nullopt) {
    LogChange(step.text, &last_step_);
    LogChange(connections_.Run(step.commands, deadline), &last_error_);
  }

  void TrackFullSyncs(const Node& self) {
    if (!self.holds_full_syncs()) {
      ::unlink(crash_path_.c_str());
      return;
    }
    const std::string settings = FileText(PathOf("sync-settings"));
    const std::vector<std::string_view> arguments = SplitWords(settings, " \n");
    wanted_.sync_settings.assign(arguments.begin(), arguments.end());
    wanted_.crash_offset = ParseInteger(FileText(crash_path_));
  }

  // After a second crash, an absent replica still has to be compared with the first snapshot.
  void RecordCrash() const {
    if (ParseInteger(FileText(crash_path_))) return;
    const int64_t offset = SnapshotAt(PathOf("snapshot")).value_or(SavedSnapshot()).offset;
    Log(server::WriteFileAtomically(crash_path_, std::to_string(offset), /*fsync=*/true));
  }

  // Returns when to do it again.
  Duration HealOnce() {
    wanted_.goal = Goal::kHeal;
    ++memory_.rounds;
    const Observation observed = connections_.Observe(wanted_, memory_);
    const absl::StatusOr<Node>& self = observed.nodes.at(wanted_.self);
    if (self.ok()) TrackFullSyncs(*self);
    if (!connections_.TimedOut(wanted_.self)) {
      ::unlink(PathOf("unresponsive").c_str());
    } else if (!Has("unresponsive")) {
      Log(server::WriteFileAtomically(PathOf("unresponsive"), "", /*fsync=*/false));
    }
    const Step step = NextStep(wanted_, observed, memory_);
    const std::string why = WhyNotReady(wanted_, observed, name_is_current_);
    ready_until_us_ = why.empty() ? (server::MonotonicNow() + kVerdictLifetime).us : 0;
    LogChange(why.empty() ? "ready" : "not ready: " + why, &last_verdict_);
    CarryOut(step);
    if (self.ok() && !name_is_current_) {
      const absl::StatusOr<Node> named = by_name_.ObserveOne(wanted_.self);
      name_is_current_ = named.ok() && named->self.id == self->self.id;
      if (name_is_current_) return {};
    }
    return why.empty() && step.kind == Step::Kind::kDone ? kIdlePause : kBusyPause;
  }

  Step Decide() { return NextStep(wanted_, connections_.Observe(wanted_, memory_), memory_); }

  // Returns false if the pod is to stop instead.
  bool Pursue(Goal goal, Instant deadline) {
    wanted_.goal = goal;
    while (goal == Goal::kStop || !Has("stopping")) {
      wanted_.is_last_attempt = server::MonotonicNow() >= deadline;
      if (goal == Goal::kStart && wanted_.is_last_attempt)
        wanted_.snapshot = SnapshotAt(PathOf("snapshot"));
      const Step step = Decide();
      const bool is_last = std::exchange(wanted_.is_last_attempt, false);
      // A large slot must not take the time of the last attempt.
      CarryOut(step, step.migration ? std::optional(deadline) : std::nullopt);
      if (is_last && step.kind == Step::Kind::kWait) Log("timed out: " + step.text);
      if (is_last || step.kind == Step::Kind::kDone) return true;
      Sleep(kRequestPoll);
    }
    return false;
  }

  void PrepareStart() {
    ready_until_us_ = 0;
    if (HadReplicas(FileText(options_.data_directory + "/nodes.conf"))) {
      Log("the last run ended without saving: a replica has " +
          std::to_string(options_.failover_timeout.ms() / 1000) + " s to take over");
      RecordCrash();
      if (!Pursue(Goal::kStart, server::MonotonicNow() + options_.failover_timeout)) return;
    }
    ::unlink(PathOf("starting").c_str());
  }

  void PrepareStop() {
    ready_until_us_ = 0;
    const Instant deadline = server::MonotonicNow() + options_.handover_timeout;
    // A failover that was already under way may promote this node while it lingers.
    do {
      Pursue(Goal::kStop, deadline);
      Sleep(wanted_.linger);
    } while (server::MonotonicNow() < deadline && Decide().kind != Step::Kind::kDone);
    const absl::StatusOr<Node> self = connections_.ObserveOne(wanted_.self);
    if (self.ok() && EndsCleanly(*self)) ::unlink((options_.data_directory + "/running").c_str());
    // An operator may have turned snapshots on, in order to keep the data of a cache.
    const std::string mode = options_.data_directory + "/persistence";
    if (self.ok() && self->saves_at_shutdown() && FileText(mode) == "none\n")
      Log(server::WriteFileAtomically(mode, "rdb\n", /*fsync=*/true));
    ::unlink(PathOf("stopping").c_str());
  }

  Wanted wanted_;
  const AgentOptions& options_;
  const std::string crash_path_ = options_.data_directory + "/crash-offset";
  Connections connections_;
  Connections by_name_;
  const int requests_ = ::inotify_init1(IN_CLOEXEC);
  bool watches_ = false;
  Memory memory_;
  bool name_is_current_ = false;
  std::atomic<int64_t> ready_until_us_ = 0;
  std::optional<std::string> members_;
  std::string last_step_;
  std::string last_error_;
  std::string last_verdict_;
};

}  // namespace

absl::Status RunAgent(Wanted wanted, const AgentOptions& options) {
  if (::mkdir(options.run_directory.c_str(), S_IRWXU) != 0 && errno != EEXIST)
    return absl::ErrnoToStatus(errno, "cannot create " + options.run_directory);
  const absl::StatusOr<int> listener = ListenForProbes(options.probe_port);
  if (!listener.ok()) return listener.status();
  Agent(std::move(wanted), options).Run(*listener);
}

}  // namespace gossamer::reconcile
