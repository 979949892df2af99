// These functions turn the errors of tools/os/net into messages that name the options of
// gossamer-sim.
//
// Thread safety: any thread may call them.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_CONNECTION_ADVICE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_CONNECTION_ADVICE_H_

#include <string>

#include "sim/inventory/describe/node_report.h"
#include "tools/os/net/error.h"
#include "tools/os/net/tls_context.h"

namespace gossamer::tool {

std::string Explain(const net::TlsLoadError& error);
// Returns a clause, and after "; " the likely remedy if there is one.
std::string Explain(const net::Error& error, bool uses_tls);
// Returns what the error shows about the node.
sim::Contact ContactAfter(const net::Error& error);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_CONNECTION_ADVICE_H_
