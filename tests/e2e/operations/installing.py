"""Tests ipam outside its source tree: installation with Meson, discovery of the local service, and
use of the Raft library as a subproject."""
import json
import os
import re
import shutil
import signal

from harness import ROOT, Client, Skip, check, check_equal, free_port, test, wait_until
from harness.programs import meson_setup, need_root
from harness.servers import make_certificates
from operations.package_files import files_below, links_lead_somewhere

NOBODY = '65534'


@test(600)
def meson_installs_what_the_package_has(env):
    """The build uses the existing binary instead of compiling one."""
    build, root = env.path('build'), env.path('root')
    meson_setup(env, build, ROOT, '--prefix', '/opt/ipam')
    steps = env.run(['ninja', '-C', build, '-n'], seconds_max=60).stdout
    check('src/server/ipam' in steps and 'tests/' not in steps and 'tools/' not in steps,
          f'an installation builds too much or too little:\n{steps}')
    binary = os.path.join(build, 'src/server/ipam')
    shutil.copy(env.binary, binary)
    env.run([os.path.join(ROOT, 'scripts/installed_files.py'), binary, build,
             '--bindir', '/opt/ipam/bin'], seconds_max=200)
    env.run(['meson', 'install', '-C', build, '--no-rebuild', '--destdir', root],
            seconds_max=200)
    prefix = os.path.join(root, 'opt/ipam')
    found = files_below(prefix)
    wanted = {'bin/ipam', 'lib/cni/ipam-cni',
              'share/man/man1/ipam.1', 'share/man/man1/ipam-network-add.1',
              'share/bash-completion/completions/ipam', 'share/zsh/site-functions/_ipam',
              'share/fish/vendor_completions.d/ipam.fish', 'share/doc/ipam/docs/start/tutorial.md',
              'lib/systemd/system/ipam.service', 'lib/systemd/system/ipam-cluster@.service'}
    check_equal(wanted - set(found), set(), 'missing in the installation')
    with open(os.path.join(prefix, 'lib/systemd/system/ipam.service'), encoding='ascii') as unit:
        check('\nExecStart=/opt/ipam/bin/ipam server ' in unit.read(), 'it starts another one')
    links_lead_somewhere(prefix)
    env.notes.append(f'{len(found)} files')


@test(1500)
def counter_is_a_project_of_its_own(env):
    """Builds examples/counter outside the source tree, against the committed version of ipam, and
    runs it under faults. Each source file of the library is compiled separately, so a missing
    include that the unity build hides fails here."""
    if not os.path.exists(os.path.join(ROOT, '.git')):
        raise Skip('this is no clone: there is nothing to wrap')
    project = env.path('counter')
    shutil.copytree(os.path.join(ROOT, 'examples/counter'), project,
                    ignore=shutil.ignore_patterns('build*', 'ipam'))
    wrap = os.path.join(project, 'subprojects/ipam.wrap')
    with open(wrap, encoding='ascii') as file:
        text = file.read()
    check('\nurl = ../../..\n' in text, text)
    with open(wrap, 'w', encoding='ascii') as file:
        file.write(text.replace('../../..', ROOT))
    # The outer project treats warnings as errors. That setting must not apply to the ipam
    # subproject.
    configured = meson_setup(env, 'build', '--werror', '--warnlevel=3', '-Doptimization=0',
                             '-Ddebug=false', cwd=project).stdout
    check('oost' not in configured, f'asks for Boost:\n{configured}')
    jobs = env.run([os.path.join(ROOT, 'scripts/jobs.sh')]).stdout.strip()
    built = env.run(['nice', 'ninja', '-C', 'build', '-j', jobs], cwd=project,
                    seconds_max=800).stdout
    check('tests/' not in built and 'src/ipam/' not in built, f'builds too much:\n{built}')
    env.notes.append(f'{re.findall(r"/([0-9]+)]", built)[-1]} steps')

    kept = env.run([os.path.join(ROOT, 'tests/library/counters.py'), 'build/counter',
                    '--rounds', '10'], cwd=project, seconds_max=600)
    env.notes.append(kept.stdout.strip())


def service(env, *options):
    """Starts the server as ipam.service does, including the runtime directory and the umask that
    systemd sets up."""
    shutil.rmtree('/run/ipam', ignore_errors=True)
    os.makedirs('/run/ipam/server')
    port = free_port()
    server = env.start('service', ['bash', '-c', 'umask 077 && exec "$@"', 'bash', './ipam',
                                   'server', '--db', 'state', '--host', '127.0.0.1',
                                   '--port', str(port), *options],
                       env={**env.variables, 'RUNTIME_DIRECTORY': '/run/ipam/server'})
    wait_until('the server says where it is',
               lambda: server.alive() and os.path.exists('/run/ipam/server/server.json'))
    return server, port


@test()
def machine_server(env):
    """Every user's commands find the service from any directory, with or without tokens and TLS."""
    need_root()
    os.chmod(env.directory, 0o755)
    os.mkdir(env.path('elsewhere'))
    os.chmod(env.path('elsewhere'), 0o777)
    # Copy the binary, because another user may be unable to read the original.
    shutil.copyfile(env.binary, env.path('program'))
    os.chmod(env.path('program'), 0o755)

    def command(*words, user='0', expect=0):
        return env.run(['setpriv', '--reuid', user, '--clear-groups', env.path('program'), *words],
                       cwd=env.path('elsewhere'), expect=expect)

    server, port = service(env)
    done = command('network', 'add', '10.0.0.0/16')
    check_equal(done.stderr, '', 'stderr')
    check('10.0.0.0/16' in command('network', 'list', user=NOBODY).stdout, 'another user sees it')
    os.mkdir(env.path('private'), 0o700)
    hidden = env.run(['setpriv', '--reuid', NOBODY, '--clear-groups', env.path('program'),
                      'network', 'list'], cwd=env.path('private'))
    check('10.0.0.0/16' in hidden.stdout, 'a user in a folder that is not for them sees it')
    check_equal(len(Client(port).get('/networks').json()), 1, 'networks of the service')
    check_equal(os.listdir(env.path('elsewhere')), [], 'what the commands left')
    check_equal(server.stop(), 0, 'exit code on SIGTERM')

    certificates = make_certificates(env, 'certificates')
    server, port = service(env, '--auth', 'required', '--tls-cert', f'{certificates}/server.pem',
                           '--tls-key', f'{certificates}/server.key')
    check('10.0.0.0/16' in command('network', 'list').stdout, 'who may read its directory')
    refused = command('network', 'list', user=NOBODY, expect=1)
    check('a valid token is needed' in refused.stderr, refused.stderr)
    token = json.loads(command('token', 'create', 'x', '--role', 'viewer', '--output',
                               'json').stdout)['secret']
    check('10.0.0.0/16' in command('network', 'list', '--token', token, user=NOBODY).stdout,
          'another user with a token')

    # The CLI ignores the files that a killed server leaves behind. A read command then creates no
    # database, and a write command reports that it creates one.
    server.popen.send_signal(signal.SIGKILL)
    server.wait()
    check(os.path.exists('/run/ipam/server/server.json'), 'it has taken its address along')
    done = command('network', 'list', user=NOBODY)
    check_equal(done.stdout, 'No networks found\n', 'a list of nothing')
    check('no database in ' + env.path('elsewhere/ipam-data') in done.stderr, done.stderr)
    check_equal(command('network', 'list', '--output', 'json').stdout.strip(), '[]', 'as JSON')
    check_equal(os.listdir(env.path('elsewhere')), [], 'what the commands left')
    done = command('network', 'add', '10.0.0.0/16', '--output', 'json', user=NOBODY)
    check('created a new database in ' + env.path('elsewhere/ipam-data') in done.stderr,
          done.stderr)
    check_equal(json.loads(done.stdout)['cidr'], '10.0.0.0/16', 'the answer')
    check_equal(command('network', 'list').stderr, '', 'stderr once it is there')
