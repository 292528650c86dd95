name: Prepare the runner
description: Prepares an Ubuntu runner, so that root can run .ci/run in the checkout.

runs:
  using: composite
  steps:
    - name: Find the release of Node.js that the images contain
      id: images
      shell: bash
      run: sed -nE 's/.*"node:([0-9.]+)-.*/node=\1/p' docker-bake.hcl >>"$GITHUB_OUTPUT"
    - uses: actions/setup-node@v7
      with:
        node-version: ${{ steps.images.outputs.node }}
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - name: Raise the inotify limits for the nodes of kind
      shell: bash
      run: sudo sysctl fs.inotify.max_user_instances=512 fs.inotify.max_user_watches=524288
    - name: Allow the user namespaces in which tests create networks
      shell: bash
      run: sudo sysctl --ignore kernel.apparmor_restrict_unprivileged_userns=0
    # In a user namespace, root has no privileges over the files of the runner's user.
    - name: Let other users read the checkout
      shell: bash
      run: |
        chmod o+rx "$HOME"
        sudo git config --system --add safe.directory '*'
