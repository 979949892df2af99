#include "core/commands/table/command_syntax.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "core/base/check.h"

namespace gossamer {
namespace {

struct SyntaxRow {
  std::string_view commands;
  std::string_view syntax;
};

// A name in lower case stands for a value, and anything else is a keyword. [] is optional, () and
// <> group, | separates alternatives, and ... repeats what it follows. A subcommand without a row
// has the syntax of its HELP line.
constexpr SyntaxRow kSyntaxRows[] = {
    {"append getset setnx delifeq", "key value"},
    {"auth", "[username] password"},
    {"bgsave", "[SCHEDULE|CANCEL]"},
    {"bitcount", "key [start [end [BYTE|BIT]]]"},
    {"bitfield",
     "key [GET encoding offset|[OVERFLOW (WRAP|SAT|FAIL)] (SET encoding offset value|INCRBY "
     "encoding offset increment)]..."},
    {"bitfield_ro", "key [GET encoding offset]..."},
    {"bitop", "(AND|OR|XOR|NOT) destination key..."},
    {"bitpos", "key bit [start [end [BYTE|BIT]]]"},
    {"blmove", "source destination (LEFT|RIGHT) (LEFT|RIGHT) timeout"},
    {"blmpop", "timeout numkeys key... (LEFT|RIGHT) [COUNT count]"},
    {"blpop brpop bzpopmax bzpopmin", "key... timeout"},
    {"brpoplpush", "source destination timeout"},
    {"bzmpop", "timeout numkeys key... (MIN|MAX) [COUNT count]"},
    {"client|kill", "(ip:port|(filter value)...)"},
    {"client|list", "[filter value]..."},
    {"client|tracking",
     "(ON|OFF) [REDIRECT client-id] [PREFIX prefix]... [BCAST] [OPTIN] [OPTOUT] [NOLOOP]"},
    {"clusterscan", "cursor [MATCH pattern] [COUNT count] [TYPE type] [SLOT slot]"},
    {"cluster|addslotsrange cluster|delslotsrange", "(start end)..."},
    {"cluster|flushslot", "slot [ASYNC|SYNC]"},
    {"cluster|migrateslots",
     "(SLOTSRANGE (start end)... NODE node-id [AUTH username password])..."},
    {"cluster|addslots cluster|delslots", "slot..."},
    {"cluster|canremove cluster|count-failure-reports cluster|forget cluster|replicas "
     "cluster|slaves",
     "node-id"},
    {"cluster|countkeysinslot", "slot"},
    {"cluster|explain", "[node-id]"},
    {"cluster|failover", "[FORCE|TAKEOVER|ACCEPT-LOSS]"},
    {"cluster|getkeysinslot", "slot count"},
    {"cluster|keyslot", "key"},
    {"cluster|meet", "ip port [bus-port]"},
    {"cluster|replicate", "(node-id|NO ONE)"},
    {"cluster|reset", "[HARD|SOFT]"},
    {"cluster|set-config-epoch", "epoch"},
    {"cluster|setslot",
     "slot (IMPORTING node-id|MIGRATING node-id|STABLE|NODE node-id) [TIMEOUT milliseconds]"},
    {"cluster|sync", "(ENABLE|DISABLE)"},
    {"cluster|slot-stats", "(SLOTSRANGE start end|ORDERBY metric [LIMIT limit] [ASC|DESC])"},
    {"cluster|syncslots debug", "subcommand [arg...]"},
    {"config|set", "(directive value)..."},
    {"copy", "source destination [DB db] [REPLACE]"},
    {"decr dump expiretime get getdel hgetall hkeys hlen hvals incr llen persist pexpiretime pttl "
     "scard smembers strlen ttl type xlen zcard",
     "key"},
    {"decrby", "key decrement"},
    {"del exists mget pfcount sdiff sinter sunion touch unlink watch", "key..."},
    {"delex", "key (IFEQ|IFNE) value"},
    {"echo", "message"},
    {"eval eval_ro", "script numkeys [key...] [arg...]"},
    {"evalsha evalsha_ro", "sha1 numkeys [key...] [arg...]"},
    {"exec", "[IFEQ key value|IFNE key value|NX key|XX key]..."},
    {"expire", "key seconds [NX|[XX] [GT|LT]]"},
    {"expireat", "key unix-time-seconds [NX|[XX] [GT|LT]]"},
    {"failover", "[TO host port [FORCE]] [ABORT] [TIMEOUT milliseconds]"},
    {"fcall fcall_ro", "function numkeys [key...] [arg...]"},
    {"flushall flushdb", "[ASYNC|SYNC]"},
    {"function|delete", "library-name"},
    {"geoadd", "key [NX|XX] [CH] (longitude latitude member)..."},
    {"geodist", "key member1 member2 [M|KM|FT|MI]"},
    {"geohash geopos", "key [member...]"},
    {"georadius",
     "key longitude latitude radius (M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [COUNT count "
     "[ANY]] [ASC|DESC] [STORE destination|STOREDIST destination]"},
    {"georadius_ro",
     "key longitude latitude radius (M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [COUNT count "
     "[ANY]] [ASC|DESC]"},
    {"georadiusbymember",
     "key member radius (M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [COUNT count [ANY]] "
     "[ASC|DESC] [STORE destination|STOREDIST destination]"},
    {"georadiusbymember_ro",
     "key member radius (M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [COUNT count [ANY]] "
     "[ASC|DESC]"},
    {"geosearch",
     "key (FROMMEMBER member|FROMLONLAT longitude latitude) (BYRADIUS radius (M|KM|FT|MI)|BYBOX "
     "width height (M|KM|FT|MI)) [COUNT count [ANY]] [ASC|DESC] [WITHCOORD] [WITHDIST] [WITHHASH]"},
    {"geosearchstore",
     "destination source (FROMMEMBER member|FROMLONLAT longitude latitude) (BYRADIUS radius "
     "(M|KM|FT|MI)|BYBOX width height (M|KM|FT|MI)) [COUNT count [ANY]] [ASC|DESC] [STOREDIST]"},
    {"getbit", "key offset"},
    {"getex",
     "key [EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT unix-time-milliseconds|PERSIST]"},
    {"getrange substr", "key start end"},
    {"hdel hmget", "key field..."},
    {"hello", "[protover [AUTH username password] [SETNAME clientname]]"},
    {"hexists hget hstrlen", "key field"},
    {"hexpire", "key seconds [NX|[XX] [GT|LT]] FIELDS (numfields field...)"},
    {"hexpireat", "key unix-time-seconds [NX|[XX] [GT|LT]] FIELDS (numfields field...)"},
    {"hexpiretime hgetdel hpersist hpexpiretime hpttl httl", "key FIELDS (numfields field...)"},
    {"hgetex",
     "key [EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT unix-time-milliseconds|PERSIST] "
     "FIELDS (numfields field...)"},
    {"hincrby hincrbyfloat", "key field increment"},
    {"hmset hset", "key (field value)..."},
    {"hpexpire", "key milliseconds [NX|[XX] [GT|LT]] FIELDS (numfields field...)"},
    {"hpexpireat", "key unix-time-milliseconds [NX|[XX] [GT|LT]] FIELDS (numfields field...)"},
    {"hrandfield", "key [count [WITHVALUES]]"},
    {"hscan", "key cursor [MATCH pattern] [COUNT count] [NOVALUES]"},
    {"hsetex",
     "key [NX|XX] [FNX|FXX] [EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT "
     "unix-time-milliseconds|KEEPTTL] FIELDS (numfields (field value)...)"},
    {"hsetnx", "key field value"},
    {"incrby incrbyfloat", "key increment"},
    {"info", "[section...]"},
    {"keys", "pattern"},
    {"increx",
     "key [NX|XX] [EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT "
     "unix-time-milliseconds|PERSIST] [ENX] [BYINT increment|BYFLOAT increment] [LBOUND min] "
     "[UBOUND max] [SATURATE]"},
    {"lcs", "key1 key2 [LEN|IDX] [MINMATCHLEN length] [WITHMATCHLEN]"},
    {"lindex", "key index"},
    {"linsert", "key (BEFORE|AFTER) pivot element"},
    {"lmove", "source destination (LEFT|RIGHT) (LEFT|RIGHT)"},
    {"lmpop", "numkeys key... (LEFT|RIGHT) [COUNT count]"},
    {"lolwut", "[VERSION version]"},
    {"lpop rpop spop srandmember zpopmax zpopmin", "key [count]"},
    {"lpos", "key element [RANK rank] [COUNT count] [MAXLEN length]"},
    {"lpush lpushx rpush rpushx", "key element..."},
    {"lrange ltrim zremrangebyrank", "key start stop"},
    {"lrem", "key count element"},
    {"lset", "key index element"},
    {"migrate",
     "host port key db milliseconds [COPY] [REPLACE] [AUTH password|AUTH2 username password] [KEYS "
     "key...]"},
    {"move", "key db [REPLACE]"},
    {"mset msetnx", "(key value)..."},
    {"msetex",
     "numkeys (key value)... [NX|XX] [EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT "
     "unix-time-milliseconds|KEEPTTL]"},
    {"pexpire", "key milliseconds [NX|[XX] [GT|LT]]"},
    {"pexpireat", "key unix-time-milliseconds [NX|[XX] [GT|LT]]"},
    {"pfadd", "key [element...]"},
    {"pfdebug", "subcommand key"},
    {"pfmerge", "destination [source...]"},
    {"phdel", "key path [field...]"},
    {"phget", "key path field..."},
    {"phgetall phpathexists", "key path"},
    {"phmget", "key (path FIELDS (numfields field...))..."},
    {"phmset", "key (path FIELDS (numfields (field value)...))..."},
    {"phpathcount", "key [PREFIX prefix]"},
    {"phpathdel", "key path [WITHSUBPATHS]"},
    {"phpathscan", "key cursor [PREFIX prefix] [COUNT count]"},
    {"phprefixes",
     "key query [LENGTHS] [WITHVALUES|FIELDS (numfields field...)] [COUNT count] [MAXPATHLEN "
     "length] [EXCLUDESELF]"},
    {"phscan", "key path cursor [MATCH pattern] [COUNT count]"},
    {"phset", "key path [FNX|FXX] FIELDS (numfields (field value)...)"},
    {"ping", "[message]"},
    {"psetex", "key milliseconds value"},
    {"psubscribe", "pattern..."},
    {"psync", "replication-id offset"},
    {"publish spublish", "channel message"},
    {"punsubscribe", "[pattern...]"},
    {"rename renamenx", "key newkey"},
    {"replconf", "[option value]..."},
    {"replicaof slaveof", "(host port|NO ONE)"},
    {"restore restore-asking",
     "key milliseconds payload [REPLACE] [ABSTTL] [IDLETIME seconds|FREQ frequency]"},
    {"rpoplpush", "source destination"},
    {"sadd smismember srem zmscore zrem", "key member..."},
    {"scan", "cursor [MATCH pattern] [COUNT count] [TYPE type]"},
    {"sdiffstore sinterstore sunionstore", "destination key..."},
    {"select", "index"},
    {"set",
     "key value [NX|XX|IFEQ old-value|IFNE old-value] [GET] [EX seconds|PX milliseconds|EXAT "
     "unix-time-seconds|PXAT unix-time-milliseconds|KEEPTTL]"},
    {"setbit setrange", "key offset value"},
    {"setex", "key seconds value"},
    {"shutdown", "[NOSAVE|SAVE] [NOW] [FORCE] [SAFE] [FAILOVER] [ABORT]"},
    {"sintercard zintercard", "numkeys key... [LIMIT limit]"},
    {"sismember", "key member [XX]"},
    {"smove", "source destination member"},
    {"sort",
     "key [BY pattern] [LIMIT offset count] [GET pattern]... [ASC|DESC] [ALPHA] [STORE "
     "destination]"},
    {"sort_ro", "key [BY pattern] [LIMIT offset count] [GET pattern]... [ASC|DESC] [ALPHA]"},
    {"sscan", "key cursor [MATCH pattern] [COUNT count]"},
    {"ssubscribe subscribe", "channel..."},
    {"sunsubscribe unsubscribe", "[channel...]"},
    {"swapdb", "index1 index2"},
    {"wait", "numreplicas milliseconds"},
    {"waitaof", "numlocal numreplicas milliseconds"},
    {"xack", "key group id..."},
    {"xackdel", "key group [KEEPREF|DELREF|ACKED] IDS (numids id...)"},
    {"xadd",
     "key [NOMKSTREAM] [(MAXLEN|MINID) [=|~] threshold [LIMIT count]] (*|id) (field value)..."},
    {"xautoclaim", "key group consumer min-idle-time start-id [COUNT count] [JUSTID]"},
    {"xclaim",
     "key group consumer min-idle-time id... [IDLE milliseconds] [TIME unix-time-milliseconds] "
     "[RETRYCOUNT count] [FORCE] [JUSTID] [LASTID id]"},
    {"xdel", "key id..."},
    {"xdelex", "key [KEEPREF|DELREF|ACKED] IDS (numids id...)"},
    {"xpending", "key group [[IDLE min-idle-time] start-id end-id count [consumer]]"},
    {"xrange", "key start-id end-id [COUNT count]"},
    {"xread", "[COUNT count] [BLOCK milliseconds] STREAMS key... id..."},
    {"xreadgroup",
     "GROUP group consumer [COUNT count] [BLOCK milliseconds] [NOACK] STREAMS key... id..."},
    {"xrevrange", "key end-id start-id [COUNT count]"},
    {"xsetid", "key last-id [ENTRIESADDED count] [MAXDELETEDID id]"},
    {"xtrim", "key (MAXLEN|MINID) [=|~] threshold [LIMIT count]"},
    {"zadd", "key [NX|[XX] [GT|LT]] [CH] [INCR] (score member)..."},
    {"zcount zlexcount zremrangebylex zremrangebyscore", "key min max"},
    {"zdiff", "numkeys key... [WITHSCORES]"},
    {"zdiffstore", "destination numkeys key..."},
    {"zincrby", "key increment member"},
    {"zinter zunion", "numkeys key... [WEIGHTS weight...] [AGGREGATE (SUM|MIN|MAX)] [WITHSCORES]"},
    {"zinterstore zunionstore",
     "destination numkeys key... [WEIGHTS weight...] [AGGREGATE (SUM|MIN|MAX)]"},
    {"zmpop", "numkeys key... (MIN|MAX) [COUNT count]"},
    {"zrandmember", "key [count [WITHSCORES]]"},
    {"zrange", "key min max [BYSCORE|BYLEX] [REV] [LIMIT offset count] [WITHSCORES] [XX]"},
    {"zrangebylex", "key min max [LIMIT offset count] [XX]"},
    {"zrangebyscore", "key min max [WITHSCORES] [XX] [LIMIT offset count]"},
    {"zrangestore", "destination source min max [BYSCORE|BYLEX] [REV] [LIMIT offset count]"},
    {"zrank zrevrank", "key member [WITHSCORE]"},
    {"zrevrange", "key start stop [WITHSCORES] [XX]"},
    {"zrevrangebylex", "key max min [LIMIT offset count] [XX]"},
    {"zrevrangebyscore", "key max min [WITHSCORES] [XX] [LIMIT offset count]"},
    {"zscan", "key cursor [MATCH pattern] [COUNT count] [NOSCORES]"},
    {"zscore", "key member"},
};

bool IsListed(std::string_view list, std::string_view name) {
  for (size_t at = list.find(name); at != std::string_view::npos; at = list.find(name, at + 1)) {
    const size_t end = at + name.size();
    if ((at == 0 || list[at - 1] == ' ') && (end == list.size() || list[end] == ' ')) return true;
  }
  return false;
}

std::string_view TypeOfValue(std::string_view name) {
  constexpr std::pair<std::string_view, std::string_view> kTypes[] = {
      {"key", "destination key key1 key2 newkey source"},
      {"integer",
       "bit count db decrement end frequency index index1 index2 length limit milliseconds "
       "numfields numids numkeys numlocal numreplicas port protover rank seconds slot start stop"},
      {"unix-time", "unix-time-milliseconds unix-time-seconds"},
      {"double", "height increment latitude longitude radius score timeout weight width"},
      {"pattern", "pattern"}};
  for (const auto& [type, names] : kTypes) {
    if (IsListed(names, name)) return type;
  }
  return "string";
}

// Reads only the constants of this program, so a mistake is fatal.
class SyntaxReader {
 public:
  explicit SyntaxReader(std::string_view text) : rest_(text) {}

  std::vector<ArgumentSyntax> Sequence() {
    std::vector<ArgumentSyntax> items;
    while (!AtEnd() && rest_.find_first_of("|])>") != 0) {
      ArgumentSyntax item = Item();
      const bool has_keyword = !items.empty() && items.back().type == "pure-token" &&
                               !items.back().optional && !item.optional && item.token.empty();
      if (has_keyword) {
        item.token = items.back().token;
        items.pop_back();
      }
      items.push_back(std::move(item));
    }
    return items;
  }

  bool AtEnd() {
    while (rest_.starts_with(' ')) rest_.remove_prefix(1);
    return rest_.empty();
  }

 private:
  static ArgumentSyntax Join(std::string_view type, std::vector<ArgumentSyntax> parts) {
    GOSSAMER_CHECK(!parts.empty());
    if (parts.size() == 1) return std::move(parts.front());
    const auto name = parts.front().name;
    return {.name = name, .type = type, .parts = std::move(parts)};
  }

  bool Take(std::string_view text) {
    if (AtEnd() || !rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }

  ArgumentSyntax Group() {
    std::vector<ArgumentSyntax> alternatives;
    do {
      alternatives.push_back(Join("block", Sequence()));
    } while (Take("|"));
    const bool closed = Take("]") || Take(")") || Take(">");
    GOSSAMER_CHECK(closed);
    return Join("oneof", std::move(alternatives));
  }

  ArgumentSyntax Name() {
    const std::string_view name = rest_.substr(0, rest_.find_first_of(" .|])>"));
    GOSSAMER_CHECK(!name.empty());
    rest_.remove_prefix(name.size());
    if (name.front() >= 'a' && name.front() <= 'z') return {name, TypeOfValue(name)};
    return {name, "pure-token", name};
  }

  ArgumentSyntax Item() {
    const bool optional = Take("[");
    ArgumentSyntax item = optional || Take("(") || Take("<") ? Group() : Name();
    item.optional = item.optional || optional;
    if (Take("...")) {
      item.multiple = true;
      item.multiple_token = !item.token.empty();
    }
    return item;
  }

  std::string_view rest_;
};

}  // namespace

std::vector<ArgumentSyntax> ArgumentsOf(const Command& command) {
  const auto* const row = std::ranges::find_if(kSyntaxRows, [&command](const SyntaxRow& one) {
    return IsListed(one.commands, command.name);
  });
  const std::string_view usage = command.usage;
  SyntaxReader reader(row != std::end(kSyntaxRows)
                          ? row->syntax
                          : usage.substr(std::min(usage.find(' '), usage.size())));
  std::vector<ArgumentSyntax> arguments = reader.Sequence();
  GOSSAMER_CHECK(reader.AtEnd());
  return arguments;
}

}  // namespace gossamer
