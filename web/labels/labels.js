// The forms for sites, tenants, roles, VLAN groups and tags, including the merge of two of them.
import {Refusal, read, screenOf, write} from '../core/api.js';
import {counted, make} from '../core/elements.js';
import {go} from '../core/place.js';
import {actionButton} from '../core/widgets.js';

const [{Objection, ask, reviewedWrite, withoutWarnings},
  {bodyOf, invalid, labelKinds, metadataField, more, patchOf, textField},
  {readAll}, {confirmChange, editCheck}] = await Promise.all([screenOf('forms/dialogs'),
  screenOf('forms/fields'), screenOf('core/cards'), screenOf('forms/changed')]);

/** @typedef {Api.Label['kind']} Kind */

/** @type {Record<Kind, string>} */
export const kinds = {...labelKinds, tag: 'Tag'};
export const nounOf = (/** @type {Kind} */ kind) => (kind === 'vlan_group' ? kinds[kind] : kind);

/**
 * Returns the URL parts for a label's page. Without a name, they lead to the list of all labels of
 * that kind.
 * @param {Kind} kind
 */
export const placeOf = (kind, name = '') => (kind === 'site' || kind === 'tenant' ?
  {view: `${kind}s`, cidr: name} : {view: 'labels', cidr: name ? `${kind}/${name}` : kind});

/** @param {Kind} kind */
function fieldsOf(kind) {
  const named = [textField('name', 'Name', {required: true}),
    textField('description', 'Description')];
  const others = more([textField('slug', 'Slug', {hint: 'By default, it follows the name.'}),
    ...(kind === 'site' || kind === 'vlan_group' ? [{name: 'metadata.vid_ranges',
      label: 'VID ranges', hint: 'Example: 100-199,300-399. By default, every VID is allowed.',
      of: (/** @type {Api.Label} */ label) => label.metadata?.vid_ranges ?? ''}] : [])]);
  // Keep the metadata rows visible, because they hold a site's street address and contacts.
  return [...named, metadataField(others), ...others];
}

/** @param {Kind} kind @param {string} name @returns {Promise<Api.Label[]>} */
export const readAlike = async (kind, name) => (await read('labels', {kind, like: name})).data;

/** @param {Kind} kind @returns {Promise<Api.Label | null>} */
export const createLabel = (kind) => ask(`New ${nounOf(kind)}`, 'Create', fieldsOf(kind),
    async (values, once) => {
      const alike = await readAlike(kind, values.name);
      const isExact = alike.some(({name}) => name === values.name);
      if (alike.length > 0 && !isExact && !once.accepted.has('SIMILAR_LABEL'))
        throw new Objection('SIMILAR_LABEL', `The ${nounOf(kind)} ${alike[0].name} already ` +
          'exists, and its name differs only in case.');
      return (await reviewedWrite('POST', 'labels', bodyOf({...values, kind}),
          {...once, review: (trial) => once.review(withoutWarnings(trial, 'SIMILAR_LABEL'))})).data;
    }, {said: ({name}) => `Created ${nounOf(kind)} ${name}.`});

/** Returns the sentences that describe a merge. @param {Api.Label} label @param {Api.Label} into */
async function previewMerge(label, into) {
  /** @type {{data: Api.LabelMerge, warnings: string[]}} */
  const {data: report, warnings} =
    await write('POST', `labels/${label.id}/merge`, {into: into.id, dry_run: true}, {key: ''});
  const users = /** @type {[number, string][]} */ ([[report.networks, 'network'],
    [report.allocations, 'allocation'], [report.reservations, 'reservation'], [report.vlans,
      'VLAN']])
      .filter(([count]) => count > 0).map(([count, noun]) => counted(count, noun));
  return [users.length === 0 ? `No object uses ${label.name}.` :
    `${users.join(', ').replace(/, (?!.*, )/, ' and ')} will move from ${label.name} to ` +
      `${into.name}.`, ...warnings, ...report.warnings];
}

/**
 * Returns the function that merges this label into another, unless it has been edited.
 * @param {Api.Label} label
 * @returns {(into: Api.Label, once: import('../forms/dialogs.js').Once) => Promise<Api.Label>}
 */
function mergerOf(label) {
  const check = editCheck('labels', [label]);
  return async (into, once) => {
    await check(once);
    const path = `labels/${label.id}/merge`;
    return (await reviewedWrite('POST', path, {into: into.id}, once)).data.label;
  };
}

/**
 * Opens the dialog that merges this label into another. Resolves with the label that remains.
 * @param {Api.Label} label
 */
export async function mergeLabel(label, proposal = '') {
  const noun = nounOf(label.kind);
  /** @type {Api.Label[]} */
  const others = (await readAll('labels', {kind: label.kind}))
      .filter((/** @type {Api.Label} */ {id}) => id !== label.id);
  const named = (/** @type {string} */ name) => others.find((one) => one.name === name);
  const hasVlans = label.kind === 'site' || label.kind === 'vlan_group';
  const merge = mergerOf(label);
  return ask(`Merge ${noun} ${label.name}`, 'Merge', [{name: 'into', label: 'Merge into',
    value: proposal, required: true, hint: `The ${noun} that remains.`,
    suggest: async () => others.map(({name}) => [name]).sort()}], async ({into}, once) => {
    const other = named(into);
    if (!other) throw invalid(`There is no other ${noun} named "${into}".`);
    return merge(other, once);
  }, {said: ({name}) => `Merged ${label.name} into ${name}.`,
    text: `Everything that uses ${label.name} gets the other ${noun}, and ${label.name} is ` +
      `deleted.${hasVlans ? ' Two VLANs with the same VID become one.' : ''}`,
    preview: async ({into}) => {
      const other = named(into);
      return other ? make('div', {}, ...(await previewMerge(label, other)).map(
          (text, i) => make('p', {class: i > 0 && 'warn'}, text))) : null;
    }});
}

/**
 * Opens the dialog that edits a label. If the user enters the name of another label, the dialog
 * offers to merge the two.
 * @param {Api.Label} label
 * @returns {Promise<Api.Label | null>}
 */
export async function editLabel(label) {
  const {id, kind} = label;
  const version = await read(`labels/${id}`);
  const fields = fieldsOf(kind);
  /** @type {Api.Label | undefined} */
  let other;
  const merge = mergerOf(version.data);
  return ask(`Edit ${nounOf(kind)} ${label.name}`, 'Save', fields, async (values, once) => {
    if (other && once.accepted.has('exists')) return merge(other, once);
    try {
      return (await reviewedWrite('PATCH', `labels/${id}`, patchOf(values, version.data, fields),
        once)).data;
    } catch (error) {
      if (!(error instanceof Refusal) || error.reason !== 'LABEL_EXISTS' ||
        !values.name) throw error;
      [other] = (await read('labels', {kind, name: values.name})).data;
      if (!other) throw error;
      throw new Objection('exists', [`The ${nounOf(kind)} ${other.name} already exists, but you ` +
        'can merge the two.', ...await previewMerge(label, other),
      ...(Object.keys(values).length > 1 ? ['A merge does not save your other edits.'] : []),
      ].join(' '), `Merge into ${other.name}`);
    }
  }, {version, current: () => read(`labels/${id}`),
    said: (saved) => (saved.id === id ? `Saved ${saved.name}.` :
      `Merged ${label.name} into ${saved.name}.`),
    subtitle: `A new name is applied to every object that uses this ${nounOf(kind)}.`});
}

/** @param {Api.Label} label */
export function deleteLabel(label) {
  const {id, kind, name, use_count: uses} = label;
  return confirmChange(`Delete ${nounOf(kind)} ${name}`, 'Delete', `labels/${id}`, label,
      {said: () => `Deleted ${name}.`, isReady: () => !uses,
        text: uses ? `This ${nounOf(kind)} is used by ${counted(uses, 'object')}. Change them ` +
          `first, or merge it into another ${nounOf(kind)}.` :
            `No object uses this ${nounOf(kind)}.`});
}

/**
 * Returns a warning about labels whose names differ only in case. It offers to merge the least used
 * label into the most used one.
 * @param {Api.Label[]} alike
 * @param {() => Promise<void>} changed
 */
export function caseNotice(alike, changed) {
  const sorted = alike.toSorted((a, b) => (b.use_count ?? 0) - (a.use_count ?? 0));
  const [kept, merged] = [sorted[0], sorted[sorted.length - 1]];
  return make('div', {class: 'notice warn line alike', 'data-id': merged.id},
      make('p', {}, `The ${nounOf(kept.kind)}s `, make('b', {}, kept.name), ' and ',
          make('b', {}, merged.name), ' differ only in case.'),
      actionButton({text: 'Merge', needs: 'catalog', act: async () => {
        const label = await mergeLabel(merged, kept.name);
        if (!label) return;
        go(placeOf(label.kind, label.name));
        await changed();
      }}, 'do push'));
}
