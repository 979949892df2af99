#include "sim/clients/write_history.h"

namespace gossamer::sim {

uint32_t WriteHistory::Add(uint32_t key) {
  writes_.push_back({.key = key});
  survived_.push_back(false);
  return static_cast<uint32_t>(writes_.size() - 1);
}

uint32_t WriteHistory::AddInitial(uint32_t key) {
  if (key >= newest_.size()) newest_.resize(key + 1);
  const uint32_t version = Add(key);
  writes_[version].initial = true;
  return version;
}

void WriteHistory::Run(uint32_t version, uint32_t before, uint32_t node, Instant at) {
  Write& write = writes_[version];
  write.before = before;
  write.depth = writes_[before].depth + 1;
  write.node = node;
  write.run_at = at;
}

void WriteHistory::Acknowledge(uint32_t version, Instant at) {
  Write& write = writes_[version];
  write.acknowledged_at = at;
  uint32_t& newest = newest_[write.key];
  if (newest == 0 || IsOlder(newest, version)) newest = version;
}

void WriteHistory::Survive(uint32_t version) {
  for (; !survived_[version]; version = writes_[version].before) survived_[version] = true;
}

}  // namespace gossamer::sim
