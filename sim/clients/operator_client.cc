#include "sim/clients/operator_client.h"

#include <utility>

#include "core/base/strings.h"

namespace gossamer::sim {
namespace {

constexpr Duration kPollInterval = Millis(200);
constexpr char kClosed[] = "has closed the connection";

// Returns a value of a map, which RESP2 sends as a flat array.
std::string FieldOf(const resp::Reply& map, std::string_view name) {
  for (size_t i = 0; i + 1 < map.items.size(); i += 2) {
    if (map.items[i].text == name) return map.items[i + 1].text;
  }
  return {};
}

}  // namespace

OperatorClient::OperatorClient(uint32_t node, ByteStreams* streams, OnError on_error)
    : node_(node), scheduler_(streams->scheduler()), on_error_(std::move(on_error)) {
  SocketPtr socket = streams->ConnectAtOnce(kNoServer, node);
  if (socket == nullptr) return;
  client_ = std::make_unique<RespClient>(std::move(socket), streams);
  client_->Send({"CLIENT", "SETNAME", kOperatorName}, nullptr);
}

void OperatorClient::Call(const std::vector<std::string>& arguments, Then then) {
  if (client_ == nullptr) return on_error_(node_, "refuses the connection");
  if (client_->closed()) return on_error_(node_, kClosed);
  // A SHUTDOWN that succeeds has no reply.
  const bool may_close = IsWord(arguments.front(), "shutdown");
  const std::vector<std::string_view> views(arguments.begin(), arguments.end());
  client_->Send(views, [this, may_close, then = std::move(then)](const resp::Reply* reply) {
    if (reply != nullptr && reply->kind != resp::Reply::Kind::kError) return then(*reply);
    if (reply != nullptr || !may_close) on_error_(node_, reply != nullptr ? reply->text : kClosed);
    client_->Close();
  });
}

void OperatorClient::Send(const std::vector<std::string>& arguments,
                          const std::function<void()>& on_success) {
  Call(arguments, [this, on_success](const resp::Reply& /*reply*/) {
    on_success();
    client_->Close();
  });
}

void OperatorClient::MigrateSlots(const std::vector<int64_t>& slots, const std::string& target_id) {
  std::vector<std::string> arguments = {"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"};
  for (size_t i = 0; i < slots.size(); ++i) {
    arguments.push_back(std::to_string(slots[i]));
    while (i + 1 < slots.size() && slots[i + 1] == slots[i] + 1) ++i;
    arguments.push_back(std::to_string(slots[i]));
  }
  arguments.insert(arguments.end(), {"NODE", target_id});
  Call(arguments, [this](const resp::Reply& /*ok*/) { AwaitMigration(""); });
}

void OperatorClient::AwaitMigration(const std::string& name) {
  Call({"CLUSTER", "GETSLOTMIGRATIONS"}, [this, name](const resp::Reply& all) {
    for (const resp::Reply& migration : all.items) {
      const std::string found = FieldOf(migration, "name");
      if (!name.empty() && found != name) continue;
      const std::string state = FieldOf(migration, "state");
      if (state == "failed" || state == "cancelled") {
        on_error_(node_, "migration " + state + ": " + FieldOf(migration, "message"));
      } else if (state != "success") {
        return scheduler_.At(scheduler_.now() + kPollInterval,
                             [this, found] { AwaitMigration(found); });
      }
      break;
    }
    client_->Close();
  });
}

}  // namespace gossamer::sim
