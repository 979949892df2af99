// A Conversation parses both directions of one client connection, and tells replies from push
// messages.
//
// Bytes are never trusted. After invalid ones, or a command such as MONITOR or CLIENT REPLY, no
// more replies are reported. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_APP_WIRE_CONVERSATION_H_
#define GOSSAMER_SIM_CHECK_APP_WIRE_CONVERSATION_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <span>
#include <string_view>
#include <vector>

#include "core/commands/table/command_table.h"
#include "core/resp/request_parser.h"
#include "sim/check/app/wire/reply_scanner.h"

namespace gossamer::sim::app {

struct WireCommand {
  static constexpr std::string_view kOfModule = "module command";

  bool Has(CommandFlag flag) const { return command != nullptr && command->Has(flag); }
  bool runs_script() const { return name.starts_with("eval") || name.starts_with("fcall"); }
  bool may_write() const {
    return Has(CommandFlag::kWrite) || name == kOfModule ||
           (runs_script() && !name.ends_with("_ro"));
  }

  std::string_view name;  // a constant in lower case; empty if a server would not know it
  std::span<const std::string_view> arguments;
  const Command* command = nullptr;  // null for that of a module
  std::vector<FoundKey> keys = {};
};

class Conversation {
 public:
  class Listener {
   public:
    virtual void OnCommand(const WireCommand& command) = 0;
    // Answers the oldest command that has no reply yet, if there is one.
    virtual void OnReply(const ScannedReply& reply) = 0;
    // A Pub/Sub message, or a change of a subscription. The latter may also be a reply.
    virtual void OnPush(const ScannedReply& /*push*/) {}
    // No command gets a reply from now on.
    virtual void OnUnpaired() = 0;

   protected:
    ~Listener() = default;
  };

  // The pointers outlive it.
  Conversation(const CommandTable* table, Listener* listener)
      : table_(*table), listener_(*listener) {}

  void OnRequestBytes(std::string_view bytes);
  void OnReplyBytes(std::string_view bytes);

  bool is_paired() const { return is_paired_; }
  // These return where the last command and the last reply end in their streams.
  uint64_t request_offset() const { return request_bytes_ - requests_.buffered(); }
  uint64_t reply_offset() const { return reply_bytes_; }

 private:
  WireCommand Inspect(std::span<const std::string_view> arguments) const;
  void Dispatch(const ScannedReply& reply);
  void Unpair();

  const CommandTable& table_;
  Listener& listener_;
  RequestParser requests_;
  ReplyScanner replies_;
  // For each command without a reply: how many changes of subscriptions answer it.
  std::deque<size_t> confirmations_;
  uint64_t request_bytes_ = 0;
  uint64_t reply_bytes_ = 0;
  bool has_invalid_request_ = false;
  bool is_paired_ = true;
  // Of RESP2. Patterns count as channels.
  bool has_channels_ = false;
  bool has_shard_channels_ = false;
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_WIRE_CONVERSATION_H_
