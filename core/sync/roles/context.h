// What the state machines of a Participant read and act on. Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_ROLES_CONTEXT_H_
#define GOSSAMER_CORE_SYNC_ROLES_CONTEXT_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/data_event.h"
#include "core/base/rare_path.h"
#include "core/sync/roles/contacts.h"
#include "core/sync/state/shard_facts.h"
#include "core/sync/state/store.h"

namespace gossamer::sync_replication {

inline constexpr Duration kSaveRetry = Millis(500);
// The time for gossip and the members to correct an outdated view of a shard's primary.
inline constexpr Duration kViewPatience = Seconds(2);

class ParticipantHost : public Store::Host {
 public:
  virtual void Notice(const DataEvent& event, const std::string& text) = 0;
  virtual void Mark(RarePath /*path*/) {}
  // Replaces what LoadedFiles::mode will have. Returns false if that fails.
  virtual bool SaveMode(const SavedMode& /*saved*/) { return true; }
  // Saves the best proof that holds for the copy.
  virtual void ProveCopy() {}
  // Has gossip make this replica the primary: by the voters, or `without_voters`.
  virtual void TakeOver(bool without_voters) = 0;
  // Runs commands that follow that offset of that stream, if the log still ends there. The log
  // continues under `later_id` unless that is empty.
  virtual void ExtendLog(uint64_t /*stream*/, int64_t /*offset*/, std::string_view /*commands*/,
                         const std::string& /*later_id*/) {}
  // Gives the log the term of that position, if it ends at that offset of that stream.
  virtual void AdoptTerm(uint64_t /*stream*/, const LogPosition& /*position*/) {}

 protected:
  ~ParticipantHost() = default;
};

// Returns a random delay that lets one of several candidates win.
inline Duration RandomBackoff(ParticipantHost* host) {
  constexpr Duration kLeast = Millis(100);
  return kLeast +
         Micros(static_cast<int64_t>(host->Random() % static_cast<uint64_t>(kLeast.us + 1)));
}

// All of these outlive the state machines.
struct Context {
  const ShardFacts& facts;
  Store& store;
  Contacts& contacts;
  ParticipantHost& host;
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_CONTEXT_H_
