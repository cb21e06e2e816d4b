// An authenticator app, and Chromium's virtual authenticator for passkeys.

import { createHmac } from 'node:crypto';

/** Returns the key for an authenticator app in a page's text. */
export const findAppKey = (text) => text.match(/(?:[A-Z2-7]{4} ){7,}[A-Z2-7]{4}/)[0];

/** Returns the TOTP code for this key, the given number of time steps from now. */
export function code(key, steps) {
  const bits = [...key.replaceAll(' ', '')].map((c) => 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(c).toString(2).padStart(5, '0'));
  const seed = Buffer.from(bits.join('').match(/.{8}/g).map((byte) => parseInt(byte, 2)));
  const step = Buffer.alloc(8);
  step.writeBigUInt64BE(BigInt(Math.floor(Date.now() / 30000) + steps));
  const tag = createHmac('sha1', seed).update(step).digest();
  return String((tag.readUInt32BE(tag[19] & 15) & 0x7fffffff) % 1e6).padStart(6, '0');
}

/** Adds a platform authenticator with user verification to a page. */
export async function virtualAuthenticator(page) {
  const devices = await page.context().newCDPSession(page);
  await devices.send('WebAuthn.enable');
  const options = { protocol: 'ctap2', transport: 'internal', hasResidentKey: true, hasUserVerification: true, isUserVerified: true };
  const { authenticatorId } = await devices.send('WebAuthn.addVirtualAuthenticator', { options });
  return { devices, authenticatorId };
}

/** The virtual authenticator accepts a suggested passkey by itself, so only URLs that end in `#suggest` get suggestions. */
export function withholdPasskeySuggestions(page) {
  return page.addInitScript(() => {
    if (location.hash !== '#suggest' && window.PublicKeyCredential) PublicKeyCredential.isConditionalMediationAvailable = async () => false;
  });
}
