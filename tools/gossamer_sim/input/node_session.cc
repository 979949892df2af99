#include "tools/gossamer_sim/input/node_session.h"

#include <cstddef>

#include "absl/strings/str_replace.h"
#include "core/base/words.h"
#include "sim/scenario/types/diagnostics.h"
#include "tools/gossamer_sim/input/connection_advice.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {

std::string NodeSession::ReplyText(const resp::Reply& reply) const {
  constexpr size_t kLongestText = 120;
  const std::string password = credentials_.password.value_or("");
  const std::string text =
      password.empty() ? reply.text : absl::StrReplaceAll(reply.text, {{password, "***"}});
  return "'" + sim::Printable(text.substr(0, kLongestText)) + "'";
}

std::string_view NodeSession::PasswordOf(std::string_view user) const {
  const bool same_user = credentials_.user.empty() ? user == "default" : user == credentials_.user;
  return authenticated_ && same_user ? *credentials_.password : std::string_view();
}

NodeFailure NodeSession::FailureOf(const net::Error& error) const {
  return {ExitCode::kEnvironment, Explain(error, tls_ != nullptr), ContactAfter(error)};
}

std::optional<NodeFailure> NodeSession::Exchange(const std::vector<net::Command>& commands,
                                                 std::vector<resp::Reply>* replies) {
  auto received = connection_->Call(commands, timeout_);
  if (!received) return FailureOf(received.error());
  *replies = *std::move(received);
  return std::nullopt;
}

std::optional<NodeFailure> NodeSession::Authenticate(bool required) {
  const std::string& user = credentials_.user;
  const std::string& password = *credentials_.password;
  const net::Command auth =
      user.empty() ? net::Command{"AUTH", password} : net::Command{"AUTH", user, password};
  std::vector<resp::Reply> replies;
  if (auto failure = Exchange({auth}, &replies)) return failure;
  authenticated_ = !IsErrorReply(replies[0]);
  // The environment may hold the password of another cluster.
  if (authenticated_ || (!required && user.empty())) return std::nullopt;
  return NodeFailure{ExitCode::kUsage, user.empty()
                                           ? "wrong password; an ACL user also needs --user"
                                           : "wrong password for user " + Quoted(user) +
                                                 ", or that user is unknown or disabled"};
}

std::optional<NodeFailure> NodeSession::LogIn() {
  auto opened = net::Connection::Open(endpoint_, tls_, timeout_, Interrupted);
  if (!opened) return FailureOf(opened.error());
  connection_ = *std::move(opened);
  std::vector<resp::Reply> replies;
  // The password is sent only to something that has answered in RESP.
  if (auto failure = Exchange({{"PING"}}, &replies)) return failure;
  needs_password_ = replies[0].text.starts_with("NOAUTH");
  if (IsErrorReply(replies[0]) &&
      (replies[0].text.starts_with("DENIED") || replies[0].text.starts_with("ERR max number"))) {
    return NodeFailure{ExitCode::kEnvironment, "it refuses clients: " + ReplyText(replies[0])};
  }
  if (credentials_.password && !credentials_.withheld) return Authenticate(needs_password_);
  if (!needs_password_) return std::nullopt;
  return NodeFailure{
      ExitCode::kUsage,
      credentials_.withheld
          ? "it needs a password, which is not sent to a node flagged fail"
          : "it needs a password; give it in VALKEYCLI_AUTH, with --askpass or with -a"};
}

std::optional<NodeFailure> NodeSession::Call(const std::vector<net::Command>& commands,
                                             std::vector<resp::Reply>* replies) {
  std::optional<NodeFailure> failure = connection_ ? std::nullopt : LogIn();
  if (!failure) failure = Exchange(commands, replies);
  if (failure) Close();
  return failure;
}

}  // namespace gossamer::tool
