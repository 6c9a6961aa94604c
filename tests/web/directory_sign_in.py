#!/usr/bin/env python3
"""Signs in with Chromium and a directory password at three nodes. directory.mjs has the steps."""
import argparse
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
from api import active_directory  # noqa: E402
from api.grants import create_token  # noqa: E402
from check import PACKAGES  # noqa: E402
from harness import Cluster, Environment, openldap, samba  # noqa: E402
from harness.jobs import enter_namespaces  # noqa: E402
from harness.programs import BINARY, copy_of_binary, install_from_npm, need  # noqa: E402

BROWSER_SECONDS_MAX = 600


def start_servers(env: Environment, is_samba: bool) -> None:
    if is_samba:
        enter_namespaces()
        active_directory.start_domain(env)
        settings, group, password = active_directory.SETTINGS, 'netops', samba.PASSWORD
    else:
        settings = openldap.OpenLdap(env).settings
        group, password = openldap.NETOPS, openldap.PASSWORD
    cluster = Cluster(env).form()
    url, other_url, _ = (f'http://127.0.0.1:{node.http_port}' for node in cluster.nodes)
    env.variables.update(settings, IPAM_AUTH='required', IPAM_PUBLIC_URL=f'{url}/')
    token = create_token(env, 'root', '--role', 'admin', '--db', cluster.start().nodes[0].directory)
    Path(env.path('servers.json')).write_text(json.dumps({
        'ways': {'directory': {'url': url, 'api': other_url, 'token': token}}, 'group': group,
        'password': password, 'chromium': need('chromium-headless-shell'),
        'axe': 'node_modules/axe-core/axe.min.js'}))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--binary', default=BINARY, help='the ipam binary to test')
    parser.add_argument('--samba', action='store_true', help='use Samba instead of OpenLDAP')
    arguments = parser.parse_args()
    env = Environment('directory', copy_of_binary(arguments.binary))
    try:
        install_from_npm(env.directory, [name for name in PACKAGES
                                         if name.startswith(('playwright-core@', 'axe-core@'))])
        start_servers(env, arguments.samba)
        for name in ('browser.mjs', 'steps.mjs', 'directory.mjs'):
            shutil.copy(os.path.join(ROOT, 'tests/web', name), env.directory)
        subprocess.run(['node', 'directory.mjs'], cwd=env.directory, check=True,
                       timeout=BROWSER_SECONDS_MAX)
        env.check_sanitizers()
    except Exception:
        env.print_logs(print)
        raise
    finally:
        env.end_processes()
        env.remove()


if __name__ == '__main__':
    main()
