"""Tests that the undo of a zone's import needs --force or a confirmation."""
from harness import Environment, check, check_equal, check_has, test
from harness.terminal import terminal_output
from imports.steps import UPDATE, Plan

ZONE = '$ORIGIN a.test.\nwww A 10.0.0.5\n'
REVERSE_ZONE = '$ORIGIN 0.0.10.in-addr.arpa.\n5 PTR www.a.test.\n'
DANGER = ('ipam dns sync', 'dns.sync=keep')


def last_revision(plan: Plan) -> str:
    return str(plan.client.get('/networks').headers['x-ipam-revision'])


def hostnames(plan: Plan) -> list[str]:
    return [host['hostname'] for host in plan.client.get('/allocations').json()]


@test()
def undo_of_a_zone_import_needs_force(env: Environment) -> None:
    plan = Plan(env)
    # The second round only names a host that exists, and its undo deletes the records too.
    for before in ([], ['']):
        for zone in (ZONE, REVERSE_ZONE):
            plan.load(zone, *UPDATE)
            revision = last_revision(plan)
            for options in ([], ['--dry-run']):
                check_has(plan.run('undo', revision, *options, code=1), *DANGER, 'use --force')
            check_has(plan.run('undo', revision, '--dry-run', '--force'), *DANGER)
            check_equal(hostnames(plan), ['www.a.test'], 'the hosts after the refusals')
            check('Warning' not in plan.run('undo', revision, '--force'), 'a forced undo warns')
            check_equal(hostnames(plan), before, 'the hosts after the undo')
        plan.allocate(ip='10.0.0.5')


@test()
def undo_of_an_uploaded_zone_needs_force(env: Environment) -> None:
    plan = Plan(env)
    plan.client.request('POST', '/import?format=auto', ZONE.encode(),
                        {'Content-Type': 'text/plain'})
    path = f'/revisions/{last_revision(plan)}/undo'
    for body in (None, {'force': False}):
        refusal = plan.client.post(path, body, expect=409).json()
        check_equal(refusal['reason'], 'UNDO_NEEDS_FORCE', 'the reason')
    plan.client.post(path, {'force': 'yes'}, expect=400)
    plan.client.post(path, {'force': True}, expect=200)
    check_equal(hostnames(plan), [], 'the hosts')


@test()
def undo_of_a_zone_import_asks_on_a_terminal(env: Environment) -> None:
    plan = Plan(env)
    for is_named in (True, False):
        plan.load(ZONE)
        arguments = ['undo', *([last_revision(plan)] if is_named else []),
                     '--server', f'http://127.0.0.1:{plan.client.port}']
        for typed, code, left in (('n\n', 1, ['www.a.test']), ('y\n', 0, [])):
            shown = terminal_output(env, arguments, 400, has_notes=True, has_keyboard=True,
                                    expect=code, typed=typed)
            check_has(shown, *DANGER, '10.0.0.5')
            check_equal(shown.count('[y/N]'), 1, 'the number of questions')
            check_equal(hostnames(plan), left, f'the hosts after {typed!r}')


@test()
def undo_of_other_writes_needs_no_force(env: Environment) -> None:
    plan = Plan(env)
    for text in ('ip,hostname\n10.0.0.5,www.a.test\n', 'dhcp-host=02:00:00:00:00:05,10.0.0.5,www\n',
                 'ip,name\n10.0.0.5,Desk (imported from a zone)\n'):
        plan.load(text)
        plan.run('undo', last_revision(plan))
    check_equal(plan.allocate(name='Desk (imported from a zone)').status, 201, 'the status')
    plan.run('undo', last_revision(plan))
    plan.load(ZONE)
    plan.run('allocation', 'edit', '10.0.0.5', '--hostname', 'web')
    plan.run('undo', last_revision(plan))
    check_equal(hostnames(plan), ['www.a.test'], 'the hosts')
