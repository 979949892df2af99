// These functions make the rows of the table of directives, and read their values. A row names its
// field by a path of member pointers: Flag<&ServerConfig::tls, &TlsSettings::replication>(name).
#ifndef GOSSAMER_CORE_CONFIG_DIRECTIVE_ROWS_H_
#define GOSSAMER_CORE_CONFIG_DIRECTIVE_ROWS_H_

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/enum_names.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/config/directives.h"

namespace gossamer::server {

inline absl::StatusOr<int64_t> ReadInteger(const std::string& text, int64_t min, int64_t max) {
  const char* end = text.data() + text.size();
  int64_t number = 0;
  const auto got = std::from_chars(text.data(), end, number);
  if (got.ec == std::errc::invalid_argument || got.ptr != end) {
    return absl::InvalidArgumentError("argument couldn't be parsed into an integer");
  }
  if (got.ec == std::errc() && number >= min && number <= max) return number;
  return absl::InvalidArgumentError("argument must be between " + std::to_string(min) + " and " +
                                    std::to_string(max) + " inclusive");
}

// Returns the position of the choice that `text` names.
inline absl::StatusOr<int64_t> ReadChoice(const std::string& text,
                                          std::span<const std::string_view> choices) {
  const auto found = std::ranges::find(choices, Lower(text), Lower);
  if (found != choices.end()) return found - choices.begin();
  return absl::InvalidArgumentError("argument(s) must be one of the following: " + Joined(choices));
}

// Without a path the row has no field.
template <auto... path>
constexpr Directive NumberRow(std::string_view name, Directive::Type type, int64_t min,
                              int64_t max) {
  Directive row{.name = name, .type = type, .min = min, .max = max};
  if constexpr (sizeof...(path) != 0) {
    row.store = [](int64_t value, ServerConfig* config) {
      auto& field = ((*config).*....*path);
      field = static_cast<std::decay_t<decltype(field)>>(value);
    };
    row.load = [](const ServerConfig& config) { return static_cast<int64_t>((config.*....*path)); };
  }
  return row;
}

template <auto... path>
constexpr Directive Flag(std::string_view name) {
  return NumberRow<path...>(name, Directive::Type::kYesNo, 0, 1);
}

template <auto... path>
constexpr Directive Integer(std::string_view name, int64_t min, int64_t max) {
  return NumberRow<path...>(name, Directive::Type::kInteger, min, max);
}

template <auto... path>
constexpr Directive Memory(std::string_view name, int64_t min = 0, uint64_t max = UINT64_MAX) {
  return NumberRow<path...>(name, Directive::Type::kMemory, min, static_cast<int64_t>(max));
}

// The field holds the position of the choice.
template <auto... path>
constexpr Directive Choice(std::string_view name, std::span<const std::string_view> choices) {
  return NumberRow<path...>(name, Directive::Type::kChoice, 0, 0)
      .With(&Directive::choices, choices);
}

// The choices are the names of the field's enum.
template <auto... path>
constexpr Directive Choice(std::string_view name) {
  using Enum = std::remove_cvref_t<decltype((std::declval<ServerConfig>().*....*path))>;
  return Choice<path...>(name, kNamesOf<Enum>);
}

constexpr Directive Custom(std::string_view name, std::string_view syntax,
                           decltype(Directive::set) set, decltype(Directive::get) get) {
  return {.name = name, .syntax = syntax, .set = set, .get = get};
}

template <auto... path>
std::string GetText(const ServerConfig& config) {
  return (config.*....*path);
}

template <auto... path>
constexpr Directive AnyText(std::string_view name) {
  const auto set = [](const Directive::Words& words, ServerConfig* config) {
    ((*config).*....*path) = words[0];
    return absl::OkStatus();
  };
  return Custom(name, "text", set, GetText<path...>);
}

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_DIRECTIVE_ROWS_H_
