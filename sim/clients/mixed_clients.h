// MixedClients send the pipelines of a CommandMix over RESP, and enter each command and its reply
// into the History.
//
// A client has one pipeline in flight. It follows MOVED and ASK, reads the slot map again after an
// error, and closes a connection that does not answer in time. Now and then it tries a former owner
// of the slot. It never repeats a command that may have run. Clients reach every machine. Thread
// safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_MIXED_CLIENTS_H_
#define GOSSAMER_SIM_CLIENTS_MIXED_CLIENTS_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "sim/clients/client_map.h"
#include "sim/clients/traffic/command_mix.h"
#include "sim/clients/traffic/history.h"
#include "sim/node/byte_streams.h"
#include "sim/node/resp_client.h"

namespace gossamer::sim::traffic {

class MixedClients {
 public:
  struct Listener {
    std::function<void(const Operation&)> on_reply;
    // A node has sent bytes that are no reply to a command.
    std::function<void(uint32_t node, const std::string& error)> on_protocol_error;
  };

  // Returns the slot map of a node, or null.
  using MapSource = std::function<std::shared_ptr<const ClientMap>(uint32_t node)>;

  // Begins at once. The pointers outlive it, and it lives until the run ends. REQUIRES: spec.mixed
  // is set.
  MixedClients(const WorkloadSpec& spec, uint64_t seed, ByteStreams* streams, MapSource map_source,
               History* history, Listener listener);
  MixedClients(const MixedClients&) = delete;
  MixedClients& operator=(const MixedClients&) = delete;

  // Adds what only the checks from outside can follow: scripts, fences, and the other roles. The
  // history has a command from a script as if it were sent directly, although a script does not
  // block.
  void AddTrafficForPrograms();
  void KeepFields(uint32_t tag) { mix_.KeepFields(tag); }
  // No further pipeline begins.
  void Stop() { stopped_ = true; }
  // Closes all connections. REQUIRES: it has been stopped.
  void Disconnect();

 private:
  struct Connection {
    uint32_t number = 0;  // in the history
    uint32_t address = 0;
    std::unique_ptr<RespClient> resp;
  };
  struct Client {
    Role role = Role::kWorker;
    Duration mean_pause;
    Duration timeout;
    std::shared_ptr<const ClientMap> map;
    std::map<uint32_t, uint32_t> moved;  // by tag: the address from a MOVED
    // By address, READONLY and database.
    std::map<std::tuple<uint32_t, bool, int64_t>, Connection> connections;
    Pipeline pipeline;
    uint32_t address = 0;                               // where the pipeline was sent
    std::vector<std::pair<uint32_t, Arguments>> asked;  // commands that got ASK, with its address
    size_t unanswered = 0;
    Instant deadline;
    bool failed = false;
  };

  void AddClient(Role role, Duration mean_pause, Duration timeout);
  void Begin(Client* client);
  // Returns kNoServer if the client knows of none.
  uint32_t AddressFor(Client* client);
  Connection* Connect(Client* client, uint32_t address);
  // Returns an EVAL or FCALL that calls the command, or nothing if it is sent as it is.
  Arguments DrawScript(const Arguments& command);
  void Send(Client* client, Connection* connection, Arguments arguments);
  void SendScan(Client* client, Connection* connection, const std::string& cursor);
  void OnReply(Client* client, Connection* connection, Operation* operation);
  void OnTimeout(Client* client);
  // Goes on when all commands have been answered, or given up.
  void Continue(Client* client);

  const MixedSpec spec_;
  const MapSource map_source_;
  ByteStreams& streams_;
  Scheduler& scheduler_;
  History& history_;
  const Listener listener_;
  Rng rng_;
  CommandMix mix_;
  const int64_t scan_count_;
  std::deque<Client> clients_;
  std::map<uint32_t, std::vector<uint32_t>> owners_;  // by tag: every owner a client has seen
  bool for_programs_ = false;
  bool stopped_ = false;
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CLIENTS_MIXED_CLIENTS_H_
