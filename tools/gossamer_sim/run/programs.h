// Programs are the real programs of a run. Thread safety: constant, so runs share them.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_PROGRAMS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_PROGRAMS_H_

#include <memory>

#include "sim/model/common/application.h"
#include "sim/model/common/guest_programs.h"
#include "sim/model/common/run_options.h"

namespace gossamer::tool {

struct Programs {
  // With any, a run takes seconds.
  bool any() const { return servers != nullptr || application != nullptr; }
  void AddTo(sim::RunOptions* options) const {
    options->programs = servers;
    options->application = application;
  }
  // Makes a drawn scenario fit the servers.
  void Adapt(sim::Scenario* scenario) const {
    if (servers == nullptr) return;
    servers->ApplyConfig(/*overrides=*/true, scenario);
    servers->RemoveUnsupported(scenario);
  }

  std::shared_ptr<const sim::GuestPrograms> servers = nullptr;    // --binary; null: the model
  std::shared_ptr<const sim::Application> application = nullptr;  // --app
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_PROGRAMS_H_
