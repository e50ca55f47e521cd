#!/usr/bin/env python3
"""scope.py - the manual is short, and describes today's product.

Words are counted as `wc -w` counts them, in all pages below docs/, including the generated ones.
Only the changelog and the page on the storage format may speak of earlier releases. The check finds the number of such a release,
a link to its section of the changelog, and a few usual phrases. It cannot find history that is told in other words.
"""
import re
import sys

from pages import ROOT

WORDS_MAX = 180_000
STORAGE_FORMAT = ROOT / "docs/internals/format.md"
HISTORY_PHRASES = r"\b(?:(?:earlier|older|previous|former) releases|before (?:an|the) upgrade)\b"


def earlier_releases(changelog: str) -> list[str]:
    """The changelog has no section for a release that needs no step, so the numbers are counted up to its newest one."""
    newest = re.search(r"^## 0\.(\d+)\.\d+$", changelog, re.M)
    assert newest, "this check knows only the numbers below 1.0"
    return [f"0.{minor}.0" for minor in range(1, int(newest[1]))]


def history_in(line: str, releases: list[str]) -> list[str]:
    numbers = re.findall(r"(?<![\d.])\d+(?:\.\d+)+", line)
    named = [number for number in numbers if number in releases]
    sections = [f"CHANGELOG.md#{release.replace('.', '')}" for release in releases]
    linked = [section for section in sections if f"{section})" in line]
    return named + linked + re.findall(HISTORY_PHRASES, line, re.I)


def check_the_check() -> None:
    releases = earlier_releases("# Changelog\n\n## 0.3.0\n\n## 0.1.0\n")
    assert releases == ["0.1.0", "0.2.0"]
    assert history_in("Unlike 0.2.0. Older releases [did not](CHANGELOG.md#010)", releases) == [
        "0.2.0", "CHANGELOG.md#010", "Older releases"]
    assert not history_in("0.3.0 listens on 10.0.1.0, and needs etcd 3.0.1 and 0.2 s", releases)


def main() -> None:
    check_the_check()
    manual = sorted((ROOT / "docs").rglob("*.md"))
    releases = earlier_releases((ROOT / "CHANGELOG.md").read_text(encoding="utf-8"))
    faults = []

    words = sum(len(page.read_text(encoding="utf-8").split()) for page in manual)
    if words > WORDS_MAX:
        faults.append(f"the manual has {words:,} words, and may have {WORDS_MAX:,}; cut what stands twice")

    for page in [ROOT / "README.md", *manual]:
        if page == STORAGE_FORMAT:
            continue
        for number, line in enumerate(page.read_text(encoding="utf-8").splitlines(), 1):
            for found in history_in(line, releases):
                faults.append(f'{page.relative_to(ROOT)}:{number}: "{found}" is history; move it to CHANGELOG.md')

    sys.exit("\n".join(faults) or 0)


if __name__ == "__main__":
    main()
