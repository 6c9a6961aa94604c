#!/usr/bin/env python3
"""Creates share/ and lib/ in a directory, with the files that are installed with the binary: man
pages, shell completions, systemd units and documents. Both `meson install` and scripts/package.sh
use this script."""
import argparse
import json
import os
import re
import shutil
import subprocess

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
TOP_DOCUMENTS = ('README.md', 'CHANGELOG.md')
COMPLETIONS = {
    'bash': 'share/bash-completion/completions/ipam',
    'zsh': 'share/zsh/site-functions/_ipam',
    'fish': 'share/fish/vendor_completions.d/ipam.fish',
}
# Building the examples creates these files, which must not be installed.
BUILT = shutil.ignore_patterns('build*', 'ipam')


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='ipam binary that generates the man pages and completions')
    parser.add_argument('directory', help='directory in which share/ and lib/ are replaced')
    parser.add_argument('--bindir', default='/usr/bin', help='binary directory for systemd units')
    parser.add_argument('--depfile', help='write the list of input files here, for ninja')
    return parser.parse_args()


def write(directory: str, name: str, text: str) -> None:
    path = os.path.join(directory, name)
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, 'w', encoding='utf-8') as file:
        file.write(text)


def read(path: str) -> str:
    with open(path, encoding='utf-8') as file:
        return file.read()


def without_dead_links(path: str) -> str:
    """Replaces each link to a file that is not installed with the text of the link."""
    def keep(match: re.Match[str]) -> str:
        target = match[2].partition('#')[0]
        there = not target or '://' in target or os.path.exists(
            os.path.join(os.path.dirname(path), target))
        return match[0] if there else match[1]
    return re.sub(r'\[([^]]*)\]\(([^)\s]+)\)', keep, read(path))


def files_below(folder: str) -> list[str]:
    return [os.path.join(parent, name) for parent, _, names in os.walk(folder) for name in names]


def lay_out(binary: str, directory: str, bindir: str) -> None:
    def ipam(*words: str) -> str:
        return subprocess.run([binary, *words], stdout=subprocess.PIPE, check=True,
                              encoding='utf-8').stdout

    for name in ('share', 'lib'):
        shutil.rmtree(os.path.join(directory, name), ignore_errors=True)
    write(directory, 'share/man/man1/ipam.1', ipam('man'))
    for command in json.loads(ipam('man', '--output', 'json'))['commands']:
        write(directory, f'share/man/man1/{command["page"]}.1',
              ipam('man', *command['words'].split()))
    for shell, name in COMPLETIONS.items():
        write(directory, name, ipam('completion', shell))
    for unit in os.listdir(os.path.join(ROOT, 'examples/systemd')):
        text = read(os.path.join(ROOT, 'examples/systemd', unit))
        write(directory, f'lib/systemd/system/{unit}', text.replace('/usr/bin/ipam',
                                                                    f'{bindir}/ipam'))
    documents = os.path.join(directory, 'share/doc/ipam')
    for folder in ('docs', 'examples'):
        shutil.copytree(os.path.join(ROOT, folder), os.path.join(documents, folder), ignore=BUILT)
    for name in TOP_DOCUMENTS:
        shutil.copy(os.path.join(ROOT, name), documents)
    for path in files_below(documents):
        if path.endswith('.md'):
            write(documents, path, without_dead_links(path))
    # The copies have the permissions of the clone, which depend on its owner's umask.
    subprocess.run(['chmod', '-R', 'u=rwX,go=rX', documents], check=True)


def main() -> None:
    options = arguments()
    lay_out(os.path.abspath(options.binary), options.directory, options.bindir)
    if options.depfile:
        folders = [os.path.join(ROOT, name) for name in ('docs', 'examples')]
        read_files = [path for folder in folders for path in files_below(folder)]
        read_files += [os.path.join(ROOT, name) for name in TOP_DOCUMENTS]
        with open(options.depfile, 'w', encoding='utf-8') as file:
            file.write(' '.join([os.path.join(options.directory, 'share') + ':', *read_files]))


if __name__ == '__main__':
    main()
