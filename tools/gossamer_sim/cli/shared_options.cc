#include "tools/gossamer_sim/cli/shared_options.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <thread>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/bugs.h"
#include "sim/scenario/load/keys.h"
#include "sim/scenario/types/releases.h"

namespace gossamer::tool {
namespace {

uint64_t SeedNumber(const std::string& option, const std::string& text) {
  if (!text.starts_with("0x") && !text.starts_with("0X")) return ReadNumber(option, text);
  const std::string digits = text.substr(2);
  const bool hex = !digits.empty() && digits.size() <= 16 &&
                   digits.find_first_not_of("0123456789abcdefABCDEF") == std::string::npos;
  if (!hex) {
    throw UsageError(option + ": " + Quoted(text) +
                     " is no seed, expected a number, 0x and up to 16 hex digits, or random");
  }
  return std::strtoull(digits.c_str(), nullptr, 16);
}

void ReadSeedRange(const std::string& text, SimulationArguments* out) {
  const size_t dots = text.find("..");
  if (dots == std::string::npos) {
    throw UsageError("--seeds: '" + text + "' is no range, expected one like 1..20; of one seed " +
                     text + ".." + text);
  }
  out->seed_range = true;
  out->first_seed = SeedNumber("--seeds", text.substr(0, dots));
  out->last_seed = SeedNumber("--seeds", text.substr(dots + 2));
  if (out->first_seed > out->last_seed) throw UsageError("--seeds: the first is above the last");
  if (out->last_seed - out->first_seed >= 1000000) throw UsageError("--seeds: more than a million");
}

std::string NameIn(std::string_view spec) { return std::string(spec.substr(0, spec.find(' '))); }

}  // namespace

uint64_t ReadNumber(const std::string& option, const std::string& text) {
  const sim::Parsed<uint64_t> number = sim::ParseUnsigned(text);
  if (!number.ok()) throw UsageError(option + ": " + number.error().message);
  return number.value();
}

uint64_t ReadCount(const std::string& option, const std::string& text, uint64_t most) {
  const uint64_t count = ReadNumber(option, text);
  if (count == 0 || count > most)
    throw UsageError(option + ": expected 1 to " + std::to_string(most));
  return count;
}

std::string ReadRuleSet(const std::string& option, const std::string& text) {
  const sim::RulesChoice choice = ValueOrUsageError(option, sim::ParseRules(text));
  if (!choice.note.empty()) std::fprintf(stderr, "note: %s\n", choice.note.c_str());
  return choice.rules;
}

std::vector<WorseLimit> ReadWorseLimits(const std::vector<std::string>& texts) {
  std::vector<WorseLimit> limits;
  for (const std::string& text : texts) {
    const auto limit = ParseWorseLimit(text);
    if (!limit.ok()) throw UsageError("--max-worse: " + std::string(limit.status().message()));
    limits.push_back(*limit);
  }
  return limits;
}

std::vector<std::string_view> CpuWords() {
  const sim::KeyInfo* preset = sim::SchemaSection(sim::Section::kCpu).Find("preset");
  return preset != nullptr && preset->words != nullptr ? preset->words()
                                                       : std::vector<std::string_view>();
}

Option& AddNumber(Command* command, std::string_view spec, std::string about, uint64_t* out) {
  return command->Add(spec, std::move(about),
                      [=](const std::string& text) { *out = ReadNumber(NameIn(spec), text); });
}

Option& AddDuration(Command* command, std::string_view spec, std::string about,
                    std::optional<Duration>* out) {
  return command->Add(spec, std::move(about), [=](const std::string& text) {
    *out = ValueOrUsageError(NameIn(spec), sim::ParseDuration(text));
  });
}

void AddSeed(Command* command, SimulationArguments* out, std::string about) {
  command->Add("--seed SEED", std::move(about), [out](const std::string& text) {
    out->random_seed = text == "random";
    if (!out->random_seed) out->seed = SeedNumber("--seed", text);
  });
}

void AddSeeds(Command* command, SimulationArguments* out, std::string about) {
  command->Add("--seeds A..B", std::move(about),
               [out](const std::string& text) { ReadSeedRange(text, out); });
}

void AddJobs(Command* command, SimulationArguments* out, std::string about) {
  command->Add("--jobs N", std::move(about),
               [out](const std::string& text) { out->jobs = ReadCount("--jobs", text, 1024); });
}

void AddJobsForAllCores(Command* command, SimulationArguments* out) {
  out->jobs = std::max(std::thread::hardware_concurrency(), 1u);
  AddJobs(command, out, "Number of parallel runs; default: all cores");
}

void AddThreads(Command* command, SimulationArguments* out, std::string about) {
  command->Add("--threads N", std::move(about), [out](const std::string& text) {
    out->threads = ReadCount("--threads", text, 256);
  });
}

void AddRules(Command* command, SimulationArguments* out, std::string about) {
  const auto read = [out](const std::string& text) { out->rules = ReadRuleSet("--rules", text); };
  command->Add("--rules RULES", std::move(about), read).Words(sim::ReleaseNames());
}

void AddBugs(Command* command, SimulationArguments* out, std::string about) {
  const auto read = [out](const std::string& text) {
    for (const std::string_view name : SplitWords(text, ",")) {
      out->bugs.push_back(static_cast<Bug>(OneOf("--bugs", std::string(name), BugNames())));
    }
  };
  command->Add("--bugs BUG,...", std::move(about), read).Words(BugNames());
}

void AddCpu(Command* command, SimulationArguments* out, std::string about) {
  const auto read = [out](const std::string& text) {
    OneOf("--cpu", text, CpuWords());
    out->cpu = text;
  };
  command->Add("--cpu PRESET", std::move(about), read).Words(CpuWords());
}

void AddTransport(Command* command, SimulationArguments* out, std::string about) {
  command->AddChoice("--transport", std::move(about), {"typed", "wire", "shadow"}, &out->transport);
}

void AddCell(Command* command, SimulationArguments* out, std::string about) {
  command->Add("--cell AXIS=LABEL,...", std::move(about), &out->cells);
}

void CheckOneCell(const SimulationArguments& arguments) {
  if (arguments.cells.size() > 1) {
    throw UsageError("--cell: more than one; name all axes in one, such as a=1,b=2");
  }
}

void AddShard(Command* command, std::optional<Shard>* out) {
  const auto read = [out](const std::string& text) {
    const absl::StatusOr<Shard> shard = ParseShard(text);
    if (!shard.ok()) throw UsageError("--shard: " + std::string(shard.status().message()));
    *out = *shard;
  };
  command->Add("--shard I/N", "Run part I of N, to use many machines (see merge)", read);
}

}  // namespace gossamer::tool
