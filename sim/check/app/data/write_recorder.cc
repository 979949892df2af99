#include "sim/check/app/data/write_recorder.h"

#include <algorithm>
#include <deque>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/integer_text.h"
#include "sim/check/app/wire/conversation.h"

namespace gossamer::sim::app {
namespace {

// WAIT is taken to be meant for the last write, and those that came so shortly before. Earlier
// ones may be those of other users of a pooled connection.
constexpr Duration kWaitReach = Millis(10);

// Replaces what a server is free to choose with its choice.
void FixChoices(const ScannedReply& reply, Execution* execution) {
  if (execution->commands.size() != 1 || reply.values != 1 ||
      reply.text().size() == ScannedReply::kMaxTextBytes)
    return;
  Execution::Arguments& command = execution->commands.front();
  if (execution->name == "spop") {
    command = {"SREM", command[1], reply.text()};
    execution->reply = {.integer = "1"};
  } else if (execution->name == "xadd") {
    const auto id = std::find(command.begin() + 2, command.end(), "*");
    // With an explicit ID, an asterisk is a field or a value.
    if (id == command.end() || std::ranges::count(command, reply.text()) > 0) return;
    *id = reply.text();
    execution->chosen_argument = static_cast<uint32_t>(id - command.begin());
  }
}

// A script keeps what it has written before an error.
bool HasRun(const ScannedReply& reply, const Execution& execution) {
  if (reply.is_error()) {
    return (execution.name.starts_with("eval") || execution.name == "fcall") &&
           reply.text().find("user_") != std::string::npos;
  }
  // A blocking command has timed out, or WATCH has aborted a transaction.
  return !execution.is_atomic || !reply.is_null;
}

}  // namespace

class WriteRecorder::Tap final : public NodeEndTap, private Conversation::Listener {
 public:
  Tap(WriteRecorder* owner, uint32_t node) : owner_(*owner), node_(node) {}

  void OnRequestArrived(std::string_view bytes) override { conversation_.OnRequestBytes(bytes); }
  void OnReplyWritten(std::string_view bytes) override { conversation_.OnReplyBytes(bytes); }

  void OnRequestRead(size_t bytes) override {
    request_bytes_read_ += bytes;
    for (; !unread_.empty() && unread_.front().offset <= request_bytes_read_; unread_.pop_front()) {
      Execution& execution = *unread_.front().execution;
      Stamp(&execution);
      if (!unread_.front().blocks) execution.state = Execution::State::kNoReply;
      // The application may get a reply, and there is no telling which.
      if (!conversation_.is_paired()) execution.acknowledged_at = execution.run_at;
    }
  }

  void OnReplyRead(size_t bytes) override {
    reply_bytes_read_ += bytes;
    for (; !answered_.empty() && answered_.front().offset <= reply_bytes_read_;
         answered_.pop_front())
      answered_.front().execution->acknowledged_at = owner_.now();
  }

 private:
  struct Tracked {
    Execution* execution = nullptr;  // null for a command that writes nothing
    uint64_t offset = 0;             // at which its request or its reply ends
    bool blocks = false;
    std::optional<uint32_t> database = std::nullopt;  // that a refused SELECT leaves selected
    // Of WAIT and WAITAOF: the writes that it confirms, and the numbers that its reply must reach.
    std::vector<Execution*> awaited = {};
    std::vector<int64_t> copies = {};
  };

  void OnCommand(const WireCommand& command) override {
    Tracked tracked{.offset = conversation_.request_offset()};
    const bool ends_transaction =
        command.name == "exec" || command.name == "discard" || command.name == "reset";
    if (command.name == "multi" && !transaction_) {
      transaction_ = NewExecution("exec");
    } else if (ends_transaction) {
      if (command.name == "exec" && transaction_ && !transaction_->commands.empty()) {
        transaction_->is_atomic = true;
        tracked.execution = Keep(*std::move(transaction_));
      }
      transaction_.reset();
      if (command.name == "reset") database_ = 0;
    } else if (command.name == "select") {
      const int64_t number = ParseInteger(command.arguments[1]).value_or(0);
      tracked.database = std::exchange(database_, static_cast<uint32_t>(number));
    } else if (command.name.starts_with("wait") && !transaction_) {
      BeginWait(command, &tracked);
    } else if (command.may_write() && transaction_) {
      Add(command, &*transaction_);
    } else if (command.may_write() || command.name == "script|load") {
      Execution execution = NewExecution(command.name);
      execution.is_atomic = tracked.blocks = command.Has(CommandFlag::kBlocking);
      Add(command, &execution);
      tracked.execution = Keep(std::move(execution));
    }
    if (tracked.execution != nullptr) {
      unread_.push_back(tracked);
      while (!recent_.empty() && recent_.front()->arrived_at + kWaitReach < owner_.now())
        recent_.pop_front();
      recent_.push_back(tracked.execution);
    }
    if (conversation_.is_paired()) unanswered_.push_back(tracked);
  }

  void BeginWait(const WireCommand& command, Tracked* wait) {
    wait->awaited.assign(recent_.begin(), recent_.end());
    recent_.clear();
    for (Execution* write : wait->awaited) write->awaits_copies = true;
    for (const std::string_view count : command.arguments.subspan(1, command.arguments.size() - 2))
      wait->copies.push_back(ParseInteger(count).value_or(0));
  }

  void EndWait(const Tracked& wait, const ScannedReply& reply) {
    bool confirms = true;
    for (size_t i = 0; i < wait.copies.size(); ++i)
      confirms = confirms && ParseInteger(reply.texts[i]).value_or(-1) >= wait.copies[i];
    for (Execution* write : wait.awaited) write->awaits_copies = !confirms;
    // The application may wait again.
    if (!confirms) recent_.insert(recent_.begin(), wait.awaited.begin(), wait.awaited.end());
  }

  void OnReply(const ScannedReply& reply) override {
    if (unanswered_.empty()) return;
    const Tracked tracked = std::move(unanswered_.front());
    unanswered_.pop_front();
    EndWait(tracked, reply);
    if (tracked.database && reply.is_error()) database_ = *tracked.database;
    if (tracked.execution == nullptr) return;
    Execution& execution = *tracked.execution;
    // It has waited behind a blocking command.
    if (execution.order < last_order_) Stamp(&execution);
    last_order_ = execution.order;
    if (tracked.blocks) {
      execution.waits_until_order = ++owner_.last_order_;
      if (execution.run_at < owner_.now()) last_order_ = execution.waits_until_order;
      SetTime(&execution);
    }
    if (!HasRun(reply, execution)) {
      execution.state = Execution::State::kNotRun;
      execution.commands = {};
      return;
    }
    execution.state = Execution::State::kAnswered;
    // It has come too early or too late for a reading, so the next write needs one.
    for (const uint32_t key : execution.keys) {
      if (owner_.keys_[key].holder != execution.tenure) owner_.keys_[key].holder = Tenure();
    }
    if (execution.name != "exec" && !execution.name.starts_with("flush"))
      execution.reply = ReplySummary::Of(reply);
    FixChoices(reply, &execution);
    if (!reply.is_error()) answered_.push_back({&execution, conversation_.reply_offset()});
  }

  void OnUnpaired() override { unanswered_.clear(); }

  Execution NewExecution(std::string_view name) const {
    return {.tenure = {}, .arrived_at = owner_.now(), .name = name, .database = database_};
  }

  void Add(const WireCommand& command, Execution* execution) {
    const auto add_key = [&](uint32_t key) {
      if (execution->keys.empty()) execution->slot = owner_.keys_[key].slot;
      execution->keys.push_back(key);
    };
    if (!command.name.starts_with("flush")) {
      execution->commands.emplace_back(command.arguments.begin(), command.arguments.end());
      for (const FoundKey& key : command.keys)
        add_key(owner_.Prepare(node_, {database_, std::string(command.arguments[key.at])}));
      return;
    }
    // A replay has the keys of all nodes.
    for (const uint32_t key : owner_.KeysOf(node_)) {
      const DatabaseKey& known = owner_.log_.keys[key];
      if (command.name == "flushdb" && known.database != database_) continue;
      execution->commands.push_back({"SELECT", std::to_string(known.database)});
      execution->commands.push_back({"DEL", known.name});
      add_key(key);
    }
  }

  Execution* Keep(Execution execution) {
    for (const Execution::Arguments& command : execution.commands) {
      for (const std::string& argument : command)
        owner_.command_bytes_ += sizeof(std::string) + argument.size();
    }
    if (owner_.command_bytes_ > kMaxCommandBytes || !conversation_.is_paired())
      execution.commands = {};
    return &owner_.log_.executions.emplace_back(std::move(execution));
  }

  // The node runs the command now.
  void Stamp(Execution* execution) {
    execution->order = ++owner_.last_order_;
    SetTime(execution);
  }
  void SetTime(Execution* execution) const {
    execution->tenure = owner_.TenureOf(node_);
    execution->run_at = owner_.now();
    execution->wall = owner_.servers().NowOf(node_).wall;
  }

  WriteRecorder& owner_;
  const uint32_t node_;
  Conversation conversation_{&owner_.table_, this};
  std::deque<Tracked> unread_;      // by the node
  std::deque<Tracked> unanswered_;  // all commands
  std::deque<Tracked> answered_;    // but the application has not read the reply
  std::deque<Execution*> recent_;   // the writes that a WAIT would be meant for
  std::optional<Execution> transaction_;
  uint64_t request_bytes_read_ = 0;
  uint64_t reply_bytes_read_ = 0;
  uint64_t last_order_ = 0;  // of the answered commands
  uint32_t database_ = 0;
};

WriteRecorder::WriteRecorder(const ByteStreams* streams, const judge::RunLog* run,
                             ReadKeys read_keys, bool is_of_group)
    : streams_(*streams), run_(*run), read_keys_(std::move(read_keys)) {
  log_.is_of_group = is_of_group;
}

std::unique_ptr<NodeEndTap> WriteRecorder::NewTap(uint32_t node) {
  return std::make_unique<Tap>(this, node);
}

const State* WriteRecorder::ServingState(uint32_t node) const {
  if (node == kNoServer || servers().node(node) == nullptr || servers().ReadyAt(node) == kNever)
    return nullptr;
  const State& s = servers().node(node)->state();
  return s.i_am_primary() && s.health.ok ? &s : nullptr;
}

std::vector<uint32_t> WriteRecorder::KeysOf(uint32_t node) const {
  std::vector<uint32_t> keys;
  if (servers().node(node) == nullptr) return keys;
  const State& s = servers().node(node)->state();
  s.peers.facts(s.myself).slots->set().ForEach([&](Slot slot) {
    keys.insert(keys.end(), keys_by_slot_[slot].begin(), keys_by_slot_[slot].end());
  });
  return keys;
}

uint32_t WriteRecorder::Prepare(uint32_t node, DatabaseKey key) {
  const Tenure tenure = TenureOf(node);
  const auto [entry, is_new] =
      log_.key_numbers.try_emplace(std::move(key), static_cast<uint32_t>(log_.keys.size()));
  const uint32_t number = entry->second;
  if (is_new) {
    log_.keys.push_back(entry->first);
    keys_.push_back({std::nullopt, log_.SlotOf(entry->first.name)});
    keys_by_slot_[keys_.back().slot].push_back(number);
  }
  const State* const s = ServingState(node);
  if (s == nullptr) return number;
  const SlotSet& own = s->peers.facts(s->myself).slots->set();
  const Slot slot = keys_[number].slot;
  if (!own.test(slot) && !s->slots.importing().contains(slot)) return number;
  if (!keys_[number].holder) keys_[number].holder = tenure;
  std::vector<uint32_t> wanted = {number};
  // One reading of all keys is cheaper, and also finds those that expire before the final read.
  if (SlotSet& swept = swept_[tenure]; own.test(slot) && !swept.test(slot)) {
    swept = own;
    wanted = KeysOf(node);
  }
  std::erase_if(wanted, [&](uint32_t one) { return keys_[one].holder.value_or(tenure) == tenure; });
  if (!wanted.empty()) Read(node, wanted, /*is_final=*/false);
  return number;
}

void WriteRecorder::Read(uint32_t node, const std::vector<uint32_t>& keys, bool is_final) {
  std::vector<const DatabaseKey*> names;
  names.reserve(keys.size());
  for (const uint32_t key : keys) names.push_back(&log_.keys[key]);
  std::vector<std::optional<StoredValue>> values = read_keys_(node, names);
  const uint64_t order = ++last_order_;
  for (size_t i = 0; i < keys.size(); ++i) {
    if (!values[i]) continue;
    KeyState& key = keys_[keys[i]];
    key.holder = TenureOf(node);
    if (is_final) key.final_reads_left = 0;
    log_.readings.push_back({order, TenureOf(node), now(), servers().NowOf(node).wall, keys[i],
                             *std::move(values[i]), is_final});
  }
}

bool WriteRecorder::ReadFinalValues(const std::vector<uint32_t>& owners) {
  log_.final_read_at = std::min(log_.final_read_at, now());
  std::map<uint32_t, std::vector<uint32_t>> wanted;  // by node
  const auto add = [&](uint32_t node, Slot slot) {
    for (const uint32_t key : keys_by_slot_[slot]) {
      if (keys_[key].final_reads_left > 0) wanted[node].push_back(key);
    }
  };
  for (Slot slot = 0; slot < kSlots; ++slot) {
    if (ServingState(owners[slot]) == nullptr) continue;
    if (log_.final_servers[slot].node == judge::kNoNode)
      log_.final_servers[slot] = {owners[slot], now()};
    add(owners[slot], slot);
  }
  for (const auto& [node, keys] : wanted) {
    for (const uint32_t key : keys) --keys_[key].final_reads_left;
    Read(node, keys, /*is_final=*/true);
  }
  // The source of an open migration refers to the target for the keys that it lacks.
  for (const auto& [node, keys] : std::exchange(wanted, {})) {
    for (const auto& [slot, target] : servers().node(node)->state().slots.migrating()) {
      if (ServingState(servers().IndexOf(target)) != nullptr) add(servers().IndexOf(target), slot);
    }
  }
  for (const auto& [node, keys] : wanted) Read(node, keys, /*is_final=*/true);
  return std::ranges::all_of(keys_, [](const KeyState& key) { return key.final_reads_left == 0; });
}

}  // namespace gossamer::sim::app
