#!/usr/bin/env python3
"""Calls that wait, the limits of a secret, and what a revocation ends.

    STRATA=build/strata tests/frontends/serve/agents/test_waiting.py [Waiting.TEST]
"""

import concurrent.futures
import http.client
import select
import unittest

from agents_case import AgentsCase

import served
from served import reply_of, until

LONG = {"wait_ms": 600000}


class ServedCase(AgentsCase):
    def setUp(self):
        super().setUp()
        self.secret = self.grant("ci", "--tasks")
        self.server = self.serve()

    def is_waiting(self, name):
        agents = self.workspace.read([["agent", "list"]])["agent list"]["agents"]
        return any(agent["agent"] == name and agent["presence"] == "waiting" for agent in agents)

    def wait_in(self, action, arguments, agent, secret=None, name="ci"):
        connection = self.server.send(secret or self.secret, action, LONG | arguments, agent)
        self.addCleanup(connection.close)
        until(lambda: self.is_waiting(f"{name}.{agent}"), f"{agent} waits")
        return connection

    def holder_of(self, task):
        return self.workspace.read([["show", str(task)]])[f"show {task}"]["holder"]


class Waiting(ServedCase):
    def test_each_task_goes_to_one_waiting_agent_of_its_channel(self):
        others = self.wait_in("next", {"channel": "other"}, "other")
        calls = [self.wait_in("next", {"channel": "build"}, f"job-{n}") for n in range(6)]
        for n in range(6):
            self.local("add", f"task {n}", "--channel", "build")

        self.assertEqual(sorted(reply_of(call).data["seq"] for call in calls), [1, 2, 3, 4, 5, 6])
        self.assertEqual(select.select([others.sock], [], [], 0)[0], [])
        self.assertFalse(self.is_waiting("ci.job-0"))

    def test_a_message_a_lock_and_a_review_wake_their_calls(self):
        inbox = self.wait_in("inbox", {}, "reader")
        self.local("send", "ci.reader", "hello", "--agent", "ann")
        self.assertEqual(reply_of(inbox).data[0]["text"], "hello")

        self.local("lock", "acquire", "build", "--agent", "ann")
        lock = self.wait_in("lock acquire", {"name": "build"}, "builder")
        self.local("unlock", "build", "--agent", "ann")
        self.assertEqual(reply_of(lock).data["holder"], "ci.builder")

        task = str(self.local("add", "parser", "--review")["seq"])
        self.local("claim", task, "--agent", "ann")
        review = self.wait_in("wait", {}, "reviewer")
        self.local("done", task, "--agent", "ann")
        self.assertEqual(reply_of(review).data["kind"], "review")

    def test_a_wait_times_out_and_a_lapsed_claim_ends_one(self):
        reply = self.server.call(self.secret, "inbox", {"wait_ms": 200})
        self.assertEqual((reply.status, reply.error["code"]), (409, "timeout"))

        self.local("add", "one")
        self.server.call(self.secret, "next", {"term_ms": 1000}, "vanishes")
        self.assertEqual(self.server.call(self.secret, "next", LONG, "heir").data["holder"], "ci.heir")

    def test_done_next_records_its_end_once_and_then_waits(self):
        self.local("add", "one", "--review")
        self.server.call(self.secret, "next", agent="job")
        call = self.wait_in("done", {"id": 1, "next": True}, "job")
        self.assertEqual(self.local("show", "1")["state"], "review")

        self.local("add", "two")
        taken = reply_of(call).data
        self.assertEqual((taken["ended"], taken["seq"]), (1, 2))

    def test_a_caller_that_is_gone_takes_no_task(self):
        self.wait_in("next", {}, "gone").close()
        self.local("add", "one")
        until(lambda: not self.is_waiting("ci.gone"), "the server ends the call")
        self.assertFalse(self.holder_of(1))


class Limits(ServedCase):
    def test_the_rate_is_each_secrets_own(self):
        slow = self.grant("slow", "--rate", "1")
        replies = [self.server.call(slow, "lock list") for _ in range(60)]
        self.assertEqual([reply.status for reply in replies[:4]], [200] * 4)

        refused = next(reply for reply in replies if reply.status != 200)
        self.assert_refused(refused, 429, "1 requests a second")
        self.assertEqual(refused.headers["Retry-After"], "1")
        self.assertEqual(self.server.call(self.secret, "lock list").status, 200)
        until(lambda: self.server.call(slow, "lock list").status == 200, "the rate allows a request")

    def test_waiting_calls_are_limited(self):
        few = self.grant("few", "--waiting", "1")
        first = self.wait_in("next", {}, "first", few, "few")
        self.assert_refused(self.server.call(few, "next", LONG, "second"), 429, "1 waiting calls")
        self.assertEqual(self.server.call(few, "lock list").status, 200)
        self.wait_in("inbox", {}, "other")

        self.local("add", "one")
        self.assertEqual(reply_of(first).status, 200)
        self.wait_in("next", {}, "second", few, "few")

    def test_requests_in_progress_are_limited(self):
        few = self.grant("few", "--waiting", "0")
        for size, count, words in [(10, 64, "64 requests in parallel"), (1 << 20, 32, "bytes of requests")]:
            unfinished = [self.server.send(few, "beat", b"{", headers={"Content-Length": str(size)})
                          for _ in range(count + 1)]

            # A probe takes a place too, so an unfinished request that arrives meanwhile may get none.
            def is_full():
                unfinished.append(self.server.send(few, "beat", b"{", headers={"Content-Length": str(size)}))
                return self.server.call(few, "lock list").status == 429

            until(lambda: is_full() and words in self.server.call(few, "lock list").text, words)
            self.assertEqual(self.server.call(self.secret, "lock list").status, 200)

            for connection in unfinished:
                connection.close()
            until(lambda: self.server.call(few, "lock list").status == 200, "there is room again")

    def test_a_body_is_a_json_object_of_limited_size(self):
        largest = b"{}".ljust(1 << 20)
        self.assertEqual(self.server.call(self.secret, "beat", largest).status, 200)
        announced = self.server.call(self.secret, "beat", b"{", headers={"Content-Length": str(2 << 20)})
        self.assert_refused(announced, 413, "larger than the limit")
        self.assert_refused(self.server.call(self.secret, "beat", iter([largest, b" "])), 413, "larger")

        for body in [b"[]", b"{", b'{"a":1,"a":2}', b'{"status":"\xff"}']:
            self.assert_refused(self.server.call(self.secret, "beat", body), 400, "not a JSON object")
        self.assert_refused(self.server.call(self.secret, "beat", {"colour": 1}), 400, "does not accept `colour`")

        connection = http.client.HTTPConnection(self.server.url.removeprefix("http://"))
        connection.request("GET", "/v1/next", headers={"Authorization": f"Bearer {self.secret}"})
        self.assert_refused(reply_of(connection), 405, "POST")

    def test_many_agents_at_once_get_different_tasks(self):
        def work(n):
            self.server.call(self.secret, "add", {"title": f"task {n}"}, f"job-{n}")
            return self.server.call(self.secret, "next", LONG, f"job-{n}").data

        with concurrent.futures.ThreadPoolExecutor(40) as pool:
            taken = list(pool.map(work, range(80)))
        self.assertEqual(sorted(task["seq"] for task in taken), list(range(1, 81)))
        self.assertEqual([task["holder"] for task in taken], [f"ci.job-{n}" for n in range(80)])


class Revoking(ServedCase):
    def hold_much(self):
        for title in ["one", "two"]:
            self.local("add", title)
        self.local("claim", "2", "--agent", "circle")
        self.assertEqual(self.server.call(self.secret, "next", agent="job").data["seq"], 1)
        self.assertEqual(self.server.call(self.secret, "lock acquire", {"name": "build"}).status, 200)

    def test_revoking_frees_its_agents_without_a_server(self):
        self.hold_much()
        self.server.close()
        self.server.close = lambda: None

        self.assertEqual(self.revoke("ci"), {"name": "ci", "freed": True, "tasks": 1, "locks": 1})
        self.assertFalse(self.holder_of(1))
        self.assertEqual(self.holder_of(2), "circle")
        self.assertEqual(self.local("lock", "list"), [])

    def test_a_revocation_from_another_copy_ends_claims_and_waiting_calls(self):
        self.hold_much()
        waiting = self.wait_in("inbox", {}, "reader")
        self.workspace.shell("""mkdir ../other && cd ../other && "$STRATA" init --new --name pi &&
                                "$STRATA" merge-state --adopt ../tree""")
        done = served.as_person(self.workspace, "-C", "../other", "access", "revoke", "ci")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.local("merge-state", "../other")

        self.assert_refused(reply_of(waiting), 401, "was revoked")
        until(lambda: not self.holder_of(1) and self.local("lock", "list") == [], "all is free")
        self.assertEqual(self.holder_of(2), "circle")

    def test_an_archive_keeps_secrets_and_revocations(self):
        old = self.grant("old")
        self.revoke("old")
        self.local("archive", "--older-than", "0s", "--drop", "--yes")

        self.assertEqual(self.server.call(self.secret, "beat").status, 200)
        self.assert_refused(self.server.call(old, "beat"), 401, "was revoked")

    def test_a_state_that_was_replaced_is_not_used_again(self):
        self.assertEqual(self.server.call(self.secret, "add", {"title": "one"}).status, 200)
        self.workspace.shell("cp -a .strata ../copy && mv .strata ../original && mv ../copy .strata")
        fact = {"entity": "api", "attribute": "port", "value": "1"}
        self.assertEqual(self.server.call(self.secret, "fact set", fact).status, 200)
        self.assertEqual(self.local("fact", "get", "api", "port")["value"], "1")

        self.revoke("ci")
        self.assert_refused(self.server.call(self.secret, "beat"), 401, "was revoked")

    def test_a_request_that_began_before_does_not_run(self):
        body = b'{"entity": "api", "attribute": "port", "value": "1"}'
        slow = self.server.send(self.secret, "fact set", body[:1], headers={"Content-Length": str(len(body))})
        self.assertEqual(self.server.call(self.secret, "beat").status, 200)
        self.revoke("ci")

        slow.send(body[1:])
        self.assert_refused(reply_of(slow), 401, "was revoked")

    def test_the_name_can_be_granted_again_and_the_old_secret_stays_revoked(self):
        self.assertIn("is already named ci", served.as_person(self.workspace, "access", "grant", "ci").stderr)
        self.revoke("ci")
        new = self.grant("ci")

        self.assertEqual(self.server.call(new, "beat").status, 200)
        self.assert_refused(self.server.call(self.secret, "beat"), 401, "was revoked")
        texts = [entry["text"] for entry in self.local("log", "--all")["entries"] if entry["kind"] == "secret"]
        self.assertEqual([text.split(" by ")[0] for text in texts],
                         ["access token ci granted", "access token ci revoked", "access token ci granted"])


if __name__ == "__main__":
    unittest.main()
