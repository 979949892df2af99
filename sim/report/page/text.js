// Formats the values that change with the cursor. Sentences come with the data.
"use strict";

const escapeText = text => String(text).replace(/[&<>"]/g, c => `&#${c.charCodeAt(0)};`);
const exactText = value => value.toLocaleString("en-US", {maximumFractionDigits: 3});
const roundedText = value => exactText(Number(value.toPrecision(2)));

function lengthText(ms) {
  if (ms < 1) return "<1 ms";
  if (ms < 995) return `${roundedText(ms)} ms`;
  if (ms < 6e5) return `${roundedText(ms / 1000)} s`;
  return ms < 72e5 ? `${roundedText(ms / 6e4)} min` : `${roundedText(ms / 36e5)} h`;
}

// Rounding never hides a harm.
function shareText(share) {
  if (share > 0 && share < 0.001) return "<0.1 %";
  return share > 0.99 && share < 1 ? ">99 %" : `${roundedText(share * 100)} %`;
}

function clockText(ms) {
  return `${ms < 0 ? "\u2212" : "+"}${(Math.round(Math.abs(ms) / 100) / 10).toFixed(1)} s`;
}

const ruler = document.createElement("canvas").getContext("2d");

// Returns the width of a label in an SVG, in pixels.
function textWidth(text, bold = false) {
  ruler.font = `${bold ? "600 12px" : "11px"} ${getComputedStyle(document.body).fontFamily}`;
  return ruler.measureText(text).width;
}

// Returns as much of `text` as fits, or nothing if that is too little to read.
function fitText(text, width, bold = false) {
  if (textWidth(text, bold) <= width) return text;
  for (let length = Math.min(text.length, Math.floor(width / 4)); length >= 4; --length) {
    const clipped = `${text.slice(0, length).trimEnd()}\u2026`;
    if (textWidth(clipped, bold) <= width) return clipped;
  }
  return "";
}

const axisText = value => value < 1e4 ? roundedText(value) : `${roundedText(value / 1000)}k`;
