#!/bin/bash
# A night on a Slurm cluster: the tasks of an array share a campaign, and a last job merges it.
# Start it on the login node, in a built checkout that all nodes see:
#
#   PARTS=16 BUDGET=8h sim/campaign/ready/slurm.sh
#
# If part 5 of night 123 is missing, put NIGHT=123 ARRAY=5 before the same command.
#SBATCH --job-name=brokersim
#SBATCH --output=runs/slurm-%A_%a.log
set -eu
brokersim=${BROKERSIM:-build/release/sim/brokersim}

if [ -z "${SLURM_ARRAY_TASK_ID:-}" ]; then
    export PARTS=${PARTS:-16} BUDGET=${BUDGET:-8h}
    if ! [[ $BUDGET =~ ^([1-9][0-9]*)([smh])$ ]]; then
        echo "BUDGET=$BUDGET is not a time such as 90s, 10m or 8h" >&2
        exit 2
    fi
    declare -A seconds=([s]=1 [m]=60 [h]=3600)
    budget_s=$((BASH_REMATCH[1] * ${seconds[${BASH_REMATCH[2]}]}))
    # Without --time, the partition's default may end a task early. Shrinking takes a tenth of the
    # budget, and half an hour is for pins, planted bugs and reports.
    minutes=$((budget_s * 11 / 600 + 30))
    mkdir -p runs
    export PREVIOUS=  # the night with the newest summary
    for summary in runs/night-*/summary.json; do
        if [[ $summary != "runs/night-${NIGHT:-}/"* && $summary -nt $PREVIOUS/summary.json ]]; then
            PREVIOUS=${summary%/*}
        fi
    done
    submitted=$(sbatch --parsable --time="$minutes" --array="${ARRAY:-1-$PARTS}" "$0")
    # On a site with several clusters, sbatch prints ID;CLUSTER.
    IFS=';' read -r job cluster <<<"$submitted"
    night=${NIGHT:-$job}
    sbatch ${cluster:+"--clusters=$cluster"} --dependency="afterany:$job" --time=60 \
        --job-name=brokersim-merge --output="runs/night-$night.log" \
        --wrap "$brokersim merge runs/night-$night ${PREVIOUS:+--previous $PREVIOUS}"
    exit
fi
night=${NIGHT:-$SLURM_ARRAY_JOB_ID}
search=()
if ((SLURM_ARRAY_TASK_ID % 4 == 0)); then  # every fourth part tracks coverage
    search=(--search guided ${PREVIOUS:+--corpus "$PREVIOUS"})
fi
exec "$brokersim" campaign --budget "$BUDGET" --seed "$night" "${search[@]}" \
    --shard "$SLURM_ARRAY_TASK_ID/$PARTS" --out "runs/night-$night"
