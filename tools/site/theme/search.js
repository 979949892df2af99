// Searches the index that MkDocs has written. MkDocs' own search needs a web server: it starts a
// Worker and fetches the index, and Chromium allows neither to a page that was opened from a file.
// It also splits names such as sync-restart-alone into words.
"use strict";

const MAX_RESULTS = 30;
const siteRoot = new URL(".", document.currentScript.src);
const input = document.getElementById("site-search");
const results = document.getElementById("site-results");
let loading = null;

// The index has an entry for each page, and one for each of its sections.
function sectionsOf(entries) {
  const titles = new Map(entries.map((entry) => [entry.location, entry.title]));
  const decode = (text) => new DOMParser().parseFromString(text, "text/html").body.textContent;
  return entries.filter((entry) => entry.location.includes("#")).map((entry) => {
    const page = titles.get(entry.location.split("#")[0]);
    const heading = decode(entry.title);
    const title = heading === page ? page : `${page} › ${heading}`;
    return {location: entry.location, heading, title, text: entry.text};
  });
}

function loadSections() {
  return new Promise((resolve, reject) => {
    const script = document.createElement("script");
    script.src = new URL("search/search_index.js", siteRoot);
    script.onload = () => resolve(sectionsOf(window.searchIndex.docs));
    script.onerror = reject;
    document.head.append(script);
  });
}

// Returns 0 unless the section has every word. Headings and the whole phrase count most, and the
// manual ranks above the pages for developers.
function score(section, words) {
  const [heading, title, text] =
      [section.heading, section.title, section.text].map((part) => part.toLowerCase());
  if (!words.every((word) => title.includes(word) || text.includes(word))) return 0;
  let sum = 0;
  for (const term of new Set([...words, words.join(" ")])) {
    const count = text.split(term).length - 1;
    sum += 5 * heading.includes(term) + 2 * title.includes(term) + Math.log2(1 + count);
  }
  return section.location.startsWith("project/") ? sum / 2 : sum;
}

function element(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

function excerpt(text, words) {
  const lower = text.toLowerCase();
  const term = [words.join(" "), ...words].find((one) => lower.includes(one)) || "";
  const begin = lower.indexOf(term);
  const end = begin + term.length;
  return element("p", begin > 80 ? "…" : "", text.slice(Math.max(0, begin - 80), begin),
      element("mark", text.slice(begin, end)), text.slice(end, end + 140),
      text.length > end + 140 ? "…" : "");
}

async function search() {
  loading = loading || loadSections();
  const sections = await loading;
  const words = input.value.toLowerCase().split(/\s+/).filter(Boolean);
  results.hidden = words.length === 0;
  if (results.hidden) return;
  const found = sections.map((section) => ({section, score: score(section, words)}))
      .filter((match) => match.score > 0).sort((a, b) => b.score - a.score);
  const shown = found.length > MAX_RESULTS ? `The first ${MAX_RESULTS} of ` : "";
  const count = `${shown}${found.length} ${found.length === 1 ? "result" : "results"}`;
  results.replaceChildren(element("h1", count));
  for (const {section} of found.slice(0, MAX_RESULTS)) {
    const link = element("a", section.title);
    link.href = new URL(section.location, siteRoot);
    results.append(link, excerpt(section.text, words));
  }
  window.scrollTo(0, 0);
}

input.addEventListener("input", search);
// A link may lead to the current page, which the results hide.
document.addEventListener("click", (event) => {
  if (event.target.closest("a") && !event.ctrlKey && !event.metaKey) results.hidden = true;
});
