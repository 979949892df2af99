// Survey: aggregates over the peer table that several rules need, recomputed once per change.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_SURVEY_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_SURVEY_H_

#include "core/cluster/state/state.h"

namespace gossamer {

const Survey& CurrentSurvey(Turn& t);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_SURVEY_H_
