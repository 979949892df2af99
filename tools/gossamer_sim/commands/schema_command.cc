#include <cstdio>
#include <map>
#include <string_view>

#include "nlohmann/json.hpp"
#include "sim/report/json/event_schema.h"
#include "sim/report/json/report_schema.h"
#include "sim/scenario/generate/json_schema.h"
#include "sim/sweep/sweep_line.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/real_cluster/comparison.h"

namespace gossamer::tool {

ExitCode SchemaCommand(const Arguments& arguments) {
  using Schema = nlohmann::ordered_json (*)();
  static const std::map<std::string_view, Schema> kSchemas = {{"scenario", sim::ScenarioSchema},
                                                              {"report", sim::ReportSchema},
                                                              {"events", sim::EventSchema},
                                                              {"real", real::ComparisonSchema},
                                                              {"sweep", SweepSchema}};
  std::puts(kSchemas.at(arguments.files.front())().dump(2).c_str());
  return ExitCode::kPass;
}

}  // namespace gossamer::tool
