// These are the keys of the section `app`: a part of the schema table, which alone reads them.
//
// SOURCE: tools/manual/simulator/applications.md. Thread safety: constants.
#ifndef GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_APP_H_
#define GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_APP_H_

#include <cstdint>

#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim {

inline constexpr KeyInfo kAppKeys[] = {
    {.key = "copies",
     .type = ValueType::kInteger,
     .about = "processes that run the command; each finds its number, from 0, in APP_COPY",
     .default_text = "1",
     .min = 1,
     .max = 64},
    {.key = "beside",
     .type = ValueType::kSection,
     .about = "the copies share the links of these nodes, chosen by their roles at the start; "
              "without it they reach every machine",
     .child = Section::kTarget},
    {.key = "names",
     .type = ValueType::kNames,
     .about = "host names that resolve to the running nodes, as `valkey` does"},
    {.key = "grace",
     .type = ValueType::kDuration,
     .about = "how long every slot must have been served at the end, before an application that "
              "is not back has failed",
     .default_text = "10s",
     .min = 1'000'000,
     .max = int64_t{86'400} * 1'000'000},
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_APP_H_
