#!/usr/bin/env bash
# Runs flake8 over every Python file of ours, and mypy over the tools, whose functions all name their types.
#
#   tools/lint/python.sh [--self-test]
set -euo pipefail

root=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
for tool in flake8 mypy; do
  if ! command -v "$tool" >/dev/null; then
    echo "python: $tool is not installed: skipped (apt-get install -y flake8 mypy)"
    exit 77
  fi
done

# E203 refuses the space that a slice of longer expressions has before its colon.
style() { flake8 --isolated --max-line-length 140 --extend-ignore E203 "$@"; }

# Imports of one another are found from the file's own directory, as when it runs.
types() { mypy --config-file= --cache-dir=/dev/null --strict --no-error-summary "$@"; }

self_test() {
  local directory status=0
  directory=$(mktemp -d)
  printf 'import os\n' >"$directory/unused.py"
  printf 'def double(number):\n    return 2 * number\n' >"$directory/untyped.py"
  printf 'def double(number: int) -> str:\n    return 2 * number\n' >"$directory/wrong.py"
  printf 'def double(number: int) -> int:\n    return 2 * number\n' >"$directory/good.py"
  if style "$directory/unused.py" >/dev/null; then
    echo "python: self test failed: an unused import passed"
    status=1
  fi
  for name in untyped wrong; do
    if types "$directory/$name.py" >/dev/null; then
      echo "python: self test failed: $name.py passed"
      status=1
    fi
  done
  if ! style "$directory/good.py" || ! types "$directory/good.py"; then
    echo "python: self test failed: a good file was refused"
    status=1
  fi
  rm -rf "$directory"
  echo "python: self test, 4 cases"
  return $status
}

if [[ ${1:-} == --self-test ]]; then
  self_test
  exit
fi

cd "$root"
status=0
mapfile -t files < <(find tools tests -name '*.py' -not -path 'tests/released/*/stored/*' | sort)
mapfile -t tools < <(find tools -name '*.py' | sort)
style "${files[@]}" || status=1
types "${tools[@]}" || status=1
echo "python: ${#files[@]} files, the types of ${#tools[@]}"
exit $status
