// What a real program writes: its log, and a sequence of views or slot maps that '|' separates.
// The same bytes also serve as its configuration file and its reply to CONFIG SET, as a diff with
// its line table, and as its answers about itself.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/cluster/cluster_node.h"
#include "sim/clients/map_replies.h"
#include "sim/clients/traffic/history.h"
#include "tools/guest/cluster/group/sentinel_files.h"
#include "tools/guest/cluster/mirror.h"
#include "tools/guest/cluster/self_description.h"
#include "tools/guest/server/changed_lines.h"
#include "tools/guest/server/config_file.h"
#include "tools/guest/server/crash_log.h"
#include "tools/guest/server/directives.h"
#include "tools/guest/server/log_events.h"

namespace {

void AskAboutItself(std::string_view text) {
  const std::vector<std::string_view> parts = gossamer::SplitWords(text, "|");
  size_t next = 0;
  const auto ask = [&](const std::vector<std::vector<std::string>>& pipeline) {
    std::vector<gossamer::resp::Reply> replies;
    while (!parts.empty() && replies.size() < pipeline.size()) {
      const std::string_view part = parts[next++ % parts.size()];
      replies.push_back(gossamer::sim::traffic::ParseReply(part));
      if (replies.back().text.empty()) replies.back().text = part;
    }
    return replies;
  };
  gossamer::guest::CheckSelfDescription(ask, /*keeps_other_keys=*/false);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace guest = gossamer::guest;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  gossamer::real::CrashLog log;
  for (const std::string_view line : gossamer::SplitWords(text, "\n")) {
    log.OnLine(line);
    gossamer::real::EventInLog(line);
    guest::SentinelEventIn(line);
  }
  guest::SentinelState sentinel;
  guest::ReadSentinelConfig(text, &sentinel);
  for (const char c : log.Text(/*wait_status=*/256)) GOSSAMER_CHECK(c >= ' ' && c <= '~');

  if (const auto lines = gossamer::real::ParseConfigLines(text, "valkey.conf"); lines.ok()) {
    for (const gossamer::real::ConfigLine& line : *lines) {
      const std::string written = gossamer::real::TextOf(line);
      GOSSAMER_CHECK(written.find('\n') + 1 == written.size());
    }
  }
  gossamer::real::OtherValues(text.substr(0, text.find(' ')), text);

  if (const auto lines = gossamer::real::ParseDiff(text); lines.ok())
    gossamer::real::FindInLineTable(text, *lines);
  AskAboutItself(text);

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

  namespace sim = gossamer::sim;
  const std::vector<std::string_view> parts = gossamer::SplitWords(text, "|");
  if (parts.size() < 3) return 0;
  sim::MapReplies replies{
      {}, sim::traffic::ParseReply(parts[1]), sim::traffic::ParseReply(parts[2])};
  replies.nodes.text = parts[0];
  const auto address_of = [](std::string_view address) {
    return static_cast<uint32_t>(address.size() % 9);
  };
  GOSSAMER_CHECK(sim::ClientMapOf(replies, "", address_of).owner.size() == gossamer::kSlots);
  GOSSAMER_CHECK((sim::SlotsDisagreement(replies) + sim::ShardsDisagreement(replies)).size() < 600);
  return 0;
}
