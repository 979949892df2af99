// The commands of strings. SOURCE: Valkey 9.2, t_string.c.
#include "core/base/strings.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/expiry_options.h"
#include "core/commands/table/families.h"
#include "core/commands/types/bounded_increment.h"
#include "core/commands/util/lcs.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

constexpr std::string_view kTooLong =
    "ERR string exceeds maximum allowed size (proto-max-bulk-len)";

// Says whether the entry may be used as a string, with an error in the reply if not. None is one.
bool IsString(Call& call, const Entry* entry) {
  if (entry == nullptr || entry->type() == ValueType::kString) return true;
  call.reply.Error(kWrongType);
  return false;
}

void ReplyValue(Call& call, const Entry* entry) {
  if (entry == nullptr) return call.reply.Null();
  const std::string_view value = entry->value();
  const Session& s = call.session;
  // Scripts and transactions collect replies in texts of their own, and an import drops them.
  const bool shared = value.size() >= Slab::kLeastShared && s.reply == ReplyMode::kOn &&
                      !s.imports_slots && call.reply.WritesTo(s.buffer);
  if (!shared) return call.reply.Bulk(value);
  call.reply.SharedBulk(value, call.data.keys.Share(*entry), s.buffer);
}

// ---- One value ----

void Get(Call& call) {
  const Entry* entry = FindToRead(call, call.keys[0]);
  if (IsString(call, entry)) ReplyValue(call, entry);
}

void StrLen(Call& call) {
  const Entry* entry = FindToRead(call, call.keys[0]);
  if (!IsString(call, entry)) return;
  call.reply.Integer(entry == nullptr ? 0 : static_cast<int64_t>(entry->value().size()));
}

struct SetOptions {
  enum class Condition : uint8_t { kNone, kAbsent, kPresent, kEqual, kUnequal };
  Condition condition = Condition::kNone;
  std::optional<std::string_view> compared;  // the word behind IFEQ or IFNE
  bool get = false;
  ExpiryOption expiry;
};

// Reads the options of SET from the fourth word on. Returns false for others.
bool ReadSetOptions(const Call& call, SetOptions* options) {
  using Condition = SetOptions::Condition;
  for (size_t at = 3; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    // Redis propagates a SET only if its condition held, so the digest needs no second look.
    const bool by_digest = IsWord(word, "ifdeq") || IsWord(word, "ifdne");
    Condition condition = Condition::kNone;
    if (IsWord(word, "nx")) condition = Condition::kAbsent;
    if (IsWord(word, "xx")) condition = Condition::kPresent;
    if (IsWord(word, "ifeq")) condition = Condition::kEqual;
    if (IsWord(word, "ifne")) condition = Condition::kUnequal;
    if (condition != Condition::kNone) {
      const bool repeated = options->condition == condition && !options->compared;
      if (options->condition != Condition::kNone && !repeated) return false;
      options->condition = condition;
      if (condition == Condition::kAbsent || condition == Condition::kPresent) continue;
      if (++at == call.words.size()) return false;
      options->compared = call.words[at];
    } else if (by_digest && call.session.replays()) {
      if (++at == call.words.size()) return false;
    } else if (IsWord(word, "get")) {
      options->get = true;
    } else if (!TakeExpiryOption(call.words, &at, &options->expiry)) {
      return false;
    }
  }
  return options->expiry.kind != ExpiryOption::Kind::kPersist;
}

bool Holds(const SetOptions& options, const Entry* entry) {
  switch (options.condition) {
    case SetOptions::Condition::kAbsent:
      return entry == nullptr;
    case SetOptions::Condition::kPresent:
      return entry != nullptr;
    case SetOptions::Condition::kEqual:
      return entry != nullptr && entry->value() == options.compared;
    case SetOptions::Condition::kUnequal:
      return entry == nullptr || entry->value() != options.compared;
    case SetOptions::Condition::kNone:
      break;
  }
  return true;
}

// Sets the value, and tells the log the moment at which it ends. What is over already goes at once.
// `kept`: the expiry is the one that the key had.
void SetValue(Call& call, Entry* old, std::string_view value, Expiry expiry, bool kept = false) {
  if (EndsNow(call, expiry)) {
    if (old != nullptr) RemoveAsExpired(call, call.keys[0], old);
    return;
  }
  PutString(call, call.keys[0], old, value, expiry);
  Changed(call);
  if (!expiry.exists()) return;
  if (!kept) NoteKeyEvent(call, KeyEventKind::kGeneric, "expire", call.keys[0].text);
  // These words say just that.
  if (call.words.size() == 5 && IsWord(call.words[3], "pxat")) return;
  const IntegerText ms(expiry.unix_ms);
  LogAs(call, {"SET", call.keys[0].text, value, "PXAT", ms.view()});
}

void Set(Call& call) {
  SetOptions options;
  if (call.words.size() > 3 && !ReadSetOptions(call, &options)) {
    return call.reply.Error(kSyntaxError);
  }
  Expiry expiry;
  if (options.expiry.kind == ExpiryOption::Kind::kSet) {
    const auto read = ReadExpiry(call, options.expiry.time, options.expiry.form, true);
    if (!read) return;
    expiry = *read;
  }
  Entry* old = FindToWrite(call, call.keys[0]);
  if (options.get) CountRead(call, call.keys[0], old != nullptr);
  const bool reads = options.get || options.compared;
  if (reads && !IsString(call, old)) return;
  const bool holds = Holds(options, old);
  if (options.get) {
    ReplyValue(call, old);
  } else if (!holds) {
    call.reply.Null();
  }
  if (!holds) return;
  const bool keep = options.expiry.kind == ExpiryOption::Kind::kKeep;
  if (keep && old != nullptr) expiry = old->expiry();
  SetValue(call, old, call.words[2], expiry, keep);
  // Not every replica knows IFEQ and IFNE.
  if (options.compared && !expiry.exists()) LogAs(call, {"SET", call.words[1], call.words[2]});
  if (!options.get) call.reply.Simple("OK");
}

void SetFor(Call& call, TimeForm form) {
  const auto expiry = ReadExpiry(call, call.words[2], form, true);
  if (!expiry) return;
  SetValue(call, FindToWrite(call, call.keys[0]), call.words[3], *expiry);
  call.reply.Simple("OK");
}
void SetEx(Call& call) { SetFor(call, {true, true}); }
void PSetEx(Call& call) { SetFor(call, {false, true}); }

void SetNx(Call& call) {
  const bool absent = FindToWrite(call, call.keys[0]) == nullptr;
  if (absent) SetValue(call, nullptr, call.words[2], {});
  call.reply.Integer(absent ? 1 : 0);
}

void GetSet(Call& call) {
  Entry* old = FindToWrite(call, call.keys[0]);
  CountRead(call, call.keys[0], old != nullptr);
  if (!IsString(call, old)) return;
  ReplyValue(call, old);
  SetValue(call, old, call.words[2], {});
  LogAs(call, {"SET", call.words[1], call.words[2]});
}

void GetDel(Call& call) {
  Entry* entry = FindToWrite(call, call.keys[0]);
  CountRead(call, call.keys[0], entry != nullptr);
  if (!IsString(call, entry)) return;
  ReplyValue(call, entry);
  if (entry == nullptr) return;
  Remove(call, call.keys[0], entry);
  Changed(call);
  LogAs(call, {"DEL", call.keys[0].text});
}

// Deletes a string if it equals the last word or, without `if_equal`, if it differs from it.
void DeleteByValue(Call& call, bool if_equal) {
  Entry* entry = FindToWrite(call, call.keys[0]);
  if (!IsString(call, entry)) return;
  const bool holds = entry != nullptr && (entry->value() == call.words.back()) == if_equal;
  if (holds) {
    Remove(call, call.keys[0], entry);
    Changed(call);
    LogAs(call, {"DEL", call.keys[0].text});
  }
  call.reply.Integer(holds ? 1 : 0);
}

void DelIfEq(Call& call) { DeleteByValue(call, true); }

void DelEx(Call& call) {
  const bool if_equal = IsWord(call.words[2], "ifeq");
  if (!if_equal && !IsWord(call.words[2], "ifne")) return call.reply.Error(kSyntaxError);
  DeleteByValue(call, if_equal);
}

void GetEx(Call& call) {
  ExpiryOption option;
  for (size_t at = 2; at < call.words.size(); ++at) {
    if (!TakeExpiryOption(call.words, &at, &option)) return call.reply.Error(kSyntaxError);
  }
  if (option.kind == ExpiryOption::Kind::kKeep) return call.reply.Error(kSyntaxError);
  Expiry expiry;
  if (option.kind == ExpiryOption::Kind::kSet) {
    const auto read = ReadExpiry(call, option.time, option.form, true);
    if (!read) return;
    expiry = *read;
  }
  const Key& key = call.keys[0];
  Entry* entry = FindToWrite(call, key);
  CountRead(call, key, entry != nullptr);
  if (!IsString(call, entry)) return;
  ReplyValue(call, entry);
  if (entry == nullptr || option.kind == ExpiryOption::Kind::kNone) return;
  if (!expiry.exists()) {
    if (!entry->expires()) return;
    call.data.keys.SetExpiry(call.session.database, key, entry, {});
    Changed(call);
    NoteKeyEvent(call, KeyEventKind::kGeneric, "persist", key.text);
    return LogAs(call, {"PERSIST", key.text});
  }
  if (expiry.unix_ms <= call.now_ms()) return RemoveAsExpired(call, key, entry);
  Changed(call);
  NoteKeyEvent(call, KeyEventKind::kGeneric, "expire", key.text);
  call.data.keys.SetExpiry(call.session.database, key, entry, expiry);
  const IntegerText ms(expiry.unix_ms);
  LogAs(call, {"PEXPIREAT", key.text, ms.view()});
}

// ---- Parts of a value ----

void GetRange(Call& call) {
  const std::optional<int64_t> from = ParseInteger(call.words[2]);
  const std::optional<int64_t> to = ParseInteger(call.words[3]);
  if (!from || !to) return call.reply.Error(kNotInteger);
  const Entry* entry = FindToRead(call, call.keys[0]);
  if (!IsString(call, entry)) return;
  const std::string_view value = entry == nullptr ? std::string_view() : entry->value();
  const auto size = static_cast<int64_t>(value.size());
  // Negative positions count from the end.
  const int64_t first = std::max<int64_t>(*from < 0 ? *from + size : *from, 0);
  const int64_t last =
      std::min<int64_t>(std::max<int64_t>(*to < 0 ? *to + size : *to, 0), size - 1);
  if (first > last || (*from < 0 && *to < 0 && *from > *to)) return call.reply.Bulk("");
  call.reply.Bulk(value.substr(static_cast<size_t>(first), static_cast<size_t>(last - first + 1)));
}

// Says whether a value may be so long, with an error in the reply if not.
bool FitsLimit(Call& call, uint64_t bytes) {
  if (bytes <= MostStringBytes(call)) return true;
  call.reply.Error(kTooLong);
  return false;
}

// Writes `text` into the value from `offset` on. Returns the value's length.
int64_t Overwrite(Call& call, Entry* entry, size_t offset, std::string_view text) {
  const Key& key = call.keys[0];
  if (entry == nullptr) entry = PutString(call, key, nullptr, "", {});
  const size_t size = std::max(entry->value().size(), offset + text.size());
  entry = call.data.keys.Resize(call.session.database, key, entry, size,
                                {{offset, offset + text.size()}});
  std::copy(text.begin(), text.end(),
            entry->mutable_value().begin() + static_cast<int64_t>(offset));
  entry->set_form(StringForm::kEdited);
  Changed(call);
  return static_cast<int64_t>(size);
}

void SetRange(Call& call) {
  const std::optional<int64_t> offset = ParseInteger(call.words[2]);
  if (!offset) return call.reply.Error(kNotInteger);
  if (*offset < 0) return call.reply.Error("ERR offset is out of range");
  Entry* entry = FindToWrite(call, call.keys[0]);
  if (!IsString(call, entry)) return;
  const std::string_view text = call.words[3];
  if (text.empty()) {
    return call.reply.Integer(entry == nullptr ? 0 : static_cast<int64_t>(entry->value().size()));
  }
  if (!FitsLimit(call, static_cast<uint64_t>(*offset) + text.size())) return;
  call.reply.Integer(Overwrite(call, entry, static_cast<size_t>(*offset), text));
}

void Append(Call& call) {
  Entry* entry = FindToWrite(call, call.keys[0]);
  if (!IsString(call, entry)) return;
  const std::string_view text = call.words[2];
  if (entry == nullptr) {
    PutString(call, call.keys[0], nullptr, text, {});
    Changed(call);
    return call.reply.Integer(static_cast<int64_t>(text.size()));
  }
  const size_t size = entry->value().size();
  if (!FitsLimit(call, size + text.size())) return;
  call.reply.Integer(Overwrite(call, entry, size, text));
}

// ---- Numbers ----

void Add(Call& call, int64_t change) {
  Entry* entry = FindToWrite(call, call.keys[0]);
  if (!IsString(call, entry)) return;
  const std::optional<int64_t> value = entry == nullptr ? 0 : ParseInteger(entry->value());
  if (!value) return call.reply.Error(kNotInteger);
  int64_t sum = 0;
  if (__builtin_add_overflow(*value, change, &sum)) {
    return call.reply.Error("ERR increment or decrement would overflow");
  }
  PutString(call, call.keys[0], entry, IntegerText(sum).view(),
            entry == nullptr ? Expiry() : entry->expiry());
  Changed(call);
  call.reply.Integer(sum);
}

void Incr(Call& call) { Add(call, 1); }
void Decr(Call& call) { Add(call, -1); }

void IncrBy(Call& call) {
  const std::optional<int64_t> change = ParseInteger(call.words[2]);
  change ? Add(call, *change) : call.reply.Error(kNotInteger);
}

void DecrBy(Call& call) {
  const std::optional<int64_t> change = ParseInteger(call.words[2]);
  if (!change) return call.reply.Error(kNotInteger);
  if (*change == INT64_MIN) return call.reply.Error("ERR decrement would overflow");
  Add(call, -*change);
}

void IncrByFloat(Call& call) {
  const Key& key = call.keys[0];
  Entry* entry = FindToWrite(call, key);
  if (!IsString(call, entry)) return;
  const DecimalSum sum = AddDecimals(entry == nullptr ? "0" : entry->value(), call.words[2]);
  if (sum.error == DecimalSum::Error::kNoNumber) {
    return call.reply.Error("ERR value is not a valid float");
  }
  if (sum.error == DecimalSum::Error::kNotFinite) {
    return call.reply.Error("ERR increment would produce NaN or Infinity");
  }
  PutString(call, key, entry, sum.text, entry == nullptr ? Expiry() : entry->expiry())
      ->set_form(StringForm::kText);
  Changed(call);
  // A replica that repeated the addition might round differently.
  LogAs(call, {"SET", key.text, sum.text, "KEEPTTL"});
  call.reply.Bulk(sum.text);
}

// ---- Several keys ----

void MGet(Call& call) {
  call.reply.Array(call.keys.size());
  for (const Key& key : call.keys) {
    const Entry* entry = FindToRead(call, key);
    const bool string = entry != nullptr && entry->type() == ValueType::kString;
    ReplyValue(call, string ? entry : nullptr);
  }
}

// Sets keys to the words behind them, the first of which is at `first`.
void SetAll(Call& call, size_t first, Expiry expiry, bool keep) {
  for (size_t i = 0; i < call.keys.size(); ++i) {
    Entry* old = FindToWrite(call, call.keys[i]);
    const Expiry own = keep && old != nullptr ? old->expiry() : expiry;
    PutString(call, call.keys[i], old, call.words[first + 2 * i], own);
    NoteKeyEvent(call, KeyEventKind::kString, "set", call.keys[i].text);
    if (expiry.exists()) NoteKeyEvent(call, KeyEventKind::kGeneric, "expire", call.keys[i].text);
  }
  Changed(call, call.keys.size());
}

void MSet(Call& call) {
  if (call.words.size() % 2 == 0) return WrongArity(call.command, &call.reply);
  SetAll(call, 2, {}, false);
  call.reply.Simple("OK");
}

size_t CountPresent(Call& call) {
  return static_cast<size_t>(std::count_if(call.keys.begin(), call.keys.end(), [&](const Key& key) {
    return Peek(call, call.session.database, key) != nullptr;
  }));
}

void MSetNx(Call& call) {
  if (call.words.size() % 2 == 0) return WrongArity(call.command, &call.reply);
  const bool free = CountPresent(call) == 0;
  if (free) SetAll(call, 2, {}, false);
  call.reply.Integer(free ? 1 : 0);
}

// MSETEX count key value [key value ...] [NX | XX] [expiry].
void MSetEx(Call& call) {
  const size_t options_at = 2 + 2 * call.keys.size();
  if (call.keys.empty()) {
    const int64_t count = ParseInteger(call.words[1]).value_or(0);
    const bool number = count > 0 && count <= INT32_MAX;
    return call.reply.Error(number ? kSyntaxError : "ERR invalid numkeys value or out of range");
  }
  SetOptions::Condition condition = SetOptions::Condition::kNone;
  ExpiryOption option;
  for (size_t at = options_at; at < call.words.size(); ++at) {
    const bool absent = IsWord(call.words[at], "nx");
    if (absent || IsWord(call.words[at], "xx")) {
      const auto given = absent ? SetOptions::Condition::kAbsent : SetOptions::Condition::kPresent;
      if (condition != SetOptions::Condition::kNone && condition != given) {
        return call.reply.Error(kSyntaxError);
      }
      condition = given;
    } else if (!TakeExpiryOption(call.words, &at, &option) ||
               option.kind == ExpiryOption::Kind::kPersist) {
      return call.reply.Error(kSyntaxError);
    }
  }
  Expiry expiry;
  if (option.kind == ExpiryOption::Kind::kSet) {
    const auto read = ReadExpiry(call, option.time, option.form, true);
    if (!read) return;
    expiry = *read;
  }
  const size_t present = condition == SetOptions::Condition::kNone ? 0 : CountPresent(call);
  const bool refused =
      (condition == SetOptions::Condition::kAbsent && present != 0) ||
      (condition == SetOptions::Condition::kPresent && present != call.keys.size());
  if (refused) return call.reply.Integer(0);
  const bool keep = option.kind == ExpiryOption::Kind::kKeep;
  SetAll(call, 3, expiry, keep);
  // Every release that may follow this node knows SET.
  call.data.log.BeginTransaction();
  for (size_t i = 0; i < call.keys.size(); ++i) {
    const std::string_view value = call.words[3 + 2 * i];
    const IntegerText ms(expiry.unix_ms);
    if (expiry.exists()) {
      LogAs(call, {"SET", call.keys[i].text, value, "PXAT", ms.view()});
    } else if (keep) {
      LogAs(call, {"SET", call.keys[i].text, value, "KEEPTTL"});
    } else {
      LogAs(call, {"SET", call.keys[i].text, value});
    }
  }
  call.data.log.EndTransaction();
  call.reply.Integer(1);
}

// ---- LCS ----

void Lcs(Call& call) {
  const std::array<const Entry*, 2> entries = {FindToRead(call, call.keys[0]),
                                               FindToRead(call, call.keys[1])};
  std::array<std::string_view, 2> values;
  for (size_t i = 0; i < values.size(); ++i) {
    if (entries[i] == nullptr) continue;
    if (entries[i]->type() != ValueType::kString) {
      return call.reply.Error("ERR The specified keys must contain string values");
    }
    values[i] = entries[i]->value();
  }
  LcsOptions options;
  options.most_table_bytes = MostStringBytes(call);
  for (size_t at = 3; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    if (IsWord(word, "idx")) {
      options.indexes = true;
    } else if (IsWord(word, "len")) {
      options.length = true;
    } else if (IsWord(word, "withmatchlen")) {
      options.match_lengths = true;
    } else if (IsWord(word, "minmatchlen") && at + 1 < call.words.size()) {
      const std::optional<int64_t> least = ParseInteger(call.words[++at]);
      if (!least) return call.reply.Error(kNotInteger);
      options.least_match = std::max<int64_t>(*least, 0);
    } else {
      return call.reply.Error(kSyntaxError);
    }
  }
  if (options.indexes && options.length) {
    return call.reply.Error("ERR If you want both the length and indexes, please just use IDX.");
  }
  WriteLcs(values[0], values[1], options, &call.reply);
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kStringCommands[] = {
    {"append", 3, kWrite | kDenyOom | kFast, kString, "2.0.0", Append, "Appends to a value.",
     {KeyAt(1, kReadWrite | kInsert)}},
    {"decr", 2, kWrite | kDenyOom | kFast, kString, "1.0.0", Decr, "Decrements an integer by 1.",
     {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
    {"decrby", 3, kWrite | kDenyOom | kFast, kString, "1.0.0", DecrBy, "Decrements an integer by the given amount.",
     {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
    {"delex", 4, kWrite | kFast, kString, "9.2.0", DelEx,
     "Deletes a key if it has the given value, or if it has another.", {KeyAt(1, kRemove | kDelete)}},
    {"delifeq", 3, kWrite | kFast, kString, "9.0.0", DelIfEq, "Deletes a key if it has the given value.",
     {KeyAt(1, kRemove | kDelete)}},
    {"get", 2, kReadOnly | kFast, kString, "1.0.0", Get, "Returns the value of a key.",
     {KeyAt(1, kRead | kAccess)}},
    {"getdel", 2, kWrite | kFast, kString, "6.2.0", GetDel, "Returns a value and deletes the key.",
     {KeyAt(1, kReadWrite | kAccess | kDelete)}},
    {"getex", -2, kWrite | kFast, kString, "6.2.0", GetEx,
     "Returns a value and changes its expiry.", {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
    {"getrange", 4, kReadOnly, kString, "2.4.0", GetRange, "Returns a substring of a value.",
     {KeyAt(1, kRead | kAccess)}},
    {"getset", 3, kWrite | kDenyOom | kFast, kString, "1.0.0", GetSet,
     "Sets a value and returns the previous one.", {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
    {"incr", 2, kWrite | kDenyOom | kFast, kString, "1.0.0", Incr, "Increments an integer by 1.",
     {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
    {"incrby", 3, kWrite | kDenyOom | kFast, kString, "1.0.0", IncrBy, "Increments an integer by the given amount.",
     {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
    {"incrbyfloat", 3, kWrite | kDenyOom | kFast, kString, "2.6.0", IncrByFloat,
     "Increments a floating-point number by the given amount.", {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
    {"increx", -2, kWrite | kDenyOom | kFast, kString, "9.2.0", IncrementWithinBounds,
     "Increments a number within bounds, and sets its expiry.", {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
    {"lcs", -3, kReadOnly, kString, "7.0.0", Lcs,
     "Finds the longest common subsequence of two values.", {KeysFrom(1, kRead | kAccess, 1, 1)}},
    {"mget", -2, kReadOnly | kFast, kString, "1.0.0", MGet, "Returns the values of several keys.",
     {KeysFrom(1, kRead | kAccess)}, "", "request_policy:multi_shard"},
    {"mset", -3, kWrite | kDenyOom, kString, "1.0.1", MSet, "Sets several keys.",
     {KeysFrom(1, kOverwrite | kUpdate, 2)}, "",
     "request_policy:multi_shard response_policy:all_succeeded"},
    {"msetex", -4, kWrite | kDenyOom | kMovableKeys, kString, "9.1.0", MSetEx,
     "Sets several keys with one expiry.", {KeysCountedAt(1, kOverwrite | kUpdate, 2)}, "",
     "request_policy:multi_shard response_policy:all_succeeded"},
    {"msetnx", -3, kWrite | kDenyOom, kString, "1.0.1", MSetNx,
     "Sets several keys if none of them exists.", {KeysFrom(1, kOverwrite | kInsert, 2)}},
    {"psetex", 4, kWrite | kDenyOom, kString, "2.6.0", PSetEx,
     "Sets a value and its expiry in milliseconds.", {KeyAt(1, kOverwrite | kUpdate)}},
    {"set", -3, kWrite | kDenyOom, kString, "1.0.0", Set, "Sets the value of a key.",
     {KeyAt(1, kReadWrite | kAccess | kUpdate | kVariableFlags)}},
    {"setex", 4, kWrite | kDenyOom, kString, "2.0.0", SetEx,
     "Sets a value and its expiry in seconds.", {KeyAt(1, kOverwrite | kUpdate)}},
    {"setnx", 3, kWrite | kDenyOom | kFast, kString, "1.0.0", SetNx,
     "Sets a key if it does not exist.", {KeyAt(1, kOverwrite | kInsert)}},
    {"setrange", 4, kWrite | kDenyOom, kString, "2.2.0", SetRange, "Overwrites a part of a value.",
     {KeyAt(1, kReadWrite | kUpdate)}},
    {"strlen", 2, kReadOnly | kFast, kString, "2.2.0", StrLen, "Returns the length of a value.",
     {KeyAt(1, kRead)}},
    {"substr", 4, kReadOnly, kString, "1.0.0", GetRange, "Returns a substring of a value.",
     {KeyAt(1, kRead | kAccess)}},
};
// clang-format on

}  // namespace

std::span<const Command> StringCommands() { return kStringCommands; }

}  // namespace gossamer
