#include "sim/check/nodes/history_checks.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "core/commands/dispatch/eviction.h"
#include "sim/clients/operator_client.h"

namespace gossamer::sim::traffic {
namespace {

using Cause = DataTracker::Cause;
using Kind = resp::Reply::Kind;
using Promise = DiskHistory::Promise;

// Errors that the state of a node causes, also within a transaction or a script.
constexpr std::array<std::string_view, 8> kStateErrors = {
    "-OOM",      "-NOSYNCREPLICAS", "-NOREPLICAS", "-MISCONF",
    "-READONLY", "-CLUSTERDOWN",    "-UNBLOCKED",  "non local key"};

bool SyncsAlways(const server::ServerConfig& config) {
  return config.append_fsync == AppendFsync::kAlways && !config.no_sync_on_rewrite;
}

}  // namespace

HistoryChecks::HistoryChecks(uint32_t tags, bool holds_replies, Machines* machines,
                             History* history)
    : tags_(tags),
      holds_replies_(holds_replies),
      machines_(*machines),
      history_(*history),
      before_(machines->size()),
      log_ends_(machines->size()),
      unreleased_(machines->size()) {}

void HistoryChecks::Report(Invariant rule, const Operation& operation, std::string_view what,
                           const std::string& details) {
  verdicts_.Report(rule, now(), operation.node,
                   absl::StrCat(std::string(what), "; ", operation.Text(), " ", details));
}

// ---- What the nodes do ----

void HistoryChecks::Update(uint32_t node, Cause cause) {
  tracker_.Update(node, cause);
  files_.NoteStep(node);
}

void HistoryChecks::OnLoaded(uint32_t node, server::DataNode* data) {
  files_.OnLoaded(node, data->data());
  tracker_.OnLoaded(node, data);
}

void HistoryChecks::OnStop(uint32_t node, bool orderly) {
  unreleased_[node].clear();
  if (!tracker_.running(node)) return;
  Update(node, Cause::kOther);
  files_.OnStop(node, orderly);
  tracker_.OnStop(node);
}

void HistoryChecks::BeforeUpdate(uint32_t node, const server::ClusterUpdate& /*update*/) {
  Update(node, Cause::kOther);
}

void HistoryChecks::AfterUpdate(uint32_t node, const server::ClusterUpdate& /*update*/) {
  Update(node, Cause::kOther);
}

void HistoryChecks::AfterCommands(uint32_t node) {
  Update(node, Cause::kOther);
  tracker_.CheckStatus(node);
  files_.CheckStatus(node);
  files_.TryRestart(node);
  CheckBacklog(node);
}

void HistoryChecks::OnRepliesReleased(uint32_t node, Instant at,
                                      std::span<server::Connection* const> connections) {
  // Only the client can tell then which replies have left.
  if (holds_replies_) return files_.TryRestart(node);
  std::set<uint32_t> open;
  for (server::Connection* connection : connections) {
    const std::optional<uint32_t> number = history_.ConnectionNamed(connection->session().name);
    if (number && !connection->closed()) open.insert(*number);
  }

  for (const Unreleased& reply : std::exchange(unreleased_[node], {})) {
    if (!open.contains(reply.operation->connection)) continue;
    reply.operation->released_at = at;
    NoteReleased(node, reply);
  }
  files_.TryRestart(node);
}

void HistoryChecks::NoteReleased(uint32_t node, const Unreleased& reply) {
  // A reply may leave although the write to the file has failed.
  const AofState& aof = tracker_.data(node).aof;
  if (!reply.step || !aof.on || !aof.error.empty() || aof.synced == INT64_MIN) return;
  const bool synced = reply.synced && SyncsAlways(machines_.process(node)->config());
  files_.Promised(node, synced ? Promise::kSynced : Promise::kWritten, *reply.step,
                  "the reply to " + reply.operation->Text());
}

void HistoryChecks::BeforeCommand(uint32_t node, const Session& /*session*/) {
  Update(node, Cause::kOther);
  const DataState& data = tracker_.data(node);
  before_[node] = {tracker_.data_set(node), data.stats.evicted,
                   data.keys.unfreed() == 0 ? data.keys.memory_bytes() : 0};
}

void HistoryChecks::AfterCommand(uint32_t node, const Session& session, const Request& request,
                                 const Command* command, std::string_view reply) {
  // A command of the primary enters the replica's log after it has run.
  if (session.replays()) return;
  const std::optional<uint32_t> connection = history_.ConnectionNamed(session.name);
  const bool by_operator = session.name == kOperatorName;
  Update(node, connection ? Cause::kMixedClient : by_operator ? Cause::kOperator : Cause::kOther);
  if (command != nullptr && !session.from_primary) {
    CheckMemory(node, *command);
    if (command->name == "migrate" && reply.starts_with('-')) tracker_.BreakMigrations(node);
    if (command->name == "save" && reply.starts_with('+')) {
      files_.Promised(node, Promise::kSaved, tracker_.disk(node).last(),
                      "SAVE at " + InstantText(now()));
    }
  }
  if (!connection || session.wait == Session::Wait::kWrites) return;
  Operation* const operation = history_.Next(*connection);
  if (operation == nullptr || !std::ranges::equal(operation->arguments, request.words)) {
    return verdicts_.Report(
        Invariant::kLinearizable, now(), node,
        absl::StrCat("node ", node, " has run a command out of turn; ",
                     std::string(request.words[0]),
                     operation == nullptr ? "" : " instead of " + operation->Text()));
  }
  operation->node = node;
  operation->run_at = now();
  CheckClock(*operation);
  if (session.runs_anew()) {
    // A command may block only if it finds nothing. If it then times out, it takes effect here.
    operation->blocked = true;
    return Specify(operation, {operation->arguments}, reply);
  }
  history_.Advance(*connection);
  if (operation->blocked && (reply.starts_with("*-1") || reply.starts_with("$-1"))) return;
  operation->expected.reset();
  Peer& peer = peers_[*connection];
  if (reply.starts_with("+QUEUED")) return peer.queued.push_back(operation);
  operation->refused = command == nullptr;
  if (!operation->refused) OnRun(operation, reply);
  if (operation->name() != "EXEC") return;
  peer.queued.clear();
  // An EXEC that is refused before the transaction is looked at leaves it open.
  if (session.watched.empty()) peer.watched.clear();
}

// Otherwise a lock with an expiry could be granted when it has already expired.
void HistoryChecks::CheckClock(const Operation& operation) {
  const NodeProcess& process = *machines_.process(operation.node);
  const Instant seen = process.ToVirtual(tracker_.data(operation.node).now.mono);
  if (seen >= operation.sent_at) return;
  Report(Invariant::kLinearizable, operation, "a command has seen a time before it was sent",
         "saw " + InstantText(seen));
}

void HistoryChecks::OnRun(Operation* operation, std::string_view reply) {
  Peer& peer = peers_[operation->connection];
  const std::string& name = operation->name();
  const DataState& data = tracker_.data(operation->node);
  unreleased_[operation->node].push_back({operation, std::nullopt});
  if (name == "WATCH") {
    for (const uint32_t key : KeysOf({operation->arguments})) {
      peer.watched.emplace_back(key, DescribeKey(data.keys, key, {data.now.wall.ms()}));
    }
  } else if (name == "WAIT" || name == "WAITAOF") {
    if (peer.last_write) waits_[operation->number] = *peer.last_write;
  } else if (name == "SCAN") {
    OnScan(*operation);
  } else if (name == "EXEC") {
    OnExec(operation, reply);
  } else if (!KeysOf({operation->arguments}).empty()) {
    Specify(operation, {operation->arguments}, reply);
  }
  if (tracker_.data_set(operation->node) != before_[operation->node].data_set)
    NoteWrite(*operation);
}

void HistoryChecks::OnExec(Operation* operation, std::string_view reply) {
  const Peer& peer = peers_[operation->connection];
  operation->transaction = peer.queued;
  // Any write to a watched key aborts it, also one that leaves the value as it was.
  if (reply.starts_with('-') || (reply.starts_with("*-1") && !peer.watched.empty())) return;
  for (const auto& [key, text] : peer.watched) {
    const Value& value = tracker_.values()[(*before_[operation->node].data_set)[key]];
    const bool expired = value.expiry.IsOverAt({tracker_.data(operation->node).now.wall.ms()});
    const std::string& found = expired ? tracker_.values()[kAbsent].text : value.text;
    if (verdicts_.Judge(Invariant::kLinearizable, found == text)) continue;
    Report(Invariant::kLinearizable, *operation,
           "a transaction has run although a watched key had changed",
           absl::StrCat("found ", Shortened(found), " in ", KeyName(key), ", and WATCH ",
                        Shortened(text)));
  }
  std::vector<Arguments> commands;
  for (const Operation* queued : peer.queued) commands.push_back(queued->arguments);
  Specify(operation, std::move(commands), reply);
}

bool HistoryChecks::IsUnspecified(uint32_t node, const std::vector<uint32_t>& keys,
                                  std::string_view reply) {
  const DataState& data = tracker_.data(node);
  const auto in_reply = [reply](std::string_view error) {
    return reply.find(error) != std::string_view::npos;
  };
  // Expired fields count for some commands until they are removed, but RESTORE drops them.
  const auto has_expired_fields = [&](uint32_t key) {
    return tracker_.values()[(*before_[node].data_set)[key]].first_field_expiry.IsOverAt(
        {data.now.wall.ms()});
  };
  return data.stats.evicted != before_[node].evictions ||
         std::ranges::any_of(kStateErrors, in_reply) ||
         std::ranges::any_of(keys, has_expired_fields);
}

void HistoryChecks::Specify(Operation* operation, std::vector<Arguments> commands,
                            std::string_view reply) {
  const uint32_t node = operation->node;
  const DataState& data = tracker_.data(node);
  const DataSet& before = *before_[node].data_set;
  const std::vector<uint32_t> keys = KeysOf(commands);
  const uint32_t term = tracker_.position(node).term;
  for (const uint32_t key : keys) {
    if (term == 0) break;
    order_.Add(Access{operation, key, term, before[key], (*tracker_.data_set(node))[key],
                      tracker_.latest_time(), IsOpen(*data.routing, SlotOfTag(TagOf(key))),
                      data.routing->allow_reads_when_down, tracker_.clock_skew_ms()});
  }
  if (IsUnspecified(node, keys, reply))
    return verdicts_.Exempt(Invariant::kLinearizable, now(), node,
                            "reply depends on the node's state");
  // The node chooses the member, which has to be one.
  const resp::Reply popped = operation->name() == "SPOP" ? ParseReply(reply) : resp::Reply{};
  if (popped.kind == Kind::kBulk) commands = {{"SREM", operation->arguments[1], popped.text}};
  specification_.SetTime(data.now);
  for (const uint32_t key : keys) specification_.Put(key, tracker_.values()[before[key]]);
  resp::Reply replies = specification_.Run(commands);
  const bool whole = operation->name() == "EXEC" || replies.items.empty();
  operation->expected = whole ? std::move(replies) : std::move(replies.items.front());
  if (popped.kind == Kind::kBulk && operation->expected->integer == 1) operation->expected = popped;
  for (const uint32_t key : keys) {
    const std::string left = DescribeKey(data.keys, key, {data.now.wall.ms()});
    const std::string expected = DescribeKey(specification_.keys(), key, {data.now.wall.ms()});
    if (left == expected) continue;
    Report(Invariant::kLinearizable, *operation, "a command has had the wrong effect",
           absl::StrCat("left ", Shortened(left), " in ", KeyName(key), " instead of ",
                        Shortened(expected)));
  }
}

void HistoryChecks::NoteWrite(const Operation& operation) {
  const Position position = tracker_.position(operation.node);
  const DataState& data = tracker_.data(operation.node);
  const DataSet& before = *before_[operation.node].data_set;
  // A read that removes an expired or evicted key is no write of the client.
  const bool only_removals = data.stats.evicted != before_[operation.node].evictions ||
                             !FindDifference(tracker_.values(), *tracker_.data_set(operation.node),
                                             before, nullptr, {data.now.wall.ms()});
  if (position.term == 0 || only_removals) return;
  peers_[operation.connection].last_write = position;
  if (!data.aof.on || data.aof.synced == INT64_MIN) return;
  Unreleased& reply = unreleased_[operation.node].back();
  reply.step = position.step;
  reply.synced = SyncsAlways(machines_.process(operation.node)->config());
}

void HistoryChecks::OnScan(const Operation& operation) {
  Scan& scan = peers_[operation.connection].scan;
  const DataState& data = tracker_.data(operation.node);
  const DiskHistory& steps = tracker_.disk(operation.node);
  if (operation.arguments[1] == "0") {
    scan = {{}, {}, steps.last(), data.data_sets, false};
    for (uint32_t key = 0; key < tags_ * kKeysPerTag; ++key) scan.stayed.insert(key);
  }
  scan.replaced = scan.replaced || scan.data_sets != data.data_sets;
  for (size_t step = std::exchange(scan.step, steps.last()); step <= steps.last(); ++step) {
    std::erase_if(scan.stayed, [&](uint32_t key) {
      const ValueId value = steps.at(step)[key];
      return value == kAbsent ||
             tracker_.values().Matches(value, kAbsent, tracker_.latest_time()) ||
             data.keys.hidden(SlotOfTag(TagOf(key)));
    });
  }
}

// ---- Memory ----

void HistoryChecks::CheckMemory(uint32_t node, const Command& command) {
  const DataState& data = tracker_.data(node);
  if (data.options.max_memory == 0 || !command.Has(CommandFlag::kDenyOom)) return;
  const uint64_t bytes = before_[node].memory_bytes + kEmptyServerBytes;
  const bool has_room =
      bytes <= data.options.max_memory || data.stats.evicted != before_[node].evictions;
  if (verdicts_.Judge(Invariant::kBoundedMemory, has_room)) return;
  verdicts_.Report(
      Invariant::kBoundedMemory, now(), node,
      absl::StrCat("node ", node, " has run a write above maxmemory without evicting a key; ",
                   std::string(command.name), " with ", bytes, " of ", data.options.max_memory,
                   " bytes in use"));
}

void HistoryChecks::CheckBacklog(uint32_t node) {
  // The log is trimmed in blocks. Replicas are looked at once a second.
  constexpr uint64_t kSlackBytes = uint64_t{1} << 20;
  const DataState& data = tracker_.data(node);
  // What the commands of this turn have added, such as all that a pause has held up, can only be
  // trimmed in the next one.
  const int64_t trimmable_end =
      std::clamp(std::exchange(log_ends_[node], data.log.end()), data.log.begin(), data.log.end());
  const server::ServerConfig& config = machines_.process(node)->config();
  // With min-sync-replicas, a copy keeps the uncommitted writes for the others.
  const bool feeds =
      !data.followers.empty() || (data.commit.enabled() && config.sync.min_replicas != 0);
  const uint64_t replica_bytes = feeds ? config.output_limits[1].hard_bytes : 0;
  const bool unlimited = feeds && replica_bytes == 0;
  const bool file_behind = data.aof.on && (!data.aof.error.empty() || data.aof.synced == INT64_MIN);
  if (unlimited || file_behind || !data.migrations.under_way().empty())
    return verdicts_.Exempt(Invariant::kBoundedMemory, now(), node, "stream has no limit");
  const auto bytes = static_cast<uint64_t>(trimmable_end - data.log.begin());
  const uint64_t limit = std::max(config.backlog_bytes, replica_bytes);
  if (verdicts_.Judge(Invariant::kBoundedMemory, bytes <= limit + kSlackBytes)) return;
  verdicts_.Report(Invariant::kBoundedMemory, now(), node,
                   absl::StrCat("node ", node, " keeps ", bytes,
                                " bytes of the replication stream; its limit is ", limit));
}

// ---- What the clients get ----

void HistoryChecks::OnReply(const Operation& operation) {
  std::vector<Unreleased>& held = unreleased_[operation.node];
  const auto reply = std::ranges::find(held, &operation, &Unreleased::operation);
  if (holds_replies_ && reply != held.end()) {
    // A node that has stepped down since may have replaced its files.
    if (tracker_.position(operation.node).term != 0) NoteReleased(operation.node, *reply);
    held.erase(reply);
  }
  JudgeReply(operation);
  if (const auto wait = waits_.extract(operation.number)) JudgeWait(operation, wait.mapped());
  if (operation.name() == "SCAN" && operation.reply->items.size() == 2) JudgeScan(operation);
}

void HistoryChecks::OnProtocolError(uint32_t node, const std::string& error) {
  verdicts_.Report(Invariant::kLinearizable, now(), node,
                   "a client got bytes that are no reply; " + error);
}

void HistoryChecks::JudgeReply(const Operation& operation) {
  const resp::Reply& reply = *operation.reply;
  if (operation.expected) {
    const resp::Reply expected = Normalized(operation.arguments, *operation.expected);
    if (verdicts_.Judge(Invariant::kLinearizable,
                        Normalized(operation.arguments, reply) == expected))
      return;
    Report(Invariant::kLinearizable, operation, "a client got the wrong reply",
           absl::StrCat("returned ", Shortened(ReplyText(reply)), " instead of ",
                        Shortened(ReplyText(expected))));
  } else if ((operation.refused || operation.run_at == kNever) && reply.kind != Kind::kError) {
    Report(Invariant::kLinearizable, operation,
           "a client got a reply to a command that has not run",
           "returned " + Shortened(ReplyText(reply)));
  }
}

void HistoryChecks::JudgeWait(const Operation& operation, const Position& write) {
  const resp::Reply& reply = *operation.reply;
  const bool same_term =
      tracker_.running(write.node) && tracker_.position(write.node).term == write.term;
  const bool on_disk = reply.items.size() == 2;
  if (on_disk && reply.items[0].integer > 0 && same_term) {
    files_.Promised(write.node, Promise::kSynced, write.step, "the reply to " + operation.Text());
  }
  const int64_t counted = on_disk ? reply.items[1].integer : reply.integer;
  if (counted == 0) return;
  // A node that has been a replica in between may have lost the write with its old data.
  if (!same_term)
    return verdicts_.Exempt(Invariant::kConfirmedWrites, now(), write.node, "primary stepped down");
  tracker_.Confirm(write, &operation);
  const int64_t copies = tracker_.CountCopies(write, on_disk);
  if (verdicts_.Judge(Invariant::kConfirmedWrites, copies >= counted)) return;
  Report(Invariant::kConfirmedWrites, operation, "a client was told of copies that do not exist",
         absl::StrCat("returned ", ReplyText(reply), ", but ", copies, " replicas had ",
                      on_disk ? "synced" : "reached", " offset ", write.offset));
}

void HistoryChecks::JudgeScan(const Operation& operation) {
  Scan& scan = peers_[operation.connection].scan;
  if (!scan.check.AddReply(operation, &verdicts_)) return;
  if (scan.replaced)
    return verdicts_.Exempt(Invariant::kCompleteScan, now(), operation.node,
                            "full sync during the scan");
  for (const uint32_t key : scan.stayed) scan.check.Expect(key, operation, &verdicts_);
}

std::vector<FinalValue> HistoryChecks::FinalValues() {
  std::vector<FinalValue> all;
  for (uint32_t node = 0; node < machines_.size(); ++node) {
    if (!tracker_.running(node)) continue;
    const Routing& routing = *tracker_.data(node).routing;
    const uint32_t term = tracker_.position(node).term;
    for (uint32_t key = 0; term != 0 && key < tags_ * kKeysPerTag; ++key) {
      const Slot slot = SlotOfTag(TagOf(key));
      if (routing.owner[slot] != routing.myself || IsOpen(routing, slot)) continue;
      if (tracker_.data(node).commit.Withholds(slot)) continue;
      all.push_back(
          {key, node, term, (*tracker_.data_set(node))[key], tracker_.latest_time(), now()});
    }
  }
  return all;
}

const Verdicts& HistoryChecks::Finish(const LossPolicy& policy) {
  order_.Judge(tags_, tracker_.values(), FinalValues(), policy, &verdicts_);
  return verdicts_;
}

}  // namespace gossamer::sim::traffic
