#include "sim/sweep/outcome_tally.h"

#include <algorithm>

#include "sim/measure/outcome_text.h"
#include "sim/sweep/run_figures.h"
#include "sim/text/text_format.h"

namespace gossamer::tool {
namespace {

struct Harm {
  std::string_view figure;
  std::string_view text;
};

constexpr Harm kHarms[] = {
    {"client_waiting", "requests still wait for an answer at the end"},
    {"client_lost_writes", "acknowledged writes are lost"},
    {"lost_bytes", "bytes of acknowledged writes are lost"},
    {"needless_failovers", "needless failovers replace primaries that were only paused or slow"},
};

}  // namespace

sim::Damage StoredDamage(const FigureValues& figures) {
  using enum sim::DamageKind;
  const auto count = [&](std::string_view key) {
    const auto found = figures.find(key);
    return found == figures.end() ? 0 : found->second / kMillionths;
  };
  const bool never = count("never_recovers") > 0;
  sim::Damage damage;
  damage[kErasedShards] = count("emptied_shards");
  damage[kLostWrites] = count("excess_loss");
  damage[kDown] =
      count("unassigned_slots") + (never ? std::max<int64_t>(count("unserved_slots"), 1) : 0);
  damage[kDeadShards] = count("lost_shards");
  damage[kClientsStuck] = count("clients_never_recover");
  const bool undecided = (!never && count("unserved_slots") > 0) ||
                         (!damage.Has(kClientsStuck) && count("client_unrecovered") > 0);
  damage[kUndecided] = undecided ? 1 : 0;
  damage[kUnknownWrites] = count("client_unknown_writes") + count("unverified_shards");
  damage[kSingleCopies] = count("single_copy_shards");
  damage[kUnsyncedShards] = count("unsynced_shards");
  damage[kFailedOperations] = count("failed_operations");
  return damage;
}

void OutcomeTally::Add(const FigureValues& figures, std::span<const int64_t> unserved_shards) {
  ++runs_;
  for (const auto& [figure, value] : figures) {
    if (value <= 0) continue;
    Count& count = counts_[figure];
    ++count.runs;
    count.worst = std::max(count.worst, value);
  }
  if (HasAny(figures, "never_recovers")) {
    shards_.insert(unserved_shards.begin(), unserved_shards.end());
  }
  for (const sim::DamageKind kind : StoredDamage(figures).Kinds()) ++damaged_runs_[kind];
}

std::string OutcomeTally::InSeeds(uint64_t count) const {
  return " in " + sim::CountText(count) + " of " + sim::Plural(runs_, "seed");
}

std::string OutcomeTally::Clause(sim::DamageKind kind) const {
  std::string text =
      sim::WordsOf(kind).clause + InSeeds(static_cast<uint64_t>(damaged_runs_[kind]));
  if (kind != sim::DamageKind::kDown || shards_.empty()) return text;
  return text + " (" + sim::ShardsText(std::vector(shards_.begin(), shards_.end())) + ")";
}

std::vector<std::string> OutcomeTally::Clauses() const {
  std::vector<std::string> clauses;
  for (const sim::DamageKind kind : damaged_runs_.Kinds()) {
    if (kind != sim::DamageKind::kSingleCopies) clauses.push_back(Clause(kind));
  }
  for (const Harm& harm : kHarms) {
    const auto found = counts_.find(harm.figure);
    if (found == counts_.end()) continue;
    const auto worst = static_cast<uint64_t>(found->second.worst / kMillionths);
    clauses.push_back(std::string(harm.text) + InSeeds(found->second.runs) + " (up to " +
                      sim::CountText(worst) + ")");
  }
  return clauses;
}

bool IsNever(const SweepFigure& figure, const FigureValues& figures) {
  const bool of_clients = figure.first == "client_error_time_us";
  return HasNoEnd(figure, figures) &&
         HasAny(figures, of_clients ? "clients_never_recover" : "never_recovers");
}

bool HasNoEnd(const SweepFigure& figure, const FigureValues& figures) {
  if (figure.unit != FigureUnit::kMicros || figure.ValueIn(figures)) return false;
  if (figure.first == "client_error_time_us")
    return HasAny(figures, "clients_never_recover") || HasAny(figures, "client_unrecovered");
  const auto ends_with_recovery = [&](std::string_view part) {
    return figure.first.find(part) != std::string::npos;
  };
  return (HasAny(figures, "never_recovers") || HasAny(figures, "unserved_slots")) &&
         (ends_with_recovery("covered") || ends_with_recovery("ok_") ||
          ends_with_recovery("slots_out") || ends_with_recovery("refused"));
}

bool IsUnknown(const SweepFigure& figure, const FigureValues& figures) {
  if (figure.first == "emptied_shards")
    return !figure.ValueIn(figures) && HasAny(figures, "unverified_shards");
  return figure.first == "client_lost_writes" && HasAny(figures, "client_unknown_writes");
}

}  // namespace gossamer::tool
