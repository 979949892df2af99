#include "sim/clients/operators.h"

namespace gossamer::sim {

void Operators::AskForInfo(uint32_t node, std::string_view section,
                           const std::function<void(const std::string&)>& on_info) {
  monitors_.remove_if([](const RespClient& one) { return one.closed(); });
  SocketPtr socket = streams_.ConnectAtOnce(kNoServer, node);
  if (socket == nullptr) return on_info("");
  RespClient& monitor = monitors_.emplace_back(std::move(socket), &streams_);
  monitor.Send({"INFO", section}, [&monitor, on_info](const resp::Reply* reply) {
    on_info(reply != nullptr && reply->kind == resp::Reply::Kind::kBulk ? reply->text : "");
    monitor.Close();
  });
}

void Operators::SendCommand(uint32_t node, const std::vector<std::string>& arguments,
                            OnError on_error, const std::function<void()>& on_success) {
  clients_.emplace_back(node, &streams_, std::move(on_error)).Send(arguments, [=, this] {
    listener_.on_command(node, arguments);
    on_success();
  });
}

void Operators::MigrateSlots(const std::vector<int64_t>& slots, uint32_t from, uint32_t to,
                             OnError on_error, bool keys_only) {
  const Servers& servers = streams_.servers();
  Resharder::Job job{slots, {}, {}, keys_only, std::move(on_error), databases_};
  for (auto [node, end] : {std::pair(to, &job.to), std::pair(from, &job.from)}) {
    if (servers.ReadyAt(node) == kNever) return job.on_error(node, "the node does not answer");
    const State& s = servers.node(node)->state();
    auto [ip, port] = servers.ContactOf(node);
    *end = {node, s.peers.name(s.myself).str(), std::move(ip), port};
  }
  listener_.on_migration(from, to);
  resharders_.emplace_back(std::move(job), &streams_);
}

void Operators::MigrateAtomically(const std::vector<int64_t>& slots, uint32_t from,
                                  const std::string& to_id, OnError on_error) {
  clients_.emplace_back(from, &streams_, std::move(on_error)).MigrateSlots(slots, to_id);
}

}  // namespace gossamer::sim
