// AuditArguments are the options of `audit`.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_AUDIT_ARGUMENTS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_AUDIT_ARGUMENTS_H_

#include <optional>
#include <string>
#include <vector>

#include "sim/check/health/common/options.h"
#include "tools/gossamer_sim/cli/cluster_arguments.h"

namespace gossamer::tool {

struct Arguments;
struct Raw;

struct AuditArguments {
  // What was typed, before CheckAudit.
  struct Typed {
    std::string depth = "1";
    std::optional<std::string> library;
    std::optional<std::string> seeds;
    std::vector<std::string> skip;
    std::optional<std::string> fault;
    std::optional<std::string> tolerate_pause;
    std::optional<std::string> max_outage;
    std::string fail_on = "critical";
    std::optional<std::string> persistence;
    std::optional<std::string> min_replicas;
    std::optional<std::string> service;
    bool no_simulation = false;
  };
  Typed typed;

  ClusterArguments cluster;
  sim::audit::GivenFacts given;
  sim::audit::Options options;
  std::optional<sim::audit::Risk> fail_on;  // the lowest risk that gives exit code 1
  std::string scenarios;                    // a directory; empty: none are written
};

void AddAudit(CLI::App* app, Raw* raw, Arguments* out);

// Throws UsageError for what is wrong with them.
void CheckAudit(Arguments* arguments);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_AUDIT_ARGUMENTS_H_
