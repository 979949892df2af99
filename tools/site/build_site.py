#!/usr/bin/python3
"""Builds the manual, and every page that its links lead to, as a site that needs neither a network nor a web server.

MkDocs makes the navigation, the tables of contents and the search index. The pages themselves are rendered with markdown-it, because
MkDocs' own Markdown differs from GitHub's in lists, tables and code blocks. The navigation follows the sections of the manual's README.md.
"""

import argparse
import html
import json
import pathlib
import posixpath
import re
import shutil
import subprocess
import sys
import tempfile
import urllib.parse
from dataclasses import dataclass, field

from markdown_it import MarkdownIt
from markdown_it.token import Token

import diagrams

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "lint"))

from pages import anchor_of  # noqa: E402

MANUAL = "tools/manual/"
START = MANUAL + "README.md"
MARKDOWN = MarkdownIt("commonmark").enable("table")


@dataclass
class Page:
    title: str = ""
    html: str = ""
    outline: list[str] = field(default_factory=list)  # the headings, in MkDocs' Markdown
    links: list[tuple[str, str]] = field(default_factory=list)  # the section, and the path of a page that it links to
    images: list[str] = field(default_factory=list)


def staged_path(path: str) -> str:
    """Maps a path in the repository to one in MkDocs' source directory."""
    path = path.removeprefix(MANUAL) if path.startswith(MANUAL) else "project/" + path
    return re.sub(r"\bREADME\.md$", "index.md", path)


def relative_url(target: str, page: str) -> str:
    return re.sub(r"\.md$", ".html", posixpath.relpath(staged_path(target), posixpath.dirname(staged_path(page)) or "."))


def text_of(tokens: list[Token]) -> str:
    return "".join(token.content for token in tokens if token.type in ("text", "code_inline"))


def make_html(token: Token, content: str) -> None:
    token.type, token.content = "html_block" if token.block else "html_inline", content


def rewrite_links(root: pathlib.Path, path: str, tokens: list[Token], section: str, page: Page) -> None:
    """Points links and images at the site's files. A link to any other file of the repository becomes text that names the file."""
    for index, token in enumerate(tokens):
        attribute = {"link_open": "href", "image": "src"}.get(token.type)
        if attribute is None:
            continue
        url = urllib.parse.urlsplit(str(token.attrGet(attribute)))
        if url.scheme or not url.path:
            continue
        target = posixpath.normpath(posixpath.join(posixpath.dirname(path), urllib.parse.unquote(url.path)))
        if not (root / target).exists():
            raise ValueError(f"there is no file {target}")
        if token.type == "image":
            page.images.append(target)
        elif target.endswith(".md"):
            page.links.append((section, target))
        else:
            end = next(end for end in range(index, len(tokens)) if tokens[end].type == "link_close")
            named = pathlib.PurePath(target).stem in text_of(tokens[index:end])
            make_html(token, f'<span title="{html.escape(target)}">')
            make_html(tokens[end], "</span>" if named else f"</span> (<code>{html.escape(target)}</code>)")
            continue
        token.attrSet(attribute, relative_url(target, path) + (f"#{url.fragment}" if url.fragment else ""))


def render(root: pathlib.Path, path: str) -> Page:
    page, section = Page(), ""
    anchors: set[str] = set()
    tokens = MARKDOWN.parse((root / path).read_text(encoding="utf-8"))
    for index, token in enumerate(tokens):
        if token.type == "heading_open":
            section = text_of(tokens[index + 1].children or [])
            page.title = page.title or section
            anchor = anchor_of(section, anchors)
            anchors.add(anchor)
            token.attrSet("id", anchor)
            escaped = re.sub(r"([\\`*_\[\]{}#])", r"\\\1", html.escape(section, quote=False))
            page.outline.append(f"{'#' * int(token.tag[1])} {escaped} {{#{anchor}}}")
        elif token.type == "fence" and token.info == "mermaid":
            make_html(token, f'<figure class="diagram">{diagrams.to_svg(token.content)}</figure>\n')
        elif token.type == "inline":
            rewrite_links(root, path, token.children or [], section, page)
    page.html = MARKDOWN.renderer.render(tokens, MARKDOWN.options, {})
    return page


def render_all(root: pathlib.Path) -> dict[str, Page]:
    pages: dict[str, Page] = {}
    pending = [START]
    while pending:
        path = pending.pop()
        if path not in pages:
            try:
                pages[path] = render(root, path)
            except ValueError as error:
                sys.exit(f"{path}: {error}")
            pending += [target for _, target in pages[path].links]
    return pages


def navigation(pages: dict[str, Page]) -> list[object]:
    """A page of the manual that README.md does not list joins the section of its directory, and all others form the last section."""
    section_of = {START: ""}
    for section, path in pages[START].links:
        if section != pages[START].title:
            section_of.setdefault(path, section)
    by_directory = {posixpath.dirname(path): section for path, section in section_of.items() if path.startswith(MANUAL) and section}
    for path in sorted(pages, key=lambda path: (not path.startswith(MANUAL), path.count("/"), path)):
        section_of.setdefault(path, by_directory.get(posixpath.dirname(path), "Development"))
    sections: dict[str, list[dict[str, str]]] = {}
    for path, section in section_of.items():
        if section:
            sections.setdefault(section, []).append({pages[path].title: staged_path(path)})
    return [{"Contents": staged_path(START)}, *({name: entries} for name, entries in sections.items())]


def stage(root: pathlib.Path, pages: dict[str, Page], directory: pathlib.Path) -> None:
    def file_for(path: str) -> pathlib.Path:
        file = directory / staged_path(path)
        file.parent.mkdir(parents=True, exist_ok=True)
        return file

    for path, page in pages.items():
        # JSON is valid YAML. hooks.py replaces the outline with this HTML once MkDocs has read the headings.
        metadata = json.dumps({"html": page.html}, ensure_ascii=False)
        file_for(path).write_text(f"---\n{metadata}\n---\n\n" + "\n\n".join(page.outline) + "\n", encoding="utf-8")
        for image in page.images:
            shutil.copyfile(root / image, file_for(image))


def write_depfile(root: pathlib.Path, pages: dict[str, Page], site: pathlib.Path, depfile: pathlib.Path) -> None:
    def escaped(path: pathlib.Path) -> str:
        return str(path.resolve()).replace(" ", "\\ ")

    inputs = [root / path for name, page in pages.items() for path in (name, *page.images)]
    inputs += [*HERE.glob("*.py"), *HERE.glob("theme/*")]
    depfile.parent.mkdir(parents=True, exist_ok=True)
    depfile.write_text(f"{escaped(site / 'index.html')}: {' '.join(map(escaped, inputs))}\n", encoding="utf-8")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("site", type=pathlib.Path, help="the output directory; its contents are replaced")
    parser.add_argument("--root", type=pathlib.Path, default=HERE.parents[1], help="the repository")
    parser.add_argument("--depfile", type=pathlib.Path, help="writes the files that were read, as a rule for make")
    arguments = parser.parse_args()
    for program, package in (("mkdocs", "mkdocs"), ("dot", "graphviz")):
        if not shutil.which(program):
            sys.exit(f"{program} is missing: install the package {package}")
    pages = render_all(arguments.root)
    if arguments.depfile:
        write_depfile(arguments.root, pages, arguments.site, arguments.depfile)
    with tempfile.TemporaryDirectory() as name:
        work = pathlib.Path(name)
        stage(arguments.root, pages, work / "docs")
        config = {"site_name": "Gossamer", "site_dir": str(arguments.site.resolve()), "use_directory_urls": False,
                  "theme": {"name": None, "custom_dir": str(HERE / "theme"), "search_index_only": True},
                  "hooks": [str(HERE / "hooks.py")], "markdown_extensions": ["attr_list"], "nav": navigation(pages)}
        (work / "mkdocs.yml").write_text(json.dumps(config, ensure_ascii=False), encoding="utf-8")
        return subprocess.run(["mkdocs", "build", "--strict"], cwd=work, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
