// ClusterNames are the host names under which an application finds the nodes: one for each node,
// and `valkey` and AppSpec::names for those that run. The latter follow with AppSpec::dns_delay,
// and up to 100 ms more. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_APP_CLUSTER_NAMES_H_
#define GOSSAMER_TOOLS_GUEST_APP_CLUSTER_NAMES_H_

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/model/common/application.h"
#include "tools/guest/linux/kernel/environment.h"

namespace gossamer::guest {

inline constexpr char kClusterName[] = "valkey";

// Returns an IPv4 address in host byte order.
uint32_t IpOfText(const std::string& text);

class ClusterNames {
 public:
  // `world` outlives it, and its scheduler runs no task afterwards.
  explicit ClusterNames(const sim::ApplicationWorld& world) : world_(world) {}

  // The names are up to date at this moment, and follow with their delay from now on.
  void Start();

  std::vector<HostName> All() const;

 private:
  struct Change {
    Instant visible_at;
    std::vector<uint32_t> ips;
  };

  Instant now() const { return world_.streams->scheduler().now(); }
  uint32_t IpOf(const sim::NodeInfo& info) const;
  bool IsRunning(const sim::NodeInfo& info) const {
    return info.present && world_.streams->servers().node(info.index.value) != nullptr;
  }
  Duration Delay() const;
  // A group without Sentinels has only its primary behind the name.
  std::vector<uint32_t> RunningIps() const;
  void Watch();

  const sim::ApplicationWorld& world_;
  std::deque<Change> changes_;  // the first one is visible; empty without a delay
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_APP_CLUSTER_NAMES_H_
