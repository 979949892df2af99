#include "core/commands/util/geo_cells.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numbers>

namespace gossamer {
namespace {

constexpr int kMaxHalvings = 26;
constexpr double kEarthRadius = 6372797.560856;
constexpr double kDegree = std::numbers::pi / 180;

// A cell of the grid with 2^halvings columns and as many rows.
struct Cell {
  uint32_t column = 0;  // from the west
  uint32_t row = 0;     // from the south
};

// Puts a 0 in front of each bit.
uint64_t Spread(uint32_t bits) {
  uint64_t wide = bits;
  wide = (wide | wide << 16) & 0x0000ffff0000ffff;
  wide = (wide | wide << 8) & 0x00ff00ff00ff00ff;
  wide = (wide | wide << 4) & 0x0f0f0f0f0f0f0f0f;
  wide = (wide | wide << 2) & 0x3333333333333333;
  return (wide | wide << 1) & 0x5555555555555555;
}

// Takes every other bit.
uint32_t Gather(uint64_t wide) {
  wide &= 0x5555555555555555;
  wide = (wide | wide >> 1) & 0x3333333333333333;
  wide = (wide | wide >> 2) & 0x0f0f0f0f0f0f0f0f;
  wide = (wide | wide >> 4) & 0x00ff00ff00ff00ff;
  wide = (wide | wide >> 8) & 0x0000ffff0000ffff;
  return static_cast<uint32_t>(wide | wide >> 16);
}

uint64_t NumberOf(Cell cell) { return Spread(cell.row) | Spread(cell.column) << 1; }

uint32_t PlaceIn(double value, double low, double high, int halvings) {
  return static_cast<uint32_t>((value - low) / (high - low) *
                               static_cast<double>(uint64_t{1} << halvings));
}

Cell CellAt(GeoPoint point, const GeoBounds& grid, int halvings) {
  return {PlaceIn(point.longitude, grid.low.longitude, grid.high.longitude, halvings),
          PlaceIn(point.latitude, grid.low.latitude, grid.high.latitude, halvings)};
}

GeoBounds BoundsOf(Cell cell, int halvings) {
  const auto all = static_cast<double>(uint64_t{1} << halvings);
  const auto edge = [all](uint32_t place, double low, double high) {
    return low + place / all * (high - low);
  };
  const auto& [low, high] = kGeoLimits;
  return {{edge(cell.column, low.longitude, high.longitude),
           edge(cell.row, low.latitude, high.latitude)},
          {edge(cell.column + 1, low.longitude, high.longitude),
           edge(cell.row + 1, low.latitude, high.latitude)}};
}

// Returns how fine a grid may be so that a cell and its neighbours hold the radius.
int HalvingsFor(double radius, double latitude) {
  constexpr double kHalfAround = 20037726.37;
  if (radius == 0) return kMaxHalvings;
  int halvings = -1;
  for (; radius < kHalfAround; radius *= 2) ++halvings;
  // Cells are narrower near the poles.
  if (std::abs(latitude) > 66) --halvings;
  if (std::abs(latitude) > 80) --halvings;
  return std::clamp(halvings, 1, kMaxHalvings);
}

}  // namespace

uint64_t GeoScore(GeoPoint point) { return NumberOf(CellAt(point, kGeoLimits, kMaxHalvings)); }

GeoPoint GeoPointOf(uint64_t score) {
  const GeoBounds cell = BoundsOf({Gather(score >> 1), Gather(score)}, kMaxHalvings);
  const auto middle = [](double low, double high, double limit) {
    return std::clamp((low + high) / 2, -limit, limit);
  };
  return {middle(cell.low.longitude, cell.high.longitude, kGeoLimits.high.longitude),
          middle(cell.low.latitude, cell.high.latitude, kGeoLimits.high.latitude)};
}

std::string GeoHashText(uint64_t score) {
  constexpr std::string_view kAlphabet = "0123456789bcdefghjkmnpqrstuvwxyz";
  constexpr GeoBounds kWholeEarth = {{-180, -90}, {180, 90}};
  const uint64_t number = NumberOf(CellAt(GeoPointOf(score), kWholeEarth, kMaxHalvings));
  std::string text;
  for (int bits = 47; bits >= 2; bits -= 5) text += kAlphabet[number >> bits & 31];
  // The last character would need three bits more than there are.
  return text + kAlphabet[0];
}

double GeoDistance(GeoPoint a, GeoPoint b) {
  const double latitude_a = a.latitude * kDegree;
  const double latitude_b = b.latitude * kDegree;
  const double across = std::sin((b.longitude * kDegree - a.longitude * kDegree) / 2);
  // Places on one meridian are worth the exact way.
  if (std::abs(across) <= 1e-15) return kEarthRadius * std::abs(latitude_b - latitude_a);
  const double up = std::sin((latitude_b - latitude_a) / 2);
  const double chord = up * up + std::cos(latitude_a) * std::cos(latitude_b) * across * across;
  return 2.0 * kEarthRadius * std::asin(std::sqrt(chord));
}

GeoBounds GeoBoundsAround(GeoPoint center, double half_width, double half_height) {
  const double up = half_height / kEarthRadius / kDegree;
  // A degree of longitude is shortest at the edge that is nearer to a pole.
  const double edge = center.latitude < 0 ? center.latitude - up : center.latitude + up;
  const double across = half_width / kEarthRadius / std::cos(edge * kDegree) / kDegree;
  return {{center.longitude - across, center.latitude - up},
          {center.longitude + across, center.latitude + up}};
}

std::vector<ScoreRange> GeoCover(GeoPoint center, double radius, const GeoBounds& bounds) {
  int halvings = HalvingsFor(radius, center.latitude);
  const auto cell_at = [&halvings](Cell middle, int right, int up) {
    // A place on the eastern or northern limit is beyond the last cell, and stored there.
    if (right == 0 && up == 0) return middle;
    const uint32_t last = (uint32_t{1} << halvings) - 1;
    return Cell{(middle.column + static_cast<uint32_t>(right)) & last,
                (middle.row + static_cast<uint32_t>(up)) & last};
  };
  Cell middle = CellAt(center, kGeoLimits, halvings);
  // A place near the edge of its cell may need larger ones.
  const bool short_of =
      BoundsOf(cell_at(middle, 0, 1), halvings).high.latitude < bounds.high.latitude ||
      BoundsOf(cell_at(middle, 0, -1), halvings).low.latitude > bounds.low.latitude ||
      BoundsOf(cell_at(middle, 1, 0), halvings).high.longitude < bounds.high.longitude ||
      BoundsOf(cell_at(middle, -1, 0), halvings).low.longitude > bounds.low.longitude;
  if (halvings > 1 && short_of) middle = CellAt(center, kGeoLimits, --halvings);

  const GeoBounds own = BoundsOf(middle, halvings);
  // In a grid of two columns each neighbour is on both sides.
  const bool choose = halvings >= 2;
  const bool south = !choose || own.low.latitude >= bounds.low.latitude;
  const bool north = !choose || own.high.latitude <= bounds.high.latitude;
  const bool west = !choose || own.low.longitude >= bounds.low.longitude;
  const bool east = !choose || own.high.longitude <= bounds.high.longitude;
  constexpr std::array<std::array<int, 2>, 9> kAround = {
      {{0, 0}, {0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1}}};
  std::vector<ScoreRange> cover;
  for (const auto& [right, up] : kAround) {
    if ((right > 0 && !east) || (right < 0 && !west) || (up > 0 && !north) || (up < 0 && !south)) {
      continue;
    }
    const uint64_t number = NumberOf(cell_at(middle, right, up));
    const int shift = 2 * (kMaxHalvings - halvings);
    const ScoreRange range = {number << shift, (number + 1) << shift};
    const auto same = [&range](const ScoreRange& other) { return other.begin == range.begin; };
    if (std::none_of(cover.begin(), cover.end(), same)) cover.push_back(range);
  }
  return cover;
}

}  // namespace gossamer
