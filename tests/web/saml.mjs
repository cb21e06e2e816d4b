// An administrator connects a SAML identity provider. Its users, and those of a federated one, sign in and sign out on either side.

import { writeFileSync } from 'node:fs';

import { asked, done, ensure, turn } from './conversation.mjs';
import { closed, look as lookAt, openWindow } from './page_checks.mjs';

const at = (path) => new URL(path, asked.issuer).href;
const page = await openWindow();
const main = page.locator('main');
const ours = (path) => page.waitForURL((url) => url.origin === asked.issuer && path.test(url.pathname));
const says = async (words) => ensure((await main.innerText()).includes(words), `not “${words}” at ${page.url()}: ${await main.innerText()}`);
const press = (role, name) => page.getByRole(role, { name, exact: true }).first().click();

/** Checks the page on its first visit, then switches to another node. */
async function look(name) {
  if (asked.is_first) await lookAt(page, name);
  await turn();
}

async function type(field, name, password) {
  await page.locator(`input[name=${field}]`).fill(name);
  await page.locator('input[name=password]').fill(password);
  await page.locator('input[name=password]').press('Enter');
}

async function connect() {
  await page.goto(at('/identity-managers/new?preset=saml'));
  await type('username', 'root', asked.password);
  await page.locator('#id').fill('lab');
  await page.locator('#name').fill('Lab');
  await page.locator('#lines-metadata_urls').fill(asked.simplesamlphp.metadata);
  await look('form');
  for (const fold of await main.locator('summary').all()) await fold.click();
  await page.locator('#lines-certificate').fill(asked.authority);
  await page.locator('#groups_from').fill('isMemberOf');
  await press('button', 'Test and save');
  await ours(/^\/identity-managers\/lab$/);
  while (!(await main.innerText()).includes('Last change')) await page.reload();
  await says('/saml/metadata/lab');
  await page.goto(at('/identity-managers/fed'));
  await look('federation');
  await manageFederation();
}

/** Gives an identity provider a rule, blocks and unblocks it, and rolls the key of the source `lab` over. */
async function manageFederation() {
  await press('link', 'Identity providers');
  await look('idps');
  await page.locator('#search').fill('u7.example');
  await press('button', 'Search');
  await press('link', 'University of Helberg 0');
  await page.locator('#lines-rules').fill('newcomers=sometimes');
  await press('button', 'Save');
  await says('must be one of');
  await page.locator('#lines-rules').fill('newcomers=refuse');
  await press('button', 'Save');
  await says('Own rules');
  await look('idp');
  await press('button', 'Block…');
  await press('button', 'Block');
  await says('Blocked');
  await press('button', 'Unblock');
  await says('Own rules');

  await page.goto(at('/federation'));
  await look('own-metadata');
  await press('link', 'SAML service provider for lab');
  await press('button', 'Add a key');
  await says('Step 2 of 3');
  await look('rollover');
  for (const step of ['Promote the next key', 'Retire the previous key']) {
    await press('button', `${step}…`);
    await press('button', step);
  }
  await says('Step 1 of 3');
  writeFileSync(`${asked.simplesamlphp.folder}/sp.xml`, await (await page.request.get(at('/saml/metadata/lab'))).text());
}

/** By default, a user without an account is only welcomed. The administrator then has accounts created instead. */
async function admitNewUsers() {
  const administrator = await page.context().cookies();
  await page.context().clearCookies();
  await page.goto(at('/login'));
  await idps.mira.choose();
  await idps.mira.prove();
  await ours(/^\/login\/welcome$/);
  await look('welcome');
  await page.context().clearCookies();
  await page.context().addCookies(administrator);
  await page.goto(at('/identity-managers/lab/change'));
  await page.evaluate("for (const section of document.querySelectorAll('details')) section.open = true");
  await page.locator('#newcomers').selectOption('create');
  await press('button', 'Test and save');
  await ours(/^\/identity-managers\/lab$/);
}

const idps = {
  mira: {
    choose: () => press('link', 'Sign in with Lab'),
    prove: () => type('username', 'mira', asked.password),
    async signOut() {
      const { origin } = asked.simplesamlphp;
      await page.goto(`${origin}/saml2/idp/SingleLogoutService.php?ReturnTo=${origin}/logout.php`);
    },
  },
  dwho: {
    async choose(isKnown) {
      await press('link', 'Sign in with eduGAIN');
      await ours(/institutes$/);
      if (isKnown) return page.locator('#last').click();
      await page.locator('#search').fill('uni jor');
      await page.getByText('Institutions found: 3').waitFor();
      await look('discovery');
      await page.locator('#search').fill('lemon obs');
      return press('link', 'Lemon Observatory');
    },
    prove: () => type('user', 'dwho', 'dwho'),
    async signOut() {
      const told = page.waitForResponse((answer) => answer.url().startsWith(at('/saml/SingleLogout')));
      await page.goto(`${asked.lemonldap}/?logout=1&confirm=1`);
      await told;
    },
  },
};

if (asked.is_first) {
  await connect();
  await admitNewUsers();
}
const codes = {};
for (const [name, idp] of Object.entries(idps)) {
  await page.context().clearCookies();
  await page.goto(at(asked.authorize));
  await idp.choose(false);
  await idp.prove();
  await ours(/^\/(consent|readyz)$/);
  if (page.url().includes('/consent')) await main.locator('form button[type=submit]').first().click();
  await ours(/^\/readyz$/);
  codes[name] = new URL(page.url()).searchParams.get('code');
  if (!asked.is_first) continue;

  // After signing out here, the identity provider asks for the password again.
  await page.goto(at('/account'));
  await press('button', 'Sign out');
  await page.waitForURL(at('/login?done=logout'));
  await idp.choose(true);
  await idp.prove();
  await ours(/^\/(home|account)$/);
  await idp.signOut();
  await page.goto(at('/account'));
  await ours(/^\/login$/);
}

await page.goto(at('/saml/SSO'));
await look('rejected');
// Ignore problems on the identity providers' own pages.
done({ codes, screenshots: await closed((text) => /status of 40[034]/.test(text) || !text.includes(asked.issuer)) });
