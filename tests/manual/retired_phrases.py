#!/usr/bin/env python3
"""retired_phrases.py - the manual and the help have the field's terms, not private ones.

Code may quote the program, so it is not checked. Words with an ordinary meaning too, such as "copy" or "case", are not listed.
"""
import re
import sys

from pages import INLINE, ROOT, without_blocks

PAGES = ("README.md", "docs/README.md", "docs/*/*.md")
USUAL_TERMS = {
    r"copy that (decides|decided|does not decide)": "coordinator",
    r"signs? of life": "heartbeat",
    r"live page": "dashboard",
    r"(a|the) night": "unattended run",
    r"the brief": "prompt",
    r"work trees?": "worktree",
    r"set-ups?": "setup",
    r"(a|the) lander": "merge queue",
    r"rules? of landing": "landing rule",
    r"confinement": "sandbox",
    r"side by side": "in parallel",
    r"exit status(es)?": "exit code",
    r"mend(s|ed)?": "fix",
}


def faults(text: str) -> list[str]:
    prose = INLINE.sub("code", without_blocks(text))
    prose = re.sub(r"<!--.*?-->|\]\([^)]*\)", " ", prose)
    prose = " ".join(prose.split())
    return [f'for "{found[0]}", write "{usual}"' for retired, usual in USUAL_TERMS.items()
            for found in re.finditer(rf"\b{retired}\b", prose, re.I)]


def main() -> None:
    assert faults("Each Work\ntree.") == ['for "Work tree", write "worktree"']
    assert not faults("We recommend `set-up` and [this](confinement.md).\n\n```\nwork tree\n```\n")

    pages = [page for pattern in PAGES for page in sorted(ROOT.glob(pattern))]
    found = [f"{page.relative_to(ROOT)}: {fault}" for page in pages for fault in faults(page.read_text(encoding="utf-8"))]

    # The command reference is the program's help, in blocks of code.
    help_text = (ROOT / "docs/reference/commands.md").read_text(encoding="utf-8").replace("```", "")
    found += [f"help: {fault}" for fault in faults(" ".join(help_text.split()))]
    sys.exit("\n".join(found) or 0)


if __name__ == "__main__":
    main()
