#!/usr/bin/env bash
# Runs the same seeds in different environments, or with every build there is, and compares the
# trace hash of each seed. A difference means that something outside scenario and seed got in.
# Usage: determinism.sh environments BROKERSIM
#        determinism.sh builds BROKERSIM BUILD_FOLDER    exit 77: there is no other build
#        determinism.sh program BROKERSIM OTHER_BROKERSIM
#        determinism.sh memory BROKERSIM                 exit 77: there is no valgrind
# The last one looks for the commonest cause: a decision on uninitialized memory, which may well
# have the same result a thousand times.
# BROKERSIM_DETERMINISM_SEEDS: a factor for the number of seeds. Exit 4: a hash differs.
set -euo pipefail

what=$1
brokersim=$(realpath -- "$2")
here=$(realpath -- "$(dirname -- "${BASH_SOURCE[0]}")")
library=$(realpath -- "$here/../../scenarios/library")
times=${BROKERSIM_DETERMINISM_SEEDS:-1}
scratch=$(mktemp -d)
trap 'rm -rf -- "$scratch"' EXIT
trap 'exit 130' INT
unset "${!BROKERSIM_@}"  # they are options of `run`

# Scenarios, each with its number of seeds; logs, each behind the recoveries that crash too. A build
# without optimisation and with sanitizers takes sixty times as long.
logs=$library/enumerate
if [ "$what" = environments ]; then
    scenarios=("swarm/quick-swarm 20" "swarm/nightly-swarm 5" "swarm/focus-swarm 10"
        "bench/standard 5" "../systems/plain-broker-swarm 10")
    enumerated=("none $logs/small-log-cut-and-rolled" "shaped $logs/small-log-behind-a-base")
else
    scenarios=("swarm/quick-swarm 10" "swarm/nightly-swarm 2" "swarm/focus-swarm 5"
        "bench/standard 2" "../systems/plain-broker-swarm 4")
    enumerated=("none $logs/small-log-behind-a-base" "shaped $here/two-records")
fi

line='"type":"seed","scenario":"([^"]*)".*"seed":"([^"]*)","verdict":"([^"]*)"'
line+='.*"trace_hash":"([^"]*)","events":([0-9]+)'

# An enumeration counts as one run: its hash is over all images in their order.
states='"type":"enumerate","scenario":"([^"]*)","seed":"([^"]*)".*("visited":[0-9]+,"nested":[0-9]+'
states+=',"distinct":[0-9]+).*"hash":"([^"]*)"'

# hashes NAME [WORD...]: writes "scenario seed hash events verdict" of every run to NAME; the words
# are the executable, with what is to be put before it.
hashes() {
    local name=$1 scenario seeds
    shift
    for scenario in "${scenarios[@]}"; do
        read -r scenario seeds <<<"$scenario"
        # A finding is no matter here (exit 1, 6): only that it is always the same.
        "$@" run "$library/$scenario.json" --seed 2 --seeds $((seeds * times)) --json \
            2>"$scratch/stderr" || true
    done | sed -nE "s/.*$line.*/\\1 \\2 \\4 \\5 \\3/p" >"$scratch/$name"
    for scenario in "${enumerated[@]}"; do
        "$@" enumerate "${scenario#* }.json" --nested "${scenario%% *}" --seed 1 --json \
            2>"$scratch/stderr" || true
    done | sed -nE "s/.*$states.*/\\1 \\2 \\4 \\3/p" >>"$scratch/$name"
}

# hashes_by_library NAME PROGRAM: the same lines from the trace_hashes of another build.
hashes_by_library() {
    local scenario seeds
    {
        for scenario in "${scenarios[@]}"; do
            read -r scenario seeds <<<"$scenario"
            "$2" run "$library/$scenario.json" 2 $((seeds * times))
        done
        for scenario in "${enumerated[@]}"; do
            "$2" enumerate "${scenario#* }.json" 1 "${scenario%% *}"
        done
    } >"$scratch/$1"
}

failed=0
compared=0
compare() {
    local name=$1
    compared=$((compared + 1))
    if diff "$scratch/first" "$scratch/$name" >"$scratch/difference"; then
        printf 'same    %s, after %d s\n' "$name" "$SECONDS"
    else
        printf 'DIFFERS %s (scenario seed hash events verdict; first run <, this one >)\n' "$name"
        head -n 20 "$scratch/difference"
        failed=4
    fi
}

compare_environments() {
    hashes again "$brokersim"
    compare again

    hashes environment env -i LANG=tr_TR.UTF-8 LC_ALL=tr_TR.UTF-8 TZ=Asia/Kathmandu HOME=/nowhere \
        MALLOC_PERTURB_=165 "$brokersim"
    compare environment

    mkdir -p "$scratch/another folder"
    (cd "$scratch/another folder" && hashes folder "$brokersim")
    compare folder

    # The address layout: random in the runs before, fixed in this one.
    if setarch -R true 2>/dev/null; then
        hashes layout setarch -R "$brokersim"
        compare layout
    else
        printf 'skipped layout: setarch -R is not allowed here\n'
    fi
}

compare_builds() {
    local preset other
    for preset in release clang debug dev; do
        other=$1/$preset/tests/determinism/trace_hashes
        if [ ! -x "$other" ]; then
            printf 'skipped preset %s: its target trace_hashes is not built\n' "$preset"
        elif [ ! "$1/$preset/sim/brokersim" -ef "$brokersim" ]; then
            hashes_by_library "preset_$preset" "$other"
            compare "preset_$preset"
        fi
    done
}

check_memory() {
    if [ ! -x "$(command -v valgrind)" ]; then
        printf 'skipped: there is no valgrind\n'
        exit 77
    fi
    local status=0
    valgrind -q --error-exitcode=99 "$brokersim" run "$library/swarm/quick-swarm.json" --seed 2 \
        --seeds $((15 * times)) >"$scratch/runs" 2>"$scratch/stderr" || status=$?
    if [ "$status" = 99 ]; then
        head -n 40 "$scratch/stderr"
        exit 1
    fi
    cat "$scratch/runs" "$scratch/stderr"
}

if [ "$what" = memory ]; then
    check_memory
    exit
fi
hashes first "$brokersim"
runs=$(wc -l <"$scratch/first")
expected=${#enumerated[@]}
for scenario in "${scenarios[@]}"; do
    expected=$((expected + ${scenario##* } * times))
done
if [ "$runs" -ne "$expected" ]; then
    printf 'expected %d runs, got %d\n' "$expected" "$runs"
    cat "$scratch/stderr"
    exit 1
fi
if [ "$what" = environments ]; then
    compare_environments
elif [ "$what" = program ]; then
    hashes program "$3"
    compare program
else
    compare_builds "$(realpath -- "$3")"
fi
printf '%d runs each, %d comparisons\n' "$runs" "$compared"
if [ "$compared" = 0 ]; then
    exit 77
fi
exit "$failed"
