// A FinalRead heals the cluster after the measured part of a run, and reads the keys through a
// client. It ends all faults, but starts stopped nodes only if a key is unreadable without them.
// SOURCE: tools/manual/simulator/data_loss.md, "The final read". Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_EVIDENCE_FINAL_READ_H_
#define GOSSAMER_SIM_CHECK_EVIDENCE_FINAL_READ_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/check/app/data/write_recorder.h"
#include "sim/check/data/guarantees.h"
#include "sim/check/evidence/run_logger.h"
#include "sim/clients/key_reader.h"
#include "sim/clients/readings.h"
#include "sim/model/common/client_side.h"
#include "sim/model/common/examiner.h"
#include "sim/model/timeline/timeline.h"

namespace gossamer::sim {

class FinalRead {
 public:
  // The references and pointers outlive it. REQUIRES: the clients have stopped.
  FinalRead(const Scenario& scenario, const judge::Guarantees& guarantees, const ClientSide& side,
            Timeline* timeline, RunLogger* logger, RunUntil run_until);

  // Also gives the replicas time to get in sync. To be called once, and first. `application` may
  // be null.
  Readings ReadKeys(app::WriteRecorder* application);
  bool complete() const { return readings_.healed.size() == keys_.size(); }
  // Adds a read of each key of the mixed clients to their history. Returns how many no node serves.
  size_t ReadMixedKeys();
  // Asks some nodes for their slot maps.
  InvariantVerdict CompareMaps();
  judge::Progress ExpectedProgress() const;
  // Polls at growing intervals. Returns whether `done` came true within the limit.
  bool Await(Duration limit, absl::FunctionRef<bool()> done);
  // Returns by slot which node to read from.
  std::vector<uint32_t> Owners() const;
  // Returns how long a healed cluster may take to recover.
  Duration RecoveryLimit() const;
  bool aborted() const { return aborted_; }

 private:
  Instant now() const { return side_.streams->scheduler().now(); }
  Duration ReplyLimit() const;
  void AwaitReplies(const KeyReader& reader);
  // Reads the keys that *readings lacks from their owners. Returns whether it has all of them.
  bool ReadFromOwners(KeyReadings* readings);
  // Reads the unreadable keys from the replicas and former owners.
  void ReadFromOthers();
  // Reads until at least so many keys have been served and `read_more` is done, and starts the
  // stopped nodes if needed.
  void ReadPatiently(size_t wanted, absl::FunctionRef<bool()> read_more);
  // Replaces all readings, which the healing may have made obsolete.
  void ReadAgain();
  void AwaitReplicas();

  const Scenario& scenario_;
  const judge::Guarantees& guarantees_;
  const ClientSide& side_;
  Timeline& timeline_;
  RunLogger& logger_;
  const RunUntil run_until_;
  std::map<uint32_t, uint32_t>
      keys_;  // those that were written, with the node that last ran a write
  Readings readings_;
  bool aborted_ = false;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_EVIDENCE_FINAL_READ_H_
