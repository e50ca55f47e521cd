#!/usr/bin/env python3
"""page_links.py - each link of the manual leads to a file and a heading, and the contents lists each page.
Each page and heading that the source, a script or a message names exists too.

Addresses on the web are not fetched, because tests do not use the network.
"""
import re
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote

from pages import FENCED, INLINE, ROOT, all_pages, without_blocks

CONTENTS = ROOT / "docs" / "README.md"
CODE = ("Makefile", "meson.build", ".ci/*", "scripts/*", "packaging/**/*", "include/**/*", "src/**/*", "sim/**/*", "bench/**/*",
        "proof/*.sh", "fuzz/*.c", "examples/**/*", "tests/**/*")
# Examples and tests make up a user's files, such as docs/plan.md. So only the manual's own folders count.
MANUAL_FOLDERS = ("docs/guides/", "docs/concepts/", "docs/reference/", "docs/internals/")


def anchors(page: Path) -> set[str]:
    """The anchors that GitHub gives to the headings. A repeated heading gets a number."""
    found = set()
    seen: Counter[str] = Counter()
    for heading in re.findall(r"^#+ +(.*)", FENCED.sub("", page.read_text(encoding="utf-8")), re.M):
        words = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", heading)
        anchor = re.sub(r"[^\w -]", "", words.strip().lower()).replace(" ", "-")
        found.add(f"{anchor}-{seen[anchor]}" if seen[anchor] else anchor)
        seen[anchor] += 1
    return found


def links(page: Path) -> Iterator[tuple[str, Path, str]]:
    """Each link within the repository: as it is written, its file, and its anchor."""
    prose = INLINE.sub("code", without_blocks(page.read_text(encoding="utf-8")))
    for link in re.findall(r"\]\(([^) ]+)[^)]*\)", prose) + re.findall(r"^\[[^]]+\]: +(\S+)", prose, re.M):
        if re.match(r"[a-z]+:", link):
            continue
        name, _, anchor = unquote(link).partition("#")
        yield link, (page.parent / name).resolve() if name else page, anchor


def broken_links(page: Path) -> Iterator[str]:
    for link, file, anchor in links(page):
        if not file.exists():
            yield f"{link}: no such file"
        elif anchor and file.suffix == ".md" and anchor not in anchors(file):
            yield f"{link}: no such heading"


def missing_pages(code: str, root: Path) -> Iterator[str]:
    for name, anchor in re.findall(r"(?<![\w/])(docs/[\w/-]+\.md)(?:#([\w-]+))?", code):
        if not name.startswith(MANUAL_FOLDERS):
            continue
        if not (root / name).exists():
            yield f"{name}: no such file"
        elif anchor and anchor not in anchors(root / name):
            yield f"{name}#{anchor}: no such heading"


def faults_of_code() -> Iterator[str]:
    for file in sorted(file for pattern in CODE for file in ROOT.glob(pattern)):
        if not file.is_file() or {"node_modules", "__pycache__"} & set(file.parts):
            continue

        for fault in missing_pages(file.read_text(encoding="utf-8", errors="replace"), ROOT):
            yield f"{file.relative_to(ROOT)}: {fault}"


def check_the_check() -> None:
    with tempfile.TemporaryDirectory() as directory:
        page = Path(directory) / "a.md"
        page.write_text("# The `top`, again\n\n[1](#the-top-again) [2](b.md) [`3`](a.md#top) `[4](c.md)`\n")
        assert list(broken_links(page)) == ["b.md: no such file", "a.md#top: no such heading"]

        guides = page.parent / MANUAL_FOLDERS[0]
        guides.mkdir(parents=True)
        page.rename(guides / "a.md")
        code = " ".join(MANUAL_FOLDERS[0] + name for name in ("a.md#the-top-again,", "b.md", "a.md#top."))
        assert [fault.split(": ")[1] for fault in missing_pages(code, page.parent)] == ["no such file", "no such heading"]


def main() -> None:
    check_the_check()
    faults = [f"{page.relative_to(ROOT)}: {fault}" for page in all_pages() for fault in broken_links(page)]

    faults += faults_of_code()

    listed = {file for _, file, _ in links(CONTENTS)} | {CONTENTS}
    for page in sorted(set(CONTENTS.parent.rglob("*.md")) - listed):
        faults.append(f"docs/README.md does not list {page.relative_to(ROOT)}")

    sys.exit("\n".join(faults) or 0)


if __name__ == "__main__":
    main()
