// A web application on openid-client 5, which next-auth 4 and others use. It expects RS256 unless another algorithm is registered.

import { readFileSync } from 'node:fs';
import https from 'node:https';

import { Browser, fetcher } from './browser.mjs';
import { asked, done, ensure } from './conversation.mjs';
import { load } from './packages.mjs';

const { default: { Issuer, custom, generators } } = await load('openid-client-5');
custom.setHttpOptionsDefaults({ agent: new https.Agent({ ca: readFileSync(asked.authority) }), timeout: 20_000 });
const browser = new Browser(fetcher(asked.authority));

const issuer = await Issuer.discover(asked.issuer);
const client = new issuer.Client({
  client_id: asked.client_id,
  client_secret: asked.client_secret,
  redirect_uris: [asked.redirect_uri],
  post_logout_redirect_uris: [asked.post_logout_redirect_uri],
  response_types: ['code'],
});

const [code_verifier, state, nonce] = [generators.codeVerifier(), generators.state(), generators.nonce()];
const pkce = { code_challenge: generators.codeChallenge(code_verifier), code_challenge_method: 'S256' };
const start = client.authorizationUrl({ scope: asked.scope, state, nonce, ...pkce });
const back = await browser.go(start, { stop: asked.redirect_uri, user: asked.user, password: asked.password });
ensure(back.url.startsWith(asked.redirect_uri), `the browser stands at ${back.url}: ${back.status} ${back.page}`);
const checks = { code_verifier, state, nonce, response_type: 'code' };
const tokens = await client.callback(asked.redirect_uri, client.callbackParams(back.url), checks);
const userinfo = await client.userinfo(tokens);
const refreshed = await client.refresh(tokens);
ensure(refreshed.claims().sub === userinfo.sub, 'a different user after refresh');

const left = await browser.go(client.endSessionUrl({ id_token_hint: refreshed.id_token }), { stop: asked.post_logout_redirect_uri });
ensure(left.url.startsWith(asked.post_logout_redirect_uri), `logout ends at ${left.url}: ${left.status} ${left.page}`);

done({ claims: tokens.claims(), userinfo });
