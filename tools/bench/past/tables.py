"""Copies the state.db of a stopped server into PostgreSQL, with an index for each task."""
import contextlib
import csv
import sqlite3

from postgres import Postgres

VERSIONS = """SELECT a.id, network_id, vrf_id, ip, hostname, json_extract(a.metadata, '$.mac'),
    a.description || ' ' || coalesce(owner, '') || a.tags || coalesce(a.metadata, ''),
    a.status = 1, a.revision, {} FROM {} a JOIN places n ON n.id = network_id"""
# Each table has its columns in PostgreSQL, and the query that reads its rows from state.db.
TABLES = {
    'vrfs': ('id int, name text', "SELECT id, name FROM vrfs UNION SELECT 1, 'default'"),
    'networks': ('id int, vrf_id int, cidr cidr, site text, details text',
                 """SELECT id, vrf_id, cidr, coalesce(json_extract(metadata, '$.site'),
                      json_extract(metadata, '$[0].site')),
                    description || tags || coalesce(metadata, '') FROM networks"""),
    # A row is one version, which was current from `revision` to `until`.
    'allocations': ('id int, network_id int, vrf_id int, ip inet, hostname text, mac macaddr, '
                    'details text, is_active bool, revision int, until int',
                    VERSIONS.format('NULL', 'allocations') + ' UNION ALL ' +
                    VERSIONS.format('until', 'old_allocations')),
    'observations': ('vrf_id int, ip inet, mac macaddr',
                     'SELECT vrf_id, ip, mac FROM observations'),
    'audit': ('id int, time bigint, action text, resource text, details text, actor text, '
              'vrf_id int, place inet',
              """SELECT e.id, timestamp, action, resource, details, user, vrf_id, coalesce(ip, cidr)
                 FROM audit e
                 LEFT JOIN allocations a ON resource GLOB 'alloc-*' AND a.id = substr(resource, 7)
                 LEFT JOIN places n
                   ON n.id = iif(resource GLOB 'net-*', substr(resource, 5), network_id)"""),
}
CURRENT = 'WHERE is_active AND until IS NULL'
INDEXES = (
    'networks (id)', 'networks (site)', 'networks USING gin (details gin_trgm_ops)',
    'allocations (lower(hostname), id) WHERE until IS NULL',
    'allocations (network_id, revision) WHERE is_active',
    f'allocations (network_id) {CURRENT}', f'allocations (vrf_id, ip) INCLUDE (mac) {CURRENT}',
    f"allocations USING gin ((hostname || ' ' || details) gin_trgm_ops) {CURRENT}",
    'observations (vrf_id, ip) INCLUDE (mac)',
    'audit (id)', 'audit (resource)', 'audit (action)', 'audit (actor)')


def load(postgres: Postgres, state_db: str) -> None:
    with contextlib.closing(sqlite3.connect(state_db)) as source:
        source.executescript("""
            CREATE TEMP TABLE places (id INTEGER PRIMARY KEY, vrf_id, cidr);
            INSERT OR IGNORE INTO places SELECT id, vrf_id, cidr FROM networks
              UNION ALL SELECT id, vrf_id, cidr FROM old_networks""")
        for name, (columns, query) in TABLES.items():
            with open(f'{postgres.folder}/rows', 'w', encoding='utf-8', newline='') as file:
                csv.writer(file).writerows(source.execute(query))
            postgres.rows(f'BEGIN; CREATE UNLOGGED TABLE {name} ({columns}); '
                          f"COPY {name} FROM '{file.name}' (FORMAT csv, FREEZE); COMMIT")
    postgres.rows("CREATE EXTENSION pg_trgm; SET maintenance_work_mem = '1GB'; "
                  "SET work_mem = '256MB'; SET random_page_cost = 1.1")
    for index in INDEXES:
        postgres.rows(f'CREATE INDEX ON {index}')
    postgres.rows('VACUUM ANALYZE')
