"""Converts a manual page to Markdown.

mandoc parses the page, and this module translates its HTML. mandoc's own Markdown has no links,
drops tables, and turns some list items into code blocks. The elements and classes are those of
"HTML Output" in https://man.openbsd.org/mandoc.1; an unknown element is an error.
"""

from __future__ import annotations

import re
import subprocess
import textwrap
from itertools import zip_longest
from pathlib import Path
from typing import NamedTuple
from xml.etree.ElementTree import Element, fromstring

BLOCKS = {"section", "h1", "h2", "p", "div", "pre", "dl", "ul", "ol", "table", "br"}
EMPHASIS = {"b": "**", "i": "*", "var": "*"}
WIDTH = 120


class Page(NamedTuple):
    title: str
    summary: str
    markdown: str


def convert(source: Path) -> Page:
    # The paths of ".so" are relative to the page's directory.
    html = subprocess.run(
        ["mandoc", "-T", "html", "-O", "fragment,man=%N.%S.md", source.name],
        cwd=source.parent,
        check=True,
        stdout=subprocess.PIPE,
    ).stdout
    name, *sections = fromstring(b"<page>" + html + b"</page>").findall("div/section")
    title = f"{source.stem}({source.suffix[1:]})"
    summary = plain(name).partition(" \N{EM DASH} ")[2]
    parts = [f"# {title}", f"{summary[0].upper()}{summary[1:]}."]
    for section in sections:
        parts += blocks(section)
    return Page(title, summary, "\n\n".join(parts) + "\n")


def plain(element: Element) -> str:
    return " ".join("".join(element.itertext()).split())


def escape(text: str | None) -> str:
    return re.sub(r"([\\`*<\[$~]|\b_|_\b)", r"\\\1", text or "")


def span(element: Element) -> str:
    """Translates an element within a line."""
    kind, target = element.get("class"), element.get("href", "")
    if kind == "Xr" and target.startswith("ddblock"):
        return f"[{plain(element)}]({'c.md' if target == 'ddblock.3.md' else target})"
    if kind == "Sx":
        return f"[{plain(element).capitalize()}]({target.lower().replace('_', '-')})"
    if kind == "Pa" and plain(element).startswith("docs/"):
        return f"[{plain(element)}](../{plain(element).removeprefix('docs/')})"
    if element.tag == "code" or kind in ("Pa", "Va", "Vt"):
        return f"`{plain(element)}`"
    if element.tag in EMPHASIS:
        return EMPHASIS[element.tag] + line(element) + EMPHASIS[element.tag]
    if element.tag in ("a", "span", "br"):
        return line(element)
    raise ValueError(f"cannot translate <{element.tag}> within a line: {plain(element)}")


def tidy(text: str) -> str:
    """Collapses white space, joins code spans that touch, and drops the quotes around one."""
    text = " ".join(text.split()).replace("``", "")
    return re.sub(
        "\N{LEFT SINGLE QUOTATION MARK}(`[^`]*`)\N{RIGHT SINGLE QUOTATION MARK}", r"\1", text
    )


def line(element: Element) -> str:
    return tidy(escape(element.text) + "".join(span(e) + escape(e.tail) for e in element))


def wrap(text: str) -> str:
    """Breaks a paragraph into lines, but not within a link or before what looks like a list."""
    glued = re.sub(r"\[[^]]*\]\(| (?=[-+#>=|]|\d+[.)])", lambda m: m[0].replace(" ", "\0"), text)
    lines = textwrap.fill(glued, WIDTH, break_long_words=False, break_on_hyphens=False)
    return lines.replace("\0", " ")


def blocks(parent: Element) -> list[str]:
    """Translates the content of an element that may mix text with paragraphs, lists and tables."""
    parts = []
    text = escape(parent.text)
    for child in parent:
        if child.tag in BLOCKS:
            parts += [wrap(tidy(text)), *block(child)]
            text = ""
        else:
            text += span(child)
        text += escape(child.tail)
    return [part for part in [*parts, wrap(tidy(text))] if part]


def block(element: Element) -> list[str]:
    classes = element.get("class", "").split()
    if element.tag == "h1":
        return ["## " + re.sub(r"\bJson\b", "JSON", plain(element).capitalize())]
    if element.tag == "h2":
        return ["### " + plain(element)]
    if element.tag == "pre":
        return [fenced("".join(element.itertext()).strip("\n"))]
    if "Nm" in classes or ("Bd" in classes and element.find("pre") is None):
        return [fenced(plain(element))]  # a synopsis, or a display of one line
    if element.tag == "table":
        return [table(element)]
    if element.tag == "dl":
        return definitions(element)
    if element.tag in ("ul", "ol"):
        marker = "- " if element.tag == "ul" else "1. "
        return ["\n".join(item(marker, blocks(child)) for child in element)]
    return blocks(element)


def fenced(text: str, language: str = "") -> str:
    return f"```{language}\n{text}\n```"


def anchor(heading: str) -> str:
    """Returns the anchor that GitHub gives a heading."""
    return re.sub(r"[^\w-]", "", heading.lower().replace(" ", "-"))


def item(marker: str, parts: list[str]) -> str:
    return marker + textwrap.indent("\n\n".join(parts), " " * len(marker)).lstrip()


def definitions(element: Element) -> list[str]:
    """Gives each option a heading, so that a link can lead to it. Other terms become a list."""
    entries = list(zip(element.findall("dt"), element.findall("dd")))
    if all(plain(term).startswith("-") for term, _ in entries):
        return [part for term, text in entries for part in [f"### `{plain(term)}`", *blocks(text)]]
    items = []
    for term, text in entries:
        first, *rest = blocks(text) or [""]
        items.append(item("- ", [wrap(tidy(f"**{line(term)}**: {first}")), *rest]))
    return ["\n".join(items)]


def table(element: Element) -> str:
    rows: list[list[str]] = []
    for row in element.iter("tr"):
        cells = [line(cell).replace("|", "\\|") for cell in row]
        if rows and any(cell.endswith(",") for cell in rows[-1]):  # broken to fit a terminal
            cells = [tidy(f"{a} {b}") for a, b in zip_longest(rows.pop(), cells, fillvalue="")]
        rows.append(cells)
    columns = max(map(len, rows))
    # Markdown needs headings. A table of tbl(7) has them; a list only if its first row is bold.
    if element.get("class") != "tbl" and not rows[0][0].startswith("**"):
        rows.insert(0, [])
    rows.insert(1, ["---"] * columns)
    return "\n".join("| " + " | ".join(row + [""] * (columns - len(row))) + " |" for row in rows)
