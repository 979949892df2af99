// Breadth-first search of every state of a model.
#ifndef GOSSAMER_TESTS_MODELS_EXPLORER_H_
#define GOSSAMER_TESTS_MODELS_EXPLORER_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace gossamer::models {

// One transition of a model.
struct Step {
  std::string_view text;  // "$0" and "$1" stand for the two numbers.
  int first = 0;
  int second = 0;
  std::string_view violation = {};  // The property that the step breaks; empty if none.
};

template <typename State>
using Visitor = std::function<void(const State& next, const Step& step)>;

struct Outcome {
  size_t states = 0;
  bool complete = true;            // False if the search gave up at its limit of states.
  std::string violation;           // Empty if none was found.
  std::vector<std::string> trace;  // A shortest path to the violation.
};

inline std::string Describe(const Step& step) {
  std::string text(step.text);
  for (const auto& [mark, number] : {std::pair("$0", step.first), std::pair("$1", step.second)}) {
    const size_t at = text.find(mark);
    if (at != std::string::npos) text.replace(at, 2, std::to_string(number));
  }
  return text;
}

template <typename State>
std::string_view BytesOf(const State& state) {
  static_assert(std::has_unique_object_representations_v<State>);
  return {reinterpret_cast<const char*>(&state), sizeof state};
}

// The states that were visited, as 64-bit hashes: a collision can hide a state, but cannot invent a
// violation. Not thread-safe.
class VisitedSet {
 public:
  // Returns whether the state is new.
  template <typename State>
  bool Insert(const State& state) {
    if (size_ * 4 > table_.size() * 3) Grow();
    const bool is_new = Put(table_, HashOf(BytesOf(state)));
    if (is_new) ++size_;
    return is_new;
  }

  template <typename State>
  bool Contains(const State& state) const {
    return table_[Find(table_, HashOf(BytesOf(state)))] != 0;
  }

  size_t size() const { return size_; }

 private:
  // The lowest bit tells a hash from an empty entry.
  static uint64_t HashOf(std::string_view bytes) {
    return std::hash<std::string_view>()(bytes) | 1;
  }

  // The entry that holds `hash`, or the empty one where it belongs.
  static size_t Find(const std::vector<uint64_t>& table, uint64_t hash) {
    const size_t mask = table.size() - 1;
    size_t at = (hash >> 1) & mask;
    while (table[at] != 0 && table[at] != hash) at = (at + 1) & mask;
    return at;
  }

  static bool Put(std::vector<uint64_t>& table, uint64_t hash) {
    return std::exchange(table[Find(table, hash)], hash) == 0;
  }

  void Grow() {
    std::vector<uint64_t> larger(table_.size() * 2);
    for (const uint64_t hash : table_) {
      if (hash != 0) Put(larger, hash);
    }
    table_.swap(larger);
  }

  std::vector<uint64_t> table_ = std::vector<uint64_t>(1024);
  size_t size_ = 0;
};

// How a state was first reached: from which state, and by which of that state's steps.
struct Origin {
  uint32_t state = 0;
  uint32_t step = 0;
};

// Describes the path that ends with `last` by taking its steps again.
template <typename Model>
std::vector<std::string> Trace(const Model& model, const std::deque<Origin>& origins, Origin last) {
  using State = typename Model::State;
  std::vector<uint32_t> path = {last.step};
  for (uint32_t at = last.state; at != 0; at = origins[at].state) path.push_back(origins[at].step);
  std::reverse(path.begin(), path.end());

  std::vector<std::string> trace;
  State state = model.Initial();
  for (const uint32_t wanted : path) {
    const State before = state;
    uint32_t number = 0;
    model.ForEachStep(before, [&](const State& next, const Step& step) {
      if (number++ != wanted) return;
      state = next;
      trace.push_back(Describe(step));
    });
  }
  return trace;
}

// Searches until the first violation, the last state, or more than `max_states` states. A model has
// a type State without padding, `State Initial()`, and a deterministic `ForEachStep(const State&,
// const Visitor<State>&)`. `observe` sees every step, for questions of reachability.
template <typename Model, typename Observer>
Outcome Explore(const Model& model, size_t max_states, Observer observe) {
  using State = typename Model::State;
  VisitedSet visited;
  std::deque<State> queue = {model.Initial()};
  std::deque<Origin> origins(1);
  visited.Insert(queue.front());

  Outcome outcome;
  Origin current;
  const Visitor<State> visit = [&](const State& next, const Step& step) {
    if (!step.violation.empty() && outcome.violation.empty()) {
      outcome.violation = step.violation;
      outcome.trace = Trace(model, origins, current);
    }
    observe(queue.front(), next, step);
    if (visited.Insert(next)) {
      queue.push_back(next);
      origins.push_back(current);
    }
    ++current.step;
  };
  while (!queue.empty() && outcome.violation.empty() && outcome.complete) {
    model.ForEachStep(queue.front(), visit);
    queue.pop_front();
    current = {.state = current.state + 1, .step = 0};
    outcome.complete = visited.size() <= max_states;
  }
  outcome.states = visited.size();
  return outcome;
}

}  // namespace gossamer::models

#endif  // GOSSAMER_TESTS_MODELS_EXPLORER_H_
