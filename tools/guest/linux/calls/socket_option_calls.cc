// The system calls for the options of sockets.
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/kernel/system_files.h"
#include "tools/guest/linux/kernel/tcp_socket.h"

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

// An option of TCP that is on or off.
struct FlagOption {
  int key;
  bool TcpSocket::Options::* value;
};
constexpr FlagOption kFlagOptions[] = {
    {OptionKey(SOL_SOCKET, SO_KEEPALIVE), &TcpSocket::Options::keepalive},
    {OptionKey(SOL_SOCKET, SO_REUSEADDR), &TcpSocket::Options::reuses_address},
    {OptionKey(SOL_SOCKET, SO_REUSEPORT), &TcpSocket::Options::reuses_port},
    {OptionKey(IPPROTO_TCP, TCP_NODELAY), &TcpSocket::Options::no_delay}};

// An option that is only stored. One with a name could make a difference on Linux, and is reported.
struct InertOption {
  int key;
  int initial;
  const char* name = nullptr;
};
constexpr InertOption kInertOptions[] = {
    // The first three matter only for TCP.
    {OptionKey(SOL_SOCKET, SO_KEEPALIVE), 0},
    {OptionKey(SOL_SOCKET, SO_REUSEADDR), 0},
    {OptionKey(SOL_SOCKET, SO_REUSEPORT), 0},
    {OptionKey(SOL_SOCKET, SO_BROADCAST), 0},
    {OptionKey(SOL_SOCKET, SO_OOBINLINE), 0},
    {OptionKey(SOL_SOCKET, SO_INCOMING_NAPI_ID), 0},
    {OptionKey(SOL_SOCKET, SO_PRIORITY), 0},
    {OptionKey(IPPROTO_IP, IP_TOS), 0},
    {OptionKey(IPPROTO_IP, IP_TTL), 64},
    {OptionKey(IPPROTO_IP, IP_MTU_DISCOVER), IP_PMTUDISC_WANT},
    {OptionKey(IPPROTO_IP, IP_RECVERR), 0},
    {OptionKey(SOL_SOCKET, SO_RCVBUF), 131'072, "SO_RCVBUF"},
    {OptionKey(SOL_SOCKET, SO_SNDBUF), 16'384, "SO_SNDBUF"},
    {OptionKey(IPPROTO_TCP, TCP_CORK), 0, "TCP_CORK"},
    {OptionKey(IPPROTO_TCP, TCP_QUICKACK), 1, "TCP_QUICKACK"},
    {OptionKey(IPPROTO_TCP, TCP_LINGER2), 60, "TCP_LINGER2"},
    {OptionKey(IPPROTO_TCP, TCP_MAXSEG), 536, "TCP_MAXSEG"},
    {OptionKey(IPPROTO_TCP, TCP_WINDOW_CLAMP), 0, "TCP_WINDOW_CLAMP"},
    {OptionKey(IPPROTO_TCP, TCP_SYNCNT), 6, "TCP_SYNCNT"}};

// An option that keeps the default of Linux. A change is refused, since a program would rely on it.
struct FixedOption {
  int key;
  int value;
};
constexpr FixedOption kFixedOptions[] = {{OptionKey(SOL_SOCKET, SO_DEBUG), 0},
                                         {OptionKey(SOL_SOCKET, SO_DONTROUTE), 0},
                                         {OptionKey(SOL_SOCKET, SO_MARK), 0},
                                         {OptionKey(SOL_SOCKET, SO_RCVLOWAT), 1},
                                         {OptionKey(SOL_SOCKET, SO_SNDLOWAT), 1},
                                         {OptionKey(SOL_SOCKET, SO_TIMESTAMP), 0},
                                         {OptionKey(IPPROTO_TCP, TCP_FASTOPEN), 0},
                                         {OptionKey(IPPROTO_TCP, TCP_FASTOPEN_CONNECT), 0},
                                         {OptionKey(IPPROTO_TCP, TCP_THIN_LINEAR_TIMEOUTS), 0}};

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

// Returns the time of the first retransmission of the handshake after so many seconds.
// SOURCE: https://man7.org/linux/man-pages/man7/tcp.7.html
int DeferralOf(int wanted_s) {
  constexpr int kLongestIntervalS = 120;
  constexpr int kMostRetransmissions = 255;
  int total_s = 0;
  for (int i = 0; total_s < wanted_s && i < kMostRetransmissions; ++i)
    total_s += std::min(total_s + 1, kLongestIntervalS);
  return total_s;
}

// Returns nothing for an option that the socket does not act on.
Result SetTcpOption(Call& call, TcpSocket& socket, int value) {
  TcpSocket::Options options = socket.options();
  if (const auto* const flag = FindOption<FlagOption>(kFlagOptions, call)) {
    options.*flag->value = value != 0;
  } else if (const auto* const number = FindOption<NumericOption>(kNumericOptions, call)) {
    if (value < number->least || value > number->most) return -EINVAL;
    options.*number->value = value;
  } else if (KeyOf(call) == OptionKey(SOL_SOCKET, SO_LINGER)) {
    if (call.Word(4) < sizeof(linger)) return -EINVAL;
    options.linger_s.reset();
    if (value != 0) options.linger_s = call.Load<linger>(call.Word(3)).l_linger & INT_MAX;
  } else if (KeyOf(call) == OptionKey(IPPROTO_TCP, TCP_NOTSENT_LOWAT)) {
    if (value > 0) options.most_unsent_bytes = static_cast<size_t>(value);
  } else if (KeyOf(call) == OptionKey(IPPROTO_TCP, TCP_DEFER_ACCEPT)) {
    options.accept_deferral_s = DeferralOf(value);
  } else {
    return std::nullopt;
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
  auto* const tcp = dynamic_cast<TcpSocket*>(&socket);
  if (const Result result = tcp == nullptr ? std::nullopt : SetTcpOption(call, *tcp, value))
    return result;
  if (tcp == nullptr && call.Int(1) == IPPROTO_TCP) return -EOPNOTSUPP;
  const auto* const option = FindOption<InertOption>(kInertOptions, call);
  if (option == nullptr) return UnknownOption(call);
  socket.inert_options[option->key] = value;
  const bool matters = option->name != nullptr && socket.family() == AF_INET;
  return matters ? call.Ignored(absl::StrCat("with ", option->name), 0) : 0;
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

// Returns nothing for an option that the socket does not act on.
Result GetTcpOption(Call& call, const TcpSocket& socket) {
  const TcpSocket::Options& options = socket.options();
  if (const auto* const flag = FindOption<FlagOption>(kFlagOptions, call))
    return Give(call, options.*flag->value ? 1 : 0);
  if (const auto* const number = FindOption<NumericOption>(kNumericOptions, call))
    return Give(call, options.*number->value);
  switch (KeyOf(call)) {
    case OptionKey(IPPROTO_TCP, TCP_NOTSENT_LOWAT):
      return Give(call, static_cast<int>(options.most_unsent_bytes));
    case OptionKey(IPPROTO_TCP, TCP_DEFER_ACCEPT):
      return Give(call, options.accept_deferral_s);
    case OptionKey(IPPROTO_TCP, TCP_INFO):
      return Give(call, socket.Info());
    case OptionKey(IPPROTO_TCP, TCP_MAXSEG): {
      const uint32_t segment_bytes = socket.Info().tcpi_snd_mss;
      return segment_bytes == 0 ? std::nullopt : Give(call, segment_bytes);
    }
    case OptionKey(IPPROTO_TCP, TCP_CONGESTION):
      return Give(call, std::array<char, 16>{"cubic"});
    case OptionKey(IPPROTO_IP, IP_MTU):
      return socket.Info().tcpi_snd_mss == 0 ? -ENOTCONN : Give(call, ETHERMTU);
    default:
      return std::nullopt;
  }
}

Result GetOption(Call& call, SocketFile& socket) {
  const auto* const tcp = dynamic_cast<TcpSocket*>(&socket);
  switch (KeyOf(call)) {
    case OptionKey(SOL_SOCKET, SO_ERROR):
      return Give(call, socket.TakeError());
    case OptionKey(SOL_SOCKET, SO_TYPE):
      return Give(call, socket.socket_type());
    case OptionKey(SOL_SOCKET, SO_DOMAIN):
      return Give(call, socket.family());
    case OptionKey(SOL_SOCKET, SO_PROTOCOL):
      if (socket.family() != AF_INET) return Give(call, 0);
      return Give<int>(call, tcp != nullptr ? IPPROTO_TCP : IPPROTO_UDP);
    case OptionKey(SOL_SOCKET, SO_ACCEPTCONN):
      return Give(call, socket.listening() ? 1 : 0);
    case OptionKey(SOL_SOCKET, SO_PEERCRED): {
      const uid_t user = socket.peer_pid() != 0 ? uid_t{kUser} : static_cast<uid_t>(-1);
      return Give(call, ucred{socket.peer_pid(), user, user});
    }
    case OptionKey(SOL_SOCKET, SO_RCVTIMEO):
      return GiveTimeout(call, socket.read_timeout);
    case OptionKey(SOL_SOCKET, SO_SNDTIMEO):
      return GiveTimeout(call, socket.write_timeout);
    case OptionKey(SOL_SOCKET, SO_LINGER): {
      const std::optional<int> time_s = tcp == nullptr ? std::nullopt : tcp->options().linger_s;
      return Give(call, linger{time_s ? 1 : 0, time_s.value_or(0)});
    }
    default:
      break;
  }
  if (const Result result = tcp == nullptr ? std::nullopt : GetTcpOption(call, *tcp)) return result;
  if (tcp == nullptr && call.Int(1) == IPPROTO_TCP) return -EOPNOTSUPP;
  if (const auto* const option = FindOption<InertOption>(kInertOptions, call))
    return Give(call, socket.inert_options.emplace(option->key, option->initial).first->second);
  if (const auto* const option = FindOption<FixedOption>(kFixedOptions, call))
    return Give(call, option->value);
  return UnknownOption(call);
}

constexpr SystemCall kSocketOptionCalls[] = {
    {SYS_setsockopt, "setsockopt", OnSocket<SetOption>},
    {SYS_getsockopt, "getsockopt", OnSocket<GetOption>},
};

}  // namespace

std::span<const SystemCall> SocketOptionCalls() { return kSocketOptionCalls; }

}  // namespace gossamer::guest
