#!/usr/bin/env python3
"""beads_ready.py - after an import from beads, the ready tasks are those that a model of `bd ready` lists.
An export gives back what was imported, and a second import changes nothing. The same holds after an import
of the changed tracker.

    STRATA=build/strata tests/actions/import_export/beads_ready.py [SEEDS]

It imports seeded trackers, and the real ones of ../shared/data (or $STRATA_SHARED/data) if they are there.
The trackers have none of the differences that docs/reference/import-export.md lists, except for epics."""

import gzip
import json
import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path

STRATA = os.path.abspath(os.environ["STRATA"])
ROOT = Path(__file__).resolve().parents[3]
SHARED = [Path(os.environ.get("STRATA_SHARED", ROOT.parent / "shared")), ROOT.parent.parent / "shared"]
NO_WORK = ["gate", "message", "agent", "role", "rig", "molecule", "merge-request"]
PAST, FUTURE = "2020-01-01T10:00:00Z", "2090-01-01T10:00:00Z"


class Tracker:
    def __init__(self, issues):
        self.issues = {issue["id"]: issue for issue in issues}
        self.children = {}
        for name in self.issues:
            for parent in self.linked(name, "parent-child"):
                self.children.setdefault(parent, []).append(name)

    def linked(self, name, kind):
        return [d["depends_on_id"] for d in self.issues[name].get("dependencies") or [] if d["type"] == kind]

    def parents(self, name):
        return [parent for parent in self.linked(name, "parent-child") if parent in self.issues]

    def status(self, name):
        return self.issues.get(name, {"status": "unknown"})["status"]

    def is_active(self, name):
        return self.status(name) not in ("closed", "tombstone", "pinned")

    def is_deferred(self, name):
        until = self.issues[name].get("defer_until")
        return until == FUTURE if until else self.status(name) == "deferred"

    def blockers(self, name):
        awaited = self.linked(name, "blocks")
        for spawner in self.linked(name, "waits-for"):
            awaited += self.children.get(spawner, []) if spawner in self.issues else [spawner]
        return [other for other in awaited if self.is_active(other)]

    def is_below(self, name, ancestor):
        return name in self.issues and any(p == ancestor or self.is_below(p, ancestor) for p in self.parents(name))

    def blocks_children(self, name):
        from_outside = any(not self.is_below(other, name) for other in self.blockers(name))
        return self.is_active(name) and (from_outside or any(map(self.blocks_children, self.parents(name))))

    def lists(self, name):
        issue = self.issues[name]
        is_work = issue["issue_type"] not in NO_WORK and not issue.get("ephemeral") and not issue.get("pinned")
        is_open = issue["status"] == "open" or (issue["status"] == "deferred" and not self.is_deferred(name))
        is_due = not any(map(self.is_deferred, [name, *self.parents(name)]))
        is_blocked = self.blockers(name) or any(map(self.blocks_children, self.parents(name)))
        return is_work and is_open and is_due and not is_blocked

    def is_group(self, name):
        parts = [child for child in self.children.get(name, []) if self.parents(child)[0] == name]
        unfinished = [part for part in parts if self.status(part) not in ("closed", "tombstone")]
        return self.issues[name]["issue_type"] == "epic" and unfinished

    def ready(self):
        return {name for name in self.issues if self.lists(name) and not self.is_group(name)}


def check_import(name, directory, issues, is_first):
    """Returns the report of the import, and the number of ready tasks."""

    def run(*arguments):
        done = subprocess.run([STRATA, *arguments], cwd=directory, capture_output=True, text=True)
        assert done.returncode == 0, f"{name}: {done.stderr}"
        return done.stdout

    Path(directory, "issues.jsonl").write_text("".join(json.dumps(issue) + "\n" for issue in issues))
    report = json.loads(run("import", "issues.jsonl", "--json"))["data"]
    ready = {task["key"] for task in json.loads(run("ready", "--limit", "0", "--json"))["data"]}
    listed = Tracker(issues).ready()
    assert ready == listed, f"{name}: only here {sorted(ready - listed)}, only in beads {sorted(listed - ready)}"

    exported = {issue["id"]: issue for issue in map(json.loads, run("export", "--format", "beads").split("\n")[:-1])}
    for issue in issues:
        if not is_first:  # a change of one issue may change the task of another, which then gets a new time
            exported[issue["id"]].pop("updated_at", None)
        assert exported[issue["id"]] == issue, f"{name}: {issue} came back as {exported[issue['id']]}"
    assert json.loads(run("import", "issues.jsonl", "--json"))["data"]["same"] == len(issues), name
    return report, len(ready)


def check(name, issues, *later_versions):
    """Returns the number of ready tasks after the first import."""
    with tempfile.TemporaryDirectory() as directory:
        subprocess.run([STRATA, "init"], cwd=directory, capture_output=True, check=True)
        report, ready_count = check_import(name, directory, issues, is_first=True)
        assert report["added"] == len(issues), name
        for n, changed in enumerate(later_versions, 2):
            report, _ = check_import(f"{name}, import {n}", directory, changed, is_first=False)
            assert report["changed"] > 0, name
        return ready_count


def seeded_issue(rng, n, family):
    """An issue has its parents in its own family, and its blockers in earlier ones. So there is no cycle."""
    kind = rng.choice(["task"] * 8 + ["epic"] * 4 + ["bug", rng.choice(NO_WORK), rng.choice(NO_WORK)])
    status = rng.choice(["open"] * 12 + ["closed", "closed", "in_progress", "blocked", "hooked", "pinned", "deferred"])
    issue = {"id": f"t-{n}", "title": f"issue {n}", "priority": 2, "status": status, "issue_type": kind}
    if status == "closed":
        issue["closed_at"] = PAST
    if rng.random() < 0.1:
        issue[rng.choice(["ephemeral", "pinned"])] = True
    if status in ("open", "deferred") and rng.random() < 0.1:
        issue["defer_until"] = rng.choice([PAST, FUTURE])

    links = {f"t-{p}": "parent-child" for p in rng.sample(range(family, n), min(n - family, rng.choice([0, 1, 1, 1, 2])))}
    for _ in range(rng.choice([0, 0, 0, 1, 1, 2]) if family > 0 else 0):
        other = rng.choice([f"t-{rng.randrange(family)}"] * 5 + [f"external:api:a-capability-with-a-long-name-{'x' * 60}-{n}"])
        links[other] = rng.choice(["blocks", "blocks", "waits-for", "related"])
    issue["dependencies"] = [{"issue_id": issue["id"], "depends_on_id": on, "type": kind} for on, kind in links.items()]
    return issue


def without_deferred_grandparents(issues):
    """A deferred group holds all its descendants, and beads only the children."""
    tracker = Tracker(issues)
    for issue in issues:
        has_grandchildren = any(child in tracker.children for child in tracker.children.get(issue["id"], []))
        if has_grandchildren and tracker.is_deferred(issue["id"]):
            issue.pop("defer_until", None)
            issue["status"] = "open"
    return issues


def changed_issue(rng, n, issue):
    """Most changes close or reopen an issue. The others give it another type, status, parents and blockers."""
    chance = rng.random()
    if chance < 0.15:
        return seeded_issue(rng, n, n - n % 6)

    issue = dict(issue)
    if chance < 0.4 and issue.pop("closed_at", None):
        issue["status"] = "open"
    elif chance < 0.4:
        issue.pop("defer_until", None)
        issue.update(status="closed", closed_at=PAST)
    return issue


def seeded_versions(seed):
    """A tracker, and the same one after each of two rounds of changes."""
    rng = random.Random(seed)
    issues = without_deferred_grandparents([seeded_issue(rng, n, n - n % 6) for n in range(120)])
    yield issues
    for _ in range(2):
        issues = without_deferred_grandparents([changed_issue(rng, n, issue) for n, issue in enumerate(issues)])
        yield issues


def real_trackers():
    data = next((shared / "data/issues" for shared in SHARED if (shared / "data/issues").is_dir()), None)
    if data is None:
        print("no real trackers in ../shared/data: skipped")
        return {}

    def read(name):
        with gzip.open(data / f"{name}.jsonl.gz") as lines:
            return [json.loads(line) for line in lines]

    gastown = {issue["id"]: issue for issue in read("gastown.issues")}
    for dependency in read("gastown.dependencies"):
        gastown.get(dependency["issue_id"], {}).setdefault("dependencies", []).append(dependency)
    return {"beads": read("beads.issues"), "gastown": list(gastown.values())}


if __name__ == "__main__":
    seeds = int(sys.argv[1]) if len(sys.argv) > 1 else 20
    counts = [check(f"seed {seed}", *seeded_versions(seed)) for seed in range(seeds)]
    assert min(counts) > 0
    print(f"{seeds} seeded trackers: {sum(counts)} ready")
    for name, issues in real_trackers().items():
        print(f"{name}: {len(issues)} issues, {check(name, issues)} ready")
