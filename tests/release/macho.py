#!/usr/bin/env python3
"""macho.py PROGRAM PROCESSOR TBD - checks a program for macOS as far as Linux can.

TBD lists the symbols of macOS 12. The layouts are those of <mach-o/loader.h> and <kern/cs_blobs.h>.
"""
import hashlib
import re
import struct
import sys
from collections import defaultdict
from pathlib import Path

PROCESSORS = {"x86_64": 0x01000007, "arm64": 0x0100000C}
SYMTAB, LOAD_DYLIB, SEGMENT, CODE_SIGNATURE, BUILD_VERSION = 0x2, 0xC, 0x19, 0x1D, 0x32
SYSTEM_LIBRARIES = {"/usr/lib/libSystem.B.dylib", "/usr/lib/libiconv.2.dylib"}
ICONV = {"_iconv", "_iconv_close", "_iconv_open"}
HEADER_SIZE = 32


def text_at(data: bytes, at: int) -> str:
    return data[at:data.index(0, at)].decode()


def load_commands(program: bytes) -> dict[int, list[bytes]]:
    commands, at = defaultdict(list), HEADER_SIZE
    for _ in range(struct.unpack_from("<I", program, 16)[0]):
        kind, size = struct.unpack_from("<II", program, at)
        commands[kind].append(program[at:at + size])
        at += size
    code = next(c for c in commands[SEGMENT] if text_at(c, 8) == "__TEXT")
    assert at <= struct.unpack_from("<I", code, 120)[0], "the load commands overwrite the first section"
    return commands


def undefined_symbols(program: bytes, command: bytes) -> set[str]:
    table, count, names = struct.unpack_from("<III", command, 8)
    entries = struct.iter_unpack("<IB11x", program[table:table + 16 * count])
    return {text_at(program, names + name) for name, kind in entries if kind == 1}


def symbols_of_system(tbd: str, processor: str) -> set[str]:
    groups = re.findall(r"- targets: +\[([^]]*)\]\s+symbols: +\[([^]]*)\]", tbd)
    return {name for targets, names in groups if f"{processor}-macos" in targets for name in re.findall(r"[\w$.]+", names)}


def check_signature(program: bytes, command: bytes) -> None:
    start, = struct.unpack_from("<I", command, 8)
    directory = start + struct.unpack_from(">I", program, start + 16)[0]
    magic, hashes, count, end, page_bits = struct.unpack_from(">I12xI8xII3xB", program, directory)
    assert (magic, end) == (0xFADE0C02, start), "the signature does not cover the program"
    pages = (program[at:min(at + (1 << page_bits), end)] for at in range(0, end, 1 << page_bits))
    wanted = b"".join(hashlib.sha256(page).digest() for page in pages)
    assert program[directory + hashes:][:32 * count] == wanted, "the signature does not match"


def main(path: str, processor: str, tbd: str) -> None:
    program = Path(path).read_bytes()
    assert struct.unpack_from("<II", program) == (0xFEEDFACF, PROCESSORS[processor]), "for another processor"
    commands = load_commands(program)
    assert struct.unpack_from("<II", commands[BUILD_VERSION][0], 8) == (1, 12 << 16), "not for macOS 12.0"
    assert {text_at(c, 24) for c in commands[LOAD_DYLIB]} == SYSTEM_LIBRARIES, "needs another library"
    needed = undefined_symbols(program, commands[SYMTAB][0])
    missing = needed - ICONV - symbols_of_system(Path(tbd).read_text(encoding="utf-8"), processor)
    assert needed and not missing, f"macOS 12 lacks {sorted(missing)}"
    assert commands[CODE_SIGNATURE], "no signature"
    check_signature(program, commands[CODE_SIGNATURE][0])


if __name__ == "__main__":
    main(*sys.argv[1:])
