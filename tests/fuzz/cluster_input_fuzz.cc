// Any bytes as an address, as saved output, as a Kubernetes list and as the replies of a node: they
// are refused with a message, or lead to a scenario that loads and to text without control
// characters.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/check.h"
#include "core/resp/reply_parser.h"
#include "sim/audit/audit.h"
#include "sim/inventory/describe/cluster_address.h"
#include "sim/inventory/describe/cluster_description.h"
#include "sim/inventory/describe/node_contents.h"
#include "sim/inventory/saved/saved_output.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

const std::string kFirstId(40, 'a');

ClusterSources TwoNodes() {
  ClusterSources sources;
  sources.name = "nodes.txt";
  sources.nodes = kFirstId + " 10.1.0.1:6379@16379 myself,master - 0 0 1 connected 0-16383\n" +
                  std::string(40, 'b') + " 10.1.0.2:6379@16379 slave,fail " + kFirstId +
                  " 0 0 1 connected\n";
  return sources;
}

void CheckAudit(const ClusterSources& sources) {
  const Parsed<audit::ClusterFacts> facts = audit::GatherFacts(sources, {});
  if (!facts.ok()) return;
  audit::Options options;
  options.simulate = false;
  GOSSAMER_CHECK(audit::RunAudit(facts.value(), options, nullptr).ok());
}

void CheckDescription(const ClusterSources& sources) {
  CheckAudit(sources);
  const Parsed<ClusterDescription> description = DescribeCluster(sources);
  if (!description.ok()) {
    GOSSAMER_CHECK(!description.error().message.empty());
    return;
  }
  std::string shown = description.value().server;
  for (const std::string& assumption : description.value().assumptions) shown += assumption;
  GOSSAMER_CHECK(std::ranges::none_of(shown, [](char c) { return c == '\x1b' || c == '\n'; }));
  NewScenario wanted = description.value().scenario;
  wanted.name = "fuzz";
  wanted.cluster_only = true;
  const Parsed<NewScenarioText> made = WriteNewScenario(wanted);
  GOSSAMER_CHECK(made.ok());
  std::vector<Diagnostic> diagnostics;
  GOSSAMER_CHECK(LoadScenario(made.value().text, "", &diagnostics).has_value());
}

void CheckAddress(std::string_view text) {
  const Parsed<ClusterAddress> address = ParseClusterAddress(text);
  const std::string masked = WithoutCredentials(text);
  if (!address.ok()) return;
  GOSSAMER_CHECK(ParseClusterAddress(HostAndPort(address.value().host, address.value().port)).ok());
  GOSSAMER_CHECK(!address.value().password || masked.find("***") != std::string::npos);
}

void CheckKubernetes(std::string_view text) {
  ClusterSources sources = TwoNodes();
  if (ReadKubernetesList(text, &sources.kubernetes.emplace()).empty()) CheckDescription(sources);
}

void CheckSavedOutput(std::string_view text) {
  ClusterSources sources;
  if (!ReadSavedOutput(text, &sources).empty()) return;
  GOSSAMER_CHECK(sources.nodes.empty() || ParseNodeView(sources.nodes, "").ok());
  CheckAudit(sources);
  const Parsed<ClusterDescription> description = DescribeCluster(sources);
  GOSSAMER_CHECK(description.ok() || !description.error().message.empty());
}

// The replies are those of INFO, CONFIG GET and CLUSTER SHARDS.
void CheckReplies(std::string_view text) {
  resp::ReplyParser parser;
  parser.Feed(text);
  resp::Reply replies[3];
  if (parser.Next(&replies[0]) != resp::ReplyParser::Result::kReply) return;
  parser.Next(&replies[1]);
  parser.Next(&replies[2]);
  ClusterSources sources = TwoNodes();
  NodeReport& report = sources.reports[kFirstId];
  report.info = ReadInfoReply(replies[0]);
  AddConfigReply(replies[1], &report.config);
  sources.shard_zones = ReadShardZones(replies[2]);
  report.permits_replication = ReadDryRunReply(replies[1]);
  report.migrates_slots = HasUnfinishedMigration(replies[2]);
  const auto number = [](std::string_view secret) { return secret.size(); };
  if (const auto config = ReadAllConfig(replies[1], number))
    report.all_config = std::make_shared<const ServerFields>(*config);
  report.users = ReadUsers(replies[1], number);
  report.functions = ReadFunctions(replies[2]);
  report.write_bytes_per_s =
      WriteRateBetween({{"master_repl_offset", "0"}}, report.info, Seconds(1));
  CheckDescription(sources);
}

}  // namespace
}  // namespace gossamer::sim

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  gossamer::sim::CheckAddress(text);
  gossamer::sim::CheckKubernetes(text);
  gossamer::sim::CheckReplies(text);
  gossamer::sim::CheckSavedOutput(text);
  return 0;
}
