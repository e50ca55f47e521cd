"""Mishaps of git_soak.py that copy or damage a repository: forks, mirrors, disk images, a new host, pruned objects, and
a host that declines a record. An effect that runs on both sides of a copy shows twice in the file of effects."""

import shlex
import threading
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Callable, Iterator

from agent import EFFECT
from disk import Disk
from git_world import BRANCH, GitWorld, Mishaps
from journal import say, tag
from process import Answer
from world import Copy

HOST_SAYS = "Push cannot contain secrets"
SCANNER = f"""#!/bin/sh
while read -r _ new _; do
    if git rev-list --objects "$new" --not --all | cut -d' ' -f1 | git cat-file --batch | grep -aq %s; then
        echo "{HOST_SAYS}" >&2
        exit 1
    fi
done
"""


class CopyMishaps:
    def __init__(self, mishaps: Mishaps) -> None:
        self.mishaps = mishaps
        self.world: GitWorld = mishaps.world
        self.kinds: list[Callable[[Copy], None]] = [self.fork, self.mirror, self.host_move, self.pruned_objects]
        if self.world.remote.hook:
            self.kinds.append(self.declined_record)
        if self.has_overlays():
            self.kinds.append(self.cloned_image)
        else:
            say("no cloned images: this system does not let a user mount an overlay")

    def new_name(self, kind: str) -> str:
        return f"{kind}-{next(self.world.journal.numbers)}"

    def effect_env(self) -> dict[str, str]:
        return {"CALL": tag(next(self.world.journal.numbers)), "EFFECTS": str(self.world.effects_file)}

    def try_once(self, copy: Copy, key: str) -> Answer:
        once = ["--agent=pat", "once", "--key", key, "--", "sh", "-c", EFFECT]
        return self.world.run(copy.root, self.world.strata, *once, env=self.effect_env())

    def run_once(self, copy: Copy, key: str) -> None:
        self.world.wait_for(f"{key} runs on {copy.name}", lambda: self.try_once(copy, key).status == 0)

    @contextmanager
    def fresh_clone(self, url: str) -> Iterator[Copy]:
        """Its `init` may have failed."""
        world = self.world
        guest = Copy(Disk(world.home / self.new_name("guest")))
        world.set_clock(guest, 0)
        world.must(world.home, "git", "clone", "--no-local", "--branch", BRANCH, url, str(guest.root))
        try:
            world.run(guest.root, world.strata, "init", "--name", guest.name, "--wait=1m")
            yield guest
        finally:
            world.end_processes(guest)

    def copy_of_remote(self, option: str) -> str:
        """A clone fails if a ref moves under it, so there are several tries."""
        path = str(self.world.home / self.new_name("copy"))
        clone = ("git", "clone", "--no-local", option, self.world.remote.url, path)
        self.world.wait_for("a copy of the remote", lambda: self.world.run(self.world.home, *clone).status == 0)
        return path

    def run_in_copy_too(self, copy: Copy, option: str) -> None:
        key = self.new_name("copied")
        with self.fresh_clone(self.copy_of_remote(option)) as guest:
            self.try_once(guest, key)
        self.run_once(copy, key)

    def fork(self, copy: Copy) -> None:
        self.run_in_copy_too(copy, "--bare")

    def mirror(self, copy: Copy) -> None:
        self.run_in_copy_too(copy, "--mirror")

    # --- a new host

    def approve_url(self, copy: Copy, url: str) -> None:
        world = self.world
        world.must(copy.root, "git", "remote", "set-url", "origin", url)
        sync = (world.strata, "sync", "origin", "--ledger", "--yes")
        world.wait_for(f"{copy.name} uses the new host", lambda: world.run(copy.root, *sync).status == 0)

    def move_by_command(self, copy: Copy, url: str) -> None:
        self.world.must(copy.root, "git", "remote", "set-url", "origin", url)
        self.world.as_operator(copy, "coordinator", "move", "--to-remote", "origin")

    def move_by_mirror(self, copy: Copy, url: str) -> None:
        mirror = self.copy_of_remote("--mirror")
        self.world.must(self.world.home, "git", "--git-dir", mirror, "push", url, "refs/strata/*:refs/strata/*")
        self.approve_url(copy, url)

    def host_move(self, copy: Copy) -> None:
        """The others still have the old URL for a while, and it still works."""
        world = self.world
        new = world.remote.another(self.new_name("host"))
        move = self.mishaps.random.choice((self.move_by_command, self.move_by_mirror))
        world.must(copy.root, "git", "remote", "add", "ledger-home", world.remote.url)  # it may have a login
        move(copy, new.url)
        world.must(copy.root, "git", "remote", "remove", "ledger-home")
        world.journal.count(move.__name__)

        key = self.new_name("moved")
        self.run_once(copy, key)
        for other in world.copies:
            if other is not copy:
                self.try_once(other, key)
                self.approve_url(other, new.url)
        world.remote = new
        world.commit_files(copy)

    # --- disk images

    def container(self, image: Path, script: str) -> list[str]:
        """The command of a container that starts from this directory, and has this machine's host name."""
        layer = self.world.home / self.new_name("layer")
        for part in ("upper", "work"):
            (layer / part).mkdir(parents=True)
        options = f"lowerdir={image},upperdir={layer}/upper,workdir={layer}/work,userxattr"
        inside = f"mount -t overlay image -o {options} {image} && cd {image} && ({script})"
        # The kernel leaves a directory without permissions, which could not be removed later.
        return ["unshare", "-Urm", "sh", "-c", f"{inside}; status=$?; chmod -R u+rwx {layer}/work; exit $status"]

    def has_overlays(self) -> bool:
        image = self.world.home / self.new_name("image")
        image.mkdir()
        with suppress(FileNotFoundError):
            return self.world.run(self.world.home, *self.container(image, "true")).status == 0
        return False

    def cloned_image(self, copy: Copy) -> None:
        """One container holds a lock for as long as its twin asks for it. Each also writes a fact."""
        world, lock = self.world, self.new_name("twins")
        has_asked = world.home / f"{lock}.asked"
        wait_s = 1 if self.mishaps.brief else 5

        def run_twin(image: Copy, name: str, then: str) -> None:
            command = shlex.quote(f'echo "{lock} $CALL" >>"$EFFECTS"; {then}')
            retry = "for _ in 1 2 3 4 5; do strata sync && break; done"
            script = f"strata lock {lock} --wait={wait_s}s -- sh -c {command}; strata fact set {lock} {name} ran; {retry}"
            world.run(image.root, *self.container(image.root, script), env=self.effect_env())

        with self.fresh_clone(world.remote.url) as image:
            world.end_processes(image)
            hold = f"until [ -e {has_asked} ]; do sleep 0.1; done"
            first = threading.Thread(target=world.guarded, args=[lambda: run_twin(image, "first", hold)])
            first.start()
            try:
                world.wait_for("a container's lock", lambda: lock in world.effects() or not first.is_alive())
                run_twin(image, "second", "true")
            finally:
                has_asked.touch()
                first.join()

        world.wait_for("a sync", lambda: world.run(copy.root, world.strata, "sync").status == 0)
        for name in ("first", "second"):
            if world.run(copy.root, world.strata, "fact", "get", lock, name).out != "ran\n":
                world.journal.fault("a container's fact is lost", f"{lock} {name}")

    # --- damage and refusals

    def pruned_objects(self, copy: Copy) -> None:
        """`git gc --prune=now` can remove objects just before a ref comes to name them. This forces that order."""
        world = self.world
        with self.mishaps.next_push(copy):
            listed = world.run(copy.root, "git", "for-each-ref", "--format=%(refname) %(objectname)", "refs/strata*/**")
            refs = dict(line.split() for line in listed.out.splitlines())
            for ref in refs:
                world.run(copy.root, "git", "update-ref", "-d", ref)
            world.run(copy.root, "git", "gc", "--quiet", "--prune=now")
            for ref, commit in refs.items():
                file = copy.root / ".git" / ref
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_text(commit + "\n")

        self.run_once(copy, self.new_name("pruned"))
        fetch = world.run(copy.root, "git", "fetch", "origin")
        if fetch.status != 0:
            world.journal.fault("the user's git fetch fails", f"{copy.name}: {fetch.err}")

    def declined_record(self, copy: Copy) -> None:
        """The host finds a secret in a fact, until someone allows it there."""
        world, secret = self.world, self.new_name("SECRET")
        hook = world.remote.hook
        assert hook

        def is_pending() -> bool:
            return HOST_SAYS in world.run(copy.root, world.strata, "pending", "--limit=0").out

        token = world.at_rest(copy, "lock", "acquire", secret.lower(), "--ttl=10m", "--quiet")
        draft = hook.with_name("draft")
        draft.write_text(SCANNER % secret)
        draft.chmod(0o755)
        draft.rename(hook)
        try:
            world.at_rest(copy, "fact", "set", "service", "token", secret)
            world.wait_for("a declined sync", lambda: HOST_SAYS in world.run(copy.root, world.strata, "sync").err)
            if not is_pending():
                world.journal.fault("a declined push is not pending", copy.name)
            world.at_rest(copy, "lock", "renew", secret.lower(), "--token", token)
        finally:
            hook.unlink()

        world.wait_for("a sync", lambda: world.run(copy.root, world.strata, "sync").status == 0)
        self.run_once(copy, self.new_name("allowed"))
        if is_pending():
            world.journal.fault("a refusal stays pending", copy.name)
