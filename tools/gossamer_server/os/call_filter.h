// A service manager's system call filter may kill the process for a call instead of failing it.
// Debian's units for Valkey and Redis do that for the groups @privileged and @resources of
// systemd.exec(5), which include setpriority, sched_setaffinity and chown.
//
// Thread safety: any thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_CALL_FILTER_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_CALL_FILTER_H_

#include "absl/functional/function_ref.h"

namespace gossamer::server {

// Returns whether the process would survive `call`. A process cannot read its filters, so if it has
// any, a child process makes the call. Use it only at startup, while a fork is cheap.
// REQUIRES: `call` is async-signal-safe, and has no effect outside of its process.
bool SurvivesCall(absl::FunctionRef<void()> call);

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_CALL_FILTER_H_
