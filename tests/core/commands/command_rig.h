// A node's data side with one client, without a server around it. Replies are shown as redis-cli
// shows them to programs, in one line.
#ifndef GOSSAMER_TESTS_CORE_COMMANDS_COMMAND_RIG_H_
#define GOSSAMER_TESTS_CORE_COMMANDS_COMMAND_RIG_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/dispatch.h"

namespace gossamer {

// Shows the RESP value at the beginning of *bytes and removes it: `OK`, `"text"`, `7`, `nil`,
// `[1, 2]`.
std::string ShowReply(std::string_view* bytes);

class CommandRig : public CommandHost {
 public:
  explicit CommandRig(const Keyspace::Shape& shape = {.by_slot = false, .databases = 16, .seed = 3},
                      const Renames& renamed = {});

  // Runs a line of words, which may be quoted, and shows the reply.
  std::string operator()(std::string_view line);
  std::string Run(const std::vector<std::string_view>& words);
  void Advance(Duration time) {
    data.now.mono = data.now.mono + time;
    data.now.wall = data.now.wall + time;
  }
  // What the log got since the last call, a command a line, without SELECT 0.
  std::string Logged();
  // Copies the data to another node through a snapshot (RDB or commands), which it reads one byte
  // at a time. `meanwhile` runs after the snapshot has begun. Returns the first error.
  absl::Status CopyTo(CommandRig* other, bool as_commands, std::string_view meanwhile = "PING");

  CommandReply RunCluster(const ClusterCommand& command,
                          const std::vector<SlotKeys>& keys) override;
  std::vector<Session*> sessions() override { return {&session}; }
  void End(Session* /*session*/) override {}
  void ShowMonitors(std::string_view line) override { monitored += line; }
  void Push(Session* to, std::string_view bytes) override { pushed[to->id] += bytes; }
  void PublishToNodes(bool sharded, std::string_view channel, std::string_view message) override {
    published += std::string(sharded ? "shard " : "") + std::string(channel) + " " +
                 std::string(message) + ";";
  }
  void BeforeFlush() override { ++flushes; }
  void RunConfig(Call& call) override { call.reply.Simple("CONFIG"); }
  void RunInfo(Call& call) override { call.reply.Simple("INFO"); }
  void RunDebug(Call& call) override { call.reply.Simple("DEBUG"); }
  void RunShutdown(Call& call) override { call.reply.Simple("SHUTDOWN"); }
  void RunSave(Call& call) override { call.reply.Simple("SAVE"); }
  void RunReplication(Call& call) override {
    if (replicates) {
      data.replica = true;
      data.log.ForgetTransaction();
    }
    call.reply.Simple("REPLICATION");
  }
  void RunAcl(Call& call) override { call.reply.Simple("ACL"); }
  void RunMigrate(Call& call) override { call.reply.Simple("MIGRATE"); }

  DataState data;
  Session session;
  bool replicates = false;  // REPLICAOF makes this node a replica
  int flushes = 0;
  int cluster_commands = 0;
  std::string monitored;
  std::map<uint64_t, std::string> pushed;  // by session
  std::string published;                   // to other nodes
  std::vector<SlotKeys> counted;           // what RunCluster was given

 private:
  int64_t log_read_ = 0;
};

// Loads a file of tests/fuzz/corpus/rdb a byte at a time, and returns the error.
std::string LoadCorpusFile(const std::string& name, CommandRig* rig);

}  // namespace gossamer

#endif  // GOSSAMER_TESTS_CORE_COMMANDS_COMMAND_RIG_H_
