// The replies, files, payloads and digests here are those of Valkey 9.2.2.
#include <fstream>
#include <iterator>
#include <map>
#include <ranges>
#include <string>
#include <vector>

#include "core/commands/dispatch/dump_loader.h"
#include "core/commands/util/data_digest.h"
#include "core/keyspace/defrag_pass.h"
#include "core/keyspace/frozen_path_hash.h"
#include "core/persistence/rdb_writer.h"
#include "core/persistence/snapshot.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

using namespace std::string_view_literals;

const Entry& PathEntry(const CommandRig& rig, std::string_view key) {
  return *rig.data.keys.Find({0}, rig.data.keys.KeyOf(key));
}

TEST(PathHashes, RepliesAreThoseOfValkey) {
  const std::pair<std::string_view, std::string_view> cases[] = {
      {"PHSET k a FXX FIELDS 1 f 1", "nil"},
      {"EXISTS k", "0"},
      {"PHSET k abc FNX FIELDS 2 f 1 g 2", "OK"},
      {"PHSET k abc FNX FIELDS 2 h 3 g 4", "nil"},
      {"PHSET k abc FXX FIELDS 1 g 5", "OK"},
      {"PHSET k abc FIELDS 1 f 1 g 2", "ERR syntax error"},
      {"PHMSET k '' FIELDS 1 f r a FIELDS 1 g x abd FIELDS 1 f y b FIELDS 1 f z", "OK"},
      {"PHMSET k c FIELDS 1 f v d FIELDS 2 f v", "ERR syntax error"},
      {"TYPE k", "pathhash"},
      {"OBJECT ENCODING k", R"("pathhash")"},
      {"SCAN 0 TYPE pathhash", R"(["0", ["k"]])"},
      {"HGET k f", "WRONGTYPE Operation against a key holding the wrong kind of value"},
      {"PHGET k abc g h", R"(["5", nil])"},
      {"PHMGET k a FIELDS 2 f g ab FIELDS 1 f", R"([nil, "x", nil])"},
      {"PHGETALL k abc", R"(["f", "1", "g", "5"])"},
      {"PHPATHEXISTS k ab", "0"},
      {"PHPATHCOUNT k", "5"},
      {"PHPATHCOUNT k PREFIX ab", "2"},
      {"PHPREFIXES k abcd", R"(["abc", "a", ""])"},
      {"PHPREFIXES k abc EXCLUDESELF COUNT 1 WITHVALUES", R"([["a", ["g", "x"]]])"},
      {"PHPREFIXES k abc MAXPATHLEN 1 EXCLUDESELF LENGTHS FIELDS 1 f",
       R"([[1, [nil]], [0, ["r"]]])"},
      {"PHPREFIXES k abc LENGTHS LENGTHS", "ERR syntax error"},
      {"PHSCAN k abc 0 MATCH g*", R"(["0", ["g", "5"]])"},
      {"PHPATHSCAN k 0 PREFIX a COUNT 2", R"(["1:616263", ["a", "abc"]])"},
      {"PHPATHSCAN k 1:616263 PREFIX a COUNT 1", R"(["0", ["abd"]])"},
      {"PHPATHSCAN k 1:62 PREFIX a", "ERR cursor does not belong to the requested prefix"},
      {"PHPATHSCAN k 1:6", "ERR invalid cursor"},
      {"PHDEL k abc f g h", "2"},
      {"PHPATHEXISTS k abc", "0"},
      {"PHDEL k b", "1"},
      {"PHPATHDEL k ab", "0"},
      {"PHPATHDEL k a WITHSUBPATHS", "2"},
      {"PHPATHDEL k ''", "1"},
      {"EXISTS k", "0"}};
  CommandRig rig;
  for (const auto& [line, reply] : cases) EXPECT_EQ(rig(line), reply) << line;
  EXPECT_EQ(rig.data.keys.memory_bytes(), 0U);
}

TEST(PathHashes, OnlyChangesAreReplicated) {
  CommandRig rig;
  rig("PHSET k a FIELDS 1 f v");
  EXPECT_THAT(rig.Logged(), testing::HasSubstr("PHSET k a FIELDS 1 f v"));
  rig("WATCH k");
  for (const char* line :
       {"PHSET k a FNX FIELDS 1 f w", "PHDEL k a g", "PHDEL k b", "PHPATHDEL k ab WITHSUBPATHS"}) {
    rig(line);
  }
  EXPECT_EQ(rig.Logged(), "");
  rig("MULTI");
  rig("PHPATHDEL k '' WITHSUBPATHS");
  EXPECT_EQ(rig("EXEC"), "[1]");
  EXPECT_THAT(rig.Logged(), testing::HasSubstr("WITHSUBPATHS"));
}

// ---- Files and payloads ----

// The first byte is for the fuzz target.
std::string PathCorpusFile(const std::string& name) {
  std::ifstream file("tests/fuzz/corpus/rdb/" + name, std::ios::binary);
  file.ignore();
  return {std::istreambuf_iterator<char>(file), {}};
}

TEST(PathHashes, AFileOfValkeyIsLoadedAndSavedAgain) {
  CommandRig rig;
  DumpLoader loader(&rig.data, &rig.data.keys, false);
  RdbReader reader(&loader);
  for (const char byte : PathCorpusFile("valkey_9_2_path_hash")) {
    ASSERT_EQ(reader.Feed({&byte, 1}), absl::OkStatus());
  }
  ASSERT_TRUE(reader.done());
  for (const bool as_commands : {false, true}) {
    CommandRig copy;
    ASSERT_EQ(rig.CopyTo(&copy, as_commands), absl::OkStatus());
    EXPECT_EQ(TextOf(DigestOfAll(copy.data.keys)), "3968434be27ddb33d727caf86fcbf632a086146b");
    EXPECT_EQ(copy("PHGETALL routes /a"), R"(["n", "1", "m", "-70000"])");
    EXPECT_EQ(copy("PEXPIRETIME expiring"), "4000000000000");
  }
}

TEST(PathHashes, PayloadsAreThoseOfValkey) {
  CommandRig rig;
  ASSERT_EQ(rig.Run({"RESTORE", "k", "0", PathCorpusFile("valkey_9_2_path_hash_payload")}), "OK");
  EXPECT_EQ(TextOf(DigestOfValue(PathEntry(rig, "k"))), "a4cda68ad56ab3464b62c2baa9e15c5171c56255");
  rig("PHSET one p FIELDS 1 f v");
  std::string payload;
  AppendDumpPayload(PathEntry(rig, "one"), &payload);
  EXPECT_EQ(payload, "\x17\1\1p\1\1f\1vQ\0\xd2\x65x\xb4o&4\xd5"sv);
}

TEST(PathHashes, MalformedPayloadsAreRefused) {
  CommandRig rig;
  const auto restore = [&rig](std::string_view value, int version) {
    std::string payload = "\x17" + std::string(value);
    AppendPayloadFooter(0, &payload, version);
    return rig.Run({"RESTORE", "k", "0", payload});
  };
  // No path, no field, a repeated path, a repeated field, too few fields, and too few paths.
  for (const std::string_view value :
       {"\0"sv, "\1\1p\0"sv, "\2\1p\1\1f\1v\1p\1\1g\1v"sv, "\1\1p\2\1f\1v\1f\1w"sv,
        "\1\1p\2\1f\1v"sv, "\2\1p\1\1f\1v"sv}) {
    EXPECT_EQ(restore(value, rdb::kPathHashVersion), "ERR Bad data format");
  }
  // Redis has given the number of the type to something else.
  EXPECT_THAT(restore("\1\1p\1\1f\1v", rdb::kFirstRedisOnlyVersion),
              testing::StartsWith("ERR Bad"));
  EXPECT_EQ(rig.data.keys.memory_bytes(), 0U);
  EXPECT_EQ(restore("\1\1p\1\1f\1v", rdb::kPathHashVersion), "OK");
}

TEST(PathHashes, FilesHaveVersion81OnlyWhileOneExists) {
  const auto magic = [](CommandRig* rig) {
    Snapshot snapshot(&rig->data.keys, {});
    return snapshot.Take().substr(0, 9);
  };
  for (const char* keeps : {"RENAME k l", "MOVE k 1", "SWAPDB 0 1", "EXPIRE k 9", "COPY k l"}) {
    CommandRig rig;
    rig("PHSET k p FIELDS 1 f v");
    rig(keeps);
    EXPECT_EQ(magic(&rig), "VALKEY081") << keeps;
    for (const char* line : {"DEL k l", "SELECT 1", "DEL k"}) rig(line);
    EXPECT_EQ(magic(&rig), "REDIS0010") << keeps;
  }
  for (const char* ends : {"SET k v", "RENAME other k", "PHDEL k p", "FLUSHDB", "FLUSHALL", ""}) {
    CommandRig rig;
    for (const char* line : {"PHSET k p FIELDS 1 f v", "MSET other v far v", "MOVE far 1"})
      rig(line);
    *ends == 0 ? rig.data.keys.ClearSlot(0) : void(rig(ends));
    EXPECT_EQ(magic(&rig), "REDIS0010") << ends;
  }
}

// ---- The tree ----

using PathModel = std::map<std::string, std::map<std::string, std::string>>;

// Collects what it is shown, and fails if something comes twice or a count is wrong.
struct PathCollector final : PathVisitor {
  void OnPath(std::string_view path, size_t fields) override {
    EXPECT_EQ(std::exchange(left, fields), 0U);
    const auto [place, is_new] = model.try_emplace(std::string(path));
    EXPECT_TRUE(is_new);
    current = &place->second;
  }
  void OnField(std::string_view name, std::string_view value) override {
    EXPECT_TRUE(current->emplace(name, value).second);
    --left;
  }

  PathModel model;
  PathModel::mapped_type* current = nullptr;
  size_t left = 0;
};

// Makes the same random changes to the key k and to a model. Short paths get large tables.
class PathWriter {
 public:
  explicit PathWriter(uint64_t seed) : rng_(seed) {}

  std::string DrawPath(uint64_t least = 0) {
    constexpr std::string_view kParts[] = {"a", "ab", "b", "\0"sv, "\xff", "ccc"};
    std::string path;
    for (uint64_t i = least + rng_.Below(5); i > 0; --i) path += kParts[rng_.Below(6)];
    return path;
  }
  void Set() {
    const std::string path = DrawPath();
    const std::string name = DrawField(path);
    const std::string value(rng_.Below(68), 'v');
    rig.Run({"PHSET", "k", path, "FIELDS", "1", name, value});
    model[path][name] = value;
  }
  void Write() {
    const uint64_t kind = rng_.Below(100);
    if (kind < 60) return Set();
    const std::string path = DrawPath(kind < 90 || rng_.Chance(1, 40) ? 0 : 2);
    if (kind < 90) {
      const std::string name = DrawField(path);
      EXPECT_EQ(rig.Run({"PHDEL", "k", path, name}), std::to_string(model[path].erase(name)));
      if (model[path].empty()) model.erase(path);
    } else if (kind < 97) {
      EXPECT_EQ(rig.Run({"PHPATHDEL", "k", path}), std::to_string(model.erase(path)));
    } else {
      const auto is_below = [&path](const auto& one) { return one.first.starts_with(path); };
      EXPECT_EQ(rig.Run({"PHPATHDEL", "k", path, "WITHSUBPATHS"}),
                std::to_string(std::erase_if(model, is_below)));
    }
  }

  CommandRig rig;
  PathModel model;

 private:
  std::string DrawField(std::string_view path) {
    return std::to_string(rng_.Below(path.size() < 2 ? 900 : 2));
  }

  Rng rng_;
};

void CheckPathQueries(const PathHash& hash, const PathModel& model, const std::string& text) {
  std::vector<std::string> prefixes;
  std::vector<std::string> later;
  size_t below = 0;
  for (const std::string& path : std::views::keys(model)) {
    if (text.starts_with(path)) prefixes.insert(prefixes.begin(), path);
    if (path >= text && later.size() < 5) later.push_back(path);
    below += path.starts_with(text) ? 1 : 0;
  }
  EXPECT_EQ(hash.Count(text), below);
  EXPECT_EQ(hash.Find(text) != nullptr, model.contains(text));
  std::vector<std::string> found;
  const auto add_up_to = [&found](size_t most) {
    return [&found, most](const StoredPath& stored) {
      found.emplace_back(stored.path);
      return found.size() < most;
    };
  };
  hash.VisitPrefixes(text, add_up_to(SIZE_MAX));
  EXPECT_EQ(std::exchange(found, {}), prefixes);
  hash.VisitFrom(text, add_up_to(5));
  EXPECT_EQ(found, later);
}

TEST(PathHashes, TheTreeAnswersLikeASortedMapAndCountsItsMemory) {
  PathWriter writer(1);
  Keyspace& keys = writer.rig.data.keys;
  std::optional<DefragPass> pass(&keys);
  DefragCounts counts;
  for (int i = 0; i < 5000; ++i) {
    writer.Write();
    if (!pass->Step(10, nullptr, &counts)) pass.emplace(&keys);
    if (writer.model.empty()) continue;
    keys.FreeDownTo(0);
    const Entry& entry = PathEntry(writer.rig, "k");
    ASSERT_EQ(keys.entry_bytes(), Slab::RoomFor(entry.bytes()) + PathHashOf(entry).memory_bytes());
    CheckPathQueries(PathHashOf(entry), writer.model, writer.DrawPath());
  }
  EXPECT_GT(counts.hits, 100U);
  writer.rig("COPY k copy");
  writer.rig("DEL k");
  keys.FreeDownTo(0);
  const Entry& copy = PathEntry(writer.rig, "copy");
  EXPECT_EQ(keys.entry_bytes(), Slab::RoomFor(copy.bytes()) + PathHashOf(copy).memory_bytes());
  PathCollector all;
  PathHashOf(copy).ForEach([&all](const StoredPath& stored) { all.Visit(stored); });
  EXPECT_TRUE(all.model == writer.model);
}

TEST(PathHashes, ViewsShowThePathsAsTheyWereWhileAllChanges) {
  for (uint64_t seed = 0; seed < 8; ++seed) {
    PathWriter writer(seed);
    Keyspace& keys = writer.rig.data.keys;
    for (int i = 0; i < 6000; ++i) writer.Set();
    // Two views of different moments advance at different speeds.
    const PathModel first_model = writer.model;
    auto first = keys.Freeze(PathEntry(writer.rig, "k"));
    for (int i = 0; i < 20; ++i) writer.Write();
    const PathModel second_model = writer.model;
    auto second = keys.Freeze(PathEntry(writer.rig, "k"));
    PathCollector of_first;
    PathCollector of_second;
    for (int step = 0; first != nullptr || second != nullptr; ++step) {
      writer.Write();
      if (seed < 2 && step == 300) {
        writer.rig(seed == 0 ? "DEL k" : "PHPATHDEL k '' WITHSUBPATHS");
        writer.model.clear();
      }
      keys.FreeSome(100);
      if (first && !static_cast<FrozenPathHash&>(*first).Next(&of_first)) first.reset();
      for (int i = 0; i < 3 && second; ++i) {
        if (!static_cast<FrozenPathHash&>(*second).Next(&of_second)) second.reset();
      }
    }
    EXPECT_TRUE(of_first.model == first_model && of_first.left == 0) << seed;
    EXPECT_TRUE(of_second.model == second_model && of_second.left == 0) << seed;
    writer.rig("DEL k");
    keys.FreeDownTo(0);
    EXPECT_EQ(keys.memory_bytes() + keys.snapshot_bytes(), 0U);
  }
}

TEST(PathHashes, AViewEndsHoweverManySubtreesAreRemoved) {
  PathWriter writer(1);
  for (int i = 0; i < 3000; ++i) writer.Set();
  const auto view = writer.rig.data.keys.Freeze(PathEntry(writer.rig, "k"));
  PathCollector seen;
  for (int step = 0; static_cast<FrozenPathHash&>(*view).Next(&seen); ++step) {
    ASSERT_LT(step, 2000);
    for (int i = 0; i < 5; ++i) {
      writer.rig("PHSET k new FIELDS 1 f v");
      writer.rig("PHPATHDEL k new WITHSUBPATHS");
    }
  }
  EXPECT_TRUE(seen.model == writer.model);
}

TEST(PathHashes, WhatIsRemovedIsFreedInSteps) {
  for (const char* removal : {"DEL k", "PHPATHDEL k many WITHSUBPATHS", "PHDEL k wide"}) {
    CommandRig rig;
    for (int i = 0; i < 5000; ++i) {
      const std::string number = std::to_string(i);
      rig.Run({"PHMSET", "k", "many" + number, "FIELDS", "1", "f", "v", "wide", "FIELDS", "1",
               number, "v"});
    }
    rig(removal);
    int steps = 0;
    while (rig.data.keys.FreeSome(100)) ++steps;
    EXPECT_GT(steps, 30) << removal;
    rig("DEL k");
    rig.data.keys.FreeDownTo(0);
    EXPECT_EQ(rig.data.keys.memory_bytes(), 0U);
  }
}

TEST(PathHashes, ASharedPrefixIsStoredOnce) {
  constexpr size_t kPaths = 2000;
  CommandRig rig;
  const std::string text(10'000 + kPaths, 'x');
  for (size_t i = 0; i < kPaths; ++i) {
    rig.Run({"PHSET", "k", std::string_view(text).substr(i), "FIELDS", "1", "f", "v"});
  }
  EXPECT_LT(rig.data.keys.memory_bytes(), 150 * kPaths);
  EXPECT_EQ(rig("PHPREFIXES k " + text + " LENGTHS COUNT 2"), "[12000, 11999]");
}

}  // namespace
}  // namespace gossamer
