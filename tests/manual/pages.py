"""The pages of the manual, and their parts."""
import re
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FENCED = re.compile(r"^ *```.*?\n(.*?)^ *```$", re.M | re.S)
INLINE = re.compile(r"(?<!`)(`+)(?!`)((?:(?!\n\n).)+?)(?<!`)\1(?!`)", re.S)


def all_pages() -> list[Path]:
    others = ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "proof/README.md", "tests/README.md", "tests/compat/README.md"]
    return [ROOT / name for name in others] + sorted((ROOT / "docs").rglob("*.md"))


def without_blocks(text: str) -> str:
    """The text without its fenced and its indented blocks of code."""
    return re.sub(r"(?<=\n\n)(?: {4,}\S.*\n)+", "", FENCED.sub("", text))


def code(text: str) -> Iterator[str]:
    """Each line of a block of code, and each piece of code in a sentence."""
    for block in FENCED.findall(text):
        yield from block.replace("\\\n", " ").splitlines()

    for block in re.findall(r"(?<=\n\n)(?: {4,}\S.*\n)+", FENCED.sub("", text)):
        yield from block.replace("\\\n", " ").splitlines()

    for _, piece in INLINE.findall(without_blocks(text)):
        yield piece.replace("\n", " ")
