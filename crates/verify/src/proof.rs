//! Checks that a request proves possession of the key or certificate that its token is bound to (RFC 9449, RFC 8705).

use std::collections::BTreeSet;

use jsonwebtoken::jwk::{Jwk, ThumbprintHash};
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::Value;

use crate::jws::{self, VerificationKey};
use crate::settings::CLOCK_SKEW_SECS;
use crate::uri::normalise_url;

/// Maximum number of remembered proofs. If more arrive within two minutes, they are rejected.
const MAX_PROOFS: usize = 1_000_000;
/// Maximum size of a proof.
const MAX_PROOF_BYTES: usize = 8192;

/// The parts of an HTTP request that the verifier needs. For tokens that are not sender-constrained, `authorization` is
/// enough.
#[derive(Clone, Copy, Default)]
pub struct Request<'a> {
    /// The `Authorization` header.
    pub authorization: &'a str,
    /// The `DPoP` header.
    pub dpop: Option<&'a str>,
    /// The HTTP method.
    pub method: &'a str,
    /// The request URL. Take the scheme and host from your configuration, never from the request.
    pub url: &'a str,
    /// The client certificate of the TLS connection, in DER.
    pub certificate: Option<&'a [u8]>,
}

impl std::fmt::Debug for Request<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Request")
    }
}

#[derive(Deserialize)]
struct DpopClaims {
    jti: String,
    htm: String,
    htu: String,
    iat: f64,
    ath: String,
}

/// The proofs that this process has accepted, ordered by issue time.
#[derive(Default)]
pub(crate) struct ReplayCache(Mutex<BTreeSet<(u64, String)>>);

impl ReplayCache {
    /// Accepts and records the request's proof if it is valid, unused, and signed by the key with this thumbprint.
    fn accept_dpop_proof(&self, request: &Request<'_>, token: &str, thumbprint: &str, now_secs: u64) -> Option<()> {
        let text = request.dpop.filter(|text| text.len() <= MAX_PROOF_BYTES)?;
        let header =
            jws::parse_header(text).filter(|header| header.get("typ").is_some_and(|kind| kind == "dpop+jwt"))?;
        let jwk = Jwk::deserialize(header.get("jwk").filter(|jwk| jwk.get("d").is_none())?).ok()?;
        let proof: DpopClaims = VerificationKey::new(&jwk, header.get("alg")?)?.verify(text)?;
        let issued_at = std::time::Duration::try_from_secs_f64(proof.iat).ok()?.as_secs();
        let is_valid = jwk.thumbprint(ThumbprintHash::SHA256).ok()? == thumbprint
            && proof.htm == request.method
            && normalise_url(&proof.htu) == normalise_url(request.url)
            && proof.ath == jws::sha256_base64url(token.as_bytes())
            && issued_at.abs_diff(now_secs) <= CLOCK_SKEW_SECS;
        let mut used = self.0.lock();
        *used = used.split_off(&(now_secs.saturating_sub(2 * CLOCK_SKEW_SECS), String::new()));
        let id = jws::truncated_sha256(format!("{thumbprint} {}", proof.jti).as_bytes(), 16);
        (is_valid && used.len() < MAX_PROOFS && used.insert((issued_at, id))).then_some(())
    }

    /// Returns whether a request proves the `cnf` claim of its token. A confirmation method that this version does not
    /// know always fails.
    pub(crate) fn verify_binding(
        &self,
        request: &Request<'_>,
        uses_dpop_scheme: bool,
        token: &str,
        cnf: Option<&Value>,
        now_secs: u64,
    ) -> bool {
        let Some(cnf) = cnf else { return !uses_dpop_scheme };
        let sole_member = |name| cnf.as_object().filter(|members| members.len() == 1)?.get(name)?.as_str();
        match (sole_member("jkt"), sole_member("x5t#S256")) {
            (Some(key), _) => uses_dpop_scheme && self.accept_dpop_proof(request, token, key, now_secs).is_some(),
            (_, Some(certificate)) => {
                !uses_dpop_scheme && request.certificate.is_some_and(|der| jws::sha256_base64url(der) == certificate)
            }
            _ => false,
        }
    }
}
