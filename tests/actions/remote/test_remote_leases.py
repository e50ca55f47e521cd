#!/usr/bin/env python3
"""`once`, `lock` and `work` with STRATA_URL: the command runs in the job, and its lease is on the server."""
import fcntl
import json
import subprocess
import time
import unittest
from collections.abc import Callable

from remote_world import PATIENCE_S, RemoteWorld, Request

TERM_S = 6
TERM = f"{TERM_S}s"
# It holds a lock on a file for as long as it lives, and does not end when it is asked to.
STUBBORN = ["python3", "-c", """
import fcntl, os, signal, time
signal.signal(signal.SIGTERM, signal.SIG_IGN)
with open(os.environ["MARKS"] + "/alive", "a") as mark:
    fcntl.flock(mark, fcntl.LOCK_EX)
    print("began", file=mark, flush=True)
    time.sleep(40)
"""]
HOLDERS = {
    "lock": ["lock", "deploy", "--ttl", TERM, "--"],
    "once": ["once", "--key", "deploy", "--term", TERM, "--"],
    "work": ["work", "--limit", "1", "--term", TERM, "--"],
}


class Leases(RemoteWorld):
    def setUp(self) -> None:
        super().setUp()
        self.local("add", "deploy")

    def is_held(self, kind: str) -> bool:
        if kind == "lock":
            return bool(self.data("lock", "list"))
        if kind == "once":
            return bool(self.data("op", "show", "deploy")["state"] == "executing")
        return bool(self.data("show", "1")["holder"])

    def command_lives(self) -> bool:
        with open(self.marks / "alive", "rb") as mark:
            try:
                fcntl.flock(mark, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                return True
        return False

    def check_stop_without_server(self, kind: str, outage: Callable[[], None]) -> "subprocess.Popen[bytes]":
        # The term then ends a second later on the server, which leaves a busy machine time for the kill.
        def delay(request: Request, forward: Callable[[], bytes]) -> bytes:
            time.sleep(1)
            return forward()
        self.relay.policy = delay

        job = self.start_job(*HOLDERS[kind], *STUBBORN)
        self.until(lambda: self.marked("alive"))
        outage()
        self.until(lambda: not self.is_held(kind))
        self.assertFalse(self.command_lives())
        self.relay.policy = lambda request, forward: forward()
        return job

    def test_lock_stops_its_command_before_the_term_ends(self) -> None:
        def cut_connections() -> None:
            self.relay.policy = lambda request, forward: b""
        self.job_env["STRATA_RETRY_FOR"] = "0s"
        self.assertEqual(self.check_stop_without_server("lock", cut_connections).wait(PATIENCE_S), 113)

    def test_a_pruned_success_stays_one(self) -> None:
        self.job("once", "--key", "good", "--", "true")
        self.job("once", "--key", "bad", "--", "false", status=1)
        self.person("op", "prune", "--older-than", "1ms")
        self.job("once", "--key", "good", "--", "true", status=113)
        self.job("once", "--key", "good", "--pruned-ok", "--", "true")
        self.job("once", "--key", "bad", "--pruned-ok", "--", "false", status=113)

    def test_once_stops_its_command_before_the_term_ends(self) -> None:
        self.assertEqual(self.check_stop_without_server("once", self.relay.go_silent).wait(PATIENCE_S), 117)
        self.assertEqual(self.data("op", "show", "deploy")["state"], "in_doubt")

    def test_work_stops_its_command_before_the_term_ends(self) -> None:
        self.assertIsNone(self.check_stop_without_server("work", self.relay.go_silent).poll())

    def test_a_grant_that_comes_after_its_term_starts_nothing(self) -> None:
        def hold_back(request: Request, forward: Callable[[], bytes]) -> bytes:
            answer = forward()
            if request.target == "/v1/lock/acquire":
                self.local("lock", "acquire", "deploy", "--wait", "60s")
            return answer
        self.relay.policy = hold_back
        self.job("lock", "deploy", "--ttl", "1s", "--", "touch", "ran", status=113)
        self.assertEqual(list(self.job_dir.iterdir()), [])

    def test_a_signal_before_the_grant_arrives_leaves_the_key_free(self) -> None:
        def interrupt(request: Request, forward: Callable[[], bytes]) -> bytes:
            answer = forward()
            if request.target == "/v1/once/begin":
                job.terminate()
            return answer
        self.relay.policy = interrupt
        job = self.start_job("once", "--key", "mail", "--", "touch", "ran")
        self.assertEqual(job.wait(PATIENCE_S), -15)
        self.assertEqual(list(self.job_dir.iterdir()), [])
        self.assertEqual(self.data("op", "show", "mail")["state"], "proposed")

    def test_renewals_outlast_the_term(self) -> None:
        wait_for_end = 'echo >>"$MARKS/began"; until [ -e "$MARKS/end" ]; do sleep 0.1; done'
        jobs = [self.start_job(*words, "sh", "-c", wait_for_end) for words in HOLDERS.values()]
        self.until(lambda: len(self.marked("began")) == len(jobs))
        time.sleep(TERM_S + 1)
        self.assertEqual([self.is_held(kind) for kind in HOLDERS], [True] * len(jobs))

        (self.marks / "end").touch()
        self.assertEqual([job.wait(PATIENCE_S) for job in jobs], [0] * len(jobs))
        self.assertEqual([self.is_held(kind) for kind in HOLDERS], [False] * len(jobs))

    def test_a_job_that_vanishes_loses_its_claim_and_leaves_a_doubt(self) -> None:
        deploy = ["sh", "-c", 'echo >>"$MARKS/began"; exec sleep 40']
        jobs = [self.start_job(*HOLDERS[kind], *deploy) for kind in ("once", "work")]
        self.until(lambda: len(self.marked("began")) == len(jobs))
        for job in jobs:
            job.kill()

        self.assertEqual(self.job("next", "-q", "--agent", "second", "--wait", "50s").stdout, b"1\n")
        self.job(*HOLDERS["once"], *deploy, status=117)
        self.assertEqual(len(self.marked("began")), len(jobs))


class Wrapping(RemoteWorld):
    def test_a_lock_of_an_ancestor_fails_at_once(self) -> None:
        done = self.job("lock", "db", "--", "sh", "-c", '"$STRATA" lock db --wait 1h -- true', status=115)
        self.assertIn(b"held by an ancestor", done.stderr)

    def test_paths_in_the_home_count_from_there(self) -> None:
        for user in "ann", "bob":
            home = self.marks / user
            home.mkdir()
            done = self.job("once", "--key", "brief", "--", "echo", f"{home}/send", env={"HOME": str(home)})
            self.assertIn(b"/ann/send", done.stdout)


class Work(RemoteWorld):
    def test_the_command_gets_its_task_and_leaves_a_checkpoint_and_a_result(self) -> None:
        self.local("add", "parser", "--key", "p", "--data", "details", "--attempts", "2")
        script = """cat >>"$MARKS/input"
            if [ ! -s "$STRATA_CHECKPOINT" ]; then echo half >"$STRATA_CHECKPOINT"; echo broke >&2; exit 1; fi
            "$STRATA" fact set parser by "$STRATA_TASK_KEY" -q >/dev/null; cat "$STRATA_CHECKPOINT" """
        self.job("work", "--agent", "w", "--limit", "2", "--", "sh", "-c", script)

        task = self.data("show", "1")
        self.assertEqual((task["state"], task["result"], task["commit"]), ("done", "half", ""))
        self.assertEqual([json.loads(line)["data"] for line in self.marked("input")], ["details"] * 2)
        self.assertIn(b"broke", self.local("output", "1").stdout)
        self.assertIn(b"ci.w", self.local("history", "parser").stdout)
        self.assertEqual(list(self.job_dir.iterdir()), [])

    def test_a_brief_and_a_limit_of_attempts(self) -> None:
        self.local("add", "parser")
        done = self.job("work", "--wait", "0s", "--brief", "--attempts", "4", "--", "cat")
        self.assertIn(b"# Task 1: parser", done.stdout)
        self.assertEqual(self.data("show", "1")["rules"]["attempts"], 4)

    def test_dependents_wait_for_the_rest_of_partial_work(self) -> None:
        self.local("add", "parser")
        self.local("add", "grammar")
        self.local("add", "compiler", "--after", "1", "--after", "2")
        # The server dates an attempt's start too late by the time of one request, so the agent first works a while.
        script = '[ "$STRATA_TASK" = 2 ] || { sleep 2; "$STRATA" add errors >&2; }; echo "Partial: no errors."'
        self.job("work", "--agent", "w", "--brief", "--limit", "2", "--", "sh", "-c", script)

        self.assertEqual(self.data("show", "3")["depends"], [1, 2, 4, 5])
        self.assertEqual(self.data("show", "5")["title"], "Finish task 2: grammar")

    def test_a_cancelled_task_stops_its_command(self) -> None:
        self.local("add", "parser")
        job = self.start_job("work", "--limit", "1", "--", "sh", "-c", 'echo >>"$MARKS/began"; exec sleep 100')
        self.until(lambda: self.marked("began"))
        self.local("cancel", "1")
        self.assertIn(b"the command was stopped", job.communicate(timeout=PATIENCE_S)[1])

    def test_a_task_that_was_put_on_hold_is_not_done(self) -> None:
        self.local("add", "parser")
        self.local("add", "grammar", "--channel", "other")
        done = self.job("work", "--limit", "1", "--", "sh", "-c", '"$STRATA" dep add 1 2')
        self.assertIn(b"1 is not done", done.stderr)
        self.assertEqual(self.data("show", "1")["state"], "waiting")


if __name__ == "__main__":
    unittest.main()
