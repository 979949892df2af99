#include "sim/clients/key_reader.h"

#include <string>
#include <string_view>

#include "sim/clients/key_values.h"
#include "sim/clients/request_pool.h"

namespace gossamer::sim {

size_t KeyReader::PageSize() const {
  return static_cast<size_t>(1 + 1'000'000 / (options_.value_bytes + 64));
}

void KeyReader::Send(Request request) {
  constexpr int kMaxRedirections = 5;
  if (request.node == kNoServer || request.redirections > kMaxRedirections) return;
  if (!connections_.contains(request.node)) {
    SocketPtr socket = streams_.ConnectAtOnce(kNoServer, request.node);
    if (socket == nullptr) return;
    connections_.try_emplace(request.node, std::move(socket), &streams_);
    if (options_.from_replicas) connections_.at(request.node).Send({"READONLY"}, nullptr);
  }
  RespClient& connection = connections_.at(request.node);
  if (connection.closed()) return;
  if (request.asking) connection.Send({"ASKING"}, nullptr);
  const std::string key = KeyText(request.key);
  const size_t first = request.versions.size();
  // A value begins with its version.
  const size_t last = options_.lists ? first + PageSize() - 1 : 10;
  ++requests_;
  connection.Send(
      {options_.lists ? "LRANGE" : "GETRANGE", key, std::to_string(first), std::to_string(last)},
      [this, request = std::move(request)](const resp::Reply* reply) mutable {
        ++replies_;
        OnReply(std::move(request), reply);
      });
}

void KeyReader::OnReply(Request request, const resp::Reply* reply) {
  const Servers& servers = streams_.servers();
  const DataReply meant = DataReplyOf(
      reply, [&servers](std::string_view address) { return servers.AddressOf(address); });
  if (meant.node != kNoServer) {
    return Send({request.key, servers.HolderOf(meant.node), meant.answer == Answer::kAsk,
                 request.redirections + 1});
  }
  // An operator may have replaced the key with one of another type.
  if (reply == nullptr || (meant.answer != Answer::kOk && !reply->text.starts_with("WRONGTYPE")))
    return;
  if (meant.version != 0) request.versions.push_back(meant.version);
  for (const resp::Reply& item : reply->items) request.versions.push_back(VersionIn(item.text));
  if (reply->items.size() == PageSize()) return Send(std::move(request));
  on_read_(request.key, request.node, std::move(request.versions));
}

}  // namespace gossamer::sim
