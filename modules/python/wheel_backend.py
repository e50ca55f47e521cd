"""Builds the wheel for pip (PEP 517, PEP 427). Unlike setuptools, it needs no download, and gives the same bytes anywhere."""
import base64
import hashlib
import sys
import zipfile
from pathlib import Path

VERSION = "0.13.0"
NAME = f"strata_coord_client-{VERSION}"
METADATA = f"""\
Metadata-Version: 2.1
Name: strata-coord-client
Version: {VERSION}
Summary: Idempotency keys, tasks, locks and facts, through the strata program
License: Apache-2.0
Requires-Python: >=3.9
"""
WHEEL = "Wheel-Version: 1.0\nGenerator: strata\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
HERE = Path(__file__).resolve().parent


def record_line(path: str, content: bytes) -> str:
    digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
    return f"{path},sha256={digest},{len(content)}\n"


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    info = f"{NAME}.dist-info"
    files = {path: (HERE / path).read_bytes() for path in ["strata/__init__.py", "strata/py.typed"]}
    files[f"{info}/METADATA"] = METADATA.encode()
    files[f"{info}/WHEEL"] = WHEEL.encode()

    licence = HERE / "../../LICENSE"
    if licence.exists():  # an old pip builds in a copy of this folder
        files[f"{info}/LICENSE"] = licence.read_bytes()

    record = "".join(record_line(path, content) for path, content in files.items())
    files[f"{info}/RECORD"] = f"{record}{info}/RECORD,,\n".encode()

    name = f"{NAME}-py3-none-any.whl"
    with zipfile.ZipFile(Path(wheel_directory, name), "w") as wheel:
        for path, content in files.items():
            entry = zipfile.ZipInfo(path)
            entry.external_attr = 0o100644 << 16
            wheel.writestr(entry, content)
    return name


if __name__ == "__main__":
    build_wheel(sys.argv[1])
