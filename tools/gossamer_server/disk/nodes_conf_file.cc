#include "tools/gossamer_server/disk/nodes_conf_file.h"

#include <unistd.h>

#include <cerrno>
#include <utility>

#include "absl/status/status.h"
#include "tools/gossamer_server/os/crash_report.h"
#include "tools/os/atomic_file.h"
#include "tools/os/text_decoding.h"

namespace gossamer::server {

NodesConfFile::~NodesConfFile() {
  Stop();
  if (descriptor_ >= 0) ::close(descriptor_);
  if (valkey_lock_ >= 0) ::close(valkey_lock_);
}

absl::StatusOr<std::optional<NodesConf>> NodesConfFile::Open(const std::string& path) {
  path_ = path;
  // Valkey 9.2 locks a file beside nodes.conf instead, and leaves that file behind.
  const std::string beside = path + ".lock";
  const bool used_by_valkey = ::access(beside.c_str(), W_OK) == 0;
  if (used_by_valkey) valkey_lock_ = OpenLocked(beside);
  if (!used_by_valkey || valkey_lock_ >= 0) descriptor_ = OpenLocked(path);
  if (descriptor_ < 0) {
    if (errno != EWOULDBLOCK) return absl::ErrnoToStatus(errno, "cannot open " + path);
    return absl::FailedPreconditionError(
        path + " is in use by another server: each cluster node needs its own file");
  }
  std::string text;
  if (!ReadWhole(descriptor_, &text)) return absl::ErrnoToStatus(errno, "cannot read " + path);
  if (text.empty()) return std::optional<NodesConf>();
  auto conf = ParseNodesConf(DecodeText(text).value_or(text), path);
  if (!conf.ok()) return conf.status();
  return *std::move(conf);
}

std::string NodesConfFile::SaveNow(const std::string& text, bool fsync) {
  return WriteFileAtomically(path_, text, fsync, &descriptor_);
}

absl::Status NodesConfFile::Start(Done done) {
  done_ = std::move(done);
  return StartThread([this] { Work(); }, &thread_);
}

void NodesConfFile::Save(std::string text, bool fsync) {
  const std::scoped_lock lock(mutex_);
  job_ = Job{std::move(text), fsync};
  wake_.notify_one();
}

void NodesConfFile::Work() {
  std::unique_lock<std::mutex> lock(mutex_);
  while (true) {
    wake_.wait(lock, [this] { return job_.has_value() || stopping_; });
    if (!job_.has_value()) return;
    const Job job = *std::exchange(job_, std::nullopt);
    lock.unlock();
    done_(SaveNow(job.text, job.fsync));
    lock.lock();
  }
}

void NodesConfFile::Stop() {
  if (!thread_.joinable()) return;
  {
    const std::scoped_lock lock(mutex_);
    stopping_ = true;
    wake_.notify_one();
  }
  thread_.join();
}

}  // namespace gossamer::server
