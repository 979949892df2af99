#include "sim/clients/traffic/command_mix.h"

#include <algorithm>
#include <iterator>

#include "core/base/strings.h"
#include "sim/clients/traffic/values.h"

namespace gossamer::sim::traffic {
namespace {

// kAlone: its reply depends on the node's random numbers or hash seed, which the checks allow for
// only outside of transactions.
enum class Use : uint8_t { kRead, kWrite, kReadAlone, kWriteAlone, kBlocking };

// In a template $text ... $stream are the keys, $v is a unique value, $big a long one, $f one of a
// few fields, $n a small number, $ms an expiry, and $script and $failing are scripts. $idle is a
// key that nobody writes.
struct Row {
  std::string_view family;
  Use use;
  std::string_view text;
};

using enum Use;
constexpr Row kRows[] = {
    {"strings", kWrite, "SET $text $v"},
    {"strings", kWrite, "SET $text $big GET"},
    {"strings", kWrite, "SET $text $v NX"},
    {"strings", kWrite, "APPEND $text $v"},
    {"strings", kWrite, "SETRANGE $text $n $v"},
    {"strings", kWrite, "GETDEL $text"},
    {"strings", kWrite, "INCRBY $counter $n"},
    {"strings", kWrite, "MSET $text $v $counter $n"},
    {"strings", kRead, "GET $text"},
    {"strings", kRead, "MGET $text $counter"},
    {"lists", kWrite, "RPUSH $queue $v"},
    {"lists", kWrite, "LPUSH $queue $v $v"},
    {"lists", kWrite, "LPOP $queue 2"},
    {"lists", kWrite, "LMOVE $queue $done LEFT RIGHT"},
    {"lists", kWrite, "LTRIM $queue 0 3"},
    {"lists", kWrite, "LTRIM $done -3 -1"},
    {"lists", kWrite, "LSET $queue 0 $v"},
    {"lists", kRead, "LRANGE $queue 0 -1"},
    {"lists", kRead, "LRANGE $done 0 -1"},
    {"hashes", kWrite, "HSET $hash $f $v $f $v"},
    {"hashes", kWrite, "HSETNX $hash $f $v"},
    {"hashes", kWrite, "HDEL $hash $f"},
    {"hashes", kWrite, "HINCRBYFLOAT $hash sum 0.5"},
    {"hashes", kRead, "HMGET $hash $f sum"},
    {"hashes", kReadAlone, "HGETALL $hash"},
    {"sets", kWrite, "SADD $set $f $f"},
    {"sets", kWrite, "SREM $set $f"},
    {"sets", kWriteAlone, "SPOP $set"},
    {"sets", kRead, "SISMEMBER $set $f"},
    {"sets", kReadAlone, "SMEMBERS $set"},
    {"sorted-sets", kWrite, "ZADD $sorted $n $v"},
    {"sorted-sets", kWrite, "ZINCRBY $sorted $n $f"},
    {"sorted-sets", kWrite, "ZPOPMIN $sorted"},
    {"sorted-sets", kWrite, "ZREMRANGEBYRANK $sorted 4 -1"},
    {"sorted-sets", kRead, "ZRANGE $sorted 0 -1 WITHSCORES"},
    {"streams", kWrite, "XADD $stream MAXLEN 4 * $f $v"},
    {"streams", kWrite, "XGROUP CREATE $stream g 0 MKSTREAM"},
    {"streams", kWrite, "XREADGROUP GROUP g $f COUNT 2 STREAMS $stream >"},
    {"streams", kWrite, "XAUTOCLAIM $stream g $f 0 0"},
    {"streams", kRead, "XRANGE $stream - +"},
    {"keys", kWrite, "DEL $text $queue"},
    {"keys", kWrite, "UNLINK $hash $set $sorted $stream"},
    {"keys", kWrite, "RENAME $queue $done"},
    {"keys", kWrite, "COPY $counter $text REPLACE"},
    {"keys", kWrite, "SORT $set ALPHA STORE $done"},
    {"keys", kRead, "EXISTS $text $queue $sorted"},
    {"expiry", kWrite, "SET $text $v PX $ms"},
    {"expiry", kWrite, "GETEX $text PX $ms"},
    {"expiry", kWrite, "PERSIST $text"},
    {"expiry", kWrite, "PEXPIRE $counter $ms"},
    {"expiry", kWrite, "PEXPIRE $queue $ms GT"},
    {"expiry", kWrite, "PEXPIRE $queue $ms"},
    {"expiry", kWrite, "HSETEX $hash PX $ms FIELDS 1 $f $v"},
    {"expiry", kWrite, "HPERSIST $hash FIELDS 1 $f"},
    {"expiry", kRead, "PEXPIRETIME $text"},
    {"scripts", kWrite, "EVAL $script 2 $text $counter $v"},
    {"scripts", kWrite, "EVAL $failing 2 $text $counter $v"},
    {"blocking", kWrite, "RPUSH $queue $v"},
    {"blocking", kWrite, "ZADD $sorted $n $f"},
    {"blocking", kBlocking, "BLPOP $done $queue 0.3"},
    {"blocking", kBlocking, "BLMOVE $queue $done RIGHT LEFT 0.1"},
    {"blocking", kBlocking, "BLMPOP 0.1 2 $done $queue RIGHT COUNT 3"},
    {"blocking", kBlocking, "BZPOPMIN $sorted 0.1"},
};

constexpr std::string_view kLongWaits[] = {"BLPOP $idle 0",
                                           "BLPOP $queue 0",
                                           "BLMOVE $done $queue LEFT RIGHT 5",
                                           "BZPOPMIN $sorted 0",
                                           "XREAD BLOCK 0 STREAMS $stream $",
                                           "XREADGROUP GROUP g $f BLOCK 4000 STREAMS $stream >",
                                           "WAIT 9 3000"};

constexpr char kScript[] =
    "redis.call('INCR',KEYS[2]) return redis.call('SET',KEYS[1],ARGV[1],'GET')";
// What a script has written before an error stays, and has to be replicated.
constexpr char kFailingScript[] =
    "redis.call('SET',KEYS[1],ARGV[1]) redis.call('INCR',KEYS[2]) return "
    "redis.call('LPOP',KEYS[1])";

// Returns "{3560}:".
std::string TagPrefix(uint32_t tag) {
  const std::string& key = KeyName(tag * kKeysPerTag);
  return key.substr(0, key.find(':') + 1);
}

enum class Shape : uint8_t { kPlain, kTransaction, kBlocking, kWait, kReplicaRead, kScan };

}  // namespace

std::vector<Arguments> SnapshotCommands(uint32_t first_key, uint32_t keys) {
  std::vector<Arguments> commands = {{"MULTI"}};
  for (uint32_t key = first_key; key < first_key + keys; ++key) {
    commands.push_back({"DUMP", KeyName(key)});
    commands.push_back({"PEXPIRETIME", KeyName(key)});
  }
  commands.push_back({"EXEC"});
  return commands;
}

std::string ChannelOf(uint32_t tag) { return TagPrefix(tag) + "channel"; }

CommandMix::CommandMix(const WorkloadSpec& spec, uint64_t seed)
    : rng_(seed, "mixed-commands"),
      tags_(static_cast<uint64_t>(spec.mixed->tags)),
      value_bytes_(static_cast<size_t>(spec.value_bytes)) {
  const std::vector<std::string>& families = spec.mixed->commands;
  const auto has = [&families](std::string_view family) {
    return families.empty() || std::ranges::find(families, family) != families.end();
  };
  for (const Row& row : kRows) {
    if (!has(row.family)) continue;
    if (row.use != kBlocking) all_.push_back(row.text);
    if (row.use == kRead || row.use == kWrite) queueable_.push_back(row.text);
    const bool reads = row.use == kRead || row.use == kReadAlone;
    (reads ? reads_ : row.use == kBlocking ? blocking_ : writes_).push_back(row.text);
  }
  // Families such as transactions need commands to work with.
  if (reads_.empty()) reads_ = {"MGET $text $counter"};
  if (writes_.empty()) writes_ = all_ = queueable_ = {"SET $text $v GET"};
  weights_ = {24,
              has("transactions") ? 6U : 0U,
              has("blocking") ? 2U : 0U,
              has("wait") ? 3U : 0U,
              has("replica-reads") ? 4U : 0U,
              has("scan") ? 1U : 0U};
}

std::string CommandMix::Substitute(std::string_view argument, uint32_t tag) {
  if (argument.starts_with('$')) {
    const std::optional<KeyKind> kind = ValueNamed<KeyKind>(argument.substr(1));
    if (kind) return KeyName(tag * kKeysPerTag + static_cast<uint32_t>(*kind));
  }
  if (argument == "$v" || argument == "$big") {
    std::string value = "v" + std::to_string(++values_);
    if (argument == "$big") value.resize(std::max(value.size(), value_bytes_), '.');
    return value;
  }
  if (argument == "$f") return "f" + std::to_string(rng_.Below(5));
  if (argument == "$n") return std::to_string(1 + rng_.Below(9));
  if (argument == "$ms") return std::to_string(1 + rng_.Below(rng_.Chance(1, 2) ? 200 : 5000));
  if (argument == "$idle") return TagPrefix(tag) + "idle";
  if (argument == "$channel") return ChannelOf(tag);
  if (argument == "$script") return kScript;
  return std::string(argument == "$failing" ? kFailingScript : argument);
}

Arguments CommandMix::DrawFrom(const Templates& templates, uint32_t tag) {
  Arguments arguments;
  std::string_view command = templates[rng_.Below(templates.size())];
  if (command.starts_with("HSETEX") && tags_with_kept_fields_.contains(tag))
    command = "HSET $hash $f $v";
  for (const std::string_view argument : SplitWords(command)) {
    arguments.push_back(Substitute(argument, tag));
  }
  return arguments;
}

void CommandMix::DrawTransaction(Pipeline* pipeline) {
  std::vector<Arguments>* commands = &pipeline->commands;
  if (rng_.Chance(1, 2)) {
    commands->push_back(DrawFrom({"WATCH $text $counter", "WATCH $queue"}, pipeline->tag));
    if (rng_.Chance(1, 2)) commands->push_back(DrawFrom(all_, pipeline->tag));
    commands = &pipeline->then;
  }
  commands->push_back({"MULTI"});
  for (uint64_t left = 2 + rng_.Below(3); left > 0; --left) {
    commands->push_back(DrawFrom(queueable_, pipeline->tag));
  }
  commands->push_back({"EXEC"});
}

void CommandMix::DrawWait(Pipeline* pipeline) {
  pipeline->commands.push_back(DrawFrom(writes_, pipeline->tag));
  pipeline->commands.push_back(
      DrawFrom({"WAIT 1 50", "WAIT 1 300", "WAIT 2 50", "WAITAOF 1 0 300", "WAITAOF 0 1 300"},
               pipeline->tag));
}

void CommandMix::DrawWork(Pipeline* pipeline) {
  const auto shape = static_cast<Shape>(rng_.Weighted(weights_));
  if (shape == Shape::kScan) {
    pipeline->kind = Pipeline::Kind::kScan;
  } else if (shape == Shape::kTransaction || shape == Shape::kWait) {
    pipeline->kind = Pipeline::Kind::kSequence;
    shape == Shape::kWait ? DrawWait(pipeline) : DrawTransaction(pipeline);
  } else {
    const bool reads = shape == Shape::kReplicaRead;
    if (reads) pipeline->kind = Pipeline::Kind::kReplicaRead;
    if (shape == Shape::kBlocking) pipeline->commands.push_back(DrawFrom(blocking_, pipeline->tag));
    for (uint64_t left = 1 + rng_.Below(4); left > 0; --left) {
      pipeline->commands.push_back(DrawFrom(reads ? reads_ : all_, pipeline->tag));
    }
  }
}

Pipeline CommandMix::Draw(Role role) {
  Pipeline pipeline;
  const uint32_t tag = pipeline.tag = static_cast<uint32_t>(rng_.Below(tags_));
  switch (role) {
    case Role::kWorker:
      DrawWork(&pipeline);
      break;
    case Role::kAuditor:
      pipeline.kind = Pipeline::Kind::kSequence;
      pipeline.commands = SnapshotCommands(tag * kKeysPerTag, kKeysPerTag);
      break;
    case Role::kConsumer:
      pipeline.commands = {DrawFrom({std::begin(kLongWaits), std::end(kLongWaits)}, tag)};
      if (pipeline.commands[0][0] == "XREAD" && rng_.Chance(1, 2))
        pipeline.kind = Pipeline::Kind::kReplicaRead;
      break;
    case Role::kPublisher:
      pipeline.commands = {DrawFrom({"PUBLISH $channel $v", "SPUBLISH $channel $big"}, tag)};
      break;
  }
  return pipeline;
}

}  // namespace gossamer::sim::traffic
