// Draws a row for each shard that had an outage, the slowest first. Many rows become a waterfall.

const SHARD_PHASES = [
  ["from", "phase-unnoticed", "unnoticed"],
  ["suspected", "phase-suspected", "suspected"],
  ["failed", "phase-failed", "failed, waiting"],
  ["election", "phase-election", "election"],
];
const SHARD_ROWS_HEIGHT = 250;
const SHARD_CARD = `<section class="card shards">
  <div class="head"><h2>Shards without a server</h2><span class="note"></span></div>
  <div class="shard-rows" role="img"></div><ul class="legend"></ul></section>`;

class ShardChart {
  constructor(parent, run, view) {
    Object.assign(this, {run, view});
    const byShard = new Map();
    for (const outage of run.outages.filter(({shard}) => shard >= 0)) {
      const row = byShard.get(outage.shard) || {shard: outage.shard, outages: [], total: 0};
      row.outages.push(outage);
      row.total += outage.until - outage.from;
      byShard.set(outage.shard, row);
    }
    this.rows = [...byShard.values()].sort((a, b) => b.total - a.total || a.shard - b.shard);
    parent.insertAdjacentHTML("afterbegin", SHARD_CARD);
    const card = parent.firstElementChild;
    this.element = card.querySelector(".shard-rows");
    const summary = `${exactText(this.rows.length)} of ${exactText(run.shards)}`;
    card.querySelector(".note").textContent = this.rows.length > 1 ?
      `${summary}, slowest first` : summary;
    this.element.setAttribute("aria-label", [`${summary} shards`, ...this.rows.slice(0, 10)
      .map(row => `shard ${row.shard}: ${this.caption(row)}`)].join("; "));
    if (this.rows.length === 0) return;
    const keys = [...SHARD_PHASES, ["", "phase-never", "not served again"]];
    card.querySelector(".legend").innerHTML = keys.map(([, css, name]) =>
      `<li>${svg(14, 10, rect(0, 0, 14, 10, css))}${name}</li>`).join("");
  }

  caption({outages, total}) {
    const last = outages[outages.length - 1];
    if (total === Infinity) return last.lost ? "lost" : "down to the end";
    if (outages.length > 1) return `${lengthText(total)} in ${outages.length} outages`;
    return lengthText(total) +
      (last.successor === undefined ? "" : `, ${this.run.nameOf(last.successor)} takes over`);
  }

  // Adds the phases of an outage to `paths`. The last phase of an endless one is "never".
  addPhases(outage, y, height, paths) {
    const phases = SHARD_PHASES.filter(([key]) => outage[key] !== undefined);
    phases.forEach(([key, css], i) => {
      const last = i + 1 === phases.length;
      const period = {from: outage[key], until: last ? outage.until : outage[phases[i + 1][0]]};
      if (!this.view.overlaps(period)) return;
      const name = period.until === Infinity ? "phase-never" : css;
      const left = this.x(period.from);
      paths[name] = (paths[name] || "") +
        box(left, y, Math.max(1.5, this.x(period.until) - left), height);
    });
  }

  drawCaption(row, y, width) {
    const [first, last] = [row.outages[0], row.outages[row.outages.length - 1]];
    const after = width - this.x(last.until) - 8;
    const whole = this.caption(row);
    const caption = textWidth(whole) <= after ? whole : whole.split(",")[0];
    const fits = textWidth(caption) <= after;
    const left = fits ? this.x(last.until) + 8 : this.x(first.from) + 6;
    return text(PLOT_LEFT - 6, y, row.shard, "strong end") +
      text(left, y, fitText(caption, width - left), "ink halo");
  }

  draw() {
    const {rows, element} = this;
    if (rows.length === 0) {
      element.textContent = "No shard loses its server in this run.";
      return;
    }
    const width = element.clientWidth;
    this.x = this.view.scale(width);
    const pitch = Math.min(34, SHARD_ROWS_HEIGHT / rows.length);
    const named = pitch >= 14;
    const bar = named ? Math.min(20, pitch - 3) : pitch > 4 ? pitch - 1 : pitch + 0.3;
    const height = pitch * rows.length;
    const paths = {};
    let captions = named ? text(0, height + 20, "Shard") :
      text(0, 10, "slowest") + text(0, height, "fastest");
    rows.forEach((row, i) => {
      const y = i * pitch + (pitch - bar) / 2;
      for (const outage of row.outages) this.addPhases(outage, y, bar, paths);
      if (named) captions += this.drawCaption(row, y + bar / 2 + 4, width);
    });
    element.innerHTML = svg(width, height + 24,
      Object.entries(paths).map(([css, commands]) => path(commands, css)).join("") + captions +
      rect(PLOT_LEFT, height + 4, width - PLOT_LEFT - PLOT_RIGHT, 1, "rule") +
      this.view.axis(width, height + 20) + rect(0, 0, 1, height + 4, "ink cursor"));
  }

  drawCursor() {
    const cursor = this.element.querySelector(".cursor");
    if (cursor) cursor.setAttribute("x", this.x(this.view.now) - 0.5);
  }
}
