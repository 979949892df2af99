// A FailoverLog records the occasions on which a group should replace its primary, and judges the
// invariants one_leader and group_settles. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_FAILOVER_LOG_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_FAILOVER_LOG_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/common/verdict.h"
#include "sim/check/evidence/program_report.h"
#include "tools/guest/cluster/group/members.h"
#include "tools/guest/cluster/group/obstacle.h"
#include "tools/guest/cluster/group/sentinel_files.h"

namespace gossamer::guest {

class FailoverLog {
 public:
  // Both outlive it.
  FailoverLog(const sim::Scenario& scenario, const Members& members);

  // To be called after every change of the members, and each second.
  void Update(Instant now);
  void OnSentinelEvent(Instant now, uint32_t node, const SentinelEvent& event);
  void OnRequest(Instant now);
  void OnRequestAnswered() { awaits_answer_ = false; }
  // A Sentinel has lost its file, and with it its ID and its votes.
  void OnBlankSentinel() { has_blank_sentinel_ = true; }
  void Finish(Instant now, sim::ProgramReport* report);

 private:
  // Returns the present occasion, which begins now if there is none.
  sim::GroupFailover& Current();
  void Conclude(Instant now);
  void CountPrimaries(Instant now);
  void FollowName(Instant now);
  void NoteObstacle(Instant now);
  // Whether the primary has come back so recently that a Sentinel may notice its absence only now.
  bool WasJustDown(Instant now) const;
  void TrackCalm(Instant now);
  // Returns a member that does not follow the primary, although it should.
  std::optional<std::string> FindDissenter() const;
  void JudgeSettling(Instant now, sim::InvariantVerdict* verdict) const;

  const Members& members_;
  bool has_other_faults_ = false;  // than those that TrackCalm sees
  sim::GroupReport report_;
  sim::InvariantVerdict one_leader_{sim::Invariant::kOneLeader};
  bool is_open_ = false;  // the last of the failovers
  bool awaits_answer_ = false;
  uint32_t named_ = 0;
  std::string named_ip_;
  std::optional<int64_t> highest_epoch_;  // that the Sentinels have named
  Obstacle obstacle_;                     // of the open failover
  Instant obstacle_since_;
  std::optional<Instant> back_at_;  // of the primary, while a Sentinel still tries to replace it
  std::optional<Instant> two_primaries_since_;
  std::map<int64_t, uint32_t> leaders_;  // by epoch
  bool has_blank_sentinel_ = false;
  Instant disturbed_at_;
  std::vector<uint32_t> live_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_FAILOVER_LOG_H_
