// Prepares the new realm in the browser: the administrator `root`, two groups and a few users.

import { asked } from '../conversation.mjs';
import { signIn, visit } from '../mouse.mjs';

export async function choosePassword(user, password = asked.password) {
  await user.type({ 'New password': password, 'New password, again': password });
  await user.push('Set password');
}

/** Signs in as the administrator, opens an entry of the menu, and follows links from there. */
export async function administer(entry, ...links) {
  const admin = await signIn('root');
  await admin.menu(entry);
  for (const link of links) await admin.follow(link);
  return admin;
}

export async function becomeAdministrator() {
  const admin = await visit(asked.administrator_link);
  await choosePassword(admin);
  await admin.look('passkey-offer');
  await admin.follow('Not now');
  await admin.look('new-realm-overview');
  for (const entry of ['Requests', 'Groups', 'Identity sources', 'Applications', 'VOMS', 'Webhooks']) {
    await admin.menu(entry);
    await admin.look(`new-realm-${entry.toLowerCase().replace(' ', '-')}`);
  }
}

/** Ben manages the group `detector`, of which Ada is a member. Eva is in `operators`, and Olaf and Pia are in no group. */
export async function addUsersAndGroups() {
  const admin = await signIn('root');
  for (const [first, last] of [['Ada', 'Bohr'], ['Ben', 'Novak'], ['Eva', 'Marin'], ['Olaf', 'Holmström'], ['Pia', 'Rossi']]) {
    const name = first.toLowerCase();
    await admin.menu('Users');
    await admin.follow('Add user');
    await admin.type({ 'First name': first, 'Last name': last, Email: `${name}@example.org`, 'User ?name': name });
    await admin.push('Create user');
    const guest = await visit((await admin.text()).match(/https:\S+\/link\/[\w-]+/)[0]);
    await choosePassword(guest);
    await guest.page.close();
  }
  for (const [group, member] of [['operators', 'Eva'], ['detector', 'Ada']]) {
    await admin.menu('Groups');
    await admin.follow('New group');
    await admin.type({ Name: group });
    await admin.push('Create group');
    await admin.follow('Add members');
    await admin.pick('Users to add', member);
    await admin.push('Add');
  }
  await admin.follow('Add a manager');
  await admin.pick('User', 'Ben');
  await admin.push('Add a manager');
}

/** Users can then change their email address, and must open an emailed link before they add a required second factor. */
export async function enableNotifications() {
  const admin = await administer('Settings', 'Notifications and language');
  await admin.field('Default email language').selectOption({ label: 'English' });
  await admin.push('Save');
}
