// A FAPI 2.0 client on npm's openid-client: it authenticates with a key, signs and pushes
// its request, receives the response by form post, and holds sender-constrained tokens.

import { createPrivateKey } from 'node:crypto';

import { Browser, fetcher } from './browser.mjs';
import { asked, done, ensure } from './conversation.mjs';
import { load } from './packages.mjs';

const client = await load('openid-client');
const fetch = fetcher(asked.authority);
const der = createPrivateKey(asked.key).export({ format: 'der', type: 'pkcs8' });
const key = await crypto.subtle.importKey('pkcs8', der, { name: 'ECDSA', namedCurve: 'P-256' }, false, ['sign']);
const config = await client.discovery(new URL(asked.issuer), asked.client_id, undefined, client.PrivateKeyJwt(key), {
  [client.customFetch]: fetch,
});
client.enableNonRepudiationChecks(config);
const options = { DPoP: client.getDPoPHandle(config, await client.randomDPoPKeyPair('ES256')) };
const thief = { DPoP: client.getDPoPHandle(config, await client.randomDPoPKeyPair('ES256')) };

const verifier = client.randomPKCECodeVerifier();
// The value is returned intact, as text, although it is embedded in a page.
const state = `"><script>alert('${client.randomState()}')</script>`;
const nonce = client.randomNonce().padEnd(64, 'n');
const signed = await client.buildAuthorizationUrlWithJAR(
  config,
  {
    redirect_uri: asked.redirect_uri,
    scope: asked.scope,
    code_challenge: await client.calculatePKCECodeChallenge(verifier),
    code_challenge_method: 'S256',
    response_mode: 'form_post',
    state,
    nonce,
  },
  key,
);
const start = await client.buildAuthorizationUrlWithPAR(config, signed.searchParams, options);
const back = await new Browser(fetch).go(start, { stop: asked.redirect_uri, user: asked.user, password: asked.password });
ensure(back.url === asked.redirect_uri && back.posted, `the browser stands at ${back.url}: ${back.status} ${back.page}`);
const again = await new Browser(fetch).go(start);
ensure(again.status === 400, `the pushed request opens again: ${again.url} ${again.status}`);

const answer = new Request(back.url, { method: 'POST', body: back.posted });
const checks = { pkceCodeVerifier: verifier, expectedState: state, expectedNonce: nonce, idTokenExpected: true };
const tokens = await client.authorizationCodeGrant(config, answer, checks, undefined, options);
ensure(tokens.token_type === 'dpop', `a token of type ${tokens.token_type}`);
const { sub } = tokens.claims();
const userinfo = await client.fetchUserInfo(config, tokens.access_token, sub, options);
for (const [who, without] of [['a bearer', undefined], ['another key', thief]]) {
  const status = await client.fetchUserInfo(config, tokens.access_token, sub, without).then(() => 200, (error) => error.status);
  ensure(status === 401, `${who} gets ${status}`);
}
const refreshed = await client.refreshTokenGrant(config, tokens.refresh_token, undefined, options);
const told = await client.tokenIntrospection(config, refreshed.access_token);
ensure(told.cnf?.jkt === (await options.DPoP.calculateThumbprint()), `introspection says ${JSON.stringify(told)}`);

done({ claims: tokens.claims(), userinfo });
