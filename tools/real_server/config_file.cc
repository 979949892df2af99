#include "tools/real_server/config_file.h"

#include <glob.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/config_options.h"
#include "core/config/server_config.h"
#include "sim/scenario/load/load_directives.h"
#include "sim/scenario/types/file_text.h"
#include "tools/real_server/directives.h"

namespace gossamer::real {
namespace {

constexpr size_t kMostConfigBytes = size_t{1} << 20;
constexpr int kMostConfigFiles = 100;

std::vector<std::string> PathsMatching(const std::string& pattern) {
  glob_t found = {};
  glob(pattern.c_str(), GLOB_NOMAGIC, nullptr, &found);
  std::vector<std::string> paths(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  globfree(&found);
  return paths;
}

class ConfigReader {
 public:
  explicit ConfigReader(ConfigFile* config) : config_(*config) {}

  absl::Status Add(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    std::string bytes(bytes_left_ + 1, '\0');
    bytes.resize(static_cast<size_t>(file.read(bytes.data(), std::ssize(bytes)).gcount()));
    if (!file.is_open() || file.bad())
      return absl::InvalidArgumentError("cannot read " + path + ": " + std::strerror(errno));
    if (bytes.size() > bytes_left_ || ++files_ > kMostConfigFiles) {
      return absl::InvalidArgumentError(path +
                                        ": the configuration is too large, or includes itself; "
                                        "expected at most 1 MiB in 100 files");
    }
    bytes_left_ -= bytes.size();
    absl::StatusOr<std::vector<ConfigLine>> lines =
        ParseConfigLines(std::exchange(bytes, {}), path);
    if (!lines.ok()) return lines.status();
    for (ConfigLine& line : *lines) {
      if (absl::Status added = Add(std::move(line)); !added.ok()) return added;
    }
    return absl::OkStatus();
  }

 private:
  absl::Status Add(ConfigLine line) {
    const std::string& name = line[0];
    // The lines of an ACL file are directives too.
    if ((name == "include" || name == "aclfile") && line.size() == 2) {
      if (line[1].empty()) return absl::OkStatus();
      for (const std::string& path : PathsMatching(line[1])) {
        if (absl::Status added = Add(path); !added.ok()) return added;
      }
    } else if (!IsSetBySimulator(name)) {
      config_.lines.push_back(std::move(line));
    } else if (std::ranges::count(config_.ignored, name) == 0) {
      config_.ignored.push_back(name);
    }
    return absl::OkStatus();
  }

  ConfigFile& config_;
  size_t bytes_left_ = kMostConfigBytes;
  int files_ = 0;
};

// A workload implies values for some directives, which count only if it has chosen them.
void ApplyToWorkload(const std::string& name, const std::string& value, bool overrides,
                     sim::WorkloadSpec* workload) {
  if (overrides) workload->server.erase(name);
  const auto implied = DirectivesOf(*workload);
  std::string usual;
  server::DirectiveText(name, server::ServerConfig(), &usual);
  const bool chosen = name.starts_with("min-replicas-")
                          ? workload->min_replicas_to_write > 0
                          : workload->persistence != sim::WorkloadSpec().persistence;
  if (implied.contains(name) ? overrides || !chosen : value != usual)
    workload->server.emplace(name, value);
}

}  // namespace

absl::StatusOr<std::vector<ConfigLine>> ParseConfigLines(std::string_view bytes,
                                                         const std::string& path) {
  const std::string text = sim::TextOfFile(bytes);
  std::vector<ConfigLine> lines;
  size_t number = 0;
  for (const absl::string_view raw : absl::StrSplit(text, '\n')) {
    ++number;
    const std::string trimmed(absl::StripAsciiWhitespace(raw));
    if (trimmed.starts_with('#')) continue;
    ConfigLine line;
    if (!SplitQuotedWords(trimmed, &line)) {
      return absl::InvalidArgumentError(absl::StrCat(
          path, ":", number, ": unbalanced quotes; expected a closing quote and a space"));
    }
    if (line.empty()) continue;
    line[0] = Lower(line[0]);
    lines.push_back(std::move(line));
  }
  return lines;
}

std::string TextOf(ConfigLine line) {
  std::error_code ignored;
  if (line[0] == "loadmodule" && line.size() > 1)
    line[1] = std::filesystem::absolute(line[1], ignored).lexically_normal();
  const bool plain = std::ranges::all_of(line[0], [](char c) { return c > '\'' && c <= '~'; });
  std::string text = plain ? line[0] : QuoteWord(line[0]);
  for (size_t i = 1; i < line.size(); ++i) text += " " + QuoteWord(line[i]);
  return text + "\n";
}

absl::StatusOr<ConfigFile> ConfigFile::Read(const std::string& path) {
  ConfigFile config;
  config.path = path;
  if (absl::Status read = ConfigReader(&config).Add(path); !read.ok()) return read;
  return config;
}

bool ConfigFile::Sets(std::string_view name) const {
  return std::ranges::any_of(
      lines, [name](const ConfigLine& line) { return server::CanonicalName(line[0]) == name; });
}

std::string ConfigFile::Text() const { return JoinedOf(lines, TextOf, ""); }

void ConfigFile::ApplyTo(bool overrides, sim::Scenario* scenario) const {
  server::ServerConfig parsed;
  std::set<std::string> understood;
  for (const ConfigLine& line : lines) {
    const std::string name(server::CanonicalName(line[0]));
    if (overrides) scenario->config.erase(name);
    if (overrides && scenario->workload) scenario->workload->server.erase(name);
    // Credentials stay out of findings.
    if (name == "primaryauth" || name == "primaryuser") continue;
    if (server::ApplyDirective(line, &parsed).ok()) understood.insert(name);
  }
  for (const std::string& name : understood) {
    std::string value;
    server::DirectiveText(name, parsed, &value);
    if (FindOption(name) != nullptr) {
      scenario->config.emplace(name, value);
    } else if (scenario->workload && sim::IsSimulatedDirective(name)) {
      ApplyToWorkload(name, value, overrides, &*scenario->workload);
    }
  }
}

}  // namespace gossamer::real
