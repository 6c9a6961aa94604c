#!/usr/bin/env python3
"""Kubernetes' own types read the files of examples/kubernetes/.

Types and schemas come from the npm package kubernetes-models: the
TypeScript compiler finds fields that Kubernetes does not know, the schemas values that it does not
take.
"""
import glob
import os
import re
import subprocess
import sys
import tempfile

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
from harness.programs import link_npm_packages  # noqa: E402

COMPLAINT = re.compile(r'^(objects\d+)\.(.*\n(?: .*\n)*)', re.MULTILINE)
# Each makes a file that must be refused: what is replaced, and by what.
CANARIES = (('maxUnavailable: 1', 'maxUnavailble: 1'), ('containerPort: 8080', 'containerPort: x'),
            ('periodSeconds: 2', 'periodSecond: 2'), ('serviceName: ipam-raft', 'paused: true'),
            ('preStop:', 'beforeStop:'))

SCRIPT = r'''
import fs from 'node:fs';
import {loadAll} from 'js-yaml';
for (const name of process.argv.slice(2)) {
  let types = '';
  for (const [i, object] of loadAll(fs.readFileSync(`${name}.yaml`, 'utf8')).entries()) {
    const {apiVersion, kind} = object, model = `kubernetes-models/${apiVersion}/${kind}`;
    types += `import {I${kind} as Kind${i}} from '${model}';\n` +
      `export const object${i}: Kind${i} = ${JSON.stringify(object, null, 1)};\n`;
    try {
      new (await import(model))[kind](object).validate();
    } catch (error) {
      console.log(`${name}.yaml: ${apiVersion} ${kind}: ${error.message}`);
      process.exitCode = 1;
    }
  }
  fs.writeFileSync(`${name}.ts`, types);
}
'''


def complaints(folder, texts):
    """What the two say of each text; empty where it is right. All at once: most of their time goes
    into reading the types."""
    names = [f'objects{number}' for number in range(len(texts))]
    for name, text in zip(names, texts):
        with open(os.path.join(folder, f'{name}.yaml'), 'w', encoding='utf-8') as file:
            file.write(text)
    said = dict.fromkeys(names, '')
    for command in (['node', 'check.mjs', *names],
                    ['node_modules/typescript-current/bin/tsc', '--noEmit', '--strict',
                     '--skipLibCheck', '--module', 'preserve',
                     *(f'{name}.ts' for name in names)]):
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
        found = COMPLAINT.findall(done.stdout)
        if done.returncode != 0 and (done.stderr or not found or COMPLAINT.sub('', done.stdout)):
            sys.exit(f'{command[0]} failed:\n{done.stdout}{done.stderr}')
        for name, complaint in found:
            said[name] += f'{name}.{complaint}'
    return list(said.values())


def main():
    with tempfile.TemporaryDirectory(prefix='ipam-kubernetes-') as folder:
        link_npm_packages(folder)
        with open(os.path.join(folder, 'check.mjs'), 'w', encoding='utf-8') as file:
            file.write(SCRIPT)
        paths = sorted(glob.glob(os.path.join(ROOT, 'examples/kubernetes/*.yaml')))
        # Kubernetes does not know the kind of Multus. tests/e2e/network_services/cni.py runs that configuration.
        paths.remove(os.path.join(ROOT, 'examples/kubernetes/multus-network.yaml'))
        texts = []
        for path in paths:
            with open(path, encoding='utf-8') as file:
                texts.append(file.read())
        said = complaints(folder, texts + [texts[-1].replace(old, new) for old, new in CANARIES])
    for path, complaint in zip(paths, said):
        if complaint:
            sys.exit(f'{path}:\n{complaint}')
        print(f'{os.path.basename(path)}: accepted')
    for (old, new), complaint in zip(CANARIES, said[len(paths):]):
        if old not in texts[-1]:
            sys.exit(f'canary: {old!r} is not in {paths[-1]}')
        if not complaint:
            sys.exit(f'canary: {new!r} was accepted')
    print(f'{len(CANARIES)} canaries: refused, as they must')


if __name__ == '__main__':
    main()
