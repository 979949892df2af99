#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>

#include "core/sync/participant.h"
#include "tests/core/base/damaged_text.h"

namespace gossamer::sync_replication {
namespace {

// The primary a, which keeps its files across restarts. Its replica b answers only on demand.
class ModeSwitchTest : public ::testing::Test, private Participant::Host {
 protected:
  ModeSwitchTest() {
    view_.myself = view_.primary = "a";
    view_.shard = "s";
    view_.owns_slots = true;
    view_.nodes = {{.id = "a", .shard = "s"}, {.id = "b", .shard = "s"}};
    Restart();
  }

  Mode Restart() {
    node_.emplace(options_, bugs_, static_cast<Participant::Host*>(this));
    EXPECT_TRUE(sync_conf_.empty() || node_->store().Load(sync_conf_).ok());
    node_->OnLoaded({.mode = ParseSavedMode(mode_file_).value_or(SavedMode{})}, now_);
    return Step();
  }
  Mode Step() {
    now_ = now_ + Seconds(10);
    node_->SetView(view_);
    if (node_->IsConcerned(view_.shard) || node_->role() != Role::kOff) node_->Step(data_, now_);
    return node_->mode();
  }
  Mode HearReplica(const Answer& answer = {.asynchronous = true}) {
    node_->OnAnswer("b", {{.shard = "s"}, now_}, answer);
    return Step();
  }
  Mode SetDirective(bool value) {
    options_.enabled = value;
    return Step();
  }
  void EnableAndLoseRecord() {
    ASSERT_TRUE(node_->Enable(data_).ok());
    ASSERT_EQ(HearReplica(), Mode::kOn);
    sync_conf_.clear();
    ASSERT_EQ(Restart(), Mode::kUnknown);
  }

  Options options_;
  BugSet bugs_;
  ClusterView view_;
  DataView data_;
  std::string sync_conf_;
  std::string mode_file_;
  bool saves_mode_ = true;
  std::optional<Participant> node_;

 private:
  bool Save(const std::string& text) override {
    sync_conf_ = text;
    return true;
  }
  bool SaveMode(const SavedMode& saved) override {
    if (saves_mode_) mode_file_ = SavedModeText(saved);
    return saves_mode_;
  }
  uint64_t Random() override { return ++last_id_; }
  void Notice(const DataEvent& /*event*/, const std::string& /*text*/) override {}
  void TakeOver(bool /*without_voters*/) override {}

  Instant now_;
  uint64_t last_id_ = 0;
};

TEST_F(ModeSwitchTest, AnAsynchronousNodeWritesNoFile) {
  EXPECT_TRUE(node_->Disable(data_).ok());
  EXPECT_EQ(Step(), Mode::kOff);
  EXPECT_EQ(mode_file_ + sync_conf_, "");
}

TEST_F(ModeSwitchTest, TheDirectiveWaitsForAnOpenSlot) {
  data_.open_slot = true;
  EXPECT_FALSE(node_->Enable(data_).ok());
  SetDirective(true);
  EXPECT_EQ(HearReplica(), Mode::kRequested);
  EXPECT_THAT(node_->status().missing, ::testing::HasSubstr("finish that migration"));
  data_.open_slot = false;
  EXPECT_EQ(Step(), Mode::kOn);
}

TEST_F(ModeSwitchTest, TheCommandWaitsForAMigrationThatBeginsAfterIt) {
  ASSERT_TRUE(node_->Enable(data_).ok());
  data_.migrating = true;
  EXPECT_EQ(HearReplica(), Mode::kRequested);
}

TEST_F(ModeSwitchTest, ANodeThatImportsItsFirstSlotStaysAsynchronousUntilItOwnsIt) {
  view_.owns_slots = false;
  data_.open_slot = true;
  EXPECT_EQ(SetDirective(true), Mode::kOff);
  EXPECT_EQ(Restart(), Mode::kOff);
  view_.owns_slots = true;
  data_.open_slot = false;
  EXPECT_EQ(Step(), Mode::kRequested);
}

TEST_F(ModeSwitchTest, ARequestOutlastsAFailedSaveAndARestartButNoDemotion) {
  saves_mode_ = false;
  ASSERT_TRUE(node_->Enable(data_).ok());
  saves_mode_ = true;
  Step();
  EXPECT_EQ(Restart(), Mode::kRequested);
  view_.primary = "b";
  view_.owns_slots = false;
  EXPECT_EQ(Step(), Mode::kOff);
}

TEST_F(ModeSwitchTest, ACancelledRequestStaysCancelledAfterARestart) {
  SetDirective(true);
  ASSERT_TRUE(node_->Disable(data_).ok());
  Restart();
  EXPECT_EQ(HearReplica(), Mode::kDisabled);
}

TEST_F(ModeSwitchTest, RemovingTheDirectiveCancelsItsRequest) {
  EXPECT_EQ(SetDirective(true), Mode::kRequested);
  SetDirective(false);
  EXPECT_EQ(HearReplica(), Mode::kOff);
}

TEST_F(ModeSwitchTest, ALostRecordStopsThePrimaryUntilAnOperatorDecides) {
  EnableAndLoseRecord();
  EXPECT_EQ(HearReplica(), Mode::kUnknown);
  EXPECT_EQ(node_->role(), Role::kWaiting);
  ASSERT_TRUE(node_->Disable(data_).ok());
  EXPECT_EQ(Restart(), Mode::kOff);
}

TEST_F(ModeSwitchTest, OnlyALaterGenerationReplacesALostRecord) {
  EnableAndLoseRecord();
  EnableAndLoseRecord();
  const Record first{.shard = "s", .primary = "b", .copies = {{"b", 1}}, .seats = {{"b", 1}}};
  EXPECT_EQ(HearReplica({.newer_record = Disabled(first)}), Mode::kUnknown);
  ASSERT_TRUE(node_->Enable(data_).ok());
  ASSERT_EQ(HearReplica(), Mode::kOn);
  EXPECT_GE(node_->record()->term, 2 * kTermsPerGeneration);
}

TEST_F(ModeSwitchTest, DataWithoutSlotsNeedARecordOnlyToBeServed) {
  options_.enabled = true;
  view_.nodes.pop_back();
  view_.owns_slots = false;
  EXPECT_EQ(Restart(), Mode::kUnassigned);
  EXPECT_EQ(node_->role(), Role::kOff);
  view_.owns_slots = true;
  Step();
  EXPECT_EQ(node_->role(), Role::kWaiting);
  view_.owns_slots = false;
  data_.empty = true;
  EXPECT_EQ(Step(), Mode::kNew);
}

TEST_F(ModeSwitchTest, AnEmptyPrimaryAsksItsReplicaAndReusesNoTerm) {
  EnableAndLoseRecord();
  options_.enabled = data_.empty = true;
  view_.owns_slots = false;
  EXPECT_EQ(Restart(), Mode::kRecreating);
  view_.nodes.pop_back();
  EXPECT_EQ(Restart(), Mode::kNew);
  view_.owns_slots = true;
  ASSERT_EQ(Step(), Mode::kOn);
  EXPECT_GE(node_->record()->term, kTermsPerGeneration);
}

TEST(SavedModeTest, AcceptsOnlyWholeLinesWithSavedModes) {
  EXPECT_EQ(*ParseSavedMode("of=s generation=2 mode=on\n"), (SavedMode{"s", Mode::kOn, 2}));
  ExpectThatDamageIsFound(SavedModeText({"s", Mode::kOn, 2}), [](std::string_view text) {
    const absl::StatusOr<SavedMode> read = ParseSavedMode(text);
    return read.ok() ? std::optional(*read == SavedMode{"s", Mode::kOn, 2}) : std::nullopt;
  });
  for (const char* text : {"", "of=s generation=2", "of=s generation=2 mode=new",
                           "of=s generation=99999999999 mode=on"})
    EXPECT_FALSE(ParseSavedMode(text).ok()) << text;
}

}  // namespace
}  // namespace gossamer::sync_replication
