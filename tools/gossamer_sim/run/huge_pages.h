// HugePages moves the memory of large runs into huge pages.
//
// Each event of a large cluster touches dozens of pages all over the heap, so with small pages much
// of the time goes into address translation. The settings of glibc's allocator cannot do this,
// because it grows its heaps in steps far below a huge page. Thread safety: none; other threads may
// use the memory meanwhile. Errors: none. Before Linux 6.1, or where huge pages are turned off or
// scarce, the pages stay as they are.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_HUGE_PAGES_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_HUGE_PAGES_H_

#include <cstddef>

namespace gossamer::tool {

class HugePages {
 public:
  // To be called several times a second. It acts whenever the process has grown noticeably.
  void Update();

 private:
  size_t handled_bytes_ = 0;  // the resident size at the last action, or the least since then
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_HUGE_PAGES_H_
