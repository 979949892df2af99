#include "sim/clients/traffic/history.h"

#include <charconv>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/clients/traffic/values.h"

namespace gossamer::sim::traffic {

std::string Operation::Text() const {
  std::string text;
  for (const Operation* queued : transaction) text += absl::StrJoin(queued->arguments, " ") + ", ";
  text = "`" + Shortened(text + absl::StrJoin(arguments, " ")) + "`";
  const Instant at = run_at != kNever ? run_at : answered_at;
  return at == kNever ? text : absl::StrCat(text, " on node ", node, " at ", InstantText(at));
}

uint32_t History::AddConnection(ConnectionInfo info) {
  connections_.push_back(std::move(info));
  not_run_.emplace_back();
  return static_cast<uint32_t>(not_run_.size() - 1);
}

Operation* History::Add(uint32_t connection, Arguments arguments) {
  Operation& operation = operations_.emplace_back();
  operation.arguments = std::move(arguments);
  operation.connection = connection;
  operation.number = operations_.size() - 1;
  return not_run_[connection].emplace_back(&operation);
}

std::optional<uint32_t> History::ConnectionNamed(std::string_view name) const {
  if (!name.starts_with(kNamePrefix)) return std::nullopt;
  uint32_t number = UINT32_MAX;
  std::from_chars(name.data() + kNamePrefix.size(), name.data() + name.size(), number);
  return number < not_run_.size() ? std::optional(number) : std::nullopt;
}

Operation* History::Next(uint32_t connection) const {
  return not_run_[connection].empty() ? nullptr : not_run_[connection].front();
}

resp::Reply ParseReply(std::string_view bytes) {
  resp::ReplyParser parser;
  parser.Feed(bytes);
  resp::Reply reply;
  return parser.Next(&reply) == resp::ReplyParser::Result::kReply ? reply : resp::Reply{};
}

std::string ReplyText(const resp::Reply& reply) {
  using enum resp::Reply::Kind;
  if (reply.kind == kNull) return "nil";
  if (reply.kind == kInteger) return std::to_string(reply.integer);
  if (reply.kind == kBulk) return "\"" + reply.text + "\"";
  if (reply.kind != kArray) return reply.text;
  std::vector<std::string> items;
  for (const resp::Reply& item : reply.items) items.push_back(ReplyText(item));
  return "[" + absl::StrJoin(items, ", ") + "]";
}

std::string InstantText(Instant at) {
  return absl::StrFormat("%d.%03d s", at.us / 1'000'000, at.us / 1000 % 1000);
}

}  // namespace gossamer::sim::traffic
