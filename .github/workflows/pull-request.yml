# Every pull request: five minutes of the scenarios with the tag "pr", with seeds of its own.
# It is red only for bugs that the last nightly campaign did not have.
# Copy it to .github/workflows/.
# The repository variable BROKERSIM_IMAGE names a Debian 12 image with GCC 16 and CMake 4.4.
name: campaign
on: pull_request
permissions:
  contents: read

jobs:
  campaign:
    runs-on: ubuntu-latest
    container: ${{ vars.BROKERSIM_IMAGE }}
    timeout-minutes: 45
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0  # the report lists the commits since the last night
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Fetch the summary of the last night
        uses: actions/cache/restore@v5
        with:
          path: runs/previous
          key: brokersim-night-
      - name: Run the campaign
        env:
          SEED: ${{ github.event.pull_request.head.sha }}
        run: >-
          ./dev run campaign --budget 5m --tag pr --seed "$SEED" --previous runs/previous --only-new
          --ci github --out runs/pr
      - name: Write the step summary
        if: always()
        run: cat runs/pr/summary.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: findings
          path: runs/pr
