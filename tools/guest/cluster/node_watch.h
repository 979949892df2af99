// A NodeWatch follows one process from outside, keeps the mirror on its host up to date, and
// notifies the observers. This base class probes what every server has; each Topology adds the
// rest.
//
// Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_NODE_WATCH_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_NODE_WATCH_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/text/nodes_conf.h"
#include "sim/check/data/run_log.h"
#include "sim/model/host/guests.h"
#include "tools/guest/cluster/binary.h"
#include "tools/guest/cluster/compared_data.h"
#include "tools/guest/cluster/slot_probe.h"
#include "tools/guest/linux/machine.h"
#include "tools/guest/linux/probe.h"

namespace gossamer::guest {

inline constexpr char kNodesConfPath[] = "/data/nodes.conf";

// Servers write it under a temporary name.
inline bool IsNodesConf(const std::string& path) {
  return path.find("nodes.conf") != std::string::npos;
}

class NodeWatch {
 public:
  // Timeouts of epoll_wait are whole milliseconds, and expire a little late.
  static constexpr Duration kTimerSlack = Micros(200);

  virtual ~NodeWatch() = default;

  // Gives the host its mirror. To be called when the process has run for the first time.
  virtual void Boot() = 0;
  virtual void OnLog(std::string_view line);
  virtual void OnFileWrite(const std::string& path, std::string_view bytes) = 0;
  // An operator's command has succeeded.
  void OnCommand(const std::vector<std::string>& arguments);
  virtual std::unique_ptr<StreamTap> NewBusTap(uint32_t /*peer*/) { return nullptr; }
  // To be called when the process has blocked. Returns the failure of a probe.
  virtual std::optional<Failure> Update() = 0;
  // Has Update probe as soon as it can.
  void Invalidate() { probe_due_at_ = now(); }
  // With a timer due or a thread that is late, a copy would get ahead of the process.
  virtual bool CanProbe() const;
  // Probes its replication state and these data. Returns nothing if it would not answer now.
  std::optional<sim::Sample> Sample(const ComparedData& data) const;
  // Sends the commands to a copy, after a login. REQUIRES: CanProbe().
  ProbeResult Ask(SlotProbe::Commands commands) const;

  const sim::Guests::SyncStatus& sync_status() const { return sync_; }
  // Says whether the process is still starting, or loading its data.
  bool starting() const { return starting_; }
  const std::string& replication_id() const { return replication_id_; }
  bool pauses_clients() const { return wall_ms() < pause_end_ms_; }
  // Returns the error that a primary has for every write, or nothing.
  const std::string& write_error() const { return write_error_; }
  // See sim::World::Refusals.
  virtual SlotRefusals Refusals(const SlotSet& /*own*/) const { return {}; }

 protected:
  static constexpr Duration kLeastProbeInterval = Seconds(1);
  static constexpr Duration kRetryInterval = Millis(100);

  // To be made before the process runs. The references outlive it, and it outlives the process.
  NodeWatch(uint32_t node, const sim::GuestWorld& world, const Binary& binary, Machine* machine)
      : node_(node), world_(world), binary_(binary), machine_(*machine) {}

  Instant now() const { return world_.run.queue->now(); }
  sim::Host& host() const;
  State& state() const { return host().node->mutable_state(); }
  int64_t wall_ms() const { return world_.servers->NowOf(node_).wall.ms(); }

  void BootMirror(const std::optional<NodesConf>& conf);
  // Sends the commands, then INFO and what else AcceptStatus needs. The result has all replies, or
  // none. REQUIRES: CanProbe().
  ProbeResult ProbeStatus(SlotProbe::Commands commands);
  // `may_change`: the server's state can change without a new log line.
  void AcceptStatus(const ProbeResult& probe, bool may_change);
  void Emit(const Event& event) const;

  const uint32_t node_;
  const sim::GuestWorld& world_;
  const Binary& binary_;
  Machine& machine_;
  sim::Guests::SyncStatus sync_;
  std::set<uint64_t> seen_lines_;  // hashes, since its role or its replication link changed
  Instant probed_at_{kLongAgo};
  Instant probe_due_at_;
  bool probes_hang_ = false;
  bool starting_ = true;

 private:
  std::string replication_id_;
  std::string write_error_;
  int64_t pause_end_ms_ = 0;  // of CLIENT PAUSE, in the node's wall time
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_NODE_WATCH_H_
