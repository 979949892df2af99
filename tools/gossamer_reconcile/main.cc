// gossamer-reconcile runs core/reconcile against real servers, in the pods of the Helm chart.
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "tools/gossamer_reconcile/agent.h"
#include "tools/gossamer_reconcile/job_host.h"
#include "tools/gossamer_reconcile/system.h"
#include "tools/os/atomic_file.h"

namespace gossamer::reconcile {
namespace {

constexpr std::string_view kNeedsVersion = "--needs-version=";
constexpr char kUsage[] = R"(Usage: gossamer-reconcile COMMAND [--needs-version=VERSION]
Manages a cluster of the Gossamer Helm chart. A command that was interrupted can be repeated.

  apply 'NODE...'...   forms, repairs and rebalances a cluster; each argument is one shard
  retire NODE NODE...  removes the other nodes (also by ID) from the cluster of the first
  recover              ACCEPTS DATA LOSS: puts shards that have lost every copy back in service
  agent                starts, heals and stops one pod, and answers its readiness probe
  --version            prints the version

An apply or retire stops any earlier one of the same cluster. A NODE is HOST:PORT. The chart sets
these variables:

  all      REDISCLI_AUTH or AUTH (a folder with password and previous-password), TLS (a folder with
           tls.crt, tls.key and ca.crt), DNS_CACHE_S, LINGER_S, MIGRATION=atomic, PATIENCE_S (for
           how long there may be no progress; 300)
  apply    JOIN=NODE, REBALANCE=no, SPREAD=yes, SYNC=yes|no, FORMED=yes (empty pods are no new
           cluster); to restart outdated pods, API, ACCOUNT (a folder with token and ca.crt) and
           NAMESPACE; GATE (a Deployment to scale to zero at the end)
  retire   SKIP_UNKNOWN=yes (a name that the cluster does not know is no error), CHECK=yes (it
           changes nothing, and fails unless the nodes have left)
  both     JOB (it acts only while the key `job` of CONFIG_MAP, or that file in RELEASE, says this)
  recover  MEMBERS (a file with one shard per line)
  agent    MEMBERS, NODE, SERVER_IP, PROBE_PORT, DATA, RUN, FAILOVER_S, HANDOVER_S

The exit code is 1 if the command has failed, 2 if it is invalid, and 3 if a later one took over.)";

// Reads arguments and variables, and keeps the first error.
class Settings {
 public:
  const absl::Status& status() const { return status_; }
  void Require(bool condition, const std::string& error) {
    if (!condition) status_.Update(absl::InvalidArgumentError(error));
  }

  std::string Text(const char* name) {
    Require(!Variable(name).empty(), std::string(name) + " is not set");
    return Variable(name);
  }
  int64_t Number(const char* name, const char* otherwise, int64_t most) {
    const int64_t number = ParseInteger(Variable(name, otherwise)).value_or(-1);
    Require(number >= 0 && number <= most, name + (" must be 0 to " + std::to_string(most)));
    return std::clamp<int64_t>(number, 0, most);
  }
  Duration Time(const char* name, const char* otherwise = "0") {
    return Seconds(Number(name, otherwise, INT32_MAX));
  }
  std::optional<bool> Flag(const char* name) {
    const std::string value = Variable(name);
    if (value.empty()) return std::nullopt;
    Require(value == "yes" || value == "no", std::string(name) + " must be yes or no");
    return value == "yes";
  }
  Address AddressIn(const std::string& text) {
    const std::optional<Address> address = Address::Parse(text);
    Require(address.has_value(), Quoted(text) + " is not HOST:PORT");
    return address.value_or(Address());
  }

  Wanted WantedBy(const std::string& command, std::span<const std::string> arguments) {
    Wanted wanted;
    wanted.dns_cache = Time("DNS_CACHE_S");
    wanted.linger = Time("LINGER_S", "5");
    wanted.atomic_migration = Variable("MIGRATION") == "atomic";
    Require(Variable("MIGRATION", "atomic") == "atomic", "MIGRATION must be atomic or empty");
    if (command == "apply") {
      status_.Update(ParseMembers(Joined(arguments, "\n"), &wanted));
      if (!Variable("JOIN").empty()) wanted.seed = AddressIn(Variable("JOIN"));
      wanted.synchronous = Flag("SYNC");
      wanted.rebalances = Flag("REBALANCE").value_or(true);
      wanted.spreads_primaries = Flag("SPREAD").value_or(false);
      wanted.was_formed = Flag("FORMED").value_or(false);
      wanted.restarts_pods = !Variable("NAMESPACE").empty();
    } else if (command == "retire" && arguments.size() >= 2) {
      wanted.goal = Goal::kRetire;
      wanted.seed = AddressIn(arguments[0]);
      wanted.skips_unknown_nodes = Flag("SKIP_UNKNOWN").value_or(false);
      wanted.only_checks = Flag("CHECK").value_or(false);
      for (const std::string& node : arguments.subspan(1))
        wanted.leaving.push_back(NodeName::Parse(node) ? node : AddressIn(node).Text());
    } else if (command == "recover" && arguments.empty()) {
      status_.Update(ParseMembers(FileText(Text("MEMBERS")), &wanted));
      wanted.accepts_loss = true;
    } else {
      Require(command == "agent" && arguments.empty(), "invalid command; see --help");
      wanted.goal = Goal::kHeal;
      wanted.self = AddressIn(Text("NODE"));
    }
    return wanted;
  }

  AgentOptions ForAgent() {
    return {.server_ip = Variable("SERVER_IP", "127.0.0.1"),
            .probe_port = static_cast<uint16_t>(Number("PROBE_PORT", "", UINT16_MAX)),
            .members_path = Text("MEMBERS"),
            .data_directory = Text("DATA"),
            .run_directory = Text("RUN") + "/agent",
            .failover_timeout = Time("FAILOVER_S"),
            .handover_timeout = Time("HANDOVER_S", "60")};
  }

 private:
  absl::Status status_;
};

// Returns the three numbers of a version.
std::vector<int64_t> NumbersOf(std::string_view version) {
  std::vector<int64_t> numbers;
  for (const std::string_view word : SplitWords(version, ".-+"))
    numbers.push_back(ParseInteger(word).value_or(0));
  numbers.resize(3);
  return numbers;
}

int Main(std::span<const std::string> arguments) {
  if (arguments.empty() || arguments.back() == "--help" || arguments.back() == "-h") {
    Log(kUsage);
    return arguments.empty() ? 2 : 0;
  }
  if (arguments.back() == "--version") {
    Log("gossamer-reconcile " GOSSAMER_VERSION);
    return 0;
  }
  Settings settings;
  if (arguments.size() > 1 && arguments.back().starts_with(kNeedsVersion)) {
    const std::string needed = arguments.back().substr(kNeedsVersion.size());
    settings.Require(NumbersOf(GOSSAMER_VERSION) >= NumbersOf(needed),
                     "this is version " GOSSAMER_VERSION ", but the chart needs " + needed +
                         "; set rollout.image to an image of that version");
    arguments = arguments.first(arguments.size() - 1);
  }
  const Wanted wanted = settings.WantedBy(arguments[0], arguments.subspan(1));
  const Duration patience = settings.Time("PATIENCE_S", "300");
  const AgentOptions options = wanted.is_job() ? AgentOptions() : settings.ForAgent();
  // A container's first process gets only the signals that it handles. Any step may be interrupted.
  void (*const end_job)(int) = [](int number) { ::_exit(128 + number); };
  void (*const end_agent)(int) = [](int /*number*/) { ::_exit(0); };
  for (const int number : {SIGTERM, SIGINT})
    std::signal(number, wanted.is_job() ? end_job : end_agent);
  std::signal(SIGPIPE, SIG_IGN);
  absl::Status status = settings.status();
  if (status.ok()) status = wanted.is_job() ? RunJob(wanted, patience) : RunAgent(wanted, options);
  if (status.ok()) return 0;
  server::WriteWhole(STDERR_FILENO, "gossamer-reconcile: " + std::string(status.message()) + "\n");
  return !settings.status().ok() ? 2 : absl::IsCancelled(status) ? 3 : 1;
}

}  // namespace
}  // namespace gossamer::reconcile

int main(int argc, char** argv) {
  return gossamer::reconcile::Main(std::vector<std::string>(argv + 1, argv + argc));
}
