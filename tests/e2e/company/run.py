"""Lets the company live for many days, and checks that every warning of ipam is true."""
from company.capacity_checks import CapacityChecks
from company.dhcp import lease_file
from company.discovery_checks import DiscoveryChecks
from company.incidents import Incidents
from company.life import Life, rounds
from company.product import Product
from company.team import Team
from company.verdict import Verdict
from company.world import World
from harness import test


def live(env, days):
    world = World(env.seed)
    product, verdict = Product(env, world), Verdict(world, env.path('verdict.log'))
    team = Team(world, product, verdict)
    life, incidents = Life(world, team), Incidents(world, team, days)
    discovery = DiscoveryChecks(world, product, verdict)
    capacity = CapacityChecks(world, life.pools, product, verdict)
    for time in rounds(world, days):
        hours, world.now = time - world.now, time
        product.restart(has_due_leases=bool(life.leased))
        life.pass_time(hours)
        incidents.plant()
        reports = [product.scan, lambda: product.import_leases(lease_file(world, life.pools, 4)),
                   lambda: product.import_leases(lease_file(world, life.pools, 6))]
        for report in world.random.sample(reports, len(reports)):
            report()
        discovery.check_round(hours)
        capacity.check_round()
    verdict.check(days)
    env.notes.append(f'seed {env.seed}: {verdict.figures()}')


@test(seconds_max=900)
def company_gets_true_warnings_for_45_days(env):
    live(env, 45)


@test(seconds_max=3600)
def company_gets_true_warnings_for_400_days(env):
    live(env, 400)
