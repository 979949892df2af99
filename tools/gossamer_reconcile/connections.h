// Connections observes real nodes and sends them the commands of a step.
//
// It reads the variables REDISCLI_AUTH and TLS. Every call blocks, with timeouts. Thread safety:
// none. Errors: they are part of the observation.
#ifndef GOSSAMER_TOOLS_GOSSAMER_RECONCILE_CONNECTIONS_H_
#define GOSSAMER_TOOLS_GOSSAMER_RECONCILE_CONNECTIONS_H_

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/reconcile/reconcile.h"
#include "tools/net/tls_context.h"

namespace gossamer::reconcile {

class Connections {
 public:
  // The host names in `fixed_ips` are not looked up.
  explicit Connections(std::map<std::string, std::string> fixed_ips = {});
  ~Connections();
  Connections(const Connections&) = delete;
  Connections& operator=(const Connections&) = delete;

  Observation Observe(const Wanted& wanted, const Memory& memory);
  absl::StatusOr<Node> ObserveOne(const Address& address);
  // Says whether the last observation of the node ran into a timeout, rather than a refusal.
  bool TimedOut(const Address& address) const;
  // Returns the first error, or an empty string. It sends no request after `deadline`.
  std::string Run(const std::vector<Command>& commands,
                  std::optional<Instant> deadline = std::nullopt);

 private:
  struct Link;

  void LoadCertificates();
  absl::Status Connect(const Address& address, Link* link) const;
  absl::StatusOr<Node> Query(const Address& address, bool with_migrations, Link* link) const;

  const std::map<std::string, std::string> fixed_ips_;
  const std::string password_;
  absl::StatusOr<std::optional<net::TlsContext>> tls_;
  std::string tls_files_;  // the contents from which tls_ was loaded
  std::map<Address, std::unique_ptr<Link>> links_;
};

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_TOOLS_GOSSAMER_RECONCILE_CONNECTIONS_H_
