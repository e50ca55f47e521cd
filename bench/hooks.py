#!/usr/bin/env python3
"""hooks.py - the instructions of the hooks around a tool that is not listed as once-only, beside an earlier release.

    bench/hooks.py build/strata OLD_STRATA

Needs valgrind, and two builds with the same options. Fails if a hook has grown by more than 5 %.
"""
import json
import os
import pty
import re
import subprocess
import sys
import tempfile
from pathlib import Path

RATIO_MAX = 1.05
CALLS = {
    "Bash": {"command": "ls"},
    "Write": {"file_path": "a.txt", "content": "x"},
    "mcp__mail__list": {"folder": "inbox"},
}


class Workspace:
    """An agent has begun a session here, and holds a task."""

    def __init__(self, program: str, where: Path) -> None:
        self.program = os.path.abspath(program)
        self.where = where
        self.env = {"HOME": str(where), "PATH": os.defpath}
        where.mkdir()
        (where / "a.txt").write_text("x")

        self.run([self.program, "init", "--new", "--name", "desk"])
        self.run([self.program, "add", "job"])
        self.run([self.program, "hook", "session-start"], json.dumps({"session_id": "a"}))
        self.run([self.program, "next", "--agent", "claude-1"])

    def run(self, argv: list[str], given: str = "") -> str:
        done = subprocess.run(argv, cwd=self.where, env=self.env, input=given, text=True, capture_output=True, check=True)
        return done.stderr

    def list_another_tool(self) -> None:
        keyboard, terminal = pty.openpty()
        subprocess.run([self.program, "rules", "--once-tool", "mcp__mail__send"], cwd=self.where, env=self.env,
                       stdin=terminal, stdout=terminal, check=True)
        os.close(terminal)
        os.close(keyboard)

    def call(self, tool: str, prefix: list[str]) -> dict[str, str]:
        given = json.dumps({"session_id": "a", "cwd": str(self.where), "tool_name": tool, "tool_use_id": "call",
                            "tool_input": CALLS[tool]})
        return {hook: self.run([*prefix, self.program, "hook", hook], given) for hook in ("pre-tool", "post-tool")}

    def instructions(self) -> dict[str, int]:
        counts = {}
        for tool in CALLS:
            self.call(tool, [])  # the first call after a change updates the index
            for hook, report in self.call(tool, ["valgrind", "--tool=callgrind", "--callgrind-out-file=/dev/null"]).items():
                counts[f"{hook} {tool}"] = int(re.findall(r"Collected : (\d+)", report)[0])
        return counts


def main() -> int:
    if len(sys.argv) != 3:
        sys.exit(__doc__)

    with tempfile.TemporaryDirectory() as directory:
        before = Workspace(sys.argv[2], Path(directory, "old")).instructions()
        workspace = Workspace(sys.argv[1], Path(directory, "new"))
        plain = workspace.instructions()
        workspace.list_another_tool()
        ruled = workspace.instructions()

    for name, old in before.items():
        print(f"{name}: {old:,} instructions before; now {plain[name] / old:.3f} times, "
              f"and {ruled[name] / old:.3f} times if another tool is listed")
    return any(max(plain[name], ruled[name]) > RATIO_MAX * old for name, old in before.items())


if __name__ == "__main__":
    sys.exit(main())
