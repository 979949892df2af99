#include "sim/report/common/client_report.h"

#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/scenario/types/units.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

constexpr size_t kErrorTimesShown = 5;

std::string WorkloadText(const WorkloadSpec& w) {
  return absl::StrCat(Plural(static_cast<uint64_t>(w.clients), "client"),
                      w.library == "none" ? "" : " of " + w.library, ", ",
                      CountText(static_cast<uint64_t>(w.rate)), " requests/s, ",
                      FormatShare(w.reads), " of them reads, ",
                      CountText(static_cast<uint64_t>(w.keys)), " keys");
}

// Returns "5.301 s to 9.112 s: 842; ...".
std::string ErrorTimesText(const ClientResult& c) {
  std::string text;
  for (const ErrorTime& one : c.error_times) {
    if (&one - c.error_times.data() == kErrorTimesShown) return text + "; ...";
    absl::StrAppend(&text, text.empty() ? "" : "; ", SecondsText(one.from - Instant{}), " to ",
                    SecondsText(one.to - Instant{}), " s: ", CountText(one.errors));
  }
  return text;
}

std::string ErrorsText(const ClientResult& c) {
  std::string text = CountText(c.failed());
  std::string kinds;
  for (size_t i = 0; i < kCount<ClientError>; ++i) {
    if (c.errors[i] == 0) continue;
    absl::StrAppend(&kinds, kinds.empty() ? " (" : ", ", ToAbsl(kNamesOf<ClientError>[i]), " ",
                    CountText(c.errors[i]));
  }
  return kinds.empty() ? text : text + kinds + ")";
}

std::string LostText(const ClientResult& c, const NodeNames& names) {
  std::string text =
      absl::StrCat(CountText(c.lost), " of ", CountText(c.acknowledged), " acknowledged");
  if (c.unknown > 0) {
    text =
        absl::StrCat("unknown, between ", CountText(c.lost), " and ", CountText(c.lost + c.unknown),
                     " of ", CountText(c.acknowledged), " acknowledged");
  }
  if (c.lost_writes.empty()) return text;
  const LostWrite& first = c.lost_writes.front();
  return absl::StrCat(text, ", from ", SecondsText(c.first_lost - Instant{}), " to ",
                      SecondsText(c.last_lost - Instant{}), " s; the first to ", first.key, " on ",
                      names.Named(absl::StrCat("node ", first.node)));
}

std::string JudgedText(const InvariantVerdict& verdict, std::string_view what) {
  return absl::StrCat(Plural(verdict.judged, what), " judged, ", CountText(verdict.exempt()),
                      " excused");
}

void AddMixedLines(const RunReport& report, const MixedResult& mixed,
                   std::vector<ClientLine>* lines) {
  lines->push_back({"mixed commands", absl::StrCat(CountText(mixed.commands), ", ",
                                                   CountText(mixed.refused), " of them refused, ",
                                                   CountText(mixed.unanswered), " unanswered")});
  // The checks below look inside simulated nodes, so their counts would all be 0 for a binary.
  if (report.programs != nullptr) return;
  std::string cases;
  for (const InvariantVerdict& verdict : report.mixed_checks) {
    absl::StrAppend(&cases, cases.empty() ? "" : ", ", verdict.name(), " ",
                    CountText(verdict.judged));
    if (verdict.exempt() > 0)
      absl::StrAppend(&cases, " (", CountText(verdict.exempt()), " more excused)");
  }
  lines->push_back({"cases judged", std::move(cases)});
}

}  // namespace

std::vector<ClientLine> ClientLines(const RunReport& report) {
  if (report.result.clients == nullptr || !report.scenario.workload) return {};
  const ClientResult& c = *report.result.clients;
  const auto quantile = [&c](uint32_t percent) {
    return ThousandthsText(c.latency.QuantileUs(percent));
  };
  std::vector<ClientLine> lines = {
      {"clients", WorkloadText(*report.scenario.workload)},
      {"requests",
       absl::StrCat(CountText(c.requests), ", ", CountText(c.writes), " of them writes")},
      {"errors", ErrorsText(c)},
      {"latency", absl::StrCat("p50 ", quantile(50), ", p99 ", quantile(99), ", longest ",
                               ThousandthsText(c.latency.max_us()))},
      {"helped by", absl::StrCat(CountText(c.retried), " after another try, ",
                                 CountText(c.redirected), " after a redirection")},
      {"lost writes", LostText(c, report.names)}};
  if (!c.error_times.empty()) {
    lines.insert(lines.begin() + 3, {"errors from", ErrorTimesText(c)});
  }
  if (c.hanging > 0) {
    lines.push_back(
        {"without an answer at the end",
         absl::StrCat(CountText(c.hanging), ", for up to ", SecondsText(c.longest_wait), " s")});
  }
  if (c.evicted > 0) lines.push_back({"evicted", Plural(c.evicted, "acknowledged write")});
  if (c.out_of_reach > 0) {
    lines.push_back({"out of reach", Plural(c.out_of_reach, "acknowledged write") +
                                         " to keys that are not served at the end"});
  }
  if (c.stale_reads > 0) {
    lines.push_back({"stale reads", absl::StrCat(CountText(c.stale_reads),
                                                 "; the write had been acknowledged for up to ",
                                                 SecondsText(c.stalest), " s")});
  }
  if (c.mixed) AddMixedLines(report, *c.mixed, &lines);
  for (const InvariantVerdict& verdict : report.strict_checks) {
    const bool of_writes = verdict.invariant == Invariant::kNoLostWrite;
    lines.push_back({of_writes ? "no_lost_write" : "strict linearizable",
                     JudgedText(verdict, of_writes ? "write" : "case")});
  }
  if (c.durability) {
    const DelayHistogram& writes = c.durability->write_latency;
    lines.push_back(
        {"write latency", absl::StrCat("p50 ", ThousandthsText(writes.QuantileUs(50)), ", p99 ",
                                       ThousandthsText(writes.QuantileUs(99)))});
    lines.push_back({"longest gap between a shard's writes",
                     SecondsText(c.durability->longest_write_gap) + " s"});
  }
  return lines;
}

std::string ClientSection(const RunReport& report, const Paint& paint) {
  std::string out;
  for (const ClientLine& line : ClientLines(report)) {
    const std::string text = absl::StrCat(line.name, ": ", line.text);
    out += out.empty() ? paint.First(Tone::kTitle, "Clients", Wrap("Clients: " + line.text, 0))
                       : Wrap(text, 2);
  }
  return out.empty() ? out : out + "\n";
}

}  // namespace gossamer::sim
