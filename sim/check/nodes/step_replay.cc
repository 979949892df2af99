#include "sim/check/nodes/step_replay.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdlib>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace gossamer::sim::traffic {
namespace {

using Kind = resp::Reply::Kind;

// Only the values of its keys can give a command one of these errors.
constexpr std::string_view kErrorsOfValues[] = {"WRONGTYPE", "BUSYGROUP", "NOGROUP"};

std::string_view CodeOf(const resp::Reply& error) {
  return std::string_view(error.text).substr(0, error.text.find(' '));
}

int64_t LengthMs(const ClientStep& step) { return (step.to - step.operation->sent_at).ms() + 1; }

// Compares two texts of DescribeKey.
bool SameValue(std::string_view a, std::string_view b, int64_t tolerance_ms) {
  constexpr std::string_view kExpiry = " until ";
  const auto take_time = [](std::string_view* text) {
    int64_t ms = 0;
    const char* const end = std::from_chars(text->data(), text->data() + text->size(), ms).ptr;
    text->remove_prefix(static_cast<size_t>(end - text->data()));
    return ms;
  };
  for (size_t at = a.find(kExpiry); at != std::string_view::npos; at = a.find(kExpiry)) {
    at += kExpiry.size();
    if (!b.starts_with(a.substr(0, at))) return false;
    a.remove_prefix(at);
    b.remove_prefix(at);
    if (std::abs(take_time(&a) - take_time(&b)) > tolerance_ms) return false;
  }
  return a == b;
}

// The text of an error differs between versions, and in a script.
bool SameReply(const Arguments& command, const resp::Reply& a, const resp::Reply& b,
               int64_t tolerance_ms) {
  if (a.kind != b.kind) return false;
  if (a.kind == Kind::kError) return CodeOf(a) == CodeOf(b);
  if (command[0] == "PEXPIRETIME" && a.integer > 0 && b.integer > 0)
    return std::abs(a.integer - b.integer) <= tolerance_ms;
  return Normalized(command, a) == Normalized(command, b);
}

// Returns the call with the choices that the server was free to make.
std::pair<Arguments, resp::Reply> WithChoices(const ClientStep::Call& call) {
  Arguments command = *call.command;
  const resp::Reply& reply = *call.reply;
  if (command[0] == "SPOP" && reply.kind == Kind::kBulk)
    return {{"SREM", command[1], reply.text}, ParseReply(":1\r\n")};
  if (command[0] == "XADD" && reply.kind == Kind::kBulk)
    std::ranges::replace(command, std::string("*"), reply.text);
  // Redis 7.0 serves a blocked client from the key that has become ready first.
  if (command[0] == "BLPOP" && !reply.items.empty())
    command = {"BLPOP", reply.items[0].text, command.back()};
  if (command[0] == "BLMPOP" && !reply.items.empty()) {
    command.erase(command.begin() + 2, command.begin() + 5);
    command.insert(command.begin() + 2, {"1", reply.items[0].text});
  }
  return {std::move(command), reply};
}

}  // namespace

void Forget(KeySet which, KnownKeys* keys) {
  for (size_t i = 0; i < kKeysPerTag; ++i) {
    if (which.test(i)) (*keys)[i] = {KnownKey::kUnknown};
  }
}

bool StepReplay::Expires(ValueId value) const {
  return values_[value].expiry.exists() || values_[value].first_field_expiry.exists();
}

bool StepReplay::Persists(const KnownKey& key) const {
  return key.known() && key.value != kAbsent && !Expires(key.value);
}

int64_t StepReplay::ToleranceOf(const std::vector<uint32_t>& keys, const KnownKeys& known) const {
  int64_t tolerance_ms = tolerance_ms_;
  for (const uint32_t key : keys)
    tolerance_ms = std::max(tolerance_ms, known[key % kKeysPerTag].tolerance_ms);
  // Valkey still serves a key in the millisecond of its expiry time.
  return tolerance_ms + 1;
}

StepReplay::Result StepReplay::RunAt(int64_t wall_ms, const Arguments& command,
                                     const std::vector<uint32_t>& keys, const KnownKeys& known) {
  specification_.SetTime({{}, {wall_ms * 1000}});
  for (const uint32_t key : keys) specification_.Put(key, values_[known[key % kKeysPerTag].value]);
  resp::Reply replies = specification_.Run({&command, 1});
  Result result{replies.items.empty() ? std::move(replies) : std::move(replies.items.front()), {}};
  for (const uint32_t key : keys) result.values.push_back(values_.Read(specification_.keys(), key));
  return result;
}

std::optional<StepReplay::Result> StepReplay::Predict(const Arguments& command,
                                                      const std::vector<uint32_t>& keys,
                                                      const ClientStep& step,
                                                      const KnownKeys& known) {
  const int64_t sent_ms = step.operation->sent_wall_ms;
  const int64_t tolerance_ms = ToleranceOf(keys, known);
  const int64_t latest_ms = sent_ms + LengthMs(step) + tolerance_ms;
  bool expires = false;
  for (const uint32_t key : keys) {
    const KnownKey& one = known[key % kKeysPerTag];
    // Expired fields count for some commands until they are removed.
    if (!one.known() || values_[one.value].first_field_expiry.IsOverAt({latest_ms}))
      return std::nullopt;
    expires = expires || Expires(one.value);
  }
  if (!expires) return RunAt(sent_ms, command, keys, known);
  Result early = RunAt(sent_ms - tolerance_ms, command, keys, known);
  const Result late = RunAt(latest_ms, command, keys, known);
  const auto same = [this](ValueId a, ValueId b) {
    return SameValue(values_[a].text, values_[b].text, INT64_MAX);
  };
  if (!SameReply(command, early.reply, late.reply, INT64_MAX) ||
      !std::ranges::equal(early.values, late.values, same))
    return std::nullopt;
  return early;
}

void StepReplay::RunCall(const ClientStep& step, const ClientStep::Call& call, Outcome* outcome) {
  const auto [command, reply] = WithChoices(call);
  const std::vector<uint32_t> keys = KeysOf({command});
  if (keys.empty()) return;
  const std::optional<Result> result = Predict(command, keys, step, outcome->keys);
  const int64_t tolerance_ms = ToleranceOf(keys, outcome->keys);
  const bool same = result && SameReply(command, result->reply, reply, tolerance_ms);
  // Any other error, such as OOM, can come after a part of a script.
  const bool judged = same || (result && (reply.kind != Kind::kError ||
                                          std::ranges::count(kErrorsOfValues, CodeOf(reply)) > 0));
  outcome->judged = outcome->judged || judged;
  if (judged && !same) {
    outcome->key = keys[0];
    outcome->mismatch =
        absl::StrCat("a client got the wrong reply; ", Shortened(absl::StrJoin(*call.command, " ")),
                     " returned ", Shortened(ReplyText(*call.reply)), " on node ",
                     step.operation->node, " at ", InstantText(step.to));
    for (const uint32_t key : keys) {
      absl::StrAppend(&outcome->mismatch, key == keys[0] ? ", but " : ", ", KeyName(key),
                      " should be ", values_.Shown(outcome->keys[key % kKeysPerTag].value));
    }
    if (command[0] != "SREM" || (*call.command)[0] == "SREM")
      absl::StrAppend(&outcome->mismatch, " and the reply ", Shortened(ReplyText(result->reply)));
    return;
  }
  if (OnlyReads(command)) return;
  for (size_t i = 0; i < keys.size(); ++i) {
    KnownKey& key = outcome->keys[keys[i] % kKeysPerTag];
    if (!same) {
      key = {KnownKey::kUnknown};
      continue;
    }
    // A new expiry time can equal the former one by chance, so the tolerance grows even then.
    const ValueId value = result->values[i];
    key = {value, Expires(value) ? tolerance_ms + LengthMs(step) : 0};
  }
}

void StepReplay::RunSnapshot(const ClientStep& step, std::span<const ClientStep::Call> calls,
                             Outcome* outcome) {
  const std::vector<uint32_t> keys = KeysOf({*calls[0].command});
  const resp::Reply& payload = *calls[0].reply;
  const resp::Reply& expiry = *calls[1].reply;
  if (payload.kind == Kind::kError || expiry.kind != Kind::kInteger) return;
  // Nothing has expired at this time.
  specification_.SetTime({});
  Value seen;
  seen.payload = payload.text;
  if (expiry.integer > 0) seen.expiry = {expiry.integer};
  specification_.Put(keys[0], seen);
  const ValueId found = values_.Read(specification_.keys(), keys[0]);
  // The format may be that of a later version.
  if (found == kAbsent && !payload.text.empty()) return;
  const std::optional<Result> result =
      Predict({"EXISTS", KeyName(keys[0])}, keys, step, outcome->keys);
  outcome->judged = outcome->judged || result.has_value();
  if (result && !SameValue(values_[result->values[0]].text, values_[found].text,
                           ToleranceOf(keys, outcome->keys))) {
    outcome->key = keys[0];
    outcome->mismatch =
        absl::StrCat("a key differs from what its commands have left; node ", step.operation->node,
                     " had ", values_.Shown(found), " in ", KeyName(keys[0]), " at ",
                     InstantText(step.to), " instead of ", values_.Shown(result->values[0]));
  }
  outcome->keys[keys[0] % kKeysPerTag] = {found};
}

StepReplay::Outcome StepReplay::Run(const ClientStep& step, const KnownKeys& before,
                                    KeySet hidden) {
  Outcome outcome{before};
  Forget(hidden, &outcome.keys);
  const std::span<const ClientStep::Call> calls = step.calls;
  const size_t stride = step.is_snapshot() ? 2 : 1;
  for (size_t i = 0; i + stride <= calls.size() && outcome.mismatch.empty(); i += stride) {
    step.is_snapshot() ? RunSnapshot(step, calls.subspan(i, 2), &outcome)
                       : RunCall(step, calls[i], &outcome);
    Forget(hidden, &outcome.keys);
  }
  return outcome;
}

}  // namespace gossamer::sim::traffic
