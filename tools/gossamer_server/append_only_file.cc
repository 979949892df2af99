#include "tools/gossamer_server/append_only_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "core/commands/data_orders.h"
#include "tools/gossamer_server/atomic_file.h"
#include "tools/gossamer_server/dump_saver.h"
#include "tools/gossamer_server/server_clock.h"

namespace gossamer::server {
namespace {

// Returns how long the next rewrite waits after so many that failed in a row.
Duration DelayAfter(uint64_t failures) {
  constexpr uint64_t kSoon = 3;
  constexpr uint64_t kMostDoublings = 6;
  if (failures <= kSoon) return Seconds(5);
  return Seconds(60) * (int64_t{1} << std::min(failures - kSoon - 1, kMostDoublings));
}

uint64_t SizeOf(const std::string& path) {
  struct stat facts {};
  return ::stat(path.c_str(), &facts) == 0 ? static_cast<uint64_t>(facts.st_size) : 0;
}

}  // namespace

AppendOnlyFile::AppendOnlyFile(const ServerConfig& config, DataState* data, EventLoop* loop,
                               Log* log)
    : config_(config), data_(*data), loop_(*loop), log_(*log), files_(config) {}

AppendOnlyFile::~AppendOnlyFile() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

// ---- Start and end ----

absl::StatusOr<std::vector<StartFile>> AppendOnlyFile::FilesToLoad(bool wanted) {
  std::vector<StartFile> files;
  if (wanted) {
    if (absl::Status read = files_.Read(); !read.ok()) return read;
    const AofManifest& manifest = files_.manifest();
    if (manifest.base) files.push_back({files_.PathOf(*manifest.base), StartFile::Kind::kBase});
    for (const AofFile& file : manifest.increments) {
      files.push_back({files_.PathOf(file), StartFile::Kind::kIncrement});
    }
    if (!files.empty()) files.back().last = true;
  }
  if (files.empty()) files.push_back({DumpPath(config_), StartFile::Kind::kDump});
  return files;
}

absl::Status AppendOnlyFile::Begin() {
  on_ = config_.append_only;
  data_.aof.on = on_;
  if (!on_) return absl::OkStatus();
  RemoveObsolete();
  // DEVIATION: Valkey begins with no data where there is only a dump file. Whoever turns the
  // directive on wants to keep what there is.
  const std::string dump = DumpPath(config_);
  if (files_.empty() && SizeOf(dump) != 0) {
    const std::string error = files_.AdoptBase(dump, files_.NextBase(true));
    if (!error.empty()) return absl::UnavailableError("cannot take over " + dump + ": " + error);
    log_.Notice("The append-only file begins with the data of " + dump);
  }
  AofManifest manifest = files_.manifest();
  const bool first = manifest.increments.empty();
  if (first) manifest.increments.push_back(files_.NextIncrement());
  const int descriptor = Open(manifest.increments.back(), false);
  const std::string error = descriptor < 0 ? std::strerror(errno)
                            : first        ? files_.Replace(manifest)
                                           : "";
  if (!error.empty()) return absl::UnavailableError("cannot begin the append-only file: " + error);
  facts_.bytes = SizeOf(files_.PathOf(manifest.increments.back()));
  GoOnIn(descriptor, facts_.bytes);
  if (manifest.base) facts_.bytes += SizeOf(files_.PathOf(*manifest.base));
  facts_.bytes_at_rewrite = facts_.bytes;
  return absl::OkStatus();
}

void AppendOnlyFile::Configure() {
  if (data_.loading || config_.append_only == on_) return;
  on_ = data_.aof.on = config_.append_only;
  if (on_) {
    log_.Notice("The append-only file is on; its first rewrite is scheduled");
    return StartAnew();
  }
  Write();
  Leave();
  if (rewrite_ != nullptr) log_.Notice("Background AOF rewrite given up");
  rewrite_ = nullptr;
  facts_.scheduled = anew_ = false;
  data_.aof = {};
}

void AppendOnlyFile::End() {
  rewrite_ = nullptr;
  if (descriptor_ < 0) return;
  Write();
  if (::fdatasync(descriptor_) != 0) Fail("cannot sync the append-only file");
}

// ---- The increment that is written ----

int AppendOnlyFile::Open(const AofFile& increment, bool anew) {
  if (const std::string error = files_.Prepare(); !error.empty()) log_.Warning(error);
  const int how = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | (anew ? O_TRUNC : 0);
  return ::open(files_.PathOf(increment).c_str(), how, 0644);
}

void AppendOnlyFile::GoOnIn(int descriptor, uint64_t bytes) {
  Leave();
  descriptor_ = descriptor;
  file_bytes_ = bytes;
  data_set_ = data_.data_sets;
  data_.log.Activate();
  data_.log.ForgetDatabase();
  position_ = data_.log.end();
  data_.aof.left_out.clear();
  sync_asked_ = position_ - 1;
  written_.store(position_, std::memory_order_relaxed);
  // The commands of a replica's primary go on for the database of the last one. One's own begin
  // with a SELECT.
  if (!data_.replica && data_.stream_database == DatabaseId{}) return;
  if (!Stamp()) return;
  const std::string database = std::to_string(data_.stream_database.value);
  Append("*2\r\n$6\r\nSELECT\r\n$" + std::to_string(database.size()) + "\r\n" + database + "\r\n");
}

void AppendOnlyFile::Leave() {
  written_.store(kNothingToWrite, std::memory_order_relaxed);
  if (descriptor_ < 0) return;
  Sync(true);
  descriptor_ = -1;
}

// The files keep the old data until a rewrite has all of the new ones.
void AppendOnlyFile::StartAnew() {
  Leave();
  rewrite_ = nullptr;
  anew_ = facts_.scheduled = true;
  rewrite_not_before_ = {};
  data_set_ = data_.data_sets;
  data_.aof.synced = INT64_MIN;
}

bool AppendOnlyFile::Append(std::string_view bytes) {
  if (WriteWhole(descriptor_, bytes)) {
    file_bytes_ += bytes.size();
    facts_.bytes += bytes.size();
    return true;
  }
  Fail("cannot write the append-only file");
  // What follows must not stand behind a part of a command.
  if (::ftruncate(descriptor_, static_cast<off_t>(file_bytes_)) != 0) StartAnew();
  return false;
}

bool AppendOnlyFile::Stamp() {
  const int64_t now_s = data_.now.wall.ms() / 1000;
  if (!config_.aof_timestamps || std::exchange(stamped_s_, now_s) == now_s) return true;
  return Append("#TS:" + std::to_string(now_s) + "\r\n");
}

void AppendOnlyFile::Fail(const std::string& what) {
  const std::string why = std::strerror(errno);
  const bool known = std::exchange(data_.aof.error, why) == why;
  if (!known) log_.Warning(what + ": " + why);
  if (config_.append_fsync != AppendFsync::kAlways) return;
  // No reply may say that the write is safe.
  log_.Warning("appendfsync always cannot be kept, the server ends");
  std::_Exit(1);
}

void AppendOnlyFile::Write() {
  if (!on_) return;
  if (data_.data_sets != data_set_) StartAnew();
  if (descriptor_ < 0 || position_ == data_.log.end()) return;
  if (!Stamp()) return;
  while (position_ != data_.log.end()) {
    auto& left_out = data_.aof.left_out;
    const int64_t end = left_out.empty() ? data_.log.end() : left_out.front().first;
    if (end == position_) {
      position_ = left_out.front().second;
      left_out.pop_front();
      continue;
    }
    const std::string_view piece =
        data_.log.From(position_).substr(0, static_cast<size_t>(end - position_));
    if (!Append(piece)) return;
    position_ += static_cast<int64_t>(piece.size());
  }
  if (!sync_failed_) data_.aof.error.clear();
  if (config_.append_fsync == AppendFsync::kAlways) {
    if (::fdatasync(descriptor_) != 0) Fail("cannot sync the append-only file");
    if (!anew_) data_.aof.synced = position_;
  }
  written_.store(position_, std::memory_order_relaxed);
}

// ---- The disk ----

void AppendOnlyFile::Sync(bool close) {
  sync_asked_ = position_;
  disk_.Do([this, close, descriptor = descriptor_, position = position_, data_set = data_set_] {
    const int error = ::fdatasync(descriptor) == 0 ? 0 : errno;
    if (close) ::close(descriptor);
    loop_.Post([this, data_set, position, error] { OnSynced(data_set, position, error); });
  });
}

void AppendOnlyFile::OnSynced(uint64_t data_set, int64_t position, int error) {
  if (!on_ || data_set != data_set_ || anew_) return;
  sync_failed_ = error != 0;
  if (error == 0) {
    data_.aof.synced = std::max(data_.aof.synced, position);
    return;
  }
  errno = error;
  Fail("cannot sync the append-only file");
  // The kernel has dropped what it could not write, and a later sync would not tell of it.
  facts_.scheduled = true;
}

void AppendOnlyFile::EverySecond() {
  Write();
  const bool rests = config_.no_sync_on_rewrite && rewrite_ != nullptr;
  if (descriptor_ >= 0 && sync_asked_ < position_ && !rests &&
      config_.append_fsync == AppendFsync::kEverySecond) {
    if (disk_.busy()) {
      ++facts_.delayed_syncs;
    } else {
      Sync(false);
    }
  }
  if (IsRewriteDue()) facts_.scheduled = true;
}

void AppendOnlyFile::RemoveObsolete() {
  const std::vector<std::string> paths = files_.ObsoletePaths();
  if (paths.empty()) return;
  disk_.Do([this, paths] {
    for (const std::string& path : paths) ::unlink(path.c_str());
    // The manifest need not name them any more.
    loop_.Post([this] { files_.Replace(files_.manifest()); });
  });
}

// ---- Rewrites ----

bool AppendOnlyFile::IsRewriteDue() const {
  if (!on_ || rewrite_ != nullptr || config_.aof_rewrite_percentage == 0) return false;
  const uint64_t before = std::max<uint64_t>(facts_.bytes_at_rewrite, 1);
  const uint64_t grown = facts_.bytes - std::min(facts_.bytes, before);
  return facts_.bytes > config_.aof_rewrite_min_bytes &&
         grown * 100 / before >= static_cast<uint64_t>(config_.aof_rewrite_percentage);
}

bool AppendOnlyFile::Rewrite(bool at_once) {
  facts_.scheduled = true;
  rewrite_not_before_ = {};
  if (at_once) Step();
  return rewrite_ != nullptr;
}

std::string AppendOnlyFile::BeginRewrite() {
  if (absl::Status read = files_.Read(); !read.ok()) return std::string(read.message());
  if (on_ && !anew_) {
    Write();
    // What could not be written is missing in the files of now, which nothing may follow.
    anew_ = position_ != data_.log.end();
  }
  new_base_ = files_.NextBase(config_.aof_begins_with_dump);
  new_increment_ = files_.NextIncrement();
  if (on_) {
    const int descriptor = Open(new_increment_, true);
    if (descriptor < 0) return std::strerror(errno);
    AofManifest manifest = files_.manifest();
    manifest.increments.push_back(new_increment_);
    // Other data's commands must not follow those that the manifest names.
    std::string error = anew_ ? "" : files_.Replace(std::move(manifest));
    if (!error.empty()) {
      ::close(descriptor);
      return error;
    }
    GoOnIn(descriptor, 0);
    if (descriptor_ < 0) return "the new increment cannot be written";
  }
  Snapshot::Options options = DumpOptions(config_, data_);
  options.facts.emplace_back("aof-base", "1");
  options.as_commands = !config_.aof_begins_with_dump;
  rewrite_began_ = data_.now.mono;
  rewrite_ =
      std::make_unique<BackgroundDump>(files_.PathOf(new_base_), options, &data_, &loop_,
                                       [this](const std::string& error) { OnRewritten(error); });
  log_.Notice("Background append only file rewriting started");
  return "";
}

bool AppendOnlyFile::Step() {
  if (rewrite_ != nullptr) return rewrite_->Step();
  const bool due = facts_.scheduled && data_.now.mono >= rewrite_not_before_;
  if (!due || data_.snapshot_under_way || !data_.complete || data_.loading) return false;
  facts_.scheduled = false;
  const std::string error = BeginRewrite();
  if (!error.empty()) OnRewritten(error);
  return true;
}

void AppendOnlyFile::OnRewritten(const std::string& failure) {
  rewrite_ = nullptr;
  facts_.last_seconds = (SampleClocks().mono - rewrite_began_).us / 1'000'000;
  AofManifest manifest;
  manifest.base = new_base_;
  if (on_) manifest.increments = {new_increment_};
  const std::string error = failure.empty() ? files_.Replace(std::move(manifest)) : failure;
  facts_.last_ok = error.empty();
  if (error.empty()) {
    ++facts_.rewrites;
    facts_.failures = 0;
    anew_ = false;
    facts_.bytes = facts_.bytes_at_rewrite = SizeOf(files_.PathOf(new_base_)) + file_bytes_;
    RemoveObsolete();
    return log_.Notice("Background AOF rewrite finished successfully");
  }
  log_.Warning("Background AOF rewrite failed: " + error);
  facts_.scheduled = true;
  rewrite_not_before_ = data_.now.mono + DelayAfter(++facts_.failures);
}

void AppendOnlyFile::BeforeFlush() {
  if (rewrite_ == nullptr || !rewrite_->needs_keys()) return;
  rewrite_ = nullptr;
  facts_.scheduled = true;
}

AofFacts AppendOnlyFile::Facts() const {
  AofFacts facts = facts_;
  facts.rewriting = rewrite_ != nullptr;
  if (facts.rewriting) facts.current_seconds = (data_.now.mono - rewrite_began_).us / 1'000'000;
  return facts;
}

}  // namespace gossamer::server
