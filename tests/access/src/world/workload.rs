//! The platforms that issue tokens to workloads.

use aws_lc_rs::signature::{Ed25519KeyPair, KeyPair as _};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::json;
use woad_identity::Caller;
use woad_identity::clients::client::{self, ClientPatch, ClientProof, PresentedCredentials};
use woad_identity::clients::workload::{self, WorkloadIssuer, WorkloadToken};

use super::World;
use crate::outcome::StepResult;

/// The name of the realm's only workload issuer.
pub(crate) const WORKLOAD_ISSUER: &str = "ci";

/// Each differs from the previous one in one field, so that every condition is tested by itself.
pub(crate) const WORKLOADS: [Workload<'static>; 4] = [
    Workload { host: "ci.example.org", key: 1, subject: "job" },
    Workload { host: "ci.example.org", key: 2, subject: "job" },
    Workload { host: "build.example.org", key: 2, subject: "job" },
    Workload { host: "build.example.org", key: 2, subject: "other-job" },
];

/// A workload, with the platform and key that sign its tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Workload<'a> {
    pub(crate) host: &'a str,
    /// The seed of the signing key.
    pub(crate) key: u8,
    pub(crate) subject: &'a str,
}

impl Workload<'_> {
    fn key_pair(self) -> Ed25519KeyPair {
        Ed25519KeyPair::from_seed_unchecked(&[self.key; 32]).unwrap()
    }

    fn issuer(self) -> String {
        format!("https://{}", self.host)
    }

    fn issue_token(self, audience: &str, now_seconds: u64) -> WorkloadToken {
        let claims = json!({"iss": self.issuer(), "sub": self.subject, "aud": audience, "exp": now_seconds + 60});
        let input =
            [json!({"alg": "EdDSA"}), claims].map(|part| BASE64_URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        let signature = BASE64_URL_SAFE_NO_PAD.encode(self.key_pair().sign(input.as_bytes()));
        WorkloadToken::parse(&format!("{input}.{signature}")).unwrap()
    }

    /// Returns the patch that binds a client to this workload.
    pub(crate) fn to_binding(self) -> ClientPatch {
        ClientPatch {
            token_endpoint_auth_method: Some("workload_identity".into()),
            workload_issuer: Some(WORKLOAD_ISSUER.into()),
            workload_claims: Some(vec![format!("sub={}", self.subject)]),
            ..ClientPatch::default()
        }
    }
}

impl World {
    /// Saves a workload's platform and key as the realm's workload issuer.
    pub(crate) fn trust_issuer_of(&mut self, job: Workload<'_>, caller: &Caller) -> StepResult {
        let point = BASE64_URL_SAFE_NO_PAD.encode(job.key_pair().public_key());
        let jwks = json!({"keys": [{"kty": "OKP", "crv": "Ed25519", "x": point}]}).to_string();
        let fields = WorkloadIssuer { issuer: job.issuer(), jwks, ..WorkloadIssuer::default() };
        self.change(|tx, realm| workload::set(tx, realm, WORKLOAD_ISSUER, &fields, caller))
    }

    /// Returns whether a new token of a workload authenticates a client.
    pub(crate) fn accepts_workload(&self, job: Workload<'_>, client_id: &str) -> StepResult<bool> {
        self.query(|view, realm| {
            let token = job.issue_token(&realm.row.issuer, self.now / 1000);
            let presented = PresentedCredentials { client_id, proof: ClientProof::Workload(&token, None) };
            Ok(client::authenticate(view, &realm.key, &presented)?.is_ok())
        })
    }
}
