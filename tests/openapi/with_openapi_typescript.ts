// Tests the lifecycle of an allocation with the types that openapi-typescript generates.
import assert from 'node:assert/strict';

import {EventSourceParserStream} from 'eventsource-parser/stream';
import createClient from 'openapi-fetch';

import type {components, paths} from './schema';

type Change = paths['/watch']['get']['responses'][200]['content']['text/event-stream'];

async function main(): Promise<void> {
  const api = createClient<paths>({baseUrl: process.argv[2]});
  const {data: network} = await api.POST('/networks', {body: {cidr: '10.1.0.0/24'}});
  assert(network);
  const {data: stream} = await api.GET('/watch', {parseAs: 'stream'});
  assert(stream);
  // Node.js cancels a body without a reader when it collects the response.
  const texts = stream.pipeThrough(new TextDecoderStream());
  for (const hostname of ['a', 'b', 'c', 'd'])
    await api.POST('/allocations', {body: {network_id: network.id, hostname}});
  // @ts-expect-error: the types know the fields
  assert.equal((await api.POST('/networks', {body: {cdir: ''}})).error?.reason, 'UNKNOWN_FIELD');

  const listed: components['schemas']['Allocation'][] = [];
  const page = (cursor?: string) => api.GET('/allocations',
    {params: {query: {network_id: network.id, hostname: ['a', 'b', 'd'], limit: 2, cursor}}});
  let cursor: string | undefined;
  do {
    const {data, response} = await page(cursor);
    assert(data);
    listed.push(...data);
    cursor = response.headers.get('Link')?.match(/cursor=([^>]+)/)?.[1];
  } while (cursor);
  assert.deepEqual(listed.map((one) => one.ip), ['10.1.0.1', '10.1.0.2', '10.1.0.4']);

  const path = {id: listed[0].id};
  const params = {path, header: {'If-Match': `"${listed[0].revision}"`}};
  const change = () => api.PATCH('/allocations/{id}', {params, body: {description: 'Büro'}});
  assert.equal((await change()).data?.description, 'Büro');
  assert.equal((await change()).error?.reason, 'PRECONDITION_FAILED');
  await api.POST('/allocations/{id}/release', {params: {path}});

  const {data: results} = await api.POST('/transactions', {body: {operations: [
    {op: 'network.create', cidr: '10.1.1.0/24', metadata: {site: 'London'}},
    {op: 'allocation.create', network_id: '$0.id', hostname: 'e', metadata: {rack: '7'}},
  ]}});
  const made = results?.[1];
  assert(made && 'ip' in made);
  assert.equal(made.ip, '10.1.1.1');
  // @ts-expect-error: the types know the fields of each operation
  const wrong: components['schemas']['TransactionOperation'] = {op: 'vrf.create', cidr: ''};
  assert.equal((await api.POST('/transactions', {body: {operations: [wrong]}})).error?.operation, 0);
  const {data: one} = await api.POST('/allocations', {body: {network_id: made.network_id}});
  assert(one && !Array.isArray(one));
  assert.equal(one.ip, '10.1.1.2');
  const {data: racked} = await api.GET('/allocations', {params: {query: {metadata: {rack: '7'}}}});
  assert.deepEqual(racked?.map((found) => found.id), [made.id]);

  // openapi-fetch gives the bytes of a stream, and the document the type of its events.
  const seen: string[] = [];
  for await (const message of texts.pipeThrough(new EventSourceParserStream())) {
    const event: Change = JSON.parse(message.data);
    for (const {allocation} of event.changes)
      if (allocation?.id === path.id) seen.push(`${allocation.status} ${allocation.description}`);
    if (seen.length === 3) break;
  }
  assert.deepEqual(seen, ['allocated ', 'allocated Büro', 'released Büro']);
  console.log((await api.GET('/allocations/{id}', {params: {path}})).data?.status);
}

main().then(() => process.exit(0));
