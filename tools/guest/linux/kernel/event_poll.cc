#include "tools/guest/linux/kernel/event_poll.h"

#include <algorithm>
#include <utility>

#include "tools/guest/linux/kernel/file_copies.h"

namespace gossamer::guest {

EventPoll::~EventPoll() {
  for (const auto& [file, interest] : interests_) file->Unwatch(this);
}

int64_t EventPoll::Control(int operation, int fd, File* file, const epoll_event& event) {
  if (file == this) return -EINVAL;
  const bool is_plain_device = file->type() == S_IFCHR && !file->is_terminal();
  if (file->type() == S_IFREG || file->type() == S_IFDIR || is_plain_device) return -EPERM;
  const bool known = interests_.contains(file);
  if (known == (operation == EPOLL_CTL_ADD)) return known ? -EEXIST : -ENOENT;
  if (operation == EPOLL_CTL_DEL) {
    file->Unwatch(this);
    OnClosed(file);
    return 0;
  }
  if (!known) file->Watch(this);
  Interest& interest = interests_[file];
  interest.event = event;
  interest.fd = fd;
  interest.armed = true;
  OnChanged(file);
  return 0;
}

uint32_t EventPoll::EventsOf(File* file) const {
  const Interest& interest = interests_.at(file);
  return interest.armed ? file->Ready() & (interest.event.events | EPOLLERR | EPOLLHUP) : 0;
}

uint32_t EventPoll::Ready() const {
  const auto is_ready = [this](File* file) { return EventsOf(file) != 0; };
  return std::ranges::any_of(queue_, is_ready) ? uint32_t{EPOLLIN} : 0;
}

Instant EventPoll::due_at() const {
  Instant first = kNever;
  for (const auto& [file, interest] : interests_) first = std::min(first, file->due_at());
  return first;
}

std::vector<epoll_event> EventPoll::TakeEvents(size_t most, std::vector<int>* fds) {
  fds->clear();
  std::vector<epoll_event> events;
  std::vector<File*> level_triggered;
  auto next = queue_.begin();
  for (; next != queue_.end() && events.size() < most; ++next) {
    Interest& interest = interests_.at(*next);
    const uint32_t ready = EventsOf(*next);
    interest.queued = ready != 0 && (interest.event.events & (EPOLLET | EPOLLONESHOT)) == 0;
    if (interest.queued) level_triggered.push_back(*next);
    if (ready == 0) continue;
    interest.armed = (interest.event.events & EPOLLONESHOT) == 0;
    events.push_back({ready, interest.event.data});
    fds->push_back(interest.fd);
  }
  queue_.erase(queue_.begin(), next);
  queue_.insert(queue_.end(), level_triggered.begin(), level_triggered.end());
  return events;
}

FilePtr EventPoll::Copy(FileCopies* copies) const {
  auto copy = std::make_shared<EventPoll>(copies->wake);
  for (const auto& [file, interest] : interests_) {
    File* const watched = copies->Of(*file).get();
    watched->Watch(copy.get());
    copy->interests_[watched] = interest;
  }
  for (const File* file : queue_) copy->queue_.push_back(copies->Of(*file).get());
  return copy;
}

void EventPoll::OnChanged(File* file) {
  if (EventsOf(file) == 0) return;
  if (!std::exchange(interests_.at(file).queued, true)) queue_.push_back(file);
  Changed();
}

void EventPoll::OnClosed(File* file) {
  interests_.erase(file);
  std::erase(queue_, file);
}

}  // namespace gossamer::guest
