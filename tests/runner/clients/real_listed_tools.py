#!/usr/bin/env python3
"""A listed MCP tool in the real clients, against a mock model. tests/runner/clients/clients.sh runs this."""
import json
import os
import signal
import subprocess
import unittest
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import real_clients
from listed_tools import as_person, cases
from real_clients import Session
from session_world import Json, name_in

SERVER = Path(__file__).resolve().with_name("mail_server.py")


def mail(to: str) -> Json:
    return {"to": to, "text": "hello"}


def family(pid: int) -> list[int]:
    """Clients start their servers in groups of their own."""
    children = [child for path in Path(f"/proc/{pid}/task").glob("*/children") for child in path.read_text().split()]
    return [pid] + [member for child in children for member in family(int(child))]


class RealListedTools(real_clients.Clients):
    def setUp(self) -> None:
        super().setUp()
        self.server = f"python3 {SERVER} {self.root}"
        (self.root / "outbox").touch()
        as_person(self, "rules --once-tool mcp__mail__send --key-from to")

    def sent(self, to: str) -> int:
        return (self.root / "outbox").read_text().split().count(to)

    def kill_all(self, s: Session) -> None:
        for pid in family(s.process.pid):
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        s.process.wait()

    def three_kills(self, start: Callable[[], Session], tool: str) -> None:
        """Each session takes over the task of the one before it, and repeats its call."""
        def successor() -> Session:
            s = start()
            self.sh(f"strata claim 1 --agent {name_in(s.hears())}")
            return s

        self.sh("strata add job")
        s = successor()
        for doubts, (side, sends) in enumerate([("before", 0), ("after", 1)], start=1):
            (self.root / side).touch()
            s.model.moves.put((tool, mail(side)))
            self.eventually((self.root / "waits").exists)
            self.kill_all(s)
            for name in side, "waits":
                (self.root / name).unlink()

            s = successor()
            self.has(s.does((tool, mail(side))), "it is unknown whether")
            self.assertEqual((self.sent(side), len(cases(self, "doubt"))), (sends, doubts))

        self.has(s.does((tool, mail("reported"))), "sent, id 77")
        self.kill_all(s)
        s = successor()
        self.has(s.does((tool, mail("reported"))), "ALREADY DONE")
        self.assertEqual((self.sent("reported"), len(cases(self, "doubt"))), (1, 2))
        self.error_is_in_doubt(s, tool)

    def error_is_in_doubt(self, s: Session, tool: str) -> None:
        s.does((tool, mail("error")))
        self.assertNotIn("ALREADY DONE", s.does((tool, mail("error"))).rpartition("was NOT made")[2][:40])
        self.assertEqual(self.sent("error"), 1)

    def sends_once(self, s: Session, tool: str) -> None:
        s.hears()
        self.has(s.does((tool, mail("ann"))), "sent, id 77")
        self.has(s.does((tool, mail("ann"))), "ALREADY DONE")
        self.assertEqual(self.sent("ann"), 1)
        self.error_is_in_doubt(s, tool)

    def test_listed_claude(self) -> None:
        self.wire_claude()
        self.sh(f"claude mcp add mail -- {self.server}")
        self.three_kills(lambda: self.claude("--allowedTools mcp__mail__send"), "mcp__mail__send")

    def test_listed_claude_denies(self) -> None:
        self.wire_claude()
        self.sh(f"claude mcp add mail -- {self.server}")
        s = self.claude()
        s.hears()
        s.does(("mcp__mail__send", mail("ann")))
        s.model.moves.put(None)
        self.eventually(lambda: "executing" not in self.sh("strata op list"))
        self.assertEqual((self.sent("ann"), cases(self, "doubt")), (0, []))
        self.sends_once(self.claude("--allowedTools mcp__mail__send"), "mcp__mail__send")

    def test_listed_codex(self) -> None:
        def start() -> Session:
            s = Session(self)
            s.start(f"codex -c model_providers.mock.base_url={s.model.url}/v1 app-server", {},
                    stdin=subprocess.PIPE, stdout=subprocess.PIPE)
            self.request(s.process, "initialize", clientInfo={"name": "test", "version": "1"})
            thread = self.request(s.process, "thread/start")["thread"]["id"]
            self.request(s.process, "turn/start", threadId=thread, input=[{"type": "text", "text": "go"}])
            return s

        (self.home / ".codex").mkdir()
        (self.home / ".codex/config.toml").write_text(
            'model = "gpt-5.5"\nmodel_provider = "mock"\napproval_policy = "never"\nsandbox_mode = "danger-full-access"\n'
            f'[model_providers.mock]\nname = "mock"\nbase_url = "{Session(self).model.url}/v1"\nwire_api = "responses"\n'
            f'[mcp_servers.mail]\ncommand = "python3"\nargs = ["{SERVER}", "{self.root}"]\nrequired = true\n')
        self.wire("codex")
        self.three_kills(start, "mcp__mail.send")

    def test_listed_copilot(self) -> None:
        self.wire("copilot")
        self.sh(f"copilot mcp add mail -- {self.server}")
        s = Session(self)
        s.start("copilot -p go --allow-all-tools",
                {"COPILOT_PROVIDER_BASE_URL": s.model.url, "COPILOT_PROVIDER_TYPE": "anthropic", "COPILOT_OFFLINE": "true",
                 "COPILOT_PROVIDER_API_KEY": "none", "COPILOT_MODEL": "claude-sonnet-4"})
        self.sends_once(s, "mail-send")

    def test_listed_codex_denies(self) -> None:
        s = Session(self)
        (self.home / ".codex").mkdir()
        settings = self.home / ".codex/config.toml"
        settings.write_text(
            'model = "gpt-5.5"\nmodel_provider = "mock"\n'
            f'[model_providers.mock]\nname = "mock"\nbase_url = "{s.model.url}/v1"\nwire_api = "responses"\n'
            f'[mcp_servers.mail]\ncommand = "python3"\nargs = ["{SERVER}", "{self.root}"]\nrequired = true\n')
        self.wire("codex")
        for options in "", "-c approval_policy=never":
            s.start(f"codex exec --json --sandbox workspace-write {options} go", {})
            s.hears()
            self.has(s.does(("mcp__mail.send", mail("ann"))), "MCP tool call")
            s.model.moves.put(None)
            self.assertEqual(s.process.wait(self.patience), 0)
            self.assertEqual((self.sent("ann"), cases(self, "doubt")), (0, []))

        settings.write_text(settings.read_text() + '[mcp_servers.mail.tools.send]\napproval_mode = "approve"\n')
        s.start("codex exec --json --sandbox workspace-write go", {})
        self.sends_once(s, "mcp__mail.send")

    def gemini(self, **env: str) -> Session:
        self.write(".gemini/settings.json", {
            "security": {"auth": {"selectedType": "gemini-api-key"}}, "privacy": {"usageStatisticsEnabled": False},
            "mcpServers": {"mail": {"command": "python3", "args": self.server.split()[1:]}}})
        self.write(".gemini/trustedFolders.json", {str(self.tree): "TRUST_FOLDER"})
        self.wire("gemini")
        s = Session(self)
        s.start("gemini -p go --yolo -m gemini-2.5-flash", {"GOOGLE_GEMINI_BASE_URL": s.model.url, "GEMINI_API_KEY": "none"} | env)
        return s

    def test_listed_gemini(self) -> None:
        self.sends_once(self.gemini(), "mcp_mail_send")

    def test_listed_gemini_in_github_actions(self) -> None:
        """The job has no workspace of its own, and knows the server only from its variables."""
        secret = self.sh("script -qec 'strata access grant ci -q' /dev/null </dev/null").strip()
        server = self.start(["strata", "serve", "--json", "-q", "--port", "0"], stdin=subprocess.DEVNULL)
        assert server.stdout
        url = json.loads(server.stdout.readline())["data"]["url"].rstrip("/")
        self.tree = self.root / "job"
        self.tree.mkdir()
        self.sh("git init -q .")

        s = self.gemini(GITHUB_SHA="0" * 40, STRATA_URL=url, STRATA_SECRET=secret, STRATA_AGENT="build")
        self.sends_once(s, "mcp_mail_send")
        self.has(s.does(("run_shell_command", {"command": "strata whoami | sed 's/.*/name=&./'"})), "name=ci.build.")

    def test_listed_opencode(self) -> None:
        s = Session(self)
        self.env |= {"OPENCODE_DISABLE_MODELS_FETCH": "1", "npm_config_offline": "true"}
        self.write(".config/opencode/opencode.json", {
            "model": "anthropic/mock", "autoupdate": False, "mcp": {"mail": {"type": "local", "command": self.server.split()}},
            "provider": {"anthropic": {"options": {"baseURL": s.model.url + "/v1", "apiKey": "none"}, "models": {"mock": {}}}}})
        self.wire("opencode")
        s.start("opencode run go", {})
        self.sends_once(s, "mail_send")


def load_tests(loader: unittest.TestLoader, *_: object) -> unittest.TestSuite:
    """Leaves out the tests of the base class."""
    names = loader.getTestCaseNames(RealListedTools)
    return unittest.TestSuite(RealListedTools(name) for name in names if name.startswith("test_listed"))


if __name__ == "__main__":
    unittest.main()
