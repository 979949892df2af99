// SystemInfo asks the operating system about this process. Thread safety: that of the
// configuration.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_SYSTEM_INFO_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_SYSTEM_INFO_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "core/node/environment/process.h"
#include "tools/gossamer_server/net/host_config.h"

namespace gossamer::server {

class SystemInfo final : public ProcessInfo {
 public:
  // The configuration outlives this.
  explicit SystemInfo(const HostConfig& config) : config_(config) {}

  // Reads the boot ID, without which a synchronous member cannot prove its data after a crash. A
  // system that does not show it is no error.
  absl::Status Load();

  int64_t id() const override;
  std::string OperatingSystem() const override;
  uint64_t ResidentBytes() const override;
  uint64_t SystemMemoryBytes() const override;
  Heap HeapBytes() const override;
  std::string BootId() const override { return boot_id_; }
  std::string Executable() const override;
  Cpu CpuTimes() const override;
  TlsFacts Certificates() const override;

 private:
  const HostConfig& config_;
  std::string boot_id_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_SYSTEM_INFO_H_
