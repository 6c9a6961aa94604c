// The screen for sites, tenants and other labels.
import {screenOf} from './api.js';
import {fill, make} from './elements.js';
import {pageHeader} from './widgets.js';

/** @param {HTMLElement} element @param {import('./screens.js').Context} context */
export async function show(element, {actions}) {
  if (!element.firstChild) fill(element, pageHeader({title: 'Sites'}), make('div', {class: 'part'}));
  await (await screenOf('labels')).showLabels(element.children[1], actions.changed);
}
