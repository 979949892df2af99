// Geohash encoding of coordinates as sorted set scores. Nearby grid cells mostly have nearby
// scores.
//
// Longitude and latitude are quantized to 26 bits each and interleaved. A cell of a coarser grid is
// then a range of scores, and nine cells around a place cover what is near.
//
// SOURCE: Valkey 9.1, geohash_helper.c geohashCalculateAreasByShapeWGS84(). Units: degrees and
// metres. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_COMMANDS_UTIL_GEO_CELLS_H_
#define GOSSAMER_CORE_COMMANDS_UTIL_GEO_CELLS_H_

#include <cstdint>
#include <string>
#include <vector>

namespace gossamer {

struct GeoPoint {
  double longitude = 0;
  double latitude = 0;
};

// The corners of what is searched, in degrees.
struct GeoBounds {
  GeoPoint low;
  GeoPoint high;
};

// The grid ends where a Mercator map is as high as it is wide.
inline constexpr GeoBounds kGeoLimits = {{-180, -85.05112878}, {180, 85.05112878}};

// Returns the score of the place. REQUIRES: it is within the limits.
uint64_t GeoScore(GeoPoint point);
// Returns the middle of the score's cell, which is less than a metre across.
GeoPoint GeoPointOf(uint64_t score);
// Returns the standard 11-character geohash string.
std::string GeoHashText(uint64_t score);

// Great-circle distance between two points on a sphere.
double GeoDistance(GeoPoint a, GeoPoint b);
// The corners of a rectangle of this size around a place.
GeoBounds GeoBoundsAround(GeoPoint center, double half_width, double half_height);

// Scores from `begin` on, up to `end`.
struct ScoreRange {
  uint64_t begin = 0;
  uint64_t end = 0;
};
// Returns cells that cover all places within `radius` of the center, and within the bounds: the
// center's first, then its neighbours.
std::vector<ScoreRange> GeoCover(GeoPoint center, double radius, const GeoBounds& bounds);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_UTIL_GEO_CELLS_H_
