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

namespace gossamer::server {
namespace {

void SetAffinity(const std::string& list, Log* log) {
  cpu_set_t cpus;
  CPU_ZERO(&cpus);
  for (const int cpu : ReadCpuList(list).value_or(std::vector<int>())) CPU_SET(cpu, &cpus);
  if (::sched_setaffinity(0, sizeof(cpus), &cpus) == 0) return;
  log->Warning("Cannot apply server-cpulist " + list + ": " + std::strerror(errno));
}

void CheckBacklog(int64_t backlog, Log* log) {
  int64_t most = 0;
  if (!(std::ifstream("/proc/sys/net/core/somaxconn") >> most) || most >= backlog) return;
  log->Warning("tcp-backlog " + std::to_string(backlog) +
               " cannot be enforced because net.core.somaxconn is " + std::to_string(most));
}

}  // namespace

int64_t MakeRoomForClients(const ServerConfig& config) {
  const int64_t clients = config.max_clients;
  // These are kept for files and listeners, for the loops of further threads, and for the bus.
  const auto reserved =
      static_cast<rlim_t>(32 + 2 * (config.io_threads - 1) + (config.cluster_enabled ? 4096 : 0));
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return clients;
  const rlim_t wanted = static_cast<rlim_t>(clients) + reserved;
  if (limit.rlim_cur < wanted) {
    limit.rlim_cur = std::min(wanted, limit.rlim_max);
    ::setrlimit(RLIMIT_NOFILE, &limit);
    ::getrlimit(RLIMIT_NOFILE, &limit);
  }
  if (limit.rlim_cur >= wanted) return clients;
  const rlim_t left =
      limit.rlim_cur > 2 * reserved ? limit.rlim_cur - reserved : limit.rlim_cur / 2;
  return std::clamp<int64_t>(static_cast<int64_t>(left), 1, clients);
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
