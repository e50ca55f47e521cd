#!/usr/bin/env python3
"""embed.py OUTPUT FILE... - writes the files of the page as a C table, each under its base name."""
import hashlib
import sys
from pathlib import Path

TYPES = {".html": "text/html", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml"}


def main() -> None:
    checksum = hashlib.sha256()
    lines = ['#include "frontends/serve/serve.h"', "const struct serve_file serve_files[] = {"]
    for file in map(Path, sys.argv[2:]):
        content = file.read_bytes()
        checksum.update(content)
        lines.append(f'{{"/{file.name}", "{TYPES[file.suffix]}; charset=utf-8", (const unsigned char *)""')
        lines += ['"\\x' + content[at:at + 32].hex(" ").replace(" ", "\\x") + '"' for at in range(0, len(content), 32)]
        lines.append(f", {len(content)}}},")
    lines += ["{0}};", f'const char serve_files_checksum[] = "{checksum.hexdigest()[:16]}";', ""]
    Path(sys.argv[1]).write_text("\n".join(lines), encoding="ascii")


if __name__ == "__main__":
    main()
