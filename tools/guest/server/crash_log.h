// A CrashLog picks the cause of a crash and its backtrace out of what one process writes. Thread
// safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_SERVER_CRASH_LOG_H_
#define GOSSAMER_TOOLS_GUEST_SERVER_CRASH_LOG_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace gossamer::real {

// Returns "valkey-server(clusterCron+0x1a)" for a line of a backtrace, an empty text for a frame of
// the shim, and nothing for other lines.
std::optional<std::string> FrameIn(std::string_view line);

struct Frame {
  std::string text;
  uint64_t address = 0;  // 0 for a heading, or if it is unknown
};

class CrashLog {
 public:
  void OnLine(std::string_view line);

  // From here on, the output can contain values of the real machine.
  bool has_crashed() const { return !cause_.empty() || !backtrace_.empty(); }
  bool rejects_configuration() const { return rejects_configuration_; }
  // Returns the first backtrace or, if a sanitizer has reported, all of its stacks with headings.
  const std::vector<Frame>& backtrace() const { return backtrace_; }
  // Returns "has crashed: ..." or "has exited with code 1: ...".
  std::string Text(int wait_status) const;

 private:
  // Returns false if the line is no frame.
  bool AddFrame(std::string_view line);
  // Returns " in FUNCTION", which distinguishes crashes with the same signal, or nothing.
  std::string Place() const;

  std::string cause_;
  std::vector<Frame> backtrace_;
  bool of_sanitizer_ = false;
  bool backtrace_ended_ = false;
  bool rejects_configuration_ = false;
  std::string last_lines_[2];
};

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_GUEST_SERVER_CRASH_LOG_H_
