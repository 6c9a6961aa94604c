#!/usr/bin/env python3
"""Generates two clients from /openapi.json, then strictly compiles and runs a program with each.

The generators come from npm.
"""
import os
import re
import shutil
import sys

from validate import ROOT, copy_of_binary, harness, link_npm_packages, start_server

PROGRAMS = ('with_openapi_typescript', 'with_hey_api')
CAST = re.compile(r'\b(?:as|any)\b|@ts-(?:ignore|nocheck)|[\w)\]]!(?!=)')


def generate_and_run(env):
    def tool(name, *arguments):
        env.run([env.path('node_modules', '.bin', name), *arguments], seconds_max=180)
    _, client = start_server(env)
    with open(env.path('openapi.json'), 'wb') as file:
        file.write(client.get('/openapi.json').body)
    tool('openapi-typescript', 'openapi.json', '-o', 'schema.ts')
    tool('openapi-ts', '-i', './openapi.json', '-o', 'hey')
    for name in PROGRAMS:
        copy = shutil.copy(os.path.join(ROOT, 'tests', 'openapi', f'{name}.ts'), env.directory)
        with open(copy, encoding='utf-8') as file:
            harness.check_equal(CAST.findall(file.read()), [], f'casts in {name}.ts')
    env.run([env.path('node_modules/typescript-current/bin/tsc'), '--strict', '--skipLibCheck',
             '--types', 'node', '--target', 'es2022', '--module', 'nodenext',
             *(f'{name}.ts' for name in PROGRAMS)], seconds_max=180)
    for name in PROGRAMS:
        done = env.run(['node', f'{name}.js', f'http://127.0.0.1:{client.port}/api/v1'])
        harness.check_equal(done.stdout, 'released\n', f'the end of {name}')
        print(f'{name}: created, listed by pages, watched, changed, released')


def main():
    env = harness.Environment('clients', copy_of_binary(*sys.argv[1:]))
    try:
        link_npm_packages(env.directory)
        generate_and_run(env)
        env.check_sanitizers()
    finally:
        env.end_processes()
        env.remove()


if __name__ == '__main__':
    main()
