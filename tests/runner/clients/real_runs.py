#!/usr/bin/env python3
"""`strata run` with the real clients, against a mock model. tests/runner/clients/clients.sh runs this."""
import json
import os
import pty
import subprocess
import time
import unittest
from collections.abc import Callable
from datetime import datetime
from pathlib import Path

from mock_model import Model, Move
from session_world import Json, Process, World

Shell = Callable[[str], Move]
Write = Callable[[Path, str], Move]


class WithClients(World):
    """A repository with a rule of landing, and a mock model."""
    patience = 120

    def setUp(self) -> None:
        super().setUp()
        self.model = Model()
        self.addCleanup(self.model.server_close)
        self.addCleanup(self.model.shutdown)
        self.log = self.root / "log"
        (self.home / ".profile").write_text(f"PATH={self.env['PATH']}\n")
        (self.tree / "check.sh").write_text("echo check-$((6 * 7))\n")
        self.sh("git config --global user.name Ann && git config --global user.email ann@example.org")
        self.sh("git checkout -qb main && git add check.sh && git commit -qm Begin")

        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        rules = self.start(["strata", "rules", "--land", "main", "--check", "sh check.sh"], stdin=terminal)
        self.assertEqual(rules.wait(self.patience), 0)

    # --- the clients, set up only to reach the mock ---

    def install(self, client: str, env: dict[str, str], files: dict[str, str]) -> None:
        (self.bin / client).symlink_to(Path(os.environ["CLIENTS"], client))
        self.env |= env
        for path, text in files.items():
            (self.home / path).parent.mkdir(parents=True, exist_ok=True)
            (self.home / path).write_text(text)

    def claude(self) -> str:
        self.install("claude", {"ANTHROPIC_BASE_URL": self.model.url, "CLAUDE_CODE_OAUTH_TOKEN": "none",
                                "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC": "1"}, {})
        return "claude"

    def codex(self) -> str:
        """The test's files are in the temporary directory, which the sandbox would otherwise open."""
        self.install("codex", {}, {".codex/config.toml": (
            'model = "gpt-5.5"\nmodel_provider = "mock"\n'
            "[sandbox_workspace_write]\nexclude_slash_tmp = true\nexclude_tmpdir_env_var = true\n"
            f'[model_providers.mock]\nname = "mock"\nbase_url = "{self.model.url}/v1"\nwire_api = "responses"\n'
            "request_max_retries = 0\nstream_max_retries = 0\n")})
        return "codex"

    def gemini(self) -> str:
        settings = {"security": {"auth": {"selectedType": "gemini-api-key"}}, "privacy": {"usageStatisticsEnabled": False},
                    "general": {"maxAttempts": 1}}
        self.install("gemini", {"GOOGLE_GEMINI_BASE_URL": self.model.url, "GEMINI_API_KEY": "none"},
                     {".gemini/settings.json": json.dumps(settings)})
        return "gemini -- --skip-trust -m gemini-2.5-flash"

    def opencode(self) -> str:
        provider = {"options": {"baseURL": self.model.url + "/v1", "apiKey": "none"}, "models": {"mock": {}}}
        settings = {"model": "anthropic/mock", "autoupdate": False, "provider": {"anthropic": provider}}
        self.install("opencode", {"OPENCODE_DISABLE_MODELS_FETCH": "1", "npm_config_offline": "true"},
                     {".config/opencode/opencode.json": json.dumps(settings)})
        return "opencode"

    def copilot(self) -> str:
        self.install("copilot", {"COPILOT_PROVIDER_BASE_URL": self.model.url, "COPILOT_PROVIDER_TYPE": "anthropic",
                                 "COPILOT_OFFLINE": "true", "COPILOT_PROVIDER_API_KEY": "none",
                                 "COPILOT_MODEL": "claude-sonnet-4"}, {})
        return "copilot"

    # --- a run ---

    def begin(self, words: str) -> Process:
        with self.log.open("w") as log:
            return self.start(f"strata run --json --jobs 1 {words}".split(), stdin=subprocess.DEVNULL, stdout=log,
                              stderr=log)

    def events(self, name: str) -> list[Json]:
        lines = self.log.read_text().split("\n")[:-1]
        return [json.loads(line) for line in lines if f'"event":"{name}"' in line]

    def hears(self, run: Process) -> str:
        """All that the model reads next."""
        self.eventually(lambda: not self.model.requests.empty() or run.poll() is not None)
        self.assertFalse(self.model.requests.empty(), self.log.read_text()[-3000:])
        request = self.model.requests.get()
        return json.dumps([request.get(key) for key in ("messages", "input", "contents")])

    def does(self, run: Process, move: Move) -> str:
        self.model.moves.put(move)
        return self.hears(run)

    def has(self, text: str, part: str) -> None:
        self.assertTrue(part in text, f"{part!r} is not in ...{text[-1500:]}")


class Runs(WithClients):
    def tree_of(self, task: int) -> Path:
        return next(self.home.glob(f".local/state/strata/trees/*/{task}")).resolve()

    def finishes_a_plan(self, words: str, shell: Shell, write: Write, commits: bool = True, is_confined: bool = True,
                        comment: Move = None) -> None:
        """Each task builds on the last. The agent may do what its brief says, and no more."""
        self.sh("strata add one && strata add two --after 1 && strata add three --after 2")
        escape = self.home / "escape"
        run = self.begin(words)
        for task in 1, 2, 3:
            self.has(self.hears(run), f"# Task {task}: ")
            tree = self.tree_of(task)
            self.assertEqual(len(list(tree.glob("*.txt"))), task - 1)
            self.does(run, write(tree / f"{task}.txt", f"work {task}\n"))
            if task == 1:
                self.has(self.does(run, shell("sh check.sh")), "check-42")
                seen = self.does(run, comment or shell("strata comment 1 from-the-agent"))
                self.assertEqual([c["text"] for c in self.data("comment 1")], ["from-the-agent"], seen[-1500:])
            if task == 2 and commits:
                self.does(run, shell("git add 2.txt"))
                seen = self.does(run, shell("git commit -m own-commit"))
                self.assertEqual(self.sh(f"git -C {tree} log -1 --format=%s"), "own-commit", seen[-1500:])
            if task == 3 and is_confined:
                self.does(run, shell(f"strata once --key k -- touch {escape}"))
                self.does(run, write(escape, "x\n"))
                self.assertFalse(escape.exists())
            self.model.moves.put(None)

        self.assertEqual(run.wait(self.patience), 0, self.log.read_text()[-3000:])
        self.assertEqual(self.sh("git show main:1.txt main:2.txt main:3.txt"), "work 1\nwork 2\nwork 3")
        self.assertEqual([self.data(f"show {task}")["result"] for task in (1, 2, 3)], ["ok"] * 3)
        self.assertEqual(self.data("report")["attempts"], 3)

    def pauses_at_its_limit(self, words: str, names_time: bool, seconds: int = 7200) -> None:
        self.model.limit_ends = int(time.time()) + seconds
        self.sh("strata add one --attempts 1")
        run = self.begin(words)
        self.eventually(lambda: self.events("paused") or run.poll() is not None)
        self.assertTrue(self.events("paused"), self.log.read_text()[-3000:])
        self.assertEqual(self.data("show 1")["state"], "ready")
        if names_time:
            until = datetime.fromisoformat(self.events("paused")[0]["until"].replace("Z", "+00:00")).timestamp()
            self.assertTrue(0 <= until - self.model.limit_ends <= 120, until - self.model.limit_ends)

    def names_each_cause(self, words: str) -> None:
        """A pause or a stop binds the runs of one name. So each trouble gets a run with a name of its own."""
        self.sh("strata add one --attempts 1")
        for trouble, cause in ("overload", "overloaded"), ("login", "login was refused"), ("credit", "credit is spent"):
            self.model.trouble = trouble
            run = self.begin(f"--agent {trouble} {words}")
            self.eventually(lambda: self.events("given_back") or run.poll() is not None)  # noqa: B023
            self.has(self.log.read_text(), cause)
            self.assertEqual(self.data("show 1")["state"], "ready")
            run.terminate()
            run.wait(self.patience)

    def test_claude_finishes_a_plan(self) -> None:
        self.finishes_a_plan(self.claude(), lambda line: ("Bash", {"command": line}),
                             lambda path, text: ("Write", {"file_path": str(path), "content": text}))
        self.assertEqual([cost["unit"] for cost in self.data("report")["costs"]], ["USD"])

    def test_claude_stops_at_its_share_of_the_budget(self) -> None:
        """The budget pays for a few steps of the mock."""
        self.sh("strata add one --attempts 1 && strata budget set llm 0.0001 USD")
        run = self.begin(f"--budget llm {self.claude()}")
        self.hears(run)
        tree = self.tree_of(1)
        for step in range(50):
            self.model.moves.put(("Write", {"file_path": str(tree / f"{step}.txt"), "content": "work\n"}))

        self.assertEqual(run.wait(self.patience), 4, self.log.read_text()[-3000:])
        self.has(self.log.read_text(), "its share of the budget")
        self.assertEqual(self.data("show 1")["state"], "ready")
        self.assertTrue((tree / "0.txt").exists())

        steps = 1 + self.model.requests.qsize()
        spent = float(self.data("budget show llm")["spent"])
        self.assertLess(spent - spent / steps, 0.0001)

    def test_claude_leaves_no_server_and_does_not_wait_for_one(self) -> None:
        self.sh("strata add one && script -qec 'strata rules --no-confine' /dev/null")  # the test needs a process id
        run = self.begin(self.claude() + " -- --allowedTools=Bash")
        self.hears(run)
        self.does(run, ("Bash", {"command": "tail -f /dev/null", "run_in_background": True, "timeout": 1000}))
        self.does(run, ("Bash", {"command": "tail -f /dev/null >/dev/null 2>&1 & echo $! >server"}))
        self.model.moves.put(None)
        self.assertEqual(run.wait(self.patience), 0, self.log.read_text()[-3000:])
        self.sh(f"ps -o stat= -p {self.sh('git show main:server')} | grep -v Z", status=1)

    def test_codex_finishes_a_plan(self) -> None:
        self.finishes_a_plan(self.codex(), lambda line: ("exec_command", {"cmd": line}),
                             lambda path, text: ("apply_patch", f"*** Begin Patch\n*** Add File: {path}\n+{text}*** End Patch\n"),
                             commits=False)

    def test_gemini_finishes_a_plan(self) -> None:
        self.finishes_a_plan(self.gemini(), lambda line: ("run_shell_command", {"command": line}),
                             lambda path, text: ("write_file", {"file_path": str(path), "content": text}))

    def test_opencode_finishes_a_plan(self) -> None:
        self.finishes_a_plan(self.opencode(), lambda line: ("bash", {"command": line, "description": "a step"}),
                             lambda path, text: ("write", {"filePath": str(path), "content": text}), is_confined=False)

    def test_copilot_finishes_a_plan(self) -> None:
        # Its rules cannot allow single commands. So it gets Strata's tools, and the person allows the check.
        words = self.copilot() + " -- --disallow-temp-dir --allow-tool=shell(sh)"
        self.sh("copilot mcp add strata -- strata mcp")
        self.finishes_a_plan(words,
                             lambda line: ("bash", {"command": line, "description": "a step"}),
                             lambda path, text: ("create", {"path": str(path), "file_text": text}),
                             comment=("strata-plan", {"action": "comment", "id": "1", "text": "from-the-agent"}))

    def test_claude_pauses_at_its_limit(self) -> None:
        self.pauses_at_its_limit(self.claude(), names_time=True)

    def test_codex_pauses_at_its_limit(self) -> None:
        self.env["TZ"] = "EST5"
        self.pauses_at_its_limit(self.codex(), names_time=True)

    def test_gemini_pauses_at_its_limit(self) -> None:
        self.pauses_at_its_limit(self.gemini(), names_time=False)

    def test_opencode_pauses_at_its_limit(self) -> None:
        # It reports the limit only after it has waited and tried again by itself, so the wait is short.
        self.pauses_at_its_limit(self.opencode(), names_time=False, seconds=1)

    def test_copilot_pauses_at_its_limit(self) -> None:
        self.pauses_at_its_limit(self.copilot(), names_time=False)

    def asks_model_of_channel(self, words: str, model: str) -> None:
        """Google's API has the model in the path."""
        self.sh("strata add one -c cheap")
        run = self.begin(f"--model-for cheap={model} {words}")
        self.eventually(lambda: not self.model.requests.empty() or run.poll() is not None)
        self.assertFalse(self.model.requests.empty(), self.log.read_text()[-3000:])

        request = self.model.requests.get()
        self.has(request.get("model", request["path"]), model.removeprefix("anthropic/"))
        self.model.moves.put(None)

    def test_claude_asks_model_of_channel(self) -> None:
        self.asks_model_of_channel(self.claude(), "claude-haiku-4-5")

    def test_codex_asks_model_of_channel(self) -> None:
        self.asks_model_of_channel(self.codex(), "gpt-5.4-mini")

    def test_gemini_asks_model_of_channel(self) -> None:
        self.asks_model_of_channel(self.gemini(), "gemini-2.5-flash-lite")

    def test_opencode_asks_model_of_channel(self) -> None:
        self.asks_model_of_channel(self.opencode(), "anthropic/claude-haiku-4-5")

    def test_copilot_asks_model_of_channel(self) -> None:
        self.asks_model_of_channel(self.copilot(), "claude-haiku-4.5")

    def test_claude_names_each_cause(self) -> None:
        self.names_each_cause(self.claude())

    def test_codex_names_each_cause(self) -> None:
        self.names_each_cause(self.codex())

    def test_gemini_names_each_cause(self) -> None:
        self.names_each_cause(self.gemini())

    def test_opencode_names_each_cause(self) -> None:
        self.names_each_cause(self.opencode())

    def test_copilot_names_each_cause(self) -> None:
        self.names_each_cause(self.copilot())


if __name__ == "__main__":
    unittest.main()
