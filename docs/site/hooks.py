"""MkDocs hooks that let the site use the manual's pages as they are written for GitHub."""

import re
from pathlib import Path
from typing import Any, MutableMapping

INDEX_ENTRY = re.compile(r"- \[(.+?)\]\((\S+\.md)\)")
LIST_MARKER = re.compile(r"(?:[-*]|\d+\.) +")


def on_config(config: MutableMapping[str, Any]) -> None:
    """Builds the navigation from the manual's index, so that the pages are listed in one place only."""
    index = Path(config["docs_dir"], "docs", "README.md").read_text(encoding="utf-8")
    config["nav"] = [{"Home": "README.md"}, {"All pages": "docs/README.md"}]
    for section in index.split("\n## ")[1:]:
        pages = [{title: f"docs/{path}"} for title, path in INDEX_ENTRY.findall(section)]
        if pages:
            config["nav"].append({section.splitlines()[0]: pages})


def on_page_markdown(markdown: str, **_: object) -> str:
    """Rewrites lists for Python-Markdown.

    GitHub aligns the content of a list item with the text after its marker. Python-Markdown needs four spaces for each level instead,
    and an empty line before an item that follows a paragraph or a code block of the previous item.
    """
    lines: list[str] = []
    columns: list[int] = []  # For each open list item, the column at which its content starts.
    in_fence = False
    in_later_block = False
    for line in markdown.split("\n"):
        text = line.lstrip(" ")
        if not text:
            lines.append(line)
            in_later_block = True
            continue

        indent = len(line) - len(text)
        while columns and indent < columns[-1] and not in_fence:
            columns.pop()
        shifted = "    " * len(columns) + line[columns[-1] :] if columns else line

        marker = LIST_MARKER.match(text)
        if text.startswith("```"):
            in_fence = not in_fence
        elif marker and not in_fence:
            if in_later_block and lines and lines[-1]:
                lines.append("")
            columns.append(indent + marker.end())
            in_later_block = False
        lines.append(shifted)
    return "\n".join(lines)
