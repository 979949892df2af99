#include "core/commands/dispatch/request_keys.h"

#include <optional>
#include <set>
#include <utility>

#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/dispatch.h"

namespace gossamer {
namespace {

using RequestWords = std::span<const std::string_view>;

// Calls visit(command, words) for each command of the transaction.
template <class Visit>
void ForEachQueued(const DataState& data, const Session& session, Visit visit) {
  for (const Transaction::Words& words : session.transaction.queued()) {
    const std::string_view name = words[0];
    const Command* command = Prepare(data, session, {&name, 1}).command;
    if (command->container && words.size() > 1) {
      command = data.commands.FindSubcommand(*command, words[1]);
    }
    if (command != nullptr)
      visit(*command, std::vector<std::string_view>(words.begin(), words.end()));
  }
}

template <class Visit>
void ForEachKeyOf(const DataState& data, const Command& command, RequestWords words, Visit visit) {
  std::vector<FoundKey> found;
  if (!command.has_keys() || !FindKeys(command, words, &found)) return;
  for (const FoundKey& key : found) visit(data.keys.KeyOf(words[key.at]));
}

bool CrossesDatabases(const Command& command, RequestWords words, DatabaseId database) {
  if (command.name != "copy") return command.name == "move";
  for (size_t at = 3; at + 1 < words.size(); ++at) {
    if (IsWord(words[at], "db") && ParseInteger(words[at + 1]) != int64_t{database.value})
      return true;
  }
  return false;
}

}  // namespace

std::vector<Key> QueuedKeys(const DataState& data, const Session& session) {
  if (!session.transaction.open()) return {};
  // The conditions of a transaction that has failed are not evaluated.
  std::vector<Key> keys = session.transaction.failed() ? std::vector<Key>() : data.keys_of_call;
  ForEachQueued(data, session, [&](const Command& command, RequestWords words) {
    ForEachKeyOf(data, command, words, [&keys](const Key& key) { keys.push_back(key); });
  });
  return keys;
}

bool MayRedirectInCluster(const DataState& data, const Session& session, const Command& command) {
  if (session.readonly || data.routing->my_primary == Routing::kNobody) return false;
  return data.keys_of_call.empty() && (command.name != "exec" || QueuedKeys(data, session).empty());
}

std::string RedirectionToPrimary(const DataState& data, const Session& session) {
  const Routing& routing = *data.routing;
  if (!routing.in_cluster) {
    return "REDIRECT " + data.primary.ip + ":" + std::to_string(data.primary.port);
  }
  const Routing::Place& place = PlaceOf(routing, routing.my_primary, session.tls);
  return "REDIRECT " + (session.ipv6 ? place.ipv6 : place.ipv4);
}

bool UsesGrantedSlot(const DataState& data, const Session& session, const Command& command) {
  if (data.migrations.under_way().empty() || data.commit.enabled()) return false;
  if (session.in_script() || command.Has(CommandFlag::kPubsub)) return false;
  const std::vector<Key> keys =
      command.name == "exec" ? QueuedKeys(data, session) : data.keys_of_call;
  const auto grants = [&keys](const SlotMigration& one) {
    return one.state == MigrationState::kGranted && one.slots.test(keys[0].slot);
  };
  return !keys.empty() && data.migrations.Find(grants) != nullptr;
}

void SurveyOpenSlot(const DataState& data, const Session& session, const Command& command,
                    RequestWords words, KeyAccess* access) {
  access->migrates = command.name == "migrate";
  DatabaseId database = session.database;
  // One key that is named again and again cannot be here in part.
  std::set<std::pair<uint32_t, std::string_view>> seen;
  const auto survey = [&](const Command& one, RequestWords its_words) {
    if (one.name == "select") {
      const int64_t number = ParseInteger(its_words[1]).value_or(-1);
      if (number >= 0 && number < data.keys.databases()) database = {static_cast<uint32_t>(number)};
    }
    if (CrossesDatabases(one, its_words, database)) access->crosses_databases = true;
    ForEachKeyOf(data, one, its_words, [&](const Key& key) {
      if (!seen.emplace(database.value, key.text).second) return;
      const Entry* entry = data.keys.Find(database, key);
      if (entry != nullptr && !IsExpired(data, *entry)) ++access->present;
    });
  };
  if (command.name == "exec") {
    survey(command, words);
    ForEachQueued(data, session, survey);
  } else if (!session.transaction.open()) {
    survey(command, words);
  }
  access->keys = static_cast<uint32_t>(seen.size());
}

}  // namespace gossamer
