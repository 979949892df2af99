// A View is the part of a run that the charts show, and the cursor within it.

const PLOT_LEFT = 46;
const PLOT_RIGHT = 8;
const MIN_VIEW_MS = 20;

class View {
  constructor(run) {
    this.run = run;
    this.now = run.poster;
    this.show(...run.view);
    this.seek(run.poster);
  }

  get length() {
    return this.to - this.from;
  }

  get isWhole() {
    return this.from <= this.run.from && this.to >= this.run.until;
  }

  show(from, to) {
    const whole = Math.max(this.run.until - this.run.from, 1);
    const length = Math.min(Math.max(Math.round(to - from), MIN_VIEW_MS), whole);
    this.from = clamp(Math.round(from), this.run.from, this.run.from + whole - length);
    this.to = this.from + length;
  }

  // The cursor keeps its place on the screen.
  zoom(factor) {
    this.show(this.now - (this.now - this.from) * factor, this.now + (this.to - this.now) * factor);
  }

  // Moves the cursor, and the view if the cursor would leave it.
  seek(time) {
    this.now = clamp(time, this.run.from, this.run.until);
    if (this.now >= this.from && this.now <= this.to) return;
    const from = this.now - this.length * (this.now < this.from ? 0.8 : 0.2);
    this.show(from, from + this.length);
  }

  overlaps(period) {
    return period.from <= this.to && period.until >= this.from;
  }

  // Returns a function from times to pixels. Times outside the view are at its edges.
  scale(width) {
    const pixels = width - PLOT_LEFT - PLOT_RIGHT;
    return time => px(PLOT_LEFT + pixels * clamp((time - this.from) / this.length, 0, 1));
  }

  timeAt(x, width) {
    const share = clamp((x - PLOT_LEFT) / (width - PLOT_LEFT - PLOT_RIGHT), 0, 1);
    return Math.round(this.from + share * this.length);
  }

  axis(width, y) {
    const [unit, name] = this.length > 18e6 ? [36e5, "h"] :
      this.length > 6e5 ? [6e4, "min"] : [1000, "s"];
    const step = niceStep(this.length / unit / (width / 80)) * unit;
    const x = this.scale(width);
    let out = "";
    for (let i = Math.ceil(this.from / step); i * step <= this.to; ++i) {
      const label = `${i < 0 ? "\u2212" : "+"}${exactText(Math.abs(i * step / unit))} ${name}`;
      const at = x(i * step);
      out += text(at, y, i === 0 ? "0" : label, at + textWidth(label) / 2 > width ? "end" : "mid");
    }
    return out;
  }
}
