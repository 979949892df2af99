// The shim's part of signals. The simulator decides when one is delivered, and the host's kernel
// runs its handler or its default action. Thread safety: one thread of a guest runs at a time.
// Errors: a negative errno.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_SHIM_SIGNALS_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_SHIM_SIGNALS_H_

#include <csignal>
#include <cstdint>

#include "tools/guest/linux/shim/channel.h"

namespace gossamer::guest {

using Handler = void (*)(int, siginfo_t*, void*);

// The kernel's struct sigaction. The handlers 0 and 1 are SIG_DFL and SIG_IGN.
struct Action {
  uintptr_t handler;
  uint64_t flags;
  void (*restorer)();
  uint64_t mask;
};

// What a process has set with sigaction, beyond what the host's kernel keeps.
struct SignalActions {
  Action of_crashes[SIGSEGV + 1];  // by signal
  Dispositions dispositions;
};

SignalActions& OwnActions();
// Gives a new program what it keeps across execve.
void InheritSignals(uint64_t blocked, uint64_t ignored);

// Installs a handler of the shim.
void Handle(int signal, Handler handler);
void OnBacktraceSignal(int signal, siginfo_t* info, void* context);
void OnCrash(int signal, siginfo_t* info, void* context);

// Delivers the signal to this thread.
void Raise(const PendingSignal& signal);
// Says whether Linux would repeat a call that the signal has interrupted.
bool Restarts(const Request& request, int signal);

// These are sigaction and sigprocmask. `context` is that of the trap.
int64_t SetAction(int signal, const Action* wanted, Action* old);
int64_t SetMask(int how, const uint64_t* wanted, uint64_t* old, ucontext_t* context);
// Makes a call that has its own signal mask, unless that is null.
int64_t AskWithMask(const Request& request, const uint64_t* mask);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_SHIM_SIGNALS_H_
