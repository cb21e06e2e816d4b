// A single-process token endpoint on npm's oidc-provider, with an in-memory store. It issues the same JWT access tokens that
// the benchmark requests from Woad, through the client credentials, device and token exchange grants.
//
//   node oidc-provider.mjs ES256|RS256 PORT CLIENT_ID CLIENT_SECRET SCOPE

import { createPublicKey, generateKeyPairSync } from 'node:crypto';
import { jwtVerify } from 'jose';
import Provider, { errors } from 'oidc-provider';

const DEVICE = 'urn:ietf:params:oauth:grant-type:device_code';
const EXCHANGE = 'urn:ietf:params:oauth:grant-type:token-exchange';

const [alg, port, id, secret, scope] = process.argv.slice(2);
const { privateKey } =
  alg === 'ES256'
    ? generateKeyPairSync('ec', { namedCurve: 'P-256' })
    : generateKeyPairSync('rsa', { modulusLength: 2048 });
const jwk = { ...privateKey.export({ format: 'jwk' }), kid: 'bench', alg, use: 'sig' };
const resource = 'https://wlcg.cern.ch/jwt/v1/any';

const issuer = `http://127.0.0.1:${port}`;

const provider = new Provider(issuer, {
  jwks: { keys: [jwk] },
  scopes: ['openid', scope],
  extraTokenClaims: (ctx, token) => ctx.subject && { sub: ctx.subject, act: { sub: token.clientId } },
  clients: [
    {
      client_id: id,
      client_secret: secret,
      grant_types: ['client_credentials', DEVICE, EXCHANGE],
      redirect_uris: [],
      response_types: [],
      token_endpoint_auth_method: 'client_secret_basic',
      id_token_signed_response_alg: alg,
    },
  ],
  features: {
    devInteractions: { enabled: false },
    clientCredentials: { enabled: true },
    deviceFlow: { enabled: true },
    resourceIndicators: {
      enabled: true,
      defaultResource: () => resource,
      getResourceServerInfo: () => ({
        scope,
        audience: resource,
        accessTokenFormat: 'jwt',
        accessTokenTTL: 3600,
        jwt: { sign: { alg, kid: 'bench' } },
      }),
    },
  },
});

// The library has no token exchange. This minimal one validates the subject token and signs a new one for its subject.
const publicKey = createPublicKey(privateKey);
const exchange = async (ctx) => {
  const { client, params } = ctx.oidc;
  const checked = jwtVerify(params.subject_token, publicKey, { issuer, audience: resource, algorithms: [alg] });
  const { payload } = await checked.catch(() => {
    throw new errors.InvalidRequest('subject_token');
  });
  const token = new provider.ClientCredentials({ client, scope });
  token.resourceServer = new provider.ResourceServer(resource, {
    scope,
    audience: resource,
    accessTokenFormat: 'jwt',
    accessTokenTTL: 3600,
    jwt: { sign: { alg, kid: 'bench' } },
  });
  ctx.subject = payload.sub;
  ctx.body = {
    access_token: await token.save(),
    issued_token_type: 'urn:ietf:params:oauth:token-type:access_token',
    expires_in: token.expiration,
    token_type: token.tokenType,
    scope,
  };
};
provider.registerGrantType(EXCHANGE, exchange, ['subject_token', 'subject_token_type', 'scope']);
provider.listen(Number(port), '127.0.0.1');
