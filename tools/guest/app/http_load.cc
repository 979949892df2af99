#include "tools/guest/app/http_load.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"

namespace gossamer::guest {

HttpLoad::Connection::Connection(HttpLoad* the_load, uint64_t the_id, sim::SocketPtr the_socket)
    : load(*the_load), id(the_id), socket(std::move(the_socket)) {
  socket->set_owner(this);
}

// Receive may close the socket, which is still in use when it notifies its owner.
void HttpLoad::Connection::OnSocketEvent() {
  load.scheduler_.At(load.now(), [owner = &load, own_id = id] { owner->Receive(own_id); });
}

HttpLoad::HttpLoad(const sim::HttpSpec& spec, sim::Scheduler* scheduler, Connect connect,
                   sim::app::HttpLog* log)
    : spec_(spec), scheduler_(*scheduler), connect_(std::move(connect)), log_(*log) {
  log_.port = static_cast<uint16_t>(spec.port);
  for (const std::string& path : spec.paths) log_.paths.push_back(spec.method + " " + path);
}

void HttpLoad::Start() {
  started_ = now();
  OnTick();
}

void HttpLoad::Stop() {
  stopped_ = true;
  std::erase_if(connections_, [](const auto& one) { return !one.second->request; });
}

void HttpLoad::OnTick() {
  if (stopped_) return;
  scheduler_.At(started_ + Seconds(++ticks_) / spec_.rate, [this] { OnTick(); });
  Connection* connection = TakeIdle();
  if (connection == nullptr) connection = Open();
  if (connection == nullptr && log_.requests.empty()) return;
  const size_t request = log_.requests.size();
  log_.requests.push_back(
      {.sent = now(), .path = static_cast<uint32_t>(request % spec_.paths.size())});
  Send(request, connection);
}

std::string HttpLoad::RequestText(size_t request) const {
  const std::string number = std::to_string(request);
  const auto numbered = [&number](const std::string& text) {
    return absl::StrReplaceAll(text, {{sim::HttpSpec::kNumber, number}});
  };
  std::string text = numbered(log_.paths[log_.requests[request].path]) + " HTTP/1.1\r\n";
  const auto is_host = [](const auto& line) { return absl::StartsWithIgnoreCase(line, "host:"); };
  if (std::ranges::none_of(spec_.headers, is_host))
    absl::StrAppend(&text, "Host: localhost:", spec_.port, "\r\n");
  for (const std::string& line : spec_.headers) absl::StrAppend(&text, numbered(line), "\r\n");
  const std::string body = numbered(spec_.body);
  if (!body.empty() || spec_.method == "POST" || spec_.method == "PUT" || spec_.method == "PATCH")
    absl::StrAppend(&text, "Content-Length: ", body.size(), "\r\n");
  return absl::StrCat(text, "\r\n", body);
}

HttpLoad::Connection* HttpLoad::TakeIdle() {
  while (!idle_.empty()) {
    const auto found = connections_.find(idle_.back());
    idle_.pop_back();
    if (found != connections_.end()) return found->second.get();
  }
  return nullptr;
}

HttpLoad::Connection* HttpLoad::Open() {
  sim::SocketPtr socket = connect_();
  if (socket == nullptr) return nullptr;
  const uint64_t id = ++last_id_;
  return (connections_[id] = std::make_unique<Connection>(this, id, std::move(socket))).get();
}

void HttpLoad::Send(size_t request, Connection* connection) {
  if (connection == nullptr) return Conclude(request, Result::kRefused);
  connection->request = request;
  connection->parser = sim::app::HttpResponseParser(/*answers_head=*/spec_.method == "HEAD");
  connection->has_input = false;
  if (!connection->socket->ended()) connection->socket->WriteAll(RequestText(request));
  scheduler_.At(now() + spec_.timeout,
                [this, id = connection->id, request] { OnTimeout(id, request); });
}

void HttpLoad::Receive(uint64_t id) {
  using State = sim::app::HttpResponseParser::State;
  const auto found = connections_.find(id);
  if (found == connections_.end()) return;
  Connection& connection = *found->second;
  sim::Socket& socket = *connection.socket;
  if (connection.request) {
    const size_t request = *connection.request;
    sim::app::HttpResponseParser& parser = connection.parser;
    connection.has_input = connection.has_input || !socket.input().empty();
    if (const size_t used = parser.Feed(socket.input()); used > 0) socket.Consume(used);
    if (socket.ended()) parser.OnClosed();
    if (parser.state() == State::kIncomplete && !socket.ended()) return;
    if (parser.state() == State::kComplete) {
      Conclude(request, Result::kAnswered, parser.status());
    } else if (connection.is_reused && !connection.has_input &&
               log_.requests[request].sent == now()) {
      // A server may close an idle connection just as a request is on its way.
      Send(request, Open());
    } else {
      Conclude(request, parser.state() == State::kMalformed ? Result::kMalformed : Result::kClosed);
    }
    if (parser.state() == State::kComplete && parser.keeps_alive() && !stopped_) {
      connection.request.reset();
      connection.is_reused = true;
      idle_.push_back(id);
    }
  }
  if (connection.request || socket.ended() || !socket.input().empty()) connections_.erase(found);
}

void HttpLoad::OnTimeout(uint64_t id, size_t request) {
  const auto found = connections_.find(id);
  if (found == connections_.end() || found->second->request != request) return;
  Conclude(request, Result::kTimedOut);
  connections_.erase(found);
}

void HttpLoad::Conclude(size_t request, Result result, uint16_t status) {
  if (stopped_) return;
  sim::app::HttpRequest& entry = log_.requests[request];
  entry.ended = now();
  entry.result = result;
  entry.status = status;
}

}  // namespace gossamer::guest
