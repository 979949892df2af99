#include "sim/check/history/write_audit.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <optional>
#include <variant>

#include "core/slots/key_slot.h"
#include "sim/clients/key_values.h"
#include "sim/clients/operator_client.h"

namespace gossamer::sim {
namespace {

constexpr char kInterruptedMove[] = "slot migration interrupted";

}  // namespace

// What the audit knows of one process. It sees each change of a key before the new value is in
// place, so it looks that up at the next change, or when the commands of the turn have run.
class WriteAudit::Process final : public Keyspace::Observer {
 public:
  Process(WriteAudit* audit, uint32_t node, const DataState* state)
      : data(*state), audit_(*audit), node_(node) {}
  virtual ~Process() = default;

  void BeforeChange(DatabaseId /*database*/, const Entry& entry) override {
    Resolve();
    if (!data.replica && KeyIn(entry.key())) before_ = audit_.VersionOf(entry);
  }
  void OnChange(DatabaseId database, std::string_view key) override {
    Resolve();
    const uint32_t before = std::exchange(before_, 0);
    const std::optional<uint32_t> number = KeyIn(key);
    if (number && !data.replica && database.value == 0) changed_ = {*number, before};
  }
  void OnChangeOfAll() override { Resolve(); }

  void Resolve() {
    const bool evicted = std::exchange(evictions_, data.stats.evicted) != data.stats.evicted;
    if (!changed_) return;
    const auto [key, before] = *std::exchange(changed_, std::nullopt);
    if (evicted) audit_.NoteDeletion(before);
    audit_.NoteRun(node_, audit_.VersionOf(node_, key), before);
  }

  const DataState& data;
  // From a restart until it has gone on as a replica, or as a primary with the data that it has.
  bool restarted = false;
  bool updated = false;  // by its member
  Instant loaded_until{kLongAgo};
  bool check_failed = false;
  // The slots that a successor owned when this process ended its data check, and the instant before
  // which the process has all of their writes.
  SlotSet taken;
  Instant taken_complete_until;
  uint32_t primary = kNoServer;
  bool follows = false;
  bool foreign = false;  // its data are of another shard, until its link is up
  bool forced = false;   // a failover by FORCE or TAKEOVER is under way
  bool gives_up_data = false;
  // Of a promotion that the data thread has not obeyed yet.
  SlotSet inherited;
  // Since when the process has run, and its disk has been quick.
  Instant steady_since;
  Instant last_turn;
  std::vector<SlotMigrations::Ref> imports;  // atomic ones that were under way at the last turn

 private:
  WriteAudit& audit_;
  const uint32_t node_;
  uint32_t before_ = 0;
  uint64_t evictions_ = 0;
  std::optional<std::pair<uint32_t, uint32_t>> changed_;  // a key and its former version
};

WriteAudit::WriteAudit(Machines* machines, WriteHistory* history)
    : machines_(*machines),
      history_(*history),
      permitted_(machines->size(), history,
                 [this](uint32_t node, uint32_t key) { return VersionOf(node, key); }),
      processes_(machines->size()),
      files_(machines->size()),
      groups_(machines->size()) {
  std::iota(groups_.begin(), groups_.end(), 0);
}

WriteAudit::~WriteAudit() = default;

uint32_t WriteAudit::VersionOf(uint32_t node, uint32_t key) const {
  const Keyspace& keys = machines_.process(node)->HeldKeys();
  const std::string text = KeyText(key);
  const Entry* entry = keys.Find({}, keys.KeyOf(text));
  return entry == nullptr ? 0 : VersionOf(*entry);
}

// An operator may have written anything to a key of the clients.
uint32_t WriteAudit::VersionOf(const Entry& entry) const {
  const uint32_t version = entry.type() == ValueType::kString ? VersionIn(entry.value()) : 0;
  const bool known = version < history_.size() && history_.at(version).key == KeyIn(entry.key());
  return known ? version : 0;
}

uint32_t WriteAudit::GroupOf(uint32_t node) const {
  while (groups_[node] != node) node = groups_[node];
  return node;
}

// ---- Writes ----

void WriteAudit::NoteRun(uint32_t node, uint32_t version, uint32_t before) {
  // Deleted keys and those that have migrated are no new writes.
  if (version == 0 || version >= history_.size() || history_.at(version).depth != 0) return;
  Process& p = *processes_[node];
  const Slot slot = KeySlot(KeyText(history_.at(version).key));
  history_.Run(version, before, node, now());
  permitted_.NoteWrite(version, slot);
  // The stream of a replaced primary does not show that a copy has its successor's earlier writes.
  const bool replaced = history_.at(version).excused;
  if (spoiled_.test(slot)) history_.Excuse(version, kInterruptedMove);
  if (replaced || !p.data.log.active()) return;
  marks_[p.data.log.id()].push_back({p.data.log.end(), now()});
}

void WriteAudit::NoteDeletion(uint32_t version) {
  for (; version != 0 && version < history_.size(); version = history_.at(version).before) {
    history_.Excuse(version, WriteHistory::kDeleted);
    history_.NoteDeleted(version, now());
  }
}

void WriteAudit::BeforeCommand(uint32_t node, const Session& session) {
  if (session.name != kOperatorName) return;
  before_operator_.resize(history_.keys());
  for (uint32_t key = 0; key < history_.keys(); ++key) before_operator_[key] = VersionOf(node, key);
  released_before_operator_ = ReleasedSlots(node);
}

SlotSet WriteAudit::ReleasedSlots(uint32_t node) const {
  const auto record = machines_.process(node)->data().sync_status().record;
  return record && record->release ? record->release->slots : SlotSet();
}

void WriteAudit::AfterCommand(uint32_t node, const Session& session, const Request& /*request*/,
                              const Command* /*command*/, std::string_view /*reply*/) {
  if (session.name != kOperatorName) return;
  for (uint32_t key = 0; key < before_operator_.size(); ++key) {
    if (VersionOf(node, key) != before_operator_[key]) NoteDeletion(before_operator_[key]);
  }
  before_operator_.clear();
  // ACCEPT-LOSS has ended a handover, and the cluster goes on with the source's copy.
  SlotSet taken_back = std::exchange(released_before_operator_, {});
  taken_back -= ReleasedSlots(node);
  if (!taken_back.empty()) permitted_.ExcuseMissing(taken_back, {node}, {kLongAgo});
}

Instant WriteAudit::CompleteUntil(uint32_t node) const {
  const Process& p = *processes_[node];
  if (!p.restarted && !p.follows) return now();
  const Instant loaded_until = p.restarted ? p.loaded_until : Instant{kLongAgo};
  const auto stream = marks_.find(p.data.log.id_to_follow());
  if (stream == marks_.end()) return loaded_until;
  const std::vector<Mark>& marks = stream->second;
  const auto lacking = std::ranges::upper_bound(marks, p.data.log.end(), {}, &Mark::offset);
  return std::max(loaded_until, lacking == marks.end() ? marks.back().at + Micros(1) : lacking->at);
}

void WriteAudit::AfterCommands(uint32_t node) {
  // With appendfsync everysec a write is on disk after two seconds and one fsync.
  constexpr Duration kQuickSync = Millis(250);
  constexpr Duration kSyncedAfter = Seconds(2) + kQuickSync * 2;
  Process& p = *processes_[node];
  p.Resolve();
  NoteImports(node);
  if (p.data.primary.state == "connected") p.foreign = false;
  if (!p.data.aof.on) return;
  const bool whole = p.data.aof.synced != INT64_MIN && p.data.aof.error.empty();
  const bool quick = machines_.servers().SyncedAt(node) <= now() + kQuickSync;
  if (!whole || !quick || now() - p.last_turn > Seconds(1) || p.follows) p.steady_since = now();
  p.last_turn = now();
  const AppendFsync policy = machines_.process(node)->config().append_fsync;
  if (policy != AppendFsync::kNo && !p.restarted && now() - p.steady_since > kSyncedAfter) {
    files_[node].synced_until = now() - kSyncedAfter;
  }
}

// ---- Processes ----

void WriteAudit::OnLoaded(uint32_t node, server::DataNode* data) {
  processes_[node] = std::make_unique<Process>(this, node, &data->data());
  Process& p = *processes_[node];
  data->Observe(&p);
  // The first start has nothing to lose.
  p.restarted = now() > Instant{};
  // A restart takes back CONFIG SET appendonly, and then reads the other file.
  const bool reads_them = files_[node].in_aof == machines_.process(node)->config().append_only;
  p.loaded_until = reads_them ? files_[node].written_until : Instant{kLongAgo};
  p.steady_since = now();
}

void WriteAudit::OnLoadFailed(uint32_t node, std::string_view why) {
  if (!machines_.servers().disk_full(node)) unreadable_.emplace_back(node, why);
}

void WriteAudit::OnStop(uint32_t node, bool orderly) {
  if (processes_[node] == nullptr) return;
  const AofState& aof = processes_[node]->data.aof;
  const server::ServerConfig& config = machines_.process(node)->config();
  const bool in_aof = aof.on && aof.synced != INT64_MIN && aof.error.empty();
  // SHUTDOWN NOSAVE leaves changes unsaved.
  const DataState& data = processes_[node]->data;
  const bool saved = data.save.changes_saved == data.stats.changes;
  const bool in_rdb = orderly && saved && !aof.on && !config.save_points.empty();
  Files& files = files_[node];
  files.in_aof = in_aof;
  files.written_until = in_aof || in_rdb ? CompleteUntil(node) : Instant{kLongAgo};
  const bool synced = orderly || config.append_fsync == AppendFsync::kAlways;
  files.synced_until =
      synced ? files.written_until : std::min(files.synced_until, files.written_until);
  SpoilMoves();
  processes_[node] = nullptr;
}

void WriteAudit::AfterPowerLoss(uint32_t node) {
  files_[node].written_until = files_[node].synced_until;
}

void WriteAudit::ExcuseRestart(uint32_t node) {
  Process& p = *processes_[node];
  const State& s = machines_.servers().node(node)->state();
  // The data check promises to keep what a running replica has.
  std::vector<uint32_t> copies = {node};
  if (s.rules.data_check && s.options.data_check_timeout.us > 0 && !p.check_failed) {
    s.peers.ForEachReplica(s.myself, [&](NodeKey key) {
      const uint32_t replica = machines_.servers().IndexOf(key);
      if (replica != kNoServer && processes_[replica] != nullptr) copies.push_back(replica);
    });
  }
  // Replicas also follow an empty process without slots at their primary's address.
  SlotSet slots = permitted_.HeldBy(node);
  slots |= s.peers.facts(s.myself).slots->set();
  Excuse(node, node, permitted_.StillOwned(node, slots), copies, CompleteUntil(node));
  p.taken = slots;
  p.taken -= permitted_.StillOwned(node, slots);
  p.taken_complete_until = CompleteUntil(node);
  p.restarted = false;
  ExcuseRetaken(node);
}

// A restarted primary serves again if its successor was lost before the voters learned of it.
void WriteAudit::ExcuseRetaken(uint32_t node) {
  Process& p = *processes_[node];
  const State& s = machines_.servers().node(node)->state();
  if (p.taken.empty() || !s.health.ok || !s.i_am_primary()) return;
  Excuse(node, node, std::exchange(p.taken, {}), {node}, p.taken_complete_until);
}

// ---- Roles ----

void WriteAudit::OnEffect(uint32_t node, const Effect& effect) {
  if (processes_[node] == nullptr) return;
  if (const auto* emit = std::get_if<Emit>(&effect)) {
    NoteEvent(node, emit->event);
  } else if (const auto* replicate = std::get_if<Replicate>(&effect)) {
    NoteDemotion(node, replicate->primary);
  } else if (std::holds_alternative<Promote>(effect)) {
    NotePromotion(node);
  }
}

void WriteAudit::NoteEvent(uint32_t node, const gossamer::Event& event) {
  Process& p = *processes_[node];
  if (event.type == EventType::kDataCheckFailed) p.check_failed = true;
  if (event.type == EventType::kStateChanged) ExcuseRetaken(node);
  if (event.type == EventType::kManualFailoverTimedOut) p.forced = p.gives_up_data = false;
  if (event.type != EventType::kManualFailoverStarted) return;
  p.forced = event.value != static_cast<int64_t>(ManualFailoverMode::kDefault);
  // FORCE and TAKEOVER promote a replica whatever it has.
  p.gives_up_data = p.forced;
}

void WriteAudit::NoteReplica(uint32_t node, uint32_t primary) {
  Process& p = *processes_[node];
  p.follows = true;
  p.primary = primary;
  if (primary != kNoServer) groups_[GroupOf(node)] = GroupOf(primary);
}

void WriteAudit::GiveUpDataOf(uint32_t primary) {
  Excuse(primary, primary, permitted_.HeldBy(primary), {}, {kLongAgo});
}

void WriteAudit::NoteDemotion(uint32_t node, NodeKey primary) {
  Process& p = *processes_[node];
  const uint32_t index = primary.valid() ? machines_.servers().IndexOf(primary) : kNoServer;
  const bool starts_as_replica = std::exchange(p.restarted, false) && !p.updated;
  NoteReplica(node, index);
  p.follows = primary.valid();
  p.taken = {};
  // A successor without leases serves at once, although its predecessor may yet be re-elected.
  const ClusterNode* const rival = index == kNoServer ? nullptr : machines_.servers().node(index);
  if (rival != nullptr && rival->state().rules.leases &&
      !machines_.servers().node(node)->state().rules.leases) {
    permitted_.NoteForced(node);
  }
  permitted_.NoteDemotion(node, index, starts_as_replica);
}

void WriteAudit::NotePromotion(uint32_t node) {
  Process& p = *processes_[node];
  const State& state = machines_.servers().node(node)->state();
  const PeerFacts& mine = state.peers.facts(state.myself);
  // It may not know of all slots that its predecessor had.
  p.inherited = p.primary == kNoServer ? SlotSet{} : permitted_.HeldBy(p.primary);
  p.inherited |= mine.slots->set();
  permitted_.NotePromotion(node, mine.slots->set(), mine.config_epoch, now());
  if (std::exchange(p.forced, false)) permitted_.NoteForced(node);
  SpoilMoves();
}

void WriteAudit::BeforeUpdate(uint32_t node, const server::ClusterUpdate& update) {
  Process& p = *processes_[node];
  for (const server::ClusterOrder& order : update) {
    const auto* follow = std::get_if<server::order::Follow>(&order);
    p.foreign = p.foreign || (follow != nullptr && follow->full_sync);
    if (!std::holds_alternative<server::order::Promote>(order)) continue;
    // A primary that is still checking its data feeds no replica, but obeys CLUSTER FAILOVER.
    const Process* const old = p.primary == kNoServer ? nullptr : processes_[p.primary].get();
    const bool unchecked = old != nullptr && old->restarted;
    const State& state = machines_.servers().node(node)->state();
    // With a factor of 0, the operator has allowed a replica that never synced.
    const bool any_age = state.options.replica_validity_factor == 0;
    const bool all = (std::exchange(p.gives_up_data, false) || unchecked || any_age) && p.foreign;
    Excuse(p.primary, node, p.inherited, {node}, all ? Instant{kLongAgo} : CompleteUntil(node));
    // Its member may have stepped down again by now.
    p.follows = state.i_am_replica();
  }
}

void WriteAudit::AfterUpdate(uint32_t node, const server::ClusterUpdate& update) {
  Process& p = *processes_[node];
  p.updated = true;
  for (const server::ClusterOrder& order : update) {
    if (const auto* drop = std::get_if<server::order::DropSlots>(&order)) {
      ExcuseDropped(node, *drop->slots);
    }
    const auto* check = std::get_if<server::order::DataCheck>(&order);
    if (check != nullptr && !check->running && p.restarted) ExcuseRestart(node);
  }
}

void WriteAudit::ExcuseDropped(uint32_t node, const SlotSet& slots) {
  std::vector<uint32_t> primaries;
  for (uint32_t other = 0; other < processes_.size(); ++other) {
    if (processes_[other] != nullptr && !processes_[other]->follows) primaries.push_back(other);
  }
  SlotSet held = permitted_.HeldBy(node);
  held &= slots;
  if (held.empty()) return;
  Excuse(node, node, permitted_.StillOwned(node, held), primaries, {kLongAgo});
}

// ---- Slots on the move ----

void WriteAudit::SpoilMoves() {
  if (moving_.empty()) return;
  spoiled_ |= moving_;
  permitted_.ExcuseMissing(moving_, {}, {kLongAgo}, kInterruptedMove);
}

void WriteAudit::NoteImports(uint32_t node) {
  Process& p = *processes_[node];
  for (const SlotMigrations::Ref& import : p.imports) {
    if (import->state != MigrationState::kSuccess) continue;
    for (uint32_t from = 0; from < processes_.size(); ++from) {
      SlotSet moved = permitted_.HeldBy(from);
      moved &= import->slots;
      if (from == node || moved.empty()) continue;
      moved.ForEach([&](Slot slot) { permitted_.NoteMove(slot, from, node, now()); });
      groups_[GroupOf(from)] = GroupOf(node);
    }
  }
  p.imports = p.data.migrations.under_way();
  std::erase_if(p.imports, [](const auto& one) { return one->exports || one->source.empty(); });
}

void WriteAudit::EndMove(Slot slot, uint32_t from, uint32_t to, bool moved) {
  if (!moving_.test(slot)) return;
  if (!moved) return SpoilMoves();
  moving_.reset(slot);
  spoiled_.reset(slot);
  permitted_.NoteMove(slot, from, to, now());
  groups_[GroupOf(from)] = GroupOf(to);
}

void WriteAudit::Excuse(uint32_t from, uint32_t node, const SlotSet& slots,
                        const std::vector<uint32_t>& copies, Instant complete_until) {
  permitted_.ExcuseMissing(slots, copies, complete_until);
  losses_.push_back({from, GroupOf(node), complete_until});
}

}  // namespace gossamer::sim
