#include "sim/check/app/evidence.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/utf8.h"
#include "sim/check/app/circumstances.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::app {
namespace {

constexpr size_t kAddressesShown = 3;

// Returns "10.0.0.1:6379 (node 0)", with the node that had the address last.
std::string AddressText(const CopyLog& log, const std::string& address) {
  std::optional<uint32_t> node;
  bool has_moved = false;
  for (const Connection& connection : log.connections) {
    if (connection.address == address && connection.node) node = connection.node;
    if (node && connection.node == node) has_moved = connection.address != address;
  }
  if (!node) return address;
  return absl::StrCat(address, has_moved ? " (the former address of node " : " (node ", *node, ")");
}

std::string CommandText(const CopyLog& log, const SentCommand& command) {
  return absl::StrCat(absl::AsciiStrToUpper(std::string(command.name)), " to ",
                      AddressText(log, log.connections[command.connection].address));
}

void AddHangs(const CopyLog& log, const ServiceTimes& service, std::vector<std::string>* out) {
  struct Hanging {
    const SentCommand* first = nullptr;
    uint64_t commands = 0;
    std::set<uint32_t> connections;
  };
  std::map<std::string, Hanging> by_address;
  for (const SentCommand& command : log.commands) {
    if (!Hangs(command, log, service)) continue;
    Hanging& hanging = by_address[log.connections[command.connection].address];
    if (hanging.commands++ == 0) hanging.first = &command;
    hanging.connections.insert(command.connection);
  }
  size_t shown = 0;
  for (const auto& [address, hanging] : by_address) {
    if (++shown > kAddressesShown) break;
    out->push_back(absl::StrCat(
        Plural(hanging.commands, "command"), hanging.commands == 1 ? " hangs on " : " hang on ",
        Plural(hanging.connections.size(), "connection"), "; the first is ",
        CommandText(log, *hanging.first), ", sent at ", TimeText(hanging.first->sent)));
  }
}

void AddDials(const CopyLog& log, const ServiceTimes& service, std::vector<std::string>* out) {
  // The attempts since the last one that succeeded.
  std::map<std::string, std::vector<const Connection*>> by_address;
  for (const Connection& connection : log.connections) {
    std::vector<const Connection*>& attempts = by_address[connection.address];
    connection.node ? attempts.clear() : attempts.push_back(&connection);
  }
  const Instant end = log.end ? log.end->at : service.end;
  std::erase_if(by_address, [end](const auto& one) {
    return one.second.empty() || one.second.back()->began == end;
  });
  std::vector<const std::vector<const Connection*>*> latest;
  latest.reserve(by_address.size());
  for (const auto& [address, attempts] : by_address) latest.push_back(&attempts);
  std::ranges::stable_sort(latest, std::ranges::greater(),
                           [](const auto* attempts) { return attempts->back()->ended; });
  latest.resize(std::min(latest.size(), kAddressesShown));
  for (const auto* attempts : latest) {
    const Connection& last = *attempts->back();
    const bool goes_on = attempts->size() > 1 && last.ended >= end - service.grace;
    const char* const result = last.ended == kNever ? "still waits for an answer"
                               : last.ended_by_peer ? "failed"
                                                    : "was given up";
    out->push_back(absl::StrCat(
        goes_on ? "it keeps dialing " : "it could not connect to ", AddressText(log, last.address),
        ": ", Plural(attempts->size(), "attempt"), " since ", TimeText(attempts->front()->began),
        "; the last, at ", TimeText(last.began), ", ", result));
  }
}

const SentCommand* LastWith(const CopyLog& log, bool (*holds)(const SentCommand&)) {
  const auto found = std::find_if(log.commands.rbegin(), log.commands.rend(), holds);
  return found == log.commands.rend() ? nullptr : &*found;
}

}  // namespace

std::vector<std::string> EvidenceOf(const CopyLog& log, const ServiceTimes& service) {
  using Result = SentCommand::Result;
  std::vector<std::string> out;
  AddHangs(log, service, &out);
  AddDials(log, service, &out);
  if (const SentCommand* last = LastWith(log, [](const SentCommand& c) {
        return c.result != Result::kOk && c.result != Result::kUnanswered;
      })) {
    out.push_back(absl::StrCat("the last command without success is ", CommandText(log, *last),
                               " at ", TimeText(last->sent), ": ",
                               last->result == Result::kDropped || log.errors.empty()
                                   ? "its connection ended"
                                   : EscapeBytes(log.errors[last->error].last_text)));
  } else if (!log.errors.empty()) {
    out.push_back("a command without a key got " + EscapeBytes(log.errors.back().last_text));
  }
  if (const SentCommand* last =
          LastWith(log, [](const SentCommand& c) { return c.result == Result::kOk; })) {
    out.push_back(absl::StrCat("the last success is ", CommandText(log, *last), " at ",
                               TimeText(last->ended)));
  }
  return out;
}

}  // namespace gossamer::sim::app
