#include "sim/scenario/load/load_app.h"

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/load/fields.h"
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
      ErrorAt(map.sink(), item, absl::StrCat("invalid value of ", ToAbsl(key)), help);
    }
  }
}

void ReadPaths(const MapReader& http, HttpSpec* spec) {
  ReadTexts(http, "path", IsHttpPath, "write a path without blanks, such as /orders/$N",
            &spec->paths);
}

void ReadHeaders(const MapReader& http, HttpSpec* spec) {
  ReadTexts(http, "headers", IsHeaderLine,
            "write 'Name: value' in quotes, but neither Content-Length nor Transfer-Encoding",
            &spec->headers);
}

void ReadMethod(const MapReader& http, HttpSpec* spec) {
  http.Read("method", &spec->method);
  if (!spec->method.empty() && std::ranges::all_of(spec->method, absl::ascii_isupper)) return;
  ErrorAt(http.sink(), *http.Value("method"), Quoted(spec->method) + " is no HTTP method",
          "write it in capitals, such as POST");
}

constexpr KeyInfo kHttpKeys[] = {
    Key("port", Member<&HttpSpec::port>(), "on which the application listens",
        {.required = true, .min = 1, .max = 65'535}),
    Key("path", Member<&HttpSpec::paths>().ReadBy<ReadPaths>(),
        "the paths, which are used in turn; by default /. Here, in headers and in the body, `$N` "
        "is the number of the request",
        {.type = ValueType::kTexts, .listed_default = kUnlisted}),
    Key("method", Member<&HttpSpec::method>().ReadBy<ReadMethod>(),
        "of all requests; by default GET", {.listed_default = kUnlisted}),
    Key("headers", Member<&HttpSpec::headers>().ReadBy<ReadHeaders>(),
        "further header lines, such as 'Content-Type: application/json'",
        {.type = ValueType::kTexts}),
    Key("body", Member<&HttpSpec::body>(), "of all requests"),
    Key("rate", Member<&HttpSpec::rate>(),
        "requests per second to each copy, whether or not earlier ones have been answered",
        {.min = 1, .max = 1000}),
    Key("timeout", Member<&HttpSpec::timeout>(),
        "a request fails if its response is not complete by then",
        {.min = 1000, .max = 600 * kSecondUs}),
};

constexpr KeyInfo kAppKeys[] = {
    Key("copies", Member<&AppSpec::copies>(),
        "processes that run the command; each finds its number, from 0, in APP_COPY",
        {.always_written = true, .min = 1, .max = 64}),
    Key("beside", Member<&AppSpec::beside>(),
        "the copies share the links of these nodes, chosen by their roles at the start; without it "
        "they reach every machine",
        {.child = Section::kTarget}),
    Key("names", Member<&AppSpec::names>(),
        "host names that resolve to the running nodes, as `valkey` does"),
    Key("grace", Member<&AppSpec::grace>(),
        "how long every slot must have been served at the end, before an application that is not "
        "back has failed",
        {.min = 1'000'000, .max = kDayUs}),
    Key("stop_timeout", Member<&AppSpec::stop_timeout>(),
        "time from SIGTERM, at the end of the run, until a copy is killed; 0s: no SIGTERM",
        {.max = kHourUs}),
    Key("check_exit", Member<&AppSpec::check_exit>(),
        "a copy fails if it crashes after SIGTERM, or exits with another code than 0 or 143"),
    Key("restart", Member<&AppSpec::restart>(), "when a supervisor starts a copy again"),
    Key("restart_delay", Member<&AppSpec::restart_delay>(), "time from an exit to the restart",
        {.min = 100'000, .max = kHourUs}),
    Key("dns_delay", Member<&AppSpec::dns_delay>(),
        "time until `valkey` and `names` show that a node has stopped, started or moved",
        {.max = kHourUs}),
    Key("http", Member<&AppSpec::http>(),
        "each copy gets a steady stream of HTTP requests, once it listens",
        {.child = Section::kHttp}),
};

void ReadApp(MapReader& app, AppSpec* spec) {
  app.ReadAll(spec);
  for (const std::string& name : spec->names) {
    if (IsHostName(name)) continue;
    ErrorAt(app.sink(), *app.Value("names"), Quoted(name) + " cannot be a name of the cluster",
            "write a host name without a port, such as cache.internal");
  }
  if (spec->check_exit && spec->stop_timeout.us == 0) {
    ErrorAt(app.sink(), app.KeyNode("check_exit"),
            "check_exit has no effect with stop_timeout: 0s, which sends no SIGTERM",
            "remove one of them");
  }
  if (app.Took("restart_delay") && !app.Rejected("restart") &&
      spec->restart == AppSpec::Restart::kNo) {
    ErrorAt(app.sink(), app.KeyNode("restart_delay"), "restart_delay has no effect without restart",
            "add restart: on-failure");
  }
}

}  // namespace

constexpr SectionInfo kAppSection = {"app", "your own client program", kAppKeys};
constexpr SectionInfo kHttpSection = {"http", "requests to an application that is a web service",
                                      kHttpKeys};

bool LoadAppSettings(std::string_view text, std::string_view origin,
                     std::vector<Diagnostic>* diagnostics, AppSpec* spec) {
  DiagnosticSink sink(text, origin);
  if (const std::optional<TreeNode> tree = ReadTree(text, &sink)) {
    LoadContext context{.sink = &sink};
    MapReader app(*tree, Section::kApp, &context);
    if (app.ok() && app.Has("beside")) {
      ErrorAt(&sink, app.KeyNode("beside"), "beside needs the nodes of a scenario", "remove it");
    } else if (app.ok()) {
      ReadApp(app, spec);
    }
  }
  const bool failed = sink.has_errors();
  sink.Finish(diagnostics);
  return !failed;
}

void LoadApp(const MapReader& root, Scenario* scenario) {
  if (root.Value("app") == nullptr && !root.context()->has_application) return;
  AppSpec& spec = scenario->app.emplace();
  if (std::optional<MapReader> app = root.Child("app")) ReadApp(*app, &spec);
  if (root.Has("workload")) return;
  if (!scenario->group) scenario->workload = WorkloadSpec::WithoutClients();
  if (scenario->data) {
    ErrorAt(root.sink(), root.KeyNode("data"),
            "data models a data set without keys, but an application writes real ones",
            "remove data");
  }
  if (scenario->replication.write_bytes_per_s != 0) {
    ErrorAt(root.sink(), root.KeyNode("replication"),
            "write_rate models writes without keys, but an application writes real ones",
            "remove write_rate");
  }
}

}  // namespace gossamer::sim
