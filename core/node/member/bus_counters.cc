#include "core/node/member/bus_counters.h"

#include <algorithm>

#include "core/base/integer_text.h"
#include "core/bus/types.h"

namespace gossamer::server {
namespace {

constexpr std::string_view kByType = "cluster_stats_messages_";
constexpr std::string_view kAllReceived = "cluster_stats_messages_received";

// Calls visit(name, value) for each line.
template <class Visit>
void ForEachInfoLine(std::string_view info, Visit visit) {
  while (!info.empty()) {
    const std::string_view line = info.substr(0, info.find('\r'));
    info.remove_prefix(std::min(line.size() + 2, info.size()));
    const std::string_view name = line.substr(0, line.find(':'));
    visit(name, line.substr(std::min(name.size() + 1, line.size())));
  }
}

bool IsBusCounter(std::string_view name) {
  return name.starts_with("cluster_stats_") || name.starts_with("total_cluster_links_");
}

// Such a line is there only while it is not 0.
bool CountsOneType(std::string_view name) {
  return name.starts_with(kByType) && name.find('_', kByType.size()) != std::string_view::npos;
}

}  // namespace

void BusCounters::CountReceived(uint16_t type) {
  if (type >= kMessageTypes) return;
  const std::string_view name = MessageTypeName(static_cast<MessageType>(type));
  ++added_[std::string(kByType) + std::string(name) + "_received"];
  ++added_[std::string(kAllReceived)];
}

void BusCounters::Reset(std::string_view info) {
  added_.clear();
  ForEachInfoLine(info, [this](std::string_view name, std::string_view value) {
    if (IsBusCounter(name)) added_.emplace(name, -ParseInteger(value).value_or(0));
  });
}

std::string BusCounters::Shown(std::string_view info) const {
  if (added_.empty()) return std::string(info);
  auto left = added_;
  std::string text;
  const auto add = [&text](std::string_view name, std::string_view value) {
    if (value == "0" && CountsOneType(name)) return;
    text += std::string(name) + ":" + std::string(value) + "\r\n";
  };
  ForEachInfoLine(info, [&](std::string_view name, std::string_view value) {
    // Types of which the node has counted none stand before the sum, too.
    if (name == kAllReceived) {
      for (const auto& [other, count] : left) {
        if (CountsOneType(other)) add(other, std::to_string(count));
      }
    }
    const auto found = left.find(name);
    if (found == left.end()) return add(name, value);
    add(name, std::to_string(ParseInteger(value).value_or(0) + found->second));
    left.erase(found);
  });
  return text;
}

}  // namespace gossamer::server
