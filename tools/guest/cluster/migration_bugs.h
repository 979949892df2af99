// MigrationBugs recognizes from the logs when a known bug of Valkey's slot migration can have
// occurred. SOURCE: tools/manual/evidence/bugs.md. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_MIGRATION_BUGS_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_MIGRATION_BUGS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "core/base/time.h"

namespace gossamer::guest {

class MigrationBugs {
 public:
  explicit MigrationBugs(bool uses_databases) : uses_databases_(uses_databases) {}

  void OnLog(Instant at, uint32_t node, std::string_view text) {
    constexpr std::string_view kCreated = "New slot import job created: {name: ";
    constexpr size_t kNameBytes = 40;
    const auto has = [text](std::string_view part) {
      return text.find(part) != std::string_view::npos;
    };
    if (has("Slot migration {name: ")) first_migrated_at_.emplace(node, at);
    if (has("operation: export") && has("failover-granted -> ") && !has("-> success"))
      first_resumed_at_ = std::min(first_resumed_at_, at);
    if (has("operation: export") && has("-> snapshotting")) exports_until_[node] = kNever;
    if (has("operation: export") && has("} finished. ") && exports_until_.contains(node))
      exports_until_[node] = std::min(exports_until_[node], at);
    if (!text.starts_with(kCreated)) return;
    last_jobs_[node] = text.substr(kCreated.size(), kNameBytes);
    first_migrated_at_.emplace(node, at);
  }

  // The node has run a transaction, sent at that time, in which a command follows an EVAL.
  void OnCommandAfterScript(Instant sent_at, uint32_t node) {
    if (exports_until_.contains(node) && sent_at <= exports_until_.at(node))
      first_skipped_at_ = std::min(first_skipped_at_, sent_at);
  }

  // These return the name of the bug, or an empty string.
  // The node may have other data than the rest of its shard at that time.
  std::string_view OfCopies(Instant at, uint32_t node) const {
    return uses_databases_ && last_jobs_.contains(node) && HasMigrated(at, node)
               ? "import_mixes_databases"
               : "";
  }
  // A write that the node has acknowledged or should have may be missing at that time.
  std::string_view OfLosses(Instant at, uint32_t node) const {
    if (!HasMigrated(at, node)) return "";
    if (first_resumed_at_ <= at) return "source_resumes_after_handover";
    if (first_skipped_at_ <= at) return "export_skips_after_script";
    return uses_databases_ ? "export_omits_select" : "";
  }
  // The node has logged that it cannot follow a stream. A primary passes itself as `primary`.
  std::string_view OfStream(Instant at, uint32_t node, uint32_t primary,
                            std::string_view text) const {
    const auto has = [text](std::string_view part) {
      return text.find(part) != std::string_view::npos;
    };
    if (has("'Target node is not a master' after processing the command 'cluster|setslot'"))
      return "setslot_after_failover";
    const auto own = last_jobs_.find(node);
    const auto job = last_jobs_.find(primary);
    if (job != last_jobs_.end() && (own == last_jobs_.end() || own->second != job->second))
      return "import_command_split";
    // A command in the wrong database is well-formed.
    const bool fails_on_values =
        has("== CRITICAL ==") && !has("unknown command") && !has("wrong number of arguments");
    if (!fails_on_values) return "";
    const bool lacks_a_write = has("slot-import-target") && first_skipped_at_ <= at;
    return lacks_a_write ? "export_skips_after_script" : OfCopies(at, node);
  }

 private:
  bool HasMigrated(Instant at, uint32_t node) const {
    return first_migrated_at_.contains(node) && first_migrated_at_.at(node) <= at;
  }

  const bool uses_databases_;
  Instant first_resumed_at_ = kNever;  // a source has given up a migration that its target had won
  Instant first_skipped_at_ = kNever;  // a source may not have forwarded a write
  // By node.
  std::map<uint32_t, Instant> exports_until_;
  std::map<uint32_t, Instant> first_migrated_at_;
  std::map<uint32_t, std::string> last_jobs_;  // of an import
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_MIGRATION_BUGS_H_
