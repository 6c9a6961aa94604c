#include <doctest/doctest.h>

#include <string>

#include "cli/client/advice.hpp"

TEST_CASE("the CLI advises options instead of JSON fields") {
  CHECK(cli::in_cli_terms("ADDRESS_RESERVED", "it is reserved; set force: true to allocate it") ==
        "it is reserved; use --force to allocate it");
  CHECK(cli::in_cli_terms("ADDRESS_RESERVED", "with force: true it is allocated") ==
        "with --force it is allocated");
  CHECK(cli::in_cli_terms("INVALID_ARGUMENT", "range_end is before range_start") ==
        "--range-end is before --range-start");
  CHECK(cli::in_cli_terms("UNAUTHENTICATED", "no token: send it as Authorization: Bearer TOKEN") ==
        "no token: use --token or set IPAM_TOKEN");
  CHECK(cli::in_cli_terms("VRF_NOT_FOUND", "VRF not found: range_end") ==
        "VRF not found: range_end");
}

TEST_CASE("the CLI advises commands instead of routes") {
  CHECK(cli::in_cli_terms("STALE_FENCE", "the fence is 3, not 2; look with GET") ==
        "the fence is 3, not 2; check the allocation with `ipam allocation show` first");
  CHECK(cli::in_cli_terms("OUTCOME_UNKNOWN", "unknown; check GET /api/v1/cluster/status") ==
        "unknown; check `ipam cluster status`");
  CHECK(cli::in_cli_terms("OUTCOME_UNKNOWN", "unknown. Send the same Idempotency-Key")
            .starts_with("unknown; check `ipam audit`"));
  CHECK(cli::in_cli_terms("READ_TIMEOUT", "no leader; read with ?consistency=stale") ==
        "no leader; try again, or check `ipam cluster status`");
}

TEST_CASE("the CLI names a network by its CIDR") {
  CHECK(cli::with_cidr("net-1 overlaps net-12 and subnet-1", "net-1", "10.0.0.0/24") ==
        "10.0.0.0/24 overlaps net-12 and subnet-1");
  CHECK(cli::with_cidr("net-1 (10.0.0.0/24) is full", "net-1", "10.0.0.0/24") ==
        "net-1 (10.0.0.0/24) is full");
}
