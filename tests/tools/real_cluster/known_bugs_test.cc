#include "tools/guest/server/known_bugs.h"

#include <cstddef>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/source_dir.h"

namespace gossamer::real {
namespace {

// Returns those of `versions` that have the bug.
std::string Affected(std::string_view bug, std::string_view product, std::string_view versions) {
  std::string affected;
  for (const std::string_view version : SplitWords(versions, " ")) {
    const auto program = ProgramOf("p", std::string(product) + " server v=" + std::string(version));
    if (HasBug(*program, KnownBugNamed(bug)))
      affected.append(affected.empty() ? "" : " ").append(version);
  }
  return affected;
}

TEST(KnownBugs, EachSeriesHasItsOwnFix) {
  EXPECT_EQ(Affected("export_omits_select", "Valkey",
                     "8.1.13 9.0.0 9.0.6 9.0.7 9.0.10 9.1.0 9.1.2 9.1.3 9.1.10 9.2.0"),
            "9.0.0 9.0.6 9.1.0 9.1.2");
  EXPECT_EQ(Affected("rewrite_drops_pending", "Valkey", "9.1.4 9.1.5 9.2.0 9.2.1 9.2.2"),
            "9.1.4 9.2.0 9.2.1");
  EXPECT_EQ(Affected("wait_in_script", "Valkey", "7.2.17 8.0.0 8.1.0"), "7.2.17");
}

TEST(KnownBugs, TheProductsHaveTheirOwnVersions) {
  EXPECT_EQ(Affected("reset_keeps_aof", "Redis", "7.0.15 8.2.0 8.10.5 8.12.0"),
            "7.0.15 8.2.0 8.10.5");
  EXPECT_EQ(Affected("reset_keeps_aof", "Valkey", "9.2.2"), "9.2.2");
  EXPECT_EQ(Affected("export_omits_select", "Redis", "8.12.2 9.1.2"), "");
  for (const KnownBug& bug : KnownBugs())
    EXPECT_FALSE(HasBug(*ProgramOf("g", "gossamer-server 0.6.0"), bug)) << bug.name;
}

TEST(KnownBugs, ANewerVersionKeepsOnlyTheBugsWithoutAFix) {
  constexpr std::string_view kNewer = "9.2.99 9.3.0 10.0.0 255.255.255";
  EXPECT_EQ(Affected("voter_behind", "Valkey", kNewer), kNewer);
  EXPECT_EQ(Affected("rewrite_drops_pending", "Valkey", kNewer), "");
  EXPECT_EQ(Affected("rewrite_skips_import", "Valkey", kNewer), "9.2.99");
}

std::string CellOf(const AffectedVersions& affected) {
  if (affected.since.empty()) return "None";
  std::string text = affected.since == "0" ? "" : "Since " + std::string(affected.since);
  if (affected.fixed_in.empty()) return text.empty() ? "All" : text;
  return text.append(text.empty() ? "Fixed in " : "; fixed in ").append(affected.fixed_in);
}

TEST(KnownBugs, TheCatalogPageHasTheSameBugsAndVersions) {
  std::ostringstream file;
  file << std::ifstream(GOSSAMER_SOURCE_DIR "/tools/manual/evidence/bugs.md").rdbuf();
  const std::string page = file.str();
  const size_t begin = page.find("## Affected versions");
  const std::string table = page.substr(begin, page.find("\n## ", begin) - begin);
  for (const KnownBug& bug : KnownBugs()) {
    const std::string row = "\n| " + std::string(bug.name) + " | ";
    const std::string cells = absl::StrCat(CellOf(bug.valkey), " | ", CellOf(bug.redis), " |");
    if (cells == "All | All |") {
      EXPECT_THAT(table, testing::Not(testing::HasSubstr(row)));
    } else {
      EXPECT_THAT(table, testing::HasSubstr(row + cells));
    }
  }
  size_t linked = 0;
  for (const std::string_view line : SplitWords(page, "\n")) {
    if (!line.starts_with("| [")) continue;
    const std::string_view name = line.substr(3, line.find(']') - 3);
    EXPECT_EQ(KnownBugNamed(name).name, name);
    ++linked;
  }
  EXPECT_EQ(linked, KnownBugs().size());
}

}  // namespace
}  // namespace gossamer::real
