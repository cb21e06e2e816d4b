//! The demo's own CA, which issues certificates for the nodes, a user and a VO.

use std::net::{IpAddr, Ipv4Addr};

use aws_lc_rs::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, CertificateSigningRequestParams, DnType,
    ExtendedKeyUsagePurpose, IsCa, Issuer, KeyIdMethod, KeyPair, KeyUsagePurpose, PKCS_RSA_SHA256, PublicKeyData as _,
    SanType, SerialNumber,
};
use time::{Duration, OffsetDateTime};

use super::error::DemoError;

/// The CA's common name, which is its entire distinguished name.
pub(super) const CA_NAME: &str = "Woad demo CA";
/// The two hashes of the CA's name under which clients look up its files. OpenSSL uses the first, the Java library the
/// second.
pub(super) const CA_NAME_HASHES: [&str; 2] = ["40424841", "a35518d6"];
/// Certificate lifetime. It is longer than any demo run, and longer than the period in which operators are warned that
/// a VO's certificate expires.
const LIFETIME: Duration = Duration::days(90);
/// Certificates are backdated, because a browser in a virtual machine on this host may have a clock that is slightly
/// behind.
const CLOCK_SKEW: Duration = Duration::hours(1);

/// The host name of [`Ipv4Addr::LOCALHOST`].
pub(super) const LOCALHOST: &str = "localhost";
/// The name of the CA certificate in the demo's directory.
pub(super) const CA_FILE: &str = "ca.pem";

/// The CA that signs all certificates of the demo. Its key exists only in memory.
pub(super) struct DemoCa {
    issuer: Issuer<'static, KeyPair>,
    /// The CA certificate in PEM.
    pub(super) pem: String,
}

/// The certificate and private key of a node or a user, in PEM.
pub(super) struct CertificateWithKey {
    pub(super) certificate: String,
    pub(super) key: String,
}

fn build_params(name: &str) -> Result<CertificateParams, rcgen::Error> {
    let mut params = CertificateParams::new(Vec::<String>::new())?;
    params.distinguished_name.push(DnType::CommonName, name);
    params.not_before = OffsetDateTime::now_utc() - CLOCK_SKEW;
    params.not_after = OffsetDateTime::now_utc() + LIFETIME;
    Ok(params)
}

impl DemoCa {
    /// Generates a key and a self-signed CA certificate.
    pub(super) fn new() -> Result<Self, DemoError> {
        // Grid clients sign a user's proxies with the algorithm that the CA used for the user's certificate.
        let key = KeyPair::generate_for(&PKCS_RSA_SHA256)?;
        let mut params = build_params(CA_NAME)?;
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        let pem = params.self_signed(&key)?.pem();
        Ok(Self { issuer: Issuer::new(params, key), pem })
    }

    /// Issues an HTTPS server certificate for one IP address.
    pub(super) fn issue_node_certificate(&self, address: Ipv4Addr) -> Result<CertificateWithKey, DemoError> {
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let mut params = build_params("Woad demo node")?;
        params.subject_alt_names = vec![SanType::IpAddress(IpAddr::V4(address))];
        if address == Ipv4Addr::LOCALHOST {
            params.subject_alt_names.push(SanType::DnsName(LOCALHOST.try_into()?));
        }
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        params.use_authority_key_identifier_extension = true;
        let certificate = params.signed_by(&key, &self.issuer)?.pem();
        Ok(CertificateWithKey { certificate, key: key.serialize_pem() })
    }
    /// Issues a user certificate. The key is RSA, which grid clients generate and expect.
    pub(super) fn issue_user_certificate(&self, name: &str) -> Result<CertificateWithKey, DemoError> {
        let key = KeyPair::generate_for(&PKCS_RSA_SHA256)?;
        let mut params = build_params(name)?;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature, KeyUsagePurpose::KeyEncipherment];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        // This also adds the subject key identifier, which `voms-proxy-init2` requires to create a proxy.
        params.is_ca = IsCa::ExplicitNoCa;
        params.use_authority_key_identifier_extension = true;
        let certificate = params.signed_by(&key, &self.issuer)?.pem();
        Ok(CertificateWithKey { certificate, key: key.serialize_pem() })
    }

    /// Issues the certificate for a certificate signing request in PEM.
    pub(super) fn sign_request(&self, request: &str) -> Result<String, DemoError> {
        let mut request = CertificateSigningRequestParams::from_pem(request)?;
        let key_id = digest(&SHA1_FOR_LEGACY_USE_ONLY, request.public_key.der_bytes());
        let requested = &mut request.params;
        let validity = build_params("")?;
        requested.not_before = validity.not_before;
        requested.not_after = validity.not_after;
        // Sites find a VO's signer by this identifier, which is written only together with `CA:FALSE`.
        requested.key_identifier_method = KeyIdMethod::PreSpecified(key_id.as_ref().to_vec());
        requested.is_ca = IsCa::ExplicitNoCa;
        requested.use_authority_key_identifier_extension = true;
        Ok(request.signed_by(&self.issuer)?.pem())
    }

    /// Builds an empty certificate revocation list in PEM.
    pub(super) fn build_revocation_list(&self) -> Result<String, DemoError> {
        let validity = build_params("")?;
        let list = CertificateRevocationListParams {
            this_update: validity.not_before,
            next_update: validity.not_after,
            crl_number: SerialNumber::from(1),
            issuing_distribution_point: None,
            revoked_certs: Vec::new(),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        Ok(list.signed_by(&self.issuer)?.pem()?)
    }
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    #[test]
    fn ca_name_hashes_match_openssl() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("ca.pem");
        std::fs::write(&file, DemoCa::new().unwrap().pem).unwrap();
        let mut openssl = Command::new("openssl");
        openssl.args(["x509", "-noout", "-subject_hash", "-subject_hash_old", "-in"]).arg(file);
        // Without OpenSSL installed, no client looks up these hashes either.
        let Ok(output) = openssl.output() else { return };
        assert_eq!(String::from_utf8(output.stdout).unwrap().lines().collect::<Vec<_>>(), CA_NAME_HASHES);
    }
}
