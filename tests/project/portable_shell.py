#!/usr/bin/env python3
"""portable_shell.py - the scripts that run on a user's machine suit Apple's sh, which is bash 3.2, and BSD's tools.

It searches the scripts and the C strings of src/, and the installers, for known mistakes.
"""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SOURCES = ("src/**/*.[ch]", "src/**/*.sh", "packaging/install.sh", "packaging/npm-l*.sh", "tests/macos/*.sh")
# These are for shells that the user names.
NOT_FOR_SH = ("cmd_completion.c",)

START = r"(?:^|[;&|({!]|\b(?:then|do|else|if|while|until|exec|env|xargs)\s)\s*(?:\w+=\S*\s+)*"
WORDS = r"(?:\s+[^\s;&|]+)*?\s+"
OPTIONS = r"(?:\s+-[^\s;&|]+)*?\s+"

# The short options that a tool lacks on macOS 12, or that mean something else there. It has no long ones.
GNU_LETTERS = {"base64": "w", "cp": "Ttu", "cut": "z", "date": "d", "du": "b", "head": "z", "ln": "Trt", "mktemp": "p",
               "mv": "Ttu", "readlink": "efm", "rmdir": "", "sed": "isz", "stat": "c", "tail": "z", "touch": "d", "xargs": "ad",
               "basename": "z", "cat": "A", "chmod": "c", "ls": "", "mkdir": "", "rm": "", "tr": "", "wc": ""}

# A pattern, an example of it, and what to do instead.
MISTAKES = [
    (START + r"command\s+(?!-[vV]\b)\S", 'git() { command git "$@"; }',
     "in a background job, `command` replaces Apple's sh: use (exec PROGRAM)"),
    *[(START + tool + OPTIONS + (rf"-(?:-\w|[a-zA-Z0]*[{letters}])" if letters else r"--\w"), f"{tool} -{letters[:1] or '-all'} x",
       f"BSD's {tool} lacks this option") for tool, letters in GNU_LETTERS.items()],
    (START + r"grep" + OPTIONS + r"-[a-zA-Z]*P", "a | grep -oP x", "BSD's grep lacks -P: use -E"),
    (START + r"head\s+-[nc]\s*-\d", "head -n -1", "BSD's head takes no negative count"),
    (START + r"find" + WORDS + r"-(?:printf|regextype|readable|writable|executable)\b", "find . -printf x",
     "BSD's find lacks this primary"),
    (START + r"sed\s.*\\[+?|sSwWb]", r"sed 's/a\+//'", "BSD's sed lacks this escape: use -E and classes"),
    (START + r"(?:timeout|flock|setsid|nproc|tac|shuf|realpath|md5sum)(?:\s+[-\d\"$]|\s*[)|])", "timeout 5 git fetch",
     "macOS lacks this program"),
    (START + r"echo\s+-[ne]", "echo -n x", "Apple's sh prints the option: use printf"),
    (START + r"(?:mapfile|readarray|coproc|declare\s+-A|wait\s+-n)\b", "mapfile lines", "bash 3.2 lacks this"),
    (r"\$\{\w+(?:,|\^|@[A-Z])|&>>|\|&|;;&|<\s<\(", "echo ${name,,}", "bash 3.2 lacks this as sh"),
    (r"\$\(\s*case\s[^(]*\sin\s+[^(\s]", "x=$(case $1 in a) ;; esac)", "bash 3.2 ends $( at the pattern: write (a)"),
]
# Messages are C strings too, and may begin with a word such as "command". A script has one of these.
SIGN_OF_SHELL = re.compile(r'\$[\w({@?!]|\(\) [{(]|>/dev/null|&&|\|\|| \| |\bexec |(?:^|\s)-[a-zA-Z]\b')
C_TOKEN = re.compile(r"""/\*.*?\*/|'(?:\\.|[^'\\])+'|((?:"(?:\\.|[^"\\])*"[\s\\]*)+)""", re.S)
C_LITERAL = re.compile(r'"((?:\\.|[^"\\])*)"')


def strings_of(source: str) -> Iterator[tuple[int, str]]:
    """The line and the text of each string that looks like shell. Adjacent literals are one string."""
    for token in C_TOKEN.finditer(source):
        escaped = "".join(C_LITERAL.findall(token[1] or ""))
        text = re.sub(r"\\(.)", lambda escape: "\n" if escape[1] == "n" else escape[1], escaped)
        if SIGN_OF_SHELL.search(text):
            yield source.count("\n", 0, token.start()) + 1, text


def faults(name: str, source: str) -> Iterator[str]:
    pieces = enumerate(source.split("\n"), 1) if name.endswith(".sh") else strings_of(source)
    for number, text in pieces:
        code = re.sub(r"(?m)(?:^|\s)# .*", "", text)
        for pattern, _, advice in MISTAKES:
            if re.search(pattern, code, re.M):
                yield f"{name}:{number}: {advice}"


def can_fail() -> bool:
    in_c = 'add(&text, "git() { " \n "command git");'
    in_scripts = all(f"a.sh:1: {advice}" in faults("a.sh", example) for _, example, advice in MISTAKES)
    return in_scripts and any(faults("a.c", in_c))


def main() -> int:
    assert can_fail()
    paths = [path for pattern in SOURCES for path in sorted(ROOT.glob(pattern))]
    ours = [path for path in paths if path.name not in NOT_FOR_SH and "node_modules" not in path.parts]
    found = [fault for path in ours for fault in faults(str(path.relative_to(ROOT)), path.read_text(encoding="utf-8"))]
    for fault in found:
        print(fault)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
