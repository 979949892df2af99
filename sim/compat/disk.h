// The Disk functions of 0.1.0, which write the epochs and leave the rest of the file as it is.
//
// They are templates so that a braced argument that fits both overloads selects the current one.
#ifndef GOSSAMER_SIM_COMPAT_DISK_H_
#define GOSSAMER_SIM_COMPAT_DISK_H_

#include <optional>

#include "sim/model/host/disk.h"

namespace gossamer::sim {

namespace compat {

inline SavedSelf WithEpochs(SavedSelf self, const DurableEpochs& epochs) {
  self.epochs = epochs;
  return self;
}

}  // namespace compat

template <class>
void Disk::Format(const DurableEpochs& epochs) {
  Format(compat::WithEpochs(written_, epochs));
}

template <class>
std::optional<Disk::Write> Disk::Ask(Ticket ticket, bool fsync, const DurableEpochs& now) {
  return Ask(ticket, fsync, compat::WithEpochs(written_, now));
}

template <class>
std::optional<Disk::Write> Disk::Finish(bool ok, const DurableEpochs& now) {
  return Finish(ok, compat::WithEpochs(written_, now));
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_DISK_H_
