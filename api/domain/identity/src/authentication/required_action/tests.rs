//! Tests the path from a temporary password to a session, and the events that invalidate a pending sign-in.

use raft_store_core::apply::ApplyPosition;
use raft_store_core::{Batch, ClusterLevel, Kv as _};
use serde_json::json;

use super::*;
use crate::RecordKey as _;
use crate::authentication::password::{self, HashParams, PasswordHash, SetPasswordError};
use crate::authentication::session::testing::set_active;
use crate::authentication::session::{self, Amr, AuthenticationEvidence, SessionParams};
use crate::authentication::signin::testing::{
    ANNA, HOME_IP, begin_attempt, caller_from, complete_attempt, complete_to_session, correct_password_hash, setup,
};
use crate::authentication::signin::{NewSession, SignInProgress};
use crate::opaque_token::TokenHash;
use crate::realms::realm::{self, ProfileField, RealmNotBefore, RealmPatch, SettingsPatch};
use crate::testing::{START, TestRealm, root, vo};
use crate::tokens::grant::{GrantError, InactiveGrantReason};
use crate::users::access_blocker::{AccessBlocker, UserBlockedError};
use crate::users::user;

const NEW_PASSWORD: &str = "my own long password";

fn new_password_hash() -> PasswordHash {
    password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [8; 16], NEW_PASSWORD).unwrap()
}

/// Gives Anna a temporary password, and signs her in with it.
fn start_with_temporary_password() -> (TestRealm, TokenHash) {
    let fixture = setup();
    fixture.transact(|tx| password::set_temporary(tx, &vo(), ANNA, &correct_password_hash(), &root())).unwrap();
    let attempt = begin_attempt(&fixture, "anna", HOME_IP, None).unwrap();
    let token = TokenHash::digest(&fixture.revision().0.to_be_bytes());
    let progress = complete_attempt(&fixture, &attempt, None).unwrap();
    assert_eq!(progress, SignInProgress::ActionRequired(AccessBlocker::TemporaryPassword));
    (fixture, token)
}

fn validate_pending(fixture: &TestRealm, token: &TokenHash) -> Result<LivePendingSignIn, InvalidPendingSignInError> {
    fixture.store.with_view(|view| validate(view, &vo(), token)).unwrap()
}

fn choose_new_password(
    fixture: &TestRealm,
    token: &TokenHash,
    next: TokenHash,
) -> Result<(), InvalidPendingSignInError> {
    let temporary = validate_pending(fixture, token).map(|pending| {
        fixture.store.with_view(|view| load_temporary_password(view, &pending)).unwrap().expect("a temporary password")
    });
    let chosen = ChosenPassword { hash: new_password_hash(), replaces_revision: temporary?.1 };
    fixture.transact(|tx| choose_password(tx, &vo(), token, &chosen, next, &caller_from(HOME_IP)))
}

fn finish_sign_in(fixture: &TestRealm, token: &TokenHash) -> Result<SignInProgress, InvalidPendingSignInError> {
    let seed =
        SessionParams { hash: TokenHash::digest(b"session"), amr: Vec::new(), ip: None, user_agent: String::new() };
    let new = NewSession {
        params: seed,
        previous_session: None,
        new_device_id: [0; 16],
        client: None,
        return_to: String::new(),
    };
    let realm = fixture.realm();
    fixture.transact(|tx| finish(tx, &realm, token, &new, None, &caller_from(HOME_IP)))
}

#[test]
fn user_replaces_a_temporary_password_and_gets_a_session() {
    let (fixture, token) = start_with_temporary_password();
    let pending = validate_pending(&fixture, &token).unwrap();
    assert_eq!((pending.user.id(), pending.record.return_to.as_str()), (ANNA, "there"));
    assert_eq!(fixture.events().last().unwrap()["changes"], json!({"missing": "temporary-password", "amr": ["pwd"]}));
    assert!(
        fixture.store.with_view(|view| session::validate(view, &vo(), &token)).unwrap().is_err(),
        "a pending sign-in's token is not a session token"
    );
    assert_eq!(finish_sign_in(&fixture, &token), Ok(SignInProgress::ActionRequired(AccessBlocker::TemporaryPassword)));

    fixture.advance_seconds(60);
    let next = TokenHash::digest(b"next");
    choose_new_password(&fixture, &token, next).unwrap();
    assert_eq!(validate_pending(&fixture, &token), Err(InvalidPendingSignInError), "each step has its own token");
    let Ok(SignInProgress::SignedIn(signed_in)) = finish_sign_in(&fixture, &next) else { panic!("not signed in") };
    assert_eq!(finish_sign_in(&fixture, &next), Err(InvalidPendingSignInError), "the token can be used only once");
    let live =
        fixture.store.with_view(|view| session::validate(view, &vo(), signed_in.session.hash())).unwrap().unwrap();
    // The password was verified a minute ago.
    assert_eq!((live.auth_time_ms(), live.amr()), (START.0, &[Amr::Password][..]));
    assert_eq!(live.record().evidence(), [AuthenticationEvidence::new(Amr::Password, START)]);
    assert_eq!(live.record().created_ms, START.0 + 60_000);
    let attempt = begin_attempt(&fixture, "anna", HOME_IP, None).unwrap();
    assert!(password::verify(&attempt.hash(), NEW_PASSWORD).matches);
    complete_to_session(&fixture, &attempt, None).unwrap();
}

#[test]
fn revoking_a_users_access_invalidates_their_pending_sign_in() {
    type InvalidatingAction = fn(&TestRealm);
    let ends: [(&str, InvalidatingAction); 7] = [
        ("suspended", |fixture| set_active(fixture, ANNA, false)),
        ("signed out everywhere", |fixture| {
            fixture.store.run(|tx| session::revoke_all_access(tx, &vo(), ANNA, &root())).unwrap();
        }),
        ("another temporary password", |fixture| {
            fixture.transact(|tx| password::set_temporary(tx, &vo(), ANNA, &correct_password_hash(), &root())).unwrap();
        }),
        ("the same step in another browser", |fixture| {
            let attempt = begin_attempt(fixture, "anna", HOME_IP, None).unwrap();
            let token = TokenHash::digest(&fixture.revision().0.to_be_bytes());
            complete_attempt(fixture, &attempt, None).unwrap();
            choose_new_password(fixture, &token, TokenHash::digest(b"other")).unwrap();
        }),
        ("all of the realm's tokens ended", |fixture| fixture.commit(|tx| tx.touch::<RealmNotBefore>(&vo()))),
        ("deleted", |fixture| {
            fixture.transact(|tx| user::delete(tx, &vo(), ANNA, &root())).unwrap();
        }),
        ("too late", |fixture| fixture.advance_seconds(STEP_TIMEOUT_MS / 1000)),
    ];
    for (reason, end) in ends {
        let (fixture, token) = start_with_temporary_password();
        fixture.advance_seconds(STEP_TIMEOUT_MS / 1000 - 1);
        assert!(validate_pending(&fixture, &token).is_ok(), "{reason}");
        end(&fixture);
        assert_eq!(validate_pending(&fixture, &token), Err(InvalidPendingSignInError), "{reason}");
        assert_eq!(finish_sign_in(&fixture, &token), Err(InvalidPendingSignInError), "{reason}");
    }
}

/// The new password was compared with a temporary password that no longer exists.
#[test]
fn new_password_only_replaces_the_one_it_was_compared_with() {
    let (fixture, token) = start_with_temporary_password();
    let chosen = ChosenPassword { hash: new_password_hash(), replaces_revision: raft_store_core::Revision(1) };
    let result = fixture
        .transact(|tx| choose_password(tx, &vo(), &token, &chosen, TokenHash::digest(b"x"), &caller_from(HOME_IP)));
    assert_eq!(result, Err(InvalidPendingSignInError));
    assert!(validate_pending(&fixture, &token).is_ok());
}

#[test]
fn nodes_of_the_previous_release_never_see_a_temporary_password() {
    let fixture = setup();
    let second = ApplyPosition { level: ClusterLevel(2), ..ApplyPosition::default() };
    fixture.store.kv().write(Batch { writes: vec![second.to_write_op()] }).unwrap();
    let set = fixture.transact(|tx| password::set_temporary(tx, &vo(), ANNA, &correct_password_hash(), &root()));
    assert_eq!(set, Err(SetPasswordError::UpgradeNotFinalised));
    assert!(SetPasswordError::UpgradeNotFinalised.to_string().ends_with("run `woadctl upgrade finalise`"));
}

#[test]
fn blocked_grant_reports_the_required_action() {
    let (fixture, _) = start_with_temporary_password();
    let anna = fixture.store.with_view(|view| user::get(view, &vo(), ANNA)).unwrap().unwrap();
    let error =
        GrantError::from(InactiveGrantReason::from(UserBlockedError::new(&anna, AccessBlocker::TemporaryPassword)));
    let text = "User anna has a temporary password: it has to be replaced at the login page first.";
    assert_eq!(error.to_string(), text);
}

#[test]
fn a_field_that_became_mandatory_is_asked_for_at_the_next_sign_in() {
    let fixture = setup();
    let require_fields = |fields: &str| {
        let settings = SettingsPatch {
            profile_fields: Some(fields.into()),
            editable_fields: Some("none".into()),
            ..SettingsPatch::default()
        };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        fixture.transact(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
    };
    require_fields("affiliation=mandatory phone=optional attribute:orcid=mandatory birthdate=mandatory");
    let attempt = begin_attempt(&fixture, "anna", HOME_IP, None).unwrap();
    let token = TokenHash::digest(&fixture.revision().0.to_be_bytes());
    assert_eq!(
        complete_attempt(&fixture, &attempt, None),
        Ok(SignInProgress::ActionRequired(AccessBlocker::ProfileIncomplete))
    );
    let pending = validate_pending(&fixture, &token).unwrap();
    let missing = fixture.store.with_view(|view| missing_fields(view, &pending)).unwrap();
    assert_eq!(
        missing.iter().map(ProfileField::name).collect::<Vec<_>>(),
        ["affiliation", "attribute:orcid", "birthdate"]
    );

    let next = TokenHash::digest(b"next");
    let submit_profile = |birthdate: &'static str| {
        let realm = fixture.realm();
        let field_value = |field: &ProfileField| match field {
            ProfileField::Birthdate => birthdate.to_owned(),
            _ => " 0000-0002 ".to_owned(),
        };
        fixture.transact(|tx| complete_profile(tx, &realm, &token, field_value, next, &caller_from(HOME_IP)))
    };
    let Err(CompleteProfileError::InvalidFields(errors)) = submit_profile("") else { panic!("taken") };
    assert_eq!(errors, [(ProfileField::Birthdate, None)]);
    let Err(CompleteProfileError::InvalidFields(errors)) = submit_profile("tomorrow") else { panic!("taken") };
    assert_eq!(errors[0].1.map(|invalid| invalid.field), Some("birthdate"));
    submit_profile("2000-12-31").unwrap();
    assert_eq!(
        submit_profile("2000-12-31"),
        Err(CompleteProfileError::InvalidSignIn(InvalidPendingSignInError)),
        "each step has a token of its own"
    );
    assert!(matches!(finish_sign_in(&fixture, &next), Ok(SignInProgress::SignedIn(_))));
    let anna = fixture.store.with_view(|view| user::get(view, &vo(), ANNA)).unwrap().unwrap().row;
    assert_eq!((anna.affiliation.as_str(), anna.attributes[0].value.as_str()), ("0000-0002", "0000-0002"));
    assert_eq!(fixture.events().last().unwrap()["actor"]["kind"], "user");
}
