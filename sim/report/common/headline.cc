#include "sim/report/common/headline.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/measure/outcome_text.h"
#include "sim/measure/terms.h"
#include "sim/report/common/brief.h"
#include "sim/report/common/rounded_text.h"
#include "sim/report/common/step_text.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

// Predicates of a sentence, the most serious first: "stops the whole cluster".
using Effects = std::vector<std::string>;

// ---- Data ----

std::string LostWritesEffect(const Outcome& o) {
  return "loses " + (o.writes() != nullptr ? RoundedPlural(o.writes()->lost, "write")
                                           : BytesText(o.lost_bytes.value_or(0)) + " of writes");
}

// Returns the loss that a failover does not explain, or nothing.
std::string DataLossEffect(const Outcome& o) {
  if (!o.emptied_shards.empty()) return "loses all data of " + ShardsText(o.emptied_shards);
  if (!DamageOf(o).Has(DamageKind::kLostWrites)) return {};
  if (!o.loses_writes()) return "loses data from before the run";
  if (o.lost_initial_keys > 0) return LostWritesEffect(o) + " and older data";
  if (o.loss_window <= o.explained_loss) return LostWritesEffect(o);
  return absl::StrCat(LostWritesEffect(o), " (", RoundedLength(o.loss_window),
                      " of a shard's writes)");
}

// ---- Service ----

std::string Part(const Outcome& o, uint32_t slots) {
  return TermsOf(o.is_group).Part(ShareOfSlots(slots));
}
std::string Whole(const Outcome& o) { return TermsOf(o.is_group).whole; }

void AddLastingOutage(const Outcome& o, Effects* effects) {
  const size_t lost = o.lost_shards.size();
  if (lost > 0 && o.lost_shards != o.emptied_shards) {
    effects->push_back("wipes out " +
                       (lost == 1 ? ShardsText(o.lost_shards) : Plural(lost, "shard")));
  }
  const uint32_t read_only = o.slots_read_only_at_end;
  const uint32_t down = SlotsDownAtEnd(o) - read_only;
  if (read_only == 0 && (o.refused_at_end || down >= kSlots)) {
    effects->push_back("stops " + Whole(o));
  } else if (down > 0) {
    effects->push_back("leaves " + ShareOfSlots(down) + " of the slots down");
  }
  if (read_only > 0) {
    effects->push_back("blocks writes to " + Part(o, read_only));
    if (!o.too_soon) effects->back() += " to the end";
    if (!o.downtime_cause.empty()) effects->back() += " (" + o.downtime_cause + ")";
  }
  if (o.too_soon) effects->back() += " until the run ends";
}

void AddServiceEffects(const Outcome& o, Effects* effects) {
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
    effects->push_back(absl::StrCat("takes ", Part(o, o.slots_out), " down ", OutageLength(o)));
  }
  if (o.slots_unassigned > 0) {
    effects->push_back("leaves " + ShareOfSlots(o.slots_unassigned) + " of the slots unassigned");
  }
  // The clause about the downtime includes a read-only period.
  if (o.refused_within_outage() || (o.refuses_only_writes && !o.downtime_cause.empty())) return;
  if (o.refused >= kNotableRefusal || (o.slots_out == 0 && o.refused > Duration{})) {
    effects->push_back((o.refuses_only_writes ? "makes " + Whole(o) + " refuse writes for "
                                              : "stops " + Whole(o) + " for ") +
                       RoundedLength(o.refused));
  } else if (o.slots_out == 0 && o.slots_refused > 0 && o.downtime_cause.empty()) {
    effects->push_back(absl::StrCat(o.refuses_only_writes ? "blocks writes to " : "blocks ",
                                    Part(o, o.slots_refused), " for ",
                                    RoundedLength(o.refused_worst)));
  }
}

bool AreClientsStuck(const Outcome& o) {
  return o.clients && !IsRecovered(o.clients->recovery()) && !o.down_at_end();
}

// Returns how requests fail beyond what the outage of slots explains, or nothing.
std::string DowntimeEffect(const Outcome& o) {
  const std::string cause = o.downtime_cause.empty() ? "" : " (" + o.downtime_cause + ")";
  if (AreClientsStuck(o)) {
    const ClientOutcome& c = *o.clients;
    return absl::StrCat("leaves ", c.unrecovered, " of ", Plural(c.count, "client"),
                        c.waiting > 0 ? " hanging" : " failing" + cause);
  }
  if (cause.empty() || !IsRecovered(o.service())) return {};
  const bool both = std::min(o.read_downtime, o.write_downtime) * 3 >= o.downtime() * 2;
  const char* const requests = both                                 ? "requests"
                               : o.write_downtime > o.read_downtime ? "writes"
                                                                    : "reads";
  const bool at_once = o.longest_downtime * 10 >= o.downtime() * 9;
  return absl::StrCat("blocks ", requests, " for ", RoundedLength(o.downtime()),
                      at_once ? cause : " in total (longest: " + o.downtime_cause + ")");
}

// ---- Clients ----

// An application that fails before any command on data usually lacks a module or an argument, so
// the headline does not blame the fault for it.
bool FailedAtStart(const Outcome& o) {
  return ApplicationIs(o, ApplicationState::kFailed) && o.application->commands == 0;
}

// `first`: no other effect has been named.
void AddClientEffects(const Outcome& o, bool first, Effects* effects) {
  if (first && o.clients && o.clients->errors > 0) {
    effects->push_back("fails " + RoundedPlural(o.clients->errors, "request"));
  } else if (first && o.clients && o.clients->recovery() == Recovery::kRecovered) {
    effects->push_back("delays requests by up to " + RoundedLength(o.clients->slowest));
  }
  if (ApplicationIs(o, ApplicationState::kStuck))
    effects->emplace_back("leaves the application stuck");
  if (ApplicationIs(o, ApplicationState::kFailed) && !FailedAtStart(o))
    effects->emplace_back("ends with a failed application");
}

void AddLesserEffects(const Outcome& o, size_t named, Effects* effects) {
  if (o.loses_writes() && DataLossEffect(o).empty()) effects->push_back(LostWritesEffect(o));
  if (const uint64_t twice = o.application ? o.application->writes.repeated.duplicates : 0;
      twice > 0)
    effects->push_back("applies " + RoundedPlural(twice, "command") + " twice");
  if (DamageOf(o).Has(DamageKind::kStaleReads)) {
    effects->push_back(absl::StrCat("causes ", RoundedPlural(o.clients->stale_reads, "stale read"),
                                    " (up to ", RoundedLength(o.clients->stalest), " old)"));
  }
  if (named + effects->size() < 2 && o.needless_failovers() > 0)
    effects->push_back("causes " + Plural(o.needless_failovers(), "needless failover"));
  if (o.writes() != nullptr && o.writes()->unknown > 0)
    effects->push_back("leaves " + RoundedPlural(o.writes()->unknown, "write") + " unverified");
  if (!o.unverified_shards.empty())
    effects->push_back("may erase " + ShardsText(o.unverified_shards));
  if (!o.copies.unsynced.empty())
    effects->push_back("leaves a replica of " + ShardsText(o.copies.unsynced) + " out of sync");
}

// ---- Causes ----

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

// A harm that leads the headline, with the steps that caused it.
struct LeadingHarm {
  std::string effect;
  std::vector<std::string> causes;
};

std::vector<std::string> CausesOfDowntime(const RunReport& run, const Outcome& o) {
  // No single period accounts for most of it.
  const bool repeated = o.recovery_time && *o.recovery_time * 3 < o.downtime() * 2;
  if (repeated || o.downtime_cause.empty()) return CausesOf(run);
  const Instant began = o.downtime_began;
  // A request that a fault hits was sent shortly before it.
  const Instant noticed = began + Seconds(1);
  HarmOrigin origin = {noticed, noticed};
  if (o.downtime_cause == run.read_only_cause) {
    for (const SlotOutage& outage : run.read_only_slots) origin.shards.push_back(outage.shard);
    return CausesOf(run, origin);
  }
  // The timeouts of clients can delay the first error.
  const Duration longest_delay = AnswerTime(run.scenario) + Seconds(15);
  const bool follows_step = std::ranges::any_of(
      run.disturbances, [&](Instant at) { return began - longest_delay <= at && at <= noticed; });
  return follows_step ? CausesOf(run, origin) : std::vector<std::string>();
}

std::vector<std::string> CausesOfLoss(const RunReport& run, const Outcome& o) {
  HarmOrigin origin = {o.last_lost_write, o.lost_at.value_or(kNever), o.emptied_shards};
  if (origin.shards.empty() && o.losing_shard) origin.shards.push_back(*o.losing_shard);
  return origin.shards.empty() && !o.lost_at ? CausesOf(run) : CausesOf(run, origin);
}

std::optional<LeadingHarm> LeadingHarmOf(const RunReport& run, const Outcome& o) {
  if (std::string loss = DataLossEffect(o); !loss.empty())
    return LeadingHarm{std::move(loss), CausesOfLoss(run, o)};
  std::string downtime = DowntimeEffect(o);
  if (downtime.empty() || !run.violations.empty()) return std::nullopt;
  return LeadingHarm{std::move(downtime), CausesOfDowntime(run, o)};
}

Effects OtherEffects(const RunReport& run, const Outcome& o,
                     const std::optional<LeadingHarm>& lead) {
  Effects effects;
  if (!run.violations.empty()) {
    const auto first = std::ranges::min_element(run.violations, {}, &Violation::at);
    effects.push_back("breaks the invariant " + first->name());
  }
  if (std::string downtime = DowntimeEffect(o);
      !downtime.empty() && (!lead || lead->effect != downtime))
    effects.push_back(std::move(downtime));
  AddServiceEffects(o, &effects);
  AddClientEffects(o, /*first=*/!lead && effects.empty(), &effects);
  AddLesserEffects(o, lead ? 1 : 0, &effects);
  return effects;
}

std::string CausesAndEffects(const RunReport& run, const Outcome& outcome) {
  const std::vector<std::string> causes = CausesOf(run);
  const std::optional<LeadingHarm> lead = LeadingHarmOf(run, outcome);
  Effects effects = OtherEffects(run, outcome, lead);
  const std::string end = OperationsClause(outcome) + ".";
  if (lead && lead->causes != causes) {
    const std::string first = Subject(lead->causes) + " " + lead->effect;
    if (effects.empty()) return first + end;
    return absl::StrCat(first, ". ", lead->causes.empty() ? Subject(causes) : "The run", " also ",
                        ListText(effects), end);
  }
  if (lead) effects.insert(effects.begin(), lead->effect);
  if (effects.empty()) effects.emplace_back("causes no outage");
  return absl::StrCat(Subject(causes), " ", ListText(effects), end);
}

}  // namespace

std::string HeadlineOf(const RunReport& run, const Outcome& outcome) {
  if (!run.formed) return "The cluster never forms.";
  return (FailedAtStart(outcome) ? "The application fails before its first command on data. "
                                 : "") +
         CausesAndEffects(run, outcome);
}

std::string WorstSeedSentence(std::span<const SeedImpact> seeds, const Outcome& shown) {
  const auto downtime = [](const SeedImpact& seed) { return seed.impact.downtime(); };
  const SeedImpact& worst = *std::ranges::max_element(seeds, {}, downtime);
  const Duration notable = std::max(shown.downtime() * 3 / 2, shown.downtime() + Seconds(2));
  if (downtime(worst) < notable) return {};
  const auto count = std::ranges::count_if(
      seeds, [&](const SeedImpact& seed) { return downtime(seed) >= notable; });
  const bool only_they_lose_primaries =
      shown.primaries_down == 0 && std::ranges::all_of(seeds, [&](const SeedImpact& seed) {
        return downtime(seed) < notable || seed.impact.primaries_down > 0;
      });
  return absl::StrCat(
      "In ", CountText(static_cast<uint64_t>(count)), " of ", Plural(seeds.size(), "seed"), ", ",
      only_they_lose_primaries ? "a primary goes down and " : "", "requests fail for ",
      shown.downtime() > Duration{} ? "much longer: " : "", count > 1 ? "up to " : "",
      RoundedLength(downtime(worst)), " (seed ", worst.seed, ").");
}

std::string ShareOfSlots(uint32_t slots) { return RoundedShare(slots, kSlots); }

uint64_t ShardsWithSlots(const Scenario& scenario) {
  if (scenario.layout == nullptr) return static_cast<uint64_t>(scenario.shards);
  return static_cast<uint64_t>(std::ranges::count_if(
      scenario.layout->nodes, [](const NodesConfNode& node) { return !node.slots.empty(); }));
}

uint32_t SlotsDownAtEnd(const Outcome& outcome) {
  return std::max(outcome.slots_unserved, outcome.slots_out_at_end) + outcome.slots_unassigned;
}

std::string OutageLength(const Outcome& outcome) {
  const Duration worst = outcome.out_worst;
  const bool alike = outcome.out_median * 10 >= worst * 9 && !outcome.down_unevenly();
  const bool repeated = outcome.recovery_time && worst > *outcome.recovery_time;
  return absl::StrCat(alike ? "for " : "for up to ", RoundedLength(worst),
                      repeated ? " in total" : "");
}

bool ApplicationIs(const Outcome& outcome, ApplicationState state) {
  return outcome.application && outcome.application->state == state;
}

}  // namespace gossamer::sim
