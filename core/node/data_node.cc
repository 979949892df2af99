#include "core/node/data_node.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/cache_line.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/commands/dispatch/slot_import.h"
#include "core/config/data_options.h"
#include "core/node/replication/inherited_slots.h"
#include "core/node/sync/sync_host.h"

namespace gossamer::server {
namespace {

// A lower `hz` slows only active expiry, as timeouts of the replication link depend on this.
constexpr int64_t kLeastCronHz = 10;
// Active expiry looks at so many keys at once, for each step of active-expire-effort. A key costs
// some 20 ns.
constexpr size_t kExpiryStep = 5000;
// In each turn so many elements of deleted collections are freed, which takes some 100 µs.
constexpr size_t kFreeStep = 5000;

// Draws the random values in a fixed order, which the arguments of one call would not have.
DataState NewDataState(const ServerConfig& config, const Environment& env) {
  const int64_t databases = config.cluster_enabled ? config.cluster_databases : config.databases;
  const uint64_t hash_seed =
      config.hash_seed.empty() ? env.process.Random() : HashText(config.hash_seed, 0);
  std::string replication_id = env.NewId();
  return DataState({config.cluster_enabled, static_cast<uint32_t>(databases), hash_seed},
                   config.renamed_commands, std::move(replication_id), env.process.Random());
}

// A primary that can commit nothing deletes nothing. Its log stays comparable with its siblings',
// and its committed data stay readable.
bool CannotCommit(const DataState& data) { return !data.commit.refusal.empty(); }

}  // namespace

DataNode::DataNode(ServerConfig* config, const Environment& env)
    : config_(*config),
      env_(env),
      data_(NewDataState(*config, env)),
      sync_(std::make_unique<SyncHost>(
          config_, &data_,
          SyncHost::Parts{&clients_, &append_only_, &replica_links_, &primary_, &discards_},
          env_)) {
  data_.now = env_.clock.Read();
  data_.loading = true;
  data_.last_save_s = data_.now.wall.ms() / 1000;
  ApplyDataOptions(*config, &data_);
  commands_.Connect({&clients_, &saver_, &append_only_, &replica_links_, &primary_,
                     [this] { PublishStatus(); }, &loader_, &migrations_, &data_check_, sync_.get(),
                     &defrag_, &discards_});
  next_cron_ = next_second_ = data_.now.mono;
  if (config_.cluster_enabled) {
    // Until the cluster member says where keys belong they belong nowhere.
    auto routing = std::make_shared<Routing>();
    routing->in_cluster = true;
    routing->owner.assign(kSlots, Routing::kNobody);
    data_.routing = std::move(routing);
  }
}

DataNode::~DataNode() = default;

// ---- Turns ----

// Background work gets up to a third of the time, however long the clients make a turn.
Instant DataNode::Poll() {
  constexpr Duration kTimerSlack = Millis(1);
  constexpr Duration kMaxCredit = Millis(50);
  const Duration late = env_.clock.Read().mono - work_due_ - kTimerSlack;
  data_.background_credit = std::clamp(late / 2, Duration{}, kMaxCredit);
  const Instant due = Work();
  work_due_ = std::max(due, env_.clock.Read().mono);
  return due;
}

void DataNode::Prefetch() const {
  PrefetchExcept(*this, data_.keys, data_.commit.released, data_.commit.reserved,
                 data_.departed_slots, data_.foreign_slots, discards_, claimable_slots_);
  PrefetchLine(data_.routing.get());
}

bool DataNode::RepeatOnCredit(absl::FunctionRef<bool()> step) {
  bool more = step();
  if (!more || data_.background_credit.us == 0) return more;
  const Instant end = env_.clock.Read().mono + data_.background_credit;
  while (more && !env_.clock.SliceExpired(end)) more = step();
  return more;
}

Instant DataNode::Work() {
  if (data_.now.mono >= next_cron_) Cron();
  if (const std::optional<Instant> due = loader_ == nullptr ? std::nullopt : LoadSome())
    return *due;
  replica_links_.PublishFollowers();
  commands_.shutdown().Step(&data_);
  const Instant migrations_due = migrations_.Step();
  const Instant timeout_due = clients_.EndWaits();
  if (env_.member != nullptr && !env_.member->backlogged()) clients_.ResumePublishers();
  data_check_.Step();
  const Instant primary_due = primary_.Step();
  const bool evicting = EvictKeys();
  const bool feeding = replica_links_.Step();
  const Instant throttle_due = replica_links_.Throttle();
  commands_.StepHandover(&data_);
  // A scheduled save does not overtake a rewrite that has begun. That of FLUSHALL takes no time.
  const bool save_waits = !saver_.running() && data_.keys.size() != 0 && append_only_.preparing();
  const bool saving = (!save_waits && saver_.Step()) || append_only_.Step();
  const bool may_move_keys = !data_.loading && !primary_.loading() && !data_.cron_paused;
  const Instant defrag_due =
      may_move_keys ? defrag_.Step(data_.now.mono, data_.background_credit) : kNever;
  const bool freeing = FreeKeys() || ReleaseMemory();
  const Instant budget_due =
      budget_.Update(data_.keys.snapshot_bytes() + migrations_.ExportBytes());
  append_only_.Write();
  SettleSlots();
  const Instant sync_due = sync_->Step();
  if (!data_.loading) StepRepair();
  const int64_t needed = std::min({replica_links_.needed(), append_only_.needed(),
                                   migrations_.needed(), data_.commit.kept_from});
  if (!data_.Has(Bug::kBacklogUnbounded)) data_.log.Trim(config_.backlog_bytes, needed);
  GOSSAMER_CHECK(append_only_.needed() >= data_.log.begin());
  PublishStatus();
  const bool more = evicting || feeding || saving || freeing;
  if (more) return data_.now.mono;
  return std::min({next_cron_, migrations_due, timeout_due, sync_due, primary_due, budget_due,
                   defrag_due, throttle_due});
}

// Gossip decides about the keys and the inherited slots of an asynchronous shard, and the record
// about those of a synchronous one. While the mode is unknown, both wait.
void DataNode::SettleSlots() {
  if (sync_->TakeFoundAsynchronous()) DropDepartedKeys();
  if (sync_->has_record()) claimable_slots_.reset();
  if (!claimable_slots_ || data_.commit.enabled()) return;
  const SlotSet claimable = *claimable_slots_;
  claimable_slots_.reset();
  ClaimInheritedSlots(claimable, env_, &data_);
}

void DataNode::DropDepartedKeys() {
  const SlotSet departed = TakeDepartedSlots(&data_);
  if (departed.empty()) return;
  data_.Mark(RarePath::kDepartedKeysDropped);
  discards_.DropSlots(departed);
}

// While many replies wait, short turns let the replicas work beside this node and not after it. An
// fsync in each turn needs long ones.
int DataNode::connections_per_turn() const {
  constexpr int kWhileHolding = 10;
  constexpr size_t kFewClients = 4;
  const bool syncs = data_.aof.on && config_.append_fsync == AppendFsync::kAlways;
  return clients_.held_clients() < kFewClients || syncs ? INT32_MAX : kWhileHolding;
}

bool DataNode::EvictKeys() {
  if (data_.cron_paused || CannotCommit(data_)) return false;
  const uint64_t before = data_.stats.evicted;
  const Instant began = config_.latency_event_ms == 0 ? Instant{} : env_.clock.Read().mono;
  const MemoryState state = EvictSome(&data_, /*before_write=*/false);
  if (data_.stats.evicted != before) {
    NoteLatency("eviction-cycle", began);
    NotifyClients();
  }
  const Duration over = data_.now.mono - over_limit_at_.value_or(data_.now.mono);
  over_limit_at_ = state == MemoryState::kFits ? std::nullopt : std::optional(data_.now.mono);
  DataStats& stats = data_.stats;
  stats.time_over_limit += over;
  stats.current_time_over_limit =
      over_limit_at_ ? stats.current_time_over_limit + over : Duration{};
  return state == MemoryState::kEvicting;
}

bool DataNode::FreeKeys() {
  const size_t unfreed = data_.keys.unfreed();
  const bool more = RepeatOnCredit([this] { return data_.keys.FreeSome(kFreeStep); });
  data_.stats.lazily_freed += unfreed - std::min(unfreed, data_.keys.unfreed());
  return more;
}

bool DataNode::ReleaseMemory() {
  return data_.keys.ReleasePages(
      /*all=*/false, [this](std::span<char> pages) { env_.process.ReleasePages(pages); });
}

void DataNode::NotifyClients() {
  PublishKeyEvents(&data_, &commands_);
  if (data_.tracking.HasNews()) data_.tracking.Tell(&commands_, nullptr);
}

// Notes what took the time since `began`, if that was long.
void DataNode::NoteLatency(std::string_view event, Instant began) {
  if (config_.latency_event_ms == 0) return;
  const int64_t ms = (env_.clock.Read().mono - began).ms();
  if (ms >= config_.latency_event_ms) data_.latency.Add(event, data_.now.wall.ms() / 1000, ms);
}

void DataNode::ExpireKeys() {
  const Instant began = env_.clock.Read().mono;
  const size_t unfreed = data_.keys.unfreed();
  // While much is over, it goes on sooner.
  const size_t most =
      kExpiryStep *
      static_cast<size_t>(data_.options.expire_effort * std::min(config_.hz, kLeastCronHz)) /
      kLeastCronHz;
  if (RepeatOnCredit([&] { return ExpireSome(&data_, &expiry_, most) > most / 10; }))
    next_cron_ = data_.now.mono + Millis(5);
  if (!config_.expires_lazily) data_.keys.FreeDownTo(unfreed);
  data_.stats.expiry_time += env_.clock.Read().mono - began;
  NoteLatency("expire-cycle", began);
}

void DataNode::Cron() {
  next_cron_ = data_.now.mono + Millis(1000 / std::max(config_.hz, kLeastCronHz));
  if (data_.cron_paused) return;
  if (data_.active_expiry && !data_.loading && !data_.options.import_mode &&
      !data_.writes_paused() && !CannotCommit(data_)) {
    ExpireKeys();
  }
  data_.tracking.Step(static_cast<size_t>(data_.options.most_tracked_keys));
  NotifyClients();
  discards_.Step();
  // A restarted primary would serve the values of its last full sync.
  if (config_.cluster_enabled && config_.is_cache() && !data_.replica) saver_.RemoveReceived();
  primary_.Tick();
  loading_replicas_.Tick(!data_.loading && data_.unchecked_position && !data_check_.verified() &&
                         !primary_.following());
  data_.stats.most_memory = std::max(data_.stats.most_memory, data_.keys.memory_bytes());
  if (data_.now.mono < next_second_) return;
  next_second_ = data_.now.mono + Seconds(1);
  clients_.CheckLimits();
  commands_.migrator().CloseIdle(data_.now.mono);
  replica_links_.EverySecond();
  if (data_.loading) return;
  saver_.CheckSavePoints();
  append_only_.EverySecond();
}

// ---- The cluster member ----

DataStatus DataNode::status() const {
  DataFacts facts;
  const int64_t offset = sync_->data_offset();
  facts.repl_offset = data_.unchecked_position ? data_.unchecked_position->offset : offset;
  facts.has_keys = data_.keys.size() != 0 || data_.loading_sync;
  facts.has_functions = data_.scripting.libraries.function_count() != 0;
  facts.loaded = data_check_.loaded();
  facts.from_old_sync = old_sync_offset_ == offset;
  facts.files_replaced = data_check_.files_replaced();
  facts.copying = data_check_.copying() || loading_replicas_.any();
  facts.link_up = primary_.up();
  facts.data_fresh = primary_.fresh();
  facts.writes_paused = data_.pauses.HoldHistory(data_.now.mono);
  const bool electable = data_.electable() && !data_.loading_sync;
  facts.sync_term = sync_->term();
  // The member needs this before its first message, when the participant has no view yet.
  const bool stays_in_shard = sync_->has_copy() && !data_.Has(Bug::kRestartedMemberLeaves);
  // A replica that has never heard its primary has a made-up shard ID. If it were elected, the
  // shard's record could not take the slots back.
  const bool is_stranger = data_.replica && data_.commit.enabled() && offset == 0;
  if (!sync_->has_record()) return {facts, electable && !is_stranger, stays_in_shard};
  // A copy in the in-sync set lacks nothing, however long ago it heard from its primary.
  const bool qualified = sync_->qualified();
  if (qualified) facts.data_fresh = data_.now.mono;
  const bool stands = electable && qualified && !sync_->DefersToPrimary();
  return {facts, stands, /*stays_in_shard=*/true};
}

sync_replication::Status DataNode::sync_status() const { return sync_->status(); }

void DataNode::NoteFirstStart() { sync_->NoteFirstStart(); }

void DataNode::PublishStatus() {
  if (env_.member != nullptr) env_.member->PublishStatus(status());
}

void DataNode::Apply(const ClusterUpdate& update) {
  sync_->BeforeOrders();
  for (const ClusterOrder& order : update) {
    std::visit([this](const auto& one) { Obey(one); }, order);
  }
  sync_->AfterOrders();
}

void DataNode::Obey(const order::Route& route) {
  if (route.routing != data_.routing && route.routing->primary && OwnsSlots(*data_.routing) &&
      !OwnsSlots(*route.routing)) {
    env_.log.Notice({DataEventType::kLastSlotLost}, "This primary no longer owns any slots");
  }
  ReopenWithdrawnImports(*route.routing, &data_);
  const bool promoted = data_.replica && route.routing->primary;
  Reroute(route.routing, &data_, &commands_);
  if (promoted && config_.claims_inherited_slots) claimable_slots_ = ClaimableSlots(data_);
  DropDepartedKeys();
  discards_.Step();
  if (config_.tls.replication) data_.primary.port = route.routing->primary_tls_port;
}

void DataNode::Obey(const order::Follow& follow) {
  data_check_.OnDemotion();
  primary_.NoteAddress(follow.address);
  primary_.Follow(follow.full_sync);
}

void DataNode::Obey(const order::Promote& /*promote*/) {
  primary_.Stop();
  if (data_.loading_sync) data_.Mark(RarePath::kPromotedWhileLoading);
  // The election may have begun before the load did.
  primary_.FinishLoading();
  // The ID from the files has to stay the former one, since other nodes know only that.
  ReplicationLog& log = data_.log;
  const bool as_loaded = log.id() == loaded_id_ && log.id_to_follow() != loaded_id_;
  if (as_loaded) log.Fork(log.id_to_follow());
  TakeOver(env_.NewIdAfter(data_.log.id()), &data_);
  GOSSAMER_CHECK(data_.complete && !data_.loading_sync && !primary_.following());
  // This promotion may be undone, and another may follow before the first write.
  if (as_loaded) loaded_id_ = log.id();
}

void DataNode::Obey(const order::PauseWrites& pause) {
  data_.pauses.Set(PauseReason::kFailover, pause.until);
  // Clients that wait for the end are served at once.
  next_cron_ = data_.now.mono;
}

void DataNode::Obey(const order::ConfirmPause& /*confirm*/) {
  PublishStatus();
  sync_->ConfirmPause();
}

void DataNode::Obey(const order::DropSlots& drop) {
  // In a synchronous shard no claim alone deletes keys; SlotHandover does. The data also have to
  // stay at their offset during the data check, and after a demotion earlier in this turn, which
  // has offered it for a partial sync. The keys go when the node is an asynchronous primary again.
  if (data_.commit.enabled() || !MayMoveSlots(data_) || primary_.following()) {
    data_.departed_slots |= *drop.slots;
    return;
  }
  primary_.FinishLoading();
  discards_.DropSlots(*drop.slots);
}

void DataNode::Obey(const order::FlushData& /*flush*/) {
  primary_.FinishLoading();
  sync_->GiveUpCopy();
  commands_.BeforeFlush();
  // The RDB file has the keys until a save succeeds.
  data_.stats.changes += data_.keys.size();
  DropAll(env_.NewId(), &data_);
  saver_.AfterFlush();
}

void DataNode::Deliver(std::span<const ChannelMessage> messages, bool after_gap) {
  size_t subscribers = 0;
  for (Session* session : after_gap ? clients_.sessions() : std::vector<Session*>()) {
    if (session->subscription_count() == 0) continue;
    clients_.End(session);
    ++subscribers;
  }
  if (subscribers != 0) {
    env_.log.Warning(
        {DataEventType::kChannelMessagesDropped},
        "Dropped Pub/Sub messages from other nodes because the queue for the data thread is full. "
        "Subscribers disconnected: " +
            std::to_string(subscribers));
  }
  for (const ChannelMessage& message : messages) {
    data_.subscriptions.Publish(&commands_, message.sharded, message.channel, message.text);
  }
}

// ---- Invariants ----

std::string DataNode::CheckInvariants() const {
  if (data_.loading) return "";
  if (data_.snapshot_under_way != data_.keys.has_barrier()) {
    return "the keyspace and the node disagree about whether a snapshot is under way";
  }
  if (data_.loading_sync && data_.keys.size() != 0) return "a node that loads a full sync has keys";
  if (data_.scripting.running == nullptr && data_.log.has_unfinished_writes()) {
    return "a transaction is unfinished at the end of a turn";
  }
  std::string broken = data_.log.CheckInvariants();
  if (broken.empty()) broken = append_only_.CheckInvariants();
  if (broken.empty()) broken = replica_links_.CheckInvariants();
  return broken.empty() ? sync_->CheckInvariants() : broken;
}

}  // namespace gossamer::server
