//! Tests of where an application's cookie is valid, and for how long.

use std::time::Duration;

use serde_json::json;
use woad_identity::authentication::hook;
use woad_identity::authentication::session::{self, Amr, SessionParams};
use woad_identity::authentication::signin::{self, NewSession, PasswordProof};
use woad_identity::clients::client;
use woad_identity::lifecycle::aup::{self, AupPatch, SignatureRenewal};
use woad_identity::opaque_token::{OpaqueToken, TokenHash};
use woad_identity::protocols::forward_auth::ProtectedOrigin;
use woad_identity::realms::realm;
use woad_identity::tokens::{consent, token};
use woad_identity::{Caller, ClientId};
use woad_identity_sources::SourceConfig;
use woad_identity_sources::missing_user::set_missing;
use woad_test_realm::vo;

use super::testing::ORIGIN;
use crate::testing::{ANNA, Fixture, NOW_MS};
use crate::user_testing::WEB;

fn to_hash(session: &str) -> TokenHash {
    TokenHash::from_presented(session.split_once('=').unwrap().1).unwrap()
}

#[tokio::test]
async fn cookie_is_worthless_for_woad_and_for_other_clients_and_origins() {
    let fixture = Fixture::with_proxy();
    fixture.create_proxy_client("blog");
    let cookie = fixture.enter_wiki(&fixture.sign_in()).await;
    let value = cookie.split_once('=').unwrap().1;
    for (client, origin, value, status) in [
        ("wiki", ORIGIN, value, 200),
        ("blog", ORIGIN, value, 401),
        ("wiki", "https://docs.example", value, 401),
        ("wiki", ORIGIN, &value[4..], 401),
        ("wiki", ORIGIN, "AAAA", 401),
    ] {
        let target = ProtectedOrigin { client: ClientId::parse(client).unwrap(), origin: origin.to_owned() };
        let renamed = format!("__Host-woad-app-{}={value}", target.cookie_suffix());
        let response = fixture.check_url(client, &format!("{origin}/"), &[("cookie", renamed.as_str())]).await;
        assert_eq!(response.status, status, "{client} {origin}");
    }
    let as_session = format!("__Host-woad={value}; {cookie}");
    assert!(fixture.authorize(WEB, Some(&as_session)).await.location().starts_with("/login?"));
    assert_eq!(fixture.userinfo(value).await.status, 401);
}

#[tokio::test]
async fn every_revocation_ends_the_cookie() {
    let fixture = Fixture::with_proxy();
    let (wiki, system) = (ClientId::parse("wiki").unwrap(), Caller::system());
    let revocations: [&dyn Fn(); 6] = [
        &|| fixture.run_operation(|tx| consent::revoke(tx, &vo(), ANNA, &wiki, &system)),
        &|| fixture.run_operation(|tx| client::revoke_tokens(tx, &vo(), &wiki, &system)),
        &|| fixture.memory_store.run(|tx| token::revoke_all(tx, &vo(), &system)).unwrap(),
        &|| {
            fixture.set_user_active(ANNA, false);
            fixture.set_user_active(ANNA, true);
        },
        &|| {
            fixture.set_client_active("wiki", false);
            fixture.set_client_active("wiki", true);
        },
        &|| {
            fixture.run_operation(|tx| client::delete(tx, &vo(), &wiki, &system));
            fixture.create_proxy_client("wiki");
        },
    ];
    for (index, revoke) in revocations.into_iter().enumerate() {
        let cookie = fixture.enter_wiki(&fixture.sign_in()).await;
        revoke();
        assert_eq!(fixture.check_wiki(&cookie).await.status, 401, "revocation {index}");
    }
    let cookie = fixture.enter_wiki(&fixture.sign_in()).await;
    fixture.patch_wiki(json!({"forward_auth_origins": ["https://docs.example"]}));
    assert_eq!(fixture.check_wiki(&cookie).await.status, 403);
}

#[tokio::test]
async fn new_requirements_apply_at_the_next_check() {
    let fixture = Fixture::with_proxy();
    let session = fixture.sign_in();
    let cookie = fixture.enter_wiki(&session).await;
    let next_page = async || {
        let response = fixture.follow_check(&fixture.check_wiki(&cookie).await, &session, "").await;
        response.location().split('?').next().unwrap().to_owned()
    };
    fixture.patch_wiki(json!({"restrict_access": true}));
    assert_eq!(next_page().await, "/consent");
    fixture.patch_wiki(json!({"restrict_access": false, "require_second_factor": true}));
    assert_eq!(next_page().await, "/login/step-up");
    fixture.patch_wiki(json!({"require_second_factor": false}));
    assert_eq!(fixture.check_wiki(&cookie).await.status, 200);
    let patch =
        AupPatch { text: Some("Be kind.".into()), renewal: SignatureRenewal::Immediately, ..AupPatch::default() };
    fixture.run_operation(|tx| aup::set(tx, &vo(), &patch, &Caller::system()));
    assert_eq!(next_page().await, "/rules");
}

#[tokio::test]
async fn check_confirms_the_user_with_their_identity_source() {
    let fixture = Fixture::with_proxy();
    let cookie = fixture.enter_wiki(&fixture.sign_in()).await;
    // The fixture sends no outgoing requests, so each lookup fails. The source's last response dates from 1970.
    for (keep_for, status) in [("24h", 503), ("100years", 200)] {
        fixture.assign_to_oidc_source(ANNA, &[("endpoint", "https://uni.example/users"), ("keep_for", keep_for)]);
        assert_eq!(fixture.check_wiki(&cookie).await.status, status, "{keep_for}");
    }

    // Another node finds that the source no longer lists her.
    fixture.commit(|tx| {
        let source = SourceConfig::list(tx, &vo()).unwrap().pop().unwrap();
        let anna = source.find_user(tx, ANNA).unwrap().unwrap();
        set_missing(tx, &source, anna, true, NOW_MS, &Caller::system()).unwrap();
    });
    assert_eq!(fixture.check_wiki(&cookie).await.status, 401);
}

#[tokio::test]
async fn cookie_survives_reauthentication_and_ends_with_sign_out() {
    let fixture = Fixture::with_proxy();
    let first = fixture.sign_in();
    let cookie = fixture.enter_wiki(&first).await;
    let other_browser = fixture.enter_wiki(&fixture.sign_in()).await;

    let anonymous = Caller::anonymous(None, "r1");
    let hash = OpaqueToken::from_random(&[9; 32]).hash();
    let params = SessionParams { hash, amr: vec![Amr::Password], ip: None, user_agent: String::new() };
    let new = NewSession {
        params,
        previous_session: Some(to_hash(&first)),
        new_device_id: [0; 16],
        client: None,
        return_to: String::new(),
    };
    let attempt = fixture.run_operation(|tx| signin::begin(tx, &vo(), "anna", None, &anonymous));
    fixture.run_operation(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        signin::complete(tx, &realm, &attempt, &PasswordProof { verified: true, rehash: None }, &new, &anonymous)
    });
    assert_eq!(fixture.check_wiki(&cookie).await.status, 200);

    assert_eq!(fixture.get("/.woad/logout").await.location(), "https://iam.example.org/logout");
    fixture.run_operation(|tx| session::sign_out(tx, &vo(), &hash, &anonymous));
    assert_eq!(fixture.check_wiki(&cookie).await.status, 401);
    assert_eq!(fixture.check_wiki(&other_browser).await.status, 200);
}

#[tokio::test]
async fn use_keeps_the_session_alive() {
    let fixture = Fixture::with_proxy();
    let active = fixture.enter_wiki(&fixture.sign_in()).await;
    let idle = fixture.enter_wiki(&fixture.sign_in()).await;
    let realm = fixture.memory_store.with_view(|view| realm::get(view, &vo())).unwrap().unwrap();
    for _ in 0..2 {
        fixture.advance_time(Duration::from_secs(u64::from(realm.row.session_idle_seconds) * 2 / 3));
        assert_eq!(fixture.check_wiki(&active).await.status, 200);
    }
    assert_eq!(fixture.check_wiki(&idle).await.status, 401);
}

#[tokio::test]
async fn cookie_stops_working_when_its_client_gets_a_hook() {
    let fixture = Fixture::with_proxy();
    let cookie = fixture.enter_wiki(&fixture.sign_in()).await;
    let settings = hook::HookSettings {
        point: "token".into(),
        url: "https://hook.example".into(),
        clients: vec!["wiki".into()],
        ..Default::default()
    };
    fixture.run_operation(|tx| {
        hook::set(tx, &vo(), "billing", &settings, hook::HookSecret::Generate(&[7; 32]), &Caller::system())
    });
    assert_eq!(fixture.check_wiki(&cookie).await.status, 401);

    // While the hook is disabled, a sign-in passes without an answer.
    fixture.run_operation(|tx| hook::set_disabled(tx, &vo(), "billing", true, &Caller::system()));
    let cookie = fixture.enter_wiki(&fixture.sign_in()).await;
    // The steps are shorter than the session's idle timeout, and end one second before the hour.
    for seconds in [1_200, 1_200, 1_199] {
        fixture.advance_time(Duration::from_secs(seconds));
        assert_eq!(fixture.check_wiki(&cookie).await.status, 200);
    }
    fixture.advance_time(Duration::from_secs(1));
    assert_eq!(fixture.check_wiki(&cookie).await.status, 401);
}
