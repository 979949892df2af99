#include "sim/report/json/event_schema.h"

#include <iterator>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/words.h"
#include "core/bus/codec.h"
#include "core/bus/types.h"
#include "core/cluster/state/event.h"
#include "nlohmann/json.hpp"
#include "sim/report/common/output_filter.h"
#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim {
namespace {

using Json = nlohmann::ordered_json;

// Meaning says what the keys of an event mean; an empty one is a key that it never has.
struct Meaning {
  std::string_view subject;
  std::string_view other;
  std::string_view epoch;
  std::string_view value;
};

// These stand in the order of EventType. What says "by number" is spelt out (NumberedText).
constexpr Meaning kMeanings[] = {
    {"the suspect", "", "", "milliseconds without an answer"},
    {"the suspect", "", "", ""},
    {"the failed node", "sender of the FAIL message; absent if a quorum of reports decided", "",
     "reports counted"},
    {"the node", "", "", ""},
    {"", "", "the reason, by number", "1: ok; absent: fail"},
    {"the failed primary", "", "", "delay in milliseconds"},
    {"the failed primary", "", "", "milliseconds added after a change of rank"},
    {"the failed primary", "", "epoch of the election", "1: a manual failover"},
    {"the failed primary", "", "epoch of the election", "votes received"},
    {"", "the node with the newer claim", "", "1: too many voters have refused instead"},
    {"the failed primary", "", "epoch of the election", "votes received"},
    {"the primary", "", "", "the reason, by number"},
    {"the candidate", "", "epoch of the election", ""},
    {"the candidate", "", "epoch of the vote request", "the reason, by number"},
    {"the voter", "", "current epoch of the voter", "votes so far"},
    {"the old primary", "", "the new config epoch", ""},
    {"the new primary", "the old primary", "", ""},
    {"the peer", "its primary; absent: it is a primary", "", ""},
    {"the new owner", "", "its config epoch", "slots gained"},
    {"the peer, or the node itself", "", "the new epoch", ""},
    {"", "", "the new epoch", ""},
    {"the peer with the same config epoch", "", "the node's new config epoch", ""},
    {"the sender", "", "the rejected epoch", ""},
    {"the sender of an outdated claim", "", "its config epoch", ""},
    {"the new peer", "the node that introduced the peer", "", ""},
    {"the peer", "", "", ""},
    {"the peer, known by gossip only", "the node that introduced the peer", "", ""},
    {"the temporary node ID", "", "", ""},
    {"the peer", "the peer's former temporary node ID", "", ""},
    {"the temporary node ID", "", "", ""},
    {"the expected peer", "the node that answered", "", ""},
    {"the peer", "", "", ""},
    {"the peer", "", "", "1: inbound; absent: outbound"},
    {"the peer", "", "", ""},
    {"the peer", "", "", ""},
    {"the primary", "the replica that requested the failover; absent at the replica itself", "",
     "at the replica: 1 force, 2 takeover; absent: default"},
    {"the primary", "", "", "replication offset reached"},
    {"", "", "", ""},
    {"the primary without replicas", "the previous primary", "", ""},
    {"the peer", "", "", "the decoding error, by number"},
    {"the sender", "", "", "message type, by number; absent: ping"},
    {"", "", "", "sequence number of the failed save"},
    {"", "", "", "number of lost slots that hold keys"},
    {"", "", "", "number of replicas"},
    {"the replica", "", "", "1: its data are copied; absent: it is asked to take over"},
    {"the replica whose data were copied", "", "", ""},
    {"", "", "", "1: a replica has newer data; absent: a replica has not answered"},
    {"the candidate that fences the node", "", "epoch of the election", ""},
    {"", "", "epoch of the election", "votes, including its own"},
    {"the member that may be serving", "", "", ""},
    {"the owner of the slots", "", "", "number of slots"},
    {"the replica", "", "", ""},
    {"the former primary", "", "", ""},
    {"", "", "the config epoch that the node returns to", ""},
};
static_assert(std::size(kMeanings) == kCount<EventType>);

template <class Enum>
std::vector<std::string_view> WordsOf(int from) {
  return {kNamesOf<Enum>.begin() + from, kNamesOf<Enum>.end()};
}

// Returns what the reason of such an event can be; nothing for one without reasons. Before the
// words the event had their numbers alone, which it still has: the first is `from`.
std::vector<std::string_view> ReasonWords(EventType type, int* from) {
  *from = 1;
  switch (type) {
    case EventType::kStateChanged:
      return WordsOf<StateReason>(*from);
    case EventType::kCantFailover:
      return WordsOf<CantFailover>(*from);
    case EventType::kVoteRefused:
      *from = 0;
      return WordsOf<VoteRefusal>(*from);
    case EventType::kBadFrame:
      return WordsOf<FrameError>(*from);
    default:
      return {};
  }
}

// Returns ": 1 not-full-coverage, 2 minority, ..." for what such an event has "by number".
std::string NumberedText(EventType type) {
  int number = 1;
  std::vector<std::string_view> words = ReasonWords(type, &number);
  if (type == EventType::kUnknownSender) {
    for (size_t i = 1; i < kMessageTypes; ++i) {
      words.push_back(MessageTypeName(static_cast<MessageType>(i)));
    }
  }
  return ": " + JoinedOf(words, [&](std::string_view word) {
           // Zeros are left out.
           const std::string text = number == 0 ? "absent:" : std::to_string(number);
           ++number;
           return text + " " + std::string(word);
         });
}

Json Count(std::string_view about) {
  return {{"description", about}, {"type", "integer"}, {"minimum", 0}};
}

Json Node(std::string_view about) {
  return {{"description", about}, {"$ref", "#/definitions/node"}};
}
Json Name(std::string_view about) {
  return {{"description", about}, {"$ref", "#/definitions/name"}};
}

Json OperatorsName() { return {{"$ref", "#/definitions/operators_name"}}; }

// Describes a line of that event: the keys every one has, and those of `properties`, of which it
// must have `required`.
Json Line(std::string_view name, std::string_view about, const Json& properties, Json required) {
  Json all = {{"t_us", Count("virtual time in microseconds")}, {"event", {{"const", name}}}};
  all.update(properties);
  for (const char* key : {"node", "subject", "other"}) {
    if (properties.contains(key)) all[std::string(key) + "_name"] = OperatorsName();
  }
  required.push_back("t_us");
  required.push_back("event");
  return {{"description", about},
          {"properties", std::move(all)},
          {"required", std::move(required)},
          {"additionalProperties", false}};
}

Json CoreLine(EventType type) {
  const std::string_view name = NameOf(type);
  const Meaning& meaning = kMeanings[static_cast<size_t>(type)];
  const auto about = [&](std::string_view plain) {
    return std::string(plain) + (plain.find("by number") != plain.npos ? NumberedText(type) : "");
  };
  Json properties = {{"node", Node("the node on which the event occurred")}};
  if (!meaning.subject.empty()) properties["subject"] = Name(meaning.subject);
  if (!meaning.other.empty()) properties["other"] = Name(meaning.other);
  if (!meaning.epoch.empty()) properties["epoch"] = Count(about(meaning.epoch));
  if (!meaning.value.empty()) {
    properties["value"] = {{"description", about(meaning.value)}, {"type", "integer"}};
  }
  int from = 0;
  if (const auto reasons = ReasonWords(type, &from); !reasons.empty()) {
    properties["reason"] = {{"description", "the reason, by name"}, {"enum", reasons}};
  }
  return Line(name, WordAbout("event", name), properties, {"node"});
}

Json KindNames() {
  Json names = Json::array();
  for (const KindInfo& kind : FaultKinds()) names.push_back(kind.word);
  for (const KindInfo& kind : ActionKinds()) names.push_back(kind.word);
  return names;
}

Json ExtraLine(ExtraEvent event) {
  const std::string_view name = NameOf(event);
  const Json number = Count("position in the timeline, from 0");
  switch (event) {
    case ExtraEvent::kVoteRequested:
    case ExtraEvent::kVoteSent: {
      const bool request = event == ExtraEvent::kVoteRequested;
      return Line(name, request ? "a vote request is sent" : "a vote is sent",
                  {{"node", Node("the sender")},
                   {"subject", Node("the recipient")},
                   {"epoch", Count("current epoch of the sender")}},
                  {"node", "subject", "epoch"});
    }
    case ExtraEvent::kIncident:
      return Line(name, "a fault or an action was carried out",
                  {{"number", number},
                   {"what", {{"description", "the fault or action"}, {"enum", KindNames()}}},
                   {"victims",
                    {{"description", "the affected nodes"},
                     {"type", "array"},
                     {"items", {{"$ref", "#/definitions/node"}}}}},
                   {"victim_names",
                    {{"description", "names of the affected nodes; absent without a layout"},
                     {"type", "array"},
                     {"items", OperatorsName()}}}},
                  {"number", "what", "victims"});
    case ExtraEvent::kIncidentEnd:
      return Line(
          name, "a temporary fault ends",
          {{"number", number}, {"what", {{"description", "the fault"}, {"enum", KindNames()}}}},
          {"number", "what"});
    case ExtraEvent::kRestart:
      return Line(
          name, "a process started again",
          {{"node", Node("the restarted node")},
           {"with_disk", {{"description", "whether the node kept its disk"}, {"type", "boolean"}}}},
          {"node", "with_disk"});
    case ExtraEvent::kEnd:
      break;
  }
  return Line(name, "the run is over; the last line", Json::object(), Json::array());
}

}  // namespace

Json EventSchema() {
  Json branches = Json::array();
  Json names = Json::array();
  const auto add = [&](std::string_view name, Json line) {
    names.push_back(name);
    branches.push_back(
        {{"if", {{"properties", {{"event", {{"const", name}}}}}}}, {"then", std::move(line)}});
  };
  for (size_t i = 0; i < kCount<EventType>; ++i) {
    const auto type = static_cast<EventType>(i);
    add(NameOf(type), CoreLine(type));
  }
  for (size_t i = 0; i < kCount<ExtraEvent>; ++i) {
    const auto event = static_cast<ExtraEvent>(i);
    add(NameOf(event), ExtraLine(event));
  }
  return {
      {"$schema", "http://json-schema.org/draft-07/schema#"},
      {"title", "Gossamer event"},
      {"description",
       "One line of gossamer-sim run --events. Keys whose value is zero or no node are absent."},
      {"type", "object"},
      {"properties", {{"event", {{"enum", std::move(names)}}}}},
      {"required", {"event"}},
      {"allOf", std::move(branches)},
      {"definitions",
       {{"node", {{"description", "index of a node"}, {"type", "integer"}, {"minimum", 0}}},
        {"operators_name",
         {{"description", "a node's id and address; absent without a layout"}, {"type", "string"}}},
        {"name",
         {{"description", "index of a node, or the first eight characters of an unknown node ID"},
          {"type", {"integer", "string"}}}}}}};
}

}  // namespace gossamer::sim
