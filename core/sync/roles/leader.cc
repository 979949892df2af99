#include "core/sync/roles/leader.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "core/base/check.h"

namespace gossamer::sync_replication {

Leader::Leader(Record first, Self self, const Options& options, const BugSet& bugs, Instant now)
    : options_(options),
      bugs_(bugs),
      self_(std::move(self)),
      now_(now),
      log_end_(self_.log_end),
      log_grew_at_(now),
      record_(std::move(first)),
      proposed_at_(now) {
  GOSSAMER_CHECK(Contains(record_.copies, self_.copy));
  GOSSAMER_CHECK(IsInForce(&record_) && record_.version == 0);
  GOSSAMER_CHECK(record_.primary == self_.copy.node);
  Await();
}

// ---- Records ----

void Leader::Propose(Record next) {
  GOSSAMER_CHECK(!open_ || bugs_.Has(Bug::kSyncSeatAfterConfirm));
  GOSSAMER_CHECK(next.term == record_.term && next.shard == record_.shard);
  GOSSAMER_CHECK(next.primary == record_.primary);
  GOSSAMER_CHECK(Contains(next.copies, self_.copy));
  // The phase kDisabled ends the term, and is not proposed.
  GOSSAMER_CHECK(next.phase >= record_.phase && IsInForce(&next));
  next.version = record_.version + 1;
  record_ = std::move(next);
  open_ = true;
  saved_ = false;
  proposed_at_ = now_;
  drop_wanted_at_ = kNever;
  for (auto& [node, peer] : peers_) peer.has_record = false;
  Await();
}

void Leader::OnSaved() {
  GOSSAMER_CHECK(open_ && !saved_);
  saved_ = true;
  CountConfirmations();
}

void Leader::CountConfirmations() {
  const auto stored = [this](const Holder& seat) {
    const Peer* const peer = FindPeer(seat.node);
    return seat == self_.seat || (peer != nullptr && peer->has_record && peer->seat == seat.id);
  };
  if (!open_ || !saved_ || !IsMajority(record_.seats, stored)) return;
  GOSSAMER_CHECK(record_.version == (confirmed_ ? confirmed_->version + 1 : 0) ||
                 bugs_.Has(Bug::kSyncSeatAfterConfirm));
  open_ = false;
  confirmed_ = record_;
  Await();
}

Leader::Track& Leader::TrackOf(uint64_t copy) {
  const auto found = std::ranges::find(tracks_, copy, [](const Track& t) { return t.copy.id; });
  if (found != tracks_.end()) return *found;
  return tracks_.emplace_back(Track{.copy = {"", copy}, .mark = log_end_, .mark_at = now_});
}

void Leader::Await() {
  for (Track& track : tracks_) track.awaited = track.joining = false;
  const auto await = [this](const Record& record) {
    for (const Holder& copy : record.copies) {
      if (copy == self_.copy) continue;
      Track& track = TrackOf(copy.id);
      track.copy = copy;
      track.awaited = true;
    }
  };
  if (!confirmed_ || !bugs_.Has(Bug::kSyncAwaitJoiner)) await(record_);
  if (confirmed_ && !bugs_.Has(Bug::kSyncConfirmDrop)) await(*confirmed_);
}

// ---- Answers ----

const Leader::Peer* Leader::FindPeer(const std::string& node) const {
  const auto found = peers_.find(node);
  return found == peers_.end() ? nullptr : &found->second;
}

bool Leader::HasRecord(const std::string& node) const {
  const Peer* const peer = FindPeer(node);
  return peer != nullptr && peer->has_record;
}

bool Leader::OwesRound(const std::string& node, uint64_t round) const {
  const Peer* const peer = FindPeer(node);
  return peer != nullptr && peer->proof.round < round &&
         std::ranges::any_of(
             tracks_,
             [peer](const Track& track) { return track.awaited && track.copy.id == peer->copy; });
}

bool Leader::IsSilent(const std::string& node, Duration time) const {
  return IsSilent(FindPeer(node), time);
}

bool Leader::IsSilent(const Peer* peer, Duration time) const {
  return peer != nullptr && peer->waiting_since != kNever && now_ - peer->waiting_since > time;
}

bool Leader::IsDoubtful(const std::string& node) const {
  const Peer* const peer = FindPeer(node);
  return peer != nullptr && peer->doubtful;
}

void Leader::OnAsked(const std::string& node) {
  Peer& peer = peers_[node];
  peer.waiting_since = std::min(peer.waiting_since, now_);
}

void Leader::OnUnreachable(const std::string& node) {
  OnAsked(node);
  peers_[node].unreachable = true;
}

void Leader::OnAnswer(const std::string& node, const Answer& answer, Instant sent_at,
                      uint64_t round) {
  Peer& peer = peers_[node];
  // A witness that has lost its file asks nobody, so only a heartbeat can bring the record back.
  if (answer.term < record_.term) peer.has_record = false;
  // A node that cannot save is as good as silent.
  if (answer.seat == 0 || answer.term < record_.term) return;
  const bool in_term = answer.term == record_.term;
  if (peer.copy != answer.copy) peer.proof = {};
  peer.seat = answer.seat;
  peer.copy = answer.copy;
  peer.eligible = answer.eligible;
  peer.no_failover = answer.no_failover;
  peer.disk_error = answer.disk_error;
  peer.unreachable = peer.doubtful = false;
  peer.has_record = (in_term || bugs_.Has(Bug::kSyncTermInConfirm)) && !answer.newer_record &&
                    answer.record_term == record_.term && answer.record_version == record_.version;
  peer.waiting_since = kNever;
  peer.probed = sent_at >= drop_wanted_at_;
  // The margin is for clocks that run at different rates.
  if (in_term) peer.proof = {round, sent_at + Micros(kLease.us * 95 / 100)};
  CountConfirmations();
}

void Leader::ForgetRemoved(const ClusterView& view) {
  std::erase_if(peers_, [&view](const auto& entry) { return view.Find(entry.first) == nullptr; });
}

void Leader::ForgetSilent(const ClusterView& view, const std::vector<std::string>& contacts,
                          Duration time) {
  const auto is_contact = [&](const std::string& node) {
    return std::ranges::count(contacts, node) != 0;
  };
  for (auto& [node, peer] : peers_) {
    if (IsSilent(node, time) && !is_contact(node)) peer = {.doubtful = true};
  }
  std::erase_if(peers_, [&](const auto& entry) {
    const auto& [node, peer] = entry;
    // A request that was abandoned early says nothing about the node.
    const bool blameless = !IsSilent(node, view.node_timeout) && !peer.doubtful;
    return !is_contact(node) && blameless;
  });
}

Leader::ReadProof Leader::read_proof() const {
  ReadProof all{UINT64_MAX, kNever};
  if (bugs_.Has(Bug::kSyncReadRound)) return all;
  for (const Track& track : tracks_) {
    if (!track.awaited) continue;
    const Peer* const peer = FindPeer(track.copy.node);
    const ReadProof one =
        peer != nullptr && peer->copy == track.copy.id ? peer->proof : ReadProof{};
    all.round = std::min(all.round, one.round);
    all.lease_end =
        options_.reads == ReadMode::kLease ? std::min(all.lease_end, one.lease_end) : Instant{};
  }
  return all;
}

// ---- The commit offset ----

void Leader::Advance(const ClusterView& view, const DataView& data, bool may_grow, Instant now) {
  GOSSAMER_CHECK(data.log_end >= log_end_);
  GOSSAMER_CHECK(data.own_offset <= data.log_end);
  // While this process did not run, it is not the others that were late.
  constexpr Duration kLongestTurn = Millis(300);
  if (const Duration gap = now - std::exchange(now_, now); gap > kLongestTurn) {
    proposed_at_ = proposed_at_ + gap;
    log_grew_at_ = log_grew_at_ + gap;
    if (drop_wanted_at_ != kNever) drop_wanted_at_ = drop_wanted_at_ + gap;
    for (Track& track : tracks_) track.mark_at = track.mark_at + gap;
    for (auto& [node, peer] : peers_) {
      if (peer.waiting_since != kNever) peer.waiting_since = peer.waiting_since + gap;
    }
  }
  if (std::exchange(log_end_, data.log_end) != data.log_end) log_grew_at_ = now_;
  leaving_ = data.leaving;
  TakeAcknowledgements(data, view.node_timeout);
  for (Track& track : tracks_) {
    if (track.copy.node.empty()) {
      for (const auto& [node, peer] : peers_) {
        if (peer.copy == track.copy.id) track.copy.node = node;
      }
    }
    track.member = view.IsMember(track.copy.node);
    track.joining = !track.awaited && may_grow && !open_ && !IsUnwanted(track) &&
                    (track.close || track.joining || bugs_.Has(Bug::kSyncCaughtUp));
  }
  UpdateProbe();
  Commit(data.own_offset);
  if (!confirmed_ || committed_ < awaited_write_) return;
  committed_write_ = committed_ >= data.last_write_end ? data.last_write_end : awaited_write_;
  GOSSAMER_CHECK(committed_write_ <= committed_);
  awaited_write_ = data.last_write_end;
}

void Leader::TakeAcknowledgements(const DataView& data, Duration node_timeout) {
  for (Track& track : tracks_) track.connected = false;
  for (const ReplicaProgress& replica : data.replicas) {
    Track& track = TrackOf(replica.copy);
    track.connected = true;
    const bool outstanding = track.acknowledged < track.mark;
    // More than was sent would acknowledge writes in advance.
    track.acknowledged = std::max(track.acknowledged, std::min(replica.acknowledged, log_end_));
    if (replica.acknowledged < track.mark) continue;
    const Duration lag = now_ - track.mark_at;
    const bool caught_up = track.acknowledged == log_end_;
    // Clients are disconnected after the node timeout, so such an acknowledgement is no progress.
    const bool late = lag + track.mark_age > node_timeout && timeout() > node_timeout;
    if (outstanding) track.late_for = late ? track.late_for + lag : Duration{};
    // Writes are refused without this replica, so none could show that it has recovered.
    if (caught_up && track.late_for != Duration{} && IsIndispensable(track)) track.late_for = {};
    track.close = caught_up || (!late && lag * 2 <= timeout());
    track.mark = log_end_;
    track.mark_at = now_;
    track.mark_age = now_ - log_grew_at_;
  }
  std::erase_if(tracks_, [](const Track& track) { return !track.awaited && !track.connected; });
}

void Leader::Commit(int64_t own_offset) {
  std::optional<int64_t> replicas;
  for (const Track& track : tracks_) {
    if (!track.awaited && (!track.joining || bugs_.Has(Bug::kSyncCaughtUp))) continue;
    const int64_t so_far = replicas.value_or(track.acknowledged);
    replicas = bugs_.Has(Bug::kSyncAllCopies) ? std::max(so_far, track.acknowledged)
                                              : std::min(so_far, track.acknowledged);
  }
  const int64_t reached = std::min(own_offset, replicas.value_or(own_offset));
  if (reached <= committed_) return;
  GOSSAMER_CHECK(reached <= log_end_);
  for (const Track& track : tracks_) {
    GOSSAMER_CHECK(!track.awaited || track.acknowledged >= reached ||
                   bugs_.Has(Bug::kSyncAllCopies));
  }
  committed_ = reached;
}

// ---- The in-sync set ----

bool Leader::IsOverdue(const Track& track) const {
  // A forgotten node may go on acknowledging writes, but gets no read round.
  if (!track.member) return true;
  if (now_ - track.mark_at + track.late_for > timeout()) return true;
  const Peer* const peer = FindPeer(track.copy.node);
  if (IsSilent(peer, timeout())) return true;
  if (peer == nullptr) return false;
  // Its process has ended, or has come back with another copy.
  return (peer->unreachable && !track.connected) ||
         (peer->seat != 0 && peer->copy != track.copy.id);
}

bool Leader::IsUnwanted(const Track& track) const {
  const Peer* const peer = FindPeer(track.copy.node);
  // When a whole shard shuts down, each copy should stay able to restart it.
  return IsOverdue(track) || (peer != nullptr && !peer->eligible && !(leaving_ && track.awaited));
}

bool Leader::MayDrop(size_t copies) const {
  return std::cmp_greater(copies - 1, options_.min_replicas);
}

bool Leader::IsIndispensable(const Track& track) const {
  return !MayDrop(record_.copies.size() + (Contains(record_.copies, track.copy) ? 0 : 1));
}

bool Leader::HasMinReplicas() const {
  const auto in_both = [this](const Holder& copy) {
    return confirmed_ && Contains(confirmed_->copies, copy);
  };
  return std::ranges::count_if(record_.copies, in_both) > options_.min_replicas;
}

bool Leader::HearsAllCopies() const {
  return std::ranges::all_of(tracks_, [this](const Track& track) {
    const Peer* const peer = FindPeer(track.copy.node);
    return !track.awaited || (track.member && peer != nullptr && peer->copy == track.copy.id &&
                              !peer->unreachable && !IsSilent(peer, timeout()));
  });
}

bool Leader::MissesAcknowledgements(const std::string& node) const {
  const Peer* const peer = FindPeer(node);
  if (peer == nullptr || peer->copy == 0) return false;
  const auto acknowledges = [&](const Track& track) {
    return track.copy.id == peer->copy && track.connected && now_ - track.mark_at <= timeout();
  };
  return std::ranges::none_of(tracks_, acknowledges) &&
         (stall() != Stall::kNone || !HasMinReplicas());
}

std::vector<uint64_t> Leader::Successors() const {
  std::vector<uint64_t> healthy;
  std::vector<uint64_t> failing;
  for (const Holder& copy : record_.copies) {
    const Peer* const peer = FindPeer(copy.node);
    if (copy == self_.copy || (peer != nullptr && peer->no_failover)) continue;
    (peer != nullptr && peer->disk_error ? failing : healthy).push_back(copy.id);
  }
  return healthy.empty() ? failing : healthy;
}

// A primary that is cut off must not save a drop. If it then lost its data, its seat would refuse
// the only complete copy.
void Leader::UpdateProbe() {
  const auto unwanted = [this](const Track& track) { return track.awaited && IsUnwanted(track); };
  if (open_ || !MayDrop(record_.copies.size()) || std::ranges::none_of(tracks_, unwanted)) {
    drop_wanted_at_ = kNever;
  } else if (drop_wanted_at_ == kNever) {
    drop_wanted_at_ = now_;
    for (auto& [node, peer] : peers_) peer.probed = false;
  }
}

bool Leader::OwesProbe(const std::string& node) const {
  const Peer* const peer = drop_wanted_at_ == kNever ? nullptr : FindPeer(node);
  return peer != nullptr && !peer->probed && peer->waiting_since == kNever;
}

bool Leader::MajorityAnsweredProbe() const {
  return drop_wanted_at_ != kNever && IsMajority(record_.seats, [this](const Holder& seat) {
           const Peer* const peer = FindPeer(seat.node);
           return seat == self_.seat || (peer != nullptr && peer->probed && peer->seat == seat.id);
         });
}

Leader::Stall Leader::stall() const {
  const auto blocks = [this](const Track& track) { return track.awaited && IsOverdue(track); };
  if (std::ranges::none_of(tracks_, blocks)) return Stall::kNone;
  if (open_) return now_ - proposed_at_ > timeout() ? Stall::kNoMajority : Stall::kNone;
  if (!MayDrop(record_.copies.size())) return Stall::kMinReplicas;
  return drop_wanted_at_ != kNever && now_ - drop_wanted_at_ > timeout() ? Stall::kNoMajority
                                                                         : Stall::kNone;
}

std::optional<std::vector<Holder>> Leader::NextCopies() const {
  if (open_) return std::nullopt;
  std::optional<std::vector<Holder>> next;
  const auto copies = [&]() -> std::vector<Holder>& {
    return next ? *next : next.emplace(record_.copies);
  };
  // What this node has inherited may have been acknowledged in an earlier term.
  const int64_t needed = std::max(committed_, self_.log_end);
  for (const Track& track : tracks_) {
    if (track.joining && (track.acknowledged >= needed || bugs_.Has(Bug::kSyncCaughtUp))) {
      copies().push_back(track.copy);
    }
  }
  const bool skips_probe = bugs_.Has(Bug::kSyncConfirmDrop) || bugs_.Has(Bug::kSyncUnconfirmedDrop);
  if (!MajorityAnsweredProbe() && !skips_probe) return next;
  // Where only some may go, those go first that hold up replies.
  for (const bool overdue : {true, false}) {
    for (const Track& track : tracks_) {
      if (!track.awaited || !IsUnwanted(track) || IsOverdue(track) != overdue) continue;
      if (MayDrop((next ? *next : record_.copies).size())) std::erase(copies(), track.copy);
    }
  }
  return next;
}

// ---- The committee ----

bool Leader::Responds(const Holder& seat) const {
  if (seat == self_.seat) return true;
  const Peer* const peer = FindPeer(seat.node);
  return peer != nullptr && seat.id != 0 && peer->seat == seat.id && !peer->unreachable &&
         !IsSilent(peer, timeout());
}

std::vector<Holder> Leader::SeatsDown() const {
  std::vector<Holder> down;
  for (const Holder& seat : record_.seats) {
    if (!Responds(seat)) down.push_back(seat);
  }
  return down;
}

std::optional<std::vector<Holder>> Leader::NextSeats(const std::vector<std::string>& wanted) const {
  if (open_ && !(confirmed_ && bugs_.Has(Bug::kSyncSeatAfterConfirm))) return std::nullopt;
  const auto present_seat = [this](const std::string& node) {
    const Peer* const peer = FindPeer(node);
    return node == self_.seat.node ? self_.seat : Holder{node, peer == nullptr ? 0 : peer->seat};
  };
  const auto responds = [this](const Holder& seat) { return Responds(seat); };
  std::vector<Holder> next = record_.seats;
  // Takes the change unless it could not be confirmed, which would block all later ones. Says
  // whether the record is complete.
  const auto change = [&](std::vector<Holder> seats) {
    if (!IsMajority(seats, responds) && !bugs_.Has(Bug::kSyncSeatsWithoutMajority)) return false;
    next = std::move(seats);
    return !bugs_.Has(Bug::kSyncOneSeat);
  };
  bool all_seated = true;
  for (const std::string& node : wanted) {
    if (std::ranges::count(next, node, &Holder::node) != 0) continue;
    std::vector<Holder> seats = next;
    seats.push_back(present_seat(node));
    if (Responds(seats.back()) && change(seats)) return next;
    all_seated = all_seated && next == seats;
  }
  // Removing a working seat first would leave a committee that survives fewer failures.
  std::vector<Holder> down_first = record_.seats;
  std::stable_partition(down_first.begin(), down_first.end(), std::not_fn(responds));
  for (const Holder& seat : down_first) {
    const uint64_t id = present_seat(seat.node).id;
    const bool lost = id != 0 && id != seat.id;
    if (!lost && (!all_seated || std::ranges::count(wanted, seat.node) != 0)) continue;
    std::vector<Holder> seats = next;
    std::erase(seats, seat);
    if (change(std::move(seats))) return next;
  }
  if (next == record_.seats) return std::nullopt;
  return next;
}

// ---- Invariants ----

std::string Leader::CheckRecords() const {
  if (!Contains(record_.copies, self_.copy)) return "the leader is not in its own in-sync set";
  if (!open_) {
    return saved_ && confirmed_ == record_ ? "" : "a closed proposal is not the confirmed record";
  }
  if (!confirmed_) return "";
  if (confirmed_->term != record_.term || confirmed_->version + 1 != record_.version) {
    return "the proposal does not directly follow the confirmed record";
  }
  const auto count_missing = [](const Record& from, const Record& in) {
    return std::ranges::count_if(from.seats,
                                 [&in](const Holder& seat) { return !Contains(in.seats, seat); });
  };
  // Otherwise the majorities of the two committees need not intersect.
  const auto changes = count_missing(record_, *confirmed_) + count_missing(*confirmed_, record_);
  return changes > 1 ? "the proposal changes more than one seat" : "";
}

std::string Leader::CheckInvariants() const {
  if (std::string broken = CheckRecords(); !broken.empty()) return broken;
  const auto is_awaited = [this](const Holder& copy) {
    return copy == self_.copy || std::ranges::any_of(tracks_, [&copy](const Track& track) {
             return track.awaited && track.copy.id == copy.id;
           });
  };
  if (!std::ranges::all_of(record_.copies, is_awaited) ||
      (confirmed_ && !std::ranges::all_of(confirmed_->copies, is_awaited))) {
    return "the leader does not wait for an in-sync copy";
  }
  for (const Track& track : tracks_) {
    if (track.awaited && track.joining) return "an in-sync copy is joining the in-sync set";
    if (track.acknowledged > log_end_) return "a copy has acknowledged more than the log has";
  }
  if (committed_ > log_end_) return "the commit offset is beyond the end of the log";
  if (committed_write_ > std::max<int64_t>(committed_, 0)) {
    return "the last committed write is beyond the commit offset";
  }
  return "";
}

}  // namespace gossamer::sync_replication
