"""Lists the skips that --ci and --all accept, each with its reason. Any other skip fails."""

ALLOWED_SKIPS: dict[str, str] = {
    'container guide compose': 'scripts/setup.sh does not start a Docker daemon.',
    'container guide kubernetes': 'The test uses only a cluster that the caller names.',
}
