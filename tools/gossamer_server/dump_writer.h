// A DumpWriter writes a dump to disk, on a thread of its own and piece by piece.
//
// The bytes go into a new file beside the old one, which takes its name once all are synced. A kill
// at any moment leaves the last good dump. Thread safety: one owner; `done` is called on the
// writer's thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_DUMP_WRITER_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_DUMP_WRITER_H_

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

namespace gossamer::server {

class DumpWriter {
 public:
  // Is told when the dump is on disk: nothing, or why it is not.
  using Done = std::function<void(std::string error)>;

  // `temporary` is the new file; without one its name is made of `path`.
  DumpWriter(std::string path, Done done, std::string temporary = "");
  // Gives the dump up unless Finish was called; waits for the thread.
  ~DumpWriter();
  DumpWriter(const DumpWriter&) = delete;
  DumpWriter& operator=(const DumpWriter&) = delete;

  void Add(std::string bytes);
  void Finish();
  // Bytes that are not written yet.
  size_t waiting_bytes();

 private:
  enum class End : uint8_t { kNone, kFinish, kAbandon };

  void Run();
  // Writes what is added. Returns nothing, or what failed.
  std::string WriteAll(int descriptor);
  void Stop(End end);

  const std::string path_;
  const std::string temporary_;
  const Done done_;
  std::mutex mutex_;  // guards the following
  std::condition_variable changed_;
  std::deque<std::string> pieces_;
  size_t waiting_ = 0;
  End end_ = End::kNone;
  std::thread thread_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_DUMP_WRITER_H_
