// Creates random address plans, and counts their hosts address by address without the server's
// statistics. Each plan has a container with LANs, of which some have a subnet of their own.
import {api} from './browser.mjs';

const lansPerPlan = 6;
const span = (first, last) => Array.from({length: last - first + 1}, (_, i) => first + i);

/** Returns a function that gives a whole number below its argument. */
function randomFrom(seed) {
  let state = seed * 7919 + 1;
  return (limit) => (state = (state * 48_271) % 2_147_483_647) % limit;
}

/** Chooses the supply with the worst state, and among equals the fullest without named ranges. */
function figureOf({plain, named, pool}, taken, hasSubnet) {
  const count = (kind, hosts, canWarn) => {
    const [used, size] = [hosts.filter((host) => taken.has(host)).length, hosts.length];
    return {kind, used, size, shortage: canWarn ? (10 * used >= 9 * size) + (used === size) : 0};
  };
  const [{kind, used, size}] = [
    {kind: 'subnets', used: 64, size: hasSubnet ? 256 : 0, shortage: 0},
    count('dhcp', pool, true), count('static', plain.length > 0 ? plain : named, !hasSubnet)]
      .filter((one) => one.size > 0)
      .sort((a, b) => b.shortage - a.shortage || b.used / b.size - a.used / a.size);
  if (kind !== 'static') return `${kind} ${used} of ${size}`;
  const hosts = count(kind, named).used;
  const vacant = hosts < named.length ? `, ${named.length - hosts} reserved` : '';
  if (plain.length === 0) return `${kind} ${hosts} of ${hosts}${vacant}`;
  return `${kind} ${used + hosts} of ${size + hosts}${vacant}`;
}

async function addLan(base, below, figures) {
  const [cidr, hasSubnet, gateway] = [`${base}.0/24`, below(3) === 0, [1, 110, 190][below(3)]];
  const {id} = await api('networks', {cidr, gateway: `${base}.${gateway}`});
  const isAllNamed = !hasSubnet && below(5) === 0;
  const named = isAllNamed ? span(1, 254) : span(1 + below(2), 20 + below(79));
  const pool = isAllNamed || below(3) === 0 ? [] : span(100, 120 + below(50));
  for (const [hosts, more] of [[named, {reason: 'Servers'}], [pool, {tags: ['dhcp']}]])
    if (hosts.length > 0)
      await api(`networks/${id}/reservations`,
          {start: `${base}.${hosts[0]}`, end: `${base}.${hosts.at(-1)}`, ...more});
  if (hasSubnet) {
    const [subnet, count] = [await api('networks', {cidr: `${base}.192/26`}), 1 + below(62)];
    await api('allocations', {network_id: subnet.id, count});
    figures.set(subnet.cidr, `static ${count} of 62`);
  }
  const parts = {plain: [], named: [], pool: []};
  for (const host of span(1, hasSubnet ? 191 : 254).filter((one) => one !== gateway))
    parts[named.includes(host) ? 'named' : pool.includes(host) ? 'pool' : 'plain'].push(host);
  const [taken, operations, hosts] = [new Set(), [], []];
  for (const part of Object.values(parts)) {
    const percent = [5, 20, 40, 60, 80, 95, 100][below(7)];
    for (const [i, host] of part.filter((_, at) => at < 2 || below(100) < percent).entries()) {
      const ip = `${base}.${host}`;
      taken.add(host);
      if (i % 4 === 1) hosts.push({ip, evidence: part === parts.pool ? 'lease' : 'reply'});
      else operations.push({op: 'allocation.create', network_id: id, ip, force: true});
    }
  }
  await api('transactions', {operations});
  await api('observations', {trust: true, hosts});
  figures.set(cidr, figureOf(parts, taken, hasSubnet));
}

/** Returns the expected figure of each new CIDR, such as "static 200 of 253". */
export async function addSeededPlans(seeds) {
  const figures = new Map();
  for (const [i, seed] of seeds.entries()) {
    const [cidr, below] = [`10.${64 + i}.0.0/20`, randomFrom(seed)];
    await api('networks', {cidr, status: 'container', metadata: {site: `Seed ${seed}`}});
    figures.set(cidr, `subnets ${256 * lansPerPlan} of 4096`);
    for (const lan of span(1, lansPerPlan)) await addLan(`10.${64 + i}.${lan}`, below, figures);
  }
  return figures;
}
