// A SyncLink carries requests of synchronous replication to one node's client port, one at a time,
// and brings the answers back. It reconnects by itself. SOURCE: core/sync/README.md, "Messages".
// Thread safety: the data lock is held. It may be destroyed only within DataNode::Poll.
#ifndef GOSSAMER_CORE_NODE_SYNC_SYNC_LINK_H_
#define GOSSAMER_CORE_NODE_SYNC_SYNC_LINK_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/time.h"
#include "core/config/server_config.h"
#include "core/node/environment/environment.h"
#include "core/sync/state/message.h"
#include "core/sync/state/view.h"

namespace gossamer::server {

class SyncLink final : private OutboundLink::Owner {
 public:
  // All of them outlive the link. `now` is the time of the turn.
  SyncLink(const ServerConfig& config, const Instant* now, const Environment& env);

  // Connects if that is due, and gives up a connection on which an answer is overdue.
  void Maintain(const sync_replication::NodeView& node);
  bool established() const { return link_->established(); }
  bool ready() const { return established() && !asking_; }
  // REQUIRES: ready().
  void Send(const sync_replication::Request& request);

  // Returns the answer to the last request once it has come. A lost connection brings none.
  std::optional<sync_replication::Answer> TakeAnswer();
  // Returns the last failure of a connection since the previous call, if any.
  std::optional<sync_replication::Failure> TakeFailure() { return std::exchange(failure_, {}); }
  // Why the last request has failed, for an operator; empty if it has not.
  const std::string& problem() const { return problem_; }

 private:
  void OnConnected() override;
  void OnBytes(std::string_view bytes) override;
  void OnWritable() override { Write(""); }
  void OnLost(const std::string& why) override;

  void Write(std::string_view bytes);
  void OnLine(std::string_view line);
  // Closes the link because of something that an operator may have to fix.
  void Refuse(const std::string& why);

  const ServerConfig& config_;
  const Instant& now_;
  Log& log_;
  const std::unique_ptr<OutboundLink> link_;
  std::string node_;
  std::string host_;
  uint16_t port_ = 0;
  std::string out_;
  std::string in_;
  bool authenticating_ = false;
  bool asking_ = false;
  Instant waiting_since_;  // for the connection or the answer
  Instant next_attempt_;
  Duration pause_;  // the reconnect backoff after the next attempt
  std::optional<sync_replication::Failure> failure_;
  std::string logged_problem_;
  std::string problem_;
  std::optional<sync_replication::Answer> answer_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_SYNC_SYNC_LINK_H_
