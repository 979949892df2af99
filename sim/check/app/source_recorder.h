// A SourceRecorder follows what one connection of an application does with queues and channels.
// Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_APP_SOURCE_RECORDER_H_
#define GOSSAMER_SIM_CHECK_APP_SOURCE_RECORDER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/check/app/application_log.h"
#include "sim/check/app/wire/conversation.h"

namespace gossamer::sim::app {

using SourceNumbers = std::map<SourceKey, uint32_t>;  // indexes into CopyLog::sources

class SourceRecorder {
 public:
  // What a command or a transaction does if it succeeds.
  struct Effects {
    std::vector<uint32_t> polled;
    std::vector<uint32_t> added;  // once for each message
    uint64_t empty_values = 0;    // of a reply without a message
    bool only_removes = false;    // as ZREM does
  };

  // The pointers outlive it.
  SourceRecorder(CopyLog* log, SourceNumbers* numbers, uint32_t connection)
      : log_(*log), numbers_(*numbers), connection_(connection) {}

  // Adds to *effects.
  void OnCommand(const WireCommand& command, Instant now, Effects* effects);
  // The command with those effects has got that index in CopyLog::commands.
  void OnLogged(const Effects& effects, size_t entry);
  void OnSuccess(const Effects& effects, const ScannedReply& reply, Instant sent, Instant now);
  // Returns the source of a message, and nothing for another push.
  std::optional<uint32_t> OnPush(const ScannedReply& push, Instant now);
  void OnClosed(Subscription::End how, Instant now);

 private:
  uint32_t NumberOf(SourceKey::Kind kind, std::string_view name, std::string_view group = {});
  void OnUnsubscribe(const WireCommand& command, Instant now);
  void End(uint32_t source, Subscription::End how, Instant now);

  CopyLog& log_;
  SourceNumbers& numbers_;
  const uint32_t connection_;
  std::map<uint32_t, size_t> open_;  // by source: an index into its subscriptions
  std::set<uint32_t> leaving_;       // unsubscribed before the subscription was confirmed
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_SOURCE_RECORDER_H_
