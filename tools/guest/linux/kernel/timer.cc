#include "tools/guest/linux/kernel/timer.h"

#include <algorithm>

#include "tools/guest/linux/kernel/file_copies.h"
#include "tools/guest/linux/kernel/tcp_socket.h"

namespace gossamer::guest {

Duration Timer::Remaining() const {
  if (deadline_ == kNever) return {};
  const Duration left = deadline_ - scheduler_.now();
  if (left.us > 0) return left;
  return interval_.us == 0 ? Duration{} : Micros(interval_.us + left.us % interval_.us);
}

void Timer::Set(Instant deadline, Duration interval) {
  deadline_ = deadline;
  interval_ = interval;
  setting_ = std::make_shared<Timer*>(this);
  if (deadline == kNever) return;
  scheduler_.At(std::max(deadline, scheduler_.now()), [weak = std::weak_ptr(setting_)] {
    if (const auto timer = weak.lock()) (*timer)->on_expiry_(*timer);
  });
}

int64_t Timer::TakeExpiries() {
  if (!has_expired()) return 0;
  const int64_t count =
      interval_.us == 0 ? 1 : 1 + (scheduler_.now() - deadline_).us / interval_.us;
  Set(interval_.us == 0 ? kNever : deadline_ + interval_ * count, interval_);
  return count;
}

int64_t TimerFile::Read(size_t bytes, std::string* to) {
  if (bytes < sizeof(int64_t)) return -EINVAL;
  const int64_t count = timer.TakeExpiries();
  if (count == 0) return -EAGAIN;
  to->assign(reinterpret_cast<const char*>(&count), sizeof count);
  return sizeof count;
}

FilePtr TimerFile::Copy(FileCopies* copies) const {
  return std::make_shared<TimerFile>(&copies->tcp->environment->scheduler(), timer.wall_clock(),
                                     copies->wake);
}

}  // namespace gossamer::guest
