#!/usr/bin/env python3
"""random_plans.py - each line of a random plan is in the brief of some task, or the import names it.

    STRATA=build/strata tests/engine/markdown/random_plans.py [FIRST_SEED COUNT]

Each line has a word of its own. Agents run the whole plan and keep their briefs, so no task may wait for ever either.
"""
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

STRATA = os.path.abspath(os.environ["STRATA"])

# W becomes the line's word, and N a number. The word of a comment is C.
BLOCKS = [
    "# W", "## W", "### W", "## Phase N: W", "## Task N: W", "### Task N: W", "#### Step N: W", "## [ ] W",
    "## W\nStatus: todo", "- [ ] W", "- [ ] W", "- [ ] W\n  W", "- [ ] W\n  - [ ] W\n    - [ ] W\n  W",
    "- [ ] **Step 1: W**\n- [ ] **Step 2: W**", "1. [ ] W\n2. [ ] W", "- [ ]* W", "[SEQ:N] W", "- [?] W", "- [ ] (W)",
    "W", "W\nW", "**W**", "- W\n  - W", "> W", "    W", "```\nW\n\n  W\n# W\n- [ ] W\n```", "---",
    "| W | W |\n|---|---|\n| W | W |", "| Task | Status | Size |\n|---|---|---|\n| W | todo | W |",
    "Acceptance criteria:\n- [ ] W", "<!-- C -->", "<!-- C\nC -->", "W <!-- C -->", "<details>\nW\n</details>",
]


def make_plan(seed):
    rng = random.Random(seed)
    numbers = iter(range(1, 10000))
    text = rng.choice(["", "---\nname: W\n---\n"]) + "- [ ] W\n\n" * rng.randrange(2)
    text += "\n\n".join(rng.choices(BLOCKS, k=rng.randrange(5, 20))) + "\n\n# W\n\n- [ ] W\n"
    forms = {"W": "word{}x", "C": "comment{}x", "N": "{}"}
    return re.sub(r"\b[WCN]\b", lambda m: forms[m[0]].format(next(numbers)), text)


def check(seed, place):
    def strata(*arguments):
        env = {"PATH": os.environ["PATH"], "HOME": str(place)}
        done = subprocess.run([STRATA, *arguments], cwd=place, env=env, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, check=False)
        assert done.returncode == 0, f"seed {seed}: {arguments}: {done.stderr}\n{plan}"
        return done.stdout

    plan = make_plan(seed)
    (place / "plan.md").write_text(plan)
    strata("init", "--new")
    unread = json.loads(strata("import", "plan.md", "--json"))["data"]["unread"]
    strata("run", "--", "sh", "-c", "cat >>briefs; echo finished")
    briefs = (place / "briefs").read_text()

    named = {number for u in unread for number in range(u["from"], u["to"] + 1)}
    for number, line in enumerate(plan.splitlines(), 1):
        for word in re.findall(r"word\d+x", line):
            assert word in briefs or number in named, f"seed {seed}: line {number} is lost\n{plan}"
    assert not re.search(r"comment\d+x", briefs), f"seed {seed}: a brief has a comment\n{plan}"


def main():
    first, count = map(int, sys.argv[1:] or (1, 12))
    for seed in range(first, first + count):
        with tempfile.TemporaryDirectory() as place:
            check(seed, Path(place))


main()
