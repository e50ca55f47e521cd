#!/usr/bin/env python3
"""find_secret.py SECRET PATH... - prints the files that have the secret, and fails if there are any.

It shares no code with Strata. It looks through gzip, base64, the mask of the index, and upper case.
"""
import base64
import gzip
import sys
from collections.abc import Iterator
from pathlib import Path

UNMASK = bytes(b if b in (0, 0x80) else b ^ 0x80 for b in range(256))


def spellings(secret: bytes) -> Iterator[bytes]:
    yield secret
    yield secret.lower()  # the search keeps words like this
    for skipped in range(3):
        part = secret[skipped:]
        yield base64.b64encode(part[: len(part) // 3 * 3])


def has(path: Path, secret: bytes) -> bool:
    data = path.read_bytes()
    if data.startswith(b"\x1f\x8b"):
        data = gzip.decompress(data)
    return any(text in form for form in (data, data.translate(UNMASK)) for text in spellings(secret))


def main() -> int:
    files = [path for root in map(Path, sys.argv[2:]) for path in [root, *root.rglob("*")] if path.is_file()]
    found = [str(path) for path in files if has(path, sys.argv[1].encode())]
    print("\n".join(found) if files else "there are no files")
    return 1 if found or not files else 0


if __name__ == "__main__":
    sys.exit(main())
