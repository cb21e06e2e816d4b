// A minimal client on npm's openid-client, configured only by the environment variables
// that `woad dev` writes. A user signs in to it with Chromium.

import http from 'node:http';

import { load } from './packages.mjs';

const client = await load('openid-client');
const { default: playwright } = await load('playwright-core');
const { OIDC_ISSUER, OIDC_CLIENT_ID, OIDC_CLIENT_SECRET, OIDC_USER, OIDC_PASSWORD, CHROMIUM } = process.env;

const application = http.createServer((_, response) => response.writeHead(200, { 'content-type': 'text/html' }).end('<h1>Back</h1>'));
await new Promise((listening) => application.listen(0, 'localhost', listening));
const redirect_uri = `http://localhost:${application.address().port}/callback`;

const options = { execute: [client.allowInsecureRequests] };
const config = await client.discovery(new URL(OIDC_ISSUER), OIDC_CLIENT_ID, OIDC_CLIENT_SECRET, undefined, options);
const pkceCodeVerifier = client.randomPKCECodeVerifier();
const start = client.buildAuthorizationUrl(config, {
  redirect_uri,
  scope: 'openid profile email offline_access',
  code_challenge: await client.calculatePKCECodeChallenge(pkceCodeVerifier),
  code_challenge_method: 'S256',
});

const chromium = await playwright.chromium.launch({ executablePath: CHROMIUM, args: ['--no-sandbox', '--disable-gpu'] });
const page = await chromium.newPage();
await page.goto(start.href);
await page.fill('input[name=username]', OIDC_USER);
await page.fill('input[name=password]', OIDC_PASSWORD);
await page.press('input[name=password]', 'Enter');
await page.locator('form:has([name=abort]) button:not([name=abort])').first().click();
await page.waitForURL(`${redirect_uri}?**`);

const tokens = await client.authorizationCodeGrant(config, new URL(page.url()), { pkceCodeVerifier, idTokenExpected: true });
const refreshed = await client.refreshTokenGrant(config, tokens.refresh_token);
const userinfo = await client.fetchUserInfo(config, refreshed.access_token, tokens.claims().sub);
await chromium.close();
application.close();
process.stdout.write(JSON.stringify(userinfo), () => process.exit(0));
