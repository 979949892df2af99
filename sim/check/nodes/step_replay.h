// A StepReplay runs a ClientStep on the Specification, from what is known of the keys of its tag,
// and compares the replies.
//
// A client does not know when exactly a command has run, so expiry times are known only within a
// tolerance. A step that depends on the exact time, or on a key that is not known, is not judged,
// and what it writes is unknown until a snapshot shows it. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_STEP_REPLAY_H_
#define GOSSAMER_SIM_CHECK_NODES_STEP_REPLAY_H_

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/nodes/specification.h"
#include "sim/check/nodes/steps.h"
#include "sim/clients/traffic/values.h"

namespace gossamer::sim::traffic {

struct KnownKey {
  static constexpr ValueId kUnknown = UINT32_MAX;

  bool known() const { return value != kUnknown; }
  friend auto operator<=>(const KnownKey&, const KnownKey&) = default;

  ValueId value = kAbsent;
  int64_t tolerance_ms = 0;  // of its expiry times
};
// By KeyKind.
using KnownKeys = std::array<KnownKey, kKeysPerTag>;

void Forget(KeySet which, KnownKeys* keys);

class StepReplay {
 public:
  struct Outcome {
    KnownKeys keys;             // afterwards
    bool judged = false;        // at least one of its replies
    std::string mismatch = {};  // empty if the step is possible
    uint32_t key = 0;           // that the mismatch concerns
  };

  // No expiry time of the tag is known better than `tolerance_ms`.
  explicit StepReplay(int64_t tolerance_ms) : tolerance_ms_(tolerance_ms) {}

  // `hidden` keys are unknown before and after each command.
  Outcome Run(const ClientStep& step, const KnownKeys& before, KeySet hidden);
  // Says whether the key exists until a command changes it.
  bool Persists(const KnownKey& key) const;

 private:
  struct Result {
    resp::Reply reply;
    std::vector<ValueId> values;  // of the command's keys
  };

  // Returns the result of the command at any time of the step, or nothing if there are several.
  std::optional<Result> Predict(const Arguments& command, const std::vector<uint32_t>& keys,
                                const ClientStep& step, const KnownKeys& known);
  Result RunAt(int64_t wall_ms, const Arguments& command, const std::vector<uint32_t>& keys,
               const KnownKeys& known);
  void RunCall(const ClientStep& step, const ClientStep::Call& call, Outcome* outcome);
  // `calls` are DUMP and PEXPIRETIME of one key.
  void RunSnapshot(const ClientStep& step, std::span<const ClientStep::Call> calls,
                   Outcome* outcome);
  int64_t ToleranceOf(const std::vector<uint32_t>& keys, const KnownKeys& known) const;
  bool Expires(ValueId value) const;

  const int64_t tolerance_ms_;
  Values values_;
  Specification specification_;
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_STEP_REPLAY_H_
