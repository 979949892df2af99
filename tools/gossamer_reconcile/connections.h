// Connections observes real nodes and sends them the commands of a step.
//
// It reads the variable TLS. Every call blocks, with timeouts. Thread safety:
// none. Errors: they are part of the observation.
#ifndef GOSSAMER_TOOLS_GOSSAMER_RECONCILE_CONNECTIONS_H_
#define GOSSAMER_TOOLS_GOSSAMER_RECONCILE_CONNECTIONS_H_

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/reconcile/reconcile.h"
#include "tools/os/net/tls_context.h"

namespace gossamer::reconcile {

class Connections {
 public:
  // The host names in `fixed_ips` are not looked up.
  explicit Connections(std::map<std::string, std::string> fixed_ips = {});
  ~Connections();
  Connections(const Connections&) = delete;
  Connections& operator=(const Connections&) = delete;

  // A new connection tries them in this order.
  void SetPasswords(std::vector<std::string> passwords) { passwords_ = std::move(passwords); }
  Observation Observe(const Wanted& wanted, const Memory& memory);
  absl::StatusOr<Node> ObserveOne(const Address& address);
  // Returns the first error, or an empty string. It sends no request after `deadline`.
  std::string Run(const std::vector<Command>& commands, const Observation& observed,
                  std::optional<Instant> deadline = std::nullopt);

 private:
  struct Link;

  void LoadCertificates();
  absl::Status Connect(const Address& address, Link* link) const;
  absl::StatusOr<Node> Query(const Address& address, bool for_job, Link* link) const;

  const std::map<std::string, std::string> fixed_ips_;
  std::vector<std::string> passwords_;
  absl::StatusOr<std::optional<net::TlsContext>> tls_;
  std::string tls_files_;  // the contents from which tls_ was loaded
  std::map<Address, std::unique_ptr<Link>> links_;
};

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_TOOLS_GOSSAMER_RECONCILE_CONNECTIONS_H_
