// What an application writes and reads: the same log whatever the pieces that the bytes come in.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "sim/check/app/connection_recorder.h"

namespace gossamer::sim::app {
namespace {

// A zero byte separates the commands from the replies.
std::string Record(std::string_view bytes, size_t piece) {
  CopyLog log;
  RecorderContext context{.log = &log};
  ConnectionRecorder recorder(&context, "", Instant{});
  const std::string_view written = bytes.substr(0, bytes.find('\0'));
  for (size_t at = 0; at < written.size(); at += piece)
    recorder.OnWritten(written.substr(at, piece), Instant{});
  for (size_t at = written.size() + 1; at < bytes.size(); at += piece)
    recorder.OnRead(bytes.substr(at, piece), Instant{});
  recorder.OnClosed(Instant{});
  std::string text;
  for (const SentCommand& command : log.commands) {
    GOSSAMER_CHECK(command.result != SentCommand::Result::kUnanswered);
    text += std::to_string(static_cast<int>(command.result));
  }
  for (const ErrorKind& kind : log.errors) text += kind.last_text;
  return text;
}

}  // namespace
}  // namespace gossamer::sim::app

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using gossamer::sim::app::Record;
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  GOSSAMER_CHECK(Record(bytes, size) == Record(bytes, size_t{data[0]} + 1));
  return 0;
}
