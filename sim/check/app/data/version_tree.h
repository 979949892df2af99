// A VersionTree has the versions of an application's keys. A write adds one on top of its key's
// current version, and a reading moves the key to another one. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_APP_DATA_VERSION_TREE_H_
#define GOSSAMER_SIM_CHECK_APP_DATA_VERSION_TREE_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/check/data/application_writes.h"

namespace gossamer::sim::app {

class VersionTree {
 public:
  using Trace = judge::ApplicationWrite::Trace;

  // Of every key, before its first write.
  static constexpr uint32_t kAbsent = 0;
  static constexpr uint32_t kNoWrite = UINT32_MAX;

  struct Version {
    uint32_t write = kNoWrite;
    uint32_t key = 0;
    uint32_t before = kAbsent;  // is lower
    Trace trace = Trace::kPresent;
    judge::Observation missed = {};  // with kMissing
  };

  explicit VersionTree(size_t keys) : current_(keys, kAbsent) {}

  uint32_t current(uint32_t key) const { return current_[key]; }
  const std::vector<Version>& versions() const { return versions_; }

  void Add(uint32_t key, uint32_t write) {
    versions_.push_back({write, key, current_[key]});
    current_[key] = static_cast<uint32_t>(versions_.size() - 1);
  }

  // A node had that version of the key, so it lacks the others that the key had.
  void MoveTo(uint32_t key, uint32_t version, judge::Observation seen) {
    for (uint32_t from = current_[key], to = version; from != to;) {
      const bool leaves = from > to;
      Version& one = versions_[leaves ? from : to];
      one.trace = leaves ? Trace::kMissing : Trace::kPresent;
      one.missed = seen;
      (leaves ? from : to) = one.before;
    }
    current_[key] = version;
  }

  // The key's value says nothing about its earlier writes any more. They get that trace.
  void Detach(uint32_t key, Trace trace) {
    for (uint32_t one = current_[key]; one != kAbsent; one = versions_[one].before)
      versions_[one].trace = trace;
    current_[key] = kAbsent;
    Add(key, kNoWrite);
  }

 private:
  std::vector<Version> versions_ = {Version()};
  std::vector<uint32_t> current_;  // by key
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_DATA_VERSION_TREE_H_
