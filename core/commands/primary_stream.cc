#include "core/commands/primary_stream.h"

#include <algorithm>

#include "absl/status/status.h"
#include "core/base/integer_text.h"
#include "core/commands/aof_replay.h"
#include "core/commands/dispatch.h"
#include "core/commands/expiry_options.h"

namespace gossamer {

PrimaryStream::PrimaryStream(DataState* data, CommandHost* host, std::string node_id)
    : data_(*data), host_(*host), node_id_(std::move(node_id)) {
  session_.from_primary = true;
  session_.authenticated = true;
}

void PrimaryStream::GiveUp(std::string_view why) {
  if (!data_.complete) return;
  data_.complete = false;
  // No EXEC runs any more, and the stream would be kept for it without end.
  session_.transaction.Take();
  ++data_.data_sets;
  problem_ = std::string(why);
  host_.BeforeFlush();
  for (uint32_t i = 0; i < data_.keys.databases(); ++i) data_.keys.Clear({i});
  data_.scripting.libraries.Clear();
}

// ---- The dump ----

absl::Status PrimaryStream::OnDumpBegin(const ReplicationPosition& position) {
  position_ = position;
  keys_ = std::make_unique<Keyspace>(data_.keys.shape());
  loader_ = std::make_unique<DumpLoader>(&data_, keys_.get(), true);
  reader_ = std::make_unique<RdbReader>(loader_.get());
  return absl::OkStatus();
}

absl::Status PrimaryStream::OnDump(std::string_view bytes) {
  if (reader_ == nullptr) return absl::OkStatus();
  absl::Status read = reader_->Feed(bytes);
  if (read.code() != absl::StatusCode::kUnimplemented) return read;
  GiveUp(std::string(read.message()));
  reader_ = nullptr;
  loader_ = nullptr;
  keys_ = nullptr;
  return absl::OkStatus();
}

absl::Status PrimaryStream::OnDumpEnd() {
  const bool held = reader_ != nullptr;
  if (held && !reader_->done()) return absl::DataLossError("the primary's dump ends too early");
  if (held) {
    absl::Status functions = data_.scripting.libraries.Restore(loader_->functions(), true, false);
    if (!functions.ok()) return functions;
    host_.BeforeFlush();
    data_.keys.Exchange(keys_.get());
    data_.expiring_on_replica.clear();
    data_.migrations.OnLoaded(loader_->imports());
    host_.Discard(std::move(keys_));
    data_.complete = true;
    ++data_.data_sets;
  }
  if (held && data_.routing->in_cluster) open_slots_ = ReadOpenSlots(loader_->open_slots());
  OpenSlots();
  data_.stream_database = loader_ == nullptr ? DatabaseId{} : loader_->stream_database();
  reader_ = nullptr;
  loader_ = nullptr;
  data_.log.Adopt(position_.id, position_.offset);
  data_.log.Activate();
  Begin();
  return absl::OkStatus();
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
  if (history != data_.log.id()) data_.log.Fork(history);
  Begin();
}

void PrimaryStream::Begin() {
  session_.database = data_.stream_database;
  session_.transaction.Take();
  unlogged_.clear();
  commands_.Reset();
}

std::optional<int64_t> PrimaryStream::synced() const {
  if (!data_.aof.on) return std::nullopt;
  return std::max<int64_t>(data_.aof.synced, 0);
}

// ---- The commands ----

absl::Status PrimaryStream::OnCommands(std::string_view bytes, std::string* out) {
  return commands_.Feed(
      bytes, [this, out](std::span<const std::string_view> words, std::string_view taken) {
        if (!words.empty()) Run(words, out);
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

void PrimaryStream::Run(std::span<const std::string_view> words, std::string* out) {
  if (words.size() >= 2 && IsWord(words[0], "replconf")) {
    if (!IsWord(words[1], "getack")) return;
    *out += AckOf(*this);
    return;
  }
  // CLUSTER FAILOVER FORCE REPLICAID <node id>, which all replicas of the primary read.
  if (words.size() == 5 && IsWord(words[0], "cluster") && IsWord(words[1], "failover")) {
    failover_requested_ = failover_requested_ || words[4] == node_id_;
    return;
  }
  if (!open_slots_.empty() && words.size() > 2 && IsWord(words[0], "cluster") &&
      IsWord(words[1], "setslot")) {
    std::erase_if(open_slots_,
                  [&](const OpenSlotFact& open) { return ParseInteger(words[2]) == open.slot; });
  }
  if (!data_.complete) return;
  const Request request = Prepare(data_, session_, words);
  if (!IsServed(data_, request)) {
    return GiveUp("the primary ran " + std::string(words[0].substr(0, 64)) +
                  ", which this build does not serve");
  }
  std::string reply;
  host_.RunQueued(request, &session_, reply,
                  [&] { return gossamer::Run(request, &data_, &host_, &session_, &reply); });
  if (!reply.starts_with('-')) return;
  failure_ = std::string(request.command->name) + ": " + reply.substr(1, reply.find('\r') - 1);
}

}  // namespace gossamer
