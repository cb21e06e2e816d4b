// An administrator adds a client from its SAML metadata, signs in to it and to another, and signs out at each of the three sites.

import { asked, done, ensure, turn } from './conversation.mjs';
import { closed, look, openWindow } from './page_checks.mjs';

const at = (path) => new URL(path, asked.issuer).href;
const page = await openWindow();
const main = page.locator('main');
const press = (name) => page.getByRole('button', { name, exact: true }).first().click();
const inside = (origin) => `${origin}/protected/page.shtml`;
const { mellon, shibboleth } = asked;

async function signIn() {
  await page.locator('input[name=username]').fill('alice');
  await page.locator('input[name=password]').fill(asked.password);
  await page.locator('input[name=password]').press('Enter');
}

async function add() {
  await page.goto(at('/applications/new'));
  await signIn();
  await page.getByRole('link', { name: 'Add a SAML application' }).click();
  await page.locator('#client_name').fill('Wiki');
  await page.locator('#lines-saml_metadata').fill('<html>');
  await main.locator('form button[type=submit]').click();
  await page.getByText('well-formed XML').first().waitFor();
  await look(page, 'form');
  await page.locator('#lines-saml_metadata').fill(asked.metadata);
  await main.locator('form button[type=submit]').click();
  await page.getByText('Now give it our metadata').waitFor();
  await look(page, 'application');
  const id = new URL(page.url()).pathname.split('/')[2];
  await page.getByRole('link', { name: 'Settings: Wiki', exact: true }).click();
  await main.locator('summary').click();
  await page.locator('#lines-saml_attributes').fill('memberOf=groups\nmail=email');
  await look(page, 'change');
  await main.getByRole('button', { name: 'Save changes' }).click();
  await page.getByText('Saved.').waitFor();
  await page.context().clearCookies();
  return id;
}

async function enter(origin, isFirst, expected) {
  await turn();
  await page.goto(inside(origin), { waitUntil: 'commit' });
  if (isFirst) await signIn();
  await page.waitForURL((url) => url.href === inside(origin) || url.pathname === '/consent');
  if (page.url().includes('/consent')) await main.locator('form button[type=submit]').first().click();
  await page.waitForURL(inside(origin));
  const said = await page.locator('body').innerText();
  for (const line of expected) ensure(line.test(said), `not ${line} at ${origin}: ${said}`);
}

/** Whether a page is shown to this browser without a sign-in. */
const opens = async (url) => (await page.request.get(url, { maxRedirects: 0 })).status() === 200;

const places = {
  [`${mellon}/mellon/logout?ReturnTo=/goodbye.shtml`]: `${mellon}/goodbye.shtml`,
  [`${shibboleth}/Shibboleth.sso/Logout?return=${shibboleth}/goodbye.shtml`]: `${shibboleth}/goodbye.shtml`,
  [at('/account')]: at('/login?done=logout'),
};

const wiki = asked.by_soap ? await add() : null;
for (const [place, end] of Object.entries(places)) {
  await enter(mellon, true, [/MELLON_memberOf=.*cms\/analysis/, /MELLON_mail=alice@example.org/, /MELLON_NAME_ID=_[0-9a-f]{64}/]);
  await enter(shibboleth, false, [/isMemberOf=.*cms\/analysis/, /mail=alice@example.org/, new RegExp(`REMOTE_USER=${asked.id}`)]);
  await page.goto(place, { waitUntil: 'commit' });
  if (place === at('/account')) await press('Sign out');
  await page.waitForURL(end);
  for (const url of [at('/account'), inside(mellon), inside(shibboleth)]) {
    // SOAP logout notifications arrive slightly later.
    const until = Date.now() + (asked.by_soap && url !== at('/account') ? 30_000 : 0);
    while (await opens(url)) {
      ensure(Date.now() < until, `${url} still opens after ${place}`);
      await page.waitForTimeout(100);
    }
  }
}
// Ignore problems on the clients' own pages.
done({ wiki, screenshots: await closed((text) => /status of 40[04]/.test(text) || !text.includes(asked.issuer)) });
