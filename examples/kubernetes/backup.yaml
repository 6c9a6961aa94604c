# Backs up the cluster of statefulset.yaml every night, and keeps the newest 14 backups in a volume.
# docs/run/kubernetes.md explains the token and how to fetch a backup.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: ipam-backups
  # Do not use the label `app: ipam` here, because a recovery deletes the volumes that have it.
  labels: {app: ipam-backup}
spec:
  # Set a storageClassName whose volumes do not fail together with those of the nodes.
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      # This is 15 times a node's volume, for the 14 backups and the one that is being written.
      storage: 150Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: ipam-backup
  labels: {app: ipam-backup}
spec:
  schedule: "30 2 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A job that hangs must not prevent the next night's backup.
      activeDeadlineSeconds: 7200
      template:
        metadata:
          labels: {app: ipam-backup}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: backup
              image: ipam:latest
              imagePullPolicy: IfNotPresent
              # If ipam serves TLS, use https, mount the CA's certificate and add --ca-cert.
              args: [backup, /data, --keep, "14", --server, "http://ipam:8080"]
              env:
                - name: IPAM_TOKEN
                  valueFrom:
                    secretKeyRef: {name: ipam-backup, key: token}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              # Verifying a backup needs about as much memory as a node.
              resources:
                requests: {cpu: 100m, memory: 256Mi}
                limits: {memory: 2Gi}
              volumeMounts:
                - {name: backups, mountPath: /data}
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: ipam-backups}
            - name: tmp
              emptyDir: {}
