# Every night: four machines share a campaign, and a fifth merges their results.
# Copy it to .github/workflows/.
name: nightly campaign
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  part:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Run a part of the campaign
        env:
          PART: ${{ matrix.part }}
        run: >-
          ./dev fast campaign --budget 4h --all-canaries --seed "$GITHUB_RUN_ID"
          --shard "$PART/4" --out "runs/part-$PART"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: part-${{ matrix.part }}
          path: runs/part-${{ matrix.part }}

  merge:
    needs: part
    if: always()
    runs-on: ubuntu-latest
    container: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/download-artifact@v8
        with:
          pattern: part-*
          path: runs
      - name: Merge the parts
        run: ./dev run merge runs/part-* --out runs/night --ci github
      - name: Write the step summary
        if: always()
        run: cat runs/night/summary.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: night
          path: runs/night
