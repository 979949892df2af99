#include "sim/clients/snapshot_reader.h"

#include <string>
#include <string_view>
#include <vector>

#include "sim/clients/request_pool.h"
#include "sim/clients/traffic/command_mix.h"
#include "sim/clients/traffic/values.h"

namespace gossamer::sim::traffic {

SnapshotReader::Connection* SnapshotReader::Connect(uint32_t node, int64_t database) {
  if (const auto found = connections_.find({node, database}); found != connections_.end())
    return found->second.resp->closed() ? nullptr : &found->second;
  SocketPtr socket = node == kNoServer ? nullptr : streams_.ConnectAtOnce(kNoServer, node);
  if (socket == nullptr) return nullptr;
  Connection& connection = connections_[{node, database}];
  connection.number = history_.AddConnection({database, /*readonly=*/false, socket->WatchEnd()});
  connection.resp.emplace(std::move(socket), &streams_);
  if (database != 0) connection.resp->Send({"SELECT", std::to_string(database)}, nullptr);
  return &connection;
}

void SnapshotReader::Read(uint32_t key, uint32_t node, bool asking) {
  Connection* const connection = Connect(node, spec_.DatabaseOfTag(TagOf(key)));
  if (connection == nullptr) return;
  if (asking) connection->resp->Send({"ASKING"}, nullptr);
  for (Arguments& command : SnapshotCommands(key, 1)) {
    Operation* const operation = history_.Add(connection->number, std::move(command));
    operation->node = node;
    operation->sent_at = streams_.scheduler().now();
    operation->sent_wall_ms = streams_.servers().NowOf(node).wall.ms();
    const std::vector<std::string_view> views(operation->arguments.begin(),
                                              operation->arguments.end());
    connection->resp->Send(views, [this, key, asking, operation](const resp::Reply* reply) {
      if (reply == nullptr) return;
      operation->reply = *reply;
      operation->answered_at = streams_.scheduler().now();
      OnReply(key, asking, *operation);
    });
  }
}

void SnapshotReader::OnReply(uint32_t key, bool asking, const Operation& operation) {
  if (operation.name() == "EXEC" && !operation.reply->items.empty()) served_.insert(key);
  if (operation.name() != "DUMP" || asking) return;
  const Servers& servers = streams_.servers();
  const DataReply meant = DataReplyOf(
      &*operation.reply, [&servers](std::string_view text) { return servers.AddressOf(text); });
  if (meant.answer == Answer::kAsk && meant.node != kNoServer)
    Read(key, servers.HolderOf(meant.node), /*asking=*/true);
}

}  // namespace gossamer::sim::traffic
