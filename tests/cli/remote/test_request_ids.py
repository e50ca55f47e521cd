#!/usr/bin/env python3
"""A lost answer repeats nothing: what the server answers to a request id that it has seen before."""
import contextlib
import http.client
import json
import sqlite3
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from remote_world import PATIENCE_S, RemoteWorld

NOTED, RUNNING = 0, 1


class RequestIds(RemoteWorld):
    def post(self, action, arguments, request_id, secret=None):
        headers = {"Authorization": f"Bearer {secret or self.secret}", "Idempotency-Key": request_id}
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE_S)) as server:
            server.request("POST", f"/v1/{action}", json.dumps(arguments), headers)
            answer = server.getresponse()
            return answer.status, json.loads(answer.read())

    def add(self, request_id, **more):
        return self.post("add", {"title": "deploy", **more}, request_id)

    def task_count(self):
        return len(self.data("list", "--all"))

    def restart_with(self, statement):
        """Leaves the table as a kill or a power cut at another moment would."""
        self.kill_server()
        with contextlib.closing(sqlite3.connect(self.box / ".strata/requests.db")) as table, table:
            self.assertGreater(table.execute(statement).rowcount, 0)
        self.start_server()

    def assert_unknown(self, answer):
        error = answer[1]["error"]
        self.assertEqual((answer[0], error["code"], error["recorded"]), (409, "outcome_unknown", None))

    def test_a_repeat_gets_the_first_answer_also_after_a_kill(self):
        first = self.add("a")
        self.assertEqual(first[0], 200)
        self.assertEqual(self.add("a"), first)
        self.kill_server()
        self.start_server()
        self.assertEqual(self.add("a"), first)
        self.assertEqual(self.task_count(), 1)

    def test_repeats_at_the_same_moment_write_once(self):
        with ThreadPoolExecutor(8) as pool:
            answers = list(pool.map(self.add, ["a"] * 8))
        self.assertEqual({json.dumps(answer) for answer in answers if answer[0] != 503}, {json.dumps(self.add("a"))})
        self.assertEqual(self.task_count(), 1)

    def test_a_late_repeat_of_a_refused_request_stays_refused(self):
        refusal = self.post("next", {}, "a")
        self.assertEqual(refusal[0], 409)
        self.local("add", "deploy")
        self.assertEqual(self.post("next", {}, "a"), refusal)
        self.assertFalse(self.data("show", "1")["holder"])

    def test_an_id_belongs_to_one_request_of_one_secret(self):
        self.add("a")
        status, answer = self.add("a", priority=1)
        self.assertEqual((status, answer["error"]["message"]), (400, "another request has used this id"))

        other = self.person("access", "grant", "other", "--tasks", "-q").strip()
        self.assertEqual(self.post("add", {"title": "deploy"}, "a", other)[0], 200)
        self.assertEqual(self.task_count(), 2)

    def test_a_kill_between_the_write_and_its_answer_repeats_no_write(self):
        self.add("a")
        self.restart_with(f"UPDATE requests SET state = {RUNNING}")
        self.assert_unknown(self.add("a"))
        self.assertEqual(self.task_count(), 1)

    def test_a_power_cut_repeats_no_write(self):
        self.add("a")
        self.restart_with(f"UPDATE requests SET state = {NOTED}, boot = 0")
        self.assert_unknown(self.add("a"))
        self.assertEqual(self.task_count(), 1)

    def test_an_interrupted_end_is_accepted_and_an_interrupted_claim_takes_no_second_task(self):
        for title in "one", "two", "three":
            self.local("add", title)
        self.post("next", {}, "take")
        self.restart_with(f"UPDATE requests SET state = {RUNNING}")
        self.assert_unknown(self.post("next", {}, "take"))

        self.post("done", {"id": "1"}, "end")
        self.restart_with(f"UPDATE requests SET state = {RUNNING}")
        self.assertEqual(self.post("done", {"id": "1"}, "end")[0], 200)
        self.assertEqual(len(self.data("ready")), 2)

    def test_a_job_that_waits_outlasts_a_kill_of_the_server(self):
        job = self.start_job("next", "--wait", "1m", "--agent", "patient")
        self.until(lambda: self.relay.requests)
        self.until(lambda: b"next" in self.local("agent", "list", "--json").stdout)
        self.kill_server()
        self.start_server()
        self.local("add", "deploy")
        self.assertEqual(job.wait(PATIENCE_S), 0)
        self.assertEqual(self.data("show", "1")["holder"], "ci.patient")

    def test_the_command_line_exits_with_7_if_the_outcome_is_lost(self):
        def lose_first_answer(request, forward):
            answer = forward()
            if len(self.relay.requests) > 1:
                return answer
            self.restart_with(f"UPDATE requests SET state = {RUNNING}")
            return b""
        self.relay.policy = lose_first_answer
        self.job("add", "deploy", status=7)
        self.assertEqual(self.task_count(), 1)

    def test_an_answer_goes_after_an_hour(self):
        self.post("add", {"title": "a private title"}, "a")
        self.restart_with(f"UPDATE requests SET time_ms = {int(time.time() - 3601) * 1000}")
        self.post("fact/list", {}, "b")
        files = self.box / ".strata"
        self.until(lambda: not any(b"a private title" in path.read_bytes() for path in files.glob("requests.db*")))


if __name__ == "__main__":
    unittest.main()
