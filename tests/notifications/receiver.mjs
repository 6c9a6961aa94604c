// A webhook receiver that verifies each request with the npm package standardwebhooks.
// Usage: node receiver.mjs PORT SECRET. It appends each accepted body to the file "events" before
// it responds, so that killing it loses nothing that it has acknowledged.
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { Webhook } from 'standardwebhooks';

const [port, secret] = process.argv.slice(2);
const webhook = new Webhook(secret);

createServer((request, response) => {
  const chunks = [];
  request.on('data', (chunk) => chunks.push(chunk));
  request.on('end', () => {
    try {
      const event = webhook.verify(Buffer.concat(chunks), request.headers);
      appendFileSync('events', `${JSON.stringify([request.headers['webhook-id'], event])}\n`);
      response.writeHead(204).end();
    } catch (error) {
      console.log(`refused: ${error.message}`);
      response.writeHead(401).end(error.message);
    }
  });
}).listen(Number(port), '127.0.0.1');
