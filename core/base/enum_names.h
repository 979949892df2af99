// The number and the names of an enum's values, taken from its declaration.
//
// The enum is an `enum class` with at most 256 values, numbered from 0 without a gap. A name is the
// enumerator without its k, in lower case, with `kSeparator` between the words: kNoAnswer is
// "no-answer", and with '_' it is "no_answer". So renaming an enumerator changes its name in files
// and outputs; stored_names_test.cc pins those. Thread safety: constants and pure functions.
#ifndef GOSSAMER_CORE_BASE_ENUM_NAMES_H_
#define GOSSAMER_CORE_BASE_ENUM_NAMES_H_

#include <array>
#include <cstddef>
#include <optional>
#include <source_location>
#include <string_view>
#include <type_traits>
#include <utility>

namespace gossamer {

template <class T>
concept ScopedEnum = std::is_scoped_enum_v<T>;

namespace enum_names_internal {

// GCC and clang end this text with "Color::kRed]", or with "(Color)7]" if no enumerator is 7.
template <auto kValue>
consteval auto Signature() {
  return std::source_location::current().function_name();
}

// Returns "Red" for the first of these signatures, and "" for the second.
consteval std::string_view Enumerator(const char* signature) {
  const char* end = signature + __builtin_strlen(signature) - 1;
  const char* begin = end;
  while (begin[-1] != ':' && begin[-1] != ')') --begin;
  return *begin == 'k' ? std::string_view(begin + 1, end) : std::string_view();
}

// Bisects, so that a header can count a large enum with nine instantiations.
template <class Enum, size_t kLeast, size_t kMost>
consteval size_t Count() {
  constexpr size_t kMiddle = (kLeast + kMost) / 2;
  if constexpr (kLeast == kMost) {
    return kLeast;
  } else if constexpr (Enumerator(Signature<static_cast<Enum>(kMiddle)>()).empty()) {
    return Count<Enum, kLeast, kMiddle>();
  } else {
    return Count<Enum, kMiddle + 1, kMost>();
  }
}

// Writes the name to `out` unless that is null, and returns its size.
consteval size_t Spell(std::string_view enumerator, char separator, char* out) {
  size_t size = 0;
  for (const char c : enumerator) {
    const bool upper = c >= 'A' && c <= 'Z';
    if (upper && size > 0 && out != nullptr) out[size] = separator;
    size += upper && size > 0 ? 2 : 1;
    if (out != nullptr) out[size - 1] = upper ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return size;
}

template <auto kValue, char kSeparator>
struct Name {
  static constexpr std::string_view kEnumerator = Enumerator(Signature<kValue>());
  static constexpr size_t kSize = Spell(kEnumerator, kSeparator, nullptr);
  static_assert(kSize > 0, "the enum's values have a gap");

  consteval Name() { Spell(kEnumerator, kSeparator, text); }
  char text[kSize + 1] = {};
};

template <auto kValue, char kSeparator>
inline constexpr Name<kValue, kSeparator> kName;  // NOLINT(modernize-avoid-c-style-cast): implicit

template <class Enum, char kSeparator, size_t... kIndex>
consteval std::array<std::string_view, sizeof...(kIndex)> Names(std::index_sequence<kIndex...>) {
  static_assert(sizeof...(kIndex) > 0, "no enumerator is 0");
  return {std::string_view(kName<static_cast<Enum>(kIndex), kSeparator>.text,
                           Name<static_cast<Enum>(kIndex), kSeparator>::kSize)...};
}

}  // namespace enum_names_internal

template <ScopedEnum Enum>
inline constexpr size_t kCount = enum_names_internal::Count<Enum, 0, 256>();

// The names in the order of the values. A zero byte follows each.
template <ScopedEnum Enum, char kSeparator = '-'>
inline constexpr std::array<std::string_view, kCount<Enum>> kNamesOf =
    enum_names_internal::Names<Enum, kSeparator>(std::make_index_sequence<kCount<Enum>>());

// Returns "unknown" for a number that is no value of the enum.
template <char kSeparator = '-', ScopedEnum Enum>
constexpr std::string_view NameOf(Enum value) {
  const auto index = static_cast<size_t>(value);
  return index < kCount<Enum> ? kNamesOf<Enum, kSeparator>[index] : "unknown";
}

// Returns the value that has exactly this name.
template <ScopedEnum Enum, char kSeparator = '-'>
constexpr std::optional<Enum> ValueNamed(std::string_view name) {
  for (size_t i = 0; i < kCount<Enum>; ++i) {
    if (kNamesOf<Enum, kSeparator>[i] == name) return static_cast<Enum>(i);
  }
  return std::nullopt;
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_ENUM_NAMES_H_
