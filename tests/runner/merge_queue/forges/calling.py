"""What the tests of both scripts share: a call as the lander makes it, and the way to be skipped."""
import os
import subprocess
import sys
from pathlib import Path

SCRIPTS = Path(__file__).resolve().parents[4] / "src/runner/merge_queue/forges"
SKIPPED = 77
# If a shell, jq, curl, gh or printf took any of this for more than text, it would arrive changed.
ODD_TEXTS = ["-n \"a\" 'b' `echo c` $(echo d) \\c \\n %s {owner} :repo ü", "@body", "--help", "true"]


def skip(reason):
    """CI has installed everything, so there a missing program is a failure."""
    print(f"skipped: {reason}", file=sys.stderr)
    sys.exit(1 if os.environ.get("STRATA_MUST_INSTALL") else SKIPPED)


def start_script(name, directory, environment):
    text = (SCRIPTS / f"{name}.sh").read_text(encoding="utf-8")
    return subprocess.Popen(["/bin/sh", "-c", text], cwd=directory, env=environment, encoding="utf-8",
                            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)


def answer_of(process):
    output, errors = process.communicate()
    assert (process.returncode, errors) == (0, ""), (process.returncode, output, errors)
    return output


def error_of(process):
    output, errors = process.communicate()
    assert (process.returncode, output) == (1, ""), (process.returncode, output, errors)
    return errors


def put_program(path, text):
    path.write_text(f"#!/bin/sh\n{text}\n", encoding="utf-8")
    path.chmod(0o755)
