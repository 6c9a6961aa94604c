#!/usr/bin/env python3
"""Checks which modules of tests/e2e the Python files in tests and tools import.

A file may import the harness and the helper modules of its own folder. A module that registers
tests is not a helper, so no file may import it. The script first tests itself on known mistakes
(canaries), and then prints one line per forbidden import.
"""
import ast
import os
import sys

from test_style import ROOT, files_of_tree

E2E = 'tests/e2e/'
DECORATORS = ('test', 'for_each_release')
# This module defines a decorator by means of the other one, and has no tests.
DEFINES_DECORATOR = E2E + 'harness/releases.py'
# The benchmarks of slow and broken networks run on the cluster of the torture test.
FOR_BENCHMARKS = E2E + 'torture/machines.py'


def has_tests(path, tree):
    return path != DEFINES_DECORATOR and any(
        isinstance(node, ast.Call) and getattr(node.func, 'id', None) in DECORATORS
        for node in ast.walk(tree))


def imported_names(path, tree):
    """Yields the line and the dotted name of everything that the file imports, even in a function
    or with importlib."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            yield from ((node.lineno, alias.name) for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            package = path.removeprefix(E2E).split('/')[:-node.level] if node.level else []
            yield from ((node.lineno, '.'.join(filter(None, [*package, node.module, alias.name])))
                        for alias in node.names)
        elif isinstance(node, ast.Call) and getattr(node.func, 'attr', None) == 'import_module':
            yield from ((node.lineno, name.value) for name in node.args
                        if isinstance(name, ast.Constant))


def file_of(name, importer, paths):
    """Returns the file in tests/e2e that defines the name, or None. A script finds the files of its
    own folder first."""
    parts = name.split('.')
    if not importer.startswith(E2E) and f'{os.path.dirname(importer)}/{parts[0]}.py' in paths:
        return None
    candidates = (E2E + '/'.join(parts[:count]) + '.py' for count in range(len(parts), 0, -1))
    return next((path for path in candidates if path in paths), None)


def problem_of(importer, imported, tree):
    if has_tests(imported, tree):
        return 'which has tests; move the shared code to a helper module'
    folder = os.path.dirname(imported)
    if folder in (E2E + 'harness', os.path.dirname(importer)):
        return None
    if imported == FOR_BENCHMARKS and importer.startswith('tools/bench/'):
        return None
    return 'a helper of another folder; move the shared code to the harness'


def forbidden_imports(sources):
    """`sources` maps each path to its text."""
    trees = {path: ast.parse(text, path) for path, text in sources.items()}
    found = set()
    for path, tree in trees.items():
        if path == E2E + 'run.py':  # It imports every module to register the tests.
            continue
        for line, name in imported_names(path, tree):
            imported = file_of(name, path, trees)
            if imported and (problem := problem_of(path, imported, trees[imported])):
                found.add(f'{path}:{line}: imports {imported}, {problem}')
    return sorted(found)


CANARY_TREE = {
    E2E + 'harness/servers.py': '', E2E + 'cli/steps.py': '', FOR_BENCHMARKS: '',
    E2E + 'cli/moves.py': '@test()\ndef moves(env): pass',
    E2E + 'cli/old.py': '@for_each_release()\ndef opens(env, release): pass',
}
# Each canary is a path, its text, and the number of forbidden imports.
CANARIES = [
    (E2E + 'cli/a.py', 'from cli.steps import a\nfrom harness.servers import b', 0),
    (E2E + 'cli/a.py', 'from cli.moves import a, b', 1),
    (E2E + 'cli/a.py', 'from cli import old', 1),
    (E2E + 'cli/a.py', 'from . import moves', 1),
    (E2E + 'cli/a.py', 'def late():\n    import cli.moves', 1),
    (E2E + 'api/a.py', 'from cli.steps import a', 1),
    (E2E + 'harness/a.py', 'from cli.steps import a', 1),
    ('tests/web/a.py', 'from harness import servers', 0),
    ('tests/web/a.py', 'from cli import steps', 1),
    ('tests/web/a.py', 'from torture.machines import a', 1),
    ('tools/bench/a.py', 'from torture.machines import a', 0),
    ('tools/bench/a.py', "importlib.import_module('cli.moves')", 1),
]


def main():
    broken = 0
    for path, text, expected in CANARIES:
        found = forbidden_imports({**CANARY_TREE, path: text})
        if len(found) != expected:
            broken += 1
            print(f'canary {text!r} in {path}: {found}')
    sources = {}
    for path in files_of_tree():
        if path.endswith('.py') and path.startswith(('tests/', 'tools/')):
            with open(os.path.join(ROOT, path), encoding='utf-8') as file:
                sources[path] = file.read()
    found = forbidden_imports(sources)
    print(*found, sep='\n', end='\n' if found else '')
    print(f'{len(CANARIES)} canaries, {broken} broken; {len(found)} forbidden imports')
    return 1 if broken or found else 0


if __name__ == '__main__':
    sys.exit(main())
