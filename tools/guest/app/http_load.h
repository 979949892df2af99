// An HttpLoad sends a steady stream of HTTP requests to one copy of an application, and logs how
// they end.
//
// It begins once the program listens, and does not wait for responses. Like a proxy, it reuses idle
// connections, opens another if there is none, and closes one whose request has timed out. Thread
// safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_APP_HTTP_LOAD_H_
#define GOSSAMER_TOOLS_GUEST_APP_HTTP_LOAD_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/check/app/http_response_parser.h"
#include "sim/check/app/process_log.h"
#include "sim/node/byte_streams.h"
#include "sim/node/scheduler.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::guest {

class HttpLoad {
 public:
  // Returns an open connection to the program, or null if it does not listen.
  using Connect = std::function<sim::SocketPtr()>;

  // All arguments outlive it, and the scheduler runs no task afterwards.
  HttpLoad(const sim::HttpSpec& spec, sim::Scheduler* scheduler, Connect connect,
           sim::app::HttpLog* log);

  void Start();
  // Completes the log, in which requests without a response stay pending. Their connections are
  // closed once the program has answered, so that it can shut down without an error.
  void Stop();

 private:
  using Result = sim::app::HttpRequest::Result;

  struct Connection final : sim::Socket::Owner {
    Connection(HttpLoad* the_load, uint64_t the_id, sim::SocketPtr the_socket);
    void OnSocketEvent() override;

    HttpLoad& load;
    const uint64_t id;
    const sim::SocketPtr socket;
    std::optional<size_t> request;  // an index into the log; empty while it is idle
    sim::app::HttpResponseParser parser;
    bool is_reused = false;
    bool has_input = false;
  };

  Instant now() const { return scheduler_.now(); }
  void OnTick();
  std::string RequestText(size_t request) const;
  // These return null if there is none.
  Connection* TakeIdle();
  Connection* Open();
  // A null connection stands for a refusal.
  void Send(size_t request, Connection* connection);
  void Receive(uint64_t id);
  void OnTimeout(uint64_t id, size_t request);
  void Conclude(size_t request, Result result, uint16_t status = 0);

  const sim::HttpSpec& spec_;
  sim::Scheduler& scheduler_;
  const Connect connect_;
  sim::app::HttpLog& log_;
  std::map<uint64_t, std::unique_ptr<Connection>> connections_;
  std::vector<uint64_t> idle_;  // some may be closed
  uint64_t last_id_ = 0;
  Instant started_;
  int64_t ticks_ = 0;
  bool stopped_ = false;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_APP_HTTP_LOAD_H_
