# A night on Kubernetes: the pods of an Indexed Job share a campaign in one folder.
#
#   sed "s/20260101/$(date +%Y%m%d)/g; s/20251231/$(date -d yesterday +%Y%m%d)/g" kubernetes.yaml |
#       kubectl apply -f -
#
# The image is Debian with the package of brokersim; the volume can be mounted by all pods. When
# all have ended, this command in a pod with that volume gives the answer:
#
#   brokersim merge /runs/20260101 --previous /runs/20251231
apiVersion: batch/v1
kind: Job
metadata:
  name: brokersim-20260101
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  backoffLimitPerIndex: 3
  podFailurePolicy:
    rules:
      - action: Ignore  # an evicted or preempted pod goes on elsewhere, and uses up no retry
        onPodConditions:
          - {type: DisruptionTarget, status: "True"}
      - action: FailIndex  # a finding (1) stays one if the part runs again
        onExitCodes:
          operator: In
          values: [1]
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: brokersim
          image: registry.example.com/brokersim
          command: [sh, -c]
          args:  # every fourth pod tracks coverage, with the previous night's corpus
            - |
              case $JOB_COMPLETION_INDEX in 3 | 7 | 11 | 15) set -- --corpus /runs/20251231 ;; esac
              exec brokersim campaign --budget 8h --seed 20260101 --shard-count 16 "$@" \
                  --out /runs/20260101
          resources:  # brokersim counts its workers by the limits: one processor and 2Gi for each
            requests: {cpu: "2", memory: 4Gi}
            limits: {cpu: "2", memory: 4Gi}
          volumeMounts:
            - {name: runs, mountPath: /runs}
      volumes:
        - name: runs
          persistentVolumeClaim: {claimName: brokersim-runs}
