"""Runs the guide's chapter on Kubernetes, in a new namespace of the cluster that the caller names.
The current context of kubectl is never used."""
import contextlib
import os
import re
import shlex

from harness import Skip, check, check_equal
from harness.documents import secret_in
from reader import NETWORK, Reader, check_allocated_once

FILE = 'statefulset.yaml'
LOAD = f'''until [ -e /tmp/stop ]; do
  host=load$((++number))
  if ipam allocate --server http://ipam:8080 --cidr {NETWORK} --hostname $host >/dev/null
  then echo "ok $host $SECONDS"; else echo "failed $host"; fi
  sleep 0.5
done'''


class Kubernetes(Reader):
    def __init__(self, folder, context, image):
        super().__init__(folder, 'kubernetes', 'kubernetes')
        self.image = image
        self.prelude = (f'kubectl() {{ command kubectl --context {shlex.quote(context)} '
                        f'--namespace {self.name} "$@"; }}\n')
        for name in (FILE, 'backup.yaml', 'rescue.yaml'):
            self.edit(name, 'image: ipam:latest', f'image: {image}')

    def ipam(self, node, arguments):
        return self.run(f'kubectl exec ipam-{node - 1} -- ipam {arguments}')

    def pod_ids(self):
        return set(self.run('kubectl get pod -l app=ipam -o jsonpath={.items[*].metadata.uid}')
                   .split())

    def lose_volumes(self, *pods):
        self.run('kubectl delete pvc --wait=false ' + ' '.join(f'data-ipam-{pod}' for pod in pods))
        self.run('kubectl delete pod ' + ' '.join(f'ipam-{pod}' for pod in pods))

    def open_volume(self, pod):
        self.prelude += f'P={pod}\n'
        self.follow("Open a node's volume")


@contextlib.contextmanager
def load_without_failures(cluster, token):
    cluster.run(f'kubectl run load --image {cluster.image} --image-pull-policy IfNotPresent '
                f'--restart Never --env IPAM_TOKEN={token} --command -- bash -c {shlex.quote(LOAD)}'
                '\nkubectl wait --for=condition=Ready pod/load --timeout=5m')
    yield
    # The container may end before the first command has returned.
    log = cluster.run('kubectl exec load -- touch /tmp/stop || :; kubectl logs --follow load')
    seconds = {host: int(at) for host, at in re.findall(r'^ok (\S+) (\d+)$', log, re.M)}
    check(seconds and 'failed load' not in log, re.sub(r'(?m)^ok .*\n', '', log))
    check_allocated_once(cluster.export(1), seconds)
    times = sorted(seconds.values())
    gap = max(later - sooner for sooner, later in zip(times, times[1:]))
    print(f'{len(times)} allocations, none failed, longest gap {gap} s')


def update(cluster, old, new):
    before = cluster.pod_ids()
    cluster.edit(FILE, old, new)
    cluster.follow('Update the pods')
    check_equal(len(cluster.pod_ids() - before), len(before), 'replaced pods')


def follow_guide(cluster):
    token = secret_in(cluster.follow('Deploy on Kubernetes'))
    domain = cluster.run(cluster.block('Deploy on Kubernetes', 1) + 'echo $DOMAIN')
    cluster.prelude += f'DOMAIN={domain}'
    cluster.ipam(1, f'network add {NETWORK}')
    with load_without_failures(cluster, token):
        update(cluster, 'memory: 2Gi', 'memory: 3Gi')
        cluster.follow('Scale up')
        update(cluster, 'memory: 3Gi', 'memory: 2Gi')
        cluster.follow('Scale down')
    saved = cluster.export(1)
    cluster.check_cluster(3, saved)

    cluster.follow('Back up on Kubernetes')
    cluster.run('kubectl exec -i ipam-1 -- ipam backup verify - < ipam.db; rm ipam.db')
    cluster.follow('Schedule nightly backups')
    cluster.allocate(1)
    latest = cluster.export(3)
    cluster.lose_volumes(0, 1)
    cluster.open_volume(2)
    cluster.follow('Recover on Kubernetes')
    cluster.follow('Add the empty pods')
    cluster.check_cluster(3, latest)

    cluster.follow('Fetch a nightly backup')
    cluster.open_volume(0)
    cluster.check_refuses_damaged_backup('Restore on Kubernetes')
    cluster.run('kubectl exec ipam-rescue -- test -s /data/state.db')
    cluster.follow('Restore on Kubernetes')
    cluster.follow('Add the empty pods')
    cluster.check_cluster(3, saved)

    # Here, the survivor is not an initial member.
    cluster.follow('Scale up')
    cluster.allocate(1)
    latest = cluster.export(5)
    cluster.check_cluster(5, latest)
    cluster.open_volume(4)
    cluster.follow('Recover on Kubernetes')
    cluster.follow('Recover on Kubernetes', 1)
    cluster.open_volume(0)
    cluster.follow('Restore on Kubernetes')
    cluster.follow('Add the empty pods')
    cluster.check_cluster(3, latest)
    cluster.check_all_followed()


def rehearse(folder):
    context, image = map(os.environ.get, ('IPAM_TEST_KUBE_CONTEXT', 'IPAM_TEST_IMAGE'))
    if not context:
        raise Skip('IPAM_TEST_KUBE_CONTEXT does not name a cluster')
    check(image, 'set IPAM_TEST_IMAGE to an image of ipam that the cluster can run')
    cluster = Kubernetes(folder, context, image)
    cluster.run(f'kubectl create namespace {cluster.name}')
    try:
        follow_guide(cluster)
    except Exception:
        print(cluster.attempt('kubectl get pod,pvc; kubectl logs -l app --prefix').stdout)
        raise
    finally:
        cluster.attempt(f'kubectl delete namespace {cluster.name}')
