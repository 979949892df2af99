// Config options: a member's options by Valkey's names and in Valkey's notation, as data.
//
// Through this table a host reads configuration files and answers CONFIG GET and CONFIG SET;
// ClusterOptions holds the values and the defaults. Values are yes/no, decimal integers without a
// unit (milliseconds or seconds, as the option says), memory sizes such as 64mb, words, or text.
// SOURCE: Valkey 9.1, config.c. Thread safety: constants and pure functions.
#ifndef GOSSAMER_CORE_CLUSTER_SETTINGS_CONFIG_OPTIONS_H_
#define GOSSAMER_CORE_CLUSTER_SETTINGS_CONFIG_OPTIONS_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <variant>

#include "absl/status/status.h"
#include "core/cluster/settings/options.h"

namespace gossamer {

enum class OptionType : uint8_t {
  kYesNo,
  kInteger,
  kMillis,
  kSeconds,
  kBytes,
  kPort,
  kText,
  kWord
};

// How the value of a text option is checked beyond its length.
enum class TextRule : uint8_t { kAny, kAddress, kHostname, kNodename };

// The field where an option lives. Valkey's options for which the cluster core has no use have
// NoField; their values are checked all the same.
struct NoField {};
using OptionField = std::variant<NoField, bool ClusterOptions::*, int64_t ClusterOptions::*,
                                 uint16_t ClusterOptions::*, uint32_t ClusterOptions::*,
                                 uint64_t ClusterOptions::*, Duration ClusterOptions::*,
                                 std::string ClusterOptions::*, EndpointType ClusterOptions::*>;

struct OptionInfo {
  std::string_view name;
  OptionType type = OptionType::kInteger;
  OptionField field;
  int64_t min = 0;  // of numbers, in the option's own unit; of texts: most characters in `max`
  int64_t max = 0;
  TextRule text_rule = TextRule::kAny;
  bool fixed = false;       // it can be set at start-up only
  bool zero_keeps = false;  // 0 stands for the host's own port: the field stays as the host set it
  std::string_view words = "";     // of kWord: the words that it takes, with blanks between them
  std::string_view fallback = "";  // the default of an option without a field
  // Of kYesNo with a third value, which is `words`: that value sets this field and clears the
  // other.
  bool ClusterOptions::* third_field = nullptr;

  bool used() const { return !std::holds_alternative<NoField>(field); }
};

// All options, by rising name.
std::span<const OptionInfo> OptionInfos();
// The option called `name` (lower case), or null.
const OptionInfo* FindOption(std::string_view name);
// The known name that is nearest to a misspelt one, or empty.
std::string_view NearestOption(std::string_view name);

// Sets option `name` to what `text` says. It is an error, and leaves *options as they are, if there
// is no such option (the message names the nearest one) or it does not take that value.
absl::Status ApplyOption(std::string_view name, std::string_view text, ClusterOptions* options);

// The option's value in the notation that ApplyOption reads; empty for an unknown name.
std::string OptionText(std::string_view name, const ClusterOptions& options);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_SETTINGS_CONFIG_OPTIONS_H_
