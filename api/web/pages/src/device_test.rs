//! HTTP-level tests of the device flow pages.

use std::time::Duration;

use woad_identity::audience::Audience;
use woad_identity::authorize::AuthorizationRequest;
use woad_identity::client::{self, AuthMethod, ClientPatch, Presented, Proof};
use woad_identity::device::{self, Begun, DeviceSeed, PollError, PresentedDeviceCode};
use woad_identity::{Caller, ClientId, realm};
use woad_test_realm::secret;

use crate::testing::{Answer, Browser, PASSWORD, Page, World, vo};

const DEVICE: &str = "urn:ietf:params:oauth:grant-type:device_code";

impl World {
    /// Creates a realm with the clients `tool`, `other` and `wild`, which use device codes.
    fn with_devices() -> Self {
        let world = Self::new();
        for id in ["tool", "other", "wild"] {
            let fields = ClientPatch { grant_types: Some(vec![DEVICE.to_owned()]), ..ClientPatch::default() };
            world.client(id, fields);
        }
        world
    }

    /// Requests codes as a device. Each `number` yields different codes.
    fn device(&self, client: &str, number: u8) -> Begun {
        let id = ClientId::parse(client).unwrap();
        let scope = [("scope".to_owned(), "openid storage.read:/data".to_owned())];
        let request = AuthorizationRequest::of_device(&id, &scope).unwrap();
        let seed = DeviceSeed { device_code: [number; 32], user_codes: [[number; 8]; 4] };
        let caller = Caller::client(&id, Some("192.0.2.7".parse().unwrap()), "r");
        self.decided(|tx| {
            let presented = Presented { client_id: client, proof: Proof::None };
            let realm = realm::get(tx, &vo())?.unwrap();
            let client = device::client(tx, &realm, &presented)?.unwrap();
            device::begin(tx, &realm, &client, &request, &seed, &caller)
        })
    }

    /// Polls as the device, and returns the scopes of its token.
    fn poll(&self, client: &str, begun: &Begun) -> Result<String, PollError> {
        let polled = self.memory.run(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let (secret, method) = (secret(client), AuthMethod::ClientSecretBasic);
            let presented = Presented { client_id: client, proof: Proof::Secret(secret.reveal(), method) };
            let client = client::authenticate(tx, &vo(), &presented)?.unwrap();
            let (code, audience) = (begun.device_code.reveal(), Audience::default());
            let presented =
                PresentedDeviceCode { code, verifier: None, audience: &audience, expires_in: None, seed: &[1; 32] };
            device::redeem(tx, &realm, &client, &presented, &Caller::system())
        });
        polled.unwrap().map(|redeemed| redeemed.permit.scopes().to_string())
    }
}

fn link(begun: &Begun) -> String {
    format!("/device?user_code={}", begun.user_code)
}

async fn open(browser: &Browser<'_>, begun: &Begun) -> Answer {
    let page = browser.get(&link(begun)).await;
    assert_eq!(page.status, 200, "{} {}", page.location(), page.text);
    page
}

/// Whether the code is entered or linked, and whether the user signs in before or on the way, the result is the same
/// page and finally a token.
#[tokio::test]
async fn code_and_link_lead_to_the_same_page_signed_in_or_not() {
    let world = World::with_devices();
    for (number, (typed, signed_in)) in (1..).zip([(true, true), (true, false), (false, true), (false, false)]) {
        let begun = world.device("tool", number);
        let browser = if signed_in { world.signed_in("alice").await } else { world.browser() };
        let mut at = if typed { "/device".to_owned() } else { link(&begun) };
        if !signed_in {
            let sent = browser.get(&at).await;
            assert!(sent.location().starts_with("/login?continue="), "{}", sent.location());
            at = browser.sign_in(sent.location(), "alice", PASSWORD).await.location().to_owned();
        }
        if typed {
            let code = begun.user_code.to_string().replace('-', " ").to_lowercase();
            at = browser.fill(&at, &[("user_code", &code)]).await.location().to_owned();
        }
        let page = browser.get(&at).await;
        assert!(
            page.says("The <tool>") && page.says(&begun.user_code.to_string()),
            "{typed} {signed_in} {}",
            page.text
        );
        assert!(page.text.contains("read data in <bdi dir=\"auto\">/data</bdi>") && page.says("192.0.2.7"));
        assert_eq!(world.poll("tool", &begun), Err(PollError::Pending), "opening the page allows nothing");
        let answer = browser.answer(&at, &page, &[("authorize", "true"), ("remember", "until-revoked")]).await;
        assert_eq!(answer.location(), "/device?done=allowed", "{}", answer.text);
        assert!(browser.get(answer.location()).await.says("Access allowed"));
        assert_eq!(world.poll("tool", &begun).unwrap(), "openid storage.read:/data");
        // The next device of the same client needs consent again.
        let next = world.device("tool", number + 100);
        open(&browser, &next).await;
        assert_eq!(world.poll("tool", &next), Err(PollError::Pending));
    }
}

#[tokio::test]
async fn each_form_answers_for_the_code_it_shows() {
    let world = World::with_devices();
    let browser = world.signed_in("alice").await;
    let (first, second) = (world.device("tool", 1), world.device("other", 2));
    let (one, two) = (open(&browser, &first).await, open(&browser, &second).await);
    assert_eq!(browser.answer(&link(&first), &one, &[]).await.location(), "/device?done=allowed");
    assert!(world.poll("tool", &first).is_ok());
    assert_eq!(world.poll("other", &second), Err(PollError::Pending));
    let answer = browser.answer(&link(&second), &two, &[("abort", "true")]).await;
    assert_eq!(answer.location(), "/device?done=denied");
    assert_eq!(world.poll("other", &second), Err(PollError::Denied));
    let third = world.device("other", 3);
    let page = open(&browser, &third).await;
    let answer = browser.answer(&link(&third), &page, &[("user_oauth_approval", "false")]).await;
    assert_eq!(answer.location(), "/device?done=denied");
}

#[tokio::test]
async fn a_form_of_another_browser_or_for_other_rights_allows_nothing() {
    let world = World::with_devices();
    let (alice, bob) = (world.signed_in("alice").await, world.signed_in("bob").await);
    let begun = world.device("tool", 1);
    let page = open(&alice, &begun).await;
    assert_eq!(bob.answer(&link(&begun), &page, &[]).await.status, 403);
    assert_eq!(alice.answer(&link(&begun), &page, &[("csrf", "")]).await.status, 403);
    for (field, value) in [("scope", "openid"), ("scope", "a\"b"), ("user_code", ""), ("user_code", "x")] {
        assert_eq!(alice.answer(&link(&begun), &page, &[(field, value)]).await.status, 400, "{field} {value}");
    }
    assert_eq!(world.poll("tool", &begun), Err(PollError::Pending));
}

#[tokio::test]
async fn what_is_wrong_with_a_code_is_said() {
    let world = World::with_devices();
    let browser = world.signed_in("alice").await;
    let (old, denied) = (world.device("tool", 1), world.device("tool", 2));
    let page = open(&browser, &denied).await;
    browser.answer(&link(&denied), &page, &[("abort", "true")]).await;
    world.pass(Duration::from_secs(700));
    assert_eq!(browser.fill("/device", &[("user_code", " ")]).await.status, 400);
    for (path, status, words) in [
        (link(&old), 410, "This code is too old"),
        (link(&denied), 410, "answered already"),
        ("/device?user_code=AEIO-UAEI".to_owned(), 400, "This cannot be the code"),
        ("/device?user_code=ZZZZ-ZZZZ".to_owned(), 400, "No device shows this code"),
    ] {
        let page = browser.get(&path).await;
        assert_eq!(page.status, status, "{path}");
        assert!(page.says(words) && page.says("Code that the device shows"), "{path}: {}", page.text);
    }
    let german = browser.send("GET", "/device", &[("accept-language", "de")], "").await;
    assert!(german.says("Gerät verbinden"));
}

#[tokio::test]
async fn who_guesses_has_to_wait() {
    let world = World::with_devices();
    let browser = world.signed_in("alice").await;
    let mut statuses = Vec::new();
    for _ in 0..10 {
        statuses.push(browser.get("/device?user_code=ZZZZ-ZZZZ").await.status);
    }
    assert_eq!(statuses, [400, 400, 400, 400, 400, 400, 429, 429, 429, 429]);
    let page = browser.get(&link(&world.device("tool", 1))).await;
    assert_eq!((page.status, page.header("retry-after")), (429, "1"), "also with the right code");
    world.pass(Duration::from_secs(1));
    open(&browser, &world.device("tool", 2)).await;
}

#[tokio::test]
async fn somebody_else_signs_in_for_the_same_device() {
    let world = World::with_devices();
    let browser = world.signed_in("alice").await;
    let begun = world.device("wild", 1);
    let page = open(&browser, &begun).await;
    assert!(page.says("This application registered itself."));
    let (csrf, text) = (page.field("csrf"), page.field("continue"));
    let answer = browser.post("/logout", &[("csrf", &csrf), ("continue", &text)]).await;
    assert_eq!(answer.location(), link(&begun));
    let sent = browser.get(answer.location()).await;
    let back = browser.sign_in(sent.location(), "bob", PASSWORD).await;
    assert_eq!(back.location(), link(&begun));
    assert!(browser.get(back.location()).await.text.contains("Signed in as <bdi dir=\"auto\">bob</bdi>"));
}
