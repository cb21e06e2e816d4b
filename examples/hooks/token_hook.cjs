// A token hook that adds the user's plan as a claim, and denies tokens to users without a cost centre.

const { readFileSync } = require('node:fs');
const { createServer } = require('node:https');
const { buffer } = require('node:stream/consumers');
const { Webhook } = require('standardwebhooks');

const PLANS = new Map([['4711', 'basic'], ['4712', 'premium']]); // Replace this with a query to your billing service.

const webhook = new Webhook(process.env.HOOK_KEY);
const tls = { cert: readFileSync(process.env.TLS_CERT), key: readFileSync(process.env.TLS_KEY) };

function decide(data) {
  const plan = PLANS.get(data.attributes?.cost_centre?.[0]);
  return plan ? { decision: 'allow', claims: { plan } } : { decision: 'deny', message: 'You have no subscription.' };
}

createServer(tls, async (request, response) => {
  let data;
  try {
    ({ data } = webhook.verify(await buffer(request), request.headers));
  } catch {
    response.writeHead(401).end();
    return;
  }
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(decide(data)));
}).listen(process.env.PORT, '127.0.0.1');
