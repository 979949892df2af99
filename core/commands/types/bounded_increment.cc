#include "core/commands/types/bounded_increment.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/strings.h"
#include "core/commands/dispatch/expiry_options.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

// ---- The two kinds of numbers. Sum and Difference return nothing beyond the range. ----

struct IntegerArithmetic {
  using Number = int64_t;
  static constexpr std::string_view kLowest = "-9223372036854775808";
  static constexpr std::string_view kHighest = "9223372036854775807";
  static constexpr std::string_view kNoNumber = " is not an integer or out of range";
  static constexpr std::string_view kHugeStep = "ERR applied increment would overflow";

  static std::optional<Number> Parse(std::string_view text) { return ParseInteger(text); }
  static bool IsInfinite(Number /*number*/) { return false; }
  static bool Less(Number a, Number b) { return a < b; }
  static std::optional<Number> Sum(Number a, Number b) {
    return __builtin_add_overflow(a, b, &a) ? std::nullopt : std::optional(a);
  }
  static std::optional<Number> Difference(Number a, Number b) {
    return __builtin_sub_overflow(a, b, &a) ? std::nullopt : std::optional(a);
  }
  static std::string Text(Number number) { return std::to_string(number); }
  static void Reply(Number number, ReplyWriter* reply) { reply->Integer(number); }
};

struct DecimalArithmetic {
  // As AddDecimals shows it, or "inf" or "-inf".
  using Number = std::string;
  static constexpr std::string_view kLowest = "-1.18973149535723176502e4932";
  static constexpr std::string_view kHighest = kLowest.substr(1);
  static constexpr std::string_view kNoNumber = " is not a valid float";
  static constexpr std::string_view kHugeStep = "ERR applied increment would be Infinity";

  static std::optional<Number> Parse(std::string_view text) {
    DecimalSum sum = AddDecimals(text, "0");
    if (sum.error == DecimalSum::Error::kNoNumber) return std::nullopt;
    if (sum.error == DecimalSum::Error::kNotFinite) return text.starts_with('-') ? "-inf" : "inf";
    return std::move(sum.text);
  }
  static bool IsInfinite(const Number& number) { return number.ends_with("inf"); }
  static bool Less(const Number& a, const Number& b) {
    const bool negative = a.starts_with('-');
    if (negative != b.starts_with('-')) return negative;
    // With whole parts of one length, the texts have the order of their magnitudes.
    const auto magnitude = [](std::string_view number) {
      const size_t whole = std::min(number.find('.'), number.size());
      return std::pair(number.ends_with("inf") ? SIZE_MAX : whole, number);
    };
    return negative ? magnitude(b) < magnitude(a) : magnitude(a) < magnitude(b);
  }
  static std::optional<Number> Sum(const Number& a, const Number& b) {
    DecimalSum sum = AddDecimals(a, b);
    if (sum.error != DecimalSum::Error::kNone) return std::nullopt;
    return std::move(sum.text);
  }
  static std::optional<Number> Difference(const Number& a, const Number& b) {
    return Sum(a, b.starts_with('-') ? b.substr(1) : "-" + b);
  }
  static std::string Text(const Number& number) { return number; }
  static void Reply(const Number& number, ReplyWriter* reply) {
    reply->resp3() ? reply->Raw("," + number + "\r\n") : reply->Bulk(number);
  }
};

// ---- The options ----

struct IncrementOptions {
  std::optional<bool> present;  // XX, or NX
  ExpiryOption expiry;
  bool only_first_expiry = false;  // ENX
  bool saturates = false;
  bool decimal = false;
  std::optional<std::string_view> increment;
  std::optional<std::string_view> lowest;
  std::optional<std::string_view> highest;
};

// Reads the option at words[*at] and moves *at to its last word. None may be repeated.
bool TakeIncrementOption(std::span<const std::string_view> words, size_t* at,
                         IncrementOptions* options) {
  const std::string_view word = words[*at];
  const auto take = [&](std::optional<std::string_view>* value) {
    ++*at;
    return *at < words.size() && !std::exchange(*value, words[*at]);
  };
  if (IsWord(word, "nx") || IsWord(word, "xx")) {
    return !std::exchange(options->present, IsWord(word, "xx")).has_value();
  }
  if (IsWord(word, "byint") || IsWord(word, "byfloat")) {
    options->decimal = IsWord(word, "byfloat");
    return take(&options->increment);
  }
  if (IsWord(word, "lbound")) return take(&options->lowest);
  if (IsWord(word, "ubound")) return take(&options->highest);
  if (IsWord(word, "saturate")) return !std::exchange(options->saturates, true);
  if (IsWord(word, "enx")) return !std::exchange(options->only_first_expiry, true);
  return options->expiry.kind == ExpiryOption::Kind::kNone && !IsWord(word, "keepttl") &&
         TakeExpiryOption(words, at, &options->expiry);
}

// Returns the expiry that the options ask for, which may be none; or nothing after an error reply.
std::optional<Expiry> ReadIncrementExpiry(Call& call, const IncrementOptions& options) {
  if (options.expiry.kind == ExpiryOption::Kind::kSet) {
    return ReadExpiry(call, options.expiry.time, options.expiry.form, true);
  }
  if (!options.only_first_expiry) return Expiry{};
  call.reply.Error("ERR ENX flag requires an expiration");
  return std::nullopt;
}

// ---- The change ----

void StoreIncremented(Call& call, const IncrementOptions& options, Entry* old,
                      std::string_view text, Expiry wanted) {
  const Key& key = call.keys[0];
  const Expiry before = old == nullptr ? Expiry{} : old->expiry();
  const bool keeps = options.expiry.kind == ExpiryOption::Kind::kNone ||
                     (options.only_first_expiry && before.exists());
  if (!keeps && EndsNow(call, wanted)) {
    if (old != nullptr) RemoveAsExpired(call, key, old);
    return;
  }
  Entry* const entry = PutString(call, key, old, text, keeps ? before : wanted);
  if (options.decimal) entry->set_form(StringForm::kText);
  Changed(call);
  NoteKeyEvent(call, KeyEventKind::kString, options.decimal ? "incrbyfloat" : "incrby", key.text);
  if (keeps) return LogAs(call, {"SET", key.text, text, "KEEPTTL"});
  if (wanted.exists()) {
    NoteKeyEvent(call, KeyEventKind::kGeneric, "expire", key.text);
    return LogAs(call, {"SET", key.text, text, "PXAT", IntegerText(wanted.unix_ms).view()});
  }
  if (before.exists()) NoteKeyEvent(call, KeyEventKind::kGeneric, "persist", key.text);
  LogAs(call, {"SET", key.text, text});
}

template <class Arithmetic>
class BoundedIncrement {
 public:
  BoundedIncrement(Call& call, const IncrementOptions& options) : call_(call), options_(options) {}

  void Run() {
    if (!ReadNumbers()) return;
    const std::optional<Expiry> expiry = ReadIncrementExpiry(call_, options_);
    if (!expiry) return;
    Entry* const old = FindToWrite(call_, call_.keys[0]);
    if (old != nullptr && old->type() != ValueType::kString) return call_.reply.Error(kWrongType);
    Number before{};
    if (!Read("value", old == nullptr ? "0" : old->value(), &before)) return;
    if (Arithmetic::IsInfinite(before)) return call_.reply.Error("ERR value cannot be Infinity");
    const bool allowed = options_.present != (old == nullptr);
    const std::optional<Number> after = allowed ? Advance(before) : std::nullopt;
    if (!after) return Reply(before, *Arithmetic::Parse("0"));
    const std::optional<Number> applied = Arithmetic::Difference(*after, before);
    if (!applied) return call_.reply.Error(Arithmetic::kHugeStep);
    StoreIncremented(call_, options_, old, Arithmetic::Text(*after), *expiry);
    Reply(*after, *applied);
  }

 private:
  using Number = typename Arithmetic::Number;

  bool Read(std::string_view what, std::string_view text, Number* number) {
    std::optional<Number> read = Arithmetic::Parse(text);
    if (!read) return Reject(call_, "ERR " + std::string(what).append(Arithmetic::kNoNumber));
    *number = *std::move(read);
    return true;
  }

  bool ReadNumbers() {
    if (!Read("Increment", options_.increment.value_or("1"), &increment_)) return false;
    if (Arithmetic::IsInfinite(increment_)) {
      return Reject(call_, "ERR BYFLOAT increment cannot be Infinity");
    }
    if (options_.lowest && !Read("LBOUND", *options_.lowest, &lowest_.emplace())) return false;
    if (options_.highest && !Read("UBOUND", *options_.highest, &highest_.emplace())) return false;
    // No finite bound is beyond the end of the range, which as a decimal has 4933 digits.
    const auto is_infinite = [](const auto& bound) {
      return bound && Arithmetic::IsInfinite(*bound);
    };
    const bool may_cross = (lowest_ && highest_) || is_infinite(lowest_) || is_infinite(highest_);
    if (!may_cross || !Arithmetic::Less(Bound(true), Bound(false))) return true;
    return Reject(call_, "ERR LBOUND can't be greater than UBOUND");
  }

  Number Bound(bool upper) const {
    if (const std::optional<Number>& given = upper ? highest_ : lowest_) return *given;
    return *Arithmetic::Parse(upper ? Arithmetic::kHighest : Arithmetic::kLowest);
  }

  // Returns the new number, or nothing if the bounds forbid the increment.
  std::optional<Number> Advance(const Number& before) const {
    std::optional<Number> sum = Arithmetic::Sum(before, increment_);
    const bool above = sum ? highest_ && Arithmetic::Less(*highest_, *sum)
                           : Arithmetic::Less(*Arithmetic::Parse("0"), increment_);
    if (sum && !above && !(lowest_ && Arithmetic::Less(*sum, *lowest_))) return sum;
    return options_.saturates ? std::optional(Bound(above)) : std::nullopt;
  }

  void Reply(const Number& number, const Number& applied) {
    call_.reply.Array(2);
    Arithmetic::Reply(number, &call_.reply);
    Arithmetic::Reply(applied, &call_.reply);
  }

  Call& call_;
  const IncrementOptions& options_;
  Number increment_{};
  std::optional<Number> lowest_;
  std::optional<Number> highest_;
};

}  // namespace

void IncrementWithinBounds(Call& call) {
  IncrementOptions options;
  for (size_t at = 2; at < call.words.size(); ++at) {
    if (!TakeIncrementOption(call.words, &at, &options)) return call.reply.Error(kSyntaxError);
  }
  if (options.only_first_expiry && options.expiry.kind == ExpiryOption::Kind::kPersist) {
    return call.reply.Error(kSyntaxError);
  }
  options.decimal ? BoundedIncrement<DecimalArithmetic>(call, options).Run()
                  : BoundedIncrement<IntegerArithmetic>(call, options).Run();
}

}  // namespace gossamer
