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
    strategy:
      fail-fast: false
      matrix:
        # GitHub ends a job after six hours, so the longest stages get their own jobs.
        stages:
          - demo
          - e2e
          - soak endurance
          - mutants new-seeds
          - spec spec-traces
          - >-
            --without demo --without e2e --without soak --without endurance --without mutants --without new-seeds
            --without spec --without spec-traces
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests run the sources of earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - uses: mamba-org/setup-micromamba@v2
      - name: Raise the inotify limits for the nodes of kind
        run: sudo sysctl fs.inotify.max_user_instances=512 fs.inotify.max_user_watches=524288
      # Some tests mount file systems and create cgroups, which requires root.
      - run: sudo env "PATH=$PATH" .ci/run check ${{ matrix.stages }}
      - name: Keep the pictures of the dashboards
        if: ${{ !cancelled() && matrix.stages == 'demo' }}
        uses: actions/upload-artifact@v4
        with:
          name: dashboards
          path: .check/dashboards
          include-hidden-files: true
