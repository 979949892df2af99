#include "sim/node/simulated_storage.h"

#include <algorithm>

namespace gossamer::sim {

std::function<void()> StartSimulatedJob(Storage* storage, const Storage::Job& job,
                                        Storage::Done done) {
  const Storage::Job once = [job, outcome = std::make_shared<std::optional<absl::Status>>()] {
    if (!*outcome) *outcome = job();
    return outcome->value_or(absl::OkStatus());
  };
  storage->InBackground(once, std::move(done));
  return [once] { once().IgnoreError(); };
}

class SimulatedStorage::OpenFile final : public File {
 public:
  OpenFile(SimulatedStorage* storage, std::shared_ptr<Content> content)
      : storage_(*storage), content_(std::move(content)) {}

  absl::StatusOr<size_t> Read(std::span<char> to) override {
    if (absl::Status read = storage_.DrawError(&ErrorRates::read_ppm); !read.ok()) return read;
    const size_t got = content_->bytes.copy(to.data(), to.size(), read_bytes_);
    read_bytes_ += got;
    return got;
  }
  absl::Status Append(std::string_view bytes) override {
    const bool runs = !storage_.halted_;
    absl::Status tried = storage_.Try(Operation::kGrow, bytes.size());
    if (!tried.ok()) bytes = bytes.substr(0, storage_.rng_.Below(bytes.size() + 1));
    if (runs) content_->bytes += bytes;
    if (runs) ++storage_.counts_.appends;
    return tried;
  }
  absl::Status Truncate(uint64_t bytes) override {
    absl::Status tried = storage_.Try(Operation::kShrink);
    if (tried.ok()) content_->bytes.resize(bytes);
    if (tried.ok()) ++storage_.counts_.truncations;
    content_->synced_bytes = std::min(content_->synced_bytes, content_->bytes.size());
    return tried;
  }
  absl::Status Sync() override {
    absl::Status tried = storage_.Try(Operation::kSync);
    if (tried.ok()) content_->Sync();
    if (tried.ok()) ++storage_.counts_.syncs;
    if (!tried.ok() && !storage_.halted_) content_->stuck = true;
    return tried;
  }

 private:
  SimulatedStorage& storage_;
  const std::shared_ptr<Content> content_;
  size_t read_bytes_ = 0;
};

class SimulatedStorage::UnnamedFile final : public File {
 public:
  UnnamedFile(SimulatedStorage* storage, std::shared_ptr<const std::string> bytes)
      : storage_(*storage), bytes_(std::move(bytes)) {}

  absl::StatusOr<size_t> Read(std::span<char> to) override {
    if (absl::Status read = storage_.DrawError(&ErrorRates::read_ppm); !read.ok()) return read;
    const size_t got = bytes_->copy(to.data(), to.size(), read_bytes_);
    read_bytes_ += got;
    return got;
  }
  absl::Status Append(std::string_view /*bytes*/) override { return Sync(); }
  absl::Status Truncate(uint64_t /*bytes*/) override { return Sync(); }
  absl::Status Sync() override { return absl::UnavailableError("Bad file descriptor"); }

 private:
  SimulatedStorage& storage_;
  const std::shared_ptr<const std::string> bytes_;
  size_t read_bytes_ = 0;
};

class SimulatedStorage::SteppedDump final : public Dump {
 public:
  SteppedDump(SimulatedStorage* storage, std::string path, const Snapshot::Options& options,
              DataState* data, Done done)
      : storage_(*storage),
        path_(std::move(path)),
        snapshot_(std::make_unique<Snapshot>(&data->keys, options)),
        done_(std::make_shared<Done>(std::move(done))) {}

  bool Step() override {
    constexpr size_t kKeysAtOnce = 4;
    if (snapshot_ == nullptr) return false;
    if (snapshot_->Step(kKeysAtOnce)) return true;
    const std::weak_ptr<Done> wanted = done_;
    storage_.InBackground(
        [storage = &storage_, path = path_, bytes = snapshot_->Take()] {
          return storage->WriteAtomically(path, bytes);
        },
        [wanted](const absl::Status& saved) {
          if (const std::shared_ptr<Done> done = wanted.lock()) (*done)(saved);
        });
    snapshot_ = nullptr;
    return false;
  }
  bool needs_keys() const override { return snapshot_ != nullptr; }

 private:
  SimulatedStorage& storage_;
  const std::string path_;
  std::unique_ptr<Snapshot> snapshot_;
  const std::shared_ptr<Done> done_;
};

absl::Status SimulatedStorage::DrawError(uint32_t ErrorRates::* rate_ppm) {
  const bool fails = error_rates_ && ErrorRates::Fails(error_rates_().*rate_ppm, &rng_);
  return fails ? absl::UnavailableError("Input/output error") : absl::OkStatus();
}

std::optional<uint64_t> SimulatedStorage::FreeBytes() const {
  if (!capacity_bytes_) return std::nullopt;
  uint64_t bytes = *capacity_bytes_;
  for (const auto& [path, content] : files_)
    bytes -= std::min<uint64_t>(bytes, content->bytes.size());
  return bytes;
}

absl::Status SimulatedStorage::Try(Operation operation, size_t added_bytes) {
  if (!halted_ && !fails_(operation) && added_bytes <= FreeBytes().value_or(UINT64_MAX)) {
    return DrawError(operation == Operation::kSync ? &ErrorRates::fsync_ppm
                                                   : &ErrorRates::write_ppm);
  }
  return absl::UnavailableError(operation == Operation::kGrow ? "No space left on device"
                                                              : "Input/output error");
}

absl::StatusOr<std::unique_ptr<Storage::File>> SimulatedStorage::Open(const std::string& path,
                                                                      Mode mode) {
  if (absl::Status found = DrawError(&ErrorRates::read_ppm); !found.ok()) return found;
  if (mode == Mode::kAppendToEmpty || !files_.contains(path)) {
    if (mode == Mode::kRead) return absl::NotFoundError("No such file or directory");
    if (absl::Status made = WriteAtomically(path, ""); !made.ok()) return made;
  }
  // The server's storage writes the end of the file again.
  if (mode == Mode::kAppend) files_[path]->stuck = false;
  return std::make_unique<OpenFile>(this, files_[path]);
}

std::optional<uint64_t> SimulatedStorage::SizeOf(const std::string& path) const {
  const auto found = files_.find(path);
  if (found == files_.end()) return std::nullopt;
  return found->second->bytes.size();
}

absl::StatusOr<uint64_t> SimulatedStorage::Stat(const std::string& path) {
  const absl::Status found = DrawError(&ErrorRates::read_ppm);
  return found.ok() ? Storage::Stat(path) : found;
}

absl::Status SimulatedStorage::MakeDirectory(const std::string& /*path*/) {
  return absl::OkStatus();
}

absl::Status SimulatedStorage::WriteAtomically(const std::string& path, std::string_view text) {
  if (absl::Status tried = Try(Operation::kGrow, text.size()); !tried.ok())
    return absl::AbortedError(tried.message());
  // The counts tell checkers when the stored keys may have changed.
  if (!path.ends_with("sync.conf") && !path.ends_with(".mode")) ++counts_.replacements;
  files_[path] =
      std::make_shared<Content>(Content{std::string(text), text.size(), counts_.replacements});
  // The directory is synced when the file has its name already.
  return Try(Operation::kSync);
}

absl::Status SimulatedStorage::Link(const std::string& from, const std::string& to) {
  const absl::Status there = Open(from, Mode::kRead).status();
  return there.ok() ? WriteAtomically(to, files_[from]->bytes) : there;
}

absl::Status SimulatedStorage::Rename(const std::string& from, const std::string& to) {
  const auto file = Open(from, Mode::kRead);
  absl::Status moved = file.ok() ? (*file)->Sync() : file.status();
  if (moved.ok()) moved = Try(Operation::kShrink);
  if (!moved.ok()) return moved;
  files_[to] = files_.extract(from).mapped();
  files_[to]->version = ++counts_.replacements;
  return Try(Operation::kSync);
}

std::unique_ptr<Storage::File> SimulatedStorage::OpenUnnamed(
    std::shared_ptr<const std::string> bytes) {
  return std::make_unique<UnnamedFile>(this, std::move(bytes));
}

void SimulatedStorage::Remove(const std::string& path) {
  if (Try(Operation::kShrink).ok()) counts_.replacements += files_.erase(path);
}

void SimulatedStorage::InBackground(Job job, Done done) {
  jobs_.emplace_back(std::move(job), std::move(done));
}

std::unique_ptr<Storage::Dump> SimulatedStorage::BeginDump(const std::string& path,
                                                           const Snapshot::Options& options,
                                                           DataState* data, Done done) {
  return std::make_unique<SteppedDump>(this, path, options, data, std::move(done));
}

uint64_t SimulatedStorage::VersionOf(const std::string& path) const {
  const auto found = files_.find(path);
  return found == files_.end() ? 0 : found->second->version;
}

std::unique_ptr<SimulatedStorage> SimulatedStorage::Copy(bool synced_only) const {
  auto copy = std::make_unique<SimulatedStorage>(0, [](Operation /*any*/) { return false; });
  for (const auto& [path, content] : files_) {
    const size_t size = synced_only ? content->synced_bytes : content->bytes.size();
    copy->files_[path] = std::make_shared<Content>(Content{content->bytes.substr(0, size), size});
  }
  return copy;
}

std::string_view SimulatedStorage::BytesOf(const std::string& path, bool synced_only) const {
  const auto found = files_.find(path);
  if (found == files_.end()) return {};
  const Content& content = *found->second;
  return std::string_view(content.bytes).substr(0, synced_only ? content.synced_bytes : SIZE_MAX);
}

void SimulatedStorage::Restore(const SimulatedStorage& copy,
                               const std::function<bool(const std::string&)>& selects) {
  std::erase_if(files_, [&](const auto& file) { return selects(file.first); });
  for (const auto& [path, content] : copy.files_) {
    if (!selects(path)) continue;
    files_[path] = std::make_shared<Content>(
        Content{content->bytes, content->bytes.size(), ++counts_.replacements});
  }
}

std::vector<std::string> SimulatedStorage::PathsWith(std::string_view prefix) const {
  std::vector<std::string> paths;
  for (const auto& [path, content] : files_) {
    if (path.starts_with(prefix)) paths.push_back(path);
  }
  return paths;
}

std::vector<std::string> SimulatedStorage::List(const std::string& prefix) const {
  std::vector<std::string> paths = PathsWith(prefix);
  std::erase_if(paths,
                [&](const std::string& path) { return path.rfind('/') + 1 > prefix.size(); });
  return paths;
}

void SimulatedStorage::RunJob() {
  if (jobs_.empty()) return;
  const auto [job, done] = std::move(jobs_.front());
  jobs_.pop_front();
  done(job());
}

bool SimulatedStorage::synced() const {
  return std::all_of(files_.begin(), files_.end(), [](const auto& file) {
    return file.second->synced_bytes == file.second->bytes.size();
  });
}

void SimulatedStorage::WriteBack() {
  for (const auto& [path, content] : files_) content->Sync();
}

void SimulatedStorage::EndProcess() {
  jobs_.clear();
  halted_ = false;
}

void SimulatedStorage::LosePower() {
  ++power_losses_;
  for (const auto& [path, content] : files_) {
    content->synced_bytes += rng_.Below(content->bytes.size() - content->synced_bytes + 1);
    content->bytes.resize(content->synced_bytes);
    content->stuck = false;
  }
}

}  // namespace gossamer::sim
