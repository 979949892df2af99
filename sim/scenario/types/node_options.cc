#include "sim/scenario/types/node_options.h"

#include "core/base/check.h"
#include "core/cluster/settings/config_options.h"

namespace gossamer::sim {

ClusterOptions OptionsOf(const std::map<std::string, std::string>& config) {
  ClusterOptions options;
  for (const auto& [name, text] : config) {
    // Only a binary knows the others.
    GOSSAMER_CHECK(FindOption(name) == nullptr || ApplyOption(name, text, &options).ok());
  }
  return options;
}

}  // namespace gossamer::sim
