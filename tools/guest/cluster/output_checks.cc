#include "tools/guest/cluster/output_checks.h"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/utf8.h"
#include "sim/clients/traffic/history.h"
#include "sim/clients/traffic/values.h"
#include "tools/guest/cluster/reply_types.h"

namespace gossamer::guest {
namespace {

using Kind = resp::Reply::Kind;

constexpr char kDamagedFiles[] = "damaged files";

// What an alarm complains about.
enum class Input : uint8_t { kCommand, kStream, kSnapshot, kBusMessage };

// TCP and the disks damage no byte, so a line with one of these parts shows a bug of a server.
struct Alarm {
  std::string_view part;
  std::string_view meaning;
  Input input;
  bool is_of_stream = false;
};
constexpr char kBadStream[] = "cannot parse the stream of another server";
constexpr char kBadMessage[] = "has received an invalid bus message";
constexpr Alarm kAlarms[] = {
    {"== CRITICAL ==", "has failed to run a command of its replication stream, file or import",
     Input::kCommand, true},
    {"CRITICAL", "logs a critical error", Input::kCommand},
    {"This replica is out of sync", "has failed to run a command of its primary", Input::kCommand},
    {"Protocol error (", kBadStream, Input::kStream, true},
    {"stream corruption", kBadStream, Input::kStream, true},
    {"Bad protocol from", kBadStream, Input::kStream, true},
    {"Bad message length or signature", kBadMessage, Input::kBusMessage},
    {"Received invalid ", kBadMessage, Input::kBusMessage},
    {"without proper padding", kBadMessage, Input::kBusMessage},
    {"Malformed message on a bus link", kBadMessage, Input::kBusMessage},
    {"Wrong RDB checksum", "has loaded a damaged snapshot", Input::kSnapshot},
    {"Wrong signature trying to load", "has loaded a damaged snapshot", Input::kSnapshot},
};

// The parser has limits, which a valid reply can exceed.
bool IsParserLimit(std::string_view error) {
  return error.starts_with("a reply of more than") || error.starts_with("too many values") ||
         error.starts_with("bad length") || error.starts_with("arrays nested");
}

std::string Shown(const resp::Reply& reply) {
  return sim::traffic::Shortened(sim::traffic::ReplyText(reply));
}

}  // namespace

std::string WithoutNumbers(std::string_view text) {
  constexpr size_t kMostWords = 16;
  std::string out;
  size_t words = 0;
  for (const std::string_view word : SplitWords(text, " \r\n")) {
    const bool varies = word.find_first_of("0123456789{") != std::string_view::npos;
    if (varies && out.ends_with('#')) continue;
    if (++words > kMostWords) break;
    out.append(out.empty() ? "" : " ").append(varies ? "#" : word.substr(0, 40));
  }
  return EscapeBytes(out);
}

class OutputChecks::Tap final : public sim::ReplyTap {
 public:
  explicit Tap(OutputChecks* owner) : owner_(*owner) {}

  void OnCommand(std::span<const std::string_view> arguments) override {
    const bool is_fence = arguments.back().starts_with(sim::traffic::kFencePrefix);
    sent_.push_back({CommandName(arguments), is_fence ? std::string(arguments.back()) : "",
                     owner_.scheduler_.now()});
  }

  void OnReply(uint32_t node, const resp::Reply& reply) override {
    last_ = std::move(sent_.front());
    sent_.pop_front();
    if (queued_ && last_.name != "EXEC" && reply.kind == Kind::kSimple && reply.text == "QUEUED")
      return queued_->push_back(last_);
    Judge(node, last_, reply);
    if (last_.name == "MULTI" && reply.kind == Kind::kSimple) queued_.emplace();
    if (last_.name != "EXEC") return;
    const std::vector<Command> queued =
        std::exchange(queued_, std::nullopt).value_or(std::vector<Command>());
    if (reply.kind != Kind::kArray) return;
    if (reply.items.size() != queued.size()) {
      return Report(node, absl::StrCat("EXEC does not have one reply for each command; it has ",
                                       reply.items.size(), " for ", queued.size()));
    }
    for (size_t i = 0; i < queued.size(); ++i) Judge(node, queued[i], reply.items[i]);
    const auto script = std::ranges::find(queued, "EVAL", &Command::name);
    if (queued.end() - script > 1 && owner_.script_watch_)
      owner_.script_watch_(last_.sent_at, node);
  }

  void OnProtocolError(uint32_t node, const std::string& error) override {
    // An operator may send a command that changes the protocol, such as HELLO or SYNC.
    const bool may_switch = !sent_.empty() && !HasDocumentedType(sent_.front().name) &&
                            sent_.front().name != "EVAL" && sent_.front().name != "FCALL";
    // A server refuses a connection with an error, for example at maxclients.
    const bool is_refusal =
        sent_.empty() && last_.name.empty() && error.starts_with("a reply without a command: -");
    if (may_switch || is_refusal || IsParserLimit(error)) {
      return owner_.report_.verdicts[sim::Invariant::kValidReplies].Count(
          owner_.scheduler_.now(), node, "reply that the client cannot read");
    }
    Report(node, absl::StrCat("a client got bytes that are no reply to a command; ", error,
                              last_.name.empty() ? "" : ", after the reply to ", last_.name));
  }

 private:
  struct Command {
    std::string name;
    std::string fence;  // the argument of such an ECHO
    Instant sent_at;
  };

  void Judge(uint32_t node, const Command& command, const resp::Reply& reply) {
    sim::ProgramReport& report = owner_.report_;
    ++report.verdicts[sim::Invariant::kValidReplies].judged;
    if (reply.kind == Kind::kError) {
      report.observations.insert("error: " + WithoutNumbers(reply.text));
      return;
    }
    report.observations.insert(command.name + " returns " + std::string(TypeText(reply)));
    const bool is_fence = reply.text.starts_with(sim::traffic::kFencePrefix);
    if ((is_fence || !command.fence.empty()) && reply.text != command.fence) {
      Report(node, absl::StrCat(is_fence ? "a command has got no reply; "
                                         : "a command has got several replies; ",
                                command.name, " returned ", Shown(reply)));
    } else if (const std::string expected = ExpectedType(command.name, reply); !expected.empty()) {
      Report(node, absl::StrCat("a reply is not of its documented type; ", command.name,
                                " returned ", Shown(reply), " instead of ", expected));
    }
  }

  // After one wrong reply, the later ones of the connection may belong to other commands.
  void Report(uint32_t node, const std::string& text) {
    if (std::exchange(has_reported_, true)) return;
    owner_.report_.verdicts[sim::Invariant::kValidReplies].Report(
        owner_.scheduler_.now(), node, EscapeBytes(absl::StrCat(text, ", on node ", node)));
  }

  OutputChecks& owner_;
  std::deque<Command> sent_;                    // and not answered
  Command last_;                                // that was answered
  std::optional<std::vector<Command>> queued_;  // in a transaction
  bool has_reported_ = false;
};

std::unique_ptr<sim::ReplyTap> OutputChecks::NewTap() { return std::make_unique<Tap>(this); }

void OutputChecks::NoteDamagedFiles(uint32_t node) {
  damaged_nodes_.insert(node);
  divergence_ = kDamagedFiles;
}

void OutputChecks::OnLog(uint32_t node, bool is_warning, std::string_view text,
                         std::string_view known_bug) {
  constexpr size_t kShownBytes = 300;
  const auto has = [text](std::string_view part) {
    return text.find(part) != std::string_view::npos;
  };
  if (is_warning) report_.observations.insert("log: " + WithoutNumbers(text));
  const auto* const alarm = std::ranges::find_if(kAlarms, has, &Alarm::part);
  if (!is_warning || alarm == std::end(kAlarms)) {
    ++report_.verdicts[sim::Invariant::kNoAlarm].judged;
    return;
  }
  // The import then fails, and its source keeps the keys.
  const bool refuses_import =
      has("slot-import-target") && (has("'-NOREPLICAS") || has("'-MISCONF") || has("'-OOM"));
  std::string_view exemption;
  // Data that differ spread to other nodes, but only one node reads a damaged file.
  if (alarm->input == Input::kCommand) exemption = divergence_;
  if (alarm->input != Input::kBusMessage && damaged_nodes_.contains(node))
    exemption = kDamagedFiles;
  if (refuses_import) exemption = "target refuses writes";
  report_.verdicts[sim::Invariant::kNoAlarm].Count(scheduler_.now(), node, exemption);
  if (!exemption.empty()) return;
  report_.verdicts[sim::Invariant::kNoAlarm].Report(
      scheduler_.now(), node,
      absl::StrCat("node ", node, " ", std::string(alarm->meaning), "; ",
                   EscapeBytes(text.substr(0, kShownBytes))),
      std::string(alarm->is_of_stream ? known_bug : ""));
}

}  // namespace gossamer::guest
