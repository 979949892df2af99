// Warnings name a section of the runbook as "(see runbook.md#ANCHOR)", because the core does not
// know where files are installed. These functions supply the place. Thread safety: any thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_RUNBOOK_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_RUNBOOK_H_

#include <string>
#include <string_view>

namespace gossamer::server {

// Returns the path of the runbook that came with this program. Without one, as in the container
// image, returns its path in the sources, which the chart's alerts use too.
std::string RunbookPath();

// Returns `text` with RunbookPath() in its reference to the runbook, if it has one.
std::string WithRunbookPath(std::string_view text);

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_RUNBOOK_H_
