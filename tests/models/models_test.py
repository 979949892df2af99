#!/usr/bin/env python3
"""The models are safe with all safeguards and unsafe without any one: `models_test.py <model_check> [unittest arguments]`."""

import pathlib
import re
import subprocess
import sys
import unittest

PROGRAM = ""
THREE = "members=3 witnesses=0"
VARIANTS = "fixed-wait=1 store-on-grant=1"
STALE_READ = "read misses a write"
LATE_READ = "read beside an asynchronous primary"
TWO_WRITERS = "two writers"
# Model and bounds, the violation, and the safeguards whose removal leads to it.
REMOVALS = [
    ("shard restarts=0 terms=2 records=4", STALE_READ,
     "in-set newer-record saved-term term-in-confirm confirm-drop await-joiner caught-up follow-term hold-reads read-round seat-id"),
    ("shard restarts=0 terms=3 records=5", STALE_READ, "confirm-first one-vote"),
    ("shard restarts=0 terms=2 records=3 wipes=1", STALE_READ, "copy-id"),
    ("shard restarts=0 terms=2 records=3 lease=1", STALE_READ, "lease-wait"),
    (f"shard restarts=0 terms=2 records=2 {THREE}", STALE_READ, "all-copies"),
    (f"shard restarts=0 terms=3 records=4 {THREE} outside=1 lease=1", STALE_READ, "wait-before-grow"),
    ("shard restarts=0 terms=2 records=4 moves=1", STALE_READ, "one-seat keep-record"),
    ("shard restarts=0 terms=2 records=5 moves=1", STALE_READ, "seat-after-confirm"),
    ("shard restarts=0 terms=2 records=3 disable=1", LATE_READ, "confirm-disable keep-phase keep-disabled"),
    ("shard restarts=0 terms=2 records=3 disable=1", "write lost in disabling", "disabled-no-copy"),
    ("shard restarts=0 terms=2 records=3 disable=1 lease=1", LATE_READ, "wait-before-disable"),
    ("shard terms=2 records=2 compares=1 damage=1", STALE_READ, "second-answer best-log catch-up"),
    ("shard terms=2 records=3 compares=1 damage=1", STALE_READ, "ask-dropped"),
    (f"shard terms=2 records=2 compares=1 damage=1 restarts=0 {THREE}", STALE_READ, "final-answer"),
    ("shard terms=2 records=2 compares=1 alters=1", "wrong value", "same-history"),
    ("shard terms=3 records=3 compares=1 writes=3", "write lost", "log-term"),
    ("migration", "two owners", "commit-release no-timeout"),
    ("migration", "keys lost", "commit-answer keep-keys"),
    ("mode", "record with an open slot", "check-at-transition"),
    ("mode", "asynchronous write in the mode", "saved-mode all-store"),
    ("mode", "record discards writes", "cancel-enabling"),
    ("seats", "committee needs a removed node", "forget-answers responding-majority can-remove"),
    ("lease shards=211 restarts=1", TWO_WRITERS,
     "save-fence fenced-self member-refuses other-voters wait-votes wait-own-grant report-restart report-own-vote save-wait give-up"),
    ("lease shards=221", TWO_WRITERS, "vote-carries answer-carries discount-votes discount-grants report-promotion"),
    ("lease shards=221 restarts=1", TWO_WRITERS, "save-promotion"),
    ("lease shards=221 elections=3", TWO_WRITERS, "floor-for-all"),
    ("lease shards=311", TWO_WRITERS, "any-member inherit-wait floor"),
    ("lease shards=311 restarts=1", TWO_WRITERS, "sibling-fence"),
    ("lease shards=2", TWO_WRITERS, "some-vote"),
    ("lease shards=2111 leaves=1", TWO_WRITERS, "current-voters"),
    ("lease shards=221 deletes=1", TWO_WRITERS, "delete-late keep-open-fence"),
    ("lease shards=211 deletes=1 restarts=1", TWO_WRITERS, "delete-saved"),
    ("lease shards=221 progress=1", "no progress", "withdraw re-election fresh-fences takeover"),
]
REDUNDANT = "without=refuse-fenced without=one-grant without=learn-fence without=stale-claim"


class Case(unittest.TestCase):
    def check(self, arguments, exit_code):
        done = subprocess.run([PROGRAM, *arguments.split()], text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, exit_code, f"{arguments}\n{done.stdout}{done.stderr}")
        return done.stdout

    def assert_safe(self, arguments, *reached):
        """No violation, although the model reaches these goals."""
        output = self.check(arguments, 0)
        print(f"{arguments}: {output}", end="")
        self.assertLessEqual(set(reached), set(output.strip().split("; ")), arguments)


class SmallBounds(Case):
    def test_each_safeguard_is_needed(self):
        for arguments, violation, safeguards in REMOVALS:
            for safeguard in safeguards.split():
                with self.subTest(safeguard):
                    self.assertIn(f"violation: {violation},", self.check(f"{arguments} without={safeguard}", 1))

    def test_the_same_bounds_are_safe_with_all_safeguards(self):
        # These take seconds, and FullBounds includes them.
        large = {"log-term", "wait-before-grow", "seat-after-confirm", "floor-for-all", "sibling-fence"}
        for arguments in sorted({arguments for arguments, _, safeguards in REMOVALS if safeguards not in large}):
            self.assert_safe(arguments)

    def test_the_manual_lists_the_safeguards_that_are_removed(self):
        manual = pathlib.Path(__file__).with_name("README.md").read_text(encoding="utf-8")
        listed = re.findall(r"^\| `([a-z-]+)` \|", manual.partition("## Safeguards")[2], re.MULTILINE)
        protocol = (pathlib.Path(__file__).resolve().parents[2] / "core/sync/README.md").read_text(encoding="utf-8")
        # The shard model does not have this safeguard.
        listed += [name for name in re.findall(r"\(`([a-z-]+)`\)", protocol) if name != "unconfirmed-drop"]
        self.assertCountEqual(listed, " ".join(safeguards for _, _, safeguards in REMOVALS).split())

    def test_a_shard_goes_on_without_any_one_node(self):
        self.assert_safe("shard dead=0 disable=1", "1 acknowledges", "1 disables")
        self.assert_safe("shard dead=1 disable=1", "0 acknowledges", "0 disables")
        self.assert_safe("shard dead=2 disable=1", "0 acknowledges", "1 acknowledges")

    def test_variants(self):
        self.assert_safe(f"shard terms=2 records=4 wipes=1 lease=1 disable=1 {VARIANTS}", "1 acknowledges", "1 disables")

    def test_a_migration_ends_either_way(self):
        self.assert_safe("migration", "the slot moves", "the slot stays")

    def test_the_mode_turns_on_and_a_cluster_shrinks(self):
        self.assert_safe("mode", "the mode is on")
        self.assert_safe("seats", "one node is left")

    def test_the_leases_of_release_0_3_have_three_flaws(self):
        for cause, violation in enumerate(("successors wait for each other", "reopened succession", TWO_WRITERS), 1):
            self.assertIn(f"violation: {violation},", self.check(f"lease rules=0.3 cause={cause}", 1))

    def test_a_failover_with_two_shards_needs_the_old_primarys_vote(self):
        self.assert_safe("lease shards=21", "1 serves")
        self.assertNotIn("1 serves", self.check("lease shards=21 without=own-fence", 0))

    def test_leases_do_not_cover_a_change_between_two_and_three_voters(self):
        for change in ("joins", "leaves"):
            self.assertIn(f"violation: {TWO_WRITERS},", self.check(f"lease shards=211 {change}=1", 1))

    def test_bad_arguments(self):
        for arguments in ("", "shard members=4", "shard records=8", "shard terms=x", "shard size=1", "shard without=keep-keys",
                          "migration without=in-set", "migration terms=2", "lease shards=12", "lease shards=333", "lease shards=-2",
                          "lease shards=22 joins=1", "lease elections=7", "lease without=in-set", "lease rules=0.3"):
            self.assertEqual(self.check(arguments, 2), "")


class FullBounds(Case):
    def test_safe(self):
        for bounds in ("writes=2 wipes=2", "wipes=1 lease=1", f"wipes=1 lease=1 {VARIANTS}",
                       f"{THREE} records=4", f"{THREE} records=4 outside=1 lease=1",
                       "spares=1 moves=1 records=4", "spares=1 moves=1 terms=2"):
            self.assert_safe(f"shard {bounds}", "0 acknowledges", "1 acknowledges")

    def test_safe_while_the_mode_is_turned_off(self):
        for bounds in ("wipes=1", f"lease=1 {VARIANTS}", f"{THREE} records=4 outside=1 restarts=0 lease=1 {VARIANTS}",
                       "moves=1 terms=2 store-on-grant=1"):
            self.assert_safe(f"shard disable=1 {bounds}", "0 disables", "1 disables")

    def test_safe_with_one_damaged_member(self):
        for bounds in ("records=3 writes=2 damage=1", "records=3 writes=2 wipes=1", "records=4 writes=3", "records=4 damage=1 lease=1",
                       f"{THREE} terms=2 records=3 damage=1", f"{THREE} terms=2 records=3 outside=1 damage=1",
                       f"{THREE} records=3 restarts=0 damage=1", "records=4 writes=2 alters=1", f"{THREE} terms=2 records=3 alters=1"):
            self.assert_safe(f"shard compares=1 {bounds}", "0 acknowledges", "1 acknowledges")

    def test_leases_allow_one_writer(self):
        for bounds in ("221 elections=3", "221 gossip=1", "221 deletes=1 restarts=1", "311 elections=3", "311 restarts=1", "311 deletes=1",
                       "211 elections=4 restarts=1", "222 ties=1", "321", "22111", "2211 joins=1", "2211 leaves=1",
                       "22 elections=3", "3 elections=3 restarts=1"):
            self.assert_safe(f"lease shards={bounds}", "0 serves", "1 serves")

    def test_a_majority_gets_its_leases(self):
        for bounds in ("221 elections=3", "221 gossip=1 restarts=1", "221 deletes=1 restarts=1", "311 elections=3", "222", "331", "22111",
                       "2211 joins=1", "2211 leaves=1", "22 gossip=1 restarts=1", "3 gossip=1 restarts=1"):
            self.assert_safe(f"lease progress=1 shards={bounds}")

    def test_redundant_lease_rules(self):
        for bounds in ("311", "221 restarts=1", "221 progress=1 gossip=1", "311 progress=1 gossip=1"):
            self.assert_safe(f"lease ties=1 shards={bounds} {REDUNDANT}")
        self.assert_safe("lease ties=1 shards=311 without=vote-once")


if __name__ == "__main__":
    PROGRAM = sys.argv.pop(1)
    unittest.main(verbosity=2)
