#include "core/cluster/text/nodes_conf_vars.h"

#include <charconv>
#include <map>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace gossamer {
namespace {

template <class Number>
bool ReadNumber(const std::string& text, Number* number, int base = 10) {
  const char* end = text.data() + text.size();
  const std::from_chars_result result = std::from_chars(text.data(), end, *number, base);
  return result.ec == std::errc() && result.ptr == end;
}

bool ReadFence(const std::string& text, Fence* fence) {
  const std::vector<std::string> parts = absl::StrSplit(text, absl::MaxSplits(':', 3));
  fence->withdrawn = parts.size() == 4 && parts[3] == "withdrawn";
  return (parts.size() == 3 || fence->withdrawn) && ReadNumber(parts[0], &fence->shard, 16) &&
         ReadNumber(parts[1], &fence->candidate, 16) && ReadNumber(parts[2], &fence->epoch.value);
}

// One variable holds them all, because Valkey logs a line for each that it does not know.
bool ReadFences(const std::string& text, Fences* fences) {
  std::vector<Fence> list;
  for (const auto part : absl::StrSplit(text, ',')) {
    if (!ReadFence(std::string(part), &list.emplace_back())) return false;
  }
  *fences = Fences(std::move(list));
  return true;
}

bool ReadImports(const std::string& text, std::map<Slot, NodeName>* imports) {
  for (const auto part : absl::StrSplit(text, ',')) {
    const std::pair<std::string, std::string> fields =
        absl::StrSplit(part, absl::MaxSplits(':', 1));
    const std::optional<NodeName> source = NodeName::Parse(fields.second);
    Slot slot = 0;
    if (!ReadNumber(fields.first, &slot) || slot >= kSlots || !source) return false;
    imports->insert_or_assign(slot, *source);
  }
  return true;
}

bool ReadRecentImport(const std::string& text, std::map<NodeName, SlotSet>* imports) {
  const std::pair<std::string, std::string> fields = absl::StrSplit(text, absl::MaxSplits(':', 1));
  const std::optional<NodeName> source = NodeName::Parse(fields.first);
  for (const auto part : absl::StrSplit(fields.second, ',')) {
    const std::pair<std::string, std::string> ends = absl::StrSplit(part, absl::MaxSplits('-', 1));
    SlotRange range;
    if (!source || !ReadNumber(ends.first, &range.first) || !ReadNumber(ends.second, &range.last) ||
        range.first > range.last || range.last >= kSlots)
      return false;
    (*imports)[*source].SetRange(range);
  }
  return true;
}

bool ReadNames(const std::string& text, std::vector<NodeName>* names) {
  for (const auto part : absl::StrSplit(text, ',')) {
    const std::optional<NodeName> name = NodeName::Parse(std::string(part));
    if (!name) return false;
    names->push_back(*name);
  }
  return true;
}

// Returns what was expected, or nothing if the value is valid.
std::string_view ReadVar(const std::string& name, const std::string& value, NodesConf* conf) {
  if (name == "currentEpoch" || name == "lastVoteEpoch") {
    Epoch& epoch = name == "currentEpoch" ? conf->current_epoch : conf->last_vote_epoch;
    if (!ReadNumber(value, &epoch.value)) return "an unsigned 64-bit integer";
  } else if (name == "fences") {
    if (!ReadFences(value, &conf->leases.fences)) return "<hex>:<hex>:<epoch>[:withdrawn],...";
  } else if (name == "leaseWaitMs") {
    uint32_t wait_ms = 0;
    if (!ReadNumber(value, &wait_ms)) return "an unsigned 32-bit integer";
    conf->leases.wait_ms = wait_ms;
  } else if (name == "provisional") {
    if (value != "0" && value != "1") return "0 or 1";
    conf->leases.provisional = value == "1";
  } else if (name == "withdrawnEpoch") {
    Epoch& epoch = conf->leases.withdrawn_epoch;
    if (!ReadNumber(value, &epoch.value)) return "an unsigned 64-bit integer";
  } else if (name == "pendingImports") {
    if (!ReadImports(value, &conf->leases.imports)) return "<slot>:<node ID>,...";
  } else if (name == "recentImport") {
    if (!ReadRecentImport(value, &conf->leases.recent_imports))
      return "<node ID>:<first slot>-<last slot>,...";
  } else if (name == "absentReplica") {
    if (!ReadNames(value, &conf->absent_replicas)) return "a node ID";
  } else if (name == "forgottenNodes") {
    if (!ReadNames(value, &conf->forgotten_nodes)) return "<node ID>,...";
  }
  return "";
}

}  // namespace

void AppendVars(const NodesConf& conf, std::string* out) {
  absl::StrAppend(out, "vars currentEpoch ", conf.current_epoch.value, " lastVoteEpoch ",
                  conf.last_vote_epoch.value);
  const char* separator = " fences ";
  for (const Fence& fence : conf.leases.fences.ToVector()) {
    absl::StrAppend(out, std::exchange(separator, ","), absl::Hex(fence.shard), ":",
                    absl::Hex(fence.candidate), ":", fence.epoch.value,
                    fence.withdrawn ? ":withdrawn" : "");
  }
  if (conf.leases.wait_ms > 0) absl::StrAppend(out, " leaseWaitMs ", conf.leases.wait_ms);
  if (conf.leases.provisional) out->append(" provisional 1");
  if (conf.leases.withdrawn_epoch.value != 0) {
    absl::StrAppend(out, " withdrawnEpoch ", conf.leases.withdrawn_epoch.value);
  }
  separator = " pendingImports ";
  for (const auto& [slot, source] : conf.leases.imports) {
    absl::StrAppend(out, std::exchange(separator, ","), slot, ":", source.str());
  }
  for (const auto& [source, slots] : conf.leases.recent_imports) {
    absl::StrAppend(out, " recentImport ", source.str());
    separator = ":";
    for (const SlotRange range : slots.Ranges())
      absl::StrAppend(out, std::exchange(separator, ","), range.first, "-", range.last);
  }
  for (const NodeName& replica : conf.absent_replicas) {
    absl::StrAppend(out, " absentReplica ", replica.str());
  }
  separator = " forgottenNodes ";
  for (const NodeName& node : conf.forgotten_nodes) {
    absl::StrAppend(out, std::exchange(separator, ","), node.str());
  }
}

std::optional<BadVar> ReadVars(std::span<const std::string> fields, NodesConf* conf) {
  for (size_t i = 0; i + 1 < fields.size(); i += 2) {
    const std::string_view expected = ReadVar(fields[i], fields[i + 1], conf);
    if (!expected.empty()) return BadVar{fields[i], fields[i + 1], std::string(expected)};
  }
  return std::nullopt;
}

}  // namespace gossamer
