"""Finds and runs pynetbox and Ansible."""
import os
import re
import shutil

from harness import ROOT, Skip

CLIENTS = os.path.join(ROOT, 'tests/e2e/netbox/clients')
SYSTEM_PYTHON = '/usr/bin/python3'


def need_pynetbox(env):
    if env.run([SYSTEM_PYTHON, '-c', 'import pynetbox'], expect=None).returncode != 0:
        raise Skip('pynetbox is not installed')
    env.variables['no_proxy'] = '127.0.0.1'


def need_ansible(env):
    need_pynetbox(env)
    if not shutil.which('ansible-playbook'):
        raise Skip('ansible is not installed')
    env.variables.update(ANSIBLE_HOME=env.path('ansible'), ANSIBLE_REMOTE_TEMP=env.path('remote'),
                         ANSIBLE_PIPELINING='1', LC_ALL='C.UTF-8')


def run_playbook(env, name, port):
    """Runs a playbook, and returns the number of tasks that changed something."""
    done = env.run(['ansible-playbook', '-i', 'localhost,', '-e',
                    f'url=http://127.0.0.1:{port} ansible_python_interpreter={SYSTEM_PYTHON}',
                    os.path.join(CLIENTS, name)], seconds_max=140)
    return int(re.search(r'changed=(\d+)', done.stdout).group(1))
