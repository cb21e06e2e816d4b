//! Tests which documents signed by `xmlsec1` the SAML verifier accepts and rejects. Sign-in is tested in
//! `identity_sources`.

mod metadata;
mod responses;
mod wrapping;

use anyhow::{Result, bail, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use woad_saml::{LocalSp, ReceivedMessage, SamlError, SamlIdp, SamlKeyPairs, VerifiedAssertion};
use woad_tests::saml::{self, SamlKey, SamlResponseBuilder};

const SP_ENTITY_ID: &str = "https://iam.example/sp";
const ACS_URL: &str = "https://iam.example/saml/SSO";
/// The limits, in bytes, on peak and total allocation while verifying a message. The total also bounds the work done.
const MEMORY_LIMITS: (u64, u64) = (8 << 20, 32 << 20);

/// A SAML IdP and Woad as the service provider, with their keys.
struct Fixture {
    idp_key: SamlKey,
    idp: SamlIdp,
    sp_key: SamlKey,
    decryption_keys: SamlKeyPairs,
}

/// Runs a test if `xmlsec1` is installed.
fn with_fixture(test: impl FnOnce(&mut Fixture) -> Result<()>) -> Result<()> {
    if !saml::is_installed() {
        return woad_tests::skip_test("this needs xmlsec1");
    }
    let idp_key = SamlKey::new()?;
    let sp_key = SamlKey::new()?;
    test(&mut Fixture {
        idp: build_idp(&[&idp_key])?,
        idp_key,
        decryption_keys: SamlKeyPairs::parse(&sp_key.combined_pem())?,
        sp_key,
    })
}

fn build_idp(keys: &[&SamlKey]) -> Result<SamlIdp> {
    woad_saml::metadata::parse_single_idp(saml::entity_descriptor(0, keys, &[]).as_bytes(), saml::unix_now())
        .map_err(anyhow::Error::msg)
}

/// Builds the content of a response about the user with this persistent name ID.
fn response_about(name: &str) -> SamlResponseBuilder {
    SamlResponseBuilder {
        name_id: ("persistent", name.to_owned()),
        ..SamlResponseBuilder::new(0, SP_ENTITY_ID, ACS_URL, "_request")
    }
}

/// Replaces the first occurrence of `old`, which must be present.
fn replace_once(text: &str, old: &str, new: &str) -> Result<String> {
    ensure!(text.contains(old), "no {old} in {text}");
    Ok(text.replacen(old, new, 1))
}

impl Fixture {
    /// Builds a response with a signed assertion.
    fn signed_response(&self, content: &SamlResponseBuilder) -> Result<String> {
        Ok(content.render_unsigned_response(&self.idp_key.sign(&content.render_signable_assertion())?))
    }

    /// Builds a response whose assertion was edited before the IdP signed it.
    fn signed_response_with(&self, old: &str, new: &str) -> Result<String> {
        let content = response_about("mira");
        let edited = replace_once(&content.render_signable_assertion(), old, new)?;
        Ok(content.render_unsigned_response(&self.idp_key.sign(&edited)?))
    }

    fn verify(&self, response: impl AsRef<[u8]>) -> Result<Result<VerifiedAssertion, SamlError>> {
        let sp = LocalSp {
            entity_id: SP_ENTITY_ID.into(),
            acs_url: ACS_URL.into(),
            logout_url: String::new(),
            keys: &self.decryption_keys,
            publishes_encryption_keys: true,
            unsigned_cbc_idps: Vec::new(),
        };
        let posted = BASE64_STANDARD.encode(response);
        let mut result = Err(SamlError::Unsigned);
        let used = allocation_counter::measure(|| {
            result = ReceivedMessage::from_post(&posted, "")
                .and_then(|received| sp.verify_response(&received, &self.idp, saml::unix_now()));
        });
        ensure!(used.bytes_max < MEMORY_LIMITS.0 && used.bytes_total < MEMORY_LIMITS.1, "{used:?}");
        Ok(result)
    }

    /// Asserts that a response is accepted and returns its subject's name ID.
    fn assert_accepted(&self, response: &str) -> Result<String> {
        Ok(self.verify(response)??.name_id.unwrap_or_default().value)
    }

    /// Asserts that a response is rejected with an error that contains the given text.
    fn assert_rejected(&self, response: impl AsRef<[u8]>, message: &str) -> Result<()> {
        match self.verify(response)? {
            Err(error) if error.to_string().contains(message) => Ok(()),
            other => bail!("not rejected with \"{message}\": {other:?}"),
        }
    }
}
