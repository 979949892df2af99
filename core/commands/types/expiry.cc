// The commands of expiry. SOURCE: Valkey 9.1, expire.c expireGenericCommand() and
// ttlGenericCommand().
#include <optional>
#include <string>

#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/expiry_options.h"
#include "core/commands/table/families.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

void Expire(Call& call, TimeForm form) {
  const Key& key = call.keys[0];
  const auto condition = ReadExpiryCondition(call, call.words.subspan(3));
  if (!condition) return;
  const auto expiry = ReadExpiry(call, call.words[2], form, false);
  if (!expiry) return;
  Entry* entry = FindToWrite(call, key);
  if (entry == nullptr || !Allows(*condition, entry->expiry(), *expiry)) {
    return call.reply.Integer(0);
  }
  call.reply.Integer(1);
  if (EndsNow(call, *expiry)) return RemoveAsExpired(call, key, entry);
  Changed(call);
  call.data.keys.SetExpiry(call.session.database, key, entry, *expiry);
  const IntegerText ms(expiry->unix_ms);
  LogAs(call, {"PEXPIREAT", key.text, ms.view()});
}

void ExpireIn(Call& call) { Expire(call, {true, true}); }
void ExpireAt(Call& call) { Expire(call, {true, false}); }
void PExpireIn(Call& call) { Expire(call, {false, true}); }
void PExpireAt(Call& call) { Expire(call, {false, false}); }

// Replies with the time, or with -2 for no key and -1 for no expiry.
void ReplyTime(Call& call, TimeForm form) {
  const Entry* entry = PeekToRead(call, call.keys[0]);
  if (entry == nullptr) return call.reply.Integer(-2);
  if (!entry->expires()) return call.reply.Integer(-1);
  int64_t ms = entry->expiry().unix_ms;
  if (form.relative) ms = std::max<int64_t>(ms - call.now_ms(), 0);
  call.reply.Integer(form.seconds ? ms / 1000 + ms % 1000 / 500 : ms);
}

void Ttl(Call& call) { ReplyTime(call, {true, true}); }
void PTtl(Call& call) { ReplyTime(call, {false, true}); }
void ExpireTime(Call& call) { ReplyTime(call, {true, false}); }
void PExpireTime(Call& call) { ReplyTime(call, {false, false}); }

void Persist(Call& call) {
  Entry* entry = FindToWrite(call, call.keys[0]);
  const bool ends = entry != nullptr && entry->expires();
  if (ends) {
    call.data.keys.SetExpiry(call.session.database, call.keys[0], entry, {});
    Changed(call);
  }
  call.reply.Integer(ends ? 1 : 0);
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kExpiryCommands[] = {
    {"expire", -3, kWrite | kFast, kKeyspace, "1.0.0", ExpireIn,
     "Sets the expiry of a key in seconds from now.", {KeyAt(1, kReadWrite | kUpdate)}},
    {"expireat", -3, kWrite | kFast, kKeyspace, "1.2.0", ExpireAt,
     "Sets the expiry of a key as a Unix time in seconds.", {KeyAt(1, kReadWrite | kUpdate)}},
    {"expiretime", 2, kReadOnly | kFast, kKeyspace, "7.0.0", ExpireTime,
     "Returns the expiry of a key as a Unix time in seconds.", {KeyAt(1, kRead | kAccess)}},
    {"persist", 2, kWrite | kFast, kKeyspace, "2.2.0", Persist, "Removes the expiry of a key.",
     {KeyAt(1, kReadWrite | kUpdate)}},
    {"pexpire", -3, kWrite | kFast, kKeyspace, "2.6.0", PExpireIn,
     "Sets the expiry of a key in milliseconds from now.", {KeyAt(1, kReadWrite | kUpdate)}},
    {"pexpireat", -3, kWrite | kFast, kKeyspace, "2.6.0", PExpireAt,
     "Sets the expiry of a key as a Unix time in milliseconds.", {KeyAt(1, kReadWrite | kUpdate)}},
    {"pexpiretime", 2, kReadOnly | kFast, kKeyspace, "7.0.0", PExpireTime,
     "Returns the expiry of a key as a Unix time in milliseconds.", {KeyAt(1, kRead | kAccess)}},
    {"pttl", 2, kReadOnly | kFast, kKeyspace, "2.6.0", PTtl,
     "Returns a key's remaining time to live in milliseconds.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output"},
    {"ttl", 2, kReadOnly | kFast, kKeyspace, "1.0.0", Ttl,
     "Returns a key's remaining time to live in seconds.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output"},
};
// clang-format on

}  // namespace

std::span<const Command> ExpiryCommands() { return kExpiryCommands; }

}  // namespace gossamer
