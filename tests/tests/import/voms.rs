//! Tests importing the VOMS Admin database `tests/import/voms-site.sql`: its users get their attributes from
//! `voms-proxy-init`.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::time::Duration;

use anyhow::Result;
use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, DistinguishedName, DnType, IsCa, KeyPair, KeyUsagePurpose,
};
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio::process::Command;
use woad_tests::{Cluster, ClusterSetup, MariaDb, TestVo, eventually, free_address, skip_test, tools};

use crate::fixture::{Fixture, ImportReport, as_text, pluck, start_database};

const IMPORT_ARGS: &str = "voms --dump voms.sql --zone Europe/Rome --user-name-attribute nickname";
const SQL_FILES: [&str; 2] = ["voms-tables.sql", "voms-site.sql"];

/// A node that serves the VO and trusts a second CA.
struct VoFixture {
    fixture: Fixture,
    report: ImportReport,
    pki: TestVo,
    port: u16,
    second_ca: CertifiedIssuer<'static, KeyPair>,
}

fn certificate_params(common_name: &str) -> CertificateParams {
    let mut params = CertificateParams::default();
    let mut name = DistinguishedName::new();
    name.push(DnType::CountryName, "IT");
    name.push(DnType::OrganizationName, "Test Grid");
    name.push(DnType::CommonName, common_name);
    params.distinguished_name = name;
    params.use_authority_key_identifier_extension = true;
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.not_after = rcgen::date_time_ymd(2049, 1, 1);
    params
}

async fn import(fixture: &Fixture, old_database: &MariaDb, options: &str) -> Result<ImportReport> {
    fixture.write_file("voms.sql", old_database.dump(options)?)?;
    fixture.import(IMPORT_ARGS).await
}

impl VoFixture {
    async fn imported() -> Result<Option<Self>> {
        if !tools::find_missing(&["voms-proxy-init2", "openssl"]).is_empty() {
            return skip_test("voms-clients or openssl is not installed").map(|()| None);
        }
        let Some(old_database) = start_database(&SQL_FILES).await? else { return Ok(None) };
        let pki = TestVo::new()?;
        let port = free_address()?.port();
        let mut params = certificate_params("New CA");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
        let second_ca = CertifiedIssuer::self_signed(params, KeyPair::generate()?)?;
        let file = pki.ca_dir().join("new");
        fs::write(&file, second_ca.pem())?;
        let hash = tools::run_line(&format!("openssl x509 -noout -hash -in {}", file.display()))?;
        fs::rename(file, pki.ca_dir().join(format!("{}.0", hash.trim())))?;
        let cluster = Cluster::start_with_config(
            ClusterSetup { nodes: 1, ..ClusterSetup::default() },
            &pki.config_sections(port),
        )
        .await?;
        let fixture = Fixture::from_cluster(cluster, "").await?;
        let report = import(&fixture, &old_database, "").await?;
        pki.create_vo(fixture.admin(), &fixture.realm).await?;
        let is_listening = async || TcpStream::connect(("127.0.0.1", port)).await.ok().map(drop);
        eventually("a VOMS listener", Duration::from_secs(10), is_listening).await?;
        Ok(Some(Self { fixture, report, pki, port, second_ca }))
    }

    /// Creates a proxy certificate with `voms-proxy-init2` and returns the output of `voms-proxy-info2`, or the error
    /// output on failure. With a name, the user certificate is issued by the second CA; without one, Alice's
    /// certificate from the first CA is used.
    async fn create_proxy(&self, name: Option<&str>, request: &str) -> Result<Result<String, String>> {
        let vectors = TestVo::test_data_dir();
        let dir = self.fixture.dir.path();
        let key = fs::read_to_string(vectors.join("pki/user.key.pem"))?;
        let certificate = match name {
            Some(name) => certificate_params(name).signed_by(&KeyPair::from_pem(&key)?, &self.second_ca)?.pem(),
            None => fs::read_to_string(vectors.join("pki/user.cert.pem"))?,
        };
        self.fixture.write_file("cert.pem", certificate)?;
        self.fixture.write_file("key.pem", key)?;
        fs::set_permissions(dir.join("key.pem"), fs::Permissions::from_mode(0o600))?;
        let server = format!(
            "\"test.vo\" \"localhost\" \"{}\" \"/C=IT/O=Test Grid/CN=voms.test.example\" \"test.vo\"\n",
            self.port
        );
        self.fixture.write_file("vomses", server)?;
        let script = format!(
            "voms-proxy-init2 -voms {request} -vomses $PWD/vomses -cert cert.pem -key key.pem -out proxy 2>&1 && voms-proxy-info2 -all -file proxy"
        );
        let mut command = Command::new("bash");
        command.args(["-c", &script]).current_dir(dir).env("HOME", dir);
        let output = command
            .env("X509_CERT_DIR", self.pki.ca_dir())
            .env("X509_VOMS_DIR", vectors.join("vomsdir"))
            .output()
            .await?;
        let text_output = String::from_utf8_lossy(&output.stdout).into_owned();
        Ok(if output.status.success() { Ok(text_output) } else { Err(text_output) })
    }

    async fn fetch_attributes(&self, name: Option<&str>, request: &str) -> Result<Vec<String>> {
        let text_output = self.create_proxy(name, request).await?.map_err(anyhow::Error::msg)?;
        let attributes = text_output.lines().filter_map(|line| line.strip_prefix("attribute : "));
        Ok(attributes.map(|attribute| attribute.replace("/Role=NULL", "").replace("/Capability=NULL", "")).collect())
    }

    async fn assert_denied(&self, name: &str, reason: &str) -> Result<()> {
        let text_output = self.create_proxy(Some(name), "test.vo").await?;
        anyhow::ensure!(
            text_output.as_ref().is_err_and(|text_output| text_output.contains(reason)),
            "{name}: {text_output:?}"
        );
        Ok(())
    }
}

#[tokio::test]
async fn voms_admin_users_get_the_same_attributes() -> Result<()> {
    let Some(vo) = VoFixture::imported().await? else { return Ok(()) };
    vo.report.assert_only_lines("not carried", &["admins 3,", "certificate 6,", "certificate 7,", "certificate 8,"])?;
    let rest =
        ["/test.vo", "/test.vo/analysis", "/test.vo/production", "nickname = alice (test.vo)", "quota = 10 (test.vo)"];
    assert_eq!(vo.fetch_attributes(None, "test.vo").await?, rest);
    let role = "/test.vo/production/Role=production";
    assert_eq!(vo.fetch_attributes(None, &format!("test.vo:{role}")).await?, [&[role], &rest[..]].concat());
    assert_eq!(vo.fetch_attributes(Some("Bert"), "test.vo").await?, ["/test.vo", "nickname = voms.2 (test.vo)"]);
    let alice = vo.fixture.get_user("alice").await?;
    assert_eq!((as_text(&alice["name"]["family"]), &alice["administrator"]), ("Müller", &json!(true)));
    assert_eq!(alice["end_time_ms"], 2_225_959_200_000_u64);
    assert_eq!(pluck(&alice["labels"], "name"), ["cern_person_id", "voms.test.vo.id"]);
    assert_eq!(vo.report.count("requests", "carried"), 2);
    vo.fixture.cluster.finish().await
}

#[tokio::test]
async fn users_locked_out_of_voms_stay_locked_out() -> Result<()> {
    let Some(vo) = VoFixture::imported().await? else { return Ok(()) };
    vo.assert_denied("Locked", "is not active").await?;
    vo.assert_denied("Ended", "is not active").await?;
    vo.assert_denied("Stolen", "unknown to this VO").await?;
    vo.fixture.cluster.finish().await
}

#[tokio::test]
async fn subject_is_valid_with_both_cas_and_a_shared_subject_matches_no_user() -> Result<()> {
    let Some(vo) = VoFixture::imported().await? else { return Ok(()) };
    assert_eq!(
        vo.fetch_attributes(Some("Alice Example"), "test.vo").await?,
        vo.fetch_attributes(None, "test.vo").await?
    );
    vo.assert_denied("Twin", "unknown to this VO").await?;
    vo.report.assert_line("not carried", &["CN=Twin", "two users have this certificate"])?;
    vo.fixture.cluster.finish().await
}

#[tokio::test]
async fn users_are_matched_by_certificate_and_never_by_email() -> Result<()> {
    let (Some(old_database), fixture) = tokio::try_join!(start_database(&SQL_FILES), Fixture::new(3))? else {
        return Ok(());
    };
    let certificate = |name| json!([{ "subject": format!("CN={name},O=Test Grid,C=IT"), "issuer": "CN=Test Grid CA,O=Test Grid,C=IT" }]);
    let mira = json!({ "user_name": "mira", "emails": [{ "value": "mira@example.org" }], "certificates": certificate("Mira") });
    fixture.call("POST", "/users", &mira).await?;
    fixture
        .call("POST", "/users", &json!({ "user_name": "amueller", "certificates": certificate("Alice Example") }))
        .await?;
    let report = import(&fixture, &old_database, "").await?;
    report.assert_line("altered", &["Bert Other", "address"])?;
    assert_eq!(fixture.list_user_names().await?, "amueller mira voms.2 voms.3 voms.4 voms.5");
    for (name, common_name) in [("mira", "Mira"), ("voms.2", "Bert")] {
        assert_eq!(
            pluck(&fixture.get_user(name).await?["certificates"], "subject"),
            [format!("CN={common_name},O=Test Grid,C=IT")]
        );
    }
    assert_eq!([fixture.list_group_names("mira").await?, fixture.list_group_names("voms.2").await?], ["", "test.vo"]);
    assert!(fixture.list_group_names("amueller").await?.contains("test.vo/analysis"));

    // A second run keeps local changes.
    fixture.call("DELETE", "/groups/name:test.vo/members/name:voms.2", &Value::Null).await?;
    let second_import = import(&fixture, &old_database, "--hex-blob --compact").await?;
    second_import.assert_line("kept", &["Bert Other", "removed here"])?;
    assert_eq!((second_import.count("", "carried"), fixture.list_group_names("voms.2").await?.as_str()), (0, ""));
    fixture.cluster.finish().await
}
