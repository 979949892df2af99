#include "sim/history/specification.h"

#include "core/base/ids.h"

namespace gossamer::sim::traffic {

Specification::Specification()
    : data_({.by_slot = false}, {}, std::string(kNameLength, '0'), /*seed=*/0) {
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
