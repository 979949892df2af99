// A Pod is the life cycle of one server: when it starts and with which files, how it is healed, and
// when it may stop. README.md has the diagram.
//
// A host repeats rounds: Begin(), then observe what wanted() needs unless observes() is false, then
// Decide() and carry out the action. It may end at any point; a new Pod goes on from the volume.
// Thread safety: none. Errors: none; the next round shows what an action has not achieved.
#ifndef GOSSAMER_CORE_RECONCILE_POD_H_
#define GOSSAMER_CORE_RECONCILE_POD_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/reconcile/passwords.h"
#include "core/reconcile/reconcile.h"
#include "core/reconcile/volume.h"

namespace gossamer::reconcile {

// What the server's container waits for.
enum class PodRequest : uint8_t { kNone, kStart, kStop };

struct PodOptions {
  Duration failover_timeout;  // for how long a server that must not serve yet waits to be replaced
  Duration handover_timeout;  // for how long a terminating primary looks for a successor
  std::vector<std::string> known_passwords = {};  // see PasswordChange
};

// A host carries out the fields in this order.
struct PodAction {
  std::string why_not_ready;  // empty if the pod is ready
  bool is_unresponsive = false;
  std::vector<FileChange> changes = {};
  Step step = {};
  std::optional<Instant> deadline = {};      // of the step's commands
  PodRequest granted = PodRequest::kNone;    // the container may go on
  std::vector<std::string> directives = {};  // with which it starts
  Duration pause = {};                       // until the next round or another request
};

class Pod {
 public:
  enum class Phase : uint8_t {
    kServing,      // the server runs, or has ended unasked
    kWaiting,      // it may start when its files can do no harm
    kLoading,      // it has been started, and has not loaded its files yet
    kHandingOver,  // it is to stop, and gives its slots to a replica
    kLingering,    // it redirects its clients
    kStopped,      // it may end
  };
  using ReadVolume = std::function<Volume(const ServerSetup&)>;

  // `wanted` names the pod and its peers. `read_volume` is called only when the files matter.
  Pod(Wanted wanted, PodOptions options, ReadVolume read_volume);

  // These may be called between rounds. After an error the members are unchanged.
  absl::Status SetMembers(std::string_view text) { return ParseMembers(text, &wanted_); }
  void SetShards(std::vector<Shard> shards) { wanted_.shards = std::move(shards); }
  void SetPasswords(const std::vector<std::string>& wanted) { passwords_.Want(wanted); }
  // `setup` is that of the pending start, or else of the last one.
  void SetServer(ServerSetup setup) { setup_ = std::move(setup); }
  // To be called once the pod's host name has been seen to lead to its server.
  void ConfirmName() { name_is_current_ = true; }

  // A request to stop takes precedence, so a host passes kStart only without one.
  void Begin(PodRequest request, Instant now);
  bool observes() const { return observes_; }
  const Wanted& wanted() const { return wanted_; }
  const Memory& memory() const { return memory_; }
  PodAction Decide(const Observation& observed, Instant now);

  Phase phase() const { return phase_; }
  bool name_is_current() const { return name_is_current_; }
  const std::vector<std::string>& known_passwords() const { return passwords_.known(); }

 private:
  // Nothing tells why a server has exited before it had loaded its files, so the pod tries it out.
  enum class Suspicion : uint8_t {
    kNone,
    kFiles,     // they are set aside if another pod serves the shard
    kSetAside,  // the server is started without them
    kRefuted,   // that has failed too, so they return
    kOther,     // they stay for the next few starts
  };

  // Why a server waits to be replaced before it starts.
  enum class Obstacle : uint8_t {
    kNone,
    kLostIdentity,     // it could neither serve nor follow
    kUnloadableFiles,  // it is a primary, and keeps exiting while it loads them
    kEmptyLog,         // it is a primary whose append-only file may have lost its commands
    kUnrecordedCrash,  // as kCrash, before the marker is written
    kCrash,            // it is a primary with at most an old snapshot
  };

  void Enter(Phase phase);
  void BeginStart(Instant now);
  Step AwaitReplacement(const Survey& survey) const;
  PodAction DecideStart(const Observation& observed);
  void GrantStart(const Volume& volume, bool sets_aside, PodAction* action);
  PodAction DecideService(const Observation& observed);
  PodAction DecideStop(const Observation& observed, Instant now);
  void TrackCrash(const Node& self, PodAction* action);
  std::optional<Step> RestartWithoutStrayData(const Survey& survey);

  Wanted wanted_;
  const PodOptions options_;
  const ReadVolume read_volume_;
  PasswordChange passwords_;
  ServerSetup setup_;
  Memory memory_;
  Phase phase_ = Phase::kServing;
  Instant deadline_;  // of kWaiting, or of the handover
  bool observes_ = true;
  bool name_is_current_ = false;
  bool was_ready_ = false;
  bool may_have_crash_marker_ = true;
  Suspicion suspicion_ = Suspicion::kNone;
  int64_t failed_starts_ = 0;  // in a row
  Obstacle obstacle_ = Obstacle::kNone;
};

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_CORE_RECONCILE_POD_H_
