# Builds the bundles, Debian packages and images for a tag, attests them, creates a GitHub release, and publishes the JBang
# catalog to the branch "catalog". See docs/releasing.md.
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
        # The version of glibc that a bundle needs depends on the JDK, not on the runner. BundleLibcTest checks Temurin.
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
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

  # The Dockerfile runs programs of the bundle's architecture, so each architecture is built on its own runner.
  images:
    needs: bundles
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          name: bundles-${{ matrix.architecture }}
          path: dist
      - name: Build, start and push the images
        env:
          ARCHITECTURE: ${{ matrix.architecture }}
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          version=${GITHUB_REF_NAME#v}
          for tool in clustercron elb-presence etcd-aws-cluster etcd-presence lbmanager; do
            image=ghcr.io/${GITHUB_REPOSITORY,,}/$tool:$version-$ARCHITECTURE
            docker build --tag "$image" --build-arg "BUNDLE=$tool-$version-linux-$ARCHITECTURE" \
              --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
              --label "org.opencontainers.image.version=$version" --file examples/docker/Dockerfile dist
            docker run --rm --network none "$image" --version
            docker push "$image"
          done

  manifests:
    needs: images
    strategy:
      matrix:
        tool: [clustercron, elb-presence, etcd-aws-cluster, etcd-presence, lbmanager]
    runs-on: ubuntu-24.04
    permissions:
      attestations: write
      contents: read
      id-token: write
      packages: write
    steps:
      - name: Tag both architectures with the version
        id: manifest
        env:
          TOOL: ${{ matrix.tool }}
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          name=ghcr.io/${GITHUB_REPOSITORY,,}/$TOOL
          image=$name:${GITHUB_REF_NAME#v}
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          digest=$(docker buildx imagetools inspect "$image" --format '{{json .Manifest}}' | jq -er .digest)
          printf 'name=%s\ndigest=%s\n' "$name" "$digest" >>"$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@v3
        with:
          subject-name: ${{ steps.manifest.outputs.name }}
          subject-digest: ${{ steps.manifest.outputs.digest }}
          push-to-registry: true

  publish:
    needs: bundles
    runs-on: ubuntu-24.04
    permissions:
      attestations: write
      contents: write
      id-token: write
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
      - name: Attest the release files
        uses: actions/attest-build-provenance@v3
        with:
          subject-path: dist/*
      - name: Publish the catalog
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh auth setup-git
          git config user.name "$GITHUB_ACTOR"
          git config user.email "$GITHUB_ACTOR_ID+$GITHUB_ACTOR@users.noreply.github.com"
          ./jbang publish --git origin
      # An immutable release accepts no files after it is published, so it stays a draft until it has all of them.
      - name: Attach the bundles and publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          if ! draft=$(gh release view "$GITHUB_REF_NAME" --json isDraft --jq .isDraft); then
            gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md for the changes."
          elif [ "$draft" = false ]; then
            # A repeated run finds all files. Otherwise the upload fails if the release is immutable.
            attached=$(gh release view "$GITHUB_REF_NAME" --json assets --jq '.assets[].name')
            for file in dist/*; do
              grep -qxF "${file#dist/}" <<<"$attached" || gh release upload "$GITHUB_REF_NAME" "$file"
            done
            exit 0
          fi
          gh release upload "$GITHUB_REF_NAME" --clobber dist/*
          gh release edit "$GITHUB_REF_NAME" --draft=false
