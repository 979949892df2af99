// The two ends of an atomic slot migration, without sockets. All slots are to go from one to the
// other.
#ifndef GOSSAMER_TESTS_CORE_COMMANDS_MIGRATION_RIG_H_
#define GOSSAMER_TESTS_CORE_COMMANDS_MIGRATION_RIG_H_

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/commands/dispatch/slot_import.h"
#include "core/commands/transfer/slot_export.h"
#include "core/commands/util/command_stream.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {

class MigrationNode final : public CommandRig {
 public:
  explicit MigrationNode(uint16_t number)
      : CommandRig({.by_slot = true, .databases = 2, .seed = number}), number_(number) {
    SeeOwner(0);
  }

  static std::string Id(int number) {
    return std::string(kNameLength, static_cast<char>('a' + number));
  }

  void SeeOwner(uint16_t owner) {
    auto routing = std::make_shared<Routing>();
    routing->in_cluster = true;
    routing->myself = number_;
    routing->places = {{"a:1", "", Id(0)}, {"b:1", "", Id(1)}, {"c:1", "", Id(2)}};
    routing->owner.assign(kSlots, owner);
    data.routing = routing;
  }
  const SlotMigration& latest() const { return *data.migrations.all().front(); }
  std::string_view state() const { return MigrationStateName(latest().state); }
  std::optional<KnownNode> FindNode(std::string_view /*id*/) override { return known; }
  bool DropSlots(const SlotSet& /*slots*/, DiscardReason reason) override {
    discards.push_back(reason);
    return false;
  }
  CommandReply RunCluster(const ClusterCommand& command,
                          const std::vector<SlotKeys>& keys) override {
    return refuses ? CommandReply::Error("refused") : CommandRig::RunCluster(command, keys);
  }

  bool refuses = false;  // every CLUSTER command
  KnownNode known;
  std::vector<DiscardReason> discards;

 private:
  uint16_t number_;
};

struct MigrationRig {
  void Begin(const std::string& ranges = "0 16383") {
    source("CLUSTER MIGRATESLOTS SLOTSRANGE " + ranges + " NODE " + MigrationNode::Id(1));
    slot_export.emplace(source.data.migrations.all().front(), &source.data, &source);
    slot_export->OnConnected();
  }

  void ToTarget(std::string_view bytes) {
    const auto run = [this](std::span<const std::string_view> words, std::string_view) {
      if (!words.empty()) Run(words, &target.data, &target, &link, &target.pushed[link.id]);
      return absl::OkStatus();
    };
    commands.Feed(bytes, run).IgnoreError();
  }

  // Steps both ends and delivers their messages to each other.
  void Step(size_t keys) {
    slot_export->Step(keys);
    ToTarget(slot_export->unsent());
    slot_export->OnSent(slot_export->unsent().size());
    StepImports(&target.data, &target);
    slot_export->OnBytes(std::exchange(target.pushed[link.id], {}));
  }

  // Steps until the migration can make no more progress.
  void Settle() {
    for (int i = 0; i < 8; ++i) Step(100'000);
  }

  MigrationNode source{0};
  MigrationNode target{1};
  Session link;  // the source's session on the target
  CommandStream commands;
  std::optional<SlotExport> slot_export;
};

}  // namespace gossamer

#endif  // GOSSAMER_TESTS_CORE_COMMANDS_MIGRATION_RIG_H_
