"""The rules for the files of tests/: none is loose, and something runs each test. structure.py applies them."""
import re
from collections.abc import Iterator
from pathlib import Path, PurePath

Files = dict[str, str]  # the text, by the path from the project's root
AT_THE_TOP = ("README.md", "meson.build", "quick.txt", "costly.txt")
CODE = (".bats", ".bash", ".c", ".h", ".js", ".mjs", ".py", ".sh")
# A person runs these once, to store what a release wrote.
RUN_BY_HAND = "tests/compat/make-state-"


def read_files(root: Path) -> Files:
    """The files of tests/, and those outside it that can run one."""
    patterns = ["tests/**/*", "Makefile", "meson.build", ".ci/*", "scripts/*", "bench/*.py", "proof/*.sh"]
    paths = [path for pattern in patterns for path in sorted(root.glob(pattern))]
    ours = [path for path in paths if path.is_file() and not {"node_modules", "__pycache__"} & set(path.parts)]
    return {str(path.relative_to(root)): path.read_text(encoding="utf-8", errors="replace") for path in ours}


def is_registered(path: PurePath, files: Files) -> bool:
    """The meson.build of its folder names it, perhaps without the suffix; or the Makefile does."""
    quoted = re.findall(r"'([\w.-]+)'", files.get(str(path.parent / "meson.build"), ""))
    return path.name in quoted or path.stem in quoted or str(path) in files.get("Makefile", "")


def faults(files: Files) -> Iterator[str]:
    words = {name: set(re.findall(r"[\w-]+", text)) for name, text in files.items() if not name.endswith(".md")}

    for name in files:
        path = PurePath(name)
        if path.parts[0] != "tests":
            continue

        if len(path.parts) == 2:
            if path.name not in AT_THE_TOP:
                yield f"{name}: move it into the folder that mirrors its subject: see tests/README.md"
        elif path.name == "meson.build":
            above = files.get(str(path.parents[1] / "meson.build"), "") + files.get("meson.build", "")
            if not re.search(rf"subdir\('(tests/)?{path.parent.name}'\)", above):
                yield f"{name}: nothing reads it: add subdir('{path.parent.name}') to the meson.build above"
        elif path.suffix == ".bats" or path.name.startswith("test_"):
            if not is_registered(path, files):
                yield f"{name}: nothing runs it: add a line to {path.parent}/meson.build"
        elif path.suffix in CODE and path.name != "__main__.py" and not name.startswith(RUN_BY_HAND):
            if not any(path.stem in used for other, used in words.items() if other != name):
                yield f"{name}: nothing uses it: name it in {path.parent}/meson.build, or delete it"


def can_fail() -> bool:
    wrong: list[Files] = [
        {"tests/loose.bats": ""},
        {"tests/cli/new.bats": "", "tests/lib/other.txt": "'new.bats'"},
        {"tests/lib/test_new.c": ""},
        {"tests/cli/new.py": "new.py"},
        {"tests/new/meson.build": "", "tests/meson.build": "subdir('old')"},
    ]
    return all(list(faults(files)) for files in wrong)
