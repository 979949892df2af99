#include "tests/core/sync/random_shard.h"

#include <algorithm>
#include <bitset>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "core/sync/participant.h"

namespace gossamer::sync_replication {
namespace {

constexpr size_t kMaxWrites = 512;
using Writes = std::bitset<kMaxWrites>;

std::string NameOf(size_t node) { return std::string(1, static_cast<char>('a' + node)); }
size_t NumberOf(const std::string& name) { return static_cast<size_t>(name[0] - 'a'); }

struct Reply {
  Writes shows;
  Writes must_show;  // what clients had seen when the request began
  int64_t offset = 0;
  uint64_t round = 0;
};

// A replication link, as the replica has made it.
struct Stream {
  size_t primary = 0;
  uint64_t term = 0;
  uint64_t copy = 0;
};

// A request and then its answer.
struct Exchange {
  Participant::Question question;
  std::optional<Answer> answer = {};
};

struct Files {
  std::vector<Writes> log;  // the data after each write
  LogTerm log_term;
};

struct Node final : Participant::Host, Files {
  explicit Node(Rng* random) : rng(*random) {}
  bool Save(const std::string& text) override {
    if (!disk_fails || rng.Chance(1, 2)) file = text;
    return !disk_fails;
  }
  bool SaveMode(const SavedMode& saved) override {
    mode = saved;
    return true;
  }
  uint64_t Random() override { return rng.Next64(); }
  void Notice(const DataEvent& /*event*/, const std::string& /*text*/) override {}
  void TakeOver(bool /*without_voters*/) override { takes_over = true; }
  Files& files() { return *this; }
  int64_t end() const { return std::ssize(log); }
  Writes data() const { return log.empty() ? Writes() : log.back(); }

  Rng& rng;
  std::string file;
  SavedMode mode;
  bool disk_fails = false;
  Files backup;
  std::unique_ptr<Participant> participant;
  size_t primary = 0;  // by gossip
  uint32_t suspects = 0;
  bool takes_over = false;
  Instant paused_until;
  std::map<size_t, Exchange> exchanges;
  std::optional<Stream> stream;

  uint64_t term = 0;  // that it leads
  std::map<uint64_t, int64_t> acknowledged;
  std::vector<Reply> held;
  uint64_t round = 0;
  std::tuple<uint64_t, uint64_t, bool> last_state;
};

class RandomShard {
 public:
  // With `switches` the shard begins asynchronously, and an operator turns the mode on and off.
  RandomShard(uint64_t seed, const BugSet& bugs, bool switches = false)
      : rng_(seed, "shard"), bugs_(bugs), switches_(switches) {
    members_ = static_cast<size_t>(rng_.Between(2, 4));
    options_.enabled = !switches;
    options_.replica_timeout_ms = rng_.Chance(1, 2) ? 20 : 100;
    options_.min_replicas = rng_.Chance(1, 6) ? 1 : 0;
    options_.witnesses = rng_.Between(1, 3);
    options_.reads = rng_.Chance(1, 3) ? ReadMode::kConfirmed : ReadMode::kLease;
    // Each run has only some kinds of faults, which lets those go deep.
    for (uint32_t& weight : fault_weights_) weight *= static_cast<uint32_t>(rng_.Below(3));
    ++fault_weights_[0];
    fault_odds_ = uint64_t{2} << rng_.Below(4);
    write_odds_ = uint64_t{4} << (2 * rng_.Below(4));
    strike_odds_ = uint64_t{2} << rng_.Below(5);
    longest_tick_us_ = int64_t{1000} << rng_.Below(6);
    const size_t count = members_ + static_cast<size_t>(rng_.Between(1, 3));
    for (size_t i = 0; i < count; ++i) nodes_.emplace_back(&rng_);
    cut_.assign(count, 0);
    for (size_t i = 0; i < count; ++i) Start(i, /*keeps_data=*/false);
  }

  RandomRun Run() {
    for (int tick = 0; tick < 400 && run_.violation.empty(); ++tick) {
      faults_ = tick > 30;
      if (faults_ && rng_.Chance(1, fault_odds_)) InjectFault();
      if (faults_ && switches_ && rng_.Chance(1, 4)) SwitchMode(rng_.Below(members_));
      // What follows a strike has to fit into a read lease.
      Tick(Micros(rng_.Between(100, --quick_ticks_ > 0 ? 1000 : longest_tick_us_)));
    }
    if (run_.violation.empty()) Recover();
    run_.terms = static_cast<int>(leaders_.size());
    return run_;
  }

  RandomRun RunTwoFailovers() {
    const auto pass = [this](int ticks, Duration each) {
      while (ticks-- > 0) Tick(each);
    };
    write_odds_ = UINT32_MAX;
    pass(200, Millis(5));
    // The last member is dropped, and its promise ends.
    cut_[0] = 1U << (members_ - 1);
    pass(200, Millis(5));
    Partition(1);
    for (const size_t successor : {size_t{1}, members_ - 1}) {
      nodes_[successor].suspects = 1;
      Elect(successor, ~1U);
      pass(100, Micros(100));
    }
    return run_;
  }

 private:
  void Fail(const std::string& what) {
    if (run_.violation.empty()) run_.violation = what;
  }
  bool promised() const { return !switches_ || enabled_in_term_ > disabled_in_term_; }
  void BreakPromise(const std::string& what) {
    if (promised()) Fail(what);
  }
  size_t AnyNode() { return rng_.Below(nodes_.size()); }
  bool Reaches(size_t from, size_t to) const {
    return (cut_[from] >> to & 1) == 0 && now_ >= nodes_[to].paused_until;
  }

  void Start(size_t i, bool keeps_data) {
    if (!keeps_data) nodes_[i].files() = {};
    Load(i, /*proven=*/keeps_data);
  }

  void Load(size_t i, bool proven) {
    Node& node = nodes_[i];
    const bool first = node.participant == nullptr;
    node.participant = std::make_unique<Participant>(options_, bugs_, &node);
    Store& store = node.participant->store();
    const absl::Status loaded = node.file.empty() ? absl::OkStatus() : store.Load(node.file);
    if (!loaded.ok())
      Fail("a node cannot read its own file: " + loaded.ToString() + "\n" + node.file);
    // A node whose disk fails at this point does not start.
    node.disk_fails = false;
    node.participant->OnLoaded({.append_only = proven, .mode = node.mode}, now_);
    if (first && i == 0) node.participant->NoteFirstStart();
    node.exchanges.clear();
    node.stream.reset();
    EndTerm(i);
    ShowView(i);
  }

  void ShowView(size_t i) {
    const Node& node = nodes_[i];
    ClusterView view;
    view.myself = NameOf(i);
    view.shard = i < members_ ? "s" : "other" + view.myself;
    view.primary = NameOf(i < members_ ? node.primary : i);
    for (size_t j = 0; j < nodes_.size(); ++j) {
      const bool down = (node.suspects >> j & 1) != 0 && j != i;
      view.nodes.push_back({.id = NameOf(j),
                            .shard = j < members_ ? "s" : "other" + NameOf(j),
                            .suspected = down,
                            .failed = down});
    }
    view.voters = 3;
    view.node_timeout = Millis(200);
    view.owns_slots = i < members_ && node.primary == i;
    node.participant->SetView(std::move(view));
  }

  // ---- Faults ----

  void InjectFault() {
    const size_t i = AnyNode();
    const size_t member = rng_.Below(members_);
    nodes_[i].backup = nodes_[i].files();
    const auto any_nodes = [this] { return static_cast<uint32_t>(rng_.Next64()); };
    switch (rng_.Weighted(fault_weights_)) {
      case 0:
        return Elect(member, rng_.Chance(1, 3) ? UINT32_MAX : any_nodes());
      case 1:
        return Partition(any_nodes());
      case 2:
        cut_[i] = any_nodes();
        return;
      case 3:
        return Partition(0);
      case 4:
        return Start(i, /*keeps_data=*/true);
      case 5:
        // Without the directive, the promise does not cover a member that loses its record.
        if (rng_.Chance(1, 4) && !(switches_ && i < members_)) nodes_[i].file.clear();
        return Start(i, /*keeps_data=*/false);
      case 6:
        nodes_[i].paused_until = now_ + Millis(rng_.Between(10, 300));
        return;
      case 7:
        nodes_[member].suspects = rng_.Chance(1, 3) ? 0 : any_nodes();
        return ShowView(member);
      case 8:
        options_.witnesses = rng_.Between(0, 3);
        return ShowView(member);
      case 9:
        return PassOnRecord(member, i);
      case 11:
        return CrashAllMembers(member);
      default:
        nodes_[i].disk_fails = rng_.Chance(1, 3);
    }
  }

  // One of them loses power, and with it its proof and perhaps its last writes.
  void CrashAllMembers(size_t unproven) {
    if (rng_.Chance(1, 3)) nodes_[unproven].files() = nodes_[unproven].backup;
    for (size_t i = 0; i < members_; ++i) Load(i, /*proven=*/i != unproven);
  }

  // Unlike a query, this request has the record stored.
  void PassOnRecord(size_t from, size_t to) {
    const Record* const record = nodes_[from].participant->record();
    if (record == nullptr) return;
    nodes_[to].participant->OnRequest(
        {.kind = Request::Kind::kSuspect, .shard = "s", .record = *record}, false, now_);
    Step(to);
  }

  // The moments that matter are those at which a record has just changed.
  void StrikeAtChange(size_t i) {
    const Leader* const leader = nodes_[i].participant->leader();
    if (leader == nullptr) return;
    const std::tuple state(leader->record().term, leader->record().version, leader->open());
    if (std::exchange(nodes_[i].last_state, state) == state) return;
    if (!faults_ || !rng_.Chance(1, strike_odds_)) return;
    const size_t rival = (i + 1 + rng_.Below(members_ - 1)) % members_;
    const uint32_t own_side = 1U << i | (rng_.Chance(1, 2) ? 0 : 1U << AnyNode());
    if (rng_.Chance(2, 3)) Partition(own_side);
    nodes_[rival].suspects = rng_.Chance(2, 3) ? own_side : 0;
    quick_ticks_ = rng_.Between(0, 60);
    Elect(rival, rng_.Chance(1, 2) ? ~own_side : ~cut_[rival]);
  }

  void Partition(uint32_t side) {
    for (size_t i = 0; i < nodes_.size(); ++i) cut_[i] = (side >> i & 1) != 0 ? ~side : side;
  }

  void Elect(size_t winner, uint32_t informed) {
    for (size_t i = 0; i < members_; ++i) {
      if (i != winner && (informed >> i & 1) == 0) continue;
      nodes_[i].primary = winner;
      ShowView(i);
      Step(i);
    }
  }

  // ---- Turning the mode on and off ----

  void SwitchMode(size_t i) {
    Participant& participant = *nodes_[i].participant;
    if (!rng_.Chance(1, 16)) {
      participant.Enable({}).IgnoreError();
    } else if (participant.Disable({}).ok()) {
      disabled_in_term_ = std::max(disabled_in_term_, nodes_[i].term);
    }
    Step(i);
  }

  // The promise begins when a record of the phase kOn is confirmed, with what that primary has.
  void WatchMode(size_t i) {
    const Participant& participant = *nodes_[i].participant;
    if (participant.role() == Role::kOff) BreakPromise("a member may serve asynchronously");
    const Leader* const leader = participant.leader();
    if (leader == nullptr || !leader->confirmed() || leader->confirmed()->phase != Phase::kOn)
      return;
    const bool was_promised = promised();
    enabled_in_term_ = std::max(enabled_in_term_, leader->record().term);
    if (was_promised || !promised()) return;
    ++run_.enablings;
    seen_ &= nodes_[i].data();
    leaders_.clear();
    for (Node& node : nodes_) {
      for (Reply& reply : node.held) reply.must_show.reset();
    }
  }

  // ---- Nodes ----

  void Tick(Duration time) {
    now_ = now_ + time;
    for (size_t turns = nodes_.size() * 2; turns > 0; --turns) {
      const size_t i = AnyNode();
      if (now_ < nodes_[i].paused_until) continue;
      if (i < members_) Follow(i);
      Step(i);
      Serve(i);
      StrikeAtChange(i);
      Talk(i);
      if (std::exchange(nodes_[i].takes_over, false)) Elect(i, ~cut_[i]);
    }
  }

  void EndTerm(size_t i) {
    nodes_[i].term = 0;
    nodes_[i].held.clear();
    nodes_[i].acknowledged.clear();
  }

  bool MayAcknowledge(Node& node) {
    Store& store = node.participant->store();
    const bool proven = store.state().proof.durability == Durability::kSynced;
    return (proven && store.PromisesAtMost(Durability::kSynced)) ||
           store.SetProof({Durability::kSynced});
  }

  void Step(size_t i) {
    Node& node = nodes_[i];
    if (i >= members_) return;
    std::vector<ReplicaProgress> replicas;
    for (const auto& [copy, offset] : node.acknowledged) replicas.push_back({copy, offset});
    const bool acknowledges = node.term != 0 && MayAcknowledge(node);
    node.participant->Step({.log_end = node.end(),
                            .own_offset = acknowledges ? node.end() : -1,
                            .streaming = node.stream.has_value(),
                            .replicas = replicas,
                            .log_term = &node.log_term,
                            .last_write_end = node.end(),
                            .streamed_term = node.stream ? node.stream->term : 0},
                           now_);
    // Checking every step would make the test several times slower.
    if (++steps_ % 16 == 0 && run_.broken_invariant.empty()) {
      run_.broken_invariant = node.participant->CheckInvariants();
    }
    const Leader* const leader = node.participant->leader();
    const uint64_t term = leader == nullptr ? 0 : leader->record().term;
    if (term != node.term) EndTerm(i);
    node.term = term;
    if (switches_) WatchMode(i);
    if (node.participant->has_caught_up())
      node.log_term = {"s", node.stream->term, NameOf(node.primary)};
    if (leader == nullptr) return CopyBestLog(i);
    node.log_term = {"s", term, NameOf(i)};
    if (leaders_.try_emplace(term, i).first->second != i)
      BreakPromise("two nodes have won one term");
    if (!leader->confirmed() || term < serving_term_) return;
    if (node.participant->role() != Role::kServing) term_began_ = now_;
    if (std::exchange(serving_term_, term) == term) return;
    term_began_ = now_;
    if ((seen_ & ~node.data()).any()) {
      BreakPromise("a record is confirmed for a primary that lacks a committed write");
    }
  }

  void CopyBestLog(size_t i) {
    const LogCopy* const copy = nodes_[i].participant->log_copy();
    if (copy == nullptr || !Reaches(NumberOf(copy->source), i) || !rng_.Chance(1, 4)) return;
    Node& from = nodes_[NumberOf(copy->source)];
    if (from.log_term.term != copy->position.term || from.end() < copy->position.offset) return;
    nodes_[i].files() = from.files();
    ++run_.copied_logs;
  }

  void Follow(size_t i) {
    Node& node = nodes_[i];
    Node& primary = nodes_[node.primary];
    const std::optional<uint64_t> term = node.participant->term_to_follow();
    const uint64_t copy = node.participant->store().state().copy;
    // A node that has restarted with a record but no copy ID gets one in its first step.
    const bool up =
        copy != 0 && term == primary.term && Reaches(i, node.primary) && Reaches(node.primary, i);
    const std::optional<Stream>& old = node.stream;
    if (old && (!up || old->primary != node.primary || old->term != *term || old->copy != copy)) {
      // The primary does not always notice.
      if (rng_.Chance(1, 2)) nodes_[old->primary].acknowledged.erase(old->copy);
      node.stream.reset();
    }
    if (!up || !MayAcknowledge(node)) return;
    if (!node.stream) {
      const auto [own, other] = std::ranges::mismatch(node.log, primary.log);
      if (own != node.log.end()) node.files() = primary.files();
      node.stream = Stream{node.primary, *term, copy};
    }
    for (int64_t more = rng_.Between(0, 3); more > 0 && node.end() < primary.end(); --more) {
      node.log.push_back(primary.log[node.log.size()]);
    }
    if (rng_.Chance(2, 3) && node.log_term.term == *term) primary.acknowledged[copy] = node.end();
  }

  void Serve(size_t i) {
    Node& node = nodes_[i];
    if (i >= members_ || node.participant->role() != Role::kServing) return;
    const Leader& leader = *node.participant->leader();
    // A primary that has uncommitted writes answers no reads, so new ones write most.
    const uint64_t odds =
        node.term == serving_term_ && now_ < term_began_ + Millis(50) ? 2 : write_odds_;
    const bool writes = rng_.Chance(1, odds) && writes_ < kMaxWrites && leader.HasMinReplicas();
    if (writes) node.log.push_back(node.data().set(writes_++));
    if (writes || node.held.size() < 8) {
      node.held.push_back({node.data(), seen_, node.end(), writes ? 0 : ++node.round});
      node.participant->BeginRound(node.round);
    }
    const Leader::ReadProof proof = leader.read_proof();
    std::erase_if(node.held, [&](const Reply& reply) {
      const bool current = reply.round <= proof.round || now_ < proof.lease_end;
      if (!current || reply.offset > leader.committed()) return false;
      if ((reply.must_show & ~reply.shows).any()) {
        BreakPromise("a reply lacks a write that a client has seen");
      }
      seen_ |= reply.shows;
      ++run_.replies;
      return true;
    });
  }

  // Moves each of the node's exchanges on by at most one step.
  void Talk(size_t i) {
    Node& node = nodes_[i];
    for (const std::string& name : std::vector(node.participant->contacts())) {
      if (node.exchanges.contains(NumberOf(name))) continue;
      if (auto question = node.participant->Ask(name, now_)) {
        node.exchanges[NumberOf(name)] = {*std::move(question)};
      }
    }
    for (auto at = node.exchanges.begin(); at != node.exchanges.end();) {
      at = Carry(i, at->first, &at->second) ? node.exchanges.erase(at) : std::next(at);
    }
  }

  // Returns whether the exchange has ended.
  bool Carry(size_t from, size_t to, Exchange* exchange) {
    Participant& sender = *nodes_[from].participant;
    if (rng_.Chance(1, 3)) return false;
    if (!(exchange->answer ? Reaches(to, from) : Reaches(from, to))) {
      const bool lost = rng_.Chance(1, 16);
      if (lost) sender.OnUnreachable(NameOf(to));
      return lost;
    }
    if (!exchange->answer) {
      exchange->answer = nodes_[to].participant->OnRequest(exchange->question.request, false, now_);
      Step(to);
      return false;
    }
    sender.OnAnswer(NameOf(to), exchange->question, *exchange->answer);
    Step(from);
    return true;
  }

  // ---- Progress ----

  bool CanRecover() const {
    const auto state = [this](const Holder& one) -> const StoredState& {
      return nodes_[NumberOf(one.node)].participant->store().state();
    };
    const Record* newest = nullptr;
    for (size_t i = 0; i < nodes_.size(); ++i) {
      const Entry* const entry = nodes_[i].participant->store().Find("s");
      if (entry == nullptr) continue;
      // No member asks a witness that has no seat.
      const bool asked =
          i < members_ || std::ranges::count(entry->record.seats, NameOf(i), &Holder::node) != 0;
      if (asked && (newest == nullptr || IsNewer(entry->record, *newest))) newest = &entry->record;
    }
    if (!IsInForce(newest)) return switches_;
    return IsMajority(newest->seats,
                      [&](const Holder& one) { return state(one).seat == one.id; }) &&
           std::ranges::any_of(newest->copies,
                               [&](const Holder& one) { return state(one).copy == one.id; });
  }

  bool IsWhole() const {
    const Participant& primary = *nodes_[nodes_[0].primary].participant;
    const Status status = primary.status();
    if (status.role != Role::kServing || !status.confirmed) return false;
    // Too few nodes may be wanted for a committee of three.
    const bool small = members_ + static_cast<size_t>(options_.witnesses) < 3;
    return status.record->copies.size() == members_ && (small || status.missing.empty());
  }

  // As the manual says: the other members are stopped meanwhile.
  bool AcceptLoss(size_t chosen) {
    for (size_t i = 0; i < members_; ++i) {
      if (i == chosen) continue;
      Start(i, /*keeps_data=*/true);
      nodes_[i].paused_until = now_ + Millis(300);
      nodes_[chosen].participant->OnUnreachable(NameOf(i));
    }
    Node& node = nodes_[chosen];
    node.suspects = (1U << members_) - 1;
    ShowView(chosen);
    node.suspects = 0;
    if (!node.participant->AcceptLoss({}).ok()) return false;
    ++run_.accepted_losses;
    seen_ &= node.data();
    EndTerm(chosen);
    Elect(chosen, UINT32_MAX);
    return true;
  }

  void Recover() {
    faults_ = false;
    Partition(0);
    for (Node& node : nodes_) {
      node.suspects = 0;
      node.disk_fails = false;
    }
    Elect(rng_.Below(members_), UINT32_MAX);
    write_odds_ = 4;
    const size_t next_write = writes_;
    int last_command = 0;
    // A witness without a seat that was silent is tried again after a minute.
    for (int tick = 1; tick <= 8000 && run_.violation.empty(); ++tick) {
      const bool commits = promised() && (seen_ >> next_write).any();
      if (!commits && tick > last_command + 1500) break;
      if (writes_ == kMaxWrites) return;
      if (tick % 500 == 0 && !CanRecover() && AcceptLoss(rng_.Below(members_))) last_command = tick;
      for (size_t i = 0; tick % 10 == 0 && i < members_; ++i) {
        ShowView(i);
        if (switches_) nodes_[i].participant->Enable({}).IgnoreError();
      }
      Tick(Millis(10));
      if (!commits) continue;
      // The writes have to last until the shard is whole, and a round trip takes several ticks.
      write_odds_ = 256;
      options_.replica_timeout_ms = 200;
      run_.recovered = IsWhole() && CanRecover();
      if (run_.recovered) return;
    }
    std::string what = "the shard does not recover";
    for (const Node& node : nodes_) {
      what += "\nfollows " + NameOf(node.primary) + "; " + node.participant->status().missing +
              "\n" + node.file;
    }
    Fail(what);
  }

  Rng rng_;
  const BugSet& bugs_;
  const bool switches_;
  // The highest terms in which the phase kOn was confirmed, and in which DISABLE was accepted.
  uint64_t enabled_in_term_ = 0;
  uint64_t disabled_in_term_ = 0;
  Options options_;
  size_t members_ = 0;
  std::vector<uint32_t> fault_weights_ = {4, 3, 2, 2, 3, 1, 1, 3, 1, 6, 1, 1};
  uint64_t fault_odds_ = 1;
  uint64_t write_odds_ = 1;
  uint64_t strike_odds_ = 1;
  int64_t longest_tick_us_ = 0;
  int64_t quick_ticks_ = 0;
  bool faults_ = false;
  std::deque<Node> nodes_;
  std::vector<uint32_t> cut_;  // by sender, the nodes that it does not reach
  Instant now_ = Instant{} + Seconds(1);
  size_t writes_ = 0;
  Writes seen_;
  std::map<uint64_t, size_t> leaders_;  // by term
  uint64_t serving_term_ = 0;           // the highest with a confirmed record
  Instant term_began_;
  RandomRun run_;
  uint64_t steps_ = 0;
};

}  // namespace

RandomRun RunRandomShard(uint64_t seed, const BugSet& bugs) {
  return RandomShard(seed, bugs).Run();
}

RandomRun RunSwitchingShard(uint64_t seed, const BugSet& bugs) {
  return RandomShard(seed, bugs, /*switches=*/true).Run();
}

RandomRun RunTwoFailovers(uint64_t seed, const BugSet& bugs) {
  return RandomShard(seed, bugs).RunTwoFailovers();
}

}  // namespace gossamer::sync_replication
