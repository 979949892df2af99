// The commands that add, remove and show the entries of streams. SOURCE: Valkey 9.1, t_stream.c
// xaddCommand() and its neighbours.
#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/table/families.h"
#include "core/commands/types/stream_key.h"
#include "core/commands/types/stream_references.h"

namespace gossamer {
namespace {

// ---- Adding and trimming ----

// The options of XADD and XTRIM.
struct TrimOptions {
  StreamEntries::TrimRule rule;
  size_t threshold_at = 0;  // the word with the length or the id; 0: nothing is trimmed
  bool by_length = false;
  std::optional<int64_t> limit;
  bool makes_stream = true;
  bool idempotent = false;  // IDMP or IDMPAUTO of Redis
  ReferencePolicy references = ReferencePolicy::kKeep;
  size_t end = 2;  // the word behind the options
};

std::optional<int64_t> ReadNotNegative(Call& call, std::string_view word, std::string_view error) {
  return ReadCount(call, word, 0, ParseInteger(word) ? error : kNotInteger);
}

// Reads `MAXLEN|MINID [=|~] threshold`, and moves the end of the options to its last word.
bool ReadThreshold(Call& call, TrimOptions* options) {
  if (options->threshold_at != 0) {
    return Reject(call,
                  "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
  }
  size_t& at = options->end;
  options->by_length = IsWord(call.words[at++], "maxlen");
  if (at + 1 < call.words.size() && (call.words[at] == "~" || call.words[at] == "=")) {
    options->rule.whole_blocks = call.words[at++] == "~";
  }
  options->threshold_at = at;
  if (options->by_length) {
    const auto length =
        ReadNotNegative(call, call.words[at], "ERR The MAXLEN argument must be >= 0.");
    if (length) options->rule.max_length = static_cast<size_t>(*length);
    return length.has_value();
  }
  const std::optional<StreamId> id = ReadStreamId(call, call.words[at]);
  if (id) options->rule.min_id = *id;
  return id.has_value();
}

// Reads options until a word is none.
bool ReadTrimOptions(Call& call, TrimOptions* options) {
  for (size_t& at = options->end; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    const bool more = at + 1 < call.words.size();
    if (more && (IsWord(word, "maxlen") || IsWord(word, "minid"))) {
      if (!ReadThreshold(call, options)) return false;
    } else if (more && IsWord(word, "limit")) {
      options->limit =
          ReadNotNegative(call, call.words[++at], "ERR The LIMIT argument must be >= 0.");
      if (!options->limit) return false;
    } else if (IsWord(word, "nomkstream") && call.command.name == "xadd") {
      options->makes_stream = false;
    } else if (call.session.replays() && ParseReferencePolicy(word)) {
      options->references = *ParseReferencePolicy(word);
    } else if (call.session.replays() && (IsWord(word, "idmp") || IsWord(word, "idmpauto"))) {
      options->idempotent = true;
      at = std::min(at + (IsWord(word, "idmp") ? 2 : 1), call.words.size() - 1);
    } else {
      break;
    }
  }
  return true;
}

// Decides how many entries may go at once.
bool SettleLimit(Call& call, TrimOptions* options) {
  if (options->threshold_at == 0 && options->limit.value_or(0) != 0) {
    return Reject(call,
                  "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
  }
  if (options->threshold_at == 0 && call.command.name == "xtrim") {
    return Reject(call, "ERR syntax error, XTRIM must be called with a trimming strategy");
  }
  // A primary says exactly what went.
  if (call.session.from_primary) return true;
  if (!options->rule.whole_blocks) {
    return !options->limit ||
           Reject(call, "ERR syntax error, LIMIT cannot be used without the special ~ option");
  }
  constexpr int64_t kBlocksAtOnce = 100;
  const int64_t each = std::min<int64_t>(call.data.options.stream_block_entries, 10'000);
  const int64_t limit = options->limit.value_or(kBlocksAtOnce * (each == 0 ? 100 : each));
  if (limit != 0) options->rule.most_removed = static_cast<size_t>(limit);
  return true;
}

// Logs the command with the id that was chosen, if any, and with the threshold that trimming came
// to, as the blocks of a replica may be others.
void LogExactly(Call& call, const TrimOptions& options, const StreamEntries& entries,
                std::string_view id) {
  std::vector<std::string_view> words(call.words.begin(), call.words.end());
  if (!id.empty()) words[options.end] = id;
  std::string threshold;
  if (options.rule.whole_blocks) {
    const StreamId first = entries.size() == 0 ? StreamId::Max() : entries.first_id();
    threshold = options.by_length ? std::to_string(entries.size()) : first.Text();
    words[options.threshold_at - 1] = "=";
    words[options.threshold_at] = threshold;
  }
  // Tools that replay the log as a client may not combine LIMIT with an exact threshold.
  for (size_t at = options.end; options.limit && at-- > 2;) {
    const auto word = words.begin() + static_cast<std::ptrdiff_t>(at);
    if (IsWord(*word, "limit")) words.erase(word, word + 2);
  }
  LogAs(call, words);
}

// Reads `*`, `ms-*` or an id as the range of ids that a new entry may get.
std::optional<StreamRange> ReadWantedIds(Call& call, std::string_view word) {
  if (word == "*") return StreamRange{{static_cast<uint64_t>(call.now_ms()), 0}};
  const bool any_sequence = word.ends_with("-*") && word.find('-') == word.size() - 2;
  if (any_sequence) word.remove_suffix(2);
  const std::optional<StreamId> id = ReadStreamId(call, word);
  if (!id) return std::nullopt;
  return StreamRange{*id, {id->ms, any_sequence ? UINT64_MAX : id->sequence}};
}

bool FitsInDumps(StreamEntries::Texts fields) {
  constexpr size_t kMaxEntryBytes = size_t{1} << 30;
  size_t bytes = 0;
  for (const std::string_view text : fields) bytes += text.size() + 1;
  return bytes <= kMaxEntryBytes;
}

// XADD key [NOMKSTREAM] [MAXLEN|MINID [=|~] threshold [LIMIT count]] id field value ...
void XAdd(Call& call) {
  TrimOptions options;
  if (!ReadTrimOptions(call, &options)) return;
  if (options.end == call.words.size()) return WrongArity(call.command, &call.reply);
  // Redis propagates an entry that it has added with its ID, and a duplicate with the star.
  if (options.idempotent && call.words[options.end] == "*") return call.reply.Null();
  const std::optional<StreamRange> wanted = ReadWantedIds(call, call.words[options.end]);
  if (!wanted || !SettleLimit(call, &options)) return;
  const StreamEntries::Texts fields = call.words.subspan(options.end + 1);
  if (fields.empty() || fields.size() % 2 != 0) return WrongArity(call.command, &call.reply);
  if (wanted->last == StreamId{}) {
    return call.reply.Error("ERR The ID specified in XADD must be greater than 0-0");
  }
  StreamKey key(call, call.keys[0]);
  if (!key.ok()) return;
  if (key.stream() == nullptr && !options.makes_stream) return call.reply.Null();
  const auto least = (key.stream() == nullptr ? StreamId{} : key.stream()->last_id).Next();
  if (!least) {
    return call.reply.Error(
        "ERR The stream has exhausted the last possible ID, unable to add more items");
  }
  if (*least > wanted->last) {
    return call.reply.Error(
        "ERR The ID specified in XADD is equal or smaller than the target stream top item");
  }
  if (!FitsInDumps(fields)) return call.reply.Error("ERR Elements are too large to be stored");
  Stream& stream = key.Change();
  stream.last_id = std::max(*least, wanted->first);
  stream.entries_added = SaturatingIncrement(stream.entries_added);
  stream.entries.Append(stream.last_id, fields,
                        {static_cast<size_t>(call.data.options.stream_block_entries),
                         call.data.options.stream_block_bytes});
  key.Note(KeyEventKind::kStream, "xadd");
  if (options.threshold_at != 0 && TrimStream(options.rule, options.references, &stream) != 0) {
    key.Note(KeyEventKind::kStream, "xtrim");
  }
  const std::string id = stream.last_id.Text();
  call.reply.Bulk(id);
  Changed(call);
  LogExactly(call, options, stream.entries, id);
}

void ReplyRemovedEntries(Call& call, StreamKey* key, size_t removed) {
  call.reply.Integer(static_cast<int64_t>(removed));
  if (removed == 0) return;
  // Only now is it known that there is news for those who watch.
  key->Change();
  key->Note(KeyEventKind::kStream, call.command.name);
  Changed(call, removed);
}

// XTRIM key MAXLEN|MINID [=|~] threshold [LIMIT count]
void XTrim(Call& call) {
  TrimOptions options;
  if (!ReadTrimOptions(call, &options)) return;
  if (options.end != call.words.size()) return call.reply.Error(kSyntaxError);
  if (!SettleLimit(call, &options)) return;
  StreamKey key(call, call.keys[0]);
  if (!key.ok()) return;
  if (key.stream() == nullptr) return call.reply.Integer(0);
  Stream& stream = key.ChangeQuietly();
  ReplyRemovedEntries(call, &key, TrimStream(options.rule, options.references, &stream));
  if (call.changes != 0) LogExactly(call, options, stream.entries, "");
}

void XDel(Call& call) {
  StreamKey key(call, call.keys[0]);
  if (!key.ok()) return;
  if (key.stream() == nullptr) return call.reply.Integer(0);
  const auto ids = ReadStreamIds(call, call.words.subspan(2));
  if (!ids) return;
  Stream& stream = key.ChangeQuietly();
  const size_t before = stream.entries.size();
  for (const StreamId id : *ids) {
    if (stream.entries.Erase(id)) stream.max_deleted_id = std::max(stream.max_deleted_id, id);
  }
  ReplyRemovedEntries(call, &key, before - stream.entries.size());
}

// XSETID key id [ENTRIESADDED count] [MAXDELETEDID id]
void XSetId(Call& call) {
  const auto too_small = [&call](const std::string& what, const std::string& than) {
    call.reply.Error("ERR The " + what + " specified in XSETID is smaller than " + than);
  };
  const std::optional<StreamId> id = ReadStreamId(call, call.words[2]);
  if (!id) return;
  std::optional<int64_t> added;
  std::optional<StreamId> deleted = StreamId{};
  for (size_t at = 3; at < call.words.size(); at += 2) {
    const bool more = at + 1 < call.words.size();
    if (more && IsWord(call.words[at], "entriesadded")) {
      added = ReadNotNegative(call, call.words[at + 1], "ERR entries_added must be positive");
      if (!added) return;
    } else if (more && IsWord(call.words[at], "maxdeletedid")) {
      deleted = ReadStreamId(call, call.words[at + 1]);
      if (!deleted) return;
      if (*id < *deleted) return too_small("ID", "the provided max_deleted_entry_id");
    } else {
      return call.reply.Error(kSyntaxError);
    }
  }
  StreamKey key(call, call.keys[0]);
  if (!key.ok()) return;
  if (key.stream() == nullptr) return call.reply.Error(kNoSuchKey);
  Stream& stream = key.ChangeQuietly();
  // Redis 7.0 allows it, and may be the primary.
  if (*id < stream.max_deleted_id && !call.session.from_primary) {
    return too_small("ID", "current max_deleted_entry_id");
  }
  if (*id < stream.entries.last_id()) return too_small("ID", "the target stream top item");
  if (added && static_cast<size_t>(*added) < stream.entries.size()) {
    return too_small("entries_added", "the target stream length");
  }
  key.Change();
  stream.last_id = *id;
  stream.entries_added = added.value_or(stream.entries_added);
  stream.max_deleted_id = *deleted != StreamId{} ? *deleted : std::min(stream.max_deleted_id, *id);
  key.Note(KeyEventKind::kStream, "xsetid");
  Changed(call);
  call.reply.Simple("OK");
}

// ---- Reading ----

void XLen(Call& call) {
  const TypedKey<StreamValue> key(call, call.keys[0], ValueType::kStream);
  if (key.ok()) call.reply.Integer(static_cast<int64_t>(key.size()));
}

// XRANGE key first last [COUNT count], and XREVRANGE with the ends the other way round.
void XRange(Call& call) {
  const bool back = call.command.name == "xrevrange";
  const auto range = ReadStreamRange(call, call.words[back ? 3 : 2], call.words[back ? 2 : 3]);
  if (!range) return;
  std::optional<uint64_t> most = SIZE_MAX;
  for (size_t at = 4; at < call.words.size(); at += 2) {
    if (at + 1 == call.words.size() || !IsWord(call.words[at], "count")) {
      return call.reply.Error(kSyntaxError);
    }
    most = ReadClamped(call, call.words[at + 1]);
    if (!most) return;
  }
  const StreamKey key(call, call.keys[0]);
  if (!key.ok()) return;
  if (key.stream() == nullptr) return call.reply.Array(0);
  if (*most == 0) return call.reply.NullArray();
  const StreamEntries& entries = key.stream()->entries;
  ReplyEntries(back ? entries.Newest(*range, *most) : entries.Oldest(*range, *most), &call.reply);
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kStreamCommands[] = {
    {"xadd", -5, kWrite | kDenyOom | kFast, kStream, "5.0.0", XAdd, "Adds an entry to a stream.",
     {KeyAt(1, kReadWrite | kUpdate)}, "", "nondeterministic_output"},
    {"xackdel", -6, kWrite | kFast, kStream, "9.2.0", DeleteByPolicy,
     "Acknowledges entries for a group, and removes them.", {KeyAt(1, kReadWrite | kUpdate)}},
    {"xdel", -3, kWrite | kFast, kStream, "5.0.0", XDel, "Removes entries.",
     {KeyAt(1, kReadWrite | kDelete)}},
    {"xdelex", -5, kWrite | kFast, kStream, "9.2.0", DeleteByPolicy,
     "Removes entries, taking consumer groups into account.", {KeyAt(1, kReadWrite | kUpdate)}},
    {"xlen", 2, kReadOnly | kFast, kStream, "5.0.0", XLen, "Returns the number of entries.",
     {KeyAt(1, kRead)}},
    {"xrange", -4, kReadOnly, kStream, "5.0.0", XRange, "Returns the entries between two IDs.",
     {KeyAt(1, kRead | kAccess)}},
    {"xrevrange", -4, kReadOnly, kStream, "5.0.0", XRange,
     "Returns the entries between two IDs, newest first.", {KeyAt(1, kRead | kAccess)}},
    {"xsetid", -3, kWrite | kDenyOom | kFast, kStream, "5.0.0", XSetId,
     "Sets the last ID and the counters of a stream.", {KeyAt(1, kReadWrite | kUpdate)}},
    {"xtrim", -4, kWrite, kStream, "5.0.0", XTrim, "Removes the oldest entries.",
     {KeyAt(1, kReadWrite | kDelete)}, "", "nondeterministic_output"},
};
// clang-format on

}  // namespace

std::span<const Command> StreamCommands() { return kStreamCommands; }

}  // namespace gossamer
