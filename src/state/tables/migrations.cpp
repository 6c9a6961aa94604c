#include "state/tables/migrations.hpp"

#include <algorithm>
#include <array>

namespace state {
namespace {

// The list of migrations. Add a new migration at the end, and increase the array size. Never change
// the SQL of a released migration, not even its white space, because verification compares a file's
// schema with this text.
constexpr std::array<Migration, 15> migration_table = {{
    // Format 9 adds the tables of catalog_tables.hpp.
    {3, R"(
  CREATE TABLE vlans(id INTEGER PRIMARY KEY, vlan_group TEXT NOT NULL, vid INTEGER NOT NULL,
                     name TEXT NOT NULL, status INTEGER NOT NULL, description TEXT NOT NULL,
                     tags TEXT NOT NULL, metadata TEXT NOT NULL, revision INTEGER NOT NULL,
                     implicit INTEGER NOT NULL, crc INTEGER NOT NULL);
  CREATE TABLE old_vlans(id INTEGER NOT NULL, vlan_group TEXT NOT NULL, vid INTEGER NOT NULL,
                         name TEXT NOT NULL, status INTEGER NOT NULL, description TEXT NOT NULL,
                         tags TEXT NOT NULL, metadata TEXT NOT NULL, revision INTEGER NOT NULL,
                         implicit INTEGER NOT NULL, crc INTEGER NOT NULL, until INTEGER NOT NULL,
                         version_crc INTEGER NOT NULL, PRIMARY KEY(id, until)) WITHOUT ROWID;
  CREATE INDEX old_vlans_by_until ON old_vlans(until);
  CREATE TABLE labels(id INTEGER PRIMARY KEY, kind INTEGER NOT NULL, name TEXT NOT NULL,
                      slug TEXT NOT NULL, description TEXT NOT NULL, metadata TEXT NOT NULL,
                      revision INTEGER NOT NULL, implicit INTEGER NOT NULL, crc INTEGER NOT NULL);
  CREATE TABLE old_labels(id INTEGER NOT NULL, kind INTEGER NOT NULL, name TEXT NOT NULL,
                          slug TEXT NOT NULL, description TEXT NOT NULL, metadata TEXT NOT NULL,
                          revision INTEGER NOT NULL, implicit INTEGER NOT NULL,
                          crc INTEGER NOT NULL, until INTEGER NOT NULL,
                          version_crc INTEGER NOT NULL, PRIMARY KEY(id, until)) WITHOUT ROWID;
  CREATE INDEX old_labels_by_until ON old_labels(until);
  CREATE TABLE old_reservations(id INTEGER NOT NULL, network_id INTEGER NOT NULL, ip TEXT NOT NULL,
                                end_ip TEXT, reason TEXT NOT NULL, tags TEXT NOT NULL,
                                metadata TEXT, created_at INTEGER NOT NULL,
                                revision INTEGER NOT NULL, crc INTEGER NOT NULL,
                                until INTEGER NOT NULL, version_crc INTEGER NOT NULL,
                                PRIMARY KEY(id, until)) WITHOUT ROWID;
  CREATE INDEX old_reservations_by_until ON old_reservations(until);
  CREATE TABLE catalog_meta(id INTEGER PRIMARY KEY CHECK(id = 1), next_vlan INTEGER NOT NULL,
                            next_label INTEGER NOT NULL, history_begins INTEGER NOT NULL,
                            crc INTEGER NOT NULL);)"},
    // Format 10 adds the table of observation_rows.hpp.
    {3, R"(
  CREATE TABLE observations(vrf_id INTEGER NOT NULL, sort_key BLOB NOT NULL, ip TEXT NOT NULL,
                            first_seen INTEGER NOT NULL, last_seen INTEGER NOT NULL,
                            hostname TEXT NOT NULL, mac TEXT, mac_seen INTEGER NOT NULL,
                            other_mac TEXT, other_mac_seen INTEGER NOT NULL, crc INTEGER NOT NULL,
                            PRIMARY KEY(vrf_id, sort_key)) WITHOUT ROWID;)"},
    // Format 11 adds the tables of key_rows.hpp. The rows of `idempotency` stay until they expire.
    {3, R"(
  CREATE TABLE outcomes(last_revision INTEGER PRIMARY KEY, records BLOB NOT NULL,
                        crc INTEGER NOT NULL);
  CREATE TABLE clock_offsets(after_revision INTEGER PRIMARY KEY, offset_ms INTEGER NOT NULL,
                             crc INTEGER NOT NULL);)"},
    // Format 12 adds the tables of audit_tables.hpp.
    {4, R"(
  CREATE TABLE audit_meta(id INTEGER PRIMARY KEY CHECK(id = 1), cut_id INTEGER NOT NULL,
                          cut_revision INTEGER NOT NULL, cut_time INTEGER NOT NULL,
                          cut_hash BLOB NOT NULL, first_hash BLOB NOT NULL,
                          first_time INTEGER NOT NULL, indexed_from INTEGER NOT NULL,
                          crc INTEGER NOT NULL);
  CREATE TABLE audit_places(kind INTEGER NOT NULL, value INTEGER NOT NULL,
                            network_id INTEGER NOT NULL, block INTEGER NOT NULL,
                            entries INTEGER NOT NULL, crc INTEGER NOT NULL,
                            PRIMARY KEY(kind, value, network_id, block)) WITHOUT ROWID;
  CREATE INDEX audit_places_by_block ON audit_places(block);)"},
    // Format 13 adds the tables of grant_rows.hpp.
    {4, R"(
  CREATE TABLE grants(id INTEGER PRIMARY KEY, group_name TEXT NOT NULL, role INTEGER NOT NULL,
                      vrfs TEXT NOT NULL, cidr TEXT, site_id INTEGER NOT NULL,
                      tenant_id INTEGER NOT NULL, created_at INTEGER NOT NULL,
                      revision INTEGER NOT NULL, crc INTEGER NOT NULL);
  CREATE TABLE token_groups(token_id INTEGER PRIMARY KEY, names TEXT NOT NULL,
                            crc INTEGER NOT NULL);
  CREATE TABLE token_owners(token_id INTEGER PRIMARY KEY, identity TEXT NOT NULL,
                            subject TEXT NOT NULL, name TEXT NOT NULL, is_session INTEGER NOT NULL,
                            is_read_only INTEGER NOT NULL, crc INTEGER NOT NULL);
  CREATE TABLE grant_meta(id INTEGER PRIMARY KEY CHECK(id = 1), next_grant INTEGER NOT NULL,
                          crc INTEGER NOT NULL);)"},
    // Format 14 adds the table of audit_messages.hpp.
    {4, R"(
  CREATE TABLE audit_messages(last_entry INTEGER PRIMARY KEY, first_entry INTEGER NOT NULL,
                              message TEXT NOT NULL, vrfs TEXT NOT NULL, crc INTEGER NOT NULL);)"},
    // Format 15 adds a table for Counters::set_back. It is empty while that is 0.
    {5, R"(
  CREATE TABLE clock_meta(id INTEGER PRIMARY KEY CHECK(id = 1), set_back INTEGER NOT NULL,
                          crc INTEGER NOT NULL);)"},
    // Format 16 adds `auth_meta`, which has a row if Counters::requires_authentication is set.
    // It also adds `token_creators` (grant_rows.hpp).
    {5, R"(
  CREATE TABLE auth_meta(id INTEGER PRIMARY KEY CHECK(id = 1), crc INTEGER NOT NULL);
  CREATE TABLE token_creators(token_id INTEGER PRIMARY KEY, name TEXT NOT NULL,
                              crc INTEGER NOT NULL);)"},
    // Format 17 adds the table of row_counts.hpp, and custom fields (catalog_tables.hpp).
    {6, R"(
  CREATE TABLE custom_fields(id INTEGER PRIMARY KEY, field_key TEXT NOT NULL,
                             kinds TEXT NOT NULL, type INTEGER NOT NULL,
                             choices TEXT NOT NULL, required INTEGER NOT NULL,
                             default_value TEXT NOT NULL, label TEXT NOT NULL,
                             description TEXT NOT NULL, has_column INTEGER NOT NULL,
                             revision INTEGER NOT NULL, created_at INTEGER NOT NULL,
                             updated_at INTEGER NOT NULL, crc INTEGER NOT NULL);
  CREATE TABLE old_custom_fields(id INTEGER NOT NULL, field_key TEXT NOT NULL,
                                 kinds TEXT NOT NULL, type INTEGER NOT NULL,
                                 choices TEXT NOT NULL, required INTEGER NOT NULL,
                                 default_value TEXT NOT NULL, label TEXT NOT NULL,
                                 description TEXT NOT NULL, has_column INTEGER NOT NULL,
                                 revision INTEGER NOT NULL, created_at INTEGER NOT NULL,
                                 updated_at INTEGER NOT NULL, crc INTEGER NOT NULL,
                                 until INTEGER NOT NULL, version_crc INTEGER NOT NULL,
                                 PRIMARY KEY(id, until)) WITHOUT ROWID;
  CREATE INDEX old_custom_fields_by_until ON old_custom_fields(until);
  CREATE TABLE field_meta(id INTEGER PRIMARY KEY CHECK(id = 1), next_field INTEGER NOT NULL,
                          crc INTEGER NOT NULL);
  CREATE TABLE row_counts(name TEXT PRIMARY KEY, count INTEGER NOT NULL,
                          crc INTEGER NOT NULL) WITHOUT ROWID;
  CREATE TABLE partial_observations(vrf_id INTEGER NOT NULL, sort_key BLOB NOT NULL,
                                    partial_days INTEGER NOT NULL, crc INTEGER NOT NULL,
                                    PRIMARY KEY(vrf_id, sort_key)) WITHOUT ROWID;)"},
    {7, R"(
  CREATE TABLE observation_evidence(vrf_id INTEGER NOT NULL, sort_key BLOB NOT NULL,
                                    evidence INTEGER NOT NULL, released_on INTEGER NOT NULL,
                                    crc INTEGER NOT NULL,
                                    PRIMARY KEY(vrf_id, sort_key)) WITHOUT ROWID;
  CREATE TABLE departures(vrf_id INTEGER NOT NULL, ip TEXT NOT NULL, mac TEXT NOT NULL,
                          day INTEGER NOT NULL, revision INTEGER NOT NULL, crc INTEGER NOT NULL,
                          PRIMARY KEY(vrf_id, ip, mac)) WITHOUT ROWID;
  CREATE TABLE pool_uses(network_id INTEGER PRIMARY KEY, day INTEGER NOT NULL,
                         from_leases INTEGER NOT NULL, peak INTEGER NOT NULL,
                         earlier_day INTEGER NOT NULL, earlier_from_leases INTEGER NOT NULL,
                         earlier_peak INTEGER NOT NULL, crc INTEGER NOT NULL);
  INSERT INTO row_counts SELECT column1, 0, row_checksum('row_counts', column1, 0)
    FROM (VALUES ('observation_evidence'), ('departures'), ('pool_uses'));)"},
    // Format 19 adds the indexes of the history. PastHosts fills its three tables.
    {7, R"(
  CREATE TABLE former_terms(term INTEGER NOT NULL, id INTEGER NOT NULL, until INTEGER NOT NULL,
                            crc INTEGER NOT NULL, PRIMARY KEY(term, id)) WITHOUT ROWID;
  CREATE INDEX ended_allocations_by_network ON allocations(network_id, id, revision)
    WHERE status <> 1;
  CREATE TABLE ended_ranges(network_id INTEGER PRIMARY KEY, lowest BLOB NOT NULL,
                            highest BLOB NOT NULL, crc INTEGER NOT NULL);
  CREATE TABLE host_counts(revision INTEGER PRIMARY KEY, counts BLOB NOT NULL,
                           crc INTEGER NOT NULL);)"},
    // Format 20 adds the tables of directory_rows.hpp.
    {7, R"(
  CREATE TABLE token_accounts(token_id INTEGER PRIMARY KEY, state INTEGER NOT NULL,
                              checked_at INTEGER NOT NULL, creator_subject TEXT NOT NULL,
                              crc INTEGER NOT NULL);
  CREATE TABLE unknown_groups(grant_id INTEGER PRIMARY KEY, spelling TEXT NOT NULL,
                              crc INTEGER NOT NULL);
  CREATE TABLE directory_meta(id INTEGER PRIMARY KEY CHECK(id = 1), issuer TEXT NOT NULL,
                              crc INTEGER NOT NULL);
  INSERT INTO row_counts SELECT column1, 0, row_checksum('row_counts', column1, 0)
    FROM (VALUES ('token_accounts'), ('unknown_groups'), ('directory_meta'));)"},
    // Format 21 adds the tables of end_rows.hpp and partitions.hpp. It orders `departures` by
    // revision, so that a release appends its row. SQLite checks the free pages only if no view
    // comes first in its hash table of names, so a test checks where the view's name falls.
    {12, R"(
  CREATE TABLE allocation_ends(id INTEGER PRIMARY KEY, end_status INTEGER NOT NULL,
                               ended_at INTEGER NOT NULL, end_revision INTEGER NOT NULL,
                               days INTEGER NOT NULL, crc INTEGER NOT NULL);
  CREATE INDEX allocation_ends_by_revision ON allocation_ends(end_revision);
  CREATE VIEW allocations_with_status AS
    SELECT id, network_id, ip, end_ip, hostname, description, tags,
           coalesce(end_status, status) AS status, allocated_at, expires_at,
           coalesce(ended_at, released_at) AS released_at,
           coalesce(end_revision, revision) AS revision, owner, metadata
    FROM allocations LEFT JOIN allocation_ends USING(id);
  CREATE TABLE history_partitions(id INTEGER PRIMARY KEY CHECK(id = 1), size INTEGER NOT NULL,
                                  first_entry INTEGER NOT NULL, crc INTEGER NOT NULL);
  INSERT INTO history_partitions SELECT *, row_checksum('history_partitions', id, size, first)
    FROM (SELECT 1 AS id, 65536 AS size, (coalesce(max(id), 0) / 64 + 1) * 64 AS first FROM audit);
  CREATE TEMP TABLE copied_departures AS SELECT * FROM departures;
  DROP TABLE departures;
  CREATE TABLE departures(vrf_id INTEGER NOT NULL, ip TEXT NOT NULL, mac TEXT NOT NULL,
                          day INTEGER NOT NULL, revision INTEGER NOT NULL, crc INTEGER NOT NULL,
                          PRIMARY KEY(revision, vrf_id, ip, mac)) WITHOUT ROWID;
  INSERT OR IGNORE INTO departures SELECT * FROM copied_departures ORDER BY revision;
  DROP TABLE copied_departures;)",
     true},
    // Format 22 adds the table of vacated_rows.hpp.
    {13, R"(
  CREATE TABLE vacated_ranges(vrf_id INTEGER NOT NULL, ip TEXT NOT NULL, end_ip TEXT NOT NULL,
                              cause INTEGER NOT NULL, last_day INTEGER NOT NULL,
                              crc INTEGER NOT NULL, PRIMARY KEY(vrf_id, ip)) WITHOUT ROWID;
  INSERT INTO row_counts
    VALUES('vacated_ranges', 0, row_checksum('row_counts', 'vacated_ranges', 0));)"},
    // Format 23 adds the counts that the peaks in `pool_uses` had before their pools shrank, and
    // the latest and former DHCP clients (observation_rows.hpp, client_rows.hpp).
    {14, R"(
  CREATE TABLE whole_peaks(network_id INTEGER PRIMARY KEY, peak INTEGER NOT NULL,
                           earlier_peak INTEGER NOT NULL, crc INTEGER NOT NULL);
  CREATE TABLE observation_clients(vrf_id INTEGER NOT NULL, sort_key BLOB NOT NULL,
                                   hostname TEXT NOT NULL, mac TEXT, duid TEXT NOT NULL,
                                   since INTEGER NOT NULL, last_day INTEGER NOT NULL,
                                   crc INTEGER NOT NULL,
                                   PRIMARY KEY(vrf_id, sort_key)) WITHOUT ROWID;
  CREATE TABLE former_clients(id INTEGER PRIMARY KEY, vrf_id INTEGER NOT NULL,
                              sort_key BLOB NOT NULL, hostname TEXT NOT NULL, mac TEXT,
                              duid TEXT NOT NULL, since INTEGER NOT NULL, until INTEGER NOT NULL,
                              crc INTEGER NOT NULL);
  CREATE INDEX former_clients_by_address ON former_clients(vrf_id, sort_key);
  CREATE TABLE client_meta(id INTEGER PRIMARY KEY CHECK(id = 1), complete_from INTEGER NOT NULL,
                           crc INTEGER NOT NULL);
  INSERT INTO row_counts SELECT column1, 0, row_checksum('row_counts', column1, 0)
    FROM (VALUES ('whole_peaks'), ('observation_clients'));)"},
}};

// The highest command version whose released binaries can open only format_first.
constexpr ipam::CommandVersion last_version_of_first_format = 2;

static_assert(std::ranges::is_sorted(migration_table, {}, &Migration::command_version));
static_assert(std::ranges::all_of(migration_table, [](const Migration& migration) {
  return migration.command_version > last_version_of_first_format &&
         migration.command_version <= ipam::command_version_latest;
}));

}  // namespace

Migrations known_migrations() { return migration_table; }

bool has_migration_between(ipam::CommandVersion before, ipam::CommandVersion after) {
  return std::ranges::any_of(migration_table, [&](const Migration& migration) {
    return before < migration.command_version && migration.command_version <= after;
  });
}

}  // namespace state
