#include "core/node/member/member.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "core/base/check.h"
#include "core/commands/state/place_table.h"

namespace gossamer::server {
namespace {

constexpr Duration kSaveWarningInterval = Seconds(30);

bool ElectsWithoutData(const ServerConfig& config) {
  return config.failover_without_data && !config.cluster.no_failover_if_empty;
}

}  // namespace

DataFacts Member::FactsFor(const DataStatus& status, Now now) const {
  DataFacts facts = status.facts;
  if (!ElectsWithoutData(config_)) return facts;
  // A replica that never reached its primary has no stream to be fresh from or to count. Offset 0
  // would make it wait half a second longer as an empty one, and never start at once as the best.
  facts.data_fresh = now.mono;
  facts.repl_offset = std::max<int64_t>(facts.repl_offset, 1);
  return facts;
}

bool Member::NoteCompleteness(const DataStatus& status) {
  const bool barred = !status.complete && !ElectsWithoutData(config_);
  const bool changed = barred != barred_ || status.stays_in_shard != stays_in_shard_;
  barred_ = barred;
  stays_in_shard_ = status.stays_in_shard;
  return changed;
}

ClusterOptions Member::Options() const {
  ClusterOptions options = config_.cluster;
  options.replica_no_failover = options.replica_no_failover || barred_;
  options.allow_replica_migration = options.allow_replica_migration && !stays_in_shard_;
  return options;
}

void Member::Take(const ClusterNode& node, const Effect& effect) {
  if (const auto* emit = std::get_if<Emit>(&effect)) {
    // NoteSave logs these, with their cause.
    if (emit->event.type != EventType::kPersistFailed) LogEvent(node, emit->event, &log_);
  } else if (const auto* replicate = std::get_if<Replicate>(&effect)) {
    const PeerTable& peers = node.state().peers;
    const NodeKey primary = replicate->primary;
    const Endpoint address = primary.valid() && peers.Contains(primary)
                                 ? peers.facts(primary).address.endpoint
                                 : Endpoint{};
    update_.push_back(primary.valid() ? ClusterOrder(order::Follow{replicate->full_sync, address})
                                      : ClusterOrder(order::StopFollowing{}));
  } else if (std::holds_alternative<Promote>(effect)) {
    update_.emplace_back(order::Promote{});
  } else if (const auto* pause = std::get_if<PauseWrites>(&effect)) {
    failover_pause_end_ = pause->until;
  } else if (std::holds_alternative<Unpause>(effect)) {
    failover_pause_end_ = {};
  } else if (const auto* drop = std::get_if<DropSlots>(&effect)) {
    update_.emplace_back(order::DropSlots{std::make_shared<const SlotSet>(drop->slots->set())});
  } else if (std::holds_alternative<FlushData>(effect)) {
    update_.emplace_back(order::FlushData{});
  }
}

// A mass failure marks hundreds of nodes in a moment, and none of these marks changes the routing.
void Member::RefreshRouting(const State& s) {
  RoutingInputs inputs = {.addresses = s.peers.address_version(),
                          .owners = s.slots.version(),
                          .migrating = s.slots.migrating(),
                          .importing = s.slots.importing(),
                          .shard = s.peers.facts(s.myself).shard_id,
                          .my_primary = s.my_primary(),
                          .primary = s.i_am_primary(),
                          .ok = s.health.ok,
                          .checks_data = s.data_check.has_value()};
  const bool commanded = std::exchange(reroutes_, false);
  if (!commanded && inputs == routing_inputs_) return;
  if (commanded || inputs.addresses != routing_inputs_.addresses) {
    places_ = latest_places_ = PlaceTable::Of(s, latest_places_);
  }
  routing_inputs_ = std::move(inputs);
  routing_ = std::make_shared<const Routing>(RoutingOf(s, places_));
}

ClusterUpdate Member::EndTurn(const ClusterNode& node, Now now) {
  const State& s = node.state();
  state_log_.Note(s, now.mono, &log_);
  if (s.saves.IsStalled(now.mono.us / 1000, s.timeout_ms()) && now.mono >= next_save_warning_) {
    next_save_warning_ = now.mono + kSaveWarningInterval;
    save_warned_ = true;
    log_.Warning({DataEventType::kNodesConfStalled},
                 "Cluster configuration not saved: the disk has stalled; votes are held back"
                 " (see runbook.md#nodesconf-cannot-be-saved)");
  }
  AddPause();
  if (const Instant end = node.lease_end(); std::exchange(lease_end_, end) != end) {
    update_.emplace_back(order::ServeUntil{end});
  }
  reroutes_ |= std::exchange(routed_claims_, s.saves.claims_version) != s.saves.claims_version;
  if (reroutes_ || s.peers.version() != routed_version_ || s.health.ok != routed_ok_) {
    RefreshRouting(s);
    routed_version_ = s.peers.version();
    routed_ok_ = s.health.ok;
    update_.emplace_back(order::Route{routing_});
  }
  const order::DataCheck check{s.data_check.has_value(), node.copy_source()};
  if (std::exchange(data_check_, check) != check) update_.emplace_back(check);
  return std::exchange(update_, {});
}

void Member::NoteSave(std::string_view error, Instant now) {
  if (error.empty()) {
    const uint64_t failed = std::exchange(failed_saves_, 0);
    if (!std::exchange(save_warned_, false)) return;
    return log_.Notice({DataEventType::kNodesConfRecovered},
                       "Cluster configuration saved; failed attempts: " + std::to_string(failed));
  }
  ++failed_saves_;
  if (now < next_save_warning_) return;
  next_save_warning_ = now + kSaveWarningInterval;
  save_warned_ = true;
  log_.Warning(
      {DataEventType::kNodesConfSaveFailed, EventVariant(config_.cluster.best_effort_saves)},
      "Cluster configuration not saved: " + std::string(error) +
          (config_.cluster.best_effort_saves ? "; a restart would lose votes and claims"
                                             : "; messages that depend on it are held back") +
          " (see runbook.md#nodesconf-cannot-be-saved)");
}

void Member::BeginPause(Now now) {
  ++early_pauses_;
  ++confirmations_due_;
  early_pause_end_ = now.mono + config_.cluster.manual_failover_timeout * 2;
}

void Member::EndPause() {
  GOSSAMER_CHECK(early_pauses_ > 0);
  if (--early_pauses_ == 0) early_pause_end_ = {};
}

void Member::AddPause() {
  const Instant end = std::max(failover_pause_end_, early_pause_end_);
  if (std::exchange(pause_end_, end) != end) update_.emplace_back(order::PauseWrites{end});
  for (; confirmations_due_ > 0; --confirmations_due_) update_.emplace_back(order::ConfirmPause{});
}

bool Member::IsSilent(Instant busy_since, Instant now) {
  const int64_t timeout_ms = config_.stall_timeout_ms;
  const bool silent =
      busy_since != kNever && timeout_ms != 0 && now - busy_since > Millis(timeout_ms);
  if (std::exchange(silent_, silent) == silent) return silent;
  log_.Warning({DataEventType::kDataThreadStallChanged, EventVariant(silent)},
               silent ? "The data thread has made no progress for " + std::to_string(timeout_ms) +
                            " ms; suspending cluster bus traffic until it recovers"
                      : "The data thread has recovered; resuming cluster bus traffic");
  return silent;
}

}  // namespace gossamer::server
