"""A copy of a machine's keys, and what it still opens."""

import json
import shutil
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Iterator

from clusters import done, private_dir, status
from machines import Machine, wait_for

REQUESTS_PER_MEMBER = 4


def endpoint_of(asked: Machine, name: str) -> str:
    return next(f"{one['address']}:{one['port']}" for one in status(asked)["machines"] if one["name"] == name)


class SavedKeys:
    def __init__(self, owner: Machine, *members: Machine) -> None:
        self.holder = owner.site.add(f"copy-of-{owner.name}")
        self.path = self.holder.root
        for file in private_dir(owner).iterdir():
            if file.suffix in (".key", ".crt"):
                shutil.copy(file, self.path)
        self.endpoints = [endpoint_of(member, member.name) for member in members]

    def _try_ports(self) -> Any:
        script = Path(__file__).with_name("try_ports.py")
        return json.loads(done(self.holder.run(sys.executable, str(script), str(self.path), *self.endpoints)))

    def open_everything(self) -> bool:
        return len(self._try_ports()["new"]) == REQUESTS_PER_MEMBER * len(self.endpoints)

    def assert_locked_out(self) -> None:
        assert self._try_ports()["new"] == []

    @contextmanager
    def are_locked_out_by_this(self) -> Iterator[None]:
        """The keys open all ports before the block. Right after it they open none, nor do their connections work."""
        hold, at_first = self.path / "hold", self.path / "at-first"
        wait_for("keys that open all ports", self.open_everything)
        at_first.unlink()
        hold.touch()
        with ThreadPoolExecutor() as pool:
            result = pool.submit(self._try_ports)
            try:
                wait_for("the connections", at_first.exists)
                assert json.loads(at_first.read_text()), "no connection is open"
                yield
            finally:
                hold.unlink()
        assert result.result() == {"held": [], "new": []}, f"the saved keys still work: {result.result()}"
