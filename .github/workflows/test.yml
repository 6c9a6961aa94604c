# Runs scripts/test.sh for the other workflows.
name: Test

on:
  workflow_call:
    inputs:
      part:
        description: A part of scripts/test.sh --all. The part "ci" runs .ci/run.
        type: string
        required: true

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120 # The part "soak" takes 70 minutes after its build.
    # Debian has every server that the tests need. Their namespaces require the privileges.
    container:
      image: debian:12
      options: --privileged --init
    env:
      PART: ${{ inputs.part }}
    steps:
      - name: Install what the actions and Node.js need
        run: |
          apt-get -qq update
          apt-get -qq install -y --no-install-recommends ca-certificates git libatomic1 zstd
          git config --system --add safe.directory '*'
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The upgrade tests build the previous release.
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/ipam
            .cache/fuzz
          key: ${{ inputs.part }}-${{ github.run_id }}
          restore-keys: ${{ inputs.part }}-
      - name: Build and test
        run: if [ "$PART" = ci ]; then .ci/run; else scripts/test.sh --all "$PART"; fi
      - name: Keep the logs of a failed run
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: build-logs-${{ inputs.part }}
          path: build-logs/
