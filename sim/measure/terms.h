// Terms are the words of reports that depend on the topology: a cluster serves slots, and a group
// is one service. Thread safety: constants.
#ifndef GOSSAMER_SIM_MEASURE_TERMS_H_
#define GOSSAMER_SIM_MEASURE_TERMS_H_

#include <string>

namespace gossamer::sim {

struct Terms {
  // Returns "33 % of the slots" for "33 %", or "the service".
  std::string Part(const std::string& share) const {
    return parts == nullptr ? whole : share + parts;
  }

  const char* parts;
  const char* whole;
  const char* system;  // after which an application recovers
  // These have Part as their subject.
  const char* has_no_server;
  const char* refuses_writes;
  const char* is_refused;
  // Clauses.
  const char* all_served;
  const char* never_down;
  const char* still_down;
  const char* served_without_keys;
  // These have a node as their subject, and then several.
  const char* suspected[2];
  const char* failed[2];
  // Titles.
  const char* unavailable;
  const char* served;
  const char* map;
  const char* strip;
};

inline constexpr Terms kClusterTerms = {
    .parts = " of the slots",
    .whole = "the whole cluster",
    .system = "the cluster",
    .has_no_server = "have no server",
    .refuses_writes = "refuse writes",
    .is_refused = "are refused",
    .all_served = "every slot is served",
    .never_down = "every slot has a server throughout",
    .still_down = "slots are still down",
    .served_without_keys = "the slots are served again, but their keys are gone",
    .suspected = {"is suspected (PFAIL)", "are suspected (PFAIL)"},
    .failed = {"is marked as failed (FAIL)", "are marked as failed (FAIL)"},
    .unavailable = "Slots unavailable",
    .served = "Slots served",
    .map = "Cluster",
    .strip = "Slots"};

inline constexpr Terms kGroupTerms = {
    .parts = nullptr,
    .whole = "the service",
    .system = "the service",
    .has_no_server = "has no primary",
    .refuses_writes = "refuses writes",
    .is_refused = "refuses requests",
    .all_served = "a primary serves",
    .never_down = "a primary serves throughout",
    .still_down = "the service is still down",
    .served_without_keys = "a primary serves again, but the keys are gone",
    .suspected = {"is suspected (SDOWN)", "are suspected (SDOWN)"},
    .failed = {"is marked as down (ODOWN)", "are marked as down (ODOWN)"},
    .unavailable = "Service unavailable",
    .served = "Service available",
    .map = "Group",
    .strip = "Service"};

inline const Terms& TermsOf(bool is_group) { return is_group ? kGroupTerms : kClusterTerms; }

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_TERMS_H_
