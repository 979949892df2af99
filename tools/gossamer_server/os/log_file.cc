#include "tools/gossamer_server/os/log_file.h"

#include <fcntl.h>
#include <syslog.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <ctime>

#include "tools/gossamer_server/os/runbook.h"

namespace gossamer::server {
namespace {

std::string StampOfNow(LogStamp form) {
  const auto now = std::chrono::system_clock::now();
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(now.time_since_epoch());
  if (form == LogStamp::kMilliseconds) return std::to_string(ms.count());
  const std::time_t seconds = std::chrono::system_clock::to_time_t(now);
  std::tm broken_down{};
  localtime_r(&seconds, &broken_down);
  const std::string fraction = "." + std::to_string(1000 + ms.count() % 1000).substr(1);
  std::array<char, 32> text{};
  if (form == LogStamp::kLegacy) {
    std::strftime(text.data(), text.size(), "%d %b %Y %H:%M:%S", &broken_down);
    return text.data() + fraction;
  }
  // The zone comes as +hhmm.
  const size_t size = std::strftime(text.data(), text.size(), "%FT%T%z", &broken_down);
  return std::string(text.data()).insert(size - 2, ":").insert(size - 5, fraction);
}

// Returns the text as a string of JSON. Clients' bytes need not be UTF-8, so each is a character.
std::string LogField(std::string_view text) {
  constexpr std::string_view kEscaped = "\"\\\b\f\n\r\t";
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string field = "\"";
  for (const char c : text) {
    const auto byte = static_cast<uint8_t>(c);
    if (const size_t at = kEscaped.find(c); at != std::string_view::npos) {
      field += {'\\', "\"\\bfnrt"[at]};
    } else if (byte < ' ' || byte > '~') {
      field += {'\\', 'u', '0', '0', kDigits[byte / 16], kDigits[byte % 16]};
    } else {
      field += c;
    }
  }
  return field + '"';
}

}  // namespace

LogFile::~LogFile() {
  if (descriptor_ != STDOUT_FILENO) ::close(descriptor_);
  if (syslog_ident_) ::closelog();
}

absl::Status LogFile::Open(const ServerConfig& config) {
  level_ = config.log_level;
  SetFormat(config.log_format, config.log_stamp);
  if (const SyslogSettings& syslog = config.syslog; syslog.enabled) {
    constexpr std::array kFacilities = {LOG_LOCAL0, LOG_LOCAL1, LOG_LOCAL2, LOG_LOCAL3, LOG_LOCAL4,
                                        LOG_LOCAL5, LOG_LOCAL6, LOG_LOCAL7, LOG_USER};
    ::openlog(syslog_ident_.emplace(syslog.ident).c_str(), LOG_PID | LOG_NDELAY,
              kFacilities[syslog.facility]);
  }
  if (config.log_file.empty()) return absl::OkStatus();
  // Valkey puts a relative path into `dir`. Release 0.2.0 put it into the working directory, where
  // it stays if it exists already, or if it cannot be created in `dir`.
  const bool compatible = !config.origin.valkey_defaults;
  const bool stays = compatible && ::access(config.log_file.c_str(), F_OK) == 0;
  path_ = stays ? config.log_file : StoredPath(config, config.log_file);
  if (Reopen()) return absl::OkStatus();
  absl::Status failure = absl::ErrnoToStatus(errno, "cannot open the log file " + path_);
  path_ = config.log_file;
  return compatible && Reopen() ? absl::OkStatus() : failure;
}

bool LogFile::Reopen() {
  const int opened = ::open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0666);
  if (opened < 0) return false;
  if (descriptor_ == STDOUT_FILENO) {
    descriptor_ = opened;
  } else {
    // The crash report has the number of the descriptor.
    ::dup3(opened, descriptor_, O_CLOEXEC);
    ::close(opened);
  }
  return true;
}

void LogFile::Write(LogLevel level, std::string_view text) {
  if (level < level_) return;
  const std::string whole = WithRunbookPath(text);
  // A line break in a client's text would let it forge a record. JSON escapes it instead.
  std::string message = whole;
  std::ranges::replace_if(message, [](char c) { return c == '\n' || c == '\r'; }, ' ');
  const auto rank = static_cast<size_t>(level);
  const std::string pid = std::to_string(::getpid());
  const std::string stamp = StampOfNow(stamp_);
  const std::string role = role_ == 'M' ? "primary" : "replica";
  const std::string name(kNamesOf<LogLevel>[rank]);
  std::string line;
  switch (format_.load()) {
    case LogFormat::kLegacy:
      line = pid + ":" + role_.load() + " " + stamp + " " + ".-*#"[rank] + " " + message;
      break;
    case LogFormat::kLogfmt:
      line = "pid=" + pid + " role=" + role + " timestamp=" + LogField(stamp) + " level=" + name +
             " message=" + LogField(message);
      break;
    case LogFormat::kJson:
      line = "{\"pid\":" + pid + ",\"role\":" + LogField(role) +
             ",\"timestamp\":" + LogField(stamp) + ",\"level\":" + LogField(name) +
             ",\"message\":" + LogField(whole) + "}";
      break;
  }
  line += '\n';
  if (syslog_ident_) {
    constexpr std::array kPriorities = {LOG_DEBUG, LOG_INFO, LOG_NOTICE, LOG_WARNING};
    ::syslog(kPriorities[rank], "%s", message.c_str());
  }
  const std::scoped_lock lock(mutex_);
  // If that fails, as when descriptors run out, the line goes to the previous file.
  if (!path_.empty()) Reopen();
  for (std::string_view rest = line; !rest.empty();) {
    const ssize_t written = ::write(descriptor_, rest.data(), rest.size());
    if (written < 0 && errno != EINTR) return;
    if (written > 0) rest.remove_prefix(static_cast<size_t>(written));
  }
}

}  // namespace gossamer::server
