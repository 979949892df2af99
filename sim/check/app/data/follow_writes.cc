#include "sim/check/app/data/follow_writes.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/check/app/data/repeated_writes.h"
#include "sim/check/app/data/replay_keys.h"
#include "sim/check/app/data/version_tree.h"
#include "sim/check/data/run_log.h"

namespace gossamer::sim::app {
namespace {

using Trace = judge::ApplicationWrite::Trace;

// A key that alternates between two primaries returns to a version within a few readings.
constexpr size_t kSearchedReadings = 4;
// A large key is compared only after its last writes before a reading, up to so many elements.
constexpr size_t kMaxComparedElements = 5'000'000;

// A reading that differs from the replay.
struct Surprise {
  size_t reading = 0;
  uint64_t changes = 0;  // of its key by then
  Fingerprint value;
  std::optional<uint32_t> version = std::nullopt;  // the latest one with that value
};
using Surprises = std::vector<std::vector<Surprise>>;  // by key, then by order

class Replay {
 public:
  // `expected` are the surprises of an earlier replay, whose versions this one looks for.
  Replay(const WriteLog& log, const std::vector<uint32_t>& order, Surprises expected)
      : log_(log), surprises_(std::move(expected)), keys_(log.keys.size()), tree_(keys_.size()) {
    surprises_.resize(keys_.size());
    size_t next = 0;
    for (const uint32_t write : order) {
      for (; next < log.readings.size() && log.readings[next].order < log.executions[write].order;)
        Compare(next++);
      Run(write);
    }
    EndWaits(UINT64_MAX);
    while (next < log.readings.size()) Compare(next++);
  }

  const Surprises& surprises() const { return surprises_; }

  // Returns by execution what its versions show, and nothing for one that has changed no key.
  std::vector<std::optional<VersionTree::Version>> Traces() const {
    // One key is enough to show a loss, or else that the write was kept.
    constexpr Trace kByWeight[] = {Trace::kMissing, Trace::kPresent, Trace::kNotFollowed};
    const auto rank = [&](Trace trace) { return std::ranges::find(kByWeight, trace); };
    std::vector<std::optional<VersionTree::Version>> traces(log_.executions.size());
    for (VersionTree::Version one : tree_.versions()) {
      if (one.write == VersionTree::kNoWrite) continue;
      if (one.trace == Trace::kPresent && !keys_[one.key].is_final) one.trace = Trace::kNotFollowed;
      std::optional<VersionTree::Version>& known = traces[one.write];
      if (!known || rank(one.trace) < rank(known->trace)) known = one;
    }
    for (const uint32_t write : not_followed_) {
      if (!traces[write] || traces[write]->trace != Trace::kMissing)
        traces[write] = {.write = write, .trace = Trace::kNotFollowed};
    }
    return traces;
  }

 private:
  struct KeyState {
    std::optional<Tenure> holder;
    uint64_t read_order = 0;  // of its last reading
    uint64_t changes = 0;
    size_t next_surprise = 0;
    bool is_guessed = false;  // since then, it has changed its holder without a reading
    bool is_final = false;
  };
  struct SlotState {
    uint64_t diverged_order = 0;  // the last moment at which the replay may have gone wrong
    // A script has changed a key that no command names, so that no reading repairs it.
    bool has_hidden_keys = false;
    uint64_t hidden_loss_order = UINT64_MAX;
    std::optional<Tenure> unconfirmed;  // in which the last write has got no reply
  };

  void Run(uint32_t write) {
    const Execution& execution = log_.executions[write];
    EndWaits(execution.order);
    const ReplayKeys::Result result = values_.Run(execution, log_.keys);
    if (execution.waits_until_order == 0 || !result.is_empty || result.agrees) {
      Note(write, result);
      return Serve(result.changed);
    }
    waiting_.emplace(execution.waits_until_order, write);
    for (const uint32_t key : execution.keys) blocked_[log_.keys[key]].push_back(write);
  }

  // Runs the blocking commands that wait for these keys, the oldest first.
  void Serve(std::set<DatabaseKey> changed) {
    while (!changed.empty()) {
      const auto queue = blocked_.find(changed.extract(changed.begin()).value());
      if (queue == blocked_.end()) continue;
      std::erase_if(queue->second, [&](uint32_t write) {
        const Execution& execution = log_.executions[write];
        if (!waiting_.contains(execution.waits_until_order)) return true;
        if (!values_.Has(queue->first)) return false;
        ReplayKeys::Result result = values_.Run(execution, log_.keys);
        if (result.is_empty) return false;
        waiting_.erase(execution.waits_until_order);
        Note(write, result);
        changed.merge(result.changed);
        return true;
      });
    }
  }

  // Gives up the blocking commands that a node has served before that moment.
  void EndWaits(uint64_t order) {
    for (; !waiting_.empty() && waiting_.begin()->first < order; waiting_.erase(waiting_.begin()))
      Note(waiting_.begin()->second, {});
  }

  void Note(uint32_t write, const ReplayKeys::Result& result) {
    const Execution& execution = log_.executions[write];
    bool is_followed = result.agrees;
    if (execution.slot != kSlots) {
      SlotState& slot = slots_[execution.slot];
      // If the node has gone on, it may have dropped a command together with its connection.
      if (!result.agrees || slot.unconfirmed == execution.tenure)
        slot.diverged_order =
            std::max({slot.diverged_order, execution.order, execution.waits_until_order});
      slot.unconfirmed.reset();
      if (execution.state == Execution::State::kNoReply) slot.unconfirmed = execution.tenure;
    }
    bool has_version = result.changed.empty();
    for (const DatabaseKey& name : result.changed) {
      const auto key = log_.key_numbers.find(name);
      has_version = has_version || key != log_.key_numbers.end();
      if (key != log_.key_numbers.end()) {
        AddVersion(key->second, write);
      } else {
        slots_[log_.SlotOf(name.name)].has_hidden_keys = true;
      }
    }
    is_followed = is_followed && has_version;
    // Commands that load code name no key either.
    if (!is_followed && execution.name.find('|') == std::string_view::npos)
      not_followed_.push_back(write);
  }

  void AddVersion(uint32_t key, uint32_t write) {
    KeyState& state = keys_[key];
    const Tenure tenure = log_.executions[write].tenure;
    if (std::exchange(state.holder, tenure).value_or(tenure) != tenure) {
      tree_.Detach(key, Trace::kNotFollowed);
      state.is_guessed = true;
    }
    tree_.Add(key, write);
    ++state.changes;
    if (!state.is_guessed) Search(key);
  }

  // Notes which of the coming readings the key's current version would explain.
  void Search(uint32_t key) {
    std::vector<Surprise>& all = surprises_[key];
    const size_t first = keys_[key].next_surprise;
    for (size_t i = first; i < std::min(first + kSearchedReadings, all.size()); ++i) {
      Surprise& one = all[i];
      if ((one.changes - keys_[key].changes) * one.value.size <= kMaxComparedElements &&
          values_.Matches(log_.keys[key], one.value, log_.readings[one.reading].wall))
        one.version = tree_.current(key);
    }
  }

  bool IsReliable(const KeyReading& reading) const {
    const SlotState& slot = slots_[log_.SlotOf(log_.keys[reading.key].name)];
    return slot.diverged_order <= keys_[reading.key].read_order &&
           reading.order <= slot.hidden_loss_order;
  }

  void Compare(size_t index) {
    const KeyReading& reading = log_.readings[index];
    EndWaits(reading.order);
    const DatabaseKey& name = log_.keys[reading.key];
    KeyState& state = keys_[reading.key];
    if (state.is_final) return;
    const Fingerprint expected = values_.FingerprintOf(name, reading.wall);
    const std::optional<Fingerprint> found = values_.Put(name, reading.value, reading.wall);
    SlotState& slot = slots_[log_.SlotOf(name.name)];
    const bool is_expected = found && AreSame(expected, *found, reading.wall);
    if (!is_expected) {
      Explain(index, found);
      if (slot.has_hidden_keys)
        slot.hidden_loss_order = std::min(slot.hidden_loss_order, reading.order);
    }
    if (!found) slot.diverged_order = reading.order + 1;
    if (found && !found->exists()) tree_.Detach(reading.key, Trace::kSuperseded);
    state.holder = reading.tenure;
    state.read_order = reading.order;
    state.is_guessed = false;
    state.is_final = reading.is_final;
    if (found) Search(reading.key);
  }

  // Moves the key to the version that an unexpected reading has found.
  void Explain(size_t index, const std::optional<Fingerprint>& found) {
    const KeyReading& reading = log_.readings[index];
    KeyState& state = keys_[reading.key];
    std::vector<Surprise>& all = surprises_[reading.key];
    if (found && state.next_surprise == all.size()) {
      all.push_back({index, state.changes, *found});
      if (!found->exists()) all.back().version = VersionTree::kAbsent;
    }
    const std::optional<uint32_t> version =
        found ? all[state.next_surprise++].version : std::nullopt;
    if (!version || !IsReliable(reading)) return tree_.Detach(reading.key, Trace::kNotFollowed);
    tree_.MoveTo(reading.key, *version, {reading.tenure.node, reading.at});
  }

  const WriteLog& log_;
  Surprises surprises_;
  std::vector<KeyState> keys_;
  std::vector<SlotState> slots_ = std::vector<SlotState>(kSlots);
  VersionTree tree_;
  ReplayKeys values_;
  std::vector<uint32_t> not_followed_;
  // The blocking commands that have found nothing yet: by waits_until_order, and by key.
  std::map<uint64_t, uint32_t> waiting_;
  std::map<DatabaseKey, std::vector<uint32_t>> blocked_;
};

std::vector<std::optional<VersionTree::Version>> TracesOf(const WriteLog& log,
                                                          const std::vector<uint32_t>& order) {
  std::optional<Replay> replay(std::in_place, log, order, Surprises());
  Surprises surprises = replay->surprises();
  if (!std::ranges::all_of(surprises, &Surprises::value_type::empty))
    replay.emplace(log, order, std::move(surprises));
  return replay->Traces();
}

}  // namespace

FollowedWrites FollowWrites(const WriteLog& log, Instant end) {
  std::vector<uint32_t> order;
  for (uint32_t i = 0; i < log.executions.size(); ++i) {
    if (log.executions[i].state != Execution::State::kNotRun) order.push_back(i);
  }
  if (order.empty()) return {};
  std::ranges::sort(order, {}, [&log](uint32_t i) { return log.executions[i].order; });
  const std::vector<std::optional<VersionTree::Version>> traces = TracesOf(log, order);
  std::ranges::stable_sort(order, {}, [&log](uint32_t i) { return log.executions[i].run_at; });
  FollowedWrites followed;
  std::vector<AppliedWrite> applied;
  for (const uint32_t index : order) {
    const Execution& execution = log.executions[index];
    if (!traces[index] || execution.run_at > end) continue;
    const Trace trace = traces[index]->trace;
    applied.push_back({&execution, trace});
    if (execution.acknowledged_at > end || execution.awaits_copies) continue;
    const Slot slot = execution.slot == kSlots ? 0 : execution.slot;
    const judge::Observation last = log.final_servers[slot];
    judge::ApplicationWrite& write = followed.acknowledged.emplace_back();
    write.write = {.key = judge::kAllKeys,
                   .depth = 1,
                   .node = execution.tenure.node,
                   .run_at = execution.run_at,
                   .acknowledged_at = execution.acknowledged_at,
                   .slot = slot};
    write.key = execution.slot == kSlots ? "" : log.keys[execution.keys.front()].name;
    write.trace =
        trace == Trace::kNotFollowed && last.node == judge::kNoNode ? Trace::kUnread : trace;
    write.seen = trace == Trace::kMissing ? traces[index]->missed : last;
    write.served_at_end = last.node != judge::kNoNode && last.at <= log.final_read_at;
  }
  followed.repeated = FindRepeatedWrites(log, applied, end);
  return followed;
}

}  // namespace gossamer::sim::app
