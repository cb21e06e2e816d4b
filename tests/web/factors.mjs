// A user adds an authenticator app and a passkey, signs in with each on other nodes, loses both, and uses a recovery code.
// The passkey is Chromium's virtual authenticator.

import { code, virtualAuthenticator, withholdPasskeySuggestions } from './authenticators.mjs';
import { asked, done, ensure, turn } from './conversation.mjs';
import { keyboard } from './keyboard.mjs';
import { closed, look as lookAt, openWindow } from './page_checks.mjs';

const page = await openWindow();
const keys = keyboard(page);
const { devices, authenticatorId } = await virtualAuthenticator(page);
await withholdPasskeySuggestions(page);

/** Checks the page, then switches to another node. */
async function look(name) {
  await lookAt(page, name);
  await turn();
}

async function startNewSession() {
  await page.context().clearCookies();
  await page.goto(new URL('/account/security', asked.issuer).href);
}

async function withPassword(cookies = []) {
  await startNewSession();
  await page.context().addCookies(cookies);
  await keys.type('Username', asked.user);
  await keys.type('Password', asked.password);
  await keys.enter();
}

const isIn = async () => ensure(new URL(page.url()).pathname === '/account/security', `not signed in: ${await keys.here()}`);

await withPassword();
await keys.follow('Add a second factor');
await look('new');
const key = await page.locator('#seed').innerText();
await keys.type('Six-digit code', code(key, 0));
await keys.enter();
await look('recovery-codes');
const recovery = await page.locator('.recovery code').allInnerTexts();
const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Download' }).click()]);
ensure(download.suggestedFilename() === 'recovery-codes.txt', `downloaded ${download.suggestedFilename()}`);
await keys.follow('I have saved them');

await keys.follow('Add a second factor');
await keys.type('Passkey name', 'Laptop');
await keys.push('Add a passkey');
await keys.says('The second factor is added.');
await look('account');

await withPassword();
await keys.type('Six-digit code', code(key, 1));
await keys.enter();
await isIn();
await turn();

await withPassword();
await keys.push('Use a passkey');
await isIn();

await startNewSession();
await keys.follow('Sign in with a passkey');
await isIn();

await startNewSession();
await page.goto(page.url().replace('/login', '/login/passkey'));
await look('passkey');
await keys.push('Use a passkey');
await isIn();

// The user name field suggests the passkey.
await page.context().clearCookies();
await page.goto(new URL('/login#suggest', asked.issuer).href, { waitUntil: 'commit' });
await page.waitForURL('**/home');

// A trusted browser skips the factor, except for the MFA class, for a new credential and after a password reset.
const open = (path) => page.goto(new URL(path, asked.issuer).href);
await withPassword();
await keys.tick('Trust this browser for 7 days');
await keys.push('Use a passkey');
await withPassword((await page.context().cookies()).filter(({ name }) => name.endsWith('woad-trust')));
await isIn();
await keys.follow('Trusted devices');
await keys.says('This browser');
await look('trusted-devices');
for (const path of [asked.mfa_request, '/account/ssh-keys']) {
  await open(path);
  await keys.says('Confirm that it is you');
}
await open(asked.password_link);
await keys.type('New password', asked.password);
await keys.type('New password, again', asked.password);
await keys.enter();
await keys.says('Your password is set.');
await keys.says('Confirm that it is you');

// An authenticator that cannot verify its user returns no credential.
await devices.send('WebAuthn.setUserVerified', { authenticatorId, isUserVerified: false });
await startNewSession();
await page.getByRole('link', { name: 'Sign in with a passkey' }).click();
await page.getByText('The request was cancelled').waitFor();

await devices.send('WebAuthn.removeVirtualAuthenticator', { authenticatorId });
await withPassword();
await keys.unfold('Lost your device?');
await look('lost');
await keys.type('Recovery code', recovery[4]);
await keys.enter();
await keys.says('9 recovery codes are left.');

done({ screenshots: await closed(() => false), secrets: [key.replaceAll(' ', ''), ...recovery] });
