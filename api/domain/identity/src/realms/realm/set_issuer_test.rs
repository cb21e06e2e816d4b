use raft_store_core::{ClusterLevel, Timestamp};
use woad_test_authenticator::PasskeyAlgorithm;

use super::*;
use crate::authentication::factor::testing::{enrol_app, enrol_passkey, sign_challenge, sign_in};
use crate::authentication::session::Amr;
use crate::clients::client::ClientPatch;
use crate::protocols::oauth::authorize::testing::{ANNA, BEN, FlowFixture, decode_claims};
use crate::testing::{START, TestRealm, key_pair, new_realm, root, vo};
use crate::users::access_blocker::{self, AccessBlocker};
use crate::users::user;

const OLD: &str = "https://vo.example.org/";
const NEW: &str = "https://login.example.org";

fn change_to(url: &str) -> IssuerChange {
    IssuerChange { issuer: Issuer::parse(url).unwrap(), accept_seconds: None }
}

fn change_issuer(fixture: &TestRealm, url: &str) -> Result<Realm, SetIssuerError> {
    fixture.transact(|tx| set_issuer(tx, &vo(), &change_to(url), &root()))
}

fn set_hosts(fixture: &TestRealm, host: &str) -> Result<(), UpdateRealmError> {
    let patch = RealmPatch { hosts: Some(vec![HostName::parse(host).unwrap()]), ..RealmPatch::default() };
    fixture.transact(|tx| update(tx, &vo(), &patch, None, &root())).map(drop)
}

#[test]
fn old_tokens_keep_their_issuer_and_work_until_it_is_retired() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let old = fixture.issue_token("robot");
    let realm = change_issuer(&fixture, NEW).unwrap();
    assert_eq!(realm.hosts, ["vo.example.org", "login.example.org"]);
    assert_eq!((realm.affiliation_scope(), realm.affiliation_scope.as_str()), ("vo.example.org", ""));
    let new = fixture.issue_token("robot");
    assert_eq!(decode_claims(&new)["iss"], NEW);
    assert!(fixture.is_active(&old) && fixture.is_active(&new));
    assert_eq!(set_hosts(&fixture, "login.example.org"), Err(UpdateRealmError::PreviousIssuerHostMissing(OLD.into())));
    fixture.transact(|tx| retire_issuer(tx, &vo(), OLD, &root())).unwrap();
    assert!(!fixture.is_active(&old) && fixture.is_active(&new));
    assert_eq!(set_hosts(&fixture, "login.example.org"), Ok(()));
}

#[test]
fn refresh_token_yields_tokens_of_the_new_issuer() {
    let flow = FlowFixture::new();
    let token = flow.issue_refresh_token("web");
    change_issuer(&flow.fixture, NEW).unwrap();
    let refreshed = flow.refresh_with("web", &token, None, &[]).unwrap();
    assert_eq!(decode_claims(&flow.issue_access_token(&refreshed.permit))["iss"], NEW);
}

#[test]
fn old_issuer_outlasts_tokens_from_before_the_lifetime_was_lowered_and_is_then_released() {
    let fixture = TestRealm::new();
    let settings = SettingsPatch { max_access_token_seconds: Some(3_600), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.transact(|tx| update(tx, &vo(), &patch, None, &root())).unwrap();
    let realm = change_issuer(&fixture, NEW).unwrap();
    // Six hours, the grace period and a minute.
    let seconds = 21_600 + 10 + 60;
    let until = START.plus_ms(seconds * 1000);
    assert_eq!(realm.accepted_issuers(Timestamp(until.0 - 1)).collect::<Vec<_>>(), [NEW, OLD]);
    assert_eq!(realm.accepted_issuers(until).collect::<Vec<_>>(), [NEW]);
    fixture.advance_seconds(seconds);
    set_hosts(&fixture, "login.example.org").unwrap();
    let successor = NewRealm { id: RealmId::parse("successor").unwrap(), ..new_realm("vo") };
    fixture.transact(|tx| create(tx, &successor, key_pair(), &[1; 32], &root())).unwrap();
}

#[test]
fn invalid_changes_are_rejected() {
    let fixture = TestRealm::new();
    let other = new_realm("other");
    fixture.transact(|tx| create(tx, &other, key_pair(), &[1; 32], &root())).unwrap();
    assert_eq!(change_issuer(&fixture, OLD), Err(SetIssuerError::Unchanged));
    assert_eq!(change_issuer(&fixture, "https://other.example.org/x"), Err(SetIssuerError::HostTaken(other.id)));
    for number in 0..MAX_PREVIOUS_ISSUERS {
        change_issuer(&fixture, &format!("{NEW}/{number}")).unwrap();
    }
    assert_eq!(change_issuer(&fixture, NEW), Err(SetIssuerError::TooManyIssuers));
    assert_eq!(change_issuer(&fixture, OLD).unwrap().previous_issuers.len(), MAX_PREVIOUS_ISSUERS);
    fixture.store.set_level(ClusterLevel::RELEASE_0_3);
    assert_eq!(change_issuer(&fixture, NEW), Err(SetIssuerError::UpgradeNotFinalised));
}

#[test]
fn request_is_matched_to_the_issuer_at_its_host_and_path() {
    let fixture = TestRealm::new();
    let with_path = "https://vo.example.org/realms/vo";
    change_issuer(&fixture, with_path).unwrap();
    let realm = change_issuer(&fixture, NEW).unwrap();
    for (host, path, expected) in [
        ("login.example.org", None, NEW),
        ("alias.example.org", None, NEW),
        ("vo.example.org", None, OLD),
        ("vo.example.org:8443", None, OLD),
        ("vo.example.org", Some("/realms/vo/.well-known/openid-configuration"), with_path),
    ] {
        let host = HostName::parse(host).unwrap();
        assert_eq!(realm.issuer_at(&host, path, START), expected, "{host:?} {path:?}");
        assert_eq!(realm.issuer_at(&host, path, START.plus_ms(86_400_000)), NEW);
    }
}

#[test]
fn user_with_only_a_passkey_is_reported_and_still_needs_a_second_factor() {
    let fixture = FlowFixture::new().fixture;
    let mut passkey = enrol_passkey(&fixture, ANNA, PasskeyAlgorithm::Es256);
    enrol_app(&fixture, BEN, None);
    let list_impacts = |url: &str| {
        fixture.store.with_view(|view| preview_issuer(view, &vo(), &change_to(url), &root())).unwrap().unwrap().impacts
    };
    let topics: Vec<&str> = list_impacts("https://vo.example.org/x").iter().map(|impact| impact.topic).collect();
    assert_eq!(topics, ["clients"], "another path changes no URL");
    let locked_out = list_impacts(NEW).into_iter().find(|impact| impact.topic == "locked-out").unwrap();
    assert!(locked_out.message.contains(": 1.") && locked_out.message.ends_with("anna"), "{}", locked_out.message);

    change_issuer(&fixture, NEW).unwrap();
    assert!(sign_in(&fixture, &sign_challenge(&fixture, &mut passkey)).is_err());
    let blocker = fixture.store.with_view(|view| {
        access_blocker::find_after_proof(view, &user::get(view, &vo(), ANNA)?.unwrap(), &[Amr::Password])
    });
    assert_eq!(blocker.unwrap(), Some(AccessBlocker::FactorNotVerified));
}
