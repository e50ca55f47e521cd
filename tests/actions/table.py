"""The table of src/actions/, as print_table.c prints it. That program is in the build directory."""

import json
import os
import subprocess

from workspace import STRATA

PRINTER = os.environ.get("STRATA_PRINT_TABLE",
                         os.path.join(os.path.dirname(STRATA), "tests/actions/print_table"))

ROWS = [json.loads(line) for line in subprocess.check_output([PRINTER], text=True).splitlines()]
COMMANDS = {row["name"]: row for row in ROWS}
ACTIONS = {name: row for name, row in COMMANDS.items() if "params" in row}
# With those that a plain command of the same name hides, such as `prime`.
ALL_ACTIONS = {row["name"]: row for row in ROWS if "params" in row}


def offered_to(front_end):
    return {name for name, row in COMMANDS.items() if row["offered"][front_end]}
