#!/usr/bin/env python3
"""Saves each format as people and their tools do. Every form has to give the same workspace.

    STRATA=build/strata tests/actions/import_export/saved_forms.py
"""
import csv
import io
import json
import os
import subprocess
import tempfile
import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import Any

STRATA = os.path.abspath(os.environ["STRATA"])
MEMORY = "/dev/shm" if os.access("/dev/shm", os.W_OK) else None  # flushes take no time there
Record = dict[str, Any]

TABLE = [["entity", "attribute", "value", "kind", "link"],
         ["büro", "note", 'a, b; "c" – 5 €/m²a «\u00a0café\u00a0» “CAFÉ” „groß“', "value", ""],
         ["büro", "since", "03/04/2026", "value", ""],
         ["büro", "uses", "", "member", "db"],
         ["visits", "", "1200", "counter", ""]]
RECORDS: dict[str, list[Record]] = {
    "jsonl": [{"entity": "büro", "attribute": "note", "value": 'a,} "b"\n', "kind": "value"},
              {"counter": "visits", "total": 1200}],
    "memory": [{"type": "entity", "name": "büro", "entityType": "room", "observations": ["warm"]},
               {"type": "relation", "from": "büro", "to": "house", "relationType": "in"}],
    "beads": [{"id": "a-1", "title": "büro", "status": "in_progress", "priority": 1, "issue_type": "bug"},
              {"id": "a-2", "title": "later", "status": "open", "priority": 2, "issue_type": "task",
               "defer_until": "2090-01-01T10:00:00.000Z",
               "dependencies": [{"issue_id": "a-2", "depends_on_id": "a-1", "type": "blocks"}]}],
}
# Other spellings of the same records.
SPELLINGS = {
    "jsonl": [('"entity"', '"Entity"'), ("1200", "1200.0"), ("1200", '"1200"'), ('"büro"', '" büro "'),
              ('"kind"', '"colour": 1, "link": null, "kind"')],
    "memory": [('"type"', '"_type"'), ('"type"', '"x"'), ('"büro"', '"büro "'), ('Type"', '_type"'),
               ('"warm"', '{"content": "warm"}'), ('{"type": "e', '{"type": "header"}\n{"type": "e')],
    "beads": [("in_progress", "In Progress"), (": 1,", ': "P1",'), (": 1,", ": 1.0,"), ("blocks", "Blocks "),
              ("T10:00:00.000Z", " 12:30:00+0230"), ('{"id"', '{"_type": "memory", "key": "k"}\n{"id"'),
              ("in_progress", "in-progress"), (":00.000Z", "Z"), ('"dep', '"Dep'), ('"title"', '"TITLE"'),
              ('"depends_on_id": "a-1", "type"', '"id": "a-1", "dependency_type"')],
}


def through(data: bytes, form: str) -> str:
    """Imports the bytes into a new workspace, without a hint of their format, and exports it."""
    with tempfile.TemporaryDirectory(dir=MEMORY) as folder:
        Path(folder, "input").write_bytes(data)
        for args in (["init", "--new"], ["import", "input"], ["export", "--format", form]):
            done = subprocess.run([STRATA, *args], cwd=folder, capture_output=True, check=False,
                                  env={"STRATA_AGENT": "ann", "PATH": os.environ["PATH"]})
            assert done.returncode == 0, done.stderr
        return done.stdout.decode()


def encodings(text: str) -> Iterator[bytes]:
    for encoding in ("utf-8-sig", "utf-16", "utf-32"):
        yield text.encode(encoding)
    for ending in ("\r\n", "\r", "\n  \n"):
        yield text.replace("\n", ending).encode()
    yield text.rstrip("\n").encode()
    yield f"```text\n{text}```\n".encode()


def table(rows: list[list[str]], **dialect: Any) -> str:
    out = io.StringIO()
    csv.writer(out, lineterminator="\n", **dialect).writerows(rows)
    return out.getvalue()


def tables() -> Iterator[str]:
    yield table(TABLE, delimiter=";")
    yield table(TABLE, delimiter="\t", quoting=csv.QUOTE_ALL)
    yield "sep=|\n" + table(TABLE, delimiter="|")
    yield table([["Our facts, March"], ["", ""], *TABLE, [""] * 5])
    yield table([["", *row, "", "x", ""] for row in TABLE])
    yield table([[name.upper() + " " for name in TABLE[0]], *TABLE[1:]])
    yield table([row[::-1] for row in TABLE])
    yield table(TABLE, delimiter="|").replace("|", ", ")
    yield table(TABLE).replace(",\n", "\n").replace("member", "Member").replace("1200", "1200.00")
    yield ("\ufeff" + table(TABLE)) * 2


def layouts(records: list[Record]) -> Iterator[str]:
    yield json.dumps(records)
    yield json.dumps(records, indent=2)
    yield "".join(json.dumps(r, indent=2) + "\n" for r in records)
    yield json.dumps({"version": 1, "data": records}, indent=1)
    yield "// saved by hand\n" + "".join(json.dumps(r)[:-1] + ",},\n" for r in records)


def parsed(lines: str) -> list[Record]:
    return [{k: v for k, v in json.loads(line).items() if k not in ("time", "agent")}
            for line in lines.splitlines()]


class SavedForms(unittest.TestCase):
    """The first form of each format is its own export, so that is the round trip."""

    def test_tables(self) -> None:
        exported = through(table(TABLE).encode(), "csv")
        for data in [exported.encode(), *encodings(table(TABLE)), *map(str.encode, tables())]:
            with self.subTest(data):
                self.assertEqual(list(csv.reader(io.StringIO(through(data, "csv")))), TABLE)

    def test_json(self) -> None:
        for form, records in RECORDS.items():
            text = "".join(json.dumps(r, ensure_ascii=False) + "\n" for r in records)
            spelled = [text.replace(old, new) for old, new in SPELLINGS[form]]
            self.assertNotIn(text, spelled)
            texts = [through(text.encode(), form), *layouts(records), *spelled]
            for data in [*map(str.encode, texts), *encodings(text)]:
                with self.subTest(data):
                    self.assertEqual(parsed(through(data, form)), records)

    def test_other_encodings_are_not_guessed(self) -> None:
        for word, encoding in [("привет", "cp1251"), ("mały", "cp1250"), ("café", "mac-roman"),
                               ("schön", "cp850"), ("日本語です", "euc-jp"), ("日本語です", "shift-jis"),
                               ("中文字符", "gbk"), ("café", "cp1252"), ("řeka", "cp1250")]:
            with self.subTest(encoding), self.assertRaisesRegex(AssertionError, "line 2.*as UTF-8"):
                through(f"entity,attribute,value\na,b,{word}\n".encode(encoding), "csv")


unittest.main()
