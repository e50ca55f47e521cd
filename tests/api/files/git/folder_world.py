"""Machines that share a folder and use Git in it, and the options that the scripts of this folder share.

Each machine is a directory beside the bare repository `hub`. `web` is a clone without Strata, like a host's web editor.
A world cannot be copied from a template, because Strata takes a copied state for a restored backup.
"""
import argparse
import json
import os
import random
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import textwrap
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TypeVar

Case = TypeVar("Case")

SKIPPED = 77  # the exit code, for Meson
COMMAND_SECONDS_MAX = 120
QUEUE = "QUEUE.md"
COMMIT = "git add -A && { git diff --cached --quiet || git commit -m backup; }"
GIT_CONFIG = """\
[user]
name = ann
email = ann@example.invalid
[init]
defaultBranch = main
[maintenance]
auto = false
[receive]
autogc = false
"""


class Stopped(Exception):
    """A step has failed, so the story cannot go on."""


def new_parser(description: str, extensions: dict[str, str]) -> argparse.ArgumentParser:
    listing = "".join(f"\n  {name:12}{effect}" for name, effect in extensions.items())
    parser = argparse.ArgumentParser(
        description=description,
        epilog="extensions:" + listing,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    add("--with", dest="extensions", nargs="+", default=[], choices=[*extensions, "all"], metavar="NAME",
        help="turn on these extensions, or `all`")
    add("--without", nargs="+", default=[], choices=extensions, metavar="NAME", help="leave these out of `all`")
    add("--new-git", action="store_true", help="use the Git in the directory $STRATA_NEW_GIT")
    add("--ref-format", choices=["files", "reftable"], default="files", help="reftable implies --new-git")
    add("--no-reflog", action="store_true", help="turn Git's reflog off")
    add("--one", action="store_true", help="play only one of the cases, which the seed chooses")
    add("--show", action="store_true", help="print each step with its output; STRATA_TRACE is passed on")
    add("--keep", action="store_true", help="keep each directory; to work in one, source its file `env`")
    return parser


def read_options(parser: argparse.ArgumentParser, extensions: dict[str, str]) -> argparse.Namespace:
    options = parser.parse_args()
    if "STRATA" not in os.environ:
        parser.error("set STRATA to the path of the program")

    wanted = extensions if "all" in options.extensions else options.extensions
    options.extensions = set(wanted) - set(options.without)
    if options.ref_format == "reftable":
        options.new_git = True
    if options.new_git and not os.environ.get("STRATA_NEW_GIT"):
        print("skipped: set STRATA_NEW_GIT to a directory with a current Git")
        sys.exit(SKIPPED)
    return options


def chosen(cases: list[Case], options: argparse.Namespace) -> list[Case]:
    return [random.Random(options.seed).choice(cases)] if options.one else cases


def environment(top: Path, options: argparse.Namespace) -> dict[str, str]:
    path = [str(top / "bin"), os.environ["PATH"]]
    if options.new_git:
        path.insert(1, os.environ["STRATA_NEW_GIT"])

    passed_on = ("STRATA_TRACE", "TMPDIR", "ASAN_OPTIONS", "UBSAN_OPTIONS", "LLVM_PROFILE_FILE")
    inherited = {name: os.environ[name] for name in passed_on if name in os.environ}
    if options.no_reflog:
        inherited["GIT_CONFIG_PARAMETERS"] = "'core.logAllRefUpdates=false'"
    return inherited | {
        "PATH": os.pathsep.join(path),
        "HOME": str(top),
        "GIT_CONFIG_NOSYSTEM": "1",
        "GIT_EDITOR": "true",
        "GIT_DEFAULT_REF_FORMAT": options.ref_format,
    }


def names(listing: str, file: str) -> bool:
    return re.search(rf"\b{re.escape(file)}", listing) is not None


class World:
    def __init__(self, top: Path, options: argparse.Namespace) -> None:
        self.top = top
        self.options = options
        self.env = environment(top, options)
        self.machines = ["a", "b", "c"] if self.has("third") else ["a", "b"]
        self.services: dict[str, subprocess.Popen[bytes]] = {}
        self.faults: list[str] = []  # each is "KIND: DETAIL"

        (top / "bin").mkdir()
        (top / "bin/strata").symlink_to(Path(os.environ["STRATA"]).resolve())
        for name in ("systemctl", "loginctl"):
            (top / "bin" / name).symlink_to("/bin/true")
        (top / ".gitconfig").write_text(GIT_CONFIG)
        exports = [f"export {name}={shlex.quote(value)}\n" for name, value in self.env.items()]
        (top / "env").write_text("".join(exports))

    def has(self, extension: str) -> bool:
        return extension in self.options.extensions

    def show(self, step: str, output: str = "") -> None:
        if self.options.show:
            print(f"{step}\n{textwrap.indent(output, '    ')}".rstrip(), flush=True)

    def fault(self, text: str) -> None:
        self.show(f"WRONG: {text}")
        if text not in self.faults:
            self.faults.append(text)

    # --- commands

    def attempt(self, at: str, command: str) -> subprocess.CompletedProcess[str]:
        done = subprocess.run(command, shell=True, cwd=self.top / at, env=self.env, stdin=subprocess.DEVNULL,
                              capture_output=True, errors="replace", timeout=COMMAND_SECONDS_MAX)
        ending = f"exit code {done.returncode}" if done.returncode else ""
        self.show(f"{at}$ {command}", done.stdout + done.stderr + ending)
        return done

    def run(self, at: str, command: str) -> subprocess.CompletedProcess[str]:
        done = self.attempt(at, command)
        if done.returncode:
            output = done.stdout + done.stderr
            reasons = re.findall(r"(?:CONFLICT|error:|fatal:).*", output) or output.splitlines()[-3:]
            raise Stopped(f"`{command}` on {at}: {' '.join(reasons)}")
        return done

    def git(self, at: str, command: str) -> None:
        """An everyday command succeeds, prints no note, and leaves no conflict."""
        done = self.run(at, command)
        output = done.stdout + done.stderr
        for note in re.findall(r"strata: note: *(.*)", output):
            self.fault(f"note: on {at}: {note}")

        # If the autostash conflicts, Git still exits with 0.
        if "conflict" in output and self.run(at, "git ls-files --unmerged").stdout:
            raise Stopped(f"`{command}` on {at} leaves conflicts")

    def look(self, at: str) -> None:
        self.run(at, "strata status")

    def sync(self, *machines: str) -> None:
        for at in machines:
            self.run(at, "strata sync")

    def exchange(self) -> None:
        self.sync(*self.machines, *self.machines[:-1])

    def pending(self, at: str) -> str:
        listing = self.run(at, "strata pending").stdout
        return "" if "nothing is pending" in listing else listing

    def cross_merges(self, one: str, other: str) -> None:
        """Each machine merges a commit of the other, so that their next merge has two bases."""
        for at in (one, other):
            self.git(at, f"git add -A && git commit --allow-empty -m 'side of {at}'")
            self.git(at, f"git push --force origin HEAD:side-{at}")
        self.git(one, f"git fetch && git merge origin/side-{other}")
        self.git(other, f"git fetch && git merge origin/side-{one}")

    # --- machines

    def share(self) -> None:
        """Shares and commits the files of a. The other machines join from clones."""
        self.run(".", "git init --bare --template= hub")
        self.run("a", "git init")
        self.run("a", f"git remote add origin {self.top}/hub")
        self.run("a", f"{COMMIT} && git push -u origin main")
        self.run("a", f"script -qec 'strata share {self.top}/hub --name a --yes' /dev/null")
        self.run("a", f"{COMMIT} && git push")
        for at in self.machines[1:]:
            self.clone(at)
            self.run(at, f"strata share {self.top}/hub --name {at} --yes")

    def clone(self, at: str) -> None:
        self.run(".", f"git clone {self.top}/hub {at}")

    def start_job(self, at: str) -> None:
        self.clone(at)
        self.run(at, f"strata init --ephemeral --name {at}")
        self.run(at, "strata share --yes")

    def start_services(self) -> None:
        """Machine a runs the service that `share` installs. The others poll."""
        for at in self.machines:
            command = ["strata", "sync", "--watch", "auto" if at == "a" else "1s"]
            self.show(f"{at}$ {shlex.join(command)} &")
            with open(self.top / f"{at}.log", "wb") as log:
                self.services[at] = subprocess.Popen(command, cwd=self.top / at, env=self.env,
                                                     stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def stop_services(self) -> None:
        while self.services:
            at, service = self.services.popitem()
            if service.poll() is not None:
                self.fault(f"service: it ended on {at}, with exit code {service.returncode}")
            service.terminate()
            try:
                service.wait(COMMAND_SECONDS_MAX)
            except subprocess.TimeoutExpired:
                service.kill()
                self.fault(f"service: it does not end on {at}")
            self.show(f"{at}: the service is stopped", self.text(".", f"{at}.log"))

    # --- files

    def exists(self, at: str, file: str) -> bool:
        return (self.top / at / file).exists()

    def text(self, at: str, file: str) -> str:
        try:
            return (self.top / at / file).read_text()
        except FileNotFoundError:
            return ""

    def entries(self, at: str, file: str) -> list[str]:
        """The keys of a JSON file, or the items of a note. A task has its box, but no tags."""
        text = self.text(at, file)
        if file.endswith(".json"):
            try:
                return [key for key, _ in json.loads(text or "{}", object_pairs_hook=list)]
            except json.JSONDecodeError as error:
                raise Stopped(f"{file} on {at} is not valid JSON") from error

        without_tags = re.sub(r" \[\w+:[^]]*\]", "", text)
        return re.findall(r"^- (.*)", without_tags, re.MULTILINE)

    def write(self, at: str, file: str, entries: list[str]) -> None:
        if file.endswith(".json"):
            text = json.dumps(dict.fromkeys(entries, 1), indent=2) + "\n"
        else:
            text = "# Notes\n\n" + "".join(f"- {entry}\n" for entry in entries)

        path = self.top / at / file
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        self.show(f"{at}: {file} = {entries}")

    def append(self, at: str, file: str, entry: str) -> None:
        self.run(at, f"echo '- {entry}' >>{file}")

    def tick(self, at: str, title: str) -> None:
        self.run(at, rf"sed -i '/{title}/s/\[ \]/[x]/' {QUEUE}")

    # --- checks

    def check_file(self, at: str, file: str, expected: set[str] | None, pending: str) -> None:
        """The file has each expected entry once, and no other. With None, it must not exist."""
        silent = "" if names(pending, file) else " (silent)"
        if expected is None:
            if self.exists(at, file):
                self.fault(f"revived{silent}: {file} on {at}")
            return

        entries = self.entries(at, file)
        found = {
            "lost": expected - set(entries),
            "revived": set(entries) - expected,
            "doubled": {entry for entry in entries if entries.count(entry) > 1},
        }
        for kind, wrong in found.items():
            if wrong:
                self.fault(f"{kind}{silent}: {sorted(wrong)} in {file} on {at}")

    def check_equal(self, machines: list[str], file: str) -> None:
        # The queue has a comment that differs between machines.
        read = self.entries if file == QUEUE else self.text
        first, *others = machines
        for at in others:
            same_presence = self.exists(at, file) == self.exists(first, file)
            if not same_presence or read(at, file) != read(first, file):
                self.fault(f"differ: {file} on {first} and {at}")

    def check_nothing_pending(self, machines: list[str]) -> str:
        """Returns what is pending."""
        listings = {at: self.pending(at) for at in machines}
        for at, listing in listings.items():
            if listing:
                self.fault(f"asks: on {at}: {textwrap.shorten(listing, 160)}")
        return "".join(listings.values())


@contextmanager
def new_world(options: argparse.Namespace, title: str) -> Iterator[World]:
    """A step that fails ends the block, and becomes one of the world's faults."""
    top = Path(tempfile.mkdtemp(prefix="strata-git-")).resolve()
    world = World(top, options)
    world.show(f"=== {title}")
    try:
        yield world
    except (Stopped, subprocess.TimeoutExpired) as reason:
        world.fault(f"stops: {reason}")
    finally:
        world.stop_services()
        # The ledger's background process ends when its lock is gone.
        for lock in top.glob("*/.git/strata/strong/git/background.lock"):
            lock.unlink(missing_ok=True)
        if options.keep:
            print(f"{title}: kept in {top}")
        else:
            shutil.rmtree(top, ignore_errors=True)


def report(title: str, faults: list[str]) -> None:
    print(f"{'WRONG' if faults else 'ok':6}{title}", *faults, sep="\n        ", flush=True)
