#include "tests/models/shard_model.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "tests/models/explorer.h"
#include "tests/models/shard_updates.h"

namespace gossamer::models {
namespace shard {
namespace {

using enum Safeguard;

// In the order of the enumeration, from kInSet on.
constexpr auto kShardSafeguardNames = std::to_array<std::string_view>({
    "in-set",
    "newer-record",
    "one-vote",
    "saved-term",
    "term-in-confirm",
    "confirm-first",
    "confirm-drop",
    "await-joiner",
    "caught-up",
    "all-copies",
    "copy-id",
    "follow-term",
    "hold-reads",
    "read-round",
    "lease-wait",
    "wait-before-grow",
    "one-seat",
    "seat-after-confirm",
    "keep-record",
    "seat-id",
    "confirm-disable",
    "keep-phase",
    "wait-before-disable",
    "disabled-no-copy",
    "keep-disabled",
    "second-answer",
    "final-answer",
    "best-log",
    "log-term",
    "catch-up",
    "ask-dropped",
    "same-history",
});
static_assert(kShardSafeguardNames.size() == static_cast<size_t>(kSameHistory));

// The steps that are possible in one state. Each function makes its successor `t` from `s_`.
class ShardSteps {
 public:
  ShardSteps(const ShardBounds& bounds, const ShardState& state, const Visitor<ShardState>& visit)
      : bounds_(bounds), s_(state), visit_(visit) {}

  void VisitAll() const {
    for (int node = 0; node < bounds_.nodes(); ++node) {
      if (!TakesPart(node)) continue;
      Learn(node);
      if (node >= bounds_.members) {
        Forget(node);
        continue;
      }
      Restart(node);
      if (bounds_.compares) Restore(node);
      if (bounds_.alters) Alter(node);
      EndTimer(node);
      Stand(node);
      if (s_.member[node].role == Role::kCandidate) Campaign(node);
      if (Leads(s_.member[node])) Lead(node);
    }
  }

 private:
  bool Keeps(Safeguard safeguard) const { return bounds_.without != safeguard; }
  bool HasRoom() const { return s_.record_count < bounds_.records; }
  bool IsAsynchronous() const { return s_.disabled != 0; }

  // A node that holds the final record is an ordinary node, which may be promoted and serve at any
  // time. The properties assume that it does, so it needs no steps.
  bool TakesPart(int node) const { return node != bounds_.dead && !Has(s_.disabled, node); }

  // Whether the node has a seat that the candidate or primary has not heard yet.
  bool MayAnswer(int node, int asker) const {
    if (node == bounds_.dead || (Has(s_.disabled, node) && Keeps(kKeepDisabled))) return false;
    return Has(RecordOf(s_, asker).committee, node) && !Has(s_.member[asker].answers, node);
  }

  bool IsPromised(CopySet copies) const {
    return std::ranges::any_of(s_.member,
                               [&](const Member& other) { return (other.promised & copies) != 0; });
  }

  bool OwesPromise(int node) const { return IsPromised(Bit(CopyOf(s_, node))); }

  bool IsInSet(int node) const {
    return Has(RecordOf(s_, node).in_sync, CopyOf(s_, node)) || !Keeps(kInSet);
  }

  bool WaitsForLease(int node) const {
    return bounds_.fixed_wait ? s_.member[node].timer_runs : OwesPromise(node);
  }

  bool Serves(int node) const {
    return s_.member[node].role == Role::kServing && !(WaitsForLease(node) && Keeps(kLeaseWait));
  }

  // Whether a read that begins now must not be answered from this primary's log.
  bool IsStale(int primary) const {
    if (IsAsynchronous()) return RecordOf(s_, primary).phase == Phase::kOn;
    return !Includes(s_.member[primary].log, s_.told);
  }

  Record NextRecord(int primary) const {
    Record record = RecordOf(s_, primary);
    ++record.version;
    return record;
  }

  void Learn(int node) const {
    for (int index = s_.record[node] + 1; index < s_.record_count; ++index) {
      const Record& record = s_.records[index];
      if (Rank(record) == Rank(RecordOf(s_, node))) continue;
      ShardState t = s_;
      t.record[node] = Byte(index);
      RaiseTerm(t, node, record.term);
      StepDown(t, node);
      if (node < bounds_.members && record.term <= s_.term[node]) {
        t.member[node].link = s_.member[node].link;
      }
      visit_(t, {"$0 stores record $1", node, index});
    }
    for (int other = 0; other < bounds_.members; ++other) {
      if (s_.term[other] <= s_.term[node]) continue;
      ShardState t = s_;
      RaiseTerm(t, node, s_.term[other]);
      visit_(t, {"$0 hears of term $1", node, s_.term[other]});
    }
    if (IsAsynchronous()) {
      ShardState t = s_;
      StoreDisabled(t, node);
      visit_(t, {"$0 stores the disabled record", node});
    }
  }

  // With all safeguards a witness forgets nothing, or loses its seat, which is the same as silence.
  void Forget(int witness) const {
    ShardState t = s_;
    if (!Keeps(kSavedTerm)) {
      t.term[witness] = RecordOf(s_, witness).term;
      visit_(t, {"$0 restarts and forgets its term", witness});
    } else if (!Keeps(kKeepRecord) && !Has(RecordOf(s_, witness).committee, witness)) {
      ForgetEntry(t, witness);
      visit_(t, {"$0 has no seat and deletes its entry", witness});
    } else if (!Keeps(kSeatId)) {
      ForgetEntry(t, witness);
      visit_(t, {"$0 loses its state file and keeps its seat", witness});
    }
  }

  void Restart(int node) const {
    const Member& m = s_.member[node];
    ShardState down = s_;
    StepDown(down, node);
    down.member[node].restarted = bounds_.compares;
    if (bounds_.restarts && (m.role != Role::kFollower || m.link != 0 || bounds_.compares)) {
      visit_(down, {"$0 restarts with all its data", node});
    }
    if (bounds_.restarts && Leads(m) && m.log != m.commit) {
      ShardState t = down;
      t.member[node].log = m.commit;
      visit_(t, {"$0 restarts without its uncommitted writes", node});
    }
    if (s_.wipes >= bounds_.wipes || m.incarnation != 0 || bounds_.compares) return;
    for (Log log = m.log;; log = WithoutLastWrite(log)) {
      ShardState t = down;
      ++t.wipes;
      t.member[node].log = log;
      t.member[node].incarnation = Keeps(kCopyId) ? 1 : 0;
      visit_(t, {"$0 restarts without proof of its data, with log $1", node, log});
      if (log == 0) break;
    }
  }

  // Damage is survivable while each set with that copy has another one, or while the only other
  // member has every acknowledged write and the same term.
  bool MayBeDamaged(int node) const {
    if (!bounds_.damage || s_.damaged || s_.wipes != 0) return false;
    if (std::ranges::count(s_.records, Bit(CopyOf(s_, node)), &Record::in_sync) == 0) return true;
    return bounds_.members == 2 && Includes(s_.member[1 - node].log, s_.told) &&
           s_.member[1 - node].log_term == s_.member[node].log_term;
  }

  void Restore(int node) const {
    const Member& m = s_.member[node];
    const bool wipes = s_.wipes < bounds_.wipes && m.incarnation == 0 && !s_.damaged;
    if (!wipes && !MayBeDamaged(node)) return;
    const Files present{Byte(node), m.log, m.log_term};
    if (s_.backup.log_term == 0) {
      ShardState t = s_;
      t.backup = present;
      visit_(t, {"the files of $0 are backed up", node});
    }
    if (s_.backup.log_term == 0 || s_.backup.node != node) return;
    ShardState t = s_;
    StepDown(t, node);
    t.member[node] = {.log = s_.backup.log,
                      .log_term = s_.backup.log_term,
                      .restarted = true,
                      .timer_runs = m.timer_runs};
    t.backup = {};
    t.damaged = true;
    if (MayBeDamaged(node)) visit_(t, {"$0 restarts from the backup, unaware of it", node});
    t.damaged = false;
    ++t.wipes;
    t.member[node].incarnation = 1;
    if (wipes) visit_(t, {"$0 restarts from the backup without proof of its data", node});
  }

  void Alter(int node) const {
    if (s_.damaged || s_.wipes != 0 || !Has(s_.told & s_.member[node].log, 0)) return;
    if (std::ranges::contains(s_.records, Bit(CopyOf(s_, node)), &Record::in_sync)) return;
    ShardState t = s_;
    StepDown(t, node);
    t.damaged = t.member[node].restarted = t.member[node].altered = true;
    visit_(t, {"$0 restarts with an altered write", node});
  }

  // Checksums can be compared only at a position that both logs have.
  bool Contradict(const Member& one, const Member& other) const {
    return Keeps(kSameHistory) && one.altered != other.altered && Has(one.log & other.log, 0) &&
           (IsPrefix(one.log, other.log) || IsPrefix(other.log, one.log));
  }

  // A primary counts a promise from when it sent the round, so the promise ends before the timer.
  void EndTimer(int node) const {
    if (!s_.member[node].timer_runs || OwesPromise(node)) return;
    ShardState t = s_;
    t.member[node].timer_runs = false;
    visit_(t, {"the lease timer of $0 ends", node});
  }

  void Stand(int node) const {
    if (s_.term[node] >= bounds_.terms || !HasRoom()) return;
    if (!IsInSet(node)) return;
    ShardState t = s_;
    RaiseTerm(t, node, s_.term[node] + 1);
    t.member[node].role = Role::kCandidate;
    t.member[node].answers = Bit(node);
    visit_(t, {"$0 stands for term $1", node, t.term[node]});
  }

  void Campaign(int candidate) const {
    const Record& record = RecordOf(s_, candidate);
    const int term = s_.term[candidate];
    for (int seat = 0; seat < bounds_.nodes(); ++seat) {
      if (!MayAnswer(seat, candidate)) continue;
      if (s_.term[seat] > term || (s_.term[seat] == term && Keeps(kOneVote))) continue;
      if (Rank(RecordOf(s_, seat)) > Rank(record) && Keeps(kNewerRecord)) continue;
      ShardState t = s_;
      RaiseTerm(t, seat, term);
      if (bounds_.store_on_grant) t.record[seat] = std::max(s_.record[seat], s_.record[candidate]);
      t.disabled = Minus(t.disabled, Bit(seat));
      t.member[candidate].answers |= Bit(seat);
      visit_(t, {"$0 grants the term to $1", seat, candidate});
    }
    const Member& m = s_.member[candidate];
    TakeTail(candidate);
    if (m.restarted) Compare(candidate);
    const bool alone = Includes(Byte(3 << 2 * candidate), record.in_sync);
    if (m.restarted && !m.heard && Keeps(alone ? kAskDropped : kSecondAnswer)) return;
    if (HasRoom() && IsMajority(m.answers, record.committee)) Win(candidate);
  }

  // The replication ID and the offset show that one log continues the other.
  void TakeTail(int candidate) const {
    const Log own = s_.member[candidate].log;
    for (int node = 0; node < bounds_.members; ++node) {
      if (!TakesPart(node) || !Has(RecordOf(s_, candidate).in_sync, CopyOf(s_, node))) continue;
      const Log other = s_.member[node].log;
      if (other == own || !IsPrefix(own, other)) continue;
      ShardState t = s_;
      t.member[candidate].log = other;
      visit_(t, {"$0 takes the end of the log of $1", candidate, node});
    }
  }

  // Nodes cannot compare logs, only their terms and lengths.
  void Compare(int candidate) const {
    const auto position = [this](const Member& one) {
      return std::pair(Keeps(kLogTerm) ? one.log_term : 0, std::popcount(one.log));
    };
    for (int node = 0; node < bounds_.members; ++node) {
      if (node == candidate || !TakesPart(node)) continue;
      const Member& other = s_.member[node];
      ShardState t = s_;
      Member& m = t.member[candidate];
      if (Contradict(m, other)) {
        StepDown(t, candidate);
        m.incarnation = 1;
        m.log_term = 0;
        if (!other.restarted) visit_(t, {"$0 differs from $1, and ends its copy", candidate, node});
        continue;
      }
      const Record& record = RecordOf(s_, candidate);
      const bool is_final = record.primary == node || record.primary == candidate ||
                            s_.term[node] > record.term || !Has(record.in_sync, CopyOf(s_, node));
      const bool counts = (record.in_sync & 3 << 2 * node) != 0 ||
                          Includes(Byte(3 << 2 * candidate), record.in_sync);
      if (counts && (is_final || !Keeps(kFinalAnswer))) m.heard = true;
      if (position(other) > position(m) && Keeps(kBestLog)) {
        m.log = other.log;
        m.log_term = other.log_term;
        m.altered = other.altered;
      }
      visit_(t, {"$0 compares its log with that of $1, and takes the better", candidate, node});
    }
  }

  // The first record of a term may drop any copies but the winner's.
  void Win(int winner) const {
    const Record& old = RecordOf(s_, winner);
    const int own_copy = CopyOf(s_, winner);
    for (int number = 1; number < 1 << (2 * bounds_.members); ++number) {
      const CopySet set = Byte(number);
      if (!Has(set, own_copy) || !Includes(old.in_sync | Bit(own_copy), set)) continue;
      ShardState t = s_;
      Propose(t, winner,
              {.term = s_.term[winner],
               .in_sync = set,
               .committee = old.committee,
               .phase = Keeps(kKeepPhase) ? old.phase : Phase::kOn,
               .primary = Byte(bounds_.compares ? winner : 0)});
      Member& m = t.member[winner];
      m.role = Keeps(kConfirmFirst) ? Role::kElected : Role::kServing;
      m.awaited = set;
      m.commit = m.log;
      m.restarted = m.heard = false;
      if (bounds_.compares) m.log_term = s_.term[winner];
      visit_(t, {"$0 wins and proposes the set $1", winner, set, m.altered ? "wrong value" : ""});
    }
  }

  void Lead(int primary) const {
    const bool unconfirmed = s_.member[primary].unconfirmed;
    if (unconfirmed) Confirm(primary);
    if (HasRoom() && !unconfirmed) ChangeSet(primary);
    if (HasRoom() && bounds_.moves && !(unconfirmed && Keeps(kSeatAfterConfirm))) {
      ChangeCommittee(primary);
    }
    if (bounds_.disable) Disable(primary);
    for (int replica = 0; replica < bounds_.members; ++replica) {
      if (replica == primary || replica == bounds_.dead) continue;
      if (Has(s_.disabled, replica) && Keeps(kDisabledNoCopy)) continue;
      if (s_.member[replica].link == primary + 1) {
        Stream(primary, replica);
      } else {
        Synchronize(primary, replica);
        if (bounds_.compares) Continue(primary, replica);
      }
    }
    EndPromises(primary);
    if (!Serves(primary)) return;
    RunWrite(primary);
    Reply(primary);
    Read(primary);
  }

  void Confirm(int primary) const {
    const Record& record = RecordOf(s_, primary);
    for (int seat = 0; seat < bounds_.nodes(); ++seat) {
      if (!MayAnswer(seat, primary) || s_.record[seat] != s_.record[primary]) continue;
      if (s_.term[seat] != s_.term[primary] && Keeps(kTermInConfirm)) continue;
      ShardState t = s_;
      t.member[primary].answers |= Bit(seat);
      visit_(t, {"$0 confirms the record of $1", seat, primary});
    }
    if (!IsMajority(s_.member[primary].answers, record.committee)) return;
    ShardState t = s_;
    Member& m = t.member[primary];
    m.unconfirmed = false;
    m.answers = 0;
    m.awaited = record.in_sync;
    m.role = Role::kServing;
    visit_(t, {"$0 has a majority for its record", primary});
  }

  void ChangeSet(int primary) const {
    const Member& m = s_.member[primary];
    for (int copy = 0; copy < 2 * bounds_.members; ++copy) {
      if (copy == CopyOf(s_, primary)) continue;
      Record record = NextRecord(primary);
      const bool adds = !Has(record.in_sync, copy);
      if (adds && !Has(m.attached, copy)) continue;
      if (adds && !Serves(primary) && Keeps(kWaitBeforeGrow)) continue;
      if (adds && !Includes(m.acknowledged[copy], m.commit) && Keeps(kCaughtUp)) continue;
      record.in_sync ^= Bit(copy);
      ShardState t = s_;
      Propose(t, primary, record);
      if (adds) {
        if (Keeps(kAwaitJoiner)) t.member[primary].awaited |= record.in_sync;
        visit_(t, {"$0 proposes to add copy $1", primary, copy});
      } else {
        if (!Keeps(kConfirmDrop)) t.member[primary].awaited = record.in_sync;
        visit_(t, {"$0 proposes to drop copy $1", primary, copy});
      }
    }
  }

  void ChangeCommittee(int primary) const {
    for (int seats = 1; seats < 1 << bounds_.nodes(); ++seats) {
      Record record = NextRecord(primary);
      const int changed = std::popcount(Byte(seats ^ record.committee));
      if (changed == 0 || changed > (Keeps(kOneSeat) ? 1 : 2)) continue;
      record.committee = Byte(seats);
      ShardState t = s_;
      Propose(t, primary, record);
      visit_(t, {"$0 proposes the committee $1", primary, seats});
    }
  }

  void Disable(int primary) const {
    const Member& m = s_.member[primary];
    ShardState t = s_;
    if (RecordOf(s_, primary).phase == Phase::kOn) {
      if (m.unconfirmed || !HasRoom()) return;
      Record record = NextRecord(primary);
      record.phase = Phase::kDisabling;
      Propose(t, primary, record);
      visit_(t, {"$0 proposes the phase disabling", primary});
      return;
    }
    if (m.unconfirmed && Keeps(kConfirmDisable)) return;
    if (WaitsForLease(primary) && Keeps(kWaitBeforeDisable)) return;
    t.handed_over = IsAsynchronous() ? Byte(s_.handed_over & m.log) : m.log;
    StoreDisabled(t, primary);
    visit_(t, {"$0 writes the disabled record, with log $1", primary, m.log,
               Includes(m.log, s_.told_on) ? "" : "write lost in disabling"});
  }

  void Synchronize(int primary, int replica) const {
    if (s_.term[replica] > s_.term[primary] && Keeps(kFollowTerm)) return;
    ShardState t = s_;
    RaiseTerm(t, replica, s_.term[primary]);
    StepDown(t, replica);
    Member& m = t.member[primary];
    t.member[replica].link = Byte(primary + 1);
    t.member[replica].log = m.log;
    t.member[replica].log_term = m.log_term;
    t.member[replica].restarted = t.member[replica].altered = false;
    m.acknowledged[CopyOf(s_, replica)] = m.log;
    m.attached |= Bit(CopyOf(s_, replica));
    visit_(t, {"$0 syncs from $1", replica, primary});
  }

  // A partial sync.
  void Continue(int primary, int replica) const {
    const Member& m = s_.member[primary];
    if (s_.term[replica] != s_.term[primary] || RecordOf(s_, replica).term != s_.term[primary] ||
        !IsPrefix(s_.member[replica].log, m.log) || Contradict(s_.member[replica], m))
      return;
    ShardState t = s_;
    StepDown(t, replica);
    t.member[replica].link = Byte(primary + 1);
    const bool complete = IsInSet(replica) && !s_.member[replica].restarted;
    if (!complete && Keeps(kCatchUp)) t.member[replica].goal = m.log;
    Acknowledge(t, primary, replica);
    visit_(t, {"$0 continues its log from $1", replica, primary,
               s_.member[replica].altered ? "wrong value" : ""});
  }

  void Acknowledge(ShardState& t, int primary, int replica) const {
    Member& m = t.member[replica];
    if (bounds_.compares && Includes(m.log, m.goal)) {
      m.log_term = s_.term[primary];
      m.restarted = false;
      m.goal = 0;
    }
    if (m.log_term != t.member[primary].log_term) return;
    t.member[primary].acknowledged[CopyOf(s_, replica)] = m.log;
    t.member[primary].attached |= Bit(CopyOf(s_, replica));
  }

  void Stream(int primary, int replica) const {
    const int copy = CopyOf(s_, replica);
    if (const Log lacks = Minus(s_.member[primary].log, s_.member[replica].log); lacks != 0) {
      ShardState t = s_;
      t.member[replica].log |= Bit(std::countr_zero(lacks));
      Acknowledge(t, primary, replica);
      visit_(t, {"$0 takes a write from $1", replica, primary});
    }
    ShardState t = s_;
    if (bounds_.lease) {
      t.member[primary].promised |= Bit(copy);
      t.member[replica].timer_runs = bounds_.fixed_wait;
      visit_(t, {"$0 promises $1 a lease", replica, primary});
    } else if (IsStale(primary)) {
      // Rounds for reads that would be right anyway only multiply the states.
      t.member[primary].probed |= Bit(copy);
      visit_(t, {"$0 answers the read round of $1", replica, primary});
    }
  }

  void EndPromises(int primary) const {
    for (int copy = 0; copy < 2 * bounds_.members; ++copy) {
      if (!Has(s_.member[primary].promised, copy)) continue;
      ShardState t = s_;
      t.member[primary].promised ^= Bit(copy);
      visit_(t, {"the promise of copy $0 to $1 ends", copy, primary});
    }
  }

  void RunWrite(int primary) const {
    if (s_.writes >= bounds_.writes) return;
    ShardState t = s_;
    t.member[primary].log |= Bit(t.writes++);
    visit_(t, {"$0 runs write $1", primary, t.writes});
  }

  // The part of the primary's log that every awaited copy holds.
  Log Committed(int primary) const {
    const Member& m = s_.member[primary];
    const CopySet others = Minus(m.awaited, Bit(CopyOf(s_, primary)));
    Log in_all = m.log;
    Log in_any = 0;
    for (int copy = 0; copy < 2 * bounds_.members; ++copy) {
      if (!Has(others, copy)) continue;
      in_all &= m.acknowledged[copy];
      in_any |= m.acknowledged[copy];
    }
    return others == 0 || Keeps(kAllCopies) ? in_all : in_any;
  }

  // Replies to writes, and to reads that saw them, leave by the same rule.
  void Reply(int primary) const {
    const bool is_on = RecordOf(s_, primary).phase == Phase::kOn;
    const Log shown = Keeps(kHoldReads) ? Committed(primary) : s_.member[primary].log;
    for (Log log = shown; log != 0; log = WithoutLastWrite(log)) {
      ShardState t = s_;
      std::string_view violation;
      if (IsAsynchronous()) {
        if (is_on && !Includes(s_.handed_over, log)) violation = "write lost in disabling";
      } else if (!IsPrefix(log, s_.told)) {
        t.told = log;
        if (!IsPrefix(s_.told, log)) violation = "write lost";
      }
      if (is_on && bounds_.disable) t.told_on |= log;
      if (violation.empty() && t.told == s_.told && t.told_on == s_.told_on) continue;
      t.member[primary].commit |= log;
      visit_(t, {"$0 tells a client of log $1", primary, log, violation});
    }
  }

  void Read(int primary) const {
    if (!IsStale(primary)) return;
    const Member& m = s_.member[primary];
    const CopySet heard = Bit(CopyOf(s_, primary)) | (bounds_.lease ? m.promised : m.probed);
    if (!Includes(heard, m.awaited) && Keeps(kReadRound)) return;
    visit_(s_, {"$0 answers a read from log $1", primary, m.log,
                IsAsynchronous() ? "read beside an asynchronous primary" : "read misses a write"});
  }

  const ShardBounds& bounds_;
  const ShardState& s_;
  const Visitor<ShardState>& visit_;
};

}  // namespace
}  // namespace shard

std::optional<Safeguard> ShardSafeguardNamed(std::string_view name) {
  const auto* found = std::ranges::find(shard::kShardSafeguardNames, name);
  if (found == shard::kShardSafeguardNames.end()) return std::nullopt;
  return static_cast<Safeguard>(found - shard::kShardSafeguardNames.begin() + 1);
}

bool ShardBounds::Valid() const {
  return std::min({witnesses, spares, outside, writes, wipes}) >= 0 && outside < members &&
         members <= kMaxMembers && nodes() <= kMaxNodes && terms >= 1 && terms <= UINT8_MAX &&
         records >= 1 && records <= kMaxRecords && writes <= kMaxWrites &&
         (compares || !(damage || alters));
}

ShardState ShardModel::Initial() const {
  State state;
  Record& record = state.records[0];
  record.term = 1;
  for (int node = 0; node < bounds_.members - bounds_.outside; ++node) {
    record.in_sync |= shard::Bit(shard::CopyOf(state, node));
  }
  record.committee = shard::Byte(shard::Bit(bounds_.members + bounds_.witnesses) - 1);
  state.record_count = 1;
  state.term.fill(1);
  for (Member& member : state.member) member.log_term = bounds_.compares ? 1 : 0;
  state.member[0].role = Role::kServing;
  state.member[0].awaited = record.in_sync;
  return state;
}

void ShardModel::ForEachStep(const State& state, const Visitor<State>& visit) const {
  shard::ShardSteps(bounds_, state, visit).VisitAll();
}

}  // namespace gossamer::models
