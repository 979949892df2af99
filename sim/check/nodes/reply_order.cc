#include "sim/check/nodes/reply_order.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/utf8.h"
#include "sim/check/common/verdict.h"
#include "sim/check/data/key_changes.h"
#include "sim/check/nodes/order_search.h"
#include "sim/check/nodes/scan_check.h"
#include "sim/check/nodes/steps.h"

namespace gossamer::sim::traffic {
namespace {

// A complete iteration with SCAN.
struct Scan {
  const Operation* first = nullptr;
  const Operation* last = nullptr;
  ScanCheck check = {};
};

std::vector<Scan> ScansOf(const History& history, Verdicts* verdicts) {
  std::vector<Scan> scans;
  std::map<uint32_t, Scan> open;  // by connection
  for (const Operation& call : history.operations()) {
    if (call.name() != "SCAN" || !call.reply || call.reply->items.size() != 2) continue;
    Scan& scan = open[call.connection];
    if (call.arguments[1] == "0") scan = {&call};
    scan.last = &call;
    if (scan.check.AddReply(call, verdicts) && scan.first != nullptr)
      scans.push_back(std::exchange(scan, {}));
  }
  return scans;
}

// Returns how far the expiry times of the slot's keys can move by themselves.
int64_t ToleranceMs(const Scenario& scenario, const judge::Evidence& evidence, Slot slot) {
  int64_t tolerance_ms = 1;
  // A node's clock may have been ahead between two commands.
  for (const TimelineItem& item : scenario.timeline) {
    if (item.is_fault && item.fault == FaultKind::kClockSkew)
      tolerance_ms +=
          std::abs(item.offset.ms()) + (item.drift.us != 0 ? scenario.duration.ms() : 0);
  }
  // MIGRATE sends the time that is left.
  for (const judge::Migration& one : evidence.log.migrations()) {
    if (!one.atomic && one.slots.test(slot)) tolerance_ms += (evidence.guarantees.step * 10).ms();
  }
  return tolerance_ms;
}

class TagJudge {
 public:
  TagJudge(uint32_t tag, int64_t tolerance_ms, const judge::Evidence& evidence, Verdicts* verdicts)
      : tag_(tag),
        evidence_(evidence),
        linearizable_((*verdicts)[Invariant::kLinearizable]),
        verdicts_(*verdicts),
        search_(tolerance_ms) {}

  void Judge(const std::vector<ClientStep>& steps, const std::vector<const Scan*>& scans) {
    enum class What : uint8_t { kScanBegins, kStepBegins, kStepEnds, kScanEnds };
    std::vector<std::tuple<Instant, What, size_t>> events;
    for (size_t i = 0; i < steps.size(); ++i) {
      events.emplace_back(steps[i].operation->sent_at, What::kStepBegins, i);
      events.emplace_back(steps[i].to, What::kStepEnds, i);
    }
    for (size_t i = 0; i < scans.size(); ++i) {
      events.emplace_back(scans[i]->first->sent_at, What::kScanBegins, i);
      events.emplace_back(scans[i]->last->answered_at, What::kScanEnds, i);
    }
    std::ranges::sort(events);
    for (const auto& [at, what, i] : events) {
      if (what == What::kScanBegins) scans_[i] = {search_.PersistentKeys(), known_since_};
      if (what == What::kStepBegins) Begin(steps[i]);
      if (what == What::kStepEnds) End(steps[i]);
      if (what == What::kScanEnds) End(*scans[i], scans_.extract(i).mapped());
    }
  }

 private:
  struct OpenScan {
    KeySet stayed;
    Instant known_since;
  };

  void Begin(const ClientStep& step) {
    search_.Begin(&step);
    for (auto& [scan, open] : scans_) {
      if (step.writes) open.stayed &= ~step.keys;
    }
    if (!step.answered()) return;
    Instant& until = served_until_[step.operation->node];
    until = std::max(until, step.to);
  }

  void End(const ClientStep& step) {
    using enum OrderSearch::Fit;
    const OrderSearch::Result result = search_.End(&step);
    if (!step.answered()) return;
    const uint32_t node = step.operation->node;
    if (result.fit == kNo) {
      const Exemption exemption = WhyMayChange(ServiceOf(known_since_, step.to));
      linearizable_.CountCase(exemption);
      if (!exemption)
        linearizable_.Report(step.to, node,
                             EscapeBytes(result.mismatch + LastWriteText(result.key)));
      return;
    }
    linearizable_.Count(step.to, node,
                        result.fit == kYes             ? ""
                        : result.fit == kTooManyOrders ? "too many concurrent commands"
                                                       : "values not known from outside");
    if (step.is_snapshot() && step.keys.all())
      known_since_ = std::max(known_since_, step.operation->sent_at);
    for (size_t i = 0; step.writes && i < kKeysPerTag; ++i) {
      if (step.keys.test(i)) last_writes_[i] = step.operation;
    }
  }

  // A scan on any other node than the keys' primary may miss them.
  void End(const Scan& scan, const OpenScan& open) {
    const judge::Service service = ServiceOf(open.known_since, scan.last->answered_at);
    const auto moves = [&](const judge::Migration& one) {
      return one.slots.test(service.slot) && one.began <= service.to &&
             (one.pending.test(service.slot) || one.claimed_at >= service.from);
    };
    if (open.stayed.none() || service.nodes != std::set{scan.last->node} ||
        std::ranges::any_of(evidence_.log.migrations(), moves))
      return;
    judge::Guarantees weak = evidence_.guarantees;
    weak.strict = false;
    if (const Exemption exemption =
            judge::WhyKeysMayChange(service, evidence_.log, evidence_.hazards, weak)) {
      return verdicts_.Exempt(Invariant::kCompleteScan, service.to, scan.last->node,
                              exemption.reason);
    }
    for (uint32_t i = 0; i < kKeysPerTag; ++i) {
      if (open.stayed.test(i)) scan.check.Expect(tag_ * kKeysPerTag + i, *scan.last, &verdicts_);
    }
  }

  judge::Service ServiceOf(Instant from, Instant to) const {
    judge::Service service{SlotOfTag(tag_), from, to, {}};
    for (const auto& [node, until] : served_until_) {
      if (until >= from) service.nodes.insert(node);
    }
    return service;
  }

  Exemption WhyMayChange(const judge::Service& service) const {
    return judge::WhyKeysMayChange(service, evidence_.log, evidence_.hazards, evidence_.guarantees);
  }

  std::string LastWriteText(uint32_t key) const {
    const Operation* const write = last_writes_[key % kKeysPerTag];
    return write == nullptr ? "" : "; the last write was " + write->Text();
  }

  const uint32_t tag_;
  const judge::Evidence& evidence_;
  InvariantVerdict& linearizable_;
  Verdicts& verdicts_;
  OrderSearch search_;
  Instant known_since_;                       // the search relies on no earlier step
  std::map<uint32_t, Instant> served_until_;  // by node
  std::map<size_t, OpenScan> scans_;          // by index
  std::array<const Operation*, kKeysPerTag> last_writes_ = {};
};

}  // namespace

void JudgeReplies(const Scenario& scenario, const judge::Evidence& evidence, Verdicts* verdicts) {
  const MixedSpec& spec = *scenario.workload->mixed;
  const auto tags = static_cast<uint32_t>(spec.tags);
  const std::vector<std::vector<ClientStep>> steps = StepsOf(evidence.commands, tags);
  const std::vector<Scan> all_scans = ScansOf(evidence.commands, verdicts);
  for (uint32_t tag = 0; tag < tags; ++tag) {
    std::vector<const Scan*> scans;
    for (const Scan& scan : all_scans) {
      if (evidence.commands.connection(scan.first->connection).database == spec.DatabaseOfTag(tag))
        scans.push_back(&scan);
    }
    TagJudge(tag, ToleranceMs(scenario, evidence, SlotOfTag(tag)), evidence, verdicts)
        .Judge(steps[tag], scans);
  }
}

}  // namespace gossamer::sim::traffic
