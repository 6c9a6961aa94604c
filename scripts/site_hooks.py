"""Adapts the manual, which is written for reading in the repository, to the MkDocs site."""
import os
import re
from pathlib import Path
from typing import Any

SECTIONS = {'start': 'Get started', 'use': 'Manage addresses', 'connect': 'Connect other systems',
            'run': 'Run a server or cluster', 'design': 'Understand the design',
            'reference': 'Reference'}


def on_config(config: Any) -> None:
    """Lists the pages of each folder in the order in which the index last mentions them."""
    docs = Path(config['docs_dir'])
    index = (docs / 'README.md').read_text(encoding='utf-8')
    pages = sorted((str(path.relative_to(docs)) for path in docs.rglob('*.md')),
                   key=lambda page: (page not in index, index.rfind(page), page))
    config['nav'] = ['README.md', *({title: [page for page in pages if page.startswith(folder)]}
                                    for folder, title in SECTIONS.items())]


def on_page_markdown(markdown: str, page: Any, **_: Any) -> str:
    """Replaces each link that leaves the manual with the file's path in the repository."""
    def adapted(link: re.Match[str]) -> str:
        target = os.path.normpath(os.path.join(os.path.dirname(page.file.src_path), link[2]))
        if not target.startswith('../'):
            return link[0]
        path = f'`{target[3:]}`'
        return path if link[1] == path else f'{link[1]} ({path})'
    return re.sub(r'\[([^][]*)\]\((\.\./[^)#]*)[^)]*\)', adapted, markdown)
