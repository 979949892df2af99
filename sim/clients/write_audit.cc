#include "sim/clients/write_audit.h"

#include <optional>

#include "core/slots/key_slot.h"
#include "sim/clients/key_values.h"
#include "sim/clients/operator_client.h"

namespace gossamer::sim {

// What the audit knows of one process. It sees each change of a key before the new value is in
// place, so it looks that up at the next change, or when the commands of the turn have run.
class WriteAudit::Process final : public Keyspace::Observer {
 public:
  Process(WriteAudit* audit, uint32_t node, const DataState* state)
      : data(*state), audit_(*audit), node_(node) {}
  ~Process() = default;

  void BeforeChange(DatabaseId /*database*/, const Entry& entry) override {
    Resolve();
    if (!data.replica && KeyIn(entry.key())) before_ = audit_.VersionOf(entry);
  }
  void OnChange(DatabaseId database, std::string_view key) override {
    Resolve();
    const uint32_t before = std::exchange(before_, 0);
    const std::optional<uint32_t> number = KeyIn(key);
    if (number && !data.replica && database.value == 0) changed_ = {*number, before};
  }
  void OnChangeOfAll() override { Resolve(); }

  void Resolve() {
    const bool evicted = std::exchange(evictions_, data.stats.evicted) != data.stats.evicted;
    if (!changed_) return;
    const auto [key, before] = *std::exchange(changed_, std::nullopt);
    if (evicted) audit_.NoteDeletion(before, /*evicted=*/true);
    audit_.NoteRun(node_, audit_.VersionOf(node_, key), before);
  }

  const DataState& data;

 private:
  WriteAudit& audit_;
  const uint32_t node_;
  uint32_t before_ = 0;
  uint64_t evictions_ = 0;
  std::optional<std::pair<uint32_t, uint32_t>> changed_;  // a key and its former version
};

WriteAudit::WriteAudit(Machines* machines, WriteHistory* history)
    : machines_(*machines), history_(*history), processes_(machines->size()) {}

WriteAudit::~WriteAudit() = default;

uint32_t WriteAudit::VersionOf(uint32_t node, uint32_t key) const {
  const Keyspace& keys = machines_.process(node)->HeldKeys();
  const std::string text = KeyText(key);
  const Entry* entry = keys.Find({}, keys.KeyOf(text));
  return entry == nullptr ? 0 : VersionOf(*entry);
}

// An operator may have written anything to a key of the clients.
uint32_t WriteAudit::VersionOf(const Entry& entry) const {
  const uint32_t version = entry.type() == ValueType::kString ? VersionIn(entry.value()) : 0;
  const bool known = version < history_.size() && history_.at(version).key == KeyIn(entry.key());
  return known ? version : 0;
}

void WriteAudit::NoteRun(uint32_t node, uint32_t version, uint32_t before) {
  // Deleted keys and those that have migrated are no new writes.
  if (version == 0 || version >= history_.size() || history_.at(version).depth != 0) return;
  history_.Run(version, before, node, now());
  history_.SetSlot(version, KeySlot(KeyText(history_.at(version).key)));
}

void WriteAudit::NoteDeletion(uint32_t version, bool evicted) {
  for (; version != 0 && version < history_.size(); version = history_.at(version).before) {
    history_.Excuse(version, WriteHistory::kDeleted);
    history_.NoteDeleted(version, now());
    if (evicted) history_.NoteEvicted(version);
  }
}

void WriteAudit::BeforeCommand(uint32_t node, const Session& session) {
  if (session.name != kOperatorName) return;
  before_operator_.resize(history_.keys());
  for (uint32_t key = 0; key < history_.keys(); ++key) before_operator_[key] = VersionOf(node, key);
}

void WriteAudit::AfterCommand(uint32_t node, const Session& session, const Request& /*request*/,
                              const Command* /*command*/, std::string_view /*reply*/) {
  if (session.name != kOperatorName) return;
  for (uint32_t key = 0; key < before_operator_.size(); ++key) {
    if (VersionOf(node, key) != before_operator_[key])
      NoteDeletion(before_operator_[key], /*evicted=*/false);
  }
  before_operator_.clear();
}

void WriteAudit::AfterCommands(uint32_t node) { processes_[node]->Resolve(); }

void WriteAudit::OnLoaded(uint32_t node, server::DataNode* data) {
  if (!data->data().has_damaged_files) damaged_.erase(node);
  killed_.erase(node);
  processes_[node] = std::make_unique<Process>(this, node, &data->data());
  data->Observe(processes_[node].get());
}

void WriteAudit::OnLoadFailed(uint32_t node, std::string_view why) {
  const Servers& servers = machines_.servers();
  const bool injected =
      servers.error_rates(node).of_disk() &&
      (why.find("Input/output error") != std::string_view::npos || why.starts_with("cannot save "));
  const bool torn =
      killed_.contains(node) && why.find("set aof-load-truncated yes") != std::string_view::npos;
  if (damaged_.contains(node) || torn || why.starts_with("appendonly is no")) {
    refusals_.try_emplace(node, why);
  } else if (!servers.disk_full(node) && !injected) {
    unreadable_.emplace_back(node, why);
  }
}

void WriteAudit::OnStop(uint32_t node, bool orderly) {
  if (std::exchange(processes_[node], nullptr) != nullptr && !orderly) killed_.insert(node);
}

}  // namespace gossamer::sim
