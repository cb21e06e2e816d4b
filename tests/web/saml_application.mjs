// A SAML application built with node-saml, with only its required options. It takes the same argument as
// tests/python/saml_application.py.

import { load } from './packages.mjs';

const { SAML } = await load('@node-saml/node-saml');
const task = JSON.parse(process.argv[2]);
const findAll = (pattern) => [...task.idp_metadata.matchAll(pattern)].map((match) => match[1]);
const saml = new SAML({
  issuer: `${task.origin}/metadata`,
  callbackUrl: `${task.origin}/acs`,
  entryPoint: findAll(/<md:SingleSignOnService [^>]*Location="([^"]+)"/g)[0],
  idpCert: findAll(/<ds:X509Certificate>([^<]+)</g),
});
const steps = {
  metadata: () => saml.generateServiceProviderMetadata(null),
  request: async () => ({ url: await saml.getAuthorizeUrlAsync('', undefined, {}) }),
  async verify() {
    const { profile } = await saml.validatePostResponseAsync({ SAMLResponse: task.response });
    return { name_id: profile.nameID, email: profile.email };
  },
};
console.log(JSON.stringify(await steps[task.step]()));
