// GuestClients are the clients of a workload on real programs. Each key of the plain ones is a list
// of its versions, so reading it after the run shows which writes have survived, and in which
// order. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_GUEST_CLIENTS_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_GUEST_CLIENTS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/common/verdict.h"
#include "sim/check/evidence/map_fetcher.h"
#include "sim/check/evidence/subscribers.h"
#include "sim/clients/clients.h"
#include "sim/clients/mixed_clients.h"
#include "sim/clients/request_pool.h"
#include "sim/model/common/client_side.h"
#include "sim/model/host/guests.h"
#include "tools/guest/cluster/compared_data.h"
#include "tools/guest/cluster/topology.h"

namespace gossamer::guest {

class GuestClients {
 public:
  // Begins at once. The world has a workload, and it and the streams outlive the clients.
  GuestClients(const sim::GuestWorld& world, sim::ByteStreams* streams,
               std::vector<uint32_t> beside, const Directory* directory);

  void Handle(const sim::TimedEvent& event) {
    if (!stopped_) clients_.Handle(event);
  }
  // The caller adds ClientSide::sample.
  sim::ClientSide client_side();
  // Returns the keys whose digests do not depend on a node's clock.
  const ComparedData& compared() const { return compared_; }
  // Judges what the subscribers have received.
  sim::InvariantVerdict JudgeMessages() const;
  // Returns a line for each command of the mixed clients, with its reply.
  std::string CommandLog() const;

 private:
  class Backend;

  // Returns the last map that the node has sent, and asks for a new one.
  std::shared_ptr<const sim::ClientMap> RecentMap(uint32_t node);
  void StartMixedClients();
  bool FieldsExpire(uint32_t tag) const;
  std::vector<ComparedData::Key> ComparedKeys() const;
  sim::ClientResult Stop();
  void Disconnect();

  const sim::GuestWorld& world_;
  const sim::WorkloadSpec& spec_;
  sim::ByteStreams& streams_;
  const Directory* const directory_;  // may be null
  sim::WorkloadHistory history_;
  sim::MapFetcher maps_;
  sim::RequestPool requests_;
  sim::Clients clients_;
  std::optional<sim::traffic::MixedClients> mixed_;
  std::optional<sim::traffic::Subscribers> subscribers_;  // with mixed_
  const ComparedData compared_{ComparedKeys(), spec_.mixed && spec_.mixed->functions};
  bool stopped_ = false;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_GUEST_CLIENTS_H_
