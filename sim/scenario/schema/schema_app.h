// These are the keys of the section `app`: a part of the schema table, which alone reads them.
//
// SOURCE: tools/manual/simulator/applications.md. Thread safety: constants.
#ifndef GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_APP_H_
#define GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_APP_H_

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim {

// In the order of AppSpec::Restart.
inline std::vector<std::string_view> AppRestartWords() { return {"no", "on-failure", "always"}; }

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
    {.key = "stop_timeout",
     .type = ValueType::kDuration,
     .about = "time from SIGTERM, at the end of the run, until a copy is killed; 0s: no SIGTERM",
     .default_text = "10s",
     .max = int64_t{3600} * 1'000'000},
    {.key = "check_exit",
     .type = ValueType::kBoolean,
     .about = "a copy fails if it crashes after SIGTERM, or exits with another code than 0 or 143",
     .default_text = "false"},
    {.key = "restart",
     .type = ValueType::kWord,
     .about = "when a supervisor starts a copy again",
     .default_text = "no",
     .words = AppRestartWords},
    {.key = "restart_delay",
     .type = ValueType::kDuration,
     .about = "time from an exit to the restart",
     .default_text = "1s",
     .min = 100'000,
     .max = int64_t{3600} * 1'000'000},
    {.key = "dns_delay",
     .type = ValueType::kDuration,
     .about = "time until `valkey` and `names` show that a node has stopped, started or moved",
     .default_text = "0s",
     .max = int64_t{3600} * 1'000'000},
    {.key = "http",
     .type = ValueType::kSection,
     .about = "each copy gets a steady stream of HTTP requests, once it listens",
     .child = Section::kHttp},
};

inline constexpr KeyInfo kHttpKeys[] = {
    {.key = "port",
     .type = ValueType::kInteger,
     .about = "on which the application listens",
     .required = true,
     .min = 1,
     .max = 65'535},
    {.key = "path",
     .type = ValueType::kTexts,
     .about = "the paths, which are used in turn; by default /. Here, in headers and in the body, "
              "`$N` is the number of the request"},
    {.key = "method", .type = ValueType::kText, .about = "of all requests; by default GET"},
    {.key = "headers",
     .type = ValueType::kTexts,
     .about = "further header lines, such as 'Content-Type: application/json'"},
    {.key = "body", .type = ValueType::kText, .about = "of all requests"},
    {.key = "rate",
     .type = ValueType::kInteger,
     .about = "requests per second to each copy, whether or not earlier ones have been answered",
     .default_text = "20",
     .min = 1,
     .max = 1000},
    {.key = "timeout",
     .type = ValueType::kDuration,
     .about = "a request fails if its response is not complete by then",
     .default_text = "5s",
     .min = 1000,
     .max = int64_t{600} * 1'000'000},
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_APP_H_
