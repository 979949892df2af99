#include "core/node/persistence/lost_writes.h"

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>

#include "core/base/strings.h"
#include "core/commands/util/command_stream.h"

namespace gossamer::server {
namespace {

constexpr int64_t kMostBytes = int64_t{32} << 20;
constexpr std::string_view kSelectHead = "*2\r\n$6\r\nSELECT\r\n";

bool ChangesData(std::span<const std::string_view> words) {
  if (IsWord(words[0], "cluster")) return words.size() > 1 && IsWord(words[1], "flushslot");
  for (const char* name : {"ping", "replconf", "publish", "spublish", "select", "multi", "exec"}) {
    if (IsWord(words[0], name)) return false;
  }
  return true;
}

// Returns the last SELECT before `fork`, or an empty string.
std::string SelectBefore(const ReplicationLog& log, int64_t fork) {
  const int64_t begin = std::max(log.begin(), fork - kMostBytes);
  const std::string bytes = log.Copy(begin, static_cast<size_t>(fork - begin));
  const size_t at = bytes.rfind(kSelectHead);
  if (at == std::string::npos) return "";
  // The backlog begins anywhere, and a value may look like a command. Only from a real one do whole
  // commands lead to the fork.
  std::string select;
  size_t whole_bytes = 0;
  const absl::Status read =
      CommandStream().Feed(std::string_view(bytes).substr(at),
                           [&](std::span<const std::string_view> words, std::string_view taken) {
                             if (words.empty()) return absl::OkStatus();
                             if (select.empty()) select = taken;
                             if (taken.starts_with('*')) whole_bytes += taken.size();
                             return absl::OkStatus();
                           });
  return read.ok() && at + whole_bytes == bytes.size() ? select : "";
}

}  // namespace

std::optional<std::string> WritesAfter(const ReplicationLog& log, int64_t fork,
                                       uint32_t databases) {
  if (fork >= log.last_write_end()) return "";
  if (fork < log.begin() || log.end() - fork > kMostBytes) return std::nullopt;
  // It is written before the next write, if there is one.
  std::string select =
      databases == 1 ? std::string(kSelectHead) + "$1\r\n0\r\n" : SelectBefore(log, fork);
  std::string writes;
  int64_t offset = fork;
  bool selected = false;
  bool changes = false;
  const absl::Status read = CommandStream().Feed(
      log.Copy(fork, SIZE_MAX),
      [&](std::span<const std::string_view> words, std::string_view taken) {
        offset += std::ssize(taken);
        // The successor expires and evicts keys by itself, and clients may have set them again.
        if (words.empty() || log.IsAutomatic(offset)) return absl::OkStatus();
        if (IsWord(words[0], "select")) select = taken;
        const bool is_write = ChangesData(words);
        if (!is_write && !IsWord(words[0], "multi") && !IsWord(words[0], "exec"))
          return absl::OkStatus();
        selected = selected || !select.empty();
        if (is_write && !selected) return absl::NotFoundError("the database is not known");
        writes.append(std::exchange(select, {})).append(taken);
        changes = changes || is_write;
        return absl::OkStatus();
      });
  if (!read.ok()) return std::nullopt;
  return changes ? writes : "";
}

}  // namespace gossamer::server
