# Tests a tag, builds its bundles, Debian packages and images, attests them, and publishes a GitHub release and the JBang catalog.
# The steps are in .github/release, so that they can be tested without GitHub. See docs/releasing.md.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

# One release runs at a time, because each compares its version with the published versions.
concurrency: release

jobs:
  tests:
    uses: ./.github/workflows/test.yml

  bundles:
    strategy:
      matrix:
        # The version of glibc that a bundle needs depends on the JDK, not on the runner. BundleLibcTest checks Temurin.
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - run: .github/install-maven
      - name: Build the bundles and packages
        env:
          MAINTAINER: ${{ vars.PACKAGE_MAINTAINER }}
          # A bundle starts faster in the folder in which it was built, and install.sh unpacks it in /opt.
          ROLLCALL_BUNDLE_PARENT: /opt
        run: |
          sudo chown "$USER" /opt
          .github/release bundles
      - name: Run each tool's main job from its bundle
        # This step has not run on GitHub yet. Remove the next line once it has passed on both architectures.
        continue-on-error: true
        timeout-minutes: 20
        run: |
          sudo apt-get update
          .github/release jobs
      - uses: actions/upload-artifact@v7
        with:
          name: bundles-${{ matrix.architecture }}
          path: dist
          if-no-files-found: error

  # The Dockerfile runs programs of the bundle's architecture, so each architecture is built on its own runner.
  images:
    needs: [tests, bundles]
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
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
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

  # Each tag of an image names one version. No tag moves, so a release of a lower version downgrades no image.
  manifests:
    needs: [tests, images]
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
      - uses: actions/attest@v4
        with:
          subject-name: ${{ steps.manifest.outputs.name }}
          subject-digest: ${{ steps.manifest.outputs.digest }}
          push-to-registry: true
          # A storage record would need another permission, and a repository that belongs to an organization.
          create-storage-record: false

  publish:
    needs: [tests, bundles]
    runs-on: ubuntu-24.04
    permissions:
      attestations: write
      contents: write
      id-token: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - run: .github/install-maven
      - uses: actions/download-artifact@v8
        with:
          pattern: bundles-*
          merge-multiple: true
          path: dist
      - name: Add the installer, the user data and the policies
        run: .github/release files
      - name: Attest the release files
        uses: actions/attest@v4
        with:
          subject-path: dist/*
      - name: Publish the catalog and the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: .github/release publish
