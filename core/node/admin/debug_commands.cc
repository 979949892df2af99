#include "core/node/admin/debug_commands.h"

#include <algorithm>
#include <charconv>
#include <optional>

#include "core/base/strings.h"
#include "core/cluster/cluster_node.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/commands/state/access_clock.h"
#include "core/commands/util/data_digest.h"
#include "core/commands/util/numbers.h"
#include "core/persistence/rdb_writer.h"

namespace gossamer::server {
namespace {

// Blocks the data thread. The bus goes on.
void Sleep(std::string_view text, Clock* clock) {
  double seconds = 0;
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  if (seconds > 0) clock->Sleep(Micros(static_cast<int64_t>(std::min(seconds, 3600.0) * 1e6)));
}

void Abort(std::string_view why, const Environment& env) {
  env.log.Warning({DataEventType::kDebugCrash}, why);
  env.process.Crash(Process::CrashKind::kAbort);
}

// A Subcommand is a line of DEBUG HELP, and how many words it takes.
struct Subcommand {
  std::string_view name;
  size_t words;  // with both names; 0: any number from 2 on
  std::string_view usage;
  std::string_view help;
};

constexpr Subcommand kSubcommands[] = {
    {"assert", 2, "ASSERT", "Crash the server with a failed assertion."},
    {"change-repl-id", 2, "CHANGE-REPL-ID",
     "Change the replication ID, which forces replicas into a full sync."},
    {"close-cluster-link-on-packet-drop", 3, "CLOSE-CLUSTER-LINK-ON-PACKET-DROP (0|1)",
     "Close a bus link when the packet filter drops one of its messages."},
    {"cluster-replica-priority", 3, "CLUSTER-REPLICA-PRIORITY <node-id>",
     "Return the cluster-replica-priority that a node has announced."},
    {"clusterlink", 5, "CLUSTERLINK KILL (TO|FROM|ALL) <node-id>",
     "Close the cluster bus links to a node, from a node, or both."},
    {"config-rewrite-force-all", 2, "CONFIG-REWRITE-FORCE-ALL",
     "Like CONFIG REWRITE, but also write directives that have their default value."},
    {"digest", 2, "DIGEST",
     "Return a digest of the dataset. Servers with the same data return the same digest."},
    {"digest-value", 0, "DIGEST-VALUE <key> ...", "Return a digest of the value of each key."},
    {"disable-cluster-reconnection", 3, "DISABLE-CLUSTER-RECONNECTION (0|1)",
     "Make outbound cluster bus connections fail, or allow them again."},
    {"drop-cluster-packet-filter", 3, "DROP-CLUSTER-PACKET-FILTER <type>",
     "Drop incoming bus messages of one type; -1 drops none, -2 drops all."},
    {"error", 3, "ERROR <text>", "Return the given text as an error reply."},
    {"help", 2, "HELP", "Print this help."},
    {"loadaof", 2, "LOADAOF", "Discard the dataset and reload it from the append-only file."},
    {"log", 3, "LOG <text>", "Write a message to the server log."},
    {"object", 3, "OBJECT <key>", "Show the internal representation of a key."},
    {"panic", 2, "PANIC", "Crash the server with SIGABRT and write a crash report."},
    {"pause-cron", 3, "PAUSE-CRON (0|1)",
     "Pause or resume the periodic background work on keys and clients."},
    {"populate", 0, "POPULATE <count> [<prefix>] [<size>]",
     "Create the given number of string keys."},
    {"protocol", 3, "PROTOCOL <type>",
     "Return a test reply of the given RESP type; an unknown type lists the types."},
    {"reload", 0, "RELOAD [NOSAVE] [NOFLUSH] [MERGE]",
     "Save the dataset, discard it and load it again. With MERGE, loaded function libraries "
     "replace existing ones."},
    {"restart", 0, "RESTART", "Rewrite the configuration file and restart the server."},
    {"segfault", 2, "SEGFAULT", "Crash the server with SIGSEGV and write a crash report."},
    {"set-active-expire", 3, "SET-ACTIVE-EXPIRE (0|1)",
     "Enable or disable the background deletion of expired keys."},
    {"set-disable-deny-scripts", 3, "SET-DISABLE-DENY-SCRIPTS (0|1)",
     "Allow or forbid commands that scripts normally cannot call."},
    {"set-skip-checksum-validation", 3, "SET-SKIP-CHECKSUM-VALIDATION (0|1)",
     "Make RESTORE skip or verify the payload checksum."},
    {"sleep", 3, "SLEEP <seconds>",
     "Block the server for the given number of seconds, which may be fractional."},
    {"slotmigration", 4, "SLOTMIGRATION (PREVENT-PAUSE|PREVENT-FAILOVER) (0|1)",
     "Hold slot migrations before the source pauses writes, or before the target takes ownership."},
};

const Subcommand* Find(const std::string& name) {
  const auto* found = std::find_if(std::begin(kSubcommands), std::end(kSubcommands),
                                   [&name](const Subcommand& entry) { return entry.name == name; });
  return found == std::end(kSubcommands) ? nullptr : found;
}

void WriteDebugHelp(ReplyWriter* reply) {
  reply->Array(1 + 2 * std::size(kSubcommands));
  reply->Simple("DEBUG <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
  for (const Subcommand& entry : kSubcommands) {
    reply->Simple(entry.usage);
    reply->Simple("    " + std::string(entry.help));
  }
}

// DEBUG POPULATE count [prefix] [size]. Keys that are there stay as they are.
void Populate(Call& call) {
  const std::optional<int64_t> count = ParseInteger(call.words.size() > 2 ? call.words[2] : "");
  const std::string prefix(call.words.size() > 3 ? call.words[3] : "key");
  const std::optional<int64_t> size = ParseInteger(call.words.size() > 4 ? call.words[4] : "0");
  if (!count || *count < 0 || !size || *size < 0) return call.reply.Error(kNotInteger);
  for (int64_t i = 0; i < *count; ++i) {
    const std::string name = prefix + ":" + std::to_string(i);
    const Key key = call.data.keys.KeyOf(name);
    if (call.data.keys.Find(call.session.database, key) != nullptr) continue;
    std::string value = "value:" + std::to_string(i);
    if (*size != 0) value.resize(static_cast<size_t>(*size), '\0');
    PutString(call, key, nullptr, value, {});
  }
  call.reply.Simple("OK");
}

void DigestValues(Call& call) {
  call.reply.Array(call.words.size() - 2);
  for (const std::string_view name : call.words.subspan(2)) {
    const Key key = call.data.keys.KeyOf(name);
    // An expired key counts until it is deleted, so that equal offsets mean equal digests.
    const Entry* entry = call.data.keys.Find(call.session.database, key);
    call.reply.Simple(TextOf(entry == nullptr ? Sha1Digest{} : DigestOfValue(*entry)));
  }
}

void Object(Call& call) {
  const Key key = call.data.keys.KeyOf(call.words[2]);
  const Entry* entry = call.data.keys.Find(call.session.database, key);
  if (entry == nullptr) return call.reply.Error(kNoSuchKey);
  std::string payload;
  AppendRdbString(entry->value(), true, &payload);
  const int64_t idle_s = IdleSeconds(call.data, *entry);
  call.reply.Simple(
      "Value at:0x0 refcount:1 encoding:" + std::string(EncodingOf(call.data.options, *entry)) +
      " serializedlength:" + std::to_string(payload.size()) +
      " lru:" + std::to_string(entry->last_use()) + " lru_seconds_idle:" + std::to_string(idle_s));
}

// DEBUG PROTOCOL type: replies by which a client library tests what it reads.
void Protocol(Call& call) {
  constexpr std::string_view kTypes[] = {"string", "integer", "double", "null", "array",
                                         "set",    "map",     "attrib", "push", "verbatim",
                                         "true",   "false",   "bignum"};
  const std::string type = Lower(call.words[2]);
  ReplyWriter& w = call.reply;
  if (type == "string") return w.Bulk("Hello World");
  if (type == "integer") return w.Integer(12345);
  if (type == "double") return w.Double(3.141);  // NOLINT(modernize-use-std-numbers) as in Valkey
  if (type == "bignum") return w.BigNumber("1234567999999999999999999999999999999");
  if (type == "null") return w.Null();
  if (type == "true" || type == "false") return w.Boolean(type == "true");
  if (type == "verbatim") return w.Verbatim("This is a verbatim\nstring");
  if (type == "array" || type == "set" || type == "map") {
    type == "array" ? w.Array(3) : type == "set" ? w.Set(3) : w.Map(3);
    for (int i = 0; i < 3; ++i) {
      w.Integer(i);
      if (type == "map") w.Boolean(i == 1);
    }
    return;
  }
  if (type == "attrib") {
    if (w.resp3()) {
      w.Attribute(1);
      w.Bulk("key-popularity");
      w.Array(2);
      w.Bulk("key:123");
      w.Integer(90);
    }
    return w.Bulk("Some real reply following the attribute");
  }
  if (type == "push") {
    if (!w.resp3()) return w.Error("ERR RESP2 is not supported by this command");
    w.Push(2);
    w.Bulk("server-cpu-usage");
    w.Integer(42);
    return w.Bulk("Some real reply following the push reply");
  }
  std::string known;
  for (const std::string_view name : kTypes)
    known += (known.empty() ? "" : "|") + std::string(name);
  w.Error("ERR Wrong protocol type name. Please use one of the following: " + known);
}

void HoldMigrations(Call& call) {
  const std::string what = Lower(call.words[2]);
  if (what != "prevent-pause" && what != "prevent-failover") return call.reply.Error(kSyntaxError);
  MigrationOptions& options = call.data.migrations.options();
  (what == "prevent-pause" ? options.prevents_pause : options.prevents_takeover) =
      call.words[3] != "0";
  call.reply.Simple("OK");
}

std::string SyntaxError(std::string_view name) {
  return "ERR unknown subcommand or wrong number of arguments for '" +
         std::string(name.substr(0, 128)) + "'. Try DEBUG HELP.";
}

void ReplyReplicaPriority(Call& call, MemberPort* member) {
  const std::optional<NodeName> name = NodeName::Parse(call.words[2]);
  std::optional<uint32_t> priority;
  member->Inspect([&](const ClusterNode& node) {
    const PeerTable& peers = node.state().peers;
    const NodeKey key = name ? peers.Find(*name) : kNoKey;
    if (key.valid()) priority = peers.facts(key).address.replica_priority;
  });
  if (!priority) return call.reply.Error("ERR Unknown node " + std::string(call.words[2]));
  call.reply.Integer(*priority);
}

}  // namespace

void RunDebugCommand(Call& call, const Environment& env) {
  const std::string what = Lower(call.words[1]);
  const Subcommand* entry = Find(what);
  if (entry == nullptr || (entry->words != 0 && entry->words != call.words.size())) {
    return call.reply.Error(SyntaxError(call.words[1]));
  }
  if (what == "help") return WriteDebugHelp(&call.reply);
  if (what == "error") return call.reply.Error(call.words[2]);
  if (what == "segfault") return env.process.Crash(Process::CrashKind::kSegfault);
  if (what == "panic") return Abort("Panic requested by DEBUG PANIC", env);
  if (what == "assert") return Abort("Assertion failure requested by DEBUG ASSERT", env);
  if (what == "populate") return Populate(call);
  if (what == "object") return Object(call);
  if (what == "digest") return call.reply.Simple(TextOf(DigestOfAll(call.data.keys)));
  if (what == "digest-value") return DigestValues(call);
  if (what == "protocol") return Protocol(call);
  if (what == "slotmigration") return HoldMigrations(call);
  std::optional<std::string> error;
  if (what == "sleep") {
    Sleep(call.words[2], &env.clock);
    // For a script the time is frozen.
    if (!call.session.in_script()) AdvanceTime(env.clock.Read(), &call.data.now);
  } else if (what == "set-skip-checksum-validation") {
    call.data.skips_checksums = call.words[2] != "0";
  } else if (what == "pause-cron") {
    call.data.cron_paused = call.words[2] != "0";
  } else if (what == "change-repl-id") {
    ChangeReplicationId(env.NewIdAfter(call.data.log.id()), &call.data);
  } else if (what == "log") {
    env.log.Warning({DataEventType::kDebugLog}, "DEBUG LOG: " + std::string(call.words[2]));
  } else if (what == "set-active-expire") {
    call.data.active_expiry = call.words[2] != "0";
  } else if (what == "set-disable-deny-scripts") {
    call.data.scripting.allows_all_commands = call.words[2] != "0";
  } else if (env.member == nullptr || call.data.loading) {
    error = "ERR This instance has cluster support disabled";
  } else if (what == "cluster-replica-priority") {
    return ReplyReplicaPriority(call, env.member);
  } else {
    const std::vector<std::string> words(call.words.begin(), call.words.end());
    error = env.member->Debug(words);
    if (!error.has_value()) error = SyntaxError(call.words[1]);
  }
  error.value_or("").empty() ? call.reply.Simple("OK") : call.reply.Error(*error);
}

}  // namespace gossamer::server
