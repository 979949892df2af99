#include "tools/real_server/directives.h"

namespace gossamer::real {

std::map<std::string, std::string> DirectivesOf(const sim::WorkloadSpec& workload) {
  using enum sim::WorkloadSpec::Persistence;
  const sim::WorkloadSpec::Persistence kept = workload.persistence;
  const char* const fsync = kept == kAofNo ? "no" : kept == kAofEverySecond ? "everysec" : "always";
  // Of two entries with one name, the first counts.
  std::map<std::string, std::string> directives = workload.server;
  directives.insert({{"save", kept == kDumps ? "3600 1 300 100 60 10000" : ""},
                     {"rdb-del-sync-files", kept == kNone ? "yes" : "no"},
                     {"appendonly", kept == kDumps || kept == kNone ? "no" : "yes"},
                     {"appendfsync", fsync},
                     {"min-replicas-to-write", std::to_string(workload.min_replicas_to_write)},
                     {"min-replicas-max-lag", std::to_string(workload.min_replicas_max_lag_s())}});
  return directives;
}

}  // namespace gossamer::real
