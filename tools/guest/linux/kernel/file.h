// A File is an open file description of a guest: what its descriptors refer to, also after dup and
// fork. It is closed when the last of them is. Thread safety: none.
//
// Errors: results follow Linux, with a negative errno for an error. -EAGAIN means that the call
// would block; whether it does is up to the caller.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_FILE_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_FILE_H_

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"

namespace gossamer::guest {

class FileCopies;

class File {
 public:
  class Watcher {
   public:
    virtual void OnChanged(File* file) = 0;
    virtual void OnClosed(File* file) = 0;

   protected:
    ~Watcher() = default;
  };
  // Lets the machine's blocked threads try their calls again.
  using Wake = std::function<void()>;

  explicit File(Wake wake = nullptr) : wake_(std::move(wake)) {}
  virtual ~File() {
    for (Watcher* watcher : watchers_) watcher->OnClosed(this);
  }
  File(const File&) = delete;
  File& operator=(const File&) = delete;

  // Returns EPOLLIN and its relatives.
  virtual uint32_t Ready() const { return EPOLLIN | EPOLLOUT; }
  // Sets *to to at most so many bytes, and returns their number.
  virtual int64_t Read(size_t /*bytes*/, std::string* /*to*/) { return -EINVAL; }
  virtual int64_t Write(std::string_view /*bytes*/) { return -EINVAL; }
  // Returns when a timer makes it ready.
  virtual Instant due_at() const { return kNever; }
  // What FIONREAD returns.
  virtual size_t unread_bytes() const { return 0; }
  virtual mode_t type() const { return S_IFIFO; }
  virtual dev_t device() const { return 0; }
  virtual bool is_terminal() const { return false; }
  // The process has closed one of its descriptors for this file.
  virtual void OnClosedBy(int /*pid*/) {}
  // Returns this file for a copy of its process, or null if it leads out of the process.
  virtual std::shared_ptr<File> Copy(FileCopies* /*copies*/) const { return nullptr; }

  bool blocks() const { return (flags & O_NONBLOCK) == 0; }
  // Counts the calls of Changed.
  uint64_t changes() const { return changes_; }
  void Watch(Watcher* watcher) { watchers_.push_back(watcher); }
  void Unwatch(Watcher* watcher) { std::erase(watchers_, watcher); }

  int flags = O_RDWR;  // as F_GETFL returns them
  // How long a call blocks at most.
  std::optional<Duration> read_timeout;
  std::optional<Duration> write_timeout;

  // To be called when Ready() may have gained a bit.
  void Changed() {
    ++changes_;
    for (Watcher* watcher : watchers_) watcher->OnChanged(this);
    wake_();
  }

 private:
  const Wake wake_;
  std::vector<Watcher*> watchers_;
  uint64_t changes_ = 0;
};

using FilePtr = std::shared_ptr<File>;

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_FILE_H_
