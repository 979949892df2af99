#include "sim/clients/resharder.h"

#include <string_view>
#include <utility>

namespace gossamer::sim {
namespace {

// SOURCE: Valkey 9.1, valkey-cli.c CLUSTER_MANAGER_MIGRATE_TIMEOUT and _PIPELINE.
constexpr char kMigrateTimeoutMs[] = "60000";
constexpr char kKeysAtOnce[] = "10";
constexpr char kOnlyWithPrimaries[] = "Please use SETSLOT only with masters.";
// An operator interrupts a tool that has hung for so long.
constexpr Duration kPatience = Seconds(5);

}  // namespace

Resharder::Resharder(Job job, ByteStreams* streams) : job_(std::move(job)), streams_(*streams) {
  for (const Side side : {Side::kSource, Side::kTarget}) {
    const Node& node = NodeOf(side);
    const uint32_t address =
        streams_.servers().AddressOf(node.ip + ":" + std::to_string(node.port));
    (side == Side::kSource ? source_ : target_) =
        std::make_unique<RespClient>(streams_.Connect(kNoServer, address), &streams_);
  }
  BeginSlot();
}

void Resharder::Call(Side side, std::vector<std::string> arguments, Then then) {
  RespClient& client = side == Side::kSource ? *source_ : *target_;
  if (client.closed()) return GiveUp(side, "has closed the connection");
  const std::vector<std::string_view> views(arguments.begin(), arguments.end());
  client.Send(views, [this, side, then = std::move(then)](const resp::Reply* reply) {
    ++calls_;
    if (reply == nullptr) return GiveUp(side, "has closed the connection");
    if (reply->kind != resp::Reply::Kind::kError) return then(*reply);
    // A source that has lost its last slot may have become a replica, which valkey-cli accepts.
    if (assigned_ && reply->text.ends_with(kOnlyWithPrimaries)) return then(*reply);
    job_.on_error(NodeOf(side).index, reply->text);
    EndSlot();
  });
  Scheduler& scheduler = streams_.scheduler();
  scheduler.At(scheduler.now() + kPatience, [this, side, calls = calls_] {
    if (calls == calls_) GiveUp(side, "does not answer");
  });
}

void Resharder::SetSlot(Side side, const char* what, const Node& other,
                        std::function<void()> then) {
  if (job_.keys_only) return then();
  Call(side, {"CLUSTER", "SETSLOT", std::to_string(slot()), what, other.id},
       [then = std::move(then)](const resp::Reply& /*ok*/) { then(); });
}

void Resharder::BeginSlot() {
  assigned_ = false;
  if (at_ == job_.slots.size()) {
    source_->Close();
    return target_->Close();
  }
  SetSlot(Side::kTarget, "IMPORTING", job_.from, [this] {
    SetSlot(Side::kSource, "MIGRATING", job_.to, [this] { Select(0, [this] { MoveSomeKeys(); }); });
  });
}

void Resharder::Select(int64_t database, std::function<void()> then) {
  if (database == database_) return then();
  Call(Side::kSource, {"SELECT", std::to_string(database)},
       [this, database, then = std::move(then)](const resp::Reply& /*ok*/) {
         database_ = database;
         then();
       });
}

void Resharder::MoveSomeKeys() {
  const auto migrate = [this](const resp::Reply& keys) {
    if (keys.items.empty() && database_ + 1 < job_.databases)
      return Select(database_ + 1, [this] { MoveSomeKeys(); });
    if (keys.items.empty()) {
      return SetSlot(Side::kTarget, "NODE", job_.to, [this] {
        assigned_ = true;
        SetSlot(Side::kSource, "NODE", job_.to, [this] { EndSlot(); });
      });
    }
    std::vector<std::string> command = {
        "MIGRATE",        job_.to.ip, std::to_string(job_.to.port), "", std::to_string(database_),
        kMigrateTimeoutMs};
    const std::vector<std::string>& login = target_->login();
    if (!login.empty()) command.emplace_back(login.size() == 1 ? "AUTH" : "AUTH2");
    command.insert(command.end(), login.begin(), login.end());
    command.emplace_back("KEYS");
    for (const resp::Reply& key : keys.items) command.push_back(key.text);
    Call(Side::kSource, std::move(command), [this](const resp::Reply& /*ok*/) { MoveSomeKeys(); });
  };
  Call(Side::kSource, {"CLUSTER", "GETKEYSINSLOT", std::to_string(slot()), kKeysAtOnce}, migrate);
}

void Resharder::EndSlot() {
  ++at_;
  BeginSlot();
}

void Resharder::GiveUp(Side side, const std::string& why) {
  ++calls_;
  job_.on_error(NodeOf(side).index, why);
  at_ = job_.slots.size();
  BeginSlot();
}

}  // namespace gossamer::sim
