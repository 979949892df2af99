// Draws nodes. The shape is the role; the colour and the sign are the state.

// Kinds of glyphs, in the order of the legend, with their names in it.
const GLYPH_NAMES = {
  primary: "primary",
  replica: "replica",
  sentinel: "Sentinel",
  candidate: "candidate",
  promoted: "promoted",
  unnoticed: "unnoticed",
  suspected: "suspected",
  failed: "failed",
  flagged: "up, flagged",
};
const MIN_SIGN_SIZE = 10;

function glyphKind({primary, presence, flag, election, sentinel}) {
  if (presence !== "up") return flag || "unnoticed";
  if (flag) return "flagged";
  return election || (sentinel ? "sentinel" : primary ? "primary" : "replica");
}

// Returns the outline of a glyph as path commands that begin at its centre.
function glyphBody(kind, primary, size) {
  const half = px(size / 2);
  if (kind === "candidate" || kind === "sentinel") {
    const d = px(half * 1.15);
    return `m0 ${-d}l${d} ${d} ${-d} ${d} ${-d} ${-d}z`;
  }
  if (!primary) {
    const r = px(half * (size >= MIN_SIGN_SIZE ? 0.86 : kind === "replica" ? 0.6 : 0.8));
    return `m${-r} 0a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0z`;
  }
  const c = size < MIN_SIGN_SIZE ? 0 : px(size * 0.18);
  const e = px(2 * (half - c));
  return `m${px(c - half)} ${-half}h${e}q${c} 0 ${c} ${c}v${e}q0 ${c} ${-c} ${c}h${-e}` +
    `q${-c} 0 ${-c} ${-c}v${-e}q0 ${-c} ${c} ${-c}z`;
}

function glyphSign(kind, size) {
  const g = size * 0.17;
  const pairs = (...factors) => factors.map(factor => px(factor * g)).join(" ");
  return {
    candidate: `m${pairs(-1, 0.5)}l${pairs(1, -1, 1, 1)}`,
    promoted: `m${pairs(-1, -0.25)}l${pairs(1, -1, 1, 1)}m${pairs(-1, -1)}v${pairs(2.5)}`,
    unnoticed: `m${pairs(-1, 0)}h${pairs(2)}`,
    suspected: `m${pairs(-0.8, -0.7)}c${pairs(0, -1.1, 1.6, -1.1, 1.6, 0)}` +
      `c${pairs(0, 0.6, -0.8, 0.5, -0.8, 1.2)}m${pairs(0, 0.9)}v0.1`,
    failed: `m${pairs(-1, -1)}l${pairs(2, 2)}m${pairs(0, -2)}l${pairs(-2, 2)}`,
    flagged: `m${pairs(0, -1.3)}v${pairs(1.6)}m${pairs(0, 1)}v0.1`,
  }[kind];
}

// Draws equal glyphs at all points as one path, so that 2000 nodes are a dozen elements.
function glyphs(kind, primary, points, size) {
  const repeat = commands => points.map(({x, y}) => `M${px(x)} ${px(y)}${commands}`).join("");
  const pen = Math.max(1.4, size / 12);
  const sign = size >= MIN_SIGN_SIZE && glyphSign(kind, size);
  return path(repeat(glyphBody(kind, primary, size)), `node ${kind}`, sign ? pen * 0.8 : 1) +
    (sign ? path(repeat(sign), `sign ${kind}`, pen) : "");
}
