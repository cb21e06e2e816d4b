// Certificate sign-in in Chromium: the certificate is rejected while unlinked, then linked, then used to sign in.

import { join } from 'node:path';

import { asked, done, ensure } from './conversation.mjs';
import { clickAndLoad, closed, look, openWindow } from './page_checks.mjs';

/** A browser window with one of the certificates. */
const owner = (name) => {
  const [certPath, keyPath] = ['cert', 'key'].map((kind) => join(asked.pki, `${name}.${kind}.pem`));
  return openWindow({ clientCertificates: [{ origin: asked.certificates, certPath, keyPath }] });
};
const here = async (page) => `${page.url()}: ${(await page.locator('body').innerText()).slice(0, 300)}`;
const says = async (page, words) => ensure((await page.locator('main').innerText()).includes(words), `not “${words}” at ${await here(page)}`);
const pressed = (page, name) => clickAndLoad(page.getByRole('button', { name }));
const followed = async (page, name) => {
  const before = page.url();
  await page.getByRole('link', { name }).click();
  await page.waitForURL((url) => url.href !== before);
};
const at = async (page, origin, path) => ensure(page.url().startsWith(new URL(path, origin).href), `not at ${path}: ${await here(page)}`);

const page = await owner('user');
await page.goto(new URL('/login', asked.issuer).href);
await look(page, 'login');
await followed(page, 'Sign in with a certificate');
await at(page, asked.certificates, '/login/certificate');
await says(page, 'This certificate is not linked to an account.');
await look(page, 'not-linked');

await followed(page, 'Sign in another way');
await at(page, asked.issuer, '/login');
await page.fill('input[name=username]', asked.user);
await page.fill('input[name=password]', asked.password);
await pressed(page, 'Sign in');
await at(page, asked.issuer, '/home');
await page.goto(new URL('/account/certificates', asked.issuer).href);
await followed(page, 'Link the certificate of this browser');
await at(page, asked.certificates, '/account/certificate');
await look(page, 'link');
await pressed(page, 'Link this certificate');
await at(page, asked.issuer, '/account/certificates');
await says(page, 'The certificate is linked.');
await look(page, 'account');

await page.goto(new URL('/account/security', asked.issuer).href);
await pressed(page, 'Sign out everywhere');
await followed(page, 'Sign in with a certificate');
await says(page, `signs you in as ${asked.user}`);
await look(page, 'sign-in');
await pressed(page, 'Sign in');
await at(page, asked.issuer, '/home');

const revoked = await owner('user2');
await revoked.goto(new URL('/login', asked.issuer).href);
await followed(revoked, 'Sign in with a certificate');
await says(revoked, 'This certificate was revoked.');

done({ screenshots: await closed((text) => text.includes('status of 403')) });
