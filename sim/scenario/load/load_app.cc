// This file reads the section `app` of a scenario.
#include <algorithm>
#include <string>
#include <utility>

#include "core/base/words.h"
#include "sim/scenario/load/load_parts.h"

namespace gossamer::sim {
namespace {

// Containers also have underscores. SOURCE: https://www.rfc-editor.org/rfc/rfc1123#section-2.1
bool IsHostName(const std::string& name) {
  constexpr size_t kMaxBytes = 253;
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  const auto is_allowed = [&](char c) {
    return is_letter(c) || (c >= '0' && c <= '9') || c == '-' || c == '.' || c == '_';
  };
  return name.size() <= kMaxBytes && std::ranges::any_of(name, is_letter) &&
         std::ranges::all_of(name, is_allowed) && name != "localhost";
}

void ReadApp(const MapReader& app, LoadContext* context, AppSpec* spec) {
  app.Read("copies", &spec->copies);
  app.Read("grace", &spec->grace);
  app.Read("names", &spec->names);
  for (const std::string& name : spec->names) {
    if (IsHostName(name)) continue;
    ErrorAt(context->sink, *app.Value("names"), Quoted(name) + " cannot be a name of the cluster",
            "write a host name without a port, such as cache.internal");
  }
  if (const TreeNode* beside = app.Value("beside")) {
    Target target;
    if (LoadTarget(*beside, context, &target)) spec->beside = std::move(target);
  }
}

}  // namespace

void LoadApp(const MapReader& root, LoadContext* context) {
  const TreeNode* value = root.Value("app");
  if (value == nullptr && !context->has_application) return;
  Scenario& scenario = *context->scenario;
  AppSpec& spec = scenario.app.emplace();
  if (value != nullptr) {
    const MapReader app(*value, Section::kApp, context->sink);
    if (app.ok()) ReadApp(app, context, &spec);
  }
  if (root.Has("workload")) return;
  scenario.workload = WorkloadSpec::WithoutClients();
  if (scenario.data) {
    ErrorAt(context->sink, root.KeyNode("data"),
            "data models a data set without keys, but an application writes real ones",
            "remove data");
  }
  if (scenario.replication.write_bytes_per_s != 0) {
    ErrorAt(context->sink, root.KeyNode("replication"),
            "write_rate models writes without keys, but an application writes real ones",
            "remove write_rate");
  }
}

}  // namespace gossamer::sim
