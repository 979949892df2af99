// A ValueEncoder writes a frozen value a few kilobytes at a time. A format describes the value as a
// sequence of tasks, each of which appends a little to the output. Thread safety: that of the
// keyspace.
#ifndef GOSSAMER_CORE_PERSISTENCE_VALUE_ENCODER_H_
#define GOSSAMER_CORE_PERSISTENCE_VALUE_ENCODER_H_

#include <algorithm>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "core/keyspace/frozen_values.h"

namespace gossamer {

class ValueEncoder {
 public:
  // Returns whether it has to be called again.
  using Task = std::function<bool(std::string* out)>;

  // `value` is what the tasks read; it lives as long as they do.
  explicit ValueEncoder(std::unique_ptr<FrozenValue> value = nullptr) : value_(std::move(value)) {}

  template <class View>
  View& view() {
    return static_cast<View&>(*value_);
  }

  void Repeat(Task task) { tasks_.push_back(std::move(task)); }
  // Adds a task that calls write(out).
  template <class Write>
  void Once(Write write) {
    Repeat([write = std::move(write)](std::string* out) {
      write(out);
      return false;
    });
  }
  // Adds a task that calls write(item, out) for each item. The items outlive the task.
  template <class Items, class Write>
  void ForEach(const Items& items, Write write) {
    Repeat([&items, write = std::move(write), next = size_t{0}](std::string* out) mutable {
      constexpr size_t kAtOnce = 64;
      const size_t end = std::min(next + kAtOnce, items.size());
      for (; next < end; ++next) write(items[next], out);
      return next < items.size();
    });
  }

  // Runs tasks for about 100 µs. Returns false when the value is complete.
  bool Step(std::string* out) {
    constexpr size_t kStepBytes = size_t{8} << 10;
    for (const size_t end = out->size() + kStepBytes; !tasks_.empty() && out->size() < end;) {
      const size_t before = out->size();
      if (!tasks_.front()(out)) {
        tasks_.pop_front();
      } else if (out->size() == before) {
        // A task can work without output.
        break;
      }
    }
    return !tasks_.empty();
  }

 private:
  std::unique_ptr<FrozenValue> value_;
  std::deque<Task> tasks_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_VALUE_ENCODER_H_
