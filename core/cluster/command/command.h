// Commands: what the CLUSTER subcommands change and answer, as functions of the state.
//
// A command comes as its words without "CLUSTER", and its reply does not depend on the version of
// RESP. Clients match the texts of errors, so they are Valkey's. SOURCE: Valkey 9.1,
// cluster_legacy.c clusterCommandSpecial(). Thread safety: none.
#ifndef GOSSAMER_CORE_CLUSTER_COMMAND_COMMAND_H_
#define GOSSAMER_CORE_CLUSTER_COMMAND_COMMAND_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/cluster/state/state.h"

namespace gossamer {

// The error of SYNCSLOTS TAKE while the voters are being asked. The caller tries again.
inline constexpr std::string_view kEpochRequested = "A quorum has yet to confirm the epoch";

// A reply as a tree. An error has its code, but not the '-' of RESP.
struct CommandReply {
  enum class Kind : uint8_t { kSimple, kError, kInteger, kBulk, kVerbatim, kNull, kArray, kMap };
  Kind kind = Kind::kSimple;
  std::string text;
  int64_t integer = 0;
  // The elements of an array, or the keys and values of a map by turns.
  std::vector<CommandReply> items;

  static CommandReply Ok() { return {Kind::kSimple, "OK", 0, {}}; }
  static CommandReply Simple(std::string text) { return {Kind::kSimple, std::move(text), 0, {}}; }
  // An error with the code ERR, which is put before `text`.
  static CommandReply Error(std::string text) {
    return {Kind::kError, "ERR " + std::move(text), 0, {}};
  }
  static CommandReply Integer(int64_t value) { return {Kind::kInteger, "", value, {}}; }
  static CommandReply Bulk(std::string text) { return {Kind::kBulk, std::move(text), 0, {}}; }
  static CommandReply Verbatim(std::string text) {
    return {Kind::kVerbatim, std::move(text), 0, {}};
  }
  static CommandReply Null() { return {Kind::kNull, "", 0, {}}; }
  static CommandReply Array(std::vector<CommandReply> items) {
    return {Kind::kArray, "", 0, std::move(items)};
  }
  static CommandReply Map(std::vector<CommandReply> items) {
    return {Kind::kMap, "", 0, std::move(items)};
  }
  bool ok() const { return kind != Kind::kError; }
};

struct ClusterCommand {
  std::vector<std::string> words;  // such as "FAILOVER", "FORCE"; the first is matched without case
  bool tls_client = false;  // the asking client's transport and family, for texts with addresses
  bool ipv6_client = false;
  // SETSLOT reaches the replicas before their primary obeys it, so that whoever succeeds it knows
  // of the slot. The replica gets it in its primary's stream; the primary first asks what it would
  // answer, without a change. SOURCE: Valkey 9.1, cluster_legacy.c clusterCommandSetSlot().
  bool from_primary = false;
  bool only_checks = false;
};

// The number of keys in a slot. Only the data side knows it, so the host gives it for the slots
// that a command names, by rising slot.
struct SlotKeys {
  Slot slot = 0;
  uint64_t keys = 0;
};

// Handles one command. Its effects go to the turn.
CommandReply RunCommand(Turn& t, const ClusterCommand& command, const std::vector<SlotKeys>& keys);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_COMMAND_COMMAND_H_
