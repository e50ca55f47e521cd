#!/usr/bin/env python3
"""`share --clients` in two homes, with the real Claude Code and Codex. tests/runner/clients/clients.sh runs this."""
import os
import re
import shlex
import unittest
from pathlib import Path

import real_clients
from session_world import World

SSH = "git@example.com:ann/{}.git"
HTTPS = "https://ann:okapi-login@example.com/ann/{}"


def words_in(prompt: str) -> set[str]:
    return set(re.findall(r"zebra-(\w+)", prompt))


class Home(World):
    patience = 120

    def __init__(self, test: unittest.TestCase, name: str) -> None:
        super().__init__()
        test.addCleanup(self.doCleanups)
        self.setUp()
        self.name, self.tree = name, self.home
        for program in "claude", "codex":
            (self.bin / program).symlink_to(Path(os.environ["CLIENTS"], program))
        (self.bin / "systemctl").symlink_to("/bin/false")  # the test syncs by itself
        self.put(".gitconfig", "[user]\nname = ann\nemail = ann@example.invalid\n")

    def put(self, path: str, text: str) -> None:
        (self.home / path).parent.mkdir(parents=True, exist_ok=True)
        (self.home / path).write_text(text)

    def add_skill(self, folder: str, name: str) -> None:
        self.put(f"{folder}/skills/{name}/SKILL.md", f"---\nname: {name}\ndescription: A skill.\n---\nDo it.\n")

    def clone(self, path: str, url: str) -> None:
        self.sh(f"git init -q ~/{path} && cd ~/{path} && git remote add origin {url} && git commit -qm begin --allow-empty")

    def as_person(self, command: str) -> None:
        self.sh(f"script -qec {shlex.quote(command)} /dev/null")

    def claude(self, path: str, learns: str = "") -> set[str]:
        """One session. Returns the words in its first prompt. It could not answer a request for permission."""
        self.tree = self.home / path
        s = real_clients.Session(self)
        s.start("claude -p okapi-conversation", {"ANTHROPIC_BASE_URL": s.model.url, "ANTHROPIC_API_KEY": "none",
                                                 "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC": "1"})
        prompt = s.hears()
        if learns:
            index = Path(re.findall(rf"{re.escape(str(self.home))}/\.claude/[\w/-]+/memory", prompt)[0], "MEMORY.md")
            s.does(("Read", {"file_path": str(index)}))
            known = index.read_text() if index.exists() else ""
            s.does(("Write", {"file_path": str(index), "content": f"{known}- zebra-{learns}\n"}))
            self.assertIn(learns, words_in(index.read_text()))
        return self.end(s, prompt)

    def codex(self, learns: str = "") -> set[str]:
        s = real_clients.Session(self)
        self.put(".codex/config.toml",
                 '# okapi-setting\nmodel = "gpt-5.5"\nmodel_provider = "mock"\nsandbox_mode = "danger-full-access"\n'
                 f'[model_providers.mock]\nname = "mock"\nbase_url = "{s.model.url}/v1"\nwire_api = "responses"\n')
        s.start("codex exec --skip-git-repo-check okapi-conversation", {})
        prompt = s.hears()
        if learns:
            s.does(("exec_command", {"cmd": f"echo '- zebra-{learns}' >>~/.codex/AGENTS.md"}))
        return self.end(s, prompt)

    def end(self, s: real_clients.Session, prompt: str) -> set[str]:
        s.model.moves.put(None)
        self.assertEqual(s.process.wait(self.patience), 0, s.log.read_text())
        self.tree = self.home
        return words_in(prompt)


class SharedHomes(unittest.TestCase):
    def setUp(self) -> None:
        self.laptop, self.server = Home(self, "laptop"), Home(self, "server")
        self.hub = self.laptop.root / "hub"
        self.laptop.sh(f"git init -q --bare {self.hub}")
        self.laptop.clone("code/café", SSH.format("shop"))
        self.server.clone("work/shop", HTTPS.format("shop"))

    def share(self) -> None:
        for home in self.laptop, self.server:
            home.as_person(f"strata share --clients {self.hub} --yes --name {home.name}")
        self.exchange()

    def exchange(self) -> None:
        for home in self.laptop, self.server, self.laptop:
            home.sh("strata -C ~/.claude sync")

    def assert_quiet_and_private(self) -> None:
        """A third replica reads all records, however they are stored."""
        for home in self.laptop, self.server:
            self.assertEqual(home.data("-C ~/.claude pending")["pending"], [])
        found = self.laptop.sh(f"git clone -q {self.hub} ~/reader && cd ~/reader && strata init -q --name reader >/dev/null && "
                               "strata sync origin --yes >/dev/null && "
                               f"(git -C {self.hub} cat-file --batch-all-objects --batch; find .git/strata -type f -exec cat {{}} +)"
                               " | grep -aoE 'zebra|okapi-[a-z]+' | sort -u")
        self.assertEqual(found, "zebra")

    def test_both_have_memory_and_add_to_it_concurrently(self) -> None:
        laptop, server = self.laptop, self.server
        laptop.claude("code/café", learns="a1")
        server.claude("work/shop", learns="b1")
        self.share()
        self.assertEqual(laptop.claude("code/café", learns="a2"), {"a1", "b1"})
        self.assertEqual(server.claude("work/shop", learns="b2"), {"a1", "b1"})
        self.exchange()
        self.assertEqual(laptop.claude("code/café"), {"a1", "b1", "a2", "b2"})
        self.assert_quiet_and_private()

        server.as_person("strata -C ~/.claude uninit --yes")
        (server.bin / "strata").unlink()
        self.assertEqual(server.claude("work/shop", learns="b3"), {"a1", "b1", "a2", "b2"})

    def test_a_later_clone_has_its_memory_in_the_first_session(self) -> None:
        laptop, server = self.laptop, self.server
        self.share()
        laptop.clone("blog", SSH.format("blog"))
        laptop.claude("blog", learns="first")
        self.exchange()

        # Its first session is in a linked worktree, and offline.
        server.clone("büro/blog", HTTPS.format("blog"))
        server.sh("git -C büro/blog worktree add -q ~/topic")
        away = self.hub.rename(self.hub.with_name("away"))
        self.assertEqual(server.claude("topic", learns="second"), {"first"})
        away.rename(self.hub)
        self.exchange()
        self.assertEqual(laptop.claude("blog"), {"first", "second"})
        self.assertEqual(laptop.claude("code/café"), set())
        self.assert_quiet_and_private()

    def test_instructions_and_skills_reach_both_clients(self) -> None:
        laptop, server = self.laptop, self.server
        laptop.put(".claude/CLAUDE.md", "zebra-rule\n\n@notes/style.md\n")
        laptop.put(".claude/notes/style.md", "zebra-import\n")
        laptop.add_skill(".claude", "zebra-claude")
        laptop.add_skill(".codex", "zebra-codex")
        laptop.codex(learns="early")
        self.share()

        laptop.add_skill(".agents", "zebra-linked")
        (laptop.home / ".claude/skills/zebra-linked").symlink_to("../../.agents/skills/zebra-linked")
        self.exchange()
        self.assertEqual(server.claude("work/shop"), {"rule", "import", "claude", "linked"})
        self.assertEqual(server.codex(learns="late"), {"early", "codex", "linked"})
        self.exchange()
        self.assertEqual(laptop.codex(), {"early", "late", "codex", "linked"})
        self.assert_quiet_and_private()


if __name__ == "__main__":
    unittest.main()
