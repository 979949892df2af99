#include "sim/measure/outcome_text.h"

#include <algorithm>
#include <cstddef>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/slots/slot_set.h"
#include "sim/measure/terms.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

constexpr size_t kShardsNamed = 6;
constexpr size_t kSeedRangesNamed = 6;

// In the order of DamageKind.
constexpr DamageWords kDamageWords[] = {
    {"erased-shards", "Loses data", "shards lose all their data"},
    {"lost-writes", "Loses writes", "more writes are lost than a failover explains"},
    {"down", "Stays down", "service never recovers"},
    {"dead-shards", "Stays down", "shards are lost"},
    {"unstable", "Unstable", "service does not stay up"},
    {"read-only", "Read-only", "shards refuse writes"},
    {"clients-stuck", "Clients stuck", "clients never recover"},
    {"undecided", "Undecided", "the run ends too soon to judge the recovery"},
    {"unknown-writes", "Data unknown", "the number of lost writes is unknown"},
    {"single-copies", "Single copy", "shards end without a replica in sync"},
    {"unsynced-shards", "Out of sync", "running replicas do not get in sync"},
    {"failed-operations", "Unfinished", "operations fail or do not finish"},
    {"outage", "Recovers", "service is interrupted"},
    {"outage", "Recovers", "service is interrupted"},
    {"stale-reads", "Stale reads", "reads return old data"},
};
static_assert(std::size(kDamageWords) == kCount<DamageKind>);

}  // namespace

std::string LengthText(Duration length) {
  const int64_t ms = length.us / 1000;
  const int64_t seconds = (ms + 500) / 1000;
  const int64_t tenths = (ms + 50) / 100;
  if (ms >= 120'000) return absl::StrCat(seconds / 60, " min ", seconds % 60, " s");
  if (ms >= 1000) return absl::StrFormat("%d.%d s", tenths / 10, tenths % 10);
  return ms == 0 && length.us > 0 ? "less than 1 ms" : absl::StrCat(ms, " ms");
}

std::string SlotShareText(uint32_t slots) {
  const uint64_t rounded = (uint64_t{slots} * 1000 + kSlots / 2) / kSlots;
  const uint64_t per_mille = slots < kSlots ? std::min<uint64_t>(rounded, 999) : rounded;
  if (per_mille == 0) return "less than 0.1 %";
  if (per_mille % 10 == 0) return absl::StrCat(per_mille / 10, " %");
  return absl::StrFormat("%d.%d %%", per_mille / 10, per_mille % 10);
}

std::string ShardsText(std::span<const int64_t> shards) {
  std::string text = shards.size() == 1 ? "shard " : "shards ";
  const size_t shown = std::min(shards.size(), kShardsNamed);
  for (size_t i = 0; i < shown; ++i) {
    if (i > 0) text += i + 1 == shards.size() ? " and " : ", ";
    absl::StrAppend(&text, shards[i]);
  }
  if (shards.size() > shown) absl::StrAppend(&text, " and ", shards.size() - shown, " more");
  return text;
}

std::string SeedCountText(std::span<const uint64_t> seeds, size_t all) {
  std::string count = absl::StrCat(CountText(seeds.size()), " of ", Plural(all, "seed"));
  if (seeds.size() == all) return count;
  return absl::StrCat(count, " (", RangesText(seeds, kSeedRangesNamed), ")");
}

std::string UnservedText(const Outcome& outcome) {
  if (outcome.slots_out_at_end == 0 && outcome.slots_unserved == 0) {
    return "half of the live nodes or more refuse requests at the end";
  }
  const bool no_server = outcome.slots_out_at_end > 0;
  const uint32_t assigned = no_server ? outcome.slots_out_at_end : outcome.slots_unserved;
  const Terms& terms = TermsOf(outcome.is_group);
  std::string text =
      absl::StrCat(terms.Part(SlotShareText(assigned + outcome.slots_unassigned)), " ",
                   no_server                                    ? terms.has_no_server
                   : outcome.slots_read_only_at_end == assigned ? terms.refuses_writes
                                                                : terms.is_refused,
                   " at the end");
  if (outcome.unserved_shards.empty() || terms.parts == nullptr) return text;
  return absl::StrCat(text, " (", ShardsText(outcome.unserved_shards),
                      outcome.slots_unassigned > 0 ? ", and the unassigned slots)" : ")");
}

std::string ServiceProblem(const Outcome& outcome) {
  const Recovery service = outcome.service();
  if (IsRecovered(service)) return {};
  if (service == Recovery::kUnstable) {
    return absl::StrCat("service does not stay up: it goes down again ",
                        Plural(outcome.relapses, "time"), " without a new fault",
                        outcome.down_at_end() ? ", and " + UnservedText(outcome) : "");
  }
  std::string text = service == Recovery::kNever
                         ? "service never recovers: "
                         : "service is still down when the run ends, too soon to judge: ";
  text += UnservedText(outcome);
  if (outcome.cause.empty()) return text;
  const bool several = outcome.unserved_shards.size() > 1;
  return absl::StrCat(text, several ? "; first cause: " : "; cause: ", outcome.cause);
}

std::string ClientProblem(const Outcome& outcome) {
  if (!outcome.clients || IsRecovered(outcome.clients->recovery())) return {};
  const ClientOutcome& c = *outcome.clients;
  const bool one = c.unrecovered == 1;
  std::string text =
      c.count == 0 ? "clients"
                   : absl::StrCat(CountText(c.unrecovered), " of ", Plural(c.count, "client"));
  if (c.too_soon) {
    absl::StrAppend(&text, one ? " has" : " have",
                    " not recovered when the run ends, too soon to judge: ");
  } else {
    text += one ? " never recovers: " : " never recover: ";
  }
  if (c.errors_at_end)
    text += c.waiting == 0 ? "requests still fail at the end" : "requests still fail, and ";
  if (c.waiting > 0) {
    absl::StrAppend(&text, Plural(c.waiting, "request"),
                    c.waiting == 1 ? " still waits" : " still wait",
                    " for an answer at the end, for up to ", LengthText(c.longest_wait));
  }
  if (c.lost_addresses)
    text += outcome.is_group ? "; clients are still directed to an address that no node has"
                             : "; slot maps still name addresses that no node has";
  return text;
}

std::string ApplicationProblem(const Outcome& outcome) {
  return outcome.application ? outcome.application->problem : "";
}

std::string UnknownWritesText(uint64_t writes) {
  return absl::StrCat("it is unknown whether ", Plural(writes, "acknowledged write"),
                      writes == 1 ? " is lost" : " are lost");
}

std::string UnverifiedText(std::span<const int64_t> shards) {
  return "a restart may have erased " + ShardsText(shards) + ", which had no keys to show it";
}

std::string CopiesText(const ShardCopies& copies) {
  const auto have = [](const std::vector<int64_t>& shards) {
    return ShardsText(shards) + (shards.size() == 1 ? " has " : " have ");
  };
  if (!std::ranges::includes(copies.single, copies.unsynced)) {
    return have(copies.unsynced) + "a replica that is not in sync at the end";
  }
  if (copies.single_time == Duration{}) return {};
  if (!copies.single.empty()) return have(copies.single) + "no replica in sync at the end";
  return "a shard has no replica in sync for " + LengthText(copies.single_time);
}

std::vector<std::string> ProblemsOf(const Outcome& outcome) {
  using enum DamageKind;
  const Damage damage = DamageOf(outcome);
  std::vector<std::string> problems;
  if (damage.Has(kErasedShards)) {
    problems.push_back("all data of " + ShardsText(outcome.emptied_shards) + " is lost");
  } else if (damage.Has(kLostWrites)) {
    problems.emplace_back(WordsOf(kLostWrites).clause);
  }
  problems.push_back(ServiceProblem(outcome));
  problems.push_back(ClientProblem(outcome));
  problems.push_back(ApplicationProblem(outcome));
  if (outcome.writes() != nullptr && outcome.writes()->unknown > 0)
    problems.push_back(UnknownWritesText(outcome.writes()->unknown));
  if (!outcome.unverified_shards.empty())
    problems.push_back(UnverifiedText(outcome.unverified_shards));
  if (damage.Has(kUnsyncedShards)) problems.push_back(CopiesText(outcome.copies));
  const std::vector<std::string>& failed = outcome.failed_operations;
  problems.insert(problems.end(), failed.begin(), failed.end());
  std::erase(problems, "");
  return problems;
}

DamageWords WordsOf(std::optional<DamageKind> kind) {
  if (!kind) return {"none", "No outage", "service is never interrupted"};
  return kDamageWords[static_cast<size_t>(*kind)];
}

}  // namespace gossamer::sim
