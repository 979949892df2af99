#include "core/reconcile/step_run.h"

#include <algorithm>

#include "core/base/strings.h"

namespace gossamer::reconcile {
namespace {

// A manual failover gives up after 5 s, and a second command would cancel the first.
constexpr Duration kPromotionPoll = Millis(100);
constexpr int kPromotionPolls = 60;
constexpr Duration kMigrateTimeout = Seconds(60);
constexpr int64_t kOptionalAttempts = 3;

// The values may ask for a single copy or a small cluster. SOURCE: tools/manual/server/cluster.md.
bool IsWantedRisk(std::string_view reason) {
  return reason.ends_with("[single-copy]") || reason.ends_with("[few-nodes]");
}

bool IsHarmless(const Command& command, const std::string& error) {
  // An operator may have disabled CONFIG.
  if (command.kind == Command::Kind::kBestEffort || command.kind == Command::Kind::kCheckStaying)
    return true;
  return command.kind == Command::Kind::kCheckRemoval && !error.empty() &&
         std::ranges::all_of(SplitWords(error, ";"), IsWantedRisk);
}

// Returns why a reply that is no error ends the command's sequence, or an empty string.
std::string Objection(const Command& command, const resp::Reply& reply) {
  if (command.kind == Command::Kind::kCheckNoWrites &&
      !reply.text.contains("rdb_changes_since_last_save:0\r"))
    return "has accepted a write";
  if (command.kind == Command::Kind::kCheckStaying && !reply.items.empty() &&
      reply.items.back().text == kTerminatingPriority)
    return "its pod is terminating";
  if (command.kind == Command::Kind::kCheckForgotten &&
      ("\n" + reply.text).contains("\n" + command.arguments[0]))
    return "still knows " + command.arguments[0];
  return "";
}

}  // namespace

std::optional<Request> StepRun::Next() const {
  if (at_ == commands_.size()) return std::nullopt;
  const Command& command = commands_[at_];
  const Arguments& given = command.arguments;
  if (command.kind == Command::Kind::kAwaitPromotion)
    return Request{command.node, given, kPromotionPoll};
  if (command.kind == Command::Kind::kRestoreFunctions)
    return Request{command.node, {"FUNCTION", "RESTORE", last_reply_, "REPLACE"}};
  if (command.kind == Command::Kind::kCheckForgotten)
    return Request{command.node, {"CLUSTER", "NODES"}};
  if (command.kind != Command::Kind::kMoveKeys) return Request{command.node, given};
  if (keys_.empty()) return Request{command.node, {"CLUSTER", "GETKEYSINSLOT", given[0], "10"}};
  Arguments migrate = {"MIGRATE", given[1], given[2],
                       "",        given[3], std::to_string(kMigrateTimeout.ms())};
  migrate.insert(migrate.end(), given.begin() + 4, given.end());
  if (!password_.empty()) migrate.insert(migrate.end(), {"AUTH", password_});
  migrate.emplace_back("KEYS");
  migrate.insert(migrate.end(), keys_.begin(), keys_.end());
  return Request{command.node, std::move(migrate), {}, kMigrateTimeout * 2};
}

void StepRun::OnReply(const resp::Reply* reply) {
  const Command& command = commands_[at_];
  if (reply == nullptr) return Finish(command.kind == Command::Kind::kShutDown ? "" : "no reply");
  if (reply->kind == resp::Reply::Kind::kError)
    return Finish(IsHarmless(command, reply->text) ? "" : "replies " + reply->text);
  if (command.kind == Command::Kind::kAwaitPromotion) {
    if (!reply->items.empty() && reply->items[0].text == "master") return Finish("");
    if (++polls_ == kPromotionPolls) Finish("is still a replica");
  } else if (command.kind != Command::Kind::kMoveKeys) {
    last_reply_ = reply->text;
    Finish(Objection(command, *reply));
  } else if (!keys_.empty()) {
    keys_.clear();
  } else {
    for (const resp::Reply& key : reply->items) keys_.push_back(key.text);
    if (keys_.empty()) Finish(reply->kind == resp::Reply::Kind::kArray ? "" : "lists no keys");
  }
}

void StepRun::Finish(const std::string& error) {
  if (error_.empty() && !error.empty()) error_ = commands_[at_].node.Text() + ": " + error;
  polls_ = 0;
  keys_.clear();
  ++at_;
  while (!error.empty() && at_ < commands_.size() && commands_[at_].needs_previous) ++at_;
}

Step Progress::Admit(Step step, Instant now) {
  ++memory_.rounds;
  memory_.has_moved_slots = memory_.has_moved_slots || step.migration.has_value();
  memory_.has_lingered = memory_.has_lingered || step.kind == Step::Kind::kLinger;
  if (step.kind == Step::Kind::kSend && !step.is_preliminary) memory_.has_sent_commands = true;
  const bool is_first = seen_.empty();
  repeats_ = seen_[step.text]++;
  // A wait for another reason is no progress.
  if (is_first || (is_new() && step.kind != Step::Kind::kWait)) advanced_at_ = now;
  if (step.kind != Step::Kind::kWait) attempts_ = repeats_;
  if (step.migration) memory_.migration_keeps_failing = repeats_ >= kOptionalAttempts;
  polls_ = advanced_at_ == now ? 0 : polls_ + 1;
  if (step.unbounded && attempts_ == 0) advanced_at_ = now;
  if (step.optional && repeats_ >= kOptionalAttempts)
    return {Step::Kind::kDone, "this has failed, but the cluster works: " + step.text};
  const bool is_end = step.kind == Step::Kind::kDone || step.kind == Step::Kind::kSuperseded;
  if (is_end || step.unbounded || now - advanced_at_ <= patience_) return step;
  return {Step::Kind::kFail, "timed out: " + step.text};
}

Duration Progress::pause() const { return std::min(Millis(100) * (polls_ + 1), Seconds(1)); }

}  // namespace gossamer::reconcile
