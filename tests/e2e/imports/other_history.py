"""Imports the rows that only a discarded history has, as the recovery guide does."""
from pathlib import Path

from harness import check, check_equal, check_has, test

HOSTS = 'allocate 10.0.0.0/24 --ip 10.0.0.'


class Histories:
    """The databases `lost` and `kept`, which begin with the same writes."""

    def __init__(self, env, gap, *shared):
        self.env = env
        self.run('lost', 'network add 10.0.0.0/24', 'network add 10.1.0.0/16', *shared,
                 'backup shared.db')
        env.ipam('restore', 'shared.db', '--data-dir', 'kept', '--gap', str(gap))

    def run(self, database, *lines):
        return [self.env.ipam(*line.split(), '--db', database).stdout for line in lines][-1]

    def warnings(self, options='--dry-run', code=0):
        kept = self.run('kept', 'export').splitlines()
        rows = [row for row in self.run('lost', 'export').splitlines() if row not in kept]
        Path(self.env.path('rows')).write_text('\n'.join(rows))
        said = self.env.ipam('import', 'rows', '--format', 'json', '--on-conflict', 'skip',
                             *options.split(), '--db', 'kept', expect=code).stdout
        check('export again' not in said, said)
        return [line for line in said.splitlines() if line.startswith('warning')]


def check_pairs(warnings, *pairs):
    """Each pair has a part of the file's holder and a part of the database's holder."""
    found = [line.split('but this database has') for line in warnings if 'two holders' in line]
    shown = '\n'.join(warnings)
    for lost, kept in pairs:
        check(any(lost in one and kept in other for one, other in found),
              f'{lost} and {kept} are missing from\n{shown}')
    check_equal(len(found), len(pairs), f'the number of conflicts in\n{shown}')


def check_hosts(env, gap):
    both = Histories(env, gap, 'reservation add net-1 10.0.0.240 10.0.0.241 -r grown')
    nameless = 'allocate 10.0.0.0/24 -k 120 --scattered'
    both.run('lost', nameless, HOSTS + '201 -H database', HOSTS + '202 -H web --owner ann',
             HOSTS + '210 -k 4 -H block', HOSTS + '221 -H inside', HOSTS + '244 -H beside',
             'reservation add net-1 10.0.0.230 10.0.0.235 -r phones')
    both.run('kept', nameless, HOSTS + '201 -H newcomer', HOSTS + '202 -H web --owner bob',
             HOSTS + '211 -H second', HOSTS + '213 -H fourth', HOSTS + '231 -H camera',
             'reservation add net-1 10.0.0.220 10.0.0.225 -r printers',
             'reservation edit net-1 res-1 --end 10.0.0.245')
    warnings = both.warnings(code=1)  # The block is refused, because a part of it is taken.
    check_pairs(warnings, ('database', 'newcomer'), ('ann', 'bob'), ('block', 'second'),
                ('block', 'fourth'), ('inside', 'printers'), ('phones', 'camera'),
                ('beside', 'grown'), *(2 * [f'10.0.0.{i} (alloc-'] for i in range(1, 121)))


def check_subnets(env, gap):
    both = Histories(env, gap, 'network add 10.1.9.0/24')
    for side, tenant, lengths in ('lost', 'Acme', (24, 25, 23)), ('kept', 'Globex', (24, 24, 24)):
        both.run(side, *(f'network add 10.1.{2 * i}.0/{length} --tenant {tenant}{i}'
                         for i, length in enumerate(lengths)),
                 f'network edit 10.1.9.0/24 --tenant {tenant}3')
    both.run('lost', *(f'allocate 10.1.{third}.5 -H host{i}'
                       for i, third in enumerate((0, 2, 4, 9, 7))))
    both.run('kept', 'network add 10.1.7.0/24 --tenant Globex4', 'allocate 10.1.5.9 -H stray')
    preview = both.warnings()
    check_pairs(preview, *((f'Acme{i}', f'Globex{i}') for i in range(4)), ('Acme2', 'stray'),
                *((f'host{i}', f'Globex{i}') for i in range(5)))
    check_equal(both.warnings(''), preview, 'the warnings of the import')


def check_harmless_changes(env, gap):
    both = Histories(env, gap, *(f'{HOSTS}{i} -H host{i}' for i in range(1, 5)),
                     'reservation add net-1 10.0.0.50 10.0.0.59 -r shared',
                     'network add 10.1.9.0/24 --tenant Initech')
    both.run('lost', 'allocation edit 10.0.0.1 -H renamed', 'allocation edit 10.0.0.2 -H there',
             HOSTS + '9 -H repeated', HOSTS + '10', HOSTS + '50 --force',
             'network add 10.1.0.0/24 --tenant Acme', 'allocate 10.1.0.5',
             'label rename tenant Initech Initrode')
    both.run('kept', 'allocation edit 10.0.0.2 -H here', 'release 10.0.0.3 10.0.0.4',
             HOSTS + '4 -H next', HOSTS + '9 -H repeated')
    warnings = both.warnings('')
    check_pairs(warnings)
    check_has('\n'.join(warnings), 'stays "host1" instead of "renamed"', '10.0.0.3 was removed',
              'stays "here" instead of "there"', 'its successor is the allocation 10.0.0.4',
              '"shared"): check that this is intended')
    check_pairs(both.warnings())  # The imported copies are no other holders.


@test()
def other_history_names_both_hosts_after_a_gap(env):
    check_hosts(env, 1000)


@test()
def other_history_names_both_hosts_without_a_gap(env):
    check_hosts(env, 0)


@test()
def other_history_names_both_tenants_after_a_gap(env):
    check_subnets(env, 1000)


@test()
def other_history_names_both_tenants_without_a_gap(env):
    check_subnets(env, 0)


@test()
def other_history_reports_harmless_changes_after_a_gap(env):
    check_harmless_changes(env, 1000)


@test()
def other_history_reports_harmless_changes_without_a_gap(env):
    check_harmless_changes(env, 0)


@test()
def other_history_is_imported_after_renumbering(env):
    both = Histories(env, 1000)
    both.run('lost', HOSTS + '1 -H database')
    both.run('kept', HOSTS + '1 -H newcomer')
    check_has(both.warnings()[0], 'renumber one of them')
    strict = 'import', 'rows', '--on-conflict', 'skip', '--strict', '--db', 'kept'
    check_has(env.ipam(*strict, expect=1).stderr, '"database"', '"newcomer"')
    both.run('kept', 'move 10.0.0.1 --to 10.0.0.2 --yes')
    check_equal(both.warnings('--strict'), [], 'the warnings')
    check_has(both.run('kept', 'list'), 'database', 'newcomer')
