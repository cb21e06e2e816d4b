// The console: every page that a link leads to, and the pages that follow a form.

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { code, findAppKey } from '../authenticators.mjs';
import { asked, ensure } from '../conversation.mjs';
import { signIn, visit } from '../mouse.mjs';
import { attempt } from '../page_checks.mjs';

/** Links that lead to a file or to another page. */
const NOT_PAGES = /^\/(account\/data|saml\/idp\/metadata|login)$/;
/** Pages that look different with a query parameter, or that need one. One link is followed for each entry. */
const WITH_PARAMETERS = [
  '/access/hook?',
  '/access/organisations?',
  '/access/role?',
  '/applications/*/change?part=access',
  '/applications/*/change?part=proof',
  '/applications/*/change?part=tokens',
  '/federation?',
  '/groups?below',
  '/identity-managers/new?preset=keycloak',
  '/identity-managers/new?preset=openldap',
  '/identity-managers/new?preset=scim',
  '/people?only=expired',
  '/people?only=role',
  '/reviews?',
  '/search?search=a',
  '/webhooks/new?kind=scim',
  '/webhooks/new?kind=ssf',
];

const isPersonal = (pattern) => /^\/(account|home|rules)/.test(pattern);
const withoutParameters = (pages) => Object.keys(pages).filter((pattern) => !pattern.includes('?') && !NOT_PAGES.test(pattern));

/** `pages` has a URL for each pattern, such as `/people/*`. */
async function lookAtEach(user, prefix, pages, patterns) {
  for (const pattern of patterns) {
    const name = prefix + pattern.replaceAll('*', 'one').replace(/\?$/, '-one').replace(/\W+/g, '-');
    const url = pages[pattern] ?? pages[Object.keys(pages).find((other) => other.startsWith(pattern))];
    await attempt(name, async () => {
      ensure(url, `no link leads to ${pattern}`);
      ensure((await user.open(url, name)).ok(), `${url} shows an error`);
    });
  }
}

export async function lookAtLinkedPages() {
  const administration = withoutParameters(asked.console).filter((pattern) => !isPersonal(pattern));
  await lookAtEach(await signIn(asked.administrator), 'console', asked.console, [...administration, ...WITH_PARAMETERS]);
  await lookAtEach(await signIn(asked.member), 'member', asked.member_pages, withoutParameters(asked.member_pages).filter(isPersonal));
}

async function administratorAt(url) {
  const admin = await signIn(asked.administrator);
  await admin.page.goto(url);
  return admin;
}

/** Checks the page that each button of the current page leads to. */
async function lookBehindButtons({ page, look, push }, buttons) {
  const url = page.url();
  for (const [name, button] of Object.entries(buttons)) {
    await attempt(name, async () => {
      await page.goto(url);
      await push(button);
      await look(`console-${name}`);
    });
  }
}

async function userActions() {
  const admin = await administratorAt('/people?search=mira');
  await admin.follow(/^Mira Okafor/);
  await admin.look('console-people-member');
  await lookBehindButtons(admin, {
    'question-suspend': 'Suspend…',
    'question-erase': /^Erase/,
    'question-join': 'Add to group',
    'question-expiry': 'Set expiry date',
    'password-link': 'Show password link',
  });
}

async function userImport() {
  const { look, push, type } = await administratorAt('/people/import');
  await type({ 'Pasted list': 'user_name,name,email\nlholm,Lena Holm,lena@example.org\ncwei,Chen Wei,chen' });
  await push('Preview');
  await look('console-people-import-preview');
  await push('Import 1 user');
  await look('console-people-import-done');
}

async function groupActions() {
  const admin = await administratorAt('/groups?search=production');
  await admin.follow(/production/);
  const id = new URL(admin.page.url()).pathname.split('/').pop();
  await lookBehindButtons(admin, { 'question-delete-group': /^Delete/ });
  await admin.open(`/requests/groups/${id}`, 'console-expiring-memberships');
  ensure((await admin.field('New expiry date').inputValue()) !== '', 'extending makes memberships permanent by default');
}

async function applicationActions() {
  const admin = await administratorAt('/applications/portal/settings');
  await lookBehindButtons(admin, { 'question-delete-application': 'Delete application…', 'question-end-access': 'Revoke all tokens…' });
  await admin.push('Revoke all tokens');
  await admin.look('console-outcome');
  await admin.follow(/^Credentials/);
  await lookBehindButtons(admin, { 'question-new-secret': 'New secret…' });
  await admin.push('Generate secret');
  await admin.look('console-new-secret');
  await admin.open('/applications/portal/credentials', 'console-secret-rotation');
  await admin.open('/applications/portal/roles', 'console-application-with-roles');
}

/** Runs first, so that the other pages show the logo. */
export async function uploadApplicationLogo() {
  const { field, page, push, says } = await administratorAt(`/applications/${asked.reader.id}/settings`);
  await field('Image file').setInputFiles({ name: 'photo.png', mimeType: 'image/png', buffer: Buffer.alloc(300_000) });
  ensure((await field('Image file').evaluate((input) => input.validationMessage)).includes('64 KiB'), 'a large file would be submitted');
  await field('Image file').setInputFiles(fileURLToPath(new URL('../application_logo.png', import.meta.url)));
  await push('Upload logo');
  await says('The logo was saved.');
  ensure(await page.locator('.page-header img').evaluate((image) => image.naturalWidth > 0), 'the logo is not shown');
}

async function otherPages() {
  const { page, look, open } = await signIn(asked.administrator);
  await open('/people?member-of=staff', 'console-people-of-group');
  await page.getByRole('button', { name: /^Actions/ }).first().click();
  await look('console-people-row-menu');
  await open(`/try?client=${asked.reader.id}`, 'console-try-application');
  await open('/overview/ends', 'console-overview-ends');
  await page.setViewportSize({ width: 360, height: 740 });
  await page.getByRole('button', { name: 'Menu' }).click();
  await page.screenshot({ path: join(asked.artifacts, 'console-menu-phone.png') });
}

async function expiredSession() {
  const { page, look, push, type } = await administratorAt('/groups/new');
  await type({ Name: 'sediment' });
  await page.context().clearCookies();
  await push('Create group');
  await look('console-session-expired');
}

async function requiredField() {
  const { field, push } = await administratorAt('/settings/fields');
  await field('Institute').selectOption({ label: 'Required' });
  await push('Save');
  const { look, page } = await signIn(asked.manager);
  ensure(page.url().includes('/login/profile'), 'the field is not asked for');
  await look('login-profile');
  await push('Undo');
}

async function requireFactorOfGroup() {
  const { follow, pick, push } = await administratorAt('/settings');
  await follow('Multi-factor authentication');
  await pick('Also require MFA', 'array/analysis');
  await push('Save');
}

async function requiredSignature() {
  const { push, tick, type } = await administratorAt('/settings/rules');
  await type({ 'Policy text': '# Fieldwork\n1. Leave the fish **where they are**.\n2. Report incidents at https://help.example/.' });
  await tick('Immediately');
  await push('Save');
  await push('Ask all users to sign');
  const { look, says } = await signIn(asked.member);
  await says('Fieldwork');
  await look('login-policy');
}

/** A password link leads to the second factor and the policy that the previous steps require. */
async function stepsAfterPasswordLink() {
  const { page, look, push, says, text, type } = await visit(asked.link);
  await type({ 'New password': asked.password, 'New password, again': asked.password });
  await push('Set password');
  await says('Your password is set.');
  await look('login-step-after-link');
  await type({ 'Six-digit code': code(findAppKey(await text()), 0) });
  await push('Add the app');
  await page.reload();
  await says('Recovery codes are shown only once.');
  await look('recovery-codes-reloaded');
}

export const CONSOLE_STEPS = [userActions, userImport, groupActions, applicationActions, otherPages, expiredSession];
/** These steps interrupt the sign-in of all users, so they run last. */
export const REQUIRED_ACTION_STEPS = [requiredField, requireFactorOfGroup, requiredSignature, stepsAfterPasswordLink];
