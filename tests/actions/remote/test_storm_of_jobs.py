#!/usr/bin/env python3
"""Jobs, 32 at a time, behind a relay that drops, delays and cuts. The server is killed now and then.

STRATA_JOBS sets their number (5,000 is the full size), and STRATA_SEED the mishaps.
"""
import contextlib
import json
import os
import random
import threading
import time
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from remote_world import RemoteWorld

JOBS = int(os.environ.get("STRATA_JOBS", 160))
SEED = int(os.environ.get("STRATA_SEED", 1))
REQUESTS_BETWEEN_KILLS = 400
UNKNOWN = 7
EFFECT = 'echo "$STRATA_OP_KEY" >>"$MARKS/ran"'
# If the job that has begun an operation gives up, the other job with that key waits for this term.
ONCE_TERM = "15s"


class Storm(RemoteWorld):
    def setUp(self):
        super().setUp()
        self.random = random.Random(SEED)
        self.mishaps = Counter()
        self.relay.policy = self.mistreat

    def mistreat(self, request, forward):
        mishap = self.random.choices(["none", "request lost", "answer lost", "answer cut", "slow", "late", "twice"],
                                     [76, 4, 4, 4, 4, 4, 4])[0]
        self.mishaps[mishap] += 1

        def forward_later():
            time.sleep(self.random.random())
            with contextlib.suppress(OSError):
                forward()

        if mishap in ("late", "twice"):
            threading.Thread(target=forward_later, daemon=True).start()
        if mishap in ("request lost", "late"):
            return b""
        if mishap == "slow":
            time.sleep(self.random.random() / 2)

        answer = forward()
        if mishap == "answer cut":
            return answer[:self.random.randrange(len(answer) + 1)]
        return b"" if mishap == "answer lost" else answer

    def kill_now_and_then(self, jobs):
        while not all(job.done() for job in jobs):
            time.sleep(0.1)
            if len(self.relay.requests) >= REQUESTS_BETWEEN_KILLS:
                self.relay.requests.clear()
                self.kill_server()
                self.start_server()
                self.mishaps["kill"] += 1

    def run_job(self, number):
        """Returns the exit status of each step, and the task that it got. Two jobs share each key."""
        def step(*words):
            return self.job(*words, status=None, env={"STRATA_AGENT": f"job-{number}"})

        told = {
            "count": step("count", f"job-{number}", "+1"),
            "add": step("add", f"job-{number}"),
            "next": step("next", "--quiet", "--term", "1d"),
            "once": step("once", "--key", f"key-{number // 2}", "--term", ONCE_TERM, "--", "sh", "-c", EFFECT),
        }
        task = told["next"].stdout.decode().strip() if told["next"].returncode == 0 else None
        if task:
            told["done"] = step("done", task, "--result", f"job-{number}")
        return {name: done.returncode for name, done in told.items()}, task

    def check_write(self, what, status, times):
        allowed = {0: [1], UNKNOWN: [0, 1]}.get(status, [0])
        self.assertIn(times, allowed, f"{what} exited with {status}")

    def logs(self):
        """Each copy and each epoch has its own."""
        return {path.relative_to(self.box) for path in (self.box / ".strata/log").glob("*")}

    def test_no_effect_runs_twice_and_no_write_is_lost_or_doubled(self):
        self.local("count", "before", "+1")
        logs = self.logs()
        with ThreadPoolExecutor(32) as pool:
            jobs = [pool.submit(self.run_job, number) for number in range(JOBS)]
            self.kill_now_and_then(jobs)
        time.sleep(1)  # the last late requests arrive

        tasks = {str(task["seq"]): task for task in self.data("list", "--all", "--limit", "0")}
        titles = Counter(task["title"] for task in tasks.values())
        effects = Counter(self.marked("ran"))
        handed_out = Counter(job.result()[1] for job in jobs if job.result()[1])
        self.assertEqual(set(effects.values()) | set(handed_out.values()), {1})

        statuses = Counter()
        for number, job in enumerate(jobs):
            told, task = job.result()
            name = f"job-{number}"
            statuses.update(f"{step} {status}" for step, status in told.items())
            total = self.local("--quiet", "count", name, status=None).stdout
            self.check_write(f"count of {name}", told["count"], int(total or 0))
            self.check_write(f"add of {name}", told["add"], titles[name])
            if told["once"] == 0:
                self.assertIn(f"key-{number // 2}", effects)
            if task:
                self.check_write(f"done of {name}", told["done"], int(tasks[task]["state"] == "done"))

        print(f"{JOBS} jobs; {dict(self.mishaps)}; exit statuses: {json.dumps(statuses, sort_keys=True)}")
        self.assertEqual(self.logs(), logs)
        self.assertGreater(self.mishaps["kill"], 0)
        for step in "count", "add", "done":
            self.assertGreater(statuses[f"{step} 0"], JOBS // 2)
        self.local("doctor")


if __name__ == "__main__":
    unittest.main()
