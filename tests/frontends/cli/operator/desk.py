"""A directory in which a person types commands, with nothing of the caller's environment."""
import os
import subprocess
from pathlib import Path

STRATA = Path(os.environ["STRATA"]).resolve()


class Desk:
    def __init__(self, home: Path) -> None:
        self.dir = home / "project"
        self.dir.mkdir(parents=True)
        (home / "bin").mkdir()
        (home / "bin/strata").symlink_to(STRATA)
        self.env = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
        self.env.update(HOME=str(home), PATH=f"{home}/bin:{os.defpath}", TERM="xterm")

    def attempt(self, line: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["sh", "-ec", line], cwd=self.dir, env=self.env, stdin=subprocess.DEVNULL,
                              capture_output=True, encoding="utf-8", timeout=120, check=False)

    def run(self, line: str) -> str:
        result = self.attempt(line)
        assert result.returncode == 0, f"{line}: exit {result.returncode}: {result.stderr}"
        return result.stdout
