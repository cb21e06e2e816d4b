//! Tests of which users an AUP blocks, from when, and how they are unblocked.

use prost::Message as _;
use raft_store_core::apply::ApplyPosition;
use raft_store_core::{Batch, ClusterLevel, DAY_MS, DAY_SECS, Kv as _, Timestamp};

use super::*;
use crate::access::Caller;
use crate::authentication::password;
use crate::authentication::required_action::{self, SignAupStepError};
use crate::authentication::session::SessionParams;
use crate::authentication::signin::testing::{begin_attempt, caller_from, complete_attempt, correct_password_hash};
use crate::authentication::signin::{NewSession, SignInProgress};
use crate::golden::{compare, hex};
use crate::ids::UserId;
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::authorize::testing::{ANNA, BEN, FlowFixture, WEB_QUERY};
use crate::testing::{START, TestRealm, root, vo};
use crate::users::user::{Provenance, UserPatch};
use crate::users::{access_blocker, user};

const URL: &str = "https://vo.example.org/rules";

fn patch(renewal: SignatureRenewal) -> AupPatch {
    AupPatch { url: Some(URL.into()), renewal, ..AupPatch::default() }
}

fn set_aup(fixture: &TestRealm, patch: &AupPatch) -> Result<AcceptableUsePolicy, AupError> {
    fixture.transact(|tx| set(tx, &vo(), patch, &root()))
}

fn sign_as(fixture: &TestRealm, user: UserId) -> Result<(), SignAupError> {
    fixture.transact(|tx| sign(tx, &vo(), user, None, &root())).map(drop)
}

fn load_user(fixture: &TestRealm, user: UserId) -> User {
    fixture.store.with_view(|view| user::get(view, &vo(), user)).unwrap().unwrap().row
}

/// Returns whether the user is blocked now.
fn is_blocked(fixture: &TestRealm, user: UserId) -> bool {
    let find_blocker = |view: &raft_store_core::View<'_>| {
        let user = user::get(view, &vo(), user)?.unwrap();
        access_blocker::find(view, &user, access_blocker::AccessMethod::RefreshToken)
    };
    fixture.store.with_view(find_blocker).unwrap().is_some()
}

#[test]
fn new_aup_blocks_no_running_job_before_its_deadline() {
    let flow = FlowFixture::new();
    let fixture = &flow.fixture;
    let mut token = flow.issue_refresh_token("web");
    let in_two_days = START.0 + 2 * DAY_MS;
    set_aup(fixture, &patch(SignatureRenewal::Deadline(in_two_days))).unwrap();
    token = flow.refresh("web", &token).unwrap();
    fixture.advance_seconds(3 * DAY_SECS);
    let error = flow.refresh("web", &token).unwrap_err();
    assert_eq!(error.to_string(), "User anna needs to sign AUP for this organization in order to proceed.");
    sign_as(fixture, ANNA).unwrap();
    token = flow.refresh("web", &token).expect("the same token works again once the AUP is signed");

    // The next version, with a user who cannot sign.
    fixture.advance_seconds(1);
    set_aup(fixture, &AupPatch { text: Some("Be kind.".into()), ..AupPatch::default() }).unwrap();
    fixture.advance_seconds(13 * DAY_SECS);
    token = flow.refresh("web", &token).unwrap();
    fixture.advance_seconds(2 * DAY_SECS);
    assert!(flow.refresh("web", &token).is_err());
    let robot = UserPatch { service_account: Some(true), ..UserPatch::default() };
    let realm = fixture.realm();
    fixture.transact(|tx| user::update(tx, &realm, ANNA, &robot, None, Provenance::Administrator, &root())).unwrap();
    flow.refresh("web", &token).expect("a service account does not need to sign the AUP");
}

#[test]
fn immediate_renewal_blocks_all_users_until_they_sign() {
    let flow = FlowFixture::new();
    let fixture = &flow.fixture;
    set_aup(fixture, &patch(SignatureRenewal::IfChanged)).unwrap();
    for user in [ANNA, BEN] {
        sign_as(fixture, user).unwrap();
    }
    fixture.advance_seconds(1);
    set_aup(fixture, &AupPatch { renewal: SignatureRenewal::Immediately, ..AupPatch::default() }).unwrap();
    assert!(is_blocked(fixture, ANNA) && is_blocked(fixture, BEN));
    sign_as(fixture, ANNA).unwrap();
    fixture.advance_seconds(1);
    // A new version's grace period applies only to users who were not already blocked.
    set_aup(fixture, &AupPatch { text: Some("Be kind.".into()), ..AupPatch::default() }).unwrap();
    assert!(!is_blocked(fixture, ANNA) && is_blocked(fixture, BEN));
    fixture.advance_seconds(15 * DAY_SECS);
    assert!(is_blocked(fixture, ANNA));
    fixture.transact(|tx| remove(tx, &vo(), &root())).unwrap();
    assert!(!is_blocked(fixture, ANNA) && !is_blocked(fixture, BEN));
    assert_eq!(fixture.store.with_view(|view| get(view, &vo())).unwrap(), None);
}

#[test]
fn signatures_expire_and_can_be_renewed_early() {
    let flow = FlowFixture::new();
    let fixture = &flow.fixture;
    let yearly = AupPatch { validity_days: Some(365), ..patch(SignatureRenewal::IfChanged) };
    let aup = set_aup(fixture, &yearly).unwrap();
    assert_eq!(aup.document.reminder_days, [30, 15, 1]);
    sign_as(fixture, ANNA).unwrap();
    let blocked_from = |fixture: &TestRealm| aup.terms.blocked_from_ms(&load_user(fixture, ANNA)).unwrap();
    assert_eq!(blocked_from(fixture), START.0 + 365 * DAY_MS);
    fixture.advance_seconds(364 * DAY_SECS);
    assert!(!is_blocked(fixture, ANNA));
    sign_as(fixture, ANNA).unwrap();
    assert_eq!(blocked_from(fixture), START.0 + 729 * DAY_MS);
    fixture.advance_seconds(2 * DAY_SECS);
    assert!(!is_blocked(fixture, ANNA));

    // Shortening the validity also grants two weeks of grace, and lengthening it does not unblock users who already had
    // to sign.
    let weekly = AupPatch { validity_days: Some(1), ..AupPatch::default() };
    let terms = set_aup(fixture, &weekly).unwrap();
    assert_eq!((terms.terms.effective_at_ms, terms.document.reminder_days.len()), (aup.terms.effective_at_ms, 0));
    assert!(!is_blocked(fixture, ANNA) && is_blocked(fixture, BEN));
    fixture.advance_seconds(14 * DAY_SECS);
    assert!(is_blocked(fixture, ANNA));
}

#[test]
fn typo_is_fixed_without_new_signatures() {
    let fixture = TestRealm::new();
    let first = set_aup(&fixture, &patch(SignatureRenewal::IfChanged)).unwrap();
    fixture.advance_seconds(DAY_SECS);
    let corrected = AupPatch { text: Some("Be kind".into()), renewal: SignatureRenewal::Keep, ..AupPatch::default() };
    let second = set_aup(&fixture, &corrected).unwrap();
    assert_eq!(
        (second.terms, second.document.text.as_str(), second.document.url.as_str()),
        (first.terms, "Be kind", URL)
    );
    let revision = fixture.revision();
    assert_eq!(set_aup(&fixture, &corrected).unwrap(), second);
    assert_eq!(fixture.revision(), revision, "an unchanged AUP is not written again");
    let text = "\u{feff}Be kind.\r\n\tAlways. \r\n";
    let third = set_aup(&fixture, &AupPatch { text: Some(text.into()), ..AupPatch::default() }).unwrap();
    assert_eq!(third.document.text, "Be kind.\n    Always.");
    assert_eq!(third.terms.grace_until_ms, START.0 + 15 * DAY_MS);
    let events: Vec<_> = fixture.events().iter().map(|event| event["what"].as_str().unwrap().to_owned()).collect();
    assert!(events.ends_with(&["rules.create", "rules.update", "rules.update"].map(str::to_owned)), "{events:?}");
}

#[test]
fn invalid_aup_is_rejected() {
    let fixture = TestRealm::new();
    let base_patch = || patch(SignatureRenewal::IfChanged);
    for (patch, error) in [
        (AupPatch::default(), InvalidAupError::MissingContent),
        (AupPatch { url: Some("vo.example.org".into()), ..base_patch() }, InvalidAupError::BadUrl),
        (AupPatch { text: Some("a\u{202e}b".into()), ..base_patch() }, InvalidAupError::BadText),
        (AupPatch { text: Some("x".repeat(50_000)), ..base_patch() }, InvalidAupError::BadText),
        (AupPatch { description: Some("x".repeat(129)), ..base_patch() }, InvalidAupError::BadDescription),
        (AupPatch { validity_days: Some(40_000), ..base_patch() }, InvalidAupError::ValidityTooLong),
        (AupPatch { reminder_days: Some(vec![1]), ..base_patch() }, InvalidAupError::RemindersWithoutExpiry),
        (
            AupPatch { validity_days: Some(10), reminder_days: Some(vec![10]), ..base_patch() },
            InvalidAupError::BadReminders,
        ),
        (
            AupPatch { validity_days: Some(10), reminder_days: Some(vec![0]), ..base_patch() },
            InvalidAupError::BadReminders,
        ),
        (
            AupPatch { validity_days: Some(10), reminder_days: Some(vec![2, 2]), ..base_patch() },
            InvalidAupError::BadReminders,
        ),
        (patch(SignatureRenewal::Deadline(START.0)), InvalidAupError::DeadlinePassed),
    ] {
        assert_eq!(set_aup(&fixture, &patch), Err(error.into()), "{patch:?}");
    }
    assert_eq!(fixture.transact(|tx| remove(tx, &vo(), &root())), Err(AupError::NotFound));
    let second = ApplyPosition { level: ClusterLevel(2), ..ApplyPosition::default() };
    fixture.store.kv().write(Batch { writes: vec![second.to_write_op()] }).unwrap();
    assert_eq!(set_aup(&fixture, &base_patch()), Err(AupError::UpgradeNotFinalised));
}

#[test]
fn administrator_can_sign_for_a_user_or_require_a_new_signature() {
    let flow = FlowFixture::new();
    let fixture = &flow.fixture;
    let sign_for_anna = |signed_at_ms: Option<u64>| {
        fixture.transact(|tx| sign_on_behalf(tx, &vo(), ANNA, signed_at_ms, &root())).map(|anna| anna.row)
    };
    assert_eq!(sign_for_anna(None).unwrap_err(), SignAupError::AupNotFound);
    set_aup(fixture, &patch(SignatureRenewal::IfChanged)).unwrap();
    assert_eq!(sign_for_anna(Some(START.0 + DAY_MS)).unwrap_err(), SignAupError::TimestampInFuture);
    assert_eq!(
        signed_ms(&sign_for_anna(Some(START.0 + 1000)).unwrap()),
        Some(START.0),
        "a small clock skew is tolerated"
    );
    assert_eq!(signed_ms(&sign_for_anna(Some(5)).unwrap()), Some(5));
    sign_for_anna(None).unwrap();
    assert!(!is_blocked(fixture, ANNA));
    // A new signature can also be required before the deadline for all users.
    let updated = fixture.transact(|tx| require_new_signature(tx, &vo(), ANNA, &root())).unwrap();
    assert_eq!((signed_ms(&updated.row), is_blocked(fixture, ANNA), is_blocked(fixture, BEN)), (None, true, false));
    let anna =
        fixture.store.with_view(|view| Ok(Caller::session(&flow.load_session(view).unwrap(), None, "r"))).unwrap();
    for denied in [
        fixture.store.run(|tx| sign_on_behalf(tx, &vo(), ANNA, None, &anna)).is_err(),
        fixture.store.run(|tx| require_new_signature(tx, &vo(), BEN, &anna)).is_err(),
        fixture.store.run(|tx| sign(tx, &vo(), BEN, None, &anna)).is_err(),
        fixture.store.run(|tx| set(tx, &vo(), &patch(SignatureRenewal::Immediately), &anna)).is_err(),
        fixture.store.run(|tx| remove(tx, &vo(), &anna)).is_err(),
    ] {
        assert!(denied, "only an administrator may do this");
    }
    fixture.transact(|tx| sign(tx, &vo(), ANNA, None, &anna)).unwrap();
    assert!(!is_blocked(fixture, ANNA));
}

#[test]
fn new_user_has_signed_the_version_they_registered_with() {
    let flow = FlowFixture::new();
    let fixture = &flow.fixture;
    let register = |user: UserId, sent_ms: u64| {
        let realm = fixture.realm();
        fixture.commit(|tx| sign_at_registration(tx, &realm, user, sent_ms).unwrap());
        signed_ms(&load_user(fixture, user))
    };
    assert_eq!(register(ANNA, START.0), None, "there was no AUP to sign");
    fixture.advance_seconds(60);
    set_aup(fixture, &patch(SignatureRenewal::IfChanged)).unwrap();
    fixture.advance_seconds(15 * DAY_SECS);
    let now = START.0 + 60_000 + 15 * DAY_MS;
    assert_eq!((register(ANNA, now - 5), is_blocked(fixture, ANNA)), (Some(now - 5), false));
    assert_eq!(
        (register(BEN, START.0), is_blocked(fixture, BEN)),
        (Some(START.0), true),
        "the signature predates the AUP"
    );
}

#[test]
fn login_leads_to_the_aup_and_continues_after_signing() {
    let flow = FlowFixture::new();
    let fixture = &flow.fixture;
    fixture.transact(|tx| password::set(tx, &vo(), ANNA, &correct_password_hash(), &root())).unwrap();
    let aup = set_aup(fixture, &patch(SignatureRenewal::Immediately)).unwrap();
    let attempt = begin_attempt(fixture, "anna", "198.51.100.1", None).unwrap();
    let token = TokenHash::digest(&fixture.revision().0.to_be_bytes());
    let progress = complete_attempt(fixture, &attempt, None).unwrap();
    assert_eq!(progress, SignInProgress::ActionRequired(access_blocker::AccessBlocker::AupUnsigned));

    let next = TokenHash::digest(b"next");
    let accept = |version_ms| {
        fixture
            .transact(|tx| required_action::sign_aup(tx, &vo(), &token, version_ms, next, &caller_from("198.51.100.1")))
    };
    assert_eq!(
        accept(aup.terms.effective_at_ms - 1),
        Err(SignAupStepError::SigningFailed(SignAupError::VersionChanged)),
        "signing another version is rejected"
    );
    accept(aup.terms.effective_at_ms).unwrap();
    assert!(
        matches!(accept(aup.terms.effective_at_ms), Err(SignAupStepError::InvalidSignIn(_))),
        "each step needs its own token"
    );
    let seed = SessionParams { hash: TokenHash::digest(b"s"), amr: Vec::new(), ip: None, user_agent: String::new() };
    let new = NewSession {
        params: seed,
        previous_session: None,
        new_device_id: [0; 16],
        client: None,
        return_to: String::new(),
    };
    let realm = fixture.realm();
    let finished =
        fixture.transact(|tx| required_action::finish(tx, &realm, &next, &new, None, &caller_from("198.51.100.1")));
    assert!(matches!(finished, Ok(SignInProgress::SignedIn(_))), "{finished:?}");
}

#[test]
fn signed_in_user_must_sign_before_a_client_gets_anything() {
    let flow = FlowFixture::new();
    assert_eq!(flow.outcome(WEB_QUERY), "consent");
    set_aup(&flow.fixture, &patch(SignatureRenewal::Immediately)).unwrap();
    assert_eq!(flow.outcome(WEB_QUERY), "rules");
    assert_eq!(flow.outcome(&format!("{WEB_QUERY}&prompt=none")), "interaction_required");
    sign_as(&flow.fixture, ANNA).unwrap();
    assert_eq!(flow.outcome(WEB_QUERY), "consent");
}

/// Nor is there an extra read in a realm without an AUP: `cost_test` in `woad-oauth` has the numbers.
#[test]
fn aup_adds_no_read_to_a_token_request() {
    let flow = FlowFixture::new();
    let mut token = flow.issue_refresh_token("web");
    let mut refresh = || {
        let before = flow.fixture.store.read_counts();
        token = flow.refresh("web", &token).unwrap();
        let after = flow.fixture.store.read_counts();
        (after.keys - before.keys, after.ranges - before.ranges, flow.fixture.store.last_entry_size().guards)
    };
    let baseline_counts = refresh();
    set_aup(&flow.fixture, &patch(SignatureRenewal::IfChanged)).unwrap();
    assert_eq!(refresh(), baseline_counts);
}

#[test]
fn terms_determine_who_is_blocked_and_when() {
    let terms = AupTerms { effective_at_ms: 100, grace_until_ms: 200, invalid_before_ms: 50, validity_days: 0 };
    let user_signed_at = |signed| User { aup_signed_ms: signed, ..User::default() };
    for (signed, stop) in [(0, Some(0)), (SIGNATURE_REQUESTED, Some(0)), (49, Some(0)), (50, Some(200)), (100, None)] {
        assert_eq!(terms.blocked_from_ms(&user_signed_at(signed)), stop, "{signed}");
    }
    assert!(
        !terms.is_blocked(&user_signed_at(50), Timestamp(199)) && terms.is_blocked(&user_signed_at(50), Timestamp(200))
    );
    let expiring_terms = AupTerms { validity_days: 1, ..terms };
    assert_eq!(expiring_terms.blocked_from_ms(&user_signed_at(100)), Some(100 + DAY_MS));
    assert_eq!(expiring_terms.blocked_from_ms(&User { service_account: true, ..user_signed_at(0) }), None);
}

/// A difference means that the on-disk format has changed.
#[test]
fn record_encoding_is_stable() {
    let terms = AupTerms { effective_at_ms: 1, grace_until_ms: 2, invalid_before_ms: 3, validity_days: 4 };
    let aup = AupDocument {
        url: "a".into(),
        text: "b".into(),
        description: "c".into(),
        reminder_days: vec![30, 1],
        created_ms: 5,
    };
    let reminded = ReminderProgress { sent_until_ms: 1, run_until_ms: 2, last_user: vec![3; 16] };
    let lines =
        [("terms", terms.encode_to_vec()), ("rules", aup.encode_to_vec()), ("reminded", reminded.encode_to_vec())];
    compare("records-rules.txt", &lines.map(|(name, bytes)| format!("{name}: {}\n", hex(&bytes))).concat());
}
