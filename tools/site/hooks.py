"""The MkDocs hooks of build_site.py."""

import pathlib
from typing import Any


def on_page_content(_: str, page: Any, **__: Any) -> str:
    return str(page.meta["html"])


def on_post_build(config: Any) -> None:
    site = pathlib.Path(config["site_dir"])
    # A page that was opened from a file may load scripts, but may not fetch JSON.
    index = site / "search/search_index.json"
    index.with_suffix(".js").write_text(f"window.searchIndex = {index.read_text(encoding='utf-8')};\n", encoding="utf-8")
    index.unlink()
    # The site has no address that a sitemap could name.
    for sitemap in site.glob("sitemap.xml*"):
        sitemap.unlink()
