"""Runs the worked examples with which some handwritten pages of docs/reference begin.

The example is the text before the page's first section, in the notation of tutorial.py. Each page
has a test of its own, such as `worked_example_of_protections`, which starts with an empty database.
"""
import pathlib

from harness import ROOT, Environment, check, test
from harness.documents import read_document
from harness.guides import STEP, follow, start_command
from harness.servers import need_ports, wait_healthy

# A page keeps an example only if its guide has none for the subject, which is given here.
OWN_EXAMPLES = {
    'cli-rules': 'synonyms and sorting',
    'configuration': 'the precedence of settings',
    'netbox-api': 'a request to the NetBox API',
    'protections': 'a protected gateway',
    'repeated-imports': 'an outdated row',
}
NEED_A_SERVER = ('netbox-api',)


def opening_of(page: str) -> str:
    return str(read_document(f'docs/reference/{page}.md').partition('\n## ')[0])


def register(page: str) -> None:
    def run(env: Environment) -> None:
        check(page in OWN_EXAMPLES,
              f'docs/reference/{page}.md begins with an example. Put it into the guide, or add the '
              'page to OWN_EXAMPLES with the subject that its guide lacks.')
        need_ports(8080)
        if page in NEED_A_SERVER:
            wait_healthy(8080, start_command(env, './ipam server'))
        check(follow(env, page, opening_of(page)) > 0, f'the example of {page} shows no output')
    run.__name__ = f'worked_example_of_{page.replace("-", "_")}'
    test()(run)


for file in sorted(pathlib.Path(ROOT, 'docs/reference').glob('*.md')):
    if STEP.search(opening_of(file.stem)) and 'page is generated' not in opening_of(file.stem):
        register(file.stem)
