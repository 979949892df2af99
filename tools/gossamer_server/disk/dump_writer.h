// A DumpWriter is the FileWriter of a server: it writes on a thread of its own. Thread safety: one
// owner.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_DUMP_WRITER_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_DUMP_WRITER_H_

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "core/node/environment/disk.h"
#include "tools/gossamer_server/os/event_loop.h"

namespace gossamer::server {

class DumpWriter final : public FileWriter {
 public:
  // The loop outlives the writer. It is woken when there is room again, and runs on_done.
  DumpWriter(Options options, EventLoop* loop);
  // Waits for the thread.
  ~DumpWriter() override;
  DumpWriter(const DumpWriter&) = delete;
  DumpWriter& operator=(const DumpWriter&) = delete;

  void Add(std::string bytes) override;
  bool full() override;
  void WaitForRoom() override;
  bool failed() override;
  void Finish() override;
  std::string FinishAndWait() override;

 private:
  enum class End : uint8_t { kNone, kFinish, kAbandon };

  class Output;
  class Writeback;

  void Run();
  // Returns whether the file is complete.
  bool WriteAll(Output* output);
  void Report(const std::string& error);
  void Stop(End end);

  Options options_;
  EventLoop& loop_;
  // Shared, because the loop may handle the completion after the writer is destroyed.
  std::shared_ptr<std::function<void(const std::string&)>> on_done_;
  std::mutex mutex_;  // guards the following
  std::condition_variable changed_;
  std::deque<std::string> pieces_;
  size_t waiting_bytes_ = 0;
  End end_ = End::kNone;
  std::optional<std::string> outcome_;
  std::thread thread_;
  // If the system refuses the thread, the owner writes the file itself and waits for the disk.
  std::unique_ptr<Output> direct_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_DUMP_WRITER_H_
