#!/usr/bin/env python3
"""Copies production sources and plants the mutants in the copies (see README.md)."""
import argparse
import dataclasses
import sys
from collections.abc import Iterator
from pathlib import Path

INCLUDE = '#include "tests/mutants/selection.hpp"\n'


class Mistake(Exception):
    """A list of mutants is invalid or does not fit the sources."""


@dataclasses.dataclass
class Replacement:
    label: str  # Messages begin with this place in the list and the name of the mutant.
    file: str
    position: str  # This is `replace`, `before` or `after`.
    old: str
    new: str = ''

    def span(self, text: str) -> tuple[int, int]:
        """Returns the range of `text` to replace, which is empty for an insertion."""
        if (count := text.count(self.old)) != 1:
            raise Mistake(f'{self.label}: {self.file} contains `{self.old}` {count} times instead '
                          'of once. Update the replacement to match the source.')
        begin = text.index(self.old)
        end = begin + len(self.old)
        return (end if self.position == 'after' else begin,
                begin if self.position == 'before' else end)


def statements(path: Path) -> Iterator[tuple[str, str, str]]:
    """Yields the place, the keyword and the text of each line that is not a comment."""
    for number, line in enumerate(path.read_text(encoding='utf-8').splitlines(), 1):
        keyword, _, text = line.strip().partition(' ')
        if keyword and not keyword.startswith('#'):
            yield f'{path}:{number}', keyword, text.strip()


def read_lists(paths: list[Path]) -> tuple[dict[str, str], list[Replacement]]:
    """Returns the level of each mutant, which is the name of its list, and all replacements."""
    levels: dict[str, str] = {}
    replacements: list[Replacement] = []
    for path in paths:
        owner = file = previous = ''
        for place, keyword, text in statements(path):
            if keyword in ('mutant', 'change'):
                owner, file = f'{keyword} {text}', ''
                if text in levels:
                    raise Mistake(f'{place}: {owner} is defined twice.')
                if keyword == 'mutant':
                    levels[text] = path.stem
            elif keyword == 'in' and owner:
                file = text
            elif keyword in ('replace', 'before', 'after') and file:
                replacements.append(Replacement(f'{place}: {owner}', file, keyword, text))
            elif keyword == 'put' and previous in ('replace', 'before', 'after', 'put'):
                if owner.startswith('mutant'):
                    text = text.replace('ACTIVE', f'bool(::mutants::active == {len(levels)})')
                replacements[-1].new += f' {text} '
            else:
                raise Mistake(f'{place}: {owner}: `{keyword}` is not expected here.')
            previous = keyword
    return levels, replacements


def planted(text: str, replacements: list[Replacement]) -> str:
    """Returns `text` with the replacements. Every line keeps its number."""
    result, done, previous = '', 0, ''
    for replacement in sorted(replacements, key=lambda one: one.span(text)):
        begin, end = replacement.span(text)
        if begin < done:
            raise Mistake(f'{replacement.label} overlaps {previous}. Replace less text.')
        result += text[done:begin] + replacement.new
        done, previous = end, replacement.label
    return result + text[done:]


def table(levels: dict[str, str]) -> str:
    rows = ''.join(f'    {{"{name}", Level::{level}}},\n' for name, level in levels.items())
    return f'{INCLUDE}const std::vector<mutants::Row> mutants::table = {{\n{rows}}};\n'


def generate(root: Path, lists: list[Path], sources: list[Path]) -> list[str]:
    """Returns the table of names, followed by the copy of each source."""
    levels, replacements = read_lists(lists)
    by_source: dict[Path, list[Replacement]] = {source.resolve(): [] for source in sources}
    for replacement in replacements:
        path = (root / replacement.file).resolve()
        if path not in by_source:
            raise Mistake(f'{replacement.label}: {replacement.file} is not among the sources that '
                          'tests/mutants/meson.build copies.')
        if not replacement.new:
            raise Mistake(f'{replacement.label}: `put` is missing.')
        by_source[path].append(replacement)
    return [table(levels)] + [
        f'{INCLUDE}#line 1 "{source}"\n'
        + planted(source.read_text(encoding='utf-8'), by_source[source.resolve()])
        for source in sources]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--root', type=Path, required=True)
    for option in ('--lists', '--sources', '--outputs'):
        parser.add_argument(option, type=Path, nargs='+', required=True)
    arguments = parser.parse_args()
    try:
        texts = generate(arguments.root, arguments.lists, arguments.sources)
    except Mistake as mistake:
        sys.exit(f'error: {mistake}')
    for output, text in zip(arguments.outputs, texts):
        # An unchanged copy keeps its timestamp, so that it is not compiled again.
        if not output.exists() or output.read_text(encoding='utf-8') != text:
            output.write_text(text, encoding='utf-8')


if __name__ == '__main__':
    main()
