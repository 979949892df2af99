#!/usr/bin/env bash
# Spreads a sweep or a fuzz campaign over the machines of a Slurm cluster, and merges the results.
#
#   slurm.sh SHARDS COMMAND...
#   slurm.sh 100 sweep study.yaml --seeds 1..1000
#
# Start it in an empty directory that all machines share. It gets a file per shard, then all.jsonl with all results and
# report.txt. Variables of sbatch choose the rest: SBATCH_PARTITION, SBATCH_TIMELIMIT, SBATCH_EXCLUSIVE=exclusive for
# whole machines.
set -euo pipefail

shards=${1:?expected SHARDS COMMAND...}
shift
command=$(printf '%q ' gossamer-sim "$@")

array=$(sbatch --parsable --job-name=gossamer --array="1-$shards" --output=shard_%a.log --wrap \
  "exec $command --shard \$SLURM_ARRAY_TASK_ID/$shards --out shard_\$SLURM_ARRAY_TASK_ID.jsonl --jobs \$SLURM_CPUS_ON_NODE")
# A shard that finds something fails, too, so the merge waits for any end. A cluster name may follow the job ID.
sbatch --job-name=gossamer-merge --dependency="afterany:${array%%;*}" --output=report.txt --wrap \
  'exec gossamer-sim merge shard_*.jsonl --out all.jsonl'
