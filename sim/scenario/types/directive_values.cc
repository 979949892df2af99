#include "sim/scenario/types/directive_values.h"

#include <string_view>
#include <vector>

#include "core/base/strings.h"
#include "core/config/server_config.h"

namespace gossamer::sim {

absl::Status SetScenarioDirective(const std::string& name, const std::string& value,
                                  server::ServerConfig* config) {
  if (name != "user") return server::SetDirective(name, value, config);
  std::vector<std::string> line = {name};
  for (const std::string_view argument : SplitWords(value)) line.emplace_back(argument);
  return server::ApplyDirective(line, config);
}

}  // namespace gossamer::sim
