// What a real program writes: its log, and a sequence of views that '|' separates.
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/cluster/cluster_node.h"
#include "tools/guest_cluster/crash_log.h"
#include "tools/guest_cluster/log_events.h"
#include "tools/guest_cluster/mirror.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace guest = gossamer::guest;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  guest::CrashLog log;
  for (const std::string_view line : gossamer::SplitWords(text, "\n")) {
    log.OnLine(line);
    guest::EventInLog(line);
  }
  for (const char c : log.Text(/*wait_status=*/256)) GOSSAMER_CHECK(c >= ' ' && c <= '~');

  gossamer::HostTables tables;
  gossamer::ClusterNode node({}, {}, &tables);
  std::vector<gossamer::Event> events;
  for (const std::string_view part : gossamer::SplitWords(text, "|")) {
    const auto view = guest::ParseView(part);
    if (!view) continue;
    guest::Mirror(*view, 0, &node.mutable_state(), &events);
    node.state().peers.CheckInvariants();
    GOSSAMER_CHECK(node.state().peers.size() == view->nodes.size());
  }
  return 0;
}
