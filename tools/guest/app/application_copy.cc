#include "tools/guest/app/application_copy.h"

#include <sys/wait.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstring>
#include <functional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/rng.h"
#include "core/base/utf8.h"
#include "core/base/words.h"
#include "sim/clients/key_values.h"
#include "sim/model/start/start.h"
#include "sim/scenario/types/groups.h"
#include "sim/text/text_format.h"
#include "tools/guest/app/written_files.h"

namespace gossamer::guest {
namespace {

constexpr uint32_t kFirstClientIp = 0xc0000201;  // 192.0.2.1
// A runtime may compile for seconds on a busy machine.
constexpr std::chrono::seconds kCpuLimit(20);
// About what execve and the dynamic loader take.
constexpr Duration kLoadTime = Millis(1);

std::string AddressText(uint32_t ip, uint16_t port) {
  return absl::StrCat(ip >> 24, ".", ip >> 16 & 255, ".", ip >> 8 & 255, ".", ip & 255, ":", port);
}

Machine::Options OptionsOf(const sim::ApplicationWorld& world, uint32_t copy) {
  return {.node = world.beside.empty() ? sim::kNoServer : world.beside[copy % world.beside.size()],
          .seed = Rng(world.seed, "application", copy).Next64(),
          .cpu_limit = kCpuLimit};
}

std::vector<std::string> VariablesOf(const sim::ApplicationWorld& world, uint32_t copy) {
  std::vector<std::string> servers;
  std::vector<std::string> sentinels;
  for (const sim::NodeInfo& info : *world.nodes) {
    if (info.present)
      (info.is_sentinel ? sentinels : servers).push_back(absl::StrCat(info.ip, ":", info.port));
  }
  std::vector<std::string> variables = {"NODES=" + Joined(servers, ","),
                                        absl::StrCat("APP_COPY=", copy)};
  if (sentinels.empty()) return variables;
  variables.push_back("SENTINELS=" + Joined(sentinels, ","));
  variables.push_back("PRIMARY_NAME=" + world.scenario->group->primary_name);
  return variables;
}

// Returns "exits with code 1".
std::string EndText(int wait_status) {
  if (!WIFSIGNALED(wait_status)) return absl::StrCat("exits with code ", WEXITSTATUS(wait_status));
  const char* const name = sigabbrev_np(WTERMSIG(wait_status));
  return name != nullptr ? absl::StrCat("is killed by SIG", name)
                         : absl::StrCat("is killed by signal ", WTERMSIG(wait_status));
}

// A shell, the JVM and .NET exit with 128 plus the number of the signal.
bool IsCleanShutdown(int wait_status) {
  if (WIFSIGNALED(wait_status)) return WTERMSIG(wait_status) == SIGTERM;
  return WEXITSTATUS(wait_status) == 0 || WEXITSTATUS(wait_status) == 128 + SIGTERM;
}

bool HasAnswered(const sim::app::HttpLog& http) {
  return std::ranges::any_of(http.requests, [](const sim::app::HttpRequest& request) {
    return request.result == sim::app::HttpRequest::Result::kAnswered && !request.failed();
  });
}

}  // namespace

ApplicationCopy::ApplicationCopy(const sim::ApplicationWorld& world, sim::app::ApplicationLog* log,
                                 const ClusterNames& names, Resolver resolve, uint32_t copy)
    : world_(world),
      names_(names),
      resolve_(std::move(resolve)),
      copy_(copy),
      shared_log_(*log),
      log_(log->copies[copy]),
      wire_{.recording = {.log = &log_},
            .scheduler = &world.streams->scheduler(),
            .copies = log->copies.size(),
            .abort = std::bind_front(&ApplicationCopy::Abort, this)},
      output_(&log->matches, &log_),
      machine_(OptionsOf(world, copy), this) {
  if (world.scenario->workload->clients > 0)
    wire_.recording.on_write = std::bind_front(&ApplicationCopy::OnWrite, this);
  log_.process.is_supervised = spec().restart != sim::AppSpec::Restart::kNo;
  log_.process.checks_exit = spec().check_exit;
  if (!spec().http) return;
  const auto connect = [this] {
    return machine_.ConnectTo(static_cast<uint16_t>(spec().http->port));
  };
  http_.emplace(*spec().http, &scheduler(), connect, &log_.process.http.emplace());
}

ApplicationCopy::~ApplicationCopy() {
  // The world's observers may be gone.
  takes_output_ = false;
  Kill();
}

// ---- The supervisor ----

void ApplicationCopy::Start() {
  log_.started = now();
  absl::StatusOr<Executable> executable = resolve_(VariablesOf(world_, copy_));
  if (!executable.ok()) {
    const absl::Status& status = executable.status();
    return Abort(status.code(), absl::StrCat("cannot start: ", status.message()));
  }
  executable_ = *std::move(executable);
  scheduler().At(now() + kLoadTime, [this] { StartProcess(); });
  if (http_) http_->Start();
  if (machine_.options().node != sim::kNoServer) WatchLinks();
}

void ApplicationCopy::StartProcess() {
  if (phase_ != Phase::kMeasured) return;
  log_.process.awaits_restart = false;
  const absl::Status status = machine_.Start(*executable_, {});
  if (!status.ok()) Abort(status.code(), absl::StrCat("cannot start: ", status.message()));
}

void ApplicationCopy::EndMeasurement() {
  phase_ = Phase::kOver;
  machine_.ReportAwaitedSockets();
  if (http_) http_->Stop();
  if (!log_.end) log_.process.needed_call = CallBehindStandstill(machine_.refusals(), log_, now());
  const std::optional<std::string> service = needs_.LastService();
  // A run that is cut short may only have ended before the program gave up on that service.
  if (!service || now() < Instant{} + world_.scenario->duration) return;
  if (!wire_.has_connected) {
    AbortExcused("has not reached the cluster", *service);
  } else if (http_ && !HasAnswered(*log_.process.http)) {
    AbortExcused("has served no HTTP request", *service);
  }
}

void ApplicationCopy::BeginShutdown() {
  if (!machine_.running() || log_.end || spec().stop_timeout.us == 0) return Kill();
  phase_ = Phase::kShutdown;
  measured_log_.emplace(log_);
  sigterm_at_ = now();
  output_.OnSigterm();
  machine_.Signal(SIGTERM);
  scheduler().At(now() + spec().stop_timeout, [this] { Kill(); });
}

void ApplicationCopy::EndShutdown(sim::app::Shutdown::Result result, const std::string& how) {
  if (phase_ != Phase::kShutdown) return;
  phase_ = Phase::kOver;
  log_.process.shutdown = {result, how, now() - sigterm_at_};
}

void ApplicationCopy::Stop() {
  Kill();
  output_.EndLines(now());
  if (measured_log_) {
    measured_log_->process = std::move(log_.process);
    log_ = *std::exchange(measured_log_, std::nullopt);
  }
  log_.last_output = output_.last_lines();
  if (executable_) KeepFiles();
}

void ApplicationCopy::Kill() {
  EndShutdown(sim::app::Shutdown::Result::kUnknown, "does not exit, and is killed");
  wire_.stopped = true;
  machine_.Kill();
}

void ApplicationCopy::KeepFiles() {
  const std::string& directory = executable_->directory;
  for (const WrittenFile& file : FilesToKeep(machine_.WrittenFiles(), directory)) {
    log_.process.written_files.emplace_back(ShortPath(file.path, directory));
    world_.on_file(copy_, StoredPath(file.path, directory), file.contents);
  }
}

void ApplicationCopy::WatchLinks() {
  if (phase_ != Phase::kMeasured || log_.end) return;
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

// A library that has met the cluster may learn a wrong address from it, such as an empty one.
bool ApplicationCopy::IsOtherService(uint32_t ip, uint16_t port) const {
  const uint32_t address = Resolve(ip, port);
  if (address != sim::kNoServer && servers().HolderOf(address) != sim::kNoServer) return false;
  return std::ranges::none_of(*world_.nodes, [&](const sim::NodeInfo& info) {
    const bool is_own_ip = IpOfText(info.ip) == ip || IpOfText(info.previous_ip) == ip;
    return (info.port == port || port == 0) && (is_own_ip || wire_.has_connected);
  });
}

Route ApplicationCopy::RouteTo(uint32_t ip, uint16_t port) const {
  if (IsOtherService(ip, port)) return Route::kRefused;
  if (!world_.scenario->unreachable_vanished) return Route::kNetwork;
  const auto answers_arp = [&](const sim::NodeInfo& info) {
    return IpOfText(info.ip) == ip && servers().host_up(info.index.value) &&
           servers().NodeAt(absl::StrCat(info.ip, ":", info.port)) != sim::kNoServer;
  };
  return std::ranges::any_of(*world_.nodes, answers_arp) ? Route::kNetwork : Route::kUnreachable;
}

std::unique_ptr<StreamTap> ApplicationCopy::OnConnect(uint32_t /*machine*/, uint32_t ip,
                                                      uint16_t port) {
  const std::string address = AddressText(ip, port);
  if (!IsOtherService(ip, port)) {
    // What a library asks a Sentinel is like its requests for a slot map.
    if (world_.scenario->group && port == sim::kSentinelPort) {
      wire_.has_connected = true;
      return nullptr;
    }
    return std::make_unique<WireTap>(&wire_, address);
  }
  OnOtherService("connect to " + address,
                 "connects to " + address + ", which is no node of the cluster");
  return nullptr;
}

void ApplicationCopy::OnUnknownName(uint32_t /*machine*/, std::string_view name) {
  // CLUSTER SLOTS has this in place of a host name that a node does not know.
  if (name == "?") return;
  OnOtherService("lookup of " + EscapeBytes(name),
                 "looks up the host " + Quoted(name) +
                     ", which is no name of the cluster unless the scenario lists it under app: "
                     "{names: [...]}");
}

void ApplicationCopy::OnOtherService(const std::string& what, const std::string& explanation) {
  // A program may try any number of addresses.
  constexpr size_t kMostListed = 30;
  if (shared_log_.ignored_calls.size() < kMostListed) shared_log_.ignored_calls.insert(what);
  needs_.OnService(
      absl::StrCat(explanation,
                   "; other services are not simulated, and the nodes are in $NODES and at ",
                   kClusterName, ":", world_.nodes->front().port),
      now());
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
  shared_log_.ignored_calls.insert(EscapeBytes(what));
}

void ApplicationCopy::OnFileWrite(uint32_t /*machine*/, const std::string& path,
                                  std::string_view bytes) {
  const std::string& directory = executable_->directory;
  if (!IsCacheFile(path, directory)) output_.OnWritten(ShortPath(path, directory), bytes, now());
}

void ApplicationCopy::OnLog(uint32_t /*machine*/, std::string_view line) {
  if (!takes_output_) return;
  world_.on_output(copy_, line);
  output_.OnPrinted(line, now());
}

void ApplicationCopy::OnExit(uint32_t /*machine*/, int wait_status) {
  using Result = sim::app::Shutdown::Result;
  output_.EndLines(now());
  if (phase_ == Phase::kMeasured)
    return OnEnded(wait_status == 0 ? "" : EndText(wait_status), /*can_restart=*/true);
  if (IsCleanShutdown(wait_status)) return EndShutdown(Result::kClean, EndText(wait_status));
  const std::optional<std::string> excuse = Excuse();
  EndShutdown(excuse ? Result::kUnknown : Result::kFailed,
              EndText(wait_status) + (excuse ? ", perhaps because it " + *excuse + "," : ""));
}

void ApplicationCopy::OnFailure(uint32_t /*machine*/, const Failure& failure) {
  using Result = sim::app::Shutdown::Result;
  const std::string what = failure.text.substr(0, failure.text.find('\n'));
  const bool hangs = failure.kind == Failure::Kind::kHang;
  if (failure.kind == Failure::Kind::kHost) {
    Abort(absl::StatusCode::kUnavailable, "cannot go on: " + what);
  } else if (phase_ != Phase::kMeasured) {
    hangs ? EndShutdown(Result::kFailed, "hangs: " + what)
          : EndShutdown(Result::kUnknown, "cannot go on: " + what);
  } else if (hangs) {
    OnEnded("hangs: " + what, /*can_restart=*/false);
  } else {
    Abort(absl::StatusCode::kUnimplemented, "cannot go on: " + what);
  }
}

void ApplicationCopy::OnEnded(const std::string& failure, bool can_restart) {
  using Restart = sim::AppSpec::Restart;
  // Some programs exit with code 0 although they could not start.
  if (!failure.empty() || !wire_.has_connected) {
    if (const auto excuse = wire_.has_connected ? needs_.Excuse(log_, now()) : Excuse())
      AbortExcused(failure.empty() ? "exits before it has reached the cluster" : failure, *excuse);
  }
  if (!failure.empty())
    log_.process.needed_call = CallBehindFailure(machine_.refusals(), log_, now());
  const bool restarts = spec().restart == Restart::kAlways ||
                        (spec().restart == Restart::kOnFailure && !failure.empty());
  // A restart could turn a failure whose cause is unknown into a pass.
  if (!restarts || !can_restart || log_.process.needed_call) {
    log_.end = {now(), failure};
    return;
  }
  log_.process.restarts.push_back({now(), failure});
  log_.process.awaits_restart = true;
  scheduler().At(now() + spec().restart_delay, [this] { StartProcess(); });
}

std::optional<std::string> ApplicationCopy::Excuse() const {
  if (std::optional<std::string> service = needs_.Excuse(log_, now())) return service;
  const std::optional<std::string> call = CallBehindFailure(machine_.refusals(), log_, now());
  return call ? std::optional("needs something that is not simulated: " + *call) : std::nullopt;
}

void ApplicationCopy::AbortExcused(const std::string& what, const std::string& excuse) {
  std::string text = absl::StrCat(what, ", perhaps because it ", excuse);
  if (!output_.last_lines().empty()) text += "\nIts last output:";
  for (const sim::OutputLine& line : output_.last_lines()) text += "\n  " + EscapeBytes(line.text);
  Abort(absl::StatusCode::kUnimplemented, text);
}

void ApplicationCopy::Abort(absl::StatusCode code, const std::string& why) {
  world_.abort({code, absl::StrCat("at ", sim::SecondsText(now() - Instant{}),
                                   " s, the application ", why)});
}

}  // namespace gossamer::guest
