#include "sim/check/data/strict_order.h"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/clients/key_values.h"

namespace gossamer::sim::judge {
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

  void JudgeWrite(uint32_t version, bool readable, UnreadableExemption unreadable, Instant end) {
    const WriteHistory::Write& write = history_.at(version);
    seen_at_[version] = std::min(seen_at_[version], write.acknowledged_at);
    if (seen_at_[version] == kNever) return;
    const bool acknowledged = write.acknowledged_at != kNever;
    InvariantVerdict& verdict =
        verdicts_[acknowledged ? Invariant::kNoLostWrite : Invariant::kLinearizable];
    const bool missed = missed_at_[version] != kNever;
    const bool missing = !history_.survived(version) || (!readable && missed);
    const Instant at = std::min(missed_at_[version], end);
    std::string_view exemption =
        missing ? ExemptionOf(version, missed ? at : kNever - Micros(1)) : "";
    if (missing && exemption.empty() && !readable && !missed) exemption = unreadable(write);
    verdict.Count(at, write.node, exemption);
    if (!exemption.empty() || !missing) return;
    const char* const what =
        acknowledged ? "an acknowledged write is lost; " : "a read has seen a write that is lost; ";
    verdict.Report(at, write.node, what + WriteText(version));
  }

  const Verdicts& verdicts() const { return verdicts_; }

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
    InvariantVerdict& verdict = verdicts_[Invariant::kLinearizable];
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
    verdict.Count(read.ended, read.node, exemption);
  }

  const WriteHistory& history_;
  const LossPolicy& policy_;
  // By key: the versions that clients have seen, without those that are above another one.
  std::vector<std::vector<uint32_t>> newest_;
  std::vector<Instant> seen_at_;    // by version
  std::vector<Instant> missed_at_;  // by version: when a later write ran without it
  Verdicts verdicts_;
};

// Keys that have the same owner at the end count as one shard.
void MeasureWrites(const WriteHistory& history, const KeyReadings& keys, Instant end,
                   DurabilityResult* result) {
  std::map<uint32_t, Instant> last;  // by owner
  const auto note_gap = [result](Duration gap) {
    result->longest_write_gap = std::max(result->longest_write_gap, gap);
  };
  for (const WriteHistory::Request& request : history.requests()) {
    if (!request.write || !request.succeeded) continue;
    result->write_latency.Add(request.ended - request.began);
    const uint32_t owner = keys.contains(request.key) ? keys.at(request.key).node : UINT32_MAX;
    Instant& previous = last.try_emplace(owner, request.ended).first->second;
    note_gap(request.ended - std::exchange(previous, request.ended));
  }
  for (const auto& [owner, at] : last) note_gap(end - at);
}

}  // namespace

void JudgeStrictOrder(const WriteHistory& history, const Readings& readings,
                      const LossPolicy& policy, UnreadableExemption unreadable, Instant end,
                      Verdicts* verdicts, DurabilityResult* result) {
  DurabilityJudge judge(history, policy);
  judge.Replay();
  for (uint32_t version = 1; version < history.size(); ++version) {
    judge.JudgeWrite(version, readings.healed.contains(history.at(version).key), unreadable, end);
  }
  for (const InvariantVerdict& verdict : judge.verdicts()) verdicts->Add(verdict);
  MeasureWrites(history, readings.at_end, end, result);
}

}  // namespace gossamer::sim::judge
