#include "tools/guest/cluster/guest_clients.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/utf8.h"
#include "core/slots/key_slot.h"
#include "sim/clients/key_values.h"
#include "sim/clients/traffic/values.h"
#include "sim/model/host/simulated_backend.h"
#include "sim/scenario/expect/durable_promise.h"

namespace gossamer::guest {

class GuestClients::Backend final : public sim::ServersBackend {
 public:
  explicit Backend(GuestClients* owner) : ServersBackend(owner->world_.servers), owner_(*owner) {}

  std::shared_ptr<const sim::ClientMap> FirstMap() override {
    if (owner_.directory_ != nullptr) return Map(static_cast<uint32_t>(servers_.size() - 1));
    for (uint32_t node = 0; node < servers_.size(); ++node) {
      if (Answers(node) && servers_.node(node)->state().health.ok) return owner_.RecentMap(node);
    }
    return nullptr;
  }

  std::shared_ptr<const sim::ClientMap> Map(uint32_t node) override {
    if (owner_.directory_ != nullptr) return owner_.directory_->MapFrom(node);
    const sim::MapFetcher::Result& latest = owner_.maps_.latest(node);
    if (now() <= latest.at + kMapPoll) return latest.map;
    owner_.maps_.Fetch(node);
    return nullptr;
  }

  bool AwaitsMap(uint32_t node) override { return owner_.maps_.pending(node); }

  void Send(uint32_t client, uint32_t machine, uint32_t node,
            const sim::DataRequest& request) override {
    if (request.write) {
      sim::WriteHistory& history = owner_.history_.writes;
      history.Run(request.version, 0, node, now());
      history.SetDepth(request.version, sim::kUnknownDepth);
      history.SetSlot(request.version, KeySlot(sim::KeyText(request.key)));
    }
    owner_.requests_.Send(client, machine, node, request);
  }

 private:
  Instant now() const { return owner_.streams_.scheduler().now(); }

  GuestClients& owner_;
};

GuestClients::GuestClients(const sim::GuestWorld& world, sim::ByteStreams* streams,
                           std::vector<uint32_t> beside, const Directory* directory)
    : world_(world),
      spec_(*world.scenario->workload),
      streams_(*streams),
      directory_(directory),
      history_(static_cast<size_t>(spec_.keys)),
      maps_(streams),
      requests_(spec_, streams,
                [this](const auto&... answer) {
                  if (!stopped_) clients_.OnAnswered(answer...);
                }),
      clients_(spec_, world.run.seed, std::move(beside), std::make_shared<Backend>(this),
               world.run.queue, &history_.writes) {
  if (PromisesDurability(*world.scenario)) history_.writes.KeepRequests();
  requests_.UseLists([this](const sim::DataRequest& request, int64_t length) {
    history_.writes.SetDepth(request.version, static_cast<uint32_t>(length));
  });
  if (spec_.mixed) StartMixedClients();
}

std::shared_ptr<const sim::ClientMap> GuestClients::RecentMap(uint32_t node) {
  if (maps_.latest(node).at + Millis(200) < streams_.scheduler().now()) maps_.Fetch(node);
  return maps_.latest(node).map;
}

void GuestClients::StartMixedClients() {
  // Taps see each reply, and the history is judged at the end.
  const auto ignore = [](const auto&... /*arguments*/) {};
  mixed_.emplace(spec_, world_.run.seed, &streams_, std::bind_front(&GuestClients::RecentMap, this),
                 &history_.commands, sim::traffic::MixedClients::Listener{ignore, ignore});
  mixed_->AddTrafficForPrograms();
  subscribers_.emplace(*spec_.mixed, world_.run.seed, &streams_);
  for (uint32_t tag = 0; tag < spec_.mixed->tags; ++tag) {
    if (!FieldsExpire(tag)) mixed_->KeepFields(tag);
  }
}

// Each node hides expired fields by its own clock, so only half of the hashes get any.
bool GuestClients::FieldsExpire(uint32_t tag) const {
  const std::vector<std::string>& families = spec_.mixed->commands;
  return (families.empty() || std::ranges::count(families, "expiry") > 0) &&
         (tag + world_.run.seed) % 2 == 0;
}

std::vector<ComparedData::Key> GuestClients::ComparedKeys() const {
  using sim::traffic::kKeysPerTag;
  std::vector<ComparedData::Key> keys;
  for (uint32_t key = 0; key < std::min<int64_t>(spec_.keys, sim::kComparedKeys); ++key)
    keys.push_back({sim::KeyText(key)});
  if (!spec_.mixed) return keys;
  for (uint32_t key = 0; key < spec_.mixed->tags * kKeysPerTag; ++key) {
    const bool is_hash = key % kKeysPerTag == static_cast<uint32_t>(sim::traffic::KeyKind::kHash);
    const uint32_t tag = sim::traffic::TagOf(key);
    if (is_hash && FieldsExpire(tag)) continue;
    keys.push_back({sim::traffic::KeyName(key), std::to_string(spec_.mixed->DatabaseOfTag(tag))});
  }
  return keys;
}

sim::InvariantVerdict GuestClients::JudgeMessages() const {
  if (!subscribers_) return {sim::Invariant::kValidReplies};
  const auto publishes = [](const sim::TimelineItem& item) {
    return absl::AsciiStrToLower(item.command).find("publish") != std::string::npos;
  };
  return subscribers_->Judge(history_.commands,
                             std::ranges::any_of(world_.scenario->timeline, publishes));
}

std::string GuestClients::CommandLog() const {
  using sim::traffic::Shortened;
  std::string log;
  for (const sim::traffic::Operation& one : history_.commands.operations()) {
    const std::string reply =
        one.reply ? Shortened(sim::traffic::ReplyText(*one.reply)) : "no reply";
    log += EscapeBytes(absl::StrCat(sim::traffic::InstantText(one.sent_at), ", connection ",
                                    one.connection, ": ", one.Text(), " -> ", reply)) +
           "\n";
  }
  return log;
}

sim::ClientSide GuestClients::client_side() {
  return {.streams = &streams_,
          .history = &history_,
          .clients = &clients_,
          .lists = true,
          .compared_keys = compared_.Names(),
          .sample = nullptr,
          .stop = [this] { return Stop(); },
          .peek = [](bool /*with_files*/) { return sim::Readings(); },
          .disconnect = [this] { Disconnect(); },
          .add_verdicts = [this](sim::Verdicts* verdicts) { verdicts->Add(maps_.verdict()); }};
}

void GuestClients::Disconnect() {
  if (!mixed_) return;
  mixed_->Disconnect();
  subscribers_->Disconnect();
}

sim::ClientResult GuestClients::Stop() {
  stopped_ = true;
  sim::ClientResult result = clients_.Finish();
  if (!mixed_) return result;
  mixed_->Stop();
  subscribers_->Stop();
  sim::MixedResult& mixed = result.mixed.emplace();
  for (const sim::traffic::Operation& operation : history_.commands.operations()) {
    ++mixed.commands;
    const sim::Answer answer =
        sim::DataReplyOf(operation.reply ? &*operation.reply : nullptr, [](std::string_view) {
          return sim::kNoServer;
        }).answer;
    if (answer == sim::Answer::kClosed) {
      ++mixed.unanswered;
    } else if (answer != sim::Answer::kOk && answer != sim::Answer::kError) {
      ++mixed.refused;
    }
  }
  return result;
}

}  // namespace gossamer::guest
