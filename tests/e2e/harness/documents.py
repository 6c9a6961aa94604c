"""Reads the documents, and extracts their blocks and commands."""
import glob
import os
import re
import shlex

from harness import ROOT, check

COMPATIBLE_COMMANDS = os.path.join(ROOT, 'tests/e2e/operations/compatible_commands.md')
COMMENT = '\x01'


def read_document(path):
    with open(os.path.join(ROOT, path), encoding='utf-8') as file:
        return file.read()


def commands_in(path, heading=None):
    """The commands in the shell blocks of a document, or of one of its sections, in order."""
    text = read_document(path)
    if heading is not None:
        check(f'\n## {heading}\n' in text, f'{path} has no section {heading!r}')
        text = re.split(r'\n## ', text.partition(f'\n## {heading}\n')[2])[0]
    commands = []
    for block in re.findall(r'```(?:bash|sh)\n(.*?)```', text, re.S):
        lines = ''
        for line in block.split('\n'):
            lines += line + '\n'
            if line.endswith('\\'):
                continue
            try:
                words = shlex.split(lines, comments=True)
            except ValueError:  # within quotes
                continue
            if words:
                commands.append(lines.strip())
            lines = ''
        check(not lines.strip(), f'{path}: a command does not end: {lines}')
    check(commands, f'{path}, {heading}: no commands')
    return commands


def api_pages():
    return sorted(glob.glob(os.path.join(ROOT, 'docs/reference/api/*.md')))


def hide_code_comments(text):
    """A comment in a code block looks like a heading."""
    def hide(match):
        return re.sub(r'^#', COMMENT, match.group(0), flags=re.M)
    return re.sub(r'```bash\n.*?```', hide, text, flags=re.S)


def blocks_of(section, document, language='bash'):
    """The code blocks in this language of the section with this heading, in order."""
    with open(document, encoding='utf-8') as file:
        text = file.read()
    match = re.search(rf'^#+ {re.escape(section)}\n(.*?)(?=^#+ |\Z)',
                      hide_code_comments(text), re.M | re.S)
    check(match, f'{document} has no section {section!r}')
    return re.findall(rf'```{language}\n(.*?)```', match.group(1), re.S)


def commands_of(section, document=COMPATIBLE_COMMANDS):
    """The shell commands of the section with this heading, verbatim, in order."""
    commands = []
    for block in blocks_of(section, document):
        for line in re.sub(r'\\\n', '\\\\\x00', block).split('\n'):
            line = line.replace('\x00', '\n').strip()
            if line and not line.startswith(COMMENT):
                commands.append(line)
    check(commands, f'section {section!r} of {document} has no commands')
    return commands


def blocks(page, section, language='(?:ba)?sh'):
    found = blocks_of(section, os.path.join(ROOT, 'docs/run', f'{page}.md'), language)
    check(found, f'{page}.md has no block in the section {section!r}')
    return found


def secret_in(output):
    return re.search(r'\bipam_\w{20,}', output)[0]
