// An administrator performs the tasks of INDIGO IAM's dashboard using only the keyboard. The gate runs the first tasks; all of them
// run with WOAD_FULL=1.

import { asked, done, ensure, turn } from './conversation.mjs';
import { keyboard } from './keyboard.mjs';
import { closed, look as lookAt, openWindow } from './page_checks.mjs';

const page = await openWindow();
const { choose, enter, follow, here, menu, openMenu, press, push, says, tick, type, typeDate, unfold } = keyboard(page);

/** Checks the page, then switches to another node. */
async function look(name) {
  await lookAt(page, name);
  await turn();
}

/** Presses a button, then the button of the same name on the confirmation page. */
async function confirm(name, sure = name) {
  await push(name);
  await push(sure);
}

/** Opens a user's page through the search field in the header. */
async function open(name) {
  await type('Find users', name.split(' ')[0]);
  await enter();
  await follow(new RegExp(`^${name}`));
}

async function signIn() {
  await page.goto(new URL('/login', asked.issuer).href);
  await type('Username', asked.user);
  await type('Password', asked.password);
  await enter();
  ensure(new URL(page.url()).pathname === '/overview', `not signed in: ${await here()}`);

  // Skip the menu with two keys.
  await press('Tab');
  await press('Enter');
  await press('Tab');
  ensure(await page.evaluate("document.activeElement.closest('main, footer') !== null"), 'the first link does not lead past the menu');
}

async function addUser() {
  await menu('Users');
  await follow('Add user');
  await type('First name', 'Zoe');
  await type('Last name', 'Vogt');
  await type('Email', 'zoe@example.org');
  await push('Create user');
  await says('The user was created.');
  await look('user');
}

/** The list updates during typing, a status line reports the results, and the focus does not move. */
async function findUser() {
  await menu('Users');
  await type('Name, email', 'vog');
  await page.locator('#list-status[role=status]', { hasText: /^1 user, with .*vog/ }).waitFor();
  ensure(await page.evaluate("document.activeElement.id === 'search'"), 'the search loses the focus');
  await page.keyboard.type('t');
  await page.locator('#list-status', { hasText: 'vogt' }).waitFor();
  await turn();
}

/** The leader is killed as soon as the group exists. */
async function makeGroup() {
  await menu('Groups');
  await follow('New group');
  await type('Name', 'reactor');
  await push('Create group');
  await follow('Add members');
  await type('Users to add', 'zoe');
  await push('Add');
  await says('Zoe Vogt is in reactor now.');
  await look('group');
  await follow('Edit group');
  await type('Description', 'Who measures neutrons');
  await push('Save');
  await says('Who measures neutrons');
}

async function addApplication() {
  await menu('Applications');
  await follow('Add an application');
  await type('Name', 'Beam log');
  await type('Redirect URIs', 'https://beam.example/callback');
  await push('Create application');
  await look('application-made');
  await follow('Done');
}

async function suspendByMistake() {
  await open('Zoe Vogt');
  await confirm('Suspend…', 'Suspend');
  await says('Zoe Vogt is suspended.');
  await push('Undo');
  await says('Zoe Vogt can sign in again.');
}

async function changeAccount() {
  await open('Zoe Vogt');
  await follow('Edit profile');
  await type('Institute', 'Example University');
  await unfold('More details');
  await tick('Service account');
  await push('Save');
  await says('Example University');
  await push('Email password link');
  await says('A link for a new password was sent');
  await push('Set expiry date');
  await typeDate('Last day', '2040-01-01');
  await enter();
  await says('Expires on 1 January 2040');
  await push('Add to group');
  await type('Group', 'staff');
  await enter();
  await push('Remove from staff');
  await says('Zoe Vogt has left the group.');
}

/** Adds an item on a user's page, then removes it. */
async function addAndRemove(button, fields, submit, remove, sure) {
  if (button !== 'Grant role') await openMenu('More');
  await push(button);
  for (const [label, text] of Object.entries(fields)) await type(label, text);
  await push(submit);
  await push(remove);
  if (sure) await push(sure);
  ensure((await page.getByRole('button', { name: remove, exact: true }).count()) === 0, `still there: ${await here()}`);
}

async function changeBelongings() {
  await open('Zoe Vogt');
  await addAndRemove('Grant role', {}, 'Grant', 'Revoke: Reader', 'Revoke');
  await addAndRemove('Add a certificate', { Certificate: asked.certificate }, 'Add', /^Unlink/, 'Unlink');
  await addAndRemove('Add a certificate', { 'Certificate of': 'CN=Zoe Vogt,O=Example', 'Issued by': 'CN=Example CA' }, 'Add', 'Unlink Zoe Vogt', 'Unlink');
  await addAndRemove('Add an SSH key', { 'Public key': asked.ssh_key }, 'Add', /^Unlink/, 'Unlink');
  await addAndRemove('Link an external account', { Issuer: 'https://login.example.edu', Subject: 'zv' }, 'Add', 'Unlink zv', 'Unlink');
  await addAndRemove('Set an attribute', { Name: 'nickname', Value: 'zv' }, 'Save', 'Remove nickname');
  await addAndRemove('Set a label', { Name: 'site', Value: 'Bonn' }, 'Save', 'Remove site');
}

async function manageGroup() {
  await menu('Groups');
  await follow('reactor');
  await follow('New subgroup');
  await type('Name', 'core');
  await push('Create group');
  await follow('Edit labels');
  await type('Labels', 'wlcg.optional-group');
  await push('Save');
  await says('wlcg.optional-group');
  await follow('Add a manager');
  await type('User', 'zoe');
  await push('Add a manager');
  await push('Remove Zoe Vogt');
  await says('Zoe Vogt no longer manages the group.');
  await follow('Add members');
  await type('Users to add', 'zoe');
  await push('Add');
  await tick(/^Choose Zoe Vogt/);
  await push('Remove from core');
  await says('Zoe Vogt is no longer in');
  await confirm(/^Delete core/, /^Delete/);
  await says('is deleted.');
}

/** Two registration requests and two group requests: one of each is approved. */
async function decide() {
  await menu('Requests');
  await tick(/^Choose Noa Lind/);
  await push('Approve');
  await says('Noa Lind has an account.');
  await tick(/^Choose Ole Lind/);
  await unfold('Reject');
  await type('Reason', 'We do not know you.');
  await tick('Notify them by email');
  // Enter on a checkbox must not press the form's first button, which approves.
  await press('Enter');
  await push('Reject');
  await says('Ole Lind was rejected.');
  await follow(/^Memberships/);
  await tick(/river\/water$/);
  await push('Approve');
  await says('is in the group river/water.');
  await tick(/staff$/);
  await press('Enter');
  await unfold('Reject');
  await type('Reason', 'It is for those who work here.');
  await push('Reject');
  await says('was rejected for the group staff.');
}

async function manageApplication() {
  await menu('Applications');
  await type('Name, client ID or URL', 'beam');
  await enter();
  await follow(/^Beam log/);
  await follow('Settings: Beam log');
  for (const [part, change] of [
    ['Scopes and grant types', async () => type('Additional scopes', 'storage.read:/beam').then(() => tick('Client credentials grant'))],
    ['Token settings', async () => type('Access token lifetime', '20m').then(() => choose('ID token signature algorithm', 'ES256'))],
    ['Client authentication', () => type('JWKS URL', 'https://beam.example/keys')],
  ]) {
    await follow(part);
    await change();
    await push('Save changes');
    await says('Saved.');
  }
  await follow('General');
  await type('New owner', 'zoe');
  await push('Add');
  await push('Remove Zoe Vogt');
  await says('The owner is removed.');
  await follow(/^Credentials/);
  await push('New secret…');
  await tick('The old secret may have leaked');
  await push('Generate secret');
  await says('Copy the secret now');
  await follow('Done');
  await follow('Settings: Beam log');
  await confirm('Suspend…', 'Suspend');
  await push('Resume');
  await says('Beam log can be used again.');
}

/** One user's consent to a client, all of a client's access, and the client itself. */
async function endAccess() {
  await open('Test User mira');
  await confirm('Revoke access of Data portal', 'Revoke');
  await confirm('Sign out everywhere…', 'Sign out everywhere');
  await says('All sessions and tokens were revoked.');
  await menu('Applications');
  await follow(/^Data portal/);
  await follow('Settings: Data portal');
  await confirm('Revoke all tokens…', 'Revoke all tokens');
  await says('All tokens of Data portal are revoked.');
  await confirm('Delete application…', 'Delete application');
  await says('Data portal is deleted.');
}

async function manageScopes() {
  await menu('Policies');
  await follow('Scopes');
  await follow('Add a scope');
  await type('Scope name', 'beam.control');
  await type('Description', 'move the beam');
  await push('Save the scope');
  await follow('beam.control');
  await type('Description', 'move and stop the beam');
  await push('Save the scope');
  await says('move and stop the beam');
  await follow('beam.control');
  await confirm('Delete the scope…', 'Delete the scope');
  await says('Deleted: beam.control');
}

async function manageRules() {
  await menu('Settings');
  await follow('Acceptable use policy');
  await confirm('Remove policy…', 'Remove policy');
  await says('The acceptable use policy was removed.');
  for (const text of ['Be careful with the beam.', 'Be very careful with the beam.']) {
    await menu('Settings');
    await follow('Acceptable use policy');
    await type('Policy text', text);
    await confirm('Save', 'Ask all users to sign');
    await says('The acceptable use policy was saved.');
  }
  await open('Noa Lind');
  await confirm('Record signature');
  await confirm('Ask to sign again');
  await says('The acceptable use policy must be signed again.');
}

async function deleteUser() {
  await open('Noa Lind');
  await confirm('Delete…', 'Delete account');
  await says('The account of Noa Lind is deleted.');
}

const FIRST = [signIn, addUser, findUser, makeGroup, addApplication, suspendByMistake];
const FURTHER = [changeAccount, changeBelongings, manageGroup, decide, manageApplication, endAccess, manageScopes, manageRules, deleteUser];
for (const task of asked.whole ? [...FIRST, ...FURTHER] : FIRST) {
  await task();
  await turn();
}

done({ screenshots: await closed(() => false) });
