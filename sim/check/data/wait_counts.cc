#include "sim/check/data/wait_counts.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"

namespace gossamer::sim::judge {
namespace {

// Says whether the reply shows that the command has changed a key.
bool HasWritten(const traffic::Operation& operation) {
  constexpr std::string_view kWrites[] = {"APPEND", "SETRANGE", "INCRBY",  "MSET", "RPUSH",
                                          "LPUSH",  "HSET",     "ZINCRBY", "XADD", "EVAL"};
  if (!operation.reply || operation.reply->kind == resp::Reply::Kind::kError) return false;
  if (operation.name() == "SET") return operation.arguments.back() != "NX";
  return std::ranges::count(kWrites, operation.name()) > 0;
}

class WaitJudge {
 public:
  explicit WaitJudge(const RunLog& log)
      : log_(log),
        replicas_(log.status().size()),
        reuses_addresses_(log.Count({LogEntry::Kind::kReusedAddress}, kNoNode, {}, kNever) > 0) {
    const auto note = [this](uint32_t node, const NodeStatus& status) {
      if (status.primary != kNoNode) replicas_[status.primary].insert(node);
    };
    for (uint32_t node = 0; node < replicas_.size(); ++node) note(node, log.first_status()[node]);
    for (const LogEntry& entry : log.changes()) note(entry.node, entry.status);
  }

  void Judge(uint32_t node, Instant sent, Instant answered, int64_t counted,
             const char* known_bug = "") {
    if (counted == 0 || node >= replicas_.size()) return;
    if (reuses_addresses_) return verdict_.Count(answered, node, "address reused by another node");
    ++verdict_.judged;
    const int64_t possible = std::ranges::count_if(replicas_[node], [&](uint32_t replica) {
      return std::ranges::none_of(log_.faults(), [&](const Fault& fault) {
        return fault.Silences(replica, node, sent, answered);
      });
    });
    if (counted <= possible) return;
    verdict_.Report(answered, node,
                    absl::StrCat("WAIT has counted replicas that cannot have the write; node ",
                                 node, " counted ", counted, " for a write sent at ",
                                 traffic::InstantText(sent), ", but could reach ", possible),
                    known_bug);
  }

  const InvariantVerdict& verdict() const { return verdict_; }

 private:
  const RunLog& log_;
  std::vector<std::set<uint32_t>> replicas_;  // by node: all that it has ever had
  const bool reuses_addresses_;
  InvariantVerdict verdict_{Invariant::kConfirmedWrites};
};

}  // namespace

InvariantVerdict JudgeWaitCounts(const RunLog& log, const WriteHistory& writes,
                                 int64_t wait_replicas, const traffic::History& commands) {
  WaitJudge judge(log);
  for (uint32_t version = 1; wait_replicas > 0 && version < writes.size(); ++version) {
    const WriteHistory::Write& write = writes.at(version);
    if (write.acknowledged_at != kNever)
      judge.Judge(write.node, write.run_at, write.acknowledged_at, wait_replicas);
  }
  for (const traffic::Operation& wait : commands.operations()) {
    if (!wait.name().starts_with("WAIT") || !wait.reply || wait.number == 0) continue;
    const traffic::Operation& write = commands.operations()[wait.number - 1];
    if (write.connection != wait.connection || !HasWritten(write)) continue;
    const resp::Reply& count = wait.reply->items.empty() ? *wait.reply : wait.reply->items.back();
    judge.Judge(wait.node, write.sent_at, wait.answered_at, count.integer,
                wait.in_redis_script ? "wait_in_script" : "");
  }
  return judge.verdict();
}

}  // namespace gossamer::sim::judge
