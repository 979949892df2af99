#include "tools/guest/linux/kernel/file_system.h"

#include <algorithm>
#include <cerrno>
#include <climits>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"

namespace gossamer::guest {

// ---- Inodes ----

void Inode::BeforeChangeAt(size_t offset) {
  if (offset < synced_bytes_ && !on_disk_) on_disk_ = bytes_.substr(0, synced_bytes_);
}

int64_t Inode::Read(size_t offset, size_t bytes, std::string* to) const {
  if (origin) return ReadHostFile(*origin, offset, bytes, to);
  if (offset < bytes_.size()) *to = bytes_.substr(offset, bytes);
  if (shared_ != nullptr && !shared_->Read(offset, *to)) return -EIO;
  return std::ssize(*to);
}

int Inode::CopyFromHost() {
  if (!origin) return 0;
  if (const int64_t read = Read(0, size(), &bytes_); read < 0) return static_cast<int>(read);
  synced_bytes_ = bytes_.size();
  origin.reset();
  return 0;
}

void Inode::Write(size_t offset, std::string_view bytes) {
  BeforeChangeAt(offset);
  if (offset <= synced_bytes_ && offset + bytes.size() >= bytes_.size()) sync_failed_ = false;
  bytes_.resize(std::max(bytes_.size(), offset));
  bytes_.replace(offset, bytes.size(), bytes);
  if (shared_ != nullptr) shared_->Write(offset, bytes);
}

void Inode::Resize(size_t size) {
  BeforeChangeAt(size);
  if (size < synced_bytes_) truncated_to_bytes_ = std::min(truncated_to_bytes_, size);
  if (size <= synced_bytes_) sync_failed_ = false;
  bytes_.resize(size);
  if (shared_ != nullptr) shared_->Resize(size);
}

std::optional<std::string> Inode::Share() {
  if (shared_ == nullptr) shared_ = MemoryFile::Create(bytes_);
  return shared_ == nullptr ? std::nullopt : std::optional(shared_->path());
}

void Inode::Sync(size_t size) {
  if (sync_failed_) return;
  if (std::exchange(on_disk_, std::nullopt)) synced_bytes_ = 0;
  truncated_to_bytes_ = SIZE_MAX;
  synced_bytes_ = std::min(std::max(synced_bytes_, size), bytes_.size());
}

void Inode::LosePower(Rng* rng) {
  constexpr size_t kBlockBytes = 4096;
  if (on_disk_ && rng->Chance(1, 3)) {
    bytes_ = *on_disk_;
  } else if (on_disk_ && truncated_to_bytes_ == SIZE_MAX) {
    const size_t written = (1 + rng->Below(bytes_.size() / kBlockBytes + 1)) * kBlockBytes;
    bytes_ = bytes_.substr(0, written) + on_disk_->substr(std::min(written, on_disk_->size()));
  } else {
    const size_t kept = std::min(synced_bytes_, truncated_to_bytes_);
    bytes_.resize(kept + rng->Below(bytes_.size() - kept + 1));
  }
  sync_failed_ = false;
  Sync(bytes_.size());
}

// ---- Names ----

FileSystem::FileSystem() {
  for (const char* path : {"/", "/tmp", kHome}) InstallDirectory(path);
}

InodePtr FileSystem::NewInode(const std::string& path, bool is_directory) const {
  auto inode = std::make_shared<Inode>(++inodes_, is_directory);
  inode->path = path;
  return inode;
}

void FileSystem::ShowHostFiles() {
  if (!std::exchange(shows_host_, true) && List(kHome).empty()) names_.erase(kHome);
}

InodePtr FileSystem::FindOnHost(const std::string& path) const {
  const auto [entry, is_new] = host_names_.try_emplace(path);
  if (std::optional<HostFile> file = is_new ? FindHostFile(path) : std::nullopt) {
    entry->second = NewInode(path, S_ISDIR(file->mode));
    entry->second->link_target = file->link_target;
    entry->second->permissions = file->mode & ALLPERMS;
    entry->second->Touch(entry->second->accessed = file->modified);
    entry->second->origin = std::move(file);
  }
  return entry->second;
}

// SOURCE: https://man7.org/linux/man-pages/man7/path_resolution.7.html
std::expected<std::string, int> FileSystem::Canonical(const std::string& path,
                                                      bool follows_last) const {
  constexpr int kMostLinks = 40;
  std::string done;
  std::string rest = path;
  bool is_missing = false;
  for (int links = 0; !rest.empty();) {
    const size_t slash = rest.find('/');
    const std::string part = rest.substr(0, slash);
    const bool is_last = slash == std::string::npos;
    rest.erase(0, is_last ? slash : slash + 1);
    const bool is_dots = part == "." || part == "..";
    // Without the host's directories, a missing one may still lead to a library.
    if (is_dots && is_missing && shows_host_) return std::unexpected(-ENOENT);
    if (part == ".." && !done.empty()) done.resize(done.rfind('/'));
    if (part.empty() || is_dots) continue;
    if (part.size() > NAME_MAX) return std::unexpected(-ENAMETOOLONG);
    const size_t parent_size = done.size();
    done.append("/").append(part);
    if (is_last && !follows_last) break;
    const InodePtr inode = Find(done);
    is_missing = inode == nullptr;
    if (is_missing || inode->is_directory()) continue;
    if (!inode->is_link() && !is_last) return std::unexpected(-ENOTDIR);
    if (!inode->is_link()) break;
    if (++links > kMostLinks) return std::unexpected(-ELOOP);
    rest.insert(0, inode->link_target + (is_last ? "" : "/"));
    done.resize(rest.starts_with('/') ? 0 : parent_size);
  }
  return done.empty() ? "/" : done;
}

std::string FileSystem::PathOf(const Inode* directory) const {
  return directory != nullptr && Find(directory->path).get() == directory ? directory->path : "";
}

FileSystem FileSystem::Clone() const {
  FileSystem clone;
  clone.inodes_ = inodes_;
  std::map<uint64_t, InodePtr> copies;  // a file may have several names
  for (const auto& [path, inode] : names_) {
    InodePtr& copy = copies[inode->number()];
    if (copy == nullptr) {
      copy = std::make_shared<Inode>(inode->number(), inode->is_directory());
      copy->Write(0, inode->bytes());
      copy->path = path;
      copy->link_target = inode->link_target;
      copy->permissions = inode->permissions;
      copy->Touch(inode->modified);
    }
    clone.names_[path] = copy;
  }
  clone.SyncAll();
  return clone;
}

InodePtr FileSystem::FindInode(uint64_t number) const {
  const auto found = std::ranges::find_if(
      names_, [number](const auto& name) { return name.second->number() == number; });
  return found == names_.end() ? nullptr : found->second;
}

InodePtr FileSystem::Find(const std::string& path) const {
  for (const Names* names : {&names_, &system_names_}) {
    if (const auto found = names->find(path); found != names->end()) return found->second;
  }
  return shows_host_ ? FindOnHost(path) : nullptr;
}

InodePtr FileSystem::FindParent(const std::string& path) const {
  return Find(path.substr(0, std::max<size_t>(path.rfind('/'), 1)));
}

std::vector<std::string> FileSystem::List(const std::string& directory) const {
  const std::string prefix = directory == "/" ? directory : directory + "/";
  std::vector<std::string> list;
  for (const Names* names : {&names_, &system_names_}) {
    for (auto at = names->upper_bound(prefix); at != names->end() && at->first.starts_with(prefix);
         ++at) {
      if (at->first.find('/', prefix.size()) == std::string::npos)
        list.push_back(at->first.substr(prefix.size()));
    }
  }
  if (shows_host_) {
    for (const std::string& name : ListHostDirectory(directory)) {
      const auto known = host_names_.find(prefix + name);
      if (known == host_names_.end() || known->second != nullptr) list.push_back(name);
    }
  }
  std::ranges::sort(list);
  list.erase(std::unique(list.begin(), list.end()), list.end());
  return list;
}

std::vector<WrittenFile> FileSystem::WrittenFiles() const {
  std::map<std::string_view, const Inode*> written;
  for (const Names* names :
       std::initializer_list<const Names*>{&names_, &system_names_, &host_names_}) {
    for (const auto& [path, inode] : *names) {
      if (inode != nullptr && inode->is_written) written.emplace(path, inode.get());
    }
  }
  std::vector<WrittenFile> files;
  for (const auto& [path, inode] : written) files.push_back({std::string(path), inode->bytes()});
  return files;
}

int FileSystem::CheckParent(const std::string& path) const {
  const InodePtr parent = FindParent(path);
  if (parent == nullptr) return -ENOENT;
  return parent->is_directory() ? 0 : -ENOTDIR;
}

void FileSystem::Apply(const Names& changes) {
  for (const auto& [path, inode] : changes) {
    names_.erase(path);
    system_names_.erase(path);
    if (shows_host_) host_names_[path] = nullptr;
    if (inode == nullptr) continue;
    names_[path] = inode;
    inode->path = path;
  }
}

void FileSystem::Change(const Names& changes) {
  // An application's names count as durable, so that a file which it has removed is freed.
  if (shows_host_) return Apply(changes);
  Names& undo = unsynced_.emplace_back();
  for (const auto& [path, inode] : changes) undo[path] = Find(path);
  Apply(changes);
}

int FileSystem::Add(const std::string& path, InodePtr inode) {
  if (Find(path) != nullptr) return -EEXIST;
  if (const int error = CheckParent(path)) return error;
  Change({{path, std::move(inode)}});
  return 0;
}

int FileSystem::Create(const std::string& path, bool is_directory) {
  return Add(path, NewInode(path, is_directory));
}

int FileSystem::Link(const std::string& from, const std::string& to) {
  const InodePtr inode = Find(from);
  if (inode == nullptr) return -ENOENT;
  return inode->is_directory() ? -EPERM : Add(to, inode);
}

int FileSystem::Rename(const std::string& from, const std::string& to) {
  const InodePtr inode = Find(from);
  const InodePtr replaced = Find(to);
  if (inode == nullptr) return -ENOENT;
  if (const int error = CheckParent(to)) return error;
  if (inode->is_directory()) return replaced == inode ? 0 : RenameDirectory(from, to);
  if (replaced != nullptr && replaced->is_directory()) return -EISDIR;
  // SOURCE: https://man7.org/linux/man-pages/man5/ext4.5.html (auto_da_alloc)
  if (replaced != nullptr) inode->Sync(inode->bytes().size());
  if (replaced != inode) Change({{from, nullptr}, {to, inode}});
  return 0;
}

int FileSystem::RenameDirectory(const std::string& from, const std::string& to) {
  const InodePtr replaced = Find(to);
  if (from == "/" || to.starts_with(from + "/")) return -EINVAL;
  if (replaced != nullptr && !replaced->is_directory()) return -ENOTDIR;
  if (replaced != nullptr && !List(to).empty()) return -ENOTEMPTY;
  Names changes;
  for (std::vector<std::string> rest = {""}; !rest.empty();) {
    const std::string below = std::move(rest.back());
    rest.pop_back();
    const InodePtr inode = changes[to + below] = Find(from + below);
    changes[from + below] = nullptr;
    if (inode == nullptr || !inode->is_directory()) continue;
    for (const std::string& name : List(from + below))
      rest.push_back(absl::StrCat(below, "/", name));
  }
  Change(changes);
  return 0;
}

int FileSystem::Remove(const std::string& path, bool is_directory) {
  const InodePtr inode = Find(path);
  if (inode == nullptr) return -ENOENT;
  if (inode->is_directory() != is_directory) return is_directory ? -ENOTDIR : -EISDIR;
  if (is_directory && !List(path).empty()) return -ENOTEMPTY;
  Change({{path, nullptr}});
  return 0;
}

void FileSystem::Install(const std::string& path, std::string_view bytes) {
  GOSSAMER_CHECK(CheckParent(path) == 0);
  const InodePtr& inode = names_[path] = NewInode(path, /*is_directory=*/false);
  inode->Write(0, bytes);
  inode->Sync(bytes.size());
  SyncNames();
}

void FileSystem::InstallDirectory(const std::string& path) {
  InodePtr& inode = names_[path];
  if (inode == nullptr || !inode->is_directory()) inode = NewInode(path, /*is_directory=*/true);
}

// ---- System files ----

void FileSystem::ShowFile(const std::string& path, std::string_view bytes) {
  (system_names_[path] = NewInode(path, /*is_directory=*/false))->Write(0, bytes);
}

void FileSystem::ShowLink(const std::string& path, const std::string& target) {
  (system_names_[path] = NewInode(path, /*is_directory=*/false))->link_target = target;
}

void FileSystem::ShowDirectory(const std::string& path) {
  InodePtr& inode = system_names_[path];
  if (inode == nullptr || !inode->is_directory()) inode = NewInode(path, /*is_directory=*/true);
}

void FileSystem::Hide(const std::string& path) {
  system_names_.erase(path);
  std::erase_if(system_names_,
                [prefix = path + "/"](const auto& one) { return one.first.starts_with(prefix); });
}

// ---- The disk ----

std::string FileSystem::DurableBytes(const std::string& path) const {
  const auto undo =
      std::ranges::find_if(unsynced_, [&](const Names& one) { return one.contains(path); });
  const InodePtr inode = undo == unsynced_.end() ? Find(path) : undo->at(path);
  return inode == nullptr ? "" : inode->durable_bytes();
}

void FileSystem::SyncAll() {
  SyncNames();
  for (const auto& [path, inode] : names_) inode->Sync(inode->bytes().size());
}

void FileSystem::ClearHome(const std::set<std::string>& kept) {
  std::erase_if(names_, [&](const auto& entry) {
    return entry.first.starts_with(std::string(kHome) + "/") && !kept.contains(entry.first);
  });
  SyncNames();
}

void FileSystem::LosePower(Rng* rng) {
  for (const size_t kept = rng->Below(unsynced_.size() + 1); unsynced_.size() > kept;) {
    Apply(unsynced_.back());
    unsynced_.pop_back();
  }
  SyncNames();
  for (const auto& [path, inode] : names_) inode->LosePower(rng);
}

}  // namespace gossamer::guest
