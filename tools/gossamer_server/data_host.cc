#include "tools/gossamer_server/data_host.h"

#include <csignal>
#include <cstdlib>
#include <utility>
#include <variant>

#include "asio/post.hpp"
#include "tools/gossamer_server/bus/bus_calls.h"
#include "tools/gossamer_server/clients/client_connection.h"
#include "tools/gossamer_server/disk/abandoned_files.h"
#include "tools/gossamer_server/os/crash_report.h"
#include "tools/gossamer_server/os/random_id.h"

namespace gossamer::server {

DataHost::DataHost(HostConfig* config, BusHost* bus, asio::io_context* io, LogFile* log,
                   Supervision* supervision)
    : config_(*config),
      log_(*log),
      supervision_(*supervision),
      io_(io),
      member_(bus, io, &loop_),
      node_(config, {clock_, log_, disk_, dialer_, *this, bus == nullptr ? nullptr : &member_}) {}

DataHost::~DataHost() { Join(); }

absl::Status DataHost::Start(std::function<void(absl::Status)> loaded) {
  const DataLockGuard held(&lock_);
  loaded_ = std::move(loaded);
  if (absl::Status made = loop_.status(); !made.ok()) return made;
  if (absl::Status read = info_.Load(); !read.ok()) return read;
  if (absl::Status started = node_.Start(); !started.ok()) return started;
  if (absl::Status listening = clients_.Start(); !listening.ok()) return listening;
  // As with Valkey, clients of a server with little data wait instead of getting LOADING.
  constexpr Duration kQuickStart = Millis(100);
  clients_.PauseAccepting();
  next_second_ = MonotonicNow() + kQuickStart;
  WarnOfOpenAccess();
  return StartThread([this] { Loop(); }, &thread_);
}

void DataHost::WarnOfOpenAccess() {
  if (!clients_.IsOpenToOtherMachines()) return;
  log_.Warning(
      "WARNING: this server accepts connections from other machines and has no password. Anyone "
      "who can reach its port can read, change and delete all data. Set requirepass or ACL users, "
      "set protected-mode yes, or bind to 127.0.0.1.");
}

void DataHost::Open(std::function<void()> ready) {
  loop_.Post([this, ready = std::move(ready)]() GOSSAMER_WITH_DATA_LOCK {
    if (!node_.Open()) return;
    // Beside damaged files, they may be worth a look.
    if (!node_.data().has_damaged_files) RemoveAbandonedFiles(config_, &disk_);
    ready();
    next_second_ = {};
  });
}

void DataHost::AskToEnd(int signal, std::function<void()> refused) {
  loop_.Post([this, signal, refused = std::move(refused)]() GOSSAMER_WITH_DATA_LOCK {
    node_.RequestShutdown(signal == SIGINT ? config_.on_sigint : config_.on_sigterm,
                          [this, refused] { OnBus(io_, refused); });
  });
}

void DataHost::Join() {
  loop_.Stop();
  if (thread_.joinable()) thread_.join();
}

void DataHost::Apply(ClusterUpdate update) {
  for (const ClusterOrder& order : update) {
    const auto* lease = std::get_if<order::ServeUntil>(&order);
    if (lease != nullptr && lease->lease_end != kNever) member_.RenewLease(lease->lease_end);
  }
  loop_.Post([this, update = std::move(update)]() GOSSAMER_WITH_DATA_LOCK { node_.Apply(update); });
}

// ---- Turns ----

void DataHost::Loop() {
  loop_.Run([this] { BeginTurn(); }, [this] { return EndTurn(); });
  clients_.StopThreads();
  const DataLockGuard held(&lock_);
  // The sockets close before the last save, which can take long.
  node_.Disconnect();
  clients_.CloseAll();
  node_.Stop();
  stopped_ = true;
}

void DataHost::BeginTurn() {
  turn_began_ = clock_.Ticks();
  const Now now = SampleClocks();
  busy_since_us_.store(now.mono.us, std::memory_order_relaxed);
  clients_.own().BeginTurn(now);
  const DataLockGuard held(&lock_);
  if (!lock_.lent()) node_.AdvanceTo(now);
  ClientTable& table = node_.clients();
  ++table.stats().turns;
  table.stats().turn_ns += table.cycle_clock().NanosOf(last_turn_ticks_);
}

Instant DataHost::EndTurn() {
  lock_.LetOthersFirst();
  const Instant due = Poll();
  const bool more = clients_.own().EndTurn();
  busy_since_us_.store(kNever.us, std::memory_order_relaxed);
  last_turn_ticks_ = clock_.Ticks() - turn_began_;
  return more ? Instant{} : due;
}

Instant DataHost::Poll() {
  // While a slow script runs on another thread, this one checks so often whether it is over.
  constexpr Duration kWhileLent = Millis(10);
  const DataLockGuard held(&lock_);
  if (lock_.lent()) return MonotonicNow() + kWhileLent;
  const Instant now = node_.data().now.mono;
  if (now >= next_second_) {
    next_second_ = now + Seconds(1);
    applier_.Refresh(now, node_.data().replica);
    clients_.ResumeAccepting();
  }
  const bool delivering = inbound_.DeliverSome(&node_);
  const Instant due = node_.Poll();
  loop_.LimitEvents(node_.connections_per_turn());
  return delivering ? now : due;
}

// ---- Process ----

uint64_t DataHost::Random() { return RandomSeed(); }

void DataHost::Free(std::unique_ptr<Keyspace> keys) {
  // When clients flush faster than the background thread frees, they have to wait for the freeing.
  constexpr size_t kMaxPending = 2;
  if (freeing_.pending() >= kMaxPending) return;
  // A function that can be copied cannot own them alone.
  freeing_.Do([keys = std::shared_ptr<Keyspace>(std::move(keys))]() mutable { keys = nullptr; });
}

void DataHost::OnLoaded(const absl::Status& status) {
  asio::post(*io_, [this, status] { loaded_(status); });
}

void DataHost::Crash(CrashKind kind) {
  if (kind == CrashKind::kSegfault) Segfault();
  std::abort();
}

void DataHost::ServeOthers(ClientSocket* busy) {
  clients_.ServeOthers(static_cast<ClientConnection*>(busy));
  // Serving clients counts as progress.
  if (busy_since_us_ != kNever.us) busy_since_us_ = MonotonicNow().us;
}

void DataHost::RunExclusively(absl::FunctionRef<void()> run) { OnBus(io_, run); }

}  // namespace gossamer::server
