// Masks the values of secret columns in the report of a dry run. The server masks only their cells,
// because programs read the other members. The CLI does the same in import_secrets.cpp.

/** @typedef {import('./preview.js').Report} Report */

const mask = '•••';

/**
 * Masks a title such as "vrf blue", "network 10.0.0.0/24 in blue" or "VLAN 5 in Leeds".
 * @param {string} title
 * @param {Set<string>} keys the names of the secret values
 */
function maskedTitle(title, keys) {
  const hidesGroup = keys.has('metadata.site') || keys.has('metadata.vlan_group');
  const [, kind, number, place] =
    /^(network|allocation|reservation|VLAN) (?!group )(\S+)(?: in (.*))?$/s.exec(title) ?? [];
  if (!kind)
    return title.replace(/^(VLAN group|\S+) .*/s, (text, noun) => (keys.has('name') ||
      (noun === 'VLAN group' ? hidesGroup : keys.has(`metadata.${noun}`)) ?
      `${noun} ${mask}` : text));
  const isVlan = kind === 'VLAN';
  return `${kind} ${isVlan && keys.has('metadata.vlan') ? mask : number}` +
    (place ? ` in ${(isVlan ? hidesGroup : keys.has('vrf')) ? mask : place}` : '');
}

/**
 * Changes the report in place.
 * @param {Report} report
 * @param {(header: string) => string | undefined} chosenField
 */
export function maskSecrets({tables = [], columns = [], rows = [], warnings = [], new: added},
    chosenField) {
  // A column is reported as metadata if its rows lack the field that the user has chosen.
  const chosenKeys = (/** @type {string | undefined} */ field) =>
    (field ? [field, `metadata.${field}`] : []);
  const keys = new Set([...columns, ...tables.flatMap((table) => table.columns)].flatMap(
      ({header, secret_keys: known}) => known?.concat(chosenKeys(chosenField(header))) ?? []));
  for (const one of [...rows, ...warnings]) one.detail &&= one.masked_detail ?? one.detail;
  if (keys.has('metadata.site')) added?.sites.names.fill(mask);
  if (keys.has('metadata.tenant')) added?.tenants.names.fill(mask);
  if (added) added.vlans.names = added.vlans.names.map((name) => maskedTitle(name, keys));
  for (const row of rows) row.object &&= maskedTitle(row.object, keys);
  // The warnings in the response's headers have no masked form, and name a value as KEY=VALUE.
  const keyAndValue = /(?<=metadata )([^=]+)=.*(?= cannot be used)/s;
  for (const one of warnings)
    one.detail = one.detail?.replace(keyAndValue,
        (text, key) => (keys.has(`metadata.${key}`) ? `${key}=${mask}` : text));
  for (const {values, fields} of rows)
    for (const key of keys) {
      if (values?.[key]) values[key] = mask;
      if (fields?.[key]) fields[key] = fields[key].map((value) => value && mask);
    }
}
