// This file reads a distribution of latencies.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

// Returns the quantile that a key of a latency map names, in parts per million: p50, p99.9, min,
// max.
std::optional<uint32_t> QuantileOf(std::string_view key) {
  if (key == "min") return 0;
  if (key == "max") return 1'000'000;
  if (key.size() < 2 || key.front() != 'p') return std::nullopt;
  const Parsed<Ppm> share = ParseShare(std::string(key.substr(1)) + "%");
  if (!share.ok()) return std::nullopt;
  return share.value().value;
}

std::optional<Duration> LatencyOf(const TreeNode& node, DiagnosticSink* sink) {
  if (node.refused) return std::nullopt;
  if (node.kind != TreeNode::Kind::kScalar) {
    ErrorAt(sink, node,
            absl::StrCat("latency takes ", ToAbsl(ValueTypeText(ValueType::kLatency)),
                         "; here it has ", ToAbsl(KindText(node))));
    return std::nullopt;
  }
  const Parsed<Duration> value = ParseDuration(node.trimmed());
  if (!value.ok()) {
    ErrorAt(sink, node, value.error().message, value.error().help);
    return std::nullopt;
  }
  // A message that takes no time could be answered for ever at one instant.
  // Nor can the network tell marks from old ones that are more than half an hour ahead.
  if (value.value() < Micros(1) || value.value() > Seconds(600)) {
    ErrorAt(sink, node,
            absl::StrCat("latency ", Quoted(node.text), " is out of range, expected 1us to 10m"));
    return std::nullopt;
  }
  return value.value();
}

bool ReadQuantiles(const TreeNode& node, DiagnosticSink* sink, LatencySpec* spec) {
  bool good = true;
  std::vector<std::pair<uint32_t, const TreeNode*>> order;
  for (size_t i = 0; i < node.keys.size(); ++i) {
    const TreeNode& key = node.keys[i];
    const std::optional<uint32_t> quantile = QuantileOf(key.text);
    if (quantile) order.emplace_back(*quantile, &node.items[i]);
    if (quantile || key.refused) continue;
    good = false;
    ErrorAt(sink, key, absl::StrCat("unknown key ", Quoted(key.text), " in latency"),
            "quantiles are p0 to p100, such as p50, p99, p99.9; or min and max");
  }
  std::stable_sort(order.begin(), order.end(),
                   [](const auto& a, const auto& b) { return a.first < b.first; });
  for (const auto& [quantile, item] : order) {
    const std::optional<Duration> value = LatencyOf(*item, sink);
    if (!value) {
      good = false;
      continue;
    }
    if (!spec->quantiles.empty() &&
        (spec->quantiles.back().second > *value || spec->quantiles.back().first == quantile)) {
      ErrorAt(sink, *item, "latency quantiles do not increase at " + Quoted(item->text));
      good = false;
    }
    spec->quantiles.emplace_back(quantile, *value);
  }
  return good && !order.empty();
}

}  // namespace

bool LoadLatency(const TreeNode& node, DiagnosticSink* sink, LatencySpec* spec) {
  if (node.kind == TreeNode::Kind::kMap && !node.keys.empty())
    return ReadQuantiles(node, sink, spec);
  if (node.kind == TreeNode::Kind::kList && node.items.size() == 2) {
    const std::optional<Duration> low = LatencyOf(node.items[0], sink);
    const std::optional<Duration> high = LatencyOf(node.items[1], sink);
    if (!low || !high) return false;
    if (*low > *high) {
      ErrorAt(
          sink, node.items[0],
          absl::StrCat("latency falls from ", FormatDuration(*low), " to ", FormatDuration(*high)),
          "write [min, max]");
      return false;
    }
    spec->quantiles = {{0, *low}, {1'000'000, *high}};
    return true;
  }
  if (node.kind != TreeNode::Kind::kScalar) {
    ErrorAt(sink, node, absl::StrCat("latency takes ", ToAbsl(ValueTypeText(ValueType::kLatency))));
    return false;
  }
  const std::optional<Duration> value = LatencyOf(node, sink);
  if (value) spec->quantiles = {{500'000, *value}};
  return value.has_value();
}

}  // namespace gossamer::sim
