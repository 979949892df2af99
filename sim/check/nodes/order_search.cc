#include "sim/check/nodes/order_search.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace gossamer::sim::traffic {
namespace {

// For one reply. Only commands that a fault has held up come near it.
constexpr size_t kMostStates = 500;

}  // namespace

// A command without a reply matters on another node only after a failover or a migration, which
// comes before or after it.
void OrderSearch::Begin(const ClientStep* step) {
  const auto same_node = [step](const ClientStep* other) {
    return other->operation->node == step->operation->node;
  };
  if (step->answered()) {
    Pending& added = pending_.emplace_back(Pending{step});
    for (const ClientStep* other : unanswered_) {
      if (same_node(other)) added.hidden |= other->keys;
    }
    return;
  }
  unanswered_.push_back(step);
  for (Pending& other : pending_) {
    if (same_node(other.step)) other.hidden |= step->keys;
  }
  ForgetEverywhere(step->keys);
}

void OrderSearch::ForgetEverywhere(KeySet keys) {
  for (State state : std::exchange(states_, {})) {
    Forget(keys, &state.keys);
    states_.insert(std::move(state));
  }
}

// A step in progress may have taken effect before one that has ended, so it shows nothing.
void OrderSearch::StartOver() {
  states_ = {State()};
  ForgetEverywhere(KeySet().set());
  for (Pending& one : pending_) one.hidden.set();
}

bool OrderSearch::IsNext(const Pending& candidate, const State& state) const {
  const auto first = std::ranges::find_if(pending_, [&](const Pending& one) {
    return one.step->operation->connection == candidate.step->operation->connection &&
           !state.done.contains(one.step->operation->number);
  });
  return first != pending_.end() && &*first == &candidate;
}

std::vector<OrderSearch::State> OrderSearch::Successors(const State& state, const ClientStep* due,
                                                        Result* result) {
  std::vector<State> all;
  for (const Pending& one : pending_) {
    if (!IsNext(one, state)) continue;
    StepReplay::Outcome outcome = replay_.Run(*one.step, state.keys, one.hidden);
    if (!outcome.mismatch.empty()) {
      if (one.step == due && result->mismatch.empty())
        *result = {Fit::kNo, std::move(outcome.mismatch), outcome.key};
      continue;
    }
    if (outcome.judged) judged_.insert(one.step->operation->number);
    State next{outcome.keys, state.done};
    next.done.insert(one.step->operation->number);
    // A read that fits now rules out nothing, so no later place for it is better.
    if (!one.step->writes && next.keys == state.keys) return {std::move(next)};
    all.push_back(std::move(next));
  }
  return all;
}

OrderSearch::Result OrderSearch::End(const ClientStep* step) {
  if (!step->answered()) {
    std::erase(unanswered_, step);
    ForgetEverywhere(step->keys);
    return {Fit::kUnknownValues};
  }
  const size_t number = step->operation->number;
  Result result{Fit::kNo};
  std::set<State> seen = std::exchange(states_, {});
  std::vector<State> open(seen.begin(), seen.end());
  while (!open.empty() && seen.size() <= kMostStates) {
    State state = std::move(open.back());
    open.pop_back();
    if (state.done.erase(number) > 0) {
      states_.insert(std::move(state));
      continue;
    }
    for (State& next : Successors(state, step, &result)) {
      if (seen.insert(next).second) open.push_back(std::move(next));
    }
  }
  std::erase_if(pending_, [step](const Pending& one) { return one.step == step; });
  const bool judged = judged_.erase(number) > 0;
  if (open.empty() && !states_.empty()) return {judged ? Fit::kYes : Fit::kUnknownValues};
  StartOver();
  return open.empty() ? result : Result{Fit::kTooManyOrders};
}

KeySet OrderSearch::PersistentKeys() const {
  KeySet keys;
  for (size_t i = 0; i < kKeysPerTag; ++i) {
    keys[i] = std::ranges::all_of(states_,
                                  [&](const State& one) { return replay_.Persists(one.keys[i]); });
  }
  for (const Pending& one : pending_) {
    if (one.step->writes) keys &= ~one.step->keys;
  }
  for (const ClientStep* one : unanswered_) keys &= ~one->keys;
  return keys;
}

}  // namespace gossamer::sim::traffic
