#include "sim/scenario/types/releases.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/rules.h"

namespace gossamer::sim {
namespace {

constexpr ReleaseSeries kReleaseSeries[] = {
    {"redis-5.0", "redis-7"},     {"redis-6.0", "redis-7"},     {"redis-6.2", "redis-7"},
    {"redis-7.0", "redis-7"},     {"redis-7.2", "redis-7"},     {"redis-7.4", "redis-8"},
    {"redis-8.0", "redis-8"},     {"redis-8.2", "redis-8"},     {"redis-8.4", "redis-8"},
    {"redis-8.6", "redis-8.6"},   {"redis-8.8", "redis-8.6"},   {"redis-8.10", "redis-8.6"},
    {"redis-8.12", "redis-8.12"}, {"valkey-7.2", "redis-7"},    {"valkey-8.0", "valkey-8.0"},
    {"valkey-8.1", "valkey-8.1"}, {"valkey-9.0", "valkey-9.0"}, {"valkey-9.1", "valkey-9.1"},
    {"valkey-9.2", "valkey-9.2"}};

constexpr std::string_view kProducts[] = {"redis", "valkey", "gossamer"};
// These may stand between product and number, as in INFO and in the output of --version.
constexpr std::string_view kFillers[] = {"server", "version", "oss", "v"};
constexpr std::string_view kSeparators = "-_ :=";

struct TypedVersion {
  std::string_view product;  // empty: not given
  std::string number;        // "8.1.3"; empty: not given
  int major = 0;
  std::optional<int> minor;
};

bool TakePrefix(std::string_view prefix, std::string_view* text) {
  if (!text->starts_with(prefix)) return false;
  text->remove_prefix(prefix.size());
  return true;
}

std::optional<int> TakeVersionPart(std::string_view* text) {
  int value = 0;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), value);
  if (error != std::errc() || text->starts_with('-')) return std::nullopt;
  text->remove_prefix(static_cast<size_t>(end - text->data()));
  return value;
}

// REQUIRES: `text` is in lower case.
std::optional<TypedVersion> ReadTypedVersion(std::string_view text) {
  TypedVersion version;
  for (const std::string_view product : kProducts) {
    if (version.product.empty() && TakePrefix(product, &text)) version.product = product;
  }
  for (size_t before = 0; std::exchange(before, text.size()) != text.size();) {
    text.remove_prefix(std::min(text.find_first_not_of(kSeparators), text.size()));
    for (const std::string_view filler : kFillers) TakePrefix(filler, &text);
  }
  if (text.empty()) return version.product.empty() ? std::nullopt : std::optional(version);
  // Builds of the development branches report this number.
  if (text == "unstable") text = "255.255.255";
  const std::string_view number = text;
  const std::optional<int> major = TakeVersionPart(&text);
  if (!major) return std::nullopt;
  version.major = *major;
  for (int part = 0; part < 2 && TakePrefix(".", &text); ++part) {
    if (TakePrefix("x", &text)) break;
    const std::optional<int> value = TakeVersionPart(&text);
    if (!value) return std::nullopt;
    if (part == 0) version.minor = value;
  }
  version.number = number.substr(0, number.size() - text.size());
  // What follows a hyphen or a blank is a build: -alpine, -rc1, sha=...
  if (!text.empty() && text.front() != '-' && text.front() != ' ') return std::nullopt;
  return version;
}

TypedVersion VersionOf(const ReleaseSeries& series) { return *ReadTypedVersion(series.name); }

const ReleaseSeries* FindSeries(std::string_view product, const TypedVersion& wanted) {
  for (const ReleaseSeries& series : kReleaseSeries) {
    const TypedVersion known = VersionOf(series);
    if (known.product != product || known.major != wanted.major) continue;
    if (!wanted.minor || wanted.minor == known.minor) return &series;
  }
  return nullptr;
}

std::string ProductTitle(std::string_view product) {
  return product == "redis" ? "Redis" : "Valkey";
}

// Returns "Valkey 7.2, 8.0, 8.1, 9.0, 9.1".
std::string SeriesText(std::string_view product) {
  std::string out;
  for (const ReleaseSeries& series : kReleaseSeries) {
    const TypedVersion known = VersionOf(series);
    if (known.product == product) out += (out.empty() ? " " : ", ") + known.number;
  }
  return ProductTitle(product) + out;
}

UnitError UnknownRules(std::string_view text, const std::optional<TypedVersion>& version) {
  const std::string message = "unknown rules " + Quoted(text);
  if (version && !version->product.empty()) {
    std::string help = "the known versions are " + SeriesText(version->product);
    if (version->number.empty()) return {message, help};
    const std::string_view nearest =
        NearestRuleSet(version->product, version->major, version->minor.value_or(0));
    return {message, help + "; the closest rule set is " + std::string(nearest)};
  }
  const std::string_view nearest = version ? "" : NearestWord(text, ReleaseNames());
  if (!nearest.empty()) return {message, "nearest is " + Quoted(nearest)};
  return {message, "expected gossamer, or a version such as valkey-8.1: " + SeriesText("redis") +
                       "; " + SeriesText("valkey")};
}

UnitError AmbiguousProduct(std::string_view text, const TypedVersion& version) {
  return {Quoted(text) + " is ambiguous: Redis or Valkey?",
          "write redis-" + version.number + " or valkey-" + version.number};
}

// REQUIRES: `product` is "redis" or "valkey".
TypedVersion OldestOf(std::string_view product) {
  return VersionOf(*std::ranges::find(kReleaseSeries, product, [](const ReleaseSeries& series) {
    return VersionOf(series).product;
  }));
}

// Chooses the rules of a version that belongs to no known series.
Parsed<RulesChoice> NearestChoice(std::string_view text, const TypedVersion& version) {
  if (version.product.empty()) {
    return version.major > OldestOf("valkey").major ? AmbiguousProduct(text, version)
                                                    : UnknownRules(text, version);
  }
  const int minor = version.minor.value_or(0);
  const TypedVersion oldest = OldestOf(version.product);
  if (std::pair(version.major, minor) < std::pair(oldest.major, oldest.minor.value_or(0)))
    return UnknownRules(text, version);
  const std::string rules(NearestRuleSet(version.product, version.major, minor));
  return RulesChoice{rules,
                     ProductTitle(version.product) + " " + version.number +
                         " has no rule set; the nearest one, " + rules + ", is used",
                     /*exact=*/false};
}

// Returns "[Vv][Aa]...", since the patterns of JSON Schema have no flags.
std::string AnyCase(std::string_view word) {
  std::string out;
  for (const char c : word) out += {'[', static_cast<char>(c - 'a' + 'A'), c, ']'};
  return out;
}

}  // namespace

std::span<const ReleaseSeries> KnownReleases() { return kReleaseSeries; }

std::vector<std::string_view> ReleaseNames() {
  std::vector<std::string_view> names = RuleNames();
  for (const ReleaseSeries& series : kReleaseSeries) {
    if (series.name != series.rules) names.push_back(series.name);
  }
  return names;
}

Parsed<RulesChoice> ParseRules(std::string_view text) {
  if (FindRules(text)) return RulesChoice{std::string(text), ""};
  const std::string lower = Lower(text);
  const std::optional<TypedVersion> version = ReadTypedVersion(lower);
  if (version && version->product == "gossamer") return RulesChoice{"gossamer", ""};
  if (!version || version->number.empty()) return UnknownRules(text, version);
  const bool bare = version->product.empty();
  if (version->number == "7.2.4" && (bare || lower.starts_with("redis_version"))) {
    return UnitError{Quoted(text) + " is ambiguous: every Valkey reports it as its redis_version",
                     "give the valkey_version of INFO if there is one, or write redis-7.2.4"};
  }
  const ReleaseSeries* series = FindSeries(bare ? "redis" : version->product, *version);
  const ReleaseSeries* other = bare ? FindSeries("valkey", *version) : nullptr;
  if (series != nullptr && other != nullptr && series->rules != other->rules) {
    return AmbiguousProduct(text, *version);
  }
  if (series == nullptr) series = other;
  if (series == nullptr) return NearestChoice(text, *version);
  const std::string rules(series->rules);
  const TypedVersion known = VersionOf(*series);
  const std::string bugs = MissingBugsText(known.product, known.major, known.minor.value_or(0));
  return RulesChoice{rules, ProductTitle(known.product) + " " + version->number +
                                " is simulated with the rule set " + rules +
                                (bugs.empty() ? "" : "; " + bugs)};
}

std::string ReleasePattern() {
  std::string fill = "([" + std::string(kSeparators) + "]";
  for (const std::string_view filler : kFillers) fill += "|" + AnyCase(filler);
  fill += ")*";
  const std::string patch = "([.]([0-9]+|[Xx]))?";
  std::string out = AnyCase("gossamer") + fill + "([0-9]+" + patch + patch + "([- ].*)?)?";
  for (const std::string_view product : {"redis", "valkey"}) {
    std::vector<std::string> numbers;
    std::string majors;
    for (const ReleaseSeries& series : kReleaseSeries) {
      const TypedVersion known = VersionOf(series);
      if (known.product != product) continue;
      const std::string major = std::to_string(known.major);
      numbers.push_back(major + "[.]" + std::to_string(*known.minor));
      if (!majors.ends_with("|" + major)) majors += "|" + major;
    }
    out += "|(" + AnyCase(product) + ")?" + fill + "((" +
           Joined(std::vector<std::string_view>(numbers.begin(), numbers.end()), "|") + ")" +
           patch + "|(" + majors.substr(1) + ")([.][Xx])?)([- ].*)?";
    out += "|" + AnyCase(product) + fill + "([" + std::to_string(OldestOf(product).major) +
           "-9]|[1-9][0-9]{1,8})" + patch + patch + "([- ].*)?";
    out += "|" + AnyCase(product) + fill + AnyCase("unstable");
  }
  return "(" + out + ")";
}

std::string_view NearestRuleSet(std::string_view product, int major, int minor) {
  std::string_view rules;
  for (const ReleaseSeries& series : kReleaseSeries) {
    const TypedVersion known = VersionOf(series);
    const bool reached = std::pair(known.major, *known.minor) <= std::pair(major, minor);
    if (known.product == product && (rules.empty() || reached)) rules = series.rules;
  }
  return rules;
}

std::string MissingBugsText(std::string_view product, int major, int minor) {
  if (product != "redis" || major > 6) return {};
  // Patch releases differ, so the bugs are not planted by default.
  // SOURCE: core/cluster/settings/bugs.cc; https://github.com/redis/redis/pull/7398.
  const std::string older = std::pair(major, minor) <= std::pair(6, 0) ? "R-7395,R-7287," : "";
  return "results may be optimistic unless you add the known bugs of that series: run --bugs " +
         older + "R-8435,R-9351";
}

}  // namespace gossamer::sim
