#!/usr/bin/env python3
"""A validator that is not ours reads the OpenAPI document of a running server.

The validator is the npm package @seriousme/openapi-schema-validator.
"""
import os
import subprocess
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
import harness  # noqa: E402
from harness.programs import copy_of_binary, link_npm_packages  # noqa: E402
from harness.servers import start_server  # noqa: E402


def main():
    env = harness.Environment('openapi', copy_of_binary(*sys.argv[1:]))
    try:
        link_npm_packages(env.directory)
        _, client = start_server(env)
        for name, change in (('openapi', lambda text: text),
                             ('canary', lambda text: text.replace(b'"responses"', b'"answers"', 1))):
            with open(env.path(f'{name}.json'), 'wb') as file:
                file.write(change(client.get('/openapi.json').body))
            done = subprocess.run([env.path('node_modules', '.bin', 'validate-api'),
                                   env.path(f'{name}.json')], capture_output=True, text=True)
            if (done.returncode == 0) != (name == 'openapi'):
                sys.exit(f'{name}.json: exit code {done.returncode}\n{done.stdout}{done.stderr}')
            print(f'{name}.json: ' + ('accepted' if done.returncode == 0 else 'refused, as it must'))
        env.check_sanitizers()
    finally:
        env.end_processes()
        env.remove()


if __name__ == '__main__':
    main()
