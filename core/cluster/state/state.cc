#include "core/cluster/state/state.h"

#include <algorithm>
#include <functional>

namespace gossamer {
namespace {

template <class Id>
Id RandomId(Rng* rng) {
  static constexpr char kHex[] = "0123456789abcdef";
  Id id;
  uint64_t word = 0;
  for (size_t i = 0; i < kNameLength; ++i) {
    if (i % 16 == 0) word = rng->Next64();
    id.bytes[i] = kHex[word & 15];
    word >>= 4;
  }
  return id;
}

}  // namespace

int64_t ReportValidityMs(const ClusterOptions& options, const Rules& rules) {
  constexpr int64_t kTimeouts = 2;
  constexpr int64_t kTimeoutsOfBug = 200;
  const bool long_lived = rules.bugs.Has(Bug::kReportsNeverExpire);
  return (long_lived ? kTimeoutsOfBug : kTimeouts) * options.node_timeout.ms();
}

SavedLeases LeasesToSave(const State& s) {
  const Leases& leases = s.leases;
  SavedLeases saved;
  if (!s.rules.bugs.Has(Bug::kFencesNotSaved)) saved.fences = leases.fences;
  if (leases.epoch_request) saved.withdrawn_epoch = leases.epoch_request->withdrawn;
  for (const RecentImport& record : leases.recent_imports) {
    if (!s.i_am_primary() || !record.source.valid()) continue;
    const NodeName source = s.peers.name(record.source);
    record.awaiting_epoch.ForEach([&](Slot slot) { saved.imports.emplace(slot, source); });
    if (!record.slots.empty() && !s.rules.bugs.Has(Bug::kImportsNotSaved))
      saved.recent_imports[source] = record.slots;
  }
  if (!s.i_am_primary() || !leases.succession) return saved;
  saved.wait_ms = leases.wait_ms;
  saved.provisional = !leases.succession->binding;
  return saved;
}

State::State(const ClusterOptions& opts, const Rules& node_rules, HostTables* host_tables,
             uint64_t seed, uint64_t label_index, MonoMs now)
    : options(opts),
      rules(node_rules),
      tables(host_tables),
      election_rng(seed, "election", label_index),
      gossip_rng(seed, "gossip", label_index),
      ping_rng(seed, "ping", label_index),
      id_rng(seed, "node-id", label_index),
      peers(&host_tables->pool.names(), &host_tables->facts, node_rules.trust_needs_normal_peer,
            Rng(seed, "table-order", label_index), now),
      reports(node_rules.report_store == ReportStore::kSecondBuckets,
              ReportValidityMs(opts, node_rules)) {}

NodeName State::RandomName() { return RandomId<NodeName>(&id_rng); }

ShardId State::RandomShardId() { return RandomId<ShardId>(&id_rng); }

MonoMs ConfirmedByVoters(const State& s, size_t needed) {
  std::vector<MonoMs>& times = s.tables->times;
  times.clear();
  for (const auto& [key, grantor] : s.leases.grantors) {
    if (s.peers.IsVoting({key})) times.push_back(grantor.confirmed);
  }
  if (times.size() < needed) return kLongAgo;
  const auto nth = times.begin() + static_cast<std::ptrdiff_t>(needed - 1);
  std::nth_element(times.begin(), nth, times.end(), std::greater<>());
  return *nth;
}

}  // namespace gossamer
