// Tasks by which people get an account or join a group.

import { asked, ensure } from '../conversation.mjs';
import { signIn, visit } from '../mouse.mjs';
import { emailedLink, inbox, reloadUntil } from './effects.mjs';
import { administer, choosePassword } from './setup.mjs';

/** A form that is submitted faster than this is treated as coming from a bot. */
const TYPING_MS = 3_200;

export async function registerAndApprove() {
  const settings = await administer('Settings', 'Registration');
  await settings.tick('With approval');
  await settings.push('Save');

  const mira = await visit('/login');
  await mira.follow('Register');
  await mira.look('register');
  await mira.type({ 'First name': 'Mira', 'Last name': 'Vogt', Email: 'mira@example.org', 'User ?name': 'mira', Why: 'I work with Ben.' });
  await mira.page.waitForTimeout(TYPING_MS);
  await mira.push('Send');
  await mira.look('register-sent');
  const status = await emailedLink('mira@example.org', '/register/confirm/');
  await mira.page.goto(status);
  await mira.look('register-confirm');
  await mira.push('Yes, confirm');
  await mira.look('register-waiting');

  const admin = await administer('Requests');
  await admin.push(/^Approve.*Mira/);
  await admin.says('Mira Vogt has an account');
  admin.report('Approve a registration');

  await mira.page.goto(status);
  await mira.look('register-approved');
  await mira.page.goto(await emailedLink('mira@example.org', '/link/'));
  await choosePassword(mira);
  await mira.follow('Not now');
  await mira.says('Welcome, Mira');
  mira.report('Register, confirm and sign in (and two emails)');
  await mira.look('home-new-member');
}

export async function joinGroupAndApproveOnPhone() {
  const eva = await signIn('eva');
  await eva.follow('Join a group');
  await eva.type({ 'Group name': 'detect', Why: 'For my thesis.' });
  await eva.look('group-request');
  await eva.push('Send request');
  eva.report('Ask to join a group');
  await eva.look('group-requested');

  const ben = await signIn('ben', { viewport: { width: 375, height: 700 } });
  await ben.follow('Review group requests');
  await ben.push(/^Approve.*Eva/);
  await ben.says('Eva Marin is in the group detector');
  ben.report('Approve as a group manager, on a phone');
  await (await administer('Groups', 'detector')).says('Eva Marin');
}

async function acceptInvitation(guest, name) {
  await guest.type({ 'First name': name, 'Last name': 'Lind', 'User ?name': name.toLowerCase() });
  await guest.page.waitForTimeout(TYPING_MS);
  await guest.push('Join');
  await choosePassword(guest);
  await guest.follow('Not now');
  await guest.says(`Welcome, ${name}`);
}

export async function inviteTwenty() {
  const addresses = Array.from({ length: 20 }, (_, number) => `student${number}@example.org`);
  const admin = await administer('Requests', /^Invitations/);
  await admin.type({ 'Email addresses': addresses.join('\n') });
  await admin.push('Send invitations');
  admin.report('Invite 20 people');
  await admin.look('invitations-sent');

  const links = [];
  for (const address of addresses) links.push(await emailedLink(address, '/invitation/'));
  ensure(inbox().emails.filter(({ to }) => addresses.includes(to)).length === 20, 'an address got several emails');
  const guest = await visit(links[0]);
  await guest.look('invitation');
  await acceptInvitation(guest, 'Noa');
  await guest.page.goto(links[1]);
  await guest.look('invitation-signed-in');
}

export async function inviteByLink() {
  const admin = await administer('Requests', /^Invitation links/);
  await admin.type({ Name: 'Summer school' });
  await admin.pick('Groups to join', 'detec');
  await admin.push('Create link');
  admin.report('Create one invitation link for a course');
  await admin.look('invitation-link-created');

  const guest = await visit((await admin.text()).match(/https:\S+\/join\/[\w-]+/)[0]);
  await guest.look('invitation-link');
  await guest.type({ Email: 'ole@example.org' });
  await guest.push('Continue');
  await guest.look('invitation-link-sent');
  await guest.page.goto(await emailedLink('ole@example.org', '/invitation/'));
  await acceptInvitation(guest, 'Ole');
  await guest.says('detector');
}

export async function connectDirectory() {
  const { servers, bind_dn, bind_password, base, certificate } = asked.directory;
  const admin = await administer('Identity sources', 'Connect a source', 'OpenLDAP');
  await admin.type({ 'Source ID': 'lab', 'Server URLs': servers, 'Bind DN': bind_dn, 'Bind password': bind_password });
  await admin.type({ 'Base DN': base, 'Server or CA certificate': certificate });
  await admin.push('Test and save');
  await reloadUntil(admin, 'Dry run, which changed nothing');
  await admin.look('directory-dry-run');
  const users = await administer('Users');
  ensure(!(await users.shows('keiko')), 'users were imported before the source was enabled');
  await admin.push('Enable');
  admin.report('Connect a directory, with a dry run');

  for (const name of ['jonas', 'keiko']) await reloadUntil(users, `${name}@lab.example`);
  await (await signIn('keiko')).says('optics');
  await admin.type({ 'User ?name in the directory': 'keiko' });
  await admin.push('Show');
  await admin.look('directory-preview');
}
