// The dialog that deletes a network. It lists the hosts, and releases exactly those in the same
// transaction, so the server refuses the deletion if another host has appeared.
import {parseAddress} from '../core/addresses.js';
import {Refusal, read, readNext, screenOf} from '../core/api.js';
import {counted, fill, hostName, make, networkName, unbroken} from '../core/elements.js';

const [{ask, reviewedWrite, triedPreview}, {changeNotice, editText, titleOf}, {invalid},
  {previewTable}] = await Promise.all([screenOf('forms/dialogs'), screenOf('forms/changed'),
  screenOf('forms/fields'), screenOf('table/bulk')]);

const hostsMax = 9999; // A transaction has at most 10,000 operations.
const pageSize = 2500;

/**
 * @typedef {{network: Api.Network, hosts: Api.Allocation[], reservations: Api.Reservation[]}}
 *   Contents `hosts` is incomplete if it is longer than `hostsMax`.
 */

/** @param {string} id of the network */
async function readHosts(id) {
  let {data: objects, next} = await read('allocations', {network_id: id, limit: pageSize});
  while (next && objects.length <= hostsMax) {
    const answer = await readNext(next);
    [objects, next] = [objects.concat(answer.data), answer.next];
  }
  return objects;
}

/** @param {string} id @returns {Promise<Contents>} */
async function contentsOf(id) {
  const [{data: network}, hosts, {data: reservations}] = await Promise.all(
      [read(`networks/${id}`), readHosts(id), read(`networks/${id}/reservations`)]);
  return {network, hosts, reservations};
}

/** Leaves out what a renewal changes. @param {object} one */
const lasting = (one) => JSON.stringify({...one, revision: 0, expires_at: 0});

/**
 * Describes the new and the edited objects.
 * @param {{id: string}[]} before @param {{id: string}[]} after @param {string} verb
 */
function newsIn(before, after, verb) {
  const old = new Map(before.map((one) => [one.id, one]));
  return after.flatMap((one) => {
    const earlier = old.get(one.id);
    if (!earlier) return `${titleOf(one)} was ${verb}.`;
    return lasting(earlier) === lasting(one) ? [] : editText(earlier, one);
  });
}

/** @param {Contents} before @param {Contents} now @param {boolean} isKept */
const changesOf = (before, now, isKept) => [
  ...(before.network.revision === now.network.revision ? [] :
    [editText(before.network, now.network)]),
  ...(isKept ? [] : [...newsIn(before.hosts, now.hosts, 'allocated'),
    ...newsIn(before.reservations, now.reservations, 'reserved')])];

/** @param {Contents} contents */
function description({network, hosts, reservations}) {
  const valueOf = (/** @type {string} */ ip) => parseAddress(ip)?.value ?? 0n;
  const count =
    hosts.reduce((sum, {ip, end_ip: end}) => sum + valueOf(end ?? ip) - valueOf(ip) + 1n, 0n);
  const {cidr, children_count: subnets} = network;
  const text = `Delete ${networkName(network) || cidr}` +
    (reservations.length > 0 ? ` and its ${counted(reservations.length, 'reservation')}? ` : '? ') +
    (count > 0 ? `It has ${hosts.length > hostsMax ? 'at least ' : ''}` +
      `${count.toLocaleString('en')} allocated address${count > 1 ? 'es' : ''}. ` : '') +
    (subnets ? `Its ${counted(subnets, 'subnet')} will be kept.` : '');
  return [make('p', {}, ...unbroken(text)), hosts.length > 0 &&
    previewTable('Hosts', ['Address', 'Name'], hosts.map((one) => [
      make('span', {class: 'mono'}, one.ip, one.end_ip && ` – ${one.end_ip}`),
      hostName(one) || one.description || one.owner]))];
}

/**
 * @param {Contents} contents @param {boolean} isKept
 * @returns {import('../forms/dialogs.js').Request}
 */
function deletionOf({network: {id, revision}, hosts}, isKept) {
  if (isKept || hosts.length === 0)
    return ['DELETE', `networks/${id}${isKept ? '?allocations=to_parent' : ''}`];
  if (hosts.length > hostsMax)
    throw invalid('One write cannot release so many hosts. Release ' +
      'them first, for example with "ipam network release".');
  const operations = [
    ...hosts.map((one) => ({op: 'allocation.release', id: one.id, if_revision: one.revision})),
    {op: 'network.delete', id, if_revision: revision}];
  return ['POST', 'transactions', {operations}];
}

/** @param {Api.Network} network */
export async function deleteNetwork({id}) {
  /** @type {Contents} */
  let shown = await contentsOf(id);
  const {cidr, parent_id: parent} = shown.network;
  const text = make('div', {}, ...description(shown));
  /** Reads the contents again, and throws if a change would be lost. */
  const check = async (/** @type {boolean} */ isKept) => {
    const before = shown;
    shown = await contentsOf(id);
    fill(text, ...description(shown));
    const changes = changesOf(before, shown, isKept);
    if (changes.length > 0) throw changeNotice(changes);
    return shown;
  };
  /** A retry must send the same request. @type {ReturnType<typeof deletionOf>} */
  let request;
  const preview = await triedPreview(({keep}) => deletionOf(shown, Boolean(keep)));
  const canKeep = parent && shown.hosts.length + shown.reservations.length > 0;
  return ask(`Delete ${cidr}`, 'Delete',
      canKeep ? [{name: 'keep', label: 'Move its addresses to the parent network',
        type: 'checkbox'}] : [], async ({keep}, once) => {
        const isKept = Boolean(keep);
        if (!once.isRepeat || !request) request = deletionOf(await check(isKept), isKept);
        const [method, path, body] = request;
        const etag = body ? undefined : `"${shown.network.revision}"`;
        return reviewedWrite(method, path, body, {...once, etag}).catch(async (error) => {
          if (error instanceof Refusal && [409, 412].includes(error.status)) await check(isKept);
          if (error.status === 412)
            error.message = 'Nothing was deleted, because a lease was just renewed. Try again.';
          throw error;
        });
      }, {said: () => `Deleted ${cidr}.`, isDanger: true, text, preview,
        object: ({keep}) => (shown.hosts.length > 0 && !keep ? 'and release its addresses' : '')});
}
