#include "sim/scenario/load/load_app.h"

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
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

// SOURCE: https://www.rfc-editor.org/rfc/rfc9112#section-3.2.1
bool IsHttpPath(std::string_view path) {
  return path.starts_with('/') && std::ranges::all_of(path, absl::ascii_isgraph);
}

// The simulator frames the body itself.
bool IsHeaderLine(std::string_view line) {
  const size_t colon = line.find(':');
  const std::string name = absl::AsciiStrToLower(std::string(line.substr(0, colon)));
  return colon != std::string_view::npos && !name.empty() && name != "content-length" &&
         name != "transfer-encoding" && std::ranges::all_of(name, absl::ascii_isgraph) &&
         std::ranges::none_of(line, absl::ascii_iscntrl);
}

// Reads a value of the type kTexts. An empty list is an error.
void ReadTexts(const MapReader& map, std::string_view key, bool (*is_valid)(std::string_view),
               const std::string& help, std::vector<std::string>* out) {
  const TreeNode* const value = map.Value(key);
  if (value == nullptr) return;
  const bool is_list = value->kind == TreeNode::Kind::kList && !value->items.empty();
  out->clear();
  for (const TreeNode& item : is_list ? std::span(value->items) : std::span(value, 1)) {
    if (item.kind == TreeNode::Kind::kScalar && is_valid(item.text)) {
      out->push_back(item.text);
    } else if (!item.refused) {
      ErrorAt(map.sink(), item, "invalid value of " + std::string(key), help);
    }
  }
}

void ReadHttp(const MapReader& http, HttpSpec* spec) {
  if (!http.ok()) return;
  http.Read("port", &spec->port);
  ReadTexts(http, "path", IsHttpPath, "write a path without blanks, such as /orders/$N",
            &spec->paths);
  if (http.Read("method", &spec->method) &&
      (spec->method.empty() || !std::ranges::all_of(spec->method, absl::ascii_isupper))) {
    ErrorAt(http.sink(), *http.Value("method"), Quoted(spec->method) + " is no HTTP method",
            "write it in capitals, such as POST");
  }
  ReadTexts(http, "headers", IsHeaderLine,
            "write 'Name: value' in quotes, but neither Content-Length nor Transfer-Encoding",
            &spec->headers);
  http.Read("body", &spec->body);
  http.Read("rate", &spec->rate);
  http.Read("timeout", &spec->timeout);
}

void ReadSupervision(const MapReader& app, AppSpec* spec) {
  app.Read("stop_timeout", &spec->stop_timeout);
  app.Read("check_exit", &spec->check_exit);
  if (spec->check_exit && spec->stop_timeout.us == 0) {
    ErrorAt(app.sink(), app.KeyNode("check_exit"),
            "check_exit has no effect with stop_timeout: 0s, which sends no SIGTERM",
            "remove one of them");
  }
  const bool is_known = ReadEnum(app, Section::kApp, "restart", &spec->restart);
  if (app.Read("restart_delay", &spec->restart_delay) && is_known &&
      spec->restart == AppSpec::Restart::kNo) {
    ErrorAt(app.sink(), app.KeyNode("restart_delay"), "restart_delay has no effect without restart",
            "add restart: on-failure");
  }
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
  ReadSupervision(app, spec);
  app.Read("dns_delay", &spec->dns_delay);
  if (const TreeNode* http = app.Value("http"))
    ReadHttp(MapReader(*http, Section::kHttp, context->sink), &spec->http.emplace());
  if (const TreeNode* beside = app.Value("beside")) {
    Target target;
    if (LoadTarget(*beside, context, &target)) spec->beside = std::move(target);
  }
}

}  // namespace

bool LoadAppSettings(std::string_view text, std::string_view origin,
                     std::vector<Diagnostic>* diagnostics, AppSpec* spec) {
  DiagnosticSink sink(text, origin);
  if (const std::optional<TreeNode> tree = ReadTree(text, &sink)) {
    const MapReader app(*tree, Section::kApp, &sink);
    LoadContext context{.sink = &sink};
    if (app.ok() && app.Has("beside")) {
      ErrorAt(&sink, app.KeyNode("beside"), "beside needs the nodes of a scenario", "remove it");
    } else if (app.ok()) {
      ReadApp(app, &context, spec);
    }
  }
  const bool failed = sink.has_errors();
  sink.Finish(diagnostics);
  return !failed;
}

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
