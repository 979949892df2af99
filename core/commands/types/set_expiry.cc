// The writes with which Redis 8.12 propagates the expiry of set members. Valkey has none of them,
// so they are only replayed. Their conditions held on the primary, and are not checked again.
// SOURCE: Redis 8.12, t_set.c saddexCommand() and sexpireGenericCommand().
#include <algorithm>
#include <optional>
#include <span>
#include <string_view>

#include "core/base/strings.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/dispatch/expiry_options.h"
#include "core/commands/table/families.h"

namespace gossamer {
namespace {

struct MemberWrite {
  std::span<const std::string_view> members;
  std::optional<Expiry> expiry = Expiry{};  // nothing for KEEPTTL
};

// Reads `MEMBERS count member ...` and the options around it, from words[at] on. Returns nothing
// after an error reply.
std::optional<MemberWrite> ReadMemberWrite(Call& call, size_t at) {
  constexpr std::string_view kConditions[] = {"nx", "xx", "gt", "lt", "mnx", "mxx"};
  MemberWrite write;
  ExpiryOption option;
  for (; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    if (IsWord(word, "members") && at + 2 < call.words.size()) {
      const auto count = static_cast<uint64_t>(ParseInteger(call.words[at + 1]).value_or(0));
      if (count == 0 || count > call.words.size() - at - 2) break;
      write.members = call.words.subspan(at + 2, count);
      at += count + 1;
    } else if (std::ranges::none_of(kConditions, [word](auto one) { return IsWord(word, one); }) &&
               !TakeExpiryOption(call.words, &at, &option)) {
      break;
    }
  }
  if (at != call.words.size() || write.members.empty()) {
    call.reply.Error(kSyntaxError);
    return std::nullopt;
  }
  if (option.kind == ExpiryOption::Kind::kKeep) write.expiry.reset();
  if (option.kind != ExpiryOption::Kind::kSet) return write;
  write.expiry = ReadExpiry(call, option.time, option.form, false);
  return write.expiry ? std::optional(write) : std::nullopt;
}

void PutMembers(Call& call, const MemberWrite& write, bool adds) {
  SetKey set(call, call.keys[0]);
  if (!set.ok()) return;
  for (const std::string_view name : write.members) {
    const bool there = set.size() != 0 && set.value()->Contains(name);
    if (there ? !write.expiry : !adds) continue;
    set.Change().Put(name, "", write.expiry.value_or(Expiry{}));
    Changed(call);
  }
  call.reply.Integer(1);
}

// SADDEX key [MNX|MXX] [PXAT time | KEEPTTL] MEMBERS count member ...
void SAddEx(Call& call) {
  if (const auto write = ReadMemberWrite(call, 2)) PutMembers(call, *write, /*adds=*/true);
}

// SPERSIST key MEMBERS count member ...
void SPersist(Call& call) {
  if (const auto write = ReadMemberWrite(call, 2)) PutMembers(call, *write, /*adds=*/false);
}

// SPEXPIREAT key time [NX|XX|GT|LT] MEMBERS count member ...
void SPExpireAt(Call& call) {
  std::optional<MemberWrite> write = ReadMemberWrite(call, 3);
  if (!write) return;
  write->expiry = ReadExpiry(call, call.words[2], {}, false);
  if (write->expiry) PutMembers(call, *write, /*adds=*/false);
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr RedisWrite kSetExpiryWrites[] = {
    {"sadd", {"saddex", -5, kWrite, kSet, "", SAddEx, "", {KeyAt(1, kReadWrite | kInsert)}}},
    {"sadd", {"spersist", -5, kWrite, kSet, "", SPersist, "", {KeyAt(1, kReadWrite | kUpdate)}}},
    {"sadd", {"spexpireat", -6, kWrite, kSet, "", SPExpireAt, "", {KeyAt(1, kReadWrite | kUpdate)}}},
};
// clang-format on

}  // namespace

std::span<const RedisWrite> SetExpiryWrites() { return kSetExpiryWrites; }

}  // namespace gossamer
