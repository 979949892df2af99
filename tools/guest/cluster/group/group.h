// A Group is the Topology of a primary with replicas. With Sentinels it only watches. For a managed
// endpoint it is also the controller. SOURCE: tools/manual/simulator/sentinel.md.
//
// Thread safety: that of a Machine.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_GROUP_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_GROUP_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/guest/cluster/group/failover_log.h"
#include "tools/guest/cluster/group/members.h"
#include "tools/guest/cluster/group/watches.h"
#include "tools/guest/cluster/topology.h"

namespace gossamer::guest {

class Group final : public Topology, private Directory, private MemberWatch::Listener {
 public:
  // The arguments outlive it.
  Group(const sim::GuestWorld& world, const real::ConfigFile& config, sim::Scheduler* scheduler,
        Console* console);

  Duration StartDelay(uint32_t node) const override;
  Duration SettlingTime() const override;
  void StartFirst(const Launch& /*launch*/, const std::function<void()>& start) override {
    start();
  }
  std::vector<std::string> Configure(const Launch& launch) override;
  std::unique_ptr<NodeWatch> NewWatch(const Launch& launch) override;
  void Begin() override;
  void OnProcessChange() override;
  std::string Command(uint32_t node, std::vector<std::string> arguments,
                      std::vector<std::string>* refusals) override;
  const Directory* directory() const override { return this; }
  void EndMeasurement(sim::ProgramReport* report) override { log_.Finish(now(), report); }

 private:
  uint32_t primary() const override { return members_.named(); }
  std::shared_ptr<const sim::ClientMap> MapFrom(uint32_t node) const override;
  void OnMemberChange() override;
  void OnSentinelEvent(uint32_t node, const SentinelEvent& event) override;

  Instant now() const { return scheduler_.now(); }
  const sim::GroupSpec& spec() const { return members_.spec(); }
  void ConfigureServer(const Launch& launch);
  void ConfigureSentinel(const Launch& launch);
  void UpdateName();
  void UpdateMirror(uint32_t node);
  void Poll();
  void ControlEndpoint();
  // Promotes the server, and has the others follow it.
  void Promote(uint32_t node, std::vector<std::string>* refusals);
  // An empty address makes it a primary.
  void Follow(uint32_t node, const std::string& ip, std::vector<std::string>* refusals);

  const sim::GuestWorld& world_;
  const real::ConfigFile& config_;
  sim::Scheduler& scheduler_;
  Console& console_;
  Members members_;
  FailoverLog log_;
  bool begun_ = false;
  bool needs_login_ = false;
  std::optional<Instant> down_since_;
  // The addresses that an endpoint has had, with the times from which clients see them.
  std::deque<std::pair<Instant, std::string>> names_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_GROUP_H_
