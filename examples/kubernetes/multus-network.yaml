# A Multus network whose pods get a macvlan interface on eth1, with addresses from ipam.
# docs/reference/cni.md explains the fields. A pod joins the network with this annotation:
#   k8s.v1.cni.cncf.io/networks: storage
# The plugin runs on the node, so the node itself must be able to resolve and reach the servers.
apiVersion: k8s.cni.cncf.io/v1
kind: NetworkAttachmentDefinition
metadata:
  name: storage
spec:
  config: |
    {
      "cniVersion": "1.0.0",
      "name": "storage",
      "type": "macvlan",
      "master": "eth1",
      "mode": "bridge",
      "capabilities": {"ips": true},
      "ipam": {
        "type": "ipam-cni",
        "server": ["http://ipam1:8080", "http://ipam2:8080", "http://ipam3:8080"],
        "token_file": "/etc/ipam-cni/token",
        "networks": [{"cidr": "10.88.0.0/16"}, {"cidr": "fd00:88::/64"}]
      }
    }
