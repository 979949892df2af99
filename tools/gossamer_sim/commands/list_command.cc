// `list` prints the names that scenarios and options accept, with what they mean.
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/words.h"
#include "core/cluster/settings/bugs.h"
#include "core/cluster/settings/config_options.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/generate/reference.h"
#include "sim/scenario/load/keys.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/moment_names.h"
#include "sim/scenario/types/releases.h"
#include "sim/sweep/figures.h"
#include "sim/sweep/run_figures.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/commands/commands.h"

namespace gossamer::tool {
namespace {

struct ListArguments : CommonArguments {
  std::string what;
};

using Rows = std::vector<std::pair<std::string, std::string>>;

void Print(const Rows& rows) {
  size_t width = 0;
  for (const auto& [name, about] : rows) width = std::max(width, name.size());
  // A pipe gets one line per name, for grep and cut.
  const bool wrap = isatty(STDOUT_FILENO) != 0;
  for (const auto& [name, about] : rows) {
    if (about.empty()) {
      std::printf("%s\n", name.c_str());
    } else if (wrap) {
      std::fputs(sim::Wrap(about, width + 2, 0).replace(0, name.size(), name).c_str(), stdout);
    } else {
      std::printf("%-*s  %s\n", static_cast<int>(width), name.c_str(), about.c_str());
    }
  }
}

Rows KindRows(std::span<const sim::KindInfo> kinds) {
  Rows rows;
  for (const sim::KindInfo& kind : kinds) rows.emplace_back(kind.word, kind.about);
  return rows;
}

// Returns the words that `key` takes in a section, with what they mean.
Rows WordRows(sim::Section section, std::string_view key) {
  Rows rows;
  const sim::KeyInfo* row = sim::SchemaSection(section).Find(key);
  if (row == nullptr || row->words == nullptr) return rows;
  for (const std::string_view word : row->words()) {
    rows.emplace_back(word, sim::WordAbout(key, word));
  }
  return rows;
}

// Returns the rule sets, then the other versions with the rule set that stands for each.
Rows RulesRows() {
  Rows rows = WordRows(sim::Section::kRules, "base");
  for (const sim::ReleaseSeries& series : sim::KnownReleases()) {
    if (series.name == series.rules) continue;
    rows.emplace_back(series.name, "simulated with the rule set " + std::string(series.rules));
  }
  return rows;
}

Rows KeyRows(sim::Section section) {
  Rows rows;
  for (const sim::KeyInfo& row : sim::SchemaSection(section).keys) {
    rows.emplace_back(row.key, row.about);
  }
  return rows;
}

Rows OptionRows() {
  Rows rows;
  for (const OptionInfo& info : OptionInfos()) {
    rows.emplace_back(info.name, sim::OptionAbout(info));
  }
  return rows;
}

Rows BugRows() {
  Rows rows;
  for (const std::string_view name : BugNames()) {
    const BugInfo& info = InfoOf(*FindBug(name));
    rows.emplace_back(name, std::string(info.about) + " (" + std::string(info.source) + ")");
  }
  return rows;
}

Rows InvariantRows() {
  Rows rows;
  for (const auto& [name, about] : sim::InvariantNames()) {
    if (name != "all") rows.emplace_back(name, about);
  }
  return rows;
}

Rows MetricRows() {
  Rows rows;
  for (const sim::MetricInfo& metric : sim::Metrics()) {
    std::string about(metric.about);
    const sim::MomentName* const moment = sim::FindMoment(metric.name);
    if (moment != nullptr) {
      for (const std::string_view name : moment->others()) {
        about += ", or " + std::string(name) + ".*";
      }
    }
    rows.emplace_back(std::string(metric.name) + (metric.sampled ? ".*" : ""), about);
  }
  rows.emplace_back("*", "one of " + Joined(sim::MetricStatistics()));
  return rows;
}

// Returns the figures that sweep, compare and plot take.
Rows FigureRows() {
  Rows rows;
  for (const FigureInfo& info : FigureInfos()) {
    const std::string shown = info.label.empty() ? "" : "; shown as " + Quoted(info.label);
    rows.emplace_back(WithoutUnit(info.key), info.about + shown);
  }
  return rows;
}

std::vector<std::string_view> ListWords() {
  return {"rules",        "bugs",   "faults",  "actions", "targets",
          "expectations", "events", "metrics", "figures", "states",
          "invariants",   "starts", "options", "cpus",    "reference"};
}

Rows RowsOf(std::string_view what) {
  using sim::Section;
  if (what == "rules") return RulesRows();
  if (what == "bugs") return BugRows();
  if (what == "faults") return KindRows(sim::FaultKinds());
  if (what == "actions") return KindRows(sim::ActionKinds());
  if (what == "targets") return KeyRows(Section::kTarget);
  if (what == "expectations") return KindRows(sim::ExpectKinds());
  if (what == "events") return WordRows(Section::kExpectation, "event");
  if (what == "invariants") return InvariantRows();
  if (what == "metrics") return MetricRows();
  if (what == "states") return WordRows(Section::kExpectation, "state");
  if (what == "starts") return WordRows(Section::kCluster, "start");
  if (what == "options") return OptionRows();
  if (what == "figures") return FigureRows();
  // The one word that is left is "cpus".
  return WordRows(Section::kCpu, "preset");
}

ExitCode RunList(const ListArguments& arguments) {
  const std::string& what = arguments.what;
  OneOf("list", what, ListWords());
  if (what == "reference") {
    std::fputs(sim::LanguageReference().c_str(), stdout);
  } else {
    Print(RowsOf(what));
  }
  return ExitCode::kPass;
}

}  // namespace

Command ListCommand() {
  Command command("list", "List the names that scenarios and options accept", R"(
  gossamer-sim list faults
  gossamer-sim list metrics
)");
  ListArguments* const a = command.Calls(RunList);
  command.Add("WHAT", Joined(ListWords()), &a->what).Words(ListWords()).Required();
  return command;
}

}  // namespace gossamer::tool
