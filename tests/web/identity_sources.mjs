// An administrator connects an LDAP directory and a provider. A user of each, and one of Active Directory, then signs in to a client.

import { asked, done, ensure, turn } from './conversation.mjs';
import { closed, look as lookAt, openWindow } from './page_checks.mjs';

const at = (path) => new URL(path, asked.issuer).href;
const page = await openWindow();
const main = page.locator('main');
const field = (name) => page.locator(`[name$="${name}"]`).first();
const says = async (words) => ensure((await main.innerText()).includes(words), `not “${words}” at ${page.url()}: ${await main.innerText()}`);

async function press(role, name) {
  await Promise.all([page.waitForEvent('load'), page.getByRole(role, { name, exact: true }).first().click()]);
}

async function fill(values) {
  for (const [name, value] of Object.entries(values)) await field(name).fill(value);
}

/** Checks the page, then switches to another node. */
async function look(name) {
  await lookAt(page, name);
  await turn();
}

async function signIn(name, password) {
  await page.locator('#username').fill(name);
  await page.locator('#password').fill(password);
  await press('button', 'Sign in');
}

async function connect(product, id) {
  await page.goto(at('/identity-managers/new'));
  await press('link', product);
  await page.locator('#id').fill(id);
}

await page.goto(at('/identity-managers/new'));
await signIn('root', asked.password);
await look('kinds');
await connect('OpenLDAP', 'lab');
await fill({ ...asked.directory, bind_password: 'a wrong one' });
await press('button', 'Test and save');
await says('wrong bind_dn or bind_password');
await look('test-failed');
await fill({ bind_password: asked.directory.bind_password });
await press('button', 'Test and save');
await says('The directory is saved and paused.');
while (!(await main.innerText()).includes('Dry run, which changed nothing')) {
  await page.waitForTimeout(200);
  await page.reload();
}
await says('New accounts');
await page.locator('#sample tr', { hasText: 'alice' }).getByText('lab/atlas').waitFor();
await look('dry-run');
await page.locator('#person').fill('alice');
await press('button', 'Show');
await says('lab/atlas');
await look('directory');
await press('button', 'Enable');
await says('The settings are saved.');

await connect('Keycloak', 'campus');
for (const fold of await main.locator('summary').all()) await fold.click();
await page.locator('#name').fill('Example University');
await fill({ ...asked.provider, client_id: 'woad' });
await page.locator('#form_post').check();
await look('provider-form');
await press('button', 'Test and save');
await says('/login/with/campus/back');
await page.goto(at('/identity-managers'));
await look('list');

const codes = {};
const consent = () => main.locator('form button[type=submit]').first().click();

/** Opens the client in a fresh browser, signs in, and keeps the code. */
async function visit(name, prove) {
  await page.context().clearCookies();
  await page.goto(at(asked.authorize));
  await prove();
  await page.waitForURL((url) => url.origin === asked.issuer && url.pathname === '/consent');
  await consent();
  await page.waitForURL((url) => url.searchParams.has('code'));
  codes[name] = new URL(page.url()).searchParams.get('code');
}

await visit('mira', async () => {
  await look('sign-in');
  await press('link', 'Sign in with Example University');
  ensure(new URL(page.url()).hostname === '127.0.0.1', `not at the provider: ${page.url()}`);
  await signIn('mira', asked.password);
  await consent();
});
await visit('alice', () => signIn('alice', asked.password));
await visit('jo', () => signIn('jo', asked.domain_password));

done({ codes, screenshots: await closed((text) => /status of 40[04]/.test(text)) });
