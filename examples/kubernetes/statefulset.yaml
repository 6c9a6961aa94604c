# A three-node ipam cluster on Kubernetes. docs/run/kubernetes.md explains how to deploy, scale, back
# up and recover it.
#
# For external clients, either terminate TLS at an Ingress, or mount a certificate from a Secret and
# set IPAM_TLS_CERT and IPAM_TLS_KEY. If ipam serves TLS, add `scheme: HTTPS` to the probes below. If
# you also set IPAM_TLS_CLIENT_CA, replace their httpGet with tcpSocket.
apiVersion: v1
kind: Service
metadata:
  name: ipam-raft
  labels: {app: ipam}
spec:
  # This headless service gives each pod a DNS name. Nodes need those names before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: ipam}
  ports:
    - {name: raft, port: 5000}
---
apiVersion: v1
kind: Service
metadata:
  name: ipam
  labels: {app: ipam}
spec:
  # During an upgrade, a browser must get all files of the web UI from the same pod. An Ingress
  # usually bypasses this setting, so enable its own session affinity too.
  sessionAffinity: ClientIP
  selector: {app: ipam}
  ports:
    - {name: http, port: 8080}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ipam
spec:
  podSelector:
    matchLabels: {app: ipam}
  policyTypes: [Ingress]
  ingress:
    # Only the nodes may reach the Raft port.
    - from:
        - podSelector:
            matchLabels: {app: ipam}
      ports:
        - {port: 5000}
    # Every client may reach the API. If you add `from`, include the pods with `app: ipam-backup`.
    - ports:
        - {port: 8080}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ipam
spec:
  # A quorum is two of the three nodes, so a drain may evict only one at a time.
  maxUnavailable: 1
  selector:
    matchLabels: {app: ipam}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ipam
spec:
  serviceName: ipam-raft
  # This must equal the number of members. Do not add `whenScaled: Delete`, because a recovery scales
  # to 0, which would then delete all data.
  replicas: 3
  # Start all pods together, because a single pod has no quorum and would never become ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: ipam}
  template:
    metadata:
      labels: {app: ipam}
    spec:
      # This allows 5 seconds for preStop, up to 10 seconds for requests in flight, and a margin.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: ipam}
      containers:
        - name: ipam
          image: ipam:latest
          imagePullPolicy: IfNotPresent
          command: ["/bin/bash", "-c"]
          args:
            - |
              export IPAM_NODE_ID=$(( ${HOSTNAME##*-} + 1 ))
              export IPAM_RAFT_ADDR="$HOSTNAME.$RAFT_DOMAIN:5000"
              exec /usr/lib/ipam/docker-entrypoint.sh
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            # Replace cluster.local if your cluster has another domain. For TLS between the nodes,
            # one wildcard certificate for RAFT_DOMAIN covers all of them.
            - {name: RAFT_DOMAIN, value: "ipam-raft.$(NAMESPACE).svc.cluster.local"}
            - {name: IPAM_CLUSTER_ID, value: "100"}
            - {name: IPAM_PEER_AUTH, value: required}
            - name: IPAM_CLUSTER_SECRET
              valueFrom:
                secretKeyRef: {name: ipam-cluster, key: secret}
            - {name: IPAM_AUTH, value: required}
            - name: IPAM_INITIAL_MEMBERS
              value: "1:ipam-0.$(RAFT_DOMAIN):5000,2:ipam-1.$(RAFT_DOMAIN):5000,3:ipam-2.$(RAFT_DOMAIN):5000"
          ports:
            - {name: http, containerPort: 8080}
            - {name: raft, containerPort: 5000}
          # The node keeps serving until Kubernetes has stopped sending requests to it.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          # A node is live if it responds, even without a leader, because a restart would not help then.
          # It has ten minutes to load its data and start responding. A node is ready if it has a leader
          # and can serve requests.
          startupProbe:
            httpGet: {path: /api/v1/health/live, port: http}
            periodSeconds: 2
            failureThreshold: 300
          readinessProbe:
            httpGet: {path: /api/v1/health/ready, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          livenessProbe:
            httpGet: {path: /api/v1/health/live, port: http}
            periodSeconds: 10
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 250m, memory: 256Mi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
            # `ipam backup -` verifies its copy here.
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
