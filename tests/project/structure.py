#!/usr/bin/env python3
"""structure.py - the folders of src/ depend on each other in one direction, and tests/ keeps its layout.

It reads includes and calls. Each fault names its place and what to do about it.
"""
import re
import sys
from collections.abc import Callable, Iterator
from pathlib import Path, PurePath

import layout

# The six parts of src/, and the folders of each; "." is the part's own. A folder may use itself and those before it.
# So no cycle can span two folders.
PARTS = {
    "base": "pure util os git",
    "engine": "core strong/rules privacy store/log store/index store/archive strong/ledger merge markdown entries sync",
    "api": """commits internal handle facts coordination tasks landing recurring imports
        files/list files/versions files/disk files/recording files/clients files/decision files/git files/rules
        files/saves files/removals files/views files/update files/conflicts files/dropping files/commands
        replicas storage cluster taking_back . grants""",
    "actions": """output import_export audit pending output/summaries machine
        dispatch facts agents coordination tasks operator . remote""",
    "runner": "clients host worktrees merge_queue scheduler planner",
    "frontends": """mcp notify serve/peers serve/exchange serve/cluster serve/retries serve/agents serve cli/common cli/facts
        cli/coordination cli/run cli/files cli/landing cli/agents cli/storage cli/cluster cli/operator cli/share cli""",
}
ORDER = [str(PurePath(part, name)) for part, names in PARTS.items() for name in names.split()]
# One record can carry operations of both layers, and one state machine applies it. So these count as engine/core.
IN_CORE = ("engine/eventual", "engine/eventual/v0_1", "engine/causal")
# The ancestors and merges of an older release's saves are part of each file's graph. So this counts as its parent.
IN_VERSIONS = "api/files/versions/older_releases"
# A file, and a name that it may use although that is in a later folder. Keep this to at most five, each with its reason.
AGAINST_THE_ORDER = {
    # The rules need OpenClaw's trust marks, and OpenClaw's prompt follows the rules. The code for OpenClaw stays together.
    "api/files/clients/own_memory_prompt.c": "st_path_reach",
}
PURE = ("base/pure", "engine/core", "engine/strong/rules", "engine/privacy")
# These reach a workspace through strata.h only, and through the headers for our own programs, which are not installed.
FRONT = ("actions", "runner", "frontends")
PRIVATE = ("engine/store", "engine/strong/ledger", "engine/sync", "api")
WITHOUT_WORKSPACE = "api/commits"
INTERNAL_HEADERS = "api/internal/"
CORE_HEADERS = ("strata_limits.h", "stddef.h", "stdint.h", "stdbool.h", "limits.h", "string.h")

SILENT = ("runner/worktrees", "runner/merge_queue", "runner/scheduler", "runner/planner")

# A pattern, the folders in which it is wrong, and what to do instead.
ONE_PLACE: list[tuple[str, Callable[[str], bool], str]] = [
    (r'"(?:/[\w/]+/)?git"(?=\s*[,};:])', lambda here: here != "base/git", "only base/git/ starts Git: use st_git_run()"),
    (r"--is-ancestor", lambda here: here != "base/git", "use st_git_is_ancestor()"),
    (r'"gitdir: ', lambda here: here != "base/git", "use base/git/git_layout.h"),
    (r'"status",\s*"--\w', lambda here: here != "base/git", "use base/git/git_changes.h"),
    (r'"refs/remotes/%s"', lambda here: here not in ("api/commits", "engine/sync"), "use api/commits/git_target.h"),
    (r"\b(?:printf|puts|putchar)\(|(?<!--)\bstd(?:out|err)\b", lambda here: here in SILENT,
     "only frontends/ prints: pass an event or use runner/host/host.h"),
]

# The records of a shared file are written by st_tracked_append(), which screens them for secrets. These files may write
# past it. Some write no text of a file, such as names and settlements. The others screen the text before.
WRITES_RECORDS = r"\b(?:st_files_(?:append|append_save|write|write_counting)|st_lib_append)\("
BESIDE_THE_GATE = {
    "recording/appending.c", "recording/gate.c", "recording/writers.c", "rules/left_out.c", "rules/stuck_files.c",
    "removals/removal_repair.c", "removals/removal_review.c", "views/adopted_layout.c", "views/adopted_tasks.c", "views/taken_commits.c",
    "views/view_missing.c", "views/view_task_edits.c", "commands/appended_files.c", "commands/removal_answer.c",
    "commands/view_answer.c", "commands/view_merge_driver.c"}
MAKES_EDIT = r"\bkind = ST_OP_EDIT\b"

# These run the ledger on a Git remote, or move a ledger between engines. All others ask for a trait of engine.h.
KNOW_THE_ENGINE = ("engine/strong/ledger/", "api/remote_ledger_", "api/ledger_file.c", "api/coordination/remote_ledger_use.c",
                   "api/coordination/coordinator.c", "frontends/cli/cmd_init.c", "frontends/cli/cluster/service_launch.c",
                   "frontends/cli/coordination/cmd_coordinator.c")
WHICH_ENGINE = r"\b(?:st_remote_ledger_name|st_ledger_remote)\([^()]*\) [!=]= NULL"

Sources = dict[str, str]  # by the path below src/
DEFINITION = re.compile(r"^(?!static|typedef)[a-z_][^\n(;{}=]*?[ *\n](\w+)\([^;{]*\)\n\{", re.M)
DECLARATION = re.compile(r"^(?:\[\[nodiscard]] )?(?!static|typedef)[a-z_][^\n(;{}=]*?[ *\n](\w+)\([^;{]*\);", re.M)
WEAK_DEFINITION = re.compile(r"^__attribute__\(\(weak\)\) [^(;]*?(\w+)\([^;{]*\)\n\{", re.M)
COMMENT = re.compile(r"/\*.*?\*/")
PROSE = re.compile(r"""/\*.*?\*/|'(?:\\.|[^'\\])+'|"(?:\\.|[^"\\])*\"""", re.S)


def folder(path: str) -> str:
    name = str(PurePath(path).parent)
    if name == IN_VERSIONS:
        return str(PurePath(name).parent)
    return "engine/core" if name in IN_CORE else name


def module(name: str) -> str:
    """The folders of one module may share internal headers."""
    if name.startswith("api"):
        return "api"
    if name in PURE:
        return "engine/core"
    return "/".join(name.split("/")[:2])


def matches(pattern: str, path: str, text: str) -> Iterator[tuple[str, str]]:
    """The place and the first group of each match."""
    for number, line in enumerate(text.split("\n"), 1):
        for name in re.findall(pattern, line):
            yield f"src/{path}:{number}", name


def wrong_use(path: str, name: str, other: str, for_service: set[str]) -> str | None:
    here, there = folder(path), folder(other)
    declares = path.startswith(INTERNAL_HEADERS) and path.endswith(".h") and module(there) == "api"  # as strata.h does
    is_excused = AGAINST_THE_ORDER.get(path) == name
    if ORDER.index(there) > ORDER.index(here) and not declares and not is_excused:
        return f"{here}/ uses {name} of {there}/, which comes after it: move one of the two, or pass a function"
    offered = name.startswith(("strata_", INTERNAL_HEADERS)) or name in for_service or there == WITHOUT_WORKSPACE
    if here.startswith(FRONT) and there.startswith(PRIVATE) and not offered:
        return f"{name} is private to the library: use strata.h, or declare it in src/api/internal/"
    if name.endswith("_internal.h") and module(here) != module(there):
        return f"{name} is private to its folder: declare what you need in a public header there"
    return None


def misplaced(path: str, text: str) -> Iterator[str]:
    if not path.startswith(KNOW_THE_ENGINE):
        yield from (f"{at}: ask for a trait of engine.h, not for the engine" for at, _ in matches(WHICH_ENGINE, path, text))
    if path.startswith("api/files/") and path.endswith(".c") and path.removeprefix("api/files/") not in BESIDE_THE_GATE:
        yield from (f"{at}: write through st_tracked_append(), which screens for secrets" for at, _ in matches(WRITES_RECORDS, path, text))
    if not path.startswith(("api/files/", "engine/")):
        yield from (f"{at}: only api/files/ edits a shared file" for at, _ in matches(MAKES_EDIT, path, text))
    for pattern, applies, why in ONE_PLACE:
        if applies(folder(path)):
            yield from (f"{at}: {why}" for at, _ in matches(pattern, path, COMMENT.sub("", text)))


def declared_elsewhere(path: str, text: str, home: dict[str, str]) -> Iterator[str]:
    """In api/files/, a header declares only the functions of the C file with its name."""
    if not path.startswith("api/files/") or not path.endswith(".h"):
        return
    for name in DECLARATION.findall(text):
        if home.get(name) != path.removesuffix(".h") + ".c":
            yield f"src/{path}: declare {name} in the header of the file that defines it"


def faults(sources: Sources) -> Iterator[str]:
    if strangers := {folder(path) for path in sources} - set(ORDER):
        yield from (f"src/{name}: add this folder to PARTS in tests/project/structure.py" for name in strangers)
        return
    code = {path: PROSE.sub(lambda m: "\n" * m[0].count("\n"), text) for path, text in sources.items()}
    home = {name: path for path, text in code.items() for name in DEFINITION.findall(text)}
    # A weak function is at home where its default stands. A later folder only replaces it.
    home |= {name: path for path, text in code.items() for name in WEAK_DEFINITION.findall(text)}
    for_service = {name for path, text in code.items() if path.startswith(INTERNAL_HEADERS) and path.endswith(".h")
                   for name in re.findall(r"(\w+)\(", text)}
    first: dict[str, str] = {}
    for path, text in code.items():
        includes = list(matches(r'^#include [<"](.*)[>"]', path, sources[path]))
        own = set(re.findall(r"^static [^(=;]*?(\w+)\(", text, re.M))
        uses = [(at, name, name) for at, name in includes if name in sources]
        uses += [(at, name, home[name]) for at, name in matches(r"(?<!struct )\b(\w+_\w+)", path, text)
                 if name in home and name not in own]
        yield from (f"{at}: {why}" for at, name, other in uses if (why := wrong_use(path, name, other, for_service)))
        yield from misplaced(path, sources[path])
        yield from declared_elsewhere(path, text, home)
        for at, name in includes:
            if folder(path) in PURE and name not in sources and name not in CORE_HEADERS:
                yield f"{at}: pure code must not need {name}: let the caller pass in what you need"
        for at, name in [(f"src/{path}", PurePath(path).name), *matches(r"\b(struct \w+) \{", path, text)]:
            if first.setdefault(name, at) != at:
                yield f"{at}: {name} is also at {first[name]}: rename one of them"


def can_fail() -> bool:
    function = "int st_up(void)\n{\n}\n"
    wrong: list[Sources] = [
        {"engine/core/a.c": "st_up();", "api/b.c": function},
        {"frontends/cli/a.c": "st_up();", "api/b.c": function},
        {"engine/core/a.c": '#include "api/b.h"', "api/b.h": ""},
        {"api/a.c": '#include "engine/store/log/b_internal.h"', "engine/store/log/b_internal.h": ""},
        {"engine/core/a.c": "#include <stdio.h>"},
        {"engine/core/a.c": "", "api/a.c": ""},
        {"engine/core/a.c": "struct x {", "api/b.c": "struct x {"},
        {"engine/sync/a.c": "st_up();", "runner/scheduler/b.c": function},
        {"new/a.c": ""},
        {"api/files/saves/a.c": "st_files_append(s, &ops, &written);"},
        {"api/files/versions/a.c": "st_up();", "api/files/disk/b.c": function},
        {"api/files/saves/a.h": "int st_up(void);", "api/files/saves/b.c": function},
        {"api/files/saves/a.h": "[[nodiscard]] int st_up(void);", "api/files/saves/b.c": function},
        {"api/tasks/a.c": "op.kind = ST_OP_EDIT;"},
        {"api/tasks/a.c": "if (st_remote_ledger_name(s) != NULL)"},
        {"runner/merge_queue/a.c": 'const char *argv[] = {"git", "push"};'},
        {"runner/scheduler/a.c": 'printf("done");'},
        {"frontends/serve/a.c": '#include "frontends/cli/b.h"', "frontends/cli/b.h": ""},
    ]
    return all(list(faults(sources)) for sources in wrong)


def main() -> None:
    root = Path(__file__).resolve().parents[2]
    src = root / "src"
    sources = {str(p.relative_to(src)): p.read_text(encoding="utf-8") for p in sorted(src.rglob("*.[ch]"))}
    assert sources and can_fail() and layout.can_fail()
    assert len(AGAINST_THE_ORDER) <= 5

    found = [*faults(sources), *layout.faults(layout.read_files(root))]
    sys.exit("\n".join(found) or 0)


if __name__ == "__main__":
    main()
