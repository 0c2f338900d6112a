# Builds the bundles and Debian packages for a tag, attaches them to a GitHub release, and publishes the JBang catalog to the
# branch "catalog". See docs/releasing.md.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: release

jobs:
  bundles:
    strategy:
      matrix:
        # A bundle needs a C library at least as new as that of the machine that made it.
        include:
          - { architecture: amd64, runner: ubuntu-22.04 }
          - { architecture: arm64, runner: ubuntu-22.04-arm }
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - name: Check that the tag matches the version
        run: |
          version=$(sed -n 's:^ *<version>\(.*\)</version>:\1:p' pom.xml | head -n 1)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but pom.xml has the version $version."
            exit 1
          fi
      - name: Build the bundles and packages
        env:
          MAINTAINER: ${{ vars.PACKAGE_MAINTAINER }}
        run: |
          ./jbang install --bundle dist --deb ${MAINTAINER:+"--maintainer=$MAINTAINER"} \
            clustercron elb-presence etcd-aws-cluster etcd-presence lbmanager
      - uses: actions/upload-artifact@v4
        with:
          name: bundles-${{ matrix.architecture }}
          path: dist
          if-no-files-found: error

  publish:
    needs: bundles
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      # The libraries of earlier releases are built from the history.
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "17"
      - uses: actions/download-artifact@v4
        with:
          pattern: bundles-*
          merge-multiple: true
          path: dist
      - name: Publish the catalog
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh auth setup-git
          git config user.name "$GITHUB_ACTOR"
          git config user.email "$GITHUB_ACTOR_ID+$GITHUB_ACTOR@users.noreply.github.com"
          ./jbang publish --git origin
      - name: Attach the bundles to the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1 ||
            gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md for the changes."
          gh release upload "$GITHUB_REF_NAME" --clobber dist/*
