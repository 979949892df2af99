#include "tools/guest/cluster/group/group.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/model/host/hosts.h"
#include "tools/guest/cluster/mirror.h"

namespace gossamer::guest {
namespace {

using Control = sim::GroupSpec::Control;

constexpr Duration kPollInterval = Millis(100);

// Returns the address in the directive replicaof, or an empty one.
std::string PrimaryInConfig(std::string_view text) {
  std::string ip;
  for (const std::string_view line : SplitWords(text, "\n")) {
    std::vector<std::string> words;
    if (SplitQuotedWords(line, &words) && words.size() == 3 &&
        (words[0] == "replicaof" || words[0] == "slaveof"))
      ip = words[1];
  }
  return ip;
}

}  // namespace

Group::Group(const sim::GuestWorld& world, const real::ConfigFile& config,
             sim::Scheduler* scheduler, Console* console)
    : world_(world),
      config_(config),
      scheduler_(*scheduler),
      console_(*console),
      members_(world),
      log_(*world.scenario, members_),
      names_{{Instant{kLongAgo}, members_.named_ip()}} {}

// ---- Starts ----

// A Sentinel asks for the replicas only every 10 s, so they connect before it starts.
Duration Group::StartDelay(uint32_t node) const {
  return members_.info(node).is_sentinel ? Millis(2500) : Duration{};
}

// Sentinels greet each other every 2 s.
Duration Group::SettlingTime() const { return spec().sentinels > 0 ? Seconds(6) : Duration{}; }

std::vector<std::string> Group::Configure(const Launch& launch) {
  if (!members_.info(launch.node).is_sentinel) {
    ConfigureServer(launch);
    return {kConfigPath};
  }
  ConfigureSentinel(launch);
  return {kConfigPath, "--sentinel"};
}

void Group::ConfigureServer(const Launch& launch) {
  const uint32_t node = launch.node;
  FileSystem& disk = launch.machine->disk();
  members_.NoteAddress(node);
  if (spec().sentinels == 0 && node == members_.named()) members_.Name(members_.info(node).ip);
  const InodePtr old = disk.Find(kConfigPath);
  const std::string primary_ip = old != nullptr             ? PrimaryInConfig(old->bytes())
                                 : node == members_.named() ? ""
                                                            : members_.named_ip();
  Directives directives = *launch.directives;
  directives["cluster-enabled"] = "no";
  needs_login_ = needs_login_ || directives.contains("requirepass") ||
                 directives.contains("user") || config_.acl || config_.Sets("requirepass") ||
                 config_.Sets("user");
  InstallConfig(*launch.binary, members_.info(node), config_, std::move(directives), &disk);
  if (!primary_ip.empty())
    disk.Install(kConfigPath,
                 absl::StrCat(std::string(disk.Find(kConfigPath)->bytes()), "replicaof ",
                              primary_ip, " ", members_.info(0).port, "\n"));
  members_.server(node) = {primary_ip};
}

void Group::ConfigureSentinel(const Launch& launch) {
  FileSystem& disk = launch.machine->disk();
  if (disk.Find(kConfigPath) == nullptr) {
    disk.Install(kConfigPath, SentinelConfig(spec(), members_.named_ip(), needs_login_));
    if (begun_) log_.OnBlankSentinel();
  }
  ReadSentinelConfig(disk.Find(kConfigPath)->bytes(), &(members_.sentinel(launch.node) = {}));
}

std::unique_ptr<NodeWatch> Group::NewWatch(const Launch& launch) {
  Listener* const listener = this;
  if (members_.info(launch.node).is_sentinel)
    return std::make_unique<SentinelWatch>(launch, world_, &members_, listener);
  return std::make_unique<ServerWatch>(launch, world_, &members_, listener);
}

void Group::Begin() {
  begun_ = true;
  Poll();
}

// ---- Changes ----

// The host has not finished with the change yet.
void Group::OnProcessChange() {
  scheduler_.At(now(), [this] { OnMemberChange(); });
}

void Group::OnMemberChange() {
  UpdateName();
  if (begun_) log_.Update(now());
  // A primary comes first, so that the others find it serving.
  UpdateMirror(members_.named());
  for (uint32_t node = 0; node < members_.size(); ++node) UpdateMirror(node);
}

void Group::OnSentinelEvent(uint32_t node, const SentinelEvent& event) {
  if (!begun_) return;
  log_.OnSentinelEvent(now(), node, event);
  if (event.kind != SentinelEvent::Kind::kTries && event.kind != SentinelEvent::Kind::kElected)
    return;
  const bool has_won = event.kind == SentinelEvent::Kind::kElected;
  const Event election = {.type = has_won ? EventType::kElectionWon : EventType::kElectionStarted,
                          .epoch = {static_cast<uint64_t>(members_.sentinel(node).current_epoch)}};
  for (sim::Observer* o : *world_.run.observers) o->OnEvent(now(), {node}, election);
}

void Group::UpdateName() {
  members_.NameBySentinels();
  if (names_.back().second != members_.named_ip())
    names_.emplace_back(
        now() + (spec().control == Control::kEndpoint ? spec().dns_ttl : Duration{}),
        members_.named_ip());
}

void Group::UpdateMirror(uint32_t node) {
  ClusterNode* const mirror = world_.hosts->host(node).node.get();
  if (mirror == nullptr) return;
  State& s = mirror->mutable_state();
  std::vector<Event> events;
  Mirror(members_.ViewOf(node), now().us / 1000, &s, &events);
  // A primary to which no client is directed does not make the service available.
  const auto is_usable = [&](const ServerState& server) {
    return server.is_ready &&
           (!server.primary_ip.empty() || members_.info(node).ip == members_.named_ip());
  };
  const bool ok = members_.info(node).is_sentinel || is_usable(members_.server(node));
  if (std::exchange(s.health.ok, ok) != ok)
    events.push_back({.type = EventType::kStateChanged, .value = ok ? 1 : 0});
  for (const Event& event : events) {
    for (sim::Observer* o : *world_.run.observers) o->OnEvent(now(), {node}, event);
  }
}

void Group::Poll() {
  if (spec().control == Control::kEndpoint) ControlEndpoint();
  log_.Update(now());
  scheduler_.At(now() + kPollInterval, [this] { Poll(); });
}

// ---- Clients ----

std::shared_ptr<const sim::ClientMap> Group::MapFrom(uint32_t node) const {
  auto map = std::make_shared<sim::ClientMap>();
  const bool asks_sentinels = spec().sentinels > 0;
  if (asks_sentinels && !(members_.info(node).is_sentinel && members_.sentinel(node).monitors))
    return map;
  const auto address = [this](const std::string& ip, uint16_t port) {
    return static_cast<uint16_t>(world_.servers->AddressOf(absl::StrCat(ip, ":", port)));
  };
  const auto visible = std::ranges::find_if(names_.rbegin(), names_.rend(),
                                            [this](const auto& one) { return one.first <= now(); });
  const std::string& ip = asks_sentinels ? members_.sentinel(node).primary_ip : visible->second;
  const uint16_t primary = address(ip, members_.info(0).port);
  map->owner.assign(kSlots, primary);
  map->nodes = {primary};
  for (const sim::NodeInfo& info : *world_.nodes) {
    const uint16_t own = address(info.ip, info.port);
    if (own != primary) map->nodes.push_back(own);
    if (!info.is_sentinel && members_.IsLive(info.index.value) &&
        members_.server(info.index.value).primary_ip == ip)
      map->replicas[primary].push_back(own);
  }
  map->members = map->nodes;
  return map;
}

// ---- Operators ----

void Group::Follow(uint32_t node, const std::string& ip, std::vector<std::string>* refusals) {
  const std::string port = std::to_string(members_.info(0).port);
  console_.Send(node, {"REPLICAOF", ip.empty() ? "NO" : ip, ip.empty() ? "ONE" : port}, refusals,
                nullptr);
  console_.Send(node, {"CONFIG", "REWRITE"}, refusals, nullptr);
}

void Group::Promote(uint32_t node, std::vector<std::string>* refusals) {
  Follow(node, "", refusals);
  for (uint32_t other = 0; other < members_.server_count(); ++other) {
    if (other != node && members_.IsLive(other)) Follow(other, members_.info(node).ip, refusals);
  }
  members_.Name(members_.info(node).ip);
  OnMemberChange();
}

void Group::ControlEndpoint() {
  const uint32_t named = members_.named();
  down_since_ = members_.IsLive(named) ? std::nullopt : std::optional(down_since_.value_or(now()));
  std::optional<uint32_t> best;
  for (uint32_t node = 0; node < members_.server_count(); ++node) {
    const ServerState& server = members_.server(node);
    if (!members_.IsLive(node) || !server.is_ready) continue;
    if (!best || server.offset > members_.server(*best).offset) best = node;
    // It checks the roles once a second.
    const std::string wanted = node == named ? "" : members_.named_ip();
    if (!down_since_ && server.primary_ip != wanted && now().us % Seconds(1).us == 0)
      Follow(node, wanted, nullptr);
  }
  if (best && down_since_ && now() - *down_since_ >= spec().failover_after) Promote(*best, nullptr);
}

std::string Group::Command(uint32_t node, std::vector<std::string> arguments,
                           std::vector<std::string>* refusals) {
  if (members_.info(node).is_sentinel && arguments[0] != "FAILOVER") return {};
  if (arguments[0] == "REPLICATE") {
    const auto primary =
        std::ranges::find(*world_.nodes, NodeName::Parse(arguments[1]), &sim::NodeInfo::name);
    if (primary == world_.nodes->end() || primary->is_sentinel) return "ERR that is no server";
    Follow(node, primary->ip, refusals);
  }
  // A rolling restart also introduces a blank node, which needs none of that here.
  if (arguments[0] != "FAILOVER") return {};
  if (spec().sentinels == 0) {
    if (node == members_.named()) return "ERR it is the primary already";
    log_.OnRequest(now());
    Promote(node, refusals);
    log_.OnRequestAnswered();
    return {};
  }
  const std::vector<uint32_t> live = members_.LiveSentinels();
  if (live.empty()) return "ERR no Sentinel is running";
  log_.OnRequest(now());
  const uint32_t asked = members_.info(node).is_sentinel ? node : live.front();
  console_.Send(asked, {"SENTINEL", "FAILOVER", spec().primary_name}, refusals,
                [this] { log_.OnRequestAnswered(); });
  return {};
}

}  // namespace gossamer::guest
