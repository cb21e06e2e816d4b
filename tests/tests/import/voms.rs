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
use woad_tests::{Cluster, MariaDb, Setup, TestVo, eventually, free_address, not_exercised, tools};

use crate::world::{Report, World, database, each, text};

const IMPORT: &str = "voms --dump voms.sql --zone Europe/Rome --user-name-attribute nickname";
const FILES: [&str; 2] = ["voms-tables.sql", "voms-site.sql"];

/// A node that serves the VO and trusts a second CA.
struct Vo {
    world: World,
    report: Report,
    pki: TestVo,
    port: u16,
    second: CertifiedIssuer<'static, KeyPair>,
}

fn named(common: &str) -> CertificateParams {
    let (mut params, mut name) = (CertificateParams::default(), DistinguishedName::new());
    name.push(DnType::CountryName, "IT");
    name.push(DnType::OrganizationName, "Test Grid");
    name.push(DnType::CommonName, common);
    params.distinguished_name = name;
    params.use_authority_key_identifier_extension = true;
    (params.is_ca, params.key_usages) = (IsCa::ExplicitNoCa, vec![KeyUsagePurpose::DigitalSignature]);
    params.not_after = rcgen::date_time_ymd(2049, 1, 1);
    params
}

async fn import(world: &World, old: &MariaDb, options: &str) -> Result<Report> {
    world.write("voms.sql", old.dump(options)?)?;
    world.import(IMPORT).await
}

impl Vo {
    async fn moved() -> Result<Option<Self>> {
        if !tools::missing(&["voms-proxy-init2", "openssl"]).is_empty() {
            return not_exercised("voms-clients or openssl is not installed").map(|()| None);
        }
        let Some(old) = database(&FILES).await? else { return Ok(None) };
        let (pki, port, mut params) = (TestVo::new()?, free_address()?.port(), named("New CA"));
        (params.is_ca, params.key_usages) =
            (IsCa::Ca(BasicConstraints::Unconstrained), vec![KeyUsagePurpose::KeyCertSign]);
        let (second, file) =
            (CertifiedIssuer::self_signed(params, KeyPair::generate()?)?, pki.authorities().join("new"));
        fs::write(&file, second.pem())?;
        let hash = tools::line(&format!("openssl x509 -noout -hash -in {}", file.display()))?;
        fs::rename(file, pki.authorities().join(format!("{}.0", hash.trim())))?;
        let cluster = Cluster::configured(Setup { nodes: 1, ..Setup::default() }, &pki.sections(port)).await?;
        let world = World::of(cluster, "").await?;
        let report = import(&world, &old, "").await?;
        pki.serve(world.admin(), &world.realm).await?;
        let listens = async || TcpStream::connect(("127.0.0.1", port)).await.ok().map(drop);
        eventually("a VOMS listener", Duration::from_secs(10), listens).await?;
        Ok(Some(Self { world, report, pki, port, second }))
    }

    /// Creates a proxy certificate with `voms-proxy-init2` and returns the output of `voms-proxy-info2`, or the error
    /// output on failure. With a name, the user certificate is issued by the second CA; without one, Alice's
    /// certificate from the first CA is used.
    async fn proxy(&self, name: Option<&str>, request: &str) -> Result<Result<String, String>> {
        let (vectors, folder) = (TestVo::vectors(), self.world.folder.path());
        let key = fs::read_to_string(vectors.join("pki/user.key.pem"))?;
        let certificate = match name {
            Some(name) => named(name).signed_by(&KeyPair::from_pem(&key)?, &self.second)?.pem(),
            None => fs::read_to_string(vectors.join("pki/user.cert.pem"))?,
        };
        self.world.write("cert.pem", certificate)?;
        self.world.write("key.pem", key)?;
        fs::set_permissions(folder.join("key.pem"), fs::Permissions::from_mode(0o600))?;
        let server = format!(
            "\"test.vo\" \"localhost\" \"{}\" \"/C=IT/O=Test Grid/CN=voms.test.example\" \"test.vo\"\n",
            self.port
        );
        self.world.write("vomses", server)?;
        let script = format!(
            "voms-proxy-init2 -voms {request} -vomses $PWD/vomses -cert cert.pem -key key.pem -out proxy 2>&1 && voms-proxy-info2 -all -file proxy"
        );
        let mut command = Command::new("bash");
        command.args(["-c", &script]).current_dir(folder).env("HOME", folder);
        let output = command
            .env("X509_CERT_DIR", self.pki.authorities())
            .env("X509_VOMS_DIR", vectors.join("vomsdir"))
            .output()
            .await?;
        let said = String::from_utf8_lossy(&output.stdout).into_owned();
        Ok(if output.status.success() { Ok(said) } else { Err(said) })
    }

    async fn attributes(&self, name: Option<&str>, request: &str) -> Result<Vec<String>> {
        let said = self.proxy(name, request).await?.map_err(anyhow::Error::msg)?;
        let all = said.lines().filter_map(|line| line.strip_prefix("attribute : "));
        Ok(all.map(|one| one.replace("/Role=NULL", "").replace("/Capability=NULL", "")).collect())
    }

    async fn refuses(&self, name: &str, why: &str) -> Result<()> {
        let said = self.proxy(Some(name), "test.vo").await?;
        anyhow::ensure!(said.as_ref().is_err_and(|said| said.contains(why)), "{name}: {said:?}");
        Ok(())
    }
}

#[tokio::test]
async fn people_of_voms_admin_get_the_same_attributes() -> Result<()> {
    let Some(vo) = Vo::moved().await? else { return Ok(()) };
    vo.report.has_only("not carried", &["admins 3,", "certificate 6,", "certificate 7,", "certificate 8,"])?;
    let rest =
        ["/test.vo", "/test.vo/analysis", "/test.vo/production", "nickname = alice (test.vo)", "quota = 10 (test.vo)"];
    assert_eq!(vo.attributes(None, "test.vo").await?, rest);
    let role = "/test.vo/production/Role=production";
    assert_eq!(vo.attributes(None, &format!("test.vo:{role}")).await?, [&[role], &rest[..]].concat());
    assert_eq!(vo.attributes(Some("Bert"), "test.vo").await?, ["/test.vo", "nickname = voms.2 (test.vo)"]);
    let alice = vo.world.user("alice").await?;
    assert_eq!((text(&alice["name"]["family"]), &alice["administrator"]), ("Müller", &json!(true)));
    assert_eq!(alice["end_time_ms"], 2_225_959_200_000_u64);
    assert_eq!(each(&alice["labels"], "name"), ["cern_person_id", "voms.test.vo.id"]);
    assert_eq!(vo.report.count("requests", "carried"), 2);
    vo.world.cluster.finish().await
}

#[tokio::test]
async fn whoever_was_locked_out_of_voms_stays_out() -> Result<()> {
    let Some(vo) = Vo::moved().await? else { return Ok(()) };
    vo.refuses("Locked", "is not active").await?;
    vo.refuses("Ended", "is not active").await?;
    vo.refuses("Stolen", "unknown to this VO").await?;
    vo.world.cluster.finish().await
}

#[tokio::test]
async fn one_subject_counts_with_both_authorities_and_a_shared_one_for_nobody() -> Result<()> {
    let Some(vo) = Vo::moved().await? else { return Ok(()) };
    assert_eq!(vo.attributes(Some("Alice Example"), "test.vo").await?, vo.attributes(None, "test.vo").await?);
    vo.refuses("Twin", "unknown to this VO").await?;
    vo.report.has("not carried", &["CN=Twin", "two people have this certificate"])?;
    vo.world.cluster.finish().await
}

#[tokio::test]
async fn people_are_matched_by_certificate_and_never_by_address() -> Result<()> {
    let (Some(old), world) = tokio::try_join!(database(&FILES), World::new(3))? else { return Ok(()) };
    let certificate = |name| json!([{ "subject": format!("CN={name},O=Test Grid,C=IT"), "issuer": "CN=Test Grid CA,O=Test Grid,C=IT" }]);
    let mira = json!({ "user_name": "mira", "emails": [{ "value": "mira@example.org" }], "certificates": certificate("Mira") });
    world.call("POST", "/users", &mira).await?;
    world
        .call("POST", "/users", &json!({ "user_name": "amueller", "certificates": certificate("Alice Example") }))
        .await?;
    let report = import(&world, &old, "").await?;
    report.has("altered", &["Bert Other", "address"])?;
    assert_eq!(world.people().await?, "amueller mira voms.2 voms.3 voms.4 voms.5");
    for (name, own) in [("mira", "Mira"), ("voms.2", "Bert")] {
        assert_eq!(each(&world.user(name).await?["certificates"], "subject"), [format!("CN={own},O=Test Grid,C=IT")]);
    }
    assert_eq!([world.groups_of("mira").await?, world.groups_of("voms.2").await?], ["", "test.vo"]);
    assert!(world.groups_of("amueller").await?.contains("test.vo/analysis"));

    // A second run keeps local changes.
    world.call("DELETE", "/groups/name:test.vo/members/name:voms.2", &Value::Null).await?;
    let again = import(&world, &old, "--hex-blob --compact").await?;
    again.has("kept", &["Bert Other", "removed here"])?;
    assert_eq!((again.count("", "carried"), world.groups_of("voms.2").await?.as_str()), (0, ""));
    world.cluster.finish().await
}
