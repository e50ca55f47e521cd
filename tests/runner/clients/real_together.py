#!/usr/bin/env python3
"""The real clients, all set up in one project. tests/runner/clients/clients.sh runs this."""
import json
import os
import unittest
from pathlib import Path

from mock_model import Move
from real_clients import NAME, Session
from session_world import Json, World, name_in

CLIENTS = "claude", "codex", "copilot", "gemini", "opencode", "openclaw"


class Project(World):
    patience = 120

    def write(self, path: str, value: Json) -> None:
        (self.home / path).parent.mkdir(parents=True, exist_ok=True)
        (self.home / path).write_text(json.dumps(value))

    def wire(self, *clients: str) -> None:
        """Each client gets a model of its own."""
        self.sessions = {client: Session(self) for client in CLIENTS}
        url = {client: session.model.url for client, session in self.sessions.items()}
        for program in clients:
            (self.bin / program).symlink_to(Path(os.environ["CLIENTS"], program))
        (self.home / ".profile").write_text(f"PATH={self.env['PATH']}\n")
        self.env |= {"OPENCODE_DISABLE_MODELS_FETCH": "1", "npm_config_offline": "true"}

        self.write(".claude.json", {"projects": {str(self.tree): {"hasTrustDialogAccepted": True}}})
        self.write(".copilot/config.json", {"trustedFolders": [str(self.tree)]})
        self.write(".gemini/trustedFolders.json", {str(self.tree): "TRUST_FOLDER"})
        self.write(".gemini/settings.json", {"security": {"auth": {"selectedType": "gemini-api-key"}},
                                             "privacy": {"usageStatisticsEnabled": False}})
        self.write(".config/opencode/opencode.json", {"model": "anthropic/mock", "autoupdate": False, "provider": {
            "anthropic": {"options": {"baseURL": url["opencode"] + "/v1", "apiKey": "none"}, "models": {"mock": {}}}}})
        self.write(".openclaw/openclaw.json", {
            "agents": {"defaults": {"workspace": str(self.tree), "model": {"primary": "mock/mock"}}},
            "models": {"providers": {"mock": {"baseUrl": url["openclaw"], "apiKey": "none", "api": "anthropic-messages",
                                              "models": [{"id": "mock", "name": "mock"}]}}}})
        (self.home / ".codex").mkdir()
        (self.home / ".codex/config.toml").write_text(
            'model = "gpt-5.5"\nmodel_provider = "mock"\napproval_policy = "never"\nsandbox_mode = "danger-full-access"\n'
            f'[model_providers.mock]\nname = "mock"\nbase_url = "{url["codex"]}/v1"\nwire_api = "responses"\n')

        report = self.data("init --agents --yes")["agents"]
        self.assertEqual(report["left"] + report["settings"]["left"], [])
        self.assertEqual({check["live"] for check in report["checks"]}, {True}, report)

    def prompt(self, client: str, **env: str) -> Session:
        s = self.sessions[client]
        commands: dict[str, tuple[str, dict[str, str]]] = {
            "claude": ("claude -p go --allowedTools Bash", {
                "ANTHROPIC_BASE_URL": s.model.url, "ANTHROPIC_API_KEY": "none",
                "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC": "1"}),
            "codex": ("codex exec go", {}),
            "copilot": (f"copilot -p go --allow-all-tools --plugin-dir {self.tree}/.git/strata/plugin", {
                "COPILOT_PROVIDER_BASE_URL": s.model.url, "COPILOT_PROVIDER_TYPE": "anthropic",
                "COPILOT_OFFLINE": "true", "COPILOT_PROVIDER_API_KEY": "none", "COPILOT_MODEL": "claude-sonnet-4"}),
            "gemini": ("gemini -p go --yolo -m gemini-2.5-flash", {
                "GOOGLE_GEMINI_BASE_URL": s.model.url, "GEMINI_API_KEY": "none"}),
            "opencode": ("opencode run go", {}),
            "openclaw": ("openclaw agent --local --session-id one --message go", {}),
        }
        words, settings = commands[client]
        s.start(words, settings | env)
        return s

    @staticmethod
    def shell(client: str, command: str) -> Move:
        moves: dict[str, Move] = {
            "claude": ("Bash", {"command": command}),
            "codex": ("exec_command", {"cmd": command}),
            "gemini": ("run_shell_command", {"command": command}),
            "openclaw": ("exec", {"command": command}),
        }
        return moves.get(client, ("bash", {"command": command, "description": "run"}))

    def ends_after_its_turn(self, s: Session) -> None:
        s.model.moves.put(None)
        self.eventually(lambda: s.process.poll() is not None or not s.model.requests.empty())
        self.assertEqual(s.process.poll(), 0, s.log.read_text()[-2000:])


class Together(Project):
    def test_all_clients_in_one_project_and_then_without_strata(self) -> None:
        self.patience = 900  # OpenClaw starts slowly
        self.wire(*CLIENTS)
        for client in CLIENTS:
            with self.subTest(client, strata="on the PATH"):
                known = set(self.agents())
                s = self.prompt(client)
                name = name_in(s.hears())
                self.assertIn(f"name={name}.", s.does(self.shell(client, "strata whoami | sed 's/.*/name=&./'")))
                self.ends_after_its_turn(s)
                self.assertEqual(set(self.agents()) - known, {name})

        (self.bin / "strata").unlink()
        for client in CLIENTS:
            with self.subTest(client, strata="missing"):
                s = self.prompt(client)
                s.hears()
                s.does(self.shell(client, f"touch {client}.txt"))
                self.ends_after_its_turn(s)
                self.assertTrue((self.tree / f"{client}.txt").exists())

    def test_copilot_with_the_plugin_of_claude_code_has_one_name(self) -> None:
        self.wire("copilot")
        s = self.prompt("copilot")
        s.hears()
        self.assertIn("name=copilot-1.", s.does(self.shell("copilot", NAME + " && strata reserve a.txt")))
        s.does(("create", {"path": f"{self.tree}/a.txt", "file_text": "x"}))
        self.assertEqual(list(self.agents()), ["copilot-1"])
        self.assertTrue((self.tree / "a.txt").exists())

    def test_the_tools_of_codex_get_the_name_and_the_state_directory(self) -> None:
        self.sh("rm -r .git/strata")
        self.env["STRATA_STATE_DIR"] = str(self.root / "state")
        self.sh("strata init --new --name desk && strata add job")
        self.wire("codex")

        # Settings that an earlier release wrote, with a variable of the person's own.
        self.sh("""sed -i 's/^env_vars = .*/env_vars = ["OWN"]/' ~/.codex/config.toml""")
        self.assertIn("Codex hides STRATA_AGENT", self.sh("strata doctor 2>&1 || true"))
        self.sh("strata init --agents")
        self.assertIn('["OWN", "STRATA_AGENT", "STRATA_STATE_DIR"]', (self.home / ".codex/config.toml").read_text())

        s = self.prompt("codex", STRATA_AGENT="coder")
        s.hears()
        self.assertIn("Task 1", s.does(("mcp__strata.next", {})))
        self.assertEqual(self.agents()["coder"]["tasks"], 1)


if __name__ == "__main__":
    unittest.main()
