// The vars line of nodes.conf. Valkey and Redis skip the variables that they do not know.
//
// SOURCE: core/bus/WIRE.md 9. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_CLUSTER_TEXT_NODES_CONF_VARS_H_
#define GOSSAMER_CORE_CLUSTER_TEXT_NODES_CONF_VARS_H_

#include <optional>
#include <span>
#include <string>

#include "core/cluster/text/nodes_conf.h"

namespace gossamer {

struct BadVar {
  std::string name;
  std::string value;
  std::string expected;
};

// Appends the line without its end.
void AppendVars(const NodesConf& conf, std::string* out);
// Reads pairs of name and value, and returns the first invalid one. Unknown names are skipped.
std::optional<BadVar> ReadVars(std::span<const std::string> fields, NodesConf* conf);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_TEXT_NODES_CONF_VARS_H_
