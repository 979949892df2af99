// MigrationBugs recognizes from the logs when a known bug of Valkey's atomic slot migration can
// have occurred. SOURCE: tools/manual/evidence/bugs.md. Thread safety: none.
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
    if (has("operation: export") && has("failover-granted -> ") && !has("-> success"))
      first_resumed_at_ = std::min(first_resumed_at_, at);
    if (!text.starts_with(kCreated)) return;
    last_jobs_[node] = text.substr(kCreated.size(), kNameBytes);
    first_import_at_ = std::min(first_import_at_, at);
  }

  // These return the name of the bug, or an empty string.
  // A replica may have other data than its primary at that time.
  std::string_view OfCopies(Instant at) const {
    return uses_databases_ && first_import_at_ <= at ? "import_mixes_databases" : "";
  }
  // An acknowledged write may be missing at that time.
  std::string_view OfLosses(Instant at) const {
    if (first_resumed_at_ <= at) return "source_resumes_after_handover";
    return OfCopies(at).empty() ? "" : "export_omits_select";
  }
  // A replica cannot follow the stream of its primary.
  std::string_view OfStream(Instant at, uint32_t replica, uint32_t primary) const {
    const auto own = last_jobs_.find(replica);
    const auto job = last_jobs_.find(primary);
    const bool missed =
        job != last_jobs_.end() && (own == last_jobs_.end() || own->second != job->second);
    return missed ? "import_command_split" : OfCopies(at);
  }

 private:
  const bool uses_databases_;
  Instant first_import_at_ = kNever;
  Instant first_resumed_at_ = kNever;  // a source has given up a migration that its target had won
  std::map<uint32_t, std::string> last_jobs_;  // by node
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_MIGRATION_BUGS_H_
