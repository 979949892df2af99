#include "sim/check/nodes/specification.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "core/base/ids.h"

namespace gossamer::sim::traffic {

std::vector<uint32_t> KeysOf(const std::vector<Arguments>& commands) {
  std::vector<uint32_t> keys;
  for (const Arguments& command : commands) {
    for (const std::string& argument : command) {
      const std::optional<uint32_t> key = KeyNumber(argument);
      if (key && std::ranges::count(keys, *key) == 0) keys.push_back(*key);
    }
  }
  return keys;
}

resp::Reply Normalized(const Arguments& command, resp::Reply reply) {
  if (command[0] == "HGETALL") {
    for (size_t i = 0; i + 1 < reply.items.size(); i += 2) {
      reply.items[i].text += "=" + std::exchange(reply.items[i + 1].text, {});
    }
    std::erase_if(reply.items, [](const resp::Reply& item) { return item.text.empty(); });
  }
  if (command[0] == "HGETALL" || command[0] == "SMEMBERS") {
    std::ranges::sort(reply.items, {}, &resp::Reply::text);
  }
  return reply;
}

Specification::Specification(uint32_t databases)
    : data_({.by_slot = false, .databases = databases}, {}, std::string(kNameLength, '0'),
            /*seed=*/0) {
  session_.authenticated = true;
}

std::string Specification::RunOne(std::span<const std::string_view> arguments) {
  std::string reply;
  gossamer::Run(arguments, &data_, &host_, &session_, &reply);
  return reply;
}

void Specification::Put(uint32_t key, const Value& value) {
  RunOne({"DEL", KeyName(key)});
  if (value.payload.empty()) return;
  const std::string expiry = std::to_string(value.expiry.exists() ? value.expiry.unix_ms : 0);
  RunOne({"RESTORE", KeyName(key), expiry, value.payload, "ABSTTL"});
}

resp::Reply Specification::Run(std::span<const Arguments> commands) {
  RunOne({"MULTI"});
  for (const Arguments& command : commands) {
    RunOne(std::vector<std::string_view>(command.begin(), command.end()));
  }
  return ParseReply(RunOne({"EXEC"}));
}

}  // namespace gossamer::sim::traffic
