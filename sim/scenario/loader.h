// A second path of the loader's header, which a documented example program uses.
#ifndef GOSSAMER_SIM_SCENARIO_LOADER_H_
#define GOSSAMER_SIM_SCENARIO_LOADER_H_

#include "sim/scenario/load/loader.h"  // IWYU pragma: export

#endif  // GOSSAMER_SIM_SCENARIO_LOADER_H_
