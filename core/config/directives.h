// The table of directives: for each one the values that it takes, and whether this server obeys it.
//
// The options of the cluster protocol are in core/cluster/settings/config_options.h, which the
// simulator shares. SOURCE: Valkey 9.2, config.c. Thread safety: constants and pure functions.
#ifndef GOSSAMER_CORE_CONFIG_DIRECTIVES_H_
#define GOSSAMER_CORE_CONFIG_DIRECTIVES_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "core/config/server_config.h"

namespace gossamer::server {

enum class Support : uint8_t {
  kObeyed,
  kMeaningless,     // it tunes something that this server does differently
  kNotImplemented,  // it belongs to a feature that this server lacks
  kRefused,         // the same, but to go on without it would do harm, so it takes only its default
};

struct Directive {
  enum class Type : uint8_t { kYesNo, kInteger, kMemory, kChoice, kText };
  using Words = std::vector<std::string>;

  // Sets the value from the arguments after the name. After an error the value may be partly set.
  absl::Status Apply(Words words, ServerConfig* config) const;
  // Returns the value as CONFIG GET shows it.
  std::string Text(const ServerConfig& config) const;

  // These return a modified copy, for the rows of the table. Clang 14 needs the template first.
  template <class T>
  constexpr Directive With(T Directive::* field, T value) const {
    Directive copy = *this;
    copy.*field = value;
    return copy;
  }
  constexpr Directive Fixed() const { return With(&Directive::settable, false); }
  constexpr Directive Hidden() const { return With(&Directive::hidden, true); }
  constexpr Directive Lenient() const { return With(&Directive::lenient, true); }
  constexpr Directive Partly(std::string_view how) const { return With(&Directive::reason, how); }
  // These say what a row that reads its value itself accepts, for CONFIG INFO.
  constexpr Directive Between(int64_t least, int64_t most) const {
    return With(&Directive::type, Type::kInteger)
        .With(&Directive::min, least)
        .With(&Directive::max, most);
  }
  constexpr Directive Among(std::span<const std::string_view> words) const {
    return With(&Directive::type, Type::kChoice).With(&Directive::choices, words);
  }
  constexpr Directive Arguments(size_t least, size_t most) const {
    return With(&Directive::least_words, least).With(&Directive::most_words, most);
  }

  std::string_view name;
  Type type = Type::kText;
  int64_t min = 0;
  int64_t max = 0;  // for kMemory it is unsigned, unless `min` is -1
  std::span<const std::string_view> choices = {};
  std::string_view syntax = "text";  // of a row with `set`, for the manual
  size_t least_words = 1;
  size_t most_words = 1;
  bool settable = true;  // by CONFIG SET
  bool hidden = false;   // CONFIG GET shows it only when it is asked for by name
  // Release 0.2.0 started with any value, so an invalid one costs only a warning at startup.
  bool lenient = false;

  // An obeyed directive has one of these pairs; the first reads its value itself.
  absl::Status (*set)(const Words& words, ServerConfig* config) = nullptr;
  std::string (*get)(const ServerConfig& config) = nullptr;
  void (*store)(int64_t value, ServerConfig* config) = nullptr;
  int64_t (*load)(const ServerConfig& config) = nullptr;

  // The value of any other one is in ServerConfig::inactive.
  Support support = Support::kObeyed;
  std::string_view fallback = {};  // its default
  std::string_view reason = {};    // why it is not obeyed, or only partly, as a sentence
};

struct DirectiveAlias {
  std::string_view alias;
  std::string_view name;
};

const std::vector<Directive>& Directives();
// Finds a directive by its name in lower case; returns null for others.
const Directive* FindDirective(std::string_view name);
// Returns the other names of directives and of the cluster's options.
std::span<const DirectiveAlias> DirectiveAliases();

// Reads bytes as configuration files write them: 64mb, 1gb, 1000. Returns false for anything else.
bool ReadMemory(const std::string& text, uint64_t* bytes);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_DIRECTIVES_H_
