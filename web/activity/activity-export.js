// The export of the Activity screen, with one row for each entry of the history.
import {read, readNext, screenOf} from '../core/api.js';
import {say} from '../core/elements.js';

const {exportedMax, saveRows} = await screenOf('table/table-tools');

const pageSize = 1000; // the maximum page size of GET /history
const header = ['time', 'user', 'action', 'object', 'details', 'changes', 'message', 'revision',
  'vrf'];

const valueOf = (/** @type {unknown} */ value) => String(value ?? '') || '(empty)';

/** @param {Api.HistoryItem} entry */
function lineOf({timestamp, user, action, name, resource, details, changes, message, revision,
  vrf = '', predecessor: former}) {
  const fields = former ?
    [`${former.cause === 'move' ? 'moved' : 'restored'} from ${former.name ?? former.resource}`] :
    changes?.map((one) => `${one.field}: ${valueOf(one.old)} → ${valueOf(one.new)}`);
  return [timestamp, user, action, name || resource, details ?? '',
    fields?.join('; ') ?? '(no longer kept)', message ?? '', String(revision), vrf];
}

/**
 * Downloads the entries that match a query, newest first.
 * @param {import('../core/api.js').Query} query
 * @param {'csv' | 'xlsx'} format
 */
export async function exportChanges(query, format) {
  /** @type {import('../core/api.js').Answer<Api.HistoryItem[]>} */
  let page = await read('history', {...query, limit: pageSize});
  const lines = page.data.map(lineOf);
  while (page.next && lines.length < exportedMax) {
    say('Preparing the export …');
    page = await readNext(page.next);
    lines.push(...page.data.map(lineOf));
  }
  await saveRows(`activity.${format}`, header, lines,
      page.next ? 'The oldest changes are missing. Export a shorter period.' : '');
}
