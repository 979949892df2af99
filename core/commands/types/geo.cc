// The commands of places, which are members of sorted sets. SOURCE: Valkey 9.1, geo.c
// georadiusGeneric() and its neighbours.
#include <algorithm>
#include <array>
#include <cmath>
#include <numbers>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/table/families.h"
#include "core/commands/util/geo_cells.h"
#include "core/commands/util/numbers.h"
#include "core/resp/double_text.h"

namespace gossamer {
namespace {

using Words = std::span<const std::string_view>;

// ---- Words and replies ----

// These read a part of a command and return what is wrong with it, or nothing.
std::string ReadPoint(Words words, GeoPoint* point) {
  const std::optional<double> longitude = ParseDouble(words[0]);
  const std::optional<double> latitude = ParseDouble(words[1]);
  if (!longitude || !latitude) return "ERR value is not a valid float";
  const auto& [low, high] = kGeoLimits;
  if (*longitude < low.longitude || *longitude > high.longitude || *latitude < low.latitude ||
      *latitude > high.latitude) {
    return absl::StrFormat("ERR invalid longitude,latitude pair %f,%f", *longitude, *latitude);
  }
  *point = {*longitude, *latitude};
  return "";
}

std::string ReadUnit(std::string_view word, double* metres) {
  constexpr std::pair<std::string_view, double> kUnits[] = {
      {"m", 1}, {"km", 1000}, {"ft", 0.3048}, {"mi", 1609.34}};
  for (const auto& [name, length] : kUnits) {
    if (!IsWord(word, name)) continue;
    *metres = length;
    return "";
  }
  return "ERR unsupported unit provided. please use M, KM, FT, MI";
}

std::string DistanceText(double distance) { return absl::StrFormat("%.4f", distance); }

void ReplyPoint(Call& call, GeoPoint point) {
  call.reply.Array(2);
  for (const double degrees : {point.longitude, point.latitude}) {
    std::string text = absl::StrFormat("%.17f", degrees);
    text.resize(text.find_last_not_of('0') + 1);
    if (text.ends_with('.')) text.pop_back();
    call.reply.resp3() ? call.reply.Raw("," + text + "\r\n") : call.reply.Bulk(text);
  }
}

std::optional<uint64_t> ScoreOf(const SortedKey& set, std::string_view member) {
  const auto score = set.value() == nullptr ? std::nullopt : set.value()->Score(member);
  // Other sorted sets have scores that are no place.
  constexpr double kMaxScore = uint64_t{1} << 55;
  if (!score) return std::nullopt;
  return static_cast<uint64_t>(std::clamp(*score, 0.0, kMaxScore));
}

// ---- Single members ----

void GeoAdd(Call& call) {
  AddOptions options;
  size_t at = 2;
  for (; at < call.words.size(); ++at) {
    bool* const option = IsWord(call.words[at], "nx")   ? &options.only_new
                         : IsWord(call.words[at], "xx") ? &options.only_present
                         : IsWord(call.words[at], "ch") ? &options.counts_changes
                                                        : nullptr;
    if (option == nullptr) break;
    *option = true;
  }
  const Words places = call.words.subspan(at);
  if (places.empty() || places.size() % 3 != 0 || (options.only_new && options.only_present)) {
    return call.reply.Error(kSyntaxError);
  }
  std::vector<ScoredMember> members;
  for (size_t i = 0; i < places.size(); i += 3) {
    GeoPoint point;
    const std::string error = ReadPoint(places.subspan(i), &point);
    if (!error.empty()) return call.reply.Error(error);
    members.push_back({static_cast<double>(GeoScore(point)), places[i + 2]});
  }
  AddMembers(call, options, members);
}

void GeoDist(Call& call) {
  double unit = 1;
  if (call.words.size() > 5) return call.reply.Error(kSyntaxError);
  if (call.words.size() == 5) {
    const std::string error = ReadUnit(call.words[4], &unit);
    if (!error.empty()) return call.reply.Error(error);
  }
  const SortedKey set(call, call.keys[0]);
  if (!set.ok()) return;
  const auto from = ScoreOf(set, call.words[2]);
  const auto to = ScoreOf(set, call.words[3]);
  if (!from || !to) return call.reply.Null();
  call.reply.Bulk(DistanceText(GeoDistance(GeoPointOf(*from), GeoPointOf(*to)) / unit));
}

void GeoHash(Call& call) {
  const SortedKey set(call, call.keys[0]);
  if (!set.ok()) return;
  call.reply.Array(call.words.size() - 2);
  for (const std::string_view member : call.words.subspan(2)) {
    const auto score = ScoreOf(set, member);
    score ? call.reply.Bulk(GeoHashText(*score)) : call.reply.Null();
  }
}

void GeoPos(Call& call) {
  const SortedKey set(call, call.keys[0]);
  if (!set.ok()) return;
  call.reply.Array(call.words.size() - 2);
  for (const std::string_view member : call.words.subspan(2)) {
    const auto score = ScoreOf(set, member);
    score ? ReplyPoint(call, GeoPointOf(*score)) : call.reply.NullArray();
  }
}

// ---- Searches ----

enum class Shape : uint8_t { kNone, kCircle, kBox, kPolygon };
enum class SearchOrder : uint8_t { kAsFound, kNearest, kFarthest };

struct Query {
  Shape shape = Shape::kNone;
  bool has_center = false;
  GeoPoint center;
  double unit = 1;  // metres
  // In units: the radius of a circle, half the sides of a box.
  double width = 0;
  double height = 0;
  std::vector<GeoPoint> corners;  // of a polygon

  SearchOrder order = SearchOrder::kAsFound;
  int64_t count = 0;  // 0: all
  bool any = false;   // the first that are found
  bool with_distance = false;
  bool with_score = false;
  bool with_place = false;
  std::optional<std::string_view> store;
  bool stores_distance = false;
};

struct GeoMatch {
  HeldText member;
  double score = 0;
  double distance = 0;  // metres
};

// Reads what follows the key of a search.
class QueryReader {
 public:
  QueryReader(const Call& call, const SortedKey& set)
      : name_(call.command.name), words_(call.words), set_(set) {
    if (!searches()) return;
    at_ = name_ == "geosearchstore" ? 3 : 2;
    if (at_ == 3) query_.store = words_[1];
  }

  // Returns an error, or nothing.
  std::string Read(Query* query) {
    std::string error = searches() ? "" : ReadCircle();
    while (error.empty() && at_ < words_.size()) {
      error = ReadOption(words_[at_++]);
    }
    if (error.empty()) error = Conflict();
    *query = std::move(query_);
    return error;
  }

 private:
  bool searches() const { return name_.starts_with("geosearch"); }
  size_t left() const { return words_.size() - at_; }
  Words Take(size_t count) {
    at_ += count;
    return words_.subspan(at_ - count, count);
  }

  // GEORADIUS and GEORADIUSBYMEMBER begin with a place and a radius.
  std::string ReadCircle() {
    at_ = 2;
    query_.shape = Shape::kCircle;
    const bool by_member = name_.starts_with("georadiusbymember");
    if (by_member && set_.value() == nullptr) {
      // Without a key, the member and its radius are not checked.
      query_.has_center = true;
      Take(3);
      return "";
    }
    const std::string error = by_member ? ReadMember(Take(1)[0]) : ReadCenter(Take(2));
    return error.empty() ? ReadSides(Take(2)) : error;
  }

  std::string ReadMember(std::string_view member) {
    query_.has_center = true;
    if (set_.value() == nullptr) return "";
    const auto score = ScoreOf(set_, member);
    if (!score) return "ERR member " + std::string(member) + " does not exist";
    query_.center = GeoPointOf(*score);
    return "";
  }

  std::string ReadCenter(Words words) {
    query_.has_center = true;
    return ReadPoint(words, &query_.center);
  }

  // A radius, or a width and a height, and their unit.
  std::string ReadSides(Words words) {
    const bool circle = words.size() == 2;
    query_.shape = circle ? Shape::kCircle : Shape::kBox;
    const std::optional<double> width = ParseDouble(words[0]);
    const std::optional<double> height = ParseDouble(words[circle ? 0 : 1]);
    if (!width) return circle ? "ERR need numeric radius" : "ERR need numeric width";
    if (!height) return "ERR need numeric height";
    if (*width < 0 || *height < 0) {
      return circle ? "ERR radius cannot be negative" : "ERR height or width cannot be negative";
    }
    query_.width = circle ? *width : *width / 2;
    query_.height = circle ? *height : *height / 2;
    return ReadUnit(words.back(), &query_.unit);
  }

  std::string ReadPolygon() {
    const std::optional<int64_t> corners = ParseInteger(Take(1)[0]);
    if (!corners || !std::in_range<int32_t>(*corners)) return "ERR invalid number of vertices";
    if (*corners < 3 || static_cast<uint64_t>(*corners) > left() / 2) {
      return "ERR GEOSEARCH BYPOLYGON must have at least 3 vertices";
    }
    query_.shape = Shape::kPolygon;
    query_.corners.resize(static_cast<size_t>(*corners));
    for (GeoPoint& corner : query_.corners) {
      std::string error = ReadPoint(Take(2), &corner);
      if (!error.empty()) return error;
    }
    return "";
  }

  std::string ReadOption(std::string_view word) {
    Query& q = query_;
    const std::pair<std::string_view, bool*> switches[] = {{"withdist", &q.with_distance},
                                                           {"withhash", &q.with_score},
                                                           {"withcoord", &q.with_place},
                                                           {"any", &q.any}};
    for (const auto& [name, option] : switches) {
      if (!IsWord(word, name)) continue;
      *option = true;
      return "";
    }
    if (IsWord(word, "asc") || IsWord(word, "desc")) {
      q.order = IsWord(word, "asc") ? SearchOrder::kNearest : SearchOrder::kFarthest;
      return "";
    }
    if (IsWord(word, "count") && left() >= 1) {
      const std::optional<int64_t> count = ParseInteger(Take(1)[0]);
      if (!count) return std::string(kNotInteger);
      q.count = *count;
      return *count > 0 ? "" : "ERR COUNT must be > 0";
    }
    return searches() ? ReadSearchOption(word) : ReadStore(word);
  }

  std::string ReadStore(std::string_view word) {
    const bool distance = IsWord(word, "storedist");
    const bool may = (distance || IsWord(word, "store")) && !name_.ends_with("_ro") && left() >= 1;
    if (!may) return std::string(kSyntaxError);
    query_.store = Take(1)[0];
    query_.stores_distance = distance;
    return "";
  }

  std::string ReadSearchOption(std::string_view word) {
    Query& q = query_;
    const bool polygon = q.shape == Shape::kPolygon;
    if (IsWord(word, "storedist") && q.store) {
      q.stores_distance = true;
      return "";
    }
    if (IsWord(word, "frommember") && left() >= 1 && !from_place_ && !polygon) {
      from_member_ = true;
      return ReadMember(Take(1)[0]);
    }
    if (IsWord(word, "fromlonlat") && left() >= 2 && !from_member_ && !polygon) {
      from_place_ = true;
      return ReadCenter(Take(2));
    }
    const bool free = q.shape == Shape::kNone;
    if (IsWord(word, "byradius") && left() >= 2 && (free || q.shape == Shape::kCircle)) {
      return ReadSides(Take(2));
    }
    if (IsWord(word, "bybox") && left() >= 3 && (free || q.shape == Shape::kBox)) {
      return ReadSides(Take(3));
    }
    if (IsWord(word, "bypolygon") && left() >= 2 && (free || polygon) && !q.has_center) {
      return ReadPolygon();
    }
    return std::string(kSyntaxError);
  }

  std::string Conflict() const {
    const Query& q = query_;
    if (q.store && (q.with_distance || q.with_score || q.with_place)) {
      return std::string(searches() ? "ERR GEOSEARCHSTORE" : "ERR STORE option in GEORADIUS") +
             " is not compatible with WITHDIST, WITHHASH and WITHCOORD options";
    }
    if (!q.has_center && q.shape != Shape::kPolygon) {
      return "ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for " +
             std::string(words_[0]);
    }
    if (q.shape == Shape::kNone) {
      return "ERR exactly one of BYRADIUS, BYBOX and BYPOLYGON can be specified for " +
             std::string(words_[0]);
    }
    if (q.any && q.count == 0) return "ERR the ANY argument requires COUNT argument";
    return "";
  }

  const std::string_view name_;
  const Words words_;
  const SortedKey& set_;
  Query query_;
  size_t at_ = 0;
  bool from_member_ = false;
  bool from_place_ = false;
};

// Returns the middle of the corners, as seen from within the earth.
GeoPoint MiddleOf(const std::vector<GeoPoint>& corners) {
  constexpr double kDegree = std::numbers::pi / 180;
  double x = 0;
  double y = 0;
  double z = 0;
  for (const GeoPoint& corner : corners) {
    const double longitude = corner.longitude * kDegree;
    const double latitude = corner.latitude * kDegree;
    x += std::cos(latitude) * std::cos(longitude);
    y += std::cos(latitude) * std::sin(longitude);
    z += std::sin(latitude);
  }
  return {std::atan2(y, x) / kDegree, std::atan2(z, std::sqrt(x * x + y * y)) / kDegree};
}

// Counts the sides that a way to the east crosses.
bool IsInPolygon(const std::vector<GeoPoint>& corners, GeoPoint point) {
  bool inside = false;
  GeoPoint last = corners.back();
  for (const GeoPoint& corner : corners) {
    const bool between = (corner.latitude > point.latitude) != (last.latitude > point.latitude);
    if (between && point.longitude < (last.longitude - corner.longitude) *
                                             (point.latitude - corner.latitude) /
                                             (last.latitude - corner.latitude) +
                                         corner.longitude) {
      inside = !inside;
    }
    last = corner;
  }
  return inside;
}

std::optional<double> DistanceWithin(const Query& q, GeoPoint point) {
  if (q.shape == Shape::kPolygon && !IsInPolygon(q.corners, point)) return std::nullopt;
  if (q.shape == Shape::kBox) {
    const GeoPoint beside = {q.center.longitude, point.latitude};
    if (GeoDistance(q.center, beside) > q.height * q.unit) return std::nullopt;
    if (GeoDistance(point, beside) > q.width * q.unit) return std::nullopt;
  }
  const double distance = GeoDistance(q.center, point);
  if (q.shape == Shape::kCircle && distance > q.width * q.unit) return std::nullopt;
  return distance;
}

std::vector<ScoreRange> CoverOf(Query* q) {
  if (q->shape != Shape::kPolygon) {
    const double width = q->width * q->unit;
    const double height = q->height * q->unit;
    const double radius = q->shape == Shape::kCircle ? width : std::hypot(width, height);
    return GeoCover(q->center, radius, GeoBoundsAround(q->center, width, height));
  }
  GeoBounds bounds = {q->corners[0], q->corners[0]};
  for (const auto& [longitude, latitude] : q->corners) {
    bounds.low = {std::min(bounds.low.longitude, longitude),
                  std::min(bounds.low.latitude, latitude)};
    bounds.high = {std::max(bounds.high.longitude, longitude),
                   std::max(bounds.high.latitude, latitude)};
  }
  q->center = MiddleOf(q->corners);
  // Corners on opposite sides of the earth have their middle near a pole, where there are no cells.
  if (std::abs(q->center.latitude) > kGeoLimits.high.latitude) {
    q->center = {(bounds.low.longitude + bounds.high.longitude) / 2,
                 (bounds.low.latitude + bounds.high.latitude) / 2};
  }
  double radius = 0;
  for (const double longitude : {bounds.low.longitude, bounds.high.longitude}) {
    for (const double latitude : {bounds.low.latitude, bounds.high.latitude}) {
      radius = std::max(radius, GeoDistance(q->center, {longitude, latitude}));
    }
  }
  return GeoCover(q->center, radius, bounds);
}

std::vector<GeoMatch> Search(const SortedTable& set, Query* q) {
  std::vector<GeoMatch> found;
  const auto enough = [&] { return q->any && found.size() == static_cast<size_t>(q->count); };
  for (const ScoreRange& range : CoverOf(q)) {
    const size_t first = set.CountBelow(static_cast<double>(range.begin), false);
    set.VisitFrom(first, [&](const Field& member) {
      const double score = member.score;
      if (enough() || score >= static_cast<double>(range.end)) return false;
      const auto place = static_cast<uint64_t>(score);
      const std::optional<double> distance = DistanceWithin(*q, GeoPointOf(place));
      if (distance) found.push_back({member.name, score, *distance});
      return true;
    });
  }
  // Without ANY a count means the nearest.
  if (q->count != 0 && q->order == SearchOrder::kAsFound && !q->any)
    q->order = SearchOrder::kNearest;
  const bool far = q->order == SearchOrder::kFarthest;
  if (q->order != SearchOrder::kAsFound) {
    std::stable_sort(found.begin(), found.end(), [far](const GeoMatch& a, const GeoMatch& b) {
      return far ? a.distance > b.distance : a.distance < b.distance;
    });
  }
  if (q->count != 0) found.resize(std::min(found.size(), static_cast<size_t>(q->count)));
  return found;
}

void Store(Call& call, const Query& q, const std::vector<GeoMatch>& found) {
  std::vector<double> scores;
  scores.reserve(found.size());
  std::vector<std::string_view> elements;
  for (const GeoMatch& one : found) {
    scores.push_back(q.stores_distance ? one.distance / q.unit : one.score);
    elements.push_back(one.member.view());
    elements.emplace_back(reinterpret_cast<const char*>(&scores.back()), sizeof(double));
  }
  const Key to = call.data.keys.KeyOf(*q.store);
  auto value = MakeCollection(call.data.keys, ValueType::kSortedSet, elements);
  StoreCollection(call, to, ValueType::kSortedSet, std::move(value));
  const bool searches = call.command.name.starts_with("geosearch");
  if (!found.empty()) {
    NoteKeyEvent(call, KeyEventKind::kSortedSet, searches ? "geosearchstore" : "georadiusstore",
                 to.text);
  }
  call.reply.Integer(static_cast<int64_t>(found.size()));
}

void GeoSearch(Call& call) {
  const SortedKey set(call, call.keys[call.command.name == "geosearchstore" ? 1 : 0]);
  set.CountAsRead();
  if (!set.ok()) return;
  Query q;
  const std::string error = QueryReader(call, set).Read(&q);
  if (!error.empty()) return call.reply.Error(error);
  const std::vector<GeoMatch> found =
      set.value() == nullptr ? std::vector<GeoMatch>() : Search(*set.value(), &q);
  if (q.store) return Store(call, q, found);
  const size_t extras =
      (q.with_distance ? 1u : 0u) + (q.with_score ? 1u : 0u) + (q.with_place ? 1u : 0u);
  call.reply.Array(found.size());
  for (const GeoMatch& one : found) {
    if (extras != 0) call.reply.Array(1 + extras);
    call.reply.Bulk(one.member.view());
    if (q.with_distance) call.reply.Bulk(DistanceText(one.distance / q.unit));
    if (q.with_score) call.reply.Integer(static_cast<int64_t>(one.score));
    if (q.with_place) ReplyPoint(call, GeoPointOf(static_cast<uint64_t>(one.score)));
  }
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

constexpr KeyUse kStored = kOverwrite | kUpdate;
constexpr KeyUse kStoredByOption = kStored | kVariableFlags;

// clang-format off
constexpr Command kGeoCommands[] = {
    {"geoadd", -5, kWrite | kDenyOom, kGeo, "3.2.0", GeoAdd,
     "Adds members to a geospatial index, or updates their positions.", {KeyAt(1, kReadWrite | kUpdate)}},
    {"geodist", -4, kReadOnly, kGeo, "3.2.0", GeoDist,
     "Returns the distance between two geospatial members.", {KeyAt(1, kRead | kAccess)}},
    {"geohash", -2, kReadOnly, kGeo, "3.2.0", GeoHash,
     "Returns the positions of members as geohashes.", {KeyAt(1, kRead | kAccess)}},
    {"geopos", -2, kReadOnly, kGeo, "3.2.0", GeoPos,
     "Returns the longitudes and latitudes of members.", {KeyAt(1, kRead | kAccess)}},
    {"georadius", -6, kWrite | kDenyOom | kMovableKeys, kGeo, "3.2.0", GeoSearch,
     "Returns or stores the members within a radius of a point.",
     {{KeyAt(1, kRead | kAccess), KeysAfter("STORE", 6, kStoredByOption),
       KeysAfter("STOREDIST", 6, kStoredByOption)}}},
    {"georadius_ro", -6, kReadOnly, kGeo, "3.2.10", GeoSearch,
     "Returns the members within a radius of a point.", {KeyAt(1, kRead | kAccess)}},
    {"georadiusbymember", -5, kWrite | kDenyOom | kMovableKeys, kGeo, "3.2.0", GeoSearch,
     "Returns or stores the members within a radius of another member.",
     {{KeyAt(1, kRead | kAccess), KeysAfter("STORE", 5, kStoredByOption),
       KeysAfter("STOREDIST", 5, kStoredByOption)}}},
    {"georadiusbymember_ro", -5, kReadOnly, kGeo, "3.2.10", GeoSearch,
     "Returns the members within a radius of another member.", {KeyAt(1, kRead | kAccess)}},
    {"geosearch", -7, kReadOnly, kGeo, "6.2.0", GeoSearch,
     "Returns the members within a circle, a box or a polygon.", {KeyAt(1, kRead | kAccess)}},
    {"geosearchstore", -8, kWrite | kDenyOom, kGeo, "6.2.0", GeoSearch,
     "Stores the members within a circle, a box or a polygon.",
     {{KeyAt(1, kStored), KeyAt(2, kRead | kAccess)}}},
};
// clang-format on

}  // namespace

std::span<const Command> GeoCommands() { return kGeoCommands; }

}  // namespace gossamer
