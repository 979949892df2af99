#include "tools/gossamer_server/start_loader.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "tools/gossamer_server/server_clock.h"

namespace gossamer::server {
namespace {

constexpr size_t kLoadBytes = size_t{256} << 10;
constexpr Duration kLoadTurnTime = Millis(5);

using Kind = StartFile::Kind;

bool IsDump(std::string_view bytes) {
  return bytes.starts_with("REDIS") || bytes.starts_with("VALKEY");
}

absl::Status Named(const absl::Status& status, const std::string& path) {
  if (status.ok()) return status;
  return absl::Status(status.code(), "cannot load " + path + ": " + std::string(status.message()));
}

}  // namespace

StartLoader::StartLoader(const ServerConfig& config, std::vector<StartFile> files, DataState* data,
                         CommandHost* host, Log* log)
    : config_(config),
      files_(std::move(files)),
      data_(*data),
      host_(*host),
      log_(*log),
      began_(SampleClocks()),
      buffer_(kLoadBytes) {
  for (const StartFile& file : files_) {
    struct stat facts {};
    if (::stat(file.path.c_str(), &facts) == 0)
      total_bytes_ += static_cast<uint64_t>(facts.st_size);
  }
}

StartLoader::~StartLoader() { Close(); }

void StartLoader::Close() {
  if (descriptor_ >= 0) ::close(std::exchange(descriptor_, -1));
}

absl::Status StartLoader::Open(const StartFile& file) {
  descriptor_ = ::open(file.path.c_str(), O_RDONLY | O_CLOEXEC);
  file_bytes_ = replay_from_ = 0;
  loader_.reset();
  reader_.reset();
  replay_.reset();
  if (descriptor_ >= 0) return absl::OkStatus();
  if (errno == ENOENT && file.kind == Kind::kDump) {
    ++at_;
    return absl::OkStatus();
  }
  return absl::UnavailableError(std::strerror(errno));
}

absl::Status StartLoader::ReadSome(const StartFile& file) {
  const ssize_t got = ::read(descriptor_, buffer_.data(), buffer_.size());
  if (got < 0 && errno == EINTR) return absl::OkStatus();
  if (got < 0) return absl::UnavailableError(std::strerror(errno));
  if (got == 0) return End(file);
  const std::string_view bytes(buffer_.data(), static_cast<size_t>(got));
  const bool first = file_bytes_ == 0;
  file_bytes_ += bytes.size();
  read_bytes_ += bytes.size();
  if (first && (file.kind == Kind::kDump || (file.kind == Kind::kBase && IsDump(bytes)))) {
    // Commands that follow may save a key whose time is over by now.
    const bool keeps_expired = file.kind == Kind::kBase;
    loader_.emplace(&data_, &data_.keys, keeps_expired);
    reader_.emplace(&*loader_, file.kind == Kind::kBase);
  }
  return Take(bytes);
}

absl::Status StartLoader::Take(std::string_view bytes) {
  std::string behind;
  if (reader_) {
    if (absl::Status read = reader_->Feed(bytes); !read.ok()) return read;
    if (!reader_->done()) return absl::OkStatus();
    data_.migrations.OnLoaded(loader_->imports());
    // Commands that follow may use them.
    absl::Status functions = data_.scripting.libraries.Restore(loader_->functions(), true, false);
    if (!functions.ok() || reader_->rest().empty()) return functions;
    behind = reader_->rest();
    replay_from_ = file_bytes_ - behind.size();
    reader_.reset();
    bytes = behind;
  }
  if (!replay_) replay_.emplace(&data_, &host_);
  return replay_->Feed(bytes);
}

absl::Status StartLoader::End(const StartFile& file) {
  const bool whole_dump = reader_ ? reader_->done() : file.kind != Kind::kDump;
  if (!whole_dump) return absl::DataLossError("the file ends too early");
  const uint64_t whole = replay_ ? replay_from_ + replay_->whole_bytes() : file_bytes_;
  if (whole < file_bytes_) {
    const std::string text =
        "Unexpected end of file reading the append only file: it ends within "
        "a command, after " +
        std::to_string(whole) + " of " + std::to_string(file_bytes_) + " bytes";
    if (!file.last) return absl::DataLossError(text);
    if (!config_.aof_load_truncated) {
      return absl::DataLossError(text + "; with aof-load-truncated yes it would be cut there");
    }
    log_.Warning(file.path + ": " + text + ". It is cut there");
    if (::truncate(file.path.c_str(), static_cast<off_t>(whole)) != 0) {
      return absl::UnavailableError("cannot cut it: " + std::string(std::strerror(errno)));
    }
  }
  Close();
  ++at_;
  return absl::OkStatus();
}

absl::StatusOr<bool> StartLoader::Step() {
  const Instant end = SampleClocks().mono + kLoadTurnTime;
  while (at_ < files_.size()) {
    const StartFile& file = files_[at_];
    const absl::Status done = descriptor_ < 0 ? Open(file) : ReadSome(file);
    if (!done.ok()) return Named(done, file.path);
    if (SampleClocks().mono >= end) return true;
  }
  if (read_bytes_ == 0) return false;
  const char* const source = files_.front().kind == Kind::kDump ? "disk" : "append only file";
  log_.Notice("DB loaded from " + std::string(source) + ": " + std::to_string(data_.keys.size()) +
              " keys in " + std::to_string((SampleClocks().mono - began_.mono).ms()) + " ms");
  return false;
}

}  // namespace gossamer::server
