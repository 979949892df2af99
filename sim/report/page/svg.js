// Builds SVG as text. Colours come from the classes of replay.css; only text() takes users' text.

const px = value => Math.round(value * 10) / 10;
const clamp = (value, least, most) => Math.min(Math.max(value, least), most);

function rect(x, y, width, height, css, radius = 0) {
  return `<rect class="${css}" x="${px(x)}" y="${px(y)}" width="${px(Math.max(width, 0))}" ` +
    `height="${px(Math.max(height, 0))}" rx="${px(radius)}"/>`;
}

// The same as a part of a path, so that thousands of cells are one element.
function box(x, y, width, height) {
  return `M${px(x)} ${px(y)}h${px(width)}v${px(height)}h${px(-width)}z`;
}

function path(commands, css, strokeWidth) {
  const style = strokeWidth ? ` style="stroke-width:${px(strokeWidth)}px"` : "";
  return commands ? `<path class="${css}" d="${commands}"${style}/>` : "";
}

function text(x, y, content, css = "") {
  return `<text class="${css}" x="${px(x)}" y="${px(y)}">${escapeText(content)}</text>`;
}

function svg(width, height, content) {
  return `<svg width="${px(width)}" height="${px(height)}" aria-hidden="true" ` +
    `viewBox="0 0 ${px(width)} ${px(height)}">${content}</svg>`;
}

// Returns the patterns that replay.css refers to. A page needs them once.
function hatchPatterns() {
  const pattern = name => `<pattern id="${name}" width="5" height="5" ` +
    "patternUnits=\"userSpaceOnUse\" patternTransform=\"rotate(45)\">" +
    `${rect(0, 0, 5, 5, "ground")}${rect(0, 0, 1.6, 5, "stripe")}</pattern>`;
  return svg(0, 0, ["hatch-hanging", "hatch-waiting", "hatch-refused"].map(pattern).join(""));
}

// Returns the least of 1, 2, 5, 10, 20, ... that is at least `value`.
function niceStep(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * [1, 2, 5, 10].find(factor => factor * power >= value);
}
