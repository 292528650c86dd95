name: Publish

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  gate:
    uses: ./.github/workflows/gate.yaml

  publish:
    needs: gate
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
      packages: write
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.base_url }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: docker/setup-buildx-action@v4
      - run: echo "REPOSITORY=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"
      - run: npm ci
      - name: Install the version of Helm that the gate has tested
        run: |
          tools=$(scripts/kubernetes/kind.sh tools)
          eval "$tools"
          dirname "$(command -v helm)" >>"$GITHUB_PATH"
      - id: pages
        uses: actions/configure-pages@v6
      - run: .ci/package "$GITHUB_REF_NAME" "$REPOSITORY" "$RUNNER_TEMP/release" "$SITE_URL"
        env:
          SITE_URL: ${{ steps.pages.outputs.base_url }}
      - run: npm run site
        env:
          PAXOSKV_SITE_BASE: ${{ steps.pages.outputs.base_path }}
          PAXOSKV_SITE_SOURCE_URL: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.ref_name }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site/dist
      # The site comes first, so that no published alert links to a missing runbook.
      - uses: actions/deploy-pages@v5
      - name: Publish the images, the charts and the package
        env:
          GH_TOKEN: ${{ github.token }}
          REVISION: ${{ github.sha }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx bake release --push
          for chart in "$RUNNER_TEMP"/release/paxoskv-{operator,cluster}-*.tgz; do
            helm push "$chart" "oci://$REPOSITORY/charts"
          done
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes 'See CHANGELOG.md.' "$RUNNER_TEMP"/release/*
