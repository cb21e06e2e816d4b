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

use super::client::Client;
use super::{CLIENTS, RUN, serve};
use crate::load::Rates;
use crate::measure::RUNS;
use crate::report::{Report, Row};
use crate::world::Under;

/// As many entries as the CRL of a large CA has: about 5 MB.
const REVOKED: u64 = 100_000;

/// A CA whose private key is available, unlike those of the test vectors.
struct Authority {
    issuer: Issuer<'static, KeyPair>,
    certificate: String,
}

fn params(name: &str) -> anyhow::Result<CertificateParams> {
    let mut params = CertificateParams::new(Vec::<String>::new())?;
    params.distinguished_name.push(DnType::CommonName, name);
    params.not_before = OffsetDateTime::now_utc() - Duration::hours(1);
    params.not_after = OffsetDateTime::now_utc() + Duration::days(1);
    Ok(params)
}

impl Authority {
    fn new() -> anyhow::Result<Self> {
        let (key, mut params) = (KeyPair::generate()?, params("Authority with a long list")?);
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        let certificate = params.self_signed(&key)?.pem();
        Ok(Self { issuer: Issuer::new(params, key), certificate })
    }

    /// Adds the CA to a node's trusted CAs, with a CRL of this many entries.
    fn install(&self, authorities: &Path, revoked: u64) -> anyhow::Result<()> {
        let now = OffsetDateTime::now_utc();
        let one = |serial: u64| RevokedCertParams {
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
            revoked_certs: (1..=revoked).map(one).collect(),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        fs::write(authorities.join("long.pem"), &self.certificate)?;
        Ok(fs::write(authorities.join("long.r0"), list.signed_by(&self.issuer)?.pem()?)?)
    }

    /// Issues a user certificate, and returns it in PEM with a client that uses it.
    fn certify(&self) -> anyhow::Result<(String, Client)> {
        let (key, mut params) = (KeyPair::generate()?, params("Somebody")?);
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        let certificate = params.signed_by(&key, &self.issuer)?;
        let secret = PrivateKeyDer::try_from(key.serialize_der()).map_err(anyhow::Error::msg)?;
        Ok((certificate.pem(), Client::with(CertificateDer::clone(certificate.der()), secret)?))
    }
}

/// Starts a node that also serves the VO to the holder of this certificate.
async fn node(
    authority: &Authority,
    revoked: u64,
    person: &str,
    under: Under,
    folder: &Path,
) -> anyhow::Result<(Cluster, u16)> {
    let (vo, port) = (TestVo::new()?, free_address()?.port());
    authority.install(&vo.authorities(), revoked)?;
    let (cluster, realm, alice) = serve(&vo, &[port], under, folder).await?;
    let path = format!("/v1/realms/{}/users/{}/certificates", realm.id, alice.id);
    cluster.node(0)?.admin.post(&path, &json!({ "pem": person })).await?.expect(200)?;
    Ok((cluster, port))
}

/// Runs the benchmark and adds its row.
pub(super) async fn run(folder: &Path, cpu: Option<usize>, report: &mut Report) -> anyhow::Result<()> {
    let under = Under { cpu, ..Under::default() };
    let authority = Authority::new()?;
    let (person, client) = authority.certify()?;
    let (without, port) = node(&authority, 0, &person, under, folder).await?;
    let (with, long_port) = node(&authority, REVOKED, &person, under, folder).await?;
    let (mut short, mut long) = (Rates::default(), Rates::default());
    for _ in 0..RUNS {
        short.add(client.run(port, CLIENTS, RUN).await?);
        long.add(client.run(long_port, CLIENTS, RUN).await?);
    }
    let name = format!("the same, its authority having revoked {REVOKED} others");
    report.add(Row::rates(name, &long)?.beside("an empty list", &short, &long)?);
    without.stop().await?;
    with.stop().await
}
