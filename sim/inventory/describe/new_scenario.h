// WriteNewScenario() writes a first scenario for a cluster from a few wishes.
//
// The text is the scenario language with comments, to be run at once and to be changed by hand.
// SOURCE: tools/manual/simulator/scenarios.md. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_NEW_SCENARIO_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_NEW_SCENARIO_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {

// What happened to a cluster that exists.
struct History {
  struct Step {
    Duration at;       // since the first one
    std::string item;  // of the timeline, without `at` and braces; empty: there is only the remark
    std::string remark;  // one line
  };
  std::string about;
  std::string begin;  // the date of the first step
  std::vector<Step> steps;
  Duration length;         // until the last step has ended
  int64_t promotions = 0;  // so many are expected at least
};

struct NewScenario {
  std::string name;
  // A cluster that exists is given by its nodes.conf or a reply of CLUSTER NODES, and by how errors
  // call it. Without one, the scenario has a cluster of `shards`.
  std::string nodes;
  std::string nodes_file;
  int64_t shards = 3;
  int64_t replicas_per_shard = 1;
  // Names alone are zones of `shards`, or those that nodes announce. With members they say who of a
  // cluster that exists stands where. The zones of such a cluster are never guessed.
  std::vector<ZoneMembers> zones;
  Duration node_timeout = Seconds(15);
  std::string rules;  // empty: the language's default
  // `lose` says what is lost: zone=a, host=10.0.0.7, node=10.0.0.7:6379, shard=3, several after
  // commas, 10% of the nodes, or so many. When it is empty, one primary is.
  std::string lose;
  std::optional<History> history;    // takes the place of `lose`
  std::vector<std::string> options;  // beside the node timeout, each as "name: value"
  // Hosts are written as zones are. Names alone are hosts of `shards`.
  std::vector<ZoneMembers> hosts;
  struct Override {
    std::vector<std::string> nodes;  // addresses or IDs
    std::string rules;               // empty: those of the cluster
    std::map<std::string, std::string> config;
  };
  std::vector<Override> overrides;
  std::optional<DataSpec> data;
  uint64_t write_bytes_per_s = 0;  // per primary
  bool cluster_only = false;       // the scenario has no timeline and no duration
  Duration ping_interval;          // as in `options`; zero: half the node timeout
  int64_t version = 1;             // of the language
};

// Sets the node timeout and the other options from a map like Scenario::config. REQUIRES:
// ApplyOption accepts every entry.
void SetConfig(std::map<std::string, std::string> config, NewScenario* wanted);

struct NewScenarioText {
  std::string text;
  std::string note;  // what was assumed and should be looked at; may be empty
  // For each line of `text`, the option of `gossamer-sim new` or the file that it comes from.
  std::vector<std::string> sources;
  std::string warning = {};  // a weak point of the cluster that a run may miss; may be empty
};

// Returns the source of a line, counted from 1 as in a Diagnostic. Line 0 is the whole text.
const std::string& SourceOfLine(const NewScenarioText& made, int line);

// The loader has not seen the text, so it may still find errors; `sources` says whose they are.
Parsed<NewScenarioText> WriteNewScenario(const NewScenario& wanted);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_NEW_SCENARIO_H_
