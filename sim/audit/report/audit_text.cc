#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "sim/audit/report/advice_text.h"
#include "sim/audit/report/audit_report.h"
#include "sim/audit/report/durability_text.h"
#include "sim/audit/report/finding_text.h"
#include "sim/audit/report/summary_text.h"
#include "sim/scenario/types/diagnostics.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

constexpr size_t kFindingsOnScreen = 10;
constexpr size_t kDetailedSteps = 2;
constexpr size_t kStepsOnScreen = 6;
constexpr int kHarmColumns = 21;
constexpr size_t kTitleIndent = 5;

size_t TitleColumns() { return static_cast<size_t>(BarColumns(45)); }

std::string Lines(const std::string& text, size_t indent, size_t hang = 0) {
  return Wrap(Printable(text), indent, hang);
}

// Returns the title with as many names as fit into its column, but at least one.
std::string FittingTitle(const Audit& audit, const Finding& finding) {
  size_t names = 3;
  while (names > 1 && TitleOf(audit, finding, names).size() > TitleColumns()) --names;
  return Printable(TitleOf(audit, finding, names));
}

std::string FindingLines(const Audit& audit, size_t index, bool verbose, const Paint& paint) {
  const Finding& finding = audit.findings[index];
  std::string out =
      absl::StrFormat("%3d  %-*s  ", index + 1, TitleColumns(), FittingTitle(audit, finding));
  const size_t harm_at = kTitleIndent + TitleColumns() + 2;
  if (out.size() > harm_at) out = out.substr(0, out.size() - 2) + "\n" + std::string(harm_at, ' ');
  const auto harm = [&](const Harm& one, Risk risk, int columns) {
    const std::string text = absl::StrFormat("%-*s", columns, HarmText(one));
    return risk == Risk::kNone ? text
                               : paint(risk == Risk::kCritical ? Tone::kBad : Tone::kDoubt, text);
  };
  out += harm(finding.today, finding.risk, finding.after ? kHarmColumns : 0);
  if (finding.after) {
    const Change change = finding.change;
    const Tone tone = change == Change::kSame    ? Tone::kNote
                      : change == Change::kWorse ? Tone::kDoubt
                                                 : Tone::kGood;
    out += harm(*finding.after, finding.risk_after, kHarmColumns) + paint(tone, NameOf(change));
  }
  out += "\n";
  std::vector<std::string> remarks;
  if (std::string reason = ReasonOf(audit, finding); !reason.empty()) remarks.push_back(reason);
  if (verbose) {
    constexpr size_t kMostNames = 100;
    const std::vector<std::string> names = CaseNames(audit, finding);
    if (names.size() > 1) remarks.push_back("Cases: " + Enumeration(names, kMostNames));
    const auto details = [&](const char* when, const Harm& one) {
      const std::vector<std::string> all = DetailsOf(audit, one);
      if (!all.empty()) remarks.push_back(when + absl::StrJoin(all, "; "));
    };
    details("Today: ", finding.today);
    if (finding.after) details("After: ", *finding.after);
  } else if (finding.today.clients) {
    remarks.push_back(ClientsText(audit, *finding.today.clients));
  }
  for (const std::string& remark : remarks)
    out += paint(Tone::kNote, Lines(remark, kTitleIndent + 2));
  return out;
}

std::string FindingsText(const Audit& audit, bool verbose, const Paint& paint) {
  if (audit.findings.empty()) return "";
  const std::string head =
      audit.has_advice()
          ? absl::StrFormat("%-*s%s", kHarmColumns, "Slots down today", "After the advice")
          : "Slots down";
  std::string out =
      "\n" + paint(Tone::kTitle, absl::StrFormat("     %-*s  %s", TitleColumns(), "If you", head)) +
      "\n";
  const size_t shown =
      verbose ? audit.findings.size() : std::min(audit.findings.size(), kFindingsOnScreen);
  for (size_t i = 0; i < shown; ++i) out += FindingLines(audit, i, verbose, paint);
  if (shown == audit.findings.size()) return out;
  const std::span<const Finding> rest = std::span(audit.findings).subspan(shown);
  const auto risky =
      std::ranges::count_if(rest, [](const Finding& f) { return f.risk != Risk::kNone; });
  const auto worse = std::ranges::count_if(
      rest, [](const Finding& finding) { return finding.change == Change::kWorse; });
  return out +
         Lines(absl::StrCat(Plural(rest.size(), "lesser finding"),
                            risky > 0 ? absl::StrCat(", ", risky, " critical or a warning") : "",
                            worse > 0 ? absl::StrCat(", ", worse, " worse after the advice") : "",
                            ": --verbose shows all"),
               kTitleIndent);
}

// Returns all nodes of a problem whose sentences name only the first few, and otherwise nothing.
std::string AllNodesText(const Audit& audit, const Problem& problem) {
  constexpr size_t kNamesInSentence = 3;
  if (problem.nodes.size() <= kNamesInSentence) return "";
  std::vector<std::string> names;
  names.reserve(problem.nodes.size());
  for (const size_t node : problem.nodes) names.push_back(audit.facts.observed.nodes[node].label);
  std::ranges::sort(names);
  return "Nodes: " + Enumeration(names, names.size());
}

std::string ProblemsText(const Audit& audit, bool verbose, const Paint& paint) {
  std::string out;
  for (const Problem& problem : audit.facts.problems) {
    const std::string risk(NameOf(problem.risk));
    const size_t indent = 12;
    out += paint(problem.risk == Risk::kCritical ? Tone::kBad : Tone::kDoubt,
                 absl::StrFormat("  %-10s", risk)) +
           Lines(ProblemText(problem), indent).substr(indent);
    const std::string nodes = verbose ? AllNodesText(audit, problem) : "";
    if (!nodes.empty()) out += paint(Tone::kNote, Lines(nodes, indent));
  }
  return out.empty() ? out : "\n" + paint(Tone::kTitle, "Wrong now") + "\n" + out;
}

// Commands are not wrapped, so that they can be copied.
std::string ItemDetails(const Audit& audit, const Advice& item, const Paint& paint) {
  std::string out = item.note.empty() ? "" : Lines(item.note, kTitleIndent);
  const bool is_urgent = item.step == 1 && item.problem != nullptr && item.runbook.commands.empty();
  if (const std::string nodes = is_urgent ? AllNodesText(audit, *item.problem) : ""; !nodes.empty())
    out += Lines(nodes, kTitleIndent);
  if (const std::string caution = CautionOf(item); !caution.empty())
    out += paint(Tone::kDoubt, Lines(caution, kTitleIndent));
  for (const Block& block : PlainBlocksOf(item)) {
    if (!block.text.empty()) out += Lines(block.text, kTitleIndent);
    for (const std::string& line : block.commands) out += "       " + Printable(line) + "\n";
  }
  return out;
}

std::string AdviceText(const Audit& audit, bool verbose, const Paint& paint) {
  const std::vector<Advice> advice = AdviceOf(audit);
  if (advice.empty()) return "";
  std::string out = "\n" + paint(Tone::kTitle, kAdviceTitle) + "\n";
  size_t hidden = 0;
  bool is_brief = false;
  for (const Advice& item : advice) {
    if (!item.assumed.empty()) continue;
    // The next audit has the details of later steps, as they are then.
    if (!verbose && item.step > kDetailedSteps && !item.joins_previous && !item.is_last_resort)
      is_brief = true;
    if (!verbose && item.step > kStepsOnScreen) {
      hidden += item.joins_previous ? 0 : 1;
      continue;
    }
    out += (item.joins_previous ? std::string(kTitleIndent, ' ')
                                : absl::StrFormat("%3d  ", item.step)) +
           paint(Tone::kTitle, Lines(item.title, kTitleIndent).substr(kTitleIndent)) +
           (is_brief ? "" : ItemDetails(audit, item, paint));
  }
  if (is_brief) {
    out += Lines((hidden > 0 ? Plural(hidden, "more step") + ". " : "") +
                     "--verbose shows the details of all steps.",
                 kTitleIndent);
  }
  const std::string assumed = AssumedAdviceText(advice);
  return assumed.empty() ? out : out + Lines(assumed, 2, 2);
}

// ---- Sections of both formats ----

void WriteList(const std::string& title, const std::vector<std::string>& items, Document* out) {
  if (!items.empty()) out->Heading(title);
  out->List(items);
}

void WriteTimeout(const Audit& audit, Document* out) {
  if (audit.timeout_search) WriteList("Node timeout", {TimeoutText(audit)}, out);
}

void WriteClosing(const Audit& audit, const Summary& summary, Document* out) {
  WriteList("What no command can fix", AdditionsOf(audit), out);
  if (audit.replication) {
    const DurabilityTable table = DurabilityTableOf(audit);
    out->Heading(table.title);
    out->Table(table.rows);
    out->Paragraph(table.note);
  }
  WriteList("Notes", summary.notes, out);
}

// ---- Markdown, which has room for every finding and command ----

void WriteFindings(const Audit& audit, Document* out) {
  constexpr size_t kNamesInCell = 12;
  const auto cell = [&](const Harm& harm, Risk risk) {
    Phrase phrase(HarmText(harm), risk == Risk::kNone ? "" : HarmText(harm));
    for (const std::string& detail : DetailsOf(audit, harm)) phrase.text += "; " + detail;
    return phrase;
  };
  Document::Rows table = {{"", "If you", "Slots down"}};
  if (audit.has_advice()) table = {{"", "If you", "Slots down today", "After the advice", ""}};
  for (const Finding& finding : audit.findings) {
    const std::string reason = ReasonOf(audit, finding);
    table.push_back({absl::StrCat(table.size()),
                     TitleOf(audit, finding, kNamesInCell) + (reason.empty() ? "" : ". " + reason),
                     cell(finding.today, finding.risk)});
    if (!finding.after) continue;
    table.back().push_back(cell(*finding.after, finding.risk_after));
    table.back().emplace_back(std::string(NameOf(finding.change)));
  }
  out->Table(table, Document::kAllText);
}

void WriteAdvice(const Audit& audit, Document* out) {
  const std::vector<Advice> advice = AdviceOf(audit);
  if (!advice.empty()) out->Heading(kAdviceTitle);
  for (const Advice& item : advice) {
    if (!item.assumed.empty()) continue;
    const std::string title =
        absl::StrCat(item.joins_previous ? "" : absl::StrCat(item.step, ". "), item.title, ".");
    out->Paragraph({title + " " + item.note, title});
    out->Paragraph({CautionOf(item), CautionOf(item)});
    for (const Block& block : PlainBlocksOf(item)) {
      out->Paragraph(block.text);
      out->Commands(block.commands);
    }
  }
  out->Paragraph(AssumedAdviceText(advice));
}

}  // namespace

std::string AuditPreviewText(const Audit& audit, const Paint& paint) {
  return Lines("Before any simulation: " + SummaryOf(audit).verdict, 0, 2) +
         ProblemsText(audit, /*verbose=*/false, paint) +
         FindingsText(audit, /*verbose=*/false, paint) + "\n";
}

std::string AuditText(const Audit& audit, bool verbose, const Paint& paint) {
  const Summary summary = SummaryOf(audit);
  const std::string status = summary.status + ":";
  std::string out = Lines(audit.facts.source + ": " + absl::StrJoin(summary.setup, "; "), 0, 2);
  out += "\n" +
         paint.First(summary.tone, status, Lines(status + " " + VerdictAfterStatus(summary), 0, 2));
  out += Lines(summary.lead, 2) + ProblemsText(audit, verbose, paint) +
         FindingsText(audit, verbose, paint);
  Document timeout(paint);
  WriteTimeout(audit, &timeout);
  Document closing(paint);
  WriteClosing(audit, summary, &closing);
  const auto spaced = [](const Document& part) {
    return part.str().empty() ? "" : "\n" + part.str();
  };
  return out + spaced(timeout) + AdviceText(audit, verbose, paint) + spaced(closing);
}

std::string AuditMarkdown(const Audit& audit) {
  const Summary summary = SummaryOf(audit);
  Document out(Document::Format::kMarkdown);
  out.Heading(summary.status + ": " + VerdictAfterStatus(summary), 2);
  out.Paragraph(summary.lead);
  out.Paragraph("Audit of " + audit.facts.source + ": " + absl::StrJoin(summary.setup, "; "));
  std::vector<std::string> problems;
  problems.reserve(audit.facts.problems.size());
  for (const Problem& problem : audit.facts.problems) {
    problems.push_back(std::string(NameOf(problem.risk)) + ": " + ProblemText(problem));
  }
  WriteList("Wrong now", problems, &out);
  WriteFindings(audit, &out);
  WriteTimeout(audit, &out);
  WriteAdvice(audit, &out);
  WriteClosing(audit, summary, &out);
  return out.str();
}

}  // namespace gossamer::sim::audit
