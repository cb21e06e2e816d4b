//! Tests of signing in with a certificate and of linking one.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, UnixTime};
use woad_grid_certificates::{EndedLists, Trust};
use woad_http::{ClientCertificates, ClientChain, Judge};
use woad_identity::realm::{self, HostName, RealmPatch, SettingsPatch};
use woad_identity::user::{self, CertificateIdentity, NewCertificate, Provenance};
use woad_identity::{Caller, UserId};

use crate::register_test;
use crate::testing::{PASSWORD, Page, World, vo};

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/testdata");
const HOST: &str = "iam.example.org";
const ALICE: &str = "alice.pem";

fn chain(file: &str) -> Vec<CertificateDer<'static>> {
    let path = Path::new(DATA).join(file);
    CertificateDer::pem_file_iter(path).unwrap().map(Result::unwrap).collect()
}

/// Returns a fixture whose browsers present the certificate chain in `file`, on every port.
fn presenting(file: Option<&str>, port: Option<u16>) -> World {
    let trust = Trust::open(&Path::new(DATA).join("authorities"), EndedLists::Use, UnixTime::now()).unwrap();
    assert_eq!(trust.authorities().len(), 1, "{:?}", trust.authorities().findings());
    let trust = Arc::new(trust);
    let judge = Judge::new(Arc::new(move || Some(Arc::clone(&trust))), Arc::new(|_| {}));
    let mut world =
        World::with(|services| services.with_certificates(Some(Arc::new(ClientCertificates::new(judge, port)))));
    let chain = ClientChain::of_handshake(file.map(chain).as_deref());
    world.router = world.router.clone().layer(Extension(chain));
    world
}

fn link(world: &World, user: u8, file: &str) {
    let identity = CertificateIdentity::from_der(&chain(file)[0]).unwrap();
    let new = NewCertificate { identity, label: "Grid".into(), primary: false };
    let by = Provenance::Administrator;
    world.decided(|tx| user::add_certificate(tx, &vo(), UserId([user; 16]), &new, by, &Caller::system()));
}

#[tokio::test]
async fn a_linked_certificate_signs_in_after_a_click() {
    let world = presenting(Some(ALICE), None);
    link(&world, 1, ALICE);
    let browser = world.browser();
    let login = browser.get("/login").await;
    assert!(login.page().iter().any(|element| element.get("href") == Some("/login/certificate")));
    let page = browser.get("/login/certificate").await;
    assert_eq!(page.status, 200);
    assert!(page.says("signs you in as alice") && page.says("/C=IT/O=Test Grid/CN=Alice Example"), "{}", page.text);
    assert!(page.cookie("__Host-woad").is_none(), "nothing happens by a link");
    let answer = browser.answer("/login/certificate", &page, &[]).await;
    assert_eq!((answer.status, answer.location()), (303, "/home"));
    let account = browser.get("/account").await;
    assert!(account.says("alice") && account.says("17 November 2046"), "its end is known now: {}", account.text);

    let pending = world.continuation("rp", &[]);
    let browser = world.browser();
    let answer = browser.fill(&format!("/login/certificate?continue={pending}"), &[]).await;
    assert_eq!(answer.location(), format!("/authorize?continue={pending}"));
}

#[tokio::test]
async fn who_is_refused_reads_why() {
    for (file, words) in [
        (None, "Your browser showed no certificate."),
        (Some(ALICE), "This certificate belongs to no account. Sign in otherwise, and link it on your account page."),
        (Some("revoked.pem"), "This certificate was revoked."),
        (Some("proxy.pem"), "This is a proxy certificate"),
    ] {
        let world = presenting(file, None);
        if file != Some(ALICE) {
            link(&world, 1, file.unwrap_or(ALICE));
        }
        let browser = world.browser();
        let page = browser.get("/login/certificate").await;
        assert_eq!(page.status, 403, "{file:?}");
        assert!(page.says(words), "{file:?}: {}", page.text);
        assert!(!page.page().iter().any(|element| element.name == "form"), "{file:?}");
        // The CSRF token from another of our pages authenticates the browser, not the certificate.
        let csrf = browser.get("/login").await.field("csrf");
        let answer = browser.post("/login/certificate", &[("csrf", &csrf)]).await;
        assert_eq!(answer.status, 403, "{file:?}");
        assert!(answer.says(words) && answer.cookie("__Host-woad").is_none(), "{file:?}");
    }
    let world = presenting(Some(ALICE), None);
    link(&world, 1, ALICE);
    world.set_person_active(UserId([1; 16]), false);
    assert!(world.browser().get("/login/certificate").await.says("is suspended or has ended"));
}

#[tokio::test]
async fn another_site_signs_nobody_in() {
    let world = presenting(Some(ALICE), None);
    link(&world, 1, ALICE);
    let browser = world.browser();
    assert_eq!(browser.post("/login/certificate", &[]).await.status, 403);
    let csrf = world.browser().get("/login").await.field("csrf");
    let answer = browser.post("/login/certificate", &[("csrf", &csrf)]).await;
    assert_eq!(answer.status, 403, "a proof of another browser");
    let csrf = browser.get("/login/certificate").await.field("csrf");
    let foreign = [("content-type", crate::testing::FORM), ("origin", "https://evil.example")];
    let answer = browser.send("POST", "/login/certificate", &foreign, &format!("csrf={csrf}")).await;
    assert_eq!(answer.status, 403);
    assert!(browser.jar.borrow().get("__Host-woad").is_none());
}

#[tokio::test]
async fn people_go_to_the_port_for_certificates_and_back_to_their_own() {
    let world = presenting(Some(ALICE), Some(8444));
    link(&world, 1, ALICE);
    assert!(!world.browser().get("/login").await.text.contains("/login/certificate"), "the realm is not there");
    assert_eq!(world.browser().get("/login/certificate").await.status, 404);

    let there = format!("{HOST}:8444");
    let hosts = Some([HOST, &there].map(|host| HostName::parse(host).unwrap()).to_vec());
    let patch = RealmPatch { hosts, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let browser = world.browser();
    let sent = browser.get("/login/certificate").await;
    assert_eq!(sent.location(), format!("https://{there}/login/certificate?from={HOST}"));
    for (from, home) in [
        (HOST, format!("https://{HOST}/home")),
        (&there, "/home".to_owned()),
        ("evil.example", "/home".to_owned()),
        ("iam.example.org%40evil.example", "/home".to_owned()),
        ("%2F%2Fevil.example", "/home".to_owned()),
    ] {
        let path = format!("/login/certificate?from={from}");
        let page = browser.send("GET", &path, &[("host", &there)], "").await;
        assert_eq!(page.status, 200, "{}", page.text);
        let form = format!("csrf={}&from={from}", page.field("csrf"));
        let headers = [("host", there.as_str()), ("content-type", crate::testing::FORM)];
        let answer = browser.send("POST", "/login/certificate", &headers, &form).await;
        assert_eq!(answer.location(), home, "{from}");
    }
}

#[tokio::test]
async fn people_link_and_unlink_their_certificate() {
    let world = presenting(Some(ALICE), None);
    let browser = world.browser();
    assert_eq!(browser.get("/account/certificate").await.location(), "/login");
    browser.sign_in("/login", "alice", PASSWORD).await;
    assert!(browser.get("/account").await.says("Link the certificate of this browser"));
    let answer = browser.fill("/account/certificate", &[]).await;
    assert_eq!(answer.location(), "/account?done=certificate");
    let account = browser.get("/account?done=certificate").await;
    assert!(account.says("The certificate is linked.") && account.says("/C=IT/O=Test Grid/CN=Alice Example"));

    let bob = world.signed_in("bob").await;
    let answer = bob.fill("/account/certificate", &[]).await;
    assert_eq!(answer.status, 409);
    assert!(answer.says("This certificate belongs to another account.") && !answer.says("alice"));

    let (subject, issuer) = (account.field("subject"), account.field("issuer"));
    let fields = |csrf: String| [("csrf", csrf), ("subject", subject.clone()), ("issuer", issuer.clone())];
    let remove = async |browser: &crate::testing::Browser<'_>| {
        let fields = fields(browser.get("/account").await.field("csrf"));
        let fields: Vec<_> = fields.iter().map(|(name, value)| (*name, value.as_str())).collect();
        browser.post("/account/certificates/remove", &fields).await
    };
    assert_eq!(remove(&bob).await.location(), "/account?done=unlinked");
    assert!(world.browser().get("/login/certificate").await.says("as alice"), "it was not Bob's");
    assert_eq!(remove(&browser).await.location(), "/account?done=unlinked");
    assert!(world.browser().get("/login/certificate").await.says("belongs to no account"));
}

#[tokio::test]
async fn an_old_session_links_nothing_and_the_last_way_in_stays() {
    let world = presenting(Some(ALICE), None);
    let browser = world.signed_in("alice").await;
    world.pass(Duration::from_secs(15 * 60 + 1));
    assert_eq!(browser.get("/account/certificate").await.location(), "/login?done=again");
    assert!(browser.get("/login?done=again").await.says("Please sign in again before you change how you sign in."));

    world.without_password("carol", 3);
    link(&world, 3, ALICE);
    let carol = world.browser();
    carol.fill("/login/certificate", &[]).await;
    let account = carol.get("/account").await;
    let fields = ["csrf", "subject", "issuer"].map(|name| (name, account.field(name)));
    let fields: Vec<_> = fields.iter().map(|(name, value)| (*name, value.as_str())).collect();
    let answer = carol.post("/account/certificates/remove", &fields).await;
    assert_eq!(answer.status, 409);
    assert!(answer.says("this certificate is the only way into your account"), "{}", answer.text);
}

#[tokio::test]
async fn who_applies_takes_their_certificate_along_if_they_say_so() {
    let world = presenting(Some(ALICE), None);
    let settings = SettingsPatch {
        registration: Some("open".into()),
        profile_fields: Some("certificate=mandatory notes=hidden".into()),
        ..SettingsPatch::default()
    };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let (browser, fields) = (world.browser(), &register_test::MIRA[..4]);
    let without = register_test::slowly(&world, &browser, "/register", fields).await;
    assert!(without.status == 400 && without.says("Applications here need a certificate."), "{}", without.text);
    let page = browser.get("/register").await.page();
    let show = page.iter().filter_map(|element| element.get("href")).find(|href| href.ends_with("?certificate=true"));
    let path = show.unwrap().strip_prefix("https://iam.example.org").unwrap();
    assert!(browser.get(path).await.says("/C=IT/O=Test Grid/CN=Alice Example"));
    let sent = register_test::slowly(&world, &browser, path, fields).await;
    assert_eq!(sent.location(), "/register?done=sent", "{}", sent.text);
    browser.fill(&register_test::link(&world), &[]).await;
    assert_eq!(world.seen(|seen| seen.user_by_name("mvogt")).unwrap().row.certificates.len(), 1);
}
