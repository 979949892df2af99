// A WriteAudit enters into the WriteHistory which version each write has replaced, and which
// versions an eviction or an operator has deleted. On a binary, a key that is a list shows the same
// order. It judges nothing. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_WRITE_AUDIT_H_
#define GOSSAMER_SIM_CLIENTS_WRITE_AUDIT_H_

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/clients/write_history.h"
#include "sim/node/machines.h"
#include "sim/node/node_observer.h"

namespace gossamer::sim {

class WriteAudit final : public NodeObserver {
 public:
  // The pointers outlive it.
  WriteAudit(Machines* machines, WriteHistory* history);
  ~WriteAudit() override;

  // Returns the version that a running node has of a key, or 0.
  uint32_t VersionOf(uint32_t node, uint32_t key) const;
  uint32_t VersionOf(const Entry& entry) const;
  // Nodes that could not start from their own files, with the error.
  const std::vector<std::pair<uint32_t, std::string>>& unreadable() const { return unreadable_; }
  // The same for nodes whose files a fault has damaged or cut short.
  const std::map<uint32_t, std::string>& refusals() const { return refusals_; }

  void OnChangedFiles(uint32_t node, const FileChanges& /*changes*/) override {
    damaged_.insert(node);
  }
  void OnLoaded(uint32_t node, server::DataNode* data) override;
  void OnLoadFailed(uint32_t node, std::string_view why) override;
  void BeforeCommand(uint32_t node, const Session& session) override;
  void AfterCommand(uint32_t node, const Session& session, const Request& request,
                    const Command* command, std::string_view reply) override;
  void AfterCommands(uint32_t node) override;
  void OnStop(uint32_t node, bool orderly) override;

 private:
  class Process;

  Instant now() const { return machines_.scheduler().now(); }
  void NoteRun(uint32_t node, uint32_t version, uint32_t before);
  // The key was evicted or removed by an operator, with that version and all before it.
  void NoteDeletion(uint32_t version, bool evicted);

  Machines& machines_;
  WriteHistory& history_;
  std::vector<std::unique_ptr<Process>> processes_;  // null unless one runs and has loaded
  std::vector<uint32_t> before_operator_;            // by key: its version when that command began
  std::vector<std::pair<uint32_t, std::string>> unreadable_;
  std::map<uint32_t, std::string> refusals_;
  std::set<uint32_t> killed_;   // nodes whose last process that ran has not shut down
  std::set<uint32_t> damaged_;  // nodes that have not started since their files were damaged
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_WRITE_AUDIT_H_
