#!/usr/bin/env python3
"""The plugin for OpenClaw, in a stand-in for its Gateway. real_openclaw.py has the real one."""
import json
import shutil
import unittest
import uuid
from pathlib import Path

from listed_tools import as_person, cases
from session_world import Json, World

STAND_IN = Path(__file__).resolve().with_name("stand_in_gateway.mjs")
BRIEF = {"action": "send", "target": "42", "message": "the-brief"}
SENT = {"result": {"content": [{"type": "text", "text": "sent, id 77"}]}}
MINUTE_MS = 60_000


class Gateway:
    """Has one run of the agent deploy at a time."""

    def __init__(self, world: World) -> None:
        self.world = world
        self.process = world.start(["node", str(STAND_IN), str(world.root / "plugin.mjs"), str(world.tree)])
        self.context: Json = {"agentId": "deploy"}

    def emit(self, event: str, **given: object) -> Json:
        assert self.process.stdout
        self.world.send(self.process, {"event": event, "given": given, "context": self.context})
        return dict(json.loads(self.process.stdout.readline()))

    def begin_run(self, job: str | None = None) -> None:
        run = uuid.uuid4().hex
        context = {"agentId": "deploy", "runId": run, "sessionId": run, "sessionKey": run}
        if job:
            self.context = context | {"trigger": "cron", "jobId": job}
            self.emit("before_agent_reply")

        self.context = context
        self.emit("before_prompt_build")

    def begin_job(self, name: str, due_ms: int, late_ms: int) -> None:
        job = uuid.uuid4().hex
        self.emit("cron_changed", action="started", jobId=job, runAtMs=due_ms + late_ms,
                  job={"name": name, "state": {"nextRunAtMs": due_ms}})
        self.begin_run(job)

    def claim(self, task: str) -> None:
        self.world.sh(f"STRATA_OPENCLAW_SESSION=deploy/{self.context['runId']} strata claim {task}")

    def send(self, outcome: Json) -> str:
        """The refusal, or "sent"."""
        call = {"toolName": "message", "toolCallId": uuid.uuid4().hex, "params": BRIEF}
        answer = self.emit("before_tool_call", **call)
        if answer.get("block"):
            return str(answer["blockReason"])

        self.emit("after_tool_call", **call, **outcome)
        return "sent"


@unittest.skipUnless(shutil.which("node"), "needs Node.js")
class Plugin(World):
    def setUp(self) -> None:
        super().setUp()
        (self.bin / "openclaw").write_text("#!/bin/sh\n")
        (self.bin / "openclaw").chmod(0o755)
        self.sh("strata init --agents --yes && cp ~/.config/strata/openclaw/strata.js ../plugin.mjs")
        as_person(self, "rules --once-tool message --key-from target")
        self.one, self.two = Gateway(self), Gateway(self)

    def test_a_successor_does_not_send_again(self) -> None:
        self.sh("strata add brief --for deploy")
        self.one.begin_run()
        self.one.claim("1")
        self.assertEqual(self.one.send(SENT), "sent")
        self.one.emit("agent_end", success=False)

        self.two.begin_run()
        self.two.claim("1")
        self.assertRegex(self.two.send(SENT), "ALREADY DONE.*sent, id 77")

    def test_an_error_of_the_channel_is_in_doubt(self) -> None:
        self.one.begin_run()
        self.assertEqual(self.one.send({"error": "timed out"}), "sent")
        self.assertIn("it is unknown whether", self.one.send(SENT))
        self.assertEqual(len(cases(self, "doubt")), 1)

    def test_a_job_sends_once_for_each_time_that_it_is_due(self) -> None:
        self.one.begin_job("brief", 7 * MINUTE_MS, late_ms=0)
        self.assertEqual(self.one.send(SENT), "sent")
        self.two.begin_job("brief", 7 * MINUTE_MS, late_ms=3 * MINUTE_MS)
        self.assertIn("ALREADY DONE", self.two.send(SENT))

        for name, minute in ("brief", 8), ("other", 7):
            self.two.begin_job(name, minute * MINUTE_MS, late_ms=0)
            self.assertEqual(self.two.send(SENT), "sent")


if __name__ == "__main__":
    unittest.main()
