#include "tools/gossamer_sim/cli/app_arguments.h"

#include <cstddef>
#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "core/base/words.h"
#include "sim/fuzz/draw_application.h"
#include "sim/scenario/load/load_app.h"
#include "tools/gossamer_sim/cli/command_line.h"
#include "tools/guest/app/load_application.h"

namespace gossamer::tool {
namespace {

void RefuseOtherOptions(const Arguments& a) {
  const std::pair<const char*, bool> options[] = {
      {"--record", !a.trace.record.empty()},
      {"--real", !a.real.programs.empty()},
      {"--threads", a.threads.value_or(1) != 1},
      {"--end-when-settled", a.simulation.end_when_settled},
      {"--end-when-covered", a.sweep.end_when_covered},
      {"--against", !a.fuzz.against.empty() || !a.binary.base_text.empty()},
      {"--beyond", a.fuzz.beyond},
      {"--data", a.fuzz.data_only},
      {"--sync", a.fuzz.sync_only},
      {"--protocol", a.fuzz.protocol_only},
      {"--procedures", a.fuzz.procedures_only},
      {"--errors", a.fuzz.errors_only}};
  for (const auto& [name, given] : options) {
    if (given) throw UsageError(std::string(name) + " cannot be combined with --app");
  }
}

// A name alone passes the caller's value, as in `docker run --env`.
std::string ReadVariable(const std::string& text) {
  const std::string name = text.substr(0, text.find('='));
  if (name.empty()) throw UsageError("--app-env: expected NAME=VALUE, not " + Quoted(text));
  if (name.size() < text.size()) return text;
  const char* const value = std::getenv(name.c_str());  // NOLINT(concurrency-mt-unsafe)
  if (value == nullptr)
    throw UsageError("--app-env: " + Quoted(name) + " is not set; expected NAME=VALUE");
  return name + "=" + value;
}

sim::AppSpec ReadAppSettings(const std::string& text) {
  sim::AppSpec spec = sim::FuzzedAppSpec();
  std::vector<sim::Diagnostic> diagnostics;
  if (sim::LoadAppSettings(text, "--app-settings", &diagnostics, &spec)) return spec;
  const sim::Diagnostic& first = diagnostics.front();
  throw UsageError("--app-settings: " + first.message + (first.help.empty() ? "" : "; ") +
                   first.help);
}

}  // namespace

void AddAppOptions(CLI::App* app, AppArguments* out) {
  for (const std::string name : {"run", "explain", "sweep", "fuzz", "shrink", "compare"}) {
    CLI::App* const command = app->get_subcommand(name);
    const bool compares = name == "compare";
    CLI::Option* const option = command->add_option(
        "--app", out->commands,
        compares ? "Your own client program: one command for both sides, or those of A and of B"
                 : "Run your own client program against the cluster, such as 'python3 worker.py'");
    option->expected(1, compares ? 2 : 1)->allow_extra_args(false);
    CLI::Option* const variables =
        command->add_option("--app-env", out->variables, "An environment variable for --app")
            ->allow_extra_args(false)
            ->needs(option);
    if (name == "explain") continue;
    for (CLI::Option* one : {option, variables})
      one->group(compares ? "What differs" : "What runs");
    if (name != "fuzz") continue;
    command
        ->add_option("--app-settings", out->settings_text,
                     "The section 'app' of all scenarios, such as '{http: {port: 8080}}'")
        ->needs(option)
        ->group("What runs");
  }
}

void ReadApplications(Arguments* arguments) {
  AppArguments& app = arguments->app;
  if (app.commands.empty()) return;
  RefuseOtherOptions(*arguments);
  if (!app.settings_text.empty()) app.settings = ReadAppSettings(app.settings_text);
  for (std::string& variable : app.variables) variable = ReadVariable(variable);
  for (size_t i = 0; i < app.commands.size(); ++i) {
    auto loaded = guest::LoadApplication(app.commands[i], app.variables);
    if (!loaded.ok()) throw UsageError("--app: " + std::string(loaded.status().message()));
    app.loaded.at(i) = *std::move(loaded);
  }
  if (app.loaded[1] == nullptr) app.loaded[1] = app.loaded[0];
}

}  // namespace gossamer::tool
