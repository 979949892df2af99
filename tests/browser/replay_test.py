#!/usr/bin/env python3
"""Drives the replay of a report page in Chromium, and compares what it draws with the JSON report.

usage: replay_test.py <gossamer-sim> [--storm] [unittest arguments], from the root of the repository.
With --storm it tests the storm of 2000 nodes instead of the small scenarios.
"""

import collections
import json
import math
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import chromium

GOSSAMER_SIM = ""
STORM = False
SLOTS = 16384
KEYS = {"Home": 36, "End": 35, "ArrowLeft": 37, "ArrowRight": 39, " ": 32, "+": 187, "-": 189, "0": 48}

# What is drawn, read from the shapes themselves: each begins with an M.
SHOWN = """
(() => {
  const all = selector => [...document.querySelectorAll(selector)];
  const textOf = selector => all(selector).map(element => element.textContent).join('');
  const shapes = kind => all(`.map path.${kind}`).flatMap(path =>
    path.getAttribute('d').match(/M[-0-9.]+ [-0-9.]+/g).map(at => [path.classList[1], ...at.slice(1).split(' ').map(Number)]));
  return {
    ms: Math.round(document.querySelector('.time').getAttribute('aria-valuenow') * 1000),
    nodes: shapes('node'), shards: shapes('shard'), outlined: shapes('side').length,
    legend: Object.fromEntries(all('.replay .legend li').map(item => item.textContent.match(/(.*) (.*)/).slice(1))),
    served: textOf('.now-served'), hanging: textOf('.now-hanging'), errors: textOf('.now-errors'),
    status: textOf('.status'), sentence: textOf('.sentence'), axis: all('.time > svg > text.mid').map(tick => tick.textContent),
  };
})()
"""

TILES = """
[...document.querySelectorAll('.tiles .card')].map(card => ({
  value: card.querySelector('.big b').innerText, unit: card.querySelector('.big span').innerText,
  red: card.querySelector('.big').classList.contains('harm'), text: card.innerText}))
"""


def setUpModule():
    global DIRECTORY, PAGE
    DIRECTORY = pathlib.Path(unittest.enterModuleContext(tempfile.TemporaryDirectory()))
    PAGE = unittest.enterModuleContext(chromium.Page(1280, 800))
    PAGE.resize(1280, 800)


def simulate(command, name, *arguments):
    """Writes a page; returns its path and what the command printed."""
    path = DIRECTORY / f"{name}.html"
    done = subprocess.run([GOSSAMER_SIM, command, *map(str, arguments), "--quiet", "--html", path], stdout=subprocess.PIPE)
    assert done.returncode in (0, 1, 3), done.returncode
    return path, done.stdout


def number(text):
    """The first number of a text, in seconds if it is a time."""
    digits, unit = re.search(r"([0-9][0-9,.]*)(?: (ms|min)\b)?", text).groups()
    return float(digits.rstrip(".,").replace(",", "")) * {"ms": 0.001, "min": 60, None: 1}[unit]


def text_of(selector):
    return PAGE.evaluate(f"document.querySelector({json.dumps(selector)}).innerText")


def box_of(selector):
    return PAGE.evaluate(f"document.querySelector({json.dumps(selector)}).getBoundingClientRect().toJSON()")


def press(key, shift=False):
    PAGE.press(key, KEYS[key], shift)
    return PAGE.evaluate(SHOWN)


def click(x, y):
    PAGE.mouse(("mousePressed", x, y, 1), ("mouseReleased", x, y, 1))


def seek(ms):
    PAGE.evaluate(f"location.hash = 't={ms / 1000}'; window.dispatchEvent(new Event('hashchange'))")
    return PAGE.evaluate(SHOWN)


def kinds(shapes):
    return collections.Counter(kind for kind, _, _ in shapes)


class PageTest(unittest.TestCase):
    def tearDown(self):
        problems, PAGE.problems = PAGE.problems, []
        self.assertEqual(problems, [])

    def open(self, path):
        PAGE.open("about:blank")
        PAGE.open(path.as_uri())

    def assert_rounds(self, text, exact):
        """`text` begins with `exact`, rounded to two significant digits."""
        half_unit = 10 ** (math.floor(math.log10(exact)) - 1) / 2 if exact else 0
        self.assertAlmostEqual(number(text), exact, delta=half_unit * 1.001, msg=text)


class Replay:
    """What holds for every scenario whose first fault takes nodes away."""

    arguments = ()

    @classmethod
    def setUpClass(cls):
        cls.path, printed = simulate("run", cls.__name__, *cls.arguments, "--json")
        cls.report = json.loads(printed)
        cls.runs = cls.report.get("runs", [cls.report])
        seed = int(re.search(r"\bseed (\d+)", cls.path.read_text().split("<header>")[1]).group(1))
        cls.report = next(run for run in cls.runs if run["seed"] == seed)
        cls.impact = cls.report["impact"]
        cls.incident = cls.report["incidents"][0]

    def setUp(self):
        self.open(self.path)

    def ms(self, us):
        """A time of the run on the page's clock."""
        return math.inf if us is None else (us - self.incident["injected_us"]) // 1000

    def check_moment(self, shown):
        now = shown["ms"]
        outages = [one for one in self.report["outages"] if self.ms(one["from_us"]) <= now < self.ms(one["until_us"])]
        cells = sorted(shown["shards"], key=lambda cell: (cell[2], cell[1]))
        self.assertEqual([shard for shard, cell in enumerate(cells) if cell[0] in ("down", "lost")],
                         sorted({one["shard"] for one in outages}))
        self.assertEqual(kinds(cells)["lost"], sum(one["lost"] for one in outages))
        if "Refuses" not in shown["status"] and shown["served"] != ">99 %":
            self.assert_rounds(shown["served"], 100 - 100 * sum(one["slots"] for one in outages) / SLOTS)

        def reached(victim, key):
            return victim.get(key) is not None and victim[key] // 1000 <= now

        expected = collections.Counter()
        for victim in self.incident["victim_times"] if now >= 0 else ():
            expected["promoted"] += reached(victim, "promoted_us")
            if not reached(victim, "returned_us"):
                expected["failed" if reached(victim, "first_fail_us") else
                         "suspected" if reached(victim, "first_pfail_us") else "unnoticed"] += 1
        drawn = kinds(shown["nodes"])
        self.assertEqual(len(shown["nodes"]), self.report["nodes"])
        for kind in ("unnoticed", "suspected", "failed", "promoted"):
            self.assertEqual(drawn[kind], expected[kind], f"{kind} at {now} ms")
            self.assertEqual(number(shown["legend"][kind]), drawn[kind])

    def test_dragging_moves_the_map(self):
        chart = box_of(".time")
        y = chart["y"] + chart["height"] / 2
        PAGE.mouse(("mousePressed", chart["x"] + 1, y, 1))
        times = []
        for step in range(9):
            PAGE.mouse(("mouseMoved", chart["x"] + chart["width"] * step / 8, y, 1))
            shown = PAGE.evaluate(SHOWN)
            self.check_moment(shown)
            times.append(shown["ms"])
        PAGE.mouse(("mouseReleased", chart["right"], y, 1))
        self.assertEqual(times, sorted(set(times)))
        self.assertLess(times[0], 0)
        self.assertGreater(times[-1] * 1000, self.incident["slots_covered_us"])

    def test_the_keys_step_through_every_event(self):
        PAGE.evaluate("document.querySelector('.time').focus()")
        events = [press("Home")]
        while events[-1]["ms"] < self.ms(self.report["virtual_us"]):
            events.append(press("ArrowRight"))
            self.assertGreater(events[-1]["ms"], events[-2]["ms"])
            self.check_moment(events[-1])
        story = " ".join(event["sentence"] for event in events)
        self.assertRegex(story, r"The run starts.*suspected \(PFAIL\).*failed \(FAIL\).*takes? over.*The run ends")
        self.assertEqual(press("ArrowLeft")["ms"], events[-2]["ms"])
        self.assertEqual(press("ArrowLeft", shift=True)["ms"], events[-2]["ms"] - 1000)

    def test_a_promotion_shows_at_its_millisecond_and_on_the_right_node(self):
        victim = next(one for one in self.incident["victim_times"] if one.get("promoted_us"))
        before = seek(victim["promoted_us"] // 1000 - 1)
        after = seek(victim["promoted_us"] // 1000)
        self.check_moment(before)
        self.check_moment(after)
        origin, tips = box_of(".map"), ""
        for kind, x, y in after["nodes"]:
            if kind == "promoted" and [kind, x, y] not in before["nodes"]:
                click(origin["x"] + x, origin["y"] + y)
                tips += text_of(".tip") + "\n"
        self.assertRegex(tips, rf"Shard {victim['shard']}: .*\n(.*\n)*node {victim['promoted']}\b.*: primary, up, promoted")

    def test_the_tiles_match_the_report(self):
        slots, clients, writes, recovery = PAGE.evaluate(TILES)
        impact, seen = self.impact, self.report["clients"]
        self.assert_rounds(slots["value"], 100 * (impact["unserved_slots"] or impact["slots_out_peak"]) / SLOTS)
        self.assertEqual(slots["red"], impact["service"] != "recovered")
        if not slots["red"]:
            self.assert_rounds(slots["unit"], impact["slots_out_worst_us"] / 1e6)
        if seen is None:
            self.assertEqual([clients["unit"], writes["unit"]], ["Not measured"] * 2)
        else:
            self.assert_rounds(clients["value"], seen["hanging"] if "hang" in clients["unit"] else sum(seen["errors"].values()))
            self.assertEqual(clients["red"], impact["clients"] == "never")
            self.assert_rounds(writes["value"], seen["lost"])
            self.assert_rounds(writes["unit"], seen["acknowledged"])
        self.assertEqual(recovery["red"], slots["red"] or clients["red"])
        if recovery["red"]:
            self.assertEqual((recovery["value"], impact["recovery_us"]), ("None", None))
        else:
            self.assert_rounds(recovery["value"], impact["recovery_us"] / 1e6)
            ends = [one["until_us"] for one in self.report["outages"] + (seen["error_times"] if seen else [])]
            self.assertGreaterEqual(impact["recovery_us"], max(ends) - self.incident["injected_us"])


class ZoneLoss(Replay, PageTest):
    arguments = ("tests/browser/scenarios/zone_loss.yaml", "--seeds", "1..3")

    def test_the_verdict_is_of_the_typical_seed(self):
        times = sorted(run["impact"]["recovery_us"] for run in self.runs)
        self.assertEqual(self.impact["recovery_us"], times[1])
        self.assertEqual(text_of(".pill"), "Recovers")
        self.assertRegex(text_of("h1"), r"^Losing zone a takes 40 % of the slots down for ")
        self.assert_rounds(PAGE.evaluate(TILES)[3]["text"].split("seeds: ")[1], times[-1] / 1e6)
        self.assertEqual(PAGE.evaluate("[...document.querySelectorAll('.seeds .dots')].pop().querySelectorAll('circle').length"), 3)

    def test_the_band_of_the_zone_is_down_while_the_fault_lasts(self):
        for ms, bands in ((-1, 0), (0, 1), (44999, 1), (45000, 0)):
            seek(ms)
            self.assertEqual(PAGE.evaluate("document.querySelectorAll('.band.away').length"), bands, ms)

    def test_the_series_add_up_to_the_reports_requests(self):
        series = json.loads(re.search(r'<script type="application/json">(.*?)</script>', self.path.read_text()).group(1))["requests"]
        seen = self.report["clients"]
        self.assertEqual(sum(series["errors"]), sum(seen["errors"].values()))
        self.assertEqual(sum(series["ok"]) + sum(series["errors"]), seen["requests"])
        self.assertEqual(sum(series["sent"]), seen["requests"] + seen["waiting"])

    def test_the_first_screen_holds_the_replay(self):
        self.assertLessEqual(box_of(".controls")["bottom"], 800)

    def test_playing_moves_on_until_it_is_paused(self):
        start = seek(5000)["ms"]
        press(" ")
        self.assertEqual(text_of(".play"), "Pause")
        PAGE.evaluate("(async () => { while (document.querySelector('.time').ariaValueNow <= 5)"
                      " await new Promise(requestAnimationFrame) })()")
        paused = press(" ")["ms"]
        self.assertGreater(paused, start)
        PAGE.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")
        self.assertEqual((text_of(".play"), PAGE.evaluate(SHOWN)["ms"]), ("Play", paused))

    def test_it_fits_a_phone(self):
        self.addCleanup(PAGE.resize, 1280, 800)
        PAGE.resize(360, 740)
        self.open(self.path)
        self.assertLessEqual(PAGE.evaluate("document.documentElement.scrollWidth"), 360)
        self.check_moment(seek(20000))

    def test_it_prints_and_is_the_same_afterwards(self):
        before = PAGE.evaluate(SHOWN)
        self.assertLessEqual(len(re.findall(rb"/Type /Page\b", PAGE.pdf())), 2)
        self.assertEqual(PAGE.evaluate(SHOWN), before)

    def test_without_scripts_it_shows_the_verdict_and_the_figures(self):
        scripted = text_of("h1"), PAGE.evaluate(TILES)
        self.addCleanup(PAGE.allow_scripts, True)
        PAGE.allow_scripts(False)
        self.open(self.path)
        self.assertEqual((text_of("h1"), PAGE.evaluate(TILES)), scripted)
        self.assertIsNone(PAGE.evaluate("document.querySelector('.map')"))
        self.assertGreater(box_of("div.served path")["height"], 50)


class Partition(Replay, PageTest):
    arguments = ("tests/browser/scenarios/partition.yaml",)

    def test_the_sides_of_link_faults_are_outlined_while_they_last(self):
        self.assertEqual([seek(ms)["outlined"] for ms in (-1, 0, 19999, 20000, 480000, 500000)], [0, 2, 2, 0, 2, 0])
        seek(490000)
        self.assertIn("Packet loss", text_of(".in-force"))

    def test_a_long_run_opens_at_its_outage_and_zooms(self):
        def last_tick(shown):
            return max(number(tick) for tick in shown["axis"] if tick.startswith("+"))

        first = PAGE.evaluate(SHOWN)
        self.assertLess(last_tick(first), 60)
        self.assertEqual(first["status"], "1 of 5 shards down")
        self.assertIn("1 more fault or action out of view", first["axis"])
        self.assertLess(last_tick(press("+")), last_tick(first))
        self.assertEqual(press("-")["ms"], first["ms"])
        self.assertGreaterEqual(last_tick(press("0")), 500)
        self.assertEqual(press("0")["axis"], first["axis"])


class LostShard(Replay, PageTest):
    arguments = ("tests/browser/scenarios/lost_shard.yaml",)

    def test_it_opens_at_the_end_where_nothing_is_served(self):
        shown = PAGE.evaluate(SHOWN)
        self.assertEqual(text_of(".pill"), "Stays down")
        self.assertRegex(text_of("h1"), r"wipes out shard 1.* stops the whole cluster and loses \d+ writes")
        self.assertEqual(kinds(shown["shards"]), {"lost": 1, "refused": 6})
        self.assertEqual((shown["served"], self.impact["unserved_slots"]), ("0 %", SLOTS))
        self.assertAlmostEqual(number(shown["errors"]), 200, delta=20)
        self.assertIn(self.report["reasons"][0], text_of(".failures"))


class HangingClients(Replay, PageTest):
    arguments = ("tests/browser/scenarios/hanging_clients.yaml",)

    def test_requests_hang_although_every_slot_is_served(self):
        shown = PAGE.evaluate(SHOWN)
        self.assertEqual(text_of(".pill"), "Clients stuck")
        self.assertIn(f"leaves {self.impact['clients_unrecovered']} of 10 clients hanging", text_of("h1"))
        self.assertEqual(shown["served"], "100 %")
        self.assert_rounds(shown["hanging"], self.report["clients"]["hanging"])
        self.assertEqual(seek(500)["hanging"], "0")


class Storm(Replay, PageTest):
    arguments = ("scenarios/storm/ten_percent_2000.yaml",)

    def test_its_data_are_small(self):
        data = re.findall(rb'<script type="application/json">(.*?)</script>', self.path.read_bytes())
        self.assertLess(sum(map(len, data)), 300_000)

    def test_every_node_has_a_place_of_its_own_within_the_map(self):
        places, size = {(x, y) for _, x, y in PAGE.evaluate(SHOWN)["nodes"]}, box_of(".map")
        self.assertEqual(len(places), self.report["nodes"])
        self.assertTrue(all(0 < x < size["width"] and 0 < y < size["height"] for x, y in places))


class OtherPages(PageTest):
    def scenario(self, name, **keys):
        path = DIRECTORY / f"{name}.json"
        path.write_text(json.dumps({"version": 1, "name": name, "duration": "20s", **keys}))
        return path

    def test_names_from_a_scenario_stay_text(self):
        markup = "</script><img>"
        lines = [f"{i + 1:040x} 10.0.0.{i + 1}:6379@16379,db{i}.example.com " +
                 (f"master - 0 0 {i + 1} connected {slots}" if slots else f"slave {1:040x} 0 0 1 connected")
                 for i, slots in enumerate(("0-99", "100-199", "200-16383", ""))]
        lines[0] = lines[0].replace("master", "myself,master")
        cluster = {"config": {"cluster-node-timeout": "2s"}, "start": {"cluster_nodes": "\n".join(lines)}}
        file = self.scenario("names", about=markup, cluster=cluster, timeline=[{"at": "8s", "fault": "kill", "target": {"node": 0}}])
        path = simulate("run", "names", file)[0]
        # The loader refuses such a host name, but the scripts must not rely on that.
        path.write_text(path.read_text().replace(".example.com", markup.replace("<", "\\u003c")))
        self.open(path)
        _, x, y = seek(0)["nodes"][0]
        click(box_of(".map")["x"] + x, box_of(".map")["y"] + y)
        self.assertIn(f"db0{markup}:6379: primary, down", text_of(".tip"))
        self.assertIn(f"db0{markup}:6379 killed", text_of(".sentence"))
        self.assertEqual(PAGE.evaluate("[document.images.length, document.querySelectorAll('.map .name').length]"), [0, 4])

    def test_a_violation_is_marked_on_the_axis(self):
        path, printed = simulate("run", "violation", "scenarios/network/flipped_bits.yaml", "--json")
        violation = json.loads(printed)["violations"][0]
        self.open(path)
        self.assertIn(f"breaks the invariant {violation['invariant']}", text_of("h1"))
        self.assertIn(f"The invariant {violation['invariant']} is broken", text_of(".sentence"))
        self.assertAlmostEqual(box_of(".time .violation")["x"], box_of(".time .cursor rect")["x"], delta=2.5)

    def test_runs_in_which_nothing_happens_share_a_page(self):
        files = self.scenario("calm"), self.scenario("used", workload={"rate": 10})
        for stop_at in ("1us", "5s"):
            self.open(simulate("run", "calm", *files, "--stop-at", stop_at)[0])
            self.assertEqual(PAGE.evaluate("[...document.querySelectorAll('.index a')].map(link => link.innerText)"), ["calm", "used"])
            self.assertEqual(kinds(PAGE.evaluate(SHOWN)["nodes"]), {"primary": 6, "replica": 6})
            self.assertNotIn("NaN", PAGE.evaluate("document.querySelector('main').innerHTML"))

    def test_compare_says_which_is_better(self):
        figures = DIRECTORY / "compare.json"
        self.open(simulate("compare", "compare", "scenarios/quickstart.yaml", "--rules", "gossamer", "valkey-8.0",
                           "--figure", "slots_out_worst", "--seeds", "1..12", "--json", figures)[0])
        figure = json.loads(figures.read_text())["figures"][0]
        self.assertRegex(text_of("h1"), r"^A \(rules gossamer\) is better: the outage is .* shorter \(strong evidence: in 12 of 12 ")
        self.assert_rounds(text_of("h1"), figure["median_difference"] / 1e6)
        self.assertLess(box_of(".strip.a circle")["x"], box_of(".strip.b circle")["x"])
        self.assertEqual(PAGE.evaluate("[...document.querySelectorAll('div.served path')].map(line => line.classList[0])"), ["a", "b"])

    def test_sweep_ranks_its_cells(self):
        def cell(timeout, replicas):
            return {"cluster": {"replicas_per_shard": replicas, "config": {"cluster-node-timeout": timeout}}}

        file = self.scenario("study", timeline=[{"at": "8s", "fault": "kill", "target": {"node": 0}}],
                             matrix={"setup": {"slow": cell("4s", 1), "fast": cell("2s", 1), "alone": cell("2s", 0)}})
        self.open(simulate("sweep", "study", file, "--seeds", "1..8", "--out", DIRECTORY / "study.jsonl")[0])
        self.assertRegex(text_of("h1"), r"^setup=fast is better than setup=slow: the outage is [\d.]+ s shorter ")
        self.assertIn("beats every other cell", text_of(".more"))
        self.assertIn("no recovery in 8 of 8 runs", text_of(".dots"))


def load_tests(loader, _tests, _pattern):
    cases = (Storm,) if STORM else (ZoneLoss, Partition, LostShard, HangingClients, OtherPages)
    return unittest.TestSuite(map(loader.loadTestsFromTestCase, cases))


if __name__ == "__main__":
    GOSSAMER_SIM = sys.argv.pop(1)
    if STORM := "--storm" in sys.argv:
        sys.argv.remove("--storm")
    if chromium.program() is None:
        sys.exit("replay_test.py: no Chromium; apt-get install -y chromium")
    unittest.main()
