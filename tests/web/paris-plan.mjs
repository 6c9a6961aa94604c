// Names and locators for the address plan that allocations.mjs begins on an empty server, and that
// the parts subnets, history and vlans continue.
import {api} from './browser.mjs';

export const at = (cidr, more = '') => ({hash: `#/vrf/default/net/${cidr}${more}`});
export const users = '10.100.20.0/24';
export const holder = async (ip) => (await api(`addresses/${ip}`)).allocation;
export const sheet = (page) => page.getByRole('complementary');
export const markup = '<img src=x onerror=document.title="evil">';
