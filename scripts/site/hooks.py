"""MkDocs hooks: a site that has the repository's layout and GitHub's anchors, and works from file:// URLs."""
import html
import importlib
import logging
import os
import re
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

# mypy also runs where MkDocs is not installed, so it must not see an import statement.
File = importlib.import_module("mkdocs.structure.files").File

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
CONTENTS = "docs/README.md"
UNCHANGED_SUFFIXES = (".png", ".svg", "")  # MkDocs 1.4 does not rewrite a link without a suffix

log = logging.getLogger("mkdocs.strata")  # a warning here fails a strict build


def linked_files(page: str, text: str) -> list[str]:
    """The existing files that the text links to, relative to the root. MkDocs reports the missing ones."""
    folder = os.path.dirname(page)
    paths = [os.path.normpath(os.path.join(folder, link)) for link in re.findall(r"\]\(([^)#: ]+)[)#]", text)]
    return [path for path in paths if (ROOT / path).is_file()]


def github_anchor(heading: str, separator: str) -> str:
    return re.sub(r"[^\w -]", "", heading.strip().lower()).replace(" ", separator)


def navigation() -> list[dict[str, Any]]:
    entries: list[dict[str, Any]] = [{"Overview": "README.md"}, {"Contents": CONTENTS}]
    for section in (ROOT / CONTENTS).read_text(encoding="utf-8").split("\n## ")[1:]:
        title = section.partition("\n")[0]
        entries.append({title: [path for path in linked_files(CONTENTS, section) if path.endswith(".md")]})
    return entries


def on_config(config: Any) -> None:
    config.nav = navigation()
    config.mdx_configs["toc"] = {"slugify": github_anchor}
    config.theme.static_templates.discard("404.html")  # only a server could show it


def on_files(files: Any, config: Any) -> None:
    """Pages also link to files outside docs/, so the site starts at the root and includes those."""
    paths = ["README.md"]
    for file in list(files):
        if Path(file.abs_src_path).is_relative_to(config.docs_dir):
            paths.append(f"docs/{file.src_uri}")
            files.remove(file)

    for path in paths:  # the list grows
        file = File(path, str(ROOT), config.site_dir, use_directory_urls=False)
        if path.endswith(".md"):
            linked = linked_files(path, (ROOT / path).read_text(encoding="utf-8"))
            paths.extend(sorted(set(linked) - set(paths)))
        elif Path(path).suffix not in UNCHANGED_SUFFIXES:  # a browser would download it
            file.abs_dest_path += ".txt"
            file.url += ".txt"
        files.append(file)


def on_page_content(content: str, **_: Any) -> str:
    """In a table, GitHub also unescapes a pipe within code."""
    return re.sub(r"<td.*?</td>", lambda cell: cell[0].replace("\\|", "|"), content)


def check_links(site: Path) -> None:
    """MkDocs 1.4 checks neither anchors, nor links without a suffix, nor what the theme loads."""
    pages = {str(page): page.read_text(encoding="utf-8") for page in site.rglob("*.html")}
    for page, text in pages.items():
        for link in sorted(set(re.findall(r'<\w+ [^>]*?\b(?:href|src)="([^"]+)"', text))):
            url = urlsplit(html.unescape(link))
            if url.scheme:
                continue

            target = os.path.normpath(os.path.join(page, "..", unquote(url.path))) if url.path else page
            lacks_anchor = url.fragment and target in pages and f'id="{unquote(url.fragment)}"' not in pages[target]
            if lacks_anchor or not os.path.isfile(target):
                log.warning("%s: broken link: %s", os.path.relpath(page, site), link)


def make_search_work_offline(site: Path) -> None:
    """MkDocs' search needs a web worker and a request, and browsers allow neither from file://. A script is allowed."""
    search = site / "search"
    index = (search / "search_index.json").read_text(encoding="utf-8")
    library = (search / "lunr.js").read_text(encoding="utf-8")
    script = (HERE / "search.js").read_text(encoding="utf-8")
    (search / "main.js").write_text(f"{library}\nconst sections = {index}.docs;\n{script}", encoding="utf-8")


def on_post_build(config: Any) -> None:
    site = Path(config.site_dir)
    make_search_work_offline(site)
    check_links(site)
