#include "tools/gossamer_sim/fuzz/fuzz_block.h"

#include <algorithm>

namespace gossamer::tool {
namespace {

// `next` follows so many runs.
void AddFindings(const std::map<std::string, Finding>& next, uint64_t runs,
                 std::map<std::string, Finding>* findings) {
  for (const auto& [kind, found] : next) {
    const auto [known, is_new] = findings->try_emplace(kind, found);
    Finding& finding = known->second;
    if (is_new) {
      finding.runs_before += runs;
      continue;
    }
    const uint64_t shown = finding.runs + found.runs;
    const uint64_t before = finding.runs_before;
    const auto damage = (RankOf(found) > RankOf(finding) ? found : finding).damage;
    if (found.items < finding.items) finding = found;
    finding.runs = shown;
    finding.runs_before = before;
    finding.damage = damage;
  }
}

}  // namespace

sim::Damage RankOf(const Finding& finding) {
  sim::Damage damage;
  if (finding.damage) damage[*finding.damage] = 1;
  return damage;
}

void FuzzBlock::Add(const FuzzBlock& next) {
  AddFindings(next.findings, runs, &findings);
  AddFindings(next.shared_findings, runs, &shared_findings);
  for (const auto& [checker, count] : next.judged_on_base) judged_on_base[checker] += count;
  new_observations.insert(next.new_observations.begin(), next.new_observations.end());
  for (const auto& [line, count] : next.changed_lines) changed_lines[line] += count;
  for (const auto& [call, count] : next.not_simulated) not_simulated[call] += count;
  for (const auto& [call, count] : next.needed_calls) needed_calls[call] += count;
  runs += next.runs;
  virtual_us += next.virtual_us;
  for (size_t i = 0; i < sim::kClasses; ++i) class_runs[i] += next.class_runs[i];
  points |= next.points;
  rare_paths |= next.rare_paths;
  kept += next.kept;
  both_failed += next.both_failed;
  for (const auto& [checker, cases] : next.judged) judged[checker] += cases;
  for (const auto& [name, count] : next.known_bugs) known_bugs[name] += count;
  for (const auto& [rule, count] : next.inherited) inherited[rule] += count;
  counted_runs += next.counted_runs;
  fault_model.runs += next.fault_model.runs;
  fault_model.runs_inside += next.fault_model.runs_inside;
  fault_model.judged += next.fault_model.judged;
  fault_model.may_lose += next.fault_model.may_lose;
  fault_model.outside += next.fault_model.outside;
}

uint64_t FuzzPlan::SeedsOf(uint64_t block) const {
  return std::min(last_seed - FirstSeedOf(block), block_seeds - 1) + 1;
}

bool FuzzPlan::IsDone(uint64_t number, const FuzzBlock& block) const {
  return block.runs >= SeedsOf(number) || (fail_fast && !block.findings.empty());
}

uint64_t EndOf(const FuzzPlan& plan, const FuzzBlocks& blocks) {
  if (plan.fail_fast) {
    for (const auto& [number, block] : blocks) {
      if (!block.findings.empty()) return number + 1;
    }
  }
  return plan.blocks();
}

FuzzBlock SumOf(const FuzzPlan& plan, const FuzzBlocks& blocks) {
  const uint64_t end = EndOf(plan, blocks);
  FuzzBlock sum;
  for (const auto& [number, block] : blocks) {
    if (number < end) sum.Add(block);
  }
  return sum;
}

}  // namespace gossamer::tool
