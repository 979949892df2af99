// The DataHost runs a DataNode on the data thread, and gives it the operating system as its
// Environment. More threads serve clients if the directive io-threads says so; a thread that calls
// the node holds the DataLock.
//
// Thread safety: the public functions are for the bus thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_DATA_HOST_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_DATA_HOST_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <thread>
#include <utility>

#include "absl/status/status.h"
#include "core/node/data_node.h"
#include "tools/gossamer_server/bus/bus_host.h"
#include "tools/gossamer_server/bus/bus_port.h"
#include "tools/gossamer_server/bus/data_side.h"
#include "tools/gossamer_server/bus/message_relay.h"
#include "tools/gossamer_server/clients/client_port.h"
#include "tools/gossamer_server/config_applier.h"
#include "tools/gossamer_server/disk/file_storage.h"
#include "tools/gossamer_server/net/host_config.h"
#include "tools/gossamer_server/net/socket_dialer.h"
#include "tools/gossamer_server/os/background_thread.h"
#include "tools/gossamer_server/os/data_lock.h"
#include "tools/gossamer_server/os/event_loop.h"
#include "tools/gossamer_server/os/heap.h"
#include "tools/gossamer_server/os/log_file.h"
#include "tools/gossamer_server/os/supervision.h"
#include "tools/gossamer_server/system_info.h"
#include "tools/os/server_clock.h"

namespace gossamer::server {

class DataHost final : public DataSide, private Process {
 public:
  // All of them outlive the host. `bus` is null outside of a cluster. `io` is that of the bus
  // thread, and is stopped when the node wants the process to end.
  DataHost(HostConfig* config, BusHost* bus, asio::io_context* io, LogFile* log,
           Supervision* supervision);
  ~DataHost() override;

  // Opens the client port, and loads the data of the last process on the data thread. `loaded` is
  // called on the bus thread once that is over.
  absl::Status Start(std::function<void(absl::Status)> loaded);
  // See DataNode::Open. If that succeeds, the data thread calls `ready` before it serves a client.
  void Open(std::function<void()> ready);
  // Begins the shutdown that is configured for the signal. If the data cannot be saved the server
  // goes on, and `refused` is called on the bus thread.
  void AskToEnd(int signal, std::function<void()> refused);
  // Asks the thread to end. It may need the bus until stopped() is true.
  void RequestStop() { loop_.Stop(); }
  // DEBUG RESTART has ended the server. REQUIRES: it has stopped.
  bool restarts() {
    const DataLockGuard held(&lock_);
    return node_.restarts();
  }
  bool stopped() const { return stopped_; }
  void Join();

  DataStatus status() const override { return member_.status(); }
  Instant busy_since() const override { return {busy_since_us_.load(std::memory_order_relaxed)}; }
  void Apply(ClusterUpdate update) override;
  void Deliver(ChannelMessage message) override { inbound_.Add(std::move(message)); }

 private:
  const ProcessInfo& info() const override { return info_; }
  uint64_t Random() override;
  void Free(std::unique_ptr<Keyspace> keys) override;
  void ReleasePages(std::span<char> pages) override { DiscardPages(pages); }
  void PurgeHeap() override { PurgeHeapNow(); }
  std::unique_ptr<HeapAdvisor> NewHeapAdvisor() override { return NewJemallocAdvisor(); }
  void OnLoaded(const absl::Status& status) override;
  void OnFinalSave() override { supervision_.OnStopping(); }
  void OnFinalSaveFailed() override { supervision_.OnFinalSaveFailed(); }
  void Exit() override { io_->stop(); }
  bool exiting() const override { return loop_.stopped(); }
  void Crash(CrashKind kind) override;
  void ServeOthers(ClientSocket* busy) override GOSSAMER_WITH_DATA_LOCK;
  void RunExclusively(absl::FunctionRef<void()> run) override;
  void AfterUpdates(std::function<void()> run) override { loop_.Post(std::move(run)); }
  std::optional<ConfigRefusal> PrepareConfig(const ServerConfig& next,
                                             const std::set<std::string>& changed) override
      GOSSAMER_WITH_DATA_LOCK {
    return applier_.Prepare(next, changed, node_.data().replica);
  }
  void CommitConfig() override GOSSAMER_WITH_DATA_LOCK { applier_.Commit(node_.data().replica); }

  void WarnOfOpenAccess() GOSSAMER_WITH_DATA_LOCK;
  void Loop() GOSSAMER_WITHOUT_DATA_LOCK;
  void BeginTurn() GOSSAMER_WITHOUT_DATA_LOCK;
  // Each returns when the next turn is due.
  Instant EndTurn() GOSSAMER_WITHOUT_DATA_LOCK;
  Instant Poll() GOSSAMER_WITHOUT_DATA_LOCK;

  HostConfig& config_;
  LogFile& log_;
  Supervision& supervision_;
  asio::io_context* io_;
  DataLock lock_;
  EventLoop loop_{&lock_};
  SystemClock clock_;
  SystemInfo info_{config_};
  FileStorage disk_{config_, &loop_, &log_};
  SocketDialer dialer_{config_, io_, &loop_};
  BusPort member_;
  InboundMessages inbound_{&loop_};
  BackgroundThread freeing_;
  DataNode node_ ABSL_GUARDED_BY(kDataLock);
  ClientPort clients_{config_, &node_, &lock_, &loop_, &log_};
  ConfigApplier applier_{&config_, &clients_, &log_, io_};
  std::function<void(absl::Status)> loaded_;
  Instant next_second_;
  // In ticks of the clock: when this turn began, and what the last one took.
  uint64_t turn_began_ = 0;
  uint64_t last_turn_ticks_ = 0;
  std::atomic<int64_t> busy_since_us_{kNever.us};
  std::atomic<bool> stopped_{false};
  std::thread thread_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_DATA_HOST_H_
