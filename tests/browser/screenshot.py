#!/usr/bin/env python3
"""Saves the first screen of a run's page as a picture, at the given second after the fault, or else just after its first failover.

usage: screenshot.py PAGE.html PICTURE.png [SECOND]
"""

import pathlib
import sys

import chromium

WIDTH, HEIGHT = 1280, 812

PREPARE = """
document.documentElement.style.overflow = 'hidden';
window.dispatchEvent(new Event('resize'));
"""
GO_TO_FAILOVER = """
for (let event = 0; event < 100 && document.querySelector('.next'); ++event) {
  if (document.querySelector('.succession') && !document.querySelector('.status').innerText.includes('Refuses')) break;
  document.querySelector('.next').click();
}
"""


def main(page_path: str, picture_path: str, second: str = "") -> None:
    with chromium.Page(WIDTH, HEIGHT) as page:
        page.resize(WIDTH, HEIGHT, scale=1.5)
        page.emulate("screen", prefers_color_scheme="light")
        page.open(pathlib.Path(page_path).resolve().as_uri() + (f"#t={second}" if second else ""))
        page.evaluate(PREPARE if second else PREPARE + GO_TO_FAILOVER)
        pathlib.Path(picture_path).write_bytes(page.screenshot())


if __name__ == "__main__":
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    main(*sys.argv[1:])
