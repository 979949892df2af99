#include "tools/guest/linux/host/core_binding.h"

#include <algorithm>
#include <mutex>

namespace gossamer::guest {
namespace {

std::mutex bindings_mutex;
int bindings[CPU_SETSIZE];  // by core

}  // namespace

CoreBinding::CoreBinding() {
  if (sched_getaffinity(0, sizeof allowed_, &allowed_) != 0) return;
  const std::scoped_lock lock(bindings_mutex);
  // The kernel has chosen the present core with other processes in mind.
  core_ = std::max(sched_getcpu(), 0);
  for (int i = 0; i < CPU_SETSIZE; ++i) {
    if (CPU_ISSET(i, &allowed_) && bindings[i] < bindings[core_]) core_ = i;
  }
  ++bindings[core_];
  cpu_set_t one = {};
  CPU_SET(core_, &one);
  sched_setaffinity(0, sizeof one, &one);
}

CoreBinding::~CoreBinding() {
  if (core_ < 0) return;
  sched_setaffinity(0, sizeof allowed_, &allowed_);
  const std::scoped_lock lock(bindings_mutex);
  --bindings[core_];
}

}  // namespace gossamer::guest
