// Helpers for the statements in */api.tsv.xz, which are compiled and linked but never run.
#ifndef GOSSAMER_TESTS_RELEASED_API_USES_H_
#define GOSSAMER_TESTS_RELEASED_API_USES_H_

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdlib>
#include <memory>
#include <type_traits>

// Not [[noreturn]]: the compiler would drop the calls whose definitions the linker has to find.
template <class T>
T Any() {
  std::abort();
}

// A number that does not convert to other arithmetic types.
template <class T>
struct Exactly {
  template <std::same_as<T> U>
  operator U() const;  // NOLINT(google-explicit-constructor)
};

// Makes the linker look for a variable.
inline void Keep(const void* /*variable*/) {}

template <class T>
struct WithoutLength : std::type_identity<T> {};
template <class T, size_t N>
struct WithoutLength<T[N]> : std::type_identity<T[]> {};
template <class T, size_t N>
struct WithoutLength<std::array<T, N>> : std::type_identity<std::array<T, 0>> {};

// Ignores const, references and the length of a table, which grows with new features.
template <class T>
using Plain = typename WithoutLength<std::remove_cvref_t<T>>::type;

// Evaluates an expression and checks its type.
#define USE(expression, ...)                                                      \
  static_assert(std::is_same_v<Plain<decltype(expression)>, Plain<__VA_ARGS__>>); \
  (void)(expression)

#endif  // GOSSAMER_TESTS_RELEASED_API_USES_H_
