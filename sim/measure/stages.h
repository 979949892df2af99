// The stages are the four stretches into which a failover falls, for bars and distributions.
//
// - detect: from the injection to the first FAIL anywhere on the victim.
// - agree: from the first FAIL until 100 % of the observers know it.
// - elect: from the first FAIL until the new owner covers the slots.
// - spread: from then until they are covered in the view of 100 %.
//
// agree and elect begin together and overlap: a replica does not wait for everybody to know. The
// stages explain an outage, so they have one sample per victim primary, and samples of replicas
// only if no primary was hit. elect and spread need a survivor in the shard. failover_timeline.h
// explains the terms. Thread safety: constants and values.
#ifndef GOSSAMER_SIM_MEASURE_STAGES_H_
#define GOSSAMER_SIM_MEASURE_STAGES_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "sim/measure/failover_timeline.h"

namespace gossamer::sim {

enum class Stage : uint8_t { kDetect, kAgree, kElect, kSpread };
inline constexpr std::array<Stage, 4> kStages = {Stage::kDetect, Stage::kAgree, Stage::kElect,
                                                 Stage::kSpread};
std::string_view StageName(Stage stage);
// Returns "injection to first FAIL".
std::string_view StageAbout(Stage stage);

// Both ends count from the injection.
struct StageSpan {
  Duration begin;
  Duration end;
};
// Returns null when the victim does not count for the stage or did not reach its end.
std::optional<StageSpan> SpanOf(Stage stage, const IncidentTimes& incident, const VictimTimes& v);

// StageSamples hold samples over victims, each column rising by itself.
struct StageSamples {
  std::vector<Duration> begins;
  std::vector<Duration> ends;
  std::vector<Duration> lengths;
  size_t expected = 0;  // victims that count

  void Add(Stage stage, const IncidentTimes& incident);
  void Add(const StageSamples& other);
  // Sorts the columns. It is called once, after the last Add.
  void Sort();
};
// Returns the samples over all incidents of a run.
StageSamples SamplesOf(Stage stage, std::span<const IncidentTimes> incidents);
// Returns the sorted times until the first FAIL of the replicas that the stages leave out.
std::vector<Duration> ReplicaDetectionTimes(std::span<const IncidentTimes> incidents);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_STAGES_H_
