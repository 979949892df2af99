#include "sim/model/host/disk.h"

#include <algorithm>

namespace gossamer::sim {

Disk::Write Disk::Begin(Ticket ticket, bool fsync, const SavedSelf& now) {
  writing_ = true;
  current_ = {++writes_, ticket, fsync, now};
  if (!full_ && !write_fails_) written_ = now;
  return current_;
}

void Disk::DrawErrors() {
  write_fails_ = ErrorRates::Fails(error_rates_.write_ppm, &errors_);
  fsync_fails_ = ErrorRates::Fails(error_rates_.fsync_ppm, &errors_);
}

void Disk::AddImport(const SavedOpenSlot& mark) {
  for (SavedSelf* self : {&written_, &durable_, &current_.self}) {
    std::vector<SavedOpenSlot>& marks = self->importing;
    const auto at = std::ranges::lower_bound(marks, mark.slot, {}, &SavedOpenSlot::slot);
    const bool owned = self->slots && self->slots->set().test(mark.slot);
    if (!owned && (at == marks.end() || at->slot != mark.slot)) marks.insert(at, mark);
  }
}

std::optional<Disk::Write> Disk::Ask(Ticket ticket, bool fsync, const SavedSelf& now) {
  if (!writing_) return Begin(ticket, fsync, now);
  asked_ = true;
  asked_ticket_ = std::max(asked_ticket_, ticket);
  asked_fsync_ = asked_fsync_ || fsync;
  return std::nullopt;
}

Duration Disk::SyncTime(Instant now) const {
  return stalled_until_ > now ? (stalled_until_ - now) + fsync_ : fsync_;
}

std::optional<Disk::Write> Disk::Finish(bool ok, const SavedSelf& now) {
  writing_ = false;
  if (ok) {
    corrupt_ = false;
    written_ = current_.self;  // the disk may have been full when it began
    done_ = std::max(done_, current_.last);
    if (current_.fsync) durable_ = current_.self;
  }
  DrawErrors();
  if (!asked_) return std::nullopt;
  asked_ = false;
  const Ticket ticket = asked_ticket_;
  const bool fsync = asked_fsync_;
  asked_ticket_ = {};
  asked_fsync_ = false;
  return Begin(ticket, fsync, now);
}

void Disk::Abort() {
  writing_ = false;
  asked_ = false;
  asked_ticket_ = {};
  asked_fsync_ = false;
}

}  // namespace gossamer::sim
