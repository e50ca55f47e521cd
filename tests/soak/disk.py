"""Disks that can be full: a small tmpfs where mounts are permitted, else preload.c."""

import os
import shutil
import subprocess
import sys
import tempfile
from contextlib import suppress
from pathlib import Path


def enter_namespace() -> None:
    """Starts this program again with mounts of its own. Returns if that is not permitted."""
    if shutil.which("unshare") is None:
        return
    for unshare in (["unshare", "--mount"], ["unshare", "--mount", "--map-root-user"]):
        with tempfile.TemporaryDirectory() as place:
            probe = [*unshare, "mount", "-t", "tmpfs", "soak", place]
            permitted = subprocess.run(probe, capture_output=True).returncode == 0
        if permitted:
            os.execvp("unshare", [*unshare, *sys.orig_argv, "--in-namespace"])


class Disk:
    """A directory of the machine's own disk. preload.c refuses writes while the filler exists."""

    def __init__(self, path: Path) -> None:
        path.mkdir()
        self.path = path
        self.filler = path.with_suffix(".full")
        self.env = {"SOAK_DISK": str(path)}

    def fill(self, spare_bytes: int) -> None:
        self.filler.touch()

    def free(self) -> None:
        self.filler.unlink()

    def close(self, keep: bool) -> None:
        pass


class Tmpfs(Disk):
    def __init__(self, path: Path, size_mb: int) -> None:
        super().__init__(path)
        self.filler = path / "filler"
        self.env = {}
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size_mb}m", "soak", path], check=True)

    def fill(self, spare_bytes: int) -> None:
        # An agent may take the last bytes first.
        with open(self.filler, "ab", buffering=0) as filler, suppress(OSError):
            while (room := shutil.disk_usage(self.path).free - spare_bytes) > 0:
                filler.write(bytes(min(room, 1 << 20)))

    def close(self, keep: bool) -> None:
        """The mount ends with the run. Its files can stay, as evidence."""
        kept = self.path.with_suffix(".kept")
        if keep:
            subprocess.run(["cp", "-a", "--sparse=always", self.path, kept], check=True)
        subprocess.run(["umount", "--lazy", self.path], check=True)
        if keep:
            os.rename(kept, self.path)
