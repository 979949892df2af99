#include "sim/check/history/write_checks.h"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/clients/key_values.h"

namespace gossamer::sim {
namespace {

class DurabilityJudge {
 public:
  DurabilityJudge(const WriteHistory& history, const LossPolicy& policy)
      : history_(history),
        policy_(policy),
        newest_(history.keys()),
        seen_at_(history.size(), kNever),
        missed_at_(history.size(), kNever) {}

  // Goes through the answered requests in the order of time.
  void Replay() {
    struct Step {
      Instant at;
      bool ends = false;
      const WriteHistory::Request* request = nullptr;
    };
    std::vector<Step> steps;
    for (const WriteHistory::Request& request : history_.requests()) {
      if (!request.succeeded) continue;
      const Instant began = request.write ? history_.at(request.version).run_at : request.began;
      steps.push_back({began, false, &request});
      steps.push_back({request.ended, true, &request});
      answered_[request.node] = std::max(answered_[request.node], began);
    }
    std::ranges::stable_sort(steps, {}, [](const Step& s) { return std::tuple(s.at, s.ends); });
    for (const auto& [at, ends, request] : steps) {
      if (ends) {
        NoteSeen(*request);
      } else {
        request->write ? NoteMissed(*request, at) : JudgeRead(*request);
      }
    }
  }

  void JudgeWrite(uint32_t version, uint32_t owner, Instant end) {
    const WriteHistory::Write& write = history_.at(version);
    if (seen_at_[version] == kNever) return;
    const bool acknowledged = write.acknowledged_at != kNever;
    HistoryVerdict& verdict = acknowledged ? result_.no_lost_write : result_.linearizable;
    // A replaced primary that is still cut off at the end takes itself for the owner.
    const bool served =
        owner != kNoServer && (owner == write.node || answered_[owner] > seen_at_[version]);
    const bool missing = served ? !history_.survived(version) : missed_at_[version] != kNever;
    const Instant at = std::min(missed_at_[version], end);
    // A shard that has lost all copies stays down.
    std::string_view exemption = history_.survived(version) ? "" : kNotServed;
    if (missing) exemption = ExemptionOf(version, at);
    verdict.Count(exemption);
    if (!exemption.empty() || !missing) return;
    const char* const what =
        acknowledged ? "an acknowledged write is lost; " : "a read has seen a write that is lost; ";
    verdict.Report(at, write.node, what + WriteText(version));
  }

  DurabilityResult TakeResult() { return std::move(result_); }

 private:
  static int64_t MillisAt(Instant at) { return at.us / 1000; }

  std::string WriteText(uint32_t version) const {
    const WriteHistory::Write& write = history_.at(version);
    return absl::StrCat("the write to ", KeyText(write.key), " that node ", write.node, " ran at ",
                        MillisAt(write.run_at), " ms and a client had seen at ",
                        MillisAt(seen_at_[version]), " ms");
  }

  // Says whether `version` is `earlier`, or was written over it.
  bool Includes(uint32_t version, uint32_t earlier) const {
    while (history_.IsOlder(earlier, version)) version = history_.at(version).before;
    return version == earlier;
  }

  std::string_view ExemptionOf(uint32_t version, Instant missed_at) const {
    const WriteHistory::Write& write = history_.at(version);
    if (write.deleted_at <= missed_at) return WriteHistory::kDeleted;
    return policy_.MayLose(write.slot, seen_at_[version], missed_at);
  }

  void NoteSeen(const WriteHistory::Request& request) {
    const uint32_t version = request.version;
    if (version == 0 || version >= history_.size() || seen_at_[version] != kNever) return;
    seen_at_[version] = request.ended;
    std::vector<uint32_t>& newest = newest_[request.key];
    std::erase_if(newest, [&](uint32_t one) { return Includes(version, one); });
    const auto includes_it = [&](uint32_t one) { return Includes(one, version); };
    if (std::ranges::none_of(newest, includes_it)) newest.push_back(version);
  }

  // Marks the versions that the acknowledged write was not written over.
  void NoteMissed(const WriteHistory::Request& write, Instant at) {
    std::vector<uint32_t>& newest = newest_[write.key];
    for (uint32_t& version : newest) {
      uint32_t own = write.version;
      while (version != own) {
        if (history_.IsOlder(version, own)) {
          own = history_.at(own).before;
        } else if (version == 0) {
          break;
        } else {
          missed_at_[version] = std::min(missed_at_[version], at);
          version = history_.at(version).before;
        }
      }
      while (version != 0 && seen_at_[version] == kNever) version = history_.at(version).before;
    }
    std::erase(newest, 0);
  }

  void JudgeRead(const WriteHistory::Request& read) {
    HistoryVerdict& verdict = result_.linearizable;
    const uint32_t found = read.version < history_.size() ? read.version : 0;
    std::string_view exemption;
    for (const uint32_t version : newest_[read.key]) {
      if (Includes(found, version)) continue;
      exemption = ExemptionOf(version, read.ended);
      if (!exemption.empty()) continue;
      ++verdict.judged;
      return verdict.Report(
          read.ended, read.node,
          absl::StrCat("a read is stale; it began at ", MillisAt(read.began), " ms, and node ",
                       read.node, " answered without ", WriteText(version)));
    }
    verdict.Count(exemption);
  }

  const WriteHistory& history_;
  const LossPolicy& policy_;
  // By key: the versions that clients have seen, without those that are above another one.
  std::vector<std::vector<uint32_t>> newest_;
  std::vector<Instant> seen_at_;          // by version
  std::vector<Instant> missed_at_;        // by version: when a later write ran without it
  std::map<uint32_t, Instant> answered_;  // by node: when its latest answered request began
  DurabilityResult result_;
};

// Keys that have the same owner at the end count as one shard.
void MeasureWrites(const WriteHistory& history, const std::vector<uint32_t>& owners, Instant end,
                   DurabilityResult* result) {
  std::map<uint32_t, Instant> last;  // by owner
  const auto note_gap = [result](Duration gap) {
    result->longest_write_gap = std::max(result->longest_write_gap, gap);
  };
  for (const WriteHistory::Request& request : history.requests()) {
    if (!request.write || !request.succeeded) continue;
    result->write_latency.Add(request.ended - request.began);
    Instant& previous = last.try_emplace(owners[request.key], request.ended).first->second;
    note_gap(request.ended - std::exchange(previous, request.ended));
  }
  for (const auto& [owner, at] : last) note_gap(end - at);
}

// Returns why `kept_writes` allows the loss of the write, or nothing.
std::string_view WhyNotKept(const WriteHistory::Write& write, uint32_t owner,
                            const LossPolicy& policy) {
  if (write.excused) return write.exemption;
  // Only a cluster that continues with a copy has promised anything about it.
  return owner == kNoServer ? kNotServed : policy.MayLoseReplicated(write.slot, write.run_at);
}

void FindLosses(const WriteHistory& history, const std::vector<uint32_t>& owners,
                const LossPolicy& policy, ClientResult* result) {
  for (uint32_t version = 1; version < history.size(); ++version) {
    const WriteHistory::Write& write = history.at(version);
    if (write.acknowledged_at == kNever) continue;
    ++result->acknowledged;
    if (history.survived(version)) {
      ++result->kept_writes.judged;
      if (owners[write.key] == kNoServer) ++result->out_of_reach;
      continue;
    }
    if (result->lost++ == 0) result->first_lost = result->last_lost = write.acknowledged_at;
    result->first_lost = std::min(result->first_lost, write.acknowledged_at);
    result->last_lost = std::max(result->last_lost, write.acknowledged_at);
    const LostWrite lost = {KeyText(write.key), write.node, write.acknowledged_at};
    if (result->lost_writes.size() < ClientResult::kNamed) result->lost_writes.push_back(lost);
    const std::string_view exemption = WhyNotKept(write, owners[write.key], policy);
    result->kept_writes.Count(exemption);
    if (!exemption.empty() || result->broken_promises.size() == ClientResult::kNamed) continue;
    result->broken_promises.push_back(
        {write.node, absl::StrCat("the write to ", lost.key, " at ", write.run_at.us / 1000,
                                  " ms is lost, although a copy existed")});
  }
}

}  // namespace

void CountStaleReads(const WriteHistory& history, std::span<const Clients::StaleRead> reads,
                     ClientResult* result) {
  for (const Clients::StaleRead& read : reads) {
    if (!history.survived(read.missed)) continue;
    ++result->stale_reads;
    result->stalest = std::max(result->stalest, read.age);
  }
}

void JudgeWrites(const WriteHistory& history, const std::vector<uint32_t>& owners,
                 const LossPolicy& policy, Instant end, ClientResult* result) {
  FindLosses(history, owners, policy, result);
  if (!policy.strict()) return;
  DurabilityJudge judge(history, policy);
  judge.Replay();
  for (uint32_t version = 1; version < history.size(); ++version) {
    judge.JudgeWrite(version, owners[history.at(version).key], end);
  }
  MeasureWrites(history, owners, end, &result->durability.emplace(judge.TakeResult()));
}

}  // namespace gossamer::sim
