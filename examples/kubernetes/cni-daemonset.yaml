# Installs the plugin ipam-cni on every node, and runs `ipam cni gc` there every ten minutes.
# docs/connect/cni.md explains the setup. Build the image with the repository's Dockerfile. Then store
# a token with the role editor, and apply this file:
#   kubectl -n kube-system create secret generic ipam-cni --from-file=token=cni.token
#   kubectl apply -f cni-daemonset.yaml
# If ipam serves TLS with your own CA, add --from-file=ca.pem=ca.pem to the secret.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ipam-cni
  namespace: kube-system
  labels: {app: ipam-cni}
spec:
  selector:
    matchLabels: {app: ipam-cni}
  template:
    metadata:
      labels: {app: ipam-cni}
    spec:
      # The pod needs the node's hostname, because that name is part of the owner of each address.
      hostNetwork: true
      priorityClassName: system-node-critical
      automountServiceAccountToken: false
      tolerations:
        - {operator: Exists}
      # The container only runs a shell loop, which has nothing to finish.
      terminationGracePeriodSeconds: 1
      containers:
        - name: ipam-cni
          image: ipam:latest
          command:
            - /bin/sh
            - -ec
            - |
              # A rename replaces each file at once, because a runtime may be using it.
              put() {
                install -m "$1" "$2" "$3.new"
                mv "$3.new" "$3"
              }
              put 755 /usr/bin/ipam /opt/cni/bin/ipam-cni
              while true; do
                for file in /secret/*; do put 600 "$file" "/etc/ipam-cni/${file##*/}"; done
                ipam cni gc || echo "The next attempt is in ten minutes."
                sleep 600
              done
          securityContext:
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 10m, memory: 32Mi}
          volumeMounts:
            - {name: secret, mountPath: /secret, readOnly: true}
            - {name: plugins, mountPath: /opt/cni/bin}
            - {name: credentials, mountPath: /etc/ipam-cni}
            - {name: configurations, mountPath: /etc/cni/net.d, readOnly: true}
            - {name: caches, mountPath: /var/lib/cni, readOnly: true}
            # A pod is gone if its network namespace is. The propagation shows later changes, and it
            # keeps this container from holding on to the namespaces of deleted pods.
            - name: namespaces
              mountPath: /run/netns
              readOnly: true
              mountPropagation: HostToContainer
      volumes:
        - name: secret
          secret: {secretName: ipam-cni}
        - name: plugins
          hostPath: {path: /opt/cni/bin, type: DirectoryOrCreate}
        - name: credentials
          hostPath: {path: /etc/ipam-cni, type: DirectoryOrCreate}
        - name: configurations
          hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}
        - name: caches
          hostPath: {path: /var/lib/cni, type: DirectoryOrCreate}
        - name: namespaces
          hostPath: {path: /run/netns, type: DirectoryOrCreate}
