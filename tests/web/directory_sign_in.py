#!/usr/bin/env python3
"""Signs in with Chromium and a directory password at three nodes. directory.mjs has the steps."""
import os
import sys
from typing import Any

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
from browser_run import BrowserRun, argument_parser  # noqa: E402
from harness import Environment, active_directory, openldap, samba  # noqa: E402
from harness.clusters import Cluster  # noqa: E402
from harness.jobs import enter_namespaces  # noqa: E402
from harness.tokens import create_token  # noqa: E402

BROWSER_SECONDS_MAX = 600


def start_servers(env: Environment, is_samba: bool) -> dict[str, Any]:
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
    return {'ways': {'directory': {'url': url, 'api': other_url, 'token': token}}, 'group': group,
            'password': password}


def main() -> None:
    parser = argument_parser(__doc__)
    parser.add_argument('--samba', action='store_true', help='use Samba instead of OpenLDAP')
    arguments = parser.parse_args()
    with BrowserRun('directory', arguments) as run:
        run.install()
        run.browse('directory.mjs', start_servers(run.env, arguments.samba), BROWSER_SECONDS_MAX)


if __name__ == '__main__':
    main()
