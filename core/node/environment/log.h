// A Log takes the lines that a node writes for its operator, and the events that they
// describe. Thread safety: any thread.
#ifndef GOSSAMER_CORE_NODE_ENVIRONMENT_LOG_H_
#define GOSSAMER_CORE_NODE_ENVIRONMENT_LOG_H_

#include <string_view>

#include "core/base/data_event.h"
#include "core/config/log_options.h"

namespace gossamer::server {

class Log {
 public:
  virtual ~Log() = default;

  virtual bool Shows(LogLevel level) const = 0;
  virtual void Write(LogLevel level, std::string_view text) = 0;
  void Notice(std::string_view text) { Write(LogLevel::kNotice, text); }
  void Warning(std::string_view text) { Write(LogLevel::kWarning, text); }

  // Receives every event, whatever the log level. It must not call back into the node.
  virtual void Emit(const DataEvent& /*event*/) {}
  void Notice(const DataEvent& event, std::string_view text) {
    Emit(event);
    Notice(text);
  }
  void Warning(const DataEvent& event, std::string_view text) {
    Emit(event);
    Warning(text);
  }
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_ENVIRONMENT_LOG_H_
