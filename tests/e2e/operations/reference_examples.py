"""Runs the worked example with which each handwritten page of docs/reference begins.

The example is the text before the page's first section, in the notation of tutorial.py. Each page
has a test of its own, such as `worked_example_of_undo_rules`, which starts with an empty database.
"""
import pathlib

from harness import ROOT, Environment, check, test
from operations.documents import read_document
from operations.guide import need_ports, start_server, wait_healthy
from operations.tutorial import follow

# These pages have no example that can run here, for the given reasons.
NOT_RUN = {
    'address-plan': 'tutorial.py runs the whole page.',
    'clocks': 'The example needs an outage and a changed clock, and has no commands.',
    'directory-rules': 'The example needs a directory, and has no commands.',
    'glossary': 'The page defines terms.',
    'identity-providers': 'The page lists the settings of products that the tests only imitate.',
    'import-sources': 'The example needs a NetBox, and has no commands.',
    'limits': 'The page is a list.',
    'own-ca': 'deployment_tls.py follows the whole page.',
    'tested-software': 'The page is a list.',
    'upgrade-notes': 'The page is a list.',
    'web-ui-rules': 'The example needs a browser, and has no commands.',
}
# The examples of these pages need a running server with the given options.
SERVER_OPTIONS = {
    'authentication': '--auth required',
    'cni': '',
    'netbox-api': '',
    'notification-rules': '',
    'permissions': '--auth required',
    'service-reports': '',
}


def register(page: str) -> None:
    def run(env: Environment) -> None:
        need_ports(8080, 5000)
        if page in SERVER_OPTIONS:
            wait_healthy(8080, start_server(env, f'./ipam server {SERVER_OPTIONS[page]}'))
        path = f'docs/reference/{page}.md'
        opening = read_document(path).partition('\n## ')[0]
        check(follow(env, path, opening) > 0,
              f'{path} does not begin with commands and their output. Add an example, or add the '
              'page to NOT_RUN with the reason.')
    run.__name__ = f'worked_example_of_{page.replace("-", "_")}'
    test()(run)


for file in sorted(pathlib.Path(ROOT, 'docs/reference').glob('*.md')):
    is_generated = 'This page is generated' in file.read_text(encoding='utf-8')
    if not is_generated and file.stem not in NOT_RUN:
        register(file.stem)
