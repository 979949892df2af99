#include "sim/report/html/html_report.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/measure/terms.h"
#include "sim/report/common/brief.h"
#include "sim/report/common/story.h"
#include "sim/report/html/dot_plot.h"
#include "sim/report/html/html_details.h"
#include "sim/report/html/loss_chart.h"
#include "sim/report/html/markup.h"
#include "sim/report/html/replay_data.h"
#include "sim/report/html/slot_curve.h"
#include "sim/report/text/text_report.h"
#include "sim/text/escape.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace html {
namespace {

constexpr size_t kPageFailures = 8;

// Returns "4 of 4 checks pass" or "3 of 20 seeds fail".
std::string ChecksText(const SeedsReport& seeds) {
  if (seeds.runs > 1 && !seeds.failed.empty()) {
    return absl::StrCat(seeds.failed.size(), " of ", seeds.runs, " seeds fail");
  }
  if (seeds.verdict == Verdict::kPass) {
    const bool harmed = std::ranges::any_of(seeds.impacts, [](const SeedImpact& seed) {
      const std::optional<DamageKind> kind = DamageOf(seed.impact).Headline();
      return kind && IsLasting(*kind);
    });
    const bool loses =
        std::ranges::any_of(seeds.impacts, &Outcome::loses_writes, &SeedImpact::impact);
    return harmed  ? "the scenario accepts this harm"
           : loses ? "the scenario accepts this loss"
                   : "all checks pass";
  }
  return seeds.verdict == Verdict::kFail ? "checks fail" : "checks are inconclusive";
}

// The script replaces the static chart with the replay.
std::string ReplaySection(const RunReport& run, const Outcome& outcome,
                          std::span<const StoryEntry> story) {
  if (run.history.nodes.empty()) return {};
  const ServedLine line = ServedLineOf(run);
  return Card(TermsOf(outcome.is_group).served,
              "With JavaScript, this is a replay with a map of the nodes.",
              absl::StrCat(ServedChart({&line, 1}), R"(<script type="application/json">)",
                           ScriptEscape(ReplayData(run, outcome, story)), "</script>"),
              "replay");
}

std::string FailuresSection(const SeedsReport& seeds) {
  std::vector<std::string> lines = FailuresOf(seeds, kPageFailures);
  const char* const title = lines.empty()                     ? "Warnings"
                            : seeds.verdict == Verdict::kFail ? "What failed"
                                                              : "What could not be checked";
  for (const std::string& warning : seeds.Warnings()) lines.push_back("Warning: " + warning);
  return lines.empty() ? std::string() : Card(title, "", List(lines), "failures");
}

std::string SpreadSection(const SeedsReport& seeds, const RunReport& shown) {
  constexpr std::string_view kTitle = "How much it varies";
  if (seeds.runs == 1) {
    return Card(
        kTitle, "",
        Paragraph("This is one seed. Add --seeds 1..20 to see the random variation.", "soft"),
        "seeds");
  }
  std::string plots;
  for (const SeedMeasure& measure : SeedMeasures()) {
    if (!measure.applies(seeds.impacts.front().impact)) continue;
    DotRow row;
    row.missing = measure.missing;
    for (const SeedImpact& seed : seeds.impacts) {
      if (const std::optional<int64_t> value = measure.of(seed.impact)) {
        row.dots.push_back({*value, absl::StrCat("seed ", seed.seed), seed.seed == shown.seed});
      } else {
        ++row.endless;
      }
    }
    plots += DotPlot(measure.title, {&row, 1}, {measure.text});
  }
  return Card(kTitle, absl::StrCat("a dot per seed; seed ", shown.seed, " is replayed"), plots,
              "seeds");
}

std::string Article(const std::string& id, const SeedsReport& seeds, const Brief& brief) {
  const RunReport& run = ShownRun(seeds);
  const Outcome outcome = OutcomeOf(run);
  const std::vector<StoryEntry> story = StoryOf(run, outcome);
  std::vector<std::string> setup = SetupOf(seeds);
  setup.push_back(ChecksText(seeds));
  return absl::StrCat("<article id=\"", id, "\">\n", Masthead(run.scenario.name, setup),
                      VerdictHeading(brief.status, brief.tone, brief.verdict), Tiles(brief.tiles),
                      ReplaySection(run, outcome, story), LossCard(run), FailuresSection(seeds),
                      Element("div", "two below", SpreadSection(seeds, run)),
                      Details(id, seeds, run, story), Paragraph("To repeat this run:", "note"),
                      Command(ReproduceCommand(run)), "</article>\n");
}

std::string IndexEntry(const std::string& id, const SeedsReport& seeds, const Brief& brief) {
  return Element(
      "li", "",
      absl::StrCat(Pill(brief.status, brief.tone), " <a href=\"#", id, "\">",
                   XmlEscape(seeds.first().scenario.name), "</a> ", XmlEscape(brief.verdict), " ",
                   Element("span", seeds.verdict == Verdict::kPass ? "soft" : "harm",
                           "(" + ChecksText(seeds) + ")")));
}

}  // namespace
}  // namespace html

std::string HtmlReport(std::span<const SeedsReport> files) {
  std::string index;
  std::string articles;
  for (size_t i = 0; i < files.size(); ++i) {
    const std::string id = absl::StrCat("s", i);
    const Brief brief = BriefOf(files[i]);
    index += html::IndexEntry(id, files[i], brief);
    articles += html::Article(id, files[i], brief);
  }
  std::string title = Plural(files.size(), "scenario");
  if (files.size() == 1) {
    title = files.front().first().scenario.name;
  } else {
    articles.insert(0, html::Card(title, "", html::Element("ul", "", index), "index"));
  }
  std::string version;
  if (!files.empty()) {
    const RunEnvironment& environment = files.front().first().environment;
    version = absl::StrCat(environment.version, " (", environment.build, ")");
  }
  return html::Page(title, version, html::Scripts::kReplay, articles);
}

}  // namespace gossamer::sim
