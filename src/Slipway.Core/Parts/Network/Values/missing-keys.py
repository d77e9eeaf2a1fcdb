#!/usr/bin/env python3
"""Prints the values that a Cilium chart reads and keys-1.16.tsv lacks.

    missing-keys.py CHART_FOLDER

The chart's values.schema.json and values.yaml do not have them all: some stand there as comments only, such as
socketLB.hostNamespaceOnly, and the templates ask for them by hasKey, or by way of a variable. What is left over for 1.16 are keys
that the chart reads only to refuse them, such as tunnel.
"""
import pathlib
import re
import sys

PATH = r"\.Values((?:\.\w+)+)"
table = dict(line.rstrip("\n").split("\t") for line in (pathlib.Path(__file__).parent / "keys-1.16.tsv").open())
files = [path for folder in ("templates", "files") for path in (pathlib.Path(sys.argv[1]) / folder).rglob("*") if path.is_file()]
text = "\n".join(path.read_text(errors="replace") for path in files)

read = set(re.findall(PATH, text))
read |= {f"{path}.{key}" for path, key in re.findall(rf'(?:hasKey|get)\s+\(?{PATH}\)?\s+"(\w+)"', text)}
for name, path in re.findall(rf"\$(\w+)\s*:=[^}}]*?{PATH}", text):
    read |= {f"{path}.{key}" for key in re.findall(rf'(?:hasKey|get)\s+\${name}\s+"(\w+)"', text)}


def is_known(path):
    """A map with a star passes on whatever it holds, and so does what has no type."""
    return path in table or any(table.get(path.rsplit("/", depth)[0], "") in ("object*", "any") for depth in range(1, path.count("/") + 1))


for path in sorted(path[1:].replace(".", "/") for path in read):
    if not is_known(path):
        print(path)
