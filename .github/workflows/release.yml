name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    container: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libicu72
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: The tag names the version of the source
        run: |
          grep -qF "<Version>${GITHUB_REF_NAME#v}</Version>" src/Directory.Build.props || {
            echo "::error::src/Directory.Build.props does not have the version ${GITHUB_REF_NAME#v}: set it there, and tag that commit"
            exit 1
          }
      - uses: actions/setup-dotnet@v6
        with:
          # The SDK with which test.yml tests the release.
          dotnet-version: 11.0.101
      # In a container the checkout belongs to another user.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: src/release/build.sh
      - uses: actions/upload-artifact@v7
        with:
          name: release
          if-no-files-found: error
          path: |
            artifacts/release/*.tar.gz
            artifacts/release/*.deb
            artifacts/release/*.nupkg
            artifacts/release/SHA256SUMS

  # A job of its own, so that no compiler or package runs with the right to write.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - name: Publish the packages with their checksums
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum --check SHA256SUMS
          prerelease=false
          if [[ $GITHUB_REF_NAME == *-* ]]; then prerelease=true; fi
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes --prerelease="$prerelease" ./*
