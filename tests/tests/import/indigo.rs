//! Tests importing an INDIGO IAM database: everything in `tests/import/indigo-site.sql` either keeps working or is
//! listed in the report.

use std::fs;

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_tests::guide::repository;
use woad_tests::{Answer, Application, Client, Kind, MariaDb, PASSWORD, Tokens, tools};

use crate::world::{Report, World, client, database, each, text};

pub(crate) const FILES: [&str; 2] = ["indigo-tables.sql", "indigo-site.sql"];
pub(crate) const IMPORT: &str =
    "indigo --dump iam.sql --zone Europe/Rome --keystore keystore.jwks --totp-password-file totp.password";
pub(crate) const SEEDS_PASSWORD: &str = "what seals the seeds";
pub(crate) const MIRA: &str = "aaaaaaaa-0000-4000-8000-000000000002";
pub(crate) const EXTENSION: &str = "urn:indigo-dc:scim:schemas:IndigoUser";
pub(crate) const REGISTRATION_TOKEN: &str =
    "eyJraWQiOiJyc2ExIiwiYWxnIjoiUlMyNTYifQ.eyJhdWQiOiJhZ2VudCIsImp0aSI6IjEifQ.c2lnbmF0dXJl";
const LOST: [&str; 9] = [
    "iam_account 9, odd",
    "iam_reg_request 3, unconfirmed",
    "iam_ssh_key 2, bert",
    "iam_x509_cert 2, twin1",
    "iam_x509_cert 3, twin2",
    "refresh_token 4, bert",
    "refresh_token 5, gone",
    "refresh_token 6, locked",
    "whitelisted_site 2, agent",
];

/// An old server's database and the realm that it is imported into.
pub(crate) struct Site {
    pub(crate) old: MariaDb,
    pub(crate) world: World,
}

/// Returns a keystore with two keys, the first under the key ID that INDIGO IAM gives it.
pub(crate) fn keystore() -> Result<String> {
    Ok(fs::read_to_string(repository().join("api/domain/identity/testdata/keystore.jwks"))?
        .replace("\"old\"", "\"rsa1\""))
}

pub(crate) fn portal() -> Application {
    Application::of(
        client("portal", "the-secret-of-the-portal-at-this-site"),
        "https://portal.example.org/back",
        Kind::Confidential,
    )
}

pub(crate) fn storage() -> Client {
    client("storage", "tiny-secret")
}

/// Builds an unsigned refresh token, as INDIGO IAM issues them.
pub(crate) fn unsigned(claims: &Value) -> String {
    format!("eyJhbGciOiJub25lIn0.{}.", BASE64_URL_SAFE_NO_PAD.encode(claims.to_string()))
}

pub(crate) fn token_of(name: &str) -> String {
    unsigned(&json!({ "jti": name }))
}

fn part(token: &str, place: usize) -> Result<Value> {
    Ok(serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(place).context("no JWT")?)?)?)
}

impl Site {
    /// Sets up the site without importing it. Returns `None` if the test has to be skipped.
    pub(crate) async fn new(nodes: usize) -> Result<Option<Self>> {
        let (Some(old), world) = tokio::try_join!(database(&FILES), World::new(nodes))? else { return Ok(None) };
        world.write("keystore.jwks", keystore()?)?;
        world.write("totp.password", format!("{SEEDS_PASSWORD}\n"))?;
        for secret in
            [SEEDS_PASSWORD, &portal().client.secret, &storage().secret, &token_of("mira"), REGISTRATION_TOKEN]
        {
            world.cluster.secret(secret);
        }
        Ok(Some(Self { old, world }))
    }

    /// Sets up the site with one node and imports it.
    pub(crate) async fn moved() -> Result<Option<(Self, Report)>> {
        let Some(site) = Self::new(1).await? else { return Ok(None) };
        let report = site.import().await?;
        Ok(Some((site, report)))
    }

    /// Dumps the database in its current state and imports the dump.
    pub(crate) async fn import(&self) -> Result<Report> {
        self.world.write("iam.sql", self.old.dump("")?)?;
        self.world.import(IMPORT).await
    }

    /// Presents a user's old refresh token as the portal.
    pub(crate) async fn refresh(&self, name: &str) -> Result<Answer> {
        portal().refresh(self.world.at(), &token_of(name)).await
    }

    /// Reads `path` with an access token of the client `storage`.
    pub(crate) async fn read(&self, path: &str) -> Result<Value> {
        let token = Tokens::of(self.world.at().ask_token(&storage(), "scim:read iam:admin.read").await?)?;
        self.world.at().get_as(path, &token.access).await?.expect(200)?.json()
    }

    async fn tokens_go_on(&self) -> Result<()> {
        let tokens = Tokens::of(self.refresh("mira").await?)?;
        assert_eq!(part(&tokens.access, 0)?["kid"], "rsa1");
        let claims = part(&tokens.access, 1)?;
        assert_eq!((text(&claims["sub"]), text(&claims["aud"])), (MIRA, "https://se.example.org"));
        let said = self.world.at().introspect(&storage(), &tokens.access).await?.json()?;
        assert_eq!((&said["active"], text(&said["client_id"]), text(&said["sub"])), (&json!(true), "portal", MIRA));
        assert_eq!(self.world.at().introspect(&client("storage", "other-secret"), &tokens.access).await?.status, 401);
        assert_eq!(self.refresh("tove").await?.error(), "invalid_grant", "it had expired");
        let retired = client("retired", "the-secret-of-a-retired-application");
        assert_eq!(self.world.at().ask_token(&retired, "openid").await?.error(), "invalid_grant");
        self.world.at().get_as("/iam/api/client-registration/agent", REGISTRATION_TOKEN).await?.expect(200).map(drop)
    }

    async fn people_are_found(&self) -> Result<()> {
        let mira = self.read(&format!("/scim/Users/{MIRA}")).await?;
        assert_eq!((text(&mira["name"]["givenName"]), text(&mira["name"]["familyName"])), ("Míra", "D'Ångström; (jr)"));
        assert_eq!(mira["addresses"][0]["locality"], "Forlì");
        assert_eq!(each(&mira["groups"], "display"), ["cms", "cms/analysis", "cms/analysis/admin"]);
        let own = &mira[EXTENSION];
        assert_eq!(each(&own["certificates"], "subjectDn"), ["CN=Alice Example,O=Test Grid,C=IT"]);
        assert_eq!([each(&own["oidcIds"], "subject"), each(&own["sshKeys"], "display")], [["1044"], ["laptop"]]);
        assert_eq!(each(&own["samlIds"], "attributeId"), ["urn:oid:1.3.6.1.4.1.5923.1.1.1.6"]);
        assert_eq!(
            each(&self.read(&format!("/iam/account/{MIRA}/labels")).await?, "name"),
            ["cern_person_id", "reviewed"]
        );
        assert_eq!(each(&self.read(&format!("/iam/account/{MIRA}/attributes")).await?, "value"), ["mira\\m"]);
        for search in [
            "find/byusername?username=mira",
            "find/byemail?email=mira@example.org",
            "find/bycertsubject?certificateSubject=CN=Alice%20Example,O=Test%20Grid,C=IT",
            "find/bylabel?name=reviewed",
            "find/bygroup/bbbbbbbb-0000-4000-8000-000000000002",
        ] {
            assert_eq!(
                each(&self.read(&format!("/iam/account/{search}")).await?["Resources"], "id"),
                [MIRA],
                "{search}"
            );
        }
        let managers = self.read("/iam/group/bbbbbbbb-0000-4000-8000-000000000002/group-managers").await?;
        assert_eq!(each(&managers, "id"), [MIRA]);
        assert_eq!(self.read("/iam/aup").await?["signatureValidityInDays"], 365);
        assert_eq!(each(&self.read("/iam/group_requests").await?["Resources"], "notes"), ["For my thesis"]);
        assert_eq!(self.world.people().await?, "admin bert ended locked mira tove twin1 twin2");
        Ok(())
    }

    /// Asserts that neither client shows a consent page.
    async fn approvals_hold(&self) -> Result<()> {
        let survey = client("survey", "the-secret-of-the-survey-at-this-site");
        let survey = Application::of(survey, "https://survey.example.org/back", Kind::Confidential);
        let mut browser = self.world.browser();
        for (application, scope, subject) in
            [(portal(), "openid telescope", MIRA), (survey, "openid", "cccccccc-0000-4000-8000-000000000002")]
        {
            let page = browser.open(&application.authorize(scope, &[])).await?;
            let code = application.code_in(&browser.log_in(page, "mira", PASSWORD).await?)?;
            let answer = application.redeem(self.world.at(), &code).await?.expect(200)?.json()?;
            assert_eq!(answer["scope"], "openid", "a policy denies her the telescope");
            assert_eq!(part(text(&answer["id_token"]), 1)?["sub"], subject);
        }
        Ok(())
    }
}

#[tokio::test]
async fn a_site_of_version_1_14_moves_in_through_a_follower() -> Result<()> {
    let Some(mut site) = Site::new(3).await? else { return Ok(()) };
    site.world.write("iam.sql", site.old.dump("")?)?;
    let planned = site.world.import(&format!("{IMPORT} --dry-run")).await?;
    assert_eq!((planned.count("people", "carried"), site.world.people().await?.as_str()), (8, ""));
    let report = site.import().await?;
    report.has_only("not carried", &LOST)?;
    report.has("altered", &["storage", "its secret is short"])?;
    report.has("left behind", &["iam_x509_proxy", "1 row"])?;
    assert!(!report.succeeded && report.errors.contains("Europe/Rome"), "{}", report.errors);
    site.people_are_found().await?;
    site.approvals_hold().await?;
    let leader = site.world.cluster.leader(&[0, 1, 2]).await?;
    site.world.cluster.nodes[leader].kill().await?;
    site.world.cluster.leader(&[(leader + 1) % 3, (leader + 2) % 3]).await?;
    site.tokens_go_on().await?;
    site.world.cluster.finish().await
}

#[tokio::test]
async fn the_newest_known_schema_with_its_hashed_secrets_moves_in() -> Result<()> {
    let Some(site) = Site::new(3).await? else { return Ok(()) };
    site.old.load("indigo-later.sql")?;
    let more = ["translation_rule, all 1", "iam_account_authority, mira: ROLE_USER_MANAGER"];
    site.import().await?.has_only("not carried", &[&LOST[..], &more].concat())?;
    site.people_are_found().await?;
    site.tokens_go_on().await?;
    let hash = BASE64_URL_SAFE_NO_PAD
        .encode(aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, storage().secret.as_bytes()));
    let stored = hash.replace('-', "+").replace('_', "/") + "=";
    assert_eq!(
        site.world.at().ask_token(&client("storage", &stored), "scim:read").await?.status,
        401,
        "the hash is no secret"
    );
    site.world.cluster.finish().await
}

#[tokio::test]
async fn every_option_of_the_dump_program_gives_the_same() -> Result<()> {
    let Some((site, first)) = Site::moved().await? else { return Ok(()) };
    for options in [
        "--compact --skip-extended-insert --hex-blob",
        "--complete-insert --no-create-info --replace --skip-comments",
        "--default-character-set=latin1 --skip-tz-utc --insert-ignore --no-autocommit",
        "--compatible=ansi --skip-opt --databases",
    ] {
        site.world.write("iam.sql", site.old.dump(options)?)?;
        tools::run("gzip", &["-f".as_ref(), site.world.folder.path().join("iam.sql").as_os_str()])?;
        let again = site.world.import(&IMPORT.replace("iam.sql", "iam.sql.gz")).await?;
        assert_eq!(again.lines("not carried"), first.lines("not carried"), "{options}: {}", again.errors);
        assert_eq!((again.count("", "carried"), again.lines("kept")), (0, vec![]), "{options}");
    }
    site.world.call("PATCH", "", &json!({ "settings": { "access_token_alg": "ES256" } })).await?;
    site.import().await?.has("see to this", &["access tokens, ES256", "--access-token-alg RS256"])?;
    let whole = site.old.dump("")?;
    site.world.write("iam.sql", &whole[..whole.len() / 2])?;
    site.world.import(IMPORT).await?.stopped("cut off")?;
    site.world.cluster.finish().await
}
