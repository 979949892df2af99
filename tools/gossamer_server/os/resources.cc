#include "tools/gossamer_server/os/resources.h"

#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <string>
#include <vector>

#include "core/config/cpu_list.h"
#include "tools/gossamer_server/os/call_filter.h"

namespace gossamer::server {
namespace {

void SetAffinity(const std::string& list, Log* log) {
  cpu_set_t cpus;
  CPU_ZERO(&cpus);
  for (const int cpu : ReadCpuList(list).value_or(std::vector<int>())) CPU_SET(cpu, &cpus);
  const auto apply = [&cpus] { return ::sched_setaffinity(0, sizeof(cpus), &cpus) == 0; };
  const bool allowed = SurvivesCall(apply);
  if (allowed && apply()) return;
  const std::string why =
      allowed ? std::strerror(errno) : "a system call filter forbids sched_setaffinity";
  log->Warning("Cannot apply server-cpulist " + list + ": " + why);
}

// These are kept for files and listeners, and for the loops of further threads.
rlim_t OwnDescriptors(const ServerConfig& config) {
  return static_cast<rlim_t>(32 + 2 * (config.io_threads - 1));
}

// Under a very low limit, clients still get half.
rlim_t DescriptorsLeft(rlim_t limit, rlim_t reserved) {
  return limit > 2 * reserved ? limit - reserved : limit / 2;
}

void CheckBacklog(int64_t backlog, Log* log) {
  int64_t most = 0;
  if (!(std::ifstream("/proc/sys/net/core/somaxconn") >> most) || most >= backlog) return;
  log->Warning("tcp-backlog " + std::to_string(backlog) +
               " cannot be enforced because net.core.somaxconn is " + std::to_string(most));
}

}  // namespace

int64_t MakeRoomForClients(const ServerConfig& config) {
  constexpr rlim_t kForLargestBus = 4096;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return config.max_clients;
  const rlim_t needed = static_cast<rlim_t>(config.max_clients) + OwnDescriptors(config);
  const rlim_t wanted = needed + (config.cluster_enabled ? kForLargestBus : 0);
  if (limit.rlim_cur < std::min(wanted, limit.rlim_max)) {
    limit.rlim_cur = std::min(wanted, limit.rlim_max);
    ::setrlimit(RLIMIT_NOFILE, &limit);
    ::getrlimit(RLIMIT_NOFILE, &limit);
  }
  if (limit.rlim_cur >= needed) return config.max_clients;
  const rlim_t left = DescriptorsLeft(limit.rlim_cur, OwnDescriptors(config));
  return std::clamp<int64_t>(static_cast<int64_t>(left), 1, config.max_clients);
}

size_t RoomBesideBus(const ServerConfig& config, size_t nodes) {
  // Nodes must be able to join, and links to be replaced, while clients have all the others.
  constexpr rlim_t kSpareLinks = 32;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return SIZE_MAX;
  return DescriptorsLeft(limit.rlim_cur, OwnDescriptors(config) + 2 * nodes + kSpareLinks);
}

void ClaimResources(ServerConfig* config, Log* log) {
  if (const int64_t room = MakeRoomForClients(*config); room < config->max_clients) {
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    log->Warning("maxclients lowered from " + std::to_string(config->max_clients) + " to " +
                 std::to_string(room) + ": the open file limit is " +
                 std::to_string(limit.rlim_cur) + " (see runbook.md#clients-are-rejected)");
    config->max_clients = room;
  }
  if (!config->cpu_list.empty()) SetAffinity(config->cpu_list, log);
  // The kernel would fill released pages again to make huge ones of them.
  if (config->disables_huge_pages) ::prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0);
  CheckBacklog(config->tcp_backlog, log);
}

}  // namespace gossamer::server
