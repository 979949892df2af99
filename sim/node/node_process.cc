#include "sim/node/node_process.h"

#include <algorithm>
#include <span>
#include <utility>
#include <variant>

#include "core/base/cache_line.h"
#include "core/commands/dispatch/dump_loader.h"
#include "core/persistence/rdb_file.h"

namespace gossamer::sim {
namespace {

// A turn that follows another one at once begins so much later.
constexpr Duration kTurnGap = Micros(5);

}  // namespace

NodeProcess::NodeProcess(uint32_t node, server::ServerConfig config, uint64_t seed,
                         SimulatedStorage* files, const ProcessContext& context)
    : node_(node),
      context_(context),
      scheduler_(*context.scheduler),
      files_(*files),
      config_(std::move(config)),
      rng_(seed, "process"),
      disk_({node, files, context.servers, context.scheduler, context.ideal_disks}, this, this) {}

NodeProcess::~NodeProcess() {
  context_.streams->Listen(node_, nullptr);
  // No destructor may change a file. The owner of the files calls EndProcess.
  files_.Halt();
  halted_ = true;
  if (stopped_) return;
  clients_.DropUnsent();
  dialer_.DropUnsent();
}

// ---- Start and end ----

const Keyspace& NodeProcess::HeldKeys() const {
  const DataState& data = data_.data();
  const bool load_failed = halted_ && !data.complete && !data.primary.error.empty();
  if ((!data.loading_sync && !load_failed) || disk_.last_opened() == nullptr) return data.keys;
  if (loaded_file_ != disk_.last_opened()) {
    loaded_file_ = disk_.last_opened();
    file_keys_ = std::make_unique<Keyspace>(data.keys.shape());
    DumpLoader loader(&data, file_keys_.get(), /*for_replica=*/true);
    // The checkers report the keys that a damaged file lacks.
    RdbFileReader(&loader).FeedAll(*loaded_file_).IgnoreError();
  }
  return *file_keys_;
}

void NodeProcess::Start() {
  turn_began_ = clock_.time();
  if (absl::Status started = data_.Start(); !started.ok()) loaded_ = std::move(started);
  // The member starts at once, so only full syncs can be slowed down.
  const int64_t delay_us = std::exchange(config_.key_load_delay_us, 0);
  while (!loaded_ && !halted_) {
    data_.AdvanceTo(clock_.Read());
    const Instant due = data_.Poll();
    if (!loaded_) clock_.WaitUntil(clock_.ToVirtual(due));
  }
  config_.key_load_delay_us = delay_us;
  port_.NoteLoaded();
  const absl::Status loaded = loaded_.value_or(absl::AbortedError("the process has halted"));
  for (NodeObserver* observer : context_.observers) {
    loaded.ok() ? observer->OnLoaded(node_, &data_)
                : observer->OnLoadFailed(node_, std::string(loaded.message()));
  }
  if (!loaded.ok()) return Halt();
  data_.clients().meter().Observe(this);
  context_.streams->Listen(node_, [this](SocketPtr socket) {
    clients_.Enqueue(std::move(socket));
    Wake();
  });
}

void NodeProcess::OnLoaded(const absl::Status& status) {
  if (!std::exchange(loaded_, status)) return;
  for (NodeObserver* observer : context_.observers)
    observer->OnLoadFailed(node_, std::string(status.message()));
  Halt();
}

void NodeProcess::RequestShutdown() {
  PostAt(scheduler_.now(),
         [this] { data_.RequestShutdown(config_.on_sigterm, [this] { Halt(); }); });
}

void NodeProcess::Stop() {
  if (halted_ || std::exchange(stopped_, true)) return;
  data_.Disconnect();
  data_.Stop();
}

void NodeProcess::Halt() {
  if (std::exchange(halted_, true)) return;
  files_.Halt();
  port_.Later([node = node_](BusAccess& bus) { bus.Exit(node, /*orderly=*/false); });
}

std::optional<server::ConfigRefusal> NodeProcess::PrepareConfig(
    const server::ServerConfig& /*next*/, const std::set<std::string>& changed) {
  for (const std::string& name : changed) {
    if (name == "port" || name == "bind" || name.starts_with("tls-")) {
      return server::ConfigRefusal{name, "a simulated node keeps its ports"};
    }
  }
  return std::nullopt;
}

bool NodeProcess::Shows(server::LogLevel level) const {
  return std::ranges::any_of(context_.observers,
                             [level](const NodeObserver* one) { return one->ShowsLog(level); });
}

void NodeProcess::Write(server::LogLevel level, std::string_view text) {
  for (NodeObserver* observer : context_.observers) {
    if (observer->ShowsLog(level)) observer->OnLog(node_, level, text);
  }
}

void NodeProcess::OnDiskWait(const std::string& path) {
  if (!opened_ || in_final_save_ || stopped_ || halted_) return;
  for (NodeObserver* observer : context_.observers) observer->OnDiskWait(node_, config_, path);
}

void NodeProcess::Emit(const DataEvent& event) {
  for (NodeObserver* observer : context_.observers) observer->OnDataEvent(node_, event);
}

// ---- Turns ----

Instant NodeProcess::ReadyAt() const {
  if (halted_ || blocked()) return kNever;
  return std::max(clock_.time(), context_.servers->ReadyAt(node_));
}

bool NodeProcess::responsive() const { return ReadyAt() <= scheduler_.now() + Seconds(1); }

std::string NodeProcess::SyncObstacle() const {
  return data_.data().commit.refusal.empty() ? "" : data_.sync_status().missing;
}

void NodeProcess::Wake() {
  woken_ = true;
  if (running_) return;
  // A turn may call the member, so it never begins within a call from elsewhere.
  SetTimer(ReadyAt());
}

void NodeProcess::SetTimer(Instant at) {
  if (at == kNever || (!timers_.empty() && timers_.back() <= at)) return;
  timers_.push_back(at);
  scheduler_.At(at, [self = std::weak_ptr(self_), at] {
    if (const auto process = self.lock()) (*process)->OnTimer(at);
  });
}

void NodeProcess::OnTimer(Instant at) {
  if (context_.prefetches) {
    Prefetch();
    data_.Prefetch();
  }
  std::erase(timers_, at);
  const Instant now = scheduler_.now();
  if (!woken_ && step_ == Step::kServe && now < poll_due_) return SetTimer(poll_due_);
  const Instant ready = ReadyAt();
  // An event loop serves its clients between two iterations, even if each of them blocks.
  const bool member_blocks = ready != kNever && ready > now + Millis(1) && clock_.time() <= now;
  const bool overdue = member_blocks && std::exchange(yielded_, true);
  if (ready > now && !overdue) return SetTimer(ready);
  yielded_ = false;
  Run(now);
}

void NodeProcess::Hurry(Instant deadline) {
  // A partial write takes a further turn.
  constexpr int kMaxTurns = 4;
  for (int i = 0; i < kMaxTurns && !running_ && ReadyAt() <= deadline; ++i) {
    clock_.WaitUntil(ReadyAt());
    woken_ = true;
    clients_.RetryWrites();
    Run(deadline);
  }
}

void NodeProcess::Run(Instant limit) {
  running_ = true;
  bool over = false;
  while (!over && !halted_ && !blocked() && clock_.time() <= limit) {
    if (step_ == Step::kServe) {
      Serve();
      step_ = Step::kFlush;
    } else if (step_ == Step::kFlush) {
      Flush();
      step_ = Step::kWrite;
    } else {
      woken_ = clients_.Write() || woken_;
      step_ = Step::kServe;
      over = true;
    }
  }
  running_ = false;
  last_blocked_.Record(scheduler_.now(), clock_.time());
  if (!over) return SetTimer(ReadyAt());
  turn_began_ = kNever;
  if (exiting_) {
    // No further turn begins.
    stalled_ = true;
    return port_.Later([node = node_](BusAccess& bus) { bus.Exit(node, /*orderly=*/true); });
  }
  const Instant next = clock_.time() + (scheduler_.instant() ? Duration{} : kTurnGap);
  SetTimer(woken_ ? next : std::max(next, poll_due_));
}

void NodeProcess::Serve() {
  woken_ = false;
  turn_began_ = clock_.time();
  data_.AdvanceTo(clock_.Read());
  for (const std::function<void()>& task : std::exchange(posted_, {})) task();
  dialer_.Dispatch();
  clients_.ServeReady();
  poll_due_ = clock_.WhenDue(data_.Poll());
  // What these commands write reaches replicas in the next turn.
  data_.TakePollWanted();
  clients_.ServeWoken();
  woken_ = data_.TakePollWanted() || woken_;
  for (NodeObserver* observer : context_.observers) observer->AfterCommands(node_);
  waits_for_bus_ = port_.TakeWaited() && bus_stalled_;
}

void NodeProcess::Flush() {
  const std::span<server::Connection* const> flushed = clients_.Flush();
  if (flushed.empty() || halted_) return;
  for (NodeObserver* observer : context_.observers) {
    observer->OnRepliesReleased(node_, clock_.time(), flushed);
  }
}

void NodeProcess::BeforeCommand(const Session& session) {
  for (NodeObserver* observer : context_.observers) observer->BeforeCommand(node_, session);
}

void NodeProcess::AfterCommand(const Session& session, const Request& request,
                               const Command* command, std::string_view reply) {
  for (NodeObserver* observer : context_.observers) {
    observer->AfterCommand(node_, session, request, command, reply);
  }
  const bool of_client = !session.from_primary && !session.replica;
  if (of_client && std::exchange(stalls_before_reply_, false)) stalled_ = true;
}

void NodeProcess::PostAt(Instant at, std::function<void()> task) {
  scheduler_.At(at, [self = std::weak_ptr(self_), task = std::move(task)]() mutable {
    if (const auto process = self.lock()) {
      (*process)->posted_.push_back(std::move(task));
      (*process)->Wake();
    }
  });
}

void NodeProcess::SetStalled(bool stalled) {
  if (exiting_ && step_ == Step::kServe) return;
  stalled_ = stalled;
  stalls_before_reply_ = false;
  if (stalled) turn_began_ = std::min(turn_began_, scheduler_.now());
  if (!stalled && step_ == Step::kServe) turn_began_ = kNever;
  Wake();
}

void NodeProcess::SetBusStalled(bool stalled) {
  bus_stalled_ = stalled;
  waits_for_bus_ = waits_for_bus_ && stalled;
  Wake();
}

// ---- The bus thread ----

// Returns when a message of now reaches the data thread.
Instant NodeProcess::ThreadDelay() {
  constexpr uint64_t kLongestUs = 100;
  const Duration delay = Micros(static_cast<int64_t>(rng_.Below(kLongestUs)));
  last_message_ =
      std::max(last_message_, scheduler_.now() + (scheduler_.instant() ? Duration{} : delay));
  return last_message_;
}

void NodeProcess::Prefetch() const {
  PrefetchExcept(*this, config_, data_);
  PrefetchLine(&config_.stall_timeout_ms);
}

void NodeProcess::EndMemberTurn() {
  const Servers& servers = *context_.servers;
  server::ClusterUpdate update = member_.EndTurn(*servers.node(node_), servers.NowOf(node_));
  if (update.empty()) return;
  for (const server::ClusterOrder& order : update) {
    const auto* lease = std::get_if<server::order::ServeUntil>(&order);
    if (lease != nullptr && lease->lease_end != kNever) port_.RenewLease(lease->lease_end);
  }
  Post(std::move(update));
}

void NodeProcess::Post(server::ClusterUpdate update) {
  PostAt(ThreadDelay(), [this, update = std::move(update)] { Apply(update); });
}

void NodeProcess::Apply(const server::ClusterUpdate& update) {
  for (NodeObserver* observer : context_.observers) observer->BeforeUpdate(node_, update);
  data_.Apply(update);
  if (!std::exchange(opened_, true)) data_.Open();
  for (NodeObserver* observer : context_.observers) observer->AfterUpdate(node_, update);
}

void NodeProcess::Deliver(server::ChannelMessage message) {
  PostAt(ThreadDelay(), [this, message = std::move(message)] {
    data_.Deliver(std::span(&message, 1), /*after_gap=*/false);
  });
}

Instant NodeProcess::SilentUntil() {
  const Instant now = scheduler_.now();
  const bool busy = stalled_ || clock_.time() > now;
  const Instant since = busy && !exiting_ ? turn_began_ : kNever;
  if (!member_.IsSilent(since == kNever ? kNever : clock_.ToMonotonic(since),
                        clock_.ToMonotonic(now))) {
    return now;
  }
  return stalled_ ? kNever : clock_.time();
}

}  // namespace gossamer::sim
