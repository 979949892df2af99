#include "core/config/directives.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "absl/status/statusor.h"
#include "core/base/quoted_words.h"
#include "core/config/data_directives.h"
#include "core/config/directive_rows.h"
#include "core/config/inactive_directives.h"
#include "core/config/server_directives.h"
#include "core/config/tls_directives.h"

namespace gossamer::server {
namespace {

constexpr DirectiveAlias kAliases[] = {
    {"aof_rewrite_cpulist", "aof-rewrite-cpulist"},
    {"bgsave_cpulist", "bgsave-cpulist"},
    {"bio_cpulist", "bio-cpulist"},
    {"cluster-slave-no-failover", "cluster-replica-no-failover"},
    {"cluster-slave-validity-factor", "cluster-replica-validity-factor"},
    {"commandlog-execution-slower-than", "slowlog-log-slower-than"},
    {"commandlog-slow-execution-max-len", "slowlog-max-len"},
    {"hash-max-ziplist-entries", "hash-max-listpack-entries"},
    {"hash-max-ziplist-value", "hash-max-listpack-value"},
    {"list-max-ziplist-size", "list-max-listpack-size"},
    {"lua-enable-deprecated-api", "lua-enable-insecure-api"},
    {"lua-time-limit", "busy-reply-threshold"},
    {"masterauth", "primaryauth"},
    {"masteruser", "primaryuser"},
    {"min-slaves-max-lag", "min-replicas-max-lag"},
    {"min-slaves-to-write", "min-replicas-to-write"},
    {"repl-ping-slave-period", "repl-ping-replica-period"},
    {"server_cpulist", "server-cpulist"},
    {"slave-announce-ip", "replica-announce-ip"},
    {"slave-announce-port", "replica-announce-port"},
    {"slave-announced", "replica-announced"},
    {"slave-ignore-maxmemory", "replica-ignore-maxmemory"},
    {"slave-lazy-flush", "replica-lazy-flush"},
    {"slave-priority", "replica-priority"},
    {"slave-read-only", "replica-read-only"},
    {"slave-serve-stale-data", "replica-serve-stale-data"},
    {"slaveof", "replicaof"},
    {"zset-max-ziplist-entries", "zset-max-listpack-entries"},
    {"zset-max-ziplist-value", "zset-max-listpack-value"},
};

absl::StatusOr<int64_t> ReadBytes(const Directive& directive, const std::string& text) {
  uint64_t bytes = 0;
  const bool is_memory = ReadMemory(text, &bytes);
  if (directive.min < 0 && (is_memory || text.starts_with('-'))) {
    return ReadInteger(is_memory ? std::to_string(bytes) : text, directive.min, directive.max);
  }
  if (is_memory && bytes >= static_cast<uint64_t>(directive.min) &&
      bytes <= static_cast<uint64_t>(directive.max)) {
    return static_cast<int64_t>(bytes);
  }
  const std::string least =
      directive.min > 1 ? " of at least " + std::to_string(directive.min) + " bytes" : "";
  return absl::InvalidArgumentError("argument must be a memory value" + least);
}

// REQUIRES: the directive's type is not kText.
absl::StatusOr<int64_t> ReadNumber(const Directive& directive, const std::string& text) {
  switch (directive.type) {
    case Directive::Type::kInteger:
      return ReadInteger(text, directive.min, directive.max);
    case Directive::Type::kMemory:
      return ReadBytes(directive, text);
    case Directive::Type::kChoice:
      return ReadChoice(text, directive.choices);
    default:
      if (Lower(text) == "yes" || Lower(text) == "no") return Lower(text) == "yes" ? 1 : 0;
      return absl::InvalidArgumentError("argument must be 'yes' or 'no'");
  }
}

std::string NumberText(const Directive& directive, int64_t number) {
  switch (directive.type) {
    case Directive::Type::kInteger:
      return std::to_string(number);
    case Directive::Type::kMemory:
      return directive.min < 0 ? std::to_string(number)
                               : std::to_string(static_cast<uint64_t>(number));
    case Directive::Type::kChoice:
      return std::string(directive.choices[static_cast<size_t>(number)]);
    default:
      return number != 0 ? "yes" : "no";
  }
}

}  // namespace

absl::Status Directive::Apply(Words words, ServerConfig* config) const {
  // CONFIG SET, and often a container's argument list, gives several arguments as one.
  if (Words split; most_words > 1 && most_words != SIZE_MAX && words.size() == 1 &&
                   SplitQuotedWords(words[0], &split) && !split.empty()) {
    words = std::move(split);
  }
  if (words.size() < least_words || words.size() > most_words) {
    return absl::InvalidArgumentError("'" + std::string(name) +
                                      "' has a wrong number of arguments");
  }
  if (set != nullptr) return set(words, config);
  std::string text = Joined(words, " ");
  if (type != Type::kText) {
    const absl::StatusOr<int64_t> number = ReadNumber(*this, text);
    if (!number.ok()) return number.status();
    if (store != nullptr) store(*number, config);
    text = NumberText(*this, *number);
  }
  if (support == Support::kRefused && text != fallback) {
    return absl::UnimplementedError("'" + std::string(name) + "' is not implemented. " +
                                    std::string(reason));
  }
  config->inactive.erase(std::string(name));
  if (support != Support::kObeyed && text != fallback) config->inactive.emplace(name, text);
  return absl::OkStatus();
}

std::string Directive::Text(const ServerConfig& config) const {
  if (get != nullptr) return get(config);
  if (load != nullptr) return NumberText(*this, load(config));
  const auto given = config.inactive.find(name);
  return given == config.inactive.end() ? std::string(fallback) : given->second;
}

const std::vector<Directive>& Directives() {
  static const std::vector<Directive> kAll = [] {
    std::vector<Directive> all;
    for (const auto part : {ServerDirectives(), DataDirectives(), TlsDirectives(),
                            InactiveDirectives(), InactiveRedisDirectives()}) {
      all.insert(all.end(), part.begin(), part.end());
    }
    std::ranges::sort(all, {}, &Directive::name);
    return all;
  }();
  return kAll;
}

const Directive* FindDirective(std::string_view name) {
  const auto found = std::ranges::lower_bound(Directives(), name, {}, &Directive::name);
  return found != Directives().end() && found->name == name ? &*found : nullptr;
}

std::span<const DirectiveAlias> DirectiveAliases() { return kAliases; }

bool ReadMemory(const std::string& text, uint64_t* bytes) {
  struct Unit {
    std::string_view name;
    uint64_t bytes;
  };
  constexpr Unit kUnits[] = {{"", 1},
                             {"b", 1},
                             {"k", 1000},
                             {"kb", uint64_t{1} << 10},
                             {"m", 1000 * 1000},
                             {"mb", uint64_t{1} << 20},
                             {"g", 1000 * 1000 * 1000},
                             {"gb", uint64_t{1} << 30}};
  const char* end = text.data() + text.size();
  uint64_t number = 0;
  const auto got = std::from_chars(text.data(), end, number);
  if (got.ec != std::errc()) return false;
  const std::string unit = Lower(std::string_view(got.ptr, static_cast<size_t>(end - got.ptr)));
  for (const Unit& known : kUnits) {
    if (known.name != unit) continue;
    if (number > UINT64_MAX / known.bytes) return false;
    *bytes = number * known.bytes;
    return true;
  }
  return false;
}

}  // namespace gossamer::server
