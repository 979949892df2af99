#include "tests/core/commands/command_rig.h"

#include <charconv>
#include <fstream>
#include <iterator>

#include "core/base/quoted_words.h"
#include "core/commands/dispatch/dump_loader.h"
#include "core/commands/transfer/aof_replay.h"
#include "core/persistence/snapshot.h"

namespace gossamer {
namespace {

int64_t NumberOf(std::string_view text) {
  int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::string ShowItems(int64_t count, std::string_view* bytes) {
  if (count < 0) return "nil";
  std::string out = "[";
  for (int64_t i = 0; i < count; ++i) out += (i == 0 ? "" : ", ") + ShowReply(bytes);
  return out + "]";
}

}  // namespace

std::string ShowReply(std::string_view* bytes) {
  const size_t end = bytes->find("\r\n");
  const char type = (*bytes)[0];
  std::string line(bytes->substr(1, end - 1));
  bytes->remove_prefix(end + 2);
  if (type == '*') return ShowItems(NumberOf(line), bytes);
  if (type != '$') return line;
  if (NumberOf(line) < 0) return "nil";
  const std::string text(bytes->substr(0, static_cast<size_t>(NumberOf(line))));
  bytes->remove_prefix(text.size() + 2);
  return QuoteWord(text);
}

CommandRig::CommandRig(const Keyspace::Shape& shape, const Renames& renamed)
    : data(shape, renamed, std::string(40, 'a'), 1) {
  data.now = {Instant{1'000'000'000}, WallTime{1'700'000'000'000'000}};
  data.log.Activate();
  session.id = 1;
  session.address = "127.0.0.1:5";
}

std::string CommandRig::operator()(std::string_view line) {
  std::vector<std::string> words;
  SplitQuotedWords(line, &words);
  return Run({words.begin(), words.end()});
}

std::string CommandRig::Run(const std::vector<std::string_view>& words) {
  std::string out;
  gossamer::Run(words, &data, this, &session, &out);
  std::string_view rest = out;
  std::string shown = rest.empty() ? "" : ShowReply(&rest);
  return rest.empty() ? shown : shown + " and more";
}

std::string CommandRig::Logged() {
  std::string bytes;
  while (log_read_ < data.log.end()) {
    const std::string_view piece = data.log.From(log_read_);
    bytes += piece;
    log_read_ += static_cast<int64_t>(piece.size());
  }
  std::string shown;
  for (std::string_view rest = bytes; !rest.empty();) {
    const std::string command = ShowReply(&rest);
    if (command == R"(["SELECT", "0"])") continue;
    std::string words;
    for (const char c : command) {
      if (c != '"' && c != ',' && c != '[' && c != ']') words += c;
    }
    shown += (shown.empty() ? "" : "; ") + words;
  }
  return shown;
}

absl::Status CommandRig::CopyTo(CommandRig* other, bool as_commands, std::string_view meanwhile) {
  Snapshot::Options options;
  options.as_commands = as_commands;
  options.imports = data.migrations.PendingImports();
  Snapshot snapshot(&data.keys, options);
  (*this)(meanwhile);
  while (snapshot.Step(1)) {
  }
  AofReplay replay(&other->data, other);
  DumpLoader loader(&other->data, &other->data.keys, false);
  RdbReader reader(&loader);
  absl::Status fed;
  for (const char byte : snapshot.Take()) {
    if (fed.ok()) fed = as_commands ? replay.Feed({&byte, 1}) : reader.Feed({&byte, 1});
  }
  if (!as_commands) other->data.migrations.OnLoaded(loader.imports());
  return fed;
}

CommandReply CommandRig::RunCluster(const ClusterCommand& /*command*/,
                                    const std::vector<SlotKeys>& keys) {
  counted = keys;
  ++cluster_commands;
  return CommandReply::Ok();
}

std::string LoadCorpusFile(const std::string& name, CommandRig* rig) {
  std::ifstream file("tests/fuzz/corpus/rdb/" + name, std::ios::binary);
  // The first byte is for the fuzz target.
  file.ignore();
  DumpLoader loader(&rig->data, &rig->data.keys, false);
  RdbReader reader(&loader);
  for (const char byte : std::string(std::istreambuf_iterator<char>(file), {})) {
    const absl::Status read = reader.Feed({&byte, 1});
    if (!read.ok()) return std::string(read.message());
  }
  return reader.done() ? "" : "truncated";
}

}  // namespace gossamer
