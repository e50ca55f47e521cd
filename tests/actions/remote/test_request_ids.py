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

FORGET_ANSWERS = "UPDATE requests SET status = 0"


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

    def assert_resumes(self, action, arguments):
        """Other writes may follow between the kill and the repeat."""
        first = self.post(action, arguments, action)
        self.assertEqual(first[0], 200, first)
        self.restart_with(FORGET_ANSWERS)
        self.local("count", "others", "+1")
        again = self.post(action, arguments, action)
        self.assertEqual(again[0], 200, again)
        return first[1]["data"], again[1]["data"]

    def test_a_kill_between_the_write_and_its_answer_repeats_no_write(self):
        self.assertEqual(*self.assert_resumes("add", {"title": "deploy"}))
        self.assertEqual(self.task_count(), 1)
        self.assertEqual(*self.assert_resumes("count", {"name": "builds", "change": "+1"}))

    def test_a_write_that_a_power_cut_has_lost_is_made_again(self):
        """Then the id is on the disk, but no write with its tag, and the log ends before it did."""
        self.post("count", {"name": "builds", "change": "+1"}, "a")
        self.restart_with(FORGET_ANSWERS + ", tag = 2, cursor = 1000, position = 1000")
        self.assertEqual(self.post("count", {"name": "builds", "change": "+1"}, "a")[1]["data"]["total"], 2)

    def test_an_interrupted_claim_takes_no_second_task(self):
        for title in "one", "two", "three":
            self.local("add", title)
        first, again = self.assert_resumes("next", {})
        self.assertEqual((again["seq"], again["token"]), (1, first["token"]))
        first, again = self.assert_resumes("done", {"id": "1", "next": True})
        self.assertEqual((again["seq"], again["token"], again["ended"]), (2, first["token"], 1))
        self.assertEqual(len(self.data("ready")), 1)

    def test_an_interrupted_claim_that_has_ended_is_not_handed_out(self):
        for title in "one", "two":
            self.local("add", title)
        self.post("next", {}, "a")
        self.restart_with(FORGET_ANSWERS)
        self.local("claim", "1", "--take-over", "--agent", "ann")
        self.assert_unknown(self.post("next", {}, "a"))
        self.assertEqual(len(self.data("ready")), 1)

    def test_an_interrupted_reopening_keeps_a_later_result(self):
        for task, end in ("1", "done"), ("2", "cancel"):
            self.local("add", end)
            self.local(end, task)
            self.assertEqual(self.post("reopen", {"id": task}, end)[0], 200)
            self.restart_with(FORGET_ANSWERS)
            self.local("done", task, "--result", "later")
            self.assertEqual(self.post("reopen", {"id": task}, end)[0], 200)
            self.assertEqual(self.data("show", task)["result"], "later")

    def test_an_interrupted_rejection_leaves_the_next_review_alone(self):
        self.local("add", "one", "--review")
        self.local("done", "1", "--agent", "ann")
        self.assertEqual(self.post("reject", {"id": "1", "text": "no"}, "a")[0], 200)
        self.restart_with(FORGET_ANSWERS)
        self.local("done", "1", "--agent", "ann")
        self.local("claim", "1", "--review", "--agent", "bob")
        self.assertEqual(self.post("reject", {"id": "1", "text": "no"}, "a")[0], 200)
        self.local("claim", "1", "--review", "--agent", "cid", status=5)

    def test_an_interrupted_failure_uses_one_attempt(self):
        self.local("add", "claimed", "--attempts", "2")
        self.local("add", "assigned", "--attempts", "2", "--for", "ci@box")
        self.post("claim", {"id": "1"}, "take")
        for task in "1", "2":
            self.assertEqual(self.post("fail", {"id": task, "retry_in_ms": 1}, task)[0], 200)
            self.restart_with(FORGET_ANSWERS)
            self.assertEqual(self.post("fail", {"id": task, "retry_in_ms": 1}, task)[0], 200)
            shown = self.data("show", task)
            self.assertEqual((shown["retries"], shown["state"] == "failed"), (1, False))

    def test_an_interrupted_reader_gets_the_messages_that_it_has_marked_as_read(self):
        for action, arguments in ("inbox", {"ack": True}), ("wait", {}):
            self.local("send", "ci", "first", "--create")
            first = self.post(action, arguments, action)
            self.restart_with(FORGET_ANSWERS)
            self.local("send", "ci", "second")
            self.assertEqual(self.post(action, arguments, action), first)
            self.assertEqual([message["text"] for message in self.data("inbox", "--ack", "--agent", "ci")], ["second"])

    def test_an_interrupted_operation_gets_its_own_grant(self):
        first, again = self.assert_resumes("op/begin", {"key": "mail"})
        self.assertEqual((again["answer"], again["token"]), ("run", first["token"]))
        self.assertEqual(self.post("op/begin", {"key": "mail"}, "another")[1]["data"]["answer"], "in_progress")

    def test_writes_that_are_archived_since_are_not_made_again(self):
        self.add("a")
        self.restart_with(FORGET_ANSWERS)
        self.person("archive", "--older-than", "0s")
        self.assert_unknown(self.add("a"))
        self.assertEqual(self.task_count(), 1)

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
            self.restart_with(FORGET_ANSWERS)
            return b""
        self.local("fact", "set", "api", "port", "8080")
        self.relay.policy = lose_first_answer
        self.job("fact", "unset", "api", status=7)
        self.local("fact", "get", "api", "port", status=1)

    def test_an_answer_goes_after_an_hour(self):
        self.post("add", {"title": "a private title"}, "a")
        self.restart_with(f"UPDATE requests SET time_ms = {int(time.time() - 3601) * 1000}")
        self.post("fact/list", {}, "b")
        files = self.box / ".strata"
        self.until(lambda: not any(b"a private title" in path.read_bytes() for path in files.glob("requests.db*")))


if __name__ == "__main__":
    unittest.main()
