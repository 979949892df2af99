#include "tools/guest_app/application_copy.h"

#include <arpa/inet.h>
#include <sys/wait.h>

#include <algorithm>
#include <chrono>
#include <cstring>
#include <functional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/rng.h"
#include "core/base/utf8.h"
#include "core/base/words.h"
#include "sim/clients/key_values.h"
#include "sim/model/start/start.h"
#include "sim/text/text_format.h"

namespace gossamer::guest {
namespace {

constexpr char kClusterName[] = "valkey";
constexpr uint32_t kFirstClientIp = 0xc0000201;  // 192.0.2.1
constexpr size_t kMaxLineBytes = 500;
// A runtime may compile for seconds on a busy machine.
constexpr std::chrono::seconds kCpuLimit(20);

uint32_t IpOfText(const std::string& text) { return ntohl(inet_addr(text.c_str())); }

std::string AddressText(uint32_t ip, uint16_t port) {
  return absl::StrCat(ip >> 24, ".", ip >> 16 & 255, ".", ip >> 8 & 255, ".", ip & 255, ":", port);
}

Machine::Options OptionsOf(const sim::ApplicationWorld& world, uint32_t copy) {
  return {.node = world.beside.empty() ? sim::kNoServer : world.beside[copy % world.beside.size()],
          .seed = Rng(world.seed, "application", copy).Next64(),
          .cpu_limit = kCpuLimit};
}

}  // namespace

class ApplicationCopy::Tap final : public StreamTap {
 public:
  Tap(ApplicationCopy* owner, std::string address)
      : owner_(*owner), recorder_(&owner->recording_, std::move(address), owner->now()) {}
  ~Tap() override {
    if (!owner_.stopped_) recorder_.OnClosed(owner_.now());
  }

  void OnEstablished(const sim::Socket& socket) override {
    owner_.has_connected_ = true;
    recorder_.OnEstablished(socket.peer_machine());
  }
  void OnWritten(std::string_view bytes) override {
    // A handshake record. SOURCE: https://www.rfc-editor.org/rfc/rfc8446#section-5.1
    if (!std::exchange(has_written_, true) && bytes.starts_with("\x16\x03")) {
      owner_.Abort(absl::StatusCode::kUnimplemented,
                   "begins a TLS handshake, but TLS is not simulated; turn it off for this test");
    }
    recorder_.OnWritten(bytes, owner_.now());
    if (owner_.log_.commands.size() * owner_.world_.log->copies.size() >
        sim::app::ApplicationLog::kMaxCommands) {
      owner_.Abort(absl::StatusCode::kInvalidArgument,
                   "has sent 10 million commands, which is the limit of a run");
    }
  }
  void OnRead(std::string_view bytes) override { recorder_.OnRead(bytes, owner_.now()); }
  void OnEnded() override { recorder_.OnEndedByPeer(owner_.now()); }

 private:
  ApplicationCopy& owner_;
  sim::app::ConnectionRecorder recorder_;
  bool has_written_ = false;
};

ApplicationCopy::ApplicationCopy(const sim::ApplicationWorld& world, uint32_t copy)
    : world_(world),
      copy_(copy),
      log_(world.log->copies[copy]),
      recording_{.log = &log_},
      machine_(OptionsOf(world, copy), this) {
  if (world.scenario->workload->clients > 0)
    recording_.on_write = std::bind_front(&ApplicationCopy::OnWrite, this);
}

void ApplicationCopy::Start(const Resolver& resolve) {
  std::vector<std::string> addresses;
  for (const sim::NodeInfo& info : *world_.nodes) {
    if (info.present) addresses.push_back(absl::StrCat(info.ip, ":", info.port));
  }
  log_.started = now();
  const absl::StatusOr<Executable> executable = resolve(Joined(addresses, ","), copy_);
  const absl::Status status =
      executable.ok() ? machine_.Start(*executable, {}) : executable.status();
  if (!status.ok()) Abort(status.code(), absl::StrCat("cannot start: ", status.message()));
  if (machine_.options().node != sim::kNoServer) WatchLinks();
}

void ApplicationCopy::Stop() {
  stopped_ = true;
  machine_.Kill();
}

void ApplicationCopy::WatchLinks() {
  if (stopped_ || log_.end) return;
  const uint32_t own = machine_.options().node;
  log_.out_of_reach.clear();
  for (uint32_t i = 0; i < servers().size(); ++i) {
    const ClusterNode* const node = servers().node(i);
    if (node == nullptr || streams().Passes(own, i)) continue;
    log_.out_of_reach.insert(i);
    if (node->state().i_am_primary() && node->state().health.ok) log_.cut_off_at = now();
  }
  scheduler().At(now() + Millis(100), [this] { WatchLinks(); });
}

// ---- The network ----

Now ApplicationCopy::NowOf(uint32_t /*machine*/) const {
  return {now(), sim::kWallEpoch + (now() - Instant{})};
}

uint32_t ApplicationCopy::IpOf(uint32_t machine) const {
  return machine == sim::kNoServer ? kFirstClientIp + copy_ : IpOfText((*world_.nodes)[machine].ip);
}

uint32_t ApplicationCopy::Resolve(uint32_t ip, uint16_t port) const {
  return servers().AddressOf(AddressText(ip, port));
}

std::vector<HostName> ApplicationCopy::HostNames() const {
  std::vector<HostName> names;
  std::vector<uint32_t> running;
  for (const sim::NodeInfo& info : *world_.nodes) {
    const bool is_stale =
        !info.previous_ip.empty() && now() < info.moved_at + world_.scenario->dns_delay;
    std::vector<uint32_t> ips;
    if (info.present) ips.push_back(IpOfText(is_stale ? info.previous_ip : info.ip));
    names.push_back({absl::StrCat("node-", info.index.value), ips});
    if (std::string own = world_.hostname_of(info.index.value); !own.empty())
      names.push_back({std::move(own), ips});
    if (servers().node(info.index.value) != nullptr && !ips.empty() &&
        std::ranges::count(running, ips.front()) == 0) {
      running.push_back(ips.front());
    }
  }
  names.push_back({kClusterName, running});
  for (const std::string& name : world_.scenario->app->names) names.push_back({name, running});
  return names;
}

// A library that has met the cluster may learn a wrong address from it, such as an empty one.
bool ApplicationCopy::IsOtherService(uint32_t ip, uint16_t port) const {
  const uint32_t address = Resolve(ip, port);
  if (address != sim::kNoServer && servers().HolderOf(address) != sim::kNoServer) return false;
  return std::ranges::none_of(*world_.nodes, [&](const sim::NodeInfo& info) {
    const bool is_own_ip = IpOfText(info.ip) == ip || IpOfText(info.previous_ip) == ip;
    return (info.port == port || port == 0) && (is_own_ip || has_connected_);
  });
}

std::unique_ptr<StreamTap> ApplicationCopy::OnConnect(uint32_t /*machine*/, uint32_t ip,
                                                      uint16_t port) {
  if (IsOtherService(ip, port)) {
    Abort(absl::StatusCode::kUnimplemented,
          absl::StrCat("connects to ", AddressText(ip, port),
                       ", which is no node of the cluster, and other services are not simulated; "
                       "the nodes are in $NODES, and at ",
                       kClusterName, ":", world_.nodes->front().port));
  }
  return std::make_unique<Tap>(this, AddressText(ip, port));
}

void ApplicationCopy::OnUnknownName(uint32_t /*machine*/, std::string_view name) {
  // CLUSTER SLOTS has this in place of a host name that a node does not know.
  if (name == "?") return;
  Abort(
      absl::StatusCode::kUnimplemented,
      absl::StrCat("looks up the host ", Quoted(name),
                   ", but other services are not simulated; if that is the cluster, use the name ",
                   kClusterName, ", or list it in the scenario under app: {names: [...]}"));
}

// The checkers would take such a change for a lost write.
void ApplicationCopy::OnWrite(std::string_view command, std::optional<std::string_view> key) {
  if (key ? !key->starts_with(sim::kKeyPrefix) : !command.starts_with("flush")) return;
  Abort(absl::StatusCode::kInvalidArgument,
        absl::StrCat("changes ", key ? Quoted(*key) : "all keys",
                     ", but the workload's clients use the keys that begin with ",
                     Quoted(sim::kKeyPrefix), "; use other keys, or set workload.clients to 0"));
}

// ---- The process ----

void ApplicationCopy::OnCall(uint32_t /*machine*/, const CallRecord& call) {
  const uint64_t who = uint64_t{sim::kNoServer + copy_} << 32 | static_cast<uint64_t>(call.number);
  world_.trace->Record(sim::TraceTag::kSystemCall, now(), who, call.hash);
}

void ApplicationCopy::OnIgnoredCall(uint32_t /*machine*/, std::string_view what) {
  last_ignored_ = EscapeBytes(what);
  last_ignored_at_ = now();
  world_.log->ignored_calls.insert(last_ignored_);
}

void ApplicationCopy::OnLog(uint32_t /*machine*/, std::string_view line) {
  if (stopped_) return;
  world_.on_output(copy_, line);
  const sim::OutputLine kept{now(), std::string(line.substr(0, kMaxLineBytes))};
  for (auto& [text, matches] : world_.log->matches) {
    if (line.find(text) != std::string_view::npos && matches.count++ == 0) matches.first = kept;
  }
  if (!log_.last_output.empty() && log_.last_output.back().text == kept.text) {
    ++log_.last_output.back().repeats;
    log_.last_output.back().last_at = now();
    return;
  }
  log_.last_output.push_back(kept);
  if (log_.last_output.size() > sim::app::CopyLog::kOutputLines) log_.last_output.pop_front();
}

void ApplicationCopy::OnExit(uint32_t /*machine*/, int wait_status) {
  log_.end = {now(), ""};
  if (WIFSIGNALED(wait_status)) {
    const char* const name = sigabbrev_np(WTERMSIG(wait_status));
    log_.end->failure = name != nullptr
                            ? absl::StrCat("is killed by SIG", name)
                            : absl::StrCat("is killed by signal ", WTERMSIG(wait_status));
  } else if (WEXITSTATUS(wait_status) != 0) {
    log_.end->failure = absl::StrCat("exits with code ", WEXITSTATUS(wait_status));
  }
  if (log_.end->failure.empty() || last_ignored_at_ != now()) return;
  absl::StrAppend(&log_.end->failure, "; perhaps because this is not simulated: ", last_ignored_);
}

void ApplicationCopy::OnFailure(uint32_t /*machine*/, const Failure& failure) {
  const std::string what = failure.text.substr(0, failure.text.find('\n'));
  if (failure.kind == Failure::Kind::kHang) {
    log_.end = {now(), "hangs: " + what};
  } else {
    Abort(failure.kind == Failure::Kind::kHost ? absl::StatusCode::kUnavailable
                                               : absl::StatusCode::kUnimplemented,
          "cannot go on: " + what);
  }
}

void ApplicationCopy::Abort(absl::StatusCode code, const std::string& why) {
  world_.abort({code, absl::StrCat("at ", sim::SecondsText(now() - Instant{}),
                                   " s, the application ", why)});
}

}  // namespace gossamer::guest
