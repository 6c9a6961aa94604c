#!/usr/bin/env python3
"""Checks that links and file references point to files that exist.

In documents (*.md), the script checks each link with its heading, and each path in `code` that
looks like a repository file. In other files, it checks each document and path that they mention. It
first tests itself on known mistakes (canaries), and then prints one line per broken reference.
"""
import functools
import os
import re
import sys

from test_style import ROOT, files_of_tree

LINK = re.compile(r'\]\(([^)\s]+)\)')
PATH = re.compile(r'`((?:[\w.-]+/)+[\w.-]+\.(?:cpp|hpp|py|sh|js|md|txt|conf|yml|yaml|build))`')
# Matches a file path in a text. A quoted path is skipped, because it is usually a file that a
# program opens or creates.
NAMED = re.compile(r'(?<![\w/.\'"<{$%-])((?:[\w.-]+/)*[\w-]+\.md|'
                   r'(?:[\w.-]+/)+[\w-]+\.(?:cpp|hpp|py|sh|js|txt|conf|yml|yaml))\b')
CODE_BLOCK = re.compile(r'^```.*?^```$', re.M | re.S)
# Matches paths that are not in the repository, because commands or tests create them.
MADE = re.compile(r'^(?:build[\w-]*|certs|DIRECTORY|packages)/')


def anchors(text):
    """Returns the anchors of the headings, as GitHub and GitLab create them."""
    found = set()
    for heading in re.findall(r'^#+ (.+)$', CODE_BLOCK.sub('', text), re.M):
        plain = re.sub(r'\]\([^)]*\)', '', heading).lower()
        slug = re.sub(r'[^\w\- ]', '', plain).replace(' ', '-')
        number = 1
        while slug in found:
            slug, number = f'{slug.removesuffix(f"-{number - 1}")}-{number}', number + 1
        found.add(slug)
    return found


@functools.cache
def anchors_of(path):
    with open(os.path.join(ROOT, path), encoding='utf-8') as file:
        return anchors(file.read())


def is_there(path, name):
    """Returns whether the file `name` exists. It searches the folder of the referring file `path`,
    its parent folders, src and docs/reference."""
    folder = os.path.dirname(path)
    while folder:
        if os.path.exists(os.path.join(ROOT, folder, name)):
            return True
        folder = os.path.dirname(folder)
    return any(os.path.exists(os.path.join(ROOT, top, name))
               for top in ('', 'src', 'docs/reference'))


def dead_links(path, text):
    for target in LINK.findall(CODE_BLOCK.sub('', text)):
        if '://' in target or target.startswith('mailto:'):
            continue
        name, _, anchor = target.partition('#')
        to = os.path.normpath(os.path.join(os.path.dirname(path), name)) if name else path
        if not os.path.exists(os.path.join(ROOT, to)):
            yield f'links to {target}, which is not there'
        elif anchor and anchor not in (anchors_of(to) if name else anchors(text)):
            yield f'links to {target}, which has no such heading'


def lost_names(path, text):
    names = PATH.findall(text) if path.endswith('.md') else NAMED.findall(text)
    for name in dict.fromkeys(names):
        if not MADE.match(name) and not is_there(path, name):
            yield f'names {name}, which is not there'


CANARIES = [
    (dead_links, 'README.md', '[a](docs/n' 'o.md)', 1),
    (dead_links, 'docs/README.md', '[a](../README.md#no-such-heading)', 1),
    (dead_links, 'docs/README.md', '[a](../README.md#start) [b](https://a.b/c) [](#a)\n## A', 0),
    (lost_names, 'src/README.md',
     '`ipam/n' 'o.cpp` `ipam/model/model.hpp` `tests/README.md` `a.cpp`', 1),
    (lost_names, 'src/ipam/model/model.hpp', '// README.md, docs/n' 'o.md, raft/n' 'o.cpp', 2),
]


def main():
    broken = [f'canary {text!r}' for check, path, text, expected in CANARIES
              if len(list(check(path, text))) != expected]
    found = []
    for path in files_of_tree():
        if path.startswith('tests/fuzz/corpus/'):
            continue
        try:
            with open(os.path.join(ROOT, path), encoding='utf-8') as file:
                text = file.read()
        except UnicodeDecodeError:
            continue
        checks = (dead_links, lost_names) if path.endswith('.md') else (lost_names,)
        found += [f'{path} {message}' for check in checks for message in check(path, text)]
    for line in broken + found:
        print(line)
    print(f'{len(CANARIES)} canaries, {len(broken)} broken; {len(found)} dead references')
    return 1 if broken or found else 0


if __name__ == '__main__':
    sys.exit(main())
