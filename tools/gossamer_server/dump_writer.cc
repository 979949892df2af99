#include "tools/gossamer_server/dump_writer.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "tools/gossamer_server/atomic_file.h"
#include "tools/gossamer_server/background_thread.h"

namespace gossamer::server {

DumpWriter::DumpWriter(std::string path, Done done, std::string temporary)
    : path_(std::move(path)),
      temporary_(temporary.empty() ? path_ + ".tmp-" + std::to_string(::getpid())
                                   : std::move(temporary)),
      done_(std::move(done)),
      thread_([this] { Run(); }) {}

DumpWriter::~DumpWriter() {
  Stop(End::kAbandon);
  thread_.join();
}

void DumpWriter::Stop(End end) {
  const std::lock_guard<std::mutex> lock(mutex_);
  if (end_ == End::kNone) end_ = end;
  changed_.notify_one();
}

void DumpWriter::Finish() { Stop(End::kFinish); }

void DumpWriter::Add(std::string bytes) {
  const std::lock_guard<std::mutex> lock(mutex_);
  waiting_ += bytes.size();
  pieces_.push_back(std::move(bytes));
  changed_.notify_one();
}

size_t DumpWriter::waiting_bytes() {
  const std::lock_guard<std::mutex> lock(mutex_);
  return waiting_;
}

std::string DumpWriter::WriteAll(int descriptor) {
  std::unique_lock<std::mutex> lock(mutex_);
  while (true) {
    changed_.wait(lock, [this] { return !pieces_.empty() || end_ != End::kNone; });
    if (end_ == End::kAbandon) return "given up";
    if (pieces_.empty()) return "";
    const std::string piece = std::move(pieces_.front());
    pieces_.pop_front();
    lock.unlock();
    const bool written = WriteWhole(descriptor, piece);
    lock.lock();
    waiting_ -= piece.size();
    if (!written) return ErrorText("cannot write " + temporary_);
  }
}

void DumpWriter::Run() {
  GoBehindOthers();
  const int descriptor = ::open(temporary_.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  if (descriptor < 0) return done_(ErrorText("cannot create " + temporary_));
  std::string error = WriteAll(descriptor);
  if (error.empty() && ::fsync(descriptor) != 0) error = ErrorText("cannot sync " + temporary_);
  ::close(descriptor);
  if (error.empty() && ::rename(temporary_.c_str(), path_.c_str()) != 0) {
    error = ErrorText("cannot rename " + temporary_);
  }
  if (!error.empty()) {
    ::unlink(temporary_.c_str());
  } else if (!SyncDirectoryOf(path_)) {
    error = ErrorText("cannot sync the directory of " + path_);
  }
  done_(error);
}

}  // namespace gossamer::server
