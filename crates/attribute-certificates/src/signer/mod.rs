//! A VO's signer: its validated key and certificate, plus the precomputed parts that all of its attribute certificates
//! share.

mod certificate;
mod fault;
mod issue;
mod key;
mod pem;

use x509_parser::prelude::{FromDer as _, X509Certificate};

use self::certificate::Facts;
pub use self::fault::{SignerFault, SignerWarning};
pub use self::issue::{IssueFault, Issued};
pub use self::key::{KeyFault, SigningKey};
pub use self::pem::certificates;
use crate::Name;

/// The smallest RSA key size that sites accept, in bits.
const MIN_BITS: usize = 2048;
/// The RSA key size above which signing is slow, in bits.
const FAST_BITS: usize = 3072;

/// Builds and signs attribute certificates.
pub struct Signer {
    key: SigningKey,
    facts: Facts,
    chain: Vec<Vec<u8>>,
    /// The encoded issuer and signature algorithm, identical in every attribute certificate.
    issuer: Vec<u8>,
    /// The encoded extensions that every attribute certificate has.
    extensions: Vec<u8>,
}

impl std::fmt::Debug for Signer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Signer").field("subject", &self.subject().slash()).finish_non_exhaustive()
    }
}

impl Signer {
    /// Loads a signer from a PEM certificate with its chain, in any order, and a PEM key. Anything that would make site
    /// software reject its attribute certificates is an error. Expiry is not checked here: see [`Self::check`].
    ///
    /// # Errors
    /// See [`SignerFault`].
    pub fn new(chain: &[u8], key: &[u8]) -> Result<Self, SignerFault> {
        let certificates = pem::certificates(chain)?;
        Self::of(certificates, SigningKey::from_pem(key)?)
    }

    /// Like [`Self::new`], for DER-encoded certificates.
    ///
    /// # Errors
    /// See [`SignerFault`].
    pub fn of(certificates: Vec<Vec<u8>>, key: SigningKey) -> Result<Self, SignerFault> {
        let (mut own, mut wrong) = (None, None);
        for (place, der) in certificates.iter().enumerate() {
            match Facts::of(der, key.public()) {
                Ok(facts) => {
                    own = Some((place, facts));
                    break;
                }
                // This may be a CA certificate, so keep looking.
                Err(fault @ (SignerFault::OtherKey(_) | SignerFault::NotRsa)) => {
                    wrong.get_or_insert(fault);
                }
                Err(fault) => return Err(fault),
            }
        }
        let (place, facts) = own.ok_or(wrong.unwrap_or(SignerFault::NoCertificate))?;
        let chain = ordered(certificates, place);
        let own = chain.first().map(Vec::as_slice).unwrap_or_default();
        Ok(Self {
            issuer: issue::issuer(&facts.subject),
            extensions: issue::extensions(own, &facts.key_id),
            key,
            facts,
            chain,
        })
    }

    /// Validates the signer for a VO that sites know under the given host name, and returns warnings for the operator.
    ///
    /// # Errors
    /// [`SignerFault::OtherHost`], [`SignerFault::Expired`].
    pub fn check(&self, host: &str, now: i64) -> Result<Vec<SignerWarning>, SignerFault> {
        if self.facts.not_after <= now {
            return Err(SignerFault::Expired(day(self.facts.not_after)));
        }
        if !self.facts.covers(host) {
            let names = if self.facts.hosts.is_empty() { "no host".to_owned() } else { self.facts.hosts.join(", ") };
            return Err(SignerFault::OtherHost { host: host.to_owned(), names });
        }
        let names = [self.subject(), self.issuer()];
        let spellings = names.iter().map(|name| (name.slash(), name.slash_before_3())).filter(|(new, old)| new != old);
        let mut warnings: Vec<_> =
            spellings.map(|(openssl3, earlier)| SignerWarning::TwoSpellings { openssl3, earlier }).collect();
        if self.facts.key_bits > FAST_BITS {
            warnings.push(SignerWarning::SlowKey(self.facts.key_bits));
        }
        Ok(warnings)
    }

    /// Returns the subject of the signer's certificate.
    #[must_use]
    pub fn subject(&self) -> Name {
        name(&self.facts.subject)
    }

    /// Returns the issuer of the signer's certificate.
    #[must_use]
    pub fn issuer(&self) -> Name {
        name(&self.facts.issuer)
    }

    /// Returns the expiry of the signer's certificate, in seconds since the Unix epoch. No attribute certificate is
    /// valid beyond it.
    #[must_use]
    pub const fn not_after(&self) -> i64 {
        self.facts.not_after
    }

    /// Returns the signing key.
    #[must_use]
    pub const fn key(&self) -> &SigningKey {
        &self.key
    }

    /// Returns the signer's certificate followed by the CA certificates that were supplied, in DER, as a TLS server
    /// sends them.
    #[must_use]
    pub fn chain(&self) -> &[Vec<u8>] {
        &self.chain
    }
}

/// Parses a name that was already validated when the signer was created.
fn name(der: &[u8]) -> Name {
    Name::from_der(der).unwrap_or_else(|_| Name::none())
}

/// Formats a Unix timestamp as a date, such as `2026-12-31`.
fn day(at: i64) -> String {
    time::OffsetDateTime::from_unix_timestamp(at).map_or_else(|_| at.to_string(), |at| at.date().to_string())
}

/// Returns the certificate at index `place` followed by its CAs. Unrelated certificates are dropped.
fn ordered(mut certificates: Vec<Vec<u8>>, place: usize) -> Vec<Vec<u8>> {
    let names = |der: &[u8]| {
        let (_, read) = X509Certificate::from_der(der).ok()?;
        Some((read.subject().as_raw().to_vec(), read.issuer().as_raw().to_vec()))
    };
    let mut chain = vec![certificates.swap_remove(place)];
    while let Some((subject, issuer)) = chain.last().and_then(|der| names(der)) {
        let next = certificates.iter().position(|der| names(der).is_some_and(|(next, _)| next == issuer));
        match next {
            Some(next) if subject != issuer => chain.push(certificates.swap_remove(next)),
            _ => break,
        }
    }
    chain
}

#[cfg(test)]
mod signer_test;
