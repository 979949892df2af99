#include "sim/model/host/real_data.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "core/base/cache_line.h"
#include "core/commands/dispatch/dispatch.h"
#include "core/node/clients/slot_gate.h"
#include "sim/clients/operator_client.h"
#include "sim/model/host/conf_store.h"

namespace gossamer::sim {
namespace {

// HostInput::code of a message for which writes are paused.
constexpr uint8_t kPauseConfirmed = 1;

}  // namespace

RealData::RealData(const RunContext& run, const Parts& parts)
    : DataPlane(/*has_threads=*/true),
      run_(run),
      hosts_(parts.hosts),
      network_(*parts.network),
      loop_(*parts.loop),
      processes_(*parts.processes),
      data_(*parts.data),
      machines_(parts.data->machines()),
      threads_(parts.hosts.size()) {
  machines_.Connect(this);
  machines_.Observe(this);
}

void RealData::Begin(ReplicationModel* start) {
  model_ = start;
  const auto count = static_cast<uint32_t>(hosts_.size());
  machines_.scheduler().Instantly([&] {
    for (uint32_t i = 0; i < count; ++i) {
      if (hosts_[i].node == nullptr) continue;
      // A caller may have started it before.
      if (machines_.process(i) == nullptr) data_.Start(i, /*with_disk=*/false);
      process(i).NoteFirstStart();
      data_.EndTurn(i);
    }
  });
  for (uint32_t i = 0; i < count; ++i) {
    if (hosts_[i].node != nullptr && start->linked(i)) data_.BeginInSync(i, start->source(i));
  }
  for (uint32_t i = 0; i < count; ++i) {
    if (hosts_[i].node == nullptr || start->linked(i)) continue;
    const State& s = hosts_[i].node->state();
    if (!s.i_am_replica()) continue;
    const Instant fresh = start->Facts(i, Instant{}).data_fresh;
    if (fresh.us != kLongAgo) threads_[i].linked_until = fresh + hosts_[i].mono_offset;
    data_.Synchronise(i, machines_.servers().IndexOf(s.my_primary()));
  }
}

// ---- The bus thread ----

void RealData::Prefetch(uint32_t node) const {
  PrefetchBytes(&threads_[node], sizeof(threads_[node]));
  if (const NodeProcess* running = machines_.process(node)) running->Prefetch();
}

Instant RealData::SilentUntil(uint32_t node) {
  return threads_[node].stalls > 0 ? kNever : process(node).SilentUntil();
}

BlockedInterval RealData::LastBlocked(uint32_t node) {
  const NodeProcess* const running = machines_.process(node);
  return running == nullptr ? BlockedInterval() : running->last_blocked();
}

std::string RealData::WriteRefusal(uint32_t node) {
  const NodeProcess* const running = machines_.process(node);
  if (running == nullptr) return {};
  const DataState& data = running->data().data();
  if (data.pauses.ByClient(data.now.mono)) return kClientPause;
  return data.replica ? "" : WhyNoWrites(data);
}

SlotRefusals RealData::Refusals(uint32_t node, const SlotSet& own) {
  const NodeProcess* const running = machines_.process(node);
  if (running == nullptr) return {};
  if (running->blocked()) return {{own, "its data thread is stalled"}};
  return server::RefusalsOf(running->data().data(), own);
}

void RealData::BeginTurn(uint32_t node, Now now, Effects* effects) {
  NodeProcess& p = process(node);
  ClusterNode& member = *hosts_[node].node;
  DataFacts facts = p.member().FactsFor(p.status(), now);
  facts.data_fresh = std::max(facts.data_fresh, threads_[node].linked_until);
  member.OnData(facts);
  TrackEmptied(node);
  if (p.member().NoteCompleteness(p.status())) member.OnConfig(now, p.member().Options(), effects);
}

void RealData::TrackEmptied(uint32_t node) {
  const uint32_t source = machines_.servers().SourceOf(node);
  if (source == kNoServer || model_->emptied(source) == model_->emptied(node)) return;
  // Just after a change of primary, the link that is up is still the one to the previous primary.
  const NodeProcess* const primary = machines_.process(source);
  if (primary != nullptr &&
      primary->data().data().log.id() == process(node).data().data().log.id()) {
    model_->NoteCopied(node, source);
  }
}

bool RealData::Defers(uint32_t node, Now now, HostInput* input) {
  if (!server::Member::NeedsPause(input->message->type)) return false;
  if (input->code == kPauseConfirmed) {
    process(node).member().EndPause();
    // Its link may be gone by now.
    return network_.PeerOf(node, input->link) != input->peer;
  }
  process(node).member().BeginPause(now);
  threads_[node].deferred.push_back(*input);
  return true;
}

void RealData::Execute(uint32_t node, const Effect& effect) {
  const auto* replicate = std::get_if<Replicate>(&effect);
  if (std::holds_alternative<Promote>(effect) || (replicate != nullptr && replicate->full_sync)) {
    threads_[node].linked_until = {kLongAgo};
  }
  if (replicate != nullptr && replicate->primary.valid() && replicate->full_sync &&
      has_wrong_primaryauth(node)) {
    model_->NoteEmptied(node);
  }
  data_.Execute(node, effect);
}

ClusterOptions RealData::OnConfig(uint32_t node, const ClusterOptions& options) {
  NodeProcess& p = process(node);
  p.config().cluster = options;
  p.member().NoteCommand();
  return p.member().Options();
}

// ---- Calls of the data thread ----

CommandReply RealData::Command(uint32_t node, const ClusterCommand& command,
                               const std::vector<SlotKeys>& keys) {
  return loop_.RunCommand(node, command, keys);
}

void RealData::OnSyncRequest(uint32_t node, const SyncRequest& request) {
  loop_.RunTurn(node, [&](ClusterNode& member, Now /*now*/, Effects* /*effects*/) {
    member.OnSyncRequest(request);
  });
}

void RealData::Configure(uint32_t node, const ClusterOptions& options) {
  hosts_[node].options = options;
  loop_.Configure(node, options);
}

void RealData::Publish(uint32_t node, const server::ChannelMessage& message) {
  loop_.RunTurn(node, [&](ClusterNode& member, Now now, Effects* effects) {
    member.OnPublish(now, message.sharded, message.channel, message.text, effects);
  });
}

void RealData::ConfirmPause(uint32_t node) {
  HostInput input = std::move(threads_[node].deferred.front());
  threads_[node].deferred.pop_front();
  input.code = kPauseConfirmed;
  loop_.TakeOrWait(node, std::move(input));
}

void RealData::Exit(uint32_t node, bool orderly) {
  orderly ? processes_.Exit(node) : processes_.Kill(node);
}

void RealData::AfterCommand(uint32_t node, const Session& session, const Request& request,
                            const gossamer::Command* command, std::string_view reply) {
  if (session.name != kOperatorName || command == nullptr || reply.starts_with('-')) return;
  const std::vector<std::string> arguments(request.words.begin(), request.words.end());
  for (Observer* o : *run_.observers) o->OnCommand(run_.queue->now(), NodeIndex{node}, arguments);
}

bool RealData::ShowsLog(server::LogLevel level) const {
  // Observers hear nothing of what is before the run.
  return level >= server::LogLevel::kNotice && !machines_.scheduler().instant() &&
         std::ranges::any_of(*run_.observers, &Observer::WatchesServerLog);
}

void RealData::OnLog(uint32_t node, server::LogLevel level, std::string_view line) {
  const bool warning = level == server::LogLevel::kWarning;
  for (Observer* o : *run_.observers)
    o->OnServerLog(run_.queue->now(), NodeIndex{node}, warning, line);
}

void RealData::OnDataEvent(uint32_t node, const DataEvent& event) {
  if (machines_.scheduler().instant()) return;
  for (Observer* o : *run_.observers) o->OnDataEvent(run_.queue->now(), NodeIndex{node}, event);
}

// ---- Faults ----

void RealData::ResetConnections(const Between& between) {
  machines_.streams().Reset(AmongNodes(between));
}

void RealData::Blackhole(uint32_t number, const Between& between) {
  machines_.streams().Blackhole(number, AmongNodes(between));
}

void RealData::Stall(uint32_t node, NodeThread thread, bool stalled) {
  int& stalls = thread == NodeThread::kBus ? threads_[node].stalls : threads_[node].data_stalls;
  // The stall may have been one of an earlier process.
  stalls = std::max(stalls + (stalled ? 1 : -1), 0);
  if (stalled && thread == NodeThread::kReply) return process(node).StallBeforeReply();
  thread == NodeThread::kBus ? process(node).SetBusStalled(stalls > 0)
                             : process(node).SetStalled(stalls > 0);
  if (!stalled && !hosts_[node].paused) loop_.Resume(node);
}

bool RealData::BeginShutdown(uint32_t node) {
  process(node).RequestShutdown();
  return false;
}

void RealData::OnExit(uint32_t node) {
  data_.Stop(node, /*orderly=*/false);
  threads_[node] = {};
}

void RealData::OnRestart(uint32_t node, bool with_data) {
  data_.Start(node, with_data, std::exchange(hosts_[node].file_changes, {}));
}

FileSet RealData::FilesOf(uint32_t node) {
  FileSet files = data_.FilesOf(node);
  if (const std::optional<NodesConf> conf = StoredConf(hosts_[node], run_.queue->now())) {
    const std::string text = WriteNodesConf(*conf, {});
    const bool has_checksum = hosts_[node].rules.name == "gossamer";
    files.emplace(kNodesConfName, has_checksum ? NodesConfChecksumLine(text) + text : text);
  }
  return files;
}

void RealData::SetPaused(uint32_t node, bool paused) {
  if (paused) return;
  data_.Resume(node);
  // One thread serves its sockets in the order in which they became ready, so the requests that
  // have waited come before the news of a failover.
  if (!hosts_[node].node->state().rules.data_thread)
    process(node).Hurry(machines_.scheduler().now());
}

}  // namespace gossamer::sim
