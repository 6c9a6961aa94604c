name: Weekly

on:
  schedule:
    - cron: '17 3 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        name: List the parts of scripts/test.sh --all
        shell: bash
        run: |
          parts=$(scripts/test.sh --all --list | cut -d: -f1 | uniq | jq -Rnc '[inputs]')
          echo "parts=$parts" >>"$GITHUB_OUTPUT"

  test:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    uses: ./.github/workflows/test.yml
    with:
      part: ${{ matrix.part }}
