// DiscoverSettings() asks real programs for their settings, so that the fuzzer also draws those
// that the simulator has never heard of. Thread safety: any thread.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_SETTINGS_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_SETTINGS_H_

#include <map>
#include <string>
#include <vector>

#include "tools/guest/cluster/binary.h"
#include "tools/guest/server/config_file.h"

namespace gossamer::guest {

// Values other than the default, by directive.
using Settings = std::map<std::string, std::vector<std::string>>;

// Leaves out what `config` sets. A program that does not start has none; its first run says why.
Settings DiscoverSettings(const BinarySet& binaries, const real::ConfigFile& config,
                          std::vector<std::string>* crashes);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_SETTINGS_H_
