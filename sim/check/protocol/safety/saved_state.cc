#include "sim/check/protocol/safety/saved_state.h"

#include <algorithm>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/cluster/text/nodes_conf.h"

namespace gossamer::sim {
namespace {

// Returns the first line of `conf` that `read` has otherwise.
std::string FirstDifference(const NodesConf& conf, const NodesConf& read) {
  const auto [written, parsed] = std::ranges::mismatch(conf.nodes, read.nodes);
  if (written == conf.nodes.end()) return "the variables";
  NodesConf one;
  one.nodes = {*written};
  const std::string text = WriteNodesConf(one, {});
  return text.substr(0, text.find('\n'));
}

}  // namespace

void SavedState::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (event.type == EventType::kPromoted || event.type == EventType::kBecameReplica) {
    Look(at, node);
  }
}

void SavedState::OnEnd(Instant at) {
  // One node tells as much as all: their tables have the same nodes.
  if (probe().node_count() > 0) Look(at, NodeIndex{0});
}

void SavedState::Look(Instant at, NodeIndex node) {
  std::optional<NodesConf> conf = probe().conf(node, at);
  if (!conf) return;
  const auto read = ParseNodesConf(WriteNodesConf(*conf, {}));
  if (read.ok()) {
    // A reader raises the current epoch to those of the claims.
    conf->current_epoch = std::max(conf->current_epoch, read->current_epoch);
    if (*read == *conf) return Pass();
  }
  Report(at, node,
         absl::StrCat(NodeText(node), "'s nodes.conf ",
                      read.ok() ? "reads back as another state; " + FirstDifference(*conf, *read)
                                : std::string(read.status().message())));
}

}  // namespace gossamer::sim
