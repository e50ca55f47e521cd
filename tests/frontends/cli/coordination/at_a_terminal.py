#!/usr/bin/env python3
"""at_a_terminal.py [PART OF A NAME...] - a command under `lock`, `once` and `spend` behaves as it does without them.

Each case is typed into an interactive bash on a pseudo-terminal, and leaves what it has seen in the file `seen`.
The same line with flock(1), or with no wrapper, gives the right result. Only Strata can lose a lock, so those cases
state theirs.
"""

import os
import pty
import select
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

STRATA = Path(os.environ["STRATA"]).resolve()
PATIENCE_S = 60
CTRL_C, CTRL_D, CTRL_Z, CTRL_BACKSLASH = "\x03", "\x04", "\x1a", "\x1c"
FLOCK, PLAIN = "flock k", "env k="
LOCK, ONCE, SPEND = "strata lock k", "strata once --key k", "strata spend money 1 --key k"

# For the commands. `idle` starts no process after `ready`, so that no signal meets a fork.
SCRIPTS = {
    "await": 'until [ -e "$1" ]; do sleep 0.02; done',
    "idle": "exec python3 -c 'import signal; signal.signal(2, signal.SIG_DFL); open(\"ready\", \"w\"); signal.pause()'",
    "gone": 'for id; do while grep -qs "^State:.[^Z]" /proc/$id/status; do sleep 0.02; done; done',
    # A second signal would come at once. So it ends a little after the first.
    "count": """exec python3 -c '
import os, signal, sys, time
number = signal.Signals["SIG" + sys.argv[1]]
signal.pthread_sigmask(signal.SIG_BLOCK, [number])
open("ready", "w")
signal.sigwait([number])
open("seen", "a").write("once")
while signal.sigtimedwait([number], 0.3):
    open("seen", "a").write(" again")' "$1" """,
    # The children ignore SIGTERM. Each is hidden in another way, and adds its id to `ids`.
    "family": """trap '' TERM
sleep 600 & echo $! >>ids
(env -i sleep 600 & echo $! >>ids)
python3 -c 'import subprocess; print(subprocess.Popen(["sleep", "600"]).pid)' >>ids
python3 -c 'import subprocess as s; p = s.Popen(["/bin/sleep", "600"], env={}); print(p.pid, flush=True); open("born", "w"); p.wait()' >>ids &
await born; echo $$ >>ids; echo $PPID >wrapper; : >ready; wait""",
}


@dataclass
class Case:
    name: str
    line: str  # {w} is the wrapper, and {w2} the same with another name
    steps: tuple[tuple[str, str], ...] = ()  # what to wait for, and the keys to press then
    wrappers: tuple[str, ...] = (LOCK, ONCE)
    oracle: str = FLOCK
    expected: str | None = None  # in place of an oracle


def ready(*keys: str) -> tuple[tuple[str, str], ...]:
    return tuple(("file ready", key) for key in keys)


# A reader that has yet to handle its stop signal takes a byte of what is typed. So the next keys wait for the stop.
AWAIT_STOP = "!until grep -q State:.T /proc/$(cat id)/status; do :; done"
ONLY_LOCK, ALL = (LOCK,), (LOCK, ONCE, SPEND)
BRIEF_LOCK = "strata lock k --ttl 3s --"
CASES = [
    # input
    Case("an answer", "{w} sh -c ': >ready; read a; echo $a >seen'", ready("no\n"), ALL),
    Case("a password", "{w} sh -c ': >ready; read a </dev/tty; echo $a >seen' </dev/null", ready("pass\n"), ALL),
    Case("the terminal's modes", "{w} sh -c 'stty -echo </dev/tty && stty echo </dev/tty; echo $? >seen'"),
    Case("input is a terminal", "{w} sh -c 'test -t 0; echo $? >seen'"),
    Case("Ctrl-D", "{w} sh -c ': >ready; cat >seen'", ready("one\n", CTRL_D)),
    Case("piped input", "seq 200000 | {w} sh -c 'cksum >seen'"),
    Case("unread input stays", "seq 2 >in; { {w} sh -c 'read x'; cat >seen; } <in"),
    Case("closed input", "{w} sh -c 'cat; echo $? >seen' <&-"),
    Case("a question before the pipe", "sh -c 'await ready; read a; echo $a' | {w} sh -c ': >ready; cat >seen'", ready("yes\n")),
    Case("a question after the pipe", "{w} sh -c ': >ready; await seen' | sh -c 'await ready; read a </dev/tty; echo $a >seen'",
         ready("yes\n")),
    Case("a question in a script, and after it", "sh -c '{w} sh -c \": >ready; read a\"; read b; echo $b >seen'", ready("1\n", "2\n")),
    # output
    Case("output is a terminal", "{w} sh -c 'test -t 1 -a -t 2; echo $? >seen'", wrappers=ONLY_LOCK),
    Case("output is a file", "{w} sh -c 'test -f /dev/stdout; a=$?; echo $a >seen' >out", wrappers=ONLY_LOCK),
    Case("the order of both outputs", "{w} sh -c 'for i in $(seq 9); do echo $i; echo e$i >&2; done' >seen 2>&1", wrappers=ONLY_LOCK),
    Case("early output", "{w} sh -c 'echo early; await seen' | { read x; echo $x >seen; cat; }"),
    Case("binary output", r"{w} printf 'a\0b\377' >seen"),
    Case("endless output without a reader", "{w} yes | head -n 1 >seen"),
    Case("a further descriptor", "{w} sh -c 'echo three >&3' 3>seen"),
    Case("process substitution", "{w} cp <(echo text) seen"),
    # what it inherits and returns
    Case("an exit code", "{w} sh -c 'exit 7'; echo $? >seen"),
    Case("death by a signal", "{w} sh -c 'kill -USR1 $$'; echo $? >seen", wrappers=ONLY_LOCK),
    Case("a script without #!", "echo 'echo ran >seen' >s; chmod +x s; {w} ./s"),
    Case("nohup", "nohup {w} sh -c 'kill -HUP $$ $PPID; echo alive >seen' &>/dev/null", wrappers=ALL),
    Case("the signal mask", "{w} grep -E 'Sig(Blk|Ign)' /proc/self/status >seen"),
    Case("ignored signals", "env --ignore-signal=INT,TERM,PIPE,CHLD --block-signal=USR2 {w} grep -E 'Sig(Blk|Ign)' /proc/self/status >seen",
         oracle=PLAIN),
    Case("umask, limits and priority", "(umask 027; ulimit -Sn 300; nice -n 3 {w} bash -c 'umask; ulimit -a; nice' >seen)"),
    Case("the directory's name", "mkdir d; ln -s d l; (cd l; {w} sh -c 'basename $PWD' >../seen)"),
    Case("the environment", "{w} env >out; grep -v -e ^STRATA_ -e ^_= -e $PWD out | sort >seen"),
    # signals
    Case("Ctrl-C comes once", "{w} count INT", ready(CTRL_C), ALL, PLAIN),
    Case("Ctrl-\\ comes once", "{w} count QUIT; echo $? >>seen", ready(CTRL_BACKSLASH), oracle=PLAIN),
    Case("kill of the job comes once", "{w} count TERM & await ready; kill %1; wait", oracle=PLAIN),
    Case("kill of the process comes once", "{w} count TERM & await ready; kill $!; wait", oracle=PLAIN),
    Case("SIGUSR1 spares the children", "{w} sh -c 'trap \"echo usr >>seen\" USR1; idle & wait; kill $!; wait $!; echo $? >>seen' & "
         "await ready; kill -USR1 $!; wait", oracle=PLAIN),
    Case("Ctrl-C reaches a command with its own group", "echo 1 >seen; {w} timeout 600 idle", ready(CTRL_C), oracle=PLAIN),
    Case("Ctrl-C ends a loop", "for i in 1 2; do echo $i >>seen; {w} idle; done", ready(CTRL_C)),
    Case("Ctrl-C ends a script", "bash -c 'echo 1 >seen; {w} idle; echo 2 >>seen'", ready(CTRL_C)),
    Case("Ctrl-C ends nested wrappers", "bash -c 'echo 1 >seen; {w} {w2} idle; echo 2 >>seen'", ready(CTRL_C)),
    Case("a handled Ctrl-C ends no script", "bash -c '{w} count INT; echo 2 >>seen'", ready(CTRL_C), oracle=PLAIN),
    Case("timeout ends the children", "timeout 600 {w} sh -c 'idle & echo $! >id; wait' & await ready; await id; kill -ALRM $!; wait; "
         "gone $(<id); echo gone >seen"),
    Case("kill -9 of the job", "{w} sh -c 'echo $$ >id; idle' & await ready; kill -9 %1; wait; gone $(<id); echo gone >seen"),
    # job control
    Case("Ctrl-Z and fg", "{w} sh -c 'echo $$ >id; : >ready; read a; echo $a >>seen'",
         (*ready(CTRL_Z), ("screen Stopped", AWAIT_STOP), ("file id", "echo shell >seen; fg\nback\n")), ALL),
    Case("Ctrl-Z and bg", "{w} python3 -c 'import os\nopen(\"ready\", \"w\")\nwhile not os.path.exists(\"go\"): os.sched_yield()'",
         (*ready(CTRL_Z), ("screen Stopped", "bg; : >go; wait %1; echo $? >seen\n"))),
    Case("a command that suspends itself", "{w} sh -c 'kill -TSTP $$; echo command >>seen'",
         (("screen Stopped", "echo shell >seen; fg\n"),), oracle=PLAIN),
    Case("in the background", "{w} sh -c 'echo ran >seen' & wait"),
    Case("a question in the background", "set -b; {w} sh -c 'read a; echo $a >seen' &", (("screen Stopped", "fg\nlate\n"),)),
    # real programs
    Case("ssh-keygen", "{w} ssh-keygen -q -t ed25519 -a 1 -f key; ssh-keygen -y -P 'open sesame' -f key | cut -c-11 >seen",
         (("screen Enter passphrase", "open sesame\n"), ("screen again", "open sesame\n"))),
    Case("an editor", "echo old text >seen; {w} vi -u NONE -n seen",
         (("screen old text", "ccnew\x1b:stop!\n"), ("screen Stopped", "fg\n"), ("screen new", ":wq\n")), ONLY_LOCK),
    Case("a pager", "seq 1000 >long; {w} less long; echo $? >seen", (("screen 20", "G"), ("screen 999", "q")), ONLY_LOCK),
    Case("Ctrl-Z in a pager after the pipe", "{w} seq 200000 | less",
         (("screen \n20\r", CTRL_Z), ("screen Stopped", "fg; echo $? >seen\n"), ("screen \n20\r", "q"))),
    # the guarantees
    Case("a killed lock ends all children", f"{BRIEF_LOCK} family; gone $(<ids); echo gone >seen",
         (("file ready", "!kill -9 $(cat wrapper)"),), ONLY_LOCK, expected="gone\n"),
    Case("a lost lock ends all children, and no neighbour",
         f"(await over; echo alive) | {{ {BRIEF_LOCK} family; echo $? >seen; gone $(<ids); : >over; cat >>seen; }}",
         (("file ready", "!strata unlock k --force"),), ONLY_LOCK, expected="113\nalive\n"),
    Case("a lost lock ends an inner lock's children", f"{BRIEF_LOCK} strata lock inner -- family; gone $(<ids); echo gone >seen",
         (("file ready", "!strata unlock k --force"),), ONLY_LOCK, expected="gone\n"),
    Case("a stopped command does not outlive its lease", f"{BRIEF_LOCK} family",
         (*ready(CTRL_Z), ("screen Stopped", "strata lock k --wait 1m -- sh -c 'for id in $(cat ids); do "
                           "grep -s State:.[^Z] /proc/$id/status; done' >seen; fg; echo $? >>seen\n")), ONLY_LOCK, expected="113\n"),
    Case("a resumed command asks for its lock at once", "strata lock k --ttl 1h -- idle",
         (*ready(CTRL_Z), ("screen Stopped", "strata unlock k --force; fg; echo $? >seen\n")), ONLY_LOCK, expected="113\n"),
    Case("the terminal is repaired after a lost lock", f"stty -g >modes; {BRIEF_LOCK} sh -c 'stty raw -echo; idle'; "
         "stty -g | cmp - modes; echo $? >seen", (("file ready", "!strata unlock k --force"),), ONLY_LOCK, expected="0\n"),
    Case("the terminal returns from a killed shell", f"sh -c '{BRIEF_LOCK} bash --norc -ic \"idle; idle\"; echo asking$?; read a; echo $a >seen'",
         (("file ready", "!strata unlock k --force"), ("screen asking113", "back\n")), ONLY_LOCK, expected="back\n"),
]


class Terminal:
    def __init__(self, folder: Path, environment: dict[str, str]) -> None:
        self.folder, self.screen = folder, b""
        self.shell, self.device = pty.fork()
        if self.shell == 0:
            os.chdir(folder)
            for number in signal.valid_signals() - {signal.SIGKILL, signal.SIGSTOP}:
                signal.signal(number, signal.SIG_DFL)
            os.execvpe("bash", ["bash", "--norc", "--noediting", "-i"], environment)

    def wait(self, what: str, is_there: Callable[[], bool]) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while not is_there():
            if time.monotonic() > deadline:
                raise TimeoutError(f"no {what}; the screen ends with {self.screen[-500:]!r}")
            if select.select([self.device], [], [], 0.01)[0]:
                self.screen += os.read(self.device, 65536)

    def await_step(self, condition: str) -> None:
        kind, text = condition.split(" ", 1)
        if kind == "file":
            self.wait(condition, (self.folder / text).exists)
        else:
            self.wait(condition, lambda: text.encode() in self.screen)
            self.screen = self.screen.partition(text.encode())[2]

    def close(self) -> None:
        os.close(self.device)  # the shell then hangs up its jobs
        os.kill(self.shell, signal.SIGHUP)
        os.waitpid(self.shell, 0)


def play(case: Case, wrapper: str, home: Path) -> str:
    folder = Path(tempfile.mkdtemp(dir=home))
    environment = {"HOME": str(home), "PATH": f"{home}/bin:{os.environ['PATH']}", "TERM": "vt100", "LC_ALL": "C",
                   "HISTFILE": "", "PYTHONCOERCECLOCALE": "0", "PROMPT_COMMAND": "[ -n \"$(jobs -r; jobs -s)\" ] || : >done"}

    def run(script: str) -> None:
        subprocess.run(script, shell=True, cwd=folder, env=environment, check=True, capture_output=True, stdin=subprocess.DEVNULL)

    def with_end(words: str) -> str:
        return words + " --" if words.startswith("strata") else words.removesuffix(" k=")

    if wrapper.startswith("strata"):
        run("strata init && strata budget set money 9 USD" if wrapper == SPEND else "strata init")
    line = case.line.replace("{w}", with_end(wrapper)).replace("{w2}", with_end(wrapper.replace(" k", " k2", 1)))

    terminal = Terminal(folder, environment)
    try:
        terminal.await_step("file done")
        (folder / "done").unlink()
        (folder / "line").write_text(line + "\n")
        os.write(terminal.device, b'eval "$(<line)"\n')  # so no text of the line is on the screen
        for condition, keys in case.steps:
            terminal.await_step(condition)
            if keys.startswith("!"):
                run(keys[1:])
            else:
                os.write(terminal.device, keys.encode())
        terminal.await_step("file done")
        terminal.await_step("file seen")
        return (folder / "seen").read_text(errors="backslashreplace")
    finally:
        terminal.close()


def check(case: Case, home: Path) -> list[str]:
    try:
        expected = case.expected or play(case, case.oracle, home)
        seen = {wrapper: play(case, wrapper, home) for wrapper in case.wrappers}
    except TimeoutError as error:
        return [str(error)]
    return [f"`{wrapper}` gives {text!r}, and not {expected!r}" for wrapper, text in seen.items() if text != expected]


def main() -> int:
    cases = [case for case in CASES if len(sys.argv) == 1 or any(part in case.name for part in sys.argv[1:])]
    failed = 0
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name:
        home = Path(name)
        (home / "bin").mkdir()
        (home / "bin/strata").symlink_to(STRATA)
        for program, text in SCRIPTS.items():
            (home / "bin" / program).write_text(f"#!/bin/sh\n{text}\n")
            (home / "bin" / program).chmod(0o755)

        for case in cases:
            faults = check(case, home)
            failed += bool(faults)
            for fault in faults:
                print(f"{case.name}: {fault}", flush=True)
    print(f"{failed} of {len(cases)} cases have failed")
    return 1 if failed or not cases else 0


if __name__ == "__main__":
    sys.exit(main())
