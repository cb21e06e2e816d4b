//! Tests that a token, an attribute certificate and the member lists report the same groups for a user at the same
//! time.

use std::collections::BTreeSet;

use proptest::prelude::*;

use super::tests::{VoFixture, vo_name};
use super::*;
use crate::testing::{START, root, vo as realm};
use crate::tokens::token::JwtProfile;
use crate::tokens::token::testing::{gid, uid};
use crate::users::group::{self, MembershipPeriod};
use crate::users::user::{self, Provenance};

const USERS: u8 = 3;
const GROUPS: u8 = 10;

/// A group under one of the earlier groups (0 means the VO's root group), with its labels.
type GroupSpec = (u8, bool, bool);

#[derive(Clone, Debug)]
enum Operation {
    Join { user: u8, group: u8, period: Option<(u64, u64)> },
    Leave { user: u8, group: u8 },
    Suspend { user: u8, active: bool },
    AdvanceTime { seconds: u64 },
}

fn any_operation() -> impl Strategy<Value = Operation> {
    let user = 1..=USERS;
    let group = 0..=GROUPS;
    let period = proptest::option::weighted(0.4, (0..20_u64, 1..40_u64));
    prop_oneof![
        6 => (user.clone(), group.clone(), period).prop_map(|(user, group, period)| Operation::Join { user, group, period }),
        2 => (user.clone(), group).prop_map(|(user, group)| Operation::Leave { user, group }),
        1 => (user, any::<bool>()).prop_map(|(user, active)| Operation::Suspend { user, active }),
        2 => (1..15_u64).prop_map(|seconds| Operation::AdvanceTime { seconds }),
    ]
}

/// Returns the number of a group in the fixture, where 1 is the VO's root group.
const fn group_number(group: u8) -> u8 {
    if group == 0 { 1 } else { 100 + group }
}

fn perform(fixture: &VoFixture, clock: &mut u64, operation: &Operation) {
    match *operation {
        Operation::Join { user, group, period } => {
            let after_seconds = |seconds| START.0 + (*clock + seconds) * 1000;
            let period = period.map(|(from, duration)| MembershipPeriod {
                starts_ms: after_seconds(from),
                expires_ms: after_seconds(from + duration),
            });
            let provenance = Provenance::Administrator;
            // A membership that could never be in effect is rejected.
            let _ = fixture.transact(|tx| {
                group::add_member(tx, &realm(), uid(user), gid(group_number(group)), period, provenance, &root())
            });
        }
        Operation::Leave { user, group } => fixture.remove_member(user, group_number(group)),
        Operation::Suspend { user, active } => {
            fixture.transact(|tx| user::set_status(tx, &realm(), uid(user), active, &root())).unwrap();
        }
        Operation::AdvanceTime { seconds } => {
            fixture.advance_seconds(seconds);
            *clock += seconds;
        }
    }
}

/// Returns the groups that a token can contain: those included by default, and those that must be requested.
fn token_groups(fixture: &VoFixture, user: u8) -> Option<(BTreeSet<String>, BTreeSet<String>)> {
    let groups_for = |scopes: &str| {
        let reported = fixture.explain("app", user, scopes);
        reported.outcome.is_ok().then(|| reported.groups.into_iter().collect::<BTreeSet<_>>())
    };
    let by_name = (0..=GROUPS).map(|group| {
        let name = fixture
            .store
            .with_view(|view| group::full_name(view, &realm(), gid(group_number(group))))
            .unwrap()
            .unwrap();
        format!(" wlcg.groups:/{name}")
    });
    let default_groups = groups_for("openid wlcg.groups")?;
    let all_groups = groups_for(&format!("openid{}", by_name.collect::<String>()))?;
    Some((default_groups.clone(), all_groups.difference(&default_groups).cloned().collect()))
}

/// Returns the same two sets from an attribute certificate, with roles under the names of their groups.
fn certificate_groups(fixture: &VoFixture, user: u8) -> Option<(BTreeSet<String>, BTreeSet<String>)> {
    let subject = format!("CN=User {user}");
    let issued_groups = |request: &FqanRequest| {
        let reported = fixture.request_attributes(&subject, request);
        let reported = match reported {
            Ok(reported) => reported.fqans,
            Err(VomsDenial::Suspended { .. }) => return None,
            Err(_) => Vec::new(),
        };
        let full_names = reported.iter().map(|fqan| format!("/{}", Fqan::parse(fqan).unwrap().full_name().unwrap()));
        Some(full_names.collect::<BTreeSet<_>>())
    };
    let default_groups = issued_groups(&FqanRequest::default())?;
    let all_groups = issued_groups(&FqanRequest { all: true, ..FqanRequest::default() })?;
    Some((default_groups.clone(), all_groups.difference(&default_groups).cloned().collect()))
}

fn check(fixture: &VoFixture, roles: &BTreeSet<String>) {
    for user in 1..=USERS {
        let token = token_groups(fixture, user);
        let certificate = certificate_groups(fixture, user);
        // Tokens have no roles: a role that is not optional is a group that they always include.
        let normalise_groups = |group_sets: Option<(BTreeSet<String>, BTreeSet<String>)>| {
            group_sets.map(|(plain, requested)| {
                let without_roles: BTreeSet<_> = plain.difference(roles).cloned().collect();
                (without_roles, plain.union(&requested).cloned().collect::<BTreeSet<_>>())
            })
        };
        assert_eq!(normalise_groups(token), normalise_groups(certificate), "user {user}");
    }
    let vo = fixture.vo();
    for group in 0..=GROUPS {
        let listed = fixture.store.with_view(|view| {
            let full_name = group::full_name(view, &realm(), gid(group_number(group)))?.unwrap();
            let labels = group::get(view, &realm(), gid(group_number(group)))?.unwrap().row.labels;
            let (fqan, _) = Fqan::from_full_name(&vo_name("cms"), &vo.row, &full_name, &labels).unwrap();
            let page = list_members(view, &vo, Some(&fqan), None, 100)?.unwrap();
            Ok((fqan, page.members.into_iter().map(|member| member.user).collect::<Vec<_>>()))
        });
        let (fqan, listed) = listed.unwrap();
        let requested = FqanRequest { fqans: vec![fqan.to_string()], ..FqanRequest::default() };
        let holders = (1..=USERS)
            .filter(|user| fixture.request_attributes(&format!("CN=User {user}"), &requested).is_ok())
            .map(uid);
        assert_eq!(listed, holders.collect::<Vec<_>>(), "{fqan}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 12, max_shrink_iters: 500, ..ProptestConfig::default() })]
    #[test]
    fn token_certificate_and_member_list_always_agree(
        groups in proptest::collection::vec((0..GROUPS, any::<bool>(), any::<bool>()), usize::from(GROUPS)),
        operations in proptest::collection::vec(any_operation(), 1..40),
    ) {
        let fixture = VoFixture::with_profile(JwtProfile::Wlcg);
        let mut roles = BTreeSet::new();
        for (number, (parent, is_role, is_optional)) in (1..).zip::<Vec<GroupSpec>>(groups) {
            let labels = [(is_role, "voms.role"), (is_optional, "wlcg.optional-group")];
            let labels: Vec<&str> = labels.into_iter().filter_map(|(has, label)| has.then_some(label)).collect();
            fixture.add_labelled_group(group_number(number), &format!("g{number}"), Some(group_number(parent % number)), &labels);
            if is_role {
                let name = fixture.store.with_view(|view| group::full_name(view, &realm(), gid(group_number(number)))).unwrap();
                roles.insert(format!("/{}", name.unwrap()));
            }
        }
        for user in 1..=USERS {
            if user > 1 {
                fixture.add_user(user, &format!("user{user}"));
            } else {
                // The fixture has already added her to groups.
                fixture.remove_member(1, 1);
            }
            fixture.add_certificate(user, &format!("CN=User {user}"));
        }
        let mut clock = 0;
        for operation in &operations {
            perform(&fixture, &mut clock, operation);
            check(&fixture, &roles);
        }
    }
}
