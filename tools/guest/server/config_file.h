// A ConfigFile is the user's valkey.conf, read only as far as the simulator has to understand it.
// Whether a directive exists is for the server to say. Thread safety: a value.
#ifndef GOSSAMER_TOOLS_GUEST_SERVER_CONFIG_FILE_H_
#define GOSSAMER_TOOLS_GUEST_SERVER_CONFIG_FILE_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::real {

// The name of a directive in lower case, and its arguments.
using ConfigLine = std::vector<std::string>;

// An error names `path` and the line.
absl::StatusOr<std::vector<ConfigLine>> ParseConfigLines(std::string_view bytes,
                                                         const std::string& path);
// Returns it as a line of a file that may be anywhere: the path of a module is made absolute.
std::string TextOf(ConfigLine line);

struct ConfigFile {
  // Also reads the files that it includes and its ACL file, at most 1 MiB in all. As for a server,
  // their paths are relative to `dir`, or to the working directory if that does not exist.
  static absl::StatusOr<ConfigFile> Read(const std::string& path);

  bool Sets(std::string_view name) const;
  std::string Text() const;
  // See sim::GuestPrograms::ApplyConfig.
  void ApplyTo(bool overrides, sim::Scenario* scenario) const;

  std::string path;  // empty: there is none
  std::vector<ConfigLine> lines;
  std::vector<std::string> ignored;  // the directives that the simulator sets instead
  std::optional<std::string> acl;    // the text of its ACL file
};

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_GUEST_SERVER_CONFIG_FILE_H_
