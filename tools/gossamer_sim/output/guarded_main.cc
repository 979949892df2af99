#include "tools/gossamer_sim/output/guarded_main.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <new>
#include <string_view>

#include "sim/text/text_format.h"
#include "tools/gossamer_sim/output/report_files.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {
namespace {

// Handles SIGABRT, which a failed CHECK raises after it has said what failed and where. The exit
// code says that the fault is the simulator's.
void OnAbort(int /*signal*/) {
  const auto say = [](std::string_view text) {
    const ssize_t written = write(STDERR_FILENO, text.data(), text.size());
    (void)written;
  };
  ReportFiles::KeepAfterAbort();
  say("gossamer-sim: internal error");
  if (const std::string_view run = CurrentRun(); !run.empty()) {
    say(" in ");
    say(run);
  }
  const std::string_view scenario = CurrentScenarioText();
  say(scenario.empty() ? "; please report it with the command line above\n"
                       : "; please report it with this scenario, which reproduces it:\n");
  say(scenario);
  _exit(static_cast<int>(ExitCode::kInternal));
}

// An Abseil hash table cannot be destroyed after a failed allocation, so the stack is not unwound.
[[noreturn]] void OnOutOfMemory() {
  std::fprintf(stderr, "gossamer-sim: %s\n", OutOfMemoryText());
  std::fflush(stdout);
  ReportFiles::KeepAfterAbort();
  std::_Exit(static_cast<int>(ExitCode::kEnvironment));
}

// Handles exceptions that nobody catches. Memory can run out where nothing may be thrown, and that
// is no fault of the simulator.
[[noreturn]] void OnTerminate() {
  try {
    if (const std::exception_ptr error = std::current_exception()) std::rethrow_exception(error);
  } catch (const std::bad_alloc&) {
    OnOutOfMemory();
  } catch (...) {
    std::fputs("gossamer-sim: internal error: an exception where none may be\n", stderr);
  }
  std::abort();
}

}  // namespace

int GuardedMain(const std::function<ExitCode()>& body) {
  std::signal(SIGABRT, OnAbort);
  std::set_terminate(OnTerminate);
  std::set_new_handler(OnOutOfMemory);
  ExitCode code = ExitCode::kInternal;
  if (winsize size{}; ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) {
    sim::SetReportWidth(size.ws_col);
  }
  try {
    code = body();
  } catch (const std::bad_alloc&) {
    std::fputs("gossamer-sim: out of memory\n", stderr);
    code = ExitCode::kEnvironment;
  } catch (const std::exception& error) {
    std::fprintf(stderr, "gossamer-sim: internal error: %s\n", error.what());
    code = ExitCode::kInternal;
  }
  if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) {
    std::fputs("gossamer-sim: cannot write to standard output\n", stderr);
    code = Worse(code, ExitCode::kEnvironment);
  }
  return static_cast<int>(code);
}

}  // namespace gossamer::tool
