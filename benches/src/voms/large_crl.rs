//! The cost of a long CRL: the same certificate is presented to two nodes, one of which knows many revoked
//! certificates.

use std::fs;
use std::path::Path;

use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, DnType, ExtendedKeyUsagePurpose, IsCa,
    Issuer, KeyIdMethod, KeyPair, KeyUsagePurpose, RevokedCertParams, SerialNumber,
};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use serde_json::json;
use time::{Duration, OffsetDateTime};
use woad_tests::{Cluster, TestVo, free_address};

use super::client::VomsClient;
use super::{CLIENTS, RUN_DURATION, start_vo_cluster};
use crate::harness::ProcessWrapper;
use crate::load::RunSeries;
use crate::measure::RUNS;
use crate::report::{Report, ResultRow};

/// As many entries as the CRL of a large CA has: about 5 MB.
const REVOKED_COUNT: u64 = 100_000;

/// A CA whose private key is available, unlike those of the test vectors.
struct TestCa {
    issuer: Issuer<'static, KeyPair>,
    certificate: String,
}

fn certificate_params(name: &str) -> anyhow::Result<CertificateParams> {
    let mut params = CertificateParams::new(Vec::<String>::new())?;
    params.distinguished_name.push(DnType::CommonName, name);
    params.not_before = OffsetDateTime::now_utc() - Duration::hours(1);
    params.not_after = OffsetDateTime::now_utc() + Duration::days(1);
    Ok(params)
}

impl TestCa {
    fn new() -> anyhow::Result<Self> {
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let mut params = certificate_params("CA with a large CRL")?;
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        let certificate = params.self_signed(&key)?.pem();
        Ok(Self { issuer: Issuer::new(params, key), certificate })
    }

    /// Adds the CA to a node's trusted CAs, with a CRL of this many entries.
    fn install(&self, ca_dir: &Path, revoked: u64) -> anyhow::Result<()> {
        let now = OffsetDateTime::now_utc();
        let revoked_entry = |serial: u64| RevokedCertParams {
            serial_number: SerialNumber::from(serial),
            revocation_time: now,
            reason_code: None,
            invalidity_date: None,
        };
        let list = CertificateRevocationListParams {
            this_update: now - Duration::hours(1),
            next_update: now + Duration::days(1),
            crl_number: SerialNumber::from(1),
            issuing_distribution_point: None,
            // These cannot collide with certificates in use, whose serial numbers are drawn from 2¹²⁸ values.
            revoked_certs: (1..=revoked).map(revoked_entry).collect(),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        fs::write(ca_dir.join("long.pem"), &self.certificate)?;
        Ok(fs::write(ca_dir.join("long.r0"), list.signed_by(&self.issuer)?.pem()?)?)
    }

    /// Issues a user certificate, and returns it in PEM with a client that uses it.
    fn issue_user_certificate(&self) -> anyhow::Result<(String, VomsClient)> {
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let mut params = certificate_params("Test User")?;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        let certificate = params.signed_by(&key, &self.issuer)?;
        let secret = PrivateKeyDer::try_from(key.serialize_der()).map_err(anyhow::Error::msg)?;
        Ok((certificate.pem(), VomsClient::with_certificate(CertificateDer::clone(certificate.der()), secret)?))
    }
}

/// Starts a node that also serves the VO to the holder of this certificate.
async fn start_node(
    ca: &TestCa,
    revoked: u64,
    user_pem: &str,
    wrapper: ProcessWrapper,
    dir: &Path,
) -> anyhow::Result<(Cluster, u16)> {
    let vo = TestVo::new()?;
    let port = free_address()?.port();
    ca.install(&vo.ca_dir(), revoked)?;
    let (cluster, realm, alice) = start_vo_cluster(&vo, &[port], wrapper, dir).await?;
    let path = format!("/v1/realms/{}/users/{}/certificates", realm.id, alice.id);
    cluster.node(0)?.admin.post(&path, &json!({ "pem": user_pem })).await?.expect_status(200)?;
    Ok((cluster, port))
}

/// Runs the benchmark and adds its row.
pub(super) async fn run(dir: &Path, cpu: Option<usize>, report: &mut Report) -> anyhow::Result<()> {
    let wrapper = ProcessWrapper { cpu, ..ProcessWrapper::default() };
    let ca = TestCa::new()?;
    let (user_pem, client) = ca.issue_user_certificate()?;
    let (empty_crl_node, port) = start_node(&ca, 0, &user_pem, wrapper, dir).await?;
    let (large_crl_node, long_port) = start_node(&ca, REVOKED_COUNT, &user_pem, wrapper, dir).await?;
    let mut empty_crl_runs = RunSeries::default();
    let mut large_crl_runs = RunSeries::default();
    for _ in 0..RUNS {
        empty_crl_runs.add(client.run(port, CLIENTS, RUN_DURATION).await?);
        large_crl_runs.add(client.run(long_port, CLIENTS, RUN_DURATION).await?);
    }
    let name = format!("VOMS attribute certificates, with {REVOKED_COUNT} entries in the CA's CRL");
    report.add(ResultRow::from_series(name, &large_crl_runs)?.with_peer(
        "with an empty CRL",
        &empty_crl_runs,
        &large_crl_runs,
    )?);
    empty_crl_node.stop().await?;
    large_crl_node.stop().await
}
