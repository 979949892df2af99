// FileCopies makes the open files for a copy of a process. Files that connect its threads, and
// listening sockets, are copied. So are regular files, if the disk is copied too. All others are
// replaced by files that never have input and discard their output. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_FILE_COPIES_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_FILE_COPIES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "tools/guest/linux/kernel/file.h"

namespace gossamer::guest {

class Kernel;
struct TcpStack;

class FileCopies {
 public:
  // All are those of the copy's machine.
  FileCopies(File::Wake the_wake, TcpStack* the_tcp, Kernel* the_disk_owner)
      : wake(std::move(the_wake)), tcp(the_tcp), disk_owner(the_disk_owner) {}

  // Returns the same copy for each call with one file.
  FilePtr Of(const File& original) {
    FilePtr& copy = copies_[&original];
    if (copy == nullptr) copy = original.Copy(this);
    if (copy == nullptr) copy = std::make_shared<Disconnected>();
    copy->flags = original.flags;
    return copy;
  }
  bool Has(const File* original) const { return copies_.contains(original); }

  const File::Wake wake;
  TcpStack* const tcp;
  Kernel* const disk_owner;  // null if the disk was not copied

 private:
  class Disconnected final : public File {
    uint32_t Ready() const override { return 0; }
    int64_t Read(size_t /*bytes*/, std::string* /*to*/) override { return -EAGAIN; }
    int64_t Write(std::string_view bytes) override { return std::ssize(bytes); }
  };

  std::map<const File*, FilePtr> copies_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_FILE_COPIES_H_
