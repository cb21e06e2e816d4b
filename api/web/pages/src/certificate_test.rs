//! Tests of signing in with a certificate and of linking one.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, UnixTime};
use woad_grid_certificates::{CaTrustStore, ExpiredCrlPolicy};
use woad_http::{ClientCertChain, ClientCertValidator, ClientCertificates};
use woad_identity::realms::realm::{self, HostName, RealmPatch, SettingsPatch};
use woad_identity::users::user::{self, CertificateIdentity, NewCertificate, Provenance};
use woad_identity::{Caller, UserId};
use woad_test_authenticator::{Passkey, PasskeyAlgorithm};

use crate::factor_test::{ADD_PATH, ORIGIN, submit_passkey};
use crate::register_test;
use crate::testing::{Fixture, PASSWORD, PageExt, vo};

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/testdata");
const HOST: &str = "iam.example.org";
const ALICE: &str = "alice.pem";

fn load_chain(file: &str) -> Vec<CertificateDer<'static>> {
    let path = Path::new(DATA).join(file);
    CertificateDer::pem_file_iter(path).unwrap().map(Result::unwrap).collect()
}

/// Returns a fixture whose browsers present the certificate chain in `file`, on every port.
pub(crate) fn fixture_with_certificate(file: Option<&str>, port: Option<u16>) -> Fixture {
    let trust =
        CaTrustStore::open(&Path::new(DATA).join("authorities"), ExpiredCrlPolicy::Use, UnixTime::now()).unwrap();
    assert_eq!(trust.trusted_cas().len(), 1, "{:?}", trust.trusted_cas().findings());
    let trust = Arc::new(trust);
    let validator = ClientCertValidator::new(Arc::new(move || Some(Arc::clone(&trust))), Arc::new(|_| {}));
    let mut fixture = Fixture::with_services(|services| {
        services.with_certificates(Some(Arc::new(ClientCertificates::new(validator, port))))
    });
    let chain = ClientCertChain::from_handshake(file.map(load_chain).as_deref());
    fixture.router = fixture.router.clone().layer(Extension(chain));
    fixture
}

fn link_certificate(fixture: &Fixture, user: u8, file: &str) {
    let identity = CertificateIdentity::from_der(&load_chain(file)[0]).unwrap();
    let new = NewCertificate { identity, label: "Grid".into(), primary: false };
    let provenance = Provenance::Administrator;
    fixture
        .run_operation(|tx| user::add_certificate(tx, &vo(), UserId([user; 16]), &new, provenance, &Caller::system()));
}

#[tokio::test]
async fn linked_certificate_signs_in_after_a_click() {
    let fixture = fixture_with_certificate(Some(ALICE), None);
    link_certificate(&fixture, 1, ALICE);
    let browser = fixture.browser();
    let login = browser.get("/login").await;
    assert!(login.elements().iter().any(|element| element.get("href") == Some("/login/certificate")));
    let page = browser.get("/login/certificate").await;
    assert_eq!(page.status, 200);
    assert!(
        page.contains_text("signs you in as alice") && page.contains_text("/C=IT/O=Test Grid/CN=Alice Example"),
        "{}",
        page.text
    );
    assert!(page.cookie("__Host-woad").is_none(), "a GET request does not sign the user in");
    let response = browser.submit_form("/login/certificate", &page, &[]).await;
    assert_eq!((response.status, response.location()), (303, "/home"));
    let account = browser.get("/account/certificates").await;
    assert!(
        account.contains_text("alice") && account.contains_text("17 November 2046"),
        "the certificate's expiry is now shown: {}",
        account.text
    );

    let pending = fixture.continuation("rp", &[]);
    let browser = fixture.browser();
    let response = browser.open_and_submit(&format!("/login/certificate?continue={pending}"), &[]).await;
    assert_eq!(response.location(), format!("/authorize?continue={pending}"));
}

#[tokio::test]
async fn rejected_certificate_shows_the_reason() {
    for (file, expected) in [
        (None, "Your browser presented no certificate."),
        (
            Some(ALICE),
            "This certificate is not linked to an account. Sign in another way, and link it on your Certificates page.",
        ),
        (Some("revoked.pem"), "This certificate was revoked."),
        (Some("proxy.pem"), "This is a proxy certificate"),
    ] {
        let fixture = fixture_with_certificate(file, None);
        if file != Some(ALICE) {
            link_certificate(&fixture, 1, file.unwrap_or(ALICE));
        }
        let browser = fixture.browser();
        let page = browser.get("/login/certificate").await;
        assert_eq!(page.status, 403, "{file:?}");
        assert!(page.contains_text(expected), "{file:?}: {}", page.text);
        assert!(!page.elements().iter().any(|element| element.name == "form"), "{file:?}");
        // The CSRF token from another of our pages authenticates the browser, not the certificate.
        let csrf = browser.get("/login").await.field_value("csrf");
        let response = browser.post("/login/certificate", &[("csrf", &csrf)]).await;
        assert_eq!(response.status, 403, "{file:?}");
        assert!(response.contains_text(expected) && response.cookie("__Host-woad").is_none(), "{file:?}");
    }
    let fixture = fixture_with_certificate(Some(ALICE), None);
    link_certificate(&fixture, 1, ALICE);
    fixture.set_user_active(UserId([1; 16]), false);
    assert!(fixture.browser().get("/login/certificate").await.contains_text("is suspended or has expired"));
}

#[tokio::test]
async fn cross_site_form_cannot_sign_in() {
    let fixture = fixture_with_certificate(Some(ALICE), None);
    link_certificate(&fixture, 1, ALICE);
    let browser = fixture.browser();
    assert_eq!(browser.post("/login/certificate", &[]).await.status, 403);
    let csrf = fixture.browser().get("/login").await.field_value("csrf");
    let response = browser.post("/login/certificate", &[("csrf", &csrf)]).await;
    assert_eq!(response.status, 403, "another browser's CSRF token is rejected");
    let csrf = browser.get("/login/certificate").await.field_value("csrf");
    let foreign = [("content-type", crate::testing::FORM_CONTENT_TYPE), ("origin", "https://evil.example")];
    let response = browser.send("POST", "/login/certificate", &foreign, &format!("csrf={csrf}")).await;
    assert_eq!(response.status, 403);
    assert!(browser.jar.borrow().get("__Host-woad").is_none());
}

#[tokio::test]
async fn user_is_redirected_to_certificate_port_and_back() {
    let fixture = fixture_with_certificate(Some(ALICE), Some(8444));
    link_certificate(&fixture, 1, ALICE);
    assert!(
        !fixture.browser().get("/login").await.text.contains("/login/certificate"),
        "certificate sign-in is not offered yet"
    );
    assert_eq!(fixture.browser().get("/login/certificate").await.status, 404);

    let tls_host = format!("{HOST}:8444");
    let hosts = Some([HOST, &tls_host].map(|host| HostName::parse(host).unwrap()).to_vec());
    let patch = RealmPatch { hosts, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let browser = fixture.browser();
    let sent = browser.get("/login/certificate").await;
    assert_eq!(sent.location(), format!("https://{tls_host}/login/certificate?from={HOST}"));
    for (from, home) in [
        (HOST, format!("https://{HOST}/home")),
        (&tls_host, "/home".to_owned()),
        ("evil.example", "/home".to_owned()),
        ("iam.example.org%40evil.example", "/home".to_owned()),
        ("%2F%2Fevil.example", "/home".to_owned()),
    ] {
        let path = format!("/login/certificate?from={from}");
        let page = browser.send("GET", &path, &[("host", &tls_host)], "").await;
        assert_eq!(page.status, 200, "{}", page.text);
        let form = format!("csrf={}&from={from}", page.field_value("csrf"));
        let headers = [("host", tls_host.as_str()), ("content-type", crate::testing::FORM_CONTENT_TYPE)];
        let response = browser.send("POST", "/login/certificate", &headers, &form).await;
        assert_eq!(response.location(), home, "{from}");
    }
}

#[tokio::test]
async fn user_links_and_unlinks_their_certificate() {
    let fixture = fixture_with_certificate(Some(ALICE), None);
    let browser = fixture.browser();
    assert_eq!(browser.get("/account/certificate").await.location(), "/login");
    browser.sign_in("/login", "alice", PASSWORD).await;
    assert!(browser.get("/account/certificates").await.contains_text("Link the certificate of this browser"));
    let response = browser.open_and_submit("/account/certificate", &[]).await;
    assert_eq!(response.location(), "/account/certificates?done=certificate");
    let account = browser.get("/account/certificates?done=certificate").await;
    assert!(
        account.contains_text("The certificate is linked.")
            && account.contains_text("/C=IT/O=Test Grid/CN=Alice Example")
    );

    let bob = fixture.signed_in("bob").await;
    let response = bob.open_and_submit("/account/certificate", &[]).await;
    assert_eq!(response.status, 409);
    assert!(response.contains_text("This certificate belongs to another account.") && !response.contains_text("alice"));

    let subject = account.field_value("subject");
    let issuer = account.field_value("issuer");
    let unlink_fields = |csrf: String| [("csrf", csrf), ("subject", subject.clone()), ("issuer", issuer.clone())];
    let remove = async |browser: &crate::testing::Browser<'_>| {
        let fields = unlink_fields(browser.get("/account/certificates").await.field_value("csrf"));
        let fields: Vec<_> = fields.iter().map(|(name, value)| (*name, value.as_str())).collect();
        browser.post("/account/certificates/remove", &fields).await
    };
    assert_eq!(remove(&bob).await.location(), "/account/certificates?done=unlinked");
    assert!(
        fixture.browser().get("/login/certificate").await.contains_text("as alice"),
        "Bob cannot unlink Alice's certificate"
    );
    assert_eq!(remove(&browser).await.location(), "/account/certificates?done=unlinked");
    assert!(fixture.browser().get("/login/certificate").await.contains_text("is not linked to an account"));
}

#[tokio::test]
async fn old_session_cannot_link_and_last_credential_cannot_be_unlinked() {
    let fixture = fixture_with_certificate(Some(ALICE), None);
    let browser = fixture.signed_in("alice").await;
    fixture.advance_time(Duration::from_secs(15 * 60 + 1));
    assert_eq!(browser.get("/account/certificate").await.location(), "/login?done=again");
    assert!(
        browser.get("/login?done=again").await.contains_text("Please sign in again before you change how you sign in.")
    );

    fixture.create_user_without_password("carol", 3);
    link_certificate(&fixture, 3, ALICE);
    let carol = fixture.browser();
    carol.open_and_submit("/login/certificate", &[]).await;
    let account = carol.get("/account/certificates").await;
    let fields = ["csrf", "subject", "issuer"].map(|name| (name, account.field_value(name)));
    let fields: Vec<_> = fields.iter().map(|(name, value)| (*name, value.as_str())).collect();
    let response = carol.post("/account/certificates/remove", &fields).await;
    assert_eq!(response.status, 409);
    assert!(response.contains_text("this certificate is the only way into your account"), "{}", response.text);

    // A passwordless passkey replaces the certificate, and then cannot be removed itself.
    carol.get("/account/factors/add").await;
    submit_passkey(&carol, ADD_PATH, &mut Passkey::new(ORIGIN, PasskeyAlgorithm::Es256), &[("alone", "true")]).await;
    let security = carol.get("/account/security").await;
    let csrf = security.field_value("csrf");
    assert_eq!(carol.post("/account/certificates/remove", &[("csrf", &csrf), fields[1], fields[2]]).await.status, 303);
    let path = "/account/factors/remove";
    let kept = carol.post(path, &[("csrf", &csrf), ("factor", &security.field_value("factor")), ("sure", path)]).await;
    assert!(carol.get(kept.location()).await.contains_text("This passkey is your only way to sign in."));
}

#[tokio::test]
async fn applicant_can_attach_their_certificate() {
    let fixture = fixture_with_certificate(Some(ALICE), None);
    let settings = SettingsPatch {
        registration: Some("open".into()),
        profile_fields: Some("certificate=mandatory notes=hidden".into()),
        ..SettingsPatch::default()
    };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let browser = fixture.browser();
    let fields = &register_test::MIRA[..4];
    let no_certificate_response = register_test::fill_slowly(&fixture, &browser, "/register", fields).await;
    assert!(
        no_certificate_response.status == 400
            && no_certificate_response.contains_text("You need a certificate to register."),
        "{}",
        no_certificate_response.text
    );
    let page = browser.get("/register").await.elements();
    let show = page.iter().filter_map(|element| element.get("href")).find(|href| href.ends_with("?certificate=true"));
    let path = show.unwrap().strip_prefix("https://iam.example.org").unwrap();
    assert!(browser.get(path).await.contains_text("/C=IT/O=Test Grid/CN=Alice Example"));
    let sent = register_test::fill_slowly(&fixture, &browser, path, fields).await;
    assert_eq!(sent.location(), "/register?done=sent", "{}", sent.text);
    browser.open_and_submit(&register_test::latest_emailed_link(&fixture), &[]).await;
    assert_eq!(fixture.read_as_system(|access| access.user_by_name("mvogt")).unwrap().row.certificates.len(), 1);
}

#[tokio::test]
async fn long_subject_is_truncated_in_the_text_but_not_in_the_form() {
    let fixture = Fixture::new();
    let subject = format!("CN=Alice,{}C=IT", "OU=Department of long names,".repeat(20));
    let identity = CertificateIdentity::from_names(&subject, "CN=CA").unwrap();
    let new = NewCertificate { identity, label: "Grid".into(), primary: false };
    let (alice, provenance) = (UserId([1; 16]), Provenance::Administrator);
    fixture.run_operation(|tx| user::add_certificate(tx, &vo(), alice, &new, provenance, &Caller::system()));
    let page = fixture.signed_in("alice").await.get("/account/certificates").await;
    assert!(page.contains_text("…") && page.text.matches("/OU=Department").count() < 20, "{}", page.text);
    assert_eq!(page.field_value("subject"), subject);
}
