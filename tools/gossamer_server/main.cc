// gossamer-server is a cluster member on real sockets.
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <climits>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "asio/executor_work_guard.hpp"
#include "asio/io_context.hpp"
#include "asio/post.hpp"
#include "asio/signal_set.hpp"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/commands/util/names.h"
#include "core/config/directive_manual.h"
#include "tools/gossamer_server/bus/bus_host.h"
#include "tools/gossamer_server/command_line.h"
#include "tools/gossamer_server/data_host.h"
#include "tools/gossamer_server/os/crash_report.h"
#include "tools/gossamer_server/os/heap.h"
#include "tools/gossamer_server/os/log_file.h"
#include "tools/gossamer_server/os/process_files.h"
#include "tools/gossamer_server/os/process_title.h"
#include "tools/gossamer_server/os/resources.h"
#include "tools/gossamer_server/os/runbook.h"
#include "tools/gossamer_server/os/supervision.h"

namespace gossamer::server {
namespace {

constexpr int kUsage = 2;
constexpr int kEnvironment = 5;
constexpr int kForced = 1;
// No exit code: the program is to begin again.
constexpr int kRestart = -1;

constexpr char kHelp[] =
    "A Valkey-compatible server, standalone or as a node of a Valkey or Redis cluster\n"
    "Usage: gossamer-server [CONFIG-FILE|-] [--directive argument...]...\n"
    "\n"
    "The directives are those of valkey.conf. The command line overrides the file, and - reads "
    "the\n"
    "file from standard input. For example:\n"
    "  gossamer-server --port 7000 --dir /tmp/n0 --cluster-node-timeout 5000\n"
    "\n"
    "Options:\n"
    "  --defaults valkey   use Valkey's defaults: no cluster, protected mode, IPv4 and IPv6.\n"
    "    A link named valkey-server or redis-server does the same\n"
    "  --list-directives   print all directives with their values, defaults and support\n"
    "  --version           print the version\n"
    "\n"
    "Additional directives:\n"
    "  --gossamer-rules RULES   the cluster rule set: gossamer (the default), redis-7, redis-8,\n"
    "    redis-8.6, valkey-8.0, valkey-8.1, valkey-9.0 or valkey-9.1\n"
    "  --gossamer-record-inputs FILE   record recent cluster inputs for gossamer-sim replay-node "
    "FILE.\n"
    "    The log rotates between FILE and FILE.1; copy FILE first, then FILE.1\n"
    "  --gossamer-record-megabytes N   the total size of that log (default 256)\n"
    "\n"
    "SIGTERM and SIGINT shut the server down gracefully. After either, SIGINT makes it exit at\n"
    "once, and SIGTERM is ignored. SIGHUP is always ignored.\n"
    "\n"
    "Exit codes: 0 graceful shutdown, 1 forced exit, 2 usage or configuration error,\n"
    "5 environment error\n";

int Fail(const absl::Status& failure, int code) {
  std::fprintf(stderr, "gossamer-server: %s\n", std::string(failure.message()).c_str());
  return code;
}

// The file that the last save writes until it is whole, for EndAtOnce.
char unfinished_dump[PATH_MAX];

void EndAtOnce(int /*signal*/) {
  ::unlink(unfinished_dump);
  std::_Exit(kForced);
}

// Signals asks the server to end in order at the first SIGTERM or SIGINT. After that, SIGINT ends
// it at once, and SIGTERM is ignored, because init scripts repeat it until the process is gone. It
// ignores SIGHUP and SIGUSR1.
class Signals {
 public:
  Signals(const HostConfig& config, asio::signal_set* set, LogFile* log,
          std::function<void(int)> end)
      : config_(config), set_(*set), log_(log), end_(std::move(end)) {
    for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGUSR1}) set_.add(number);
    ::sigaction(SIGTERM, nullptr, &first_signal_);
    Wait();
  }

  // Waits for a first signal again. Adding the signals to the set anew would leave a moment in
  // which they kill the process.
  void Resume() {
    for (const int number : {SIGINT, SIGTERM}) ::sigaction(number, &first_signal_, nullptr);
    Wait();
  }

 private:
  void Wait() {
    set_.async_wait([this](const std::error_code& failure, int number) {
      if (failure) return;
      if (number == SIGHUP || number == SIGUSR1) {
        log_->Notice("Received signal " + std::to_string(number) + ", ignored");
        return Wait();
      }
      // The second signal must work even if the last save hangs. A reader of the line below may
      // send it right away, so its handler is set first.
      std::snprintf(unfinished_dump, sizeof(unfinished_dump), "%s",
                    UnfinishedDumpPath(config_, ::getpid()).c_str());
      std::signal(SIGINT, EndAtOnce);
      std::signal(SIGTERM, SIG_IGN);
      log_->Notice("Received signal " + std::to_string(number) + ", scheduling shutdown...");
      end_(number);
    });
  }

  const HostConfig& config_;
  asio::signal_set& set_;
  LogFile* log_;
  std::function<void(int)> end_;
  struct sigaction first_signal_{};  // Asio's handler
};

// A signal set restores the default action when it is destroyed. A repeated SIGTERM would then make
// a complete shutdown look like a kill.
void BlockSigterm() {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGTERM);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

void WarnOfConfig(const HostConfig& config, LogFile* log) {
  for (const std::string& line : config.skipped) log->Warning(line);
  for (const std::string& line : IgnoredDirectives(config, ServerConfig())) log->Warning(line);
  if (config.cluster_enabled && config.rules != "gossamer") {
    log->Warning("gossamer-rules " + config.rules +
                 " imitates that release, including known bugs that can lose data or stop a "
                 "failover. It is meant for tests; the default rules also work in a mixed cluster");
  }
  if (config.tls_context == nullptr) return;
  const absl::Status current = config.tls_context->CheckExpiry();
  if (!current.ok()) log->Warning(ToStd(current.message()));
}

std::string ProcessLine(const HostConfig& config) {
  return "gossamer-server " GOSSAMER_VERSION ", pid " + std::to_string(::getpid()) + ", port " +
         std::to_string(config.port) + ", rules " + config.rules + ", directory " +
         config.directory;
}

std::string PortsText(const HostConfig& config) {
  std::vector<std::string> ports;
  const auto add = [&ports](const std::string& what, uint16_t port) {
    if (port != 0) ports.push_back(what + " on port " + std::to_string(port));
  };
  add("tcp", config.port);
  add("tls", config.tls.port);
  if (ports.empty()) ports.push_back("unix at " + StoredPath(config, config.unix_socket));
  if (config.cluster_enabled) add("cluster bus", config.actual_bus_port());
  return Joined(ports);
}

int FailToStart(const absl::Status& status, LogFile* log) {
  log->Warning(std::string(status.message()) + " (see runbook.md#a-server-does-not-start)");
  return Fail(status, kEnvironment);
}

int Serve(HostConfig* config, Supervision* supervision, LogFile& log) {
  // This is the bus's thread. The keys and their clients have one of their own, and so have saves.
  asio::io_context io(1);
  // It opens descriptors and can throw, so it precedes the threads.
  asio::signal_set signal_set(io);
  // Without a cluster there is nothing to do here between two signals.
  const auto runs = asio::make_work_guard(io);
  std::unique_ptr<BusHost> bus;
  if (config->cluster_enabled) bus = std::make_unique<BusHost>(*config, &log, &io);
  DataHost data(config, bus.get(), &io, &log, supervision);
  bool ends = false;
  absl::Status started;
  const auto open = [&](const absl::Status& loaded) {
    if (ends) return;
    started = loaded;
    // The data decide whether the member may be elected, so it begins when they are there.
    if (started.ok() && bus != nullptr) started = bus->Start(&data);
    if (!started.ok()) return io.stop();
    data.Open([&] {
      log.Notice("Ready to accept connections " + PortsText(*config));
      asio::post(io, [supervision] { supervision->OnReady(); });
    });
  };
  absl::Status listening = bus == nullptr ? absl::OkStatus() : bus->Lock();
  if (listening.ok()) listening = data.Start(open);
  if (!listening.ok()) return FailToStart(listening, &log);
  // Not before the port is this server's: the file may be that of another one.
  const PidFile pid_file(*config, &log);
  Signals signals(*config, &signal_set, &log,
                  [&](int number) { data.AskToEnd(number, [&signals] { signals.Resume(); }); });
  supervision->OnListening();
  io.run();
  ends = true;
  data.RequestStop();
  // A command that runs may still need the bus.
  while (!data.stopped()) {
    io.restart();
    io.run_for(std::chrono::milliseconds(10));
  }
  data.Join();
  if (!data.restarts()) supervision->OnStopping();
  if (bus != nullptr) bus->Stop();
  if (!started.ok()) return FailToStart(started, &log);
  log.Notice("Gossamer is now ready to exit, bye bye...");
  if (data.restarts()) return kRestart;
  BlockSigterm();
  return 0;
}

int Start(const char* program, HostConfig* config) {
  LogFile log;
  if (const absl::Status opened = log.Open(*config); !opened.ok()) {
    return Fail(opened, kEnvironment);
  }
  WarnOfConfig(*config, &log);
  Supervision supervision(*config, &log);
  if (supervision.detaches()) {
    if (const std::optional<int> parent_code = supervision.Detach()) return *parent_code;
    if (config->pid_file.empty()) config->pid_file = "/var/run/valkey.pid";
  }
  InstallCrashReport(program, ProcessLine(*config), log.descriptor());
  EnableCrashReport(config->logs_crashes);
  ClaimResources(config, &log);
  PurgeHeapInBackground(config->purges_in_background);
  try {
    return Serve(config, &supervision, log);
  } catch (const std::system_error& error) {
    // Asio has no other way to report that it got no descriptors for its event loop.
    log.Warning(error.what());
    return Fail(absl::UnavailableError(error.what()), kEnvironment);
  }
}

int Main(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  std::vector<std::string> again(argv, argv + argc);
  PrepareTitle(argc, argv);
  for (const std::string& word : words) {
    if (word == "--help" || word == "-h") {
      std::printf("%s\nThe runbook says what to do about a warning:\n  %s\n", kHelp,
                  RunbookPath().c_str());
      return 0;
    }
    if (word == "--version" || word == "-v") {
      // Scripts that manage Valkey look for this field.
      const std::string valkey = " v=" + std::string(kServerNames.version);
      std::printf("gossamer-server %s%s\n", GOSSAMER_VERSION,
                  HasValkeyName(again[0]) ? valkey.c_str() : "");
      return 0;
    }
    if (word == "--list-directives") {
      std::fputs(DirectiveTable().c_str(), stdout);
      return 0;
    }
  }
  auto config = ReadConfig(again[0], words);
  if (!config.ok()) return Fail(config.status(), kUsage);
  ShowTitle(*config);
  const int code = Start(again[0].c_str(), &*config);
  if (code != kRestart) return code;
  std::vector<char*> arguments(again.size() + 1);
  std::ranges::transform(again, arguments.begin(), [](std::string& word) { return word.data(); });
  ::execvp(arguments[0], arguments.data());
  return Fail(absl::UnavailableError(std::string("cannot restart: ") + std::strerror(errno)),
              kEnvironment);
}

}  // namespace
}  // namespace gossamer::server

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);
  // A write beyond the file size limit then fails like one to a full disk.
  std::signal(SIGXFSZ, SIG_IGN);
  gossamer::server::OpenStandardDescriptors();
  return gossamer::server::Main(argc, argv);
}
