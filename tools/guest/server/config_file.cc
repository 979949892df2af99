#include "tools/guest/server/config_file.h"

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
#include "sim/scenario/types/node_settings.h"
#include "tools/guest/server/directives.h"
#include "tools/os/text_decoding.h"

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

// All nodes share the file, so it cannot name one. Reports quote the log in its default format.
bool IsIgnored(const ConfigLine& line) {
  constexpr std::string_view kNames[] = {"cluster-announce-hostname", kHidesUserData, "log-format",
                                         "log-timestamp-format", "watchdog-period"};
  return IsSetBySimulator(line[0]) || std::ranges::count(kNames, line[0]) > 0 ||
         (line[0] == "cluster-preferred-endpoint-type" && IsWord(line.back(), "hostname"));
}

class ConfigReader {
 public:
  explicit ConfigReader(ConfigFile* config) : config_(*config) {}

  absl::Status ReadAll() {
    if (absl::Status added = Add(config_.path); !added.ok() || acl_path_.empty()) return added;
    const absl::StatusOr<std::string> bytes = ContentOf(Resolved(acl_path_));
    if (bytes.ok()) config_.acl = sim::TextOfFile(*bytes);
    return bytes.status();
  }

 private:
  // The directory of a production server may not exist on this machine.
  std::string Resolved(const std::string& path) const {
    std::error_code ignored;
    return std::filesystem::is_directory(directory_, ignored) ? (directory_ / path).string() : path;
  }

  absl::StatusOr<std::string> ContentOf(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    std::string bytes(bytes_left_ + 1, '\0');
    bytes.resize(static_cast<size_t>(file.read(bytes.data(), std::ssize(bytes)).gcount()));
    bytes.shrink_to_fit();
    if (!file.is_open() || file.bad())
      return absl::InvalidArgumentError("cannot read " + path + ": " + std::strerror(errno));
    if (bytes.size() > bytes_left_ || ++files_ > kMostConfigFiles) {
      return absl::InvalidArgumentError(path +
                                        ": the configuration is too large, or includes itself; "
                                        "expected at most 1 MiB in 100 files");
    }
    bytes_left_ -= bytes.size();
    absl::StatusOr<std::string> text = DecodeText(std::move(bytes));
    if (text.ok()) return text;
    return absl::InvalidArgumentError("cannot read " + path + ": " +
                                      std::string(text.status().message()));
  }

  absl::Status Add(const std::string& path) {
    const absl::StatusOr<std::string> bytes = ContentOf(path);
    if (!bytes.ok()) return bytes.status();
    absl::StatusOr<std::vector<ConfigLine>> lines = ParseConfigLines(*bytes, path);
    if (!lines.ok()) return lines.status();
    for (ConfigLine& line : *lines) {
      if (absl::Status added = Add(std::move(line)); !added.ok()) return added;
    }
    return absl::OkStatus();
  }

  absl::Status Add(ConfigLine line) {
    const std::string& name = line[0];
    if (name == "dir") directory_ /= line.back();
    if (name == "loadmodule" && line.size() > 1) line[1] = Resolved(line[1]);
    if (name == "aclfile" && line.size() == 2) {
      acl_path_ = line[1];
    } else if (name == "include" && line.size() == 2) {
      for (const std::string& path : PathsMatching(Resolved(line[1]))) {
        if (absl::Status added = Add(path); !added.ok()) return added;
      }
    } else if (!IsIgnored(line)) {
      config_.lines.push_back(std::move(line));
    } else if (std::ranges::count(config_.ignored, name) == 0) {
      config_.ignored.push_back(name);
    }
    return absl::OkStatus();
  }

  ConfigFile& config_;
  std::filesystem::path directory_;
  std::string acl_path_;
  size_t bytes_left_ = kMostConfigBytes;
  int files_ = 0;
};

// A workload implies values for some directives, which count only if it has chosen them.
void ApplyToWorkload(const std::string& name, const std::string& value, bool overrides,
                     sim::WorkloadSpec* workload) {
  if (overrides) workload->server.erase(name);
  const auto implied = sim::DirectivesOf(*workload);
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
  if (absl::Status read = ConfigReader(&config).ReadAll(); !read.ok()) return read;
  return config;
}

bool ConfigFile::Sets(std::string_view name) const {
  return std::ranges::any_of(
      lines, [name](const ConfigLine& line) { return server::CanonicalName(line[0]) == name; });
}

std::string ConfigFile::Text() const { return JoinedOf(lines, TextOf, "") + acl.value_or(""); }

void ConfigFile::ApplyTo(bool overrides, sim::Scenario* scenario) const {
  server::ServerConfig parsed;
  std::set<std::string> understood;
  for (const ConfigLine& line : lines) {
    const std::string name(server::CanonicalName(line[0]));
    if (overrides) scenario->config.erase(name);
    if (overrides && scenario->workload) scenario->workload->server.erase(name);
    // Credentials stay out of findings, and a module must not be loaded twice.
    if (name == "primaryauth" || name == "primaryuser" || name == "loadmodule") continue;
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
