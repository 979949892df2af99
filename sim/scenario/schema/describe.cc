#include "sim/scenario/schema/describe.h"

#include <cstddef>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/enum_names.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/added_nodes.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

// Longer lists end in "...".
constexpr size_t kMaxDescribed = 8;

// Returns "0-2, 7" for {0, 1, 2, 7}.
std::string Listed(const std::vector<int64_t>& numbers) {
  std::vector<std::string> ranges = Ranges(numbers);
  const bool more = ranges.size() > kMaxDescribed;
  if (more) ranges.resize(kMaxDescribed);
  return Joined(ranges) + (more ? ", ..." : "");
}

bool IsAnySentinel(const Target& target) {
  return target.process == Target::Process::kSentinel && target.role == Target::Role::kAny &&
         target.nodes.empty();
}

std::string Noun(const Target& target, bool one) {
  if (IsAnySentinel(target)) return one ? "Sentinel" : "Sentinels";
  if (target.of == Target::Of::kShards) return one ? "shard" : "shards";
  switch (target.role) {
    case Target::Role::kPrimary:
      return one ? "primary" : "primaries";
    case Target::Role::kReplica:
      return one ? "replica" : "replicas";
    case Target::Role::kAny:
      break;
  }
  return one ? "node" : "nodes";
}

// Returns "10% of ", "250 ", "one ", or nothing without a draw.
std::string Amount(const Target& target) {
  if (target.percent) return FormatShare(*target.percent) + " of ";
  if (!target.count) return "";
  return *target.count == 1 ? "one " : std::to_string(*target.count) + " ";
}

// Returns what differs from a plain restart.
std::vector<std::string> PodParameters(const PodSpec& pod) {
  std::vector<std::string> words;
  if (pod.order == PodSpec::Order::kReplicasFirst) words.emplace_back("replicas first");
  if (pod.order == PodSpec::Order::kOrdinal) words.emplace_back("by ordinal");
  if (!pod.failover_first) words.emplace_back("no failover first");
  if (pod.wait_for_sync) words.emplace_back("waiting for each sync");
  if (pod.stop == PodSpec::Stop::kKill) words.emplace_back("killed");
  if (pod.on_sigterm == PodSpec::OnSigterm::kFailover) words.emplace_back("failover on SIGTERM");
  if (pod.down != PodSpec().down) words.push_back("down for " + FormatDuration(pod.down));
  if (pod.address == PodSpec::Address::kNew) words.emplace_back("new address");
  if (pod.address == PodSpec::Address::kReused) words.emplace_back("reused address");
  if (!pod.with_data) words.emplace_back("without its data");
  if (!pod.with_sync_conf) words.emplace_back("without its sync.conf");
  if (pod.torn_write) words.emplace_back("during a write");
  if (pod.restore == PodSpec::Restore::kData) words.emplace_back("restored data files");
  if (pod.restore == PodSpec::Restore::kDisk) words.emplace_back("restored disk");
  if (pod.copy_of) words.push_back("copy of node " + std::to_string(*pod.copy_of));
  if (pod.rules) words.push_back("rules " + *pod.rules);
  return words;
}

std::string DamageText(const FileDamage& damage) {
  return absl::StrCat(ToAbsl(NameOf(damage.kind)), " ",
                      ToAbsl(DamagedFileWords()[static_cast<size_t>(damage.files)]));
}

std::string Parameters(const TimelineItem& item) {
  std::string out;
  const auto add = [&](const std::string& text) { out += (out.empty() ? "" : ", ") + text; };
  if (item.piece_bytes > 0) add("pieces of " + std::to_string(item.piece_bytes) + " bytes");
  if (!item.latency.quantiles.empty()) add(Describe(item.latency));
  if (item.jitter.us > 0) add("jitter " + FormatDuration(item.jitter));
  if (item.probability.value > 0) add(FormatShare(item.probability));
  if (item.burst.us > 0) add("bursts of " + FormatDuration(item.burst));
  if (item.correlation.value < 1'000'000) add("correlation " + FormatShare(item.correlation));
  if (item.rate_bytes_per_s > 0) add(FormatRate(item.rate_bytes_per_s));
  if (item.factor > 1) add("factor " + std::to_string(item.factor));
  if (item.offset.us != 0) add(FormatDuration(item.offset));
  if (item.drift.us != 0) add(FormatDuration(item.drift) + " each second");
  if (item.Is(FaultKind::kFileDamage)) add(DamageText(item.damage));
  for (const std::string& text : PodParameters(item.pod)) add(text);
  if (!item.with_disk) add("without its disk");
  if (!item.mode.empty() && item.mode != "default") add(item.mode);
  if (item.to) add("to " + Describe(*item.to));
  if (item.to_shard) add("replica of shard " + std::to_string(*item.to_shard));
  if (item.replicas > 0) {
    add("with " + std::to_string(item.replicas) + (item.replicas == 1 ? " replica" : " replicas"));
  }
  if (!item.command.empty()) add(item.command);
  if (!item.slots.empty()) add("slots " + Listed(item.slots));
  for (const auto& [name, text] : item.config) add(name + " " + text);
  for (const auto& [name, text] : item.server) add(name + " " + text);
  if (item.reset_first) add("reset first");
  if (item.direction != Direction::kBoth) {
    add(item.direction == Direction::kTo ? "one way, sending" : "one way, receiving");
  }
  return out.empty() ? "" : " (" + out + ")";
}

std::string ShapeText(PartitionShape shape) {
  switch (shape) {
    case PartitionShape::kSides:
      break;
    case PartitionShape::kHalves:
      return " in halves";
    case PartitionShape::kBridge:
      return " in halves with a bridge";
    case PartitionShape::kIsolate:
      return ", each alone";
    case PartitionShape::kRing:
      return " in a ring";
  }
  return "";
}

}  // namespace

std::vector<std::string> Ranges(const std::vector<int64_t>& rising) {
  std::vector<std::string> ranges;
  for (size_t i = 0; i < rising.size();) {
    size_t end = i;
    while (end + 1 < rising.size() && rising[end + 1] == rising[end] + 1) ++end;
    ranges.push_back(std::to_string(rising[i]));
    if (end > i) ranges.back() += "-" + std::to_string(rising[end]);
    i = end + 1;
  }
  return ranges;
}

std::string Describe(const LatencySpec& latency) {
  const auto& q = latency.quantiles;
  if (q.empty()) return "none";
  if (q.size() == 1) return FormatDuration(q[0].second);
  if (q.size() == 2 && q[0].first == 0 && q[1].first == 1'000'000) {
    return "[" + FormatDuration(q[0].second) + ", " + FormatDuration(q[1].second) + "]";
  }
  std::string out;
  for (const auto& [quantile, value] : q) {
    std::string share = FormatShare(Ppm{quantile});
    share.pop_back();
    out += (out.empty() ? "p" : ", p") + share + " " + FormatDuration(value);
  }
  return out;
}

std::string Describe(const Target& target) {
  const bool one_node = !target.percent && !target.count && target.nodes.size() == 1;
  std::string out = Amount(target);
  if (target.triggered) out += "the triggering ";
  if (target.killed) out += *target.killed ? "killed " : "running ";
  out += Noun(target, one_node || target.triggered || (target.count && *target.count == 1));
  if (!target.nodes.empty()) out += " " + Listed(target.nodes);
  if (target.process == Target::Process::kHost) out += " (whole hosts)";
  if (target.process == Target::Process::kSentinel && !IsAnySentinel(target))
    out = "the Sentinel of " + out;
  if (!target.shards.empty()) {
    out += target.shards.size() == 1 ? " of shard " : " of shards ";
    out += Listed(target.shards);
  }
  if (!target.zones.empty()) {
    out += target.zones.size() == 1 ? " in zone " : " in zones ";
    out += Joined(target.zones);
  }
  if (!target.hosts.empty()) {
    out += target.hosts.size() == 1 ? " on host " : " on hosts ";
    out += Joined(target.hosts);
  }
  if (target.keep_one_per_shard) out += ", keeping one per shard";
  return out;
}

std::string Describe(const TimelineItem& item) {
  std::string out(WordOf(item));
  if (item.between.empty() && HasTarget(item)) {
    out += " " + Describe(item.target);
    const bool link = item.is_fault && FaultKinds()[static_cast<size_t>(item.fault)].link;
    if (link) out += item.shape == PartitionShape::kSides ? " | all others" : ShapeText(item.shape);
  }
  for (size_t i = 0; i < item.between.size(); ++i) {
    out += (i == 0 ? " " : " | ") + Describe(item.between[i]);
  }
  out += Parameters(item);
  if (item.length) out += " for " + FormatDuration(*item.length);
  if (item.until) absl::StrAppend(&out, " until ", ToAbsl(NameOf(*item.until)));
  if (item.when.empty()) return out;
  if (item.delay.us > 0) return out + ", " + FormatDuration(item.delay) + " after " + item.when;
  return out + ", on " + item.when;
}

std::string Describe(const Expectation& e) {
  std::string out = e.kind == ExpectKind::kInvariant ? "invariant " + e.name : e.name;
  if (e.kind == ExpectKind::kOutput) out = "output " + Quoted(e.name);
  const bool counts = e.kind == ExpectKind::kEvent || e.kind == ExpectKind::kOutput;
  if (e.about != "any") out += " about " + e.about;
  if (!e.except.empty()) out += " except " + Joined(e.except);
  if (e.never) out += ": never";
  if (e.within) out += " within " + FormatDuration(*e.within);
  if (e.within) out += " after " + (e.after ? FormatDuration(*e.after) : "the first incident");
  if (e.by) out += " by " + FormatDuration(*e.by);
  const auto text = [&](int64_t v) {
    return e.kind == ExpectKind::kMetric ? FormatMetric(e.name, v) : std::to_string(v);
  };
  if (e.min && e.min == e.max) {
    out += " exactly " + text(*e.min);
  } else {
    if (e.min) out += " at least " + text(*e.min);
    if (e.max) out += (e.min ? " and at most " : " at most ") + text(*e.max);
  }
  if (counts && !e.min && !e.max) out += e.never ? "" : " at least once";
  return out;
}

std::string DescribeResult(const Expectation& e, const std::string& reason) {
  // Once an event or a metric has been measured, its reason is a whole sentence.
  if (e.kind == ExpectKind::kOutput) return reason;
  const bool has_value = e.kind == ExpectKind::kEvent || e.kind == ExpectKind::kMetric;
  return has_value && reason.starts_with(e.name + " ") ? reason : e.text + ": " + reason;
}

}  // namespace gossamer::sim
