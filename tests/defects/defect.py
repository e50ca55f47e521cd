"""Reads the file of a deliberate defect, and applies it to the sources. README.md has the format."""
from dataclasses import dataclass, field
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
IN_FILE = "--- in "
BECOMES = "--- becomes"


class Unusable(Exception):
    """A defect cannot be read, or does not fit the sources or the build."""


@dataclass
class Test:
    command: str
    saying: str = ""
    only_if: str = ""


@dataclass
class Piece:
    source: str
    right: list[str] = field(default_factory=list)
    wrong: list[str] = field(default_factory=list)


@dataclass
class Defect:
    tests: list[Test] = field(default_factory=list)
    pieces: list[Piece] = field(default_factory=list)


def all_files() -> list[Path]:
    return sorted(HERE.rglob("*.defect"))


def files_named(name: str) -> list[Path]:
    """The defect of this name, or all in the folder of this name."""
    found = [path for path in all_files() if name in (path.stem, path.parent.name)]
    if not found:
        raise Unusable(f"no defect and no folder of defects is named {name}")
    return found


def read_head_line(line: str, tests: list[Test]) -> None:
    if line == "" or line.startswith("#"):
        return

    key, _, value = line.partition(": ")
    if key == "caught by":
        tests.append(Test(value))
    elif key == "saying" and tests:
        tests[-1].saying = value
    elif key == "only if" and tests:
        tests[-1].only_if = value
    else:
        raise Unusable(f"this line has no meaning here: {line}")


def read(path: Path) -> Defect:
    defect = Defect()
    lines: list[str] = []
    for line in path.read_text(encoding="utf-8").splitlines():
        if line.startswith(IN_FILE):
            defect.pieces.append(Piece(line.removeprefix(IN_FILE)))
            lines = defect.pieces[-1].right
        elif not defect.pieces:
            read_head_line(line, defect.tests)
        elif line == BECOMES:
            lines = defect.pieces[-1].wrong
        else:
            lines.append(line)

    if not defect.tests:
        raise Unusable("no test tries it: it has no line `caught by: COMMAND`")
    if not defect.pieces:
        raise Unusable(f"it has no line `{IN_FILE}FILE`")
    return defect


def read_source(source: str) -> str:
    if not source.endswith((".c", ".js")):
        raise Unusable(f"{source} is no .c file or script of a plugin, and only those are compiled again")
    if not (ROOT / source).is_file():
        raise Unusable(f"there is no file {source}")
    return (ROOT / source).read_text(encoding="utf-8")


def wrong_sources(defect: Defect) -> dict[str, str]:
    """The text of each file that the defect changes, by the file's name."""
    texts = {piece.source: read_source(piece.source) for piece in defect.pieces}
    for piece in defect.pieces:
        right = "\n".join(piece.right)
        wrong = "\n".join(piece.wrong)
        if wrong == right:
            raise Unusable(f"it changes nothing in {piece.source}")

        count = texts[piece.source].count(right)
        if count != 1:
            raise Unusable(f"{piece.source} must have this text once, and has it {count} times:\n{right}")
        texts[piece.source] = texts[piece.source].replace(right, wrong)
    return texts


def write_wrong_sources(defect: Defect, folder: Path) -> dict[str, Path]:
    """Returns where each changed file was written, by the file's name."""
    written = {}
    for source, text in wrong_sources(defect).items():
        written[source] = folder / source
        written[source].parent.mkdir(parents=True, exist_ok=True)
        written[source].write_text(text, encoding="utf-8")
    return written
