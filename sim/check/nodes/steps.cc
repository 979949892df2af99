#include "sim/check/nodes/steps.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "core/commands/table/command_table.h"
#include "sim/check/nodes/specification.h"

namespace gossamer::sim::traffic {
namespace {

using Kind = resp::Reply::Kind;

// A command with one of these errors has had no effect.
constexpr std::string_view kRefusals[] = {"MOVED",   "ASK",        "TRYAGAIN",  "CLUSTERDOWN",
                                          "LOADING", "MASTERDOWN", "EXECABORT", "NOAUTH"};

bool IsRefusal(const resp::Reply& reply) {
  const std::string_view code = std::string_view(reply.text).substr(0, reply.text.find(' '));
  return reply.kind == Kind::kError && std::ranges::count(kRefusals, code) > 0;
}

// `commands` are the operation itself, or those that an EXEC has run.
void AddStep(const Operation& operation, const std::vector<const Operation*>& commands,
             const ConnectionInfo& connection, std::vector<std::vector<ClientStep>>* steps) {
  const bool is_exec = operation.name() == "EXEC";
  const resp::Reply* const reply = operation.reply ? &*operation.reply : nullptr;
  if (reply != nullptr && (IsRefusal(*reply) || (is_exec && reply->kind == Kind::kNull))) return;
  const bool has_results = reply != nullptr && (!is_exec || reply->items.size() == commands.size());
  ClientStep step{.operation = &operation, .to = operation.answered_at};
  if (reply == nullptr) {
    // A server with threads may close a connection before its last command has run.
    step.to = operation.run_at != kNever ? std::max(operation.run_at, connection.closed_at())
                                         : connection.closed_at();
  }
  size_t tag = 0;
  for (size_t i = 0; i < commands.size(); ++i) {
    const Arguments& command = commands[i]->arguments;
    const bool writes = !OnlyReads(command);
    if (!writes && !has_results) continue;
    for (const uint32_t key : KeysOf({command})) {
      tag = TagOf(key);
      step.keys.set(key % kKeysPerTag);
    }
    step.writes = step.writes || writes;
    if (has_results) step.calls.push_back({&command, is_exec ? &reply->items[i] : reply});
  }
  if (step.keys.any()) (*steps)[tag].push_back(std::move(step));
}

}  // namespace

bool OnlyReads(const Arguments& command) {
  static const auto* const kTable = new CommandTable({});
  const Command* const found = kTable->Find(command[0]);
  return found != nullptr && found->Has(CommandFlag::kReadOnly);
}

std::vector<std::vector<ClientStep>> StepsOf(const History& history, uint32_t tags) {
  std::vector<std::vector<ClientStep>> steps(tags);
  std::map<uint32_t, std::vector<const Operation*>> queued;  // by connection
  for (const Operation& operation : history.operations()) {
    const ConnectionInfo& connection = history.connection(operation.connection);
    // WATCH shows no value, and which entries XREAD waits for depends on when it has begun.
    if (connection.readonly || operation.name() == "WATCH" || operation.name() == "XREAD") continue;
    if (operation.reply && operation.reply->kind == Kind::kSimple &&
        operation.reply->text == "QUEUED") {
      queued[operation.connection].push_back(&operation);
    } else if (operation.name() == "EXEC") {
      AddStep(operation, std::exchange(queued[operation.connection], {}), connection, &steps);
    } else {
      AddStep(operation, {&operation}, connection, &steps);
    }
  }
  return steps;
}

}  // namespace gossamer::sim::traffic
