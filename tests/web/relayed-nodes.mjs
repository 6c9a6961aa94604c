// Runs the nodes of the current way behind TCP relays, which can cut one node off from the others.
import {once} from 'node:events';
import {connect, createServer} from 'node:net';
import {api, spawnNode, until, way} from './browser.mjs';

const running = new Map();
const links = new Set();
let isolated = null;
process.on('exit', () => running.forEach(({child}) => child.kill('SIGKILL')));

function relay(id, caller) {
  const callee = connect(way.nodes[id].listenPort, '127.0.0.1');
  const link = {ends: [id], caller};
  links.add(link);
  // The handshake contains the Raft address of the calling node.
  caller.once('data', (bytes) => link.ends.push(Number(Object.keys(way.nodes).find(
      (one) => bytes.includes(`localhost:${way.nodes[one].raftPort}`)))));
  for (const [from, to] of [[caller, callee], [callee, caller]])
    from.setNoDelay().on('data', (bytes) => link.ends.includes(isolated) || to.write(bytes))
        .on('error', () => {}).on('close', () => to.destroy() && links.delete(link));
}

export const cutOff = (id) => void (isolated = id);

/** Ends the isolation, and closes the connections that have lost bytes. */
export function reconnect() {
  for (const {ends, caller} of links) if (ends.includes(isolated)) caller.destroy();
  isolated = null;
}

export function start(id) {
  const {raftPort} = way.nodes[id];
  running.set(id, {child: spawnNode(way.nodes[id]),
    server: createServer((caller) => relay(id, caller)).listen(raftPort, '127.0.0.1')});
}

export const signal = (id, name) => running.get(id).child.kill(name);

export async function kill(id) {
  const {child, server} = running.get(id);
  running.delete(id);
  server.close();
  if (child.kill('SIGKILL')) await once(child, 'exit');
}

export const killAll = () => Promise.all([...running.keys()].map(kill));

/** Waits until this node is the leader. */
export const elect = (id) => until(`node ${id} leads`, async () => {
  await api('cluster/transfer-leader', {node_id: id}).catch(() => {});
  return (await api('cluster/status').catch(() => ({}))).leader_id === id;
});

export const backUp = async (id) =>
  (await fetch(`${way.nodes[id].url}/api/v1/cluster/backup`, {method: 'POST'})).arrayBuffer();
