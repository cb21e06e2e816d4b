// Tasks of a help desk and of a realm's day-to-day operation.

import { createHmac } from 'node:crypto';

import { asked, ensure } from '../conversation.mjs';
import { signIn, visit } from '../mouse.mjs';
import { eventually, inbox, reloadUntil } from './effects.mjs';
import { administer } from './setup.mjs';

async function findUser(search, name) {
  const admin = await signIn('root');
  await admin.search(search);
  await admin.follow(new RegExp(`^${name}`));
  return admin;
}

export async function explainFailedSignIn() {
  const olaf = await visit('/login');
  await olaf.enterPassword('olaf', 'not his password');
  const admin = await findUser('holmstrom', 'Olaf Holmström');
  await reloadUntil(admin, 'Last failure: Wrong password');
  admin.report('Find out why a user cannot sign in');
  await admin.look('user-failed-sign-in');
}

export async function grantAdministratorRole() {
  const admin = await findUser('pia', 'Pia Rossi');
  await admin.push('Grant role');
  await admin.tick('Administrator');
  await admin.look('user-grant-role');
  await admin.push('Grant');
  admin.report('Give a role in Woad');

  const pia = await signIn('pia');
  await pia.menu('Users');
  await pia.follow('Add user');
}

export async function addWebhook() {
  const admin = await administer('Webhooks', 'Add webhook');
  await admin.type({ Name: 'storage', URL: asked.webhook_url });
  await admin.tick(/user\.suspend/);
  await admin.push('Save');
  admin.report('Add a webhook');
  await admin.look('webhook-created');
  const key = Buffer.from((await admin.text()).match(/whsec_(\S+)/)[1], 'base64');
  await admin.push('Send test event');
  await eventually('the test event', () => inbox().requests.length > 0);

  const helpDesk = await findUser('olaf', 'Olaf Holmström');
  await helpDesk.push('Suspend…');
  await helpDesk.push('Suspend');
  await helpDesk.look('user-suspended');
  await helpDesk.push('Undo');
  const request = await eventually('the event', () => inbox().requests.find((text) => text.includes('user.suspend')));
  const [head, body] = request.split('\r\n\r\n');
  const header = (name) => head.match(new RegExp(`^webhook-${name}: (.*)`, 'im'))[1];
  const signature = createHmac('sha256', key).update(`${header('id')}.${header('timestamp')}.${body}`).digest('base64');
  ensure(header('signature') === `v1,${signature}`, 'the event is not signed with the secret that the page showed');
  await admin.follow('Refresh');
  await admin.follow(/^Details/);
  await admin.look('webhook-deliveries');
}

export async function readAuditLog() {
  const admin = await administer('Audit log');
  ensure(/Olaf Holmström\s+(olaf\s+)?was suspended/.test(await admin.text()), 'the suspension is not listed');
  admin.report('Read the audit log');
}

export async function readReports() {
  const admin = await administer('Reports', 'Weak spots');
  await admin.says('Administrators can sign in without a second factor');
  admin.report('Read a report');
  await admin.menu('Reports');
  await admin.follow('Who has access to what');
  await admin.pick('User', 'Ada');
  await admin.push('Show report');
  await admin.says('detector');
  await admin.look('report-access');
}
