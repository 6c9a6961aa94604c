"""Runs commands of the CLI, and reads their results, errors and hints."""
import json
import re
import shlex
from typing import Any

from harness import Environment, check, check_equal, check_has

EXIT_FAILED, EXIT_USAGE, EXIT_NOT_REACHABLE = 1, 2, 3


def complains(done, code, text):
    check_equal(done.returncode, code, f'exit code of {done.args}: {done.stdout} {done.stderr}')
    check_has(done.stderr, text)


def ipam_json(env: Environment, *words: str) -> Any:
    return json.loads(env.ipam(*words, '--output', 'json').stdout)


def ipam_line(env, line, **options):
    return env.ipam(*shlex.split(line), **options)


def shell(env, script, expect=0):
    return env.run(['bash', '-ec', script], expect=expect)


def log_in(env, token, *arguments, expect=0):
    return env.run(['sh', '-c', f'echo {shlex.quote(token)} | ./ipam login "$@"', '-', *arguments],
                   expect=expect)


def observe(env, lines, *options, expect=0):
    with open(env.path('seen.txt'), 'w', encoding='utf-8') as file:
        file.write(''.join(line + '\n' for line in lines))
    return env.ipam('observation', 'import', 'seen.txt', *options, expect=expect)


def hints_in(text: str, words: str) -> list[str]:
    found = re.findall(rf'(?:`|: |^  )((?:\S+=\S+ |sudo )?ipam (?:{words}) [^`\n]*)', text, re.M)
    check(found, f'no hint for {words} in {text}')
    return found


def result_of(env, line):
    return json.loads(ipam_line(env, line + ' --output json').stdout)
