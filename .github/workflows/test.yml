# Runs tests/run for every push, pull request and release, and tests/run --rest for the default branch.
# On demand, and when weekly.yml calls this workflow, the job "rest" runs tests/run --all instead. See CONTRIBUTING.md.
name: Test

on:
  push:
    # For a tag, the release workflow calls this workflow.
    branches: ["**"]
  pull_request:
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  core:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      # Two checks read the git history, and are skipped in a shallow clone.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - run: .github/install-maven
      # The tests start their own dockerd, which needs root. Git refuses a checkout of another user unless it is marked as safe.
      - name: Run the checks, the quick tests and the core tests
        run: |
          sudo apt-get update
          sudo git config --system --add safe.directory "$GITHUB_WORKSPACE"
          sudo --set-home env CI=true "JAVA_HOME=$JAVA_HOME" "PATH=$PATH" tests/run --lint-all
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-core
          path: tests/target/surefire-reports

  rest:
    name: ${{ matrix.tier }}
    if: github.ref == format('refs/heads/{0}', github.event.repository.default_branch) || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      matrix:
        tier:
          - ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'all' || 'rest' }}
    runs-on: ubuntu-24.04
    # GitHub ends a job after 360 minutes.
    timeout-minutes: ${{ matrix.tier == 'all' && 350 || 120 }}
    # tests/servers can fetch the guest image, the browser and the newer servers only on Debian.
    # The tests create namespaces and control groups, and they need an init process that reaps orphans.
    # A guest cannot store its files on the container's overlay, so it uses the cache in HOME, which GitHub mounts as a volume.
    container:
      image: debian:12
      options: --privileged --cgroupns=host --init
    steps:
      - name: Install the programs that the tests expect on a host
        run: |
          apt-get update
          # setup-java verifies the signature of the JDK with gpg.
          apt-get install --yes --no-install-recommends binutils ca-certificates curl git gpg gpg-agent iproute2 iptables jq \
            openssl procps python3-venv strace systemd unzip xz-utils zsh zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          # Debian's AWS CLI is too old for the test of the guide.
          python3 -m venv /opt/awscli
          /opt/awscli/bin/pip install awscli
          ln -s /opt/awscli/bin/aws /usr/local/bin/aws
      # The previous release is built from the git history.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - run: .github/install-maven
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Run the tests
        run: tests/run --${{ matrix.tier }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.tier }}
          path: tests/target/surefire-reports
