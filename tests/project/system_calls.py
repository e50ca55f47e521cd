#!/usr/bin/env python3
"""system_calls.py BUILD - only src/base/os calls the system, and only its env_linux*.c know Linux.

It reads the undefined symbols of the objects. Each fault names the file, the call and the fix.
"""
import json
import re
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

SYSTEM = "src/base/os/"
# What any file may use. No function here opens a file, so a stream is a standard one, memory, or one from SYSTEM.
PURE = r"""mem(chr|rchr|cmp|cpy|mem|move|set) bcmp str(?!chrnul)\w+ stpcpy (m|c|re)alloc free qsort bsearch l*abs
    v?(f|s|sn|as)?printf sscanf f?puts f?putc putchar fwrite fgets fflush fclose ferror ftell fileno setvbuf std(in|out|err)
    open_memstream fmemopen getenv errno_location abort assert_fail ctype_\w+ is(alnum|alpha|cntrl|punct|print|x?digit|space|lower|upper)
    to(lower|upper) gmtime_r timegm dirname fnmatch iconv(_open|_close)? pthread_mutex_(un)?lock
    json_(?!(load|dump)(_file|fd))\w+ sqlite3_\w+ XXH\w+
    MHD_\w+ curl_\w+ gnutls_\w+ nettle_\w+ hton[ls] md_parse yaml_(parser|event)_\w+ utf8proc_\w+ jansson_version_str
    GLOBAL_OFFSET_TABLE_ stack_chk_\w+ (a|ub|t)san_\w+ (start|stop)_asan_\w+ gcov_\w+ aarch64_\w+ \w+[dt]i[234]"""
LINUX = r"""(inotify|pidfd|timerfd|epoll|memfd)_\w+ eventfd signalfd prctl syscall statx f?statfs renameat2 \w+xattr
    pipe2 ppoll accept4 fdatasync mempcpy strchrnul reallocarray qsort_r close_range getrandom madvise fallocate"""
LINUX_TEXT = r'"/proc/|<linux/|\bF_SETLEASE\b|\bCLOCK_BOOTTIME[,)]'
HEADERS = {
    "env.h": r"clock_\w+ time gettimeofday \w*sleep \w*rand\w* getentropy",
    "process.h": r"v?fork exec\w+ posix_spawn\w* system popen wait\w* kill",
    "this_process.h": r"sig\w+ isatty getpw\w+ gethostname",
    "file_io.h": r".*",
}


def among(name: str, patterns: str) -> bool:
    return re.fullmatch("|".join(patterns.split()), name) is not None


def fault(path: str, symbol: str) -> str | None:
    call = re.sub(r"^_+(isoc\d+_)?|(64)?(_chk|_2)?$", "", symbol)
    if path.startswith(SYSTEM + "env_linux") or among(call, PURE):
        return None
    if among(call, LINUX) or re.match(LINUX_TEXT, call):
        return f"{path}: {call} needs Linux: move it to {SYSTEM}env_linux*.c"
    if path.startswith(SYSTEM):
        return None
    header = next(name for name, calls in HEADERS.items() if among(call, calls))
    return (f"{path}: calls {call}(): use a function of {SYSTEM}{header}. "
            "If it does not reach the system, add it to PURE in tests/project/system_calls.py")


def symbols(files: Iterable[Path], which: str) -> dict[Path, set[str]]:
    found: dict[Path, set[str]] = {file: set() for file in files}
    for line in subprocess.check_output(["nm", "-AgP", which, *found], text=True).splitlines():
        file, rest = line.rsplit(": ", 1)
        found[Path(file)].add(rest.split()[0])
    return found


def main() -> None:
    assert all(fault("src/api/a.c", call) for call in ("fopen64", "__read_chk", "memfd_create", "json_load_file"))
    assert fault(SYSTEM + "a.c", "prctl") and fault(SYSTEM + "a.c", '"/proc/')
    root, build = Path(__file__).resolve().parents[2], Path(sys.argv[1])
    objects = {(build / entry["file"]).resolve(): build / entry["output"]
               for entry in json.loads((build / "compile_commands.json").read_bytes())
               if entry["output"].startswith(("src/", "strata.p/", "strata-serve.p/"))}
    assert objects
    ours = {name for names in symbols(objects.values(), "--defined-only").values() for name in names}
    undefined = symbols(objects.values(), "--undefined-only")
    faults = []
    for source, file in sorted(objects.items()):
        used = undefined[file] - ours
        used.update(re.findall(LINUX_TEXT, source.read_text(encoding="utf-8")))
        faults += [why for name in sorted(used) if (why := fault(str(source.relative_to(root)), name))]
    sys.exit("\n".join(faults) or 0)


if __name__ == "__main__":
    main()
