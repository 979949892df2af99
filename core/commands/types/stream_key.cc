#include "core/commands/types/stream_key.h"

#include <string>

#include "core/base/strings.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

std::optional<StreamId> ReadRangeEnd(Call& call, std::string_view word, bool first) {
  if (word == "-") return StreamId{};
  if (word == "+") return StreamId::Max();
  const bool open = word.starts_with('(');
  const auto id = ReadStreamId(call, word.substr(open ? 1 : 0), first ? 0 : UINT64_MAX);
  if (!id || !open) return id;
  const std::optional<StreamId> inner = first ? id->Next() : id->Previous();
  if (inner) return inner;
  call.reply.Error(first ? "ERR invalid start ID for the interval"
                         : "ERR invalid end ID for the interval");
  return std::nullopt;
}

}  // namespace

std::optional<StreamId> ParseStreamId(std::string_view word, uint64_t sequence) {
  constexpr size_t kMaxBytes = 127;
  if (word.size() > kMaxBytes) return std::nullopt;
  word = word.substr(0, word.find('\0'));
  const size_t dash = word.find('-');
  const std::optional<uint64_t> ms = ParseLenientUnsigned(word.substr(0, dash));
  const std::optional<uint64_t> second =
      dash == std::string_view::npos ? sequence : ParseLenientUnsigned(word.substr(dash + 1));
  return ms && second ? std::optional(StreamId{*ms, *second}) : std::nullopt;
}

std::optional<StreamId> ReadStreamId(Call& call, std::string_view word, uint64_t sequence) {
  const std::optional<StreamId> id = ParseStreamId(word, sequence);
  if (!id) call.reply.Error("ERR Invalid stream ID specified as stream command argument");
  return id;
}

std::optional<std::vector<StreamId>> ReadStreamIds(Call& call,
                                                   std::span<const std::string_view> words) {
  std::vector<StreamId> ids;
  for (const std::string_view word : words) {
    const std::optional<StreamId> id = ReadStreamId(call, word);
    if (!id) return std::nullopt;
    ids.push_back(*id);
  }
  return ids;
}

std::optional<StreamRange> ReadStreamRange(Call& call, std::string_view first,
                                           std::string_view last) {
  const std::optional<StreamId> from = ReadRangeEnd(call, first, true);
  if (!from) return std::nullopt;
  const std::optional<StreamId> to = ReadRangeEnd(call, last, false);
  return to ? std::optional(StreamRange{*from, *to}) : std::nullopt;
}

std::optional<uint64_t> ReadClamped(Call& call, std::string_view word, std::string_view error) {
  const std::optional<int64_t> number = ReadCount(call, word, INT64_MIN, error);
  if (!number) return std::nullopt;
  return static_cast<uint64_t>(std::max<int64_t>(*number, 0));
}

void ReplyEntry(const StreamEntry& entry, ReplyWriter* reply) {
  reply->Array(2);
  reply->Bulk(entry.id.Text());
  if (entry.texts.empty()) return reply->NullArray();
  reply->Array(2 * entry.CountFields());
  entry.ForEachText([reply](std::string_view text) { reply->Bulk(text); });
}

void ReplyEntries(std::span<const StreamEntry> entries, ReplyWriter* reply) {
  reply->Array(entries.size());
  for (const StreamEntry& entry : entries) ReplyEntry(entry, reply);
}

const ConsumerGroup* NeedGroup(Call& call, const StreamKey& key, std::string_view name) {
  const ConsumerGroup* const group = key.group(name);
  if (group != nullptr || !key.ok()) return group;
  const bool reads = call.command.name == "xreadgroup";
  call.reply.Error("NOGROUP No such key '" + std::string(key.name()) + "' or consumer group '" +
                   std::string(name) + (reads ? "' in XREADGROUP with GROUP option" : "'"));
  return nullptr;
}

const ConsumerGroup* NeedGroupOfSubcommand(Call& call, const StreamKey& key,
                                           std::string_view no_key_error) {
  const ConsumerGroup* const group = key.group(call.words[3]);
  if (group != nullptr || !key.ok()) return group;
  if (key.stream() == nullptr) {
    call.reply.Error(no_key_error);
  } else {
    call.reply.Error("NOGROUP No such consumer group '" + std::string(call.words[3]) +
                     "' for key name '" + std::string(key.name()) + "'");
  }
  return nullptr;
}

}  // namespace gossamer
