#include "sim/model/host/conf_store.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "core/cluster/protocol/saves.h"
#include "core/node/member/pending_saves.h"
#include "sim/model/common/kinds.h"

namespace gossamer::sim {
namespace {

std::vector<SavedOpenSlot> OpenSlotsToSave(const State& s, const std::map<Slot, NodeKey>& marks) {
  std::vector<SavedOpenSlot> saved;
  for (const auto& [slot, peer] : marks) {
    if (!s.peers.Contains(peer)) continue;
    const PeerFacts& facts = s.peers.facts(peer);
    saved.push_back({slot, s.peers.name(peer), facts.shard_id, facts.config_epoch,
                     s.slots.owner(slot) == peer});
  }
  return saved;
}

SavedSelf SavedOf(const Host& host, Instant now) {
  const State& s = host.node->state();
  const PeerFacts& me = s.peers.facts(s.myself);
  SavedSelf saved{{s.current_epoch, s.last_vote_epoch, me.config_epoch}, {}, me.shard_id, me.slots};
  if (me.replicaof.valid()) saved.replicaof = s.peers.name(me.replicaof);
  saved.at = host.ClocksAt(now).mono;
  saved.leases = LeasesToSave(s);
  saved.migrating = OpenSlotsToSave(s, s.slots.migrating());
  saved.importing = OpenSlotsToSave(s, s.slots.importing());
  return saved;
}

SlotSet SetOf(const std::vector<SlotRange>& ranges) {
  SlotSet slots;
  for (const SlotRange range : ranges) slots.SetRange(range);
  return slots;
}

// Makes the node's own role and slots in its last table those that were saved. What it had taken
// from its primary since then is its primary's again, and that is a primary, as nobody's file has a
// replica follow a replica.
void PutBackRole(const SavedSelf& saved, NodesConf* conf) {
  NodesConfNode& me = conf->nodes[conf->myself()];
  const SlotSet& then = saved.slots->set();
  SlotSet taken = SetOf(me.slots);
  if (me.replicaof == saved.replicaof && taken == then) return;
  taken -= then;
  const auto known = [&](const NodesConfNode& node) { return node.name == saved.replicaof; };
  const bool follows = saved.replicaof.has_value();
  if (follows && std::none_of(conf->nodes.begin(), conf->nodes.end(), known)) return;
  for (NodesConfNode& node : conf->nodes) {
    SlotSet slots = SetOf(node.slots);
    slots -= then;
    node.slots = slots.Ranges();
    if (!follows || node.name != *saved.replicaof) continue;
    slots |= taken;
    node.slots = slots.Ranges();
    // Its line has the epoch of a promotion that was never saved, and its own was lower.
    if (node.replicaof == me.name && !taken.empty() && node.config_epoch.value > 0) {
      node.config_epoch = std::min(Epoch{node.config_epoch.value - 1}, saved.epochs.current_epoch);
    }
    node.replicaof.reset();
    node.flags = static_cast<uint16_t>((node.flags & ~flag::kReplica) | flag::kPrimary);
    // A replica's line tells its primary's epoch.
    me.config_epoch = node.config_epoch;
  }
  me.slots = then.Ranges();
  me.replicaof = saved.replicaof;
  me.shard_id = saved.shard_id;
  me.flags &= static_cast<uint16_t>(~(flag::kPrimary | flag::kReplica));
  me.flags |= follows ? flag::kReplica : flag::kPrimary;
}

// Returns the line of the node that the mark names, or of its successor. Null if it is forgotten.
NodesConfNode* PeerLineOf(const SavedOpenSlot& open, NodesConf* conf) {
  const auto peer = std::ranges::find(conf->nodes, open.peer, &NodesConfNode::name);
  if (peer == conf->nodes.end()) return nullptr;
  const auto successor = std::ranges::find_if(conf->nodes, [&](const NodesConfNode& node) {
    return node.name == peer->replicaof && node.shard_id == open.peer_shard &&
           (node.flags & flag::kMyself) == 0;
  });
  return successor == conf->nodes.end() ? &*peer : &*successor;
}

// A primary's marks are on the same line as its slots. A file that lacks an imported slot therefore
// has the mark and the old owner, from which the node completes the import after a restart.
void PutBackOpenSlots(const SavedSelf& saved, NodesConf* conf) {
  NodesConfNode& me = conf->nodes[conf->myself()];
  me.migrating.clear();
  me.importing.clear();
  for (const SavedOpenSlot& open : saved.migrating) {
    const NodesConfNode* const target = PeerLineOf(open, conf);
    if (target != nullptr) me.migrating.emplace_back(open.slot, target->name);
  }
  if (saved.importing.empty()) return;
  SlotSet owned;
  for (const NodesConfNode& node : conf->nodes) owned |= SetOf(node.slots);
  for (const SavedOpenSlot& open : saved.importing) {
    NodesConfNode* const source = PeerLineOf(open, conf);
    if (source == nullptr) continue;
    me.importing.emplace_back(open.slot, source->name);
    if (!open.peer_owns || owned.test(open.slot)) continue;
    SlotSet slots = SetOf(source->slots);
    slots.set(open.slot);
    source->slots = slots.Ranges();
    if (!source->replicaof) continue;
    // It became a replica only when it had given away its last slot.
    source->replicaof.reset();
    source->flags = static_cast<uint16_t>((source->flags & ~flag::kReplica) | flag::kPrimary);
    source->shard_id = open.peer_shard;
    source->config_epoch = open.peer_epoch;
  }
}

void PutBack(const SavedSelf& saved, NodesConf* conf) {
  if (saved.slots) PutBackRole(saved, conf);
  if (saved.slots && !saved.replicaof) PutBackOpenSlots(saved, conf);
  conf->leases = saved.leases;
  conf->current_epoch = saved.epochs.current_epoch;
  conf->last_vote_epoch = saved.epochs.last_vote_epoch;
  NodesConfNode& me = conf->nodes[conf->myself()];
  if (!me.replicaof.has_value()) me.config_epoch = saved.epochs.config_epoch;
}

// A new suspicion causes no save, so the file has it only if something else was saved afterward.
void DropUnsavedSuspicions(const State& last, Instant saved_at, NodesConf* conf) {
  for (NodesConfNode& line : conf->nodes) {
    if ((line.flags & flag::kPfail) == 0) continue;
    const NodeKey peer = last.peers.Find(line.name);
    if (!last.peers.PingPending(peer)) continue;
    const MonoMs pinged = last.peers.ping_sent_ms(peer);
    // A ping as old as the process was loaded from the file.
    if (pinged > last.restarted && pinged + last.timeout_ms() >= saved_at.us / 1000)
      line.flags &= static_cast<uint16_t>(~flag::kPfail);
  }
}

}  // namespace

std::optional<NodesConf> StoredConf(const Host& host, Instant now) {
  const bool runs = host.node != nullptr;
  const ClusterNode* const last = runs ? host.node.get() : host.remains.get();
  if (last == nullptr) return std::nullopt;
  NodesConf conf = last->Serialize(runs ? host.ClocksAt(now) : host.died);
  const SavedSelf& saved = !runs && host.died_with_host ? host.disk.durable() : host.disk.written();
  PutBack(saved, &conf);
  // Gossamer's rules have to cope with the worst case, in which every suspicion was saved.
  if (last->state().rules.saves_inline) DropUnsavedSuspicions(last->state(), saved.at, &conf);
  return conf;
}

void ConfStore::Save(uint32_t node, const Persist& persist) {
  Host& h = hosts_[node];
  run_.trace->Record(TraceTag::kPersist, now(), node,
                     persist.ticket.value * 2 + (persist.fsync ? 1 : 0));
  // A lane has no observers. Runs with triggers, which watch saves, do not use lanes.
  if (run_.observers != nullptr) {
    for (Observer* o : *run_.observers) o->OnSave(now(), NodeIndex{node});
  }
  if (const Duration wait = BlockingSaveTime(h, now()); persist.fsync && wait.us > 0) {
    h.saving_until = now() + wait;
    h.last_blocked.Record(now(), h.saving_until);
  }
  const auto write = h.disk.Ask(persist.ticket, persist.fsync, SavedOf(h, now()));
  if (write.has_value()) Write(node, *write, now());
}

void ConfStore::Write(uint32_t node, const Disk::Write& write, Instant from) {
  run_.queue->Add(from + hosts_[node].disk.TimeOf(write, from), node, node,
                  {.data = write.number,
                   .index = node,
                   .kind = kind::kPersisted,
                   .extra = static_cast<uint16_t>(hosts_[node].incarnation)});
}

std::optional<HostInput> ConfStore::FinishSave(const TimedEvent& event) {
  const uint32_t node = event.index;
  Host& h = hosts_[node];
  const bool mine = h.incarnation % 65536 == event.extra;
  if (h.node == nullptr || !mine || !h.disk.writing() || h.disk.current().number != event.data) {
    return std::nullopt;
  }
  const bool ok = !h.disk.fails_save();
  const Ticket ticket = h.disk.current().last;
  const auto next = h.disk.Finish(ok, SavedOf(h, now()));
  run_.trace->Record(TraceTag::kPersisted, now(), node, ticket.value * 2 + (ok ? 1 : 0));
  if (next.has_value()) Write(node, *next, now());
  HostInput input;
  input.kind = HostInput::Kind::kPersisted;
  input.code = static_cast<uint8_t>(ok ? PersistResult::kDone : PersistResult::kFailed);
  input.number = ticket.value;
  return input;
}

void ConfStore::SaveNow(uint32_t node) {
  Host& h = hosts_[node];
  h.disk.Format(SavedOf(h, now()));
}

bool ConfStore::SaveImportNow(uint32_t node, Slot slot) {
  Host& h = hosts_[node];
  const State& s = h.node->state();
  const UnsavedClaim* const claim = UnsavedImport(s, slot);
  if (claim == nullptr) return true;
  if (h.disk.fails_save()) return IgnoresFailedSaves(s);
  if (claim->overdue || h.disk.SyncTime(now()) > Millis(ClaimTimeoutMs(s))) return false;
  for (const SavedOpenSlot& mark : OpenSlotsToSave(s, {*s.slots.importing().find(slot)})) {
    h.disk.AddImport(mark);
  }
  return true;
}

void ConfStore::Stall(uint32_t node, Instant until) {
  Host& h = hosts_[node];
  h.disk.StallUntil(until);
  // What is under way stalls too.
  if (h.node == nullptr || !h.disk.writing() || !h.disk.current().fsync) return;
  Write(node, h.disk.Postpone(), now());
}

bool ConfStore::ApplyFileChange(uint32_t node) {
  Host& h = hosts_[node];
  const auto change = h.file_changes.files.find(kNodesConfName);
  if (change == h.file_changes.files.end()) return true;
  const std::string text = change->second.value_or("");
  if (text.empty()) return false;
  absl::StatusOr<NodesConf> conf = ParseNodesConf(text);
  if (conf.ok()) {
    h.restored_conf = std::make_shared<const NodesConf>(*std::move(conf));
  } else {
    h.disk.SetCorrupt();
  }
  return true;
}

std::optional<NodesConf> ConfStore::Reopen(uint32_t node, bool with_disk) {
  Host& h = hosts_[node];
  std::optional<NodesConf> conf;
  if (const auto restored = std::exchange(h.restored_conf, nullptr)) {
    conf = *restored;
  } else if (with_disk) {
    conf = StoredConf(h, now());
  }
  h.disk.ResetTickets();
  h.released = {};
  return conf;
}

void ConfStore::SendOrHold(uint32_t node, Send* send, Instant leave) {
  if (MustHold(node, *send)) {
    hosts_[node].held.push_back({send->after, send->link, std::move(send->message)});
  } else {
    SendNow(node, send->link, send->message, leave);
  }
}

void ConfStore::ReleaseHeld(uint32_t node, bool ok, Ticket ticket) {
  Host& h = hosts_[node];
  if (ok) h.released = ticket;
  server::ReleaseHeld(&h.held, ticket, ok,
                      [&](const HeldSend& send) { SendNow(node, send.link, send.message, now()); });
}

void ConfStore::SendNow(uint32_t node, LinkId link, const MessageRef& message, Instant leave) {
  if (IsAboutVotes(*message)) {
    const uint32_t peer = network_->PeerOf(node, link);
    if (peer != kNobody) {
      const DurableEpochs& durable = hosts_[node].disk.durable().epochs;
      for (Observer* o : *run_.observers) {
        o->OnVoteSent(now(), NodeIndex{node}, NodeIndex{peer}, *message, durable);
      }
    }
  }
  network_->Send(node, link, message, leave);
}

}  // namespace gossamer::sim
