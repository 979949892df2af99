// The commands of hashes. SOURCE: Valkey 9.1, t_hash.c hsetCommand() and its neighbours.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/table/families.h"
#include "core/commands/types/hash_key.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

// ---- Setting ----

// HSET and HMSET.
void HSet(Call& call) {
  if (call.words.size() % 2 != 0) return WrongArity(call.command, &call.reply);
  HashKey hash(call, call.keys[0]);
  if (!hash.ok()) return;
  int64_t added = 0;
  for (size_t at = 2; at < call.words.size(); at += 2) {
    added += hash.Put(call.words[at], call.words[at + 1]) ? 1 : 0;
  }
  hash.Note(KeyEventKind::kHash, "hset");
  call.command.name == "hset" ? call.reply.Integer(added) : call.reply.Simple("OK");
}

// Sets the field that the command names. The log gets the outcome if that is asked for, or if it
// may depend on the time.
void PutNamedField(Call& call, HashKey* hash, std::string_view value, Expiry expiry,
                   bool logs_outcome = false) {
  const std::string_view field = call.words[2];
  if (expiry.exists()) {
    LogAs(call, {"HSETEX", hash->name(), "PXAT", IntegerText(expiry.unix_ms).view(), "FIELDS", "1",
                 field, value});
  } else if (logs_outcome || hash->expires()) {
    LogAs(call, {"HSET", hash->name(), field, value});
  }
  hash->Put(field, value, expiry);
  hash->Note(KeyEventKind::kHash, call.command.name == "hsetnx" ? "hset" : call.command.name);
}

void HSetNx(Call& call) {
  HashKey hash(call, call.keys[0]);
  if (!hash.ok()) return;
  if (hash.Find(call.words[2])) return call.reply.Integer(0);
  PutNamedField(call, &hash, call.words[3], {});
  call.reply.Integer(1);
}

// HDEL key field ..., and HGETDEL key FIELDS count field ...
void HDel(Call& call) {
  const bool gets = call.command.name == "hgetdel";
  const auto names = gets ? ReadFieldList(call, 2) : call.words.subspan(2);
  if (names.empty()) return;
  HashKey hash(call, call.keys[0]);
  if (!hash.ok()) return;
  // Not every replica knows HGETDEL.
  std::vector<std::string_view> removed;
  if (gets || hash.expires()) removed = {"HDEL", hash.name()};
  if (gets) call.reply.Array(names.size());
  for (const std::string_view name : names) {
    if (!(gets ? hash.ReplyValue(name) : hash.Find(name))) continue;
    hash.Erase(name);
    if (!removed.empty()) removed.push_back(name);
  }
  if (!gets) call.reply.Integer(static_cast<int64_t>(call.changes));
  hash.DropIfEmpty();
  if (removed.size() > 2) LogAs(call, removed);
}

void HIncrBy(Call& call) {
  const std::optional<int64_t> by = ParseInteger(call.words[3]);
  if (!by) return call.reply.Error(kNotInteger);
  HashKey hash(call, call.keys[0]);
  if (!hash.ok()) return;
  const std::optional<Field> field = hash.Find(call.words[2]);
  const std::optional<int64_t> before = field ? ParseInteger(field->value.view()) : 0;
  if (!before) return call.reply.Error("ERR hash value is not an integer");
  int64_t sum = 0;
  if (__builtin_add_overflow(*before, *by, &sum)) {
    return call.reply.Error("ERR increment or decrement would overflow");
  }
  PutNamedField(call, &hash, IntegerText(sum).view(), field ? field->expiry : Expiry{});
  call.reply.Integer(sum);
}

void HIncrByFloat(Call& call) {
  const DecimalSum::Error wrong = AddDecimals(call.words[3], "0").error;
  if (wrong == DecimalSum::Error::kNoNumber) {
    return call.reply.Error("ERR value is not a valid float");
  }
  if (wrong != DecimalSum::Error::kNone) return call.reply.Error("ERR value is NaN or Infinity");
  HashKey hash(call, call.keys[0]);
  if (!hash.ok()) return;
  const std::optional<Field> field = hash.Find(call.words[2]);
  const DecimalSum sum = AddDecimals(field ? field->value.view() : "0", call.words[3]);
  if (sum.error == DecimalSum::Error::kNoNumber) {
    return call.reply.Error("ERR hash value is not a float");
  }
  if (sum.error != DecimalSum::Error::kNone) {
    return call.reply.Error("ERR increment would produce NaN or Infinity");
  }
  call.reply.Bulk(sum.text);
  // Another release may add in another way.
  PutNamedField(call, &hash, sum.text, field ? field->expiry : Expiry{}, true);
}

// ---- Reading ----

void HGet(Call& call) {
  const HashKey hash(call, call.keys[0]);
  if (hash.ok()) hash.ReplyValue(call.words[2]);
}

void HMGet(Call& call) {
  const HashKey hash(call, call.keys[0]);
  if (!hash.ok()) return;
  call.reply.Array(call.words.size() - 2);
  for (const std::string_view field : call.words.subspan(2)) hash.ReplyValue(field);
}

void HLen(Call& call) {
  const TypedKey<FieldTable> hash(call, call.keys[0], ValueType::kHash);
  if (hash.ok()) call.reply.Integer(static_cast<int64_t>(hash.size()));
}

void HExists(Call& call) {
  const HashKey hash(call, call.keys[0]);
  if (hash.ok()) call.reply.Integer(hash.Find(call.words[2]) ? 1 : 0);
}

void HStrLen(Call& call) {
  const HashKey hash(call, call.keys[0]);
  if (!hash.ok()) return;
  const std::optional<Field> field = hash.Find(call.words[2]);
  call.reply.Integer(field ? static_cast<int64_t>(field->value.view().size()) : 0);
}

void HGetAll(Call& call) {
  const HashKey hash(call, call.keys[0]);
  if (!hash.ok()) return;
  call.reply.Map(hash.CountLive());
  hash.ForEach([&call](const Field& field) {
    call.reply.Bulk(field.name.view());
    call.reply.Bulk(field.value.view());
  });
}

// HKEYS and HVALS.
void HParts(Call& call) {
  const HashKey hash(call, call.keys[0]);
  if (!hash.ok()) return;
  call.reply.Array(hash.CountLive());
  const bool keys = call.command.name == "hkeys";
  hash.ForEach([&call, keys](const Field& field) {
    call.reply.Bulk(keys ? field.name.view() : field.value.view());
  });
}

void HRandField(Call& call) {
  ReplyDrawn(call, ValueType::kHash, "withvalues",
             [](Call& c, const Field& field) { c.reply.Bulk(field.value.view()); });
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kHashCommands[] = {
    {"hdel", -3, kWrite | kFast, kHash, "2.0.0", HDel,
     "Removes fields.", {KeyAt(1, kReadWrite | kDelete)}},
    {"hexists", 3, kReadOnly | kFast, kHash, "2.0.0", HExists,
     "Checks whether a hash field exists.", {KeyAt(1, kRead)}},
    {"hget", 3, kReadOnly | kFast, kHash, "2.0.0", HGet,
     "Returns the value of a field.", {KeyAt(1, kRead | kAccess)}},
    {"hgetall", 2, kReadOnly, kHash, "2.0.0", HGetAll,
     "Returns all fields with their values.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output_order"},
    {"hgetdel", -5, kWrite | kFast, kHash, "9.1.0", HDel,
     "Returns the values of fields, and removes them.",
     {KeyAt(1, kReadWrite | kAccess | kDelete)}},
    {"hincrby", 4, kWrite | kDenyOom | kFast, kHash, "2.0.0", HIncrBy,
     "Increments the integer in a hash field.",
     {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
    {"hincrbyfloat", 4, kWrite | kDenyOom | kFast, kHash, "2.6.0", HIncrByFloat,
     "Increments the floating-point number in a hash field.",
     {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
    {"hkeys", 2, kReadOnly, kHash, "2.0.0", HParts,
     "Returns all fields.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output_order"},
    {"hlen", 2, kReadOnly | kFast, kHash, "2.0.0", HLen,
     "Returns the number of fields.", {KeyAt(1, kRead)}},
    {"hmget", -3, kReadOnly | kFast, kHash, "2.0.0", HMGet,
     "Returns the values of fields.", {KeyAt(1, kRead | kAccess)}},
    {"hmset", -4, kWrite | kDenyOom | kFast, kHash, "2.0.0", HSet,
     "Sets fields.",
     {KeyAt(1, kReadWrite | kUpdate)}},
    {"hrandfield", -2, kReadOnly, kHash, "6.2.0", HRandField,
     "Returns random fields of a hash.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output"},
    {"hset", -4, kWrite | kDenyOom | kFast, kHash, "2.0.0", HSet,
     "Sets fields.",
     {KeyAt(1, kReadWrite | kUpdate)}},
    {"hsetnx", 4, kWrite | kDenyOom | kFast, kHash, "2.0.0", HSetNx,
     "Sets a hash field if it does not exist.",
     {KeyAt(1, kReadWrite | kInsert)}},
    {"hstrlen", 3, kReadOnly | kFast, kHash, "3.2.0", HStrLen,
     "Returns the length of a field's value.", {KeyAt(1, kRead)}},
    {"hvals", 2, kReadOnly, kHash, "2.0.0", HParts,
     "Returns all values.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output_order"},
};
// clang-format on

}  // namespace

std::span<const Command> HashCommands() { return kHashCommands; }

}  // namespace gossamer
