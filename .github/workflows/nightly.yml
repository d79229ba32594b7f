# Every night: four machines share a campaign, and a fifth merges their results.
# Copy it to .github/workflows/. With the repository variable BROKERSIM_TICKETS=true, it also keeps
# one issue for each bug.
# The repository variable BROKERSIM_IMAGE names a Debian 12 image with GCC 16 and CMake 4.4.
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
    container: ${{ vars.BROKERSIM_IMAGE }}
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
        include:
          - {part: 4, corpus: runs/previous}  # this part tracks coverage
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Fetch the summary and corpus of the previous night
        uses: actions/cache/restore@v5
        with:
          path: runs/previous
          key: brokersim-night-
      - name: Run a part of the campaign
        env:
          PART: ${{ matrix.part }}
          CORPUS: ${{ matrix.corpus }}
        run: >-
          ./dev fast campaign --budget 4h --all-canaries --seed "$GITHUB_RUN_ID"
          --shard "$PART/4" ${CORPUS:+--corpus "$CORPUS"} --out "runs/part-$PART"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: part-${{ matrix.part }}
          path: runs/part-${{ matrix.part }}

  merge:
    needs: part
    if: always()
    runs-on: ubuntu-latest
    container: ${{ vars.BROKERSIM_IMAGE }}
    permissions:
      contents: read
      issues: write
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0  # the report lists the commits since the previous night
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Fetch the summary and corpus of the previous night
        uses: actions/cache/restore@v5
        with:
          path: runs/previous
          key: brokersim-night-
      - uses: actions/download-artifact@v8
        with:
          pattern: part-*
          path: runs
      - name: Merge the parts
        run: ./dev run merge runs/part-* --previous runs/previous --out runs/night --ci github
      - name: Write the step summary
        if: always()
        run: cat runs/night/summary.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: night
          path: runs/night
      - name: Keep the summary and corpus for the next night
        if: always()
        run: |
          mkdir -p runs/previous
          cp runs/night/summary.json runs/previous
          if [ -f runs/night/corpus.jsonl ]; then cp runs/night/corpus.jsonl runs/previous; fi
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: runs/previous
          key: brokersim-night-${{ github.run_id }}-${{ github.run_attempt }}
      - name: Open, update and close tickets
        if: always() && vars.BROKERSIM_TICKETS == 'true'
        env:
          GITHUB_TOKEN: ${{ github.token }}
        run: sim/campaign/ready/tickets.py github runs/night
