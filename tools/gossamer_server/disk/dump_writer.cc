#include "tools/gossamer_server/disk/dump_writer.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "tools/gossamer_server/disk/open_file.h"
#include "tools/gossamer_server/os/background_thread.h"
#include "tools/gossamer_server/os/crash_report.h"
#include "tools/os/atomic_file.h"

namespace gossamer::server {
namespace {

constexpr size_t kMaxQueuedBytes = size_t{8} << 20;

}  // namespace

// Writeback keeps the disk one window behind a file that grows.
class DumpWriters::Writeback {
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

// Output is the temporary file. After the first error, it does nothing more.
class DumpWriters::Output {
 public:
  Output(const FileWriter::Options& options, Descriptor* file)
      : options_(options), temporary_(options.temporary), descriptor_(OpenTemporary(&temporary_)) {
    if (descriptor_ < 0) Fail("cannot create ");
    if (ok() && options.unnamed) ::unlink(temporary_.c_str());
    file->Adopt(descriptor_);
  }

  bool ok() const { return error_.empty(); }

  void Write(std::string_view piece) {
    if (ok() && (!WriteWhole(descriptor_, piece) ||
                 (options_.incremental_sync && !writeback_.Grown(piece.size()))))
      Fail("cannot write ");
  }

  // Gives the file its final name if it is still wanted, or removes it. Returns the error, if any.
  std::string Close(absl::FunctionRef<bool()> wanted, std::mutex* renaming) {
    if (descriptor_ < 0 || options_.unnamed) return error_;
    if (ok() && wanted() && ::fsync(descriptor_) != 0) Fail("cannot sync ");
    // The blocks of the file that is replaced are freed outside the locks of its directory.
    const Descriptor replaced(OpenToRemove(options_.path));
    if (ok()) {
      const std::scoped_lock lock(*renaming);
      if (!wanted()) error_ = "abandoned";
      if (ok() && ::rename(temporary_.c_str(), options_.path.c_str()) != 0) Fail("cannot rename ");
    }
    if (!ok()) {
      ::unlink(temporary_.c_str());
    } else if (!SyncDirectoryOf(options_.path)) {
      error_ = ErrorText("cannot sync the directory of " + options_.path);
    }
    ::flock(descriptor_, LOCK_UN);
    return error_;
  }

 private:
  void Fail(const std::string& what) { error_ = ErrorText(what + temporary_); }

  const FileWriter::Options& options_;
  std::string temporary_;
  const int descriptor_;
  Writeback writeback_{descriptor_};
  std::string error_;
};

// A Job is what a writer shares with its thread.
class DumpWriters::Job {
 public:
  using OnDone = std::function<void(const std::string&)>;

  Job(FileWriter::Options options, std::weak_ptr<OnDone> on_done, DumpWriters* writers)
      : options_(std::move(options)), on_done_(std::move(on_done)), writers_(*writers) {}

  void Run() {
    GoBehindOthers();
    Output output(options_, file_.get());
    WriteAll(&output);
    Close(&output);
  }
  // If the system refuses the thread, the owner writes the file itself and waits for the disk.
  void RunInOwner() { direct_ = std::make_unique<Output>(options_, file_.get()); }

  void Add(std::string bytes) {
    if (direct_ != nullptr) return direct_->Write(bytes);
    const std::scoped_lock lock(mutex_);
    if (outcome_) return;
    waiting_bytes_ += bytes.size();
    pieces_.push_back(std::move(bytes));
    changed_.notify_all();
  }
  bool full() {
    const std::scoped_lock lock(mutex_);
    return waiting_bytes_ > kMaxQueuedBytes;
  }
  void WaitForRoom() {
    std::unique_lock<std::mutex> lock(mutex_);
    changed_.wait(lock, [this] { return waiting_bytes_ <= kMaxQueuedBytes; });
  }
  bool failed() {
    const std::scoped_lock lock(mutex_);
    return outcome_ && !outcome_->empty();
  }
  void Stop(bool abandons) {
    {
      const std::scoped_lock lock(mutex_);
      stopped_ = true;
      abandoned_ = abandons;
      if (abandons) pieces_.clear();
      changed_.notify_all();
    }
    if (direct_ != nullptr) Close(std::exchange(direct_, nullptr).get());
  }
  std::string Wait() {
    std::unique_lock<std::mutex> lock(mutex_);
    changed_.wait(lock, [this] { return outcome_.has_value(); });
    return outcome_.value_or("");
  }
  const std::shared_ptr<Descriptor>& file() const { return file_; }

 private:
  void WriteAll(Output* output) {
    std::unique_lock<std::mutex> lock(mutex_);
    while (output->ok()) {
      changed_.wait(lock, [this] { return !pieces_.empty() || stopped_; });
      if (pieces_.empty()) return;
      const std::string piece = std::move(pieces_.front());
      pieces_.pop_front();
      lock.unlock();
      output->Write(piece);
      lock.lock();
      const bool was_full = waiting_bytes_ > kMaxQueuedBytes;
      waiting_bytes_ -= piece.size();
      if (!was_full || waiting_bytes_ > kMaxQueuedBytes) continue;
      changed_.notify_all();
      writers_.loop_.Wake();
    }
  }

  void Close(Output* output) {
    const auto wanted = [this] {
      const std::scoped_lock lock(mutex_);
      return !abandoned_;
    };
    const std::string error = output->Close(wanted, &writers_.renaming_);
    {
      const std::scoped_lock lock(mutex_);
      outcome_ = error;
      pieces_.clear();
      waiting_bytes_ = 0;
    }
    changed_.notify_all();
    writers_.loop_.Post([on_done = on_done_, error] {
      if (const auto still = on_done.lock()) (*still)(error);
    });
  }

  const FileWriter::Options options_;
  const std::weak_ptr<OnDone> on_done_;
  DumpWriters& writers_;
  const std::shared_ptr<Descriptor> file_ = std::make_shared<Descriptor>();
  std::unique_ptr<Output> direct_;
  std::mutex mutex_;  // guards the following
  std::condition_variable changed_;
  std::deque<std::string> pieces_;
  size_t waiting_bytes_ = 0;
  bool stopped_ = false;  // no more pieces come
  bool abandoned_ = false;
  std::optional<std::string> outcome_;
};

class DumpWriters::Writer final : public FileWriter {
 public:
  Writer(std::shared_ptr<Job> job, std::shared_ptr<Job::OnDone> on_done)
      : job_(std::move(job)), on_done_(std::move(on_done)) {}
  ~Writer() override { job_->Stop(/*abandons=*/true); }
  Writer(const Writer&) = delete;
  Writer& operator=(const Writer&) = delete;

  void Add(std::string bytes) override { job_->Add(std::move(bytes)); }
  bool full() override { return job_->full(); }
  void WaitForRoom() override { job_->WaitForRoom(); }
  bool failed() override { return job_->failed(); }
  void Finish() override { job_->Stop(/*abandons=*/false); }
  std::string FinishAndWait() override {
    Finish();
    return job_->Wait();
  }
  std::unique_ptr<Storage::File> Open() override {
    return std::make_unique<OpenFile>(job_->file());
  }

 private:
  const std::shared_ptr<Job> job_;
  const std::shared_ptr<Job::OnDone> on_done_;
};

DumpWriters::~DumpWriters() {
  for (Running& one : running_) one.thread.join();
}

std::unique_ptr<FileWriter> DumpWriters::Begin(FileWriter::Options options) {
  for (Running& one : running_) {
    if (one.job.expired()) one.thread.join();
  }
  std::erase_if(running_, [](const Running& one) { return !one.thread.joinable(); });
  std::shared_ptr<Job::OnDone> on_done;
  if (options.on_done) on_done = std::make_shared<Job::OnDone>(std::exchange(options.on_done, {}));
  if (options.temporary.empty()) options.temporary = TemporaryPath(options.path);
  auto job = std::make_shared<Job>(std::move(options), on_done, this);
  std::thread thread;
  if (StartThread([job] { job->Run(); }, &thread).ok()) {
    running_.push_back({job, std::move(thread)});
  } else {
    job->RunInOwner();
  }
  return std::make_unique<Writer>(std::move(job), std::move(on_done));
}

}  // namespace gossamer::server
