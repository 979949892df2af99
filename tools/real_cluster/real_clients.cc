#include "tools/real_cluster/real_clients.h"

#include <sys/resource.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "core/slots/key_slot.h"
#include "sim/clients/key_values.h"
#include "sim/clients/request_pool.h"
#include "tools/guest/server/clocks.h"
#include "tools/os/net/loopback_client.h"

namespace gossamer::real {
namespace {

// Each client has connections of its own to each node.
void RaiseFileLimit() {
  rlimit limit = {};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
}

// Reads keys from the nodes that serve them, following redirections.
class KeyReader {
 public:
  // Returns the reply, or nothing if no node serves the key.
  std::optional<resp::Reply> Ask(uint32_t port, const std::vector<std::string>& command) {
    constexpr int kMaxRedirections = 5;
    constexpr Duration kPatience = Seconds(2);
    bool asking = false;
    for (int i = 0; i <= kMaxRedirections && !silent_.contains(port); ++i) {
      net::LoopbackClient& client =
          clients_.try_emplace(port, static_cast<uint16_t>(port)).first->second;
      if (asking) client.Ask({"ASKING"}, kPatience).IgnoreError();
      absl::StatusOr<resp::Reply> reply = client.Ask(command, kPatience);
      if (!reply.ok()) {
        silent_.insert(port);
        break;
      }
      const sim::DataReply meant = sim::DataReplyOf(&*reply, PortOf);
      if (meant.answer == sim::Answer::kOk) return *std::move(reply);
      asking = meant.answer == sim::Answer::kAsk;
      port = meant.node;
    }
    return std::nullopt;
  }

 private:
  std::map<uint32_t, net::LoopbackClient> clients_;
  std::set<uint32_t> silent_ = {sim::kNoServer};
};

void NoteLoss(const sim::WriteHistory::Write& write, sim::ClientResult* result) {
  if (result->lost++ == 0) result->first_lost = result->last_lost = write.acknowledged_at;
  result->first_lost = std::min(result->first_lost, write.acknowledged_at);
  result->last_lost = std::max(result->last_lost, write.acknowledged_at);
}

// `map` may be null.
void FindLosses(const sim::WriteHistory& history, const sim::ClientMap* map,
                sim::ClientResult* result) {
  constexpr size_t kFieldsAtOnce = 1000;
  std::map<uint32_t, std::vector<uint32_t>> acknowledged;  // by key
  for (uint32_t version = 1; version < history.size(); ++version) {
    if (history.at(version).acknowledged_at == kNever) continue;
    acknowledged[history.at(version).key].push_back(version);
    ++result->acknowledged;
  }
  KeyReader reader;
  for (const auto& [number, versions] : acknowledged) {
    const std::string key = sim::KeyText(number);
    const uint32_t owner = map == nullptr ? sim::kNoServer : map->owner[KeySlot(key)];
    for (size_t at = 0; at < versions.size(); at += kFieldsAtOnce) {
      const auto some =
          std::span(versions).subspan(at, std::min(kFieldsAtOnce, versions.size() - at));
      std::vector<std::string> command = {"HMGET", key};
      for (const uint32_t version : some) command.push_back(std::to_string(version));
      const std::optional<resp::Reply> found = reader.Ask(owner, command);
      if (!found || found->items.size() != some.size()) {
        result->out_of_reach += some.size();
        continue;
      }
      for (size_t i = 0; i < some.size(); ++i) {
        if (found->items[i].kind == resp::Reply::Kind::kNull) NoteLoss(history.at(some[i]), result);
      }
    }
  }
}

}  // namespace

RealClients::RealClients(const sim::WorkloadSpec& spec, uint64_t seed,
                         const std::vector<uint16_t>& ports, WallTime origin)
    : origin_(origin),
      history_(static_cast<size_t>(spec.keys)),
      backend_(std::make_shared<RealBackend>(
          spec, ports,
          [this](uint32_t node, const sim::DataRequest& request, const sim::DataReply& reply) {
            clients_.OnAnswered(node, request, reply);
          })),
      clients_(spec, seed, {}, backend_, &queue_, &history_) {
  RaiseFileLimit();
  // With --settle the run begins after its time zero, and the requests before that are left out.
  CatchUp();
  backend_->Begin();
  thread_ = std::thread(&RealClients::Run, this);
}

void RealClients::Run() {
  while (!stopping_) {
    backend_->Wait(Millis(1));
    CatchUp();
  }
}

void RealClients::CatchUp() {
  const Instant now = Instant{} + (WallNow() - origin_);
  if (now < queue_.now()) return;
  queue_.Add(now, sim::kWorldActor, sim::kWorldActor, {.kind = sim::workload_kind::kDataTask});
  for (sim::TimedEvent event; queue_.Pop(&event, now + Micros(1));) {
    event.kind == sim::workload_kind::kDataTask ? backend_->Read() : clients_.Handle(event);
  }
}

void RealClients::Stop() {
  stopping_ = true;
  if (thread_.joinable()) thread_.join();
}

sim::ClientResult RealClients::Finish() {
  Stop();
  sim::ClientResult result = clients_.Finish();
  FindLosses(history_, backend_->FirstMap().get(), &result);
  return result;
}

}  // namespace gossamer::real
