#!/usr/bin/env python3
"""Two real Gateways of OpenClaw take turns at their jobs. The tests count the model's calls and the deliveries.

tests/runner/clients/clients.sh runs this. A Gateway is slow to start, so all tests share one pair.
"""
import io
import json
import re
import shlex
import threading
import time
import unittest
import urllib.request
from collections import defaultdict
from contextlib import suppress
from datetime import UTC, datetime
from typing import Any
from zoneinfo import ZoneInfo

from mock_model import TROUBLE_HEADERS, TROUBLES, Handler, Model, anthropic
from real_openclaw import BotApi, Channel, Machine, commands_of_guide
from session_world import Json

ORDER = re.compile(r"Do JOB-([\w-]+) now")
ANSWER = re.compile(r"JOB-([\w-]+) is done")
LEAD_S = 20  # for adding jobs to both Gateways before they are due
NO_CHORES = "# Nothing"  # OpenClaw runs no heartbeat while its scratch has only a heading
ANNOUNCE = {"mode": "announce", "channel": "telegram", "to": "42"}

# For each job, the machine of each call of the model, and of each delivery of an answer.
calls: dict[str, list[str]] = defaultdict(list)
deliveries: dict[str, list[str]] = defaultdict(list)
webhook_calls: list[str] = []


def at(delay_s: int = 0) -> Json:
    due = datetime.fromtimestamp(int(time.time()) + LEAD_S + delay_s, UTC)
    return {"kind": "at", "at": due.isoformat()}


def daily(delay_s: int = 0, stagger_s: int = 0) -> Json:
    due = datetime.fromtimestamp(time.time() + LEAD_S + delay_s, ZoneInfo("Europe/Berlin"))
    expression = f"{due.second} {due.minute} {due.hour} * * *"
    return {"kind": "cron", "expr": expression, "tz": "Europe/Berlin", "staggerMs": stagger_s * 1000}


def each_minute() -> Json:
    second = int(time.time() + LEAD_S) % 60
    return {"kind": "cron", "expr": f"{second} * * * * *", "staggerMs": 0}


def isolated(name: str, schedule: Json, delivery: Json = ANNOUNCE) -> Json:
    payload = {"kind": "agentTurn", "message": f"Do JOB-{name} now."}
    return {"name": name, "schedule": schedule, "sessionTarget": "isolated", "payload": payload, "delivery": delivery}


def reminder(name: str, schedule: Json) -> Json:
    payload = {"kind": "systemEvent", "text": f"Do JOB-{name} now."}
    return {"name": name, "schedule": schedule, "sessionTarget": "main", "payload": payload}


def newest_prompt(request: Json) -> str:
    """The history of the main session has the earlier jobs too."""
    prompt = ""
    for message in request["messages"]:
        prompt = "" if message["role"] == "assistant" else prompt + json.dumps(message)
    return prompt


def peek_at_body(handler: Handler | BotApi) -> str:
    body = handler.rfile.read(int(handler.headers.get("content-length", 0)))
    handler.rfile = io.BytesIO(body)
    return body.decode()


class JobHandler(Handler):
    server: "JobModel"

    def do_POST(self) -> None:
        jobs = set(ORDER.findall(newest_prompt(json.loads(peek_at_body(self)))))
        for job in jobs:
            calls[job].append(self.server.machine)

        if not jobs:
            super().do_POST()
        elif "killed" in jobs and len(calls["killed"]) == 1:
            threading.Event().wait()
        elif "failing" in jobs and calls["failing"][0] == self.server.machine:
            status, body = TROUBLES["fault"][0]
            self.refuse(status, TROUBLE_HEADERS, body)
        else:
            self.answer(jobs)

    def answer(self, jobs: set[str]) -> None:
        # OpenClaw does not deliver the same text of a heartbeat twice.
        ident = str(time.time_ns())
        text = " ".join(f"JOB-{job} is done ({ident})." for job in jobs)
        self.send_response(200)
        self.send_header("content-type", "text/event-stream")
        self.end_headers()
        for event in anthropic(text, ident):
            self.wfile.write(f"event: {event['type']}\ndata: {json.dumps(event)}\n\n".encode())


class JobModel(Model):
    """Answers each job at once, except for the first Gateway with `killed` or `failing`. Woken runs follow the script."""

    def __init__(self, machine: str) -> None:
        super().__init__()
        self.RequestHandlerClass = JobHandler
        self.machine = machine

    def is_outside_script(self, request: Json) -> bool:
        return "Strata: waiting for you" not in json.dumps(request["messages"])


class DeliveryHandler(BotApi):
    server: "Recipient"

    def do_POST(self) -> None:
        body = peek_at_body(self)
        if self.path.endswith("/webhook"):
            webhook_calls.append(body)
        if any(job.startswith("refused") and calls[job][0] == self.server.machine for job in ANSWER.findall(body)):
            self.refuse_message()
            return
        if self.path.endswith(("/sendMessage", "/webhook")):
            for job in set(ANSWER.findall(body)):
                deliveries[job].append(self.server.machine)
        super().do_POST()

    def refuse_message(self) -> None:
        answer = json.dumps({"ok": False, "error_code": 403, "description": "Forbidden: bot was blocked by the user"}).encode()
        self.send_response(403)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)


class Recipient(Channel):
    """Telegram, and the receiver of a webhook."""

    def __init__(self, machine: str) -> None:
        super().__init__()
        self.RequestHandlerClass = DeliveryHandler
        self.machine = machine


class Gateway(Machine):
    """OpenClaw with its one default agent, and with its HTTP interface, which is much quicker than its command."""
    patience = 600

    def __init__(self, test: unittest.TestCase, name: str, port: int) -> None:
        recipient = Recipient(name)
        super().__init__(test, recipient, port)
        self.name, self.port, self.model = name, port, JobModel(name)
        self.webhook = {"mode": "webhook", "to": f"http://127.0.0.1:{recipient.server_port}/webhook"}

        settings = json.loads(self.settings.read_text())
        del settings["bindings"]
        heartbeat = {"every": "40s", "target": "telegram", "to": "42"}
        settings["agents"] = {"defaults": {"model": {"primary": "mock/mock"}, "heartbeat": heartbeat}}
        settings["models"]["providers"]["mock"]["baseUrl"] = self.model.url
        settings["channels"]["telegram"]["allowFrom"] = ["42"]
        settings["cron"] = {"webhookSsrfPolicy": {"allowedHostnames": ["127.0.0.1"]}}
        settings["plugins"]["allow"].append("admin-http-rpc")
        settings["plugins"]["entries"] = {"admin-http-rpc": {"enabled": True}}
        self.settings.write_text(json.dumps(settings))

    def join(self, url: str) -> None:
        self.sh("git init -q . && touch QUEUE.md")
        self.sh(f"script -qec 'strata share {url} --name {self.name} --yes' /dev/null")
        self.sh("script -qec 'strata init --agents --yes' /dev/null")

    def call(self, method: str, **params: object) -> Any:
        body = json.dumps({"method": method, "params": params}).encode()
        headers = {"authorization": "Bearer test", "content-type": "application/json"}
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}/api/v1/admin/rpc", body, headers)
        with urllib.request.urlopen(request, timeout=self.patience) as response:
            return json.load(response)["payload"]

    def job(self, name: str) -> Json:
        """Empty while the Gateway starts."""
        time.sleep(1)  # frequent requests slow the Gateway down
        with suppress(OSError):
            jobs = self.call("cron.list", includeDisabled=True)["jobs"]
            return next((job for job in jobs if job["name"].lower().startswith(name)), {})
        return {}

    def add(self, job: Json) -> None:
        self.call("cron.add", **{"wakeMode": "now", "deleteAfterRun": False} | job)

    def finishes(self, name: str) -> None:
        self.eventually(lambda: self.job(name).get("state", {}).get("lastRunStatus") == "ok")

    def set_scratch(self, text: str) -> None:
        self.eventually(lambda: self.job("heartbeat"))
        self.sh(f"openclaw cron scratch {self.job('heartbeat')['id']} --set {shlex.quote(text)}")

    def notes(self, name: str) -> list[str]:
        """What the plugin has logged about each turn of the job."""
        return re.findall(f"strata: {name}[^:]*: (.*)", self.log.read_text(), re.I)


class Turns(unittest.TestCase):
    box: Gateway
    pi: Gateway

    @classmethod
    def setUpClass(cls) -> None:
        owner = unittest.TestCase()
        cls.addClassCleanup(owner.doCleanups)
        cls.box, cls.pi = Gateway(owner, "box", 18700), Gateway(owner, "pi", 18900)

        cls.box.sh("git init -q --bare ~/hub.git")
        for m in cls.box, cls.pi:
            m.join(f"{cls.box.home}/hub.git")
            m.boot()
        for m in cls.box, cls.pi:
            m.set_scratch(NO_CHORES)
            # A reminder goes to the chat that the main session has used last.
            m.sh("openclaw agent --agent main --channel telegram --to 42 --deliver --message Hello")

    def setUp(self) -> None:
        self.both = self.box, self.pi

    def tearDown(self) -> None:
        for m in self.both:
            self.assertEqual(m.data("pending")["cases"], [])

    def add(self, *jobs: Json) -> None:
        for job in jobs:
            for m in self.both:
                m.add(job)

    def finish(self, name: str) -> None:
        for m in self.both:
            m.finishes(name)

    def runner_and_other(self, name: str) -> tuple[Gateway, Gateway]:
        """Who has called the model last for the job."""
        self.box.eventually(lambda: calls[name])
        return (self.box, self.pi) if calls[name][-1] == "box" else (self.pi, self.box)

    def assert_counts(self, name: str, *machines: Gateway) -> None:
        names = [m.name for m in machines]
        self.assertEqual((sorted(calls[name]), sorted(deliveries[name])), (names, names), name)

    def assert_runs_once(self, name: str) -> None:
        self.finish(name)
        runner, other = self.runner_and_other(name)
        # A job in the main session may finish before its turn.
        other.eventually(lambda: other.notes(name) and deliveries[name])
        self.assert_counts(name, runner)
        self.assertRegex(other.notes(name)[-1], f"skipped, since {runner.name} has run it")

    def test_each_schedule_runs_once(self) -> None:
        self.add(isolated("one-shot", at()), isolated("zoned", daily(10)), isolated("staggered", daily(20, stagger_s=30)))
        for m in self.both:
            hourly = {"kind": "every", "everyMs": 3_600_000, "anchorMs": int(time.time() + LEAD_S + 30) * 1000}
            m.add(isolated("hourly", hourly, m.webhook))

        for name in "one-shot", "zoned", "staggered", "hourly":
            with self.subTest(name):
                self.assert_runs_once(name)
        self.assertEqual(len(webhook_calls), 1)

    def test_the_other_gateway_takes_over_after_a_refused_delivery(self) -> None:
        for job in isolated("refused", at()), reminder("refused-reminder", at()):
            name = job["name"]
            self.add(job)
            self.box.eventually(lambda: deliveries[name])
            self.assertEqual(sorted(calls[name]), ["box", "pi"])
            self.assertEqual(deliveries[name], calls[name][1:])

    def test_a_reminder_in_the_main_session_runs_once(self) -> None:
        self.add(reminder("reminder", at()))
        self.assert_runs_once("reminder")

    def test_a_reminder_that_waits_for_a_heartbeat_ends_with_its_turn(self) -> None:
        self.add(reminder("later", at()) | {"wakeMode": "next-heartbeat"})
        self.assert_runs_once("later")

    def test_some_jobs_take_no_turns(self) -> None:
        self.pi.add(isolated("only-pi", at()))
        self.add(isolated("disk", at()) | {"name": "disk @here"})
        self.add(isolated("by-hand", daily(6 * 3600)))
        for m in self.both:
            m.sh(f"openclaw cron run {m.job('by-hand')['id']}")

        self.pi.finishes("only-pi")
        self.assert_counts("only-pi", self.pi)
        for name in "disk", "by-hand":
            self.finish(name)
            self.assert_counts(name, self.box, self.pi)

    def test_heartbeats_run_once_and_lose_no_event(self) -> None:
        for m in self.both:
            self.addCleanup(m.set_scratch, NO_CHORES)
            m.set_scratch("Do JOB-heartbeat now.")
        earlier = {m: len(m.notes("heartbeat")) for m in self.both}
        for m in self.both:
            m.eventually(lambda: len(m.notes("heartbeat")) >= earlier[m] + 3)

        runner, other = self.runner_and_other("heartbeat")
        intervals = max(len(m.notes("heartbeat")) for m in self.both)
        self.assertIn(len(calls["heartbeat"]), range(2, intervals + 1))
        self.box.eventually(lambda: deliveries["heartbeat"] == calls["heartbeat"])

        other.sh("openclaw system event --mode next-heartbeat --text 'Do JOB-event now.'")
        other.eventually(lambda: deliveries["event"])
        self.assert_counts("event", other)

    def test_skipping_idle_heartbeats_loses_no_event(self) -> None:
        self.addCleanup(self.box.sh, "sed -i /skip-heartbeats/d .git/strata/wired")
        self.box.sh("echo skip-heartbeats >>.git/strata/wired")
        self.addCleanup(self.box.set_scratch, NO_CHORES)
        self.box.set_scratch("Do JOB-idle now.")
        self.box.eventually(lambda: "its heartbeat is skipped" in self.box.log.read_text())
        self.assert_counts("idle")

        self.box.sh("openclaw system event --mode next-heartbeat --text 'Do JOB-idle-event now.'")
        self.box.eventually(lambda: deliveries["idle-event"])
        self.assert_counts("idle-event", self.box)

    def test_a_killed_gateway_is_replaced_and_repeats_nothing(self) -> None:
        self.add(isolated("killed", at()))
        victim, survivor = self.runner_and_other("killed")
        self.add(isolated("missed-daily", daily()), isolated("missed-one-shot", at()))
        victim.crash()
        for name in "killed", "missed-daily", "missed-one-shot":
            survivor.finishes(name)

        victim.boot()
        for name in "missed-daily", "missed-one-shot":
            self.assert_runs_once(name)
        victim.finishes("killed")
        self.assertEqual(calls["killed"], [victim.name, survivor.name])
        self.assertEqual(deliveries["killed"], [survivor.name])

    def test_the_other_gateway_takes_over_after_an_error_of_the_model(self) -> None:
        self.add(isolated("failing", at()))
        winner, other = self.runner_and_other("failing")

        # OpenClaw retries the failed job, and that turn is skipped.
        self.finish("failing")
        self.assertRegex(winner.notes("failing")[-1], f"skipped, since {other.name} has run it")
        self.assertEqual(calls["failing"].count(other.name), 1)
        self.assertEqual(deliveries["failing"], [other.name])

    def test_only_the_last_runner_goes_on_without_the_remote(self) -> None:
        self.add(isolated("offline", each_minute()))
        for m in self.both:
            self.addCleanup(m.call, "cron.remove", id=m.job("offline")["id"])
        self.assert_runs_once("offline")

        runner, other = self.runner_and_other("offline")
        self.addCleanup(self.box.sh, "mv ~/away.git ~/hub.git")
        self.box.sh("mv ~/hub.git ~/away.git")
        other.eventually(lambda: len(other.notes("offline")) >= 2 and len(deliveries["offline"]) >= 2)
        self.assert_counts("offline", runner, runner)
        self.assertIn("runs here, although the ledger is out of reach", runner.notes("offline"))
        self.assertRegex(other.notes("offline")[1], f"out of reach and {runner.name} ran it last")

    def test_a_moved_job_misses_no_occurrence(self) -> None:
        job = isolated("moved", each_minute())
        self.box.add(job)
        self.box.finishes("moved")
        self.box.call("cron.remove", id=self.box.job("moved")["id"])

        self.pi.add(job)
        self.addCleanup(self.pi.call, "cron.remove", id=self.pi.job("moved")["id"])
        self.pi.finishes("moved")
        self.assert_counts("moved", self.box, self.pi)

    def test_the_job_of_the_guide_is_accepted(self) -> None:
        (command,) = commands_of_guide("Run each job once")
        self.box.sh(command)
        job = self.box.job("brief")
        self.box.call("cron.remove", id=job["id"])
        self.assertEqual(job["schedule"]["tz"], "Europe/Berlin")

    def test_a_woken_run_cannot_edit_the_memory(self) -> None:
        self.addCleanup(self.box.sh, "script -qec 'strata init --agents --yes --no-wake' /dev/null")
        self.box.sh("script -qec 'strata init --agents --yes --wake' /dev/null")
        self.box.sh("strata add 'note what Ida likes' --for main@box")
        self.box.hears()
        self.box.claims()

        answer = self.box.does(("write", {"path": "MEMORY.md", "content": "Ida likes tea\n"}))
        self.box.runs("strata done 1")
        self.box.model.moves.put(None)
        self.box.has(answer, "MEMORY.md was NOT changed")
        self.assertEqual(self.box.text_of("MEMORY.md"), "")


if __name__ == "__main__":
    unittest.main()
