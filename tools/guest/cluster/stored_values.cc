#include "tools/guest/cluster/stored_values.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

namespace gossamer::guest {
namespace {

using Kind = resp::Reply::Kind;

// The stopped clock of a probe can be read only a few thousand times, and each command reads it.
constexpr size_t kKeysPerProbe = 200;
constexpr size_t kCommandsPerKey = 5;

// Returns the replies to the commands for each key, as far as they come.
std::vector<resp::Reply> Ask(const NodeWatch& node, std::span<const sim::DatabaseKey* const> keys) {
  std::vector<std::string> databases;
  databases.reserve(keys.size());
  // The copy has no files in which it could log the deletion of an expired key.
  SlotProbe::Commands commands = {{"CLIENT", "PAUSE", "1000", "WRITE"}};
  for (const sim::DatabaseKey* key : keys) {
    commands.insert(commands.end(),
                    {{"SELECT", databases.emplace_back(std::to_string(key->database))},
                     {"ASKING"},
                     {"DUMP", key->name},
                     {"ASKING"},
                     {"PEXPIRETIME", key->name}});
  }
  std::vector<resp::Reply> replies = node.Ask(std::move(commands)).replies;
  if (!replies.empty()) replies.erase(replies.begin());
  return replies;
}

}  // namespace

std::vector<std::optional<sim::StoredValue>> ReadStoredValues(
    const NodeWatch& node, std::span<const sim::DatabaseKey* const> keys) {
  std::vector<std::optional<sim::StoredValue>> values(keys.size());
  for (size_t next = 0; next < keys.size() && node.CanProbe();) {
    const size_t count = std::min(kKeysPerProbe, keys.size() - next);
    std::vector<resp::Reply> replies = Ask(node, keys.subspan(next, count));
    // A synchronous primary may answer reads only after a round trip.
    if (replies.empty()) break;
    const size_t answered = replies.size() / kCommandsPerKey;
    for (size_t i = 0; i < answered; ++i, ++next) {
      resp::Reply* const own = &replies[i * kCommandsPerKey];
      if (own[0].kind == Kind::kError || own[2].kind == Kind::kError ||
          own[4].kind != Kind::kInteger)
        continue;
      values[next] = {std::move(own[2].text),
                      own[4].integer > 0 ? Expiry{own[4].integer} : Expiry()};
    }
    // That value is too large for the parser.
    if (answered < count) ++next;
  }
  return values;
}

}  // namespace gossamer::guest
