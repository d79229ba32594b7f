# A night on Kubernetes: the pods of an Indexed Job share a campaign in one folder.
#
#   sed "s/20260101/$(date +%Y%m%d)/g" kubernetes.yaml | kubectl apply -f -
#
# The image is Debian with the package of brokersim; the volume can be mounted by all pods. When
# all have ended, `brokersim merge /runs/20260101` in a pod with that volume gives the answer.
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
          command: [brokersim, campaign, --budget, 8h, --seed, "20260101"]
          args: [--shard-count, "16", --out, /runs/20260101]
          resources:  # brokersim counts its workers by the limits: one processor and 2Gi for each
            requests: {cpu: "2", memory: 4Gi}
            limits: {cpu: "2", memory: 4Gi}
          volumeMounts:
            - {name: runs, mountPath: /runs}
      volumes:
        - name: runs
          persistentVolumeClaim: {claimName: brokersim-runs}
