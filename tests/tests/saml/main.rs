//! Tests which documents signed by `xmlsec1` the SAML verifier accepts and rejects. Sign-in is tested in
//! `identity_sources`.

mod metadata;
mod responses;
mod wrapping;

use anyhow::{Result, bail, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use woad_saml::{Assertion, Fault, Institute, KeyPairs, Received, ServiceProvider};
use woad_tests::saml::{self, SamlKey, Saying};

const US: &str = "https://iam.example/sp";
const CONSUMER: &str = "https://iam.example/saml/SSO";
/// The limits, in bytes, on peak and total allocation while verifying a message. The total also bounds the work done.
const MEMORY: (u64, u64) = (8 << 20, 32 << 20);

/// A SAML IdP and Woad as the service provider, with their keys.
struct Parties {
    key: SamlKey,
    institute: Institute,
    own: SamlKey,
    keys: KeyPairs,
}

/// Runs a test if `xmlsec1` is installed.
fn with_parties(test: impl FnOnce(&mut Parties) -> Result<()>) -> Result<()> {
    if !saml::is_installed() {
        return woad_tests::not_exercised("this needs xmlsec1");
    }
    let (key, own) = (SamlKey::new()?, SamlKey::new()?);
    test(&mut Parties { institute: institute(&[&key])?, key, keys: KeyPairs::parse(&own.pair())?, own })
}

fn institute(keys: &[&SamlKey]) -> Result<Institute> {
    woad_saml::metadata::single(saml::entity(0, keys, &[]).as_bytes(), saml::now()).map_err(anyhow::Error::msg)
}

/// Builds the content of a response about the user with this persistent name ID.
fn about(name: &str) -> Saying {
    Saying { name: ("persistent", name.to_owned()), ..Saying::new(0, US, CONSUMER, "_request") }
}

/// Replaces the first occurrence of `old`, which must be present.
fn edited(text: &str, old: &str, new: &str) -> Result<String> {
    ensure!(text.contains(old), "no {old} in {text}");
    Ok(text.replacen(old, new, 1))
}

impl Parties {
    /// Builds a response with a signed assertion.
    fn response(&self, saying: &Saying) -> Result<String> {
        Ok(saying.response(&self.key.sign(&saying.assertion(true))?, false))
    }

    /// Builds a response whose assertion was edited before the IdP signed it.
    fn written_with(&self, old: &str, new: &str) -> Result<String> {
        let saying = about("mira");
        Ok(saying.response(&self.key.sign(&edited(&saying.assertion(true), old, new)?)?, false))
    }

    fn judge(&self, response: impl AsRef<[u8]>) -> Result<Result<Assertion, Fault>> {
        let us = ServiceProvider {
            entity_id: US.into(),
            consumer_url: CONSUMER.into(),
            logout_url: String::new(),
            keys: &self.keys,
        };
        let (posted, mut judged) = (BASE64_STANDARD.encode(response), Err(Fault::Unsigned));
        let used = allocation_counter::measure(|| {
            judged = Received::posted(&posted, "")
                .and_then(|received| us.assertion(&received, &self.institute, saml::now()));
        });
        ensure!(used.bytes_max < MEMORY.0 && used.bytes_total < MEMORY.1, "{used:?}");
        Ok(judged)
    }

    /// Asserts that a response is accepted and returns its subject's name ID.
    fn accepts(&self, response: &str) -> Result<String> {
        Ok(self.judge(response)??.name_id.unwrap_or_default().value)
    }

    /// Asserts that a response is rejected with an error that contains the given text.
    fn refuses(&self, response: impl AsRef<[u8]>, words: &str) -> Result<()> {
        match self.judge(response)? {
            Err(fault) if fault.to_string().contains(words) => Ok(()),
            other => bail!("not refused with \"{words}\": {other:?}"),
        }
    }
}
