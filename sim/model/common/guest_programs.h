// GuestPrograms are real server programs that the nodes of a run execute in place of the model.
// tools/guest/cluster implements this. Thread safety: constant, so runs share them.
#ifndef GOSSAMER_SIM_MODEL_COMMON_GUEST_PROGRAMS_H_
#define GOSSAMER_SIM_MODEL_COMMON_GUEST_PROGRAMS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class Guests;
struct GuestWorld;

class GuestPrograms {
 public:
  // A part of a scenario that these programs cannot run.
  struct Unsupported {
    SourcePlace place;
    std::string message;
    std::string help;
  };

  virtual ~GuestPrograms() = default;

  // Returns the argument of --binary that selects them.
  virtual std::string Argument() const = 0;
  // Returns the path of the user's configuration file, or an empty string.
  virtual std::string ConfigPath() const = 0;
  // Returns "valkey-server 9.1.2 (sha256 0123456789ab)", or a list of such texts, and the hash of
  // that file.
  virtual std::string Text() const = 0;
  // Returns the rule set that comes nearest to the first program.
  virtual std::string NearestRules() const = 0;
  virtual std::string_view NameOfCall(uint32_t number) const = 0;

  // Says whether all of them have this command or subcommand, given in lower case.
  virtual bool HaveCommand(std::string_view name) const = 0;
  // Starts each program to ask for its settings. Returns, by name, the values that all of them
  // accept and that a fuzzer may draw. Adds each command at which one crashes or hangs to
  // `crashes`.
  virtual std::map<std::string, std::vector<std::string>> DiscoverSettings(
      std::vector<std::string>* crashes) const = 0;

  // Copies those settings of the configuration file that the checkers depend on. With `overrides`,
  // the file takes precedence over the scenario.
  virtual void ApplyConfig(bool overrides, Scenario* scenario) const = 0;
  // Returns what it has removed or reset.
  virtual std::vector<Unsupported> RemoveUnsupported(Scenario* scenario) const = 0;
  // Returns the RULES of the entries RULES=PROGRAM that no node of the scenario runs.
  virtual std::vector<std::string> UnusedRules(const Scenario& scenario) const = 0;
  // Returns the lines of --diff that have code in the program, as "src/cluster.c:12". A source
  // file that its debug information lacks has the one line 0.
  virtual std::vector<std::string> ChangedLines() const = 0;
  // Returns the nodes of one run. REQUIRES: its scenario has nothing unsupported.
  virtual std::unique_ptr<Guests> NewGuests(const GuestWorld& world) const = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_COMMON_GUEST_PROGRAMS_H_
