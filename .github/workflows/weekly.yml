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
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        name: List the parts of scripts/test.sh --all
        shell: bash
        run: |
          parts=$(scripts/test.sh --all --list | cut -d: -f1 | uniq | grep -vx containers |
            jq -Rnc '[inputs]')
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

  # This part needs the runner's Docker and kind, so it cannot run in a container like the others.
  containers:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      IPAM_TEST_IMAGE: ipam:weekly
      IPAM_TEST_KUBE_CONTEXT: kind-ipam
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Build the image and load it into a new Kubernetes cluster
        run: |
          docker build --tag "$IPAM_TEST_IMAGE" .
          kind create cluster --name ipam --wait 5m
          kind load docker-image --name ipam "$IPAM_TEST_IMAGE"
      - name: Follow the guide to containers
        run: tests/containers/rehearse.py compose kubernetes
