// Masks the values of secret columns in the report of a dry run. The server masks only their cells,
// because programs read the other members.

/**
 * @typedef {import('./preview.js').Report} Report
 * @typedef {import('./sheet-rows.js').Table} Table
 */

const mask = '•••';
const quotedString = /"((?:[^"\\]|\\.)*)"/g;

/**
 * Marks the secret columns in the tables of a 1.7.0 node, which only masks their cells.
 * @param {Table[]} tables
 * @param {(field: string) => boolean} isDefined whether a field is built in or custom
 */
export function markMaskedColumns(tables, isDefined) {
  for (const {columns, rows} of tables) {
    const read = rows.filter(({state}) => ['used', 'refused'].includes(state));
    columns.forEach((column, at) => {
      const {header, field, secret} = column;
      const values = read.map(({cells}) => cells[at]).filter(Boolean);
      if (secret || values.length === 0 || values.some((text) => text !== mask)) return;
      Object.assign(column, {secret: true, secret_keys: field === 'ignore' ? [] : [field],
        suggest_ignore: field.startsWith('metadata.') && !header.startsWith('metadata.') &&
          !isDefined(field)});
    });
  }
}

/** Changes the report in place. @param {Report} report */
export function maskSecrets({tables = [], columns = [], rows = [], warnings = []}) {
  const all = [...columns, ...tables.flatMap((table) => table.columns)];
  const stored = all.filter(({secret_keys: keys}) => keys?.length);
  const keys = new Set(stored.flatMap((column) => column.secret_keys ?? []));
  const names = [...new Set([...stored.map(({header}) => header),
    ...[...keys].map((key) => key.replace(/^metadata\./, ''))].map((name) => name.toLowerCase()))];
  const harmless = new Set([...names, ...all.map(({header}) => header.toLowerCase())]);
  // A message about a secret column may quote its old or its new value.
  for (const one of [...rows, ...warnings]) {
    const text = one.detail?.toLowerCase() ?? '';
    if (names.some((name) => text.includes(name)))
      one.detail = one.detail?.replace(quotedString,
          (quoted, inner) => (harmless.has(inner.toLowerCase()) ? quoted : mask));
  }
  for (const {values, fields} of rows)
    for (const key of keys) {
      if (values?.[key]) values[key] = mask;
      if (fields?.[key]) fields[key] = fields[key].map((value) => value && mask);
    }
}
