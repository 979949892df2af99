#include "tools/gossamer_server/bus/bus_links.h"

#include <algorithm>
#include <string>
#include <utility>

#include "asio/post.hpp"
#include "tools/gossamer_server/net/sockets.h"
#include "tools/os/server_clock.h"

namespace gossamer::server {

using asio::ip::tcp;

BusLinks::BusLinks(const HostConfig& config, Log* log, asio::io_context* io, Events events)
    : config_(config), log_(*log), io_(*io), events_(std::move(events)) {
  link_events_.up = events_.up;
  link_events_.bytes = events_.bytes;
  link_events_.down = [this](BusLink& link, LinkError error) {
    const LinkId id = link.id();
    Drop(link);
    events_.down(id, error);
  };
  link_events_.drained = [this](BusLink& link) { NoteQueue(link); };
}

absl::Status BusLinks::Listen() {
  absl::Status listening =
      ListenOn(config_, config_.actual_bus_port(), "the cluster bus", &io_, &acceptors_);
  if (!listening.ok()) return listening;
  for (tcp::acceptor& acceptor : acceptors_) {
    AcceptAll(&acceptor, [this] { return !stopped_; }, std::bind_front(&BusLinks::Accept, this));
  }
  return listening;
}

void BusLinks::Stop() {
  stopped_ = true;
  acceptors_.clear();
  for (const auto& [id, link] : links_) link->Close();
}

std::shared_ptr<BusLink> BusLinks::Find(LinkId id) const {
  const auto found = links_.find(id.value);
  return found == links_.end() ? nullptr : found->second;
}

// ---- Opening and closing ----

void BusLinks::Open(LinkId id, const Endpoint& to) {
  auto link = std::make_shared<BusLink>(&io_, id, &link_events_, config_, &log_);
  links_[id.value] = link;
  tcp::endpoint endpoint;
  if (EndpointFrom(to.ip, to.cport, &endpoint)) return link->Connect(endpoint);
  // Some nodes announce a host name in place of an IP address.
  if (!to.ip.empty()) return link->Connect(std::string(to.ip.view()), to.cport, &names_);
  asio::post(io_, [this, link] {
    if (!link->closed()) link_events_.down(*link, LinkError::kUnreachable);
  });
}

void BusLinks::Accept(tcp::socket socket) {
  if (inbound_ >= kMaxInboundLinks && !MakeRoom()) return;
  const LinkId id = inbound_ids_.Take();
  ++inbound_;
  if (unknown_.size() >= 2 * kMaxInboundLinks) {
    std::erase_if(unknown_, [this](LinkId old) { return !IsUnknown(old); });
  }
  unknown_.push_back(id);
  auto link = std::make_shared<BusLink>(&io_, id, &link_events_, config_, &log_);
  links_[id.value] = link;
  link->Adopt(std::move(socket));
}

// Resets the oldest inbound link whose peer is not known yet. Returns false when there is none.
bool BusLinks::MakeRoom() {
  while (!unknown_.empty()) {
    const LinkId id = unknown_.front();
    unknown_.pop_front();
    if (!IsUnknown(id)) continue;
    Reset(id);
    return true;
  }
  return false;
}

void BusLinks::Close(LinkId id) {
  if (const auto link = Find(id)) {
    link->Flush();
    Drop(*link);
  }
}

void BusLinks::Reset(LinkId id) {
  const auto link = Find(id);
  if (link == nullptr) return;
  Drop(*link);
  asio::post(io_, [this, id] {
    if (!stopped_) events_.down(id, LinkError::kReset);
  });
}

void BusLinks::Drop(BusLink& link) {
  const LinkId id = link.id();
  link.Close();
  CountInput(link);
  over_limit_.erase(id.value);
  if (links_.erase(id.value) != 0 && id.inbound()) {
    inbound_ids_.Give(id);
    --inbound_;
  }
}

// ---- Buffers ----

void BusLinks::NoteOutput(BusLink& link) {
  unflushed_.push_back(link.id());
  NoteQueue(link);
  if (link.queued() <= kMaxOutputBytes) return;
  log_.Warning("closing a cluster bus link: the peer is not reading and the output buffer is full");
  Reset(link.id());
}

void BusLinks::Flush() {
  for (const LinkId id : std::exchange(unflushed_, {})) {
    if (const auto link = Find(id)) link->Flush();
  }
}

void BusLinks::NoteInput(BusLink& link) {
  CountInput(link);
  if (link.closed() || input_bytes_ <= kMaxInputBytes || link.input_bytes <= kSmallInput) return;
  log_.Warning("closing a cluster bus link: the peer sent an oversized message");
  Reset(link.id());
}

void BusLinks::CountInput(BusLink& link) {
  const size_t now_held = link.closed() ? 0 : link.reader().buffered();
  input_bytes_ += now_held - link.input_bytes;
  link.input_bytes = now_held;
}

void BusLinks::NoteConfig() {
  for (const auto& [id, link] : links_) NoteQueue(*link);
}

void BusLinks::NoteQueue(BusLink& link) {
  const LinkId id = link.id();
  const uint64_t bytes = link.queued();
  const uint64_t limit = config_.cluster.link_sendbuf_limit_bytes;
  const bool over = limit != 0 && bytes > limit;
  const bool changed =
      over ? over_limit_.insert(id.value).second : over_limit_.erase(id.value) != 0;
  if (!changed) return;
  asio::post(io_, [this, id, bytes] {
    if (!stopped_ && Find(id) != nullptr) events_.queue(id, bytes);
  });
}

bool BusLinks::congested() const {
  const Instant now = MonotonicNow();
  return std::ranges::any_of(links_,
                             [now](const auto& link) { return link.second->IsCongested(now); });
}

BusFacts BusLinks::facts() const {
  BusFacts facts;
  facts.links = links_.size();
  facts.link_bytes = input_bytes_;
  for (const auto& [id, link] : links_) facts.link_bytes += link->allocated();
  return facts;
}

}  // namespace gossamer::server
