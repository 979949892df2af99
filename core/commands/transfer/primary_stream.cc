#include "core/commands/transfer/primary_stream.h"

#include <algorithm>

#include "absl/status/status.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/commands/dispatch/dispatch.h"
#include "core/commands/dispatch/eviction.h"
#include "core/commands/transfer/aof_replay.h"
#include "core/commands/util/redis_commands.h"

namespace gossamer {
namespace {

constexpr char kCannotLoad[] = "cannot load the primary's RDB snapshot: ";

// Fails where the loader would, and passes everything but the keys on to it.
class Validator final : public RdbSink {
 public:
  Validator(DumpLoader* loader, uint32_t databases) : loader_(*loader), databases_(databases) {}
  ~Validator() = default;

  bool tries_any_version() const override { return loader_.tries_any_version(); }
  bool takes_parts() const override { return true; }
  void OnAux(std::string_view name, std::string_view value) override { loader_.OnAux(name, value); }
  void OnImport(const PendingImport& import) override { loader_.OnImport(import); }
  absl::Status OnFunctions(std::string_view code) override { return loader_.OnFunctions(code); }
  absl::Status OnString(DatabaseId database, std::string_view key, std::string_view value,
                        const RdbKeyFacts& facts) override {
    // The loader refuses a key only for its database.
    return database.value < databases_ ? absl::OkStatus()
                                       : loader_.OnString(database, key, value, facts);
  }
  absl::Status OnElements(DatabaseId database, std::string_view key, ValueType /*type*/,
                          std::span<const std::string_view> /*elements*/,
                          const RdbKeyFacts& facts) override {
    return OnString(database, key, "", facts);
  }
  absl::Status OnStream(DatabaseId database, std::string_view key, Stream&& /*stream*/,
                        const RdbKeyFacts& facts) override {
    return OnString(database, key, "", facts);
  }

 private:
  DumpLoader& loader_;
  const uint32_t databases_;
};

}  // namespace

PrimaryStream::PrimaryStream(DataState* data, CommandHost* host, std::string node_id)
    : data_(*data), host_(*host), node_id_(std::move(node_id)) {
  session_.from_primary = true;
  session_.authenticated = true;
}

absl::Status PrimaryStream::Reject(std::string why) {
  // The text is a line of INFO, and parts of it come from the primary.
  std::replace_if(why.begin(), why.end(), [](unsigned char c) { return c < ' '; }, ' ');
  data_.primary.error = problem_ = why;
  return absl::DataLossError(why);
}

absl::Status PrimaryStream::Diverge(std::string why) {
  data_.complete = false;
  return Reject(std::move(why));
}

// ---- The snapshot ----

absl::Status PrimaryStream::OnDumpBegin(const ReplicationPosition& position) {
  position_ = position;
  keys_ = std::make_unique<Keyspace>(data_.keys.shape());
  loader_ = std::make_unique<DumpLoader>(&data_, keys_.get(), true);
  reader_ = std::make_unique<RdbReader>(loader_.get());
  return absl::OkStatus();
}

void PrimaryStream::SkipKeys() {
  validator_ = std::make_shared<Validator>(loader_.get(), keys_->databases());
  reader_ = std::make_unique<RdbReader>(validator_.get());
}

absl::Status PrimaryStream::OnDump(std::string_view bytes) {
  const absl::Status read = reader_->Feed(bytes);
  return read.ok() ? read : RejectDump(read);
}

absl::Status PrimaryStream::RejectDump(const absl::Status& why) {
  return Reject(kCannotLoad + std::string(why.message()));
}

absl::Status PrimaryStream::EndDump(FunctionLibraries* libraries) {
  if (!reader_->done()) return Reject(kCannotLoad + std::string("it is truncated"));
  // The other node may have restarted without its data since it reported them.
  const auto& wanted = data_.commit.copied_position;
  if (wanted && (loader_->log_term().term != wanted->first || position_.offset < wanted->second))
    return absl::AbortedError("the RDB snapshot lacks the data that the node had reported");
  const absl::Status functions = libraries->Restore(loader_->functions(), true, false);
  return functions.ok() ? functions : RejectDump(functions);
}

absl::Status PrimaryStream::CheckDump() {
  FunctionLibraries libraries;
  return EndDump(&libraries);
}

absl::Status PrimaryStream::OnDumpEnd() {
  if (absl::Status ended = EndDump(&data_.scripting.libraries); !ended.ok()) return ended;
  host_.BeforeFlush();
  if (validator_ == nullptr) {
    data_.keys.Exchange(keys_.get());
  } else {
    for (uint32_t i = 0; i < data_.keys.databases(); ++i) {
      data_.keys.Clear({i}, Keyspace::Freeing::kLazy);
    }
  }
  data_.expiring_on_replica.clear();
  data_.migrations.OnLoaded(loader_->imports());
  host_.Discard(std::move(keys_));
  data_.complete = true;
  data_.unreplicated = false;
  ++data_.data_sets;
  data_.log_term = data_.commit.enabled() ? loader_->log_term() : LogTerm();
  // The append-only file has none of the new data, whatever offset it had reached before.
  if (data_.aof.on && !data_.Has(Bug::kOldFsyncCounts)) data_.aof.synced = INT64_MIN;
  if (data_.routing->in_cluster) open_slots_ = ReadOpenSlots(loader_->open_slots());
  data_.foreign_slots = {};
  for (const OpenSlotFact& open : open_slots_) data_.foreign_slots.imported.set(open.slot);
  OpenSlots();
  data_.stream_database = loader_->stream_database();
  const Lineage lineage = loader_->lineage();
  const std::optional<HistoryChecksum> history = loader_->history();
  has_history_ = history.has_value();
  DiscardSnapshot();
  // The backlog is that of the old data, even if the offsets happen to be equal.
  data_.log.Deactivate();
  data_.log.Adopt(position_.id, position_.offset);
  data_.log.SetLineage(lineage);
  data_.log.AdoptHistory(history);
  data_.log.Activate();
  Begin();
  return absl::OkStatus();
}

void PrimaryStream::DiscardSnapshot() {
  reader_ = nullptr;
  validator_ = nullptr;
  loader_ = nullptr;
  if (keys_ != nullptr) host_.Discard(std::move(keys_));
}

void PrimaryStream::OpenSlots() {
  std::erase_if(open_slots_, [this](const OpenSlotFact& open) {
    ClusterCommand command;
    command.words = {"SETSLOT", std::to_string(open.slot),
                     open.importing ? "IMPORTING" : "MIGRATING", open.node_id};
    command.from_primary = true;
    return host_.RunCluster(command, {}).ok();
  });
}

void PrimaryStream::OnContinue(const std::string& history) {
  data_.log.Activate();
  ReplicationLog& log = data_.log;
  // The ID that was offered has to stay the one to follow. The present one may be from a restart,
  // and then no other node knows it.
  if (const std::string offered = log.id_to_follow(); history != log.id() && offered != log.id()) {
    history == offered ? log.Adopt(offered, log.end()) : log.Fork(offered);
  }
  if (history != log.id()) log.Fork(history);
  Begin();
}

void PrimaryStream::Begin() {
  data_.primary.error.clear();
  session_.database = data_.stream_database;
  session_.transaction.Take();
  unlogged_.clear();
  commands_.Reset();
}

// A write that is acknowledged under an earlier term would rank below writes that never were.
int64_t PrimaryStream::offset() const {
  const uint64_t term = data_.commit.followed_term;
  return term == 0 || term == data_.log_term.term ? data_.log.end() : 0;
}

std::optional<int64_t> PrimaryStream::synced() const {
  if (!data_.aof.on || data_.aof.synced < 0) return std::nullopt;
  return data_.aof.synced;
}

// ---- The commands ----

namespace {

// No server replicates the other administrative commands. One like REPLICAOF would destroy this
// stream while it runs.
bool IsForOperators(const DataState& data, const Request& request) {
  const Command* const command =
      request.command->container ? data.commands.FindCalled(request.words) : request.command;
  if (command == nullptr || !command->Has(CommandFlag::kAdmin)) return false;
  return !command->Has(CommandFlag::kWrite) && command->name != "cluster|setslot" &&
         command->name != "cluster|syncslots";
}

void NoteForeignWrite(const Request& request, DataState* data) {
  const Slot slot = request.key.slot;
  if (!data->routing->in_cluster || request.key.text.empty() || IsOfMyShard(*data->routing, slot))
    return;
  // Redis does not replicate SETSLOT, but MIGRATE arrives as RESTORE-ASKING.
  if (request.command->Has(CommandFlag::kAsking) || data->keys.hidden(slot)) {
    data->foreign_slots.imported.set(slot);
  } else if (KeysOfSlot(*data, slot) == 0) {
    data->foreign_slots.filled.set(slot);
  }
}

}  // namespace

absl::Status PrimaryStream::OnCommands(std::string_view bytes, std::string* out) {
  if (skips_commands_) return absl::OkStatus();
  return commands_.Feed(
      bytes, [this, out](std::span<const std::string_view> words, std::string_view taken) {
        absl::Status ran = words.empty() ? absl::OkStatus() : Run(words, out);
        if (!ran.ok()) return ran;
        data_.stream_database = session_.database;
        const bool alone = !words.empty() && IsForReplicasAlone(words);
        if (session_.transaction.open()) {
          unlogged_.push_back({std::string(taken), alone});
          return absl::OkStatus();
        }
        for (const Unlogged& one : std::exchange(unlogged_, {})) Log(one.bytes, one.for_replicas);
        Log(taken, alone);
        return absl::OkStatus();
      });
}

void PrimaryStream::Log(std::string_view bytes, bool for_replicas) {
  data_.log.Append(bytes);
  if (for_replicas) data_.aof.LeaveOut(data_.log.end(), bytes.size());
}

absl::Status PrimaryStream::Run(std::span<const std::string_view> words, std::string* out) {
  if (words.size() >= 2 && IsWord(words[0], "replconf")) {
    if (IsWord(words[1], "getack")) *out += AckOf(*this);
    return absl::OkStatus();
  }
  // CLUSTER FAILOVER FORCE REPLICAID <node id>, which all replicas of the primary read.
  if (words.size() == 5 && IsWord(words[0], "cluster") && IsWord(words[1], "failover")) {
    failover_requested_ = failover_requested_ || words[4] == node_id_;
    return absl::OkStatus();
  }
  if (words.size() > 3 && IsWord(words[1], "setslot") &&
      IsWord(data_.commands.OriginalName(words[0]), "cluster")) {
    const int64_t slot = ParseInteger(words[2]).value_or(-1);
    std::erase_if(open_slots_, [slot](const OpenSlotFact& open) { return open.slot == slot; });
    // The command itself fails if this node does not know the source.
    if (slot >= 0 && slot < kSlots && IsWord(words[3], "importing"))
      data_.foreign_slots.imported.set(static_cast<Slot>(slot));
  }
  return Apply(words);
}

absl::Status PrimaryStream::Apply(std::span<const std::string_view> words) {
  const Request request = Prepare(data_, session_, words);
  if (!IsServed(data_, request)) {
    return Diverge("the primary sent " + std::string(words[0].substr(0, 64)) +
                   ", which this build does not support" +
                   (request.command == nullptr ? FirstKeyNote(words) : ""));
  }
  if (IsForOperators(data_, request)) {
    return Diverge("the primary sent the administrative command " +
                   std::string(request.command->name) + ", but only writes are expected");
  }
  if (data_.Has(Bug::kFailedWriteAcknowledged) && request.command->Has(CommandFlag::kDenyOom) &&
      !FitsMaxMemory(data_)) {
    return absl::OkStatus();
  }
  // Once the old keys of a slot are deleted, new ones mean that it is coming back.
  const Slot slot = request.key.slot;
  if (data_.departed_slots.test(slot) && KeysOfSlot(data_, slot) == 0) {
    data_.departed_slots.reset(slot);
  }
  NoteForeignWrite(request, &data_);
  // A synchronous replica has to hold all that its primary has.
  const bool evicts = data_.options.max_memory != 0 && !data_.options.replica_ignores_max_memory &&
                      !data_.commit.enabled();
  if (evicts) EvictSome(&data_, /*before_write=*/true);
  std::string reply;
  host_.RunQueued(request, &session_, reply,
                  [&] { return gossamer::Run(request, &data_, &host_, &session_, &reply); });
  if (reply.starts_with('-')) {
    ++data_.stats.unexpected_errors;
    failure_ = std::string(request.command->name) + ": " + reply.substr(1, reply.find('\r') - 1);
  }
  if (session_.replay_failure.empty()) return absl::OkStatus();
  failure_ = std::exchange(session_.replay_failure, {});
  // A replica that is writable or evicts may differ from its primary by the operator's choice.
  // After a failed SELECT, though, the writes would go to the wrong database.
  const bool writable = !data_.options.replica_read_only && !data_.routing->in_cluster;
  const bool by_data = !failure_.starts_with("select:") && !failure_.ends_with(kUnsupportedWrite);
  if ((writable || evicts) && by_data) return absl::OkStatus();
  return Diverge("a command of the primary failed here: " + std::exchange(failure_, {}));
}

}  // namespace gossamer
