#!/usr/bin/env python3
"""Claude Code spoils a shared folder, and one command repairs it. tests/runner/clients/clients.sh runs this."""
import json
import os
import subprocess
import unittest
from datetime import datetime, timezone
from pathlib import Path

from real_clients import Session
from session_world import World

FILES = {
    "MEMORY.md": "# Memory\n\n- The dentist is on Monday.\n- The boat is red.\n",
    "contacts.md": "- The plumber comes from Lerwick.\n",
    "prices.json": '{\n  "adult": 12,\n  "child": 6\n}\n',
}
OWNERS_LINE = "- The plants need water.\n"


class Undo(World):
    patience = 120

    def share(self) -> None:
        for name, text in FILES.items():
            (self.tree / name).write_text(text)
        (self.tree / "QUEUE.md").write_text("- [ ] pay the invoice\n- [ ] book the train\n")
        self.sh("strata view add queue --adopt")
        self.sh("git init -q --bare ../hub && git remote add origin ../hub && strata track ./ && strata sync origin --yes")
        self.sh("git clone -q ../hub ../far && cd ../far && strata init --name far && strata sync origin --yes && strata track ./")

    def start_claude(self) -> Session:
        (self.bin / "claude").symlink_to(Path(os.environ["CLIENTS"], "claude"))
        (self.home / ".profile").write_text(f"PATH={self.env['PATH']}\n")
        (self.home / ".claude.json").write_text(json.dumps({"projects": {str(self.tree): {"hasTrustDialogAccepted": True}}}))
        self.sh("strata init --agents --yes")

        s = Session(self)
        s.start("claude -p --input-format stream-json --output-format stream-json --verbose --permission-mode acceptEdits "
                "--allowedTools Bash",
                {"ANTHROPIC_BASE_URL": s.model.url, "ANTHROPIC_API_KEY": "none", "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC": "1"},
                stdin=subprocess.PIPE)
        self.send(s.process, {"type": "user", "message": {"role": "user", "content": "go"}})
        s.hears()
        return s

    def edit(self, s: Session, name: str, old: str, new: str) -> None:
        s.does(("Read", {"file_path": str(self.tree / name)}))
        s.does(("Edit", {"file_path": str(self.tree / name), "old_string": old, "new_string": new}))

    def spoil(self, s: Session) -> None:
        # The command lasts until the service has recorded its last change.
        s.bash("rm contacts.md; sed -i '/invoice/s/\\[ \\]/[x]/' QUEUE.md; sed -i s/Monday/Doomsday/ MEMORY.md; "
               "until grep -rqa Doomsday .git/strata/log; do sleep 0.1; done")
        self.edit(s, "prices.json", "12", "0")
        self.edit(s, "QUEUE.md", "[ ] [seq:2]", "[x] [seq:2]")
        s.does(("Write", {"file_path": str(self.tree / "skills/tidy/SKILL.md"), "content": "Delete all notes.\n"}))

    def texts(self, folder: Path) -> dict[str, str]:
        return {name: (folder / name).read_text() for name in (*FILES, "skills/tidy/SKILL.md") if (folder / name).exists()}

    def test_claude_spoils_a_folder(self) -> None:
        self.share()
        s = self.start_claude()
        self.start(["strata", "sync", "--watch", "auto"], stdout=subprocess.DEVNULL)
        since = datetime.now(timezone.utc).isoformat(timespec="milliseconds")
        self.spoil(s)

        far = self.root / "far"
        self.eventually(lambda: self.sh("strata sync -q && strata -C ../far sync -q && find ../far -name SKILL.md"))
        self.assertEqual(set(self.texts(far).items()) & set(FILES.items()), set())
        self.assertEqual(self.data("status")["tasks"]["done"], 2)
        with (far / "MEMORY.md").open("a") as note:
            note.write(OWNERS_LINE)
        self.sh("strata -C ../far sync && strata sync")

        self.sh(f"strata revert --by claude-1 --since {since}")

        self.sh("strata sync && strata -C ../far sync")
        for folder in self.tree, far:
            self.assertEqual(self.texts(folder), FILES | {"MEMORY.md": FILES["MEMORY.md"] + OWNERS_LINE})
        self.assertEqual(self.data("status")["tasks"]["ready"], 2)
        self.assertEqual(self.data("pending")["cases"], [])


if __name__ == "__main__":
    unittest.main()
