#!/usr/bin/env bash
# Checks the scripts of the HTML pages with ESLint, and their style sheets with CSSTree.
#
#   tools/lint/page.sh [--self-test]
set -euo pipefail

root=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# Debian's modules are there; a Node from elsewhere does not know that.
export NODE_PATH=/usr/share/nodejs
if ! command -v eslint >/dev/null || [[ ! -d $NODE_PATH/css-tree ]]; then
  echo "page: eslint or node-css-tree is not installed: skipped (apt-get install -y eslint node-css-tree)"
  exit 77
fi

# The scripts share one scope in the page, so names are checked on their concatenation.
scripts() {
  local lint=(eslint --no-eslintrc --config "$root/tools/lint/eslint.json" --format unix)
  "${lint[@]}" --rule '{"no-undef": "off", "no-unused-vars": "off"}' "$@" &&
    cat "$@" | "${lint[@]}" --stdin --stdin-filename all-scripts.js --rule '{"max-lines": "off"}'
}

styles() { node "$root/tools/lint/styles.js" "$@"; }

self_test() {
  local directory status=0 file
  directory=$(mktemp -d)
  cd "$directory"  # ESLint refuses files outside the working directory
  printf 'const one = 1;\nwindow.alert(one);\n' >"$directory/good.js"
  printf 'window.alert(missing);\n' >"$directory/undefined.js"
  printf ':root { --ink: #000; }\np { color: var(--ink); }\n' >"$directory/good.css"
  printf 'p { colour: red; }\n' >"$directory/property.css"
  printf 'p { color: 3px; }\n' >"$directory/value.css"
  printf 'p { color: var(--missing); }\n' >"$directory/variable.css"
  if ! scripts "$directory/good.js" || ! styles "$directory/good.css"; then
    echo "page: self test failed: a good file was refused"
    status=1
  fi
  for file in undefined.js property.css value.css variable.css; do
    local check=styles
    if [[ $file == *.js ]]; then check=scripts; fi
    if "$check" "$directory/$file" >/dev/null; then
      echo "page: self test failed: $file passed"
      status=1
    fi
  done
  rm -rf "$directory"
  echo "page: self test, 6 cases"
  return $status
}

if [[ ${1:-} == --self-test ]]; then
  self_test
  exit
fi

cd "$root/sim/report/page"
status=0
scripts ./*.js || status=1
styles ./*.css || status=1
cd "$root/tools/site/theme"
scripts ./*.js || status=1
styles ./*.css || status=1
exit $status
