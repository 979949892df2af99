#include "sim/check/health/remedy/cli_command.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/quoted_words.h"
#include "core/bus/types.h"
#include "sim/check/health/common/enumeration.h"
#include "sim/check/health/observe/read_traits.h"
#include "sim/inventory/describe/cluster_address.h"

namespace gossamer::sim::audit {
namespace {

// With the indentation of a report, such a line fits into 80 columns.
constexpr size_t kScriptColumns = 65;

std::string CliOf(const ObservedCluster& cluster) {
  const auto runs = [&](ServerVersion::Product product) {
    return std::ranges::any_of(cluster.nodes, [&](const ObservedNode& node) {
      return node.traits.version.product == product;
    });
  };
  const bool redis = cluster.sources.rules ? cluster.sources.rules->starts_with("redis")
                                           : runs(ServerVersion::Product::kRedis) &&
                                                 !runs(ServerVersion::Product::kValkey);
  const std::string& options = cluster.given.cli_options;
  const std::string& user = cluster.given.cli_user;
  return absl::StrCat(redis ? "redis-cli" : "valkey-cli", options.empty() ? "" : " ", options,
                      user.empty() ? "" : " --user " + ShellWord(user));
}

bool HasOwnAddress(const ObservedNode& node) {
  return node.label == HostAndPort(node.host, node.port());
}

std::string HostOf(const ObservedNode& node) {
  return HasOwnAddress(node) ? node.host : "HOST_OF_" + node.label;
}

std::string PortOf(const ObservedNode& node) {
  return node.port() != 0 ? absl::StrCat(node.port()) : "PORT_OF_" + node.label;
}

// The clients split this at the last colon, and take no brackets around an IPv6 address.
std::string AddressOf(const ObservedNode& node) { return HostOf(node) + ":" + PortOf(node); }

std::string AddressOptions(const ObservedNode& node) {
  return " -h " + ShellWord(HostOf(node)) + " -p " + ShellWord(PortOf(node));
}

Script NodeLoop(const ObservedCluster& cluster, const std::vector<std::string>& addresses,
                const std::string& command) {
  return ForLoop("n", addresses, {CliOf(cluster) + R"( -h "${n%:*}" -p "${n##*:}" )" + command});
}

// With --cluster, valkey-cli connects to every listed address, without a timeout.
std::vector<std::string> AddressesThatMayHang(const ObservedCluster& cluster) {
  std::vector<std::string> addresses;
  for (const ObservedNode& node : cluster.nodes) {
    if (!node.up && !node.lost_address) addresses.push_back(node.label);
  }
  for (const size_t node : UnansweringNodes(cluster))
    addresses.push_back(cluster.nodes[node].label);
  for (const NodesConfNode& line : cluster.view.nodes) {
    const Endpoint& at = line.address.endpoint;
    if ((line.flags & flag::kHandshake) != 0) {
      addresses.push_back(HostAndPort(std::string(at.ip.view()), at.port));
    }
  }
  return addresses;
}

// A client takes the members from its first node, so that should be the one whose list was audited.
const ObservedNode* EntryOf(const ObservedCluster& cluster) {
  const Nodes up = cluster.UpWhere(HasOwnAddress);
  const auto entry = std::ranges::min_element(up, {}, [&](size_t index) {
    const ObservedNode& node = cluster.nodes[index];
    return std::pair(!node.report.error.empty(), (node.line.flags & flag::kMyself) == 0);
  });
  return up.empty() ? nullptr : &cluster.nodes[*entry];
}

}  // namespace

std::string CommandAt(const ObservedCluster& cluster, const std::string& host, uint16_t port,
                      const std::string& command) {
  return absl::StrCat(CliOf(cluster), " -h ", host.empty() ? "HOST" : ShellWord(host), " -p ",
                      port == 0 ? "PORT" : absl::StrCat(port), " ", command);
}

std::string CommandOn(const ObservedCluster& cluster, size_t node, const std::string& command) {
  return CliOf(cluster) + AddressOptions(cluster.nodes[node]) + " " + command;
}

std::string ClusterCommand(const ObservedCluster& cluster, const std::string& verb) {
  const ObservedNode* const entry = EntryOf(cluster);
  return absl::StrCat(CliOf(cluster), " --cluster ", verb, " ",
                      entry == nullptr ? "HOST:PORT" : ShellWord(AddressOf(*entry)));
}

std::string LiveAuditCommand(const ObservedCluster& cluster) {
  const ObservedNode* const entry = EntryOf(cluster);
  return "gossamer-sim audit " + (entry == nullptr ? "HOST:PORT" : ShellWord(entry->label)) +
         cluster.given.placement_options;
}

std::string ClusterCommandCaveat(const ObservedCluster& cluster) {
  const std::vector<std::string> addresses = AddressesThatMayHang(cluster);
  if (addresses.empty()) return "";
  return " With --cluster, the client also connects to " + Enumeration(addresses, 3) +
         ", and hangs for minutes on each host that is silent.";
}

Nodes ReachableNodes(const ObservedCluster& cluster) {
  Nodes nodes;
  std::ranges::set_difference(cluster.UpNodes(), UnansweringNodes(cluster),
                              std::back_inserter(nodes));
  return nodes;
}

Script CommandsOnAll(const ObservedCluster& cluster, const std::string& command) {
  if (AddressesThatMayHang(cluster).empty())
    return {ClusterCommand(cluster, "call") + " " + command};
  Script commands;
  for (const size_t node : ReachableNodes(cluster))
    commands.push_back(CommandOn(cluster, node, command));
  return commands;
}

Script QueryEach(const ObservedCluster& cluster, const Nodes& nodes, const std::string& command) {
  if (nodes.size() == 1) return {CommandOn(cluster, nodes.front(), command)};
  if (nodes == cluster.UpNodes() && AddressesThatMayHang(cluster).empty())
    return CommandsOnAll(cluster, command);
  std::vector<std::string> addresses;
  for (const size_t node : nodes) addresses.push_back(ShellWord(AddressOf(cluster.nodes[node])));
  return NodeLoop(cluster, addresses, command);
}

Script ForLoop(const std::string& variable, const std::vector<std::string>& values,
               const Script& body) {
  Script script = {"for " + variable + " in"};
  for (const std::string& value : values) {
    if (&value != values.data() && script.back().size() + value.size() > kScriptColumns) {
      script.back() += " \\";
      script.emplace_back("   ");
    }
    script.back() += " " + value;
  }
  script.back() += "; do";
  for (const std::string& line : body) script.push_back("  " + line);
  script.emplace_back("done");
  return script;
}

Script Piped(Script script, Filters filters) {
  for (const std::string& filter : filters) {
    script.back() += " |";
    if (script.back().size() + filter.size() > kScriptColumns) script.emplace_back(" ");
    script.back() += " " + filter;
  }
  return script;
}

Script Until(Script script) {
  script.front().insert(0, "until ");
  if (script.back().size() > kScriptColumns - 12) {
    script.emplace_back("do sleep 1; done");
  } else {
    script.back() += "; do sleep 1; done";
  }
  return script;
}

std::string AddressArguments(const ObservedCluster& cluster, size_t node) {
  return ShellWord(HostOf(cluster.nodes[node])) + " " + ShellWord(PortOf(cluster.nodes[node]));
}

std::string IdArgument(const ObservedCluster& cluster, size_t node) {
  const std::string id = cluster.nodes[node].line.name.str();
  return ShellWord(
      cluster.sources.placeholder_ids.contains(id) ? "ID_OF_" + cluster.nodes[node].label : id);
}

}  // namespace gossamer::sim::audit
