// The part of dispatch.h that finds the command and the keys of a request.
#include <algorithm>
#include <array>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/cache_line.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/dispatch.h"

namespace gossamer {
namespace {

// Says whether the command can occur in a replication stream or an append-only file.
bool IsPropagated(const Command& command) {
  constexpr std::array<std::string_view, 10> kNames = {"pfcount", "select",  "multi",    "exec",
                                                       "ping",    "publish", "spublish", "function",
                                                       "cluster", "xgroup"};
  return command.Has(CommandFlag::kWrite) || std::ranges::count(kNames, command.name) != 0;
}

}  // namespace

void FindKeysOfCall(DataState* data, const Command& command,
                    std::span<const std::string_view> words) {
  data->keys_of_call.clear();
  std::vector<FoundKey> positions;
  // What is wrong with a number of keys is the command's to say.
  if (!command.has_keys() || !FindKeys(command, words, &positions)) return;
  for (const auto& [at, use] : positions) data->keys_of_call.push_back(data->keys.KeyOf(words[at]));
}

Request Prepare(const DataState& data, const Session& session,
                std::span<const std::string_view> words) {
  const Command* command = data.commands.Find(words[0]);
  if (!session.from_primary) return PrepareAs(command, data, session, words);
  // The stream has changes under their usual names, whatever clients have to call them.
  if (session.replays() && (command == nullptr || !IsWord(words[0], command->name))) {
    const Command* row = data.commands.FindRow(Lower(words[0]));
    if (row != nullptr && IsPropagated(*row)) command = row;
  }
  if (command == nullptr || !command->Fits(words.size())) {
    if (const Command* row = CommandTable::FindRedisWrite(words[0])) command = row;
  }
  return PrepareAs(command, data, session, words);
}

Request PrepareAs(const Command* command, const DataState& data, const Session& /*session*/,
                  std::span<const std::string_view> words) {
  Request request{words, command, {}};
  if (command == nullptr || !command->has_keys()) return request;
  const KeySpec& first = command->keys[0];
  if (first.kind != KeySpec::Kind::kRange || !first.keyword.empty()) return request;
  const auto position = static_cast<size_t>(first.first);
  if (position >= words.size()) return request;
  request.key = data.keys.KeyOf(words[position]);
  if (data.routing->in_cluster) PrefetchLine(&data.routing->owner[request.key.slot]);
  return request;
}

bool IsServed(const DataState& data, const Request& request) {
  const Command* command = request.command;
  if (command == nullptr) return false;
  const Command* subcommand = nullptr;
  if (command->container && request.words.size() > 1) {
    subcommand = data.commands.FindSubcommand(*command, request.words[1]);
  }
  if (subcommand != nullptr) command = subcommand;
  return command->run != nullptr || !command->Has(CommandFlag::kWrite);
}

void PrefetchEntries(const DataState& data, const Session& session,
                     std::span<const Request> requests) {
  std::array<Key, Keyspace::kMaxPrefetched> keys;
  size_t count = 0;
  for (const Request& request : requests) {
    if (!request.key.text.empty() && count < keys.size()) keys[count++] = request.key;
  }
  data.keys.PrefetchAll(session.database, std::span(keys).first(count));
}

void PrefetchEntry(const DataState& data, const Session& session, const Request& request) {
  PrefetchEntries(data, session, {&request, 1});
}

}  // namespace gossamer
