// The files in /etc, /proc, /sys and /dev that describe an application's machine, in place of the
// host's. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_KERNEL_SYSTEM_FILES_H_
#define GOSSAMER_TOOLS_GUEST_KERNEL_SYSTEM_FILES_H_

#include <cstdint>
#include <string>

#include "tools/guest/host/executable.h"
#include "tools/guest/kernel/file_system.h"

namespace gossamer::guest {

inline constexpr char kMachineName[] = "guest";
inline constexpr int kUser = 1000;  // also its group

// `ip` is the machine's, in host byte order.
void InstallSystemFiles(const Executable& application, uint32_t ip, FileSystem* disk);
// Makes /proc/self describe that process, which is the only one in /proc.
void InstallProcessFiles(int pid, int parent, const std::string& program, FileSystem* disk);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_KERNEL_SYSTEM_FILES_H_
