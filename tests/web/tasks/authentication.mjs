// Tasks about passwords, email addresses, second factors and the acceptable use policy.

import { code, findAppKey, virtualAuthenticator, withholdPasskeySuggestions } from '../authenticators.mjs';
import { ensure } from '../conversation.mjs';
import { signIn, visit } from '../mouse.mjs';
import { emailedLink } from './effects.mjs';
import { administer, choosePassword } from './setup.mjs';

async function returnToSignIn(user) {
  await user.page.context().clearCookies();
  await user.page.goto('/login');
  user.resetClicks();
}

/** Adds an authenticator app with the key that the page shows, and returns the key and the recovery codes. */
async function enrolApp(user) {
  const key = findAppKey(await user.text());
  await user.type({ 'Six-digit code': code(key, 0) });
  await user.push('Add the app');
  const recoveryCodes = await user.page.locator('#codes code').allInnerTexts();
  await user.follow('I have saved them');
  return { key, recoveryCodes };
}

/** Signs in once with each code. */
async function useRecoveryCodes(user, name, recoveryCodes) {
  for (const recoveryCode of recoveryCodes) {
    await returnToSignIn(user);
    await user.enterPassword(name);
    await user.unfold('Lost your device?');
    await user.type({ 'Recovery code': recoveryCode });
    await user.push('Use the recovery code');
  }
}

export async function resetPassword() {
  const password = 'a long walk by the river';
  const olaf = await visit('/login');
  await olaf.follow('Forgot your password?');
  await olaf.look('password-reset');
  await olaf.type({ 'User ?name': 'olaf' });
  await olaf.push('Send me the link');
  olaf.report('Ask for a new password (and one email)');
  await olaf.look('password-reset-sent');
  await olaf.page.goto(await emailedLink('olaf@example.org', '/link/'));
  await choosePassword(olaf, password);

  await returnToSignIn(olaf);
  await olaf.enterPassword('olaf');
  ensure(!(await olaf.isSignedIn()), 'the old password still works');
  await olaf.enterPassword('olaf', password);
  await olaf.says('Welcome, Olaf');
}

export async function changeEmailAddress() {
  const admin = await administer('Settings', 'User-editable fields');
  if (!(await admin.field('Email').isChecked())) await admin.tick('Email');
  await admin.push('Save');

  const ada = await signIn('ada');
  await ada.menu('Profile');
  await ada.follow('Change email address');
  await ada.look('email-change');
  await ada.type({ 'New email address': 'bohr@example.org' });
  await ada.push('Send the link');
  await ada.page.goto(await emailedLink('bohr@example.org', '/account/email/'));
  await ada.look('email-change-confirm');
  await ada.push('Use this address');
  await ada.says('is now bohr@example.org');
  ada.report('Change one’s email address (and one email)');
}

export async function addAndUsePasskey() {
  const ada = await signIn('ada');
  await virtualAuthenticator(ada.page);
  await withholdPasskeySuggestions(ada.page);
  await ada.menu('Security');
  await ada.follow('Add a second factor');
  await ada.push('Add a passkey');
  await ada.look('recovery-codes');
  await ada.follow('I have saved them');
  ada.report('Add a passkey, and save the recovery codes');
  await ada.look('security-with-passkey');

  await returnToSignIn(ada);
  await ada.follow('Sign in with a passkey');
  await ada.says('Welcome, Ada');
  ada.report('Sign in with a passkey');
}

export async function addAndUseApp() {
  const admin = await administer('Settings', 'Multi-factor authentication');
  await admin.type({ 'Days to trust': '14' });
  await admin.push('Save');

  const ben = await signIn('ben');
  await ben.menu('Security');
  await ben.follow('Add a second factor');
  const { key, recoveryCodes } = await enrolApp(ben);
  ben.report('Add an authenticator app, and save the recovery codes');

  await returnToSignIn(ben);
  await ben.enterPassword('ben');
  await ben.unfold('Lost your device?');
  await ben.look('second-factor');
  await ben.tick('Trust this browser');
  await ben.type({ 'Six-digit code': code(key, 1) });
  await ben.push('Confirm');
  await ben.menu('Security');
  await ben.follow(/Trusted devices/);
  await ben.says('This browser');
  await ben.look('trusted-devices');

  await admin.menu('Users');
  await admin.follow(/^Ben /);
  await admin.look('user-with-trusted-device');
  await admin.push(/^Stop trusting/);
  await admin.look('trusted-device-removal');
  await admin.push('Remove');
  await admin.says('no longer trusted');

  await useRecoveryCodes(ben, 'ben', recoveryCodes.slice(2));
  await ben.says('2 recovery codes are left');
  await ben.look('home-few-recovery-codes');
  await ben.menu('Security');
  await ben.look('security-few-recovery-codes');
  await ben.push(/^Remove/);
  await ben.look('second-factor-removal');
}

export async function requireFactorOfGroup() {
  const admin = await administer('Settings', 'Multi-factor authentication');
  await admin.pick('Also require MFA', 'opera');
  await admin.push('Save');
  admin.report('Require a second factor of a group');

  const eva = await signIn('eva');
  await eva.says('needs a second factor');
  await eva.look('second-factor-email');
  await eva.push('Send the link');
  await eva.page.goto(await emailedLink('eva@example.org', '/login/factor/mail/'));
  await eva.look('second-factor-required');
  await enrolApp(eva);
  await eva.says('Welcome, Eva');
}

export async function signPolicy() {
  const admin = await administer('Settings', 'Acceptable use policy');
  await admin.type({ 'Policy text': 'Protégez vos identifiants.\n'.repeat(1_800) });
  const message = await admin.field('Policy text').evaluate((field) => field.validationMessage);
  ensure(message.includes('48 KiB'), 'the browser would submit a text with too many bytes');
  // Text from a PDF file has a form feed between its pages.
  await admin.type({ 'Policy text': '# Scope\nUse the services **for research only**.\n\f# Rules\n1. Protect your credentials.\n2. Report incidents.' });
  await admin.push('Save');
  await admin.look('policy-confirmation');
  await admin.push('Ask all users to sign');

  const ada = await signIn('ada');
  await ada.follow('Read and sign');
  await ada.push('I have read and accept the policy');
  await ada.says('You have signed');
  ada.report('Sign the acceptable use policy');
}

/** Afterwards, a password is no longer enough for `root`. */
export async function requireFactorOfAdministrators() {
  const admin = await signIn('root');
  await admin.menu(/Your account/);
  await admin.menu('Security');
  await admin.follow('Add a second factor');
  await enrolApp(admin);
  await admin.menu('Administration');
  admin.resetClicks();

  await admin.menu('Settings');
  await admin.follow('Multi-factor authentication');
  await admin.tick('Administrators');
  await admin.push('Save');
  admin.report('Require a second factor of administrators, once one has a factor');
  await (await signIn('pia')).says('needs a second factor');
}
