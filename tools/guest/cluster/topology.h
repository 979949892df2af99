// A Topology is what differs between a cluster and a group of guests: how the processes start, how
// they are watched, and what an operator's action means. Thread safety: that of a Machine.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_TOPOLOGY_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_TOPOLOGY_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "sim/clients/client_map.h"
#include "sim/model/common/client_side.h"
#include "sim/model/host/guests.h"
#include "tools/guest/cluster/node_watch.h"
#include "tools/guest/cluster/start_files.h"

namespace gossamer::guest {

// Tells the clients of a group where its primary is.
class Directory {
 public:
  // Returns the node that most clients are directed to, which may be down.
  virtual uint32_t primary() const = 0;
  // Returns what a client learns by asking this node. The map is blank if it cannot tell.
  virtual std::shared_ptr<const sim::ClientMap> MapFrom(uint32_t node) const = 0;

 protected:
  ~Directory() = default;
};

class Topology {
 public:
  // What a topology can do with the processes.
  class Console {
   public:
    // Sends an operator's command from the node's own machine, as soon as the process listens.
    virtual void Send(uint32_t node, const std::vector<std::string>& arguments,
                      std::vector<std::string>* refusals,
                      const std::function<void()>& on_reply) = 0;
    // Runs the task then, unless the node's process has ended.
    virtual void WhileRunning(uint32_t node, Instant at, sim::Scheduler::Task task) = 0;

   protected:
    ~Console() = default;
  };

  // A process that is about to start.
  struct Launch {
    uint32_t node = 0;
    const Binary* binary = nullptr;
    const Directives* directives = nullptr;
    Machine* machine = nullptr;
  };

  virtual ~Topology() = default;

  // These return how much later than others the node starts in the warm-up, and what that adds.
  virtual Duration StartDelay(uint32_t /*node*/) const { return {}; }
  virtual Duration SettlingTime() const { return {}; }
  // Writes the files of a node's first start, and calls `start`.
  virtual void StartFirst(const Launch& launch, const std::function<void()>& start) = 0;
  // Writes the configuration file. Returns the program's arguments.
  virtual std::vector<std::string> Configure(const Launch& launch) = 0;
  virtual std::unique_ptr<NodeWatch> NewWatch(const Launch& launch) = 0;
  // Observers are watching now.
  virtual void Begin() {}
  // A process has ended, was paused or has resumed.
  virtual void OnProcessChange() {}

  // See sim::Guests::Command.
  virtual std::string Command(uint32_t node, std::vector<std::string> arguments,
                              std::vector<std::string>* refusals) = 0;
  // Returns null if clients get their maps from the nodes themselves.
  virtual const Directory* directory() const { return nullptr; }
  // The measured run ends now.
  virtual void EndMeasurement(sim::ProgramReport* /*report*/) {}
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_TOPOLOGY_H_
