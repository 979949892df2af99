// Key() makes a row of keys.h, which always has a reader and a writer. They come from its field:
//
//   Member<&TimelineItem::pod, &PodSpec::down>()  the member gives the type, the default, the
//                                                 reader and the writer
//   Member<&AppSpec::http>().ReadBy<ReadHttp>()   the same with another reader; also WrittenBy
//   ByHand<ReadAt, AtText>()                      a key that is not one member
//   Nested<Scenario>()                            a map whose keys describe the same object
//   Expanded<TimelineItem>()                      a key that no Scenario keeps
//
// A reader is `bool (const MapReader&, Object*)`, or returns nothing if nobody asks whether the
// value was valid. A writer is `std::string (const Object&)`. Each row instantiates two one-line
// functions; keep the work out of the templates. All of this is internal to the loader.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_FIELDS_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_FIELDS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/base/enum_names.h"
#include "sim/scenario/load/keys.h"
#include "sim/scenario/load/reader.h"
#include "sim/scenario/load/writer.h"

namespace gossamer::sim {

// For the ranges of durations.
inline constexpr int64_t kSecondUs = 1'000'000;
inline constexpr int64_t kHourUs = 3600 * kSecondUs;
inline constexpr int64_t kDayUs = 24 * kHourUs;

namespace fields_internal {

template <class Object, auto... kPath>
bool ReadMember(const MapReader& map, const KeyInfo& row, void* object) {
  return map.Has(row.key) && map.Read(row.key, &(*static_cast<Object*>(object).*....*kPath));
}

template <class Object, auto... kPath>
std::string WriteMember(const KeyInfo& row, const void* object) {
  return WrittenValue(row, (*static_cast<const Object*>(object).*....*kPath));
}

template <class Object, auto kRead>
bool CallReader(const MapReader& map, const KeyInfo& /*row*/, void* object) {
  if constexpr (std::is_void_v<decltype(kRead(map, nullptr))>) {
    kRead(map, static_cast<Object*>(object));
    return true;
  } else {
    return kRead(map, static_cast<Object*>(object));
  }
}

template <class Object, auto kWrite>
std::string CallWriter(const KeyInfo& /*row*/, const void* object) {
  return kWrite(*static_cast<const Object*>(object));
}

inline bool ReadNothing(const MapReader& /*map*/, const KeyInfo& /*row*/, void* /*object*/) {
  return true;
}
inline std::string WriteNothing(const KeyInfo& /*row*/, const void* /*object*/) { return ""; }

template <class Enum>
std::vector<std::string_view> EnumWords() {
  return {kNamesOf<Enum>.data(), kNamesOf<Enum>.data() + kCount<Enum>};
}

// These are only for decltype.
template <class T, class Object>
Object ObjectOf(T Object::* member);
template <class Object>
Object ObjectOf(std::string (*write)(const Object&));
template <class T>
T Unwrapped(const std::optional<T>&);
template <class T>
T Unwrapped(const T&);

template <class T>
consteval ValueType TypeOf() {
  if (std::is_same_v<T, bool>) return ValueType::kBoolean;
  if (std::is_integral_v<T>) return ValueType::kInteger;
  if (std::is_enum_v<T>) return ValueType::kWord;
  if (std::is_same_v<T, std::string>) return ValueType::kText;
  if (std::is_same_v<T, Duration>) return ValueType::kDuration;
  if (std::is_same_v<T, Ppm>) return ValueType::kShare;
  if (std::is_same_v<T, LatencySpec>) return ValueType::kLatency;
  if (std::is_same_v<T, std::vector<int64_t>>) return ValueType::kNumbers;
  if (std::is_same_v<T, std::vector<std::string>>) return ValueType::kNames;
  return ValueType::kSection;
}

template <class Object>
struct FieldOf : KeyField {
  constexpr FieldOf(Reader reader, Writer writer)
      : KeyField{DefaultObject<Object>, reader, writer} {}

  template <auto kRead>
  consteval FieldOf ReadBy() {
    read = CallReader<Object, kRead>;
    return *this;
  }
  template <auto kWrite>
  consteval FieldOf WrittenBy() {
    write = CallWriter<Object, kWrite>;
    return *this;
  }
};

template <class Object, auto... kPath>
consteval FieldOf<Object> FieldAt() {
  using T = decltype(Unwrapped((std::declval<Object&>().*....*kPath)));
  FieldOf<Object> field(ReadMember<Object, kPath...>, WriteMember<Object, kPath...>);
  field.type = TypeOf<T>();
  if constexpr (std::is_enum_v<T>) field.words = EnumWords<T>;
  return field;
}

}  // namespace fields_internal

template <auto kFirst, auto... kRest>
consteval auto Member() {
  return fields_internal::FieldAt<decltype(fields_internal::ObjectOf(kFirst)), kFirst, kRest...>();
}

template <class Object>
consteval auto Nested() {
  return fields_internal::FieldAt<Object>();
}

// The section's own code turns such a key into something else that is written: `every` into items,
// and `matrix` into scenarios.
template <class Object>
consteval fields_internal::FieldOf<Object> Expanded() {
  return {fields_internal::ReadNothing, fields_internal::WriteNothing};
}

template <auto kRead, auto kWrite>
consteval KeyField ByHand() {
  using Object = decltype(fields_internal::ObjectOf(kWrite));
  return {DefaultObject<Object>, fields_internal::CallReader<Object, kRead>,
          fields_internal::CallWriter<Object, kWrite>};
}

consteval KeyInfo Key(std::string_view key, KeyField field, std::string_view about,
                      KeyOptions options = {}) {
  if (options.words == nullptr) options.words = field.words;
  if (options.type == ValueType::kText) options.type = field.type;
  if (options.type == ValueType::kText && options.words != nullptr)
    options.type = options.child == Section::kNone ? ValueType::kWord : ValueType::kWordOrSection;
  options.always_written |= options.required;
  return {options, key, field, about};
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_FIELDS_H_
