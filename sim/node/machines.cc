#include "sim/node/machines.h"

#include <utility>

#include "core/base/check.h"

namespace gossamer::sim {
namespace {

constexpr size_t kProcessesBeyondCache = 200;

}  // namespace

Machines::Machines(const Options& options, const Servers* servers, EventQueue* queue)
    : rng_(options.seed, "data"),
      scheduler_(queue, options.event_kind),
      streams_(options.seed, servers, &scheduler_),
      processes_(servers->size()) {
  context_.servers = servers;
  context_.scheduler = &scheduler_;
  context_.streams = &streams_;
  context_.hurry = [this](uint32_t node, Instant deadline) {
    if (processes_[node] != nullptr) processes_[node]->Hurry(deadline);
  };
  context_.replica_lag = options.replica_lag;
  context_.prefetches = size() >= kProcessesBeyondCache;
  context_.ideal_disks = options.ideal_disks;
  for (uint32_t node = 0; node < size(); ++node) files_.push_back(NewFiles(node));
}

Machines::~Machines() { StopAll(); }

std::unique_ptr<SimulatedStorage> Machines::NewFiles(uint32_t node) {
  auto files = std::make_unique<SimulatedStorage>(rng_.Next64(), [this, node](auto operation) {
    const bool grows = operation == SimulatedStorage::Operation::kGrow;
    if (grows && processes_[node] != nullptr && bus() != nullptr && bus()->tears_next_write(node)) {
      processes_[node]->Halt();
      return true;
    }
    return grows && !context_.ideal_disks && servers().disk_full(node);
  });
  if (!context_.ideal_disks)
    files->SetErrorRates([this, node] { return servers().error_rates(node); });
  return files;
}

void Machines::ChangeFiles(uint32_t node, const StorageOptions& options,
                           const FileChanges& changes) {
  for (const auto& [name, bytes] : changes.files) {
    if (name == kNodesConfName) continue;  // the cluster member keeps it
    const std::string path = StoredPath(options, name);
    SimulatedStorage changed(0, [](auto /*operation*/) { return false; });
    GOSSAMER_CHECK(!bytes || changed.WriteAtomically(path, *bytes).ok());
    files_[node]->Restore(changed, [&path](const std::string& one) { return one == path; });
  }
  for (NodeObserver* observer : context_.observers) observer->OnChangedFiles(node, changes);
}

void Machines::Start(uint32_t node, server::ServerConfig config, bool with_disk,
                     const FileChanges& changes) {
  GOSSAMER_CHECK(processes_[node] == nullptr);
  if (!with_disk) {
    files_[node] = NewFiles(node);
    for (NodeObserver* observer : context_.observers) observer->OnNewDisk(node);
  }
  if (!changes.files.empty()) ChangeFiles(node, config, changes);
  processes_[node] = std::make_unique<NodeProcess>(node, std::move(config), rng_.Next64(),
                                                   files_[node].get(), context_);
  processes_[node]->Start();
}

void Machines::Stop(uint32_t node, bool orderly) {
  if (processes_[node] == nullptr) return;
  if (orderly) processes_[node]->Stop();
  for (NodeObserver* observer : context_.observers) observer->OnStop(node, orderly);
  ended_rare_paths_ |= processes_[node]->data().data().rare_paths.bits();
  processes_[node] = nullptr;
  files_[node]->EndProcess();
}

std::bitset<kCount<RarePath>> Machines::rare_paths() const {
  std::bitset<kCount<RarePath>> paths = ended_rare_paths_;
  for (const std::unique_ptr<NodeProcess>& process : processes_) {
    if (process != nullptr) paths |= process->data().data().rare_paths.bits();
  }
  return paths;
}

void Machines::LosePower(uint32_t node) {
  files_[node]->LosePower();
  streams_.LoseMachine(node);
  for (NodeObserver* observer : context_.observers) observer->AfterPowerLoss(node);
}

void Machines::StopAll() {
  context_.observers.clear();
  for (uint32_t node = 0; node < size(); ++node) Stop(node, /*orderly=*/false);
}

void Machines::WriteBack() {
  // Linux writes pages back when they are this old, by its default of vm.dirty_expire_centisecs.
  constexpr Duration kWriteBackEvery = Seconds(30);
  const Instant now = scheduler_.now();
  if (now.us % kWriteBackEvery.us != 0) return;
  for (uint32_t node = 0; node < size(); ++node) {
    const bool stalls = servers().SyncedAt(node) > now + Seconds(1);
    if (!stalls) files_[node]->WriteBack();
  }
}

void Machines::ReadFiles(uint32_t node, server::ServerConfig config,
                         absl::FunctionRef<void(const DataState&)> read) {
  ProcessContext alone = context_;
  alone.bus = nullptr;
  alone.observers.clear();
  {
    NodeProcess process(node, std::move(config), 0, files_[node].get(), alone);
    process.Start();
    read(process.data().data());
  }
  files_[node]->EndProcess();
}

}  // namespace gossamer::sim
