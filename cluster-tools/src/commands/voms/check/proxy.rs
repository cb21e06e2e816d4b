//! Writes a proxy with the attribute certificate, as `voms-proxy-init` does (`--out FILE`).

use std::path::Path;

use aws_lc_rs::rand::fill;
use rustls::SignatureScheme;
use rustls::pki_types::UnixTime;
use woad_attribute_certificates::{
    AttributeCertificate, ProxyCertificate, ProxySignatureAlgorithm, SerialNumber, SigningKey, SigningKeyError, to_pem,
};
use zeroize::Zeroizing;

use super::credential::GridCredential;
use crate::error::CliError;
use crate::private_file;

/// Seconds by which a proxy is backdated, for sites whose clocks are behind.
const CLOCK_SKEW_SECONDS: i64 = 300;

/// Writes a new file, mode 0600, with a proxy that expires together with the attribute certificate.
pub(super) fn write(path: &Path, credential: &GridCredential, der: &[u8], now: UnixTime) -> Result<(), CliError> {
    let text = build_pem(credential, der, now)
        .map_err(|reason| CliError::Usage(format!("cannot create a proxy: {reason}")))?;
    private_file::write(path, &text).map_err(|source| CliError::File { path: path.to_owned(), source })
}

/// Builds the PEM text: the proxy, its key, and the certificate chain up to the owner's CA.
fn build_pem(credential: &GridCredential, der: &[u8], now: UnixTime) -> Result<Zeroizing<String>, String> {
    let not_after = AttributeCertificate::from_der(der).map_err(|cause| cause.to_string())?.not_after;
    let key = SigningKey::generate().map_err(|cause| cause.to_string())?;
    let mut random = [0; 16];
    fill(&mut random).map_err(|_| "the system's random number generator failed".to_owned())?;
    let proxy = ProxyCertificate {
        issuer: credential.chain.first().ok_or("there is no certificate")?,
        key: &key,
        attribute_certificates: &[der],
        serial: SerialNumber::from_random(random),
        not_before: i64::try_from(now.as_secs()).unwrap_or_default() - CLOCK_SKEW_SECONDS,
        not_after,
    };
    let issuer = woad_grid_certificates::crypto_provider().key_provider.load_private_key(credential.key.clone_key());
    let schemes = [SignatureScheme::RSA_PKCS1_SHA256, SignatureScheme::ECDSA_NISTP256_SHA256];
    let issuer = issuer.map_err(|error| error.to_string())?.choose_scheme(&schemes);
    let issuer = issuer.ok_or("the user's key must be RSA or ECDSA P-256")?;
    let algorithm = match issuer.scheme() {
        SignatureScheme::RSA_PKCS1_SHA256 => ProxySignatureAlgorithm::RsaSha256,
        _ => ProxySignatureAlgorithm::EcdsaSha256,
    };
    let signed = proxy.sign(algorithm, |text| issuer.sign(text).map_err(|_| SigningKeyError));
    let key = key.to_pkcs8().map_err(|cause| cause.to_string())?;
    let mut parts =
        vec![to_pem("CERTIFICATE", &signed.map_err(|cause| cause.to_string())?), to_pem("PRIVATE KEY", &key)];
    parts.extend(credential.chain.iter().map(|der| to_pem("CERTIFICATE", der)));
    let mut pem = Zeroizing::new(String::with_capacity(parts.iter().map(|part| part.len()).sum()));
    pem.extend(parts.iter().map(|part| part.as_str()));
    Ok(pem)
}
