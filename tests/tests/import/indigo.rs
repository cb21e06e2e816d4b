//! Tests importing an INDIGO IAM database: everything in `tests/import/indigo-site.sql` either keeps working or is
//! listed in the report.

use std::fs;

use anyhow::Result;
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_tests::guide::repository_root;
use woad_tests::{Client, ClientType, HttpResponse, MariaDb, PASSWORD, TestApplication, TokenSet, tools};

use crate::fixture::{Fixture, ImportReport, as_text, client, decode_jwt_part, pluck, start_database};

pub(crate) const SQL_FILES: [&str; 2] = ["indigo-tables.sql", "indigo-site.sql"];
pub(crate) const IMPORT_ARGS: &str =
    "indigo --dump iam.sql --zone Europe/Rome --keystore keystore.jwks --totp-password-file totp.password";
pub(crate) const TOTP_PASSWORD: &str = "what seals the seeds";
pub(crate) const MIRA: &str = "aaaaaaaa-0000-4000-8000-000000000002";
pub(crate) const EXTENSION: &str = "urn:indigo-dc:scim:schemas:IndigoUser";
pub(crate) const REGISTRATION_TOKEN: &str =
    "eyJraWQiOiJyc2ExIiwiYWxnIjoiUlMyNTYifQ.eyJhdWQiOiJhZ2VudCIsImp0aSI6IjEifQ.c2lnbmF0dXJl";
const NOT_IMPORTED: [&str; 9] = [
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
pub(crate) struct IndigoFixture {
    pub(crate) database: MariaDb,
    pub(crate) fixture: Fixture,
}

/// Returns a keystore with two keys, the first under the key ID that INDIGO IAM gives it.
pub(crate) fn read_keystore() -> Result<String> {
    Ok(fs::read_to_string(repository_root().join("api/domain/identity/testdata/keystore.jwks"))?
        .replace("\"old\"", "\"rsa1\""))
}

pub(crate) fn portal_client() -> TestApplication {
    TestApplication::from_client(
        client("portal", "the-secret-of-the-portal-at-this-site"),
        "https://portal.example.org/back",
        ClientType::Confidential,
    )
}

pub(crate) fn storage_client() -> Client {
    client("storage", "tiny-secret")
}

/// Builds an unsigned refresh token, as INDIGO IAM issues them.
pub(crate) fn build_unsigned_jwt(claims: &Value) -> String {
    format!("eyJhbGciOiJub25lIn0.{}.", BASE64_URL_SAFE_NO_PAD.encode(claims.to_string()))
}

pub(crate) fn old_refresh_token(name: &str) -> String {
    build_unsigned_jwt(&json!({ "jti": name }))
}

impl IndigoFixture {
    /// Sets up the site without importing it. Returns `None` if the test has to be skipped.
    pub(crate) async fn new(nodes: usize) -> Result<Option<Self>> {
        let (Some(old_database), fixture) = tokio::try_join!(start_database(&SQL_FILES), Fixture::new(nodes))? else {
            return Ok(None);
        };
        fixture.write_file("keystore.jwks", read_keystore()?)?;
        fixture.write_file("totp.password", format!("{TOTP_PASSWORD}\n"))?;
        for secret in [
            TOTP_PASSWORD,
            &portal_client().client.secret,
            &storage_client().secret,
            &old_refresh_token("mira"),
            REGISTRATION_TOKEN,
        ] {
            fixture.cluster.register_secret(secret);
        }
        Ok(Some(Self { database: old_database, fixture }))
    }

    /// Sets up the site with one node and imports it.
    pub(crate) async fn imported() -> Result<Option<(Self, ImportReport)>> {
        let Some(site) = Self::new(1).await? else { return Ok(None) };
        let report = site.import().await?;
        Ok(Some((site, report)))
    }

    /// Dumps the database in its current state and imports the dump.
    pub(crate) async fn import(&self) -> Result<ImportReport> {
        self.fixture.write_file("iam.sql", self.database.dump("")?)?;
        self.fixture.import(IMPORT_ARGS).await
    }

    /// Presents a user's old refresh token as the portal.
    pub(crate) async fn refresh(&self, name: &str) -> Result<HttpResponse> {
        portal_client().refresh(self.fixture.endpoint(), &old_refresh_token(name)).await
    }

    /// Reads `path` with an access token of the client `storage`.
    pub(crate) async fn read(&self, path: &str) -> Result<Value> {
        let token = TokenSet::from_response(
            self.fixture.endpoint().request_token(&storage_client(), "scim:read iam:admin.read").await?,
        )?;
        self.fixture.endpoint().get_with_bearer(path, &token.access_token).await?.expect_status(200)?.json()
    }

    async fn assert_tokens_still_work(&self) -> Result<()> {
        let tokens = TokenSet::from_response(self.refresh("mira").await?)?;
        assert_eq!(decode_jwt_part(&tokens.access_token, 0)?["kid"], "rsa1");
        let claims = decode_jwt_part(&tokens.access_token, 1)?;
        assert_eq!((as_text(&claims["sub"]), as_text(&claims["aud"])), (MIRA, "https://se.example.org"));
        let introspection =
            self.fixture.endpoint().introspect(&storage_client(), &tokens.access_token).await?.json()?;
        assert_eq!(
            (&introspection["active"], as_text(&introspection["client_id"]), as_text(&introspection["sub"])),
            (&json!(true), "portal", MIRA)
        );
        assert_eq!(
            self.fixture.endpoint().introspect(&client("storage", "other-secret"), &tokens.access_token).await?.status,
            401
        );
        assert_eq!(self.refresh("tove").await?.error(), "invalid_grant", "the token had expired before the import");
        let retired = client("retired", "the-secret-of-a-retired-application");
        assert_eq!(self.fixture.endpoint().request_token(&retired, "openid").await?.error(), "invalid_grant");
        self.fixture
            .endpoint()
            .get_with_bearer("/iam/api/client-registration/agent", REGISTRATION_TOKEN)
            .await?
            .expect_status(200)
            .map(drop)
    }

    async fn assert_users_imported(&self) -> Result<()> {
        let mira = self.read(&format!("/scim/Users/{MIRA}")).await?;
        assert_eq!(
            (as_text(&mira["name"]["givenName"]), as_text(&mira["name"]["familyName"])),
            ("Míra", "D'Ångström; (jr)")
        );
        assert_eq!(mira["addresses"][0]["locality"], "Forlì");
        assert_eq!(pluck(&mira["groups"], "display"), ["cms", "cms/analysis", "cms/analysis/admin"]);
        let extension = &mira[EXTENSION];
        assert_eq!(pluck(&extension["certificates"], "subjectDn"), ["CN=Alice Example,O=Test Grid,C=IT"]);
        assert_eq!(
            [pluck(&extension["oidcIds"], "subject"), pluck(&extension["sshKeys"], "display")],
            [["1044"], ["laptop"]]
        );
        assert_eq!(pluck(&extension["samlIds"], "attributeId"), ["urn:oid:1.3.6.1.4.1.5923.1.1.1.6"]);
        assert_eq!(
            pluck(&self.read(&format!("/iam/account/{MIRA}/labels")).await?, "name"),
            ["cern_person_id", "reviewed"]
        );
        assert_eq!(pluck(&self.read(&format!("/iam/account/{MIRA}/attributes")).await?, "value"), ["mira\\m"]);
        for search in [
            "find/byusername?username=mira",
            "find/byemail?email=mira@example.org",
            "find/bycertsubject?certificateSubject=CN=Alice%20Example,O=Test%20Grid,C=IT",
            "find/bylabel?name=reviewed",
            "find/bygroup/bbbbbbbb-0000-4000-8000-000000000002",
        ] {
            assert_eq!(
                pluck(&self.read(&format!("/iam/account/{search}")).await?["Resources"], "id"),
                [MIRA],
                "{search}"
            );
        }
        let managers = self.read("/iam/group/bbbbbbbb-0000-4000-8000-000000000002/group-managers").await?;
        assert_eq!(pluck(&managers, "id"), [MIRA]);
        assert_eq!(self.read("/iam/aup").await?["signatureValidityInDays"], 365);
        assert_eq!(pluck(&self.read("/iam/group_requests").await?["Resources"], "notes"), ["For my thesis"]);
        assert_eq!(self.fixture.list_user_names().await?, "admin bert ended locked mira tove twin1 twin2");
        Ok(())
    }

    /// Asserts that neither client shows a consent page.
    async fn assert_consents_imported(&self) -> Result<()> {
        let survey = client("survey", "the-secret-of-the-survey-at-this-site");
        let survey = TestApplication::from_client(survey, "https://survey.example.org/back", ClientType::Confidential);
        let mut browser = self.fixture.browser();
        for (application, scope, subject) in
            [(portal_client(), "openid telescope", MIRA), (survey, "openid", "cccccccc-0000-4000-8000-000000000002")]
        {
            let page = browser.open(&application.authorization_url(scope, &[])).await?;
            let code = application.extract_code(&browser.log_in(page, "mira", PASSWORD).await?)?;
            let response = application.redeem_code(self.fixture.endpoint(), &code).await?.expect_status(200)?.json()?;
            assert_eq!(response["scope"], "openid", "a scope policy denies the user the telescope scope");
            assert_eq!(decode_jwt_part(as_text(&response["id_token"]), 1)?["sub"], subject);
        }
        Ok(())
    }
}

#[tokio::test]
async fn version_1_14_site_is_imported_through_a_follower() -> Result<()> {
    let Some(mut site) = IndigoFixture::new(3).await? else { return Ok(()) };
    site.fixture.write_file("iam.sql", site.database.dump("")?)?;
    let planned = site.fixture.import(&format!("{IMPORT_ARGS} --dry-run")).await?;
    assert_eq!((planned.count("people", "carried"), site.fixture.list_user_names().await?.as_str()), (8, ""));
    let report = site.import().await?;
    report.assert_only_lines("not carried", &NOT_IMPORTED)?;
    report.assert_line("altered", &["storage", "its secret is short"])?;
    report.assert_line("left behind", &["iam_x509_proxy", "1 row"])?;
    assert!(!report.succeeded && report.stderr.contains("Europe/Rome"), "{}", report.stderr);
    site.assert_users_imported().await?;
    site.assert_consents_imported().await?;
    let leader = site.fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    site.fixture.cluster.nodes[leader].kill().await?;
    site.fixture.cluster.wait_for_leader(&[(leader + 1) % 3, (leader + 2) % 3]).await?;
    site.assert_tokens_still_work().await?;
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn newest_known_schema_is_imported_with_its_hashed_secrets() -> Result<()> {
    let Some(site) = IndigoFixture::new(3).await? else { return Ok(()) };
    site.database.load_file("indigo-later.sql")?;
    let extra = ["translation_rule, 1 row", "iam_account_authority, mira: ROLE_USER_MANAGER"];
    site.import().await?.assert_only_lines("not carried", &[&NOT_IMPORTED[..], &extra].concat())?;
    site.assert_users_imported().await?;
    site.assert_tokens_still_work().await?;
    let hash = BASE64_URL_SAFE_NO_PAD
        .encode(aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, storage_client().secret.as_bytes()));
    let stored = hash.replace('-', "+").replace('_', "/") + "=";
    assert_eq!(
        site.fixture.endpoint().request_token(&client("storage", &stored), "scim:read").await?.status,
        401,
        "the stored hash must not work as the secret"
    );
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn every_dump_option_gives_the_same_result() -> Result<()> {
    let Some((site, first)) = IndigoFixture::imported().await? else { return Ok(()) };
    for options in [
        "--compact --skip-extended-insert --hex-blob",
        "--complete-insert --no-create-info --replace --skip-comments",
        "--default-character-set=latin1 --skip-tz-utc --insert-ignore --no-autocommit",
        "--compatible=ansi --skip-opt --databases",
    ] {
        site.fixture.write_file("iam.sql", site.database.dump(options)?)?;
        tools::run("gzip", &["-f".as_ref(), site.fixture.dir.path().join("iam.sql").as_os_str()])?;
        let second_import = site.fixture.import(&IMPORT_ARGS.replace("iam.sql", "iam.sql.gz")).await?;
        assert_eq!(
            second_import.lines("not carried"),
            first.lines("not carried"),
            "{options}: {}",
            second_import.stderr
        );
        assert_eq!((second_import.count("", "carried"), second_import.lines("kept")), (0, vec![]), "{options}");
    }
    site.fixture.call("PATCH", "", &json!({ "settings": { "access_token_alg": "ES256" } })).await?;
    site.import().await?.assert_line("see to this", &["access tokens, ES256", "--access-token-alg RS256"])?;
    let full_dump = site.database.dump("")?;
    site.fixture.write_file("iam.sql", &full_dump[..full_dump.len() / 2])?;
    site.fixture.import(IMPORT_ARGS).await?.assert_aborted("the dump is truncated")?;
    site.fixture.cluster.finish().await
}
