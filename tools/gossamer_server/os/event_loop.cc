#include "tools/gossamer_server/os/event_loop.h"

#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <iterator>
#include <utility>

#include "tools/os/server_clock.h"

namespace gossamer::server {
namespace {

constexpr int kMaxEvents = 256;

epoll_event EventOf(Watched* watched, bool readable, bool writable) {
  epoll_event event{};
  event.events = EPOLLET | EPOLLRDHUP | (readable ? EPOLLIN : 0u) | (writable ? EPOLLOUT : 0u);
  event.data.ptr = watched;
  return event;
}

int MillisUntil(Instant due) {
  if (due == kNever) return -1;
  const int64_t us = (due - SampleClocks().mono).us;
  constexpr int64_t kMaxMs = 1000;
  return static_cast<int>(std::clamp<int64_t>((us + 999) / 1000, 0, kMaxMs));
}

}  // namespace

EventLoop::EventLoop(DataLock* lock)
    : lock_(lock),
      epoll_(::epoll_create1(EPOLL_CLOEXEC)),
      wake_(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
  if (status().ok() && !Watch(wake_, nullptr, true, false).ok()) ::close(std::exchange(wake_, -1));
}

EventLoop::~EventLoop() {
  for (const int descriptor : {epoll_, wake_}) {
    if (descriptor >= 0) ::close(descriptor);
  }
}

absl::Status EventLoop::status() const {
  return epoll_ >= 0 && wake_ >= 0
             ? absl::OkStatus()
             : absl::UnavailableError(
                   "no file descriptors or epoll watches are left for an event loop");
}

absl::Status EventLoop::Watch(int descriptor, Watched* watched, bool readable, bool writable) {
  epoll_event event = EventOf(watched, readable, writable);
  if (::epoll_ctl(epoll_, EPOLL_CTL_ADD, descriptor, &event) == 0) return absl::OkStatus();
  return absl::ErrnoToStatus(errno, "cannot add a socket to epoll");
}

void EventLoop::Change(int descriptor, Watched* watched, bool readable, bool writable) {
  epoll_event event = EventOf(watched, readable, writable);
  ::epoll_ctl(epoll_, EPOLL_CTL_MOD, descriptor, &event);
}

void EventLoop::Forget(int descriptor) { ::epoll_ctl(epoll_, EPOLL_CTL_DEL, descriptor, nullptr); }

void EventLoop::Wake() {
  const uint64_t one = 1;
  [[maybe_unused]] const ssize_t put = ::write(wake_, &one, sizeof(one));
}

void EventLoop::Post(std::function<void()> task) {
  {
    const std::scoped_lock lock(mutex_);
    posted_.push_back(std::move(task));
    if (posted_.size() > 1) return;  // the first one woke the loop
  }
  Wake();
}

void EventLoop::Stop() {
  stopped_ = true;
  Wake();
}

void EventLoop::RunPosted() {
  const auto take = [this] {
    const std::scoped_lock lock(mutex_);
    return std::exchange(posted_, {});
  };
  std::vector<std::function<void()>> tasks = take();
  if (tasks.empty()) return;
  const DataLockGuard held(lock_);
  posted_waits_ = lock_->lent();
  if (posted_waits_) {
    // They stay before those that came meanwhile.
    const std::scoped_lock lock(mutex_);
    posted_.insert(posted_.begin(), std::make_move_iterator(tasks.begin()),
                   std::make_move_iterator(tasks.end()));
    return;
  }
  for (const std::function<void()>& task : tasks) task();
}

void EventLoop::Tell(const News& news) {
  if (news.watched->locks_itself()) return news.watched->OnReady(news.ready);
  const DataLockGuard held(lock_);
  const bool waits = lock_->lent() && !news.watched->serves_clients();
  waits ? postponed_.push_back(news) : news.watched->OnReady(news.ready);
}

void EventLoop::TellPostponed() {
  if (!HasPostponed()) return;
  for (const News& news : std::exchange(postponed_, {})) Tell(news);
  if (posted_waits_) RunPosted();
}

bool EventLoop::TellSome(int timeout_ms, const std::function<void()>& begin) {
  std::array<epoll_event, kMaxEvents> events;
  const int count =
      ::epoll_wait(epoll_, events.data(), std::min(kMaxEvents, event_limit_), timeout_ms);
  if (count < 0 && errno != EINTR) return false;
  // Reading the eventfd cancels every Wake so far, so it must not happen once the turn has begun.
  for (int i = 0; i < count; ++i) {
    if (events[static_cast<size_t>(i)].data.ptr != nullptr) continue;
    uint64_t ignored = 0;
    [[maybe_unused]] const ssize_t got = ::read(wake_, &ignored, sizeof(ignored));
  }
  begin();
  TellPostponed();
  for (int i = 0; i < count; ++i) {
    const epoll_event& event = events[static_cast<size_t>(i)];
    // An error is found out by reading.
    const bool broken = (event.events & (EPOLLERR | EPOLLHUP)) != 0;
    const bool ended = broken || (event.events & EPOLLRDHUP) != 0;
    news_.push_back(
        {static_cast<Watched*>(event.data.ptr),
         {ended || (event.events & EPOLLIN) != 0, (event.events & EPOLLOUT) != 0, ended}});
  }
  while (!news_.empty()) {
    const News next = news_.front();
    news_.pop_front();
    next.watched == nullptr ? RunPosted() : Tell(next);
  }
  return true;
}

void EventLoop::Run(const std::function<void()>& begin, const std::function<Instant()>& end) {
  constexpr Duration kUntilNextLook = Millis(10);
  Instant due = SampleClocks().mono;
  while (!stopped_) {
    if (!TellSome(MillisUntil(due), begin)) break;
    due = end();
    if (HasPostponed()) due = std::min(due, SampleClocks().mono + kUntilNextLook);
    // Postponed news may be for one of them.
    if (postponed_.empty()) retired_.clear();
  }
  RunPosted();
  retired_.clear();
}

void EventLoop::RunWithin(const std::function<void()>& begin, const std::function<void()>& end) {
  TellSome(0, begin);
  end();
}

}  // namespace gossamer::server
