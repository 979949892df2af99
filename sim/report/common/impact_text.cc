#include "sim/report/common/impact_text.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/check.h"
#include "core/base/strings.h"
#include "sim/measure/outcome_text.h"
#include "sim/measure/terms.h"
#include "sim/report/common/application_text.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

std::string UpTo(const std::string& most) {
  return most.starts_with("less than") ? most : "up to " + most;
}

// The seeds of which one statement is true.
class Seeds {
 public:
  Seeds(std::span<const SeedImpact> all, bool (*holds)(const Outcome&)) : all_(all.size()) {
    for (const SeedImpact& seed : all) {
      if (holds(seed.impact)) those_.push_back(&seed);
    }
  }

  bool none() const { return those_.empty(); }
  bool all() const { return those_.size() == all_; }
  const SeedImpact& first() const { return *those_.front(); }

  // Returns " in 3 of 20 seeds (5, 7, 19)".
  std::string In() const {
    std::vector<uint64_t> numbers;
    for (const SeedImpact* seed : those_) numbers.push_back(seed->seed);
    return " in " + SeedCountText(numbers, all_);
  }
  // Returns "in 3 of 20 seeds (5, 7, 19), " to begin a sentence with, or nothing for all seeds.
  std::string InSome() const { return all() ? "" : In().substr(1) + ", "; }

  // Returns the first seed with the greatest value of a figure.
  template <class Of>
  const SeedImpact& Worst(Of of) const {
    return **std::max_element(those_.begin(), those_.end(), [&](const auto* a, const auto* b) {
      return of(a->impact) < of(b->impact);
    });
  }
  // Returns the lower one of an even number.
  template <class Of>
  auto Median(Of of) const {
    std::vector<decltype(of(first().impact))> values;
    for (const SeedImpact* seed : those_) values.push_back(of(seed->impact));
    const auto middle = values.begin() + static_cast<ptrdiff_t>((values.size() - 1) / 2);
    std::nth_element(values.begin(), middle, values.end());
    return *middle;
  }
  // Returns "7.2 s in the median seed, 12.1 s in the worst (seed 7)", or "up to 7.2 s".
  template <class Typical, class Greatest, class Text>
  std::string Spread(Typical typical, Greatest greatest, Text text) const {
    const SeedImpact& worst = Worst(greatest);
    if (those_.size() == 1) return text(greatest(worst.impact));
    if (text(Median(typical)) == text(greatest(worst.impact))) {
      return UpTo(text(greatest(worst.impact)));
    }
    return absl::StrCat(text(Median(typical)), all() ? " in the median seed, " : " in the median, ",
                        text(greatest(worst.impact)), " in the worst (seed ", worst.seed, ")");
  }
  template <class Of>
  std::string Lengths(Of of) const {
    return Spread(of, of, LengthText);
  }
  template <class Of>
  std::string Counts(Of of) const {
    return Spread(of, of, CountText);
  }
  // Returns the shards that any of the seeds names.
  std::vector<int64_t> Shards(std::vector<int64_t> Outcome::* list) const {
    std::set<int64_t> shards;
    for (const SeedImpact* seed : those_) {
      shards.insert((seed->impact.*list).begin(), (seed->impact.*list).end());
    }
    return {shards.begin(), shards.end()};
  }

 private:
  size_t all_;
  std::vector<const SeedImpact*> those_;
};

// A Statement is one sentence that a headline may have. The headline of a run and the headline over
// many seeds go through the same list, so the summary cannot leave out what one seed reports.
struct Statement {
  bool (*holds)(const Outcome&);
  std::string (*of_run)(const Outcome&);
  // Null for good news, which is reported as of one run, and only if it is true of every seed.
  std::string (*of_seeds)(const Seeds&) = nullptr;
};

// ---- Primaries ----

std::string DownText(uint32_t least, uint32_t most, uint32_t all, bool successors) {
  const std::string count =
      least == most ? CountText(most) : absl::StrCat(CountText(least), " to ", CountText(most));
  if (successors) return count + " primaries go down, some of them after taking over";
  return absl::StrCat(count, " of ", Plural(all, "primary"), most == 1 ? " goes down" : " go down");
}

std::string DownOfSeeds(const Seeds& s) {
  const Outcome& least =
      s.Worst([](const Outcome& o) { return -int64_t{o.primaries_down}; }).impact;
  const Outcome& most = s.Worst([](const Outcome& o) { return o.primaries_down; }).impact;
  const bool successors =
      s.Worst([](const Outcome& o) { return o.successors_down; }).impact.successors_down;
  return DownText(least.primaries_down, most.primaries_down, most.primaries, successors) +
         (s.all() ? "" : s.In());
}

std::string RestartedText(const Outcome& o) {
  return absl::StrCat(Plural(o.primaries_restarted, "primary"),
                      o.primaries_restarted == 1 ? " is" : " are", " killed and restarted",
                      o.restarted_without_saving ? " without saving" : "");
}

std::string RestartedOfSeeds(const Seeds& s) {
  const Outcome& most = s.Worst([](const Outcome& o) { return o.primaries_restarted; }).impact;
  const Outcome& least =
      s.Worst([](const Outcome& o) { return -int64_t{o.primaries_restarted}; }).impact;
  return absl::StrCat(least.primaries_restarted == most.primaries_restarted ? "" : "up to ",
                      RestartedText(most), s.all() ? "" : s.In());
}

bool IsRestartUnfinished(const Outcome& o) {
  return o.restart_unfinished || o.restarted < o.to_restart;
}

std::string UnfinishedRestartText(const Outcome& o) {
  return absl::StrCat("a rolling restart does not finish: it has restarted ",
                      CountText(o.restarted), " of ", Plural(o.to_restart, "node"),
                      o.restarted == o.to_restart ? ", but the last one is not ready" : "",
                      " when the run ends");
}

std::string NeedlessText(const Outcome& o) {
  const uint32_t count = o.needless_failovers();
  const char* const state = o.failovers_of_slow == 0     ? "paused"
                            : o.failovers_of_paused == 0 ? "slow"
                                                         : "paused or slow";
  return absl::StrCat(Plural(count, "needless failover"),
                      count == 1 ? " replaces a primary that was" : " replace primaries that were",
                      " only ", state);
}

std::string NeedlessOfSeeds(const Seeds& s) {
  return absl::StrCat("needless failovers replace primaries that were only paused or slow", s.In(),
                      ": ", s.Counts([](const Outcome& o) { return o.needless_failovers(); }));
}

// ---- Service ----

uint32_t SlotsBack(const Outcome& o) { return o.slots_out - o.slots_out_at_end; }

// Returns "33.3 % of the slots have no server for ".
std::string NoServerFor(const Outcome& o, uint32_t slots) {
  const Terms& terms = TermsOf(o.is_group);
  return absl::StrCat(terms.Part(SlotShareText(slots)), " ", terms.has_no_server, " for ");
}

std::string OutageText(const Outcome& o) {
  const bool one_length = LengthText(o.out_worst) == LengthText(o.out_median);
  std::string text =
      absl::StrCat(o.slots_out_at_end > 0 ? "another " : "", NoServerFor(o, SlotsBack(o)),
                   one_length && o.down_unevenly() ? "up to " : "", LengthText(o.out_median));
  if (one_length) return text;
  return absl::StrCat(text, " (median; the last of them for ", LengthText(o.out_worst), ")");
}

std::string InTurnText(uint32_t peak, uint32_t periods) {
  return absl::StrCat(UpTo(SlotShareText(peak)), " of the slots at a time have no server",
                      periods > 1 ? ", " + Plural(periods, "time") : "",
                      "; the longest total for a slot is ");
}

std::string InTurnOfSeeds(const Seeds& s) {
  const Outcome& worst = s.Worst([](const Outcome& o) { return o.slots_out_peak; }).impact;
  return s.InSome() + InTurnText(worst.slots_out_peak, worst.outage_periods) +
         s.Lengths([](const Outcome& o) { return o.out_worst; });
}

std::string OutageOfSeeds(const Seeds& s) {
  return absl::StrCat(s.InSome(), NoServerFor(s.first().impact, s.Median(SlotsBack)),
                      s.Spread([](const Outcome& o) { return o.out_median; },
                               [](const Outcome& o) { return o.out_worst; }, LengthText));
}

// Returns ": up to 33.3 % of the slots have no server at the end (shards 0 and 2); cause ...".
std::string UnservedOfSeeds(const Seeds& s) {
  const auto size = [](const Outcome& o) {
    return std::pair(o.slots_out_at_end, o.slots_unserved);
  };
  const SeedImpact& worst = s.Worst(size);
  Outcome all = worst.impact;
  all.unserved_shards = s.Shards(&Outcome::unserved_shards);
  const bool equal =
      all.unserved_shards == worst.impact.unserved_shards && s.Median(size) == size(all);
  std::string text =
      absl::StrCat(s.In(), ": ", equal ? UnservedText(all) : UpTo(UnservedText(all)));
  if (all.cause.empty()) return text;
  return absl::StrCat(text, "; cause in seed ", worst.seed, ": ", all.cause);
}

std::string LostShardsText(const std::vector<int64_t>& shards) {
  return ShardsText(shards) + (shards.size() == 1 ? " is lost" : " are lost");
}

// Returns "the whole cluster refuses writes".
std::string Refuses(const Outcome& o) {
  return absl::StrCat(TermsOf(o.is_group).whole,
                      o.refuses_only_writes ? " refuses writes" : " refuses requests");
}

std::string DowntimeText(const Outcome& o) {
  return absl::StrCat("writes fail or hang for ", LengthText(o.write_downtime), " and reads for ",
                      LengthText(o.read_downtime), " (", o.downtime_cause, ")");
}

bool IsWholeRefusalOver(const Outcome& o) {
  return o.refused > Duration{} && !o.refused_at_end && !o.refused_within_outage();
}

// ---- Clients and their writes ----

// Returns "0.12 %": two significant digits.
std::string RequestShare(uint64_t part, uint64_t whole) {
  const uint64_t per_100k = whole == 0 ? 0 : part * 100'000 / whole;
  if (per_100k >= 10'000) return absl::StrCat(per_100k / 1000, " %");
  if (per_100k >= 1000) return absl::StrFormat("%d.%d %%", per_100k / 1000, per_100k / 100 % 10);
  if (per_100k >= 10) return absl::StrFormat("%d.%02d %%", per_100k / 1000, per_100k / 10 % 100);
  return "less than 0.01 %";
}

std::string ErrorsText(const Outcome& o) {
  const ClientOutcome& c = *o.clients;
  return absl::StrCat("clients get errors ",
                      c.errors_at_end ? "up to the end" : "for " + LengthText(c.error_time), ": ",
                      CountText(c.errors), " of ", CountText(c.requests), " requests (",
                      RequestShare(c.errors, c.requests), ")");
}

bool ClientsEnd(const Outcome& o, Recovery recovery) {
  return o.clients && o.clients->recovery() == recovery;
}

std::string UnrecoveredOfSeeds(const Seeds& s) {
  const ClientOutcome& worst =
      *s.Worst([](const Outcome& o) { return o.clients->unrecovered; }).impact.clients;
  return absl::StrCat(s.In(), ": up to ", CountText(worst.unrecovered), " of ",
                      Plural(worst.count, "client"));
}

bool LosesWrites(const Outcome& o) { return o.writes() != nullptr && o.writes()->lost > 0; }
bool LosesBytes(const Outcome& o) { return o.lost_bytes.value_or(0) > 0; }

// Without keys the model cannot say what the disks of a lost shard hold.
bool KeepsWrites(const Outcome& o) {
  const bool known = o.writes() != nullptr
                         ? o.writes()->out_of_reach + o.writes()->unknown == 0
                         : o.lost_bytes && o.lost_shards.empty() && !o.may_lose_more_bytes;
  return known && !LosesWrites(o) && !LosesBytes(o) && o.emptied_shards.empty() &&
         o.unverified_shards.empty() && o.lost_initial_keys == 0;
}

std::string LostBytesOfSeeds(const Seeds& s) {
  const auto bytes = [](const Outcome& o) { return std::pair(*o.lost_bytes, o.lost_writes); };
  return absl::StrCat("acknowledged writes are lost", s.In(), ": ",
                      s.Spread(bytes, bytes, [](const std::pair<uint64_t, Duration>& lost) {
                        return absl::StrCat(BytesText(lost.first), " (", LengthText(lost.second),
                                            " of them)");
                      }));
}

template <ApplicationState kState>
bool ApplicationIs(const Outcome& o) {
  return o.application && o.application->state == kState;
}

std::string ApplicationText(const Outcome& o) {
  return ApplicationClause(*o.application, TermsOf(o.is_group));
}

std::string ApplicationOfSeeds(const Seeds& s) {
  const std::string text = ApplicationText(s.first().impact);
  return text.substr(0, text.find(';')) + s.In();
}

using O = const Outcome&;
using S = const Seeds&;

constexpr Statement kStatements[] = {
    // The loss of a whole data set outweighs everything else.
    {[](O o) { return !o.emptied_shards.empty(); },
     [](O o) { return "all data of " + ShardsText(o.emptied_shards) + " is lost"; },
     [](S s) {
       return absl::StrCat("all data of a shard is lost", s.In(), ": ",
                           ShardsText(s.Shards(&Outcome::emptied_shards)));
     }},

    // What happens.
    {[](O o) { return o.to_restart > 0 && !IsRestartUnfinished(o); },
     [](O o) {
       return absl::StrCat("a rolling restart of ", Plural(o.to_restart, "node"), " takes ",
                           LengthText(o.restart_length));
     },
     [](S s) {
       return absl::StrCat(s.InSome(), "a rolling restart of ",
                           Plural(s.first().impact.to_restart, "node"), " takes ",
                           s.Lengths([](O o) { return o.restart_length; }));
     }},
    {IsRestartUnfinished, UnfinishedRestartText,
     [](S s) { return "a rolling restart does not finish" + s.In(); }},
    {[](O o) { return o.to_restart > 0 && o.write_pause == Duration{}; },
     [](O) { return std::string("writes do not pause"); }},
    {[](O o) { return o.write_pause > Duration{}; },
     [](O o) {
       return "writes to a shard pause for at most " + LengthText(o.write_pause) + " at a time";
     },
     [](S s) {
       return absl::StrCat(s.InSome(), "writes to a shard pause at a time for ",
                           s.Lengths([](O o) { return o.write_pause; }));
     }},
    {[](O o) { return o.primaries_down + o.primaries_restarted + o.to_restart == 0; },
     [](O) { return std::string("no primary goes down"); }},
    {[](O o) { return o.primaries_down > 0; },
     [](O o) {
       return DownText(o.primaries_down, o.primaries_down, o.primaries, o.successors_down);
     },
     DownOfSeeds},
    {[](O o) { return o.primaries_restarted > 0; }, RestartedText, RestartedOfSeeds},

    // Whether service comes back and stays.
    {[](O o) { return o.service() == Recovery::kNever; }, ServiceProblem,
     [](S s) { return "service never recovers" + UnservedOfSeeds(s); }},
    {[](O o) { return o.service() == Recovery::kUndecided; }, ServiceProblem,
     [](S s) {
       return "service is still down when the run ends, too soon to judge," + UnservedOfSeeds(s);
     }},
    {[](O o) { return o.service() == Recovery::kUnstable; }, ServiceProblem,
     [](S s) {
       const Outcome& worst =
           s.Worst([](O o) { return std::pair(o.down_at_end(), o.slots_out_at_end); }).impact;
       return absl::StrCat("service does not stay up", s.In(),
                           ": it goes down again without a new fault",
                           worst.slots_unserved > 0 ? ", and " + UpTo(UnservedText(worst)) : "");
     }},
    {[](O o) { return o.refused_at_end; }, [](O o) { return Refuses(o) + " up to the end"; },
     [](S s) { return Refuses(s.first().impact) + " up to the end" + s.In(); }},
    {[](O o) { return !o.lost_shards.empty(); }, [](O o) { return LostShardsText(o.lost_shards); },
     [](S s) {
       return absl::StrCat("shards are lost", s.In(), ": ",
                           ShardsText(s.Shards(&Outcome::lost_shards)));
     }},
    {[](O o) { return o.service() == Recovery::kUnaffected && o.slots_unassigned == 0; },
     [](O o) { return absl::StrCat(TermsOf(o.is_group).all_served, " all the time"); }},
    {[](O o) { return o.slots_unassigned > 0; },
     [](O o) { return SlotShareText(o.slots_unassigned) + " of the slots are never assigned"; },
     [](S s) {
       return SlotShareText(s.Median([](O o) { return o.slots_unassigned; })) +
              " of the slots are never assigned" + s.In();
     }},
    {[](O o) { return SlotsBack(o) > 0 && !o.down_in_turn(); }, OutageText, OutageOfSeeds},
    {[](O o) { return o.down_in_turn(); },
     [](O o) { return InTurnText(o.slots_out_peak, o.outage_periods) + LengthText(o.out_worst); },
     InTurnOfSeeds},
    {IsWholeRefusalOver, [](O o) { return Refuses(o) + " for " + LengthText(o.refused); },
     [](S s) {
       return absl::StrCat(s.InSome(), Refuses(s.first().impact), " for ",
                           s.Lengths([](O o) { return o.refused; }));
     }},
    // Otherwise the sentence about the whole cluster includes this.
    {[](O o) { return o.refused_worst > o.refused * 2; },
     [](O o) { return "some primaries refuse requests for " + UpTo(LengthText(o.refused_worst)); },
     [](S s) {
       return absl::StrCat(s.InSome(), "some primaries refuse requests for ",
                           s.Lengths([](O o) { return o.refused_worst; }));
     }},
    {[](O o) { return o.relapses > 0 && o.service() != Recovery::kUnstable; },
     [](O o) {
       return "service goes down again " + Plural(o.relapses, "time") + " without a new fault";
     },
     [](S s) { return "service goes down again without a new fault" + s.In(); }},
    {[](O o) { return o.needless_failovers() > 0; }, NeedlessText, NeedlessOfSeeds},

    // What the clients see.
    {[](O o) { return !o.downtime_cause.empty() && o.recovery_time; }, DowntimeText,
     [](S s) {
       const SeedImpact& worst = s.Worst([](O o) { return o.downtime(); });
       return absl::StrCat("in seed ", worst.seed, ", ", DowntimeText(worst.impact));
     }},
    {[](O o) { return ClientsEnd(o, Recovery::kNever); }, ClientProblem,
     [](S s) { return "clients never recover" + UnrecoveredOfSeeds(s); }},
    {[](O o) { return ClientsEnd(o, Recovery::kUndecided); }, ClientProblem,
     [](S s) {
       return "clients have not recovered when the run ends, too soon to judge," +
              UnrecoveredOfSeeds(s);
     }},
    // The sentence about the clients of one run includes this.
    {[](O o) { return o.clients && o.clients->waiting > 0; }, [](O) { return std::string(); },
     [](S s) {
       return absl::StrCat("requests still wait for an answer at the end", s.In(), ": ",
                           s.Counts([](O o) { return o.clients->waiting; }));
     }},
    {[](O o) { return o.clients && o.clients->errors_at_end; }, ErrorsText,
     [](S s) {
       return absl::StrCat("clients get errors up to the end", s.In(), ": ",
                           s.Counts([](O o) { return o.clients->errors; }));
     }},
    {[](O o) { return o.clients && o.clients->errors > 0 && !o.clients->errors_at_end; },
     ErrorsText,
     [](S s) {
       return absl::StrCat(s.InSome(), "clients get errors for ",
                           s.Lengths([](O o) { return o.clients->error_time; }));
     }},
    {[](O o) { return o.clients && o.clients->requests + o.clients->waiting == 0; },
     [](O) { return std::string("no request of a client completes"); },
     [](S s) { return "no request of a client completes" + s.In(); }},
    {[](O o) {
       return o.clients && o.clients->requests > 0 && o.clients->errors + o.clients->waiting == 0 &&
              !o.down_at_end();
     },
     [](O o) {
       return "no client gets an error, and the slowest answer takes " +
              LengthText(o.clients->slowest);
     },
     [](S s) {
       return absl::StrCat(s.InSome(), s.all() ? "no client gets an error, and " : "",
                           "the slowest answer takes ",
                           s.Lengths([](O o) { return o.clients->slowest; }));
     }},

    {ApplicationIs<ApplicationState::kFailed>, ApplicationText, ApplicationOfSeeds},
    {ApplicationIs<ApplicationState::kStuck>, ApplicationText,
     [](S s) { return "the application had not recovered" + s.In(); }},
    {ApplicationIs<ApplicationState::kUndecided>, ApplicationText,
     [](S s) { return "the application cannot be judged" + s.In(); }},
    {ApplicationIs<ApplicationState::kWorksInPart>, ApplicationText, ApplicationOfSeeds},
    {ApplicationIs<ApplicationState::kFinished>, ApplicationText,
     [](S s) { return "the application exits with code 0" + s.In(); }},
    {ApplicationIs<ApplicationState::kRecovered>, ApplicationText,
     [](S s) {
       return absl::StrCat(
           s.InSome(), "the application recovers after ", TermsOf(s.first().impact.is_group).system,
           ", by ", s.Lengths([](O o) { return o.application->recovery.value_or(Duration{}); }));
     }},
    {ApplicationIs<ApplicationState::kUnaffected>, ApplicationText},

    // What becomes of their writes.
    {LosesBytes,
     [](O o) {
       return absl::StrCat("acknowledged writes are lost: ", BytesText(*o.lost_bytes), ", ",
                           LengthText(o.lost_writes), " of them");
     },
     LostBytesOfSeeds},
    {LosesWrites,
     [](O o) {
       return Plural(o.writes()->lost, "acknowledged write") +
              (o.writes()->lost == 1 ? " is lost" : " are lost");
     },
     [](S s) {
       return absl::StrCat("acknowledged writes are lost", s.In(), ": ",
                           s.Counts([](O o) { return o.writes()->lost; }));
     }},
    {[](O o) { return o.writes() != nullptr && o.writes()->unknown > 0; },
     [](O o) { return UnknownWritesText(o.writes()->unknown); },
     [](S s) { return WordsOf(DamageKind::kUnknownWrites).clause + s.In(); }},
    {[](O o) { return o.lost_initial_keys > 0 && o.emptied_shards.empty(); },
     [](O) { return std::string("data from before the run is lost"); },
     [](S s) { return "data from before the run is lost" + s.In(); }},
    {[](O o) { return !o.unverified_shards.empty(); },
     [](O o) { return UnverifiedText(o.unverified_shards); },
     [](S s) { return s.InSome() + UnverifiedText(s.Shards(&Outcome::unverified_shards)); }},
    {[](O o) {
       return o.application && !RepeatedWritesText(o.application->writes.repeated).empty();
     },
     [](O o) { return RepeatedWritesText(o.application->writes.repeated); },
     [](S s) { return "retries or lost replies affect the application's data" + s.In(); }},
    {KeepsWrites, [](O) { return std::string("no acknowledged write is lost"); }},
    {[](O o) { return o.writes() != nullptr && o.writes()->out_of_reach > 0; },
     [](O o) {
       return Plural(o.writes()->out_of_reach, "acknowledged write") + " cannot be read at the end";
     },
     [](S s) {
       return absl::StrCat("acknowledged writes cannot be read at the end", s.In(), ": ",
                           s.Counts([](O o) { return o.writes()->out_of_reach; }));
     }},
    {[](O o) { return o.clients && o.clients->stale_reads > 0; },
     [](O o) { return Plural(o.clients->stale_reads, "read") + " missed an acknowledged write"; },
     [](S s) {
       return absl::StrCat("reads missed an acknowledged write", s.In(), ": ",
                           s.Counts([](O o) { return o.clients->stale_reads; }));
     }},

    // What is left undone.
    {[](O o) { return !o.copies.unsynced.empty(); }, [](O o) { return CopiesText(o.copies); },
     [](S s) { return WordsOf(DamageKind::kUnsyncedShards).clause + s.In(); }},
    // An unfinished rolling restart has its own sentence.
    {[](O o) { return o.failed_operations.size() > (o.restart_unfinished ? 1 : 0); },
     [](O o) {
       const size_t more = o.failed_operations.size() - 1;
       return o.failed_operations.front() +
              (more == 0 ? "" : "; " + Plural(more, "other operation") + " did not succeed");
     },
     [](S s) {
       return absl::StrCat("an operation does not succeed", s.In(), "; in seed ", s.first().seed,
                           ", ", s.first().impact.failed_operations.front());
     }},
};

void AddSentence(std::string clause, std::string* text) {
  if (clause.empty()) return;
  clause.front() = absl::ascii_toupper(static_cast<unsigned char>(clause.front()));
  absl::StrAppend(text, text->empty() ? "" : " ", clause, ".");
}

}  // namespace

std::string ImpactText(const Outcome& outcome) {
  std::string text;
  for (const Statement& statement : kStatements) {
    if (statement.holds(outcome)) AddSentence(statement.of_run(outcome), &text);
  }
  return text;
}

std::string ImpactText(std::span<const SeedImpact> seeds) {
  GOSSAMER_CHECK(!seeds.empty());
  if (seeds.size() == 1) return ImpactText(seeds.front().impact);
  std::string text;
  for (const Statement& statement : kStatements) {
    const Seeds those(seeds, statement.holds);
    if (those.none()) continue;
    if (statement.of_seeds != nullptr) {
      AddSentence(statement.of_seeds(those), &text);
    } else if (those.all()) {
      AddSentence(statement.of_run(those.first().impact), &text);
    }
  }
  return text;
}

}  // namespace gossamer::sim
