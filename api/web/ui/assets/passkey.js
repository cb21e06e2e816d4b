// Creates or uses a passkey for the page's form or link with `data-passkey`, and posts the browser's response.
"use strict";

const bytes = (text) => Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0));
const text = (buffer) =>
  btoa(String.fromCharCode(...new Uint8Array(buffer ?? 0))).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
const listed = (all) => all.map((id) => ({ type: "public-key", id: bytes(id) }));

async function create(form, options) {
  // Security keys have few slots for discoverable credentials; a passkey used as a second factor does not take one.
  const need = new FormData(form).has("alone") ? "required" : "discouraged";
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

async function get(options, request = {}) {
  const { rawId, response } = await navigator.credentials.get({
    ...request,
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

const failed = document.getElementById("passkey-failed");
const addField = (form, name, value) => form.append(Object.assign(document.createElement("input"), { type: "hidden", name, value }));

function submit(form, answer) {
  for (const [name, value] of Object.entries(answer)) addField(form, name, text(value));
  // The checkbox for trusting this browser may belong to the form for the app's code.
  const trust = document.getElementById("trust");
  if (trust?.checked && trust.form !== form) addField(form, trust.name, trust.value);
  form.submit();
}

function enableForm(form) {
  const options = JSON.parse(form.dataset.passkey);
  document.getElementById("passkey-unsupported").hidden = true;
  form.hidden = false;
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    failed.hidden = true;
    try {
      submit(form, await (options.user ? create(form, options) : get(options)));
    } catch {
      failed.hidden = false;
    }
  });
}

// On the sign-in page, the link asks for a passkey directly, and the user name field suggests passkeys.
function enableSignIn(link) {
  const options = JSON.parse(link.dataset.passkey);
  let pending;

  async function signIn(mediation) {
    // A browser handles one request at a time.
    pending?.abort();
    pending = new AbortController();
    const answer = await get(options, { mediation, signal: pending.signal });
    const form = Object.assign(document.createElement("form"), { method: "post", action: link.pathname, hidden: true });
    addField(form, "csrf", link.dataset.proof);
    for (const [name, value] of new URLSearchParams(link.search)) addField(form, name, value);
    link.after(form);
    submit(form, answer);
  }

  async function suggest() {
    if (!document.querySelector("[autocomplete~=webauthn]")) return;
    // The user has not asked for a passkey, so a failure is not reported.
    if (await PublicKeyCredential.isConditionalMediationAvailable?.()) signIn("conditional").catch(() => {});
  }

  link.addEventListener("click", (event) => {
    event.preventDefault();
    failed.hidden = true;
    signIn("optional").catch((error) => {
      if (error.name === "AbortError") return;
      failed.hidden = false;
      suggest();
    });
  });
  suggest();
}

if (window.PublicKeyCredential) {
  document.querySelectorAll("form[data-passkey]").forEach(enableForm);
  document.querySelectorAll("a[data-passkey]").forEach(enableSignIn);
}
