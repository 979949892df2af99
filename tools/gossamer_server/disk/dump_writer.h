// DumpWriters makes the FileWriters of a server. Each writes on a thread of its own, which ends by
// itself once the file is complete or abandoned. Thread safety: each object has one owner.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_DUMP_WRITER_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_DUMP_WRITER_H_

#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "core/node/environment/disk.h"
#include "tools/gossamer_server/os/event_loop.h"

namespace gossamer::server {

class DumpWriters {
 public:
  // The loop outlives this. It is woken when a writer has room again, and runs on_done.
  explicit DumpWriters(EventLoop* loop) : loop_(*loop) {}
  // Waits for the threads. REQUIRES: all writers are destroyed.
  ~DumpWriters();
  DumpWriters(const DumpWriters&) = delete;
  DumpWriters& operator=(const DumpWriters&) = delete;

  std::unique_ptr<FileWriter> Begin(FileWriter::Options options);
  // After this call, no file that is abandoned by now can still get its name.
  void WaitForRenames() { const std::scoped_lock lock(renaming_); }

 private:
  class Job;
  class Output;
  class Writeback;
  class Writer;
  struct Running {
    std::weak_ptr<Job> job;
    std::thread thread;
  };

  EventLoop& loop_;
  std::mutex renaming_;  // is held from the decision to keep a file until that has its name
  std::vector<Running> running_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_DUMP_WRITER_H_
