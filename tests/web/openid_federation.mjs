// A trust anchor and a relying party built with @openid-federation/core. The anchor vouches for Woad's keys in `jwks`.
// The script resolves Woad's trust chain, registers the relying party with it, and prints both results as JSON.

import { createPublicKey, generateKeyPairSync, randomUUID, sign, verify } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';

import { load } from './packages.mjs';

const { createEntityConfiguration, createEntityStatement, resolveTrustChains } = await load('@openid-federation/core');
const { dir, port, issuer, jwks } = JSON.parse(process.argv[2]);
const TYPE = 'entity-statement+jwt';
const dsaEncoding = 'ieee-p1363';

function createEntity(name) {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const jwk = { ...publicKey.export({ format: 'jwk' }), kid: name };
  const id = `https://127.0.0.1:${port}/${name}`;
  const times = { iat: Math.floor(Date.now() / 1000), exp: Math.floor(Date.now() / 1000) + 600 };
  const signer = {
    header: { alg: 'ES256', kid: name, typ: TYPE },
    signJwtCallback: async ({ toBeSigned }) => sign('sha256', toBeSigned, { key: privateKey, dsaEncoding }),
  };
  const keys = { keys: [jwk] };
  return {
    id,
    keys,
    describeItself: (claims) => createEntityConfiguration({ ...signer, claims: { iss: id, sub: id, ...times, jwks: keys, ...claims } }),
    vouchFor: (sub, subjectKeys) => createEntityStatement({ ...signer, jwk, claims: { iss: id, sub, ...times, jwks: subjectKeys } }),
  };
}

const anchor = createEntity('anchor');
const member = createEntity('member');
const server = createServer({ cert: readFileSync(`${dir}/server.pem`), key: readFileSync(`${dir}/server.key`) }, async (request, response) => {
  const subject = new URL(request.url, anchor.id).searchParams.get('sub');
  const statement = subject
    ? anchor.vouchFor(subject, subject === member.id ? member.keys : jwks)
    : anchor.describeItself({ metadata: { federation_entity: { federation_fetch_endpoint: `${anchor.id}/fetch` } } });
  response.writeHead(200, { 'content-type': `application/${TYPE}` }).end(await statement);
});
await new Promise((resolve) => server.listen(port, '127.0.0.1', resolve));

const verifyWith = (jwk, data, signature) => verify('sha256', data, { key: createPublicKey({ key: jwk, format: 'jwk' }), dsaEncoding }, signature);
const [chain] = await resolveTrustChains({
  entityId: issuer,
  trustAnchorEntityIds: [anchor.id],
  verifyJwtCallback: async ({ jwk, data, signature }) => verifyWith(jwk, data, signature),
});
const provider = chain.resolvedLeafMetadata.openid_provider;
const relyingParty = { client_registration_types: ['explicit'], redirect_uris: [`${member.id}/callback`], scope: 'openid' };
const response = await fetch(provider.federation_registration_endpoint, {
  method: 'POST',
  headers: { 'content-type': `application/${TYPE}` },
  body: await member.describeItself({ aud: issuer, jti: randomUUID(), authority_hints: [anchor.id], metadata: { openid_relying_party: relyingParty } }),
});
const jwt = await response.text();
if (!response.ok) throw new Error(jwt);
const [header, claims, signature] = jwt.split('.');
const decode = (part) => JSON.parse(Buffer.from(part, 'base64url'));
const key = jwks.keys.find(({ kid }) => kid === decode(header).kid);
if (!key || !verifyWith(key, Buffer.from(`${header}.${claims}`), Buffer.from(signature, 'base64url'))) {
  throw new Error('the response is not signed with a key that the anchor vouches for');
}
process.stdout.write(JSON.stringify({ is_valid: chain.valid, provider, client: decode(claims).metadata.openid_relying_party }), () => process.exit(0));
