// A DumpWriter writes an RDB file or the base of an append-only file, on a thread of its own and
// piece by piece.
//
// The bytes go into a temporary file beside the old one, which is renamed once all are synced. A
// kill at any moment leaves the last good file. Thread safety: one owner; the callbacks run on the
// writer's thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_DUMP_WRITER_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_DUMP_WRITER_H_

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

namespace gossamer::server {

class DumpWriter {
 public:
  struct Options {
    std::string path;
    std::string temporary = {};  // empty: a name made of `path`
    // Writes back a few megabytes at a time, so that the final fsync is short and does not hold up
    // that of the append-only file, and drops them from the page cache.
    bool incremental_sync = true;
    // Is called when full() has ceased to hold.
    std::function<void()> on_room = nullptr;
    // Is called at the end, with an empty text or with the reason why the file was not written.
    std::function<void(std::string error)> on_done = nullptr;
  };

  explicit DumpWriter(Options options);
  // Abandons the file unless Finish was called; waits for the thread.
  ~DumpWriter();
  DumpWriter(const DumpWriter&) = delete;
  DumpWriter& operator=(const DumpWriter&) = delete;

  // Never waits. After a failure the bytes are dropped.
  void Add(std::string bytes);
  // Says that the disk is so far behind that the owner has to stop adding.
  bool full();
  void WaitForRoom();
  bool failed();
  void Finish();
  // Returns what on_done is given.
  std::string FinishAndWait();

 private:
  enum class End : uint8_t { kNone, kFinish, kAbandon };

  void Run();
  // Each returns an empty text, or what failed.
  std::string WriteFile();
  std::string WriteAll(int descriptor);
  void Stop(End end);

  Options options_;
  std::mutex mutex_;  // guards the following
  std::condition_variable changed_;
  std::deque<std::string> pieces_;
  size_t waiting_bytes_ = 0;
  End end_ = End::kNone;
  std::optional<std::string> outcome_;
  std::thread thread_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_DUMP_WRITER_H_
