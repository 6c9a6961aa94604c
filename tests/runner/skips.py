"""Lists the skips that --ci and --all accept, each with its reason. Any other skip fails."""

ALLOWED_SKIPS: dict[str, str] = {}
