// gossamer-server is a cluster member on real sockets.
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <climits>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <functional>
#include <iostream>
#include <iterator>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "asio/executor_work_guard.hpp"
#include "asio/io_context.hpp"
#include "asio/signal_set.hpp"
#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "tools/gossamer_server/bus/bus_host.h"
#include "tools/gossamer_server/data_host.h"
#include "tools/gossamer_server/net/host_config.h"
#include "tools/gossamer_server/os/crash_report.h"
#include "tools/gossamer_server/os/local_files.h"
#include "tools/gossamer_server/os/log_file.h"
#include "tools/gossamer_server/os/process_files.h"
#include "tools/gossamer_server/os/process_title.h"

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
    "Additional directives:\n"
    "  --gossamer-rules RULES   the cluster rule set: gossamer (the default), redis-7, redis-8,\n"
    "    redis-8.6, valkey-8.0, valkey-8.1, valkey-9.0 or valkey-9.1\n"
    "  --gossamer-record-inputs FILE   record recent cluster inputs for gossamer-sim replay-node "
    "FILE.\n"
    "    The log rotates between FILE and FILE.1; copy FILE first, then FILE.1\n"
    "  --gossamer-record-megabytes N   the total size of that log (default 256)\n"
    "\n"
    "SIGTERM and SIGINT shut the server down gracefully; a second signal makes it exit at once.\n"
    "SIGHUP is ignored.\n"
    "\n"
    "Exit codes: 0 graceful shutdown, 1 forced exit, 2 usage or configuration error,\n"
    "5 environment error\n";

// Returns the word without quotes around it. They are still there when no shell has read the
// command line, as in a container's command: `--save ""`.
std::string Unquoted(const std::string& word) {
  std::vector<std::string> words;
  const bool quoted = word.size() >= 2 && (word[0] == '"' || word[0] == '\'');
  return quoted && SplitQuotedWords(word, &words) && words.size() == 1 ? words[0] : word;
}

// Shows how the words were grouped, as a forgotten value makes the next directive one.
std::string DirectiveShown(const std::vector<std::string>& directive) {
  const std::string name = Lower(directive[0]);
  const bool secret = name == "user" || name.ends_with("pass") || name.ends_with("auth");
  std::string shown = directive[0];
  for (size_t i = 1; i < directive.size() && !secret; ++i) shown += " " + QuoteWord(directive[i]);
  return "'" + shown + "'";
}

// Applies the directives of the command line. Each is `--name word...`, up to the next `--`.
absl::Status ApplyArguments(const std::vector<std::string>& words, HostConfig* config) {
  UserDirectives users_of_file = config->users;
  for (size_t at = 0; at < words.size();) {
    if (!words[at].starts_with("--")) {
      return absl::InvalidArgumentError("unexpected argument '" + words[at] +
                                        "', expected --directive argument...");
    }
    // Name and value may be one word: "--maxmemory 1gb".
    std::vector<std::string> directive;
    if (!SplitQuotedWords(words[at].substr(2), &directive) || directive.empty()) {
      return absl::InvalidArgumentError("'" + words[at] + "' is not a directive name");
    }
    // A first value may look like a directive. Only `--save` needs none.
    const bool bare = directive.size() == 1 && Lower(directive[0]) != "save";
    if (bare && at + 1 < words.size()) directive.push_back(Unquoted(words[++at]));
    for (++at; at < words.size() && !words[at].starts_with("--"); ++at) {
      directive.push_back(Unquoted(words[at]));
    }
    // CONFIG REWRITE puts the users of the command line into the file, too.
    const bool user = directive.size() > 1 && Lower(directive[0]) == "user";
    if (user && users_of_file.erase(directive[1]) != 0) config->users.erase(directive[1]);
    if (const absl::Status applied = ApplyDirective(directive, config); !applied.ok()) {
      return absl::InvalidArgumentError("command line, " + DirectiveShown(directive) + ": " +
                                        std::string(applied.message()));
    }
  }
  return absl::OkStatus();
}

// `-` is standard input.
absl::Status ReadConfigFile(const std::string& path, HostConfig* config) {
  if (path == "-") {
    const std::string text{std::istreambuf_iterator<char>(std::cin), {}};
    return ApplyConfigText(text, "standard input", LocalFiles(), config);
  }
  std::error_code ignored;
  config->file = std::filesystem::absolute(path, ignored).string();
  return ApplyConfigFile(path, LocalFiles(), config);
}

absl::StatusOr<HostConfig> ReadConfig(std::vector<std::string> words) {
  HostConfig config;
  absl::Status read;
  if (!words.empty() && !words[0].starts_with("--")) {
    read = ReadConfigFile(words[0], &config);
    words.erase(words.begin());
    // Words behind the file are read as one more line of it.
    if (!words.empty() && !words[0].starts_with("--")) words[0].insert(0, "--");
  }
  if (read.ok()) read = ApplyArguments(words, &config);
  if (read.ok()) read = FinishConfig(&config);
  if (read.ok()) read = LoadTls(&config);
  if (!read.ok()) return read;
  ResolveSourceAddress(&config);
  return config;
}

int Fail(const absl::Status& failure, int code) {
  std::fprintf(stderr, "gossamer-server: %s\n", std::string(failure.message()).c_str());
  return code;
}

// So many descriptors are kept for files, listeners and the bus; clients get the others.
constexpr rlim_t kReservedDescriptors = 32;
constexpr rlim_t kBusDescriptors = 4096;

// Raises the limit of open files until maxclients fit, or lowers maxclients where that is not
// allowed.
void FitDescriptors(HostConfig* config, LogFile* log) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  const rlim_t apart = kReservedDescriptors + kBusDescriptors;
  const rlim_t wanted = static_cast<rlim_t>(config->max_clients) + apart;
  if (limit.rlim_cur < wanted) {
    limit.rlim_cur = std::min(wanted, limit.rlim_max);
    ::setrlimit(RLIMIT_NOFILE, &limit);
    ::getrlimit(RLIMIT_NOFILE, &limit);
  }
  if (limit.rlim_cur >= wanted) return;
  const rlim_t left = limit.rlim_cur > 2 * apart ? limit.rlim_cur - apart : limit.rlim_cur / 2;
  log->Warning("maxclients lowered from " + std::to_string(config->max_clients) + " to " +
               std::to_string(left) + ": the open file limit is " + std::to_string(limit.rlim_cur));
  config->max_clients = static_cast<int64_t>(std::max<rlim_t>(left, 1));
}

// The file that the last save writes until it is whole, for the handler of the second signal.
char unfinished_dump[PATH_MAX];

void EndAtOnce(int /*signal*/) {
  ::unlink(unfinished_dump);
  std::_Exit(kForced);
}

// Signals asks the server to end in order at the first SIGTERM or SIGINT, and ends it at once at
// the second. It ignores SIGHUP and SIGUSR1.
class Signals {
 public:
  Signals(const HostConfig& config, asio::io_context* io, LogFile* log,
          std::function<void(int)> end)
      : config_(config), set_(*io), log_(log), end_(std::move(end)) {
    Begin();
  }

  // Waits for a first signal, again if need be.
  void Begin() {
    set_.clear();
    for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGUSR1}) set_.add(number);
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
      for (const int again : {SIGINT, SIGTERM}) std::signal(again, EndAtOnce);
      log_->Notice("Received signal " + std::to_string(number) + ", scheduling shutdown...");
      end_(number);
    });
  }

  const HostConfig& config_;
  asio::signal_set set_;
  LogFile* log_;
  std::function<void(int)> end_;
};

void LogKept(const HostConfig& config, LogFile* log) {
  const std::string names = JoinedOf(config.kept, [](const auto& kept) { return kept.first; });
  if (!names.empty()) log->Notice("Directives without effect in this build: " + names);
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
  if (config.cluster_enabled) add("cluster bus", config.actual_bus_port());
  return Joined(ports);
}

int Serve(const char* program, HostConfig* config) {
  LogFile log;
  const absl::Status opened = log.Open(config->log_file, config->log_level);
  if (!opened.ok()) return Fail(opened, kEnvironment);
  log.SetFormat(config->log_format, config->log_stamp);
  InstallCrashReport(program, ProcessLine(*config), log.descriptor());
  FitDescriptors(config, &log);
  // This is the bus's thread. The keys and their clients have one of their own, and so have saves.
  asio::io_context io(1);
  // Without a cluster there is nothing to do here between two signals.
  const auto runs = asio::make_work_guard(io);
  std::unique_ptr<BusHost> bus;
  if (config->cluster_enabled) bus = std::make_unique<BusHost>(*config, &log, &io);
  DataHost data(config, bus.get(), &io, &log);
  bool ends = false;
  absl::Status started;
  const auto open = [&](const absl::Status& loaded) {
    if (ends) return;
    started = loaded;
    // The data decide whether the member may be elected, so it begins when they are there.
    if (started.ok() && bus != nullptr) started = bus->Start(&data);
    if (!started.ok()) return io.stop();
    data.Open();
    log.Notice("Ready to accept connections " + PortsText(*config));
  };
  if (const absl::Status listening = data.Start(open); !listening.ok()) {
    log.Warning(ToStd(listening.message()));
    return Fail(listening, kEnvironment);
  }
  // Not before the port is this server's: the file may be that of another one.
  const PidFile pid_file(*config, &log);
  Signals signals(*config, &io, &log,
                  [&](int number) { data.AskToEnd(number, [&signals] { signals.Begin(); }); });
  LogKept(*config, &log);
  io.run();
  ends = true;
  data.RequestStop();
  // A command that runs may still need the bus.
  while (!data.stopped()) {
    io.restart();
    io.run_for(std::chrono::milliseconds(10));
  }
  data.Join();
  if (bus != nullptr) bus->Stop();
  if (!started.ok()) {
    log.Warning(ToStd(started.message()));
    return Fail(started, kEnvironment);
  }
  log.Notice("Gossamer is now ready to exit, bye bye...");
  return data.restarts() ? kRestart : 0;
}

int Main(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  std::vector<std::string> again(argv, argv + argc);
  PrepareTitle(argc, argv);
  for (const std::string& word : words) {
    if (word == "--help" || word == "-h") {
      std::fputs(kHelp, stdout);
      return 0;
    }
    if (word == "--version" || word == "-v") {
      std::printf("gossamer-server %s\n", GOSSAMER_VERSION);
      return 0;
    }
  }
  auto config = ReadConfig(words);
  if (!config.ok()) return Fail(config.status(), kUsage);
  ShowTitle(*config);
  const int code = Serve(again[0].c_str(), &*config);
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
  return gossamer::server::Main(argc, argv);
}
