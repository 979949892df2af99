#include "core/commands/types/stream_references.h"

#include <algorithm>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/commands/types/stream_key.h"

namespace gossamer {
namespace {

using IdWords = std::span<const std::string_view>;

bool IsReadByAll(const Stream& stream, StreamId id, const ConsumerGroup* except = nullptr) {
  return std::ranges::all_of(stream.groups.by_name(), [&](const auto& group) {
    return id <= group.second.position.last_id || &group.second == except;
  });
}

bool IsPending(const Stream& stream, StreamId id) {
  return std::ranges::any_of(stream.groups.by_name(),
                             [id](const auto& group) { return group.second.pending.contains(id); });
}

// Acknowledges the entry in every group where it is pending, and calls visit(name) for those.
template <class Visit>
void DropReferences(StreamId id, Stream* stream, Visit visit) {
  for (const auto& [name, group] : stream->groups.by_name()) {
    if (group.pending.contains(id) && stream->groups.Acknowledge(stream->groups.Find(name), id)) {
      visit(name);
    }
  }
}

// Reads `[policy] IDS count id ...`. Returns the IDs, or none after an error reply.
IdWords ReadDeletion(Call& call, IdWords words, ReferencePolicy* policy) {
  const auto take_policy = [&] {
    const auto given = words.empty() ? std::nullopt : ParseReferencePolicy(words[0]);
    if (!given) return;
    *policy = *given;
    words = words.subspan(1);
  };
  take_policy();
  if (words.size() > 1 && IsWord(words[0], "ids") && ParseInteger(words[1]).value_or(0) < 1) {
    call.reply.Error("ERR Number of IDs must be a positive integer");
    return {};
  }
  IdWords ids = TakeIdList(&words);
  // Redis takes the options in any order, and of several lists the last.
  while (call.session.replays() && !ids.empty() && !words.empty()) {
    take_policy();
    if (!words.empty()) ids = TakeIdList(&words);
  }
  if (!ids.empty() && words.empty()) return ids;
  call.reply.Error(kSyntaxError);
  return {};
}

// One run of XDELEX or XACKDEL on a stream.
class EntryDeletion {
 public:
  // What the reply says of an ID.
  enum Outcome : int8_t { kUnknown = -1, kDeleted = 1, kStillNeeded = 2 };

  // `group` is that of XACKDEL, or null.
  EntryDeletion(Call& call, ReferencePolicy policy, Stream* stream, ConsumerGroup* group)
      : call_(call), policy_(policy), stream_(*stream), group_(group) {}

  Outcome Apply(StreamId id) {
    if (group_ != nullptr) {
      if (!stream_.groups.Acknowledge(group_, id)) return kUnknown;
      Note(id, &acknowledged_);
    }
    if (policy_ == ReferencePolicy::kAcked && IsNeeded(id)) return kStillNeeded;
    if (policy_ == ReferencePolicy::kDelete) {
      DropReferences(id, &stream_, [&](std::string_view name) { Note(id, &dropped_[name]); });
    }
    if (!stream_.entries.Erase(id)) return group_ != nullptr ? kDeleted : kUnknown;
    stream_.max_deleted_id = std::max(stream_.max_deleted_id, id);
    Note(id, &deleted_);
    return kDeleted;
  }

  // Tells the log, the subscribers and those who watch.
  void Finish(StreamKey* key) {
    if (call_.changes == 0) return;
    key->Change();
    if (!deleted_.empty()) key->Note(KeyEventKind::kStream, "xdel");
    call_.data.log.BeginTransaction();
    for (const auto& [name, ids] : dropped_) Log({"XACK", key->name(), name}, ids);
    Log({"XACK", key->name(), call_.words[2]}, acknowledged_);
    Log({"XDEL", key->name()}, deleted_);
    call_.data.log.EndTransaction();
  }

 private:
  using Ids = std::vector<std::string>;

  bool IsNeeded(StreamId id) const {
    // Only Redis propagates XACKDEL, and it also keeps an entry that the own group will read again.
    const ConsumerGroup* const done = call_.session.replays() ? nullptr : group_;
    return IsPending(stream_, id) || (!IsReadByAll(stream_, id, done) && stream_.entries.Find(id));
  }

  void Note(StreamId id, Ids* ids) {
    ids->push_back(id.Text());
    Changed(call_);
  }

  void Log(std::vector<std::string_view> words, const Ids& ids) {
    words.insert(words.end(), ids.begin(), ids.end());
    if (!ids.empty()) LogAs(call_, words);
  }

  Call& call_;
  const ReferencePolicy policy_;
  Stream& stream_;
  ConsumerGroup* const group_;
  Ids acknowledged_;                         // in group_
  std::map<std::string_view, Ids> dropped_;  // in the other groups, by name
  Ids deleted_;
};

}  // namespace

IdWords TakeIdList(IdWords* words) {
  if (words->size() < 3 || !IsWord((*words)[0], "ids")) return {};
  const int64_t count = ParseInteger((*words)[1]).value_or(0);
  if (count < 1 || count > std::ssize(*words) - 2) return {};
  const IdWords ids = words->subspan(2, static_cast<size_t>(count));
  *words = words->subspan(2 + ids.size());
  return ids;
}

std::optional<ReferencePolicy> ParseReferencePolicy(std::string_view word) {
  if (IsWord(word, "keepref")) return ReferencePolicy::kKeep;
  if (IsWord(word, "delref")) return ReferencePolicy::kDelete;
  if (IsWord(word, "acked")) return ReferencePolicy::kAcked;
  return std::nullopt;
}

size_t TrimStream(const StreamEntries::TrimRule& rule, ReferencePolicy policy, Stream* stream) {
  StreamEntries& entries = stream->entries;
  if (policy == ReferencePolicy::kKeep) return entries.Trim(rule);
  const size_t before = entries.size();
  for (std::optional<StreamId> from = StreamId{}; from;) {
    const std::vector<StreamEntry> oldest = entries.Oldest({*from}, 1);
    if (oldest.empty()) break;
    const StreamId id = oldest[0].id;
    if (entries.size() <= rule.max_length && id >= rule.min_id) break;
    if (policy == ReferencePolicy::kAcked && !IsReadByAll(*stream, id)) break;
    if (policy == ReferencePolicy::kDelete) DropReferences(id, stream, [](std::string_view) {});
    if (!IsPending(*stream, id)) entries.Erase(id);
    from = id.Next();
  }
  return before - entries.size();
}

// XDELEX key [policy] IDS count id ...
// XACKDEL key group [policy] IDS count id ...
void DeleteByPolicy(Call& call) {
  const bool acknowledges = call.command.name == "xackdel";
  StreamKey key(call, call.keys[0]);
  if (!key.ok()) return;
  ReferencePolicy policy = ReferencePolicy::kKeep;
  const IdWords words = ReadDeletion(call, call.words.subspan(acknowledges ? 3 : 2), &policy);
  if (words.empty()) return;
  if (key.stream() == nullptr || (acknowledges && key.group(call.words[2]) == nullptr)) {
    call.reply.Array(words.size());
    for (size_t i = 0; i < words.size(); ++i) call.reply.Integer(EntryDeletion::kUnknown);
    return;
  }
  const auto ids = ReadStreamIds(call, words);
  if (!ids) return;
  Stream& stream = key.ChangeQuietly();
  EntryDeletion deletion(call, policy, &stream,
                         acknowledges ? stream.groups.Find(call.words[2]) : nullptr);
  call.reply.Array(ids->size());
  for (const StreamId id : *ids) call.reply.Integer(deletion.Apply(id));
  deletion.Finish(&key);
}

}  // namespace gossamer
