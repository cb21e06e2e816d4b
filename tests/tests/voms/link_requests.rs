//! Tests requests to link a certificate, and the emails about linked certificates.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use serde_json::{Value, json};
use woad_tests::{Browser, BrowserPage, SmtpSink, TestUser, TestVo, eventually, free_address};

use crate::fixture::Fixture;

const PATH: &str = "/iam/cert_link_requests";
const SCOPE: &str = "openid iam:self.write";
const ROBOT: &str = "CN=Robot,O=Test Grid,C=IT";
const EMAIL_TIMEOUT: Duration = Duration::from_secs(30);

struct RequestFixture {
    grid: Fixture,
    sink: SmtpSink,
    /// An administrator.
    ada: TestUser,
    /// Alice's token.
    token: String,
}

fn read_pki_file(name: &str) -> Result<String> {
    Ok(std::fs::read_to_string(TestVo::test_data_dir().join("pki").join(name))?)
}

fn has_text(page: &BrowserPage, text: &str) -> bool {
    page.response().is_ok_and(|response| response.body.contains(text))
}

impl RequestFixture {
    async fn start() -> Result<Self> {
        let address = free_address()?;
        let sink = SmtpSink::start(address, Duration::ZERO).await?;
        let grid = Fixture::with_config(&SmtpSink::config_section(address)).await?;
        let ada = TestUser::create(&grid.cluster.nodes[0].admin, &grid.realm, "ada").await?;
        grid.call_admin("PUT", &format!("/users/{}/authorities/administrator", ada.id), &Value::Null)
            .await?
            .expect_status(200)?;
        grid.update_settings(&json!({ "mail_language": "en" })).await?;
        let token = grid.obtain_token(&grid.register_application("portal", SCOPE).await?, &grid.alice, SCOPE).await?;
        Ok(Self { grid, sink, ada, token })
    }

    /// Creates a request for [`ROBOT`] as Alice, and returns its ID.
    async fn request_robot(&self, issuer: &str) -> Result<String> {
        let body = json!({ "label": "robot", "subjectDn": ROBOT, "issuerDn": issuer });
        let created = self.grid.call_api(&self.token, Method::POST, PATH, &body).await?.expect_status(200)?.json()?;
        ensure!(created["status"] == "PENDING" && created["username"] == "alice", "{created}");
        Ok(created["uuid"].as_str().context("no ID")?.to_owned())
    }

    async fn list_robot_issuers(&self) -> Result<Vec<Value>> {
        let path = format!("/v1/realms/{}/users/{}", self.grid.realm.id, self.grid.alice.id);
        let user = self.grid.cluster.nodes[2].admin.get_json(&path).await?;
        let certificates = user["certificates"].as_array().into_iter().flatten();
        Ok(certificates.filter(|linked| linked["subject"] == ROBOT).map(|linked| linked["issuer"].clone()).collect())
    }

    /// Counts the emails to a user that contain a text.
    fn count_emails(&self, user: &str, text: &str) -> usize {
        self.sink.emails().iter().filter(|email| email.to.starts_with(user) && email.body().contains(text)).count()
    }

    async fn wait_for_email(&self, user: &str, text: &str) -> Result<()> {
        eventually(text, EMAIL_TIMEOUT, async || (self.count_emails(user, text) != 0).then_some(())).await.map(drop)
    }

    async fn open_as(&self, user: &TestUser, path: &str) -> Result<(Browser, BrowserPage)> {
        let mut browser = self.grid.browser();
        let page = browser.open(path).await?;
        let page = browser.log_in(page, &user.user_name, &user.password).await?;
        Ok((browser, page))
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn request_for_a_linked_certificate_is_refused_clearly_and_sends_no_email() -> Result<()> {
    let fixture = RequestFixture::start().await?;
    let (grid, token) = (&fixture.grid, &fixture.token);
    let adas = json!({ "pem": read_pki_file("user2.cert.pem")? });
    grid.call_admin("POST", &format!("/users/{}/certificates", fixture.ada.id), &adas).await?.expect_status(200)?;
    for (body, reason) in [
        (json!({ "label": "own", "pemEncodedCertificate": read_pki_file("user.cert.pem")? }), "already linked"),
        (json!({ "label": "other", "pemEncodedCertificate": adas["pem"] }), "another account"),
        (
            json!({ "label": "other", "subjectDn": "CN=Bob Unknown,O=Test Grid,C=IT", "issuerDn": "CN=Other" }),
            "another account",
        ),
    ] {
        let response = grid.call_api(token, Method::POST, PATH, &body).await?.expect_status(400)?;
        ensure!(response.body.contains(reason), "{}", response.body);
    }
    ensure!(grid.call_api(token, Method::GET, PATH, &Value::Null).await?.json()?["totalResults"] == 0);

    // The emails of an accepted request would follow those of the refused ones.
    let id = fixture.request_robot("CN=First CA").await?;
    fixture.grid.woadctl(&format!("user certificate-request reject {id} --reason Unknown"))?;
    fixture.wait_for_email("alice", "Unknown").await?;
    fixture.wait_for_email("ada", "/requests/certificates").await?;
    ensure!(fixture.count_emails("ada", "certificate") == 1 && fixture.count_emails("alice", "certificate") == 1);
    let id = fixture.request_robot("CN=First CA").await?;
    for command in ["suspend", "resume"] {
        grid.woadctl(&format!("user {command} alice"))?;
    }
    ensure!(
        grid.woadctl(&format!("user certificate-request approve {id}")).is_err(),
        "a request outlasted a suspension"
    );
    ensure!(fixture.list_robot_issuers().await?.is_empty());
    fixture.grid.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn subject_stays_linked_under_one_issuer_when_the_other_is_unlinked() -> Result<()> {
    let fixture = RequestFixture::start().await?;
    let (grid, token) = (&fixture.grid, &fixture.token);
    grid.update_settings(&json!({ "certificate_emails": true })).await?;
    for issuer in ["CN=First CA", "CN=Second CA"] {
        let id = fixture.request_robot(issuer).await?;
        grid.call_api(token, Method::POST, &format!("{PATH}/{id}/approve"), &json!({})).await?.expect_status(403)?;
        ensure!(fixture.grid.woadctl("user certificate-request list")?.contains(issuer));
        fixture.grid.woadctl(&format!("user certificate-request approve {id}"))?;
    }
    fixture.wait_for_email("alice", "A certificate was linked").await?;
    ensure!(fixture.list_robot_issuers().await? == ["CN=First CA", "CN=Second CA"]);
    let unlink = format!("/iam/account-linking/X509?certificateSubject={ROBOT}&certificateIssuer=CN=First CA");
    grid.call_api(token, Method::DELETE, &unlink, &Value::Null).await?.expect_status(204)?;
    ensure!(fixture.list_robot_issuers().await? == ["CN=Second CA"]);
    fixture.wait_for_email("alice", "A certificate was unlinked").await?;
    fixture.grid.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn request_is_created_on_the_account_page_and_approved_in_the_console() -> Result<()> {
    let fixture = RequestFixture::start().await?;
    let (mut alice, page) = fixture.open_as(&fixture.grid.alice, "/account/certificates/request").await?;
    let form = page.form("label")?.with("label", "Transfer <robot>");
    let page = alice.submit(&form.clone().with("lines-certificate", "text")).await?;
    ensure!(has_text(&page, "Paste exactly one certificate"), "{page:?}");
    let form = form.with("lines-certificate", &read_pki_file("user2.cert.pem")?.replace('\n', "\r\n"));
    let page = alice.submit(&form).await?;
    ensure!(has_text(&alice.submit(&page.form("cancel")?).await?, "was cancelled"));
    ensure!(has_text(&alice.submit(&form).await?, "Your request was sent"));

    let id =
        fixture.grid.call_api(&fixture.token, Method::GET, PATH, &Value::Null).await?.json()?["Resources"][0]["uuid"]
            .clone();
    let (mut ada, page) = fixture.open_as(&fixture.ada, "/requests/certificates").await?;
    ensure!(
        has_text(&page, "does not prove") && has_text(&page, "Bob Unknown") && !has_text(&page, "<robot>"),
        "{page:?}"
    );
    let mut form = page.form("csrf")?.with("approve", id.as_str().context("no request")?);
    "/requests/certificates".clone_into(&mut form.action);
    ensure!(alice.submit(&form).await?.response()?.status >= 400);
    let confirmation = ada.submit(&form).await?;
    ensure!(has_text(&ada.submit(&confirmation.form("sure")?).await?, "No requests are pending"));
    fixture.wait_for_email("alice", "Your request was approved").await?;
    let page = alice.open("/account/certificates").await?;
    ensure!(has_text(&page, "Bob Unknown") && !has_text(&page, "Cancel the request"), "{page:?}");
    fixture.grid.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn request_for_a_ca_certificate_or_a_proxy_is_rejected_with_its_cause() -> Result<()> {
    const END: &str = "-----END CERTIFICATE-----";
    let fixture = RequestFixture::start().await?;
    let (mut alice, page) = fixture.open_as(&fixture.grid.alice, "/account/certificates/request").await?;
    let form = page.form("label")?.with("label", "robot");
    let mut cases = vec![(read_pki_file("ca.cert.pem")?, "self-signed")];
    for name in ["proxy_rfc", "proxy_draft_gt3", "proxy_legacy_gt2"] {
        let file = read_pki_file(&format!("../proxies/{name}.pem"))?;
        cases.push((format!("{}{END}", file.split_once(END).context("no certificate")?.0), "is a proxy certificate"));
    }
    for (pem, reason) in cases {
        let body = json!({ "label": "robot", "pemEncodedCertificate": pem });
        let response = fixture.grid.call_api(&fixture.token, Method::POST, PATH, &body).await?.expect_status(400)?;
        ensure!(response.body.contains(reason), "{}", response.body);
        let page = alice.submit(&form.clone().with("lines-certificate", &pem)).await?;
        ensure!(has_text(&page, reason), "{page:?}");
    }
    fixture.grid.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn subject_that_another_user_holds_or_has_requested_is_rejected_in_any_letter_case() -> Result<()> {
    let fixture = RequestFixture::start().await?;
    let grid = &fixture.grid;
    let adas_token = grid.obtain_token(&grid.register_application("wiki", SCOPE).await?, &fixture.ada, SCOPE).await?;
    let id = fixture.request_robot("CN=First CA").await?;
    for (subject, reason) in [
        ("CN=ALICE EXAMPLE,O=Test Grid,C=IT", "only in letter case is linked to another account"),
        (ROBOT, "another account has a pending request"),
        ("/C=IT/O=test grid/CN=robot", "another account has a pending request"),
    ] {
        let body = json!({ "label": "robot", "subjectDn": subject, "issuerDn": "CN=Second CA" });
        let response = grid.call_api(&adas_token, Method::POST, PATH, &body).await?.expect_status(400)?;
        ensure!(response.body.contains(reason), "{subject}: {}", response.body);
    }
    let own = json!({ "label": "own", "subjectDn": "CN=ALICE EXAMPLE,O=Test Grid,C=IT", "issuerDn": "CN=Second CA" });
    grid.call_api(&fixture.token, Method::POST, PATH, &own).await?.expect_status(200)?;

    // Ada gets a similar subject while Alice's request is pending.
    let path = format!("/users/{}/certificates", fixture.ada.id);
    let similar = json!({ "subject": "CN=ROBOT,O=Test Grid,C=IT", "issuer": "CN=Second CA" });
    grid.call_admin("POST", &path, &similar).await?.expect_status(200)?;
    let approve = format!("user certificate-request approve {id}");
    let error = grid.woadctl(&approve).err().context("the request was approved")?;
    ensure!(format!("{error:#}").contains("only in letter case"), "{error:#}");
    grid.call_admin("POST", &format!("{path}/remove"), &similar).await?.expect_status(200)?;
    grid.woadctl(&approve)?;
    fixture.grid.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn audit_events_of_a_request_name_its_certificate_until_the_user_is_erased() -> Result<()> {
    let fixture = RequestFixture::start().await?;
    let grid = &fixture.grid;
    let id = fixture.request_robot("CN=First CA").await?;
    grid.call_api(&fixture.token, Method::DELETE, &format!("{PATH}/{id}"), &Value::Null).await?.expect_status(204)?;
    for decision in ["reject --reason Unknown", "approve"] {
        let id = fixture.request_robot("CN=First CA").await?;
        grid.woadctl(&format!("user certificate-request {decision} {id}"))?;
    }
    let list_certificates = || -> Result<Vec<Value>> {
        Ok(grid.list_event_details("certificate_request.")?.iter().map(|event| event["certificate"].clone()).collect())
    };
    let named = list_certificates()?;
    ensure!(named == vec![json!({ "subject": ROBOT, "issuer": "CN=First CA" }); 6], "{named:?}");
    grid.woadctl("user erase alice --yes")?;
    let erased = list_certificates()?;
    ensure!(erased == vec![Value::Null; 6], "{erased:?}");
    fixture.grid.cluster.finish().await
}
