#include "sim/check/evidence/final_read.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/slots/key_slot.h"
#include "sim/check/evidence/map_fetcher.h"
#include "sim/clients/key_values.h"
#include "sim/clients/snapshot_reader.h"
#include "sim/clients/traffic/values.h"
#include "sim/node/slot_owners.h"
#include "sim/scenario/types/groups.h"

namespace gossamer::sim {
namespace {

constexpr char kReadsWhenDown[] = "cluster-allow-reads-when-down";

bool HasDataCheck(const Servers& servers) {
  for (uint32_t i = 0; i < servers.size(); ++i) {
    if (servers.node(i) != nullptr && servers.node(i)->state().data_check) return true;
  }
  return false;
}

}  // namespace

FinalRead::FinalRead(const Scenario& scenario, const judge::Guarantees& guarantees,
                     const ClientSide& side, Timeline* timeline, RunLogger* logger,
                     RunUntil run_until)
    : scenario_(scenario),
      guarantees_(guarantees),
      side_(side),
      timeline_(*timeline),
      logger_(*logger),
      run_until_(std::move(run_until)) {
  const WriteHistory& writes = side.history->writes;
  for (uint32_t version = 1; version < writes.size(); ++version) {
    const WriteHistory::Write& write = writes.at(version);
    if (write.acknowledged_at != kNever) keys_[write.key] = write.node;
  }
  for (const WriteHistory::Request& request : writes.requests()) {
    if (request.succeeded && request.version != 0) keys_.try_emplace(request.key, request.node);
  }
}

std::vector<uint32_t> FinalRead::Owners() const {
  std::vector<uint32_t> owners = SlotClaimants(side_.streams->servers());
  if (!side_.named_primary || owners.front() == side_.named_primary()) return owners;
  // A replaced primary of a group does not know that it is one. But after the command FAILOVER, the
  // data is with the server that the named one follows.
  const Servers& servers = side_.streams->servers();
  const ClusterNode* const named = servers.node(side_.named_primary());
  const bool is_followed = named != nullptr && owners.front() != kNoServer &&
                           named->state().peers.facts(named->state().myself).replicaof ==
                               servers.node(owners.front())->state().myself;
  if (!is_followed) owners.assign(kSlots, kNoServer);
  return owners;
}

// A dead replication link ends after repl-timeout, and a data check gets a timeout of its own.
Duration FinalRead::RecoveryLimit() const {
  if (scenario_.group) return Seconds(70) + SettlingBound(*scenario_.group);
  return Seconds(90) + guarantees_.node_timeout * 10 + guarantees_.step * 50;
}

Duration FinalRead::ReplyLimit() const { return Seconds(1) + guarantees_.step * 5; }

bool FinalRead::Await(Duration limit, absl::FunctionRef<bool()> done) {
  const Instant begin = now();
  while (!aborted_ && !done()) {
    if (now() >= begin + limit) return false;
    const Duration pause = std::max((now() - begin) / 2, std::min(limit / 500, Millis(100)));
    aborted_ = !run_until_(std::min(now() + pause, begin + limit));
  }
  return !aborted_;
}

void FinalRead::AwaitReplies(const KeyReader& reader) {
  for (uint64_t replies = 0; !Await(ReplyLimit(), [&] { return reader.idle(); });) {
    if (std::exchange(replies, reader.replies()) == reader.replies()) return;
  }
}

bool FinalRead::ReadFromOwners(KeyReadings* readings) {
  KeyReader reader({side_.lists, scenario_.workload->value_bytes}, side_.streams,
                   [&](uint32_t key, uint32_t node, std::vector<uint32_t> versions) {
                     (*readings)[key] = {node, now(), std::move(versions)};
                   });
  const std::vector<uint32_t> owners = Owners();
  for (const auto& [key, node] : keys_) {
    if (!readings->contains(key)) reader.Read(key, owners[KeySlot(KeyText(key))]);
  }
  AwaitReplies(reader);
  return readings->size() == keys_.size();
}

void FinalRead::ReadFromOthers() {
  timeline_.Configure(kReadsWhenDown, "yes");
  Await(guarantees_.step + Millis(200), [] { return false; });
  KeyReader reader(
      {side_.lists, scenario_.workload->value_bytes, /*from_replicas=*/true}, side_.streams,
      [this](uint32_t /*key*/, uint32_t /*node*/, const std::vector<uint32_t>& versions) {
        readings_.elsewhere.insert(readings_.elsewhere.end(), versions.begin(), versions.end());
      });
  const std::vector<judge::NodeStatus>& status = logger_.log().status();
  std::map<uint32_t, std::vector<uint32_t>> members;  // by shard
  for (uint32_t node = 0; node < status.size(); ++node) members[status[node].shard].push_back(node);
  for (const auto& [key, writer] : keys_) {
    if (readings_.healed.contains(key)) continue;
    for (const uint32_t node : members[status[writer].shard]) reader.Read(key, node);
  }
  AwaitReplies(reader);
}

void FinalRead::ReadPatiently(size_t wanted, absl::FunctionRef<bool()> read_more) {
  const auto read = [&] {
    const bool has_all = ReadFromOwners(&readings_.healed) || readings_.healed.size() >= wanted;
    return read_more() && has_all;
  };
  const Duration failover = guarantees_.node_timeout * 2 + Seconds(3);
  if (Await(failover, read)) return;
  // The clients may have used up maxclients.
  if (side_.disconnect) side_.disconnect();
  // A primary that returns without its data may overwrite these copies.
  ReadFromOthers();
  timeline_.Configure(kReadsWhenDown, "no");
  // A shard that stays down must not make the others unreadable.
  timeline_.Configure("cluster-require-full-coverage", "no");
  // A node that was still shutting down needs a second start.
  int starts = 0;
  // Where a replica is lost for good, the data of a primary that waits for it are judged too.
  Instant accepts_loss_at = now() + failover + Seconds(15);
  const auto restart_and_read = [&] {
    if (starts < 2 && timeline_.StartStoppedNodes()) ++starts;
    if (now() >= accepts_loss_at && HasDataCheck(side_.streams->servers())) {
      accepts_loss_at = kNever;
      timeline_.Configure("cluster-data-check-timeout", "15000");
    }
    return read();
  };
  readings_.calm_needed_at = now() + RecoveryLimit() / 2;
  if (Await(RecoveryLimit(), restart_and_read)) return;
  // With key-load-delay, a long append-only file takes minutes. Recovery begins after that.
  if (side_.is_loading && side_.is_loading()) {
    Await(RecoveryLimit() * 10, [this] { return !side_.is_loading(); });
    if (Await(RecoveryLimit(), restart_and_read)) return;
  }
  ReadFromOthers();
  // The cluster may have lost its majority for good.
  ReadFromOwners(&readings_.healed);
}

void FinalRead::ReadAgain() {
  KeyReadings earlier = std::exchange(readings_.healed, {});
  for (const auto& [key, reading] : earlier)
    readings_.elsewhere.insert(readings_.elsewhere.end(), reading.versions.begin(),
                               reading.versions.end());
  const size_t changes = logger_.log().changes().size();
  ReadPatiently(earlier.size(), [] { return true; });
  if (logger_.log().changes().size() != changes) AwaitReplicas();
  if (aborted_) readings_.healed.merge(earlier);
}

judge::Progress FinalRead::ExpectedProgress() const {
  const bool syncs_anyway = side_.lists && guarantees_.replicates;
  return {syncs_anyway ? nullptr : guarantees_.slow_machines, syncs_anyway};
}

void FinalRead::AwaitReplicas() {
  judge::ReplicaChecks& replicas = logger_.replicas();
  const auto await = [&](judge::Progress progress, Duration limit) {
    Await(limit, [&] {
      logger_.Sample(now(), replicas.LaggingShards(progress));
      return replicas.LaggingShards(progress).empty();
    });
  };
  replicas.BeginCalm(now(), side_.streams->OpenConnections());
  logger_.SampleAll(now());
  // Even without a promise, a full sync gets the chance to be compared.
  await({.connects = true}, Seconds(8));
  if (complete())
    await(ExpectedProgress(), judge::ReplicaChecks::kLongestAftereffect + RecoveryLimit());
}

Readings FinalRead::ReadKeys(app::WriteRecorder* application) {
  const auto read_application = [&] {
    return application == nullptr || application->ReadFinalValues(Owners());
  };
  side_.streams->set_buffer_bytes(ByteStreams::kDefaultBufferBytes);
  const size_t changes = logger_.log().changes().size();
  const bool shuts_down = side_.application_runs && side_.application_runs();
  const bool has_application = read_application();
  const bool served = ReadFromOwners(&readings_.at_end) && has_application;
  readings_.healed = readings_.at_end;
  const bool healed = timeline_.EndFaults();
  // A synchronous shard may wait for a failover, which cannot lose anything.
  if (guarantees_.may_be_synchronous) timeline_.Configure("cluster-replica-no-failover", "no");
  // A replaced primary has to learn of its successor.
  if (healed) Await(ReplyLimit(), [] { return false; });
  if (!served) ReadPatiently(keys_.size(), read_application);
  AwaitReplicas();
  // Waiting for the application before the faults have ended could lose further writes.
  if (shuts_down) Await(scenario_.app->stop_timeout, [this] { return !side_.application_runs(); });
  if (!served || healed || shuts_down || logger_.log().changes().size() != changes) ReadAgain();
  // A read can make a node evict keys.
  if (logger_.log().settings().Ever(&NodeSettings::evicts_any_key)) logger_.SampleAll(now());
  readings_.conclusive = !aborted_;
  return readings_;
}

size_t FinalRead::ReadMixedKeys() {
  const MixedSpec& spec = *scenario_.workload->mixed;
  const size_t count = static_cast<size_t>(spec.tags) * traffic::kKeysPerTag;
  std::set<uint32_t> served;
  const auto read = [&] {
    traffic::SnapshotReader reader(spec, side_.streams, &side_.history->commands);
    const std::vector<uint32_t> owners = Owners();
    for (uint32_t key = 0; key < count; ++key) {
      if (!served.contains(key)) reader.Read(key, owners[traffic::SlotOfTag(traffic::TagOf(key))]);
    }
    Await(ReplyLimit(), [&] { return reader.idle(); });
    served.insert(reader.served().begin(), reader.served().end());
    return served.size() == count;
  };
  // The cluster has had its time to recover.
  Await(complete() ? ReplyLimit() : Duration{}, read);
  return count - served.size();
}

InvariantVerdict FinalRead::CompareMaps() {
  // The replies grow with the cluster.
  constexpr uint32_t kMaxAskedNodes = 12;
  MapFetcher maps(side_.streams);
  std::vector<uint32_t> asked;
  const auto nodes = static_cast<uint32_t>(side_.streams->servers().size());
  for (uint32_t node = 0; node < nodes; node += 1 + (nodes - 1) / kMaxAskedNodes)
    maps.Fetch(asked.emplace_back(node));
  Await(ReplyLimit(), [&] {
    return std::ranges::none_of(asked, [&](uint32_t node) { return maps.pending(node); });
  });
  return maps.verdict();
}

}  // namespace gossamer::sim
