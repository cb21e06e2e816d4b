// Users whose sessions were revoked once, or who were restored, each add an authenticator app and a passkey. A user with a `link`
// first sets their password there, one with an `old_password` first changes it, and an `administrator` then requires MFA.

import { code, virtualAuthenticator } from './authenticators.mjs';
import { asked, done, ensure } from './conversation.mjs';
import { closed, openWindow } from './page_checks.mjs';

for (const user of asked.users) {
  const page = await openWindow();
  const main = page.locator('main');
  const here = async () => `${page.url()}: ${(await main.innerText()).slice(0, 600)}`;
  const fill = (label, text) => page.getByLabel(new RegExp(`^${label}`)).and(page.locator('input')).first().fill(text);
  const loaded = (action) => Promise.all([page.waitForEvent('load'), action]);
  const submit = () => loaded(page.keyboard.press('Enter'));
  const click = (role, name) => loaded(main.getByRole(role, { name, exact: true }).first().click());
  const shows = async (text) => ensure((await main.innerText()).includes(text), `no “${text}” at ${await here()}`);
  const open = (path) => page.goto(new URL(path, asked.issuer).href);
  await virtualAuthenticator(page);

  async function signIn(password) {
    await open('/account/security');
    await fill('Username', user.name);
    await fill('Password', password);
    await submit();
    ensure(new URL(page.url()).pathname === '/account/security', `${user.name} is not signed in: ${await here()}`);
  }

  async function choosePassword() {
    await fill('New password', asked.password);
    await fill('New password, again', asked.password);
    await submit();
    await page.context().clearCookies();
  }

  if (user.link) {
    await page.goto(user.link);
    await choosePassword();
  }
  if (user.old_password) {
    await signIn(user.old_password);
    await main.locator('summary', { hasText: 'Change your password' }).click();
    await fill('Current password', user.old_password);
    await choosePassword();
  }
  await signIn(asked.password);

  await click('link', 'Add a second factor');
  ensure((await page.locator('#seed').count()) === 1, `${user.name} is offered no app: ${await here()}`);
  await fill('Six-digit code', code(await page.locator('#seed').innerText(), 0));
  await submit();
  await click('link', 'I have saved them');

  await click('link', 'Add a second factor');
  await fill('Passkey name', 'Laptop');
  await click('button', 'Add a passkey');
  await shows('The second factor is added.');

  if (user.administrator) {
    await open('/settings/second-factor');
    await page.getByRole('radio', { name: /^Administrators/ }).check();
    await click('button', 'Save');
    await shows('Required for those who administer the organisation, its users or its applications.');
  }
  await page.context().close();
}

await closed(() => false);
done({});
