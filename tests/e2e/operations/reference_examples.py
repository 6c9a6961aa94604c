"""Runs the worked examples with which some handwritten pages of docs/reference begin.

The example is the text before the page's first section, in the notation of tutorial.py. Each page
has a test of its own, such as `worked_example_of_protections`, which starts with an empty database.
"""
import pathlib

from harness import ROOT, Environment, check, test
from operations.documents import read_document
from operations.guide import need_ports, start_server, wait_healthy
from operations.tutorial import STEP, follow

# The examples of these pages need a running server with the given options.
SERVER_OPTIONS = {
    'authentication': '--auth required',
    'cni': '',
    'netbox-api': '',
}


def opening_of(page: str) -> str:
    return str(read_document(f'docs/reference/{page}.md').partition('\n## ')[0])


def register(page: str) -> None:
    def run(env: Environment) -> None:
        need_ports(8080, 5000)
        if page in SERVER_OPTIONS:
            wait_healthy(8080, start_server(env, f'./ipam server {SERVER_OPTIONS[page]}'))
        check(follow(env, page, opening_of(page)) > 0, f'the example of {page} shows no output')
    run.__name__ = f'worked_example_of_{page.replace("-", "_")}'
    test()(run)


for file in sorted(pathlib.Path(ROOT, 'docs/reference').glob('*.md')):
    if STEP.search(opening_of(file.stem)) and 'page is generated' not in opening_of(file.stem):
        register(file.stem)
