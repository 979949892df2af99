#include "tools/guest/cluster/reply_types.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>

#include "absl/strings/ascii.h"
#include "core/base/strings.h"

namespace gossamer::guest {
namespace {

using Kind = resp::Reply::Kind;

constexpr uint32_t BitOf(Kind kind) { return 1U << static_cast<int>(kind); }
constexpr uint32_t kStatus = BitOf(Kind::kSimple);
constexpr uint32_t kInteger = BitOf(Kind::kInteger);
constexpr uint32_t kString = BitOf(Kind::kBulk);
constexpr uint32_t kNull = BitOf(Kind::kNull);
constexpr uint32_t kArray = BitOf(Kind::kArray);
constexpr uint32_t kAny = UINT32_MAX;

struct Type {
  std::string_view text;
  uint32_t kinds = 0;
  uint32_t item_kinds = kAny;
  size_t items = 0;  // of an array; 0: any number
  std::string_view commands;
};

// The replies in RESP2. SOURCE: https://valkey.io/commands
constexpr Type kTypes[] = {
    {"a status", kStatus, kAny, 0,
     "ASKING,AUTH,BGREWRITEAOF,BGSAVE,CLIENT PAUSE,CLIENT SETNAME,CLIENT UNPAUSE,"
     "CLUSTER ADDSLOTS,CLUSTER ADDSLOTSRANGE,CLUSTER CANCELSLOTMIGRATIONS,CLUSTER FAILOVER,"
     "CLUSTER FORGET,CLUSTER MEET,CLUSTER MIGRATESLOTS,CLUSTER REPLICATE,CLUSTER RESET,"
     "CLUSTER SETSLOT,CONFIG SET,FLUSHALL,FLUSHDB,LSET,LTRIM,MIGRATE,MSET,MULTI,READONLY,RENAME,"
     "SAVE,SCRIPT FLUSH,SELECT,SET,WATCH,XGROUP CREATE"},
    {"a status or nil", kStatus | kNull, kAny, 0, "SET NX,SET XX"},
    {"an integer", kInteger, kAny, 0,
     "APPEND,COPY,DEL,EXISTS,HDEL,HSET,HSETEX,HSETNX,INCRBY,LPUSH,PERSIST,PEXPIRE,PEXPIRETIME,"
     "PUBLISH,RPUSH,SADD,SETRANGE,SISMEMBER,SPUBLISH,SREM,UNLINK,WAIT,ZREMRANGEBYRANK"},
    {"a string", kString, kAny, 0,
     "CLUSTER INFO,CLUSTER NODES,ECHO,FUNCTION LOAD,GETRANGE,HINCRBYFLOAT,INFO,ZINCRBY"},
    {"a string or nil", kString | kNull, kAny, 0,
     "BLMOVE,DUMP,GET,GETDEL,GETEX,LINDEX,LMOVE,SET GET,XADD"},
    {"an array of strings", kArray, kString, 0,
     "CLUSTER GETKEYSINSLOT,HGETALL,LRANGE,SMEMBERS,ZPOPMIN,ZRANGE"},
    {"an array of strings and nils", kArray, kString | kNull, 0, "HMGET,MGET"},
    {"an array of integers", kArray, kInteger, 0, "HPERSIST"},
    {"an array of two integers", kArray, kInteger, 2, "WAITAOF"},
    {"an array of two strings, or nil", kArray | kNull, kString, 2, "BLPOP"},
    {"an array of three strings, or nil", kArray | kNull, kString, 3, "BZPOPMIN"},
    {"a string and an array", kArray, kString | kArray, 2, "SCAN"},
    {"a string and an array, or nil", kArray | kNull, kString | kArray, 2, "BLMPOP"},
    {"a string and two arrays", kArray, kString | kArray, 3, "XAUTOCLAIM"},
    {"two strings and an integer", kArray, kString | kInteger, 3,
     "PSUBSCRIBE,SSUBSCRIBE,SUBSCRIBE"},
    {"an array of arrays", kArray, kArray, 0,
     "CLUSTER GETSLOTMIGRATIONS,CLUSTER SHARDS,CLUSTER SLOTS,XRANGE"},
    {"an array of arrays, or nil", kArray | kNull, kArray, 0, "XREAD,XREADGROUP"},
    {"an array or nil", kArray | kNull, kAny, 0, "EXEC"},
    // Their options decide between these.
    {"an integer, a string or nil", kInteger | kString | kNull, kAny, 0, "ZADD"},
    {"an integer or an array", kInteger | kArray, kAny, 0, "SORT"},
    {"a string, an array of strings or nil", kString | kArray | kNull, kString, 0, "LPOP,SPOP"},
};

const Type* TypeOf(std::string_view command) {
  static const auto* const kByCommand = [] {
    auto* const all = new std::map<std::string_view, const Type*>;
    for (const Type& type : kTypes) {
      for (const std::string_view name : SplitWords(type.commands, ",")) all->emplace(name, &type);
    }
    return all;
  }();
  const auto found = kByCommand->find(command);
  return found == kByCommand->end() ? nullptr : found->second;
}

std::string Upper(std::string_view word) { return absl::AsciiStrToUpper(ToAbsl(word)); }

}  // namespace

std::string CommandName(std::span<const std::string_view> arguments) {
  constexpr std::string_view kContainers[] = {"ACL",   "CLIENT",   "CLUSTER", "CONFIG",
                                              "DEBUG", "FUNCTION", "SCRIPT",  "XGROUP"};
  std::string name = Upper(arguments[0]);
  if (arguments.size() > 1 && std::ranges::count(kContainers, name) > 0)
    return name + " " + Upper(arguments[1]);
  if (name != "SET" || arguments.size() <= 3) return name;
  for (const std::string_view option : {"get", "nx", "xx", "ifeq", "ifne", "ifdeq", "ifdne"}) {
    const auto is_option = [option](std::string_view word) { return IsWord(word, option); };
    if (std::ranges::any_of(arguments.subspan(3), is_option)) return name + " " + Upper(option);
  }
  return name;
}

std::string_view TypeText(const resp::Reply& reply) {
  // In the order of Kind.
  constexpr std::string_view kTexts[] = {"a status", "an error", "an integer",
                                         "a string", "nil",      "an array"};
  return kTexts[static_cast<size_t>(reply.kind)];
}

bool HasDocumentedType(std::string_view command) { return TypeOf(command) != nullptr; }

std::string ExpectedType(std::string_view command, const resp::Reply& reply) {
  const Type* const type = TypeOf(command);
  if (type == nullptr || reply.kind == Kind::kError) return {};
  const auto fits = [type](const resp::Reply& item) {
    return (type->item_kinds & BitOf(item.kind)) != 0;
  };
  const bool has_size =
      reply.kind != Kind::kArray || type->items == 0 || reply.items.size() == type->items;
  const bool right =
      (type->kinds & BitOf(reply.kind)) != 0 && has_size && std::ranges::all_of(reply.items, fits);
  return right ? "" : std::string(type->text);
}

}  // namespace gossamer::guest
