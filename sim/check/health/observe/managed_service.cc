#include "sim/check/health/observe/managed_service.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

namespace gossamer::sim::audit {
namespace {

constexpr uint16_t kAmazonBusPort = 1122;

constexpr ManagedService kServices[] = {
    {.option = "elasticache",
     .name = "Amazon ElastiCache",
     .failover = "It replaces failed nodes, and promotes a replica itself when no majority of "
                 "primaries can vote, which takes longer than an election.",
     .partial_coverage = true},
    {.option = "memorydb",
     .name = "Amazon MemoryDB",
     .failover = "It fails over through its transaction log, which needs no majority of primaries "
                 "and keeps acknowledged writes, also in a shard without a replica.",
     .partial_coverage = true,
     .hidden_copies = true},
    {.option = "azure",
     .name = "Azure Cache for Redis or Azure Managed Redis",
     .failover = "It promotes and replaces nodes itself, and its node list may omit replicas.",
     .hidden_copies = true},
    {.option = "memorystore",
     .name = "Google Memorystore",
     .failover = "It repairs failed nodes and places replicas itself."},
};

const ManagedService* ServiceNamedIn(std::string_view text) {
  constexpr std::pair<std::string_view, std::string_view> kMarks[] = {
      {".cache.amazonaws.com", "elasticache"},
      {"Amazon ElastiCache", "elasticache"},
      {"Amazon MemoryDB", "memorydb"},
      {".redis.cache.windows.net", "azure"},
      {".redisenterprise.cache.azure.net", "azure"},
      {".redis.azure.net", "azure"}};
  const auto has = [text](std::string_view mark) { return text.find(mark) != std::string::npos; };
  if (has(".memorydb.") && has(".amazonaws.com")) return FindService("memorydb");
  for (const auto& [mark, option] : kMarks) {
    if (has(mark)) return FindService(option);
  }
  return nullptr;
}

}  // namespace

std::span<const ManagedService> ManagedServices() { return kServices; }

const ManagedService* FindService(std::string_view option) {
  const auto* const found = std::ranges::find(kServices, option, &ManagedService::option);
  return found == std::end(kServices) ? nullptr : found;
}

const ManagedService* RecognizeService(const ClusterSources& sources, const NodesConf& view) {
  std::string names = sources.name;
  const auto add = [&names](std::string_view text) { names.append(" ").append(text); };
  for (const auto& [id, report] : sources.reports) add(FieldText(report.info, "os"));
  for (const NodeReport& report : sources.anonymous_reports) add(FieldText(report.info, "os"));
  for (const NodesConfNode& node : view.nodes) {
    add(node.address.hostname);
    add(node.address.endpoint.ip.view());
  }
  if (const ManagedService* named = ServiceNamedIn(names)) return named;
  const auto amazon_ports = std::ranges::count(
      view.nodes, kAmazonBusPort, [](const NodesConfNode& n) { return n.address.endpoint.cport; });
  return amazon_ports * 2 > std::ssize(view.nodes) ? FindService("elasticache") : nullptr;
}

const ManagedService* ServiceWithSamePorts(const NodesConf& view) {
  if (view.nodes.size() < 2) return nullptr;
  const std::string_view ip = view.nodes.front().address.endpoint.ip.view();
  if (ip.starts_with("127.")) return nullptr;
  const auto all_within = [&](uint16_t first, uint16_t last) {
    return std::ranges::all_of(view.nodes, [&](const NodesConfNode& node) {
      const Endpoint& at = node.address.endpoint;
      return at.ip.view() == ip && at.port >= first && at.port <= last;
    });
  };
  if (all_within(13'000, 13'099) || all_within(15'000, 15'099) || all_within(8500, 8599)) {
    return FindService("azure");
  }
  return all_within(11'000, 13'047) ? FindService("memorystore") : nullptr;
}

}  // namespace gossamer::sim::audit
