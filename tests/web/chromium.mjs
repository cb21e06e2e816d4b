// A user in Chromium. Every page is checked with axe at desktop and phone widths.

import { isIP } from 'node:net';
import { readFileSync } from 'node:fs';
import https from 'node:https';
import { join } from 'node:path';
import { text as bodyOf } from 'node:stream/consumers';

import { asked, done, ensure, turn } from './conversation.mjs';
import { clickAndLoad, closed, look as lookAt, onFirstScreen, openWindow } from './page_checks.mjs';

// ---- the client that the user signs in to ---------------------------------------------------------------------------

const visits = [];
/** The client redirects users on to another host, as clients that serve several hosts do. */
const welcome = new URL('/welcome', asked.application.replace('127.0.0.1', 'localhost')).href;
const application = https.createServer(
  { cert: readFileSync(join(asked.server, 'server.pem')), key: readFileSync(join(asked.server, 'server.key')) },
  async (request, response) => {
    const url = new URL(request.url, asked.application);
    if (url.pathname === '/callback') {
      const parameters = request.method === 'POST' ? new URLSearchParams(await bodyOf(request)) : url.searchParams;
      visits.push({ ...Object.fromEntries(parameters), method: request.method });
      response.writeHead(303, { location: welcome }).end();
      return;
    }
    response.writeHead(200, { 'content-type': 'text/html' }).end('<!doctype html><title>application</title><h1>Back</h1>');
  },
);
await new Promise((listening) => application.listen(Number(new URL(asked.application).port), '127.0.0.1', listening));

const authorize = (further = {}) => {
  const url = new URL('/authorize', asked.issuer);
  const parameters = { response_type: 'code', client_id: asked.client_id, redirect_uri: asked.redirect_uri, scope: asked.scope, state: 'state' };
  const pkce = { code_challenge: asked.challenge, code_challenge_method: 'S256' };
  url.search = new URLSearchParams({ ...parameters, ...pkce, ...further });
  return url.href;
};

// ---- the user -------------------------------------------------------------------------------------------------------

const page = await openWindow();

/** Checks the page, then switches to another node. */
async function look(name) {
  await lookAt(page, name);
  await turn();
}

const submitted = async (form = page.locator('form[method=post]').first()) => clickAndLoad(form.locator('button:not([name=abort])').first());
const at = (path) => new URL(page.url()).origin === new URL(asked.issuer).origin && new URL(page.url()).pathname.startsWith(path);
const here = async () => `${page.url()}: ${(await page.locator('body').innerText()).slice(0, 300)}`;

async function login(user, password) {
  await page.fill('input[name=username]', user);
  await page.fill('input[name=password]', password);
  await submitted(page.locator('form:has(input[name=password])'));
}

/** Returns the last request to the client, once the browser has returned there. */
async function visited(count) {
  await page.waitForURL(welcome).catch(async () => ensure(false, `not sent back: ${await here()}`));
  ensure(visits.length === count, `${visits.length} visits, not ${count}`);
  ensure(visits.at(-1).iss === asked.issuer, `iss is ${visits.at(-1).iss}`);
  return visits.at(-1);
}

// The first administrator's page: prefetching it changes nothing, using it sets the password.
await page.goto(asked.link);
await page.goto(asked.link);
await look('first-administrator');
for (const field of await page.locator('input[type=password]').all()) await field.fill(asked.password);
await submitted();
const canUsePasskeys = !isIP(new URL(asked.issuer).hostname);
ensure(at(canUsePasskeys ? '/login/factor/new' : '/overview'), `after the first page: ${await here()}`);
await look('login-after-link');
if (canUsePasskeys) await clickAndLoad(page.getByRole('link', { name: 'Not now' }));
ensure(at('/overview'), `the new password does not sign in: ${await here()}`);
await page.context().clearCookies();
await page.goto(asked.link);
await look('link-used');

// A wrong password, then the correct one.
await page.goto(authorize());
ensure(at('/login'), `no login page: ${await here()}`);
await look('login');
const top = async () => (await page.locator('main').boundingBox()).y;
const before = await top();
await login(asked.user, 'not the password');
ensure(at('/login'), `after a wrong password: ${await here()}`);
ensure((await page.locator('input[name=username]').inputValue()) === asked.user, 'what was typed is lost');
ensure((await page.locator('[role=alert]:visible').count()) > 0, `no word about the wrong password: ${await here()}`);
ensure((await top()) === before, 'the error moves the card');
await look('login-rejected');
await login(asked.user, asked.password);

// Denied, approved, remembered.
ensure(at('/consent'), `no consent page: ${await here()}`);
ensure(await onFirstScreen(page, '[name=authorize]'), 'the button is not visible without scrolling');
await look('consent');
await clickAndLoad(page.locator('[name=abort]'));
ensure((await visited(1)).error === 'access_denied', `denied: ${JSON.stringify(visits)}`);
await turn();
await page.goto(authorize());
ensure(at('/consent'), `no second consent page: ${await here()}`);
await submitted(page.locator('form:has([name=abort])'));
ensure((await visited(2)).code, `approved: ${JSON.stringify(visits)}`);
await turn();
await page.goto(authorize());
ensure((await visited(3)).code, `remembered: ${JSON.stringify(visits)}`);
await turn();
await page.goto(authorize({ prompt: 'none' }));
ensure((await visited(4)).code, `without a page: ${JSON.stringify(visits)}`);

// The response is posted by a self-submitting page.
const state = '"><script>alert(1)</script>';
await page.goto(authorize({ response_mode: 'form_post', state }), { waitUntil: 'commit' });
const posted = await visited(5);
ensure(posted.method === 'POST' && posted.code && posted.state === state, `posted: ${JSON.stringify(posted)}`);

// A request whose error must not be redirected to the client.
await page.goto(authorize({ redirect_uri: 'https://elsewhere.test/' }));
ensure(new URL(page.url()).pathname === '/authorize', `an error page: ${await here()}`);
await look('error');
// Chromium logs the status of that page, of the used link and of the failed sign-in.
const expected = (text) => /status of 4(00|01|03|10)/.test(text);

// The account page, then sign-out.
await page.goto(new URL('/account', asked.issuer).href);
await look('account');
await page.goto(new URL('/logout', asked.issuer).href);
await look('logout');
await submitted();
await look('signed-out');
await page.goto(authorize({ prompt: 'none' }));
ensure((await visited(6)).error === 'login_required', `after logout: ${JSON.stringify(visits)}`);

// A user whose password was set by an administrator.
await page.goto(authorize());
await login(asked.new_user, asked.temporary);
ensure(at('/login/password'), `no page for another password: ${await here()}`);
await look('choose-password');
for (const field of await page.locator('input[type=password]').all()) await field.fill(asked.password);
await submitted();
ensure(at('/consent'), `not sent on to the application: ${await here()}`);

const screenshots = await closed(expected);
done({ screenshots, code: visits[1].code });
