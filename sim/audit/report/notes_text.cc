#include "sim/audit/report/notes_text.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/audit/report/advice_text.h"
#include "sim/check/health/observe/read_traits.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {

std::vector<std::string> NotesOf(const Audit& audit) {
  std::vector<std::string> notes = audit.facts.assumptions;
  const auto note_if = [&notes](bool applies, const std::string& text) {
    if (applies) notes.push_back(text);
  };
  const ObservedCluster& cluster = audit.facts.observed;
  if (const ManagedService* service = cluster.service) {
    notes.insert(notes.begin(),
                 absl::StrCat("This is a managed service, ", ToAbsl(service->name),
                              " (--service). ", ToAbsl(service->failover),
                              " The times are those of the cluster's own elections. Change "
                              "replicas and parameters in the service.",
                              service->partial_coverage
                                  ? " Its default for cluster-require-full-coverage is no."
                                  : ""));
  }
  const Nodes evicting =
      cluster.UpWhere([](const auto& n) { return MemoryPercent(n) >= 95 && EvictsAnyKey(n); });
  note_if(!evicting.empty(), "Memory is at maxmemory on " + Plural(evicting.size(), "node") +
                                 ", where writes evict keys.");
  const Nodes local = cluster.UpWhere([](const auto& n) { return n.host == "127.0.0.1"; });
  note_if(local.size() > 1 && local == cluster.UpNodes(),
          "All nodes announce 127.0.0.1, which clients on other hosts cannot use "
          "(cluster-announce-ip).");
  note_if(cluster.sources.used_password && cluster.service == nullptr,
          "The commands take the password from the environment: export REDISCLI_AUTH, which every "
          "version of valkey-cli and redis-cli reads.");
  const auto shows_commands = [](const Advice& item) {
    return item.assumed.empty() && !item.runbook.commands.empty();
  };
  note_if(cluster.sources.saved && std::ranges::any_of(AdviceOf(audit), shows_commands),
          "If the nodes need TLS or a user, give the client those options with a shell alias. For "
          "a password, export REDISCLI_AUTH.");
  note_if(cluster.sources.restricted_user && cluster.service == nullptr,
          "Your user lacks permissions for the commands, so they log in as the default user. For "
          "another administrator, audit as that user.");
  if (audit.is_down() || audit.runs == 0) return notes;
  note_if(audit.omitted.cases > 0, "Sampled: " + Plural(audit.omitted.cases, "case") +
                                       " did not fit the time budget. Every loss that the "
                                       "placement shows to be fatal is listed.");
  note_if(audit.today.nodes.size() > kExcerptNodes,
          "Restarts, pauses and settings are simulated on about " + Plural(kExcerptNodes, "node") +
              " of the cluster.");
  note_if(!audit.replication && !audit.options.skipped.contains(Topic::kDurability) &&
              cluster.service == nullptr,
          "Not compared: sync-replication, which takes a healthy cluster with replicas.");
  note_if(audit.rehearsal == Rehearsal::kFailed,
          "Moves were found, but they did not finish in a simulation and are not proposed.");
  return notes;
}

std::vector<std::string> UncheckedOf(const Audit& audit) {
  std::vector<std::string> items = audit.facts.unknown;
  if (audit.is_down() || audit.today.nodes.empty()) return items;
  const auto add_if = [&items](bool applies, const std::string& text) {
    if (applies) items.push_back(text);
  };
  const Options& options = audit.options;
  const bool managed = audit.facts.observed.service != nullptr;
  const bool only_losses = managed || !options.simulate;
  add_if(options.skipped.contains(Topic::kNodes), "the loss of nodes");
  add_if(options.skipped.contains(Topic::kHosts) || audit.today.hosts.empty(), "the loss of hosts");
  add_if(options.skipped.contains(Topic::kZones) || audit.today.zones.empty(), "the loss of zones");
  add_if(options.skipped.contains(Topic::kRestarts) || only_losses, "restarts");
  add_if(options.skipped.contains(Topic::kSettings) || only_losses, "risky settings");
  add_if(managed, "the service's own failover");
  add_if(
      audit.omitted.outage_settings,
      "cluster-require-full-coverage and cluster-replica-validity-factor, which need three shards");
  add_if(audit.omitted.cases > 0, "the simulation of " + Plural(audit.omitted.cases, "case"));
  add_if(audit.omitted.pairs_sampled, "some pairs that share no shard");
  add_if(audit.omitted.findings_without_clients > 0,
         "the clients in " + Plural(audit.omitted.findings_without_clients, "finding"));
  add_if(!audit.steps.empty() && audit.rehearsal == Rehearsal::kNotRun,
         "the rehearsal of the steps");
  add_if(!audit.facts.sync_directives.empty() && audit.today.nodes.size() > kMostSyncNodes,
         "sync-replication, which is simulated for up to " + Plural(kMostSyncNodes, "node"));
  return items;
}

}  // namespace gossamer::sim::audit
