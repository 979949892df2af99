// An EventPoll is an epoll instance. Like Linux, it reports files in the order in which they became
// ready, and forgets a file when its last descriptor is closed. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_EVENT_POLL_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_EVENT_POLL_H_

#include <sys/epoll.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "tools/guest/linux/kernel/file.h"

namespace gossamer::guest {

class EventPoll final : public File, private File::Watcher {
 public:
  using File::File;
  ~EventPoll() override;

  // Does what epoll_ctl does.
  int64_t Control(int operation, int fd, File* file, const epoll_event& event);
  // Sets *fds to the descriptors under which the files were added.
  std::vector<epoll_event> TakeEvents(size_t most, std::vector<int>* fds);
  bool Watches(File* file) const { return interests_.contains(file); }
  uint32_t Ready() const override;
  Instant due_at() const override;
  FilePtr Copy(FileCopies* copies) const override;

 private:
  struct Interest {
    epoll_event event;
    int fd = -1;
    bool queued = false;
    bool armed = true;  // see EPOLLONESHOT
  };

  uint32_t EventsOf(File* file) const;
  void OnChanged(File* file) override;
  void OnClosed(File* file) override;

  std::map<File*, Interest> interests_;  // only for lookups, since the order is that of addresses
  std::vector<File*> queue_;             // those that may be ready
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_EVENT_POLL_H_
