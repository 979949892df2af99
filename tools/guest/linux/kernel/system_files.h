// The files in /etc, /proc, /sys and /dev that describe a machine, in place of the host's. Thread
// safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_SYSTEM_FILES_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_SYSTEM_FILES_H_

#include <string>

#include "tools/guest/linux/kernel/kernel.h"

namespace gossamer::guest {

inline constexpr char kMachineName[] = "guest";
inline constexpr int kUser = 1000;  // also its group

// `home` is the user's directory.
void ShowSystemFiles(const std::string& home, Kernel* kernel);
// Makes /proc describe the processes as they are now, and /proc/self that one.
void ShowProcesses(const Process& self, Kernel* kernel);
// Returns the path, without symbolic links, under which `self` finds the files of a process.
std::string DirectoryInProc(const Process& process, const Process& self);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_SYSTEM_FILES_H_
