// BusLinks are all connections of the cluster bus: it accepts, opens and closes them, and bounds
// what peers can make this process hold.
//
// A frame is bounded by the codec's limit and all unfinished ones by kMaxInputBytes, a link's
// output by kMaxOutputBytes, and inbound links by kMaxInboundLinks, of which those that have not
// identified themselves give way to new ones. Thread safety: the thread that runs the io_context.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_BUS_LINKS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_BUS_LINKS_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "absl/status/status.h"
#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "core/node/environment/log.h"
#include "core/node/environment/member_port.h"
#include "tools/gossamer_server/bus/bus_link.h"
#include "tools/gossamer_server/bus/inbound_ids.h"
#include "tools/gossamer_server/net/host_config.h"
#include "tools/gossamer_server/net/host_names.h"

namespace gossamer::server {

class BusLinks {
 public:
  static constexpr size_t kMaxOutputBytes = size_t{256} << 20;
  static constexpr size_t kMaxInboundLinks = 20000;
  // All links together hold so many bytes of unfinished frames at most. A link that exceeds it with
  // more than kSmallInput of its own is closed.
  static constexpr size_t kMaxInputBytes = size_t{512} << 20;
  static constexpr size_t kSmallInput = size_t{64} << 10;

  // Only is_identified may be called synchronously from the owner's calls into BusLinks.
  struct Events {
    std::function<void(BusLink&)> up;
    std::function<void(BusLink&, ByteSpan)> bytes;
    std::function<void(LinkId, LinkError)> down;
    // The output has passed cluster-link-sendbuf-limit, up or down.
    std::function<void(LinkId, uint64_t queued_bytes)> queue;
    std::function<bool(LinkId)> is_identified;
  };

  // All of them outlive this.
  BusLinks(const HostConfig& config, Log* log, asio::io_context* io, Events events);
  BusLinks(const BusLinks&) = delete;
  BusLinks& operator=(const BusLinks&) = delete;

  absl::Status Listen();
  // Closes everything. No event follows.
  void Stop();

  // Returns null for a link that is closed.
  std::shared_ptr<BusLink> Find(LinkId id) const;
  // Without an address the link fails.
  void Open(LinkId id, const Endpoint& to);
  // Writes what it can, and closes the link without an event.
  void Close(LinkId id);
  // Closes the link and reports that later.
  void Reset(LinkId id);
  // To be called after bytes were appended to the link's output. Flush writes them.
  void NoteOutput(BusLink& link);
  void Flush();
  // To be called after the link's reader was given bytes.
  void NoteInput(BusLink& link);
  // The limit of the output may have changed.
  void NoteConfig();

  // Says that further messages should wait for a link; see BusLink::IsCongested.
  bool congested() const;
  BusFacts facts() const;

 private:
  void Drop(BusLink& link);
  void CountInput(BusLink& link);
  void NoteQueue(BusLink& link);
  void Accept(asio::ip::tcp::socket socket);
  bool IsUnknown(LinkId id) const { return Find(id) != nullptr && !events_.is_identified(id); }
  bool MakeRoom();

  const HostConfig& config_;
  Log& log_;
  asio::io_context& io_;
  const Events events_;
  BusLink::Events link_events_;
  HostNames names_{&io_};
  std::deque<asio::ip::tcp::acceptor> acceptors_;
  std::unordered_map<uint32_t, std::shared_ptr<BusLink>> links_;
  std::unordered_set<uint32_t> over_limit_;
  std::vector<LinkId> unflushed_;
  InboundIds inbound_ids_;
  size_t inbound_ = 0;
  std::deque<LinkId> unknown_;  // inbound links by age, until they were seen to be identified
  size_t input_bytes_ = 0;
  bool stopped_ = false;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_BUS_LINKS_H_
