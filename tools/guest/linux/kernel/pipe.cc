#include "tools/guest/linux/kernel/pipe.h"

#include <algorithm>
#include <climits>
#include <utility>

#include "tools/guest/linux/kernel/file_copies.h"

namespace gossamer::guest {

PipeEnd::PipeEnd(std::shared_ptr<Pipe> pipe, int access, Wake wake)
    : File(std::move(wake)), pipe_(std::move(pipe)) {
  flags = access;
  pipe_->ends.push_back(this);
  for (PipeEnd* end : pipe_->ends) {
    if (IsPeerOf(*end)) has_met_peer_ = end->has_met_peer_ = true;
  }
}

PipeEnd::~PipeEnd() {
  std::erase(pipe_->ends, this);
  if (pipe_->ends.empty()) pipe_->buffer.clear();
  NotifyPeers();
}

bool PipeEnd::IsPeerOf(const PipeEnd& other) const {
  return (reads() && other.writes()) || (writes() && other.reads());
}

bool PipeEnd::has_peer() const {
  return std::ranges::any_of(pipe_->ends, [this](const PipeEnd* end) { return IsPeerOf(*end); });
}

size_t PipeEnd::room() const {
  constexpr size_t kCapacityBytes = size_t{1} << 16;
  return kCapacityBytes - pipe_->buffer.size();
}

void PipeEnd::NotifyPeers() {
  for (PipeEnd* end : pipe_->ends) {
    if (IsPeerOf(*end)) end->Changed();
  }
}

uint32_t PipeEnd::Ready() const {
  const uint32_t ready = unread_bytes() != 0 ? uint32_t{EPOLLIN} : 0;
  if (has_peer()) return writes() && room() >= PIPE_BUF ? ready | EPOLLOUT : ready;
  if (writes()) return EPOLLOUT | EPOLLERR;
  return has_met_peer_ ? ready | EPOLLHUP : ready;
}

int64_t PipeEnd::Read(size_t bytes, std::string* to) {
  if (!reads()) return -EBADF;
  if (pipe_->buffer.empty()) return has_peer() ? -EAGAIN : 0;
  *to = pipe_->buffer.substr(0, bytes);
  pipe_->buffer.erase(0, bytes);
  NotifyPeers();
  return std::ssize(*to);
}

// Up to PIPE_BUF bytes are written whole or not at all.
int64_t PipeEnd::Write(std::string_view bytes) {
  if (!writes()) return -EBADF;
  if (!has_peer()) return -EPIPE;
  if (room() < std::min<size_t>(bytes.size(), PIPE_BUF)) return -EAGAIN;
  bytes = bytes.substr(0, room());
  pipe_->buffer += bytes;
  NotifyPeers();
  return std::ssize(bytes);
}

FilePtr PipeEnd::Copy(FileCopies* copies) const {
  auto pipe = std::make_shared<Pipe>(Pipe{pipe_->buffer, {}});
  for (const PipeEnd* end : pipe_->ends) {
    if (end != this && copies->Has(end)) pipe = static_cast<PipeEnd&>(*copies->Of(*end)).pipe_;
  }
  auto copy = std::make_shared<PipeEnd>(std::move(pipe), flags, copies->wake);
  copy->has_met_peer_ = has_met_peer_;
  return copy;
}

}  // namespace gossamer::guest
