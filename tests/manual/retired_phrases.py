#!/usr/bin/env python3
"""retired_phrases.py - the manual, the help and the program's messages have the field's terms, not private ones.

Code in the manual may quote a stored name, so it is not checked. In src/, only string literals and the text of web pages are.
Words with an ordinary meaning too, such as "copy" or "case", are not listed alone.
"""
import re
import sys
from pathlib import Path

from pages import INLINE, ROOT, without_blocks

PAGES = ("README.md", "CHANGELOG.md", "docs/*.md", "docs/*/*.md")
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
# The manual has ordinary uses for these, but a message has none.
USUAL_TERMS_IN_MESSAGES = USUAL_TERMS | {
    r"(this|another) copy|other copies": "replica",
    r"(a|the|no) majority": "quorum",
    r"(a|the) person": "operator",
    r"(no|another) lander": "merge queue",
    r"hand(s|ed)? (it |them )?in": "submit",
}

# These texts must stay, each in one file of src/.
EXCEPTIONS = {
    "actions/pending/kind_landing.c": ["its confinement or its guards"],  # the compatibility tests of 0.6.0 expect it
    "api/landing/landing_hand_in.c": ["is handed in from a work tree"],  # the same
    "api/tasks/task_claims.c": ["cannot be handed in through a server"],  # the same
    "api/storage/local_state.c": ["version mend waiting", "mended names"],  # the names of stored files
    # A worker recognises this answer of a server by its text, and the two may have different versions.
    "engine/causal/stage.h": ["tasks under a rule of landing are ready, but their work cannot be handed in through a server"],
    "engine/markdown/task_planned.h": ["for a person"],  # a stored value
    "engine/store/log/fork_repair.c": ["strata-mend 1", "%s/mend is damaged"],  # a stored file's header and name
    "frontends/cli/coordination/cmd_once.c": ["exit status %d"],  # stored as `evidence`, which --json has
    "frontends/cli/help_topics.c": ["|exit status|", "|work tree|setup|set-up|"],  # synonyms for `strata help WORD`
    "frontends/cli/man.c": [".Sh EXIT STATUS"],  # the standard heading of a man page
    "runner/scheduler/worker_verdict.c": ["exit status %d"],  # stored as a task's `reason`, which --json has
    "runner/worktrees/sandbox.h": ["docs/guides/confinement.md"],  # a file's name
}

# Comments and C's character constants are matched too, so that a quote in them begins no string.
STRING = r'"(?:\\.|[^"\\\n])*"'
QUOTED = r"'(?:\\.|[^'\\\n])*'"
COMMENT = r"/\*.*?\*/|//[^\n]*"
C_TOKEN = re.compile(rf"{COMMENT}|{QUOTED}|({STRING}(?:[\s\\]*{STRING})*)", re.S)
JS_TOKEN = re.compile(rf"{COMMENT}|({STRING}|{QUOTED}|`(?:\\.|[^`\\])*`)", re.S)


def retired_in(text: str, terms: dict[str, str]) -> list[str]:
    text = " ".join(text.split())
    return [f'for "{found[0]}", write "{usual}"' for retired, usual in terms.items()
            for found in re.finditer(rf"\b(?:{retired})\b", text, re.I)]


def faults(text: str) -> list[str]:
    prose = INLINE.sub("code", without_blocks(text))
    prose = re.sub(r"<!--.*?-->|\]\([^)]*\)", " ", prose)
    return retired_in(prose, USUAL_TERMS)


def texts_of(source: str, suffix: str) -> list[str]:
    """A literal of one word is taken for a name, such as a JSON key, and is left out."""
    if suffix == ".html":
        return [re.sub(r"<!--.*?-->", " ", source, flags=re.S)]

    if suffix == ".js":
        literals = [token[1][1:-1] for token in JS_TOKEN.finditer(source) if token[1]]
    else:
        literals = ["".join(piece[1:-1] for piece in re.findall(STRING, token[1]))
                    for token in C_TOKEN.finditer(source) if token[1]]
    return [literal.replace("\\n", " ") for literal in literals if " " in literal]


def faults_of_source(path: Path) -> list[str]:
    name = path.relative_to(ROOT / "src").as_posix()
    text = " | ".join(texts_of(path.read_text(encoding="utf-8"), path.suffix))
    found = []
    for exception in EXCEPTIONS.get(name, []):
        if exception not in text:
            found.append(f'the exception "{exception}" is no longer needed')
        text = text.replace(exception, " | ")
    return [f"src/{name}: {fault}" for fault in found + retired_in(text, USUAL_TERMS_IN_MESSAGES)]


def main() -> None:
    assert faults("Each Work\ntree.") == ['for "Work tree", write "worktree"']
    assert not faults("We recommend `set-up` and [this](confinement.md).\n\n```\nwork tree\n```\n")
    assert texts_of('/* "a b" */ f(\'"\', "key", "a work "\n  "tree\\n");', ".c") == ["a work tree "]
    assert texts_of("// it's\nh('p.x', 'a b', `c ${d}`);", ".js") == ["a b", "c ${d}"]

    pages = [page for pattern in PAGES for page in sorted(ROOT.glob(pattern))]
    found = [f"{page.relative_to(ROOT)}: {fault}" for page in pages for fault in faults(page.read_text(encoding="utf-8"))]

    # The command reference is the program's help, in blocks of code.
    help_text = (ROOT / "docs/reference/commands.md").read_text(encoding="utf-8").replace("```", "")
    found += [f"help: {fault}" for fault in faults(" ".join(help_text.split()))]

    sources = [path for path in sorted((ROOT / "src").rglob("*")) if path.suffix in (".c", ".h", ".js", ".html")]
    found += [fault for path in sources if "node_modules" not in path.parts for fault in faults_of_source(path)]
    sys.exit("\n".join(found) or 0)


if __name__ == "__main__":
    main()
