// Survey: what several rules ask of the whole peer table, found once for each change of it.
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_SURVEY_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_SURVEY_H_

#include "core/cluster/state/state.h"

namespace gossamer {

const Survey& CurrentSurvey(Turn& t);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_SURVEY_H_
