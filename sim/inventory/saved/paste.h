// The types and text helpers that the readers of saved output share.
//
// All texts are untrusted. Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_INVENTORY_SAVED_PASTE_H_
#define GOSSAMER_SIM_INVENTORY_SAVED_PASTE_H_

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/text/nodes_lines.h"

namespace gossamer::sim::saved {

// The lines of a file that are not empty, without indentation and Markdown quoting.
using Lines = std::vector<NumberedLine>;
using Words = std::vector<std::string_view>;

// No ID or address is longer. The bound matters where one is copied to many nodes.
inline constexpr size_t kLongestField = 300;

// What is wrong with the input.
struct Refusal {
  size_t line = 0;
  std::string cause;
};

// The fields of a line of CLUSTER NODES. IDs and the address can be masked or abbreviated.
struct ListedNode {
  size_t line = 0;
  std::string id;
  std::string address;
  std::string flags;
  std::string primary = "-";
  std::string times = "0 0";
  std::string epoch = "0";
  std::string link = "connected";
  std::vector<std::string> slots;
  std::string health;  // of CLUSTER SHARDS
  std::string zone;
  std::optional<Refusal> damage;  // if this entry or the next one is incomplete
};

// Later formats say more about a node.
enum class Format : uint8_t { kSlotMap, kCheck, kShards, kNodes };

// The nodes in the output of one command.
struct Listing {
  Format format = Format::kNodes;
  std::vector<ListedNode> nodes;      // not empty
  NumberedLine vars;                  // of a nodes.conf
  std::string session;                // see Prompt
  bool excerpt = false;               // it shows that nodes or fields were left out
  size_t last_line = 0;               // of a check, with its verdicts
  std::vector<std::string> warnings;  // of a check; the nodes have them as open slots
};

bool IsOneOf(std::string_view word, std::initializer_list<std::string_view> words);
std::string_view Trim(std::string_view text, std::string_view characters);
bool IsNumber(std::string_view word);
// Returns true for "5" and "5-9".
bool IsSlotRange(std::string_view word);
// Returns false for a truncated range or migration marker, such as "5461-10".
bool IsWholeSlotEntry(std::string_view word);
bool IsEllipsis(std::string_view word);
bool IsLoopback(std::string_view host);
bool IsMyself(const ListedNode& node);
bool IsReplica(const ListedNode& node);
bool ListsAllSlots(const Listing& listing);

// The parts of HOST:PORT@BUS,REST. Missing ones are empty, and `rest` includes its comma.
struct AddressParts {
  std::string_view host;
  std::string_view port;
  std::string_view bus;
  std::string_view rest;
};
AddressParts SplitAddress(std::string_view address);

}  // namespace gossamer::sim::saved

#endif  // GOSSAMER_SIM_INVENTORY_SAVED_PASTE_H_
