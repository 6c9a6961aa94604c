// The "Who can make changes" card of a site or a tenant. Grants also cover networks that inherit
// their site or tenant from an enclosing network. This code therefore reads more than the networks
// that have the label themselves.
import {contains, parsePrefix} from '../core/addresses.js';
import {missingRole, read, screenOf} from '../core/api.js';
import {make} from '../core/elements.js';
import {prefixOfNetwork} from '../networks/network-columns.js';
import {card} from '../core/widgets.js';

const [{cardLink, quiet, unlessRefused}, {groupOf, scopeOf, vrfNames}] =
  await Promise.all([screenOf('core/cards'), screenOf('access/access')]);

const blocksAtOnce = 50; // CIDRs in one request
const networksMax = 5000; // the most networks that one request reads

/**
 * @typedef {{vrf: string, prefix: import('../core/addresses.js').Prefix, site?: string,
 *   tenant?: string, grant?: Api.Grant}} Position a network, or the block in which `grant` may
 *   create networks
 */

/**
 * Reads the networks that contain these blocks or lie inside them.
 * @param {Api.Network[]} blocks
 */
async function readSurroundings(blocks) {
  const reads = [];
  for (const vrf of new Set(blocks.map((one) => one.vrf))) {
    const cidrs = blocks.filter((one) => one.vrf === vrf).map(({cidr}) => cidr);
    while (cidrs.length > 0) {
      const some = cidrs.splice(0, blocksAtOnce);
      reads.push(...['contains', 'within'].map(
          (relation) => read('networks', {vrf, [relation]: some, limit: networksMax})));
    }
  }
  /** @type {import('../core/api.js').Answer<Api.Network[]>[]} */
  const answers = await Promise.all(reads);
  return {networks: answers.flatMap(({data}) => data), isCut: answers.some(({next}) => next)};
}

/** Gives each position the site and the tenant that it inherits. @param {Position[]} positions */
function inherit(positions) {
  positions.sort(({vrf, prefix: a}, {vrf: other, prefix: b}) => vrf.localeCompare(other) ||
    a.family - b.family || Number(a.value - b.value) || a.length - b.length);
  /**
   * The positions that enclose the current position, innermost first.
   * @type {Position[]}
   */
  const around = [];
  for (const one of positions) {
    while (around[0] && (around[0].vrf !== one.vrf || !contains(around[0].prefix, one.prefix)))
      around.shift();
    one.site ||= around[0]?.site;
    one.tenant ||= around[0]?.tenant;
    around.unshift(one);
  }
  return positions;
}

/**
 * Returns the grants that cover at least one network or block of this site or tenant. It follows
 * the same rules as the server.
 * @param {Api.Grant[]} grants
 * @param {'site' | 'tenant'} kind
 * @param {string} name
 * @param {Api.Network[]} blocks
 * @param {Api.Vrf[]} vrfs
 */
async function covering(grants, kind, name, blocks, vrfs) {
  const {networks, isCut} = await readSurroundings(blocks);
  const scopes = grants.map((grant) => ({grant, block: parsePrefix(grant.within ?? ''),
    names: vrfs.filter(({id}) => grant.vrfs.length === 0 || grant.vrfs.includes(id))
        .map((vrf) => vrf.name)}));
  const positions = inherit([
    ...networks.map((one) => ({vrf: one.vrf, prefix: prefixOfNetwork(one),
      site: one.metadata?.site, tenant: one.metadata?.tenant})),
    ...scopes.flatMap(({grant, block, names}) => (block && grant.role === 'editor' ?
      names.map((vrf) => ({vrf, prefix: block, grant})) : []))])
      .filter((one) => one[kind] === name);
  return {isCut, found: scopes.filter(({grant, block, names}) => positions.some((one) =>
    (one.grant ?? grant) === grant && names.includes(one.vrf) &&
      (!block || contains(block, one.prefix)) && (!grant.site || grant.site === one.site) &&
      (!grant.tenant || grant.tenant === one.tenant))).map(({grant}) => grant)};
}

/**
 * Returns the card, or null if the user is not an admin.
 * @param {'site' | 'tenant'} kind
 * @param {string} name
 * @param {Api.Network[]} blocks the outermost networks that have the label
 * @param {boolean} hasAll is false if only the label's first networks were read
 */
export async function grantsCard(kind, name, blocks, hasAll) {
  /** @type {Api.Grant[] | undefined} */
  const all = missingRole('admin') ? undefined : (await unlessRefused(read('grants')))?.data;
  if (!all) return null;
  const writing = all.filter(({role}) => role !== 'viewer');
  // Find the grants whose effect depends on the networks. The other grants cover the whole site or
  // tenant, or everything, so they apply even if there is no network yet.
  const open = writing.filter((grant) => grant.within ||
    grant[kind === 'site' ? 'tenant' : 'site'] ||
    (grant[kind] ? grant[kind] !== name : grant.vrfs.length > 0));
  const possible = open.filter((grant) => (grant[kind] || name) === name);
  const vrfs = possible.length > 0 ? (await read('vrfs')).data : [];
  const {found = [], isCut = false} =
    possible.length > 0 ? await covering(possible, kind, name, blocks, vrfs) : {};
  const grants = writing.filter((grant) => !open.includes(grant) || found.includes(grant));
  return card('Who can make changes', [cardLink('Grants', {view: 'system', cidr: 'grants'})],
      grants.length === 0 ? make('p', {class: 'quiet'},
          'No group has a grant here. The role of a token also applies without a grant.') :
        make('div', {role: 'list'}, ...grants.map((grant) =>
          make('div', {class: 'item grant', role: 'listitem'},
              make('span', {}, groupOf(grant), quiet(` · ${grant.role}`),
                  vrfs.length > 1 && quiet(` · VRFs: ${vrfNames(vrfs)(grant)}`)),
              make('span', {class: 'push'}, scopeOf(grant, vrfNames(vrfs)))))),
      (isCut || !hasAll) && found.length < possible.length &&
        make('div', {class: 'card-foot quiet'}, `This ${kind} has too many networks to examine ` +
          'them all, so grants for a part of it may be missing.'));
}
