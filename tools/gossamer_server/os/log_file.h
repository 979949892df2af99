// The LogFile writes lines in Valkey's format, `pid:role day month year time level text`, or with
// these as fields of logfmt or JSON, to a file or standard output, and to syslog. The file
// is opened again for each line, so that it can be rotated without a signal. Thread safety: Write
// may be called from any thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_LOG_FILE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_LOG_FILE_H_

#include <unistd.h>

#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "core/config/server_config.h"
#include "core/node/environment/log.h"

namespace gossamer::server {

class LogFile final : public Log {
 public:
  LogFile() = default;
  ~LogFile() override;
  LogFile(const LogFile&) = delete;
  LogFile& operator=(const LogFile&) = delete;

  // Opens the log as configured. To be called once, before there are other threads.
  absl::Status Open(const ServerConfig& config);
  // Returns a descriptor that is open for as long as the log lives.
  int descriptor() const { return descriptor_; }
  void SetLevel(LogLevel level) { level_ = level; }
  void SetFormat(LogFormat format, LogStamp stamp) {
    format_ = format;
    stamp_ = stamp;
  }
  // Sets the role letter in log lines: 'M' or 'S'.
  void SetRole(char role) { role_ = role; }
  bool Shows(LogLevel level) const override { return level >= level_; }
  void Write(LogLevel level, std::string_view text) override;

 private:
  // Points descriptor_ at the file that has the name path_ now. Returns false with errno set.
  bool Reopen();

  std::mutex mutex_;
  std::string path_;  // empty: standard output
  int descriptor_ = STDOUT_FILENO;
  std::optional<std::string> syslog_ident_;
  std::atomic<LogLevel> level_{LogLevel::kNotice};
  std::atomic<LogFormat> format_{LogFormat::kLegacy};
  std::atomic<LogStamp> stamp_{LogStamp::kLegacy};
  std::atomic<char> role_{'M'};
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_LOG_FILE_H_
