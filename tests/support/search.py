#!/usr/bin/env -S python3 -B
"""search.py COMMAND... - runs a random test again and again with fresh seeds, for a bounded time.

Each `{seed}` in the command becomes the seed of the round. The search prints each command before it runs it, so that
line repeats a failure. It stops at the first round that fails or is skipped, and exits with that round's code.

No round begins after STRATA_SEARCH_SECONDS. `make soak` raises that for the long form.
"""
import os
import random
import shlex
import subprocess
import sys
import time

DEFAULT_SECONDS = 45
SEED_LIMIT = 1_000_000


def main() -> int:
    deadline = time.monotonic() + float(os.environ.get("STRATA_SEARCH_SECONDS", DEFAULT_SECONDS))
    while True:
        seed = str(random.randrange(SEED_LIMIT))
        command = [word.replace("{seed}", seed) for word in sys.argv[1:]]
        print(f"# {shlex.join(command)}", flush=True)

        status = subprocess.run(command, check=False).returncode
        if status != 0 or time.monotonic() >= deadline:
            return status


if __name__ == "__main__":
    sys.exit(main())
