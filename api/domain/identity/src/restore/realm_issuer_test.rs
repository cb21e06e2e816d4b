//! Tests that a restore lists the changes of a realm's issuer that it reverts.

use super::testing::{find_revocations, fork_restore_point, plan_restore};
use crate::realms::realm::{self, Issuer, IssuerChange};
use crate::testing::{TestRealm, root, vo};

const OLD: &str = "https://vo.example.org/";
const NEW: &str = "https://login.example.org/";

fn change_issuer(fixture: &TestRealm) {
    let change = IssuerChange { issuer: Issuer::parse(NEW).unwrap(), accept_seconds: None };
    fixture.transact(|tx| realm::set_issuer(tx, &vo(), &change, &root())).unwrap();
}

fn assert_listed(point: &TestRealm, last: &TestRealm, expected: &str) {
    let listed = plan_restore(point, last, find_revocations(point, last)).reverted_restrictions;
    assert!(listed.iter().any(|entry| entry.change.contains(expected)), "{listed:?}");
}

#[test]
fn reverted_issuer_is_listed_with_the_command_that_changes_it_again() {
    let last = TestRealm::new();
    let point = fork_restore_point(&last);
    change_issuer(&last);
    assert_listed(&point, &last, &format!("{OLD} again; to change it, run `woadctl realm set-issuer vo {NEW}`"));
}

#[test]
fn retired_issuer_that_is_accepted_again_is_listed() {
    let last = TestRealm::new();
    change_issuer(&last);
    let point = fork_restore_point(&last);
    last.transact(|tx| realm::retire_issuer(tx, &vo(), OLD, &root())).unwrap();
    assert_listed(&point, &last, "settings changed: previous issuers");
}
