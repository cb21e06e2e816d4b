// The pages for signing in, consenting and signing out, and their errors.

import { asked, ensure } from '../conversation.mjs';
import { signIn, visit } from '../mouse.mjs';
import { clickAndLoad, onFirstScreen } from '../page_checks.mjs';

function authorize(client, further = {}) {
  const parameters = { response_type: 'code', client_id: client.id, redirect_uri: client.redirect_uri, scope: client.scope };
  const pkce = { state: 'state', code_challenge: asked.challenge, code_challenge_method: 'S256' };
  return `/authorize?${new URLSearchParams({ ...parameters, ...pkce, ...further })}`;
}

const focused = (page) => page.evaluate('document.activeElement.id');
const language = (page) => page.locator('html').getAttribute('lang');
/** Allows submitting a form that the browser's validation would block. */
const skipValidation = (page) => page.evaluate('for (const form of document.forms) form.noValidate = true');
const submit = (page) => clickAndLoad(page.locator('main form button[type=submit]').first());

async function requestUserCode(page) {
  const response = await page.request.post('/devicecode', { form: { client_id: 'tools' } });
  return (await response.json()).user_code;
}

async function signInForms() {
  const { page, look, open } = await visit('/login');
  ensure((await focused(page)) === 'username', 'typing begins with the user name');
  await look('login');
  await open(`${asked.bare}/login`, 'login-without-support');
  await open('/login/passkey', 'login-passkey');
  await open(authorize(asked.reader, { login_hint: asked.user }), 'login-for-application');
  ensure((await focused(page)) === 'password', 'with a hint, typing begins with the password');
  await clickAndLoad(page.locator('a[hreflang=de]'));
  ensure((await language(page)) === 'de', 'the page speaks German');
  await look('login-german');
  await page.goto('/login');
  ensure((await language(page)) === 'de', 'the choice is kept');
}

async function failedSignIns() {
  const { page, look, push, shows, enterPassword } = await visit('/login');
  await skipValidation(page);
  await push('Sign in');
  await look('login-empty');
  await page.context().clearCookies();
  await enterPassword(asked.user);
  await look('login-expired');
  // An unknown name, so that no later step has to wait.
  await enterPassword('alicia');
  ensure((await focused(page)) === 'password', 'after a failed sign-in, typing begins with the password');
  await look('login-rejected');
  for (let attempts = 1; !(await shows('Try again in')); attempts += 1) {
    ensure(attempts < 12, 'attempts are never delayed');
    await enterPassword('alicia', `not the password ${attempts}`);
  }
  await look('login-throttled');
}

async function passwordLinks() {
  const { page, look, open, type } = await visit(asked.link);
  await look('link');
  await skipValidation(page);
  await type({ 'New password': 'short' });
  await submit(page);
  await look('link-rejected');
  await open(asked.administrator_link, 'link-administrator');
}

async function errors() {
  const { look, open } = await visit('/nothing');
  await look('error-not-found');
  await open('/account/factors/remove', 'error-form-only');
  await open('/link/x', 'error-link');
  await open('/login?continue=x', 'error-expired');
  await open(authorize({ ...asked.reader, id: 'unknown-client' }), 'error-client');
  await open(authorize({ ...asked.reader, redirect_uri: 'https://elsewhere.test/' }), 'error-redirect');
  await open(`${asked.nowhere}/login`, 'error-no-realm');
  await open(`${asked.bare}/register`, 'error-registration-closed');
  await (await signIn(asked.user)).open('/settings', 'error-forbidden');
}

async function temporaryPassword() {
  const { page, look, type } = await signIn(asked.new_user);
  await look('choose-password');
  await type({ 'New password': asked.password, 'New password, again': asked.password });
  await submit(page);
  await look('choose-password-rejected');
}

async function consent() {
  const { page, look, open, push, unfold } = await signIn(asked.user);
  await open(authorize(asked.reader), 'consent');
  await unfold('Details');
  await look('consent-details');
  ensure((await page.inputValue('#remember')) === 'until-revoked', 'consent to a read-only client is remembered until revoked');
  await push('Allow');
  ensure(page.url().startsWith(asked.reader.redirect_uri), `not sent back: ${page.url()}`);

  // Users see this page only if its script does not run.
  await page.route('**/form-post.js*', (route) => route.fulfill({ contentType: 'text/javascript', body: '' }));
  await open(authorize(asked.reader, { response_mode: 'form_post', prompt: 'none' }), 'form-post');
}

async function inGerman() {
  const { page, open } = await visit('/login', { locale: 'de-DE' });
  await page.fill('#username', asked.user);
  await page.fill('#password', asked.password);
  await submit(page);
  await open(authorize(asked.native), 'consent-native-german');
  await open('/account/security', 'account-german');
  await open(`/device?user_code=${await requestUserCode(page)}`, 'device-ask-german');
  await open(authorize(asked.worker), 'consent-acting-german');
  ensure((await page.inputValue('#remember')) === 'one-hour', 'consent to a client with write access is remembered for an hour');
  ensure(await onFirstScreen(page, '[name=authorize]'), 'the button is not visible without scrolling');
}

async function deviceCode() {
  const { page, look, open } = await signIn(asked.user);
  await open('/device', 'device');
  ensure((await focused(page)) === 'user_code', 'typing begins with the code');
  await page.fill('#user_code', 'ZZZZ-ZZZZ');
  await submit(page);
  await look('device-unknown');
  await page.fill('#user_code', (await requestUserCode(page)).toLowerCase().replace('-', ' '));
  await submit(page);
  await look('device-ask');
  await clickAndLoad(page.locator('[name=authorize]'));
  await look('device-allowed');
}

async function signOut() {
  const { look, open, push } = await signIn(asked.user);
  await open('/logout', 'logout');
  await push('Sign out');
  await look('signed-out');
}

export const SIGN_IN_STEPS = [signInForms, failedSignIns, passwordLinks, errors, temporaryPassword, consent, inGerman, deviceCode, signOut];
