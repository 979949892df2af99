// A FileStorage is the Disk of a server: the file system, and a thread that waits for it.
// Thread safety: that of Storage.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_FILE_STORAGE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_FILE_STORAGE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/config/server_config.h"
#include "core/node/environment/disk.h"
#include "core/node/environment/log.h"
#include "tools/gossamer_server/disk/dump_writer.h"
#include "tools/gossamer_server/disk/open_file.h"
#include "tools/gossamer_server/os/background_thread.h"
#include "tools/gossamer_server/os/event_loop.h"
#include "tools/gossamer_server/os/local_files.h"
#include "tools/os/server_clock.h"

namespace gossamer::server {

class FileStorage final : public Disk {
 public:
  // All of them outlive it.
  FileStorage(const ServerConfig& config, EventLoop* loop, Log* log)
      : config_(config), loop_(*loop), log_(*log) {}

  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path, Mode mode) override;
  std::optional<uint64_t> SizeOf(const std::string& path) const override;
  absl::StatusOr<uint64_t> Stat(const std::string& path) override;
  std::vector<std::string> List(const std::string& prefix) const override;
  absl::Status MakeDirectory(const std::string& path) override;
  absl::Status WriteAtomically(const std::string& path, std::string_view text) override;
  absl::Status Link(const std::string& from, const std::string& to) override;
  absl::Status Copy(const std::string& from, const std::string& to) override;
  absl::Status Rename(const std::string& from, const std::string& to) override;
  bool IsSameFile(const std::string& one, const std::string& other) const override;
  void Remove(const std::string& path) override;
  void InBackground(Job job, Done done) override;
  std::function<void()> StartJob(const Job& job, Done done) override;
  std::unique_ptr<Dump> BeginDump(const std::string& path, const Snapshot::Options& options,
                                  DataState* data, Done done) override;
  void Notice(std::string_view text) override { log_.Notice(text); }
  void Warning(std::string_view text) override { log_.Warning(text); }
  void Emit(const DataEvent& event) override { log_.Emit(event); }
  void Halt() override;
  const FileReader& reader() const override { return reader_; }
  std::unique_ptr<FileWriter> BeginFile(FileWriter::Options options) override;
  absl::Status RemoveDurably(const std::string& path) override;
  std::optional<uint64_t> FreeBytes(const std::string& path) const override;
  bool Lock(const std::string& path) override;

 private:
  absl::Status SyncFile(const std::string& path);

  const ServerConfig& config_;
  EventLoop& loop_;
  Log& log_;
  LocalFiles reader_;
  SystemClock clock_;
  std::map<std::string, std::unique_ptr<Descriptor>> locks_;  // by path
  DumpWriters writers_{&loop_};
  BackgroundThread background_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_FILE_STORAGE_H_
