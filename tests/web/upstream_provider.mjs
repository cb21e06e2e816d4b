// npm's oidc-provider as an upstream provider. Its interactions need no input: they sign in the user `una`.
//
//   node upstream_provider.mjs DIRECTORY PORT WOAD_ISSUER
//
// DIRECTORY holds server.pem and server.key. `GET /control?NAME=VALUE` changes and returns the `control` object below.

import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';

import { load } from './packages.mjs';

const { default: Provider } = await load('oidc-provider');
const [directory, port, woad] = process.argv.slice(2);
const issuer = `https://127.0.0.1:${port}`;
const [PASSWORD, MFA] = ['urn:example:password', 'urn:example:mfa'];
// `age` is the number of seconds by which a new sign-in is backdated; `logins` counts the sign-ins.
const control = { age: 0, userinfo_status: 200, logins: 0 };

const client = (client_id, metadata) => ({
  client_id,
  client_secret: 'secret of the upstream client',
  redirect_uris: [`${woad}/login/with/uni/back`],
  post_logout_redirect_uris: [`${woad}/login/with/uni/signed-out`],
  ...metadata,
});
const profile = { oid: 'object-1', preferred_username: 'una', name: 'Una Berg', groups: ['cms'] };
const provider = new Provider(issuer, {
  clients: [
    client('woad'),
    client('with-auth-time', { require_auth_time: true, default_acr_values: [PASSWORD] }),
    client('signed-userinfo', { userinfo_signed_response_alg: 'RS256' }),
    client('other-subject', { subject_type: 'pairwise' }),
  ],
  acrValues: [PASSWORD, MFA],
  claims: { email: ['email', 'email_verified'], profile: Object.keys(profile) },
  subjectTypes: ['public', 'pairwise'],
  pairwiseIdentifier: (_, account) => `pairwise-${account}`,
  features: { devInteractions: { enabled: false }, jwtUserinfo: { enabled: true } },
  findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, email: 'una@uni.example', email_verified: true, ...profile }) }),
});

async function interact(request, response) {
  const { prompt, params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId: 'una', clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  const result = { consent: { grantId: await grant.save() } };
  if (prompt.name === 'login') {
    control.logins += 1;
    const acr = params.acr_values === MFA ? MFA : PASSWORD;
    result.login = { accountId: 'una', acr, ts: Math.floor(Date.now() / 1000) - control.age };
  }
  await provider.interactionFinished(request, response, result);
}

const serve = provider.callback();
const tls = { cert: readFileSync(`${directory}/server.pem`), key: readFileSync(`${directory}/server.key`) };
createServer(tls, (request, response) => {
  const url = new URL(request.url, issuer);
  // The tests' browser uses another host name, from which the provider would build its redirects.
  request.headers.host = url.host;
  if (url.pathname === '/control') {
    url.searchParams.forEach((value, name) => (control[name] = Number(value)));
    return response.end(JSON.stringify(control));
  }
  if (url.pathname === '/me' && control.userinfo_status !== 200) return response.writeHead(control.userinfo_status).end();
  return url.pathname.startsWith('/interaction/') ? interact(request, response) : serve(request, response);
}).listen(Number(port), '127.0.0.1');
