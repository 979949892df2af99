// A ClientFilter says which clients CLIENT LIST and CLIENT KILL choose.
//
// SOURCE: Valkey 9.1, networking.c parseClientFiltersOrReply(). Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_CLIENT_FILTER_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_CLIENT_FILTER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "core/commands/state/session.h"

namespace gossamer {

struct DataState;

// Returns what CLIENT LIST shows of the client.
std::string ClientLine(const Session& session, const DataState& data);
// The same without the flag `d`, which says that a watched key has changed.
std::string ClientLine(const Session& session, Instant now);
// Returns the letters that CLIENT LIST has for what the client does.
std::string FlagsOfClient(const Session& session);

class ClientFilter {
 public:
  // Reads filters with their values. Returns the error, or nothing.
  std::string Read(std::span<const std::string_view> words, const DataState& data);
  // Sets the filter for the old form, CLIENT KILL ip:port.
  void TakeAddress(std::string_view address) { texts_["addr"] = address; }
  void SkipMe() { skip_me_ = true; }

  bool Takes(const Session& session, const Session& me, Instant now) const;
  // Returns whether the filter matches the link to this primary, which is not a client connection.
  bool TakesPrimary(const std::string& address) const;

 private:
  std::string ReadValue(const std::string& name, std::string_view value, const DataState& data);
  std::string ReadIds(std::span<const std::string_view> words, size_t* at, std::set<uint64_t>* ids);

  // The last value given for each filter, keyed by its name including any `not-` prefix.
  std::map<std::string, std::string> texts_;
  std::set<uint64_t> ids_;
  std::set<uint64_t> not_ids_;
  int64_t least_age_s_ = 0;
  int64_t least_idle_s_ = 0;
  bool skip_me_ = false;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_CLIENT_FILTER_H_
