// The screen of a VRF without networks. It offers three ways to start.
import {commandLine, newKey, read, screenOf, shellWord, write} from '../core/api.js';
import {definitions} from '../core/custom-fields.js';
import {fill, icon, make} from '../core/elements.js';
import {actionButton} from '../core/widgets.js';

/**
 * @param {HTMLElement} element
 * @param {import('../shell/screens.js').Context} context
 * @param {boolean} areAllEmpty whether the other VRFs have no networks either
 */
export async function show(element, {place: {vrf}, actions}, areAllEmpty) {
  // A custom field could refuse the sample data.
  const hasSample = vrf === 'default' && definitions.length === 0;
  if (element.querySelector(`.first-run[data-sample=${hasSample}]`)) return;
  const key = newKey();
  const loadSample = async () => {
    const [{announce}, {data}] =
      await Promise.all([screenOf('forms/dialogs'), read('sample-plan')]);
    const {revision} = await write('POST', 'transactions', data, {key, message: 'Sample data'});
    announce('The sample data was loaded. Until you change it, you can undo this in Activity.',
        revision);
    await actions.changed();
  };
  /**
   * @param {import('../core/elements.js').Icon} name
   * @param {string} title
   * @param {string} text
   * @param {import('../core/widgets.js').Action} action
   */
  const choice = (name, title, text, action, className = 'do') => make('section', {class: 'card'},
      make('span', {class: 'badge desktop'}, icon(name)), make('h2', {}, title),
      make('p', {class: 'quiet'}, text), actionButton(action, className));
  const onVrf = (/** @type {'editVrf' | 'deleteVrf'} */ name) => async () => {
    const result = await (await screenOf('networks/network-forms'))[name](vrf);
    if (!result) return;
    actions.choose('', result.name ?? 'default');
    await actions.changed();
  };
  const addNetwork = async () => {
    const made = await (await screenOf('networks/network-forms')).makeFirstNetwork(vrf);
    if (!made) return;
    actions.choose(made[0].cidr, made[0].vrf);
    await actions.changed();
  };
  const isDefault = vrf === 'default';
  fill(element, make('div', {class: 'first-run', 'data-sample': String(hasSample)},
      make('div', {class: 'halves desktop', 'aria-hidden': 'true'},
          ...['10.0.0.0/9', '10.128.0.0/10', '/11', 'free'].map((text) => make('span', {}, text))),
      make('h1', {}, 'Start your address plan'),
      make('p', {class: 'quiet'},
          isDefault && areAllEmpty ? 'There are no networks yet.' :
            `The VRF ${vrf} has no networks yet.`),
      make('div', {class: 'choices'},
          choice('plus', 'Start from scratch',
              'Enter your largest block, such as 10.0.0.0/8, and then divide it into subnets.',
              {text: 'Add a network', needs: 'editor', key: 'n', position: {vrf}, act: addNetwork},
              'do first'),
          choice('load', 'Bring your data',
              'Import a spreadsheet, or an export from NetBox or phpIPAM. You see a preview first.',
              {text: 'Import a file', needs: 'editor',
                act: async () =>
                  (await screenOf('import/import')).importText(vrf, actions.changed)}),
          hasSample && choice('grid', 'Look around first',
              'Explore a small company. Undo removes it until you change it. For a temporary ' +
                'copy with history and observations, run "ipam demo".',
              {text: 'Load sample data', needs: 'catalog', act: loadSample})),
      make('p', {class: 'quiet'}, 'Or use the command line: ',
          make('code', {}, commandLine('network add 10.0.0.0/8 --status container' +
            (isDefault ? '' : ` --vrf ${shellWord(vrf)}`)))),
      !isDefault && make('div', {class: 'buttons'},
          actionButton({text: 'Edit VRF', needs: 'catalog', act: onVrf('editVrf')}, 'plain'),
          actionButton({text: 'Delete VRF', needs: 'catalog', act: onVrf('deleteVrf')}, 'plain'))));
}
