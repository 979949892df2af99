// A DiskHistory lists the data sets that the processes of one machine have had, and how many of
// them its files have promised to keep. A restart has to load one of them, and none before the
// promise. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_DISK_HISTORY_H_
#define GOSSAMER_SIM_CHECK_NODES_DISK_HISTORY_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/enum_names.h"
#include "sim/clients/traffic/values.h"

namespace gossamer::sim::traffic {

// One change of a node's data, as its files and its replication stream get it.
struct Step {
  std::shared_ptr<const DataSet> after;
  // Empty if it is one command or transaction there. Otherwise, as with the removals of expired
  // keys, this says for each key whether the step has touched it.
  std::vector<bool> touched = {};
};

// Returns a key in which `data` differs from `before`, unless they are the same but for what has
// expired by `now`, or `data` is a part of the way to `next`, which may be null.
std::optional<uint32_t> FindDifference(const Values& values, const DataSet& data,
                                       const DataSet& before, const Step* next, Expiry now);

class DiskHistory {
 public:
  // What has to survive a restart.
  enum class Promise : uint8_t {
    kSaved,    // in the RDB file
    kWritten,  // in the append-only file, unless the machine loses power
    kSynced,   // in the append-only file
  };
  static constexpr size_t kPromises = kCount<Promise>;

  // Begins with an empty data set.
  explicit DiskHistory(size_t keys);

  void Add(Step step) { steps_.push_back(std::move(step)); }
  // Returns the number of the latest step.
  size_t last() const { return steps_.size() - 1; }
  const DataSet& at(size_t step) const { return *steps_[step].after; }
  // `why` names the reply or the status that says so.
  void Promised(Promise promise, size_t step, const std::string& why);
  void LosePower() { of(Promise::kWritten) = of(Promise::kSynced); }
  void Erase() {
    floors_ = {};
    ++generation_;
  }
  // The files may now have any data set of `source`, which can be this object.
  void Restore(const DiskHistory& source) {
    floors_ = {};
    if (&source != this) steps_.insert(steps_.end(), source.steps_.begin(), source.steps_.end());
  }
  // Counts the calls of Erase. Each begins a node with a new ID.
  uint32_t generation() const { return generation_; }

  // Returns what is wrong with data from files that have to keep the promise, or an empty text.
  std::string Check(const Values& values, const DataSet& loaded, Promise promise, Expiry now) const;

 private:
  struct Floor {
    size_t step = 0;
    std::string why;
  };

  Floor& of(Promise promise) { return floors_[static_cast<size_t>(promise)]; }

  uint32_t generation_ = 0;
  std::vector<Step> steps_;
  std::array<Floor, kPromises> floors_;  // by Promise
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_DISK_HISTORY_H_
