#!/usr/bin/env python3
"""The real clients, set up by `strata init --agents`, against a mock model. tests/runner/clients/clients.sh runs this."""
import json
import os
import subprocess
import unittest
import urllib.request
from pathlib import Path
from typing import Any

from mock_model import Model, Move
from session_world import Json, Process, World, name_in

NAME = "echo name=$(strata whoami)."
HELP = {"description": "help", "prompt": "help"}


class Session:
    def __init__(self, world: World) -> None:
        self.world, self.model = world, Model()
        self.log = world.root / f"log-{self.model.server_port}"
        self.process: Process
        world.addCleanup(self.model.server_close)
        world.addCleanup(self.model.shutdown)

    def start(self, words: str, env: dict[str, str], **streams: Any) -> None:
        with self.log.open("w") as log:
            self.process = self.world.start(words.split(), env, **{"stdin": subprocess.DEVNULL, "stdout": log,
                                                                   "stderr": log} | streams)

    def hears(self) -> str:
        """All that the model reads next."""
        try:
            self.world.eventually(lambda: not self.model.requests.empty() or self.process.poll() is not None)
        finally:
            self.world.assertFalse(self.model.requests.empty(), self.log.read_text()[-2000:])
        request = self.model.requests.get()
        return json.dumps([request.get(key) for key in ("system", "messages", "input", "contents")])

    def does(self, move: Move) -> str:
        self.model.moves.put(move)
        return self.hears()

    def bash(self, command: str) -> str:
        return self.does(("Bash", {"command": command}))


class Clients(World):
    patience = 120

    def has(self, text: str, part: str) -> None:
        self.assertTrue(part in text, f"{part!r} is not in ...{text[-1200:]}")

    def write(self, path: str, value: Json) -> None:
        (self.home / path).parent.mkdir(parents=True, exist_ok=True)
        (self.home / path).write_text(json.dumps(value))

    def wire(self, client: str, live: bool = True) -> None:
        (self.bin / client).symlink_to(Path(os.environ["CLIENTS"], client))
        (self.home / ".profile").write_text(f"PATH={self.env['PATH']}\n")
        report = self.data("init --agents --yes --wake")["agents"]
        self.assertEqual(report["left"] + report["settings"]["left"], [])
        self.assertEqual({check["live"] for check in report["checks"]}, {live}, report)

    def unwire(self, client: str) -> None:
        self.assertNotIn("left to do", self.sh("strata uninit --yes"))
        self.assertNotIn("strata", self.sh(f"{client} mcp list 2>&1").replace(str(self.root), ""))

    def works(self, s: Session, name: str, whoami: Move, next_task: Move, edit: Move, helper: Move = None) -> None:
        """One name for hooks, shell and tools; a refused edit; a message; the question before it stops."""
        self.assertEqual(name_in(s.hears()), name)
        self.sh(f"strata add job && strata reserve a.txt --agent bob && strata send {name} hello-there --agent bob")
        seen = s.does(whoami)
        self.has(seen, f"name={name}.")
        self.has(seen, "hello-there")
        self.has(s.does(next_task), "Task 1")
        self.assertEqual(self.agents()[name]["tasks"], 1)
        self.has(s.does(edit), "is reserved by bob")
        self.assertFalse((self.tree / "a.txt").exists())
        self.has(self.agents()[name]["presence_text"], "last seen")  # each call has reported its end
        if helper:
            s.does(helper)
            self.has(s.does(whoami), f"name={name}.1.")
            s.does(None)
        self.has(s.does(None), "task 1 is still claimed by you")
        s.model.moves.put(None)

    def wakes(self, s: Session, name: str) -> None:
        self.eventually((self.tree / ".git/strata/idle" / name).exists)
        self.sh(f"strata send {name} again --agent bob")
        self.has(s.hears(), "has arrived for you")
        self.kill(s.process)

    def is_gone(self, name: str) -> None:
        self.eventually(lambda: self.agents()[name]["presence"] == "ended")

    def claude(self, more: str = "") -> Session:
        s = Session(self)
        s.start("claude -p --input-format stream-json --output-format stream-json --verbose "
                "--permission-mode acceptEdits " + more,
                {"ANTHROPIC_BASE_URL": s.model.url, "ANTHROPIC_API_KEY": "none", "CLAUDE_CODE_DISABLE_BACKGROUND_TASKS": "1",
                 "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC": "1"}, stdin=subprocess.PIPE)
        self.send(s.process, {"type": "user", "message": {"role": "user", "content": "go"}})
        return s

    def wire_claude(self) -> None:
        self.write(".claude.json", {"projects": {str(self.tree): {"hasTrustDialogAccepted": True}}})
        self.wire("claude")

    def test_claude(self) -> None:
        self.wire_claude()
        s = self.claude("--allowedTools Bash")
        self.works(s, "claude-1", ("Bash", {"command": NAME}), ("mcp__plugin_strata_strata__next", {}),
                   ("Write", {"file_path": f"{self.tree}/a.txt", "content": "x"}))
        self.wakes(s, "claude-1")
        self.is_gone("claude-1")
        s = self.claude("--continue")
        s.hears()
        self.assertEqual(self.agents()["claude-1"]["presence"], "active")
        self.sh("strata reserve b.txt --shared --agent bob")
        self.has(s.does(("Write", {"file_path": f"{self.tree}/b.txt", "content": "x"})), "reservation is shared")
        self.sh("strata send claude-1 despite-failure")
        self.has(s.bash("strata show 99"), "despite-failure")
        self.has(s.bash("strata agent list"), "in a tool call for")
        self.has(self.agents()["claude-1"]["presence_text"], "last seen")
        self.unwire("claude")

    def test_claude_over_http(self) -> None:
        self.sh("strata add deploy")
        secret = self.sh("script -qec 'strata access grant ci -q' /dev/null </dev/null").strip()
        server = self.start(["strata", "serve", "--json", "-q", "--port", "0"], stdin=subprocess.DEVNULL)
        assert server.stdout
        url = json.loads(server.stdout.readline())["data"]["url"].rstrip("/")

        (self.bin / "claude").symlink_to(Path(os.environ["CLIENTS"], "claude"))
        self.sh(f'claude mcp add --transport http strata {url}/mcp --header "Authorization: Bearer {secret}"'
                " --header 'Strata-Agent: ${STRATA_AGENT:-}'")
        s = self.claude("--allowedTools mcp__strata")
        s.hears()
        self.has(s.does(("mcp__strata__next", {})), "Task 1")
        self.has(s.does(("mcp__strata__once_begin", {"key": "k", "what": "deploy"})), "Go: do it now")
        self.has(s.does(("mcp__strata__once_report", {"key": "k", "outcome": "done"})), "k is done")
        self.assertRegex(self.data("show 1")["holder"], "^ci")

        self.sh("strata add second && strata add third")
        s = self.claude("--allowedTools mcp__strata")
        s.hears()
        self.has(s.does(("mcp__strata__next", {})), "Task 2")
        self.assertRegex(self.data("show 2")["holder"], r"^ci\.mcp-")
        self.assertNotEqual(self.data("show 2")["holder"], self.data("show 1")["holder"])

        self.env["STRATA_AGENT"] = "ann"
        s = self.claude("--allowedTools mcp__strata")
        s.hears()
        self.has(s.does(("mcp__strata__next", {})), "Task 3")
        self.assertEqual(self.data("show 3")["holder"], "ci.ann")

    def test_claude_ends_after_one_prompt(self) -> None:
        """The idle hook must not keep it. But a ready task wakes it once, if that hook is quicker than its exit."""
        self.wire_claude()
        for turns_max in 1, 2:
            s = Session(self)
            s.start("claude -p go", {"ANTHROPIC_BASE_URL": s.model.url, "ANTHROPIC_API_KEY": "none",
                                     "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC": "1"})
            s.hears()
            for _ in range(turns_max):
                s.model.moves.put(None)
            self.assertEqual(s.process.wait(self.patience), 0)
            self.sh("strata add job")

    def test_six_agents_and_a_sub_agent(self) -> None:
        self.wire_claude()
        one, two = self.claude(), self.claude()
        parent = name_in(one.hears())
        two.hears()
        self.six_agents(one.bash, two.bash)
        self.has(one.does(("Agent", HELP | {"subagent_type": "general-purpose"})),
                 f"you are {parent}.1")
        one.bash("strata fact set by shell x")
        one.does(("mcp__plugin_strata_strata__fact_set", {"entity": "by", "attribute": "tool", "value": "x"}))
        self.assertEqual(self.sh("strata fact list by").count(f"{parent}.1"), 2)
        one.does(None)
        self.is_gone(f"{parent}.1")

    def test_codex(self) -> None:
        s = Session(self)
        (self.home / ".codex").mkdir()
        (self.home / ".codex/config.toml").write_text(
            'model = "gpt-5.5"\nmodel_provider = "mock"\napproval_policy = "never"\nsandbox_mode = "danger-full-access"\n'
            f'[model_providers.mock]\nname = "mock"\nbase_url = "{s.model.url}/v1"\nwire_api = "responses"\n')
        self.wire("codex")
        s.start("codex app-server", {}, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.request(s.process, "initialize", clientInfo={"name": "test", "version": "1"})
        thread = self.request(s.process, "thread/start")["thread"]["id"]
        self.request(s.process, "turn/start", threadId=thread, input=[{"type": "text", "text": "go"}])
        self.works(s, "codex-1", ("exec_command", {"cmd": NAME}), ("mcp__strata.next", {}),
                   ("apply_patch", "*** Begin Patch\n*** Add File: a.txt\n+x\n*** End Patch\n"))
        self.wakes(s, "codex-1")
        self.is_gone("codex-1")
        self.sh("sed -i /trusted_hash/d ~/.codex/config.toml")
        self.has(self.sh("strata init --agents"), "Codex skips Strata's hooks")
        self.unwire("codex")

    def test_copilot(self) -> None:
        self.wire("copilot")
        s = Session(self)
        s.start("copilot -p go --allow-all-tools",
                {"COPILOT_PROVIDER_BASE_URL": s.model.url, "COPILOT_PROVIDER_TYPE": "anthropic", "COPILOT_OFFLINE": "true",
                 "COPILOT_PROVIDER_API_KEY": "none", "COPILOT_MODEL": "claude-sonnet-4"})
        self.works(s, "copilot-1", ("bash", {"command": NAME, "description": "name"}), ("strata-next", {}),
                   ("create", {"path": f"{self.tree}/a.txt", "file_text": "x"}),
                   ("task", HELP | {"name": "help", "agent_type": "general-purpose", "mode": "sync"}))
        self.is_gone("copilot-1")
        self.unwire("copilot")

    def test_gemini(self) -> None:
        self.write(".gemini/settings.json", {"security": {"auth": {"selectedType": "gemini-api-key"}},
                                             "privacy": {"usageStatisticsEnabled": False}})
        self.wire("gemini", live=False)
        self.write(".gemini/trustedFolders.json", {str(self.tree): "TRUST_FOLDER"})
        self.has(self.sh("strata init --agents"), "gemini: live")
        s = Session(self)
        s.start("gemini -p go --yolo -m gemini-2.5-flash", {"GOOGLE_GEMINI_BASE_URL": s.model.url, "GEMINI_API_KEY": "none"})
        self.works(s, "gemini-1", ("run_shell_command", {"command": "strata whoami | sed 's/.*/name=&./'"}),
                   ("mcp_strata_next", {}), ("write_file", {"file_path": "a.txt", "content": "x"}))
        self.is_gone("gemini-1")
        self.unwire("gemini")

    def without_strata(self, words: str, env: dict[str, str], s: Session, write: Move) -> None:
        """The tool runs, and the client ends after its turn."""
        (self.bin / "strata").unlink()
        s.start(words, env)
        s.hears()
        s.does(write)
        s.model.moves.put(None)
        self.eventually(lambda: s.process.poll() is not None or not s.model.requests.empty())
        self.assertEqual(s.process.poll(), 0)
        self.assertTrue((self.tree / "a.txt").exists())

    def test_gemini_without_strata(self) -> None:
        self.write(".gemini/settings.json", {"security": {"auth": {"selectedType": "gemini-api-key"}},
                                             "privacy": {"usageStatisticsEnabled": False}})
        self.write(".gemini/trustedFolders.json", {str(self.tree): "TRUST_FOLDER"})
        self.wire("gemini")
        s = Session(self)
        self.without_strata("gemini -p go --yolo -m gemini-2.5-flash",
                            {"GOOGLE_GEMINI_BASE_URL": s.model.url, "GEMINI_API_KEY": "none"},
                            s, ("write_file", {"file_path": "a.txt", "content": "x"}))

    def test_copilot_without_strata(self) -> None:
        self.wire("copilot")
        s = Session(self)
        self.without_strata("copilot -p go --allow-all-tools",
                            {"COPILOT_PROVIDER_BASE_URL": s.model.url, "COPILOT_PROVIDER_TYPE": "anthropic",
                             "COPILOT_OFFLINE": "true", "COPILOT_PROVIDER_API_KEY": "none",
                             "COPILOT_MODEL": "claude-sonnet-4"},
                            s, ("create", {"path": f"{self.tree}/a.txt", "file_text": "x"}))

    def test_claude_books_what_the_model_billed(self) -> None:
        (self.bin / "claude").symlink_to(Path(os.environ["CLIENTS"], "claude"))
        model = Session(self).model
        self.env |= {"ANTHROPIC_BASE_URL": model.url, "ANTHROPIC_API_KEY": "none",
                     "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC": "1"}
        for move in [("Agent", HELP)] + 20 * [None]:
            model.moves.put(move)
        self.sh("strata budget set llm 1000 tokens")
        for options in "--output-format stream-json --verbose", "--output-format json --continue":
            self.sh(f"strata add job && strata work --budget llm --wait 0s -- claude -p {options}")
            left = 1000 - 2 * model.requests.qsize()  # the mock bills two tokens for a call
            self.assertRegex(self.sh("strata budget"), rf"\b{left} of 1000")

    def test_opencode(self) -> None:
        s = Session(self)
        self.env |= {"OPENCODE_DISABLE_MODELS_FETCH": "1", "npm_config_offline": "true"}
        self.write(".config/opencode/opencode.json", {"model": "anthropic/mock", "autoupdate": False, "provider": {
            "anthropic": {"options": {"baseURL": s.model.url + "/v1", "apiKey": "none"}, "models": {"mock": {}}}}})
        self.wire("opencode")
        s.start("opencode serve", {})
        self.eventually(lambda: "http://127.0.0.1" in s.log.read_text())
        url = next(word for word in s.log.read_text().split() if word.startswith("http://127.0.0.1"))

        def post(path: str, body: Json) -> Any:
            request = urllib.request.Request(url + path, json.dumps(body).encode(), {"content-type": "application/json"})
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=self.patience) as reply:
                return json.loads(reply.read() or "{}")

        post(f"/session/{post('/session', {})['id']}/prompt_async", {"parts": [{"type": "text", "text": "go"}]})
        self.works(s, "opencode-1", ("bash", {"command": NAME, "description": "name"}), ("strata_next", {}),
                   ("write", {"filePath": f"{self.tree}/a.txt", "content": "x"}),
                   ("task", HELP | {"subagent_type": "general"}))
        self.wakes(s, "opencode-1")
        self.is_gone("opencode-1")
        self.unwire("opencode")

    def test_openclaw(self) -> None:
        self.patience = 900  # OpenClaw starts slowly
        s = Session(self)
        self.write(".openclaw/openclaw.json", {
            "agents": {"defaults": {"workspace": str(self.tree), "model": {"primary": "mock/mock"}}},
            "models": {"providers": {"mock": {"baseUrl": s.model.url, "apiKey": "none", "api": "anthropic-messages",
                                              "models": [{"id": "mock", "name": "mock"}]}}}})
        self.wire("openclaw")
        self.sh("strata reserve a.txt --agent bob && strata add job")
        s.start("openclaw agent --local --session-id one --message go", {})
        self.assertEqual(name_in(s.hears()), "openclaw-1")
        self.has(s.does(("exec", {"command": NAME})), "name=openclaw-1.")
        self.has(s.does(("write", {"path": "a.txt", "content": "x"})), "is reserved by bob")
        self.has(s.does(("tool_call", {"id": "strata__next", "args": {}})), "Task 1")
        self.assertEqual(self.agents()["openclaw-1"]["tasks"], 1)
        self.kill(s.process)
        self.unwire("openclaw")


if __name__ == "__main__":
    unittest.main()
