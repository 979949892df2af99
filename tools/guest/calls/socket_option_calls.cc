// The system calls for the options of sockets.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "tools/guest/calls/call.h"
#include "tools/guest/kernel/tcp_socket.h"

namespace gossamer::guest {
namespace {

constexpr int OptionKey(int level, int name) { return level << 16 | name; }
int KeyOf(const Call& call) { return OptionKey(call.Int(1) & 0x7fff, call.Int(2)); }

// An option of TCP that is a number. SOURCE for the limits: Linux 6.5, include/net/tcp.h.
struct NumericOption {
  int key;
  int TcpSocket::Options::* value;
  int least;
  int most;
};
constexpr NumericOption kNumericOptions[] = {
    {OptionKey(IPPROTO_TCP, TCP_KEEPIDLE), &TcpSocket::Options::keepalive_idle_s, 1, 32767},
    {OptionKey(IPPROTO_TCP, TCP_KEEPINTVL), &TcpSocket::Options::keepalive_interval_s, 1, 32767},
    {OptionKey(IPPROTO_TCP, TCP_KEEPCNT), &TcpSocket::Options::keepalive_probes, 1, 127},
    {OptionKey(IPPROTO_TCP, TCP_USER_TIMEOUT), &TcpSocket::Options::user_timeout_ms, 0, INT_MAX}};

// An option that is only stored. One with a name could make a difference on Linux, and is reported.
struct InertOption {
  int key;
  int initial;
  const char* name = nullptr;
};
constexpr InertOption kInertOptions[] = {
    // A port is free as soon as its listener is closed.
    {OptionKey(SOL_SOCKET, SO_REUSEADDR), 0},
    {OptionKey(SOL_SOCKET, SO_REUSEPORT), 0},
    {OptionKey(SOL_SOCKET, SO_BROADCAST), 0},
    {OptionKey(SOL_SOCKET, SO_OOBINLINE), 0},
    {OptionKey(SOL_SOCKET, SO_INCOMING_NAPI_ID), 0},
    {OptionKey(IPPROTO_IP, IP_TOS), 0},
    {OptionKey(IPPROTO_IP, IP_RECVERR), 0},
    {OptionKey(SOL_SOCKET, SO_RCVBUF), 131'072, "SO_RCVBUF"},
    {OptionKey(SOL_SOCKET, SO_SNDBUF), 16'384, "SO_SNDBUF"},
    {OptionKey(IPPROTO_TCP, TCP_CORK), 0, "TCP_CORK"},
    {OptionKey(IPPROTO_TCP, TCP_QUICKACK), 1, "TCP_QUICKACK"},
    {OptionKey(IPPROTO_TCP, TCP_SYNCNT), 6, "TCP_SYNCNT"}};

template <class Option>
const Option* FindOption(std::span<const Option> options, const Call& call) {
  const auto found = std::ranges::find(options, KeyOf(call), &Option::key);
  return found == options.end() ? nullptr : &*found;
}

Result UnknownOption(Call& call) {
  return call.Ignored(absl::StrCat("with option ", call.Int(2), " of level ", call.Int(1)),
                      -ENOPROTOOPT);
}

std::optional<Duration> LoadTimeout(Call& call) {
  const auto time = call.Load<timeval>(call.Word(3));
  const Duration timeout = DurationOf({time.tv_sec, time.tv_usec * 1000});
  return timeout.us == 0 ? std::nullopt : std::optional(timeout);
}

Result SetTcpOption(Call& call, TcpSocket& socket, int value) {
  TcpSocket::Options options = socket.options();
  switch (KeyOf(call)) {
    case OptionKey(SOL_SOCKET, SO_KEEPALIVE):
      options.keepalive = value != 0;
      break;
    case OptionKey(SOL_SOCKET, SO_LINGER):
      if (call.Word(4) < sizeof(linger)) return -EINVAL;
      options.linger_s.reset();
      if (value != 0) options.linger_s = call.Load<linger>(call.Word(3)).l_linger & INT_MAX;
      break;
    case OptionKey(IPPROTO_TCP, TCP_NODELAY):
      options.no_delay = value != 0;
      break;
    case OptionKey(IPPROTO_TCP, TCP_NOTSENT_LOWAT):
      if (value > 0) options.most_unsent_bytes = static_cast<size_t>(value);
      break;
    default:
      const auto* const option = FindOption<NumericOption>(kNumericOptions, call);
      if (option == nullptr) return UnknownOption(call);
      if (value < option->least || value > option->most) return -EINVAL;
      options.*option->value = value;
  }
  socket.SetOptions(options);
  return 0;
}

Result SetOption(Call& call, SocketFile& socket) {
  const int value = call.Load<int>(call.Word(3));
  if (call.Int(1) == SOL_SOCKET && (call.Int(2) == SO_RCVTIMEO || call.Int(2) == SO_SNDTIMEO)) {
    (call.Int(2) == SO_RCVTIMEO ? socket.read_timeout : socket.write_timeout) = LoadTimeout(call);
    return 0;
  }
  if (const auto* const option = FindOption<InertOption>(kInertOptions, call)) {
    socket.inert_options[option->key] = value;
    const bool matters = option->name != nullptr && socket.family() == AF_INET;
    return matters ? call.Ignored(absl::StrCat("with ", option->name), 0) : 0;
  }
  auto* const tcp = dynamic_cast<TcpSocket*>(&socket);
  if (tcp != nullptr) return SetTcpOption(call, *tcp, value);
  return call.Int(1) == IPPROTO_TCP ? -EOPNOTSUPP : UnknownOption(call);
}

template <class T>
Result Give(Call& call, const T& value) {
  const size_t bytes = std::min<size_t>(call.Load<socklen_t>(call.Word(4)), sizeof value);
  return StoreSized(call, call.Word(3), call.Word(4),
                    {reinterpret_cast<const char*>(&value), bytes});
}

Result GiveTimeout(Call& call, std::optional<Duration> timeout) {
  const int64_t us = timeout.value_or(Duration{}).us;
  return Give(call, timeval{us / 1'000'000, us % 1'000'000});
}

Result GetOption(Call& call, SocketFile& socket) {
  const auto* const tcp = dynamic_cast<TcpSocket*>(&socket);
  const TcpSocket::Options options = tcp == nullptr ? TcpSocket::Options() : tcp->options();
  switch (KeyOf(call)) {
    case OptionKey(SOL_SOCKET, SO_ERROR):
      return Give(call, socket.TakeError());
    case OptionKey(SOL_SOCKET, SO_TYPE):
      return Give(call, socket.socket_type());
    case OptionKey(SOL_SOCKET, SO_DOMAIN):
      return Give(call, socket.family());
    case OptionKey(SOL_SOCKET, SO_PROTOCOL):
      if (socket.family() == AF_UNIX) return Give(call, 0);
      return Give<int>(call, tcp != nullptr ? IPPROTO_TCP : IPPROTO_UDP);
    case OptionKey(SOL_SOCKET, SO_RCVTIMEO):
      return GiveTimeout(call, socket.read_timeout);
    case OptionKey(SOL_SOCKET, SO_SNDTIMEO):
      return GiveTimeout(call, socket.write_timeout);
    case OptionKey(SOL_SOCKET, SO_KEEPALIVE):
      return Give(call, options.keepalive ? 1 : 0);
    case OptionKey(SOL_SOCKET, SO_LINGER):
      return Give(call, linger{options.linger_s ? 1 : 0, options.linger_s.value_or(0)});
    case OptionKey(IPPROTO_TCP, TCP_NODELAY):
      return Give(call, options.no_delay ? 1 : 0);
    case OptionKey(IPPROTO_TCP, TCP_INFO):
      return tcp != nullptr ? Give(call, tcp->Info()) : -EOPNOTSUPP;
    default:
      break;
  }
  if (const auto* const option = FindOption<NumericOption>(kNumericOptions, call))
    return Give(call, options.*option->value);
  if (const auto* const option = FindOption<InertOption>(kInertOptions, call))
    return Give(call, socket.inert_options.emplace(option->key, option->initial).first->second);
  return UnknownOption(call);
}

constexpr SystemCall kSocketOptionCalls[] = {
    {SYS_setsockopt, "setsockopt", OnSocket<SetOption>},
    {SYS_getsockopt, "getsockopt", OnSocket<GetOption>},
};

}  // namespace

std::span<const SystemCall> SocketOptionCalls() { return kSocketOptionCalls; }

}  // namespace gossamer::guest
