// A DataRequest is one attempt of a client's request to a node, and a DataReply is its outcome.
// Thread safety: values.
#ifndef GOSSAMER_SIM_CLIENTS_DATA_REQUEST_H_
#define GOSSAMER_SIM_CLIENTS_DATA_REQUEST_H_

#include <cstdint>
#include <string>

#include "core/base/time.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

// The kinds of this layer's events; sim/model/common/kinds.h has those below.
namespace workload_kind {
inline constexpr uint8_t kArrival = 48;   // the application issues a request
inline constexpr uint8_t kRequest = 49;   // index: an attempt on its way to its node
inline constexpr uint8_t kAnswer = 50;    // index: a try, whose answer arrives at the client
inline constexpr uint8_t kTimeout = 51;   // index: a request; data: the number of its try
inline constexpr uint8_t kRetry = 52;     // same fields as kTimeout
inline constexpr uint8_t kGiveUp = 53;    // index: a request; data: its number
inline constexpr uint8_t kAskMap = 54;    // index: a client, whose request for a map arrives
inline constexpr uint8_t kMap = 55;       // index: a client, which gets an answer or none
inline constexpr uint8_t kRefresh = 56;   // index: a client
inline constexpr uint8_t kDataTask = 57;  // for DataNodes
// These are kept for programs that name them.
inline constexpr uint8_t kStream = kDataTask;
inline constexpr uint8_t kUnheld = 58;
inline constexpr uint8_t kWaitOver = 59;
inline constexpr uint8_t kDiskJob = 60;
inline constexpr uint8_t kHalt = 61;
inline constexpr uint8_t kReconnect = 62;  // index: a client; data: the number of an offline queue
inline constexpr uint8_t kRejoin = 63;     // index: a client that has lost all nodes
}  // namespace workload_kind

enum class Answer : uint8_t {
  kOk,
  kMoved,
  kAsk,
  kTryAgain,
  kClusterDown,
  kLoading,     // LOADING and MASTERDOWN: it has no data to show yet
  kNoReplicas,  // NOREPLICAS: too few replicas for a write
  kRefused,     // no process listens
  kClosed,      // the process ended meanwhile
  kError,       // any other error
};

struct DataRequest {
  uint32_t number = 0;  // the attempt's number
  uint32_t key = 0;
  uint32_t version = 0;  // what a write writes
  bool write = false;
  bool asking = false;
  bool readonly = false;
};

struct DataReply {
  Answer answer = Answer::kOk;
  uint32_t node = kNoServer;    // of kMoved and kAsk: an address (Servers::AddressOf)
  uint32_t version = 0;         // what a read found; 0: nothing
  int64_t replicas = 0;         // the number of replicas that WAIT returned
  std::string error_code = {};  // of kError: "OOM"
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_DATA_REQUEST_H_
