//! HTTP-level tests of the device flow pages.

use std::time::Duration;

use woad_identity::clients::client::{self, AuthMethod, ClientPatch, ClientProof, PresentedCredentials};
use woad_identity::protocols::oauth::authorize::AuthorizationRequest;
use woad_identity::protocols::oauth::device::{self, DeviceAuthorization, DeviceSeed, PollError, PresentedDeviceCode};
use woad_identity::realms::realm;
use woad_identity::tokens::audience::Audience;
use woad_identity::{Caller, ClientId};
use woad_test_realm::client_secret;

use crate::testing::{Browser, Fixture, PASSWORD, PageExt, TestResponse, vo};

const DEVICE: &str = "urn:ietf:params:oauth:grant-type:device_code";

impl Fixture {
    /// Creates a realm with the clients `tool`, `other` and `wild`, which use device codes.
    fn with_devices() -> Self {
        let fixture = Self::new();
        for id in ["tool", "other", "wild"] {
            let fields = ClientPatch { grant_types: Some(vec![DEVICE.to_owned()]), ..ClientPatch::default() };
            fixture.create_client(id, fields);
        }
        fixture
    }

    /// Requests codes as a device. Each `number` yields different codes.
    fn begin_device_authorization(&self, client: &str, number: u8) -> DeviceAuthorization {
        self.request_scopes(client, number, "openid storage.read:/data")
    }

    fn request_scopes(&self, client: &str, number: u8, scopes: &str) -> DeviceAuthorization {
        let id = ClientId::parse(client).unwrap();
        let scope = [("scope".to_owned(), scopes.to_owned())];
        let request = AuthorizationRequest::parse_device_request(&id, &scope).unwrap();
        let seed = DeviceSeed { device_code: [number; 32], user_codes: [[number; 8]; 4] };
        let caller = Caller::client(&id, Some("192.0.2.7".parse().unwrap()), "r");
        self.run_operation(|tx| {
            let presented = PresentedCredentials { client_id: client, proof: ClientProof::None };
            let realm = realm::get(tx, &vo())?.unwrap();
            let client = device::identify_client(tx, &realm, &presented)?.unwrap();
            device::create_authorization(tx, &realm, &client, &request, &seed, &caller)
        })
    }

    /// Polls as the device, and returns the scopes of its token.
    fn poll(&self, client: &str, authorization: &DeviceAuthorization) -> Result<String, PollError> {
        let polled = self.memory_store.run(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let secret = client_secret(client);
            let method = AuthMethod::ClientSecretBasic;
            let presented =
                PresentedCredentials { client_id: client, proof: ClientProof::Secret(secret.reveal(), method) };
            let client = client::authenticate(tx, &vo(), &presented)?.unwrap();
            let code = authorization.device_code.reveal();
            let audience = Audience::default();
            let presented =
                PresentedDeviceCode { code, verifier: None, audience: &audience, expires_in: None, seed: &[1; 32] };
            device::redeem(tx, &realm, &client, &presented, &Caller::system())
        });
        polled.unwrap().map(|redeemed| redeemed.permit.scopes().to_string())
    }
}

fn verification_link(authorization: &DeviceAuthorization) -> String {
    format!("/device?user_code={}", authorization.user_code)
}

async fn open_verification_page(browser: &Browser<'_>, authorization: &DeviceAuthorization) -> TestResponse {
    let page = browser.get(&verification_link(authorization)).await;
    assert_eq!(page.status, 200, "{} {}", page.location(), page.text);
    page
}

/// Whether the code is entered or linked, and whether the user signs in before or on the way, the result is the same
/// page and finally a token.
#[tokio::test]
async fn code_and_link_lead_to_the_same_page_signed_in_or_not() {
    let fixture = Fixture::with_devices();
    for (number, (is_entered, signed_in)) in (1..).zip([(true, true), (true, false), (false, true), (false, false)]) {
        let authorization = fixture.begin_device_authorization("tool", number);
        let browser = if signed_in { fixture.signed_in("alice").await } else { fixture.browser() };
        let mut location = if is_entered { "/device".to_owned() } else { verification_link(&authorization) };
        if !signed_in {
            let sent = browser.get(&location).await;
            assert!(sent.location().starts_with("/login?continue="), "{}", sent.location());
            location = browser.sign_in(sent.location(), "alice", PASSWORD).await.location().to_owned();
        }
        if is_entered {
            let code = authorization.user_code.to_string().replace('-', " ").to_lowercase();
            location = browser.open_and_submit(&location, &[("user_code", &code)]).await.location().to_owned();
        }
        let page = browser.get(&location).await;
        assert!(
            page.contains_text("The <tool>") && page.contains_text(&authorization.user_code.to_string()),
            "{is_entered} {signed_in} {}",
            page.text
        );
        assert!(page.text.contains("read data in <bdi dir=\"auto\">/data</bdi>") && page.contains_text("192.0.2.7"));
        assert_eq!(
            fixture.poll("tool", &authorization),
            Err(PollError::Pending),
            "opening the page does not approve the request"
        );
        let response =
            browser.submit_form(&location, &page, &[("authorize", "true"), ("remember", "until-revoked")]).await;
        assert_eq!(response.location(), "/device?done=allowed", "{}", response.text);
        assert!(browser.get(response.location()).await.contains_text("Access allowed"));
        assert_eq!(fixture.poll("tool", &authorization).unwrap(), "openid storage.read:/data");
        // The next device of the same client needs consent again.
        let next = fixture.begin_device_authorization("tool", number + 100);
        open_verification_page(&browser, &next).await;
        assert_eq!(fixture.poll("tool", &next), Err(PollError::Pending));
    }
}

#[tokio::test]
async fn each_form_decides_only_the_code_it_shows() {
    let fixture = Fixture::with_devices();
    let browser = fixture.signed_in("alice").await;
    let first = fixture.begin_device_authorization("tool", 1);
    let second = fixture.begin_device_authorization("other", 2);
    let first_page = open_verification_page(&browser, &first).await;
    let second_page = open_verification_page(&browser, &second).await;
    assert_eq!(
        browser.submit_form(&verification_link(&first), &first_page, &[]).await.location(),
        "/device?done=allowed"
    );
    assert!(fixture.poll("tool", &first).is_ok());
    assert_eq!(fixture.poll("other", &second), Err(PollError::Pending));
    let response = browser.submit_form(&verification_link(&second), &second_page, &[("abort", "true")]).await;
    assert_eq!(response.location(), "/device?done=denied");
    assert_eq!(fixture.poll("other", &second), Err(PollError::Denied));
    let third = fixture.begin_device_authorization("other", 3);
    let page = open_verification_page(&browser, &third).await;
    let response = browser.submit_form(&verification_link(&third), &page, &[("user_oauth_approval", "false")]).await;
    assert_eq!(response.location(), "/device?done=denied");
}

#[tokio::test]
async fn form_from_another_browser_or_for_other_scopes_grants_nothing() {
    let fixture = Fixture::with_devices();
    let alice = fixture.signed_in("alice").await;
    let bob = fixture.signed_in("bob").await;
    let authorization = fixture.begin_device_authorization("tool", 1);
    let page = open_verification_page(&alice, &authorization).await;
    assert_eq!(bob.submit_form(&verification_link(&authorization), &page, &[]).await.status, 403);
    assert_eq!(alice.submit_form(&verification_link(&authorization), &page, &[("csrf", "")]).await.status, 403);
    for (field, value) in [("scope", "openid"), ("scope", "a\"b"), ("user_code", ""), ("user_code", "x")] {
        assert_eq!(
            alice.submit_form(&verification_link(&authorization), &page, &[(field, value)]).await.status,
            400,
            "{field} {value}"
        );
    }
    assert_eq!(fixture.poll("tool", &authorization), Err(PollError::Pending));
}

#[tokio::test]
async fn code_errors_are_explained() {
    let fixture = Fixture::with_devices();
    let browser = fixture.signed_in("alice").await;
    let old = fixture.begin_device_authorization("tool", 1);
    let denied = fixture.begin_device_authorization("tool", 2);
    let page = open_verification_page(&browser, &denied).await;
    browser.submit_form(&verification_link(&denied), &page, &[("abort", "true")]).await;
    fixture.advance_time(Duration::from_secs(700));
    assert_eq!(browser.open_and_submit("/device", &[("user_code", " ")]).await.status, 400);
    for (path, status, text) in [
        (verification_link(&old), 410, "This code has expired"),
        (verification_link(&denied), 410, "already been used"),
        ("/device?user_code=AEIO-UAEI".to_owned(), 400, "This is not a valid code"),
        ("/device?user_code=ZZZZ-ZZZZ".to_owned(), 400, "This code was not recognised"),
    ] {
        let page = browser.get(&path).await;
        assert_eq!(page.status, status, "{path}");
        assert!(page.contains_text(text) && page.contains_text("Code that the device shows"), "{path}: {}", page.text);
    }
    let german = browser.send("GET", "/device", &[("accept-language", "de")], "").await;
    assert!(german.contains_text("Gerät verbinden"));
}

#[tokio::test]
async fn code_guessing_is_throttled() {
    let fixture = Fixture::with_devices();
    let browser = fixture.signed_in("alice").await;
    let mut statuses = Vec::new();
    for _ in 0..10 {
        statuses.push(browser.get("/device?user_code=ZZZZ-ZZZZ").await.status);
    }
    assert_eq!(statuses, [400, 400, 400, 400, 400, 400, 429, 429, 429, 429]);
    let page = browser.get(&verification_link(&fixture.begin_device_authorization("tool", 1))).await;
    assert_eq!((page.status, page.header("retry-after")), (429, "1"), "a valid code is throttled too");
    fixture.advance_time(Duration::from_secs(1));
    open_verification_page(&browser, &fixture.begin_device_authorization("tool", 2)).await;
}

#[tokio::test]
async fn switching_user_keeps_the_device_code() {
    let fixture = Fixture::with_devices();
    let browser = fixture.signed_in("alice").await;
    let authorization = fixture.begin_device_authorization("wild", 1);
    let page = open_verification_page(&browser, &authorization).await;
    assert!(page.contains_text("This application registered itself."));
    let csrf = page.field_value("csrf");
    let text = page.field_value("continue");
    let response = browser.post("/logout", &[("csrf", &csrf), ("continue", &text)]).await;
    assert_eq!(response.location(), verification_link(&authorization));
    let sent = browser.get(response.location()).await;
    let login_response = browser.sign_in(sent.location(), "bob", PASSWORD).await;
    assert_eq!(login_response.location(), verification_link(&authorization));
    assert!(browser.get(login_response.location()).await.text.contains("Signed in as <bdi dir=\"auto\">bob</bdi>"));
}

#[tokio::test]
async fn long_scope_list_is_confirmed_by_its_fingerprint() {
    let fixture = Fixture::with_devices();
    let scopes = (100..300).map(|number| format!("storage.read:/data/{number}")).collect::<Vec<_>>().join(" ");
    fixture.patch_client("tool", &ClientPatch { scope: Some(scopes.clone()), ..ClientPatch::default() });
    let authorization = fixture.request_scopes("tool", 1, "");
    let browser = fixture.signed_in("alice").await;
    let page = open_verification_page(&browser, &authorization).await;
    let rejected = browser.submit_form("/device/approve", &page, &[("scope-fingerprint", "sha256:other")]).await;
    assert_eq!(rejected.status, 400);
    for _click in 0..2 {
        assert_eq!(browser.submit_form("/device/approve", &page, &[]).await.location(), "/device?done=allowed");
    }
    assert_eq!(fixture.poll("tool", &authorization), Ok(scopes));
}
