#!/usr/bin/env python3
"""Saves the first screen of a run's page as a picture, just after its first failover.

usage: screenshot.py PAGE.html PICTURE.png
"""

import pathlib
import sys

import chromium

WIDTH, HEIGHT = 1280, 812

PREPARE = """
document.documentElement.style.overflow = 'hidden';
window.dispatchEvent(new Event('resize'));
for (let event = 0; event < 100 && document.querySelector('.next'); ++event) {
  if (document.querySelector('.succession') && !document.querySelector('.status').innerText.includes('Refuses')) break;
  document.querySelector('.next').click();
}
"""


def main(page_path: str, picture_path: str) -> None:
    with chromium.Page(WIDTH, HEIGHT) as page:
        page.resize(WIDTH, HEIGHT, scale=1.5)
        page.emulate("screen", prefers_color_scheme="light")
        page.open(pathlib.Path(page_path).resolve().as_uri())
        page.evaluate(PREPARE)
        pathlib.Path(picture_path).write_bytes(page.screenshot())


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
