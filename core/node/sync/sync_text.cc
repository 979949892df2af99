#include "core/node/sync/sync_text.h"

#include <cstdint>

namespace gossamer::server {
namespace {

std::string StateName(sync_replication::Role role) {
  using enum sync_replication::Role;
  return role == kServing ? "serving" : role == kWaiting ? "waiting" : "replica";
}

}  // namespace

std::vector<std::pair<std::string, std::string>> SyncInfoFields(
    const sync_replication::Status& status, size_t held_clients) {
  using enum sync_replication::Role;
  const std::string seats_held = std::to_string(status.seats_held);
  if (status.role == kOff) {
    return {{"sync_enabled", "0"},
            {"sync_witness_seats", seats_held},
            {"sync_missing", status.missing},
            {"sync_mode", std::string(status.mode)}};
  }
  const sync_replication::Record record = status.record.value_or(sync_replication::Record{});
  std::vector<std::pair<std::string, std::string>> fields = {
      {"sync_enabled", "1"},
      {"sync_witness_seats", seats_held},
      {"sync_state", StateName(status.role)},
      {"sync_record_id", record.shard},
      {"sync_record_version", std::to_string(record.version)},
      {"sync_in_sync_nodes", NodeList(record.copies, ",")},
      {"sync_committee_nodes", NodeList(record.seats, ",")},
      {"sync_commit_offset", std::to_string(status.commit_offset)},
      {"sync_data_offset", std::to_string(status.data_offset)},
      {"sync_missing", status.missing},
      {"sync_warning", status.warning},
      {"sync_durability", std::string(status.durability)},
      {"sync_mode", std::string(status.mode)}};
  const std::pair<std::string, uint64_t> numbers[] = {{"term", status.term},
                                                      {"record_confirmed", status.confirmed},
                                                      {"in_sync_copies", record.copies.size()},
                                                      {"is_in_sync", status.in_sync},
                                                      {"committee_seats", record.seats.size()},
                                                      {"committee_seats_up", status.seats_up},
                                                      {"held_clients", held_clients},
                                                      {"down", status.down}};
  // redis_exporter passes on an unknown field only if it is a number whose name begins like this.
  for (const std::string prefix : {"sync_", "cluster_sync_"}) {
    for (const auto& [name, value] : numbers)
      fields.emplace_back(prefix + name, std::to_string(value));
  }
  fields.emplace_back("cluster_sync_serving", status.role == kServing ? "1" : "0");
  fields.emplace_back("cluster_sync_waiting", status.role == kWaiting ? "1" : "0");
  return fields;
}

std::string SyncExplanation(const sync_replication::Status& status) {
  if (status.role == sync_replication::Role::kOff)
    return status.missing.empty() ? ""
                                  : "Synchronous replication is off: " + status.missing + ".\n";
  std::string text = "Synchronous replication: this node is " +
                     std::string(status.role == sync_replication::Role::kReplica ? "a " : "") +
                     StateName(status.role) + ", in term " + std::to_string(status.term) + ".\n";
  if (status.record) {
    text += "  In-sync set: " + NodeList(status.record->copies) + "\n";
    text += "  Committee: " + NodeList(status.record->seats) + "\n";
  }
  if (!status.missing.empty()) text += "  Missing: " + status.missing + ".\n";
  if (!status.warning.empty()) text += "  Warning: " + status.warning + ".\n";
  return text;
}

}  // namespace gossamer::server
