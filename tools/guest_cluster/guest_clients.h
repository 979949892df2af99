// GuestClients are the plain clients of a workload on real programs. Each key is a list of its
// versions, so reading it after the run shows which writes have survived, and in which order.
// Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_GUEST_CLIENTS_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_GUEST_CLIENTS_H_

#include <cstdint>
#include <map>
#include <vector>

#include "sim/clients/clients.h"
#include "sim/clients/request_pool.h"
#include "sim/model/host/guests.h"

namespace gossamer::guest {

class GuestClients {
 public:
  // Begins at once. The world has a workload, and it and the streams outlive the clients.
  GuestClients(const sim::GuestWorld& world, sim::ByteStreams* streams,
               std::vector<uint32_t> beside);

  void Handle(const sim::TimedEvent& event) { clients_.Handle(event); }
  // Lets the programs run on until the keys are read, and judges the history.
  sim::ClientResult Finish(const sim::HazardLog& hazards);

 private:
  class Backend;

  // What the cluster serves at the end.
  struct FinalKey {
    uint32_t node = sim::kNoServer;  // if it is not served
    std::vector<uint32_t> versions;
  };

  uint32_t OwnerOf(uint32_t key) const;
  void Read(uint32_t key, uint32_t node, bool asking, int redirections);
  void LinkVersions();

  const sim::GuestWorld& world_;
  const sim::WorkloadSpec& spec_;
  sim::ByteStreams& streams_;
  sim::WriteHistory history_;
  sim::RequestPool requests_;
  sim::Clients clients_;
  bool finished_ = false;
  std::map<uint32_t, FinalKey> final_keys_;
  std::map<uint32_t, sim::RespClient> readers_;  // by node
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_GUEST_CLIENTS_H_
