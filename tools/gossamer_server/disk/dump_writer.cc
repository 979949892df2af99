#include "tools/gossamer_server/disk/dump_writer.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "tools/gossamer_server/os/atomic_file.h"
#include "tools/gossamer_server/os/background_thread.h"
#include "tools/gossamer_server/os/crash_report.h"

namespace gossamer::server {
namespace {

constexpr size_t kMaxQueuedBytes = size_t{8} << 20;

}  // namespace

// Writeback keeps the disk one window behind a file that grows.
class DumpWriter::Writeback {
 public:
  explicit Writeback(int descriptor) : descriptor_(descriptor) {}

  // Returns false, with errno set, if the disk has failed. A later fsync may not report that again.
  bool Grown(size_t bytes) {
    constexpr off_t kWindowBytes = off_t{4} << 20;
    size_ += static_cast<off_t>(bytes);
    if (size_ - started_ < kWindowBytes) return true;
    constexpr unsigned kWait =
        SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
    if (!SyncRange(started_, size_, SYNC_FILE_RANGE_WRITE)) return false;
    if (written_ != started_) {
      if (!SyncRange(written_, started_, kWait)) return false;
      ::posix_fadvise(descriptor_, written_, started_ - written_, POSIX_FADV_DONTNEED);
    }
    written_ = std::exchange(started_, size_);
    return true;
  }

 private:
  // Where the call is not supported or not permitted, the final fsync does all the work.
  bool SyncRange(off_t begin, off_t end, unsigned flags) const {
    return ::sync_file_range(descriptor_, begin, end - begin, flags) == 0 ||
           (errno != EIO && errno != ENOSPC && errno != EDQUOT);
  }

  int descriptor_;
  off_t size_ = 0;
  off_t started_ = 0;  // up to here the kernel was asked to write
  off_t written_ = 0;
};

// The temporary file. After the first error, it does nothing more.
class DumpWriter::Output {
 public:
  explicit Output(const Options& options)
      : options_(options),
        descriptor_(
            ::open(options.temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644)) {
    if (descriptor_ < 0) Fail("cannot create ");
  }

  bool ok() const { return error_.empty(); }

  void Write(std::string_view piece) {
    if (ok() && (!WriteWhole(descriptor_, piece) ||
                 (options_.incremental_sync && !writeback_.Grown(piece.size()))))
      Fail("cannot write ");
  }

  // Gives the file its final name, or removes it. Returns the error, if any.
  std::string Close(bool keep) {
    if (descriptor_ < 0) return error_;
    if (ok() && !keep) error_ = "abandoned";
    if (ok() && ::fsync(descriptor_) != 0) Fail("cannot sync ");
    ::close(descriptor_);
    if (ok() && ::rename(options_.temporary.c_str(), options_.path.c_str()) != 0)
      Fail("cannot rename ");
    if (!ok()) {
      ::unlink(options_.temporary.c_str());
    } else if (!SyncDirectoryOf(options_.path)) {
      error_ = ErrorText("cannot sync the directory of " + options_.path);
    }
    return error_;
  }

 private:
  void Fail(const std::string& what) { error_ = ErrorText(what + options_.temporary); }

  const Options& options_;
  const int descriptor_;
  Writeback writeback_{descriptor_};
  std::string error_;
};

DumpWriter::DumpWriter(Options options, EventLoop* loop)
    : options_(std::move(options)), loop_(*loop) {
  if (options_.on_done) on_done_ = std::make_shared<decltype(options_.on_done)>(options_.on_done);
  if (options_.temporary.empty()) {
    options_.temporary = options_.path + ".tmp-" + std::to_string(::getpid());
  }
  if (!StartThread([this] { Run(); }, &thread_).ok()) direct_ = std::make_unique<Output>(options_);
}

DumpWriter::~DumpWriter() {
  Stop(End::kAbandon);
  if (thread_.joinable()) thread_.join();
}

void DumpWriter::Stop(End end) {
  if (direct_ != nullptr) Report(std::exchange(direct_, nullptr)->Close(end == End::kFinish));
  const std::lock_guard<std::mutex> lock(mutex_);
  if (end_ == End::kNone) end_ = end;
  changed_.notify_all();
}

void DumpWriter::Finish() { Stop(End::kFinish); }

std::string DumpWriter::FinishAndWait() {
  Finish();
  std::unique_lock<std::mutex> lock(mutex_);
  changed_.wait(lock, [this] { return outcome_.has_value(); });
  return outcome_.value_or("");
}

void DumpWriter::Add(std::string bytes) {
  if (direct_ != nullptr) return direct_->Write(bytes);
  const std::lock_guard<std::mutex> lock(mutex_);
  if (outcome_) return;
  waiting_bytes_ += bytes.size();
  pieces_.push_back(std::move(bytes));
  changed_.notify_all();
}

bool DumpWriter::full() {
  const std::lock_guard<std::mutex> lock(mutex_);
  return waiting_bytes_ > kMaxQueuedBytes;
}

void DumpWriter::WaitForRoom() {
  std::unique_lock<std::mutex> lock(mutex_);
  changed_.wait(lock, [this] { return waiting_bytes_ <= kMaxQueuedBytes; });
}

bool DumpWriter::failed() {
  const std::lock_guard<std::mutex> lock(mutex_);
  return outcome_ && !outcome_->empty();
}

bool DumpWriter::WriteAll(Output* output) {
  std::unique_lock<std::mutex> lock(mutex_);
  while (output->ok()) {
    changed_.wait(lock, [this] { return !pieces_.empty() || end_ != End::kNone; });
    if (end_ == End::kAbandon || pieces_.empty()) break;
    const std::string piece = std::move(pieces_.front());
    pieces_.pop_front();
    lock.unlock();
    output->Write(piece);
    lock.lock();
    const bool was_full = waiting_bytes_ > kMaxQueuedBytes;
    waiting_bytes_ -= piece.size();
    if (!was_full || waiting_bytes_ > kMaxQueuedBytes) continue;
    changed_.notify_all();
    loop_.Wake();
  }
  return end_ == End::kFinish;
}

void DumpWriter::Run() {
  GoBehindOthers();
  Output output(options_);
  Report(output.Close(WriteAll(&output)));
}

void DumpWriter::Report(const std::string& error) {
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    outcome_ = error;
    pieces_.clear();
    waiting_bytes_ = 0;
  }
  changed_.notify_all();
  loop_.Post([on_done = std::weak_ptr(on_done_), error] {
    if (const auto still = on_done.lock()) (*still)(error);
  });
}

}  // namespace gossamer::server
