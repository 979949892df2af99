// Draws faults, slots served, requests and hanging requests on one time axis, with the cursor.

const FAULT_ROW = 23;
const MAX_FAULT_ROWS = 3;
const MAX_EDGES = 10;
const LANE_TITLE = 32;
const AXIS_HEIGHT = 46;
const MIN_BAR_WIDTH = 7;

class TimeChart {
  constructor(element, run, view) {
    Object.assign(this, {element, run, view});
  }

  draw() {
    const {element, run, view} = this;
    this.width = element.clientWidth;
    this.height = element.clientHeight;
    this.right = this.width - PLOT_RIGHT;
    this.x = view.scale(this.width);
    const faults = this.placeFaults();
    this.placeLanes(FAULT_ROW * faults.reduce((rows, {row}) => Math.max(rows, row + 1), 1));
    const requests = run.requests ? this.drawRequests() + this.drawHanging() : "";
    element.innerHTML = svg(this.width, this.height,
      this.drawFaults(faults) + this.drawSlots() + requests + this.drawMarks(faults) +
      this.drawScrubber() + "<g class=\"cursor\"></g>");
  }

  // Gives each fault in view a row. A label stands in its bar, or before it near the right edge.
  // Faults for which no row is free share a last one, without labels.
  placeFaults() {
    const used = [];
    return this.run.faults.filter(fault => this.view.overlaps(fault)).map(fault => {
      const [left, right] = [this.x(fault.from), this.x(fault.until)];
      const width = textWidth(fault.label, true) + 14;
      const before = left + width > this.right && left - PLOT_LEFT > this.right - left;
      const begin = before ? Math.max(left - width, PLOT_LEFT) : left;
      const free = used.findIndex(end => end <= begin);
      const row = free < 0 ? used.length : free;
      const crowded = row === MAX_FAULT_ROWS;
      if (!crowded) used[row] = Math.max(right, before ? left + 4 : left + width);
      const room = (before ? left - PLOT_LEFT : this.right - left) - 10;
      const label = crowded ? "" : fitText(fault.label, room, true);
      return {fault, row, left, right, before, label};
    });
  }

  placeLanes(top) {
    const shares = this.run.requests ? [0.37, 0.44, 0.19] : [1];
    const room = this.height - AXIS_HEIGHT - top - shares.length * LANE_TITLE;
    let y = top;
    this.lanes = shares.map(share => {
      const lane = {top: y + LANE_TITLE, height: room * share};
      y = lane.bottom = lane.top + lane.height;
      return lane;
    });
  }

  drawFaults(placed) {
    let out = text(0, 14, "Fault", "strong");
    if (this.run.faults.length === 0) out += text(PLOT_LEFT + 8, 14, "none");
    const hidden = this.run.faults.length - placed.length;
    if (hidden > 0) {
      out += text(this.width / 2, this.lanes[0].top - 11,
        `${hidden} more ${hidden === 1 ? "fault or action" : "faults or actions"} out of view`,
        "mid");
    }
    const crowded = placed.filter(({row}) => row === MAX_FAULT_ROWS).length;
    if (crowded > 0) out += text(0, MAX_FAULT_ROWS * FAULT_ROW + 14, `${crowded} more`);
    for (const {fault, row, left, right, before, label} of placed) {
      const y = row * FAULT_ROW;
      out += `<g><title>${escapeText(fault.label)}</title>` +
        rect(left, y, right - left, 20, "fault") +
        (fault.from >= this.view.from ? rect(left, y, 3, 20, "ink") : "") +
        text(left + (before ? -6 : 9), y + 14, label, before ? "strong end" : "strong") + "</g>";
    }
    return out;
  }

  // Draws the frame of a lane, and gives it a function from values to pixels.
  drawLane(lane, title, most, marks, format) {
    lane.y = value => px(lane.bottom - lane.height * value / most);
    return text(0, lane.top - 11, title, "strong") + marks.map(value =>
      rect(PLOT_LEFT, lane.y(value) - 0.5, this.right - PLOT_LEFT, 1, "rule") +
      text(PLOT_LEFT - 6, lane.y(value) + 4, format(value), "end")).join("");
  }

  drawSlots() {
    const {run, view, x, right} = this;
    const lane = this.lanes[0];
    const frame =
      this.drawLane(lane, run.labels.served, 1, [0, 0.5, 1], share => `${share * 100} %`);
    const times = [view.from, ...run.slotChanges().filter(t => t > view.from && t <= view.to)];
    const steps = shareAt => `M${PLOT_LEFT} ${lane.y(shareAt(view.from))}` +
      times.map(time => `H${x(time)}V${lane.y(shareAt(time))}`).join("") + `H${right}`;
    const withServer = steps(time => 1 - run.downAt(time));
    const served = steps(time => run.servedAt(time));
    const toBottom = `V${lane.y(0)}H${PLOT_LEFT}z`;
    return path(`${withServer}V${lane.y(1)}H${PLOT_LEFT}z`, "no-server") +
      path(served + toBottom, "served-area") +
      path(withServer + toBottom + served + toBottom, "refused-area") + frame +
      path(withServer, "served-line") + this.drawOutageLabel(lane, times) + this.drawRefusals(lane);
  }

  drawOutageLabel(lane, times) {
    const {run} = this;
    const peak = Math.max(0, ...run.down.filter((_, i) => i % 2 === 1)) / SLOTS;
    const at = times.find(time => run.downAt(time) === peak);
    if (peak === 0 || at === undefined) return "";
    const depth = lane.height * peak;
    const left = Math.min(this.x(at) + 8, this.right - textWidth(run.labels.down, true) - 4);
    const y = lane.top + (depth > 20 ? Math.min(depth / 2, 30) + 4 : depth + 15);
    return text(left, y, run.labels.down, "strong harm halo");
  }

  drawRefusals(lane) {
    const {run, x} = this;
    const periods = run.refusals.filter(period => this.view.overlaps(period));
    if (periods.length === 0) return "";
    const bars = periods.map(({from, until}) =>
      box(x(from), lane.bottom - 18, Math.max(2, x(until) - x(from)), 18));
    const last = periods[periods.length - 1];
    const width = textWidth(run.labels.refused) + 12;
    const label = (left, css) => text(left + 6, lane.bottom - 5, run.labels.refused, css);
    const before = x(periods[0].from) - width;
    const outside = x(last.until) + width < this.right ? x(last.until) + 2 :
      Math.max(before, PLOT_LEFT);
    return path(bars.join(""), "bad") + (x(last.until) - x(last.from) > width ?
      label(x(last.from), "inverse") : label(outside, "ink halo"));
  }

  drawRequests() {
    const {run, view, x} = this;
    const lane = this.lanes[1];
    const stepWidth = run.requests.step * (this.right - PLOT_LEFT) / view.length;
    this.bars = run.requestBars(2 ** Math.max(0, Math.ceil(Math.log2(MIN_BAR_WIDTH / stepWidth))));
    const bars = this.bars.filter(bar => view.overlaps(bar));
    const total = bar => bar.ok + bar.errors + bar.waiting;
    const tallest = bars.reduce((a, b) => total(b) > total(a) ? b : a);
    // A backlog that drains at once would flatten everything else.
    const ceiling = 2.2 * Math.max(...bars.map(bar => bar.sent));
    const most = Math.max(1, Math.min(total(tallest), ceiling));
    const tick = niceStep(most / 2.6);
    const marks = [0, tick, 2 * tick].filter(mark => mark <= most * 1.02);
    const title = this.width < 600 ? "Requests/s" : "Client requests per second";
    const frame = this.drawLane(lane, title, most, marks, axisText);
    const paths = {ok: "", errors: "", waiting: ""};
    for (const bar of bars) {
      const width = x(bar.until) - x(bar.from) - 1;
      const scale = Math.min(1, most / total(bar));
      let base = 0;
      for (const outcome of Object.keys(paths)) {
        if (bar[outcome] === 0 || width <= 0) continue;
        const top = lane.y(base + bar[outcome] * scale);
        // A few errors among many requests must still be seen.
        paths[outcome] += box(x(bar.from) + 0.5, top, width, Math.max(lane.y(base) - top, 1));
        base += bar[outcome] * scale;
      }
    }
    return frame + Object.entries(paths).map(([css, commands]) => path(commands, css)).join("") +
      (total(tallest) > most ? this.drawPeakLabel(tallest, total(tallest)) : "");
  }

  drawPeakLabel(bar, rate) {
    const label = `Off the scale: ${roundedText(rate)}/s`;
    const after = this.x(bar.until) + 2 * MIN_BAR_WIDTH;
    const fits = after + textWidth(label) < this.right;
    return text(fits ? after : this.x(bar.from) - 2 * MIN_BAR_WIDTH, this.lanes[1].top + 12, label,
      fits ? "halo" : "halo end");
  }

  // Interpolates between the ends of steps, at which the hanging requests were counted.
  hangingAt(time) {
    const {requests: {step, hanging}, from, until} = this.run;
    if (time >= until) return hanging[hanging.length - 1];
    const i = Math.min(Math.floor((time - from) / step), hanging.length - 1);
    const begin = from + i * step;
    const before = i === 0 ? 0 : hanging[i - 1];
    return before + (hanging[i] - before) * (time - begin) / Math.min(step, until - begin);
  }

  drawHanging() {
    const {run, view} = this;
    const lane = this.lanes[2];
    const most = Math.max(1, ...run.requests.hanging);
    const frame = this.drawLane(lane, "Hanging: no answer for over 1 s", most, [0, most], axisText);
    const ends = run.requests.hanging.map((_, i) => run.from + (i + 1) * run.requests.step);
    const times = [view.from, ...ends.filter(time => time > view.from && time < view.to), view.to];
    const line = times.map(time => `${this.x(time)} ${lane.y(this.hangingAt(time))}`).join("L");
    return frame + path(`M${line}V${lane.y(0)}H${PLOT_LEFT}z`, "hanging-area") +
      path(`M${line}`, "hanging-line");
  }

  // Draws the edges of faults, and violations, across all lanes.
  drawMarks(placed) {
    const inView = time => time >= this.view.from && time <= this.view.to;
    const across = time => this.lanes.map(lane => `M${this.x(time)} ${px(lane.top)}` +
      `v${px(lane.height)}`).join("");
    const edges = new Set(placed.flatMap(({fault}) => [fault.from, fault.until]).filter(inView));
    const violations = this.run.violations.filter(([time]) => inView(time))
      .sort((a, b) => a[0] - b[0]);
    let out = path(edges.size > MAX_EDGES ? "" : [...edges].map(across).join(""), "edge") +
      path(violations.map(([time]) => across(time)).join(""), "violation");
    if (violations.length > 0) {
      const [time, invariant] = violations[0];
      const label = `\u2715 ${invariant} broken`;
      const width = textWidth(label, true) + 12;
      const left = clamp(this.x(time) - width / 2, PLOT_LEFT, this.right - width);
      const top = this.lanes[0].top + this.lanes[0].height / 2 - 10;
      out += rect(left, top, width, 20, "bad", 4) +
        text(left + 6, top + 14, label, "strong inverse violation-label");
    }
    return out;
  }

  drawScrubber() {
    const {view, height} = this;
    const ticks = this.run.story.filter(({time}) => time >= view.from && time <= view.to)
      .map(({time}) => box(this.x(time) - 1, height - 19, 2, 12));
    return view.axis(this.width, height - AXIS_HEIGHT + 16) +
      rect(PLOT_LEFT, height - 15, this.right - PLOT_LEFT, 4, "rule", 2) +
      path(ticks.join(""), "event");
  }

  // The legend of the requests is also their readout.
  drawRequestReadout() {
    const now = this.view.now;
    const bar = this.bars.find(({until}) => now < until) || this.bars[this.bars.length - 1];
    const y = this.lanes[1].top - 11;
    let right = this.right;
    let out = text(right, this.lanes[2].top - 11, roundedText(Math.round(this.hangingAt(now))),
      "strong end now-hanging");
    for (const [outcome, name] of [["waiting", "waiting"], ["errors", "error"], ["ok", "ok"]]) {
      const value = roundedText(Math.round(bar[outcome]));
      right -= Math.max(textWidth(value, true), this.width < 600 ? 0 : 36);
      out += text(right, y, value, `strong now-${outcome}`) + text(right - 4, y, name, "end");
      right -= textWidth(name) + 17;
      out += rect(right, y - 9, 9, 9, outcome, 2);
      right -= 8;
    }
    return out;
  }

  drawCursor() {
    const {run, view: {now}, height} = this;
    const x = this.x(now);
    const width = textWidth(clockText(now), true) + 18;
    const left = clamp(x - width / 2, 0, this.width - width);
    this.element.querySelector(".cursor").innerHTML =
      this.lanes.map(lane => rect(x - 0.5, lane.top - 3, 1, lane.height + 6, "ink")).join("") +
      rect(left, height - 24, width, 22, "ink", 11) +
      text(left + width / 2, height - 9, clockText(now), "strong mid inverse") +
      text(this.right, this.lanes[0].top - 11, shareText(run.servedAt(now)),
        "strong end now-served") +
      (run.requests ? this.drawRequestReadout() : "");
  }
}
