// Draws the cluster at the cursor: the slots of each shard, the nodes, and the faults in force.

class ClusterMap {
  constructor(root, run, view) {
    Object.assign(this, {run, view, pointed: -1});
    for (const part of ["map", "legend", "status", "in-force", "tip"]) {
      this[part] = root.querySelector(`.${part}`);
    }
    const kinds = new Set(["primary", "replica", ...run.allStates().map(glyphKind)]);
    if (run.first_sentinel < run.shard.length) kinds.add("sentinel");
    this.kinds = Object.keys(GLYPH_NAMES).filter(kind => kinds.has(kind));
    this["in-force"].hidden = !run.faults.some(fault => fault.sides);
    this.map.classList.toggle("large", run.shards > 14);
    for (const type of ["pointermove", "pointerdown", "pointerleave"]) {
      this.map.addEventListener(type, event => this.point(event));
    }
  }

  layOut() {
    // The legend takes room from the map.
    this.update();
    this.width = this.map.clientWidth;
    this.height = this.map.clientHeight;
    this.layout = layOutMap(this.run, this.width, this.height);
    this.labels = this.nodeLabels();
  }

  // Returns the longest labels that fit below all nodes, or none.
  nodeLabels() {
    const {columns, cellWidth, cellHeight, cells} = this.layout;
    if (!columns || cellHeight < 44) return [];
    const choices = cells.map((_, node) => this.run.labelsOf(node));
    const fitting = choices[0].findIndex((_, i) =>
      choices.every(labels => textWidth(labels[i]) <= cellWidth - 4));
    return fitting < 0 ? [] : choices.map(labels => labels[fitting]);
  }

  // Computes the state at the cursor, and writes the texts around the map.
  update() {
    const {run, view: {now}} = this;
    this.states = run.statesAt(now);
    this.shards = run.shardsAt(now, this.states);
    this.faults = run.faults.filter(fault => fault.sides && isDuring(fault, now));
    const count = kind => this.states.filter(state => glyphKind(state) === kind).length;
    const items = this.kinds.map(kind => [
      glyphs(kind, kind !== "replica", [{x: 7, y: 7}], 13), GLYPH_NAMES[kind], count(kind)]);
    if (run.outages.some(outage => outage.lost)) {
      items.push([rect(0.5, 0.5, 13, 13, "shard lost"), "shard lost",
        this.shards.filter(state => state === "lost").length]);
    }
    this.legend.innerHTML = items.map(([glyph, name, number]) =>
      `<li>${svg(14, 14, glyph)}${name} <b>${exactText(number)}</b></li>`).join("");
    this.map.setAttribute("aria-label", items.map(item => `${item[2]} ${item[1]}`).join(", "));
    const down = this.shards.filter(state => state === "down" || state === "lost").length;
    const served = run.servedAt(now);
    this.status.classList.toggle("harm", served < 1);
    const refused = served + run.downAt(now) < 1;
    this.status.textContent =
      refused ? `Refuses ${served === 0 ? "all" : "some"} requests` :
      run.first_sentinel !== undefined ? (down > 0 ? "No primary serves" : "A primary serves") :
      down > 0 ? `${exactText(down)} of ${exactText(run.shards)} shards down` :
      "Every shard is served";
    this["in-force"].textContent = this.faults.length === 0 ? "" :
      `Outlined: ${this.faults.map(fault => fault.label).join("; ")}`;
  }

  draw() {
    this.update();
    this.map.innerHTML = svg(this.width, this.height, this.drawBands() + this.drawFaults() +
      this.drawSlots() + this.drawSuccessions() + this.drawNodes() + this.drawRings());
  }

  drawBands() {
    const caption = ({top, height}, name, state, harm) =>
      text(0, top + height / 2 - 2, fitText(name, MAP_LEFT - 4, true), "strong") +
      text(0, top + height / 2 + 12, state, harm ? "harm" : "");
    const down = this.run.downAt(this.view.now);
    const refused = this.run.servedAt(this.view.now) < 1;
    let out = caption(this.layout.strip, this.run.labels.strip,
      down > 0 ? `${shareText(down)} down` : refused ? "refused" : "all served", refused);
    for (const band of this.layout.bands) {
      const away = band.nodes.map(node => this.states[node].presence).filter(is => is !== "up");
      const all = away.length === band.nodes.length;
      const word = away.every(is => is === away[0]) ? away[0] : "away";
      const state = away.length === 0 ? `${exactText(band.nodes.length)} up` :
        `${all ? "all" : exactText(away.length)} ${word}`;
      out += rect(MAP_LEFT, band.top, this.width - MAP_LEFT, band.height,
        all ? "band away" : "band", 6) + caption(band, band.name, state, away.length > 0);
    }
    return out;
  }

  drawFaults() {
    return this.faults.map(fault => {
      const {fill, edges} = outlineOfSides(this.layout, fault.sides);
      return path(fill, "side") + path(edges, fault.links ? "side-edge" : "side-edge of-node",
        this.layout.columns ? 2 : 1);
    }).join("");
  }

  drawSlots() {
    const {columns, slots, strip: {width, cellHeight}} = this.layout;
    const paths = {served: "", refused: "", down: "", lost: ""};
    let labels = columns ? text(0, 12, "Shard") : "";
    slots.forEach(({x, y}, shard) => {
      const state = this.shards[shard];
      paths[state] += box(x - width / 2, y - cellHeight / 2, width, cellHeight);
      if (!columns) return;
      const out = state === "down" || state === "lost";
      labels += text(x, 12, shard, out ? "strong mid" : "mid");
      if (out && width >= 32) labels += text(x, y + 4, state, "mid inverse");
    });
    return Object.entries(paths).map(([state, cells]) => path(cells, `shard ${state}`)).join("") +
      labels;
  }

  // Draws an arrow from each old primary to the replica that has replaced it.
  drawSuccessions() {
    const {columns, cells, size, cellWidth} = this.layout;
    if (!columns || cellWidth < 30) return "";
    const last = new Map(this.run.outages
      .filter(({successor, until}) => successor !== undefined && until <= this.view.now)
      .map(outage => [outage.shard, outage]));
    const arrows = [...last.values()]
      .filter(({successor}) => this.states[successor].election === "promoted")
      .map(({victim, successor}) => {
        const [from, to] = [cells[victim], cells[successor]];
        const bulge = px(Math.min(cellWidth / 2 - size / 2, 26) * 1.2);
        const [x0, x1] = [px(from.x + size / 2 + 1), px(to.x + size / 2 + 1)];
        return `M${x0} ${px(from.y)}C${x0 + bulge} ${px(from.y)} ${x1 + bulge} ${px(to.y)} ` +
          `${x1} ${px(to.y)}m5 -4l-5 4 5 4`;
      });
    return path(arrows.join(""), "succession");
  }

  drawNodes() {
    const {cells, size} = this.layout;
    const groups = new Map();
    this.states.forEach((state, node) => {
      const key = `${glyphKind(state)} ${state.primary}`;
      if (!groups.has(key)) groups.set(key, {state, points: []});
      groups.get(key).points.push(cells[node]);
    });
    return [...groups.values()].map(({state, points}) =>
      glyphs(glyphKind(state), state.primary, points, size)).join("") +
      this.labels.map((label, node) =>
        text(cells[node].x, cells[node].y + size / 2 + 14, label, "mid name")).join("");
  }

  // Marks the nodes of the shard that is pointed at, or else those that the sentence is about.
  drawRings() {
    const {cells, size} = this.layout;
    const nodes = this.pointed >= 0 ? this.run.members[this.pointed] :
      this.run.entryAt(this.view.now).nodes;
    return nodes.map(node => rect(cells[node].x - size / 2 - 3, cells[node].y - size / 2 - 3,
      size + 6, size + 6, "ring", size * 0.3)).join("");
  }

  shardNear(x, y) {
    const {slots, cells, cellWidth, cellHeight} = this.layout;
    const covers = cell =>
      Math.abs(cell.x - x) <= cellWidth / 2 && Math.abs(cell.y - y) <= cellHeight / 2;
    const node = cells.findIndex(covers);
    return node >= 0 ? this.run.shard[node] : slots.findIndex(covers);
  }

  describe(shard) {
    const {run} = this;
    const lines = run.members[shard].map(node => {
      const {primary, presence, flag, election, sentinel} = this.states[node];
      const role = sentinel ? "Sentinel" : primary ? "primary" : "replica";
      const zone = run.zones[run.zone[node]];
      const words = [role, presence, flag, election].filter(Boolean);
      return `${run.nameOf(node)}${zone ? `, zone ${zone}` : ""}: ${words.join(", ")}`;
    });
    return [`Shard ${shard}: ${this.shards[shard]}`, ...lines].join("\n");
  }

  point(event) {
    const {left, top} = this.map.getBoundingClientRect();
    const shard = event.type === "pointerleave" ? -1 :
      this.shardNear(event.clientX - left, event.clientY - top);
    if (shard !== this.pointed) {
      this.pointed = shard;
      this.draw();
    }
    this.tip.hidden = shard < 0;
    if (shard < 0) return;
    this.tip.textContent = this.describe(shard);
    const room = window.innerWidth - this.tip.offsetWidth - 20;
    this.tip.style.left = `${Math.max(4, Math.min(event.clientX + 14, room))}px`;
    this.tip.style.top = `${event.clientY + 18}px`;
  }
}
