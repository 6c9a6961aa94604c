// The limits on what a client may send. Each one bounds memory and the size of a log entry.
// src/limits.md lists them, and rules/limits.cpp enforces them.
#pragma once

#include "ipam/model/timestamp.hpp"

namespace ipam {

inline constexpr std::size_t description_bytes_max = 1024;
// The limit of RFC 1035 §2.3.4, in text form.
inline constexpr std::size_t hostname_bytes_max = 253;
inline constexpr std::size_t tags_max = 64;
inline constexpr std::size_t tag_bytes_max = 128;
// The maximum number of networks that one command creates or merges.
inline constexpr std::uint64_t subnets_max = 1000;
// The maximum number of records that one command moves or ends, such as allocations, reservations
// and quarantines. The networks that the command creates for them count too. The value equals
// transaction_records_max.
inline constexpr std::size_t moves_max = 20'000;
// The maximum number of allocations that one command releases. The limit exists because each
// release writes an audit entry.
inline constexpr std::size_t releases_max = 10'000;
// The maximum number of bytes that one transaction or import may write, and the maximum number of
// objects that it may visit. Both limits are checked between operations. Each corresponds to about
// 0.2 seconds on the io thread.
inline constexpr std::size_t change_bytes_max = 32u << 20;
inline constexpr std::uint64_t change_steps_max = 1'000'000;
inline constexpr std::size_t vrf_name_bytes_max = 128;
inline constexpr std::size_t token_name_bytes_max = 128;
inline constexpr std::size_t token_vrfs_max = 64;
inline constexpr std::size_t token_groups_max = 64;
inline constexpr std::size_t group_name_bytes_max = 256;
// The number of grants is limited because a single response lists all of them.
inline constexpr std::size_t grants_max = 10'000;
// The number of VRFs is limited because an address lookup and a list of all networks visit every
// VRF.
inline constexpr std::size_t vrfs_max = 10'000;
// The number of tokens is limited because a single response lists all of them, and a single command
// records when they were last used.
inline constexpr std::size_t tokens_max = 1000;
// Sessions and personal tokens count against the following limits instead of tokens_max.
inline constexpr std::size_t people_tokens_max = 100'000;
inline constexpr std::size_t sessions_per_person_max = 20;
inline constexpr std::size_t personal_tokens_per_person_max = 20;
inline constexpr std::size_t expired_per_sign_in_max = 100;
// The maximum number of groups of one person. Only groups that have a grant are counted.
inline constexpr std::size_t person_groups_max = 1000;
inline constexpr std::size_t subject_bytes_max = 255;  // OpenID Connect Core §2
inline constexpr std::size_t issuer_bytes_max = 1024;
// The changes from the directory are written in small commands, so that no other write waits long.
inline constexpr std::size_t directory_updates_max = 100;
// The interval at which a single write records when each token was last used.
inline constexpr TimeMs token_use_interval_ms = 60'000;
inline constexpr std::size_t metadata_entries_max = 32;
inline constexpr std::size_t metadata_key_bytes_max = 64;
inline constexpr std::size_t metadata_value_bytes_max = 256;
// These names have the same limit as metadata values, because networks store them in their
// metadata.
inline constexpr std::size_t label_name_bytes_max = metadata_value_bytes_max;
inline constexpr std::size_t vlan_name_bytes_max = metadata_value_bytes_max;
inline constexpr std::size_t slug_bytes_max = 100;  // as in NetBox
// An object with a value for every custom field still has room for the keys that ipam maintains.
inline constexpr std::size_t custom_fields_per_kind_max = 24;
inline constexpr std::size_t field_choices_max = 256;
inline constexpr std::size_t field_label_bytes_max = 128;
// The maximum number of VID ranges in one request for the next free VID.
inline constexpr std::size_t vid_ranges_max = 64;
// The maximum number of addresses or ranges that one request may exclude.
inline constexpr std::size_t exclude_max = 256;
// The maximum number of records that one scattered (non-contiguous) allocation creates.
inline constexpr std::uint64_t scattered_max = 1000;
inline constexpr std::size_t operations_max = 10'000;  // per transaction
// The maximum number of references in one operation of a transaction.
inline constexpr std::size_t references_max = 8;
// The maximum number of fields that one imported row may reset.
inline constexpr std::size_t resets_max = 1000;
// The maximum number of records that one transaction creates. A single scattered allocation can
// create many records.
inline constexpr std::uint64_t transaction_records_max = 20'000;
inline constexpr std::size_t actor_bytes_max = 253;
inline constexpr std::size_t write_message_bytes_max = 500;
inline constexpr std::size_t idempotency_key_bytes_max = 255;
inline constexpr std::size_t precondition_revisions_max = 64;
inline constexpr std::uint32_t idempotency_seconds_max = 30 * 86400;
inline constexpr std::uint32_t idempotency_seconds_default = 86400;
// Limits on the number and the total size of stored idempotency keys. If either limit is exceeded,
// the keys that expire next are removed early. The size limit is the configured number of keys
// times idempotency_bytes_per_key_max, but at least 64 MiB.
inline constexpr std::uint32_t idempotency_keys_default = 5'000'000;
inline constexpr std::uint32_t idempotency_keys_max = 50'000'000;
inline constexpr std::size_t idempotency_bytes_per_key_max = 512;
// These two limits apply to idempotency keys that were stored by commands in the old formats
// (CommandVersion 1 and 2).
inline constexpr std::size_t legacy_keys_max = 100'000;
inline constexpr std::size_t legacy_key_bytes_max = 64 << 20;
// The maximum number of released addresses whose last holder is remembered (about 200 MB). Beyond
// it, the addresses that were released longest ago are forgotten.
inline constexpr std::size_t last_held_max = 1'000'000;
// The maximum number of reservations per network. It exists because deleting a network deletes all
// of its reservations in one log entry.
inline constexpr std::size_t reservations_max = 10'000;
inline constexpr std::uint32_t quarantine_seconds_max = 365 * 86400;
inline constexpr std::uint64_t ttl_seconds_max = 10ull * 365 * 86400;  // ten years

}  // namespace ipam
