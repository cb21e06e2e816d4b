// Checks every page that users can see, in every state that a single node can produce.

import { join } from 'node:path';

import { asked, done, ensure } from './conversation.mjs';
import { clickAndLoad, closed, look, onFirstScreen, openWindow } from './page_checks.mjs';

const at = (path, issuer = asked.issuer) => new URL(path, issuer).href;
const authorize = (client, further = {}) => {
  const url = new URL('/authorize', asked.issuer);
  const parameters = { response_type: 'code', client_id: client.id, redirect_uri: client.redirect_uri, scope: client.scope };
  const pkce = { state: 'state', code_challenge: asked.challenge, code_challenge_method: 'S256' };
  url.search = new URLSearchParams({ ...parameters, ...pkce, ...further });
  return url.href;
};
const pressed = (page, selector) => clickAndLoad(page.locator(selector).first());
const focused = (page) => page.evaluate('document.activeElement.id');
/** Allows submitting a form that the browser's validation would block. */
const unchecked = (page) => page.evaluate('for (const form of document.forms) form.noValidate = true');

async function signIn(page, password, user = asked.user) {
  await page.fill('#username', user);
  await page.fill('#password', password);
  await pressed(page, 'main form button[type=submit]');
}

// ---- before sign-in -------------------------------------------------------------------------------------------------

const guest = await openWindow();
await guest.goto(at('/login'));
ensure((await focused(guest)) === 'username', 'typing begins with the user name');
await look(guest, 'login');
await guest.goto(at('/login', asked.bare));
await look(guest, 'login-without-support');
await guest.goto(authorize(asked.reader, { login_hint: asked.user }));
ensure((await focused(guest)) === 'password', 'with a hint, typing begins with the password');
await look(guest, 'login-for-application');
await pressed(guest, 'a[hreflang=de]');
ensure((await guest.locator('html').getAttribute('lang')) === 'de', 'the page speaks German');
await look(guest, 'login-german');
await guest.goto(at('/login'));
ensure((await guest.locator('html').getAttribute('lang')) === 'de', 'the choice is kept');
await pressed(guest, 'a[hreflang=en]');
await unchecked(guest);
await pressed(guest, 'main form button[type=submit]');
await look(guest, 'login-empty');
await guest.goto(at('/login'));
await guest.context().clearCookies();
await signIn(guest, asked.password);
await look(guest, 'login-expired');
for (let attempt = 0; (await guest.locator('#page-error:has-text("Try again in")').count()) === 0; attempt += 1) {
  ensure(attempt < 12, 'attempts are never delayed');
  await signIn(guest, 'not the password');
  if (attempt === 0) {
    ensure((await focused(guest)) === 'password', 'after a failed sign-in, typing begins with the password');
    await look(guest, 'login-rejected');
  }
}
await look(guest, 'login-throttled');

await guest.goto(asked.link);
await look(guest, 'link');
await unchecked(guest);
await guest.fill('#password', 'short');
await pressed(guest, 'main form button[type=submit]');
await look(guest, 'link-rejected');
await guest.goto(asked.administrator_link);
await look(guest, 'link-administrator');

for (const [name, address] of Object.entries({
  'error-link': at('/link/x'),
  'error-not-found': at('/nothing'),
  'error-expired': at('/login?continue=x'),
  'error-client': authorize({ ...asked.reader, id: 'unknown-client' }),
  'error-redirect': authorize({ ...asked.reader, redirect_uri: 'https://elsewhere.test/' }),
  'error-no-realm': at('/login', asked.nowhere),
})) {
  await guest.goto(address);
  await look(guest, name);
}

const newUser = await openWindow();
await newUser.goto(at('/login'));
await signIn(newUser, asked.password, asked.new_user);
await look(newUser, 'choose-password');
await newUser.fill('#password', asked.password);
await newUser.fill('#again', asked.password);
await pressed(newUser, 'main form button[type=submit]');
await look(newUser, 'choose-password-rejected');

// ---- a user with every feature --------------------------------------------------------------------------------------

const alice = await openWindow();
await alice.goto(at('/login'));
await signIn(alice, asked.password);
ensure(new URL(alice.url()).pathname === '/home', `not signed in: ${await alice.locator('body').innerText()}`);
await alice.goto(authorize(asked.reader));
await look(alice, 'consent');
await alice.locator('summary').click();
await look(alice, 'consent-details');
ensure((await alice.locator('#remember').inputValue()) === 'until-revoked', 'consent to a read-only client is remembered until revoked');
const phone = await openWindow({ locale: 'de-DE' });
await phone.goto(at('/login'));
await signIn(phone, asked.password);
await phone.goto(authorize(asked.worker));
ensure((await phone.locator('#remember').inputValue()) === 'one-hour', 'consent to a client with write access is remembered for an hour');
ensure(await onFirstScreen(phone, '[name=authorize]'), 'the button is not visible without scrolling');
await look(phone, 'consent-acting-german');
await phone.goto(authorize(asked.native));
await look(phone, 'consent-native-german');
await phone.goto(at('/account/security'));
await look(phone, 'account-german');

await phone.goto(at(`/device?user_code=${asked.user_code}`));
await look(phone, 'device-ask-german');
const device = await alice.context().newPage();
await device.goto(at('/device'));
ensure((await focused(device)) === 'user_code', 'typing begins with the code');
await look(device, 'device');
await device.fill('#user_code', 'ZZZZ-ZZZZ');
await pressed(device, 'main form button[type=submit]');
await look(device, 'device-unknown');
await device.fill('#user_code', asked.user_code.toLowerCase().replace('-', ' '));
await pressed(device, 'main form button[type=submit]');
await look(device, 'device-ask');
await pressed(device, '[name=authorize]');
await look(device, 'device-allowed');

await pressed(alice, '[name=authorize]');
ensure(alice.url().startsWith(asked.reader.redirect_uri), `not sent back: ${alice.url()}`);
await alice.goto(at('/account/security'));
await look(alice, 'account');
await alice.locator('summary', { hasText: 'password' }).click();
await look(alice, 'account-password');
await alice.fill('#current', 'not the password');
await alice.fill('#password', 'short');
await alice.fill('#again', 'other');
await pressed(alice, '[action="/account/password"] button');
ensure(await alice.locator('#current').isVisible(), 'the form stays open so that the errors can be fixed');
await look(alice, 'account-password-rejected');
await alice.goto(at('/logout'));
await look(alice, 'logout');
await pressed(alice, 'main form button[type=submit]');
await look(alice, 'signed-out');

// ---- the console: all linked pages ----------------------------------------------------------------------------------

const rut = await openWindow();
await rut.goto(at('/login'));
await signIn(rut, asked.password, asked.administrator);
for (const [name, address] of Object.entries(asked.console)) {
  await rut.goto(at(address));
  await look(rut, `console-${name}`);
}
await rut.goto(at(`/try?client=${asked.reader.id}`));
await look(rut, 'console-try');
await rut.goto(at('/people/import'));
await rut.fill('#lines-users', 'user_name,name,email\nlholm,Lena Holm,lena@example.org\ncwei,Chen Wei,chen');
await pressed(rut, 'main button:text-is("Preview")');
await look(rut, 'console-people-import-preview');
// Confirmation pages, and the messages shown after an action.
for (const [name, page, button] of [
  ['suspend', 'people-one', 'Suspend…'],
  ['erase', 'people-one', 'Erase…'],
  ['join', 'people-one', 'Add to group'],
  ['end-access', 'applications-one-settings', 'Revoke all tokens…'],
]) {
  await rut.goto(at(asked.console[page]));
  await pressed(rut, `main button:text-is("${button}")`);
  await look(rut, `console-question-${name}`);
}
await pressed(rut, 'main form button[type=submit]');
await look(rut, 'console-outcome');
await rut.setViewportSize({ width: 360, height: 740 });
await rut.locator('[popovertarget=menu]').click();
await rut.screenshot({ path: join(asked.artifacts, 'console-menu-phone.png') });

done({ screenshots: await closed((text) => /status of 4\d\d/.test(text)) });
