// PendingSaves knows which saves of nodes.conf the member has asked for, and holds the messages
// that wait for them. One save runs at a time and serves all requests before it. Thread safety:
// none.
#ifndef GOSSAMER_CORE_NODE_MEMBER_PENDING_SAVES_H_
#define GOSSAMER_CORE_NODE_MEMBER_PENDING_SAVES_H_

#include <optional>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/cluster/state/effects.h"

namespace gossamer::server {

// The save up to `ticket` has ended. Takes the messages that waited for it from *held, and gives
// them to release() unless it has failed. A vote must never leave before it is on disk.
template <class Held, class Release>
void ReleaseHeld(std::vector<Held>* held, Ticket ticket, bool ok, Release release) {
  for (Held& send : std::exchange(*held, {})) {
    if (send.after > ticket) {
      held->push_back(std::move(send));
    } else if (ok) {
      release(send);
    }
  }
}

class PendingSaves {
 public:
  void Ask(const Persist& persist) {
    GOSSAMER_CHECK(persist.ticket >= persisted_);
    wanted_ = Persist{persist.ticket, persist.fsync || (wanted_ && wanted_->fsync)};
  }
  // Returns the save that is to begin now, if there is one.
  std::optional<Persist> Begin() {
    if (running_ || !wanted_) return std::nullopt;
    running_ = wanted_->ticket;
    // Its success also stands for the tickets of a save that has failed.
    wanted_->fsync = wanted_->fsync || failed_;
    return std::exchange(wanted_, std::nullopt);
  }
  // Ends the save that runs and returns its ticket. What waited for it goes to release(Send), or
  // is dropped if it has failed.
  template <class Release>
  Ticket End(bool ok, Release release) {
    GOSSAMER_CHECK(running_ && *running_ >= persisted_);
    const Ticket ticket = *std::exchange(running_, std::nullopt);
    if (ok) persisted_ = ticket;
    failed_ = !ok;
    ReleaseHeld(&held_, ticket, ok, release);
    return ticket;
  }

  // Keeps the message if it may not leave yet, and says so.
  bool Hold(const Send& send) {
    if (send.after <= persisted_) return false;
    held_.push_back(send);
    return true;
  }

 private:
  std::optional<Persist> wanted_;
  std::optional<Ticket> running_;
  Ticket persisted_;
  bool failed_ = false;
  std::vector<Send> held_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_MEMBER_PENDING_SAVES_H_
