// The options by which commands set an expiry: EX, PX, EXAT, PXAT, KEEPTTL and PERSIST.
//
// SOURCE: Valkey 9.1, t_string.c parseExtendedStringArgumentsOrReply(). Thread safety: pure
// functions.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_EXPIRY_OPTIONS_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_EXPIRY_OPTIONS_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/base/strings.h"  // IWYU pragma: export
#include "core/commands/dispatch/call.h"

namespace gossamer {

// The unit of a time, and whether it counts from now on.
struct TimeForm {
  bool seconds = false;
  bool relative = false;
};

// Parses `text` into Unix milliseconds, or returns nothing after an error reply. With
// `only_positive`, zero and negative times are errors.
std::optional<Expiry> ReadExpiry(Call& call, std::string_view text, TimeForm form,
                                 bool only_positive);

// What a command's options say of the expiry.
struct ExpiryOption {
  enum class Kind : uint8_t { kNone, kSet, kKeep, kPersist };
  Kind kind = Kind::kNone;
  TimeForm form;
  std::string_view time;
};

// Reads the option at words[*at] and moves *at to its last word. Returns false when it is none of
// these or one too many.
bool TakeExpiryOption(std::span<const std::string_view> words, size_t* at, ExpiryOption* option);

// The condition under which EXPIRE, HEXPIRE and their variants set an expiry.
struct ExpiryCondition {
  bool absent = false;   // NX
  bool present = false;  // XX
  bool greater = false;  // GT
  bool less = false;     // LT
};

// Returns nothing after an error reply.
std::optional<ExpiryCondition> ReadExpiryCondition(Call& call,
                                                   std::span<const std::string_view> words);
bool Allows(const ExpiryCondition& condition, Expiry now, Expiry next);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_EXPIRY_OPTIONS_H_
