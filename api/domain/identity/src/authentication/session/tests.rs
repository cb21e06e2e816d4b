//! Tests which events invalidate a session, and which do not.

use raft_store_core::{StoredRecord, Timestamp, TxDecision};

use super::testing::{create_user, set_active};
use super::*;
use crate::authentication::password;
use crate::ids::UserId;
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::authorize::testing::{FlowFixture, WEB_QUERY};
use crate::realms::realm::{RealmNotBefore, Settings};
use crate::testing::{TestRealm, new_realm, root, vo};
use crate::users::user;

const ANNA: UserId = UserId([1; 16]);
const BEN: UserId = UserId([2; 16]);
const IDLE_SECONDS: u64 = 1_800;
const ABSOLUTE_SECONDS: u64 = 43_200;

fn setup() -> TestRealm {
    let mut realm = new_realm("vo");
    realm.settings = Settings {
        session_idle_seconds: u32::try_from(IDLE_SECONDS).unwrap(),
        session_absolute_seconds: u32::try_from(ABSOLUTE_SECONDS).unwrap(),
        ..Settings::default()
    };
    let fixture = TestRealm::from_realm(&realm);
    create_user(&fixture, ANNA, "anna", None);
    create_user(&fixture, BEN, "ben", None);
    fixture
}

fn token_hash(number: u32) -> TokenHash {
    TokenHash::digest(&number.to_be_bytes())
}

fn session_params(number: u32) -> SessionParams {
    SessionParams {
        hash: token_hash(number),
        amr: vec![Amr::Password],
        ip: "192.0.2.1".parse().ok(),
        user_agent: "Browser\u{202e}/1\n".into(),
    }
}

fn begin_session(fixture: &TestRealm, user: UserId, number: u32, old: Option<u32>) -> LiveSession {
    let old = old.map(token_hash);
    let started = fixture.store.run(|tx| {
        let realm = crate::realms::realm::get(tx, &vo())?.unwrap();
        let account = user::get(tx, &vo(), user)?.unwrap();
        start_session(tx, &realm, account, &session_params(number), old.as_ref()).map(TxDecision::Commit)
    });
    started.unwrap()
}

fn invalid_reason(fixture: &TestRealm, number: u32) -> Option<InvalidSessionError> {
    fixture.store.with_view(|view| validate(view, &vo(), &token_hash(number))).unwrap().err()
}

fn touch_session(fixture: &TestRealm, number: u32) -> bool {
    let realm = fixture.realm();
    fixture.transact(|tx| touch(tx, &realm, &token_hash(number))).unwrap()
}

fn list_hashes(fixture: &TestRealm, user: UserId) -> Vec<TokenHash> {
    let sessions = fixture.store.with_view(|view| list(view, &vo(), user)).unwrap();
    sessions.iter().map(|StoredRecord { key, .. }| key.1).collect()
}

#[test]
fn session_records_its_user_and_authentication_methods() {
    let fixture = setup();
    begin_session(&fixture, ANNA, 1, None);
    let session = fixture.store.with_view(|view| validate(view, &vo(), &token_hash(1))).unwrap().unwrap();
    assert_eq!(session.user().key.1, ANNA);
    assert_eq!(session.amr(), [Amr::Password]);
    assert_eq!(session.auth_time_ms(), crate::testing::START.0);
    assert_eq!((session.record().ip.as_str(), session.record().user_agent.as_str()), ("192.0.2.1", "Browser/1"));
    assert_eq!(SessionId::parse(&session.id().to_string()), Some(session.id()));
    assert_eq!(invalid_reason(&fixture, 2), Some(InvalidSessionError::NotFound));
}

/// After a sign-in, the session token that the browser had before is invalid.
#[test]
fn new_session_terminates_the_browsers_previous_one() {
    let fixture = setup();
    begin_session(&fixture, ANNA, 1, None);
    begin_session(&fixture, BEN, 2, Some(1));
    assert_eq!(invalid_reason(&fixture, 1), Some(InvalidSessionError::NotFound));
    assert_eq!(invalid_reason(&fixture, 2), None);
}

#[test]
fn session_expires_at_its_idle_and_absolute_timeouts() {
    let fixture = setup();
    begin_session(&fixture, ANNA, 1, None);
    begin_session(&fixture, ANNA, 2, None);
    fixture.advance_seconds(IDLE_SECONDS - 1);
    assert!(touch_session(&fixture, 2));
    fixture.advance_seconds(1);
    assert_eq!(invalid_reason(&fixture, 1), Some(InvalidSessionError::NotFound), "idle");
    assert_eq!(invalid_reason(&fixture, 2), None, "used");
    for _ in 0..ABSOLUTE_SECONDS / IDLE_SECONDS {
        fixture.advance_seconds(IDLE_SECONDS - 10);
        if invalid_reason(&fixture, 2).is_none() {
            touch_session(&fixture, 2);
        }
    }
    assert_eq!(invalid_reason(&fixture, 2), Some(InvalidSessionError::NotFound), "old");
}

#[test]
fn session_use_is_recorded_only_at_intervals() {
    let fixture = setup();
    begin_session(&fixture, ANNA, 1, None);
    fixture.advance_seconds(TOUCH_INTERVAL_MS / 1000 - 1);
    assert!(!touch_session(&fixture, 1));
    fixture.advance_seconds(1);
    assert!(touch_session(&fixture, 1));
    assert!(!touch_session(&fixture, 1));
    let realm = fixture.realm();
    let result = fixture.transact(|tx| touch(tx, &realm, &token_hash(9)));
    assert_eq!(result, Err(InvalidSessionError::NotFound));
}

#[test]
fn session_is_invalidated_when_its_users_access_is_revoked() {
    let fixture = setup();
    for (number, user) in [(1, ANNA), (2, BEN)] {
        begin_session(&fixture, user, number, None);
    }
    set_active(&fixture, ANNA, false);
    assert!(matches!(
        invalid_reason(&fixture, 1),
        Some(InvalidSessionError::UserAccessRevoked | InvalidSessionError::UserBlocked(_))
    ));
    set_active(&fixture, ANNA, true);
    assert_eq!(
        invalid_reason(&fixture, 1),
        Some(InvalidSessionError::UserAccessRevoked),
        "resuming a user does not restore their sessions"
    );

    let hash = password::dummy_hash();
    fixture.transact(|tx| password::set(tx, &vo(), BEN, &hash, &root())).unwrap();
    assert_eq!(
        invalid_reason(&fixture, 2),
        Some(InvalidSessionError::UserAccessRevoked),
        "changing the password revokes the session"
    );
    assert_eq!(list_hashes(&fixture, BEN), [], "revoked sessions are not listed");

    begin_session(&fixture, BEN, 3, None);
    assert_eq!(invalid_reason(&fixture, 3), None);
    fixture.commit(|tx| tx.touch::<RealmNotBefore>(&vo()));
    assert_eq!(invalid_reason(&fixture, 3), Some(InvalidSessionError::RealmAccessRevoked));
}

#[test]
fn sessions_are_terminated_by_token_by_id_or_all_at_once() {
    let fixture = setup();
    for number in 1..=4 {
        begin_session(&fixture, ANNA, number, None);
    }
    begin_session(&fixture, BEN, 5, None);
    fixture.transact(|tx| sign_out(tx, &vo(), &token_hash(1), &root().as_user(ANNA))).unwrap();
    assert_eq!(invalid_reason(&fixture, 1), Some(InvalidSessionError::NotFound));
    let again = fixture.transact(|tx| sign_out(tx, &vo(), &token_hash(1), &root()));
    assert_eq!(again, Err(SessionNotFoundError));

    let other = SessionId::from_hash(&token_hash(5));
    assert_eq!(
        fixture.transact(|tx| terminate(tx, &vo(), ANNA, other, &root())),
        Err(SessionNotFoundError),
        "the session belongs to another user"
    );
    fixture.transact(|tx| terminate(tx, &vo(), ANNA, SessionId::from_hash(&token_hash(2)), &root())).unwrap();
    assert_eq!(invalid_reason(&fixture, 2), Some(InvalidSessionError::NotFound));

    assert_eq!(fixture.store.run(|tx| revoke_all_access(tx, &vo(), ANNA, &root())).unwrap(), 2);
    assert_eq!(list_hashes(&fixture, ANNA), []);
    assert_eq!(invalid_reason(&fixture, 3), Some(InvalidSessionError::NotFound));
    assert_eq!(invalid_reason(&fixture, 5), None);
    let events: Vec<_> = fixture.events().iter().map(|event| event["what"].as_str().unwrap().to_owned()).collect();
    assert_eq!(events[events.len() - 3..], ["session.sign_out", "session.end", "user.end_access"]);
}

/// Clients keep their access without a session, so their refresh families and tokens must be revoked as well.
#[test]
fn revoking_all_access_revokes_the_tokens_of_clients() {
    for signed_in in [true, false] {
        let flow = FlowFixture::new();
        let redeemed = flow.redeem(&flow.issue_code(WEB_QUERY)).unwrap();
        let access = flow.issue_access_token(&redeemed.permit);
        let token = redeemed.refresh_token.unwrap();
        let code = flow.issue_code(WEB_QUERY);
        if !signed_in {
            flow.fixture.transact(|tx| sign_out(tx, &vo(), &flow.session.get(), &root())).unwrap();
        }
        assert!(flow.fixture.is_active(&access));
        let ended = flow.fixture.store.run(|tx| revoke_all_access(tx, &vo(), ANNA, &root())).unwrap();
        assert_eq!(ended, usize::from(signed_in));
        assert_eq!(flow.last_event(), "user.end_access");
        assert!(!flow.fixture.is_active(&access));
        assert!(flow.refresh("web", token.reveal()).is_err() && flow.redeem(&code).is_err());
        flow.sign_in(ANNA);
        assert!(flow.redeem(&flow.issue_code(WEB_QUERY)).is_ok(), "a new authorization is valid");
    }
}

#[test]
fn sessions_per_user_are_bounded_and_the_oldest_are_evicted() {
    let fixture = setup();
    let max = u32::try_from(MAX_SESSIONS).unwrap();
    for number in 0..max + 2 {
        begin_session(&fixture, ANNA, number, None);
        fixture.advance_seconds(1);
    }
    assert_eq!(list_hashes(&fixture, ANNA).len(), MAX_SESSIONS);
    assert_eq!(
        (invalid_reason(&fixture, 0), invalid_reason(&fixture, 1)),
        (Some(InvalidSessionError::NotFound), Some(InvalidSessionError::NotFound))
    );
    assert_eq!((invalid_reason(&fixture, 2), invalid_reason(&fixture, max + 1)), (None, None));
}

#[test]
fn sessions_of_a_deleted_user_are_purged_in_steps() {
    let fixture = setup();
    for number in 0..5 {
        begin_session(&fixture, ANNA, number, None);
    }
    let purge_batch = || fixture.store.run(|tx| purge(tx, &vo(), ANNA, 3).map(TxDecision::Commit)).unwrap();
    assert_eq!((purge_batch(), purge_batch(), purge_batch()), (3, 2, 0));
}

#[test]
fn session_token_is_not_stored() {
    let fixture = setup();
    let token = crate::opaque_token::OpaqueToken::from_random(&[9; 32]);
    let seed = SessionParams { hash: token.hash(), ..session_params(1) };
    let realm = fixture.realm();
    fixture
        .store
        .run(|tx| {
            let account = user::get(tx, &vo(), ANNA)?.unwrap();
            start_session(tx, &realm, account, &seed, None).map(TxDecision::Commit)
        })
        .unwrap();
    assert!(!fixture.state_contains(token.reveal().as_bytes()));
    assert!(fixture.state_contains(token.hash().as_bytes()));
}

#[test]
fn session_reports_the_latest_authentication_and_keeps_all_evidence() {
    let mut row = Session::default();
    let password_evidence = |seconds: u64| AuthenticationEvidence::new(Amr::Password, Timestamp(seconds * 1000));
    row.set_evidence(vec![password_evidence(5)]);
    assert_eq!(
        (row.auth_time_ms, row.amr.len(), row.separate_evidence.len()),
        (5_000, 1, 0),
        "as release 0.2 writes it"
    );
    let combined_evidence = vec![password_evidence(5), AuthenticationEvidence::new(Amr::Certificate, Timestamp(9_000))];
    row.set_evidence(combined_evidence.clone());
    assert_eq!((row.auth_time_ms, row.amr().unwrap()), (9_000, vec![Amr::Password, Amr::Certificate]));
    assert_eq!(row.evidence(), combined_evidence);
    assert_eq!(Acr::from_methods(&row.amr().unwrap()), None, "the ACR must not claim more than was verified");
}
