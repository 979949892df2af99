#include "sim/report/common/brief.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "sim/measure/outcome_text.h"
#include "sim/measure/terms.h"
#include "sim/report/common/application_text.h"
#include "sim/report/common/group_text.h"
#include "sim/report/common/headline.h"
#include "sim/report/common/rounded_text.h"
#include "sim/report/common/step_text.h"
#include "sim/scenario/expect/default_limits.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

// REQUIRES: `run` is one of `seeds`.
const Outcome& OutcomeIn(const SeedsReport& seeds, const RunReport& run) {
  return std::ranges::find(seeds.impacts, run.seed, &SeedImpact::seed)->impact;
}

bool HasUnknownWrites(const Outcome& o) { return DamageOf(o).Has(DamageKind::kUnknownWrites); }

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
  const std::string title = TermsOf(o.is_group).unavailable;
  if (const uint32_t no_server = o.slots_out_at_end + o.slots_unassigned; no_server > 0) {
    std::string note = o.unserved_shards.empty() ? "" : Capitalized(ShardsText(o.unserved_shards));
    if (o.is_group) note = "No primary serves";
    if (o.slots_unassigned > 0) note += note.empty() ? "Never assigned" : ", and unassigned slots";
    if (o.slots_unserved > o.slots_out_at_end) {
      const bool read_only = o.slots_read_only_at_end == o.slots_unserved - o.slots_out_at_end;
      note = ShareOfSlots(no_server) + " have no server; the others " +
             (read_only ? "answer only reads" : "are refused");
    } else if (o.slots_out > o.slots_out_at_end) {
      note = "Another " + ShareOfSlots(o.slots_out - o.slots_out_at_end) + " " + OutageLength(o);
    }
    return {title, ShareOfSlots(SlotsDownAtEnd(o) - o.slots_read_only_at_end), "to the end", note,
            true};
  }
  if (o.down_at_end()) {
    return {title, o.slots_unserved > 0 ? ShareOfSlots(o.slots_unserved) : "Some",
            o.slots_read_only_at_end > 0 && o.slots_read_only_at_end == o.slots_unserved
                ? "read-only to the end"
                : "refused to the end",
            "Their primaries are running", true};
  }
  if (o.slots_out > 0) {
    std::set<int64_t> shards;
    for (const SlotOutage& outage : run.outages) shards.insert(outage.shard);
    const auto all = std::max<uint64_t>(ShardsWithSlots(run.scenario), shards.size());
    std::string note = absl::StrCat(CountText(shards.size()), " of ", Plural(all, "shard"));
    if (o.is_group) note = "No primary serves";
    if (o.down_in_turn()) note += ", in turn";
    return {title, ShareOfSlots(o.down_in_turn() ? o.slots_out_peak : o.slots_out), OutageLength(o),
            note, o.unstable};
  }
  if (o.slots_refused > 0) {
    return {title, ShareOfSlots(o.slots_refused),
            (o.refuses_only_writes ? "read-only for " : "refused for ") +
                RoundedLength(o.refused_worst),
            "Their primaries are running", o.unstable};
  }
  return {title, "0 %", "", Capitalized(TermsOf(o.is_group).never_down)};
}

Tile ApplicationTile(const ApplicationOutcome& app, const Terms& terms) {
  const std::string title = "What the application saw";
  const std::string note = Capitalized(ApplicationClause(app, terms));
  if (app.state == ApplicationState::kStuck && app.hanging > 0) {
    return {title, RoundedCount(app.hanging), app.hanging == 1 ? "command hangs" : "commands hang",
            "Of " + RoundedPlural(app.commands, "command"), true};
  }
  return {title, RoundedCount(app.failed),
          absl::StrCat("of ", RoundedPlural(app.commands, "command"), " failed"),
          note.substr(0, note.find(';')), app.state > ApplicationState::kUndecided};
}

Tile ClientsTile(const RunReport& run, const Outcome& o) {
  const std::string title = "What clients saw";
  // The details have both.
  if (o.application && (!o.clients || o.clients->recovery() < Recovery::kUndecided))
    return ApplicationTile(*o.application, TermsOf(o.is_group));
  if (!o.clients)
    return {title, "", "Not measured",
            run.scenario.workload ? "The workload has no clients" : "The scenario has no workload"};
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

// Clients without `beside` have machines of their own.
bool LinkFaultsSpareClients(const RunReport& run) {
  const auto affects_links = [](const TimelineItem& item) {
    return item.is_fault && FaultKinds()[static_cast<size_t>(item.fault)].link;
  };
  return run.scenario.workload && !run.scenario.workload->beside &&
         std::ranges::any_of(run.scenario.timeline, affects_links);
}

// Returns sentences that follow the note of the clients' tile, each after ". ".
std::string ClientRemarks(const RunReport& run, const Outcome& o) {
  if (!o.clients) return {};
  std::string remarks;
  if (o.clients->stale_reads > 0) {
    absl::StrAppend(&remarks, ". ", RoundedPlural(o.clients->stale_reads, "stale read"), ", up to ",
                    RoundedLength(o.clients->stalest), " old");
  }
  if (o.clients->recovery() == Recovery::kUnaffected && LinkFaultsSpareClients(run))
    remarks += ". Clients reach all nodes; workload.beside exposes them to link faults";
  return remarks;
}

std::string LostWritesNote(const RunReport& run, const Outcome& o) {
  const ClientOutcome& c = *o.writes();
  std::vector<std::string> parts;
  if (c.lost > 0) {
    parts.push_back(o.loss_window == Duration{}
                        ? "Missing or unreadable"
                        : "Up to " + RoundedLength(o.loss_window) + " of a shard's writes");
  }
  if (o.lost_initial_keys > 0) parts.emplace_back("Data from before the run is lost");
  if (c.unknown > 0) parts.push_back(Capitalized(UnknownWritesText(c.unknown)));
  if (!o.unverified_shards.empty())
    parts.push_back(Capitalized(UnverifiedText(o.unverified_shards)));
  if (c.out_of_reach > 0) {
    parts.push_back(absl::StrCat(RoundedCount(c.out_of_reach), c.lost == 0 ? "" : " more",
                                 " cannot be read at the end"));
  }
  if (c.evicted > 0) parts.push_back("Not counting " + RoundedPlural(c.evicted, "evicted write"));
  if (c.possibly_lost > 0)
    parts.push_back("A fault may have lost " + RoundedCount(c.possibly_lost) + " of those first");
  if (run.result.writes()->mixed) parts.emplace_back("Not counting the mixed clients");
  if (!parts.empty()) return absl::StrJoin(parts, ". ");
  return c.acknowledged == 0 ? "No write was acknowledged" : "All can be read at the end";
}

Tile WritesTile(const RunReport& run, const Outcome& o) {
  const std::string title = "Acknowledged writes lost";
  const std::string shards = Plural(o.lost_shards.size(), "shard") + " without a live copy";
  if (o.writes() != nullptr && (o.loses_writes() || o.emptied_shards.empty())) {
    const ClientOutcome& c = *o.writes();
    Tile tile = {title, RoundedCount(c.lost), "of " + RoundedCount(c.acknowledged),
                 LostWritesNote(run, o)};
    if (c.unknown > 0 || !o.unverified_shards.empty()) {
      tile.value = c.lost == 0 ? "Unknown" : "At least " + tile.value;
      if (c.lost == 0) tile.unit.clear();
    }
    return tile;
  }
  if (!o.emptied_shards.empty()) {
    return {title, "All", "of " + ShardsText(o.emptied_shards), "Replaced by an empty data set",
            true};
  }
  if (o.lost_initial_keys > 0) return {title, "Some", "", "Data from before the run is lost", true};
  if (!o.unverified_shards.empty())
    return {title, "Unknown", "", Capitalized(UnverifiedText(o.unverified_shards))};
  if (!o.lost_bytes) {
    return {title, "", "Not measured",
            !o.lost_shards.empty() ? shards : "Needs a workload or a write_rate"};
  }
  if (o.may_lose_more_bytes && o.lost_shards.empty()) {
    const bool some = *o.lost_bytes > 0;
    return {title, some ? "At least " + BytesText(*o.lost_bytes) : "", some ? "" : "Not modeled",
            "A primary restarted; what its persistence keeps needs a workload"};
  }
  Tile tile = {title, BytesText(*o.lost_bytes), "", "At the scenario's write_rate"};
  if (*o.lost_bytes > 0)
    tile.note = "Up to " + RoundedLength(o.lost_writes) + " of a shard's writes";
  if (!o.lost_shards.empty()) tile.note = "Not counting " + shards;
  return tile;
}

std::string RecoveryNote(const Outcome& o) {
  const auto [shorter, longer] = std::minmax(o.read_downtime, o.write_downtime);
  const Duration notable = std::max(shorter / 2, Seconds(1));
  if (longer - shorter >= notable || longer - o.recovery_time.value_or(Duration{}) >= notable) {
    return absl::StrCat("In total, writes fail or hang for ", RoundedLength(o.write_downtime),
                        " and reads for ", RoundedLength(o.read_downtime));
  }
  if (o.all_clients() == Recovery::kRecovered) return "Until no request fails or hangs";
  return o.slots_unassigned > 0 ? "Until every assigned slot is served"
                                : absl::StrCat("Until ", TermsOf(o.is_group).all_served);
}

Tile RecoveryTile(const RunReport& run, const Outcome& o) {
  const std::string title = "Recovery";
  const Terms& terms = TermsOf(o.is_group);
  const std::string meanwhile = o.down_at_end() ? Capitalized(terms.still_down) + ", too"
                                                : absl::StrCat("Although ", terms.all_served);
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
    const std::string note =
        ApplicationIs(o, ApplicationState::kFailed) ? "The program has failed" : meanwhile;
    return {title, "None", "for the application", note, true};
  }
  if (damage.Has(DamageKind::kClientsStuck)) {
    return {
        title, "None",
        absl::StrCat("for ", o.clients->unrecovered, " of ", Plural(o.clients->count, "client")),
        meanwhile, true};
  }
  if (ApplicationIs(o, ApplicationState::kUndecided) && !o.down_at_end())
    return {title, "Unknown", "for the application", Capitalized(terms.all_served) + " at the end",
            true};
  if (damage.Has(DamageKind::kUndecided)) {
    return {title, "Not yet", "", "The run ends too soon to tell", true};
  }
  if (damage.Has(DamageKind::kErasedShards)) {
    return {title, "Without data", "", Capitalized(terms.served_without_keys), true};
  }
  if (damage.Has(DamageKind::kOutageExtent)) {
    return {title, RoundedLength(o.recovery_time.value_or(Duration{})),
            CausesOf(run).size() > 1 ? "at most" : "after the fault", RecoveryNote(o)};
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
    {"Longest outage of a key", 0, [](const Outcome&) { return true; },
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
    {"Acknowledged writes lost", 2, [](const Outcome& o) { return o.writes() != nullptr; },
     [](const Outcome& o) { return HasUnknownWrites(o) ? Measured() : Measured(o.writes()->lost); },
     AmountText, "unknown"},
    {"Acknowledged writes lost", 2,
     [](const Outcome& o) { return o.writes() == nullptr && o.lost_bytes; },
     [](const Outcome& o) {
       return o.may_lose_more_bytes && !o.loses_writes() ? Measured() : Measured(*o.lost_bytes);
     },
     [](int64_t bytes) { return BytesText(static_cast<uint64_t>(bytes)); }, "not modeled"},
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
  brief.verdict = HeadlineOf(run, outcome);
  if (const std::string worst = WorstSeedSentence(seeds.impacts, outcome); !worst.empty())
    brief.verdict += " " + worst;
  brief.tiles = {SlotsTile(run, outcome), ClientsTile(run, outcome), WritesTile(run, outcome),
                 RecoveryTile(run, outcome)};
  brief.tiles[1].note += ClientRemarks(run, outcome);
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
                     Plural(ShardsWithSlots(scenario), "shard");
  if (scenario.group) size = GroupSizeText(scenario);
  if (scenario.zones.size() > 1) size += ", " + Plural(scenario.zones.size(), "zone");
  std::vector<std::string> setup = {size, NodesText(run),
                                    scenario.group
                                        ? GroupControlText(*scenario.group)
                                        : "node timeout " + RoundedLength(run.node_timeout)};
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

std::vector<std::string> ReasonsOf(const SeedsReport& seeds, const RunReport& run) {
  if (seeds.runs == 1) return run.reasons;
  std::vector<std::string> lines;
  for (const std::string& reason : run.reasons) {
    if (!reason.starts_with(kAcceptHint))
      lines.push_back(absl::StrCat("seed ", run.seed, ": ", reason));
  }
  for (size_t i = 0; i < seeds.expectations.size(); ++i) {
    const std::optional<int64_t>& worst = seeds.expectations[i].over_default;
    if (worst)
      lines.push_back(kAcceptHint + AcceptingExpectation(run.scenario.expect[i].name, *worst));
  }
  return lines;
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
  for (std::string& reason : ReasonsOf(seeds, run)) lines.push_back(std::move(reason));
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
