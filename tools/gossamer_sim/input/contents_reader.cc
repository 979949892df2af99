#include "tools/gossamer_sim/input/contents_reader.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "core/base/sha.h"
#include "sim/inventory/describe/node_contents.h"

namespace gossamer::tool {

std::set<std::string> ContentsReader::MissingPermissions() const {
  const std::scoped_lock lock(mutex_);
  return missing_permissions_;
}

uint64_t ContentsReader::NumberOf(std::string_view secret) {
  const std::scoped_lock lock(mutex_);
  return secret_numbers_.emplace(Sha256Text(secret), secret_numbers_.size()).first->second;
}

std::vector<resp::Reply> ContentsReader::Call(const std::string& permission,
                                              const std::vector<net::Command>& commands,
                                              NodeSession* session) {
  std::vector<resp::Reply> replies;
  if (MissingPermissions().contains(permission) || session->Call(commands, &replies)) return {};
  const auto error = std::ranges::find_if(replies, IsErrorReply);
  if (error == replies.end()) return replies;
  const std::scoped_lock lock(mutex_);
  if (error->text.starts_with("NOPERM")) missing_permissions_.insert(permission);
  return {};
}

void ContentsReader::ReadDefinitions(NodeSession* session, sim::NodeReport* report) {
  const auto number = [this](std::string_view secret) { return NumberOf(secret); };
  const auto ask = [&](const char* permission, net::Command command) {
    std::vector<resp::Reply> replies = Call(permission, {std::move(command)}, session);
    return replies.empty() ? resp::Reply() : std::move(replies.front());
  };
  if (!report->config.empty()) {
    if (auto config = sim::ReadAllConfig(ask("+config|get", {"CONFIG", "GET", "*"}), number))
      report->all_config = std::make_shared<const sim::ServerFields>(*std::move(config));
  }
  report->users = sim::ReadUsers(ask("+acl|list", {"ACL", "LIST"}), number);
  if (sim::FieldNumber(report->info, "number_of_libraries") > 0u)
    report->functions = sim::ReadFunctions(ask("+function|list", {"FUNCTION", "LIST"}));
}

bool ContentsReader::CountKeys(const SlotSet& slots, NodeSession* session, SlotCounts* counts) {
  // A server runs a batch in well under a millisecond, and serves other clients in between.
  constexpr size_t kBatchSlots = 512;
  // The first command goes alone, in case it is denied.
  size_t limit = 1;
  for (Slot next = 0; next < kSlots; limit = kBatchSlots) {
    std::vector<Slot> batch;
    std::vector<net::Command> commands;
    for (; next < kSlots && batch.size() < limit; ++next) {
      if (!slots.test(next)) continue;
      batch.push_back(next);
      commands.push_back({"CLUSTER", "COUNTKEYSINSLOT", std::to_string(next)});
    }
    if (batch.empty()) break;
    const std::vector<resp::Reply> replies = Call("+cluster|countkeysinslot", commands, session);
    if (replies.empty()) return false;
    for (size_t i = 0; i < batch.size(); ++i) {
      if (replies[i].integer > 0) (*counts)[batch[i]] += static_cast<uint64_t>(replies[i].integer);
    }
  }
  return true;
}

bool ContentsReader::CountKeysOutside(const SlotSet& owned, uint64_t database, NodeSession* session,
                                      SlotCounts* counts) {
  SlotSet others = SlotSet::All();
  others -= owned;
  const auto total = [&]() -> std::optional<uint64_t> {
    const std::vector<resp::Reply> replies = Call("+info", {{"INFO", "keyspace"}}, session);
    if (replies.empty()) return std::nullopt;
    return sim::KeyCountsIn(sim::ReadInfoReply(replies.front()))[database];
  };
  // The owned slots are usually far fewer, and account for all keys unless the total changes.
  if (owned.count() < others.count()) {
    const std::optional<uint64_t> before = total();
    SlotCounts own;
    if (!before || !CountKeys(owned, session, &own)) return false;
    uint64_t sum = 0;
    for (const auto& [slot, keys] : own) sum += keys;
    const std::optional<uint64_t> after = total();
    if (!after) return false;
    if (before == sum && after == sum) return true;
  }
  return CountKeys(others, session, counts);
}

void ContentsReader::CountForeignKeys(const SlotSet& owned, NodeSession* session,
                                      sim::NodeReport* report) {
  constexpr size_t kMostDatabases = 16;
  const std::map<uint64_t, uint64_t> databases = sim::KeyCountsIn(report->info);
  if (databases.size() > kMostDatabases) return;
  SlotCounts counts;
  for (const auto& [database, keys] : databases) {
    if (database > 0 && Call("+select", {{"SELECT", std::to_string(database)}}, session).empty())
      return;
    if (!CountKeysOutside(owned, database, session, &counts)) return;
  }
  report->foreign_keys = std::move(counts);
}

}  // namespace gossamer::tool
