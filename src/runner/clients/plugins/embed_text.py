#!/usr/bin/env python3
"""embed_text.py OUTPUT NAME FILE... - joins the modules of a plugin, and writes them as the C string NAME."""
import re
import sys
from pathlib import Path

# The joined modules share one scope, so they need not import from each other.
OWN_IMPORT = re.compile(r"^import \{[^}]*\} from '\./[\w.]+';\n", re.M)
NAMED_EXPORT = re.compile(r"^export (?!default )", re.M)


def main() -> None:
    output, name, *files = sys.argv[1:]
    text = "\n".join(Path(file).read_text(encoding="utf-8") for file in files)
    content = NAMED_EXPORT.sub("", OWN_IMPORT.sub("", text)).encode()

    lines = ['#include "runner/clients/plugin_scripts.h"', f"const char {name}[] ="]
    lines += ['"\\x' + content[at:at + 32].hex(" ").replace(" ", "\\x") + '"' for at in range(0, len(content), 32)]
    Path(output).write_text("\n".join(lines) + ";\n", encoding="ascii")


if __name__ == "__main__":
    main()
