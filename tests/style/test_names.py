#!/usr/bin/env python3
"""Checks that each name in an anonymous namespace is unique within its folder. scripts/build.sh
compiles a folder as one translation unit, so a duplicate would cause an error minutes later.

The script first tests itself on known mistakes (canaries), and then prints one line per duplicate.
Functions with different parameter types are not duplicates.
"""
import collections
import os
import re
import sys

from test_style import ROOT, files_of_tree

# Each source in these folders is a separate program, so their names may repeat.
APART = ('tools', 'tests/fuzz')
TYPE = re.compile(r'(?:template <.*> )?(?:struct|class|enum class|enum) (\w+)\b(?!;)')
VALUE = re.compile(r'(?:static |inline |thread_local )*'
                   r'(?:constexpr|const|std::|unsigned|int|bool|double|char)\b[^()]*?'
                   r'\b(\w+)(?:\{|\[| = |;|$)')
FUNCTION = re.compile(r'[\w:<>,&* \[\]]+[ &*](\w+\([^{;]*)')


def names(text):
    """Finds the names that are declared at the left margin of an anonymous namespace."""
    for inside in re.findall(r'^namespace \{$(.*?)^\}  // namespace$', text, re.M | re.S):
        for part in re.split(r'\n(?=[^\s/}#])', inside):
            first = part.lstrip('\n').split('\n')[0]
            found = TYPE.match(first) or VALUE.match(first)
            if found:
                yield found.group(1)
            elif found := FUNCTION.match(part.lstrip('\n')):
                signature = re.sub(r'\s+', ' ', found.group(1)).strip()
                yield re.sub(r' ?\w+(?=[,)])', '', signature)


def group_of(path):
    """Returns the folder whose sources are compiled together with `path`. A folder in src is
    compiled together with its subfolders."""
    parts = path.split('/')
    return '/'.join(parts[:2] if parts[0] == 'src' else parts[:-1])


def twice(sources):
    """Finds the duplicate names in `sources`, which are pairs of a path and its text."""
    places = collections.defaultdict(set)
    for path, text in sources:
        for name in names(text):
            places[group_of(path), name].add(path)
    return [f'{name}: in {" and ".join(sorted(paths))}'
            for (folder, name), paths in places.items() if len(paths) > 1 and folder not in APART]


def unnamed(line):
    return f'namespace {{\n\n{line}\n\n}}  // namespace\n'


CANARIES = [
    ('a/x.cpp', 'constexpr int most = 1;', 'a/y.cpp', 'constexpr std::size_t most{2};', 1),
    ('a/x.cpp', 'struct Row {\n  int most;\n};', 'a/y.cpp', 'struct Row {};', 1),
    ('a/x.cpp', 'int half(int of) {\n  return of / 2;\n}', 'a/y.cpp',
     'int half(int whole) { return whole / 2; }', 1),
    ('a/x.cpp', 'int half(int of) { return of / 2; }', 'a/y.cpp',
     'double half(double of) { return of / 2; }', 0),
    ('a/x.cpp', 'constexpr int most = 1;', 'b/y.cpp', 'constexpr int most = 1;', 0),
    ('src/a/b/x.cpp', 'struct Row {};', 'src/a/c/y.cpp', 'struct Row {};', 1),
    ('tools/x.cpp', 'struct Row {};', 'tools/y.cpp', 'struct Row {};', 0),
]


def main():
    broken = 0
    for one, text, other, other_text, expected in CANARIES:
        found = twice([(one, unnamed(text)), (other, unnamed(other_text))])
        if len(found) != expected:
            broken += 1
            print(f'canary {text!r} and {other_text!r}: {found}')
    sources = []
    for path in files_of_tree():
        if path.endswith('.cpp'):
            with open(os.path.join(ROOT, path), encoding='utf-8') as file:
                sources.append((path, file.read()))
    found = twice(sources)
    print(*found, sep='\n', end='\n' if found else '')
    print(f'{len(CANARIES)} canaries, {broken} broken; {len(found)} duplicate names')
    return 1 if broken or found else 0


if __name__ == '__main__':
    sys.exit(main())
