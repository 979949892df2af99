#include "sim/node/resp_client.h"

#include <utility>

namespace gossamer::sim {

RespClient::RespClient(SocketPtr socket, const Scheduler* scheduler)
    : socket_(std::move(socket)), scheduler_(*scheduler) {
  socket_->set_owner(this);
}

RespClient::RespClient(SocketPtr socket, const ByteStreams* streams)
    : RespClient(std::move(socket), &streams->scheduler()) {
  if (streams->tap_source()) tap_ = streams->tap_source()();
  if (!streams->user().empty()) {
    login_ = {streams->user(), "any"};
    Send({"AUTH", login_[0], login_[1]}, nullptr);
    return;
  }
  for (const std::string& password : streams->servers().passwords()) {
    Send({"AUTH", password}, [this, password](const resp::Reply* reply) {
      if (reply != nullptr && reply->kind != resp::Reply::Kind::kError) login_ = {password};
    });
  }
}

void RespClient::Send(std::span<const std::string_view> arguments, OnReply on_reply) {
  if (tap_ != nullptr) {
    tap_->OnCommand(arguments);
    on_reply = [this, pass_on = std::move(on_reply)](const resp::Reply* reply) {
      if (reply != nullptr) tap_->OnReply(node_, *reply);
      if (pass_on) pass_on(reply);
    };
  }
  session_.Send(arguments, std::move(on_reply));
  Write();
}

void RespClient::Close() {
  socket_ = nullptr;
  session_.DropUnanswered();
}

void RespClient::Write() {
  if (session_.output().empty() || socket_->state() != Socket::State::kOpen) return;
  session_.ConsumeOutput(socket_->Write(session_.output(), scheduler_.now()));
}

void RespClient::Read() {
  const std::string_view bytes = socket_->input();
  node_ = socket_->peer_machine();
  session_.Feed(bytes);
  socket_->Consume(bytes.size());
  while (!closed() && session_.DispatchReply()) {
  }
  if (tap_ != nullptr && !session_.error().empty()) tap_->OnProtocolError(node_, session_.error());
}

void RespClient::OnSocketEvent() {
  Write();
  if (!socket_->input().empty()) Read();
  if (closed() || (!socket_->ended() && session_.error().empty())) return;
  socket_ = nullptr;
  session_.FailUnanswered();
}

}  // namespace gossamer::sim
