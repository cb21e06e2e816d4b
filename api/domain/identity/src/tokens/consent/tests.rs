//! Tests for which consent is remembered, for how long, and how it is revoked.

use super::*;
use crate::clients::client::ClientPatch;
use crate::protocols::oauth::authorize::testing::{ANNA, BEN, FlowFixture, WEB_QUERY, public_client_query};
use crate::testing::{id, root, vo};

const ALL: &str = "openid profile offline_access";

fn list_entries(flow: &FlowFixture) -> Vec<(String, String)> {
    let consents = flow.fixture.store.with_view(|view| list(view, &vo(), ANNA)).unwrap();
    let entries = consents.iter().flat_map(|consent| &consent.row.approvals);
    entries.map(|entry| (entry.redirect_uri.clone(), entry.scope.clone())).collect()
}

#[test]
fn consent_is_remembered_for_the_chosen_duration() {
    for (remember, seconds, expected_outcome) in [
        (ConsentDuration::Once, 0, "consent"),
        (ConsentDuration::OneHour, 3_599, "grant"),
        (ConsentDuration::OneHour, 3_600, "consent"),
        (ConsentDuration::UntilRevoked, 100_000_000, "grant"),
    ] {
        let flow = FlowFixture::new();
        assert_eq!(flow.outcome(WEB_QUERY), "consent");
        flow.approve(WEB_QUERY, Some((ALL, remember))).unwrap();
        assert_eq!(flow.last_event(), "consent.give");
        flow.fixture.advance_seconds(seconds);
        flow.sign_in(ANNA);
        assert_eq!(flow.outcome(WEB_QUERY), expected_outcome, "{remember:?} after {seconds} s");
        assert_eq!(flow.approve(WEB_QUERY, None).is_ok(), expected_outcome == "grant");
    }
}

#[test]
fn consent_covers_only_its_scopes_client_and_redirect_uri() {
    let flow = FlowFixture::new();
    let uris = Some(vec!["https://rp.example/cb".to_owned(), "https://rp.example/2".to_owned()]);
    flow.patch_client("web", &ClientPatch { redirect_uris: uris, ..ClientPatch::default() });
    flow.approve(WEB_QUERY, Some((ALL, ConsentDuration::UntilRevoked))).unwrap();
    let fewer = WEB_QUERY.replace("%20profile", "");
    assert_eq!(flow.outcome(&fewer), "grant");
    for wider_query in [
        WEB_QUERY.replace("profile", "profile%20email"),
        WEB_QUERY.replace("profile", "storage.read%3A%2F"),
        WEB_QUERY.replace("cb", "2"),
        WEB_QUERY.replace("client_id=web", "client_id=other"),
        format!("{WEB_QUERY}&prompt=consent"),
    ] {
        assert_eq!(flow.outcome(&wider_query), "consent", "{wider_query}");
    }
    flow.sign_in(BEN);
    assert_eq!(flow.outcome(WEB_QUERY), "consent", "consent applies only to its own user");
}

#[test]
fn permanent_consents_are_merged() {
    let flow = FlowFixture::new();
    let email_query = WEB_QUERY.replace("profile", "email");
    flow.approve(WEB_QUERY, Some((ALL, ConsentDuration::UntilRevoked))).unwrap();
    flow.approve(&email_query, Some(("openid email offline_access", ConsentDuration::UntilRevoked))).unwrap();
    assert_eq!((flow.outcome(WEB_QUERY), flow.outcome(&email_query)), ("grant".into(), "grant".into()));
    flow.approve(&email_query, Some(("openid email offline_access", ConsentDuration::Once))).unwrap();
    assert_eq!(list_entries(&flow).len(), 1, "one-time consent is not stored");
    let hour = WEB_QUERY.replace("profile", "storage.read%3A%2F");
    flow.approve(&hour, Some(("openid storage.read:/ offline_access", ConsentDuration::OneHour))).unwrap();
    let remembered = ("https://rp.example/cb".to_owned(), "openid storage.read:/ offline_access".to_owned());
    assert_eq!(list_entries(&flow), [remembered], "consent for an hour does not extend the stored consent");
}

/// A client may request a different path for each of its jobs, for years.
#[test]
fn consent_record_stays_readable_after_many_consents() {
    let flow = FlowFixture::new();
    let job_scopes = |job: usize| {
        let paths = (0..100).map(|part| format!("storage.read:/job{job}/part{part}"));
        paths.collect::<Vec<_>>().join(" ")
    };
    let build_query =
        |scopes: &str| WEB_QUERY.replace("openid%20profile%20offline_access", &scopes.replace(' ', "%20"));
    for job in 0..12 {
        flow.approve(&build_query(&job_scopes(job)), Some((&job_scopes(job), ConsentDuration::UntilRevoked))).unwrap();
        assert_eq!(flow.outcome(&build_query(&job_scopes(job))), "grant", "the latest consent is always remembered");
    }
    assert_eq!(flow.outcome(&build_query(&job_scopes(0))), "consent", "the earliest consent is dropped");
    let [(_, scope)] = &list_entries(&flow)[..] else { panic!("expected exactly one consent entry") };
    assert!(scope.len() <= MAX_EARLIER_SCOPE_BYTES + job_scopes(11).len() + 1, "{}", scope.len());
}

/// For a client that any program can impersonate, the user is asked each time.
#[test]
fn only_a_client_whose_identity_is_assured_is_remembered() {
    let flow = FlowFixture::new();
    let native = public_client_query("native", "http://127.0.0.1:4711/cb");
    let app = public_client_query("app", "https://app.example/cb");
    let displayed = "openid offline_access";
    flow.approve(&native, Some((displayed, ConsentDuration::UntilRevoked))).unwrap();
    flow.approve(&app, Some((displayed, ConsentDuration::UntilRevoked))).unwrap();
    assert_eq!((flow.outcome(&native), flow.outcome(&app)), ("consent".into(), "grant".into()));
    assert_eq!(list_entries(&flow).len(), 1);
}

#[test]
fn revoking_consent_takes_effect_immediately() {
    let flow = FlowFixture::new();
    flow.approve(WEB_QUERY, Some((ALL, ConsentDuration::UntilRevoked))).unwrap();
    let redeemed = flow.redeem(&flow.issue_code(WEB_QUERY)).unwrap();
    let access = flow.issue_access_token(&redeemed.permit);
    let token = redeemed.refresh_token.unwrap();
    let code = flow.issue_code(WEB_QUERY);
    let remove = |client| flow.fixture.transact(|tx| revoke(tx, &vo(), ANNA, &id(client), &root()));
    assert_eq!(remove("other"), Err(AccessNotFoundError));
    assert!(flow.fixture.is_active(&access));
    assert_eq!(remove("web"), Ok(()));
    assert_eq!(flow.last_event(), "consent.remove");
    assert!(!flow.fixture.is_active(&access));
    assert!(flow.refresh("web", token.reveal()).is_err() && flow.redeem(&code).is_err());
    assert_eq!(flow.outcome(WEB_QUERY), "consent");
    assert_eq!(remove("web"), Err(AccessNotFoundError));
    flow.approve(WEB_QUERY, Some((ALL, ConsentDuration::UntilRevoked))).unwrap();
    assert!(flow.redeem(&flow.issue_code(WEB_QUERY)).is_ok(), "a new consent is valid");
}

#[test]
fn consents_of_a_deleted_user_are_purged() {
    let flow = FlowFixture::new();
    flow.approve(WEB_QUERY, Some((ALL, ConsentDuration::UntilRevoked))).unwrap();
    let run_purge_step =
        || flow.fixture.store.run(|tx| purge(tx, &vo(), ANNA, 5).map(raft_store_core::TxDecision::Commit)).unwrap();
    assert_eq!((run_purge_step(), run_purge_step()), (1, 0));
}

#[test]
fn consent_durations_round_trip_through_their_names() {
    for remember in [ConsentDuration::Once, ConsentDuration::OneHour, ConsentDuration::UntilRevoked] {
        assert_eq!(ConsentDuration::from_name(remember.name()), Some(remember));
    }
    assert_eq!(ConsentDuration::from_name("always"), None);
}
