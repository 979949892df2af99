#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/audit/report/advice_text.h"
#include "sim/audit/report/audit_report.h"
#include "sim/audit/report/audit_style.h"
#include "sim/audit/report/durability_text.h"
#include "sim/audit/report/finding_text.h"
#include "sim/audit/report/summary_text.h"
#include "sim/report/html/markup.h"
#include "sim/text/escape.h"

namespace gossamer::sim::audit {
namespace {

using html::Element;

constexpr size_t kNamesInTitle = 2;
constexpr size_t kNamesInFold = 500;

// Escapes a text, and keeps each address on one line if it fits there.
std::string Prose(const std::string& text) {
  std::vector<std::string> parts = absl::StrSplit(XmlEscape(text), ' ');
  for (std::string& part : parts) {
    if (!part.empty() && part.find(':') < part.size() - 1) part = Element("span", "address", part);
  }
  return absl::StrJoin(parts, " ");
}

std::string Small(const std::string& text) {
  return text.empty() ? text : Element("p", "note", Prose(text));
}

// ---- Findings ----

// All slots fill the bar.
std::string CostCell(const Audit& audit, const Harm& harm, Risk risk) {
  const auto part = [&](const char* css, uint32_t slots) {
    if (slots == 0) return std::string();
    return absl::StrCat("<i class=\"", css,
                        "\" style=\"width:", (slots * 100 + kSlots - 1) / kSlots, "%\"></i>");
  };
  const uint32_t stuck = std::max(harm.slots_unserved, harm.slots_read_only);
  const uint32_t passing = harm.slots_down - std::min(harm.slots_down, stuck);
  const char* const css = risk == Risk::kCritical  ? "harm"
                          : risk == Risk::kWarning ? "worse"
                          : harm.slots_down == 0   ? "soft"
                                                   : "";
  const std::string bar = Element("span", "bar", part("stuck", stuck) + part("", passing));
  const std::string clients = harm.clients ? ClientsText(audit, *harm.clients) : "";
  return absl::StrCat("<td title=\"", XmlEscape(absl::StrJoin(DetailsOf(audit, harm), "; ")), "\">",
                      Element("div", "cost", bar + Element("span", css, XmlEscape(HarmText(harm)))),
                      Small(clients), "</td>");
}

std::string ProblemsCard(const Audit& audit) {
  std::string out;
  for (const Problem& problem : audit.facts.problems) {
    const char* const css = problem.risk == Risk::kCritical ? "harm" : "";
    out += Element("li", "", Element("b", css, Prose(problem.summary)) + Small(problem.cause));
  }
  return out.empty() ? out : html::Card("Wrong now", "", Element("ul", "steps", out));
}

std::string FindingsCard(const Audit& audit) {
  if (audit.findings.empty()) return "";
  size_t critical = 0;
  size_t remaining = 0;
  for (const Finding& finding : audit.findings) {
    critical += finding.risk == Risk::kCritical ? 1 : 0;
    remaining += finding.risk_after == Risk::kCritical ? 1 : 0;
  }
  std::string rows;
  size_t rank = 0;
  for (const Finding& finding : audit.findings) {
    std::string row = Element("td", "soft", absl::StrCat(++rank)) +
                      Element("td", "",
                              Element("b", "", Prose(TitleOf(audit, finding, kNamesInTitle))) +
                                  Small(ReasonOf(audit, finding))) +
                      CostCell(audit, finding.today, finding.risk);
    if (finding.after) {
      const std::string_view change = NameOf(finding.change);
      row += CostCell(audit, *finding.after, finding.risk_after) + Element("td", change, change);
    }
    rows += Element("tr", "", row) + "\n";
  }
  const std::string head = absl::StrCat(
      "<tr><td></td><th scope=\"col\">If you</th><th scope=\"col\">Slots down today</th>",
      audit.has_advice() ? "<th scope=\"col\">After the advice</th><td></td>" : "", "</tr>");
  return html::Card(
      "Every event, worst first",
      absl::StrCat(critical, " of ", audit.findings.size(), " are critical",
                   audit.has_advice() ? absl::StrCat("; after the advice, ", remaining) : ""),
      Element("table", "", Element("thead", "", head) + Element("tbody", "", rows)) +
          "<ul class=\"legend\"><li><i class=\"swatch\"></i>down until a failover or a restart</li>"
          "<li><i class=\"swatch stuck\"></i>stays down</li></ul>",
      "rank");
}

std::string DetailsFold(const Audit& audit) {
  Document::Rows table = {{"", "Cases", "Today", "After the advice"}};
  size_t rank = 0;
  for (const Finding& finding : audit.findings) {
    const auto all = [&](const Harm& harm) {
      std::vector<std::string> details = DetailsOf(audit, harm);
      details.insert(details.begin(), HarmText(harm));
      return absl::StrJoin(details, "; ");
    };
    table.push_back({absl::StrCat(++rank), TitleOf(audit, finding, kNamesInFold),
                     all(finding.today), finding.after ? all(*finding.after) : ""});
  }
  return html::Folded("Details", "every case by address, refusals and lost writes",
                      html::Table(table, Document::kAllText));
}

// ---- The map of shards ----

bool IsExposed(const Placement& placement, size_t shard) {
  return std::ranges::any_of(kLevels, [&](Level level) { return placement.Exposed(shard, level); });
}

std::string NodeMark(const Audit& audit, const Placement& placement, size_t index) {
  const PlacedNode& node = placement.nodes[index];
  const PlacedNode& today = audit.today.nodes[index];
  const bool moved = node.shard != today.shard || node.primary != today.primary;
  const char* const state = !node.up                           ? " gone"
                            : IsExposed(placement, node.shard) ? " exposed"
                            : moved                            ? " moved"
                                                               : "";
  const char* const role = node.primary ? "primary" : "replica";
  return absl::StrCat("<i class=\"", role, state, "\" title=\"",
                      XmlEscape(placement.singles[index].name), ", ", role, " of shard ",
                      node.shard, node.up ? "" : ", down", "\">", node.shard, "</i>");
}

std::string Crowding(const Placement& placement, const Domain& domain) {
  const size_t held = placement.VotersIn(domain);
  return Element("span", held > placement.SpareVoters() ? "harm" : "soft",
                 absl::StrCat(held, held == 1 ? " primary" : " primaries"));
}

std::string HostBoxes(const Audit& audit, const Placement& placement,
                      const std::vector<size_t>& nodes) {
  std::map<size_t, std::string> marks;
  for (const size_t node : nodes)
    marks[placement.nodes[node].host] += NodeMark(audit, placement, node);
  std::string out;
  for (const auto& [host, markup] : marks) {
    std::string label;
    if (!placement.hosts.empty()) {
      const Domain& domain = placement.hosts[host];
      const bool crowded = placement.VotersIn(domain) > placement.SpareVoters();
      label = Element("small", "",
                      XmlEscape(domain.name) + (crowded ? " " + Crowding(placement, domain) : ""));
    }
    out += Element("span", "host", markup + label);
  }
  return Element("div", "", out);
}

std::string ShardMap(const Audit& audit, const Placement& placement) {
  std::string out;
  for (const Domain& zone : placement.zones) {
    const std::string title = Element("b", "", "Zone " + XmlEscape(zone.name));
    out += Element("div", "zone",
                   Element("p", "", title + " " + Crowding(placement, zone)) +
                       HostBoxes(audit, placement, zone.nodes));
  }
  if (placement.zones.empty()) {
    std::vector<size_t> all;
    for (const Domain& node : placement.singles) all.push_back(node.nodes.front());
    out = Element("div", "zone", HostBoxes(audit, placement, all));
  }
  return Element("div", "zones", out) + "\n";
}

std::string MapCard(const Audit& audit) {
  if (audit.today.nodes.empty()) return "";
  std::string out = "<h3>Today</h3>" + ShardMap(audit, audit.today);
  if (!audit.steps.empty()) out += "<h3>After the advice</h3>" + ShardMap(audit, audit.after);
  out +=
      "<ul class=\"legend\"><li><i class=\"primary\"></i>primary</li>"
      "<li><i class=\"replica\"></i>replica</li>"
      "<li><i class=\"primary exposed\"></i>one loss takes the whole shard</li>"
      "<li><i class=\"primary moved\"></i>changed</li>"
      "<li><i class=\"primary gone\"></i>down</li></ul>";
  return html::Card(
      "Where the shards live",
      audit.today.hosts.empty() ? "numbers are shards" : "a box per host; numbers are shards", out);
}

// ---- Advice ----

std::string AdviceCard(const Audit& audit) {
  const std::vector<Advice> advice = AdviceOf(audit);
  std::string out;
  for (const Advice& item : advice) {
    if (!item.assumed.empty()) continue;
    const std::string number = item.joins_previous ? "" : absl::StrCat(item.step, ". ");
    std::string entry = Element("b", "", Prose(number + item.title));
    if (!item.note.empty()) entry += Element("p", "", Prose(item.note));
    if (const std::string caution = CautionOf(item); !caution.empty())
      entry += Element("p", "caution", Prose(caution));
    for (const Block& block : PlainBlocksOf(item)) {
      entry += Element("div", block.kind == Block::Kind::kCheck ? "check" : "run",
                       (block.text.empty() ? "" : Element("p", "", Prose(block.text))) +
                           html::Command(absl::StrJoin(block.commands, "\n")));
    }
    out += Element("li", "", entry);
  }
  if (const std::string assumed = AssumedAdviceText(advice); !assumed.empty())
    out += Element("li", "", Prose(assumed));
  if (out.empty()) return out;
  return html::Card("Advice, in this order", "run the audit again after each step",
                    Element("ul", "steps runbook", out));
}

std::string DurabilityCard(const Audit& audit) {
  if (!audit.replication) return "";
  const DurabilityTable content = DurabilityTableOf(audit);
  return html::Card(content.title, "",
                    html::Table(content.rows, Document::kAllText) + Small(content.note));
}

std::string ListCard(const char* title, const std::vector<std::string>& sentences) {
  return sentences.empty() ? "" : html::Card(title, "", html::List(sentences, "steps"));
}

}  // namespace

std::string AuditHtml(const Audit& audit, std::string_view version) {
  const Summary summary = SummaryOf(audit);
  const std::string title = "audit of " + audit.facts.source;
  std::string side = MapCard(audit) + ListCard("What no command can fix", AdditionsOf(audit));
  if (audit.timeout_search) side += ListCard("Node timeout", {TimeoutText(audit)});
  const std::string advice = AdviceCard(audit);
  const std::string findings = FindingsCard(audit);
  const bool is_urgent = !audit.facts.problems.empty();
  // A phone shows the three parts in this order.
  const std::string parts =
      Element("div", "",
              ProblemsCard(audit) + (is_urgent ? advice + findings : findings + advice)) +
      Element("div", "side", side) +
      Element("div", "", DurabilityCard(audit) + ListCard("Notes", summary.notes));
  const std::string body = html::Masthead(title, summary.setup) +
                           html::VerdictHeading(summary.status, summary.tone, summary.verdict) +
                           html::Paragraph(summary.lead, "lead") + Element("div", "two", parts) +
                           Element("section", "card details", DetailsFold(audit));
  return html::Page(title, version, html::Scripts::kNone, Element("div", "audit", body),
                    {kAuditStyle, "tools/manual/simulator/audit.md"});
}

}  // namespace gossamer::sim::audit
