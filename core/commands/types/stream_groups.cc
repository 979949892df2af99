// The commands that keep consumer groups and their pending entries. SOURCE: Valkey 9.1, t_stream.c
// xgroupCommand() and xclaimCommand().
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/help.h"
#include "core/commands/table/families.h"
#include "core/commands/types/group_delivery.h"
#include "core/commands/types/stream_key.h"

namespace gossamer {
namespace {

// ---- XGROUP ----

constexpr std::string_view kGroupNeedsKey =
    "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use "
    "the MKSTREAM option to create an empty stream automatically.";

struct GroupOptions {
  bool makes_stream = false;
  std::optional<int64_t> entries_read;
};

bool ReadGroupOptions(Call& call, GroupOptions* options) {
  for (size_t at = 5; at < call.words.size(); ++at) {
    if (IsWord(call.words[at], "mkstream") && call.command.name == "xgroup|create") {
      options->makes_stream = true;
    } else if (IsWord(call.words[at], "entriesread") && at + 1 < call.words.size()) {
      const std::optional<int64_t> read = ParseInteger(call.words[++at]);
      if (!read) return Reject(call, kNotInteger);
      if (*read < -1) return Reject(call, "ERR value for ENTRIESREAD must be positive or -1");
      options->entries_read = *read == -1 ? std::nullopt : read;
    } else {
      WrongSubcommandOptions(call);
      return false;
    }
  }
  return true;
}

std::optional<StreamId> ReadGroupId(Call& call, const Stream* stream) {
  const std::string_view word = call.words[4];
  if (word == "$") return stream == nullptr ? StreamId{} : stream->last_id;
  if (call.command.name == "xgroup|setid" && (word == "-" || word == "+")) {
    return word == "-" ? StreamId{} : StreamId::Max();
  }
  return ReadStreamId(call, word);
}

void NoteGroupChange(Call& call, StreamKey* key, std::string_view event) {
  key->Change();
  key->Note(KeyEventKind::kStream, event);
  Changed(call);
}

void XGroupCreate(Call& call) {
  GroupOptions options;
  if (!ReadGroupOptions(call, &options)) return;
  StreamKey key(call, call.keys[0]);
  if (!key.ok()) return;
  if (key.stream() == nullptr && !options.makes_stream) return call.reply.Error(kGroupNeedsKey);
  // Options may be repeated, but only in as many words as all of them take. The log of an older
  // release may have more.
  if (call.words.size() > 8 && !call.session.from_primary) return WrongSubcommandOptions(call);
  const std::optional<StreamId> id = ReadGroupId(call, key.stream());
  if (!id) return;
  if (key.ChangeQuietly().groups.Add(call.words[3], {*id, options.entries_read}) == nullptr) {
    return call.reply.Error("BUSYGROUP Consumer Group name already exists");
  }
  NoteGroupChange(call, &key, "xgroup-create");
  call.reply.Simple("OK");
}

void XGroupSetId(Call& call) {
  GroupOptions options;
  if (!ReadGroupOptions(call, &options)) return;
  StreamKey key(call, call.keys[0]);
  if (NeedGroupOfSubcommand(call, key, kGroupNeedsKey) == nullptr) return;
  if (call.words.size() > 7 && !call.session.from_primary) return WrongSubcommandOptions(call);
  const std::optional<StreamId> id = ReadGroupId(call, key.stream());
  if (!id) return;
  key.ChangeQuietly().groups.Find(call.words[3])->position = {*id, options.entries_read};
  call.data.waits_changed = true;
  NoteGroupChange(call, &key, "xgroup-setid");
  call.reply.Simple("OK");
}

void XGroupDestroy(Call& call) {
  StreamKey key(call, call.keys[0]);
  if (!key.ok()) return;
  if (key.stream() == nullptr) return call.reply.Error(kGroupNeedsKey);
  if (key.group(call.words[3]) == nullptr) return call.reply.Integer(0);
  key.ChangeQuietly().groups.Erase(call.words[3]);
  NoteGroupChange(call, &key, "xgroup-destroy");
  call.reply.Integer(1);
}

void XGroupCreateConsumer(Call& call) {
  StreamKey key(call, call.keys[0]);
  if (NeedGroupOfSubcommand(call, key, kGroupNeedsKey) == nullptr) return;
  ConsumerGroups& groups = key.ChangeQuietly().groups;
  if (groups.AddConsumer(groups.Find(call.words[3]), call.words[4], call.now_ms()) == nullptr) {
    return call.reply.Integer(0);
  }
  NoteGroupChange(call, &key, "xgroup-createconsumer");
  call.reply.Integer(1);
}

void XGroupDelConsumer(Call& call) {
  StreamKey key(call, call.keys[0]);
  const ConsumerGroup* const group = NeedGroupOfSubcommand(call, key, kGroupNeedsKey);
  if (group == nullptr) return;
  const auto consumer = group->consumers.find(call.words[4]);
  if (consumer == group->consumers.end()) return call.reply.Integer(0);
  call.reply.Integer(static_cast<int64_t>(consumer->second.pending.size()));
  ConsumerGroups& groups = key.ChangeQuietly().groups;
  groups.EraseConsumer(groups.Find(call.words[3]), call.words[4]);
  NoteGroupChange(call, &key, "xgroup-delconsumer");
}

// ---- Pending entries ----

void XAck(Call& call) {
  StreamKey key(call, call.keys[0]);
  if (!key.ok()) return;
  if (key.group(call.words[2]) == nullptr) return call.reply.Integer(0);
  const auto ids = ReadStreamIds(call, call.words.subspan(3));
  if (!ids) return;
  ConsumerGroups& groups = key.ChangeQuietly().groups;
  ConsumerGroup* const group = groups.Find(call.words[2]);
  for (const StreamId id : *ids) {
    if (groups.Acknowledge(group, id)) Changed(call);
  }
  if (call.changes != 0) key.Change();
  call.reply.Integer(static_cast<int64_t>(call.changes));
}

struct ClaimOptions {
  uint64_t min_idle_ms = 0;
  int64_t delivered_ms = 0;
  int64_t deliveries = -1;  // negative: they are counted
  bool force = false;       // also what is not pending
  bool only_ids = false;
  StreamId last_id;
};

struct ClaimOutcome {
  std::vector<StreamEntry> claimed;
  std::vector<StreamId> gone;
};

void TryClaim(const Call& call, const ClaimOptions& options, StreamId id, GroupDelivery* delivery,
              ClaimOutcome* outcome) {
  const std::optional<StreamEntry> entry = delivery->stream().entries.Find(id);
  const auto& pending = delivery->group().pending;
  // This is how Valkey rewrites and migrates a pending entry that the stream no longer has.
  const bool restores = call.session.from_primary && options.force && options.only_ids;
  if (!entry && (!restores || pending.contains(id))) {
    outcome->gone.push_back(id);
    return delivery->Drop(id);
  }
  int64_t deliveries = 1;
  if (const auto found = pending.find(id); found != pending.end()) {
    if (static_cast<uint64_t>(MsSince(call, found->second.delivered_ms)) < options.min_idle_ms) {
      return;
    }
    deliveries = found->second.deliveries;
  } else if (!options.force) {
    return;
  }
  if (!options.only_ids) deliveries = SaturatingIncrement(deliveries);
  delivery->Claim(id, options.delivered_ms,
                  options.deliveries < 0 ? deliveries : options.deliveries);
  outcome->claimed.push_back(entry.value_or(StreamEntry{id, {}, {}}));
}

void ReplyClaimed(const ClaimOptions& options, const ClaimOutcome& outcome, ReplyWriter* reply) {
  if (!options.only_ids) return ReplyEntries(outcome.claimed, reply);
  reply->Array(outcome.claimed.size());
  for (const StreamEntry& entry : outcome.claimed) reply->Bulk(entry.id.Text());
}

bool ReadMinIdle(Call& call, std::string_view error, ClaimOptions* options) {
  const std::optional<uint64_t> ms = ReadClamped(call, call.words[4], error);
  options->min_idle_ms = ms.value_or(0);
  options->delivered_ms = call.now_ms();
  return ms.has_value();
}

bool ReadClaimOptions(Call& call, size_t at, ClaimOptions* options) {
  const auto read = [&call, &at](const char* name, int64_t* number) {
    const std::optional<int64_t> value = ParseInteger(call.words[++at]);
    *number = value.value_or(0);
    return value ||
           Reject(call, std::string("ERR Invalid ") + name + " option argument for XCLAIM");
  };
  int64_t& ms = options->delivered_ms;
  for (; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    const bool more = at + 1 < call.words.size();
    if (IsWord(word, "force")) {
      options->force = true;
    } else if (IsWord(word, "justid")) {
      options->only_ids = true;
    } else if (more && IsWord(word, "idle")) {
      if (!read("IDLE", &ms)) return false;
      ms = call.now_ms() - std::max<int64_t>(ms, 0);
    } else if (more && IsWord(word, "time")) {
      if (!read("TIME", &ms)) return false;
    } else if (more && IsWord(word, "retrycount")) {
      if (!read("RETRYCOUNT", &options->deliveries)) return false;
    } else if (more && IsWord(word, "lastid")) {
      const std::optional<StreamId> id = ReadStreamId(call, call.words[++at]);
      if (!id) return false;
      options->last_id = *id;
    } else {
      return Reject(call, "ERR Unrecognized XCLAIM option '" + std::string(word) + "'");
    }
  }
  // The clock of a client may be ahead. That of the primary counts.
  if (ms < 0 || (ms > call.now_ms() && !call.session.from_primary)) ms = call.now_ms();
  return true;
}

// XCLAIM key group consumer min-idle id ... [option ...]
void XClaim(Call& call) {
  StreamKey key(call, call.keys[0]);
  if (NeedGroup(call, key, call.words[2]) == nullptr) return;
  ClaimOptions options;
  if (!ReadMinIdle(call, "ERR Invalid min-idle-time argument for XCLAIM", &options)) return;
  std::vector<StreamId> ids;
  for (const std::string_view word : call.words.subspan(5)) {
    const std::optional<StreamId> id = ParseStreamId(word);
    if (!id) break;
    ids.push_back(*id);
  }
  if (!ReadClaimOptions(call, 5 + ids.size(), &options)) return;
  GroupDelivery delivery(call, &key, call.words[2], call.words[3]);
  const GroupPosition& position = delivery.group().position;
  if (options.last_id > position.last_id) delivery.MoveTo({options.last_id, position.entries_read});
  ClaimOutcome outcome;
  for (const StreamId id : ids) TryClaim(call, options, id, &delivery, &outcome);
  ReplyClaimed(options, outcome, &call.reply);
}

// XAUTOCLAIM key group consumer min-idle first [COUNT count] [JUSTID]
void XAutoClaim(Call& call) {
  // So many pending entries are looked at for each one that is asked for.
  constexpr size_t kTriesEach = 10;
  constexpr int64_t kMaxAsked = INT64_MAX / 16;
  ClaimOptions options;
  if (!ReadMinIdle(call, "ERR Invalid min-idle-time argument for XAUTOCLAIM", &options)) return;
  const std::optional<StreamRange> range = ReadStreamRange(call, call.words[5], "+");
  if (!range) return;
  size_t most = 100;
  for (size_t at = 6; at < call.words.size(); ++at) {
    if (IsWord(call.words[at], "justid")) {
      options.only_ids = true;
    } else if (IsWord(call.words[at], "count") && at + 1 < call.words.size()) {
      const int64_t count = ParseInteger(call.words[++at]).value_or(0);
      if (count < 1 || count > kMaxAsked) return call.reply.Error("ERR COUNT must be > 0");
      most = static_cast<size_t>(count);
    } else {
      return call.reply.Error(kSyntaxError);
    }
  }
  StreamKey key(call, call.keys[0]);
  if (NeedGroup(call, key, call.words[2]) == nullptr) return;
  GroupDelivery delivery(call, &key, call.words[2], call.words[3]);
  const auto& pending = delivery.group().pending;
  ClaimOutcome outcome;
  auto next = pending.lower_bound(range->first);
  for (size_t tries = most * kTriesEach; tries > 0 && next != pending.end(); --tries) {
    const StreamId id = next->first;
    TryClaim(call, options, id, &delivery, &outcome);
    next = pending.upper_bound(id);
    if (outcome.claimed.size() + outcome.gone.size() == most) break;
  }
  call.reply.Array(3);
  call.reply.Bulk((next == pending.end() ? StreamId{} : next->first).Text());
  ReplyClaimed(options, outcome, &call.reply);
  call.reply.Array(outcome.gone.size());
  for (const StreamId id : outcome.gone) call.reply.Bulk(id.Text());
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kStreamGroupCommands[] = {
    {"xack", -4, kWrite | kFast, kStream, "5.0.0", XAck, "Acknowledges pending entries of a consumer group.",
     {KeyAt(1, kReadWrite | kUpdate)}},
    {"xautoclaim", -6, kWrite | kFast, kStream, "6.2.0", XAutoClaim,
     "Transfers entries that have been pending for a minimum time to a consumer.",
     {KeyAt(1, kReadWrite | kDelete)}, "", "nondeterministic_output"},
    {"xclaim", -6, kWrite | kFast, kStream, "5.0.0", XClaim,
     "Transfers pending entries to another consumer.", {KeyAt(1, kReadWrite | kUpdate)}, "",
     "nondeterministic_output"},
    {"xgroup", -2, kNoFlags, kNone, "5.0.0", WriteHelp, "Manages consumer groups."},
    {"xgroup|create", -5, kWrite | kDenyOom, kStream, "5.0.0", XGroupCreate,
     "Creates a consumer group that starts reading after an ID.", {KeyAt(2, kReadWrite | kInsert)},
     "CREATE <key> <group> <id|$> [MKSTREAM] [ENTRIESREAD <count>]"},
    {"xgroup|createconsumer", 5, kWrite | kDenyOom, kStream, "6.2.0", XGroupCreateConsumer,
     "Adds a consumer to a group.", {KeyAt(2, kReadWrite | kInsert)},
     "CREATECONSUMER <key> <group> <consumer>"},
    {"xgroup|delconsumer", 5, kWrite, kStream, "5.0.0", XGroupDelConsumer,
     "Removes a consumer; its entries are no longer pending.", {KeyAt(2, kReadWrite | kDelete)},
     "DELCONSUMER <key> <group> <consumer>"},
    {"xgroup|destroy", 4, kWrite, kStream, "5.0.0", XGroupDestroy, "Removes a group.",
     {KeyAt(2, kReadWrite | kDelete)}, "DESTROY <key> <group>"},
    {"xgroup|help", 2, kLoading | kStale, kStream, "5.0.0", WriteHelp, "Print this help.", {}, "HELP"},
    {"xgroup|setid", -5, kWrite, kStream, "5.0.0", XGroupSetId,
     "Sets the last delivered ID of a group.", {KeyAt(2, kReadWrite | kUpdate)},
     "SETID <key> <group> <id|$> [ENTRIESREAD <count>]"},
};
// clang-format on

}  // namespace

std::span<const Command> StreamGroupCommands() { return kStreamGroupCommands; }

}  // namespace gossamer
