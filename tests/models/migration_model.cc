#include "tests/models/migration_model.h"

#include <optional>
#include <string_view>

#include "tests/models/explorer.h"

namespace gossamer::models {
namespace {

using enum SlotEntry;
using Side = SlotLog MigrationState::*;

constexpr Side kSource = &MigrationState::source;
constexpr Side kTarget = &MigrationState::target;

bool ServesSlot(const SlotLog& log) {
  return log.all_committed() && (log.last() == kOwns || log.last() == kOwnsAgain);
}

std::string_view ViolationIn(const MigrationState& state) {
  if (ServesSlot(state.source) && ServesSlot(state.target)) return "two owners";
  const SlotEntry target = state.target.last_committed();
  if (state.source.last_committed() == kDeleted && target != kCopied && target != kOwns) {
    return "keys lost";
  }
  return "";
}

MigrationState Logged(MigrationState state, Side side, SlotEntry entry) {
  SlotLog& log = state.*side;
  log.entries[log.size++] = entry;
  return state;
}

MigrationState Sent(MigrationState state, bool MigrationState::* message) {
  state.*message = true;
  return state;
}

MigrationState AfterCommit(MigrationState state, Side side) {
  ++(state.*side).committed;
  return state;
}

MigrationState AfterFailover(MigrationState state, Side side) {
  SlotLog& log = state.*side;
  log.entries[--log.size] = kNothing;
  return state;
}

}  // namespace

std::optional<MigrationSafeguard> MigrationSafeguardNamed(std::string_view name) {
  if (name == "commit-release") return MigrationSafeguard::kCommitRelease;
  if (name == "commit-answer") return MigrationSafeguard::kCommitAnswer;
  if (name == "keep-keys") return MigrationSafeguard::kKeepKeys;
  if (name == "no-timeout") return MigrationSafeguard::kNoTimeout;
  return std::nullopt;
}

void MigrationModel::ForEachStep(const State& state, const Visitor<State>& visit) const {
  const Visitor<State> check = [&](const State& next, const Step& step) {
    visit(next, {.text = step.text, .violation = ViolationIn(next)});
  };
  SourceSteps(state, check);
  TargetSteps(state, check);
}

void MigrationModel::SourceSteps(const State& state, const Visitor<State>& visit) const {
  const SlotLog& log = state.source;
  if (log.last() == kOwns) visit(Logged(state, kSource, kReleased), {"source releases the slot"});
  if (log.last() == kReleased) {
    if (log.all_committed() || without_ == MigrationSafeguard::kCommitRelease) {
      visit(Sent(state, &State::grant_sent), {"source sends the grant"});
    }
    if (state.refusal_sent || without_ == MigrationSafeguard::kNoTimeout) {
      visit(Logged(state, kSource, kOwnsAgain), {"source takes the slot back"});
    }
    if (state.acceptance_sent || without_ == MigrationSafeguard::kKeepKeys) {
      visit(Logged(state, kSource, kDeleted), {"source deletes the keys"});
    }
  }
  if (log.all_committed()) return;
  visit(AfterCommit(state, kSource), {"source commits an entry"});
  visit(AfterFailover(state, kSource), {"source fails over and loses an entry"});
}

void MigrationModel::TargetSteps(const State& state, const Visitor<State>& visit) const {
  const SlotLog& log = state.target;
  if (log.last() == kNothing) visit(Logged(state, kTarget, kCopied), {"target copies the keys"});
  if (log.last() == kCopied && state.grant_sent) {
    visit(Logged(state, kTarget, kOwns), {"target accepts the slot"});
  }
  if (log.last() == kNothing || log.last() == kCopied) {
    visit(Logged(state, kTarget, kRefused), {"target refuses the slot"});
  } else if (log.all_committed() || without_ == MigrationSafeguard::kCommitAnswer) {
    visit(Sent(state, log.last() == kOwns ? &State::acceptance_sent : &State::refusal_sent),
          {"target sends its answer"});
  }
  if (log.all_committed()) return;
  visit(AfterCommit(state, kTarget), {"target commits an entry"});
  visit(AfterFailover(state, kTarget), {"target fails over and loses an entry"});
}

}  // namespace gossamer::models
