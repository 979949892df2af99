#include "sim/sweep/judgement.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <iterator>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/measure/outcome_text.h"
#include "sim/sweep/page_figures.h"
#include "sim/sweep/run_figures.h"
#include "sim/text/text_format.h"

namespace gossamer::tool {
namespace {

constexpr double kStrongEvidence = 0.01;
// A winner that loses this many times the writes gets a caveat, even without significance.
constexpr double kNotableLossRatio = 2;

std::string PValueText(double p) {
  return p < 0.001 ? "p\u00a0<\u00a00.001" : absl::StrFormat("p\u00a0=\u00a0%.1g", p);
}

std::string Evidence(const FigureComparison& one, size_t side) {
  const Regression& regression = one.regressions[1 - side];
  if (regression.found && !one.shown()) {
    return absl::StrCat("clearly so in ", sim::Plural(regression.worse.size(), "pair"),
                        ", the opposite in ", regression.better);
  }
  return absl::StrCat(one.adjusted_p < kStrongEvidence ? "strong" : "moderate", " evidence: in ",
                      PairsWonBy(one, side), " of ", sim::Plural(one.pairs, "pair"), ", ",
                      PValueText(one.adjusted_p));
}

// How much less of a figure one side has.
enum class Lead : uint8_t { kNone, kSmall, kLarge };

// The signed-rank test also finds a shift that is too small, or too noisy, to fail the gate.
Lead LeadOf(const FigureComparison& one, size_t side) {
  if (one.regressions[1 - side].found) return Lead::kLarge;
  const double sign = side == 0 ? 1 : -1;
  const auto negligible = static_cast<double>(NegligibleDifference(one.figure));
  const double mean_gain = sign * (one.mean_b - one.mean_a);
  const double own_mean = std::abs(side == 0 ? one.mean_a : one.mean_b);
  const bool significant = one.shown() ? sign * one.difference > 0
                                       : one.adjusted_p <= kCompareAlpha &&
                                             PairsWonBy(one, side) > PairsWonBy(one, 1 - side);
  if (significant && mean_gain > std::max(negligible, kDefaultWorseShare * own_mean))
    return Lead::kLarge;
  return significant && one.shown() && std::abs(one.difference) > negligible ? Lead::kSmall
                                                                             : Lead::kNone;
}

// Returns "B (rules valkey-9.1)": with what tells the side apart, if that is short.
std::string SideName(const Comparison& comparison, size_t side) {
  constexpr size_t kMaxLength = 40;
  const char* const letter = side == 0 ? "A" : "B";
  const std::string& a = comparison.name_a;
  const auto common =
      static_cast<size_t>(std::ranges::mismatch(a, comparison.name_b).in1 - a.begin());
  const size_t comma = a.substr(0, common).rfind(", ");
  const std::string rest =
      (side == 0 ? a : comparison.name_b).substr(comma == std::string::npos ? 0 : comma + 2);
  if (rest.empty() || rest.size() > kMaxLength) return letter;
  return absl::StrCat(letter, " (", rest, ")");
}

// The most serious respect in which a side is better.
struct Advantage {
  std::string text;                          // "the outage is 8.1 s shorter"
  const FigureComparison* figure = nullptr;  // null for lasting damage
};

// Returns "8.1 s", or "up to 280 s" if only some pairs differ, or nothing if that has no limit.
std::string GainText(const FigureComparison& one, size_t side) {
  if (one.shown() && (one.difference < 0) == (side == 1))
    return RoundedFigure(one.figure, std::abs(one.difference)) + " ";
  const std::vector<SeedValues>& worse = one.regressions[1 - side].worse;
  if (worse.empty() || worse.front().after == kEndlessHarm) return {};
  return "up to " +
         RoundedFigure(one.figure,
                       static_cast<double>(worse.front().after - worse.front().before)) +
         " ";
}

Advantage AdvantageIn(const FigureComparison& one, size_t side) {
  const std::string noun = FigureNoun(one.figure);
  const std::string gain = GainText(one, side);
  if (one.figure.unit == FigureUnit::kMicros)
    return {"the " + noun + " is " + gain + "shorter", &one};
  if (one.figure.unit != FigureUnit::kCount)
    return {"the figure " + noun + " is " + gain + "lower", &one};
  return {"there are " + gain + "fewer " + noun, &one};
}

Advantage AdvantageIn(const DamageDifference& one, size_t pairs) {
  const char* const clause = sim::WordsOf(one.kind).clause;
  if (one.runs[0] == one.runs[1]) return {absl::StrCat("less is affected when ", clause)};
  if (one.one_sided()) {
    return {absl::StrCat("there is no run in which ", clause, ", against ", one.runs[one.worse],
                         " of ", pairs)};
  }
  return {absl::StrCat(clause, " in ", one.runs[1 - one.worse], " of ", sim::Plural(pairs, "run"),
                       " instead of ", one.runs[one.worse])};
}

// What speaks for each side of a comparison.
struct Balance {
  std::array<std::string, 2> reasons;  // with their evidence; empty: nothing
  std::string caveat;                  // a sentence after a blank, or nothing

  bool trade_off() const { return !reasons[0].empty() && !reasons[1].empty(); }
  bool WonBy(size_t side) const { return !reasons[side].empty() && !trade_off(); }
};

std::string LossCaveat(const Comparison& comparison, size_t winner) {
  for (const FigureComparison& one : comparison.figures) {
    const std::array means = {one.mean_a, one.mean_b};
    if (!IsWriteLoss(one.figure) || means[winner] <= kNotableLossRatio * means[1 - winner] ||
        means[winner] <= static_cast<double>(NegligibleDifference(one.figure)))
      continue;
    return absl::StrCat(" However, it has more ", FigureNoun(one.figure),
                        " on average: ", RoundedFigure(one.figure, means[winner]), " instead of ",
                        RoundedFigure(one.figure, means[1 - winner]), ".");
  }
  return {};
}

using Advantages = std::array<Advantage, 2>;

// Gives a side that has no advantage yet the first figure in which it has that lead.
void AddLeads(const Comparison& comparison, Lead lead, bool only_losses, Advantages* best) {
  for (const FigureComparison& one : comparison.figures) {
    if (IsRecoveryFlag(one.figure) || (only_losses && !IsWriteLoss(one.figure))) continue;
    for (const size_t side : {0, 1}) {
      if ((*best)[side].text.empty() && LeadOf(one, side) == lead)
        (*best)[side] = AdvantageIn(one, side);
    }
  }
}

Advantages AdvantagesOf(const Comparison& comparison) {
  Advantages best;
  const auto damage = std::ranges::find_if(comparison.damage, &DamageDifference::decisive);
  const bool decided = damage != comparison.damage.end();
  if (decided) best[1 - damage->worse] = AdvantageIn(*damage, comparison.pairs);
  // Only lost writes weigh against lasting damage, and only against the lesser kinds.
  if (!decided || !sim::IsSevere(damage->kind))
    AddLeads(comparison, Lead::kLarge, /*only_losses=*/decided, &best);
  // A small lead wins if nothing opposes it, but is never one half of a trade-off.
  if (best[0].text.empty() && best[1].text.empty()) {
    AddLeads(comparison, Lead::kSmall, /*only_losses=*/false, &best);
    if (!best[0].text.empty() && !best[1].text.empty()) return {};
  }
  // No side wins outright with more of the most serious damage, even if chance may explain that.
  if (comparison.damage.empty()) return best;
  const DamageDifference& first = comparison.damage.front();
  if (sim::IsSevere(first.kind) && !best[first.worse].text.empty()) {
    best[1 - first.worse] = AdvantageIn(first, comparison.pairs);
  }
  return best;
}

Balance BalanceOf(const Comparison& comparison) {
  const Advantages best = AdvantagesOf(comparison);
  Balance balance = {{best[0].text, best[1].text}, ""};
  for (const size_t side : {0, 1}) {
    if (balance.WonBy(side)) balance.caveat = LossCaveat(comparison, side);
    const FigureComparison* const figure = best[side].figure;
    if (figure != nullptr && !balance.trade_off())
      absl::StrAppend(&balance.reasons[side], " (", Evidence(*figure, side), ")");
  }
  return balance;
}

Judgement TradeOff(const Balance& balance, const std::string& a, const std::string& b) {
  return {"Trade-off", sim::Tone::kDoubt,
          absl::StrCat("With ", a, " ", balance.reasons[0], ", but with ", b, " ",
                       balance.reasons[1], ".")};
}

// Adds the worst lasting damage of the runs to a judgement. Returns whether it is severe.
bool AddDamage(const OutcomeTally& tally, const std::string& lead, Judgement* judgement) {
  const std::optional<sim::DamageKind> kind = tally.damaged_runs().Headline();
  if (!kind) return false;
  absl::StrAppend(&judgement->sentence, " ", lead, ", ", tally.Clause(*kind), ".");
  if (judgement->tone != sim::Tone::kBad) {
    judgement->tone = sim::IsSevere(*kind) ? sim::Tone::kBad : sim::Tone::kDoubt;
  }
  return sim::IsSevere(*kind);
}

Judgement WithoutWinner(const Comparison& comparison) {
  const std::string count = sim::Plural(comparison.pairs, "pair") + " of runs";
  const auto same = [](const FigureComparison& one) {
    return one.equal == one.pairs && one.unknown == 0;
  };
  if (comparison.damage.empty() && std::ranges::all_of(comparison.figures, same)) {
    if (!comparison.incomparable_differs)
      return {"No difference", sim::Tone::kGood, "A and B have the same outcome in " + count + "."};
    if (comparison.same_digests) {
      return {"No difference", sim::Tone::kNote,
              "A and B have equal digests in " + count + "; only the measuring differs."};
    }
    return {"No winner", sim::Tone::kDoubt,
            "In " + count + ", A and B differ in figures that cannot be compared."};
  }
  const bool few = std::ranges::all_of(comparison.figures, &FigureComparison::too_few);
  const auto small = [](const FigureComparison& one) {
    return one.regressions[0].worse.empty() && one.regressions[1].worse.empty() && one.unknown == 0;
  };
  const auto significant = [](const FigureComparison& one) {
    return one.adjusted_p <= kCompareAlpha;
  };
  if (std::ranges::any_of(comparison.figures, significant)) {
    return {"No winner", sim::Tone::kDoubt,
            comparison.damage.empty() && std::ranges::all_of(comparison.figures, small)
                ? "The differences in " + count + " are too small to matter."
                : "The differences in " + count + " are small, or favor each side in some pairs."};
  }
  return {"No winner", sim::Tone::kDoubt,
          few ? "Too few runs differ to tell which is better; add seeds."
              : "Neither is clearly better: chance can explain the differences in " + count + "."};
}

std::vector<RunPair> PairsOf(const SweepRow& a, const SweepRow& b) {
  std::map<uint64_t, const SweepLine*> by_seed;
  for (const SweepLine* line : a.lines) by_seed[line->seed] = line;
  std::vector<RunPair> pairs;
  for (const SweepLine* line : b.lines) {
    const auto partner = by_seed.find(line->seed);
    if (partner == by_seed.end()) continue;
    pairs.push_back(PairOf(RunOf(*partner->second), RunOf(*line)));
  }
  return pairs;
}

Balance BalanceOf(const SweepRow& a, const SweepRow& b, const std::vector<SweepFigure>& chosen) {
  const std::vector<RunPair> pairs = PairsOf(a, b);
  std::vector<SweepFigure> figures = HarmFigures(RunsOf(pairs));
  for (const SweepFigure& figure : chosen) {
    if (std::ranges::count(figures, figure.text, &SweepFigure::text) == 0)
      figures.push_back(figure);
  }
  return BalanceOf(Compare(pairs, figures));
}

// Returns the rows that have runs, by their share of damaged runs and then their mean harms.
std::vector<const SweepRow*> BestFirst(const std::vector<SweepRow>& rows) {
  const std::vector<SweepFigure> harms = HarmFigures(RunsOf(rows));
  std::multimap<std::pair<sim::Damage, std::vector<int64_t>>, const SweepRow*> ranked;
  for (const SweepRow& row : rows) {
    const int64_t runs = std::ssize(row.lines);
    if (runs == 0) continue;
    sim::Damage shares = TallyOf(row).damaged_runs();
    for (int64_t& amount : shares.amounts) amount = amount * kMillionths / runs;
    std::vector<int64_t> means;
    for (const SweepFigure& figure : harms) {
      int64_t& mean = means.emplace_back();
      for (const SweepLine* line : row.lines)
        mean += figure.ValueIn(line->figures).value_or(0) / runs;
    }
    ranked.emplace(std::pair(shares, means), &row);
  }
  std::vector<const SweepRow*> sorted;
  sorted.reserve(ranked.size());
  for (const auto& [rank, row] : ranked) sorted.push_back(row);
  return sorted;
}

// Compares the first of `rows` with each of the others.
Judgement JudgeFavorite(const std::vector<sim::StudyAxis>& axes,
                        const std::vector<const SweepRow*>& rows,
                        const std::vector<SweepFigure>& chosen) {
  const std::string name = sim::CellText(axes, rows.front()->labels);
  std::string reason;
  std::string caveat;
  std::vector<std::string> ties;
  for (size_t i = 1; i < rows.size(); ++i) {
    const Balance balance = BalanceOf(*rows.front(), *rows[i], chosen);
    const std::string other = sim::CellText(axes, rows[i]->labels);
    if (balance.trade_off()) return TradeOff(balance, name, other);
    if (balance.WonBy(1)) {
      return {"No winner", sim::Tone::kDoubt, "No cell is at least as good as all the others."};
    }
    if (!balance.WonBy(0)) {
      ties.push_back(other);
    } else if (reason.empty() || (caveat.empty() && !balance.caveat.empty())) {
      reason = absl::StrCat(" is better than ", other, ": ", balance.reasons[0], ".");
      caveat = balance.caveat;
    }
  }
  if (reason.empty()) {
    return {"No winner", sim::Tone::kDoubt,
            "No cell is clearly the best; more seeds may show a difference."};
  }
  std::string sentence = name + reason + caveat;
  if (!ties.empty()) {
    absl::StrAppend(&sentence, " It does not clearly differ from ", ties.front(),
                    ties.size() > 1 ? " and " + sim::Plural(ties.size() - 1, "other cell") : "",
                    ".");
  } else if (rows.size() > 2) {
    sentence += " It also beats every other cell.";
  }
  // More seeds must show whether the loss is real.
  if (!caveat.empty()) return {"Trade-off", sim::Tone::kDoubt, sentence};
  return {"Recommended", sim::Tone::kGood, sentence};
}

}  // namespace

size_t PairsWonBy(const FigureComparison& one, size_t side) {
  return side == 1 ? one.smaller : one.pairs - one.equal - one.smaller;
}

std::optional<size_t> WinnerOf(const FigureComparison& one) {
  const Lead of_a = LeadOf(one, 0);
  const Lead of_b = LeadOf(one, 1);
  if (of_a == of_b) return std::nullopt;
  return of_a > of_b ? 0 : 1;
}

std::string IncomparableSentence(std::span<const std::string> figures) {
  return "Not comparable, because the runs come from releases that measure them differently: " +
         absl::StrJoin(figures, ", ") + ".";
}

Judgement Judge(const Comparison& comparison) {
  const Balance balance = BalanceOf(comparison);
  for (const size_t side : {0, 1}) {
    if (!balance.WonBy(side)) continue;
    Judgement judgement = {side == 0 ? "A is better" : "B is better", sim::Tone::kGood,
                           absl::StrCat(SideName(comparison, side), " is better: ",
                                        balance.reasons[side], ".", balance.caveat)};
    AddDamage(side == 0 ? comparison.outcome_a : comparison.outcome_b, "Even so", &judgement);
    return judgement;
  }
  if (balance.trade_off()) return TradeOff(balance, "A", "B");
  Judgement judgement = WithoutWinner(comparison);
  AddDamage(comparison.outcome_a, "With A", &judgement);
  AddDamage(comparison.outcome_b, "With B", &judgement);
  return judgement;
}

Judgement Recommend(const std::vector<sim::StudyAxis>& axes, const std::vector<SweepRow>& rows,
                    const std::vector<SweepFigure>& chosen) {
  std::vector<const SweepRow*> ranked = BestFirst(rows);
  if (ranked.empty()) return {"No runs", sim::Tone::kDoubt, "There is nothing to compare."};
  if (ranked.size() == 1) {
    Judgement judgement = {"One cell", sim::Tone::kNote, "There is nothing to compare it with."};
    AddDamage(TallyOf(*ranked.front()), "In it", &judgement);
    return judgement;
  }
  // The first cell may owe its place to a difference that is only chance.
  for (auto row = ranked.begin() + 1; row != ranked.end(); ++row) {
    if (BalanceOf(*ranked.front(), **row, chosen).WonBy(1))
      std::rotate(ranked.begin(), row, row + 1);
  }
  Judgement judgement = JudgeFavorite(axes, ranked, chosen);
  const std::string lead = "Even with " + sim::CellText(axes, ranked.front()->labels);
  if (AddDamage(TallyOf(*ranked.front()), lead, &judgement)) judgement.status = "No safe cell";
  std::vector<RunPair> pairs;
  for (const SweepRow* row : std::span(ranked).subspan(1))
    std::ranges::move(PairsOf(*ranked.front(), *row), std::back_inserter(pairs));
  if (const std::vector<std::string> figures = IncomparableDifferences(pairs); !figures.empty()) {
    judgement.sentence += " " + IncomparableSentence(figures);
    if (judgement.tone == sim::Tone::kGood) judgement.tone = sim::Tone::kDoubt;
  }
  return judgement;
}

}  // namespace gossamer::tool
