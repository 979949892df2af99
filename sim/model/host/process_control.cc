#include "sim/model/host/process_control.h"

#include <memory>
#include <utility>
#include <vector>

#include "core/base/check.h"

namespace gossamer::sim {

void ProcessControl::NoteProcess(uint32_t node, ProcessChange change) {
  run_.trace->Record(TraceTag::kProcess, now(), node, static_cast<uint64_t>(change));
  for (Observer* o : *run_.observers) o->OnProcess(now(), NodeIndex{node}, change);
}

void ProcessControl::Boot(uint32_t node, const std::optional<NodesConf>& conf, bool quiet) {
  Host& h = hosts_[node];
  GOSSAMER_CHECK(h.node == nullptr);
  Effects effects;
  const uint64_t label = node + uint64_t{h.incarnation} * hosts_.size();
  h.node = std::make_unique<ClusterNode>(h.options, h.rules, h.tables, conf, run_.seed, label,
                                         h.ClocksAt(now()), &effects);
  h.timers.Start(now(), h.rules.clients_timer);
  h.lost = false;
  h.paused = false;
  registry_->SetLive(node, true);
  network_->SetHostUp(node);
  network_->SetProcess(node, true);
  network_->SetNodelay(node, h.rules.tcp_nodelay_outbound);
  NoteProcess(node, ProcessChange::kStarted);
  if (quiet) return;
  conf_->SaveNow(node);
  loop_->Start(node, &effects);
}

void ProcessControl::Adopt(uint32_t node) {
  conf_->SaveNow(node);
  loop_->AdoptState(node);
}

void ProcessControl::Die(uint32_t node, bool with_host) {
  Host& h = hosts_[node];
  data_->Settle();
  h.died = h.ClocksAt(now());
  h.died_with_host = with_host;
  h.rare_paths |= h.node->state().rare_paths.bits();
  h.remains = std::move(h.node);
  registry_->SetLive(node, false);
  h.paused = false;
  h.paused_by.clear();
  h.tears_next_write = false;
  h.held.clear();
  h.disk.Abort();
  loop_->Stop(node);
  ++h.incarnation;
  if (std::exchange(h.gives_up_address, false)) network_->ReleaseAddress(node);
  data_->OnExit(node);
  NoteProcess(node, with_host ? ProcessChange::kHostLost : ProcessChange::kKilled);
}

void ProcessControl::Kill(uint32_t node) {
  if (hosts_[node].node == nullptr) return;
  Die(node, false);
  network_->CloseAll(node, cpu_->ClosingNanos(node));
}

void ProcessControl::LoseHost(uint32_t node) {
  Host& h = hosts_[node];
  if (h.lost) return;
  if (h.node != nullptr) Die(node, true);
  h.died_with_host = true;
  h.lost = true;
  data_->OnPowerLoss(node);
  network_->LoseHost(node);
}

void ProcessControl::Pause(uint32_t node, uint32_t by) {
  Host& h = hosts_[node];
  if (h.node == nullptr) return;
  h.paused_by.push_back(by);
  if (h.paused) return;
  data_->SetPaused(node, true);
  h.paused = true;
  registry_->SetLive(node, false);
  loop_->Pause(node);
  NoteProcess(node, ProcessChange::kPaused);
}

void ProcessControl::Resume(uint32_t node, uint32_t by) {
  Host& h = hosts_[node];
  if (std::erase(h.paused_by, by) == 0 || !h.paused_by.empty()) return;
  h.paused = false;
  registry_->SetLive(node, true);
  data_->SetPaused(node, false);
  NoteProcess(node, ProcessChange::kResumed);
  if (!h.is_guest) loop_->Resume(node);
}

void ProcessControl::Shutdown(uint32_t node) {
  if (registry_->live(node) && data_->BeginShutdown(node)) Exit(node);
}

void ProcessControl::Exit(uint32_t node) {
  if (!hosts_[node].disk.fails_save()) conf_->SaveNow(node);
  data_->OnShutdown(node);
  // The node closes its listener first, so that nobody connects meanwhile.
  Die(node, false);
  network_->CloseAll(node);
}

bool ProcessControl::Restart(uint32_t node, bool with_disk) {
  Host& h = hosts_[node];
  GOSSAMER_CHECK(h.node == nullptr);
  if (std::exchange(h.loses_sync_conf, false)) h.file_changes.files[kSyncConfName] = std::nullopt;
  if (h.is_guest) {
    data_->OnRestart(node, with_disk);
    return true;
  }
  const bool has_conf = with_disk && conf_->ApplyFileChange(node);
  if (has_conf && h.restored_conf == nullptr && !h.disk.TryRead()) return false;
  const std::optional<NodesConf> conf = conf_->Reopen(node, has_conf);
  data_->OnRestart(node, has_conf ? conf.has_value() : with_disk);
  Boot(node, conf, false);
  // Releases with shard IDs write a new file at their start, which matters only if it fails.
  if (ExitsOnSave(h) && h.rules.extension_shard) conf_->Save(node, Persist());
  h.remains = nullptr;
  return true;
}

}  // namespace gossamer::sim
