#include "core/commands/types/stream_reads.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/table/families.h"
#include "core/commands/types/group_delivery.h"
#include "core/commands/types/stream_key.h"

namespace gossamer {
namespace {

struct StreamReadOptions {
  std::optional<int64_t> timeout_ms;
  size_t most = SIZE_MAX;  // entries of each stream
  std::optional<std::string_view> group;
  std::string_view consumer;
  bool acknowledges = true;
};

// Checks the words behind STREAMS, which are so many.
bool CheckStreamList(Call& call, const StreamReadOptions& options, size_t words) {
  const bool grouped = call.command.name == "xreadgroup";
  if (words != 2 * call.keys.size()) {
    return Reject(call, "ERR Unbalanced '" + std::string(call.command.name) +
                            "' list of streams: for each stream key an ID or '" +
                            (grouped ? ">" : "$") + "' must be specified.");
  }
  return !grouped || options.group || Reject(call, "ERR Missing GROUP option for XREADGROUP");
}

bool ReadStreamReadOptions(Call& call, StreamReadOptions* options) {
  for (size_t at = 1; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    const size_t more = call.words.size() - at - 1;
    if (more >= 1 && IsWord(word, "streams")) return CheckStreamList(call, *options, more);
    if (more >= 1 && IsWord(word, "block")) {
      options->timeout_ms = ReadTimeoutMs(call, call.words[++at]);
      if (!options->timeout_ms) return false;
    } else if (more >= 1 && IsWord(word, "count")) {
      const std::optional<uint64_t> count = ReadClamped(call, call.words[++at]);
      if (!count) return false;
      options->most = *count == 0 ? SIZE_MAX : *count;
    } else if (more >= 2 && IsWord(word, "group")) {
      options->group = call.words[++at];
      options->consumer = call.words[++at];
    } else if (IsWord(word, "noack")) {
      options->acknowledges = false;
    } else {
      break;
    }
    if (call.command.name == "xread" && (options->group || !options->acknowledges)) {
      return Reject(call, std::string("ERR The ") + (options->group ? "GROUP" : "NOACK") +
                              " option is only supported by XREADGROUP. You called XREAD instead.");
    }
  }
  return Reject(call, kSyntaxError);
}

// Reads behind which id XREAD begins in the `i`th of its streams.
std::optional<StreamId> ReadStart(Call& call, const Stream* stream, size_t i) {
  const std::string_view word = call.words.last(call.keys.size())[i];
  if (word == "$") {
    // It stands for what was there when the client began to wait.
    if (call.session.resumed) return call.session.wait_ids[i];
    return stream == nullptr ? StreamId{} : stream->last_id;
  }
  if (word == "+") {
    return stream == nullptr || stream->entries.size() == 0 ? StreamId{}
                                                            : stream->last_id.Previous();
  }
  if (word != ">") return ReadStreamId(call, word);
  call.reply.Error(
      "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> "
      "<consumer> option.");
  return std::nullopt;
}

// The same for XREADGROUP, where the greatest id asks for entries that are new to the group.
std::optional<StreamId> ReadGroupStart(Call& call, size_t i) {
  const std::string word(call.words.last(call.keys.size())[i]);
  if (word == ">") return StreamId::Max();
  if (word != "$" && word != "+") return ReadStreamId(call, word);
  call.reply.Error(
      "ERR The " + word +
      " ID is meaningless in the context of XREADGROUP: you want to read the history of this "
      "consumer by specifying a proper ID, or use the > ID to get new messages. The " +
      word + " ID would just return an empty result set.");
  return std::nullopt;
}

std::vector<StreamEntry> EntriesBehind(const Stream* stream, StreamId id, size_t most) {
  if (stream == nullptr || stream->entries.last_id() <= id) return {};
  return stream->entries.Oldest({*id.Next()}, most);
}

// What the reply says of one stream. A pending entry that is gone has no texts.
struct StreamNews {
  std::string_view key;
  std::vector<StreamEntry> entries;
};

std::vector<StreamEntry> DeliverNew(const Call& call, const StreamReadOptions& options,
                                    GroupDelivery* delivery) {
  const Stream& stream = delivery->stream();
  const GroupPosition& position = delivery->group().position;
  std::vector<StreamEntry> entries = EntriesBehind(&stream, position.last_id, options.most);
  for (const StreamEntry& entry : entries) {
    delivery->MoveTo(stream.Advance(position, entry.id));
    if (options.acknowledges) delivery->Claim(entry.id, call.now_ms(), 1);
  }
  return entries;
}

std::vector<StreamEntry> DeliverAgain(StreamId id, size_t most, GroupDelivery* delivery) {
  std::vector<StreamEntry> entries;
  const auto& owned = delivery->consumer().pending;
  for (auto at = owned.upper_bound(id); at != owned.end() && entries.size() < most;
       at = owned.upper_bound(id)) {
    id = *at;
    const std::optional<StreamEntry> entry = delivery->stream().entries.Find(id);
    if (entry) delivery->Repeat(id);
    entries.push_back(entry.value_or(StreamEntry{id, {}, {}}));
  }
  return entries;
}

void CollectNews(Call& call, const StreamReadOptions& options, StreamKey* key, StreamId start,
                 std::vector<StreamNews>* news) {
  const bool again = options.group && start != StreamId::Max();
  std::vector<StreamEntry> entries;
  if (options.group) {
    GroupDelivery delivery(call, key, *options.group, options.consumer);
    entries =
        again ? DeliverAgain(start, options.most, &delivery) : DeliverNew(call, options, &delivery);
    // To Valkey, a pending entry that the stream no longer has counts as delivered, too.
    if (!entries.empty()) key->Change();
  } else {
    entries = EntriesBehind(key->stream(), start, options.most);
  }
  if (again || !entries.empty()) news->push_back({key->name(), std::move(entries)});
}

void ReplyNews(const std::vector<StreamNews>& news, ReplyWriter* reply) {
  reply->resp3() ? reply->Map(news.size()) : reply->Array(news.size());
  for (const StreamNews& one : news) {
    if (!reply->resp3()) reply->Array(2);
    reply->Bulk(one.key);
    ReplyEntries(one.entries, reply);
  }
}

// XREAD [COUNT count] [BLOCK ms] STREAMS key ... id ...; XREADGROUP also has GROUP group consumer
// [NOACK].
void XRead(Call& call) {
  StreamReadOptions options;
  if (!ReadStreamReadOptions(call, &options)) return;
  std::deque<StreamKey> keys;
  std::vector<StreamId> starts;
  for (size_t i = 0; i < call.keys.size(); ++i) {
    const StreamKey& key = keys.emplace_back(call, call.keys[i]);
    if (!key.ok() || (options.group && NeedGroup(call, key, *options.group) == nullptr)) return;
    const auto start = options.group ? ReadGroupStart(call, i) : ReadStart(call, key.stream(), i);
    if (!start) return;
    starts.push_back(*start);
  }
  std::vector<StreamNews> news;
  call.data.log.BeginTransaction();
  for (size_t i = 0; i < keys.size() && !call.session.TimedOut(call.data.now.mono); ++i) {
    CollectNews(call, options, &keys[i], starts[i], &news);
  }
  call.data.log.EndTransaction();
  if (!news.empty()) return ReplyNews(news, &call.reply);
  // More would not fit into microseconds, and this is as good as for ever.
  constexpr int64_t kMaxMs = int64_t{1} << 50;
  const Duration timeout = Millis(std::min(options.timeout_ms.value_or(0), kMaxMs));
  if (!options.timeout_ms || !Waits(call, call.keys, ValueType::kStream, timeout)) {
    return call.reply.NullArray();
  }
  call.session.wait_ids = std::move(starts);
  call.session.wait_group = options.group;
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kStreamReadCommands[] = {
    {"xread", -4, kReadOnly | kBlocking | kMovableKeys, kStream, "5.0.0", XRead,
     "Returns the entries after an ID, optionally blocking until there are some.",
     {KeysAfter("STREAMS", 1, kRead | kAccess, -1, 2)}},
    {"xreadgroup", -7, kWrite | kBlocking | kMovableKeys, kStream, "5.0.0", XRead,
     "Reads new entries of a group for a consumer, or the consumer's pending entries.",
     {KeysAfter("STREAMS", 4, kRead | kAccess, -1, 2)}},
};
// clang-format on

}  // namespace

std::span<const Command> StreamReadCommands() { return kStreamReadCommands; }

bool HasStreamNews(const DataState& data, const Session& session) {
  for (size_t i = 0; i < session.wait_keys.size(); ++i) {
    const std::string& name = session.wait_keys[i];
    const Entry* entry = data.keys.Find(session.database, data.keys.KeyOf(name));
    const bool there =
        entry != nullptr && entry->type() == ValueType::kStream && !IsExpired(data, *entry);
    if (!session.wait_group) {
      if (there && StreamOf(*entry).entries.last_id() > session.wait_ids[i]) return true;
      continue;
    }
    if (!there) return true;
    const Stream& stream = StreamOf(*entry);
    const ConsumerGroup* group = stream.groups.Find(*session.wait_group);
    if (group == nullptr || stream.entries.last_id() > group->position.last_id) return true;
  }
  return false;
}

}  // namespace gossamer
