"""Lists the skips that --ci and --all accept, each with its reason. Any other skip fails."""

ALLOWED_SKIPS = {
    f'mutant {name}': 'No seed is known with which the simulation detects this bug.' for name in (
        'lost_vote_not_restored',
        'truncation_in_own_transaction',
        'gathered_not_truncated',
        'snapshot_meta_is_latest',
        'first_leader_believes_itself',
        'less_does_not_wait',
        'set_aside_founds',
        'removes_without_asking',
    )
}
