name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions:
  contents: read

defaults:
  run:
    shell: bash # Naming the shell turns on pipefail.

jobs:
  build:
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Read the version from the tag
        run: echo "VERSION=${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
      # The Dockerfile runs scripts/setup.sh and scripts/build.sh on Debian 12. All release files
      # contain that binary, because a binary built on the runner would need a newer glibc.
      - name: Build the binary and the image
        run: |
          docker build --build-arg IPAM_BUILD=optimized --target build --tag ipam-build .
          docker build --build-arg IPAM_BUILD=optimized --tag "ipam:$VERSION" .
      - name: Check that the binary has the version of the tag
        run: |
          built=$(docker run --rm --entrypoint ipam "ipam:$VERSION" --version)
          if [ "$built" != "ipam $VERSION" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but the binary is $built. Update meson.build."
            exit 1
          fi
      # The optimized binary is compiled differently from the one that CI has tested. The image
      # has only the inputs of the build, so this step and the next one unpack the other files.
      - name: Run the short end-to-end tests against the optimized binary
        run: |
          git archive HEAD | docker run --rm --interactive --privileged ipam-build sh -ec '
            tar -x
            scripts/setup.sh test
            tests/e2e/run.py --selection short --binary build/src/server/ipam'
      - name: Make the packages and the archives
        run: |
          mkdir packages
          git archive HEAD | docker run --rm --interactive --volume "$PWD/packages:/packages" \
            --env "SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)" ipam-build sh -ec '
              tar -x
              apt-get -qq update
              apt-get -qq install -y --no-install-recommends dpkg-dev
              scripts/package.sh --binary build/src/server/ipam /packages'
          docker run --rm ipam-build \
            tar -cz -C /src/build third-party-notices.txt ipam \
            >"packages/ipam_${VERSION}_linux_$ARCHITECTURE.tar.gz"
          docker save "ipam:$VERSION" | gzip >"packages/ipam_${VERSION}_image_$ARCHITECTURE.tar.gz"
      - name: Install the package on plain Debian and allocate an address
        run: |
          docker run --rm --network none --workdir /tmp \
            --volume "$PWD/packages/ipam_${VERSION}_$ARCHITECTURE.deb:/ipam.deb:ro" \
            debian:bookworm-slim sh -ec '
              dpkg -i /ipam.deb
              ipam network add 10.0.0.0/24
              ipam allocate --cidr 10.0.0.0/24'
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.architecture }}
          path: packages/
          if-no-files-found: error

  draft:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          path: packages
          merge-multiple: true
      - name: Create a draft release with checksums
        working-directory: packages
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum ipam* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes \
            --title "ipam ${GITHUB_REF_NAME#v}" ipam* SHA256SUMS
