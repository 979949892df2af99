// JsonFields produces a JSON object or its JSON Schema from one list of fields:
//
//   void SyncFields(const SyncTotals& syncs, JsonFields& out) {
//     out.Add("longest_full_us", syncs.longest_full, "duration of the longest full sync");
//   }
//
// A field's schema follows from its C++ type. Times are microseconds, and an empty optional is
// null. For the schema, nested functions are called with default-constructed values, which they
// must tolerate. Thread safety: none.
#ifndef GOSSAMER_SIM_REPORT_JSON_JSON_FIELDS_H_
#define GOSSAMER_SIM_REPORT_JSON_JSON_FIELDS_H_

#include <initializer_list>
#include <optional>
#include <ranges>
#include <span>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "nlohmann/json.hpp"
#include "sim/measure/run_report.h"
#include "sim/report/json/schema_fields.h"

namespace gossamer::sim {

class JsonFields {
 public:
  using Json = nlohmann::ordered_json;
  using Fields = absl::FunctionRef<void(JsonFields&)>;

  static Json Value(Fields fields);
  // Adds the schemas that the result refers to to *definitions.
  static Json Schema(Fields fields, Json* definitions);

  template <class T>
  void Add(std::string_view key, const T& value, std::string_view about) {
    Put(key, is_schema() ? SchemaOf<T>() : ValueOf(value), about);
  }
  // For a field whose schema is stricter than its type.
  template <class T>
  void Add(std::string_view key, const T& value, std::string_view about, const Json& schema) {
    Put(key, is_schema() ? schema : ValueOf(value), about);
  }

  void Object(std::string_view key, std::string_view about, Fields fields);
  template <class T, class Function>
  void Object(std::string_view key, const T& value, std::string_view about, Function fields) {
    Put(key, Nested(value, fields), about);
  }
  // `value` is an optional or a pointer.
  template <class T, class Function>
  void ObjectOrNull(std::string_view key, const T& value, std::string_view about, Function fields) {
    if (!is_schema()) return Put(key, value ? Nested(*value, fields) : Json(), about);
    Put(key, OrNull(Nested(std::remove_cvref_t<decltype(*value)>(), fields)), about);
  }
  template <class Items, class Function>
  void List(std::string_view key, const Items& items, std::string_view about, Function fields) {
    using Item = std::ranges::range_value_t<Items>;
    if (is_schema()) return Put(key, ListOf(Nested(Item(), fields)), about);
    Json list = Json::array();
    for (const Item& item : items) list.push_back(Nested(item, fields));
    Put(key, std::move(list), about);
  }

  // Makes all further fields optional. Returns whether to add them.
  bool Optional(bool present);
  // Likewise, but they are required if the earlier field `key` has that value.
  bool OnlyIf(const char* key, const char* value);
  // Moves this object's schema to the definitions. `name` must be a constant.
  void Define(const char* name) { name_ = name; }

 private:
  explicit JsonFields(Json* definitions);
  bool is_schema() const { return definitions_ != nullptr; }
  void Put(std::string_view key, Json json, std::string_view about);
  Json VerdictReference();
  static Json OrNull(Json schema);

  template <class T, class Function>
  Json Nested(const T& value, Function fields) {
    const auto bound = [&](JsonFields& out) { fields(value, out); };
    return is_schema() ? Schema(bound, definitions_) : Value(bound);
  }

  template <class T>
  static Json ValueOf(const T& value) {
    return Json(value);
  }
  static Json ValueOf(Duration length) { return length.us; }
  static Json ValueOf(Instant at) { return at.us; }
  static Json ValueOf(NodeIndex node) { return node.value; }
  static Json ValueOf(SlotRange range) { return {range.first, range.last}; }
  static Json ValueOf(Verdict verdict) { return VerdictName(verdict); }
  template <class T>
  static Json ValueOf(const std::optional<T>& value) {
    return value ? ValueOf(*value) : Json();
  }
  template <class T>
  static Json ValueOf(const std::vector<T>& items) {
    Json list = Json::array();
    for (const T& item : items) list.push_back(ValueOf(item));
    return list;
  }

  template <class T>
  Json SchemaOf() {
    if constexpr (std::is_same_v<T, bool>) {
      return FormSchema(Form::kFlag);
    } else if constexpr (std::is_unsigned_v<T> || std::is_same_v<T, NodeIndex>) {
      return FormSchema(Form::kCount);
    } else if constexpr (std::is_integral_v<T> || std::is_same_v<T, Duration> ||
                         std::is_same_v<T, Instant>) {
      return FormSchema(Form::kTime);
    } else if constexpr (std::is_same_v<T, Verdict>) {
      return VerdictReference();
    } else if constexpr (std::is_convertible_v<T, std::string_view>) {
      return FormSchema(Form::kText);
    } else if constexpr (std::ranges::range<T>) {
      return ListOf(SchemaOf<typename T::value_type>());
    } else {
      return OrNull(SchemaOf<typename T::value_type>());
    }
  }

  Json* definitions_;  // null when producing a value
  Json json_ = Json::object();
  const char* required_ = "/required";  // where the schema lists further keys; null: nowhere
  const char* name_ = nullptr;
};

// Returns a whole schema document.
nlohmann::ordered_json SchemaDocument(std::string_view title, std::string_view about,
                                      const nlohmann::ordered_json& schema,
                                      const nlohmann::ordered_json& definitions);

// Fields that the reports of simulated and real runs share.
void StepFields(const TimelineStep& step, JsonFields& out);
void PhaseField(std::string_view phase, JsonFields& out);
// Adds min_us for 0, p50_us for 50 and max_us for 100.
void QuantileFields(std::span<const Duration> sorted, std::initializer_list<uint32_t> percents,
                    JsonFields& out);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_JSON_JSON_FIELDS_H_
