//! Tests for the contents of reports.

use std::time::Duration;

use proptest::prelude::*;
use raft_store_core::DAY;
use woad_identity::events::stats;
use woad_identity::realms::realm;
use woad_identity::tokens::scope_policy::{self, PolicyFields, PolicyRule, UserSelector};
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::admin_role::RoleHolder::{Group, User};
use woad_identity::users::group::{self, MembershipPeriod};
use woad_identity::users::user::{self, Attribute, Provenance};

use super::*;
use crate::role;
use crate::testing::{BEN, DENIED, Fixture, HOUR_MS, MIRA, assert_rejected, cells, gid, hour, role_name, root, vo};

#[test]
fn report_is_complete_or_has_a_cursor() {
    let fixture = Fixture::new();
    let group = fixture.create_group(1, "cms", None);
    fixture.define_role("wiki/reader", &[]);
    fixture.grant_role("wiki/reader", Group(group));
    for user in fixture.create_users(120) {
        fixture.join(user, group);
    }
    let mut after = String::new();
    let mut pages = 0;
    let mut names = std::collections::BTreeSet::new();
    loop {
        let page = fixture.run_report(
            fixture.begin_report("access", &[("role", "wiki/reader"), ("after", &after)], &root()).unwrap(),
            50,
        );
        assert_eq!(page.complete, page.next.is_none());
        assert!(cells(&page, &["user_name"]).into_iter().all(|name| names.insert(name)));
        pages += 1;
        let Some(next) = page.next else { break };
        after = next;
    }
    assert_eq!((pages, names.len()), (3, 120));

    let mut truncated_report =
        fixture.begin_report("access", &[("role", "wiki/reader"), ("at_ms", &hour(0).to_string())], &root()).unwrap();
    fixture.read(|view| truncated_report.step(view, 50)).unwrap();
    let truncated_table = truncated_report.into_table();
    assert!(!truncated_table.complete && truncated_table.missing.is_some());
}

#[test]
fn few_holders_among_many_users_are_found_in_one_step() {
    let fixture = Fixture::new();
    fixture.define_role("wiki/reader", &[]);
    fixture.define_role("staff", &["wiki/reader"]);
    fixture.define_role("batch/user", &[]);
    for user in fixture.create_users(60) {
        fixture.grant_role("batch/user", User(user));
    }
    fixture.join(MIRA, fixture.create_group(1, "cms", None));
    fixture.grant_role("staff", Group(gid(1)));
    for user in [MIRA, BEN] {
        fixture.grant_role("wiki/reader", User(user));
    }
    for parameter in [("role", "wiki/reader"), ("application", "wiki")] {
        for (name, row_count) in [("access", 3), ("assignments", 2)] {
            let mut report = fixture.begin_report(name, &[parameter], &root()).unwrap();
            fixture.read(|view| report.step(view, 50)).unwrap();
            let table = report.into_table();
            assert_eq!((table.complete, table.rows.len()), (true, row_count), "{name} {parameter:?}");
        }
    }
    for name in ["access", "assignments"] {
        assert_eq!(fixture.report(name, &[("role", "batch/user")]).rows.len(), 60);
    }
}

#[test]
fn access_report_gives_reasons_and_requires_permission() {
    let fixture = Fixture::new();
    fixture.join(MIRA, fixture.create_group(1, "cms", None));
    fixture.define_role("wiki/reader", &[]);
    fixture.define_role("staff", &["wiki/reader"]);
    fixture.grant_role("staff", Group(gid(1)));
    let reason = ["user_name", "access", "by_group", "through"];
    assert_eq!(cells(&fixture.report("access", &[("application", "wiki")]), &reason), ["mira wiki/reader cms staff"]);
    assert_rejected(fixture.begin_report("access", &[("user", "ben")], &fixture.caller("mira")), DENIED);
    assert_rejected(fixture.begin_report("weak", &[("user", "ben")], &root()), "has no parameter user");
    assert_rejected(fixture.begin_report("access", &[("role", "wiki/raeder")], &root()), "no-such-role");
}

#[test]
fn dry_run_lists_exactly_the_users_whose_scopes_change() {
    let fixture = Fixture::new();
    let members = fixture.create_users(60);
    for (user, provenance) in [
        (members[3], Provenance::Administrator),
        (members[59], Provenance::Administrator),
        (BEN, Provenance::SelfService),
    ] {
        let attribute = Attribute { name: "trained".into(), value: "yes".into(), ..Attribute::default() };
        fixture.run_operation(|tx| {
            user::set_attribute(tx, &realm::get(tx, &vo())?.unwrap(), user, &attribute, provenance, &root())
        });
    }
    let deny = PolicyFields {
        rule: PolicyRule::Deny,
        scopes: Some(vec!["compute.create".into()]),
        ..PolicyFields::permit_all()
    };
    let permit = PolicyFields {
        rule: PolicyRule::Permit,
        attribute: Some(PolicyFields::parse_attribute_condition("trained=yes")),
        ..deny.clone()
    };
    let simulate = |fields| {
        fixture.run_report(
            fixture.read(|view| simulate_scope_policy(view, &vo(), None, Some(fields), None, None, &root())).unwrap(),
            usize::MAX,
        )
    };
    assert_eq!(cells(&simulate(&deny), &["gains", "loses"]), [r#"[] ["compute.create"]"#; 65]);
    fixture.run_operation(|tx| scope_policy::create(tx, &vo(), &deny, &root()));
    assert_eq!(
        cells(&simulate(&permit), &["user_name", "gains"]),
        [r#"p3 ["compute.create"]"#, r#"p59 ["compute.create"]"#]
    );
    fixture.run_operation(|tx| scope_policy::create(tx, &vo(), &permit, &root()));
    assert_eq!(cells(&fixture.report("access", &[("scope", "compute.create")]), &["user_name"]), ["p3", "p59"]);
}

#[test]
fn dry_run_of_a_policy_for_a_group_or_user_reads_no_other_users() {
    let count_reads = |user_count| {
        let fixture = Fixture::new();
        let group = fixture.create_group(1, "cms", None);
        for user in fixture.create_users(user_count).into_iter().take(30) {
            fixture.join(user, group);
        }
        let before = fixture.memory_store.pairs_read();
        for (selector, expected) in [(UserSelector::Group(group), 30), (UserSelector::Account(BEN), 1)] {
            let scopes = Some(vec!["compute.create".into()]);
            let deny = PolicyFields { rule: PolicyRule::Deny, selector, scopes, ..PolicyFields::permit_all() };
            let report =
                fixture.read(|view| simulate_scope_policy(view, &vo(), None, Some(&deny), None, None, &root()));
            assert_eq!(fixture.run_report(report.unwrap(), usize::MAX).rows.len(), expected);
        }
        fixture.memory_store.pairs_read() - before
    };
    assert_eq!(count_reads(30), count_reads(120));
}

#[test]
fn reports_sum_tokens_and_list_unused_and_weak_objects() {
    let fixture = Fixture::new();
    let today = fixture.memory_store.with_view(|view| Ok(stats::day_number(raft_store_core::Read::now(view)))).unwrap();
    for (day, client, tokens) in
        [(today - 40, "batch", 99), (today - 1, "wiki", 2), (today, "wiki", 3), (today, "batch", 1)]
    {
        fixture
            .memory_store
            .run(|tx| stats::write_client_counts(tx, day, &[(vo(), client.to_owned(), tokens)]))
            .unwrap();
    }
    assert_eq!(cells(&fixture.report("tokens", &[]), &["client_id", "tokens"]), ["batch 1", "wiki 5"]);
    assert!(fixture.report("unused-accounts", &[]).rows.is_empty());
    fixture.advance_time(DAY * 731);
    fixture.sign_in_user("mira");
    assert_eq!(cells(&fixture.report("unused-accounts", &[]), &["user_name"]), ["ada", "ben", "helen", "olaf"]);
    assert_eq!(cells(&fixture.report("unused-clients", &[]), &["client_id"]), ["batch", "wiki"]);
    assert_eq!(
        cells(&fixture.report("weak", &[]), &["client_id", "code"]),
        ["- no-second-factor", "batch old-secret", "wiki old-secret"]
    );
}

#[test]
fn the_weak_report_lists_open_parents_exempt_clients_and_local_passwords_across_pages() {
    let fixture = Fixture::new();
    let members = fixture.create_users(60);
    fixture.assign_to_oidc_source(members[0], &[]);
    fixture.assign_to_oidc_source(MIRA, &[]);
    let wiki = "wiki".parse().unwrap();
    fixture.run_operation(|tx| woad_identity::clients::client::registration::add_owner(tx, &vo(), &wiki, BEN, &root()));
    for path in ["storage.read:/secret", "storage.modify:/"] {
        let matching = scope_policy::MatchingPolicy::Path;
        let scopes = Some(vec![path.to_owned()]);
        let denial = PolicyFields { rule: PolicyRule::Deny, matching, scopes, ..PolicyFields::permit_all() };
        fixture.run_operation(|tx| scope_policy::create(tx, &vo(), &denial, &root()));
    }
    let mut rows = Vec::new();
    let mut after = None::<String>;
    loop {
        let parameters: Vec<_> = after.iter().map(|after| ("after", after.as_str())).collect();
        let page = fixture.run_report(fixture.begin_report("weak", &parameters, &root()).unwrap(), 1);
        rows.extend(cells(&page, &["name", "code"]));
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    assert_eq!(fixture.report("weak", &[]).rows.len(), rows.len());
    rows.retain(|row| !row.ends_with("no-second-factor"));
    rows.sort();
    assert_eq!(rows, ["mira local-password", "scope policy 2 parents-open", "wiki owner-exempt"]);
}

#[test]
fn the_weak_report_lists_a_registered_client_outside_its_pairwise_sector() {
    let fixture = Fixture::new();
    for (id, uri) in [("shop", "https://shop.example/cb"), ("poll", "https://poll.example/cb")] {
        let fields = serde_json::json!({
            "client_name": id, "grant_types": ["authorization_code"], "redirect_uris": [uri], "pairwise_sector": "shop.example",
        });
        let id = id.parse().unwrap();
        let fields = serde_json::from_value(fields).unwrap();
        fixture.insert_client(
            "vo",
            &woad_identity::clients::client::NewClient { id, fields, dynamically_registered: true },
        );
    }
    let mut rows = cells(&fixture.report("weak", &[]), &["client_id", "code"]);
    rows.retain(|row| row.ends_with("sector"));
    assert_eq!(rows, ["poll unverified-sector"]);
}

#[test]
fn the_unused_report_reads_only_accounts_that_are_old_enough() {
    let fixture = Fixture::new();
    fixture.advance_time(DAY * 200);
    fixture.create_users(60);
    let lists = fixture.lists();
    let parameters = ReportParameters::default();
    let mut report = fixture
        .read(|view| start_with_lists(view, &vo(), "unused-accounts", &parameters, Some(&lists), &root()))
        .unwrap();
    assert!(!fixture.read(|view| report.step(view, usize::MAX)).unwrap());
    assert_eq!(report.into_table().rows.len(), 5);
    fixture.advance_time(DAY * 200);
    assert_eq!(fixture.report("unused-accounts", &[]).rows.len(), 65);
}

const ROLES: [&str; 3] = ["wiki/reader", "wiki/editor", "staff"];

/// Attempts a change, which may be rejected.
fn try_change(fixture: &Fixture, now_ms: u64, operation: u8, first_index: u8, other: u8, hours: [u64; 2]) {
    let user = [MIRA, BEN][usize::from(first_index % 2)];
    let group = gid(other + 1);
    let role = role_name(ROLES[usize::from(other)]);
    let [starts_ms, expires_ms] = hours.map(|hours| if hours < 2 { 0 } else { now_ms + (hours - 1) * HOUR_MS });
    let validity = MembershipPeriod { starts_ms, expires_ms };
    let holder = if operation.is_multiple_of(2) { User(user) } else { Group(gid(first_index + 1)) };
    let _ = match operation {
        0..=2 => fixture.run(|tx| {
            group::add_member(tx, &vo(), user, group, Some(validity), Provenance::Administrator, &root())
                .into_result()
                .map(drop)
        }),
        3 => fixture.run(|tx| group::remove_member(tx, &vo(), user, group, &root()).into_result()),
        4..=7 => fixture.run(|tx| role::grant(tx, &vo(), &role, holder, validity, &root()).map(drop)),
        8 | 9 => fixture.run(|tx| role::revoke(tx, &vo(), &role, holder, &root())),
        10 => fixture.run(|tx| role::delete(tx, &vo(), &role, &root())),
        11 | 12 => {
            fixture.define_role_as(ROLES[usize::from(other)], &ROLES[..usize::from(first_index.min(other))], &root())
        }
        13 => fixture.run(|tx| {
            group::set_parent(tx, &vo(), group, (first_index != other).then(|| gid(first_index + 1)), &root())
                .into_result()
                .map(drop)
        }),
        _ => fixture.run(|tx| user::set_status(tx, &vo(), user, other != 0, &root()).into_result().map(drop)),
    };
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn past_report_matches_the_live_report_at_that_time(changes in prop::collection::vec((0..15_u8, 0..3_u8, 0..3_u8, [0..3_u64, 0..7_u64]), 1..25)) {
        let fixture = Fixture::new();
        fixture.create_group(1, "cms", None);
        fixture.create_group(2, "pilots", Some(1));
        fixture.create_group(3, "atlas", None);
        for role in ROLES {
            fixture.define_role(role, &[]);
        }
        let report_rows = |at_ms: &str| {
            let columns = ["kind", "user_name", "active", "access", "by_group", "through"];
            let mut rows = ["mira", "ben"].map(|user| cells(&fixture.report("access", &[("user", user), ("at_ms", at_ms)]), &columns)).concat();
            rows.retain(|row| !row.starts_with("scope"));
            rows
        };
        let mut snapshots = Vec::new();
        for (hours, (operation, one, other, period)) in (0..).zip(changes) {
            try_change(&fixture, hour(hours), operation, one, other, period);
            snapshots.push(report_rows(""));
            fixture.advance_time(Duration::from_secs(3600));
        }
        for (hours, expected) in (0..).zip(snapshots) {
            prop_assert_eq!(report_rows(&hour(hours).to_string()), expected, "after change {}", hours);
        }
    }
}
