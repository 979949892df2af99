// The crash report is what a fatal signal leaves in the log before the process dies of it.
//
// The signals are SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP and SIGABRT, so failed checks leave one,
// too. It has a heading with the version and the process, the signal, and the stack with names
// where the program has symbols. Then the signal's default action follows, a core dump if those are
// wanted. Abseil says so on standard error too. Thread safety: it is installed once, before there
// are other threads; a report can come from any of them.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_CRASH_REPORT_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_CRASH_REPORT_H_

#include <functional>
#include <string>
#include <thread>

#include "absl/status/status.h"

namespace gossamer::server {

// `program` is argv[0], `process` a line that tells this server from others. The report goes to
// `descriptor` for as long as the process lives.
void InstallCrashReport(const char* program, const std::string& process, int descriptor);

// Implements crash-log-enabled. It may be called from any thread.
void EnableCrashReport(bool on);

// Starts a thread that has an alternate signal stack, without which an overflow of its stack would
// leave no report. All threads of the server are to be started this way. It fails at a limit of
// tasks or of memory. Without `thread`, the thread is detached.
absl::Status StartThread(std::function<void()> body, std::thread* thread = nullptr);

// Ends the process by a write to a page that may only be read, so that the crash report shows a
// real fault.
[[noreturn]] void Segfault();

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_CRASH_REPORT_H_
