#include "sim/export/node_log.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/strings.h"
#include "core/cluster/cluster_node.h"
#include "core/cluster/text/event_text.h"
#include "sim/model/start/start.h"

namespace gossamer::sim {
namespace {

using absl::StrCat;

// So much text waits for one node before it is handed over.
constexpr size_t kMaxText = 16 << 10;

// Returns "01 Jan 2026 00:00:15.712".
std::string TimeOf(Instant at) {
  constexpr std::array<const char*, 12> kMonths = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                   "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  const int64_t ms = (kWallEpoch.us + at.us) / 1000;
  const int64_t seconds = ms / 1000;
  const std::chrono::year_month_day date =
      std::chrono::sys_days(std::chrono::days(seconds / 86400));
  return absl::StrFormat("%02d %s %d %02d:%02d:%02d.%03d", unsigned{date.day()},
                         kMonths[unsigned{date.month()} - 1], int{date.year()}, seconds / 3600 % 24,
                         seconds / 60 % 60, seconds % 60, ms % 1000);
}

// Returns how important a line is, as Valkey marks it.
char MarkOf(EventLevel level) {
  switch (level) {
    case EventLevel::kVerbose:
      return '-';
    case EventLevel::kNotice:
      return '*';
    case EventLevel::kWarning:
      break;
  }
  return '#';
}

char RoleOf(const ClusterNode* node, char otherwise) {
  if (node == nullptr) return otherwise;
  return node->state().i_am_primary() ? 'M' : 'S';
}

}  // namespace

NodeLog::NodeLog(OutputFilter filter, Append append, AppendOutput append_output)
    : filter_(std::move(filter)),
      append_(std::move(append)),
      append_output_(std::move(append_output)) {}

// ---- Lines ----

void NodeLog::Say(Instant at, NodeIndex node, char level, std::string_view text) {
  // A real program starts before time zero.
  if (!filter_.Shows(std::max(at, Instant{})) || !filter_.Shows(node)) return;
  Node& n = nodes_[node.value];
  n.role = RoleOf(world_->node(node), n.role);
  const uint64_t process = node.value + 1 + uint64_t{n.starts - 1} * nodes_.size();
  absl::StrAppend(&n.text, process, ":", absl::string_view(&n.role, 1), " ", TimeOf(at), " ",
                  absl::string_view(&level, 1), " ", ToAbsl(text), "\n");
  if (n.text.size() >= kMaxText) HandOver(node);
}

bool NodeLog::shows_programs() const {
  return world_->options().programs != nullptr && WatchesServerLog();
}

void NodeLog::HandOver(NodeIndex node) {
  std::string& text = nodes_[node.value].text;
  if (text.empty()) return;
  append_(node, text);
  text.clear();
}

std::string NodeLog::Name(NodeKey key) const {
  if (!key.valid()) return "nobody";
  const NameTable& names = world_->tables().pool.names();
  const std::string id =
      names.valid_name(key) ? std::string(names.name(key).view()) : "an invalid name";
  const NodeIndex node = world_->IndexOf(key);
  return node == NodeIndex{} ? id : StrCat(id, " (node ", node.value, ")");
}

std::string NodeLog::Introduction(NodeIndex node) const {
  const NodeInfo& info = world_->info(node);
  const State& s = world_->node(node)->state();
  const std::string role = s.i_am_primary()
                               ? StrCat("primary of ", s.peers.slot_count(s.myself), " slots")
                               : StrCat("replica of ", Name(s.my_primary()));
  return StrCat("node ", node.value, " of shard ", info.shard, ", id ",
                ToAbsl(s.peers.name(s.myself).view()), ", at ", info.ip, ":", info.port, "@",
                info.cport, "; a ", role, " that knows ", s.peers.size() - 1, " others");
}

// ---- What happens ----

void NodeLog::OnStart(const World& world) {
  world_ = &world;
  nodes_.resize(world.node_count());
  for (uint32_t i = 0; i < nodes_.size(); ++i) {
    const NodeIndex node{i};
    if (!filter_.Shows(node)) continue;
    append_(node, "");
    if (shows_programs()) continue;
    if (world.node(node) == nullptr || !filter_.Shows(ExtraEvent::kRestart)) continue;
    Say(world.now(), node, '*', "runs already: " + Introduction(node));
  }
}

void NodeLog::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  if (change == ProcessChange::kStarted) {
    ++nodes_[node.value].starts;
    return;
  }
  if (!filter_.Shows(ExtraEvent::kIncident)) return;
  switch (change) {
    case ProcessChange::kKilled:
      return Say(at, node, '#', "(simulator) the process ends");
    case ProcessChange::kHostLost:
      return Say(at, node, '#', "(simulator) the host is lost");
    case ProcessChange::kPaused:
      return Say(at, node, '#', "(simulator) the process is stopped");
    default:
      return Say(at, node, '#', "(simulator) the process resumes");
  }
}

void NodeLog::OnRestart(Instant at, NodeIndex node, bool with_disk) {
  if (!filter_.Shows(ExtraEvent::kRestart) || world_->node(node) == nullptr) return;
  Say(at, node, '*',
      StrCat("starts ",
             with_disk ? "with its nodes.conf: " : "without a nodes.conf: ", Introduction(node)));
}

void NodeLog::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (shows_programs()) return;
  if (!filter_.Shows(event.type) || !filter_.Shows(node) || !filter_.Shows(at)) return;
  Say(at, node, MarkOf(LevelOf(event.type)),
      EventText(event, [this](NodeKey key) { return Name(key); }));
}

void NodeLog::OnServerLog(Instant at, NodeIndex node, bool warning, std::string_view line) {
  if (WatchesServerLog()) Say(at, node, warning ? '#' : '*', line);
}

void NodeLog::OnApplicationOutput(Instant at, uint32_t copy, std::string_view line) {
  if (!append_output_ || !filter_.Shows(at)) return;
  output_.resize(std::max<size_t>(output_.size(), copy + 1));
  std::string& text = output_[copy];
  absl::StrAppendFormat(&text, "%d.%03d %s\n", at.us / 1'000'000, at.us / 1000 % 1000,
                        ToAbsl(line));
  if (has_ended_ || text.size() >= kMaxText) append_output_(copy, std::exchange(text, {}));
}

void NodeLog::OnApplicationFile(uint32_t copy, const std::string& name, std::string_view bytes) {
  if (keep_file_) keep_file_(absl::StrFormat("app-%d%s/%s", copy, kFilesSuffix, name), bytes);
}

void NodeLog::OnEnd(Instant /*at*/) {
  has_ended_ = true;
  for (uint32_t i = 0; i < output_.size(); ++i) append_output_(i, std::exchange(output_[i], {}));
  for (uint32_t i = 0; i < nodes_.size(); ++i) HandOver(NodeIndex{i});
}

}  // namespace gossamer::sim
