// Checks style sheets that are used together: syntax, properties, values, variables, line length.
//
//   node styles.js FILE...
"use strict";
const csstree = require("css-tree");
const fs = require("fs");

const sheets = process.argv.slice(2).map(file => ({file, text: fs.readFileSync(file, "utf8")}));
const defined = new Set(sheets.flatMap(({text}) => text.match(/--[\w-]+(?=:)/g) || []));

for (const {file, text} of sheets) {
  const report = (line, message) => {
    console.log(`${file}:${line}: ${message}`);
    process.exitCode = 1;
  };
  text.split("\n").forEach((line, i) => {
    if (line.length > 100) report(i + 1, "longer than 100 columns");
    for (const [, name] of line.matchAll(/var\((--[\w-]+)/g)) {
      if (!defined.has(name)) report(i + 1, `${name} is not defined`);
    }
  });
  const onParseError = error => report(error.line, error.message);
  csstree.walk(csstree.parse(text, {positions: true, onParseError}), {
    visit: "Declaration",
    enter({property, value, loc}) {
      if (property.startsWith("--")) return;
      // CSSTree cannot match a value with a variable in it.
      const error = csstree.generate(value).includes("var(") ?
        csstree.lexer.checkPropertyName(property) :
        csstree.lexer.matchProperty(property, value).error;
      if (error) report(loc.start.line, `${property}: ${error.rawMessage || error.message}`);
    },
  });
}
