// Dispatch runs client requests: command lookup, admission checks and key extraction.
//
// SOURCE: Valkey 9.1, server.c processCommand(). Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_DISPATCH_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_DISPATCH_H_

#include <span>
#include <string>
#include <string_view>

#include "core/commands/state/command_host.h"
#include "core/commands/state/data_state.h"
#include "core/commands/state/session.h"

namespace gossamer {

// A request whose command was looked up.
struct Request {
  std::span<const std::string_view> words;
  const Command* command = nullptr;  // null: there is none of that name
  Key key;                           // the first one, if the command has any at a fixed place
  bool permitted = false;  // runs on behalf of another command: not ACL-checked or counted
};

// Looks up the command and hashes its first key. Several requests can be prepared before the first
// one runs.
Request Prepare(const DataState& data, const Session& session,
                std::span<const std::string_view> words);
// The same for a command that is known already.
Request PrepareAs(const Command* command, const DataState& data, const Session& session,
                  std::span<const std::string_view> words);

// Runs a command of a script that has looked it up and checked it; FindKeysOfCall was called.
const Command* RunFound(const Request& request, DataState* data, CommandHost* host,
                        Session* session, std::string* out);
// Extracts the keys into DataState::keys_of_call, which is left empty if the arguments do not fit
// the command's key specification.
void FindKeysOfCall(DataState* data, const Command& command,
                    std::span<const std::string_view> words);

// Says why the node's state allows no writes, or nothing.
std::string WhyNoWrites(const DataState& data);

// Returns whether this build supports a replicated or replayed command. An unsupported write must
// not be skipped.
bool IsServed(const DataState& data, const Request& request);

// Prefetch the first key of requests that are about to run.
void PrefetchEntries(const DataState& data, const Session& session,
                     std::span<const Request> requests);
void PrefetchEntry(const DataState& data, const Session& session, const Request& request);

// Runs a request and appends the reply, or the replies, to *out. Returns the command that ran, a
// subcommand if it has them, or null if it was refused. When session->wait is kWrites afterwards,
// it did not run and has to be given again.
const Command* Run(const Request& request, DataState* data, CommandHost* host, Session* session,
                   std::string* out);
// Appends the reply to the WAIT or WAITAOF with which the session has waited.
void EndWaitForReplicas(const DataState& data, Session* session, std::string* out);
// To be called before a session that ran commands ends.
void EndSession(DataState* data, Session* session);
// Prepares and runs.
void Run(std::span<const std::string_view> words, DataState* data, CommandHost* host,
         Session* session, std::string* out);

// Returns whether replies with this Session::replies_lease_end may be sent at `now`. If not, a
// successor may have taken over since they were produced, and the connection must be closed without
// them. Call it after anything that can delay them, such as an fsync.
bool LeaseCovers(const DataState& data, Instant replies_lease_end, Instant now);

// Says whether the command changes the data or, outside of a cluster, sends a message: both go to
// replicas through the log.
bool MayLog(const DataState& data, const Command& command);
// While writes are paused: makes the session wait, and says so. Then the command must not run.
bool WaitsForWrites(DataState* data, Session* session);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_DISPATCH_H_
