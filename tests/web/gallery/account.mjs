// The personal pages of a user who has groups, a certificate, an SSH key and a linked account.

import { readFileSync } from 'node:fs';

import { asked, ensure } from '../conversation.mjs';
import { signIn } from '../mouse.mjs';

async function filledAccount() {
  const { look, open } = await signIn(asked.user);
  await look('account-home');
  await open('/account/certificates', 'account-certificates');
  await open('/account/security', 'account-security');
  await (await signIn(asked.manager)).look('account-home-manager');
}

async function passwordChange() {
  const { field, look, menu, push, type, unfold } = await signIn(asked.user);
  await menu('Security');
  await unfold('password');
  await look('account-password');
  await type({ 'Current password': 'not the password', 'New password': 'short', 'New password, again': 'other' });
  await push('Change password');
  ensure(await field('Current password').isVisible(), 'the form stays open so that the errors can be fixed');
  await look('account-password-rejected');
}

async function deletionRequest() {
  const { follow, look, menu, push } = await signIn(asked.user);
  await menu('Profile');
  await follow('Request deletion…');
  await push('Request deletion');
  await look('account-deletion-requested');
  await (await signIn(asked.administrator)).open('/requests/deletions', 'console-requests-deletions-pending');
}

async function certificateRequest() {
  const { follow, look, open, push, type } = await signIn(asked.user);
  await open('/account/certificates', 'account-certificates');
  await follow('Request to link a certificate');
  const pem = readFileSync(new URL('../../voms/pki/user2.cert.pem', import.meta.url), 'utf8');
  await type({ 'Name for the certificate': 'Transfer robot', 'Certificate in PEM format': pem });
  await push('Send the request');
  await look('account-certificate-requested');
  const admin = await signIn(asked.administrator);
  await admin.open('/requests/certificates', 'console-requests-certificates-pending');
  await admin.push(/^Link the certificate/);
  await admin.look('console-question-link-certificate');
}

async function viewAsUser() {
  const { field, follow, look, menu, open, openMenu, page, push, says } = await signIn(asked.administrator);
  await open(`/people?search=${asked.user}`, 'console-people-search');
  await follow(/^Test User/);
  await openMenu('More');
  await push('View as this user');
  await look('view-as-user-home');
  await menu('Security');
  await look('view-as-user-security');
  ensure(await page.locator('form[action="/account/sessions/end-all"] button').isDisabled(), 'forms that write are disabled');
  await menu('Groups');
  await field('Group name').fill('no such group');
  await push('Search');
  await says('No groups found');
  await look('view-as-user-groups');
  await push('Stop viewing');
}

export const ACCOUNT_STEPS = [filledAccount, passwordChange, certificateRequest, viewAsUser, deletionRequest];
