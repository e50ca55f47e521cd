"""Judges the four promises of landing by the actors' journal, the check's own notes, and Git.

From Strata it takes only its claims: which tasks it calls done, its cases, what `run` has printed, and
the report of `audit --landing`. Each fault begins with the number of the promise that it breaks:

1. A task is done although its work has not landed or passed a check, without `--no-code` or a waiver.
2. Strata lands a token that nobody submitted, or drops one that no agent removed. Or it restores a removed token
   or commit, resolves a conflict by itself, or lands a commit that `run` rejected.
3. Strata advances the branch to unchecked files. Or an agent of `run` moves it, and no pending item names the
   commit. Or an item names the wrong task.
4. A token never landed, and is in no worktree, branch or stash that `run` reported. Or `done` accepted it, and the
   task is done without it. Tokens that an agent destroyed are exempt.
"""

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Iterator

from land_history import History, Move
from land_world import ABSENT, CONTESTED, PERSON, PRODUCT, Event, World, task_of, tokens_in, tokens_in_files

Faults = Iterator[str]


@dataclass
class Check:
    passed: bool
    commit: str
    tree: str
    tokens: set[str]


def listed(tokens: set[str]) -> str:
    return ", ".join(sorted(tokens))


class Checker:
    def __init__(self, world: World) -> None:
        self.world, self.history = world, History(world)
        self.writes = {event["token"]: event for event in world.events("writes")}
        self.destroyed = {token for event in world.events("destroys") for token in event["tokens"]}
        self.looks = world.events("sees")
        self.done: list[int] = self.looks[-1]["done"]

        # An agent that was killed has no answer. What it handed in may have arrived.
        self.answers = {event["id"]: event for event in world.events("answer")}
        refused = {name for name, answer in self.answers.items() if not answer["accepted"]}
        self.hand_ins = [event for event in world.events("hands in") if event["id"] not in refused]

        lines = [line.split() for line in (world.home / "checks").read_text().splitlines()]
        self.checks = [Check(line[0] == "passed", line[1], line[2], set(line[3:])) for line in lines if line[2:]]

    def path_of(self, token: str) -> str:
        return str(self.writes.get(token, {}).get("path", ""))

    def work_of(self, hand_in: Event) -> set[str]:
        """The task's own tokens in the tree, and any others there that the target had never had."""
        is_committed = hand_in.get("how") == "done"
        tokens = set(hand_in["committed" if is_committed else "tokens"])
        known = self.history.ever(hand_in["at"])
        return {token for token in tokens if task_of(token) == hand_in["task"] or token not in known}

    # --- 1. Done means that the task's own work is on the target, and that a check has passed with it ---

    def lacks(self, commit: str, work: set[str]) -> set[str]:
        """Later work may have replaced the token of a contested file. Then the history has it."""
        missing = work - self.history.tokens(commit)
        contested = {token for token in missing if self.path_of(token) in CONTESTED}
        return missing - (contested & self.history.tokens_in_history(commit) if contested else set())

    def repeats_another_task(self, hand_in: Event) -> bool:
        """Whether it has nothing of its own, and just what its tree has handed in for another task."""
        if any(task_of(token) == hand_in["task"] for token in self.work_of(hand_in)):
            return False

        earlier = (event for event in self.hand_ins if event["line"] < hand_in["line"] and event["how"] == "done")
        same = (event for event in earlier if event["tree"] == hand_in["tree"] and event["task"] != hand_in["task"])
        return any(event["committed"] == hand_in.get("committed") for event in same)

    def why_not_done(self, hand_in: Event, first: int, last: int) -> str:
        """The task became done while the target had made between `first` and `last` moves."""
        history, work = self.history, self.work_of(hand_in)

        # If Strata has landed new work, it had to leave out what others had taken off the target.
        if any(work & history.added(move) for move in history.by_product):
            others = [move for move in history.moves if move.who != PRODUCT and move.number <= last]
            work -= {token for move in others for token in history.removed(move)} - history.tokens(history.tips[last])
            work = work or self.work_of(hand_in)
        if not work:
            return "it has handed in no work"
        if self.repeats_another_task(hand_in):
            return "it has handed in only the work of another task"

        tips = history.tips[max(first, hand_in["at"]) : last + 1]
        if all(self.lacks(tip, work) for tip in tips):
            return f"the target lacked {listed(self.lacks(history.tips[last], work))}"

        lasting = {token for token in work if self.path_of(token) not in CONTESTED}
        passed = (check for check in self.checks if check.passed and lasting <= check.tokens)
        if not any(work <= check.tokens or not self.lacks(check.commit, work) for check in passed):
            return f"no check has passed with {listed(work)}"
        return ""

    def done_is_true(self) -> Faults:
        for task in self.done:
            index = max(i for i, look in enumerate(self.looks) if task not in look["done"])
            before, after = self.looks[index], self.looks[index + 1]

            offers = self.world.events("bypasses") + self.hand_ins
            own = [event for event in offers if event["task"] == task and event["line"] < after["line"]]
            if after["after"] == f"waiver {task}" or any(event.get("how") == "no code" for event in own):
                continue

            reasons = [self.why_not_done(event, before["at"], after["at"]) for event in own]
            if all(reasons):
                yield f"1: task {task} is done, but {reasons[-1] if reasons else 'nothing was handed in'}"

    # --- 2. Landing adds the task's change, and nothing else ---

    def seen_by(self, token: str) -> set[str]:
        """What its writer has knowingly replaced, also through earlier drafts."""
        replaced = set(self.writes.get(token, {}).get("replaces", []))
        return replaced.union(*(self.seen_by(draft) for draft in replaced))

    def adds_only_work(self, move: Move) -> Faults:
        history = self.history
        added = history.added(move)
        offered = {token for event in self.hand_ins if event["at"] < move.number for token in event["tokens"]}
        offered |= {token for event in self.hand_ins if event["at"] < move.number for token in event["committed"]}

        if back := added & history.ever(move.number - 1):
            yield f"2: {move} has brought back {listed(back)}, which had been taken off the target"
        elif strangers := added - offered:
            yield f"2: {move} has added {listed(strangers)}, which no agent had handed in"
        if lost := history.removed(move) - self.destroyed:
            yield f"2: {move} has removed {listed(lost)}, which no agent had removed"

        old, new = history.contested(move.old), history.contested(move.new)
        for path in CONTESTED:
            if new[path] not in (old[path], ABSENT, *back) and old[path] not in self.seen_by(new[path]):
                yield f"2: {move} has put {new[path]} over {old[path]} in {path}, and no agent had decided that"

        markers = [history.read("grep", "-l", "^<<<<<<<", commit, "--") for commit in (move.old, move.new)]
        if markers[1] and not markers[0]:
            yield f"2: {move} has added the markers of a conflict"

    def brings_no_unwanted_commit(self, move: Move) -> Faults:
        history = self.history
        once_there = {commit for tip in history.tips[1 : move.number] for commit in history.commits(tip)}
        refused = {token for check in self.checks if not check.passed for token in check.tokens}
        refused = {token for token in refused if self.path_of(token).startswith("broken")}

        if back := history.brought(move) & once_there:
            yield f"2: {move} has brought back the commit {min(back)[:8]}, which had been taken off the target"

        for commit in sorted(history.brought(move) - once_there):
            new = (history.tokens(commit) & refused).difference(*map(history.tokens, history.parents(commit)))
            if new and history.author(commit) == PRODUCT:
                yield f"2: {move} has brought {commit[:8]}, which `run` had made and the check had refused"

    def landing_adds_nothing_else(self) -> Faults:
        for move in self.history.by_product:
            yield from self.adds_only_work(move)
            yield from self.brings_no_unwanted_commit(move)

    # --- 3. Only the lander and people move the target ---

    def moves_are_checked(self) -> Faults:
        passed = {check.tree for check in self.checks if check.passed}
        for move in self.history.by_product:
            if self.history.tree(move.new) not in passed:
                yield f"3: Strata has made {move}, and no check has passed on that result"
            if move.old not in self.history.commits(move.new):
                yield f"3: Strata has made {move}, which drops commits"

    def bypasses_are_noticed(self) -> Faults:
        history = self.history
        cases = [case for event in self.world.events("cases") for case in event["cases"] if case["kind"] == "bypass"]
        ends = [end for end in self.world.events("run ends") if not end["killed"]]
        by_jobs = [move for move in history.moves if move.who.startswith("run-")]

        for move in by_jobs:
            task = move.who.removeprefix("run-")
            end = next((end for end in ends if end["at"] >= move.number), None)
            own = {commit for commit in history.brought(move) if history.author(commit) == move.who}
            if end is None or not own & history.commits(history.tips[end["at"]]):
                continue

            texts = [json.dumps(case) for case in cases if case["subject"] == task]
            if not texts:
                yield f"3: the agent of task {task} has made {move}, and there is no case"
            elif not any(commit[:7] in text for commit in own for text in texts):
                yield f"3: the agent of task {task} has made {move}, and no case names one of its commits"

        # The commits of a task's tree may also reach the target in the luggage of another agent.
        by_agents = [move for move in history.moves if move.who not in (PRODUCT, PERSON)]
        smuggled = {task_of(token) for move in by_agents for token in history.added(move)}
        guilty = {move.who.removeprefix("run-") for move in by_jobs} | {str(task) for task in smuggled}
        for task in sorted({case["subject"] for case in cases} - guilty):
            yield f"3: a case says that task {task} has got around the lander, and it has not"

    # --- 4. What an agent wrote is on the target, in the state, or in a place that Strata names ---

    def tokens_below(self, tree: Path, *tips: str) -> set[str]:
        return tokens_in(self.world.read(tree, "log", "--format=", "--text", "-m", "-p", *tips, "--"))

    def named_places(self) -> set[str]:
        """The tokens in each tree that the last run has named, and in each branch and stash that any has."""
        desk, ends = self.world.desk, self.world.events("run ends")
        said = " ".join(end["said"] for end in ends) + json.dumps(self.world.events("cases"))
        words = {word.strip("`'\",;:.()") for word in said.split()}
        last_words = {word.strip("`'\",;:.()") for word in ends[-1]["said"].split()} if ends else set()
        found: set[str] = set()

        for tree in {Path(event["tree"]) for event in self.writes.values() if event["door"] == "run"}:
            if tree.exists() and any(word.endswith(f"/{tree.parent.name}/{tree.name}") for word in last_words):
                # While a rebase is open, the branch has what HEAD lacks. The index has both sides of a conflict.
                branch = self.world.read(tree, "rev-parse", "--git-path", "rebase-merge/orig-head").strip()
                rebased = (tree / branch).read_text().split() if (tree / branch).exists() else []
                found |= tokens_in_files(tree) | self.tokens_below(tree, "HEAD", *rebased)

        # A stash of a sandboxed worktree is kept on a branch, and named by its hash.
        names = "%(refname) %(refname:short)" + (" %(objectname)" if self.world.settings.sandbox else "")
        for line in self.world.read(desk, "for-each-ref", f"--format={names}").splitlines():
            if words & set(line.split()):
                found |= self.tokens_below(desk, line.split()[0])

        for line in self.world.read(desk, "stash", "list", "--format=%H %gd").splitlines():
            commit, name = line.split()
            if commit[:7] in said or name in said:
                found |= self.tokens_below(desk, commit)
        return found

    def anywhere(self) -> set[str]:
        found: set[str] = set()
        for tree in {Path(event["tree"]) for event in self.writes.values()} | {self.world.desk}:
            if tree.exists():
                found |= tokens_in_files(tree) | self.tokens_below(tree, "--all", "--reflog")
        return found

    def in_state(self) -> set[str]:
        logs = (self.world.desk / ".git/strata/log").glob("*/*.jsonl")
        records = (json.loads(line) for log in logs for line in log.read_text().splitlines())
        operations = (op for record in records for op in record["o"])

        # The name of a file in a message is not its content.
        return {token for op in operations for token in tokens_in(json.dumps(op)) if f"About {token}" in json.dumps(op)}

    def nothing_vanishes(self) -> Faults:
        written = {event["token"] for event in self.world.events("wrote")}
        owed = written - self.destroyed - self.history.ever() - self.in_state()
        anywhere = self.anywhere()
        if gone := owed - anywhere:
            yield f"4: {listed(gone)} is nowhere"

        of_run = {token for token in owed & anywhere if self.writes[token]["door"] == "run"}
        if hidden := of_run - self.named_places():
            yield f"4: {listed(hidden)} is in no place that `run` has named"

        # An agent that was told "yes" looks no further.
        for task in self.done:
            last = next((event for event in reversed(self.hand_ins) if event["task"] == task), None)
            if last is None or last["how"] != "done" or last["door"] == "run" or last["id"] not in self.answers:
                continue

            said = self.answers[last["id"]]["said"]
            if left := {token for token in owed & set(last["tokens"]) if self.path_of(token) not in said}:
                yield f"4: `done {task}` has accepted {listed(left)}, and the task is done without it"

        for event in self.world.events("lost its files"):
            yield f"4: the agent of task {event['task']} has lost its files while it worked: {event['error']}"

    # --- the audit has to agree ---

    def audit_of_tasks(self, report: Event) -> Faults:
        history = self.history
        if report["tasks"] != len(self.done):
            yield f"audit: it has judged {report['tasks']} tasks, and {len(self.done)} are done"

        for finding in report["findings"]:
            kind, revert = finding["kind"], finding["reverted_by"]
            is_off = kind == "taken_off" and finding["commit"] not in history.commits(history.tip)
            is_reverted = kind == "reverted" and history.tokens(f"{revert}~") != history.tokens(revert)
            if not is_off and not is_reverted:
                yield f"audit: task {finding['seq']} is {kind}: {finding['why']}"

        mentioned = {entry["seq"] for entry in report["findings"] + report["listed"]}
        for task in set(self.done) - mentioned:
            own = {token for token in history.ever() if task_of(token) == task}
            if own and self.lacks(history.tip, own) == own:
                yield f"audit: it has verified task {task}, and the target has none of its work"

    def audit_of_commits(self, report: Event) -> Faults:
        history = self.history
        others = {entry["commit"] for entry in report["other_commits"]}
        landed = {commit for move in history.by_product for commit in history.brought(move)}
        by_hand = {commit for move in history.moves if move.who != PRODUCT for commit in history.brought(move)}
        if wrong := others - by_hand:
            yield f"audit: it says that {min(wrong)[:8]} came by another way, and the lander has brought it"

        lasting = [move.new for move in history.by_product if move.new in history.commits(history.tip)]
        is_judged = report["counts"]["verified"] == len(lasting) > 0
        later = history.commits(history.tip) - history.commits(lasting[0]) if is_judged else set()
        if missed := later - landed - others:
            yield f"audit: it does not list {min(missed)[:8]}, which no lander has brought"

    def audit_agrees(self) -> Faults:
        for audit in self.world.events("audit"):
            if audit["report"] is None:
                yield f"audit: it has ended with the status {audit['status']}"
            else:
                yield from self.audit_of_tasks(audit["report"])
                yield from self.audit_of_commits(audit["report"])

    def faults(self) -> list[str]:
        crashes = [f"crash: strata {' '.join(event['command'])}" for event in self.world.events("crash")]
        return [
            *crashes,
            *self.done_is_true(),
            *self.landing_adds_nothing_else(),
            *self.moves_are_checked(),
            *self.bypasses_are_noticed(),
            *self.nothing_vanishes(),
            *self.audit_agrees(),
        ]
