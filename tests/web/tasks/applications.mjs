// Tasks about an application. The script acts as that application, with the credentials that the console showed.

import { createHash, randomBytes } from 'node:crypto';

import { ensure } from '../conversation.mjs';
import { signIn } from '../mouse.mjs';
import { administer } from './setup.mjs';

const NAME = 'Team wiki';
const LINK = new RegExp(`^${NAME}`);
const VERIFIER = randomBytes(32).toString('base64url');
const client = { redirect_uri: 'https://portal.example/callback' };

/** Sends a user's browser to the authorization endpoint. */
async function openApplication(name) {
  const user = await signIn(name);
  const query = new URLSearchParams({
    response_type: 'code',
    client_id: client.client_id,
    redirect_uri: client.redirect_uri,
    scope: 'openid profile email offline_access',
    prompt: 'consent',
    code_challenge: createHash('sha256').update(VERIFIER).digest('base64url'),
    code_challenge_method: 'S256',
  });
  await user.page.goto(`/authorize?${query}`);
  return user;
}

/** Signs a user in to the application, and returns the token response. */
async function obtainTokens(name) {
  const { page, push } = await openApplication(name);
  await push('Allow');
  const code = new URL(page.url()).searchParams.get('code');
  const response = await page.request.post('/token', { form: { ...client, grant_type: 'authorization_code', code, code_verifier: VERIFIER } });
  ensure(response.ok(), `no tokens for ${name}: ${await response.text()}`);
  return response.json();
}

export async function addApplication() {
  const admin = await administer('Applications', 'Add an application');
  await admin.type({ Name: NAME, 'Redirect URIs': client.redirect_uri });
  await admin.push('Create application');
  admin.report('Add an application');
  await admin.look('application-created');

  const text = await admin.text();
  client.client_id = text.match(/^Client ID\s+(\S+)/m)[1];
  client.client_secret = text.match(/^Client secret\s+(\S+)/m)[1];
  ensure(client.client_id.startsWith('team-wiki'), `the client ID is not readable: ${client.client_id}`);
  await obtainTokens('olaf');
}

export async function seeApplicationsAndTokens() {
  const olaf = await signIn('olaf');
  await olaf.says(NAME);
  for (const entry of ['Applications', 'Tokens']) {
    await olaf.menu(entry);
    await olaf.says(NAME);
    await olaf.look(`own-${entry.toLowerCase()}`);
  }
  olaf.report('See one’s applications and tokens');
}

export async function openToOneGroup() {
  const admin = await administer('Applications', LINK);
  await admin.tick('Selected groups and roles');
  await admin.pick('Groups with access', 'detec');
  await admin.push('Save changes');
  admin.report('Open an application to one group');
  await admin.pick('User to check', 'Olaf');
  await admin.push('Check access');
  await admin.says('has no access');
  await admin.look('application-restricted');

  await obtainTokens('ada');
  const outsider = await openApplication('olaf');
  await outsider.says(`You do not have access to ${NAME}`);
  await outsider.look('access-denied');
}

export async function assignApplicationRole() {
  const author = await administer('Applications', LINK, /^Roles/);
  await author.type({ Name: 'editor' });
  await author.push('Create role');
  author.report('Create a role in an application');

  const admin = await administer('Applications', LINK, /^Roles/);
  await admin.pick('User', 'Ada');
  await admin.push('Assign editor');
  admin.report('Give a role in an application');
  const claims = JSON.parse(Buffer.from((await obtainTokens('ada')).access_token.split('.')[1], 'base64url'));
  ensure(claims.roles?.includes('editor'), `the token lacks the role: ${JSON.stringify(claims)}`);
}

export async function writeScopePolicy() {
  const getsEmail = async () => (await obtainTokens('ada')).scope.split(' ').includes('email');
  ensure(await getsEmail(), 'the scope is denied without a policy');
  const admin = await administer('Policies', 'Add a policy');
  await admin.tick('Deny');
  await admin.pick('Group', 'detec');
  await admin.type({ Scopes: 'email' });
  await admin.push('Save the policy');
  admin.report('Write a scope policy');
  ensure(!(await getsEmail()), 'the scope is still granted');

  await admin.follow('Check access');
  await admin.pick('User', 'Ada');
  await admin.pick('Application', 'Team');
  await admin.push('Check');
  await admin.look('access-explained');
}

export async function writeCedarPolicy() {
  const admin = await administer('Applications', LINK, 'Open its policies');
  await admin.look('cedar-example');
  const example = await admin.field('Policy text').inputValue();
  await admin.type({ 'Policy text': `${example}\nforbid (principal, action, resource == Document::"salaries");` });
  await admin.push('Save');
  admin.report('Write a Cedar policy');
  await admin.look('cedar-saved');

  await admin.follow('Try a request');
  await admin.pick('User', 'Ada');
  for (const [resource, decision] of [['minutes', 'Permitted'], ['salaries', 'Denied']]) {
    await admin.type({ 'Resource ID': resource });
    await admin.push('Check');
    await admin.says(`${decision} for Ada`);
  }
  await admin.look('cedar-decision');
}
