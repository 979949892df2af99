# Fuzzes a pull request of Valkey or Redis, and fails only on what its base does not do.
# Copy this file to .github/workflows, and fill in the first two values under `env`. They are not
# variables of the repository, because a pull request from a fork does not get those.
name: Cluster fuzzing

# Run it once by hand on the default branch, so that all pull requests share the cached simulator.
on: [pull_request, workflow_dispatch]

permissions:
  contents: read

concurrency:
  group: fuzz-${{ github.ref }}
  cancel-in-progress: true

env:
  GOSSAMER_REPOSITORY: OWNER/NAME
  GOSSAMER_COMMIT: COMMIT
  SERVER: src/valkey-server
  # Add SANITIZER=address to find memory errors, at the price of fewer runs.
  MAKE_OPTIONS: MALLOC=libc CFLAGS=-g
  FUZZ_OPTIONS: --budget 10m

jobs:
  fuzz:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: debian:13
      # The default profile forbids turning off address randomization.
      options: --security-opt seccomp=unconfined
    defaults:
      run:
        shell: bash
    steps:
      - name: Check the settings
        if: env.GOSSAMER_REPOSITORY == 'OWNER/NAME' || env.GOSSAMER_COMMIT == 'COMMIT'
        run: |
          echo "::error::Set GOSSAMER_REPOSITORY and GOSSAMER_COMMIT in this workflow's file."
          exit 1

      - name: Install the compiler
        id: packages
        run: |
          apt-get update
          apt-get install -y --no-install-recommends build-essential ca-certificates git pkgconf python3

      - uses: actions/checkout@v4
        with:
          path: branch
          persist-credentials: false
      - uses: actions/checkout@v4
        with:
          path: base
          ref: ${{ github.event.pull_request.base.sha }}
          persist-credentials: false

      - uses: actions/cache/restore@v4
        id: cache
        with:
          path: bin
          key: gossamer-sim-${{ env.GOSSAMER_COMMIT }}
      - uses: actions/checkout@v4
        if: steps.cache.outputs.cache-hit != 'true'
        with:
          path: gossamer
          repository: ${{ env.GOSSAMER_REPOSITORY }}
          ref: ${{ env.GOSSAMER_COMMIT }}
          persist-credentials: false
      # With micromamba, tools/dev fetches the compiler that the simulator needs.
      - uses: mamba-org/setup-micromamba@v3
        if: steps.cache.outputs.cache-hit != 'true'
        with:
          init-shell: none
      - name: Build the simulator
        if: steps.cache.outputs.cache-hit != 'true'
        run: |
          gossamer/tools/dev package
          tar xf gossamer/build/release/gossamer-*-linux-x86_64.tar.gz --strip-components 1 --wildcards '*/bin/gossamer-sim'
      - uses: actions/cache/save@v4
        if: steps.cache.outputs.cache-hit != 'true'
        with:
          path: bin
          key: ${{ steps.cache.outputs.cache-primary-key }}

      - name: Build both servers
        run: |
          read -ra options <<<"$MAKE_OPTIONS"
          diff -ruN --exclude=.git base branch >change.diff || test $? = 1
          make -C branch -j"$(nproc)" "${options[@]}"
          make -C base -j"$(nproc)" "${options[@]}"

      - name: Fuzz
        id: fuzz
        run: |
          read -ra options <<<"$FUZZ_OPTIONS"
          # Each run and each retry has other seeds.
          first=$(((GITHUB_RUN_NUMBER * 100 + GITHUB_RUN_ATTEMPT) * 100000))
          [[ $FUZZ_OPTIONS == *--seeds* ]] || options+=(--seeds "$first..$((first + 99999))")
          echo "Options: ${options[*]}" | tee fuzz.txt
          bin/gossamer-sim fuzz --binary "branch/$SERVER" --against "base/$SERVER" --diff change.diff "${options[@]}" | tee -a fuzz.txt

      - name: Report the findings
        if: always() && steps.fuzz.outcome != 'skipped'
        run: |
          mkdir -p findings
          find findings -maxdepth 2 -name README.md -exec cat {} + >>"$GITHUB_STEP_SUMMARY"
          sed 's/^/    /' fuzz.txt >>"$GITHUB_STEP_SUMMARY"
          rmdir findings 2>/dev/null && exit
          # A replay needs the same programs. An artifact would not keep them executable.
          find branch base -name '*.so' | tar czf findings.tar.gz -T - findings fuzz.txt bin "branch/$SERVER" "base/$SERVER"
      - uses: actions/upload-artifact@v4
        if: always() && steps.fuzz.outcome != 'skipped'
        with:
          name: findings
          if-no-files-found: ignore
          path: findings.tar.gz
