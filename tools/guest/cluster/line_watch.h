// Finds out which of the lines of --diff a server executes. Thread safety: that of the machine.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_LINE_WATCH_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_LINE_WATCH_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "sim/check/evidence/program_report.h"
#include "tools/guest/cluster/binary.h"
#include "tools/guest/linux/machine.h"
#include "tools/guest/server/source_lines.h"

namespace gossamer::guest {

// REQUIRES: the machine has just started the binary.
inline absl::Status WatchChangedLines(const Binary& binary, Machine* machine) {
  if (binary.changed_lines.empty()) return absl::OkStatus();
  const std::optional<uint64_t> base = real::LoadAddressOf(binary.file, machine->MemoryMap());
  if (!base) return absl::UnavailableError("--diff: its program is not in memory");
  std::vector<uint64_t> addresses;
  addresses.reserve(binary.changed_lines.size());
  for (const auto& [address, lines] : binary.changed_lines) addresses.push_back(*base + address);
  machine->WatchInstructions(addresses);
  return absl::OkStatus();
}

// Adds the lines that have run since the last call. `binary` is null before the first start.
inline void NoteChangedLines(const Binary* binary, Machine* machine, sim::ProgramReport* report) {
  for (const size_t index : machine->TakeExecutedInstructions()) {
    const std::set<std::string>& lines = binary->changed_lines[index].second;
    report->changed_lines.insert(lines.begin(), lines.end());
  }
}

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_LINE_WATCH_H_
