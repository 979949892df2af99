// ConfStore saves the nodes' nodes.conf to their simulated disks and reads it back after a restart.
// It also holds back each message that must not leave before a save is done.
//
// Thread safety: one thread at a time; each lane has its own. Errors: a save to a full disk fails,
// and the messages that waited for it are dropped.
#ifndef GOSSAMER_SIM_MODEL_HOST_CONF_STORE_H_
#define GOSSAMER_SIM_MODEL_HOST_CONF_STORE_H_

#include <cstdint>
#include <optional>
#include <span>

#include "core/cluster/text/nodes_conf.h"
#include "sim/model/host/host.h"
#include "sim/model/network/network.h"

namespace gossamer::sim {

// Returns the nodes.conf that the host's disk has now, if any.
std::optional<NodesConf> StoredConf(const Host& host, Instant now);

class ConfStore {
 public:
  ConfStore(const RunContext& run, std::span<Host> hosts) : run_(run), hosts_(hosts) {}
  // To be called once, before anything runs.
  void Connect(Network* network) { network_ = network; }

  // ---- The file ----

  // Starts a save. It ends with an event of kind::kPersisted.
  void Save(uint32_t node, const Persist& persist);
  // Handles that event. Returns the input that reports the result, or nothing for a stale event.
  std::optional<HostInput> FinishSave(const TimedEvent& event);
  // Makes the node's present state durable at once. REQUIRES: the process runs.
  void SaveNow(uint32_t node);
  // Stands in for the wait of SETSLOT NODE until the import of `slot` is saved, where commands take
  // no time. Returns false if that save would fail or be overdue. REQUIRES: the process runs.
  bool SaveImportNow(uint32_t node, Slot slot);
  // No fsync ends before `until`, nor before the time of an earlier call.
  void Stall(uint32_t node, Instant until);
  // Gives the file the contents that Host::file_changes has for it, if any. Returns false if it is
  // deleted or empty then. REQUIRES: no process runs.
  bool ApplyFileChange(uint32_t node);
  // Prepares the disk for a new process. Returns the file, if `with_disk` and there is one.
  std::optional<NodesConf> Reopen(uint32_t node, bool with_disk);

  // ---- Messages ----

  // Says whether the message has to wait for a save.
  bool MustHold(uint32_t node, const Send& send) const {
    return send.after > hosts_[node].released;
  }
  // Sends the message at `leave`, or takes it until its save is done.
  void SendOrHold(uint32_t node, Send* send, Instant leave);
  // Sends the messages that waited for saves up to `ticket`, or drops them unless `ok`.
  void ReleaseHeld(uint32_t node, bool ok, Ticket ticket);
  // Observers are notified of these messages, together with what the sender's disk holds.
  static bool IsAboutVotes(const Message& message) {
    return message.type == MessageType::kAuthRequest || message.type == MessageType::kAuthAck;
  }

 private:
  Instant now() const { return run_.queue->now(); }
  void Write(uint32_t node, const Disk::Write& write, Instant from);
  void SendNow(uint32_t node, LinkId link, const MessageRef& message, Instant leave);

  RunContext run_;
  std::span<Host> hosts_;
  Network* network_ = nullptr;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_CONF_STORE_H_
