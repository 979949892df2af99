// A Player owns the replay of one run: its charts, and the controls that move the cursor.

const PLAYER_MARKUP = `<div class="two">
  <div><div class="time" role="slider" tabindex="0" aria-label="Time since the first fault"></div>
  </div>
  <div><div class="head"><h2><span class="subject"></span> at <span class="clock"></span></h2>
    <span class="note status"></span></div>
    <div class="map" role="img"></div><p class="note in-force"></p><ul class="legend"></ul></div>
  </div>
  <div class="controls">
    <button class="play" title="Space">Play</button>
    <button class="previous" aria-label="Previous event"
      title="Previous event (\u2190)">\u2039</button>
    <button class="next" aria-label="Next event" title="Next event (\u2192)">\u203a</button>
    <p class="sentence" aria-live="polite"></p>
    <span class="zoom">
      <button class="zoom-out" aria-label="Zoom out" title="Zoom out (-)">\u2212</button>
      <button class="zoom-in" aria-label="Zoom in" title="Zoom in (+)">+</button>
      <button class="whole" title="Whole run, and back (0)">Whole run</button></span>
  </div><div class="tip" hidden></div>`;
// Playing crosses the view in this time, and rests on each event for long enough to read it.
const PLAY_MS = 9000;
const REST_MS = 1400;

class Player {
  constructor(root) {
    const run = this.run = new Run(JSON.parse(root.querySelector("script").textContent));
    const view = this.view = new View(run);
    this.root = root;
    this.frame = 0;
    root.innerHTML = PLAYER_MARKUP;
    this.part("subject").textContent = run.labels.map;
    root.classList.add("live");
    root.classList.toggle("without-clients", !run.requests);
    this.slider = this.part("time");
    this.time = new TimeChart(this.slider, run, view);
    this.map = new ClusterMap(root, run, view);
    this.shards = new ShardChart(root.parentElement.querySelector(".below"), run, view);
    root.insertAdjacentHTML("afterend", "<p class=\"note keys\">Drag the chart, or use the keys: " +
      "Space plays, \u2190 \u2192 step through events (with Shift by 1 s), + \u2212 zoom." +
      (run.resolution > 0 ? ` The map merges changes within ${lengthText(run.resolution)}.` : "") +
      "</p>");
    this.bindControls();
    this.draw();
  }

  part(name) {
    return this.root.querySelector(`.${name}`);
  }

  bindControls() {
    const actions = {
      "play": () => this.togglePlay(),
      "previous": () => this.step(-1),
      "next": () => this.step(1),
      "zoom-in": () => this.zoom(0.5),
      "zoom-out": () => this.zoom(2),
      "whole": () => this.toggleWhole(),
    };
    for (const [name, action] of Object.entries(actions)) {
      this.part(name).addEventListener("click", action);
    }
    const {slider} = this;
    const drag = event => {
      if (event.type === "pointerdown") slider.setPointerCapture(event.pointerId);
      if (!slider.hasPointerCapture(event.pointerId)) return;
      const {left, width} = slider.getBoundingClientRect();
      this.goTo(this.view.timeAt(event.clientX - left, width));
    };
    slider.addEventListener("pointerdown", drag);
    slider.addEventListener("pointermove", drag);
  }

  // Returns whether the key is one of the replay's.
  onKey({key, shiftKey, target}) {
    const move = by => shiftKey ? this.goTo(this.view.now + by * 1000) : this.step(by);
    const actions = {
      "ArrowLeft": () => move(-1),
      "ArrowRight": () => move(1),
      "+": () => this.zoom(0.5),
      "=": () => this.zoom(0.5),
      "-": () => this.zoom(2),
      "0": () => this.toggleWhole(),
    };
    if (!target.closest("button")) actions[" "] = () => this.togglePlay();
    if (target === this.slider) {
      actions.Home = () => this.goTo(this.run.from);
      actions.End = () => this.goTo(this.run.until);
    }
    if (!Object.keys(actions).includes(key)) return false;
    actions[key]();
    return true;
  }

  draw() {
    this.drawCharts();
    this.map.layOut();
    this.drawCursor();
  }

  drawCharts() {
    this.time.draw();
    this.shards.draw();
    this.part("whole").setAttribute("aria-pressed", this.view.isWhole);
  }

  drawCursor() {
    const {run, view: {now}, slider} = this;
    const entry = run.entryAt(now);
    // A screen reader speaks every change of the sentence.
    if (entry !== this.entry) {
      this.entry = entry;
      this.part("sentence").innerHTML =
        `<b>${clockText(entry.time)}</b> ${escapeText(entry.sentence)}`;
    }
    this.part("clock").textContent = clockText(now);
    slider.setAttribute("aria-valuemin", run.from / 1000);
    slider.setAttribute("aria-valuemax", run.until / 1000);
    slider.setAttribute("aria-valuenow", Math.floor(now) / 1000);
    slider.setAttribute("aria-valuetext",
      `${clockText(now)}, ${run.labels.served}: ${shareText(run.servedAt(now))}`);
    this.time.drawCursor();
    this.shards.drawCursor();
    this.map.draw();
  }

  seek(time) {
    const from = this.view.from;
    this.view.seek(time);
    if (this.view.from !== from) this.drawCharts();
    this.drawCursor();
  }

  goTo(time) {
    this.stop();
    this.seek(time);
  }

  nextEvent() {
    const next = this.run.story.find(({time}) => time > this.view.now);
    return next ? next.time : this.run.until;
  }

  step(direction) {
    this.goTo(direction > 0 ? this.nextEvent() : this.run.entryAt(this.view.now - 1e-3).time);
  }

  zoom(factor) {
    this.view.zoom(factor);
    this.drawCharts();
    this.drawCursor();
  }

  toggleWhole() {
    const {view, run} = this;
    view.show(...view.isWhole ? run.view : [run.from, run.until]);
    view.seek(clamp(view.now, view.from, view.to));
    this.drawCharts();
    this.drawCursor();
  }

  stop() {
    cancelAnimationFrame(this.frame);
    this.frame = 0;
    this.part("play").textContent = "Play";
  }

  togglePlay() {
    const {view, run} = this;
    if (this.frame) {
      this.stop();
      return;
    }
    if (view.now >= view.to || view.now === run.poster) this.seek(view.from);
    this.part("play").textContent = "Pause";
    let last = performance.now();
    let rest = 0;
    const advance = wall => {
      const passed = Math.max(wall - last, 0);
      last = wall;
      rest -= passed;
      if (rest <= 0) {
        const next = this.nextEvent();
        this.seek(Math.min(next, view.to, view.now + passed * view.length / PLAY_MS));
        if (view.now === next) rest = REST_MS;
      }
      if (view.now >= view.to) this.stop();
      else this.frame = requestAnimationFrame(advance);
    };
    this.frame = requestAnimationFrame(advance);
  }
}
