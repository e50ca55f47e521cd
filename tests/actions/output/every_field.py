#!/usr/bin/env python3
"""every_field.py STRATA - sends text that steers terminals through every field, and reads it with every command.

Each command that the man page lists is run here, or is named in NOT_RUN with the reason. It runs twice, in two
workspaces: at a terminal, and into pipes. A field may refuse a text; then the error must be safe too.
"""
import json
import os
import pty
import re
import shlex
import subprocess
import sys
import tempfile
import tty
from pathlib import Path

STRATA = os.path.abspath(sys.argv[1])

# Fields differ in what they accept, so each gets the worst text that it takes.
NAME = "a\u202eb\u2066c\u200fd\u2028e"
VALUE = NAME + "\rf\u009b2Jg\x7f"
ESCAPES = VALUE + "\x1b]0;title\x07\x1b[2J\x08"
STEERING = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\udc80-\udcff]")

# N is a name, T a text, and E what a program printed. `>` marks output for scripts, which is exact in a pipe.
# `!` marks a command that may fail in each of its forms. `?` marks one that needs a person.
SCRIPT = r"""
fact set N N T
fact set N link N --link
fact add N set T
fact add N set other
fact remove N set other
fact set N gone T
fact unset N gone
fact set N N2 T --agent bob
! fact set a b c --agent N
count N +1
beat T
agent register --agent bob
! agent await N 1h
add T --key N --data T
add T --after 1 --channel N
add T --for bob
add T --parent 2
add T
add T
add T
add T --channel jobs
send ann T --data T --agent bob
update 5 --title T
assign 6 bob
! assign 6 N
dep add 3 1
dep add 7 1
dep remove 7 1
move 5 --before 1
comment 1 T
claim 1
checkpoint 1 --data T
renew 1
release 1
next
release 5
fail 5 --reason T
reopen 5 --reason T
claim 5
handoff 5 bob T
next --agent bob
free bob
assign 5 ann
rules --review
claim 5
done 5 --result T
reject 5 --reason T --agent bob
claim 5
done 5 --result T
accept 5 --agent bob
rules --no-review
cancel 7 --reason T
> ! work --channel jobs --limit 1 -- sh -c 'printf %s "$0" >&2; exit 1' E
reply 9 T
wait --wait 1s
track N.md
append N.md T
view add queue --file queue.md
view render
> once --key N -- printf %s E
> once --key N -- printf %s E
! once --key asks --wait 0 --needs-approval -- printf %s E
? op approve asks
! once --key asks2 --wait 0 --needs-approval -- printf %s E
? op reject asks2 --reason T
> op begin --key Nsteps --params T
! budget set N 10
budget set ads 10 N
> spend ads 1 --key Nspend --up-to -- true E
spend settle Nspend 0.5
! budget ack N
! budget confirm N --lost 0
> lock acquire N
! lock acquire N --agent bob
! lock N --wait 0 --agent bob -- true
! lock renew N 999
! lock release N 999
! fence N 999
> reserve N.c --reason T
! reserve N.c --agent bob
! reserve check N.c --agent bob
> fact get N N
> fact get N set
fact list
search b
count
history N
history N N
blame N.md
history N.md
diff --since 1h
diff --since 1h --stat
track --shared
! revert N.md --to 1s
view list
track
ready
list --all
blocked
show 1
show 2
show 5
show 8
board
chain 3
comment 1
> output 8
output 8 --attempts
report --markdown
inbox
inbox --agent bob
agent list
prime
prime --agent bob
whoami
op list
op show N
op show asks
op show asks2
> op output N
lock list
reserve list
budget
budget show ads
> budget show ads --csv
coordinator show
pending
! resolve N N --take 1
top
status
health
log
log --all
log --ops
log verify
audit
doctor
quarantine list
! quarantine show N
! quarantine restore N
! quarantine dismiss N
notify list
> export
> export --format csv
> export --format dot
> export --format beads
export --output N.csv
import N.csv
! import N.missing
> plan N.csv --json -- sh -c 'printf "{\"left_out\": [{\"lines\": \"1-%d\", \"why\": \"done\"}]}" "$(wc -l <"$0")"' N.csv
! plan N.csv --quiet -- printf %s E
! plan N.csv --quiet -- sh -c 'printf %s "$0" >&2; exit 1' E
! sync N
! merge-state N
! help N
! N
backup N.tar.gz
restore N.tar.gz --dry-run
! redact T --dry-run
archive list
! op start N --token 999
! op renew N --token 999
! op report N --token 999
! op refuse N --token 999
! op abandon N --token 999
! op settle N --outcome failed --evidence T
? op again N --reason T
op prune --older-than 1d
unlock N
reserve release N.c
! view remove N.md
untrack N.md
? budget remove ads
agent retire --agent bob
init
"""

NOT_RUN = {
    "a protocol or a script, not text for people": "mcp|hook|completion|merge-driver",
    "it does not end": "watch|serve",
    "it needs a cluster or a second copy": "cluster .*|coordinator (move|clear)|op machine-off",
    "it prints no stored text": "uninit|restored|archive.*",
    "it calls other programs": "notify (add|remove|test)",
}


def run(words, directory, at_terminal, as_person=False):
    """The exit status, and all that the command printed."""
    env = {"PATH": os.environ["PATH"], "HOME": str(directory), "STRATA_AGENT": "ann", "TERM": "xterm", "NO_COLOR": "1"}
    if as_person:
        del env["STRATA_AGENT"]
    if not at_terminal:
        done = subprocess.run([STRATA, *words], cwd=directory, env=env, stdin=subprocess.DEVNULL, capture_output=True)
        return done.returncode, (done.stdout + done.stderr).decode(errors="surrogateescape")

    ours, theirs = pty.openpty()
    tty.setraw(theirs)
    child = subprocess.Popen([STRATA, *words], cwd=directory, env=env, stdin=subprocess.DEVNULL, stdout=theirs,
                             stderr=theirs)
    os.close(theirs)
    printed = b""
    try:
        while chunk := os.read(ours, 65536):
            printed += chunk
    except OSError:  # Linux says so that the other side is closed
        pass
    os.close(ours)
    return child.wait(), printed.decode(errors="surrogateescape")


def filled(word, text):
    if word in ("T", "E"):
        return text if word == "T" else ESCAPES
    return NAME + word[1:] if word.startswith("N") else word


def check_line(line, directory, at_terminal):
    marks, command = re.fullmatch(r"([>!? ]*)(.*)", line).groups()
    words = shlex.split(command)
    runs_live = words[0] in ("once", "work")
    texts = [ESCAPES, VALUE, NAME + "\rf", NAME] if "T" in words else [NAME]
    for text in texts:
        status, printed = run([filled(word, text) for word in words], directory, at_terminal, "?" in marks)
        # What a running program prints is its own matter. Its replay is stored text.
        exact = (">" in marks and not at_terminal) or (runs_live and ">" in marks and "not run again" not in printed)
        if not exact and STEERING.search(printed.replace("\r\n", "\n")):
            yield f"{command}: prints {printed!a}"
        if status == 0:
            return
    may_fail = "!" in marks or ("?" in marks and not at_terminal)
    if not may_fail:
        yield f"{command}: fails with {status}: {printed!a}"


def check_exact(directory):
    """Scripts get the stored bytes, and --json means the same at a terminal."""
    run(["fact", "set", "x", "y", NAME + "\rf" + "漢" * 20000], directory, False)
    assert run(["fact", "get", "x", "y"], directory, False) == (0, NAME + "\rf" + "漢" * 20000 + "\n")
    assert run(["fact", "get", "x", "y"], directory, True) == (
        0, r"a\u202eb\u2066c\u200fd\u2028e\rf" + "漢" * 20000 + "\n")

    as_json = [json.loads(run(["fact", "get", "x", "y", "--json"], directory, where)[1]) for where in (True, False)]
    assert as_json[0] == as_json[1]

    once = ["once", "--quiet", "--key", "exact", "--", "printf", r"\033[31m\377\tred\r\n\342\200"]
    assert run(once, directory, False) == run(once, directory, False) == (0, "\x1b[31m\udcff\tred\r\n\udce2\udc80")
    assert run(once, directory, True) == (0, "\\x1b[31m\\xff\tred\r\n\\xe2\\x80")


def commands_not_covered(lines):
    listing = subprocess.check_output([STRATA, "help", "--man", "strata"], text=True)
    for name in re.findall(r"^\.It Cm ([a-z -]*[a-z])(?: Ar |$)", listing, re.M):
        is_run = any(re.match(f"[>!? ]*{name}( |$)", line) for line in lines)
        if not is_run and not any(re.fullmatch(names, name) for names in NOT_RUN.values()):
            yield name


def main():
    lines = SCRIPT.strip().splitlines()
    # A new command gets at least the text as each of its first arguments.
    for name in list(commands_not_covered(lines)):
        lines += [f"! {name}", f"! {name} N", f"! {name} 1", f"! {name} 1 T"]

    faults = []
    for at_terminal in (True, False):
        with tempfile.TemporaryDirectory() as name:
            directory = Path(name)
            (directory / f"{NAME}.md").write_text(f"{NAME}\n")
            assert run(["init", "--new"], directory, False)[0] == 0
            where = "at a terminal" if at_terminal else "into a pipe"
            faults += [f"{where}: {fault}" for line in lines for fault in check_line(line, directory, at_terminal)]
            check_exact(directory)
    print("\n".join(faults))
    sys.exit(1 if faults else 0)


main()
