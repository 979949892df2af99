#include "core/commands/dispatch/expiry_options.h"

#include <array>
#include <string>

#include "core/base/strings.h"
#include "core/commands/util/numbers.h"

namespace gossamer {

std::optional<Expiry> ReadExpiry(Call& call, std::string_view text, TimeForm form,
                                 bool only_positive) {
  const std::optional<int64_t> number = ParseInteger(text);
  if (!number) {
    call.reply.Error(kNotInteger);
    return std::nullopt;
  }
  constexpr int64_t kMsPerSecond = 1000;
  int64_t ms = *number;
  const bool overflows = (form.seconds && __builtin_mul_overflow(ms, kMsPerSecond, &ms)) ||
                         (form.relative && __builtin_add_overflow(ms, call.now_ms(), &ms));
  if (overflows || (only_positive && *number <= 0)) {
    call.reply.Error("ERR invalid expire time in '" + std::string(call.command.name) + "' command");
    return std::nullopt;
  }
  // The lowest integer stands for no expiry.
  return Expiry{ms == Expiry::kNone ? ms + 1 : ms};
}

bool TakeExpiryOption(std::span<const std::string_view> words, size_t* at, ExpiryOption* option) {
  struct Name {
    std::string_view name;
    ExpiryOption::Kind kind;
    TimeForm form;
  };
  constexpr std::array<Name, 6> kNames = {{
      {"ex", ExpiryOption::Kind::kSet, {true, true}},
      {"px", ExpiryOption::Kind::kSet, {false, true}},
      {"exat", ExpiryOption::Kind::kSet, {true, false}},
      {"pxat", ExpiryOption::Kind::kSet, {false, false}},
      {"keepttl", ExpiryOption::Kind::kKeep, {}},
      {"persist", ExpiryOption::Kind::kPersist, {}},
  }};
  for (const Name& name : kNames) {
    if (!IsWord(words[*at], name.name)) continue;
    // The same option may be repeated, and then its last value counts.
    const bool repeated = option->kind == name.kind && option->form.seconds == name.form.seconds &&
                          option->form.relative == name.form.relative;
    if (option->kind != ExpiryOption::Kind::kNone && !repeated) return false;
    option->kind = name.kind;
    option->form = name.form;
    if (name.kind != ExpiryOption::Kind::kSet) return true;
    if (*at + 1 == words.size()) return false;
    option->time = words[++*at];
    return true;
  }
  return false;
}

std::optional<ExpiryCondition> ReadExpiryCondition(Call& call,
                                                   std::span<const std::string_view> words) {
  ExpiryCondition condition;
  for (const std::string_view word : words) {
    bool* flag = IsWord(word, "nx")   ? &condition.absent
                 : IsWord(word, "xx") ? &condition.present
                 : IsWord(word, "gt") ? &condition.greater
                 : IsWord(word, "lt") ? &condition.less
                                      : nullptr;
    if (flag == nullptr) {
      call.reply.Error("ERR Unsupported option " + std::string(word));
      return std::nullopt;
    }
    *flag = true;
  }
  if (condition.absent && (condition.present || condition.greater || condition.less)) {
    call.reply.Error("ERR NX and XX, GT or LT options at the same time are not compatible");
    return std::nullopt;
  }
  if (condition.greater && condition.less) {
    call.reply.Error("ERR GT and LT options at the same time are not compatible");
    return std::nullopt;
  }
  return condition;
}

// What has no expiry ends later than any other.
bool Allows(const ExpiryCondition& condition, Expiry now, Expiry next) {
  if (condition.absent && now.exists()) return false;
  if (condition.present && !now.exists()) return false;
  if (condition.greater && (!now.exists() || next <= now)) return false;
  return !condition.less || !now.exists() || next < now;
}

}  // namespace gossamer
