// The values of the directives that concern the log.
#ifndef GOSSAMER_CORE_CONFIG_LOG_OPTIONS_H_
#define GOSSAMER_CORE_CONFIG_LOG_OPTIONS_H_

#include <cstdint>
#include <string>

namespace gossamer::server {

enum class LogLevel : uint8_t { kDebug, kVerbose, kNotice, kWarning, kNothing };
enum class LogFormat : uint8_t { kLegacy, kLogfmt, kJson };
enum class LogStamp : uint8_t { kLegacy, kIso8601, kMilliseconds };

struct SyslogSettings {
  bool enabled = false;
  std::string ident = "valkey";
  uint8_t facility = 0;  // local0 to local7, then user
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_LOG_OPTIONS_H_
