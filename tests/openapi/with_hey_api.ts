// Tests the lifecycle of an allocation with the client that @hey-api/openapi-ts generates.
import assert from 'node:assert/strict';

import {type Allocation, getAllocations, getAllocationsId, getWatch, patchAllocationsId,
  postAllocations, postAllocationsIdRelease, postImport, postNetworks} from './hey';
import {client} from './hey/client.gen';

async function main(): Promise<void> {
  client.setConfig({baseUrl: process.argv[2]});
  const {data: network} = await postNetworks({body: {cidr: '10.2.0.0/24'}, throwOnError: true});
  for (const hostname of ['a', 'b', 'c', 'd'])
    await postAllocations({body: {network_id: network.id, hostname}, throwOnError: true});
  // @ts-expect-error: the types know the fields
  assert.equal((await postNetworks({body: {cdir: ''}})).error?.reason, 'UNKNOWN_FIELD');
  const imported = await postImport({query: {format: 'netbox'}, body: [{prefix: '10.3.0.0/24'}]});
  assert.equal(imported.data?.created, 1);

  const listed: Allocation[] = [];
  let cursor: string | undefined;
  do {
    const query = {network_id: network.id, hostname: ['a', 'b', 'd'], limit: 2, cursor};
    const {data, response} = await getAllocations({query, throwOnError: true});
    listed.push(...data);
    cursor = response.headers.get('Link')?.match(/cursor=([^>]+)/)?.[1];
  } while (cursor);
  assert.deepEqual(listed.map((one) => one.ip), ['10.2.0.1', '10.2.0.2', '10.2.0.4']);

  const path = {id: listed[0].id};
  const headers = {'If-Match': `"${listed[0].revision}"`};
  const change = () => patchAllocationsId({path, headers, body: {description: 'Büro'}});
  assert.equal((await change()).data?.description, 'Büro');
  assert.equal((await change()).error?.reason, 'PRECONDITION_FAILED');
  await postAllocationsIdRelease({path, throwOnError: true});

  const end = new AbortController();
  const {stream} = await getWatch({query: {since: `${network.revision}`}, signal: end.signal});
  const seen: string[] = [];
  for await (const event of stream) {
    for (const {allocation} of event.changes)
      if (allocation?.id === path.id) seen.push(`${allocation.status} ${allocation.description}`);
    if (seen.length === 3) break;
  }
  end.abort();
  assert.deepEqual(seen, ['allocated ', 'allocated Büro', 'released Büro']);
  console.log((await getAllocationsId({path})).data?.status);
}

main().then(() => process.exit(0));
