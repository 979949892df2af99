#include "core/node/migration/migration_host.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/cluster/cluster_node.h"
#include "core/commands/dispatch/slot_import.h"
#include "core/commands/transfer/slot_export.h"
#include "core/node/persistence/dump_pace.h"

namespace gossamer::server {
namespace {

bool OutbidsClaims(const Environment& env) {
  bool outbids = false;
  env.member->Inspect(
      [&](const ClusterNode& node) { outbids = node.state().rules.claims_need_disk; });
  return outbids;
}

}  // namespace

// A Link carries the bytes of one export.
class MigrationHost::Link final : private OutboundLink::Owner {
 public:
  Link(const SlotMigrations::Ref& migration, MigrationHost* owner)
      : owner_(*owner),
        export_(migration, &owner->data_, owner->host_, OutbidsClaims(owner->env_)),
        link_(owner->env_.dialer.NewLink(this)) {}

  const SlotExport& slot_export() const { return export_; }
  // Returns null while there is no connection.
  Session* session() {
    session_.output_bytes = export_.memory_bytes();
    return link_->open() ? &session_ : nullptr;
  }

  // Returns whether there is more to do at once.
  bool Step() {
    // Values may be large, and clients wait meanwhile.
    constexpr size_t kKeysAtOnce = 16;
    if (!link_->open() && export_.needs_connection()) Connect();
    Clock& clock = owner_.env_.clock;
    const Instant end = clock.Read().mono + Micros(500);
    size_t keys = 0;
    do {
      keys = pace_.KeysAt(owner_.data_.now.mono, owner_.data_);
      export_.Step(std::min(keys, kKeysAtOnce));
    } while (keys != 0 && export_.copies() && !clock.SliceExpired(end));
    if (link_->established() && export_.needs_connection()) Write();
    if (!export_.needs_connection()) {
      link_->Close();
      export_.OnClosed();
    }
    return keys != 0 && export_.copies();
  }

 private:
  void Connect() {
    const std::optional<KnownNode> target = owner_.host_->FindNode(export_.migration().target);
    const Endpoint to = target ? target->address : Endpoint{};
    const std::string host(to.ip.view());
    const absl::Status opened = link_->Open(host, to.port);
    if (!opened.ok()) export_.OnLost(ToStd(opened.message()));
    session_.id = owner_.clients_.NewId();
    session_.exports_slots = true;
    session_.address = AddressText(host, to.port);
    session_.since = session_.last_command = owner_.data_.now.mono;
  }

  void OnConnected() override {
    if (export_.needs_connection()) export_.OnConnected();
  }
  void OnBytes(std::string_view bytes) override {
    session_.net_in += bytes.size();
    if (export_.needs_connection()) export_.OnBytes(bytes);
  }
  void OnLost(const std::string& why) override {
    if (!export_.needs_connection()) return;
    export_.OnLost(link_->established()
                       ? why + "; CLUSTER GETSLOTMIGRATIONS on the target may show the reason"
                       : why);
  }

  void Write() {
    while (!export_.unsent().empty()) {
      const absl::StatusOr<size_t> put = link_->Write(export_.unsent());
      if (!put.ok()) return export_.OnLost(ToStd(put.status().message()));
      if (*put == 0) return;
      export_.OnSent(*put);
      session_.net_out += *put;
      owner_.data_.stats.export_bytes += *put;
      session_.last_command = owner_.data_.now.mono;
    }
  }

  MigrationHost& owner_;
  SlotExport export_;
  const std::unique_ptr<OutboundLink> link_;
  DumpPace pace_;
  Session session_;
};

MigrationHost::MigrationHost(DataState* data, CommandHost* host, ClientTable* clients,
                             const Environment& env)
    : data_(*data), host_(host), clients_(*clients), env_(env) {}

MigrationHost::~MigrationHost() = default;

Instant MigrationHost::Step() {
  SlotMigrations& migrations = data_.migrations;
  if (data_.loading || data_.loading_sync) return kNever;
  // The turn may have been long, and a grant must not pass for younger than it is.
  if (!migrations.under_way().empty()) AdvanceTime(env_.clock.Read(), &data_.now);
  StepImports(&data_, host_);
  for (const SlotMigrations::Ref& one : migrations.under_way()) {
    if (!one->exports || links_.contains(one->name)) continue;
    links_[one->name] = std::make_unique<Link>(one, this);
  }
  bool more = false;
  for (auto& [name, link] : links_) more = link->Step() || more;
  std::erase_if(links_,
                [](const auto& one) { return one.second->slot_export().migration().over(); });
  ReportChanges();
  migrations.Trim(static_cast<size_t>(data_.options.listed_migrations));
  if (migrations.under_way().empty() || data_.replica) return kNever;
  // What clients of other threads do begins no turn here.
  return data_.now.mono + Millis(more ? 0 : 5);
}

void MigrationHost::ReportChanges() {
  const std::vector<std::string> lines = data_.migrations.TakeNews();
  if (lines.empty()) return;
  const std::map<std::string, MigrationState> before = std::exchange(reported_, {});
  for (const SlotMigrations::Ref& one : data_.migrations.all()) {
    if (!reported_.emplace(one->name, one->state).second) continue;
    const auto known = before.find(one->name);
    if (known != before.end() && known->second == one->state) continue;
    const MigrationState from = known == before.end() ? one->state : known->second;
    env_.log.Emit({DataEventType::kMigrationStateChanged,
                   EventVariant(from, one->state, one->exports, one->cancelled, data_.replica)});
  }
  for (const std::string& line : lines) env_.log.Notice(line);
}

std::vector<Session*> MigrationHost::sessions() {
  std::vector<Session*> all;
  for (const auto& [name, link] : links_) {
    if (Session* session = link->session()) all.push_back(session);
  }
  return all;
}

uint64_t MigrationHost::ExportBytes() const {
  uint64_t bytes = 0;
  for (const auto& [name, link] : links_) bytes += link->slot_export().memory_bytes();
  return bytes;
}

int64_t MigrationHost::needed() const {
  int64_t needed = INT64_MAX;
  for (const auto& [name, link] : links_) needed = std::min(needed, link->slot_export().needed());
  return needed;
}

}  // namespace gossamer::server
