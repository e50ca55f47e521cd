#!/usr/bin/env python3
"""built_site.py - the site of `make docs` builds, loads nothing from the network, and its search finds the usual terms.
A broken link fails the build.
"""
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from pages import ROOT

RANK_MAX = 5  # the results on the first screen
PAGE_OF_TERM = {
    "replica": "concepts/sync",
    "coordinator": "concepts/ledger",
    "quorum": "concepts/cluster",
    "lease": "concepts/locks",
    "lease duration": "concepts/locks",
    "TTL": "concepts/locks",
    "fencing token": "concepts/locks",
    "access token": "reference/access",
    "idempotency key": "guides/never-send-twice",
    "heartbeat": "reference/agents",
    "pending item": "reference/cases",
    "operator": "concepts/operator",
    "dashboard": "reference/page",
    "unattended run": "guides/unattended-run",
    "prompt": "reference/run-clients",
    "worktree": "guides/worktrees",
    "setup": "guides/worktrees",
    "merge queue": "concepts/landing",
    "target branch": "concepts/landing",
    "sandbox": "guides/confinement",
    "subtask": "concepts/groups-and-reviews",
    "in parallel": "concepts/run",
    "environment variable": "reference/configuration",
    "exit code": "reference/json",
    "retry": "concepts/attempts",
    "fix": "guides/troubleshooting",
    "debug": "guides/troubleshooting",
    "CRDT": "concepts/layers",
    "version vector": "concepts/layers",
    "write-ahead log": "concepts/layers",
    "Raft": "concepts/cluster",
    "claimed": "concepts/tasks",
    "on hold": "guides/stopping-a-task",
    "--confine": "guides/confinement",
}
# Runs the site's own script, in a context that can load nothing else.
SEARCH = """
const [script, ...terms] = process.argv.slice(1);
const page = { console, document: { getElementById: () => null } };
vm.runInNewContext(fs.readFileSync(script, 'utf8'), page);
console.log(JSON.stringify(terms.map((term) => page.search(term).map((hit) => hit.location.split('#')[0]))));
"""


def build(root: Path, site: Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["mkdocs", "build", "--site-dir", str(site)], cwd=root, capture_output=True, text=True,
                          env={**os.environ, "PYTHONDONTWRITEBYTECODE": "1"})


def check_that_a_broken_anchor_fails(root: Path) -> None:
    shutil.copytree(ROOT / "scripts/site", root / "scripts/site")
    shutil.copy(ROOT / "mkdocs.yml", root)
    (root / "docs").mkdir()
    (root / "README.md").write_text("# A `--b`\n")
    (root / "docs/README.md").write_text("[right](../README.md#a---b) [source](../mkdocs.yml) [wrong](../README.md#gone)\n")

    built = build(root, root / "site")
    assert built.returncode != 0
    assert re.findall(r"broken link: (.*)", built.stderr) == ["../index.html#gone"], built.stderr


def faults(site: Path) -> Iterator[str]:
    for file in site.rglob("*.html"):
        for tag in re.findall(r'<(?:script|link|img) [^>]*"(?:https?:)?//[^>]*>', file.read_text(encoding="utf-8")):
            yield f"{file.relative_to(site)} needs the network: {tag}"

    results = json.loads(subprocess.check_output(["node", "-e", SEARCH, str(site / "search/main.js"), *PAGE_OF_TERM]))
    for (term, page), found in zip(PAGE_OF_TERM.items(), results, strict=True):
        if f"docs/{page}.html" not in found[:RANK_MAX]:
            yield f'"{term}" should lead to docs/{page}.md: use it in a heading there. Found: {" ".join(found[:RANK_MAX])}'


def main() -> None:
    if not shutil.which("mkdocs") or not shutil.which("node"):
        print("SKIP: needs mkdocs and node; run scripts/deps.sh check-long")
        sys.exit(77)

    with tempfile.TemporaryDirectory() as directory:
        check_that_a_broken_anchor_fails(Path(directory) / "broken")

        site = Path(directory) / "site"
        built = build(ROOT, site)
        if built.returncode != 0:
            sys.exit(built.stderr)
        sys.exit("\n".join(faults(site)) or 0)


if __name__ == "__main__":
    main()
