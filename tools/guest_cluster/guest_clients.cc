#include "tools/guest_cluster/guest_clients.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "core/slots/key_slot.h"
#include "sim/check/history/write_checks.h"
#include "sim/clients/key_values.h"
#include "sim/model/host/hosts.h"
#include "sim/model/host/simulated_backend.h"
#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/expect/run_length.h"

namespace gossamer::guest {
namespace {

// Of a write without a reply. No read that finds it counts as stale.
constexpr uint32_t kUnknownDepth = UINT32_MAX;

}  // namespace

class GuestClients::Backend final : public sim::ServersBackend {
 public:
  explicit Backend(GuestClients* owner) : ServersBackend(owner->world_.servers), owner_(*owner) {}

  std::shared_ptr<const sim::ClientMap> Map(uint32_t node) override {
    if (!Answers(node)) return nullptr;
    // The mirror of a blocked process is readable, but a client would get no reply.
    const sim::BlockedInterval blocked = owner_.world_.hosts->data_plane().LastBlocked(node);
    if (blocked.until > owner_.streams_.scheduler().now()) return nullptr;
    return std::make_shared<sim::ClientMap>(MapOf(*servers_.node(node), servers_));
  }

  void Send(uint32_t client, uint32_t machine, uint32_t node,
            const sim::DataRequest& request) override {
    if (request.write) {
      sim::WriteHistory& history = owner_.history_;
      history.Run(request.version, 0, node, owner_.streams_.scheduler().now());
      history.SetDepth(request.version, kUnknownDepth);
      history.SetSlot(request.version, KeySlot(sim::KeyText(request.key)));
      // Which copies had it is not known.
      history.Excuse(request.version);
    }
    owner_.requests_.Send(client, machine, node, request);
  }

 private:
  GuestClients& owner_;
};

GuestClients::GuestClients(const sim::GuestWorld& world, sim::ByteStreams* streams,
                           std::vector<uint32_t> beside)
    : world_(world),
      spec_(*world.scenario->workload),
      streams_(*streams),
      history_(static_cast<size_t>(spec_.keys)),
      requests_(spec_, streams,
                [this](const auto&... answer) {
                  if (!finished_) clients_.OnAnswered(answer...);
                }),
      clients_(spec_, world.run.seed, std::move(beside), std::make_shared<Backend>(this),
               world.run.queue, &history_) {
  if (PromisesDurability(*world.scenario)) history_.KeepRequests();
  requests_.UseLists([this](const sim::DataRequest& request, int64_t length) {
    history_.SetDepth(request.version, static_cast<uint32_t>(length));
  });
}

uint32_t GuestClients::OwnerOf(uint32_t key) const {
  const Slot slot = KeySlot(sim::KeyText(key));
  uint32_t owner = sim::kNoServer;
  Epoch newest;
  for (uint32_t i = 0; i < world_.servers->size(); ++i) {
    if (world_.servers->ReadyAt(i) == kNever) continue;
    const State& s = world_.servers->node(i)->state();
    const Epoch epoch = s.peers.facts(s.myself).config_epoch;
    if (!s.health.ok || s.slots.owner(slot) != s.myself || epoch < newest) continue;
    owner = i;
    newest = epoch;
  }
  return owner;
}

void GuestClients::Read(uint32_t key, uint32_t node, bool asking, int redirections) {
  constexpr int kMostRedirections = 5;
  if (node == sim::kNoServer || redirections > kMostRedirections) return;
  if (!readers_.contains(node)) {
    sim::SocketPtr socket = streams_.ConnectAtOnce(node, node);
    if (socket == nullptr) return;
    readers_.try_emplace(node, std::move(socket), &streams_.scheduler());
  }
  sim::RespClient& reader = readers_.at(node);
  if (reader.closed()) return;
  const size_t first = final_keys_[key].versions.size();
  const auto count = static_cast<size_t>(1 + 1'000'000 / (spec_.value_bytes + 64));
  const auto on_reply = [=, this](const resp::Reply* reply) {
    const sim::DataReply meant = sim::DataReplyOf(
        reply, [this](std::string_view at) { return world_.servers->AddressOf(at); });
    if (meant.node != sim::kNoServer) {
      return Read(key, world_.servers->HolderOf(meant.node), meant.answer == sim::Answer::kAsk,
                  redirections + 1);
    }
    if (meant.answer != sim::Answer::kOk) return;
    for (const resp::Reply& item : reply->items)
      final_keys_[key].versions.push_back(sim::VersionIn(item.text));
    if (reply->items.size() == count) return Read(key, node, asking, redirections);
    final_keys_[key].node = node;
  };
  if (asking) reader.Send({"ASKING"}, nullptr);
  reader.Send(
      {"LRANGE", sim::KeyText(key), std::to_string(first), std::to_string(first + count - 1)},
      on_reply);
}

// A lost write follows the lost one before it on its node, or else the surviving one at that place.
void GuestClients::LinkVersions() {
  const auto link = [this](uint32_t version, uint32_t before) {
    history_.Run(version, before, history_.at(version).node, history_.at(version).run_at);
  };
  for (auto& [key, final] : final_keys_) {
    std::vector<uint32_t> linked = {0};
    for (const uint32_t version : final.versions) {
      if (version >= history_.size() || history_.survived(version)) continue;
      link(version, linked.back());
      history_.Survive(linked.emplace_back(version));
    }
    final.versions = std::move(linked);
  }
  std::multimap<std::tuple<uint32_t, uint32_t, uint32_t>, uint32_t> lost;  // by key, node and depth
  for (uint32_t version = 1; version < history_.size(); ++version) {
    const sim::WriteHistory::Write& write = history_.at(version);
    if (final_keys_.at(write.key).node == sim::kNoServer) history_.Survive(version);
    if (!history_.survived(version) && write.depth != 0)
      lost.insert({{write.key, write.node, write.depth}, version});
  }
  for (const auto& [place, version] : lost) {
    const auto [key, node, depth] = place;
    const std::vector<uint32_t>& kept = final_keys_.at(key).versions;
    const auto before = lost.find({key, node, depth - 1});
    link(version,
         before != lost.end() ? before->second : kept[std::min<size_t>(depth, kept.size()) - 1]);
  }
}

sim::ClientResult GuestClients::Finish(const sim::HazardLog& hazards) {
  sim::ClientResult result = clients_.Finish();
  finished_ = true;
  for (uint32_t version = 1; version < history_.size(); ++version)
    final_keys_[history_.at(version).key];
  for (const auto& [key, final] : final_keys_) Read(key, OwnerOf(key), false, 0);
  const Duration patience =
      Seconds(1) + (LongestWay(*world_.scenario) + world_.scenario->fsync) * 10;
  streams_.scheduler().RunAfterEnd(patience, [this] {
    return std::ranges::all_of(readers_,
                               [](const auto& one) { return one.second.unanswered() == 0; });
  });
  LinkVersions();
  std::vector<uint32_t> owners(history_.keys(), sim::kNoServer);
  for (const auto& [key, final] : final_keys_) owners[key] = final.node;
  // The order of the versions of such a key is not known.
  std::erase_if(history_.requests(),
                [&](const auto& request) { return owners[request.key] == sim::kNoServer; });
  JudgeWrites(history_, owners, sim::LossPolicy(&hazards, history_.keeps_requests()),
              streams_.scheduler().now(), &result);
  for (uint64_t i = 0; result.durability && i < result.out_of_reach; ++i)
    result.durability->no_lost_write.Count(sim::kNotServed);
  CountStaleReads(history_, clients_.stale_reads(), &result);
  return result;
}

}  // namespace gossamer::guest
