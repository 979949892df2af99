#include "sim/sweep/figures.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "absl/status/status.h"
#include "core/base/words.h"
#include "sim/scenario/types/moment_names.h"

namespace gossamer::tool {

FigureUnit UnitOf(std::string_view name) {
  if (name.ends_with("_us")) return FigureUnit::kMicros;
  if (name.contains("percent")) return FigureUnit::kPercent;
  return name.contains("_per_s") ? FigureUnit::kRate : FigureUnit::kCount;
}

std::string_view WithoutUnit(std::string_view name) {
  return name.ends_with("_us") ? name.substr(0, name.size() - 3) : name;
}

namespace {

// Returns the name in `known` that `text` means, or nothing when it means none.
std::string Resolve(std::string_view text, const std::vector<std::string>& known) {
  std::vector<std::string_view> names = {text};
  if (const sim::MomentName* moment = sim::FindMoment(WithoutUnit(text))) {
    names.insert(names.end(), {moment->figure, moment->also});
  }
  for (const std::string_view name : names) {
    for (const std::string& whole : {std::string(name), std::string(name) + "_us"}) {
      if (std::find(known.begin(), known.end(), whole) != known.end()) return whole;
    }
  }
  return "";
}

absl::Status Unknown(std::string_view text, const std::vector<std::string>& known) {
  std::vector<std::string> names;
  for (const std::string& name : known) names.emplace_back(WithoutUnit(name));
  return absl::InvalidArgumentError("unknown figure " + Quoted(text) + NearestOf(text, names));
}

void Replace(std::string* text, std::string_view what, std::string_view with) {
  for (size_t at = text->find(what); at != std::string::npos; at = text->find(what, at)) {
    text->replace(at, what.size(), with);
    at += with.size();
  }
}

// Returns "first PFAIL" for first_pfail_us.
std::string TitleOf(std::string_view name) {
  std::string out(WithoutUnit(name));
  for (const auto& [what, with] : {std::pair<std::string_view, std::string_view>{"_", " "},
                                   {"pfail", "PFAIL"},
                                   {" fail", " FAIL"},
                                   {"FAILover", "failover"},
                                   {" per s node", " per node"},
                                   {"cpu percent node", "CPU of a node"}}) {
    Replace(&out, what, with);
  }
  return out;
}

}  // namespace

int DecimalsOfSeconds(double seconds) { return seconds != 0 && std::abs(seconds) < 0.01 ? 6 : 3; }

std::optional<int64_t> SweepFigure::ValueIn(const FigureValues& values) const {
  const auto value = values.find(first);
  if (value == values.end()) return std::nullopt;
  if (subtracted.empty()) return value->second;
  const auto less = values.find(subtracted);
  if (less == values.end()) return std::nullopt;
  return value->second - less->second;
}

std::string SweepFigure::Title() const {
  return subtracted.empty() ? TitleOf(first) : TitleOf(first) + " \u2212 " + TitleOf(subtracted);
}

std::string SweepFigure::UnitText() const {
  switch (unit) {
    case FigureUnit::kMicros:
      return "s";
    case FigureUnit::kPercent:
      return "%";
    case FigureUnit::kRate:
      return first.contains("bytes") ? "bytes/s" : first.contains("messages") ? "messages/s" : "/s";
    case FigureUnit::kCount:
      break;
  }
  return "";
}

std::string SweepFigure::Number(double value) const {
  const double shown = value / kMillionthsPerUnit;
  const bool whole = std::abs(shown - std::round(shown)) < 1e-9;
  int decimals = unit == FigureUnit::kMicros ? DecimalsOfSeconds(shown) : 3;
  if (unit == FigureUnit::kRate && std::abs(shown) >= 10) decimals = std::abs(shown) < 1000 ? 1 : 0;
  if (unit == FigureUnit::kCount) decimals = whole ? 0 : 1;
  char digits[64];
  std::snprintf(digits, sizeof(digits), "%.*f", decimals, shown);
  // A small negative value would be printed as "-0.000".
  if (std::string_view(digits).find_first_not_of("-0.") == std::string_view::npos) {
    std::snprintf(digits, sizeof(digits), "%.*f", decimals, 0.0);
  }
  return digits;
}

std::string SweepFigure::SignedNumber(double value) const {
  const std::string text = Number(value);
  return value > 0 && text.find_first_not_of("0.") != std::string::npos ? "+" + text : text;
}

absl::StatusOr<SweepFigure> ResolveFigure(std::string_view text,
                                          const std::vector<std::string>& known) {
  // A name may have a - of its own, so the first one need not be the minus:
  // "owner-known-fail-known" is the difference of "owner-known" and "fail-known".
  size_t minus = Resolve(text, known).empty() ? text.find('-') : std::string_view::npos;
  while (minus != std::string_view::npos && Resolve(text.substr(0, minus), known).empty()) {
    const size_t next = text.find('-', minus + 1);
    if (next == std::string_view::npos) break;
    minus = next;
  }
  SweepFigure figure;
  const std::string_view first = text.substr(0, minus);
  figure.first = Resolve(first, known);
  if (figure.first.empty()) return Unknown(first, known);
  figure.unit = UnitOf(figure.first);
  figure.text = WithoutUnit(figure.first);
  if (minus == std::string_view::npos) return figure;
  const std::string_view subtracted = text.substr(minus + 1);
  figure.subtracted = Resolve(subtracted, known);
  if (figure.subtracted.empty()) return Unknown(subtracted, known);
  figure.text += "-" + std::string(WithoutUnit(figure.subtracted));
  if (UnitOf(figure.subtracted) != figure.unit) {
    return absl::InvalidArgumentError(Quoted(figure.text) +
                                      " is a difference of two units, expected one unit");
  }
  return figure;
}

}  // namespace gossamer::tool
