#include "tools/gossamer_server/clients/client_port.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "core/commands/state/place_table.h"
#include "tools/gossamer_server/clients/client_connection.h"
#include "tools/gossamer_server/net/sockets.h"
#include "tools/gossamer_server/os/crash_report.h"
#include "tools/gossamer_server/os/resources.h"
#include "tools/os/server_clock.h"

namespace gossamer::server {
namespace {

size_t KnownNodes(const Routing& routing) {
  const PlaceTable* const places = routing.shared_places.get();
  if (places == nullptr) return 1;
  size_t count = 0;
  for (size_t key = 0; key < places->size(); ++key) {
    if (places->Contains(static_cast<uint16_t>(key))) ++count;
  }
  return count;
}

}  // namespace

class ClientPort::Listener final : public Watched {
 public:
  Listener(ClientPort* port, int descriptor, bool tls)
      : port_(port), descriptor_(descriptor), tls_(tls) {}
  ~Listener() override { Close(); }

  void Close() {
    if (descriptor_ >= 0) ::close(std::exchange(descriptor_, -1));
  }
  int descriptor() const { return descriptor_; }
  bool tls() const { return tls_; }
  void OnReady(Readiness /*ready*/) override GOSSAMER_WITH_DATA_LOCK {
    if (descriptor_ >= 0) port_->Accept(this);
  }
  bool serves_clients() const override { return true; }

 private:
  ClientPort* port_;
  int descriptor_;
  bool tls_;
};

struct ClientPort::Thread {
  explicit Thread(DataLock* lock) : loop(lock) {}

  EventLoop loop;
  std::thread thread;
};

ClientPort::ClientPort(const HostConfig& config, DataNode* node, DataLock* lock, EventLoop* loop,
                       Log* log)
    : config_(config), node_(*node), lock_(*lock), loop_(loop), log_(*log) {
  workers_.push_back(std::make_unique<ClientWorker>(this, loop));
  running_ = own_ = workers_.front().get();
}

ClientPort::~ClientPort() { StopThreads(); }

absl::Status ClientPort::AddThreads(int64_t count) {
  while (std::ssize(workers_) < count && !threads_end_) {
    auto thread = std::make_unique<Thread>(&lock_);
    if (absl::Status made = thread->loop.status(); !made.ok()) return made;
    auto made = std::make_unique<ClientWorker>(this, &thread->loop);
    const auto run = [&loop = thread->loop, worker = made.get()] {
      // It has nothing to do by itself.
      loop.Run([worker] { worker->BeginTurn(SampleClocks()); },
               [worker] { return worker->EndTurn() ? Instant{} : kNever; });
    };
    if (absl::Status started = StartThread(run, &thread->thread); !started.ok()) return started;
    workers_.push_back(std::move(made));
    threads_.push_back(std::move(thread));
  }
  return absl::OkStatus();
}

absl::Status ClientPort::Start() {
  if (absl::Status started = AddThreads(config_.io_threads); !started.ok()) return started;
  absl::Status listening = Listen(config_, /*tls=*/false);
  listening.Update(Listen(config_, /*tls=*/true));
  if (!listening.ok() || config_.unix_socket.empty()) return listening;
  absl::Status local = ListenLocally();
  if (local.ok() || listeners_.empty()) return local;
  // DEVIATION: Valkey exits. The path in a valkey.conf is often that of another user.
  log_.Warning(std::string(local.message()));
  return absl::OkStatus();
}

absl::Status ClientPort::ListenLocally() {
  const absl::StatusOr<int> descriptor = OpenUnixListener(config_);
  if (!descriptor.ok()) return descriptor.status();
  local_ = listeners_.emplace_back(std::make_unique<Listener>(this, *descriptor, false)).get();
  return loop_->Watch(*descriptor, local_, true, false);
}

absl::Status ClientPort::Listen(const ServerConfig& config, bool tls) {
  const uint16_t port = config.client_port(tls);
  if (port == 0 || config.bind.empty()) return absl::OkStatus();
  std::vector<int> descriptors;
  absl::Status listening = OpenListeners(config, port, "clients", &descriptors);
  for (const int descriptor : descriptors) {
    const absl::Status marked = MarkSocket(descriptor, config.socket_mark);
    if (!marked.ok()) log_.Warning(std::string(marked.message()));
    listeners_.push_back(std::make_unique<Listener>(this, descriptor, tls));
    listening.Update(loop_->Watch(descriptor, listeners_.back().get(), true, false));
  }
  return listening;
}

void ClientPort::StopListening(bool tls) {
  for (auto& listener : listeners_) {
    if (listener->tls() != tls || listener.get() == local_) continue;
    loop_->Forget(listener->descriptor());
    listener->Close();
    closed_listeners_.push_back(std::move(listener));
  }
  std::erase(listeners_, nullptr);
  // This may be another thread than the loop's, which may have news for them in its hands.
  loop_->Post([this]() GOSSAMER_WITH_DATA_LOCK {
    for (auto& listener : std::exchange(closed_listeners_, {})) loop_->Retire(std::move(listener));
  });
}

absl::Status ClientPort::Move(const ServerConfig& next) {
  std::vector<bool> kinds;
  for (const bool tls : {false, true}) {
    if (next.bind != config_.bind || next.client_port(tls) != config_.client_port(tls)) {
      kinds.push_back(tls);
    }
  }
  const auto listen_as = [&](const ServerConfig& config) GOSSAMER_WITH_DATA_LOCK {
    // The old sockets go first, as the new ones may want their ports.
    for (const bool tls : kinds) StopListening(tls);
    absl::Status listening;
    for (const bool tls : kinds) listening.Update(Listen(config, tls));
    return listening;
  };
  absl::Status moved = listen_as(next);
  if (moved.ok()) return moved;
  if (const absl::Status back = listen_as(config_); !back.ok()) {
    log_.Warning(std::string(back.message()));
  }
  return moved;
}

void ClientPort::StopThreads() {
  {
    // A client of another thread may still ask for more of them.
    const DataLockGuard held(&lock_);
    threads_end_ = true;
  }
  for (const auto& thread : threads_) thread->loop.Stop();
  for (const auto& thread : threads_) {
    if (thread->thread.joinable()) thread->thread.join();
  }
}

void ClientPort::Accept(Listener* listener) {
  const int64_t most = listener->tls() ? config_.tls_accepts_per_turn : config_.accepts_per_turn;
  for (int64_t i = 0; i < most; ++i) {
    const int descriptor =
        ::accept4(listener->descriptor(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (descriptor >= 0) {
      Take(descriptor, listener->tls());
      continue;
    }
    if (errno == EAGAIN) return;
    // These concern one connection; see accept(2). No new event would announce the next one.
    constexpr int kRetried[] = {EINTR,       ECONNABORTED, EPROTO,   ENETDOWN,
                                ENOPROTOOPT, EHOSTDOWN,    ENONET,   EHOSTUNREACH,
                                EOPNOTSUPP,  ENETUNREACH,  ETIMEDOUT};
    // Most likely the process has no descriptors left. Others may be closed within a second.
    if (std::ranges::count(kRetried, errno) == 0) return PauseAccepting();
  }
  // Others are served before those that are left.
  loop_->Change(listener->descriptor(), listener, true, false);
}

void ClientPort::Take(int descriptor, bool tls) {
  ClientAddress address;
  if (!PrepareClient(descriptor, config_.tcp_keepalive_s, &address)) {
    ::close(descriptor);
    return;
  }
  const PeerInfo peer{address.remote, address.local, address.ipv6, address.loopback, tls};
  const size_t room = config_.cluster_enabled
                          ? RoomBesideBus(config_, KnownNodes(*node_.data().routing))
                          : SIZE_MAX;
  if (const std::optional<std::string_view> error = node_.clients().Refusal(peer, room)) {
    ::send(descriptor, error->data(), error->size(), MSG_NOSIGNAL);
    ::close(descriptor);
    return;
  }
  const size_t threads = std::min(workers_.size(), static_cast<size_t>(config_.io_threads));
  ClientWorker* const worker = workers_[++accepted_ % threads].get();
  auto connection = std::make_unique<ClientConnection>(this, worker, descriptor, peer);
  ClientConnection* const key = connection.get();
  connections_[key] = std::move(connection);
  key->Wake();
}

void ClientPort::PauseAccepting() {
  accepting_ = false;
  for (const auto& one : listeners_) loop_->Change(one->descriptor(), one.get(), false, false);
}

void ClientPort::ResumeAccepting() {
  if (std::exchange(accepting_, true)) return;
  for (const auto& one : listeners_) loop_->Change(one->descriptor(), one.get(), true, false);
}

bool ClientPort::IsOpenToOtherMachines() const {
  if (config_.protected_mode || !node_.data().users.open()) return false;
  const bool needs_certificate = config_.tls.auth_clients == ClientCertificates::kRequired;
  return std::ranges::any_of(listeners_, [&](const auto& listener) GOSSAMER_WITH_DATA_LOCK {
    return listener.get() != local_ && !(listener->tls() && needs_certificate) &&
           IsReachableFromOutside(listener->descriptor());
  });
}

void ClientPort::ServeOthers(ClientConnection* busy) {
  ClientWorker* const worker = running_;
  busy->Suspend();
  lock_.Lend();
  worker->TurnWithin();
  lock_.LetOthersFirst();
  lock_.TakeBack();
  running_ = worker;
  busy->Resume();
}

void ClientPort::CloseAll() {
  for (const auto& listener : listeners_) loop_->Forget(listener->descriptor());
  listeners_.clear();
  if (std::exchange(local_, nullptr) != nullptr)
    ::unlink(StoredPath(config_, config_.unix_socket).c_str());
  for (const auto& worker : workers_) worker->EndRetired();
}

}  // namespace gossamer::server
