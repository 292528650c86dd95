name: Release check

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        kubernetes: [usual]
        # GitHub ends a job after six hours. Each of these takes about four hours at most on two cores.
        arguments:
          - check
          - explore --minutes 240
          - check local http security gateway redis durability
          - check paxosctl standby sharding monitoring load random-input newer-imports lua ecosystem
          - check redis-suite client-suites gateway-redis-suite gateway-client-suites
          - check unfinished-upgrade
          - check programs sharded-programs search-programs restarts exactly-once sentinel scale superset
          - check alerts memory containers kubernetes
          - check backlog
          - check demo
          - check e2e
          - check soak endurance
          - check simulation standby-seeds shard-seeds link-seeds
          - check new-seeds
          - check spec spec-traces
        include:
          - { kubernetes: newest, arguments: check kubernetes }
          - { kubernetes: newest, arguments: check e2e }
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests run the sources of earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      # The toolchains of the programs that the tests run. The last release of Python becomes `python3`.
      - uses: actions/setup-python@v7
        with:
          python-version: |
            3.12
            3.14
            3.15
      - uses: actions/setup-go@v7
        with:
          go-version-file: test/programs/go/go.mod
          cache: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - name: Install Maven
        run: |
          mvn --batch-mode dependency:copy -DoutputDirectory="$RUNNER_TEMP" \
            -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin
          tar -xzf "$RUNNER_TEMP/apache-maven-3.10.3-bin.tar.gz" -C "$RUNNER_TEMP"
          echo "$RUNNER_TEMP/apache-maven-3.10.3/bin" >> "$GITHUB_PATH"
      - name: Make room for the nodes of kind and the API servers
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      # Some tests mount file systems and create cgroups, which requires root.
      - run: >-
          sudo env "PATH=$PATH" PAXOSKV_KIND_RELEASE=${{ matrix.kubernetes }}
          .ci/run ${{ matrix.arguments }} ${SEED:+--seed "$((SEED % 10000 * 100000))"}
        env:
          # The long stages get new random input every night. The release check keeps its fixed seeds.
          SEED: ${{ startsWith(matrix.arguments, 'check ') && github.run_number || '' }}
      - name: Keep the pictures of the dashboards
        if: ${{ !cancelled() && matrix.arguments == 'check demo' }}
        uses: actions/upload-artifact@v7
        with:
          name: dashboards
          path: .check/dashboards
          include-hidden-files: true
