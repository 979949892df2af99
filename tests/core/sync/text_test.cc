#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "core/sync/state/fields.h"
#include "core/sync/state/message.h"
#include "core/sync/state/node_ids.h"
#include "core/sync/state/state_file.h"
#include "tests/core/base/damaged_text.h"

namespace gossamer::sync_replication {
namespace {

using ::testing::HasSubstr;

// Format 1, which every later release has to read.
constexpr char kFile[] =
    "format=1 seat=7\n"
    "copy=9 of=s1 durability=written boot=ab-12 shutdown=120:"
    "0123456789012345678901234567890123456789: last-write=100\n"
    "in-term=5 shard=s1 term=4 version=2 phase=disabling primary=a copies=a:9,b:3 seats=a:7,b:2,c:1"
    " given=0-9,20-20 taken=100-199 release=m2 target=s2 target-term=3 slots=150-160 accepted=m1"
    " source=s3\n"
    "in-term=1 shard=s2 term=1 version=0 phase=on primary=c copies=c:4 seats=c:1\n"
    "records=2\n";

std::string ErrorOf(const std::string& text) {
  return std::string(ParseState(text).status().message());
}

TEST(SyncTextTest, IdsCompareAsStringsDo) {
  const std::string a(kNameLength, 'a');
  const std::vector<std::string> ids = {
      "", "a", "b", "\xe9", a, a + "a", a.substr(1) + "b", "b" + a.substr(1), a.substr(1)};
  for (const std::string& first : ids) {
    for (const std::string& second : ids) {
      EXPECT_EQ(SameId(first, second), first == second) << first << " " << second;
      EXPECT_EQ(IdLess()(first, second), first < second) << first << " " << second;
    }
  }
}

TEST(SyncTextTest, ReadsAndWritesFormat1) {
  const absl::StatusOr<StoredState> state = ParseState(kFile);
  ASSERT_TRUE(state.ok()) << state.status();
  EXPECT_EQ(state->seat, 7U);
  EXPECT_EQ(state->copy, 9U);
  EXPECT_EQ(state->proof.shutdown->end.offset, 120);
  const Entry& entry = state->entries.at("s1");
  EXPECT_EQ(entry.term, 5U);
  EXPECT_EQ(entry.record.phase, Phase::kDisabling);
  EXPECT_EQ(entry.record.copies, (std::vector<Holder>{{"a", 9}, {"b", 3}}));
  EXPECT_EQ(entry.record.given.count(), 11U);
  EXPECT_EQ(entry.record.release->target_term, 3U);
  EXPECT_EQ(entry.record.accepted.at("s3"), "m1");
  EXPECT_EQ(StateText(*state), WithChecksum(kFile));
  ExpectThatDamageIsFound(StateText(*state), [](std::string_view text) {
    const absl::StatusOr<StoredState> read = ParseState(text);
    EXPECT_TRUE(read.ok() || absl::IsDataLoss(read.status()));
    return read.ok() ? std::optional(StateText(*read) == WithChecksum(kFile)) : std::nullopt;
  });
  // The file of a later release must not be set aside.
  EXPECT_TRUE(absl::IsInvalidArgument(ParseState(WithChecksum("format=9\n")).status()));
}

TEST(SyncTextTest, ReadsAFileThatAnEditorHasSaved) {
  const std::string saved = absl::StrReplaceAll(kFile, {{"\n", " \r\n\r\n"}});
  EXPECT_EQ(StateText(ParseState(saved).value()), WithChecksum(kFile));
}

TEST(SyncTextTest, RefusesEveryTruncatedFile) {
  const std::string whole = kFile;
  for (size_t bytes = 0; bytes + 1 < whole.size(); ++bytes) {
    EXPECT_FALSE(ParseState(whole.substr(0, bytes)).ok()) << bytes;
  }
}

TEST(SyncTextTest, AnErrorNamesTheLineAndTheField) {
  const auto with = [](const char* from, const char* to) {
    return ErrorOf(absl::StrReplaceAll(kFile, {{from, to}}));
  };
  EXPECT_THAT(with("format=1", "format=3"), HasSubstr("a later release"));
  EXPECT_THAT(with("copies=c:4", "copies=c:0"), HasSubstr("line 4: expected the field 'copies'"));
  EXPECT_THAT(with("150-160", "150-16384"), HasSubstr("line 3: expected the field 'slots'"));
  EXPECT_THAT(with("in-term=5", "in-term=3"), HasSubstr("at least term"));
  EXPECT_THAT(with("records=2", "records=3"), HasSubstr("number of records, 2"));
}

TEST(SyncTextTest, AMessageIsAboutTheShardOfItsRecord) {
  const Record record = ParseState(kFile)->entries.at("s2").record;
  Request vote{.kind = Request::Kind::kVote, .shard = "s2", .term = 2, .record = record};
  EXPECT_EQ(ParseRequest(RequestText(vote))->record, record);
  vote.shard = "s1";
  EXPECT_FALSE(ParseRequest(RequestText(vote)).ok());
  vote.record.reset();
  EXPECT_FALSE(ParseRequest(RequestText(vote)).ok());
}

TEST(SyncTextTest, AnAnswerKeepsItsOptionalFields) {
  const Record record = ParseState(kFile)->entries.at("s2").record;
  for (const bool no_failover : {false, true}) {
    const auto answer =
        ParseAnswer(AnswerText({.no_failover = no_failover, .newer_record = record}));
    EXPECT_EQ(answer->no_failover, no_failover);
    EXPECT_EQ(answer->newer_record, record);
  }
}

TEST(SyncTextTest, FilesProveACopyOnlyIfNothingCanBeMissing) {
  const std::string id(40, '1');
  const LoadedFiles same_boot{.append_only = true, .boot_id = "x"};
  const LoadedFiles rebooted{.append_only = true, .boot_id = "y"};
  EXPECT_FALSE(Proves({Durability::kNone, "x"}, same_boot));
  EXPECT_TRUE(Proves({Durability::kWritten, "x"}, same_boot));
  EXPECT_FALSE(Proves({Durability::kWritten, "x"}, rebooted));
  EXPECT_FALSE(Proves({Durability::kWritten, ""}, {.append_only = true}));
  EXPECT_TRUE(Proves({Durability::kSynced, "x"}, rebooted));
  EXPECT_FALSE(Proves({Durability::kSynced, "x"}, {.boot_id = "x"}));
  const CopyProof named{.durability = Durability::kSynced, .aof_name = 5};
  EXPECT_TRUE(Proves(named, {.append_only = true, .aof_name = 5}));
  EXPECT_FALSE(Proves(named, {.append_only = true, .aof_name = 6}));
  EXPECT_FALSE(Proves(named, {.append_only = true, .aof_name = 5, .damaged = true}));
  const CopyProof shutdown{.shutdown = ShutdownPosition{{120, id}, 100}};
  EXPECT_TRUE(Proves(shutdown, {.position = StoredPosition{100, id}}));
  EXPECT_FALSE(Proves(shutdown, {.position = StoredPosition{99, id}}));
  EXPECT_FALSE(Proves(shutdown, {}));
  const CopyProof both{Durability::kSynced, "x", shutdown.shutdown};
  EXPECT_FALSE(Proves(both, {.append_only = true, .position = StoredPosition{99, id}}));
}

}  // namespace
}  // namespace gossamer::sync_replication
