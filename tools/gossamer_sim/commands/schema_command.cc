// `schema` prints the JSON Schema of a file format.
#include <cstdio>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/words.h"
#include "nlohmann/json.hpp"
#include "sim/report/json/event_schema.h"
#include "sim/report/json/report_schema.h"
#include "sim/scenario/generate/json_schema.h"
#include "sim/sweep/sweep_line.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/real_cluster/comparison.h"

namespace gossamer::tool {
namespace {

struct SchemaArguments : CommonArguments {
  std::string what;
};

constexpr std::pair<std::string_view, nlohmann::ordered_json (*)()> kSchemas[] = {
    {"scenario", sim::ScenarioSchema},
    {"report", sim::ReportSchema},
    {"events", sim::EventSchema},
    {"real", real::ComparisonSchema},
    {"sweep", SweepSchema}};

std::vector<std::string_view> SchemaWords() {
  std::vector<std::string_view> words;
  for (const auto& [word, schema] : kSchemas) words.push_back(word);
  return words;
}

ExitCode RunSchema(const SchemaArguments& arguments) {
  std::puts(kSchemas[OneOf("schema", arguments.what, SchemaWords())].second().dump(2).c_str());
  return ExitCode::kPass;
}

}  // namespace

Command SchemaCommand() {
  Command command("schema", "Print the JSON Schema of a file format", R"(
  gossamer-sim schema scenario > scenario.schema.json
)");
  SchemaArguments* const a = command.Calls(RunSchema);
  command.Add("WHAT", Joined(SchemaWords()), &a->what).Words(SchemaWords()).Required();
  return command;
}

}  // namespace gossamer::tool
