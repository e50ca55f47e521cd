#!/usr/bin/env python3
"""handle_guard.py - no exported function uses a handle before the guard of src/api/handle/ownership.c."""
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DEFINITION = re.compile(r"^(?:\w[\w *]*[ *])?(strata_\w+)\(([^{;]*?)\)\n\{\n(.*?)^\}", re.M | re.S)
HANDLE = re.compile(r"\b(?:strata|strata_output_writer) \*(\w+)")

# They read one member of the handle, reach no file, and have no way to fail.
GETTERS = {"strata_state_dir", "strata_is_read_only", "strata_agent_name"}
# These report a refusal, or free the handle. So they use the parts of the guard.
PARTS = {
    "strata_last_error": "st_handle_refusal(s)",
    "strata_last_error_action": "st_handle_refusal(s)",
    "strata_last_error_recorded": "st_handle_refusal(s)",
    "strata_close": "st_handle_enter(s)",
}


def is_guarded(name: str, parameters: str, body: str) -> bool:
    if name in GETTERS:
        return "(" not in body
    if name in PARTS:
        return PARTS[name] in body

    for handle in HANDLE.findall(parameters):
        first_use = next((line for line in body.splitlines() if re.search(rf"\b{handle}\b", line)), "")
        if not first_use.startswith("    ST_ENTER"):
            return False
    return True


def main() -> None:
    assert not is_guarded("strata_x", "const strata *s", "    use(s);\n    ST_ENTER(s);\n")

    exported = (ROOT / "tests/project/exports.txt").read_text().split()
    found = {match[1]: match for path in ROOT.glob("src/api/**/*.c") for match in DEFINITION.finditer(path.read_text())}
    faults = []
    for name in exported:
        if name not in found:
            faults.append(f"{name}: found no definition in src/api/")
        elif not is_guarded(*found[name].groups()):
            faults.append(f"{name}: begin it with ST_ENTER(s); see src/api/handle/handle.h")
    sys.exit("\n".join(faults) or None)


if __name__ == "__main__":
    main()
