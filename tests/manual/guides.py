#!/usr/bin/env python3
"""guides.py - runs the commands of the guides, and compares what they print with the page.

    STRATA=build/strata tests/manual/guides.py [PAGE...]            default: the guides, and other pages with examples
    STRATA=build/strata tests/manual/guides.py --write [PAGE...]    puts the real output where it differs

A page is one session of `sh`, so `cd` and `export` last. It begins in the empty directory /home/ann/project.

    ```console              Each line "$ COMMAND" runs; a backslash at its end continues it. The lines below it
                            are its output and its errors. Other kinds of blocks do not run.
    laptop$ COMMAND         A prompt with a name stands for a machine. The command runs in /home/ann/laptop.
    ...                     In the output, this stands for any text; on a line of its own, for any lines.
    <!-- run: COMMAND -->   Runs a command that the reader does not see. It must succeed.
    <!-- script -->         Runs each line of the next block, which shows no output. Each must succeed.
    <!-- file: NAME -->     Saves the next block as an executable file.
    <!-- needs: COMMAND --> If that command fails, this machine lacks something, and the page is skipped.
    <!-- terminal -->       The commands of the next block have a terminal, so they count as a person's.
    <!-- any order -->      In the next block, random ids decide the order of the output's lines.
    <!-- tested in: FILE -->
                            The next block needs more than a test of a page has. That test reads the page, and runs it.

A reader copies an answer from the output of `strata pending`, with its id. So if the page has shown a command as
"> LABEL: COMMAND", the test runs the real answer with that label.

A guide must not show a `strata` command in any other block that does not run.

Times, ids, hashes and sizes may differ. If a command fails, the page must show its error. Programs in /home/ann/bin
come first on the PATH, so a page can put a stand-in there for a program that a test must not call.
"""
import argparse
import difflib
import os
import re
import shlex
import signal
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from pages import FENCED, ROOT

GUIDES = ROOT / "docs" / "guides"
CONCEPTS = ROOT / "docs" / "concepts"
REFERENCE = ROOT / "docs" / "reference"
SECONDS_MAX = 240
PART = re.compile(r"^<!-- run: (?P<hidden>.*?) -->$"
                  r"|^(?:<!-- (?:file: (?P<file>\S+)|(?P<terminal>terminal)|(?P<script>script)|(?P<any_order>any order)) -->\n+)?"
                  r"```(?P<kind>\w*)\n(?P<block>.*?)^```$", re.M | re.S)
NEED = re.compile(r"^<!-- needs: (.*) -->$", re.M)
COMMAND = re.compile(r"^(?P<machine>[a-z]*)\$ (?P<command>(?:.*\\\n)*.*)\n(?P<output>(?:(?![a-z]*\$ ).*\n)*)", re.M)
ANSWER = re.compile(r"^  > (?P<label>[^:\n]+): (?P<command>strata .*)$", re.M)
TESTED_ELSEWHERE = re.compile(r"^<!-- tested in: (\S+) -->\n+```\w*\n.*?^```$", re.M | re.S)
INDENTED = re.compile(r"(?<=\n\n)(?: {4,}\S.*\n)+")
CALL = re.compile(r"(?:^|[$;&|(]) *(?:\w+=\S* +)*strata +[-a-z]")
VARYING = [
    (r"\b[0-9a-f]{7,}\b|(?<=-)[0-9a-f]{4,6}\b|(?<=:)[0-9a-f]{6}\b", "ID"),
    (r"\d{4}-\d\d-\d\d[T ][\d:.]+Z?", "TIME"),
    (r"just now|\d+ (s|min|h) ago", "AGO"),
    (r"\b\d+(\.\d+)? (ms|s|min)\b( \d+ s\b)?", "DURATION"),
    (r"\b[\d,.]+ (bytes|[kKM]i?B)\b", "SIZE"),
    (r"(?m)^  \d\) ", "  N) "),
    (r"(?m) +$", ""),
]


@dataclass
class Step:
    command: str
    shown: tuple[int, int] | None = None  # where the page has its output; None for a hidden step
    terminal: bool = False
    any_order: bool = False


def command_to_run(typed: re.Match[str]) -> str:
    command = typed["command"]
    answers = ANSWER.finditer(typed.string, 0, typed.start())
    labels = {comparable(answer["command"]): answer["label"] for answer in answers}
    label = labels.get(comparable(command))
    if label:
        prefix = shlex.quote(f"  > {label}: ")
        command = f'answer=$(strata pending 2>/dev/null | grep -F {prefix}) && eval "${{answer#*: }}"'

    if typed["machine"]:
        command = f"cd ~/{typed['machine']} && {command}"
    return command


def steps_of(text: str) -> list[Step]:
    steps = []
    for part in PART.finditer(text):
        if part["hidden"]:
            steps.append(Step(part["hidden"]))
        elif part["file"]:
            name = part["file"]
            steps.append(Step(f"printf %s {shlex.quote(part['block'])} >{name} && chmod +x {name}"))
        elif part["script"]:
            steps += [Step(line) for line in part["block"].splitlines()]
        elif part["kind"] == "console":
            for found in COMMAND.finditer(text, *part.span("block")):
                steps.append(Step(command_to_run(found), found.span("output"), bool(part["terminal"]), bool(part["any_order"])))
    return steps


def commands_not_run(page_name: str, text: str) -> list[str]:
    """The lines of code with a command of Strata that no test runs. A command within a sentence does not count."""
    def reads_page(test: str) -> bool:
        return (ROOT / test).is_file() and page_name in (ROOT / test).read_text(encoding="utf-8")

    def runs(part: re.Match[str]) -> bool:
        return bool(part["hidden"] or part["file"] or part["script"] or part["kind"] == "console")

    text = TESTED_ELSEWHERE.sub(lambda block: "" if reads_page(block[1]) else block[0], text)
    text = PART.sub(lambda part: "" if runs(part) else part[0], text)

    blocks = FENCED.findall(text) + INDENTED.findall(FENCED.sub("", text))
    return [line.strip() for block in blocks for line in block.splitlines() if CALL.search(line)]


def environment(home: Path) -> dict[str, str]:
    """Nothing of the caller's clients, workspace or Git configuration gets in."""
    (home / "bin").mkdir()
    (home / "bin" / "strata").symlink_to(Path(os.environ["STRATA"]).resolve())
    (home / ".gitconfig").write_text("[user]\nname = Ann\nemail = ann@example.org\n[init]\ndefaultBranch = main\n")

    kept = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
    return kept | {"HOME": str(home), "PATH": f"{home}/bin:{os.environ['PATH']}", "LANG": "C.UTF-8", "TZ": "UTC",
                   "USER": "ann", "GIT_CONFIG_NOSYSTEM": "1"}


def run_session(script: str, home: Path) -> None:
    """Runs a script with a terminal as its descriptor 9, and ends whatever it leaves in the background."""
    (home / "project").mkdir()
    keyboard, terminal = os.openpty()
    shell = subprocess.Popen(["sh", "-c", f"exec 9<&0 </dev/null\n{script}"], cwd=home / "project",
                             env=environment(home), stdin=terminal, start_new_session=True)
    try:
        shell.wait(SECONDS_MAX)
    except subprocess.TimeoutExpired:
        pass  # the step that hangs has no status, and is reported for that
    finally:
        try:
            os.killpg(shell.pid, signal.SIGKILL)
        except (ProcessLookupError, PermissionError):
            pass  # nothing was left
        shell.wait()
        os.close(keyboard)
        os.close(terminal)


def run(steps: list[Step]) -> list[tuple[str, str]]:
    """The output and the exit status of each step that has ended."""
    with tempfile.TemporaryDirectory() as directory:
        results = Path(directory).resolve()
        home = results / "ann"
        home.mkdir()

        script = ""
        for number, step in enumerate(steps):
            redirections = f"{'<&9' if step.terminal else ''} >{results}/{number}.out 2>&1"
            script += f"{{ {step.command}\n}} {redirections}; echo $? >{results}/{number}.status\n"
        run_session(script, home)

        def read(name: str) -> str:
            return (results / name).read_text(encoding="utf-8", errors="replace").replace(str(home), "/home/ann")

        ended = len(list(results.glob("*.status")))
        return [(read(f"{number}.out"), read(f"{number}.status").strip()) for number in range(ended)]


def comparable(output: str) -> str:
    for pattern, replacement in VARYING:
        output = re.sub(pattern, replacement, output)

    # Random ids decide which replica comes first, so neighbouring lines about replicas are sorted.
    return re.sub(r"(?m)^(replica |ok |  N\) ).*\n(?:\1.*\n)*", lambda rows: "".join(sorted(rows[0].splitlines(True))),
                  output)


def matches(shown: str, real: str) -> bool:
    pattern = ""
    for line in comparable(shown).splitlines():
        pattern += r"(?:.*\n)*" if line == "..." else ".*".join(map(re.escape, line.split("..."))) + "\n"
    return re.fullmatch(pattern, comparable(real)) is not None


def check(text: str) -> tuple[list[str], list[str], str]:
    """Returns the commands that do not work, the outputs that differ, and the page with the real outputs."""
    steps = steps_of(text)
    if not any(step.shown for step in steps):
        return ["no command in a block marked console"], [], text

    results = run(steps)
    if len(results) < len(steps):
        return [f"$ {steps[len(results)].command}\ndid not end, or ended the shell"], [], text

    failures: list[str] = []
    differences: list[str] = []
    # From the end, so that a replaced output does not move the earlier ones.
    for step, (real, status) in reversed(list(zip(steps, results))):
        real += "\n" if real and not real.endswith("\n") else ""
        shown = text[slice(*step.shown)] if step.shown else ""
        error_is_shown = step.shown and real and shown != "...\n"
        if status != "0" and not error_is_shown:
            failures.insert(0, f"$ {step.command}\n{real}exit status {status}")
        if step.shown is None:
            continue

        if step.any_order and sorted(comparable(shown).splitlines()) == sorted(comparable(real).splitlines()):
            continue

        if not matches(shown, real):
            start, end = step.shown
            difference = difflib.ndiff(shown.splitlines(), real.splitlines())
            differences.insert(0, "\n".join([f"$ {step.command}", *(row for row in difference if row[0] != "?")]))
            text = text[:start] + real + text[end:]
    return failures, differences, text


def unmet_needs(text: str) -> list[str]:
    return [need for need in NEED.findall(text) if subprocess.run(need, shell=True, capture_output=True).returncode]


def check_the_check() -> None:
    assert unmet_needs("<!-- needs: true -->\n<!-- needs: false -->\n") == ["false"]
    right = "<!-- run: A=1 -->\n```console\n$ echo $A 2; echo 3; echo 4\n1 ...\n...\n```\n"
    assert check(right) == ([], [], right)
    assert check("```console\n$ echo 1\n2\n```\n")[1:] == (["$ echo 1\n- 2\n+ 1"], "```console\n$ echo 1\n1\n```\n")
    assert check("```console\n$ false\n```\n")[0]
    assert check("```sh\ntrue\n```\n")[0]
    assert check(right + "<!-- script -->\n```sh\nfalse\ntrue\n```\n")[0] == ["$ false\nexit status 1"]
    for commit in ("1234567", "abcdefa"):  # a short hash may lack letters, or digits
        assert matches("on main, bb984cf\n", f"on main, {commit}\n"), commit

    on_machine = "<!-- run: mkdir ~/pi -->\n```console\npi$ pwd\n/home/ann/pi\npi$ false\n```\n"
    assert check(on_machine)[:2] == (["$ cd ~/pi && false\nexit status 1"], [])
    swapped = "```console\n$ seq 2\n2\n1\n```\n"
    assert check(swapped)[1]
    assert not check("<!-- any order -->\n" + swapped)[1]
    assert check("<!-- any order -->\n" + swapped.replace("seq 2", "seq 3"))[1]
    assert check("  > Not offered: strata --version\n```console\n$ strata --version\n...\n```\n")[0]

    fenced = "```sh\ncd a && strata init\n```\n"
    for wrong in (fenced, "Run:\n\n    A=1 strata next\n", f"<!-- tested in: Makefile -->\n{fenced}"):
        assert commands_not_run("no-such-page.md", wrong), wrong
    for allowed in ("Run `strata init`.\n", "```console\n$ strata init\n```\n", f"<!-- file: a.sh -->\n{fenced}"):
        assert not commands_not_run("no-such-page.md", allowed), allowed


def default_pages() -> list[Path]:
    others = [*CONCEPTS.glob("*.md"), *REFERENCE.glob("*.md")]
    with_examples = [page for page in others if "```console" in page.read_text(encoding="utf-8")]
    return sorted(GUIDES.glob("*.md")) + sorted(with_examples)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--write", action="store_true")
    parser.add_argument("pages", nargs="*", type=Path, default=default_pages())
    arguments = parser.parse_args()
    check_the_check()

    failed = False
    for page in arguments.pages:
        text = page.read_text(encoding="utf-8")
        unmet = unmet_needs(text)
        if unmet:
            print(f"{page}: skipped, because this fails here: {unmet[0]}")
            continue

        failures, differences, rewritten = check(text)
        failures += [f"{line}\nis in a block that does not run" for line in commands_not_run(page.name, text)]

        for fault in failures + differences:
            print(f"{page}: {fault}\n")

        if differences and arguments.write:
            page.write_text(rewritten, encoding="utf-8")
        elif differences:
            print(f"{page}: if the new output (+) is right, run: make manual")
            failed = True
        failed = failed or bool(failures)
    sys.exit(failed)


if __name__ == "__main__":
    main()
