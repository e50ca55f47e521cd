#!/usr/bin/env python3
"""Real Gateways of OpenClaw, with a mock model and a mock Telegram on loopback.

tests/runner/clients/clients.sh runs this.
"""
import json
import os
import re
import shlex
import subprocess
import threading
import time
import unittest
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from listed_tools import as_person, cases
from mock_model import Model, Move
from session_world import Json, Process, World, name_in

GUIDE = Path(__file__).resolve().parents[3] / "docs/guides/openclaw.md"
REFERENCE = GUIDE.parents[1] / "reference/openclaw.md"
LIST_MESSAGE = "rules --once-tool message --key-from target --only-with-key"
BRIEF = {"action": "send", "channel": "telegram", "target": "42", "message": "the-brief"}
SEND: Move = ("tool_call", {"id": "message", "args": BRIEF})
# After a crash, OpenClaw resumes the interrupted turn with these words, before or after the plugin has woken the agent.
# Two conversations would take each other's moves, so the model ends the resumed one.
RESUMED = "Your previous turn was interrupted by a gateway restart"
# The Gateway's `strata`: notes what each hook gets.
SPY = r"""#!/bin/sh
[ "$1" = hook ] && [ "$2" != turn ] || exec {strata} "$@"
input=$(cat)
printf '%s %s\n' "$2" "$input" >>{hooks}
exec {strata} "$@" <<END
$input
END
"""


def commands_of_guide(heading: str, page: Path = GUIDE) -> list[str]:
    section = page.read_text().partition(f"## {heading}\n")[2].partition("\n## ")[0]
    commands = []
    for kind, block in re.findall(r"^```(\w+)\n(.*?)^```$", section, re.M | re.S):
        commands += re.findall(r"^\$ (.*)", block, re.M) if kind == "console" else block.splitlines()
    return commands


class BotApi(BaseHTTPRequestHandler):
    server: "Channel"

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        chat = {"id": 42, "type": "private"}
        results = {"getMe": {"id": 1, "is_bot": True, "first_name": "bot", "username": "test_bot"},
                   "getUpdates": [], "getChat": chat, "sendMessage": {"message_id": 77, "date": 1, "chat": chat}}
        method = self.path.rsplit("/", 1)[-1]
        if method == "getUpdates":
            time.sleep(5)
        if method == "sendMessage" and b"the-brief" in body:
            self.server.briefs += 1
            self.server.answers.wait()

        with suppress(OSError):  # the Gateway was killed
            self.send_response(200)
            self.send_header("content-type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps({"ok": True, "result": results.get(method, True)}).encode())

    do_GET = do_POST

    def log_message(self, *_: object) -> None:
        pass


class Channel(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), BotApi)
        self.briefs = 0
        self.answers = threading.Event()
        self.answers.set()
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Machine(World):
    """A home with OpenClaw, whose agents main and deploy each have their own directory."""
    patience = 900

    def __init__(self, test: unittest.TestCase, channel: Channel, port: int) -> None:
        super().__init__()
        test.addCleanup(self.doCleanups)
        self.setUp()
        self.tree = self.home / ".openclaw/workspace"
        self.tree.mkdir(parents=True)
        self.settings, self.log = self.home / ".openclaw/openclaw.json", self.root / "log"
        self.hooks = self.root / "hooks"
        self.model = Model(unscripted=RESUMED)
        self.gateway: Process

        (self.bin / "openclaw").symlink_to(Path(os.environ["CLIENTS"], "openclaw"))
        (self.bin / "systemctl").symlink_to(Path(__file__).resolve().parents[2] / "support/systemctl.py")
        (self.bin / "loginctl").symlink_to("/bin/true")
        self.addCleanup(self.sh, "systemctl --user stop")
        (self.home / ".profile").write_text(f"PATH={self.env['PATH']}\n")
        self.settings.write_text(json.dumps({
            "gateway": {"mode": "local", "bind": "loopback", "port": port, "auth": {"mode": "token", "token": "test"}},
            "agents": {"ownership": "explicit", "defaults": {"model": {"primary": "mock/mock"}, "heartbeat": {"every": "0m"}},
                       "entries": {"main": {"workspace": str(self.tree)}, "deploy": {}}},
            "logging": {"file": str(self.root / "openclaw.log")},
            "bindings": [{"agentId": "deploy", "match": {"channel": "telegram"}}],
            "plugins": {"allow": ["telegram", "memory-core"]},
            "memory": {"search": {"provider": "none"}},
            "channels": {"telegram": {"botToken": "1:test", "apiRoot": f"http://127.0.0.1:{channel.server_port}"}},
            "models": {"providers": {"mock": {"baseUrl": self.model.url, "apiKey": "none", "api": "anthropic-messages",
                                              "timeoutSeconds": 3600,  # the test answers when it is ready
                                              "models": [{"id": "mock", "name": "mock"}]}}}}))

    def follow_guide(self, heading: str, url: str = "", name: str = "") -> None:
        """Types the commands at a terminal, and agrees to each question."""
        commands = [command.replace("URL", url).replace("NAME", name) for command in commands_of_guide(heading)]
        self.assertIn(len(commands), range(1, 5), "three commands, and the Gateway's restart")
        for command in commands:
            if command == "openclaw gateway restart":
                self.boot()
            else:
                self.sh(f"yes | head -n 20 | script -qec {shlex.quote(command)} /dev/null")

    def change(self, change: Json) -> None:
        """A busy Gateway may fail to reload its settings, and tries again only after the next write."""
        settings = json.loads(self.settings.read_text())
        settings["agents"]["entries"]["deploy"] |= change
        for indent in range(5):
            seen = len(self.log.read_text())
            self.settings.write_text(json.dumps(settings, indent=indent))
            self.eventually(lambda: re.search("reload (applied|failed)", self.log.read_text()[seen:]))
            if "reload applied" in self.log.read_text()[seen:]:
                return
        self.fail(self.log.read_text()[-3000:])

    def boot(self) -> None:
        """On a busy machine a start may fail, so this tries again, as a service manager does."""
        service = "for try in 1 2 3 4 5; do openclaw gateway run; done"
        spy = self.root / "spy/strata"
        spy.parent.mkdir(exist_ok=True)
        spy.write_text(SPY.format(strata=self.bin / "strata", hooks=self.hooks))
        spy.chmod(0o755)
        env = {"PATH": f"{spy.parent}:{self.env['PATH']}"}
        with self.log.open("a") as log:
            self.gateway = self.start(["sh", "-c", service], env, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def crash(self) -> None:
        """The model's open request gets an answer that no one reads."""
        self.kill(self.gateway)
        self.model.moves, old = type(self.model.moves)(), self.model.moves
        old.put(None)

    def hears(self) -> str:
        try:
            self.eventually(lambda: not self.model.requests.empty() or self.gateway.poll() is not None)
        finally:
            self.assertFalse(self.model.requests.empty(), self.log.read_text()[-3000:])
        return json.dumps(self.model.requests.get()["messages"])

    def does(self, move: Move) -> str:
        self.model.moves.put(move)
        return self.hears()

    def runs(self, command: str) -> str:
        return self.does(("exec", {"command": command, "yieldMs": 120000}))

    def uses(self, tool: str, **arguments: object) -> str:
        """Calls a file tool, and checks that both hooks get its arguments."""
        self.hooks.write_text("")
        answer = self.does((tool, arguments))
        self.assertNotIn('"is_error": true', answer)
        for hook in "pre-tool", "post-tool":
            report = re.compile(f'^{hook} (.*"tool_name":"{tool}".*)$', re.M)
            self.eventually(lambda: report.search(self.hooks.read_text()))
            self.assertEqual(json.loads(report.findall(self.hooks.read_text())[0])["tool_input"], arguments)
        return answer

    def text_of(self, file: str) -> str:
        path = self.tree / file
        return path.read_text() if path.exists() else ""

    def ticks(self, title: str) -> None:
        self.uses("read", path="QUEUE.md")
        (line,) = (line for line in self.text_of("QUEUE.md").splitlines() if title in line)
        self.uses("edit", path="QUEUE.md", edits=[{"oldText": line, "newText": "- [x]" + line[len("- [ ]"):]}])

    def claims(self) -> None:
        self.has(self.runs("strata next --wait 100s; echo status=$?")[-1500:], "status=0")

    def searches(self, query: str) -> str:
        """The tool has 30 seconds, which a busy machine exceeds. The command uses the same index."""
        answer = self.does(("tool_call", {"id": "memory_search", "args": {"query": query}}))
        if "memory_search timed out" in answer:
            return self.sh(f"openclaw memory search --agent deploy '{query}'")
        return answer

    def looks(self) -> None:
        """Waits until the plugin has asked what waits, which leaves a file."""
        note = self.tree / ".git/strata/addresses/deploy"
        note.unlink(missing_ok=True)
        self.eventually(note.exists)

    def has(self, text: str, part: str) -> None:
        self.assertTrue(part in text, f"{part!r} is not in ...{text[-1500:]}")


def two_machines(test: unittest.TestCase, channel: Channel) -> tuple[Machine, Machine]:
    box, pi = Machine(test, channel, 18700), Machine(test, channel, 18900)
    box.env["STRATA_ETCD"] = os.environ["STRATA_ETCD"]
    (pi.bin / "ssh").write_text(f'#!/bin/sh\n[ "$3" = ann@box ] && cd {box.home} && HOME=$PWD sh -c "$4"\n')
    (pi.bin / "ssh").chmod(0o755)

    box.sh("git init -q --bare ~/hub.git")
    for m, name in (box, "box"), (pi, "pi"):
        m.sh("git init -q .")
        m.follow_guide("Set it up", f"{box.home}/hub.git", name)
    for m in box, pi:
        m.looks()
    return box, pi


class Gateways(unittest.TestCase):
    def setUp(self) -> None:
        self.channel = Channel()
        self.addCleanup(self.channel.server_close)
        self.addCleanup(self.channel.shutdown)
        self.addCleanup(self.channel.answers.set)

    def test_one_gateway(self) -> None:
        m = Machine(self, self.channel, 18800)
        report = m.data("init --agents --yes --wake --skip-heartbeats")["agents"]
        self.assertEqual(report["left"] + report["settings"]["left"], [])
        self.assertEqual({check["live"] for check in report["checks"]}, {True}, report)
        as_person(m, LIST_MESSAGE)
        m.sh("strata fact set zebra stripes forty-two && strata add job --for deploy")
        m.boot()

        first = m.hears()
        m.has(first, "waiting for you: task 1")
        self.assertEqual(name_in(first), "deploy-openclaw-1")
        m.sh("strata send deploy hello-there --agent bob")
        seen = m.runs("echo name=$(strata whoami).")
        m.has(seen, "name=deploy-openclaw-1.")
        m.has(seen, "hello-there")
        m.has(m.does(("tool_call", {"id": "strata__next", "args": {}})), "Task 1")
        m.has(m.searches("zebra stripes"), "forty-two")
        m.has(m.does(None), "task 1 is still claimed by you")
        self.assertEqual(m.agents()["deploy-openclaw-1"]["tasks"], 1)
        m.does(SEND)
        self.assertEqual(self.channel.briefs, 1)
        m.model.moves.put(None)

        # The run has ended with its task, and the message is still unread.
        second = m.hears()
        m.has(second, "waiting for you: message 2")
        self.assertEqual(name_in(second), "deploy-openclaw-2")
        m.runs("strata inbox --ack && strata next")
        m.has(m.does(SEND), "ALREADY DONE")
        m.runs("strata done 1")
        m.model.moves.put(None)
        m.eventually(lambda: m.agents()["deploy-openclaw-2"]["presence"] == "ended")
        self.assertEqual(self.channel.briefs, 1)

        # A job has no task, so its name and time are in the key.
        job = m.sh("openclaw cron add --name brief --at 5s --agent deploy --session isolated --message go --no-deliver --json")
        self.assertEqual(name_in(m.hears()), "deploy-openclaw-3")
        m.does(SEND)
        m.has(m.does(SEND), "ALREADY DONE")
        minute = json.loads(job)["state"]["nextRunAtMs"] // 60_000
        elsewhere = {"session_id": "deploy/x", "tool_name": "message", "tool_input": BRIEF, "occasion": f"brief {minute}"}
        m.has(m.sh(f"echo '{json.dumps(elsewhere)}' | strata hook pre-tool --client openclaw", 2), "ALREADY DONE")
        m.model.moves.put(None)
        self.assertEqual(self.channel.briefs, 2)

        m.change({"heartbeat": {"every": "10s", "target": "none"}})
        m.eventually(lambda: "its heartbeat is skipped" in m.log.read_text() or not m.model.requests.empty())
        self.assertTrue(m.model.requests.empty())
        m.sh("sed -i /skip-heartbeats/d .strata/wired")
        m.has(m.hears(), "heartbeat")

        m.crash()
        m.sh("strata uninit --yes")
        self.assertNotIn(str(m.tree / "STRATA-FACTS.md"), m.settings.read_text())
        self.assertNotIn("STRATA_DIR", m.settings.read_text())

    def test_two_gateways_share_notes_and_finish_a_chain(self) -> None:
        box, pi = two_machines(self, self.channel)
        as_person(box, LIST_MESSAGE)
        build, deploy = commands_of_guide("Build, then deploy")
        monday, tuesday = "memory/2026-01-05.md", "memory/2026-01-06.md"

        # The chain is written on the replica that has joined, one line at a time.
        pi.sh("strata add 'plan the release' --for main@pi")
        pi.hears()
        pi.uses("write", path=monday, content="# Monday\n- planned\n")
        for line in build, deploy:
            pi.uses("read", path="QUEUE.md")
            pi.uses("write", path="QUEUE.md", content=f"{pi.text_of('QUEUE.md')}{line}\n")
        pi.ticks("plan the release")
        pi.has(pi.runs("strata next")[-700:], "build the site")

        box.eventually(lambda: "deploy the site" in box.text_of("QUEUE.md"))
        box.looks()
        box.looks()
        self.assertTrue(box.model.requests.empty(), "the deployment waits for the build")
        pi.uses("edit", path=monday, edits=[{"oldText": "- planned", "newText": "- planned\n- built"}])
        pi.ticks("build the site")
        pi.model.moves.put(None)

        box.hears()
        box.has(box.runs("strata next")[-700:], "deploy the site")
        # OpenClaw distrusts what a woken run writes, so these notes travel as copies.
        box.has(box.uses("read", path=f"strata-memory/pi/{monday}"), "- built")
        box.uses("apply_patch", input=f"*** Begin Patch\n*** Add File: {tuesday}\n+- watch the logs\n*** End Patch")
        box.ticks("deploy the site")
        box.model.moves.put(None)

        for m in box, pi:
            m.eventually(lambda: m.text_of("QUEUE.md").count("- [x]") == 3)
            self.assertEqual([task["state"] for task in m.data("list --all")], 3 * ["done"])
            self.assertEqual(m.text_of(f"strata-memory/pi/{monday}"), "# Monday\n- planned\n- built\n")
            self.assertEqual(m.text_of(f"strata-memory/box/{tuesday}"), "- watch the logs\n")
            self.assertEqual(m.data("pending")["cases"], [])

    def test_two_gateways_are_killed(self) -> None:
        box, pi = two_machines(self, self.channel)
        box.follow_guide("A daily message, sent once")
        leave, start, sync, join = commands_of_guide("A cluster", REFERENCE)
        box.sh(f"script -qec {shlex.quote(leave)} /dev/null")
        box.sh(f"{start} --address 127.0.0.1 --wait 150s")
        pi.sh(f"{sync} && {join} --address 127.0.0.2 --wait 150s")
        as_person(box, f"{LIST_MESSAGE} --report-within 1m")
        soon = time.strftime("%M %H %d %m *", time.gmtime(time.time() + 70))
        box.sh(f"strata update 1 --every '{soon}' --tz UTC")

        # The occurrence wakes both, and one gets it.
        for m in box, pi:
            m.has(m.hears(), "waiting for you: task 1@")
        box.claims()
        pi.has(pi.runs("strata next; echo status=$?"), "status=5")
        pi.model.moves.put(None)
        pi.eventually(lambda: any(agent["presence"] == "ended" for agent in pi.agents().values()))
        pi.looks()
        pi.looks()

        # Before the send: the other Gateway is woken again, and sends.
        box.crash()
        box.boot()
        pi.hears()
        pi.claims()
        self.channel.answers.clear()
        pi.model.moves.put(SEND)
        pi.eventually(lambda: self.channel.briefs == 1)

        # Between the send and the report.
        pi.crash()
        self.channel.answers.set()
        box.hears()
        box.claims()
        box.has(box.does(SEND), "The same call was begun")
        for m in box, pi:
            m.eventually(lambda: cases(m, "doubt"))
        self.assertEqual(self.channel.briefs, 1)

        # After the report, with the next occurrence.
        occurrence = re.findall(r"task-(1@\w+)", box.sh("strata op list"))[0]
        box.has(box.runs(f"strata done {occurrence} && strata update 1 --start-now; echo status=$?")[-1500:], "status=0")
        box.claims()
        box.does(SEND)
        box.eventually(lambda: "committed" in box.sh("strata op list --json"))
        box.crash()
        pi.boot()
        pi.hears()
        pi.claims()
        pi.has(pi.does(SEND), "ALREADY DONE")
        self.assertEqual((self.channel.briefs, len(cases(pi, "doubt"))), (2, 1))


if __name__ == "__main__":
    unittest.main()
