// CLUSTER SLOT-STATS tells which slots have the most keys, work and traffic. SOURCE: Valkey 9.1,
// cluster_slot_stats.c clusterSlotStatsCommand().
#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/commands/table/families.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

constexpr std::array<std::string_view, 4> kMetrics = {"key-count", "cpu-usec", "network-bytes-in",
                                                      "network-bytes-out"};

// A slot with its figures, in the order of kMetrics.
struct SlotFigures {
  Slot slot = 0;
  std::array<uint64_t, kMetrics.size()> values{};
};

// Returns how many metrics there are: all but the first cost time, so that they are kept on demand.
size_t MetricsOf(const DataState& data) { return data.slot_stats.empty() ? 1 : kMetrics.size(); }

SlotFigures FiguresOf(const DataState& data, Slot slot) {
  SlotFigures figures{slot, {}};
  figures.values[0] = KeysOfSlot(data, slot);
  if (data.slot_stats.empty()) return figures;
  const SlotStats& stats = data.slot_stats[slot];
  figures.values[1] = stats.cpu_ns / 1000;
  figures.values[2] = stats.bytes_in;
  figures.values[3] = stats.bytes_out;
  return figures;
}

// Returns the slots of this shard from `first` to `last`.
std::vector<SlotFigures> FiguresOf(const DataState& data, Slot first, Slot last) {
  const Routing& routing = *data.routing;
  const uint16_t owner = routing.primary ? routing.myself : routing.my_primary;
  std::vector<SlotFigures> figures;
  for (uint32_t slot = first; slot <= last; ++slot) {
    if (routing.owner[slot] != owner || owner == Routing::kNobody) continue;
    figures.push_back(FiguresOf(data, static_cast<Slot>(slot)));
  }
  return figures;
}

void Write(const std::vector<SlotFigures>& figures, size_t metrics, ReplyWriter* reply) {
  reply->Array(figures.size());
  for (const SlotFigures& one : figures) {
    reply->Array(2);
    reply->Integer(one.slot);
    reply->Map(metrics);
    for (size_t i = 0; i < metrics; ++i) {
      reply->Bulk(kMetrics[i]);
      reply->Integer(static_cast<int64_t>(one.values[i]));
    }
  }
}

// SLOTSRANGE first last
void StatsOfRange(Call& call) {
  std::array<Slot, 2> ends{};
  for (size_t i = 0; i < ends.size(); ++i) {
    const std::optional<int64_t> slot = ParseInteger(call.words[3 + i]);
    if (!slot || *slot < 0 || *slot >= static_cast<int64_t>(kSlots)) {
      return call.reply.Error("ERR Invalid or out of range slot");
    }
    ends[i] = static_cast<Slot>(*slot);
  }
  if (ends[0] > ends[1]) {
    return call.reply.Error("ERR Start slot number " + std::to_string(ends[0]) +
                            " is greater than end slot number " + std::to_string(ends[1]));
  }
  Write(FiguresOf(call.data, ends[0], ends[1]), MetricsOf(call.data), &call.reply);
}

// ORDERBY metric [LIMIT n] [ASC|DESC]
void StatsInOrder(Call& call) {
  const size_t metrics = MetricsOf(call.data);
  const auto* const end = kMetrics.begin() + metrics;
  const auto* const metric = std::find(kMetrics.begin(), end, Lower(call.words[3]));
  if (metric == end) return call.reply.Error("ERR Unrecognized sort metric for ORDERBY.");
  std::optional<int64_t> limit;
  std::optional<bool> rising;
  for (size_t at = 4; at < call.words.size(); ++at) {
    const bool is_limit = IsWord(call.words[at], "limit") && at + 1 < call.words.size();
    const bool is_order = IsWord(call.words[at], "asc") || IsWord(call.words[at], "desc");
    if ((is_limit && limit) || (is_order && rising)) {
      return call.reply.Error("ERR Multiple filters of the same type are disallowed.");
    }
    if (is_limit) {
      limit = ParseInteger(call.words[++at]);
      if (!limit || *limit < 1 || *limit > static_cast<int64_t>(kSlots)) {
        return call.reply.Error(
            "ERR Limit has to lie in between 1 and 16384 (maximum number of slots).");
      }
    } else if (is_order) {
      rising = IsWord(call.words[at], "asc");
    } else {
      return call.reply.Error(kSyntaxError);
    }
  }
  std::vector<SlotFigures> figures = FiguresOf(call.data, 0, kSlots - 1);
  const auto value = static_cast<size_t>(metric - kMetrics.begin());
  std::stable_sort(figures.begin(), figures.end(), [&](const SlotFigures& a, const SlotFigures& b) {
    return rising.value_or(false) ? a.values[value] < b.values[value]
                                  : a.values[value] > b.values[value];
  });
  figures.resize(std::min(figures.size(), static_cast<size_t>(limit.value_or(kSlots))));
  Write(figures, metrics, &call.reply);
}

void SlotStatsCommand(Call& call) {
  if (!call.data.routing->in_cluster) {
    return call.reply.Error("ERR This instance has cluster support disabled");
  }
  if (call.words.size() < 4) return WrongArity(call.command, &call.reply);
  if (call.words.size() == 5 && IsWord(call.words[2], "slotsrange")) return StatsOfRange(call);
  if (IsWord(call.words[2], "orderby")) return StatsInOrder(call);
  call.reply.Error(kSyntaxError);
}

using enum CommandFlag;
using enum Category;

constexpr Command kSlotStatsCommands[] = {
    {"cluster|slot-stats",
     -4,
     kLoading | kStale,
     kNone,
     "8.0.0",
     SlotStatsCommand,
     "Return key counts, CPU time and network traffic for the slots of this shard.",
     {},
     "SLOT-STATS (SLOTSRANGE <first> <last>|ORDERBY <metric> [LIMIT <count>] [ASC|DESC])",
     "nondeterministic_output request_policy:all_shards"},
};

}  // namespace

std::span<const Command> SlotStatsCommands() { return kSlotStatsCommands; }

}  // namespace gossamer
