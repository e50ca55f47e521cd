#!/usr/bin/env python3
"""Scheduled turns and woken runs, with stand-ins for two Gateways. real_turns.py has the real ones."""
import json
import os
import select
import shlex
import shutil
import time
import unittest
import uuid
from pathlib import Path

from session_world import World

STAND_IN = Path(__file__).resolve().with_name("stand_in_gateway.mjs")
POLL = "Follow the heartbeat monitor scratch context when provided."
DAILY = {"kind": "cron", "expr": "0 7 * * *", "tz": "Europe/Berlin"}
DAY_S = 86400
ALARM = {"text": "the smoke alarm went off", "contextKey": None}


def isolated(name="brief", text="Write the brief", schedule=DAILY):
    return {"name": name, "schedule": schedule, "payload": {"kind": "agentTurn", "message": text}}


def reminder(text="Call the dentist"):
    return {"name": text, "schedule": {"kind": "at", "at": "2027-01-05T09:00:00Z"}, "payload": {"kind": "systemEvent", "text": text}}


HEARTBEAT = {"name": "heartbeat-main", "schedule": {"kind": "every", "everyMs": 1800000}, "payload": {"kind": "heartbeat"}}


class Machine(World):
    def __init__(self, test, name, hub):
        super().__init__()
        test.addCleanup(self.doCleanups)
        self.setUp()
        self.tree = self.home / ".openclaw/workspace"
        self.tree.mkdir(parents=True)
        self.plugin = self.home / ".config/strata/openclaw"
        (self.home / ".openclaw/openclaw.json").write_text("{}")
        (self.bin / "openclaw").write_text("#!/bin/sh\necho 9 tools before_tool_call\n")
        (self.bin / "openclaw").chmod(0o755)
        (self.bin / "systemctl").symlink_to("/bin/false")
        self.at_terminal(f"touch QUEUE.md && strata share {hub} --name {name} --yes")

    def at_terminal(self, command, answer="y"):
        return self.sh(f"yes {answer} | head | script -qec {shlex.quote(command)} /dev/null")

    def boot(self, has_event_queues=True):
        sdk = self.plugin / "node_modules/openclaw"
        if has_event_queues:
            sdk.mkdir(parents=True, exist_ok=True)
            (sdk / "package.json").write_text('{"type": "module", "exports": {"./*": "./sdk.js"}}')
            (sdk / "sdk.js").write_text("export const peekSystemEventEntries = () => globalThis.systemEvents;")
        self.gateway = self.start(["node", str(STAND_IN), str(self.plugin / "strata.js"), str(self.tree)])

    def post(self, event, context=None, **given):
        context = {"agentId": "main", "sessionId": "s", "sessionKey": "agent:main:main"} | (context or {})
        self.send(self.gateway, {"event": event, "given": given, "context": context})

    def answer(self):
        return json.loads(self.gateway.stdout.readline())

    def emit(self, event, context=None, **given):
        self.post(event, context, **given)
        return self.answer()

    def start_job(self, job, is_due=True):
        self.job_id = uuid.uuid4().hex
        self.emit("cron_changed", action="started", jobId=self.job_id, runAtMs=1000,
                  job=job | {"state": job.get("state", {}) | {"nextRunAtMs": 1000 if is_due else 2000}})

    def post_turn(self, job, scratch=""):
        kind = job["payload"]["kind"]
        context = {"trigger": "cron", "jobId": self.job_id} if kind == "agentTurn" else {"trigger": "heartbeat"}
        prompt = job["payload"].get("text", f"{POLL}\n{scratch}")
        self.post("before_agent_reply", context, cleanedBody=f"{prompt}\nCurrent time: {time.time()}")

    def begins(self, job, scratch="", is_due=True):
        """Whether the model is called."""
        self.start_job(job, is_due)
        self.post_turn(job, scratch)
        return not self.answer().get("handled")

    def finish(self, status="ok", **delivery):
        self.emit("cron_changed", action="finished", jobId=self.job_id, status=status, **delivery)
        self.eventually(lambda: not self.sh(f"pgrep -P {self.gateway.pid} || true"))

    def runs(self, job, scratch="", is_due=True):
        is_called = self.begins(job, scratch, is_due)
        self.finish()
        return is_called

    def waits_for(self, job):
        self.start_job(job)
        self.post_turn(job)
        self.assertEqual(select.select([self.gateway.stdout], [], [], 2)[0], [])

    def last_log(self):
        return self.emit("seen")["log"][-1]


@unittest.skipUnless(shutil.which("node"), "needs Node.js")
class Gateways(World):
    def setUp(self):
        super().setUp()
        self.hub = self.root / "hub"
        self.sh(f"git init -q --bare {self.hub}")

    def machine(self, name, options=""):
        m = Machine(self, name, self.hub)
        m.sh(f"strata init --agents --yes {options} && strata sync")
        return m

    def two_gateways(self):
        box, pi = self.machine("box"), self.machine("pi")
        box.sh("strata sync")
        box.boot()
        pi.boot()
        return box, pi

    def pushes(self):
        return int(self.sh(f"git -C {self.hub} rev-list --count refs/strata/ledger"))


class Turns(Gateways):
    def test_each_kind_of_job_runs_once_whoever_comes_first(self):
        box, pi = self.two_gateways()
        for job in isolated(), reminder(), HEARTBEAT:
            before = self.pushes()
            self.assertEqual([m.runs(job) for m in (box, pi, pi, box)], [True, False, True, False])
            self.assertEqual(self.pushes() - before, 4)
            self.assertIn("skipped, since box has run it", pi.emit("seen")["log"][-2])
        self.assertEqual(box.data("pending")["cases"] + pi.data("pending")["cases"], [])

    def test_a_standby_skips_what_it_has_missed_and_then_takes_over(self):
        box, pi = self.two_gateways()
        self.assertEqual([m.runs(isolated()) for m in (box, box, box, pi, pi)], [True, True, True, False, True])

    def test_a_run_stops_counting_when_the_job_is_due_again(self):
        box, pi = self.machine("box"), self.machine("pi")
        passed = self.root / "passed"
        for m in box, pi:
            m.sh(f"strata sync && ln -sf {Path(os.environ['STRATA_MORTAL']).resolve()} {m.bin}/strata")
            m.env["STRATA_PASSED"] = str(passed)
            m.boot()

        with_seconds = isolated(schedule=DAILY | {"expr": "30 0 7 * * *"})
        weekly = isolated(schedule={"kind": "every", "everyMs": 7 * DAY_S * 1000})
        yearly = isolated(schedule=DAILY | {"expr": f"0 7 1 {(time.gmtime().tm_mon + 5) % 12 + 1} *"})
        jobs = isolated(), with_seconds, HEARTBEAT, weekly, yearly, reminder()
        self.assertTrue(all(box.runs(job) for job in jobs))
        passed.write_text(f"{2 * DAY_S}\n")
        self.assertEqual([pi.runs(job) for job in jobs], [True, True, True, False, False, False])

    def test_a_zone_that_only_node_knows_loses_no_occurrence(self):
        box, pi = self.machine("box"), self.machine("pi")
        passed = self.root / "passed"
        (self.root / "zones").mkdir()
        for m in box, pi:
            m.sh(f"strata sync && ln -sf {Path(os.environ['STRATA_MORTAL']).resolve()} {m.bin}/strata")
            m.env |= {"STRATA_PASSED": str(passed), "TZDIR": str(self.root / "zones")}
            m.boot()

        def due_in(minutes, zone, offset_s):
            due = time.gmtime(time.time() + offset_s + 60 * minutes)
            return isolated(schedule={"kind": "cron", "expr": f"{due.tm_min} {due.tm_hour} * * *", "tz": zone})

        zones = ("Asia/Calcutta", 19800), ("America/Buenos_Aires", -10800)
        jobs = [due_in(minutes, *zone) for zone in zones for minutes in (50, 70)]
        self.assertTrue(all(box.runs(job) for job in jobs))
        passed.write_text("3600\n")
        self.assertEqual([pi.runs(job) for job in jobs], [True, False, True, False])

    def test_catching_up_does_not_use_up_the_present_run(self):
        box, pi = self.two_gateways()
        missed = isolated() | {"state": {"lastRunAtMs": int(time.time() - 3 * DAY_S) * 1000}}
        self.assertEqual([box.runs(isolated()), pi.runs(missed), pi.runs(isolated())], [True, False, False])

    def test_only_a_delivery_that_is_known_to_have_failed_is_repeated(self):
        box, pi = self.two_gateways()
        refused = {"deliveryStatus": "not-delivered", "deliveryError": "403"}
        for name, is_repeated, delivery in (
            ("refused", True, refused | {"completionStatus": "failed"}),
            ("best effort", True, refused | {"completionStatus": "succeeded"}),
            ("silent", False, {"deliveryStatus": "not-delivered", "completionStatus": "succeeded"}),
            ("unknown", False, {"deliveryStatus": "unknown", "deliveryError": "timeout", "completionStatus": "unknown"}),
            ("absent", False, {}),
        ):
            self.assertTrue(box.begins(isolated(name)))
            box.finish(**delivery)
            self.assertEqual(pi.runs(isolated(name)), is_repeated, name)

    def test_a_reminder_is_taken_over_too(self):
        box, pi = self.two_gateways()
        self.assertTrue(box.begins(reminder()))
        pi.waits_for(reminder())
        box.finish("error")
        self.assertEqual(pi.answer(), {})
        pi.finish()

        # If OpenClaw gives up on the waiting turn, the other Gateway still has the run.
        self.assertTrue(box.begins(reminder("slow")))
        pi.waits_for(reminder("slow"))
        pi.post("cron_changed", action="finished", jobId=pi.job_id, status="error")
        self.assertIn({"handled": True}, [pi.answer(), pi.answer()])

    def test_a_waiting_gateway_takes_over_after_a_failure_or_a_kill(self):
        box, pi = self.two_gateways()
        for name, mishap in ("fails", lambda: box.finish("error")), ("exits", box.gateway.kill):
            self.assertTrue(box.begins(isolated(name)))
            pi.waits_for(isolated(name))
            mishap()
            self.assertEqual(pi.answer(), {})
            pi.finish()

        box.boot()
        self.assertFalse(box.runs(isolated("exits")))
        self.assertTrue(box.begins(isolated("is killed")))
        pi.waits_for(isolated("is killed"))
        box.kill(box.gateway)
        self.assertEqual(pi.answer(), {})
        pi.finish()
        self.assertEqual(box.data("pending")["cases"] + pi.data("pending")["cases"], [])

    def test_a_waiting_gateway_skips_after_a_success(self):
        box, pi = self.two_gateways()
        self.assertTrue(box.begins(isolated()))
        pi.waits_for(isolated())
        box.finish()
        self.assertEqual(pi.answer(), {"handled": True, "reply": {}})

    def test_a_heartbeat_does_not_wait_and_counts_the_active_run(self):
        box, pi = self.two_gateways()
        self.assertTrue(box.begins(HEARTBEAT))
        self.assertFalse(pi.runs(HEARTBEAT))
        box.finish()
        self.assertTrue(pi.runs(HEARTBEAT))

    def test_a_reminder_whose_job_has_finished_is_done_only_with_its_turn(self):
        box, pi = self.two_gateways()
        for text, mishap, answer in (
            ("is answered", lambda: box.emit("agent_end", success=True), {"handled": True}),
            ("is killed", lambda: (box.emit("agent_end", success=False), box.gateway.kill()), {}),
        ):
            for m in box, pi:
                m.start_job(reminder(text))
                m.finish()
            box.post_turn(reminder(text))
            self.assertEqual(box.answer(), {})
            pi.post_turn(reminder(text))
            self.assertEqual(select.select([pi.gateway.stdout], [], [], 2)[0], [])
            mishap()
            self.assertEqual(pi.answer(), answer)

    def test_a_signal_to_the_hooks_neither_frees_a_run_nor_starts_a_second(self):
        box, pi = self.two_gateways()
        self.assertTrue(box.begins(isolated()))
        pi.waits_for(isolated())
        for m in box, pi:
            m.sh(f"kill $(pgrep -P {m.gateway.pid})")
        self.assertTrue(pi.answer()["handled"])
        pi.finish()
        box.finish()
        self.assertFalse(pi.runs(isolated()))

    def test_some_jobs_run_on_each_machine(self):
        box, pi = self.two_gateways()
        for job in isolated("disk@here"), isolated("Memory Dreaming Promotion"), isolated(schedule={"kind": "on-exit"}):
            self.assertTrue(box.runs(job) and pi.runs(job), job)
        self.assertTrue(box.runs(isolated()) and pi.runs(isolated(), is_due=False))
        self.assertTrue(pi.runs(isolated(text="Write another brief")))
        self.assertTrue(box.runs(HEARTBEAT, "check box") and pi.runs(HEARTBEAT, "check pi"))

    def test_a_reworded_job_is_one_item_until_it_is_answered_or_has_one_text(self):
        box, pi = self.two_gateways()

        def items():
            for m in box, pi, box:
                m.sh("strata sync")
            here, there = ({item["evidence"]["job"]: item for item in m.data("pending")["cases"]} for m in (box, pi))
            self.assertEqual([item["id"] for item in here.values()], [item["id"] for item in there.values()])
            return here

        def runs(name):
            return [box.runs(isolated(name, "With the weather")), pi.runs(isolated(name))]

        self.assertTrue(box.runs(HEARTBEAT, "check box") and pi.runs(HEARTBEAT, "check pi"))
        for name in "same", "different", "aligned":
            self.assertEqual(runs(name), [True, True])
        found = items()
        self.assertEqual(sorted(found), ["aligned", "different", "same"])

        for name in "same", "different":
            box.sh(next(answer["command"] for answer in found[name]["answers"] if answer["name"] == name))
        self.assertFalse(pi.runs(isolated("aligned", "With the weather")))
        self.assertEqual(items(), {})
        self.assertEqual([runs("same"), runs("different")], [[True, False], [True, True]])

    def test_a_skipped_turn_loses_no_system_event(self):
        box, pi = self.two_gateways()
        box.runs(HEARTBEAT)
        pi.emit("queue", events=[ALARM])
        self.assertTrue(pi.runs(HEARTBEAT))

        box.runs(HEARTBEAT)
        notice = {"text": "the brief was delivered", "contextKey": "cron-direct-delivery:7"}
        pi.emit("queue", events=[notice])
        pi.start_job(HEARTBEAT)
        pi.emit("queue", events=[])
        pi.post_turn(HEARTBEAT)
        self.assertEqual(pi.answer(), {"handled": True})
        self.assertEqual(pi.emit("seen")["queue"], [notice])

    def test_without_the_ledger_only_the_last_runner_goes_on(self):
        box, pi = self.two_gateways()
        self.assertEqual([m.runs(isolated()) for m in (box, pi)], [True, False])
        self.assertTrue(pi.runs(isolated("only on pi")))
        self.hub.rename(self.root / "away")
        self.assertEqual([m.runs(isolated()) for m in (pi, box)], [False, True])
        self.assertIn("box ran it last", pi.last_log())
        self.assertTrue(pi.runs(isolated("only on pi")) and pi.runs(isolated("new on pi")))

    def test_turns_go_on_after_old_runs_are_dropped(self):
        box, pi = self.two_gateways()
        for _ in range(5):
            box.runs(isolated())
        pi.sh("strata sync")
        box.at_terminal("strata sync && strata archive --older-than 0s --drop --yes")
        self.assertEqual(box.data("op list"), [])
        self.assertEqual([m.runs(isolated()) for m in (box, pi, pi, box)], [True, False, True, False])
        self.assertIn("/7)", box.last_log())

    def test_a_single_gateway_pushes_nothing(self):
        box, pi = self.machine("box"), self.machine("pi", "--no-take-turns")
        box.sh("strata sync")
        before = self.pushes()
        for m in box, pi:
            m.boot()
            self.assertTrue(m.runs(isolated()))
        self.assertEqual(self.pushes(), before)

        pi.sh("strata init --agents --take-turns && strata uninit --yes")
        box.sh("strata sync")
        self.assertTrue(box.runs(isolated()))
        self.assertEqual(box.data("op list"), [])

    def test_a_machine_stays_exempt_until_it_takes_turns_again(self):
        box, pi = self.two_gateways()
        for number, (options, runs) in enumerate((("--no-take-turns", True), ("", True), ("--take-turns", False))):
            pi.sh(f"strata init --agents --yes {options} && strata sync")
            box.sh("strata sync")
            before = self.pushes()
            self.assertEqual([m.runs(isolated(str(number))) for m in (box, pi)], [True, runs])
            self.assertEqual(self.pushes() == before, runs)

        for options in "--no-take-turns", "--agents --take-turns --no-take-turns":
            self.assertIn("give --agents, and either", pi.sh(f"strata init {options}", 2))
        self.assertIn("works only in", self.sh("strata init --agents --no-take-turns 2>&1"))

    def test_an_earlier_installation_is_renewed_and_names_each_skipped_job_once(self):
        box, pi = self.machine("box"), self.machine("pi")

        def is_outdated():
            return any(w["kind"] == "old_plugin" for w in pi.data("status").get("warnings", []))

        self.assertFalse(is_outdated())
        for damage in "sed -i /take-turns/d .git/strata/wired", f"echo // >>{pi.plugin}/strata.js":
            pi.sh(damage)
            self.assertTrue(is_outdated())
            self.assertIn("openclaw gateway restart", pi.sh("strata init --agents --yes 2>&1"))
            self.assertFalse(is_outdated())

        for m in pi, box:
            m.sh("strata sync")
            m.boot()
        self.assertTrue(pi.runs(isolated("only on pi")))
        self.assertEqual([m.runs(isolated("disk")) for m in (box, pi, box, pi)], [True, False, True, False])
        (item,) = pi.data("pending")["cases"]
        self.assertIn('"disk"', item["title"])

        pi.at_terminal(item["answers"][0]["command"])
        self.assertEqual([m.runs(isolated("disk")) for m in (box, pi)], [True, False])
        self.assertEqual(pi.data("pending")["cases"], [])


class OneGateway(Gateways):
    def test_init_asks_what_an_earlier_yes_has_left_open(self):
        m = self.machine("box")
        m.at_terminal("strata init --agents")
        self.assertLessEqual({"wake", "skip-heartbeats"}, set((m.tree / ".git/strata/wired").read_text().split()))

    def test_only_a_scheduled_heartbeat_without_events_is_idle(self):
        m = self.machine("box", "--skip-heartbeats")
        m.boot()
        self.assertFalse(m.runs(HEARTBEAT))
        m.post_turn(HEARTBEAT)
        self.assertEqual(m.answer(), {})

        # The event comes while the heartbeat waits, and the turn takes it before the hook.
        m.start_job(HEARTBEAT)
        m.emit("queue", events=[ALARM])
        time.sleep(0.25)
        m.emit("seen")
        m.emit("queue", events=[])
        m.post_turn(HEARTBEAT)
        self.assertEqual(m.answer(), {})

    def test_an_older_openclaw_loads_the_plugin_and_keeps_its_heartbeats(self):
        m = self.machine("box", "--skip-heartbeats")
        m.boot(has_event_queues=False)
        self.assertTrue(m.runs(HEARTBEAT))

    def test_a_woken_run_cannot_edit_the_memory(self):
        m = self.machine("box", "--wake")
        m.sh("strata add inbox --for main && ln -s MEMORY.md link.md && echo tea >MEMORY.md")
        m.boot()
        m.emit("start")
        m.eventually(lambda: m.emit("seen")["woken"])
        call = m.emit("seen")["woken"][0]
        self.assertIn("only the `message` tool reaches people", call["message"])

        def refusal(context, tool, **params):
            return m.emit("before_tool_call", context, toolName=tool, toolCallId="1", params=params).get("blockReason", "")

        woken = {"sessionKey": call["sessionKey"]}
        for path in "MEMORY.md", "./USER.md", f"{m.tree}/memory/../MEMORY.md", "~/.openclaw/workspace/USER.md", "link.md":
            self.assertIn("strata fact set", refusal(woken, "edit", path=path), path)
            self.assertIn("NOT changed", refusal(woken, "apply_patch", input=f"*** Begin Patch\n*** Update File: {path}\n"))
            self.assertEqual(refusal({}, "write", path=path) + refusal(woken, "read", path=path), "")
        self.assertEqual(refusal(woken, "write", path="docs/MEMORY.md"), "")

    def test_the_question_about_a_task_cannot_edit_the_memory_either(self):
        m = self.machine("box")
        m.boot()
        run = {"runId": "r1"}
        m.emit("before_prompt_build", run)
        m.sh("strata add inbox --for main && STRATA_OPENCLAW_SESSION=main/r1 strata claim 1")
        m.emit("agent_end", run, success=True)
        m.emit("before_prompt_build", {"runId": "r2"})
        self.assertTrue(m.emit("before_tool_call", toolName="write", params={"path": "MEMORY.md"})["block"])


if __name__ == "__main__":
    unittest.main()
