#include "sim/report/json/json_fields.h"

#include <string>

#include "sim/measure/phases.h"

namespace gossamer::sim {

using Json = nlohmann::ordered_json;

JsonFields::JsonFields(Json* definitions) : definitions_(definitions) {
  if (is_schema()) json_ = sim::Object({});
}

Json JsonFields::Value(Fields fields) {
  JsonFields out(nullptr);
  fields(out);
  return std::move(out.json_);
}

Json JsonFields::Schema(Fields fields, Json* definitions) {
  JsonFields out(definitions);
  fields(out);
  if (out.name_ == nullptr) return std::move(out.json_);
  (*definitions)[out.name_] = std::move(out.json_);
  return Reference(out.name_);
}

void JsonFields::Object(std::string_view key, std::string_view about, Fields fields) {
  Put(key, is_schema() ? Schema(fields, definitions_) : Value(fields), about);
}

bool JsonFields::Optional(bool present) {
  required_ = nullptr;
  return present || is_schema();
}

bool JsonFields::OnlyIf(const char* key, const char* value) {
  if (!is_schema()) return json_[key] == value;
  json_["if"]["properties"][key]["const"] = value;
  required_ = "/then/required";
  return true;
}

void JsonFields::Put(std::string_view key, Json json, std::string_view about) {
  if (!is_schema()) {
    json_[std::string(key)] = std::move(json);
    return;
  }
  json_["properties"][std::string(key)] = about.empty() ? json : About(about, json);
  if (required_ != nullptr) json_[Json::json_pointer(required_)].push_back(key);
}

Json JsonFields::VerdictReference() {
  (*definitions_)["verdict"] =
      Words(ValueOf(std::vector{Verdict::kPass, Verdict::kFail, Verdict::kInconclusive}));
  return Reference("verdict");
}

Json JsonFields::OrNull(Json schema) {
  schema["type"] = Json::array({schema["type"], "null"});
  return schema;
}

Json SchemaDocument(std::string_view title, std::string_view about, const Json& schema,
                    const Json& definitions) {
  Json out = {{"$schema", "http://json-schema.org/draft-07/schema#"}, {"title", title}};
  out.update(About(about, schema));
  if (!definitions.empty()) out["definitions"] = definitions;
  return out;
}

void StepFields(const TimelineStep& step, JsonFields& out) {
  out.Add("at_us", step.at, "time from the start of the run");
  out.Add("what", step.word, "name of the fault or action");
  out.Add("text", step.text, "description of the step and its target");
  out.Add("nodes", step.nodes, "indexes of the affected nodes");
  out.Add("refusals", step.refusals, "errors that prevented the step or a part of it");
}

void PhaseField(std::string_view phase, JsonFields& out) {
  Json keys = Json::array();
  for (const Phase& known : Phases()) {
    if (known.of_incident != nullptr) keys.push_back(known.key);
  }
  out.Add("phase", phase, "name of the phase", Words(keys));
}

void QuantileFields(std::span<const Duration> sorted, std::initializer_list<uint32_t> percents,
                    JsonFields& out) {
  for (const uint32_t percent : percents) {
    const std::string name = percent == 0     ? "min"
                             : percent == 100 ? "max"
                                              : "p" + std::to_string(percent);
    out.Add(name + "_us", sorted.empty() ? std::nullopt : std::optional(Quantile(sorted, percent)),
            name + " over the seeds, by nearest rank");
  }
}

}  // namespace gossamer::sim
