# Spreads a sweep over the machines of a Kubernetes cluster, then merges the results; `fuzz` works the same way.
#
#   kubectl apply -f kubernetes.yaml
#   kubectl wait --for=condition=complete --timeout=24h job/gossamer
#   kubectl patch job gossamer-merge --patch '{"spec": {"suspend": false}}'
#   kubectl wait --for=condition=complete job/gossamer-merge && kubectl logs job/gossamer-merge
#
# Fill in the image, which has gossamer-sim, and the volume, which all pods share and which has study.yaml. For another number of
# shards change `completions`, `parallelism` and SHARDS.
apiVersion: batch/v1
kind: Job
metadata: {name: gossamer}
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  template:
    spec:
      restartPolicy: OnFailure
      volumes: [{name: results, persistentVolumeClaim: {claimName: gossamer}}]
      containers:
        - name: shard
          image: registry.example.com/gossamer-sim
          workingDir: /results
          volumeMounts: [{name: results, mountPath: /results}]
          env: [{name: SHARDS, value: "8"}]
          resources: {requests: {cpu: "4"}, limits: {cpu: "4"}}
          # 1 and 3 are verdicts of runs: starting them again would change nothing.
          command:
            - sh
            - -c
            - |
              shard=$((JOB_COMPLETION_INDEX + 1))
              gossamer-sim sweep study.yaml --seeds 1..1000 --jobs 4 --shard $shard/$SHARDS --out shard_$shard.jsonl
              code=$?
              [ $code -eq 1 ] || [ $code -eq 3 ] || exit $code
---
apiVersion: batch/v1
kind: Job
metadata: {name: gossamer-merge}
spec:
  suspend: true
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      volumes: [{name: results, persistentVolumeClaim: {claimName: gossamer}}]
      containers:
        - name: merge
          image: registry.example.com/gossamer-sim
          workingDir: /results
          volumeMounts: [{name: results, mountPath: /results}]
          # A finding (1) or an inconclusive run (3) is a result, whose report is in the log.
          command: [sh, -c, "gossamer-sim merge shard_*.jsonl --out all.jsonl || case $? in 1 | 3) ;; *) exit 1 ;; esac"]
