// Creates or uses a passkey when a form with `data-passkey` is submitted, and adds the browser's response to the form.
"use strict";

const bytes = (text) => Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0));
const text = (buffer) =>
  btoa(String.fromCharCode(...new Uint8Array(buffer ?? 0))).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
const listed = (all) => all.map((id) => ({ type: "public-key", id: bytes(id) }));

async function create(form, options) {
  // Security keys have few slots for discoverable credentials; a passkey used as a second factor does not take one.
  const need = form.elements.alone.checked ? "required" : "discouraged";
  const { response } = await navigator.credentials.create({
    publicKey: {
      challenge: bytes(options.challenge),
      rp: options.rp,
      user: { ...options.user, id: bytes(options.user.id) },
      pubKeyCredParams: options.algorithms.map((alg) => ({ type: "public-key", alg })),
      excludeCredentials: listed(options.known),
      authenticatorSelection: { residentKey: need, requireResidentKey: need === "required", userVerification: need },
      attestation: "none",
    },
  });
  return { client_data: response.clientDataJSON, attestation: response.attestationObject };
}

async function get(options) {
  const { rawId, response } = await navigator.credentials.get({
    publicKey: {
      challenge: bytes(options.challenge),
      rpId: options.rp.id,
      allowCredentials: listed(options.known),
      userVerification: options.known.length ? "discouraged" : "required",
    },
  });
  return {
    credential: rawId,
    client_data: response.clientDataJSON,
    authenticator_data: response.authenticatorData,
    signature: response.signature,
    user_handle: response.userHandle,
  };
}

for (const form of document.querySelectorAll("form[data-passkey]")) {
  if (!window.PublicKeyCredential) continue;
  const options = JSON.parse(form.dataset.passkey);
  const failed = form.querySelector("[role=alert]");
  document.getElementById("passkey-unsupported").hidden = true;
  form.hidden = false;
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    failed.hidden = true;
    try {
      const answer = await (options.user ? create(form, options) : get(options));
      for (const [name, value] of Object.entries(answer)) {
        form.append(Object.assign(document.createElement("input"), { type: "hidden", name, value: text(value) }));
      }
      form.submit();
    } catch {
      failed.hidden = false;
    }
  });
}
