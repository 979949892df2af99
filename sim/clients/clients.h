// Clients are the processes of an application, each with a client library and its map of the
// cluster.
//
// The application issues requests at a steady rate, regardless of earlier ones (open loop). A
// request goes to the node that the client's map names; answers, lost connections and silence lead
// to redirections, further tries and a fresh map as the ClientPolicy says, and in the end to an
// answer or an error that the application sees. Clients know addresses, not nodes, and learn new
// ones only from maps and redirections. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_CLIENTS_H_
#define GOSSAMER_SIM_CLIENTS_CLIENTS_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <vector>

#include "absl/container/btree_set.h"
#include "core/base/rng.h"
#include "core/slots/slot_set.h"
#include "sim/clients/client_backend.h"
#include "sim/clients/client_map.h"
#include "sim/clients/client_network.h"
#include "sim/clients/client_result.h"
#include "sim/clients/data_request.h"
#include "sim/clients/map_refresher.h"
#include "sim/clients/routing_table.h"
#include "sim/clients/write_history.h"
#include "sim/engine/event_queue.h"
#include "sim/node/servers.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class DataNodes;

class Clients {
 public:
  // `beside`: the nodes on whose machines clients run; empty: they have machines of their own. All
  // pointers outlive it.
  Clients(const WorkloadSpec& spec, uint64_t seed, std::vector<uint32_t> beside,
          std::shared_ptr<ClientBackend> backend, EventQueue* queue, WriteHistory* history);

  // An answer of a node arrives.
  void OnAnswered(uint32_t node, const DataRequest& request, const DataReply& reply);
  // Carries out an event of the clients' kinds.
  void Handle(const TimedEvent& event);
  // Returns the clients' results, except for the analysis of lost writes. May be called only once.
  ClientResult Finish();
  // A read that missed the write `missed`, which may itself have been lost.
  struct StaleRead {
    uint32_t missed = 0;
    Duration age;
  };
  const std::vector<StaleRead>& stale_reads() const { return stale_reads_; }

 private:
  // A reference to a waiting request. It is stale once `current` differs from the request's.
  struct Ticket {
    uint32_t row = 0;
    uint32_t current = 0;
    uint32_t failures = 0;  // OfflineQueue::failures when the request was queued
  };
  // The requests that wait until the client has reconnected to an address.
  struct OfflineQueue {
    uint32_t number = 0;
    uint32_t failures = 0;  // failed reconnects
    Instant dials_until = kNever;
    std::deque<Ticket> tickets;
  };
  // The connections to an address (ClientPolicy::pool_size).
  struct Pool {
    int64_t in_use = 0;
    std::deque<Ticket> tickets;  // the requests that wait for one
  };
  // The steps by which a client that has lost all nodes rejoins (ClientPolicy::queue_while_down).
  enum class Status : uint8_t { kReady, kDelay, kAwaitsMap, kReadyCheck };
  struct Client {
    explicit Client(const WorkloadSpec* spec) : routes(spec) {}

    RoutingTable routes;
    int64_t moved_since = 0;         // MOVED replies since the last map
    absl::btree_set<uint32_t> used;  // addresses that may have requests, for OnRemovedNode
    // By address: when the kernel gives up, or gave up, the connection that does not answer.
    std::map<uint32_t, Instant> disconnected_at;
    std::map<uint32_t, OfflineQueue> offline;  // by address
    std::vector<Ticket> awaiting_map;
    std::map<uint32_t, Pool> pools;  // by address
    Status status = Status::kReady;
    std::vector<Ticket> awaiting_ready;
  };
  // An application request. Rows are reused; `number` identifies the request that occupies one.
  struct Request {
    uint32_t number = 0;  // 0: the row is free
    uint32_t client = 0;
    uint32_t key = 0;
    uint32_t expected = 0;  // for a read: the newest acknowledged write when it began
    uint32_t current = 0;   // the current attempt
    uint32_t redirections = 0;
    uint32_t errors = 0;
    uint32_t first_address = kNoServer;
    uint32_t address = kNoServer;  // of the latest try
    ClientError error = ClientError::kOther;
    bool write = false;
    bool pending = false;         // it waits for `address`, and not for a retry
    bool refresh_is_due = false;  // between the retry delay and the retry
    Instant began;
    bool asking = false;     // of the latest try
    bool connected = false;  // that try is under way, on a connection to `address`
  };
  // An attempt in flight. Its row is freed when the reply has arrived or no longer can.
  struct Try {
    static constexpr uint32_t kReadyCheck = UINT32_MAX;

    uint32_t request = 0;  // a row, or kReadyCheck
    uint32_t number = 0;   // of the request
    uint32_t client = 0;
    uint32_t address = 0;
    uint32_t node = kNoServer;  // the node that it reached
    Instant dials_until = kNever;
    DataRequest sent;
    DataReply reply;
  };

  void Add(Instant at, uint8_t kind, uint32_t index, uint64_t data = 0);
  // Says whether `current` is still the current attempt of the request in that row.
  bool Counts(uint32_t row, uint64_t current) const;

  void Arrive(uint64_t number);
  void Connect();
  void Succeed(uint32_t row, const Try& by);
  void Fail(uint32_t row, ClientError why, std::string_view error_code = {});
  FailurePeriods& FailuresLike(const Request& request) {
    return request.write ? result_.failed_writes : result_.failed_reads;
  }
  void End(uint32_t row, bool failed);
  // A server that accepts one client's write no longer refuses those of the others.
  void NoteAcceptedWrite(const Request& request);
  // Enters a write that has failed or hangs into the history.
  void NoteFailedWrite(const Request& request);
  void NoteEndOfHang(Instant began);

  uint32_t Choose(const Request& request);
  uint32_t ChooseForRetry(const Request& request);
  void Send(uint32_t row, uint32_t address, bool asking = false);
  // Begins the attempt of a request that has its connection.
  void Transmit(uint32_t row);
  uint32_t NewTry(uint32_t client, uint32_t address);
  void RequestArrives(const TimedEvent& event);
  void AnswerArrives(uint32_t index);
  // Moves the event to a later retransmission, but not past `latest`.
  void SendAgain(const TimedEvent& event, Instant latest = kNever);
  void FreeTry(uint32_t index);

  void Follow(uint32_t row, const DataReply& reply);
  void OnClusterDown(uint32_t row, bool refresh);
  void OnTimeout(uint32_t row);
  void OnConnectionError(uint32_t row);
  void TryAgain(uint32_t row, ClientError why, Duration delay, bool refresh);
  void Retry(uint32_t row);

  // Returns whether a refresh is under way.
  bool WantMap(uint32_t client, const MapRefresher::Trigger& trigger);
  bool WantMapAfterError(const Request& request);
  void MapArrives(uint32_t client, std::shared_ptr<const ClientMap> map);

  // These are in client_connections.cc.
  void OnSilence(const TimedEvent& event, bool vacant);
  void OnDisconnected(uint32_t client, uint32_t address);
  // Says whether requests go elsewhere until the client has reconnected to the address.
  bool Avoids(const Client& client, uint32_t address) const;
  // Returns a random node that the client is connected to. If there is none, it returns `otherwise`
  // and lets the client dial all addresses again.
  uint32_t AnyConnected(uint32_t client, uint32_t otherwise);
  void Enqueue(uint32_t row);
  void ScheduleReconnect(uint32_t client, uint32_t address, Duration after);
  void Reconnect(const TimedEvent& event);
  void OnReconnectFailed(uint32_t client, uint32_t address);
  void CloseRemoved(uint32_t client);
  void AcquireConnection(uint32_t row);
  // Does nothing if the request holds no connection.
  void ReleaseConnection(uint32_t row);
  void UpdateStatus(uint32_t client, bool got_map);
  void ScheduleRejoin(uint32_t client);
  void Rejoin(uint32_t client);
  void SendReadyCheck(uint32_t client);
  void OnReadyCheck(uint32_t client, Answer answer);

  const WorkloadSpec& spec_;
  const std::shared_ptr<ClientBackend> backend_;
  EventQueue& queue_;
  WriteHistory& history_;
  Rng rng_;
  ClientNetwork network_;
  MapRefresher refresher_;
  std::vector<Client> clients_;
  std::vector<Request> requests_;
  std::vector<uint32_t> free_requests_;
  std::vector<Try> tries_;
  std::vector<uint32_t> free_tries_;
  uint32_t numbers_ = 0;
  bool formed_ = false;  // the cluster was ok once
  std::vector<StaleRead> stale_reads_;
  // By address: the clients whose last write there failed because the server accepted no writes.
  std::map<uint32_t, std::set<uint32_t>> refused_clients_;
  ClientResult result_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_CLIENTS_H_
