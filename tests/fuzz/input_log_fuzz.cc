// Logs of inputs: whatever the bytes, a replay and an incident, or an error.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/base/check.h"
#include "tools/input_log/incident.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto incident = gossamer::ReadIncident({}, bytes);
  GOSSAMER_CHECK(incident.ok() ? incident->layout.myself() < incident->layout.nodes.size()
                               : !incident.status().message().empty());
  return 0;
}
