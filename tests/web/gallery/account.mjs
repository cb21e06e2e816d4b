// The personal pages of a user who has groups, a certificate, an SSH key and a linked account.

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

export const ACCOUNT_STEPS = [filledAccount, passwordChange, deletionRequest];
