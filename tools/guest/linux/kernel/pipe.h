// A PipeEnd is an open end of a pipe. A named pipe can have any number of them. Thread safety:
// none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_PIPE_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_PIPE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tools/guest/linux/kernel/file.h"

namespace gossamer::guest {

class PipeEnd;

struct Pipe {
  std::string buffer;
  std::vector<PipeEnd*> ends;
};

class PipeEnd final : public File {
 public:
  // `access` is O_RDONLY, O_WRONLY or O_RDWR.
  PipeEnd(std::shared_ptr<Pipe> pipe, int access, Wake wake);
  ~PipeEnd() override;

  // Says whether the opposite end has been open at any time since this one was opened.
  bool has_met_peer() const { return has_met_peer_; }

  size_t unread_bytes() const override { return reads() ? pipe_->buffer.size() : 0; }
  uint32_t Ready() const override;
  int64_t Read(size_t bytes, std::string* to) override;
  int64_t Write(std::string_view bytes) override;
  FilePtr Copy(FileCopies* copies) const override;

 private:
  bool reads() const { return (flags & O_ACCMODE) != O_WRONLY; }
  bool writes() const { return (flags & O_ACCMODE) != O_RDONLY; }
  bool IsPeerOf(const PipeEnd& other) const;
  bool has_peer() const;
  size_t room() const;
  void NotifyPeers();

  const std::shared_ptr<Pipe> pipe_;
  bool has_met_peer_ = false;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_PIPE_H_
