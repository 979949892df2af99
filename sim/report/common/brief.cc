#include "sim/report/common/brief.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/measure/outcome_text.h"
#include "sim/report/common/application_text.h"
#include "sim/report/common/rounded_text.h"
#include "sim/report/common/step_text.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

std::string ShareOfSlots(uint32_t slots) { return RoundedShare(slots, kSlots); }

std::string RoundedPlural(uint64_t count, const std::string& noun) {
  return RoundedCount(count) + " " + noun + (count == 1 ? "" : "s");
}

// REQUIRES: `run` is one of `seeds`.
const Outcome& OutcomeIn(const SeedsReport& seeds, const RunReport& run) {
  return std::ranges::find(seeds.impacts, run.seed, &SeedImpact::seed)->impact;
}

bool ApplicationIs(const Outcome& o, ApplicationState state) {
  return o.application && o.application->state == state;
}

bool HasUnknownWrites(const Outcome& o) { return o.clients && o.clients->unknown > 0; }

bool HasLostWrites(const Outcome& o) {
  if (o.clients) return o.clients->lost > 0;
  return o.lost_bytes.value_or(0) > 0;
}

// Returns "for 23 s", or "for up to 23 s" if the slots differ.
std::string OutageLength(const Outcome& o) {
  const bool alike = o.out_median * 10 >= o.out_worst * 9 && !o.down_unevenly();
  const bool repeated = o.recovery_time && o.out_worst > *o.recovery_time;
  return absl::StrCat(alike ? "for " : "for up to ", RoundedLength(o.out_worst),
                      repeated ? " in total" : "");
}

uint32_t SlotsDownAtEnd(const Outcome& o) {
  return std::max(o.slots_unserved, o.slots_out_at_end) + o.slots_unassigned;
}

// ---- The verdict ----

void AddLastingOutage(const Outcome& o, std::vector<std::string>* effects) {
  const size_t lost = o.lost_shards.size();
  if (lost > 0) {
    effects->push_back("wipes out " +
                       (lost == 1 ? ShardsText(o.lost_shards) : Plural(lost, "shard")));
  }
  const uint32_t slots = SlotsDownAtEnd(o);
  const bool all = o.refused_at_end || slots >= kSlots;
  effects->push_back(all ? "stops the whole cluster"
                         : "leaves " + ShareOfSlots(slots) + " of the slots down");
  if (o.too_soon) effects->back() += " until the run ends";
}

void AddServiceEffects(const Outcome& o, std::vector<std::string>* effects) {
  if (o.service() == Recovery::kUnstable) {
    effects->emplace_back("takes the service down again and again");
    return;
  }
  if (o.down_at_end()) return AddLastingOutage(o, effects);
  if (o.down_in_turn()) {
    effects->push_back(
        absl::StrCat("takes ", ShareOfSlots(o.slots_out_peak), " of the slots down ",
                     o.outage_periods > 1 ? Plural(o.outage_periods, "time") : "at a time",
                     " (each slot ", OutageLength(o), ")"));
  } else if (o.slots_out > 0) {
    effects->push_back(
        absl::StrCat("takes ", ShareOfSlots(o.slots_out), " of the slots down ", OutageLength(o)));
  }
  if (o.slots_unassigned > 0) {
    effects->push_back("leaves " + ShareOfSlots(o.slots_unassigned) + " of the slots unassigned");
  }
  if (o.refused_within_outage()) return;
  if (o.refused >= kNotableRefusal || (o.slots_out == 0 && o.refused > Duration{})) {
    effects->push_back("stops the whole cluster for " + RoundedLength(o.refused));
  } else if (o.slots_out == 0 && o.slots_refused > 0) {
    effects->push_back(absl::StrCat("blocks ", ShareOfSlots(o.slots_refused), " of the slots for ",
                                    RoundedLength(o.refused_worst)));
  }
}

void AddClientEffects(const Outcome& o, std::vector<std::string>* effects) {
  if (o.clients) {
    const ClientOutcome& c = *o.clients;
    if (!IsRecovered(c.recovery()) && !o.down_at_end()) {
      effects->push_back(absl::StrCat("leaves ", c.unrecovered, " of ", Plural(c.count, "client"),
                                      c.waiting > 0 ? " hanging" : " failing"));
    } else if (effects->empty() && c.errors > 0) {
      effects->push_back("fails " + RoundedPlural(c.errors, "request"));
    } else if (effects->empty() && c.recovery() == Recovery::kRecovered) {
      effects->push_back("delays requests by up to " + RoundedLength(c.slowest));
    }
  }
  if (ApplicationIs(o, ApplicationState::kStuck))
    effects->emplace_back("leaves the application stuck");
  if (ApplicationIs(o, ApplicationState::kFailed))
    effects->emplace_back("ends with a failed application");
  if (!HasLostWrites(o) || !o.emptied_shards.empty()) return;
  effects->push_back("loses " + (o.clients ? RoundedPlural(o.clients->lost, "write")
                                           : BytesText(*o.lost_bytes) + " of writes"));
}

std::string Subject(const std::vector<std::string>& causes) {
  if (causes.empty()) return "The run";
  if (causes.size() == 1) return Capitalized(causes[0]);
  if (causes.size() > 2) return "A series of " + Plural(causes.size(), "event");
  return Capitalized(causes[0]) + (causes[0] == causes[1] ? " twice" : ", then " + causes[1] + ",");
}

std::string OperationsClause(const Outcome& o) {
  const std::vector<std::string>& failed = o.failed_operations;
  if (failed.empty()) return {};
  if (failed.size() > 1) return "; " + Plural(failed.size(), "operation") + " do not succeed";
  return o.restart_unfinished ? "; the restart does not finish" : "; " + failed.front();
}

std::string VerdictSentence(const RunReport& run, const Outcome& o) {
  if (!run.formed) return "The cluster never forms.";
  std::vector<std::string> effects;
  if (!o.emptied_shards.empty()) {
    effects.push_back("loses all data of " + ShardsText(o.emptied_shards));
  }
  if (!run.violations.empty()) {
    const auto first = std::ranges::min_element(run.violations, {}, &Violation::at);
    effects.push_back("breaks the invariant " + first->invariant);
  }
  AddServiceEffects(o, &effects);
  AddClientEffects(o, &effects);
  if (effects.size() < 2 && o.needless_failovers() > 0) {
    effects.push_back("causes " + Plural(o.needless_failovers(), "needless failover"));
  }
  if (HasUnknownWrites(o)) {
    effects.push_back("leaves " + RoundedPlural(o.clients->unknown, "write") + " unverified");
  }
  if (!o.copies.unsynced.empty()) {
    effects.push_back("leaves a replica of " + ShardsText(o.copies.unsynced) + " out of sync");
  }
  if (effects.empty()) effects.emplace_back("causes no outage");
  return absl::StrCat(Subject(CausesOf(run)), " ", ListText(effects), OperationsClause(o), ".");
}

void SetStatus(const SeedsReport& seeds, Brief* brief) {
  Damage runs;  // counts them by their headline
  for (const SeedImpact& seed : seeds.impacts) {
    if (const auto kind = DamageOf(seed.impact).Headline()) ++runs[*kind];
  }
  const std::optional<DamageKind> worst = runs.Headline();
  const bool severe = worst && IsSevere(*worst);
  brief->status = WordsOf(worst).status;
  const auto has_failed = [](const SeedImpact& seed) {
    return ApplicationIs(seed.impact, ApplicationState::kFailed);
  };
  if (worst == DamageKind::kClientsStuck && std::ranges::any_of(seeds.impacts, has_failed))
    brief->status = "Application fails";
  const bool also_down = std::ranges::all_of(seeds.impacts, [&](const SeedImpact& seed) {
    const Damage damage = DamageOf(seed.impact);
    return damage.Headline() != worst || damage.Has(DamageKind::kDown);
  });
  if (worst && *worst < DamageKind::kDown && also_down) brief->status += " and stays down";
  brief->tone = severe ? Tone::kBad : worst ? Tone::kDoubt : Tone::kGood;
  if (!seeds.violated.empty() && !severe) {
    brief->status = "Invariant broken";
    brief->tone = Tone::kBad;
  } else if (worst && IsLasting(*worst) && std::cmp_less(runs[*worst], seeds.runs)) {
    absl::StrAppend(&brief->status, " in ", CountText(static_cast<uint64_t>(runs[*worst])), " of ",
                    Plural(seeds.runs, "seed"));
  }
}

// ---- The tiles ----

Tile SlotsTile(const RunReport& run, const Outcome& o) {
  const std::string title = "Slots unavailable";
  if (const uint32_t no_server = o.slots_out_at_end + o.slots_unassigned; no_server > 0) {
    std::string note = o.unserved_shards.empty() ? "" : Capitalized(ShardsText(o.unserved_shards));
    if (o.slots_unassigned > 0) note += note.empty() ? "Never assigned" : ", and unassigned slots";
    if (o.slots_unserved > o.slots_out_at_end) {
      note = ShareOfSlots(no_server) + " have no server; the others are refused";
    } else if (o.slots_out > o.slots_out_at_end) {
      note = "Another " + ShareOfSlots(o.slots_out - o.slots_out_at_end) + " " + OutageLength(o);
    }
    return {title, ShareOfSlots(SlotsDownAtEnd(o)), "to the end", note, true};
  }
  if (o.down_at_end()) {
    return {title, o.slots_unserved > 0 ? ShareOfSlots(o.slots_unserved) : "Some",
            "refused to the end", "Their primaries are running", true};
  }
  if (o.slots_out > 0) {
    std::set<int64_t> shards;
    for (const SlotOutage& outage : run.outages) shards.insert(outage.shard);
    const auto all = std::max(static_cast<size_t>(run.scenario.shards), shards.size());
    std::string note = absl::StrCat(CountText(shards.size()), " of ", Plural(all, "shard"));
    if (o.down_in_turn()) note += ", in turn";
    return {title, ShareOfSlots(o.down_in_turn() ? o.slots_out_peak : o.slots_out), OutageLength(o),
            note, o.unstable};
  }
  if (o.slots_refused > 0) {
    return {title, ShareOfSlots(o.slots_refused), "refused for " + RoundedLength(o.refused_worst),
            "Their primaries are running", o.unstable};
  }
  return {title, "0 %", "", "Every slot has a server throughout"};
}

Tile ApplicationTile(const ApplicationOutcome& app) {
  const std::string title = "What the application saw";
  const std::string note = Capitalized(ApplicationClause(app));
  if (app.state == ApplicationState::kStuck && app.hanging > 0) {
    return {title, RoundedCount(app.hanging), app.hanging == 1 ? "command hangs" : "commands hang",
            "Of " + RoundedPlural(app.commands, "command"), true};
  }
  return {title, RoundedCount(app.failed),
          absl::StrCat("of ", RoundedPlural(app.commands, "command"), " failed"),
          note.substr(0, note.find(';')), app.state > ApplicationState::kUndecided};
}

Tile ClientsTile(const Outcome& o) {
  const std::string title = "What clients saw";
  // The details have both.
  if (o.application && (!o.clients || o.clients->recovery() < Recovery::kUndecided))
    return ApplicationTile(*o.application);
  if (!o.clients) return {title, "", "Not measured", "The scenario has no workload"};
  const ClientOutcome& c = *o.clients;
  const std::string errors = c.errors == 1 ? "error" : "errors";
  if (c.waiting > 0 && (!c.errors_at_end || c.waiting > c.errors)) {
    return {title, RoundedCount(c.waiting), c.waiting == 1 ? "request hangs" : "requests hang",
            absl::StrCat("For up to ", RoundedLength(c.longest_wait), "; ",
                         RoundedPlural(c.errors, "error")),
            true};
  }
  const std::string share = (c.errors == 0 ? "In " : RoundedShare(c.errors, c.requests) + " of ") +
                            RoundedPlural(c.requests, "request");
  if (c.errors_at_end) return {title, RoundedCount(c.errors), errors + ", ongoing", share, true};
  return {title, RoundedCount(c.errors),
          c.errors == 0 ? errors : errors + " in " + RoundedLength(c.error_time),
          c.peak_hanging > 0 ? "Up to " + RoundedPlural(c.peak_hanging, "request") + " hung at once"
                             : share};
}

Tile WritesTile(const RunReport& run, const Outcome& o) {
  const std::string title = "Acknowledged writes lost";
  const std::string shards = Plural(o.lost_shards.size(), "shard") + " without a live copy";
  if (o.clients) {
    const ClientOutcome& c = *o.clients;
    Tile tile = {title, RoundedCount(c.lost), "of " + RoundedCount(c.acknowledged),
                 c.lost == 0 ? "All can be read at the end" : "Missing or unreadable"};
    if (run.result.clients->mixed) tile.note = "Not counting the mixed clients";
    if (c.out_of_reach > 0) {
      tile.note = absl::StrCat(RoundedCount(c.out_of_reach), c.lost == 0 ? "" : " more",
                               " cannot be read at the end");
    }
    if (c.unknown > 0) {
      tile.value = c.lost == 0 ? "Unknown" : "At least " + tile.value;
      if (c.lost == 0) tile.unit.clear();
      tile.note = Capitalized(UnknownWritesText(c.unknown));
    }
    return tile;
  }
  if (!o.emptied_shards.empty()) {
    return {title, "All", "of " + ShardsText(o.emptied_shards), "Replaced by an empty data set",
            true};
  }
  if (!o.lost_bytes) {
    return {title, "", "Not measured",
            !o.lost_shards.empty() ? shards
            : o.application        ? "Needs a workload with clients"
                                   : "Needs a workload or a write_rate"};
  }
  Tile tile = {title, BytesText(*o.lost_bytes), "", "At the scenario's write_rate"};
  if (*o.lost_bytes > 0)
    tile.note = "Up to " + RoundedLength(o.lost_writes) + " of a shard's writes";
  if (!o.lost_shards.empty()) tile.note = "Not counting " + shards;
  return tile;
}

Tile RecoveryTile(const RunReport& run, const Outcome& o) {
  const std::string title = "Recovery";
  const Damage damage = DamageOf(o);
  if (o.service() == Recovery::kNever) {
    return {title, "None", "by the end of the run",
            o.lost_shards.empty() ? Capitalized(o.cause)
                                  : "No node is left of " + ShardsText(o.lost_shards),
            true};
  }
  if (damage.Has(DamageKind::kUnstable)) {
    return {title, "None", "that lasts", Plural(o.relapses, "relapse") + " without a new fault",
            true};
  }
  if (o.application && o.application->state > ApplicationState::kUndecided) {
    const char* const note = ApplicationIs(o, ApplicationState::kFailed) ? "The program has failed"
                             : o.down_at_end() ? "Slots are still down, too"
                                               : "Although every slot is served";
    return {title, "None", "for the application", note, true};
  }
  if (damage.Has(DamageKind::kClientsStuck)) {
    return {
        title, "None",
        absl::StrCat("for ", o.clients->unrecovered, " of ", Plural(o.clients->count, "client")),
        o.down_at_end() ? "Slots are still down, too" : "Although every slot is served", true};
  }
  if (ApplicationIs(o, ApplicationState::kUndecided) && !o.down_at_end())
    return {title, "Unknown", "for the application", "Every slot is served at the end", true};
  if (damage.Has(DamageKind::kUndecided)) {
    return {title, "Not yet", "", "The run ends too soon to tell", true};
  }
  if (damage.Has(DamageKind::kErasedShards)) {
    return {title, "None", "of the data", "The slots are served, but their keys are gone", true};
  }
  if (damage.Has(DamageKind::kOutageExtent)) {
    return {title, RoundedLength(o.recovery_time.value_or(Duration{})),
            CausesOf(run).size() > 1 ? "at most" : "after the fault",
            o.all_clients() == Recovery::kRecovered ? "Until no request fails or hangs"
            : o.slots_unassigned > 0                ? "Until every assigned slot is served"
                                                    : "Until every slot is served"};
  }
  if (o.slots_unassigned > 0)
    return {title, "None", "by the end of the run", "Slots are unassigned", true};
  return {title, "", "Not needed", "Service is never interrupted"};
}

// Returns "Worst of 20 seeds: 24 s" or "No recovery in 3 of 20 seeds".
std::string WorstSeedText(const SeedMeasure& measure, const SeedsReport& seeds) {
  size_t endless = 0;
  int64_t worst = 0;
  for (const SeedImpact& seed : seeds.impacts) {
    const std::optional<int64_t> value = measure.of(seed.impact);
    endless += value ? 0 : 1;
    worst = std::max(worst, value.value_or(0));
  }
  const std::string all = Plural(seeds.runs, "seed");
  if (endless > 0)
    return absl::StrCat(Capitalized(measure.missing), " in ", CountText(endless), " of ", all);
  return worst == 0 ? "Same in all " + all : "Worst of " + all + ": " + measure.text(worst);
}

using Measured = std::optional<int64_t>;
std::string MicrosText(int64_t us) { return RoundedLength(Micros(us)); }
std::string AmountText(int64_t count) { return RoundedCount(static_cast<uint64_t>(count)); }

constexpr SeedMeasure kSeedMeasures[] = {
    {"Longest outage of a slot", 0, [](const Outcome&) { return true; },
     [](const Outcome& o) {
       const Duration worst = o.slots_out > 0 ? o.out_worst : o.refused_worst;
       return IsRecovered(o.service()) ? Measured(worst.us) : Measured();
     },
     MicrosText},
    {"Client errors", 1, [](const Outcome& o) { return o.clients && !o.application; },
     [](const Outcome& o) {
       return IsRecovered(o.clients->recovery()) ? Measured(o.clients->errors) : Measured();
     },
     [](int64_t count) { return RoundedPlural(static_cast<uint64_t>(count), "error"); }},
    {"Failed commands", 1, [](const Outcome& o) { return o.application.has_value(); },
     [](const Outcome& o) {
       return o.application->passes() ? Measured(o.application->failed) : Measured();
     },
     [](int64_t count) { return RoundedPlural(static_cast<uint64_t>(count), "failed command"); }},
    {"Acknowledged writes lost", 2, [](const Outcome& o) { return o.clients.has_value(); },
     [](const Outcome& o) { return HasUnknownWrites(o) ? Measured() : Measured(o.clients->lost); },
     AmountText, "unknown"},
    {"Acknowledged writes lost", 2, [](const Outcome& o) { return !o.clients && o.lost_bytes; },
     [](const Outcome& o) { return Measured(*o.lost_bytes); },
     [](int64_t bytes) { return BytesText(static_cast<uint64_t>(bytes)); }},
    {"Recovery", 3, [](const Outcome&) { return true; },
     [](const Outcome& o) {
       return o.recovery_time && o.emptied_shards.empty() ? Measured(o.recovery_time->us)
                                                          : Measured();
     },
     MicrosText},
};

}  // namespace

std::span<const SeedMeasure> SeedMeasures() { return kSeedMeasures; }

const RunReport& ShownRun(const SeedsReport& seeds) {
  const RunReport* shown = nullptr;
  std::tuple<Damage, bool, Damage, bool> worst;
  for (const RunReport& run : seeds.whole) {
    if (run.verdict == Verdict::kPass && run.warnings.empty() && run.violations.empty()) continue;
    // As in the status, only severe damage outranks a broken invariant.
    const std::optional<DamageKind> kind = DamageOf(OutcomeIn(seeds, run)).Headline();
    Damage severe;
    Damage other;
    if (kind && IsLasting(*kind)) (IsSevere(*kind) ? severe : other)[*kind] = 1;
    const std::tuple rank(severe, !run.violations.empty(), other, run.verdict == Verdict::kFail);
    if (shown != nullptr && rank <= worst) continue;
    shown = &run;
    worst = rank;
  }
  return shown != nullptr ? *shown : seeds.typical ? *seeds.typical : seeds.first();
}

Brief BriefOf(const SeedsReport& seeds) {
  const RunReport& run = ShownRun(seeds);
  const Outcome& outcome = OutcomeIn(seeds, run);
  Brief brief;
  SetStatus(seeds, &brief);
  brief.verdict = VerdictSentence(run, outcome);
  brief.tiles = {SlotsTile(run, outcome), ClientsTile(outcome), WritesTile(run, outcome),
                 RecoveryTile(run, outcome)};
  if (const std::string copies = CopiesText(outcome.copies);
      !copies.empty() && !outcome.down_at_end()) {
    brief.tiles.back().note += "; " + copies;
  }
  for (const SeedMeasure& measure : kSeedMeasures) {
    if (seeds.runs == 1 || !measure.applies(outcome)) continue;
    brief.tiles[measure.tile].spread = WorstSeedText(measure, seeds);
  }
  return brief;
}

std::vector<std::string> SetupOf(const SeedsReport& seeds) {
  const RunReport& run = ShownRun(seeds);
  const Scenario& scenario = run.scenario;
  std::string size = Plural(static_cast<uint64_t>(scenario.node_count()), "node") + ", " +
                     Plural(static_cast<uint64_t>(scenario.shards), "shard");
  if (scenario.zones.size() > 1) size += ", " + Plural(scenario.zones.size(), "zone");
  std::vector<std::string> setup = {size, NodesText(run),
                                    "node timeout " + RoundedLength(run.node_timeout)};
  if (scenario.workload && scenario.workload->library != "none") {
    setup.push_back(scenario.workload->library);
  }
  setup.push_back(absl::StrCat("seed ", run.seed));
  if (seeds.runs > 1) {
    const bool typical = seeds.typical && &run == &*seeds.typical;
    absl::StrAppend(&setup.back(), typical ? ", typical of " : ", one of ", CountText(seeds.runs));
  }
  return setup;
}

std::vector<std::string> FailuresOf(const SeedsReport& seeds, size_t limit) {
  std::vector<std::string> lines;
  for (const SeedsComparison& comparison : seeds.comparisons) {
    if (comparison.verdict == Verdict::kPass) continue;
    lines.push_back(
        absl::StrCat(comparison.name, " against ", seeds.baseline, ": ", comparison.text));
  }
  const RunReport& shown = ShownRun(seeds);
  const RunReport* const other = seeds.FirstNotPassed();
  const RunReport& run = shown.verdict == Verdict::kPass && other != nullptr ? *other : shown;
  for (const std::string& reason : run.reasons) {
    lines.push_back(seeds.runs == 1 ? reason : absl::StrCat("seed ", run.seed, ": ", reason));
  }
  if (lines.size() <= limit) return lines;
  const size_t more = lines.size() - limit;
  lines.resize(limit);
  lines.push_back(absl::StrCat("and ", more, " more"));
  return lines;
}

std::string SeedCountsText(const SeedsReport& seeds) {
  std::string counts = absl::StrCat(seeds.passed(), " passed, ", seeds.failed.size(), " failed, ",
                                    seeds.inconclusive.size(), " inconclusive");
  if (seeds.verdict == SeedVerdicts{seeds.failed, seeds.inconclusive}.verdict()) return counts;
  return seeds.verdict == Verdict::kFail ? "worse than the baseline"
                                         : "cannot be compared with the baseline";
}

}  // namespace gossamer::sim
