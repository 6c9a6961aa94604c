"""Builds packages and checks their files."""
import os
import re
import shutil

from harness import ROOT, Skip, check


def made(env, name):
    if not shutil.which('dpkg-shlibdeps'):
        raise Skip('dpkg-dev is not installed')
    done = env.run([os.path.join(ROOT, 'scripts/package.sh'), '--binary', env.path('ipam'),
                    env.path(name)], seconds_max=300, cwd=ROOT,
                   env={**env.variables, 'DPKG_DEB_COMPRESSOR_LEVEL': '0'})  # a tenth of the time
    return done.stdout.strip()


def files_below(folder):
    return sorted(os.path.relpath(os.path.join(parent, name), folder)
                  for parent, _, names in os.walk(folder) for name in names)


def links_lead_somewhere(folder):
    """Those from its documents to files."""
    documents = [name for name in files_below(folder) if name.endswith('.md')]
    check(documents, f'no documents in {folder}')
    for name in documents:
        with open(os.path.join(folder, name), encoding='utf-8') as file:
            text = file.read()
        for target in re.findall(r'\]\(([^)#\s]+)[^)\s]*\)', text):
            path = os.path.join(folder, os.path.dirname(name), target)
            check('://' in target or os.path.exists(path), f'{name} links to {target}')
