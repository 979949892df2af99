#include "tools/gossamer_sim/cli/new_arguments.h"

#include <string_view>

#include "CLI/App.hpp"
#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "core/base/words.h"
#include "sim/scenario/types/units.h"
#include "tools/gossamer_sim/cli/arguments.h"
#include "tools/gossamer_sim/cli/command_line.h"

namespace gossamer::tool {
namespace {

int64_t ReadCount(std::string_view option, const std::string& text, int64_t least) {
  const sim::Parsed<int64_t> count = sim::ParseInteger(text);
  if (!count.ok() || count.value() < least) {
    throw UsageError(std::string(option) + ": " + Quoted(text) + " is no number from " +
                     std::to_string(least));
  }
  return count.value();
}

}  // namespace

void AddNew(CLI::App* app, Arguments* out) {
  NewArguments* wanted = &out->new_scenario;
  CLI::App* command =
      app->add_subcommand("new", "Write a first scenario, for your own cluster or one of any size");
  AddClusterOptions(command, &wanted->cluster);
  command
      ->add_option(
          "--lose", wanted->lose,
          "The nodes to lose: zone=a, host=NAME or IP, node=10.0.0.7:6379, shard=3, 10% or a "
          "number of nodes; default: one primary")
      ->group("What happens");
  command
      ->add_option("--shards", wanted->shards_text,
                   "Without CLUSTER: the number of shards, in --zones a,b,c; default: 3")
      ->group("The cluster");
  command->add_option("--replicas", wanted->replicas_text, "Replicas per shard; default: 1")
      ->group("The cluster");
  command
      ->add_option("--from-inputs", wanted->inputs,
                   "Take the cluster and its faults from a server's --gossamer-record-inputs file")
      ->excludes("CLUSTER", "--uri", "--lose", "--node-timeout", "--config", "--shards",
                 "--replicas")
      ->group("What happens");
  command->add_option("--out", wanted->out, "Write to this file instead of stdout")
      ->group("Output");
  command->add_flag("--force", wanted->force, "Replace the file if it exists")->group("Output");
}

void CheckNew(Arguments* arguments) {
  NewArguments& wanted = arguments->new_scenario;
  const bool sized = !wanted.shards_text.empty() || !wanted.replicas_text.empty();
  CheckCluster(&wanted.cluster);
  if (sized && wanted.cluster.given()) {
    throw UsageError("--shards and --replicas beside " + wanted.cluster.file + wanted.cluster.host +
                     ", which says how many nodes there are");
  }
  if (!wanted.shards_text.empty()) wanted.shards = ReadCount("--shards", wanted.shards_text, 1);
  if (!wanted.replicas_text.empty())
    wanted.replicas = ReadCount("--replicas", wanted.replicas_text, 0);
}

}  // namespace gossamer::tool
