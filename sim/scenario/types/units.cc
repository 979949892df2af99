#include "sim/scenario/types/units.h"

#include <algorithm>
#include <array>
#include <vector>

#include "core/base/strings.h"
#include "sim/scenario/types/decimal.h"

namespace gossamer::sim {
namespace {

struct Unit {
  std::string_view name;
  int64_t size;
};

constexpr std::array<Unit, 6> kTimeUnits = {{{"d", 86'400'000'000},
                                             {"h", 3'600'000'000},
                                             {"m", 60'000'000},
                                             {"s", 1'000'000},
                                             {"ms", 1'000},
                                             {"us", 1}}};
constexpr std::array<Unit, 9> kSizeUnits = {{{"B", 1},
                                             {"kB", 1'000},
                                             {"KB", 1'000},
                                             {"MB", 1'000'000},
                                             {"GB", 1'000'000'000},
                                             {"TB", 1'000'000'000'000},
                                             {"KiB", 1 << 10},
                                             {"MiB", 1 << 20},
                                             {"GiB", 1 << 30}}};
constexpr std::array<Unit, 5> kBitUnits = {
    {{"bit", 1}, {"kbit", 1'000}, {"Kbit", 1'000}, {"Mbit", 1'000'000}, {"Gbit", 1'000'000'000}}};

constexpr int64_t kMaxDuration = 1000 * 86'400'000'000;
constexpr int64_t kMaxSize = int64_t{1} << 50;
constexpr std::string_view kDurationHelp =
    "write a number with us, ms, s, m, h or d, such as 15s or 1m30s";

// Returns number * unit, if it is a whole number and at most `max`.
std::optional<int64_t> Scaled(const DecimalNumber& number, int64_t unit, int64_t max) {
  const std::optional<uint64_t> value =
      number.Times(static_cast<uint64_t>(unit), static_cast<uint64_t>(max));
  return value ? std::optional(static_cast<int64_t>(*value)) : std::nullopt;
}

// Returns `text` without its minus sign. A second sign behind it leaves the text as it is, so that
// it is no number.
std::string_view Magnitude(std::string_view text) {
  return text.starts_with('-') && !text.starts_with("-+") ? text.substr(1) : text;
}

template <size_t N>
const Unit* FindUnit(const std::array<Unit, N>& units, std::string_view name) {
  const auto unit = std::find_if(units.begin(), units.end(),
                                 [&](const Unit& candidate) { return candidate.name == name; });
  return unit == units.end() ? nullptr : &*unit;
}

void SkipOneBlank(std::string_view* text) {
  if (text->size() > 1 && text->front() == ' ') text->remove_prefix(1);
}

UnitError UnknownTimeUnit(std::string_view text, std::string_view number, std::string_view unit) {
  if (unit.empty()) {
    return {"duration " + Quoted(text) + " has no unit",
            "write " + std::string(number) + "s for seconds, or us, ms, m, h, d"};
  }
  struct Synonym {
    std::string_view wrong;
    std::string_view right;
  };
  constexpr Synonym kSynonyms[] = {
      {"sec", "s"},  {"secs", "s"},   {"second", "s"},  {"seconds", "s"}, {"min", "m"},
      {"mins", "m"}, {"minute", "m"}, {"minutes", "m"}, {"hour", "h"},    {"hours", "h"},
      {"day", "d"},  {"days", "d"},   {"msec", "ms"},   {"usec", "us"},   {"µs", "us"},
      {"S", "s"},    {"M", "m"},      {"H", "h"}};
  for (const Synonym& synonym : kSynonyms) {
    if (synonym.wrong == unit) {
      return {"duration " + Quoted(text) + " has the unknown unit " + Quoted(unit),
              "write " + std::string(number) + std::string(synonym.right)};
    }
  }
  return {"duration " + Quoted(text) + " has the unknown unit " + Quoted(unit),
          std::string(kDurationHelp)};
}

// Explains a text that is no number with a unit: bits, sizes and rates share the message.
UnitError NotA(std::string_view what, std::string_view text, std::string_view help) {
  return {Quoted(text) + " is not a " + std::string(what), std::string(help)};
}

constexpr std::string_view kSizeHelp =
    "write a number with B, kB, MB, GB, KiB, MiB or GiB, such as 64KiB";
constexpr std::string_view kRateHelp = "write bits as 100Mbit or 1Gbit, bytes as 10MB/s or 64KiB/s";

template <size_t N>
Parsed<uint64_t> ParseScaled(std::string_view what, std::string_view text, std::string_view rest,
                             const std::array<Unit, N>& units, std::string_view help) {
  const std::optional<DecimalNumber> number = DecimalNumber::Take(&rest);
  if (!number) return NotA(what, text, help);
  SkipOneBlank(&rest);
  if (rest.empty())
    return UnitError{std::string(what) + " " + Quoted(text) + " has no unit", std::string(help)};
  const Unit* unit = FindUnit(units, rest);
  if (unit == nullptr) {
    return UnitError{
        std::string(what) + " " + Quoted(text) + " has the unknown unit " + Quoted(rest),
        std::string(help)};
  }
  const std::optional<int64_t> value = Scaled(*number, unit->size, kMaxSize);
  if (!value) {
    return UnitError{std::string(what) + " " + Quoted(text) + " is too large or not a whole number",
                     ""};
  }
  return static_cast<uint64_t>(*value);
}

// Says whether a unit is ambiguous: tc and what is built on it read "mbps" as megabytes, people
// read megabits.
bool IsAmbiguousRate(std::string_view unit) {
  const std::string lower = Lower(unit);
  for (const std::string_view tail : {"bps", "ibps"}) {
    if (lower.size() <= tail.size() + 1 && lower.ends_with(tail)) return true;
  }
  return unit.ends_with("b/s");
}

}  // namespace

Parsed<Duration> ParseDuration(std::string_view text) {
  if (text.starts_with("-")) return UnitError{"duration " + Quoted(text) + " is negative", ""};
  std::string_view rest = text;
  int64_t total = 0;
  const Unit* last = nullptr;
  do {
    const std::string_view before = rest;
    const std::optional<DecimalNumber> number = DecimalNumber::Take(&rest);
    if (!number) return NotA("duration", text, kDurationHelp);
    const std::string_view number_text = before.substr(0, before.size() - rest.size());
    SkipOneBlank(&rest);
    const size_t letters = std::min(rest.find_first_of("0123456789.+"), rest.size());
    const std::string_view name = rest.substr(0, letters);
    const Unit* unit = FindUnit(kTimeUnits, name);
    if (unit == nullptr) return UnknownTimeUnit(text, number_text, name);
    if (last != nullptr && unit->size >= last->size) {
      return UnitError{"duration " + Quoted(text) + " has its units in the wrong order",
                       "the largest comes first, each once: 1h30m15s"};
    }
    const std::optional<int64_t> part = Scaled(*number, unit->size, kMaxDuration - total);
    if (!part) {
      return UnitError{"duration " + Quoted(text) +
                           " is not a whole number of microseconds between 0 and 1000 days",
                       ""};
    }
    total += *part;
    last = unit;
    rest.remove_prefix(letters);
  } while (!rest.empty());
  return Micros(total);
}

Parsed<Duration> ParseOffset(std::string_view text) {
  const bool negative = text.starts_with("-");
  const Parsed<Duration> length = ParseDuration(Magnitude(text));
  if (!length.ok()) return length.error();
  return negative ? -length.value() : length.value();
}

Parsed<Ppm> ParseShare(std::string_view text) {
  constexpr std::string_view kHelp = "write 5% or the ratio 0.05";
  constexpr int64_t kWhole = 1'000'000;
  std::string_view rest = Magnitude(text);
  const std::optional<DecimalNumber> number = DecimalNumber::Take(&rest);
  if (!number) return NotA("share", text, kHelp);
  if (text.starts_with("-") && !number->zero()) {
    return UnitError{"share " + Quoted(text) + " is negative", ""};
  }
  if (rest.size() == 2 && rest.front() == ' ') rest.remove_prefix(1);
  if (rest.empty() && !number->zero() && text.find_first_of(".eE") == std::string_view::npos) {
    return UnitError{"share " + Quoted(text) + " is ambiguous: a percentage or a ratio?",
                     "write " + std::string(text) + "%, or a ratio such as 0.05"};
  }
  if (!rest.empty() && rest != "%") return NotA("share", text, kHelp);
  const DecimalNumber share = number->WithoutFloatNoise(rest.empty() ? 6 : 4);
  const std::optional<int64_t> value =
      Scaled(share, rest.empty() ? kWhole : kWhole / 100, INT64_MAX);
  if (!value && !share.integral()) {
    return UnitError{"share " + Quoted(text) + " is finer than one in a million", ""};
  }
  if (!value || *value > kWhole) return UnitError{"share " + Quoted(text) + " is above 100%", ""};
  return Ppm{static_cast<uint32_t>(*value)};
}

Parsed<uint64_t> ParseSize(std::string_view text) {
  return ParseScaled("size", text, text, kSizeUnits, kSizeHelp);
}

Parsed<uint64_t> ParseRate(std::string_view text) {
  std::string_view rest = text;
  if (!DecimalNumber::Take(&rest)) return NotA("rate", text, kRateHelp);
  SkipOneBlank(&rest);
  if (IsAmbiguousRate(rest)) {
    return UnitError{"rate " + Quoted(text) + " is ambiguous: bits or bytes?",
                     std::string(kRateHelp)};
  }
  if (FindUnit(kSizeUnits, rest) != nullptr) {
    return UnitError{"rate " + Quoted(text) + " is a size, not a rate",
                     "write " + std::string(text) + "/s"};
  }
  if (rest.ends_with("bit/s")) text.remove_suffix(2);
  if (text.ends_with("bit")) {
    const Parsed<uint64_t> bits = ParseScaled("rate", text, text, kBitUnits, kRateHelp);
    if (!bits.ok()) return bits.error();
    if (bits.value() % 8 != 0) {
      return UnitError{"rate " + Quoted(text) + " is not a whole number of bytes per second", ""};
    }
    return bits.value() / 8;
  }
  if (rest.ends_with("/s")) {
    return ParseScaled("rate", text, text.substr(0, text.size() - 2), kSizeUnits, kRateHelp);
  }
  return ParseScaled("rate", text, text, kBitUnits, kRateHelp);
}

namespace {

// Returns the magnitude of a whole number of either sign.
Parsed<uint64_t> ParseWhole(std::string_view text, uint64_t max, std::string_view too_large) {
  const std::optional<DecimalNumber> number = DecimalNumber::Parse(Magnitude(text));
  if (!number) return NotA("whole number", text, "");
  if (!number->integral()) return NotA("whole number", text, "round it up or down");
  const std::optional<uint64_t> value = number->Times(1, max);
  if (!value) return UnitError{"number " + Quoted(text) + " is " + std::string(too_large), ""};
  return *value;
}

}  // namespace

Parsed<uint64_t> ParseUnsigned(std::string_view text) {
  Parsed<uint64_t> value = ParseWhole(text, UINT64_MAX, "above 18446744073709551615");
  const bool zero = value.ok() && value.value() == 0;
  if (text.starts_with("-") && IsNumber(text) && !zero) {
    return UnitError{"number " + Quoted(text) + " is negative", ""};
  }
  return value;
}

Parsed<int64_t> ParseInteger(std::string_view text) {
  const Parsed<uint64_t> magnitude = ParseWhole(text, INT64_MAX, "out of range");
  if (!magnitude.ok()) return magnitude.error();
  const auto value = static_cast<int64_t>(magnitude.value());
  return text.starts_with("-") ? -value : value;
}

Parsed<bool> ParseBoolean(std::string_view text) {
  const std::string lower = Lower(text);
  if (lower == "true" || lower == "yes" || lower == "on") return true;
  if (lower == "false" || lower == "no" || lower == "off") return false;
  if (lower == "y" || lower == "1" || lower == "n" || lower == "0") {
    return UnitError{Quoted(text) + " is not true or false",
                     lower == "y" || lower == "1" ? "write true" : "write false"};
  }
  return UnitError{Quoted(text) + " is not true or false", ""};
}

Parsed<uint32_t> ParseFactor(std::string_view text) {
  const std::optional<DecimalNumber> number = DecimalNumber::Parse(text);
  if (!number) return NotA("factor", text, "write a number such as 2 or 1.5");
  const std::optional<int64_t> value = Scaled(number->WithoutFloatNoise(2), 100, 1'000'000);
  if (!value || *value == 0) {
    return UnitError{"factor " + Quoted(text) + " is not between 0.01 and 10000 in steps of 0.01",
                     ""};
  }
  return static_cast<uint32_t>(*value);
}

bool IsNumber(std::string_view text) { return DecimalNumber::Parse(Magnitude(text)).has_value(); }

bool SameValue(std::string_view a, std::string_view b) {
  if (IsNumber(a) && a.starts_with("-") == b.starts_with("-")) {
    return DecimalNumber::Parse(Magnitude(a)) == DecimalNumber::Parse(Magnitude(b));
  }
  const Parsed<bool> first = ParseBoolean(a);
  const Parsed<bool> second = ParseBoolean(b);
  return a == b || (first.ok() && second.ok() && first.value() == second.value());
}

namespace {

// Returns value / 10^digits without trailing zeros: Decimal(25500000, 6) is "25.5".
std::string Decimal(uint64_t value, size_t digits) {
  uint64_t scale = 1;
  for (size_t i = 0; i < digits; ++i) scale *= 10;
  std::string fraction = std::to_string(scale + value % scale).substr(1);
  while (!fraction.empty() && fraction.back() == '0') fraction.pop_back();
  return std::to_string(value / scale) + (fraction.empty() ? "" : "." + fraction);
}

}  // namespace

std::string FormatDuration(Duration duration) {
  if (duration.us == 0) return "0s";
  std::string out = duration.us < 0 ? "-" : "";
  // The value is not negated as a signed number: the lowest one has no positive twin.
  uint64_t rest =
      duration.us < 0 ? 0 - static_cast<uint64_t>(duration.us) : static_cast<uint64_t>(duration.us);
  // Under an hour plain seconds read best beside the times of a timeline.
  if (rest >= 3'600'000'000) {
    for (const std::string_view name : {"d", "h", "m"}) {
      const auto size = static_cast<uint64_t>(FindUnit(kTimeUnits, name)->size);
      if (rest >= size) out += std::to_string(rest / size) + std::string(name);
      rest %= size;
    }
    return rest == 0 ? out : out + Decimal(rest, 6) + "s";
  }
  if (rest >= 1'000'000) return out + Decimal(rest, 6) + "s";
  if (rest >= 1'000) return out + Decimal(rest, 3) + "ms";
  return out + std::to_string(rest) + "us";
}

std::string FormatShare(Ppm share) { return Decimal(share.value, 4) + "%"; }

std::string FormatSize(uint64_t bytes) {
  for (const std::string_view name : {"TB", "GiB", "GB", "MiB", "MB", "KiB", "kB"}) {
    const auto size = static_cast<uint64_t>(FindUnit(kSizeUnits, name)->size);
    if (bytes >= size && bytes % size == 0) return std::to_string(bytes / size) + std::string(name);
  }
  return std::to_string(bytes) + "B";
}

std::string FormatRate(uint64_t bytes_per_s) {
  for (const std::string_view name : {"GB", "MB", "kB"}) {
    const auto size = static_cast<uint64_t>(FindUnit(kSizeUnits, name)->size);
    if (bytes_per_s >= size && bytes_per_s % size == 0) {
      return std::to_string(bytes_per_s / size) + std::string(name) + "/s";
    }
  }
  return std::to_string(bytes_per_s) + "B/s";
}

}  // namespace gossamer::sim
