#include "sim/report/formats/prometheus_report.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/strings.h"
#include "sim/measure/outcome.h"
#include "sim/measure/phase_facts.h"
#include "sim/measure/phases.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/text/escape.h"

namespace gossamer::sim {
namespace {

using Labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;

std::string LabelText(Labels labels) {
  std::string text;
  for (const auto& [name, value] : labels) {
    absl::StrAppend(&text, text.empty() ? "" : ",", ToAbsl(name), "=\"", PrometheusLabel(value),
                    "\"");
  }
  return text;
}

// Returns "22.410000", exactly.
std::string Seconds6(int64_t us) {
  if (us < 0) return "-" + Seconds6(-us);
  return absl::StrFormat("%d.%06d", us / 1000000, us % 1000000);
}

std::string MessageName(size_t type) {
  return type == kMessageTypes ? "unknown"
                               : std::string(MessageTypeName(static_cast<MessageType>(type)));
}

// Samples are those of one run, by metric family.
class Samples {
 public:
  struct FamilyText {
    std::string head;  // HELP and TYPE
    std::string text;
  };

  // `labels` are common to all.
  Samples(const RunReport& run, std::string labels) : run_(run), labels_(std::move(labels)) {}

  template <class Of>
  void Family(std::string_view name, std::string_view type, std::string_view help, Of samples) {
    name_ = name;
    families_.push_back({absl::StrCat("# HELP ", ToAbsl(name), " ", ToAbsl(help), "\n# TYPE ",
                                      ToAbsl(name), " ", ToAbsl(type), "\n"),
                         ""});
    if (applies_) samples(run_);
  }
  // The following families get no samples if they do not apply. Every run lists the same ones.
  void set_applies(bool applies) { applies_ = applies; }
  void Sample(Labels labels, std::string_view value) {
    const std::string more = LabelText(labels);
    absl::StrAppend(&families_.back().text, ToAbsl(name_), "{", labels_, more.empty() ? "" : ",",
                    more, "} ", ToAbsl(value), "\n");
  }
  void Sample(Labels labels, uint64_t value) { Sample(labels, std::string(absl::StrCat(value))); }
  void Sample(uint64_t value) { Sample({}, value); }

  const std::vector<FamilyText>& families() const { return families_; }

 private:
  const RunReport& run_;
  std::string labels_;
  std::string_view name_;
  std::vector<FamilyText> families_;
  bool applies_ = true;
};

void AddRuns(Samples* w) {
  w->Family("gossamer_run_info", "gauge", "A finished run; always 1.", [&](const RunReport& r) {
    const std::string digest = DigestText(r.result.digest);
    const std::string cpu = CpuText(r.cpu);
    const std::string rules = RulesText(r);
    w->Sample({{"rules", rules},
               {"cpu", cpu},
               {"transport", NameOf(r.transport)},
               {"version", r.environment.version},
               {"build", r.environment.build},
               {"digest", digest},
               {"verdict", VerdictName(r.verdict)}},
              1);
  });
  w->Family("gossamer_run_passed", "gauge", "1 when the verdict is pass, else 0.",
            [&](const RunReport& r) { w->Sample(r.verdict == Verdict::kPass ? 1 : 0); });
  w->Family("gossamer_service_recovered", "gauge", "1 when service is up at the end and stays up.",
            [&](const RunReport& r) { w->Sample(IsRecovered(OutcomeOf(r).service()) ? 1 : 0); });
  w->Family("gossamer_expectations", "gauge", "Expectations of the scenario by verdict.",
            [&](const RunReport& r) {
              std::array<uint64_t, 3> counts{};
              for (const ExpectationResult& e : r.expectations) {
                ++counts[static_cast<size_t>(e.verdict)];
              }
              for (const Verdict v : {Verdict::kPass, Verdict::kFail, Verdict::kInconclusive}) {
                w->Sample({{"verdict", VerdictName(v)}}, counts[static_cast<size_t>(v)]);
              }
            });
  w->Family("gossamer_violations", "gauge", "Broken invariants.",
            [&](const RunReport& r) { w->Sample(r.violation_count); });
  w->Family(
      "gossamer_virtual_seconds", "gauge", "Virtual time at which the run ended.",
      [&](const RunReport& r) { w->Sample({}, Seconds6(static_cast<int64_t>(r.virtual_us()))); });
  w->Family("gossamer_nodes", "gauge", "Nodes of the scenario.",
            [&](const RunReport& r) { w->Sample(static_cast<uint64_t>(r.scenario.node_count())); });
  w->Family("gossamer_live_nodes", "gauge", "Nodes that were live at the end.",
            [&](const RunReport& r) { w->Sample(r.live_nodes); });
}

void AddFailover(Samples* w) {
  w->Family(
      "gossamer_phase_seconds", "gauge",
      "A phase of an incident, from its injection where the phase does not say otherwise.",
      [&](const RunReport& r) {
        for (const IncidentTimes& incident : r.incidents) {
          const std::string number = absl::StrCat(incident.number);
          for (const Phase& phase : Phases()) {
            if (phase.of_incident == nullptr) continue;
            const std::optional<Duration> value = phase.of_incident(incident);
            if (!value) continue;
            w->Sample(
                {{"incident", number}, {"fault", FaultName(incident.fault)}, {"phase", phase.key}},
                Seconds6(value->us));
          }
        }
      });
  w->Family("gossamer_elections", "gauge", "Elections by what became of them.",
            [&](const RunReport& r) {
              const ElectionTotals& e = r.elections;
              w->Sample({{"result", "started"}}, e.started);
              w->Sample({{"result", "won"}}, e.won);
              w->Sample({{"result", "lost"}}, e.lost());
              w->Sample({{"result", "expired"}}, e.expired);
              w->Sample({{"result", "retried"}}, e.retried);
            });
  w->Family("gossamer_unavailable_slot_seconds", "gauge",
            "Slots times seconds without a server, of shards with a survivor or lost as a whole.",
            [&](const RunReport& r) {
              w->Sample({{"shards", "surviving"}},
                        Seconds6(static_cast<int64_t>(r.unavailability.survivors)));
              w->Sample({{"shards", "lost"}},
                        Seconds6(static_cast<int64_t>(r.unavailability.lost)));
            });
  w->Family("gossamer_needless_failovers", "gauge",
            "Failovers that replaced a primary which was only paused or slow.",
            [&](const RunReport& r) { w->Sample(OutcomeOf(r).needless_failovers()); });
  w->Family("gossamer_false_fails", "gauge", "FAIL set on a node that was live and reachable.",
            [&](const RunReport& r) { w->Sample(r.false_fails); });
  w->Family("gossamer_false_pfails", "gauge", "PFAIL set on a node that was live and reachable.",
            [&](const RunReport& r) { w->Sample(r.false_pfails); });
}

void AddGroup(Samples* w) {
  const auto value = [](const RunReport& r, const char* name) {
    return MeasuredValues(r).Get(name).value_or(0);
  };
  w->Family("gossamer_group_failovers", "gauge", "Primaries of a group that were replaced.",
            [&](const RunReport& r) { w->Sample({}, absl::StrCat(value(r, "failovers"))); });
  w->Family("gossamer_group_two_primaries_seconds", "gauge",
            "Time in which two primaries accepted writes.",
            [&](const RunReport& r) { w->Sample({}, Seconds6(value(r, "two-primaries"))); });
  w->Family("gossamer_group_unavailable_seconds", "gauge", "Time in which no primary served.",
            [&](const RunReport& r) {
              const uint64_t slot_us = r.unavailability.survivors + r.unavailability.lost;
              w->Sample({}, Seconds6(static_cast<int64_t>(slot_us / kSlots)));
            });
}

void AddTraffic(Samples* w) {
  const auto by_type = [w](std::string_view name, std::string_view help, auto counts) {
    w->Family(name, "counter", help, [&](const RunReport& r) {
      for (size_t i = 0; i <= kMessageTypes; ++i) {
        if (r.result.traffic.messages[i] == 0) continue;
        w->Sample({{"type", MessageName(i)}}, counts(r.result.traffic)[i]);
      }
    });
  };
  by_type("gossamer_bus_messages_total", "Messages delivered on the cluster bus.",
          [](const TrafficTotals& t) { return t.messages; });
  by_type("gossamer_bus_bytes_total", "Their bytes on the wire.",
          [](const TrafficTotals& t) { return t.bytes; });
  by_type("gossamer_gossip_entries_total", "Gossip entries in them.",
          [](const TrafficTotals& t) { return t.entries; });
}

}  // namespace

PrometheusWriter::PrometheusWriter(TextSink out, SpoolMaker make_spool)
    : out_(std::move(out)), make_spool_(std::move(make_spool)) {}

void PrometheusWriter::Add(const RunReport& run) {
  const std::string file =
      LabelText({{"scenario", run.scenario.name}, {"file", run.scenario.file}});
  // A sample may stand in the text only once.
  if (ended_.contains(file)) return;
  file_ = file;
  Samples samples(run, absl::StrCat(file, ",", LabelText({{"seed", absl::StrCat(run.seed)}})));
  AddRuns(&samples);
  samples.set_applies(run.group == nullptr);
  AddFailover(&samples);
  AddTraffic(&samples);
  samples.set_applies(run.group != nullptr);
  AddGroup(&samples);
  families_.resize(samples.families().size());
  for (size_t i = 0; i < families_.size(); ++i) {
    const auto& [head, text] = samples.families()[i];
    if (text.empty()) continue;
    families_[i].head = head;
    if (!families_[i].samples) families_[i].samples = make_spool_();
    families_[i].samples->Append(text);
  }
}

void PrometheusWriter::EndFile(const SeedsReport& /*file*/) { ended_.insert(file_); }

bool PrometheusWriter::Finish(std::span<const FailedRun> /*failed*/) {
  bool whole = true;
  for (const Family& family : families_) {
    if (!family.samples) continue;
    out_(family.head);
    whole = family.samples->Copy(0, family.samples->size(), out_) && whole;
  }
  return whole;
}

}  // namespace gossamer::sim
