"""Makes a program of the build once more, with some sources replaced.

Only those sources are compiled. The commands are the build's own, so flags and libraries are stated only to Meson.
"""
import fcntl
import json
import os
import shlex
import shutil
import subprocess
from pathlib import Path

from defect import ROOT, Unusable


def flags_of_fast_linker(link: list[str]) -> list[str]:
    """LLD takes a third of the time of the default linker, and gold half. But LLD gives --wrap a wider meaning."""
    wraps = any("--wrap" in word for word in link)
    if shutil.which("ld.lld") and not wraps:
        return ["-fuse-ld=lld", "-Wl,--threads=1"]  # other defects use the other processors
    if shutil.which("ld.gold"):
        return ["-fuse-ld=gold"]
    return []


class Build:
    def __init__(self, folder: Path) -> None:
        self.folder = folder.resolve()
        self.links: dict[str, list[str]] = {}  # by the program
        self.members: dict[str, set[str]] = {}  # the names of objects, by the archive
        self.compiles: dict[str, dict[str, list[str]]] = {}  # by the source, then by the object

    def run(self, command: list[str]) -> str:
        done = subprocess.run(command, cwd=self.folder, env={**os.environ, "CCACHE_DISABLE": "1"},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        if done.returncode != 0:
            raise Unusable(f"{command[0]} failed:\n{done.stdout[-3000:]}")
        return done.stdout

    def has(self, program: str) -> bool:
        return (self.folder / f"{program}.p").is_dir()

    def prepare(self, programs: list[str]) -> None:
        """Brings the programs up to date, and learns how they are made."""
        # Meson tries several folders of defects at once, and two ninjas must not share a build.
        with open(self.folder / "defects.lock", "w", encoding="utf-8") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            built = subprocess.run(["ninja", "--quiet", *programs], cwd=self.folder, capture_output=True, text=True)
        if built.returncode != 0:
            raise Unusable(f"the build failed:\n{built.stdout[-3000:]}{built.stderr}")

        for program in programs:
            self.links[program] = shlex.split(self.run(["ninja", "-t", "commands", "-s", program]))
            for word in self.links[program]:
                is_our_archive = word.endswith(".a") and not os.path.isabs(word)
                if is_our_archive and word not in self.members:
                    self.members[word] = {Path(line).name for line in self.run(["ar", "t", word]).splitlines()}

    def c_file_of(self, source: str) -> str:
        """A script is compiled as the C file in which the build embeds it."""
        if source.endswith(".c"):
            return source
        query = self.run(["ninja", "-t", "query", os.path.relpath(ROOT / source, self.folder)])
        return os.path.relpath(self.folder / query.split()[-1], ROOT)

    def embed(self, script: str, wrong_script: Path) -> Path:
        right_c = os.path.relpath(ROOT / self.c_file_of(script), self.folder)
        wrong_c = wrong_script.with_suffix(".c")
        replaced = {right_c: str(wrong_c), os.path.relpath(ROOT / script, self.folder): str(wrong_script)}
        command = shlex.split(self.run(["ninja", "-t", "commands", "-s", right_c]))
        self.run([replaced.get(word, word) for word in command])
        return wrong_c

    def learn_sources(self, sources: set[str]) -> None:
        self.compiles = {self.c_file_of(source): {} for source in sources}
        for entry in json.loads((self.folder / "compile_commands.json").read_text(encoding="utf-8")):
            source = os.path.relpath(self.folder / entry["file"], ROOT)
            if source in self.compiles:
                self.compiles[source][entry["output"]] = shlex.split(entry["command"])

    def object_of(self, source: str, link: list[str]) -> str | None:
        """A source may be compiled several times, with other flags. Finds the object that this link takes."""
        objects = self.compiles[source]
        for name in objects:
            if name in link:
                return name

        # A program with a main() of its own does not take the one in an archive.
        has_own_main = any(word.endswith("main.c.o") for word in link)
        if has_own_main and Path(source).name == "main.c":
            return None

        in_archives = {member for word in link for member in self.members.get(word, ())}
        for name in objects:
            if Path(name).name in in_archives:
                return name
        return None

    def compile(self, source: str, right_object: str, wrong_source: Path, optimised: bool) -> Path:
        wrong_object = wrong_source.with_name(right_object.replace("/", "_"))
        if wrong_object.exists():
            return wrong_object

        command = list(self.compiles[source][right_object])
        command[command.index("-c") + 1] = str(wrong_source)
        command[command.index("-o") + 1] = str(wrong_object)
        command[command.index("-MF") + 1] = f"{wrong_object}.d"
        command += ["-w", "-g0", "-iquote", str((ROOT / source).parent), "-O1" if optimised else "-O0"]
        self.run(command)
        return wrong_object

    def relink(self, program: str, wrong_sources: dict[str, Path], output: Path) -> None:
        link = list(self.links[program])
        link[link.index("-o") + 1] = str(output)
        link += flags_of_fast_linker(link)

        # An explorer goes through millions of states, so it gains more from optimising than that costs.
        optimised = output.name.startswith("explore")

        changed = False
        for source, wrong_source in wrong_sources.items():
            if not source.endswith(".c"):
                source, wrong_source = self.c_file_of(source), self.embed(source, wrong_source)
            right_object = self.object_of(source, link)
            if right_object is None:
                continue

            # The linker takes a member of an archive only for a symbol that is still missing. So the wrong
            # object, which comes first, keeps the right one out.
            wrong_object = self.compile(source, right_object, wrong_source, optimised)
            link = [word for word in link if word != right_object]
            link.insert(link.index("-o") + 2, str(wrong_object))
            changed = True

        if changed:
            self.run(link)
        else:
            shutil.copy(self.folder / program, output)
