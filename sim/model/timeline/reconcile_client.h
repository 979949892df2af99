// A ReconcileClient has the connections of one simulated agent or job of the Helm chart.
//
// A name always leads to its node. Its owner polls it. Thread safety: none. Errors: they are part
// of the observation, or the result of the step.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_RECONCILE_CLIENT_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_RECONCILE_CLIENT_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/reconcile/step_run.h"
#include "sim/model/timeline/host_access.h"
#include "sim/node/resp_client.h"

namespace gossamer::sim {

inline constexpr Duration kReconcilePoll = Millis(10);

reconcile::Address PodAddress(const HostAccess& cluster, NodeIndex node);

class ReconcileClient {
 public:
  // `machine` is the node whose network it shares, or kNoServer. `cluster` outlives it.
  ReconcileClient(uint32_t machine, const RunContext& run, HostAccess* cluster);

  // Begins or continues an observation, and returns whether observed() is complete.
  bool Observe(const reconcile::Wanted& wanted, const reconcile::Memory& memory);
  reconcile::Observation& observed() { return observed_; }

  // REQUIRES: the step follows from observed(), or has no commands.
  void BeginStep(const reconcile::Step& step, std::optional<Instant> deadline = std::nullopt);
  // Continues the step. At its end, returns the first error or an empty string.
  std::optional<std::string> ContinueStep(const reconcile::Wanted& wanted);

 private:
  enum class Phase : uint8_t { kIdle, kObserving, kSending, kDelaying, kAwaitingReply };

  struct Link {
    bool is_open() const { return client != nullptr && !client->closed(); }
    void Send(const reconcile::Arguments& arguments);

    NodeIndex node;
    std::unique_ptr<RespClient> client;
    std::vector<resp::Reply> replies;
    bool timed_out = false;
  };

  // Says whether replies are still due. Once they are overdue, it closes their connections.
  bool AwaitsReplies();
  void Connect(const reconcile::Address& address, Link* link);
  absl::StatusOr<reconcile::Node> NodeOf(const reconcile::Address& address, size_t queries);
  bool HasNoCopy(int64_t shard) const;
  void Announce(const reconcile::Migration& migration);
  void Announce(const reconcile::Wanted& wanted, NodeIndex node,
                const reconcile::Arguments& arguments);

  const uint32_t machine_;
  const RunContext run_;
  HostAccess& cluster_;
  ByteStreams& streams_;
  Phase phase_ = Phase::kIdle;
  Instant until_;  // of the delay, or of the wait for replies
  std::map<reconcile::Address, Link> links_;
  reconcile::Observation observed_;
  std::vector<reconcile::Address> asked_;
  std::optional<reconcile::StepRun> step_;
  std::optional<Instant> step_deadline_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_RECONCILE_CLIENT_H_
